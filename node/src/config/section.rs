//! The sections with all settings. Their descriptions are printed in `docs/madang.toml`.

mod files;
mod identity;
mod limits;
mod notifications;
mod safety;
mod storage;
mod telemetry;
mod webhooks;

use std::net::SocketAddr;
use std::path::PathBuf;

use super::choice::SignUpRule;
use super::secret::SecretText;
use super::setting::{Section, SettingInfo, ValueShape, number, section};
use crate::client::{ProxyNetwork, WebOrigin};
use notifications::Notifications;

pub use files::Files;
pub use identity::{Jwt, Openid};
pub use limits::Limits;
pub use notifications::PushSettings;
pub use safety::Safety;
pub use storage::Storage;
pub use telemetry::{Log, Traces};
pub use webhooks::Webhooks;

const KIB: u64 = 1024;
const MIB: u64 = 1024 * KIB;
const GIB: u64 = 1024 * MIB;
const HOUR_MS: u64 = 3_600_000;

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
    /// Webhooks of rooms.
    pub webhooks: Webhooks,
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
        Webhooks::SECTION,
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
        /// The folder for all data of this node. It is created if it is missing. Two nodes must never share one.
        data_dir: PathBuf = PathBuf::from("./madang-data"), ValueShape::Path, Restart, Common;
        /// How long a stopping node waits for connections to close and for work in progress, after it has told its
        /// clients to disconnect.
        shutdown_grace_ms: u64 = 10_000, number("milliseconds", 0, HOUR_MS), Restart;
    }
}

section! {
    /// How a node that stops, or is drained, disconnects its clients. They go to other nodes if there are any.
    Drain = "drain" {
        /// WebSocket connections that are closed per second. Choose a rate at which the other nodes, or this one when
        /// it is back, can accept them.
        connections_per_second: u32 = 1_000, number("connections per second", 1, 1_000_000), Restart;
        /// The time limit for handing over leadership and disconnecting all clients. If this is too short at that rate,
        /// the node disconnects clients faster.
        limit_ms: u64 = 20_000, number("milliseconds", 0, HOUR_MS), Restart;
    }
}

