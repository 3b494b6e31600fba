//! The sections with all settings. Their descriptions are printed in `docs/madang.toml`.

mod files;
mod gateway;
mod identity;
mod limits;
mod mail;
mod notifications;
mod product;
mod safety;
mod storage;
mod telemetry;
mod webhooks;

use std::net::SocketAddr;
use std::path::PathBuf;

use madang_protocol::staff::community::SecondFactorPolicy;

use super::choice::SignUpRule;
use super::secret::SecretText;
use super::setting::{Section, SettingInfo, ValueShape, number, section};
use crate::client::{ProxyNetwork, WebOrigin};
use notifications::Notifications;

pub use files::Files;
pub use gateway::GatewaySettings;
pub use identity::{Jwt, Openid};
pub use limits::Limits;
pub use mail::MailSettings;
pub use notifications::PushSettings;
pub use product::ProductSettings;
pub use safety::Safety;
pub use storage::Storage;
pub use telemetry::{Log, Traces};
pub use webhooks::Webhooks;

const KIB: u64 = 1024;
const MIB: u64 = 1024 * KIB;
const GIB: u64 = 1024 * MIB;
const HOUR_MS: u64 = 3_600_000;
const DAY_MS: u64 = 24 * HOUR_MS;

/// All settings of a node.
#[derive(Debug, Clone, Default, PartialEq, serde::Serialize, serde::Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The node itself.
    pub node: Node,
    /// How it disconnects its clients when it stops.
    pub drain: Drain,
    /// How clients reach it.
    pub http: Http,
    /// The other nodes.
    pub peer: Peer,
    /// Running without data.
    pub gateway: GatewaySettings,
    /// What a client may do at most.
    pub limits: Limits,
    /// Passwords and logging in.
    pub auth: Auth,
    /// Users with accounts of another product.
    pub jwt: Jwt,
    /// Logging in with an OpenID Connect provider.
    pub openid: Openid,
    /// WebSocket sessions.
    pub session: Session,
    /// Disk.
    pub storage: Storage,
    /// Consensus.
    pub raft: Raft,
    /// Rooms in memory.
    pub rooms: Rooms,
    /// Uploaded files.
    pub files: Files,
    /// Who is notified, and when.
    pub notifications: Notifications,
    /// Safety.
    pub safety: Safety,
    /// Notifications to devices.
    pub push: PushSettings,
    /// Mail.
    pub mail: MailSettings,
    /// Webhooks of rooms.
    pub webhooks: Webhooks,
    /// The product that embeds madang.
    pub product: ProductSettings,
    /// Who is online.
    pub presence: Presence,
    /// Who is typing.
    pub typing: Typing,
    /// Load shedding in busy rooms.
    pub shedding: Shedding,
    /// Logging.
    pub log: Log,
    /// Traces.
    pub traces: Traces,
}

impl Config {
    /// The tables behind all sections, in printing order.
    pub const SECTIONS: &'static [Section] = &[
        Node::SECTION,
        Drain::SECTION,
        Http::SECTION,
        Peer::SECTION,
        GatewaySettings::SECTION,
        Limits::SECTION,
        Auth::SECTION,
        Jwt::SECTION,
        Openid::SECTION,
        Session::SECTION,
        Storage::SECTION,
        Raft::SECTION,
        Rooms::SECTION,
        Files::SECTION,
        Notifications::SECTION,
        Safety::SECTION,
        PushSettings::SECTION,
        MailSettings::SECTION,
        Webhooks::SECTION,
        ProductSettings::SECTION,
        Presence::SECTION,
        Typing::SECTION,
        Shedding::SECTION,
        Log::SECTION,
        Traces::SECTION,
    ];

    /// All settings.
    pub fn settings() -> impl Iterator<Item = &'static SettingInfo> {
        Self::SECTIONS.iter().flat_map(|section| section.settings)
    }
}

