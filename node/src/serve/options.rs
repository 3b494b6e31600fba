//! Converts the settings into the options of each part. Options without a setting keep their defaults.

use std::sync::Arc;
use std::time::Duration;

use madang_actors::runtime::options::{ActorOptions, OnOff, PresenceOptions, SendRate, TypingOptions};
use madang_actors::session::hub::HubOptions;
use madang_cluster::{
    ClusterOptions, DiskCheckOptions, ENTRY_BYTES, GatewayOptions, PeerOptions, RaftOptions, SplitOptions,
};
use madang_link::{ClusterSecret, LinkClientOptions, LinkOptions, LinkTls};
use madang_model::id::UserId;
use madang_protocol::accounts::ClientLimits;
use madang_protocol::accounts::invitations::SignUpBy;
use madang_rules::fault_switch::FaultSwitch;
use madang_service::auth::PasswordOptions;
use madang_service::live::LiveOptions;
use madang_service::notifications::NotificationOptions;
use madang_service::service::{
    AccountPolicy, ClusterRules, CommunityOptions, ListOrderOptions, NewcomerRules, NodeSetting, SeenOptions,
    ServiceOptions,
};
use madang_service::webhooks::WebhookOptions;
use madang_storage::{LogOptions, MemoryLimits, SharedMemory, StateOptions, Sync};

use super::advertise;
use super::error::NodeError;
use super::open_files::SocketLimits;
use crate::client::TrustedProxies;
use crate::cluster_settings::SettingsInForce;
use crate::config::{Config, SecretText, SignUpRule, Webhooks};
use crate::edge::{CertificateSource, ConnectionAdmission, EdgeConfig, Tls, TlsError, TlsOptions};
use crate::session::SessionOptions;

/// After a pause a room accepts this many seconds' worth of messages at once.
const ROOM_BURST_SECONDS: u32 = 2;
/// The maximum size of a page of history, however few events it has.
const HISTORY_BYTES_MAX: usize = 256 * 1024;
/// How much older the last write to a client may be than the hub assumes: the hub checks once a second for new
/// writes and dates them by the check.
const WRITE_AGE_ERROR_MS: u64 = 2_000;
/// Password hashes that may wait for each one that is computed: about two seconds' worth.
const HASHES_WAITING_EACH: usize = 32;
/// The cache and the write buffers of a gateway's stores, which stay empty.
const GATEWAY_STORE_BYTES: usize = 4 << 20;

/// The memory that both stores share.
pub(super) fn memory(config: &Config) -> SharedMemory {
    let most = if config.gateway.enabled { GATEWAY_STORE_BYTES } else { usize::MAX };
    SharedMemory::new(MemoryLimits {
        cache_bytes: config.storage.cache_bytes.min(most),
        memtable_bytes: config.storage.write_buffer_bytes.min(most),
    })
}

/// If set to 1, the node acknowledges writes that are not synced. This and the next variables exist only
/// for tests that must detect such faults: they are not settings, and only debug builds read them.
const WITHOUT_FSYNC: &str = "MADANG_TEST_WITHOUT_FSYNC";
/// If set to 1, the node acknowledges writes that no other node has.
const ACK_BEFORE_COMMIT: &str = "MADANG_TEST_ACK_BEFORE_COMMIT";
/// If set to 1, the node does not recognise repeated sends.
const WITHOUT_DEDUP: &str = "MADANG_TEST_WITHOUT_DEDUP";

/// If set to 1, a backup has the rows of different moments.
const BACKUP_WITHOUT_CUT: &str = "MADANG_TEST_BACKUP_WITHOUT_CUT";
/// If set to 1, a gateway's cache is used without a lease.
const CACHE_IGNORES_LEASE: &str = "MADANG_TEST_CACHE_IGNORES_LEASE";
/// If set to 1, no event outdates an entry of a gateway's cache.
const CACHE_IGNORES_STAMP: &str = "MADANG_TEST_CACHE_IGNORES_STAMP";
/// If set to 1, the node begins every request at once.
const WITHOUT_ADMISSION: &str = "MADANG_TEST_WITHOUT_ADMISSION";

/// If set to 1, anybody can sign up with a name of `safety.admins`.
const FREE_LISTED_NAMES: &str = "MADANG_TEST_FREE_LISTED_NAMES";

/// The name of the supervised tasks that panic once the node has started. Only debug builds read it.
pub(super) fn panicking_task() -> Option<String> {
    std::env::var("MADANG_TEST_PANIC_IN").ok().filter(|_| cfg!(debug_assertions))
}