section! {
    /// How clients reach the node: HTTP and WebSocket on one port, `/livez`, `/readyz` and `/metrics` among them.
    Http = "http" {
        /// Address and port. Port 0 takes any free one (see `--ready-file`).
        listen: SocketAddr = SocketAddr::from(([127, 0, 0, 1], 7300)), ValueShape::Address { port: 7300 }, Restart, Common;
        /// The public address of this node: `host:port`, or behind a proxy an origin, such as
        /// "https://chat-1.example.org". Other nodes recommend it to clients. Empty: `listen`. If that is a wildcard
        /// address, or is loopback while other machines may be in the cluster, clients are never sent here.
        advertise: String = String::new(), ValueShape::Text("host:port or origin"), Restart, Common;
        /// The certificate chain for clients (PEM), this node's certificate first. The port then speaks only TLS:
        /// `https://` and `wss://`. Set it together with `tls_key`. SIGHUP reloads both files; open connections stay.
        tls_certificate: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Common;
        /// Its private key (PEM), without a passphrase.
        tls_key: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Common;
        /// Instead of the two files: host names, such as "chat.example.org", for which the cluster orders and renews a
        /// certificate by itself (ACME). Setting this accepts the certificate authority's terms.
        acme_names: Vec<String> = Vec::new(), ValueShape::List("host names"), Restart, Common;
        /// Where the node answers the certificate authority's challenge (HTTP-01): port 80 of each name must reach this
        /// address. Browsers are redirected to https.
        acme_listen: SocketAddr = SocketAddr::from(([0, 0, 0, 0], 80)), ValueShape::Address { port: 80 }, Restart;
        /// The URL of the certificate authority's ACME directory.
        acme_directory: String = "https://acme-v02.api.letsencrypt.org/directory".to_owned(),
            ValueShape::Text("URL"), Restart;
        /// Root certificates (PEM) to trust for a certificate authority of your own. Empty: those of the system.
        acme_directory_ca: PathBuf = PathBuf::new(), ValueShape::Path, Restart;
        /// An email address at which the certificate authority can contact you.
        acme_contact: String = String::new(), ValueShape::Text("mail address"), Restart, Common;
        /// Concurrent TLS handshakes. Further ones wait, for `request_ms` at most. A handshake that starts while half
        /// of them are in use times out after an eighth of `request_ms`.
        tls_handshakes_max: usize = 1_024, number("handshakes", 1, 1_000_000), Restart;
        /// How long browsers remember to reach this host by TLS only (HSTS, the header Strict-Transport-Security), once
        /// there is a certificate. 0: the header is not sent.
        tls_hsts_seconds: u64 = 31_536_000, number("seconds", 0, 10 * 31_536_000), Restart;
        /// Threads that serve connections. 0: one per CPU core.
        workers: usize = 0, number("threads", 0, 256), Restart;
        /// Origins (such as "https://chat.example.org") whose pages may use this node from a browser (CORS), in
        /// addition to the node's own.
        allowed_origins: Vec<WebOrigin> = Vec::new(), ValueShape::List("origins"), Restart, Common;
        /// Addresses and networks (such as "10.0.0.7", "10.1.0.0/16") of the proxies in front of this node. For their
        /// requests, rate limits and the log use the client address in `Forwarded` or `X-Forwarded-For`. For all other
        /// requests they use the address of the connection.
        trusted_proxies: Vec<ProxyNetwork> = Vec::new(), ValueShape::List("addresses or networks"), Restart, Common;
        /// Concurrent WebSocket connections. Further ones are refused and told to retry later. Client sockets of any
        /// kind are limited to about twice this number; further ones are closed at once. The node raises its limit of
        /// open files as far as it may (`ulimit -Hn`, LimitNOFILE=) and reserves 1,800 for other uses. If too few are
        /// left, it accepts fewer connections, and says so when it starts.
        connections_max: usize = 18_200, number("connections", 1, 10_000_000), Restart, Common;
        /// WebSocket handshakes accepted per second, on average. This protects connected clients when many others
        /// reconnect at once. 0: no limit.
        handshakes_per_second: u32 = 3_000, number("handshakes per second", 0, 1_000_000), Restart;
        /// WebSocket handshakes accepted at once, after a pause.
        handshakes_burst: u32 = 200, number("handshakes", 1, 1_000_000), Restart;
        /// How long a handshake may wait for its turn. One that would wait longer is refused, and the client is told
        /// when to retry.
        handshake_wait_ms: u64 = 5_000, number("milliseconds", 0, 8_000), Restart;
        /// How long an HTTP connection without a request is kept open.
        keep_alive_ms: u64 = 75_000, number("milliseconds", 0, HOUR_MS), Restart;
        /// The timeout for each of a client's TLS handshake, request headers and request body.
        request_ms: u64 = 10_000, number("milliseconds", 100, HOUR_MS), Restart;
        /// The kernel's send buffer for one connection (SO_SNDBUF), which a client that stops reading can fill. Linux
        /// caps it at `net.core.wmem_max` (usually 208 KiB), and doubles it for its own bookkeeping.
        send_buffer_bytes: usize = 64 * 1024, number("bytes", 4 * KIB, 16 * MIB), Restart;
    }
}

impl Http {
    /// Whether clients are spoken to by TLS.
    pub fn has_tls(&self) -> bool {
        !self.tls_certificate.as_os_str().is_empty() || !self.acme_names.is_empty()
    }

    /// What addresses of this node begin with.
    pub fn scheme(&self) -> &'static str {
        if self.has_tls() { "https" } else { "http" }
    }
}