section! {
    /// The node itself.
    Node = "node" {
        /// The folder for all data of this node. It is created if it is missing. Two nodes must never share a folder.
        data_dir: PathBuf = PathBuf::from("./madang-data"), ValueShape::Path, Restart, Machine, Common;
        /// How long a stopping node waits for connections to close and for work in progress to finish, after it has
        /// told its clients to disconnect.
        shutdown_grace_ms: u64 = 10_000, number("milliseconds", 0, HOUR_MS), Restart, Machine;
        /// Whether one thread serves clients, rooms and raft, instead of one for each CPU core. A message then takes less
        /// CPU time, but the node uses little more than one core, and a slow read from the disk delays all of its clients
        /// and heartbeats. Suits a node with one core and a local SSD. `http.workers` is then ignored.
        single_thread: bool = false, ValueShape::Flag, Restart, Machine;
    }
}

section! {
    /// How a node disconnects its clients when it stops or is drained. They reconnect to other nodes, if there are any.
    Drain = "drain" {
        /// How many WebSocket connections the node closes per second. Choose a rate at which the other nodes, or this
        /// one after its restart, can accept them.
        connections_per_second: u32 = 1_000, number("connections per second", 1, 1_000_000), Restart, Machine;
        /// The time limit for transferring leadership and disconnecting all clients. If `connections_per_second` is too
        /// slow to meet it, the node disconnects clients faster.
        limit_ms: u64 = 20_000, number("milliseconds", 0, HOUR_MS), Restart, Machine;
    }
}