fn is_set(name: &str) -> bool {
    cfg!(debug_assertions) && std::env::var_os(name).is_some_and(|set| set == "1")
}

pub(super) fn admission() -> OnOff {
    if is_set(WITHOUT_ADMISSION) {
        tracing::error!("{WITHOUT_ADMISSION} is set: this node collapses under overload");
        return OnOff::Off;
    }
    OnOff::On
}

pub(super) fn guard_of_listed_names() -> OnOff {
    if is_set(FREE_LISTED_NAMES) { OnOff::Off } else { OnOff::On }
}

pub(super) fn log(config: &Config, memory: &SharedMemory) -> LogOptions {
    let sync = if is_set(WITHOUT_FSYNC) {
        tracing::error!("{WITHOUT_FSYNC} is set: acknowledged messages WILL be lost when the power fails");
        Sync::Never
    } else {
        Sync::Fdatasync
    };
    LogOptions {
        memory: memory.clone(),
        tail_bytes_max: config.storage.log_tail_bytes,
        sync,
        ..LogOptions::default()
    }
}

pub(super) fn state(memory: &SharedMemory) -> StateOptions {
    StateOptions { memory: memory.clone(), ..StateOptions::default() }
}

fn fault_switch() -> FaultSwitch {
    if is_set(ACK_BEFORE_COMMIT) {
        tracing::error!("{ACK_BEFORE_COMMIT} is set: acknowledged messages WILL be lost when a node dies");
        FaultSwitch::AckBeforeCommit
    } else if is_set(WITHOUT_DEDUP) {
        tracing::error!("{WITHOUT_DEDUP} is set: messages WILL be doubled when a client tries again");
        FaultSwitch::WithoutDedup
    } else if is_set(BACKUP_WITHOUT_CUT) {
        tracing::error!("{BACKUP_WITHOUT_CUT} is set: backups WILL contradict themselves");
        FaultSwitch::BackupWithoutCut
    } else if is_set(CACHE_IGNORES_LEASE) {
        tracing::error!("{CACHE_IGNORES_LEASE} is set: a gateway that is cut off WILL serve banned users");
        FaultSwitch::CacheIgnoresLease
    } else if is_set(CACHE_IGNORES_STAMP) {
        tracing::error!("{CACHE_IGNORES_STAMP} is set: a gateway WILL serve what was deleted");
        FaultSwitch::CacheIgnoresStamp
    } else {
        FaultSwitch::None
    }
}

pub(super) fn cluster(config: &Config, secret: Option<&SecretText>) -> Result<ClusterOptions, NodeError> {
    let raft = &config.raft;
    Ok(ClusterOptions {
        peers: peers(config, secret)?,
        shards: raft.shards,
        splits: SplitOptions {
            after_ms: raft.split_after_ms,
            events_per_second: raft.split_events_per_second,
            bytes: raft.split_bytes,
            cores: std::thread::available_parallelism().map_or(1, std::num::NonZero::get),
        },
        text_bytes_max: config.limits.text_bytes_max,
        batch_commands_max: raft.batch_commands_max,
        entries_in_flight_max: raft.entries_in_flight,
        gather_ms: raft.gather_ms,
        checkpoint_interval_ms: raft.checkpoint_ms,
        checkpoint_log_bytes: raft.checkpoint_bytes,
        disk_check: DiskCheckOptions {
            every_ms: config.storage.check_every_ms,
            bytes_per_second: config.storage.check_bytes_per_second,
        },
        compare_every_ms: config.storage.compare_every_ms,
        raft: RaftOptions {
            heartbeat_ms: raft.heartbeat_ms,
            election_min_ms: raft.election_min_ms,
            election_max_ms: raft.election_max_ms,
            appends_in_flight_max: raft.entries_in_flight.saturating_sub(1).max(1),
            ..RaftOptions::default()
        },
        reports_files: true,
        fault_switch: fault_switch(),
        ..ClusterOptions::default()
    })
}

fn peers(config: &Config, secret: Option<&SecretText>) -> Result<PeerOptions, NodeError> {
    let peer = &config.peer;
    Ok(PeerOptions {
        link: link(config, secret)?,
        seeds: peer.seeds.clone(),
        single: peer.single,
        may_not_form: super::data_folder::may_not_form(&config.node.data_dir),
        replication: config.raft.replication,
        // Set once the node listens.
        http: String::new(),
        orders_certificates: !config.http.acme_names.is_empty(),
        zone: peer.zone.clone(),
        region: peer.region.clone(),
        gateway: config
            .gateway
            .enabled
            .then(|| GatewayOptions { cluster_id: config.gateway.cluster_id.clone() }),
        weight: peer.weight,
        format_switch_after_ms: peer.format_switch_after_ms,
        ..PeerOptions::default()
    })
}

