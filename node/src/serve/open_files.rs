//! Raises the limit of open files and divides it between client sockets and the database. RocksDB opens files
//! as it writes. If it cannot open one, the disk counts as failed and the node shuts down. So clients only get
//! what the database does not need.

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use crate::config::Config;

/// Files kept for everything else: twice 512 for the stores (`storage/src/rocks/options.rs`) and what they are
/// writing, 256 links, and sockets that are accepted but not checked yet.
const RESERVED: usize = 1_400;
/// The part of the client sockets kept for HTTP. WebSockets begin as HTTP, and refused ones still have to read
/// the reason.
const FOR_HTTP: usize = 400;
/// The push webhook gets one of so many open files at most.
const PUSH_SHARE: usize = 8;
/// An open table keeps about a quarter of this in the cache: the top of its index and of its filter.
const CACHE_BYTES_PER_TABLE: usize = 64 << 10;

/// The limits of client sockets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct SocketLimits {
    /// All sockets, of HTTP and WebSocket together.
    pub(super) sockets_max: usize,
    /// WebSocket connections.
    pub(super) connections_max: usize,
}

impl SocketLimits {
    /// Raises the limit of open files as far as possible, and warns if `connections_max` WebSockets do not fit.
    pub(super) fn make(config: &Config) -> Self {
        let (open_files_max, connections_max) = (raise(), config.http.connections_max);
        let for_push_webhook = push_sockets(config, open_files_max);
        let room =
            Self::within(open_files_max.saturating_sub(for_push_webhook.unwrap_or(0)), connections_max);
        if room.connections_max < connections_max {
            tracing::warn!(
                open_files_max,
                for_push_webhook,
                "http.connections_max = {connections_max} does not fit into the limit of open files: {} WebSockets \
                 are taken at most. Raise the limit (LimitNOFILE= of the service, `ulimit -Hn`), or lower the setting",
                room.connections_max
            );
        }
        room
    }

    /// Divides a limit. Clients get half of a small one. Of a large one they get at most about twice the number
    /// of WebSockets, since HTTP connections need memory too.
    fn within(open_files_max: usize, connections_max: usize) -> Self {
        let left = open_files_max - RESERVED.min(open_files_max / 2);
        let connections_max = connections_max.min(left - FOR_HTTP.min(left / 4));
        Self {
            sockets_max: left.min(connections_max.saturating_mul(2).saturating_add(FOR_HTTP)),
            connections_max,
        }
    }
}

/// How many files the state may keep open: those that are `reserved` for it, and half of those that nobody needs, as far as
/// the cache allows it.
pub(super) fn for_state(config: &Config, reserved: u16) -> u16 {
    state_files(config, raise(), reserved)
}

fn state_files(config: &Config, open_files_max: usize, reserved: u16) -> u16 {
    // The cluster's settings, which may name a push webhook, are not known yet.
    let shared = open_files_max - open_files_max / PUSH_SHARE;
    let spare = (shared - SocketLimits::within(shared, config.http.connections_max).sockets_max)
        .saturating_sub(RESERVED);
    let files = (usize::from(reserved) + spare / 2).min(config.storage.cache_bytes / CACHE_BYTES_PER_TABLE);
    u16::try_from(files).unwrap_or(u16::MAX).max(reserved)
}

/// `push.concurrency_max`, as far as the open files allow it.
pub(super) fn push_requests_max(config: &Config) -> usize {
    push_sockets(config, raise()).unwrap_or(config.push.concurrency_max)
}

/// The sockets kept for the push webhook, if there is one. Without HTTP/2 each request needs its own.
fn push_sockets(config: &Config, open_files_max: usize) -> Option<usize> {
    let sends = !config.push.webhook_url.is_empty() && !config.gateway.enabled;
    sends.then(|| config.push.concurrency_max.min(open_files_max / PUSH_SHARE).max(1))
}

/// Raises the limit and returns it. Many systems start a process with 1,024 and allow it to raise that.
pub(super) fn raise() -> usize {
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let ceiling = madang_system::open_files_ceiling();
    if current != ceiling
        && let Err(error) = setrlimit(Resource::Nofile, Rlimit { current: ceiling, maximum })
    {
        tracing::warn!(%error, "the limit of open files cannot be raised");
    }
    let files = getrlimit(Resource::Nofile).current;
    files.and_then(|files| usize::try_from(files).ok()).unwrap_or(usize::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clients_get_what_the_database_does_not_need() {
        for (open_files_max, connections_max, sockets, websockets) in [
            // The requested number fits, also exactly.
            (1_048_576, 18_200, 36_800, 18_200),
            (20_000, 18_200, 18_600, 18_200),
            (usize::MAX, usize::MAX, usize::MAX - RESERVED, usize::MAX - RESERVED - FOR_HTTP),
            // It does not fit.
            (20_000, 18_201, 18_600, 18_200),
            (4_096, 18_200, 2_696, 2_296),
            (1_024, 18_200, 512, 384),
            (0, 18_200, 0, 0),
        ] {
            let room = SocketLimits { sockets_max: sockets, connections_max: websockets };
            assert_eq!(SocketLimits::within(open_files_max, connections_max), room, "{open_files_max}");
        }
    }

    #[test]
    fn the_state_gets_the_files_that_clients_leave() {
        let (mut config, limits) = (Config::default(), [300, 20_000, 65_536, usize::MAX]);
        assert_eq!(limits.map(|limit| state_files(&config, limit, 512)), [512, 512, 2_048, 2_048]);
        config.storage.cache_bytes = 8 << 30;
        assert_eq!(limits.map(|limit| state_files(&config, limit, 512)), [512, 512, 10_084, u16::MAX]);
    }

    #[test]
    fn a_push_webhook_gets_no_files_of_the_database() {
        let mut config = Config::default();
        assert_eq!(push_sockets(&config, 20_000), None);
        config.push.webhook_url = "https://example.org".to_owned();
        assert_eq!([20_000, 1_024].map(|files| push_sockets(&config, files)), [Some(1_024), Some(128)]);
    }

    #[test]
    fn the_limit_is_raised_as_far_as_it_goes() {
        let maximum = getrlimit(Resource::Nofile).maximum;
        let lowered = Rlimit { current: Some(512), maximum };
        setrlimit(Resource::Nofile, lowered).unwrap();
        let raised = raise();
        let ceiling = if cfg!(target_os = "linux") { maximum } else { madang_system::open_files_ceiling() };
        assert_eq!(getrlimit(Resource::Nofile).current, ceiling);
        assert_eq!(raised, ceiling.map_or(usize::MAX, |files| usize::try_from(files).unwrap()));
    }
}