section! {
    /// How clients reach the node. One port serves HTTP and WebSocket, including `/livez`, `/readyz` and `/metrics`.
    Http = "http" {
        /// The address and port on which to listen for clients. Port 0 picks a free port, which `--ready-file` reports.
        listen: SocketAddr = SocketAddr::from(([127, 0, 0, 1], 7300)), ValueShape::Address { port: 7300 }, Restart, Machine, Common;
        /// The public address of this node, which other nodes recommend to clients. It is `host:port`, or, behind a
        /// proxy, an origin such as "https://chat-1.example.org". Empty: use `listen`. In that case clients are never
        /// sent to this node if `listen` is a wildcard address, or if it is a loopback address and the cluster may
        /// include other machines.
        advertise: String = String::new(), ValueShape::Text("host:port or origin"), Restart, Machine, Common;
        /// The URL at which people open the chat page, such as "https://chat.example.org". Links in mails and
        /// notifications, printed links, the URLs of webhooks and the way back from a provider begin with it. Empty: use
        /// `push.page_url`, `mail.page_url` or `openid.address`, or else each machine's `advertise`.
        public_url: String = String::new(), ValueShape::Url, Restart, Cluster, Common;
        /// The certificate chain for clients (PEM), beginning with this node's certificate. Set it together with
        /// `tls_key`. The port then accepts only TLS: `https://` and `wss://`. Changed files are reloaded without
        /// closing any connections.
        tls_certificate: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Machine, Common;
        /// The private key of that certificate (PEM), without a passphrase.
        tls_key: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Machine, Common;
        /// An alternative to `tls_certificate` and `tls_key`: the host names, such as "chat.example.org", for which the
        /// cluster orders and renews a certificate automatically (ACME). By setting this you accept the certificate
        /// authority's terms.
        acme_names: Vec<String> = Vec::new(), ValueShape::List("host names"), Restart, Machine, Common;
        /// The address on which the node responds to the certificate authority's challenge (HTTP-01). Connections to
        /// port 80 of each name in `acme_names` must reach it. Browsers that connect to it are redirected to https.
        acme_listen: SocketAddr = SocketAddr::from(([0, 0, 0, 0], 80)), ValueShape::Address { port: 80 }, Restart, Machine;
        /// The URL of the certificate authority's ACME directory.
        acme_directory: String = "https://acme-v02.api.letsencrypt.org/directory".to_owned(),
            ValueShape::Url, Restart, Machine;
        /// The root certificates (PEM) to trust when connecting to your own certificate authority. Empty: use those of
        /// the system.
        acme_directory_ca: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Machine;
        /// An email address at which the certificate authority can contact you.
        acme_contact: String = String::new(), ValueShape::Mailbox, Restart, Machine, Common;
        /// The maximum number of concurrent TLS handshakes. Further ones wait for up to `request_ms`. A handshake that
        /// starts while half of this number are in progress times out after an eighth of `request_ms`.
        tls_handshakes_max: usize = 1_024, number("handshakes", 1, 1_000_000), Restart, Machine;
        /// How long browsers should insist on TLS for this host (HSTS, the header Strict-Transport-Security). It
        /// applies only once the node has a certificate. 0: the header is not sent.
        tls_hsts_seconds: u64 = 31_536_000, number("seconds", 0, 10 * 31_536_000), Restart, Machine;
        /// The number of threads that serve connections. 0: one per CPU core.
        workers: usize = 0, number("threads", 0, 256), Restart, Machine;
        /// The origins, such as "https://chat.example.org", whose web pages may use this node (CORS) and show
        /// `<madang-chat>`. An app's may be like "capacitor://localhost". The node's own origin may always use it.
        allowed_origins: Vec<WebOrigin> = Vec::new(), ValueShape::List("origins"), Restart, Cluster, Common;
        /// The addresses and networks of the proxies in front of this node, such as "10.0.0.7" or "10.1.0.0/16". For
        /// requests from these, rate limits and the log use the client address in `Forwarded` or `X-Forwarded-For`. A
        /// proxy on this machine is believed even if it is not listed. For all other requests they use the address of the
        /// connection.
        trusted_proxies: Vec<ProxyNetwork> = Vec::new(), ValueShape::List("addresses or networks"), Restart, Machine, Common;
        /// An address and port, such as "10.0.0.5:7500", at which everybody may read `/metrics`, without TLS. Let only
        /// Prometheus reach it. Empty: none. At `listen`, `/metrics` needs `peer.secret`, except for requests from this
        /// machine to a new server that is not in real use yet.
        metrics_listen: String = String::new(), ValueShape::Text("address:port"), Restart, Machine, Common;
        /// The maximum number of concurrent WebSocket connections. Further clients are refused and told to retry later,
        /// unless a user or address that holds many gives way.
        /// Client sockets of all kinds together are limited to about twice this number, and further ones are closed at
        /// once. The node raises its limit on open files as far as it is allowed to (`ulimit -Hn`, LimitNOFILE=), and
        /// reserves 1,800 of them for other uses. If too few remain, it accepts fewer connections, and reports that
        /// when it starts.
        connections_max: usize = 18_200, number("connections", 1, 10_000_000), Restart, Machine, Common;
        /// How much may wait in this node's memory for clients to read it, in all connections and responses together. Beyond
        /// it the slowest readers are disconnected.
        unread_bytes_max: usize = 256 * 1024 * 1024, number("bytes", 16 * MIB, 1024 * GIB), Restart, Machine;
        /// How many WebSocket handshakes the node accepts per second, on average. This protects connected clients when
        /// many others reconnect at once. 0: no limit.
        handshakes_per_second: u32 = 3_000, number("handshakes per second", 0, 1_000_000), Restart, Machine;
        /// How many WebSocket handshakes the node accepts in a burst.
        handshakes_burst: u32 = 200, number("handshakes", 1, 1_000_000), Restart, Machine;
        /// How long a handshake may be queued because of that rate limit. A client that would have to wait longer is
        /// refused, and told when to retry.
        handshake_wait_ms: u64 = 5_000, number("milliseconds", 0, 8_000), Restart, Machine;
        /// How long an idle HTTP connection is kept open.
        keep_alive_ms: u64 = 75_000, number("milliseconds", 0, HOUR_MS), Restart, Machine;
        /// The time that a client has for its TLS handshake, for the headers of a request, and for the body of a
        /// request. It applies to each of them separately.
        request_ms: u64 = 10_000, number("milliseconds", 100, HOUR_MS), Restart, Machine;
        /// The size of the kernel's send buffer for each connection (SO_SNDBUF). A client that stops reading can fill
        /// it. Linux caps it at `net.core.wmem_max` (usually 208 KiB), and doubles it for its own bookkeeping.
        send_buffer_bytes: usize = 64 * 1024, number("bytes", 4 * KIB, 16 * MIB), Restart, Machine;
    }
}