/// The options of the links to other nodes.
pub(super) fn link(config: &Config, secret: Option<&SecretText>) -> Result<LinkOptions, NodeError> {
    let peer = &config.peer;
    // Nobody dials a gateway.
    let advertise = if config.gateway.enabled { String::new() } else { advertise::for_nodes(peer)? };
    let usual = LinkOptions::default();
    // The largest message must fit into a request together with a full batch of other commands.
    let request_bytes_max = usual.request_bytes_max.max(config.limits.text_bytes_max + ENTRY_BYTES);
    Ok(LinkOptions {
        listen: peer.listen,
        advertise,
        secret: secret.map(|secret| ClusterSecret::new(secret.reveal())),
        tls: tls(config),
        heartbeat_ms: peer.heartbeat_ms,
        gateways_max: peer.gateways_max,
        request_bytes_max,
        queue_bytes_max: usual.queue_bytes_max.max(2 * request_bytes_max),
        ..usual
    })
}

/// The options with which a separate program connects to the node.
pub(crate) fn link_client(config: &Config, secret: Option<&SecretText>) -> LinkClientOptions {
    LinkClientOptions { secret: secret.map(|secret| ClusterSecret::new(secret.reveal())), tls: tls(config) }
}

pub(super) fn tls(config: &Config) -> Option<LinkTls> {
    let peer = &config.peer;
    let files = LinkTls {
        certificate: peer.tls_certificate.clone(),
        key: peer.tls_key.clone(),
        ca: peer.tls_ca.clone(),
    };
    (!files.ca.as_os_str().is_empty()).then_some(files)
}

pub(super) fn actors(config: &Config) -> ActorOptions {
    let (rooms, limits) = (&config.rooms, &config.limits);
    ActorOptions {
        rooms_active_max: rooms.active_max,
        room_idle_ms: rooms.idle_hibernate_ms,
        sessions_per_user_max: limits.sessions_per_user_max,
        tail_events_max: rooms.hot_tail_events,
        busy_tail_events_max: rooms.busy_tail_events,
        tails_bytes_max: rooms.hot_tail_bytes_max,
        send_rate: Some(SendRate { per_second: limits.sends_per_second, burst: limits.sends_burst }),
        room_rate: (limits.room_sends_per_second > 0).then(|| SendRate {
            per_second: limits.room_sends_per_second,
            burst: limits.room_sends_per_second.saturating_mul(ROOM_BURST_SECONDS),
        }),
        presence: presence(config),
        typing: TypingOptions {
            room_members_max: config.typing.room_members_max,
            ..TypingOptions::default()
        },
        shedding: if config.shedding.enabled { OnOff::On } else { OnOff::Off },
        ..ActorOptions::default()
    }
}

pub(super) fn presence(config: &Config) -> PresenceOptions {
    let presence = &config.presence;
    PresenceOptions {
        switch: if presence.enabled { OnOff::On } else { OnOff::Off },
        idle_after_ms: presence.idle_after_ms,
        grace_ms: presence.grace_ms,
        room_members_max: presence.room_members_max,
        to_contacts: if config.product.closed { OnOff::Off } else { OnOff::On },
        only_watched: if presence.only_watched { OnOff::On } else { OnOff::Off },
    }
}

pub(super) fn hubs(config: &Config) -> HubOptions {
    let ping_ms = config.session.ping_ms;
    let millis = |ms: u64| u32::try_from(ms).unwrap_or(u32::MAX);
    // A client may be silent for two and a half ping intervals: see "WebSocket" in docs/protocol.md.
    HubOptions {
        ping_ms: millis(ping_ms),
        quiet_ms: millis(ping_ms.saturating_sub(WRITE_AGE_ERROR_MS).max(ping_ms / 2)),
        idle_ms: millis(ping_ms * 5 / 2),
        notice_after_ms: config.presence.notice_after_ms,
        room_writes_per_s: if config.shedding.enabled { config.shedding.room_writes_per_second } else { 0 },
        ..HubOptions::default()
    }
}

pub(super) fn passwords(config: &Config) -> PasswordOptions {
    let auth = &config.auth;
    PasswordOptions {
        memory_kib: auth.argon2_memory_kib,
        iterations: auth.argon2_iterations,
        parallelism: auth.argon2_parallelism,
        concurrency_max: auth.hash_concurrency_max,
        waiting_max: auth.hash_concurrency_max.saturating_mul(HASHES_WAITING_EACH),
    }
}