section! {
    /// The other nodes of the cluster: how this node finds them, and how they reach it.
    Peer = "peer" {
        /// Address and port for other nodes, and for commands such as `madang status`. Any address but loopback needs a
        /// secret. Port 0 takes any free one.
        listen: SocketAddr = SocketAddr::from(([127, 0, 0, 1], 7400)), ValueShape::Address { port: 7400 }, Restart, Common;
        /// `host:port` at which other nodes reach this one. Empty: `listen`, or, if that is a wildcard address, the
        /// seed that is this machine.
        advertise: String = String::new(), ValueShape::Text("host:port"), Restart, Common;
        /// `host:port` of the nodes that form the cluster, this one among them, or of nodes that are part of
        /// it. Needed only to find the cluster: a node that has joined knows the others.
        seeds: Vec<String> = Vec::new(), ValueShape::List("host:port"), Restart, Common;
        /// A node without seeds forms a cluster of its own, also when it listens beyond loopback.
        single: bool = false, ValueShape::Flag, Restart, Common;
        /// The shared secret of the cluster, the same on all nodes. Better kept in a file, or in the environment.
        secret: SecretText = SecretText::default(), ValueShape::Secret, Restart, Common;
        /// A file with the secret, instead of `secret`.
        secret_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Common;
        /// This node's certificate (PEM), for mutual TLS between nodes. Set all three files, or none. If the
        /// certificate has an extended key usage, that must allow both server and client authentication.
        tls_certificate: PathBuf = PathBuf::new(), ValueShape::Path, Restart;
        /// Its private key (PEM).
        tls_key: PathBuf = PathBuf::new(), ValueShape::Path, Restart;
        /// The certificate authority that signed the certificates of all nodes (PEM).
        tls_ca: PathBuf = PathBuf::new(), ValueShape::Path, Restart;
        /// Failure zone: replicas of a shard go to different zones as long as there are enough.
        zone: String = String::new(), ValueShape::Text("name"), Restart, Common;
        /// How much of the cluster this node should hold, compared with the others.
        weight: u16 = 100, number("percent", 1, 10_000), Restart;
        /// A node that has sent a peer nothing for so long sends a heartbeat. After three missed ones they reconnect.
        heartbeat_ms: u64 = 250, number("milliseconds", 50, 60_000), Restart;
        /// How long after the last node was upgraded the cluster switches to the new data format. After that no node
        /// can be downgraded. 0: only by `madang upgrade --finish`.
        format_switch_after_ms: u64 = 259_200_000, number("milliseconds", 0, 31_536_000_000), Restart;
    }
}

section! {
    /// Passwords and logging in. Passwords are hashed with argon2id (RFC 9106).
    Auth = "auth" {
        /// Memory of one hash.
        argon2_memory_kib: u32 = 19 * 1024, number("KiB", 8, 4 * 1024 * 1024), Restart;
        /// Passes over that memory.
        argon2_iterations: u32 = 2, number("passes", 1, 100), Restart;
        /// Lanes of one hash.
        argon2_parallelism: u32 = 1, number("lanes", 1, 64), Restart;
        /// Hashes computed at the same time; each takes a core and the memory above.
        hash_concurrency_max: usize = 2, number("hashes", 1, 256), Restart;
        /// How long a WebSocket connection may stay without a successful `connect`.
        auth_deadline_ms: u64 = 10_000, number("milliseconds", 100, HOUR_MS), Restart;
        /// Who may create an account: `open` everybody, `invited` who has an invitation (`madang user invite`),
        /// `closed` nobody but operators (`madang user add`). The same on all nodes.
        sign_up: SignUpRule = SignUpRule::Open, ValueShape::Word(&["open", "invited", "closed"]), Restart, Common;
    }
}

section! {
    /// WebSocket sessions.
    Session = "session" {
        /// How often an idle connection is pinged. One that is silent for two and a half times as long is closed.
        ping_ms: u64 = 25_000, number("milliseconds", 100, HOUR_MS), Restart;
        /// How long after a device connects or disconnects its "last seen" time is stored. A reconnect within this time
        /// costs no write. Pending times are lost if the node dies.
        seen_after_ms: u64 = 30_000, number("milliseconds", 0, HOUR_MS), Restart;
        /// "Last seen" times that are stored per second.
        seen_per_second: u32 = 1_000, number("devices per second", 1, 1_000_000), Restart;
        /// "Last seen" times that may wait to be stored. Further ones are not stored.
        seen_waiting_max: usize = 100_000, number("devices", 1, 10_000_000), Restart;
    }
}