impl Http {
    /// Whether clients are spoken to by TLS.
    pub fn has_tls(&self) -> bool {
        !self.tls_certificate.as_os_str().is_empty() || !self.acme_names.is_empty()
    }

    /// Whether the settings say that strangers reach this node, perhaps through a proxy on its machine.
    pub fn is_published(&self) -> bool {
        !self.public_url.is_empty() || !self.trusted_proxies.is_empty()
    }

    /// What addresses of this node begin with.
    pub fn scheme(&self) -> &'static str {
        if self.has_tls() { "https" } else { "http" }
    }
}

section! {
    /// The other nodes of the cluster: how this node finds them, and how they reach it.
    Peer = "peer" {
        /// The address and port on which to listen for other nodes, and for commands such as `madang status`. Unless it
        /// is a loopback address, you must set a secret. Port 0 picks a free port.
        listen: SocketAddr = SocketAddr::from(([127, 0, 0, 1], 7400)), ValueShape::Address { port: 7400 }, Restart, Machine, Common;
        /// The `host:port` at which other nodes reach this one. Empty: use `listen`, or, if that is a wildcard address,
        /// the entry of `seeds` that refers to this machine.
        advertise: String = String::new(), ValueShape::Text("host:port"), Restart, Machine, Common;
        /// To form a new cluster, list the `host:port` of all its nodes, including this one. To join a cluster, list
        /// some of its members. Seeds are only needed to find the cluster: once a node has joined, it knows the other
        /// nodes.
        seeds: Vec<String> = Vec::new(), ValueShape::List("host:port"), Restart, Machine, Common;
        /// Lets a node without seeds form a cluster of its own even if it listens on an address other than loopback.
        single: bool = false, ValueShape::Flag, Restart, Machine, Common;
        /// The shared secret of the cluster, which must be the same on all nodes. It is safer to keep it in
        /// `secret_file` or in an environment variable.
        secret: SecretText = SecretText::default(), ValueShape::Secret, Reload, Machine, Common;
        /// A file that contains the secret, as an alternative to `secret`. It is refused if all users of the machine can
        /// read it. While you replace the secret, a second line `accept OTHER` names one that is accepted too.
        secret_file: PathBuf = PathBuf::new(), ValueShape::Path, Reload, Machine, Common;
        /// This node's certificate (PEM), which other nodes then demand besides the secret. Links are encrypted without it too.
        /// Set this, `tls_key` and `tls_ca`, or none of them.
        /// If the certificate has an extended key usage, that must allow both server and client authentication.
        /// `madang certificates` makes the files. They are reloaded when they change.
        tls_certificate: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Machine;
        /// The private key of that certificate (PEM).
        tls_key: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Machine;
        /// The certificate authority that signed the certificates of all nodes (PEM).
        tls_ca: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Machine;
        /// The failure zone of this node. The replicas of a shard are placed in different zones, as long as there are
        /// enough zones.
        zone: String = String::new(), ValueShape::Text("name"), Restart, Machine, Common;
        /// Where this node is, such as "seoul". A node recommends those of its own region to clients first, and `madang
        /// lead-in` names the region in which shards are led. It does not affect where replicas are placed: see `zone`.
        region: String = String::new(), ValueShape::Text("name"), Restart, Machine;
        /// How many gateways may be linked to this node. Further ones are refused, and keep trying.
        gateways_max: usize = 256, number("gateways", 0, 4_096), Restart, Machine;
        /// Whether this node sends an operation to a node that has its data, if it has no replica of that shard itself.
        /// If not, it fetches the rows one by one, which takes several round trips.
        forward_operations: bool = true, ValueShape::Flag, Restart, Machine;
        /// How large a share of the cluster's replicas this node should hold, relative to the other nodes.
        weight: u16 = 100, number("percent", 1, 10_000), Restart, Machine;
        /// A node sends a heartbeat to another node when it has sent that node nothing for this long. After three
        /// missed heartbeats, the two reconnect, so give all nodes and gateways the same value.
        heartbeat_ms: u64 = 250, number("milliseconds", 50, 60_000), Restart, Machine;
        /// How long after the last node was upgraded the cluster switches to the new data format. After that no node
        /// can be downgraded. 0: switch only when you run `madang upgrade --finish`.
        format_switch_after_ms: u64 = 259_200_000, number("milliseconds", 0, 31_536_000_000), Restart, Machine;
    }
}

