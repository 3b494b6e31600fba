//! Counters of the actors. The node reads a snapshot when its metrics are requested.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use madang_supervision::TaskSupervisor;

use crate::feed::newest_events::TailBudget;
use crate::presence::ConnectedUsers;
use crate::room::hot_rooms::{BoardSummary, HotRoomBoard};
use crate::runtime::counters::ActorCounters;
use crate::session::hub::Hubs;

/// A snapshot. Fields that say "now" are gauges; all others count since the node started.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ActorMetrics {
    /// Rooms with an actor in memory now.
    pub rooms_active: usize,
    /// Memory of the cached newest events of these rooms now.
    pub tail_bytes: usize,
    /// How many rooms are hot now, and the highest rates.
    pub heat: BoardSummary,
    /// How many rooms are at each shed level now, the lowest first.
    pub shed: [usize; 6],
    /// How often a room's shed level changed.
    pub shed_changes: u64,
    /// Joins that were deferred.
    pub joins_put_off: u64,
    /// Pages of history that were read from the log. Readers who ask for one page at the same time share one
    /// read.
    pub page_reads: u64,
    /// Connections of authenticated sessions now.
    pub sessions: usize,
    /// Users with such a connection now.
    pub users_online: usize,
    /// Bytes of frames on their way to sessions now, counted once for each hub.
    pub fan_out_bytes: usize,
    /// How often a shard's feed skipped because a dispatcher was too slow.
    pub feed_skips: u64,
    /// Pages of the log that were read to heal gaps in the events for sessions.
    pub heal_reads: u64,
    /// Actors and tasks of the whole node that failed and were restarted.
    pub restarts: u64,
}

/// Reads the counters, also after the actors were stopped. Clones read the same.
#[derive(Clone)]
pub struct ActorMeter {
    pub(crate) counters: Arc<ActorCounters>,
    pub(crate) budget: TailBudget,
    pub(crate) board: HotRoomBoard,
    pub(crate) connected_users: ConnectedUsers,
    pub(crate) hubs: Hubs,
    pub(crate) supervisor: TaskSupervisor,
}

impl ActorMeter {
    /// Takes a snapshot.
    pub fn read(&self) -> ActorMetrics {
        let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        ActorMetrics {
            rooms_active: Arc::strong_count(&self.counters.rooms_active) - 1,
            tail_bytes: self.budget.used_bytes(),
            heat: self.board.summary(),
            shed: self.hubs.levels().summary(),
            shed_changes: read(&self.counters.shed_changes),
            joins_put_off: read(&self.counters.joins_put_off),
            page_reads: read(&self.counters.page_reads),
            sessions: self.connected_users.connections(),
            users_online: self.connected_users.users(),
            fan_out_bytes: self.hubs.all().iter().map(crate::session::hub::HubRef::backlog_bytes).sum(),
            feed_skips: read(&self.counters.feed_skips),
            heal_reads: read(&self.counters.heal_reads),
            restarts: self.supervisor.failures(),
        }
    }
}