/// The settings that admins can change too. On a closed server nobody may sign up.
pub(super) fn community(settings: &SettingsInForce) -> CommunityOptions {
    let config = &settings.config;
    macro_rules! setting {
        ($section:ident.$name:ident) => {
            NodeSetting {
                value: Clone::clone(&config.$section.$name),
                is_fixed: settings.values.contains_key(concat!(stringify!($section), ".", stringify!($name))),
            }
        };
    }
    let rule = setting!(auth.sign_up);
    let sign_up = match rule.value {
        SignUpRule::Open if !config.product.closed => SignUpBy::Open,
        SignUpRule::Invited if !config.product.closed => SignUpBy::Invited,
        _ => SignUpBy::Closed,
    };
    CommunityOptions {
        sign_up: NodeSetting { value: sign_up, is_fixed: rule.is_fixed || config.product.closed },
        web_previews: setting!(safety.web_previews),
        push_contact: setting!(push.contact),
        file_bytes_max: setting!(files.file_bytes_max),
        user_bytes_max: setting!(files.user_bytes_max),
        second_factor: setting!(auth.second_factor),
        strong_passwords: setting!(auth.strong_passwords),
    }
}

fn rules(settings: &SettingsInForce) -> ClusterRules {
    let (config, auth) = (&settings.config, &settings.config.auth);
    ClusterRules {
        accounts: AccountPolicy {
            strong_passwords: auth.strong_passwords,
            reauthenticate_after_ms: auth.reauthenticate_after_ms,
            session_idle_ms: auth.session_idle_ms,
            session_age_ms: auth.session_age_ms,
            staff_session_idle_ms: auth.staff_session_idle_ms,
            staff_session_age_ms: auth.staff_session_age_ms,
        },
        public_url: config.public_url(),
        quiet_default_rooms: auth.quiet_default_rooms,
        protect_sent: config.product.protect_sent,
        users_may_not: config.product.users_may_not.clone(),
        of_nodes: settings.session_limits_of_nodes(),
    }
}

fn newcomers(config: &Config) -> NewcomerRules {
    let (jwt, openid) = (&config.jwt, &config.openid);
    let has_issuer = !jwt.issuer.is_empty() || !openid.issuer.is_empty();
    // A product issues tokens only to its own users, but a provider issues them to all of its own.
    let is_product = jwt.issuer != openid.issuer && !jwt.is_public_provider();
    NewcomerRules {
        is_published: has_issuer
            || !config.public_url().is_empty()
            || !config.http.trusted_proxies.is_empty(),
        provider_admits: openid.admit_everybody || !openid.required_claims.is_empty(),
        token_admits: is_product || openid.admit_everybody || !jwt.required_claims.is_empty(),
    }
}

pub(super) fn service(settings: &SettingsInForce) -> ServiceOptions {
    let (config, limits) = (&settings.config, &settings.config.limits);
    ServiceOptions {
        text_bytes_max: limits.text_bytes_max,
        history_page_max: usize::try_from(limits.history_page_max).unwrap_or(usize::MAX),
        history_bytes_max: HISTORY_BYTES_MAX,
        people_list: config.safety.people_list,
        erase_messages: config.safety.erase_messages,
        secret_rooms: config.safety.secret_rooms,
        closed: config.product.closed.then(|| config.product.users_may.clone()),
        system_name: config.product.name.clone(),
        community: community(settings),
        rules: rules(settings),
        newcomers: newcomers(config),
        sessions_max: u16::try_from(limits.sessions_per_user_max).unwrap_or(u16::MAX),
        bots_per_user_max: limits.bots_per_user_max,
        tokens_per_bot_max: limits.tokens_per_bot_max,
        rooms_per_user_max: limits.rooms_per_user_max,
        invitations_per_user_max: limits.invitations_per_user_max,
        admins: config.safety.admins.iter().filter_map(|name| UserId::typed(name).ok()).collect(),
        import_issuer: if config.jwt.issuer.is_empty() {
            config.openid.issuer.clone()
        } else {
            config.jwt.issuer.clone()
        },
        openid_issuer: config.openid.issuer.clone(),
        room_places_max: limits.room_places_max,
        reported_files: Duration::from_millis(config.safety.reported_files_ms),
        seen: SeenOptions {
            after_ms: config.session.seen_after_ms,
            per_second: config.session.seen_per_second,
            waiting_max: config.session.seen_waiting_max,
        },
        cluster_bytes_max: config.files.cluster_bytes_max,
        cache_bytes: config.gateway.cache_bytes,
        list_orders: ListOrderOptions {
            kept_ms: config.rooms.list_order_ms,
            kept_bytes_max: config.rooms.list_order_bytes_max,
        },
    }
}