section! {
    /// Passwords and logging in. Passwords are hashed with argon2id (RFC 9106).
    Auth = "auth" {
        /// The memory that computing one hash uses.
        argon2_memory_kib: u32 = 19 * 1024, number("KiB", 8, 4 * 1024 * 1024), Restart, Cluster;
        /// The number of passes over that memory.
        argon2_iterations: u32 = 2, number("passes", 1, 100), Restart, Cluster;
        /// The number of lanes (argon2's degree of parallelism).
        argon2_parallelism: u32 = 1, number("lanes", 1, 64), Restart, Cluster;
        /// How many hashes may be computed at the same time. Each uses one CPU core and `argon2_memory_kib` of memory.
        hash_concurrency_max: usize = 2, number("hashes", 1, 256), Restart, Machine;
        /// How long a WebSocket connection may stay open without a successful `connect`.
        auth_deadline_ms: u64 = 10_000, number("milliseconds", 100, HOUR_MS), Restart, Machine;
        /// Who may create an account. `open`: everybody. `invited`: only people with an invitation (`madang user
        /// invite`). `closed`: only operators can create accounts (`madang user add`). While this is not set, people at
        /// the machine of a new server need no invitation: see docs/operating/accounts.md.
        sign_up: SignUpRule = SignUpRule::Invited, ValueShape::Word(&["open", "invited", "closed"]), Restart, Rule(Highest), Common;
        /// Who must use a second factor with their password. `optional`: nobody. `staff`: admins and moderators.
        /// `everybody`: all accounts that have a password.
        second_factor: SecondFactorPolicy = SecondFactorPolicy::Optional,
            ValueShape::Word(&["optional", "staff", "everybody"]), Restart, Rule(Highest);
        /// Whether a weak new password is refused. If you or an admin set it to `true`, and only then, a password that was
        /// handed out also works for 7 days only.
        strong_passwords: bool = true, ValueShape::Flag, Restart, Rule(Highest);
        /// For how long after a login or `reauthenticate` a session may give or take a way into an account.
        reauthenticate_after_ms: u64 = 600_000, number("milliseconds", 1, DAY_MS), Restart, Rule(Lowest);
        /// A session ends if it is not used for this long. 0: no limit.
        session_idle_ms: u64 = 0, number("milliseconds", 0, 3_650 * DAY_MS), Restart, Rule(LowestLimit);
        /// A session ends this long after its login. 0: no limit.
        session_age_ms: u64 = 0, number("milliseconds", 0, 3_650 * DAY_MS), Restart, Rule(LowestLimit);
        /// Like `session_idle_ms`, for admins and moderators.
        staff_session_idle_ms: u64 = 30 * DAY_MS, number("milliseconds", 0, 3_650 * DAY_MS), Restart, Rule(LowestLimit);
        /// Like `session_age_ms`, for admins and moderators.
        staff_session_age_ms: u64 = 365 * DAY_MS, number("milliseconds", 0, 3_650 * DAY_MS), Restart, Rule(LowestLimit);
        /// Whether users enter a default room without the event `joined`. Bots and webhooks then do not hear of them.
        quiet_default_rooms: bool = false, ValueShape::Flag, Restart, Rule(Highest);
    }
}

section! {
    /// WebSocket sessions.
    Session = "session" {
        /// How often an idle connection is pinged. A connection is closed if the client sends nothing for two and a
        /// half times as long.
        ping_ms: u64 = 25_000, number("milliseconds", 100, HOUR_MS), Restart, Machine;
        /// How long the node waits after a device connects or disconnects before it stores the device's "last seen"
        /// time. A reconnect within this delay causes no additional write. If the node crashes, the times that it has
        /// not yet stored are lost.
        seen_after_ms: u64 = 30_000, number("milliseconds", 0, HOUR_MS), Restart, Machine;
        /// How many "last seen" times the node stores per second at most.
        seen_per_second: u32 = 1_000, number("devices per second", 1, 1_000_000), Restart, Machine;
        /// How many "last seen" times may be waiting to be stored. Further ones are dropped.
        seen_waiting_max: usize = 100_000, number("devices", 1, 10_000_000), Restart, Machine;
    }
}