section! {
    /// Consensus.
    Raft = "raft" {
        /// Shards with which a new cluster begins; `madang shards` adds more while it runs. Each is led by one node.
        /// More shards cost more processor time for the same load.
        shards: u16 = 8, number("shards", 1, 1024), Restart, Common;
        /// Replicas of each shard, if the cluster has that many nodes. Fixed when the cluster is formed.
        replication: u8 = 3, number("nodes", 1, 7), Restart, Common;
        /// Commands that are agreed on together, as one raft entry.
        batch_commands_max: usize = 512, number("commands", 1, 65_536), Restart;
        /// Entries of one shard in flight at the same time.
        entries_in_flight: usize = 2, number("entries", 1, 64), Restart;
        /// How long a busy node may gather commands, so that they share raft entries, syncs and frames. That saves
        /// processor time and delays messages by up to so much. A quiet node never waits. 0: off.
        gather_ms: u64 = 10, number("milliseconds", 0, 100), Restart;
        /// How often a leader sends a heartbeat. Use a multiple of 100 ms, at which the timers of all shards fire.
        heartbeat_ms: u64 = 200, number("milliseconds", 100, 60_000), Restart;
        /// If a leader is silent while its link stays open, a follower starts an election after election_max_ms plus a
        /// random time between this and election_max_ms. Use the same on all nodes: the leader's lease for reads is
        /// only as long as the shortest wait of a follower.
        election_min_ms: u64 = 500, number("milliseconds", 300, 600_000), Restart;
        /// How long a follower elects nobody else after it has heard from its leader. If the link to the leader has
        /// closed, as when its process dies, the election begins right after that.
        election_max_ms: u64 = 900, number("milliseconds", 400, 600_000), Restart;
        /// State is flushed and the raft log truncated after this much log …
        checkpoint_bytes: u64 = 64 * 1024 * 1024, number("bytes", MIB, 64 * GIB), Restart;
        /// … or after this long, whichever comes first.
        checkpoint_ms: u64 = 60_000, number("milliseconds", 1_000, 24 * HOUR_MS), Restart;
    }
}

section! {
    /// Rooms in memory.
    Rooms = "rooms" {
        /// The newest events of an active room that are kept in memory.
        hot_tail_events: usize = 200, number("events", 1, 100_000), Restart;
        /// The same for a hot room, in which many clients lag and read pages of history. At least
        /// `hot_tail_events`.
        busy_tail_events: usize = 4_000, number("events", 1, 100_000), Restart;
        /// Memory for these events, for all rooms of the node together.
        hot_tail_bytes_max: usize = 64 * 1024 * 1024, number("bytes", MIB, 64 * GIB), Restart;
        /// Rooms that have an actor in memory at one time. Beyond that, the longest idle one is unloaded.
        active_max: usize = 10_000, number("rooms", 16, 10_000_000), Restart;
        /// A room that nobody uses for this long is unloaded from memory; nothing is lost.
        idle_hibernate_ms: u64 = 300_000, number("milliseconds", 1_000, 24 * HOUR_MS), Restart;
        /// How long the order of a user's room list is cached for its next page. Without it, a later page takes as long
        /// as the first. 0: no cache.
        list_order_ms: u64 = 60_000, number("milliseconds", 0, 24 * HOUR_MS), Restart;
        /// Memory for that cache, 32 bytes for each room of each list. The least recently used list is evicted.
        list_order_bytes_max: u64 = 16 * 1024 * 1024, number("bytes", 0, 64 * GIB), Restart;
    }
}

section! {
    /// Who is online.
    Presence = "presence" {
        /// Whether presence is tracked. If not, it costs nothing, and everybody appears offline. Should be the same on
        /// all nodes.
        enabled: bool = true, ValueShape::Flag, Restart;
        /// How long a user stays online after their last connection has closed, or their node has become unreachable.
        grace_ms: u64 = 5_000, number("milliseconds", 0, HOUR_MS), Restart;
        /// A device without activity for this long counts as idle.
        idle_after_ms: u64 = 600_000, number("milliseconds", 60_000, 24 * HOUR_MS), Restart;
        /// How long changes of presence are collected before they are pushed together.
        notice_after_ms: u32 = 1_000, number("milliseconds", 1, 60_000), Restart;
        /// Presence is not pushed in rooms with more members. Clients ask for it.
        room_members_max: u64 = 200, number("members", 0, 100_000), Restart;
    }
}

section! {
    /// Who is typing.
    Typing = "typing" {
        /// Rooms with more members have no typing indicators.
        room_members_max: u64 = 100, number("members", 0, 10_000), Restart;
    }
}

section! {
    /// Load shedding: a node pushes less of rooms that cost it too much. The thresholds change at runtime: see `shed.…`
    /// in `madang tune`.
    Shedding = "shedding" {
        /// Whether the node sheds load. If not, a busy room slows all others down, and the limit below is off too.
        enabled: bool = true, ValueShape::Flag, Restart;
        /// The most socket writes per second that a busy worker thread makes for one room; a quarter of this at the
        /// step `coalesced`. With many listeners, pushes are then batched and arrive up to about a second later. 0: no
        /// limit.
        room_writes_per_second: u32 = 20_000, number("writes per second", 0, 10_000_000), Restart;
    }
}
