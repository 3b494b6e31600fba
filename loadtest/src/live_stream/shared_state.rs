//! What the watchers, the writers and the host of a run share.

use std::net::Ipv4Addr;
use std::sync::OnceLock;
use std::sync::atomic::AtomicUsize;
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use super::plan::LiveStreamArgs;
use crate::client::NodeUrls;
use crate::scenario::{Crowd, Setting};

/// From when a watcher was due to its first page.
pub(super) const NEWEST_PAGE: &str = "newest page";
/// From the loss of a connection until its watcher watches again.
pub(super) const WATCH_AGAIN: &str = "watch again";
/// From when a message was due to its arrival at a sampled watcher.
pub(super) const DELIVERY: &str = "delivery";
pub(super) const STREAM_ACK: &str = "ack";
pub(super) const JOIN: &str = "join";
pub(super) const SENDS_REFUSED: &str = "sends refused";
pub(super) const WATCHES_FAILED: &str = "attempts to watch that failed";
pub(super) const LOST: &str = "connections lost";
/// The number of the person who owns the room.
pub(super) const HOST: usize = 0;
/// How long a step may take that is not measured.
pub(super) const PATIENCE: Duration = Duration::from_secs(60);

pub(super) struct StreamState {
    pub(super) args: LiveStreamArgs,
    /// Its nodes are those that are not killed.
    pub(super) setting: Setting,
    /// The nodes of the watchers.
    pub(super) all_nodes: NodeUrls,
    /// The first address of the watchers, unless the system chooses it.
    pub(super) first_address: Option<Ipv4Addr>,
    pub(super) people: Crowd,
    pub(super) rooms: StreamRooms,
    /// All texts tell time from here.
    pub(super) epoch: Instant,
    /// For each watcher, the number of watchers that it was told last; 0 while it does not watch.
    pub(super) told_counts: Vec<AtomicUsize>,
    /// The parts that have still to write to the room.
    pub(super) writers: AtomicUsize,
    /// The seqs of all messages, the host's last one included. It is set before that one is sent.
    pub(super) messages: OnceLock<Vec<u64>>,
    pub(super) watched: Mutex<WatcherTotals>,
    pub(super) hosted: Mutex<HostFigures>,
}

pub(super) struct StreamRooms {
    pub(super) live: String,
    /// The code of its watch link.
    pub(super) code: String,
    /// A room that nobody watches, so that `unwatch` of it does nothing.
    pub(super) unwatched: String,
}

/// The sums of the watchers that have left.
#[derive(Debug, Default)]
pub(super) struct WatcherTotals {
    /// Those that got every message once and in order.
    pub(super) complete: u64,
    pub(super) deliveries: u64,
    pub(super) history_readers: u64,
    pub(super) hearts_sent: u64,
    pub(super) hearts_accepted: u64,
    /// The sum of hearts that each saw, if it never lost its connection.
    pub(super) hearts_seen: Vec<u64>,
}

/// What the host has measured. A figure is absent if it could not be.
#[derive(Debug, Default)]
pub(super) struct HostFigures {
    /// From the end of the arrival until all watchers knew the right count.
    pub(super) count_right_after: Option<Duration>,
    /// The longest time after that in which some watcher was away or had a wrong count.
    pub(super) count_wrong_for: Duration,
    /// From the last message until the count had no watcher but the host.
    pub(super) count_empty_after: Option<Duration>,
    pub(super) arrival_writes: Option<RaftWrites>,
    pub(super) heart_writes: Option<RaftWrites>,
    /// The servers' CPU time when the messages began.
    pub(super) cpu_before: Option<Duration>,
}

/// What the nodes have put into their raft logs.
#[derive(Debug, Clone, Copy)]
pub(super) struct RaftWrites {
    pub(super) entries: u64,
    /// The commands in those entries, without the probes of `/readyz`.
    pub(super) commands: u64,
}