section! {
    /// Replication. Rooms and users are spread over shards, and each shard is a raft group.
    Raft = "raft" {
        /// The number of shards of a new cluster. With 0, the cluster begins with as few as its nodes need, and splits
        /// them by itself when nodes join, a shard stays busy or they grow large. Any other number stays until
        /// `madang shards` raises it. Each shard is led by one node. For the same load, more shards use more CPU time.
        shards: u16 = 0, number("shards", 0, 1024), Restart, Machine, Common;
        /// The number of replicas of each shard, if the cluster has that many nodes. It cannot be changed after the
        /// cluster has formed.
        replication: u8 = 3, number("nodes", 1, 7), Restart, Machine, Common;
        /// How long a cluster must need more shards, without a break, before it splits them by itself. Shards are never
        /// merged, so this should be longer than it takes you to add a node and tell the one that it replaces to leave.
        split_after_ms: u64 = 600_000, number("milliseconds", 1_000, 604_800_000), Restart, Machine;
        /// A shard with this many events a second counts as filling a core. If one stays that busy and the nodes have more
        /// cores than there are shards, a cluster that splits by itself doubles its shards. 0: load causes no splits.
        split_events_per_second: u64 = 20_000, number("events per second", 0, 10_000_000), Restart, Machine;
        /// If the rows of a shard take more than this on the disk, on average over all shards, a cluster that splits by itself
        /// doubles its shards, until it has eight for each node. 0: size causes no splits.
        split_bytes: u64 = 32 * GIB, number("bytes", 0, 65_536 * GIB), Restart, Machine;
        /// The maximum number of commands that are batched into one raft entry.
        batch_commands_max: usize = 512, number("commands", 1, 65_536), Restart, Machine;
        /// How many raft entries of one shard may be proposed at once but not yet committed. All but one of them are sent
        /// to a follower without waiting for its response. While commits take longer, one more follows every 50 ms, unless
        /// this is 1. More shorten a send between nodes that are far apart, and cost CPU time.
        entries_in_flight: usize = 2, number("entries", 1, 64), Restart, Machine;
        /// How long a busy node may collect commands before it proposes them, so that they share raft entries, fsyncs
        /// and network frames. This saves CPU time, but delays messages by up to this long. Before that, a WebSocket
        /// request that follows a pause waits for others for up to twice this time, and 40 ms at most. A node that is
        /// not busy never waits. 0: off.
        gather_ms: u64 = 10, number("milliseconds", 0, 100), Restart, Machine;
        /// How often a leader sends a heartbeat. Use a multiple of 100 ms, because the timers of all shards fire at
        /// that interval.
        heartbeat_ms: u64 = 200, number("milliseconds", 100, 60_000), Restart, Machine;
        /// If a leader stops sending while its connection stays open, a follower starts an election after
        /// `election_max_ms`, plus a random time between this value and `election_max_ms`. Use the same value on all
        /// nodes, because the leader's lease for reads can only be as long as the shortest wait of any follower.
        election_min_ms: u64 = 500, number("milliseconds", 300, 600_000), Restart, Machine;
        /// How long after the last message from its leader a follower refuses to vote for another node. If the
        /// connection to the leader has closed, for example because its process died, the election starts as soon as
        /// this time has passed.
        election_max_ms: u64 = 900, number("milliseconds", 400, 600_000), Restart, Machine;
        /// The node flushes its state to disk and truncates the raft log when the log has grown by this much, or after
        /// `checkpoint_ms`, whichever comes first.
        checkpoint_bytes: u64 = 64 * 1024 * 1024, number("bytes", MIB, 64 * GIB), Restart, Machine;
        /// The longest time between two such checkpoints. See `checkpoint_bytes`.
        checkpoint_ms: u64 = 60_000, number("milliseconds", 1_000, 24 * HOUR_MS), Restart, Machine;
    }
}