/// How people are called.
pub(super) fn notifications(config: &Config) -> NotificationOptions {
    let settings = &config.notifications;
    NotificationOptions {
        later: Duration::from_millis(settings.later_ms),
        focus: Duration::from_millis(settings.focus_ms),
        page_answer: Duration::from_millis(settings.page_answer_ms),
        tries_max: settings.tries_max,
        requests_max: super::open_files::push_requests_max(config),
        timeout: Duration::from_millis(config.push.timeout_ms),
    }
}

/// How events are posted to webhooks.
pub(super) fn webhooks(config: &Config) -> WebhookOptions {
    let Webhooks { off_after_ms, unread_again_ms, requests_max, .. } = config.webhooks;
    let unread_again_ms = (unread_again_ms > 0).then_some(unread_again_ms);
    WebhookOptions { off_after: Duration::from_millis(off_after_ms), unread_again_ms, requests_max }
}

/// The limits that clients are told, unless `Operations::client_limits` has newer ones.
pub(super) fn client_limits(config: &Config) -> ClientLimits {
    let limits = &config.limits;
    ClientLimits {
        frame_bytes_max: limits.frame_bytes_max,
        text_bytes_max: limits.text_bytes_max,
        commands_in_flight_max: limits.commands_in_flight_max,
        history_page_max: limits.history_page_max,
        sends_per_second: limits.sends_per_second,
        sends_burst: limits.sends_burst,
        room_sends_per_second: limits.room_sends_per_second,
        file_bytes_max: config.files.file_bytes_max,
        focus_ms: config.notifications.focus_ms,
    }
}

pub(super) fn live(config: &Config) -> LiveOptions {
    let limits = &config.limits;
    LiveOptions { idle: Duration::from_millis(limits.live_idle_ms), parts_per_s: limits.parts_per_second }
}

pub(super) fn sessions(config: &Config, node: u64) -> SessionOptions {
    SessionOptions {
        auth_deadline: Duration::from_millis(config.auth.auth_deadline_ms),
        node: node.to_string(),
        ping_ms: config.session.ping_ms,
        limits: client_limits(config),
        page_backlog_bytes_max: config.limits.outbound_bytes_max / 2,
        request_turn: request_turn(config),
    }
}

/// TLS for clients, if it is configured. Reads the files.
pub(super) fn client_tls(config: &Config) -> Result<Option<Arc<Tls>>, TlsError> {
    let http = &config.http;
    let certificate = match http.acme_names.as_slice() {
        [] => {
            CertificateSource::Files { certificate: http.tls_certificate.clone(), key: http.tls_key.clone() }
        }
        names => CertificateSource::Issued { names: names.to_vec() },
    };
    let options = || TlsOptions {
        certificate: certificate.clone(),
        handshakes_max: http.tls_handshakes_max,
        handshake_timeout: Duration::from_millis(http.request_ms),
    };
    http.has_tls().then(|| Tls::load(options())).transpose()
}

/// No request waits longer for its turn, whatever `raft.gather_ms` is.
const REQUEST_TURN_MS_MAX: u64 = 40;

fn request_turn(config: &Config) -> Duration {
    Duration::from_millis(REQUEST_TURN_MS_MAX.min(2 * config.raft.gather_ms))
}

pub(super) fn edge(config: &Config, room: SocketLimits) -> EdgeConfig {
    let http = &config.http;
    let workers = match http.workers {
        _ if config.node.single_thread => 0,
        0 => std::thread::available_parallelism().map_or(1, std::num::NonZero::get),
        workers => workers,
    };
    EdgeConfig {
        listen: vec![http.listen],
        workers,
        connections_max: room.connections_max,
        sockets_max: room.sockets_max,
        admission: ConnectionAdmission {
            per_second: http.handshakes_per_second,
            burst: http.handshakes_burst,
            wait_max: Duration::from_millis(http.handshake_wait_ms),
        },
        frame_bytes_max: config.limits.frame_bytes_max,
        outbound_bytes_max: config.limits.outbound_bytes_max,
        unread_bytes_max: http.unread_bytes_max,
        request_turn: request_turn(config),
        send_buffer_bytes: http.send_buffer_bytes,
        allowed_origins: http.allowed_origins.clone(),
        trusted_proxies: TrustedProxies::new(&http.trusted_proxies),
        request_head_timeout: Duration::from_millis(http.request_ms),
        keep_alive: Duration::from_millis(http.keep_alive_ms),
        http_drain_timeout: Duration::from_millis(config.node.shutdown_grace_ms),
        ..EdgeConfig::default()
    }
}