section! {
    /// What a node keeps in memory for rooms.
    Rooms = "rooms" {
        /// How many of the newest events of an active room are cached in memory.
        hot_tail_events: usize = 200, number("events", 1, 100_000), Restart, Machine;
        /// How many events are cached for a hot room, in which many clients fall behind and fetch pages of history. At
        /// least `hot_tail_events` are cached.
        busy_tail_events: usize = 4_000, number("events", 1, 100_000), Restart, Machine;
        /// The memory limit for these cached events, for all rooms of the node together.
        hot_tail_bytes_max: usize = 64 * 1024 * 1024, number("bytes", MIB, 64 * GIB), Restart, Machine;
        /// How many rooms may be loaded in memory at the same time. Beyond that, the room that has been idle for
        /// longest is unloaded.
        active_max: usize = 10_000, number("rooms", 16, 10_000_000), Restart, Machine;
        /// A room that has not been used for this long is unloaded from memory. No data is lost.
        idle_hibernate_ms: u64 = 300_000, number("milliseconds", 1_000, 24 * HOUR_MS), Restart, Machine;
        /// How long the order of a user's list of rooms or threads is cached, to serve its next page quickly. Without
        /// this cache, each later page takes as long as the first. 0: no cache.
        list_order_ms: u64 = 60_000, number("milliseconds", 0, 24 * HOUR_MS), Restart, Machine;
        /// The memory limit for that cache, which needs 32 bytes for each room in each list, and 81 for a thread. The least
        /// recently used list is evicted.
        list_order_bytes_max: u64 = 16 * 1024 * 1024, number("bytes", 0, 64 * GIB), Restart, Machine;
    }
}

section! {
    /// Who is online.
    Presence = "presence" {
        /// Whether the node tracks who is online. If not, presence uses no resources, and everybody appears offline.
        enabled: bool = true, ValueShape::Flag, Restart, Cluster;
        /// How long a user is still shown as online after their last connection has closed, or their node has become
        /// unreachable.
        grace_ms: u64 = 5_000, number("milliseconds", 0, HOUR_MS), Restart, Cluster;
        /// A device without activity for this long counts as idle.
        idle_after_ms: u64 = 600_000, number("milliseconds", 60_000, 24 * HOUR_MS), Restart, Cluster;
        /// How long changes of presence are collected before they are pushed together.
        notice_after_ms: u32 = 1_000, number("milliseconds", 1, 60_000), Restart, Cluster;
        /// Presence is not pushed in rooms that have more members than this. Clients have to request it there.
        room_members_max: u64 = 200, number("members", 0, 100_000), Restart, Cluster;
        /// Whether this node keeps the presence only of users in the shards that it holds, and receives other changes only
        /// if its clients watch them. This saves memory in a cluster with more nodes than replicas. Gateways always do so.
        only_watched: bool = false, ValueShape::Flag, Restart, Machine;
    }
}

section! {
    /// Who is typing.
    Typing = "typing" {
        /// Rooms that have more members than this have no typing indicators.
        room_members_max: u64 = 100, number("members", 0, 10_000), Restart, Cluster;
    }
}

section! {
    /// Load shedding: a node pushes fewer updates from rooms that cause too much load. The thresholds can be changed at
    /// runtime: see `shed.…` in `madang tune`.
    Shedding = "shedding" {
        /// Whether the node sheds load. If not, a busy room slows down all other rooms, and `room_writes_per_second`
        /// does not apply either.
        enabled: bool = true, ValueShape::Flag, Restart, Machine;
        /// The maximum number of socket writes per second that a busy worker thread makes for one room. At the shedding
        /// step `coalesced`, the limit is a quarter of this. If a room with many listeners reaches the limit, its
        /// pushes are batched, and arrive up to about a second later. 0: no limit.
        room_writes_per_second: u32 = 20_000, number("writes per second", 0, 10_000_000), Restart, Machine;
    }
}
