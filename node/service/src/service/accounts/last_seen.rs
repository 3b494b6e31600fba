//! Stores when devices were last active. The time is written a while after a device has connected or
//! disconnected, at a bounded rate. If a disconnected device is back at the same node by then, nothing is
//! written: when all clients lose their connection and reconnect, no command is needed. Pending writes are
//! lost with the node; "last seen" then keeps the earlier time.
//!
//! If each disconnect were logged at once, raft and the log writer would take a third of a node's CPU time in a
//! reconnect storm.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use madang_cluster::Cluster;
use madang_model::id::SessionId;
use madang_rules::command::{AccountOp, Op};
use madang_supervision::TaskGuard;
use parking_lot::Mutex;
use tokio::sync::Notify;

use crate::service::caller::Caller;

/// How often due entries are written, as long as there are any.
const TURN: Duration = Duration::from_millis(100);
const TURNS_PER_SECOND: u32 = 10;

/// How the last activity of devices is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SeenOptions {
    /// The delay after a device has connected or disconnected.
    pub after_ms: u64,
    /// Writes a second at most.
    pub per_second: u32,
    /// Pending writes at most. Above that, a device's activity is not stored.
    pub waiting_max: usize,
}

impl Default for SeenOptions {
    fn default() -> Self {
        Self { after_ms: 30_000, per_second: 1_000, waiting_max: 100_000 }
    }
}

/// A snapshot. Fields that say "now" are gauges; all others count since the node started.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct SeenMetrics {
    /// Pending writes now.
    pub waiting: usize,
    /// Completed writes.
    pub written: u64,
    /// Writes that were dropped because too many were pending.
    pub dropped: u64,
}

/// Why a device's activity is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SeenReason {
    /// The device is connected, and the stored time is old.
    Came,
    /// The device has disconnected. Not written if it comes back soon.
    Went,
}

/// The pending writes. Pure.
#[derive(Debug, Default)]
struct LastSeenWrites {
    waiting: HashMap<SessionId, LastSeenWrite>,
    /// In order of time. An entry that is not in `waiting` with the same time was cancelled.
    queue: VecDeque<(u64, SessionId)>,
}

#[derive(Debug)]
struct LastSeenWrite {
    caller: Caller,
    sight: SeenReason,
    due_ms: u64,
}

impl LastSeenWrites {
    /// Adds a write, unless one is pending for the device: what is stored is the time of the write itself.
    /// Returns false if too many are pending.
    fn note(&mut self, caller: &Caller, sight: SeenReason, due_ms: u64, waiting_max: usize) -> bool {
        if let Some(noted) = self.waiting.get_mut(&caller.session) {
            if sight == SeenReason::Came {
                noted.sight = sight;
            }
            return true;
        }
        if self.waiting.len() >= waiting_max {
            return false;
        }
        if self.queue.len() >= 64 + 2 * self.waiting.len() {
            let waiting = &self.waiting;
            let holds = |(due_ms, session): &(u64, SessionId)| {
                waiting.get(session).is_some_and(|note| note.due_ms == *due_ms)
            };
            self.queue.retain(holds);
        }
        self.queue.push_back((due_ms, caller.session));
        self.waiting.insert(caller.session, LastSeenWrite { caller: caller.clone(), sight, due_ms });
        true
    }

    /// A device has reconnected: cancels the write for its disconnect.
    fn back(&mut self, session: &SessionId) {
        if self.waiting.get(session).is_some_and(|note| note.sight == SeenReason::Went) {
            self.waiting.remove(session);
        }
    }

    /// Takes up to `max` writes that are due.
    fn take(&mut self, now_ms: u64, max: usize) -> Vec<Caller> {
        let mut due = Vec::new();
        while due.len() < max
            && let Some((due_ms, session)) = self.queue.pop_front_if(|(due_ms, _)| *due_ms <= now_ms)
        {
            if self.waiting.get(&session).is_some_and(|note| note.due_ms == due_ms) {
                due.extend(self.waiting.remove(&session).map(|note| note.caller));
            }
        }
        due
    }

    /// When the next write may be due.
    fn next_ms(&self) -> Option<u64> {
        self.queue.front().map(|(due_ms, _)| *due_ms)
    }
}

/// Stores the last activity of devices as long as this exists.
pub(crate) struct LastSeenWriter {
    shared: Arc<LastSeenShared>,
    _writing: TaskGuard,
}

struct LastSeenShared {
    cluster: Cluster,
    options: SeenOptions,
    notes: Mutex<LastSeenWrites>,
    noted: Notify,
    began: Instant,
    written: AtomicU64,
    dropped: AtomicU64,
}

impl LastSeenWriter {
    /// Starts the writing task on the current runtime.
    pub(crate) fn start(cluster: Cluster, options: SeenOptions) -> Self {
        let shared = Arc::new(LastSeenShared {
            cluster,
            options,
            notes: Mutex::default(),
            noted: Notify::new(),
            began: Instant::now(),
            written: AtomicU64::new(0),
            dropped: AtomicU64::new(0),
        });
        let writer = Arc::clone(&shared);
        let write = move || Arc::clone(&writer).write_what_is_due();
        Self { _writing: shared.cluster.supervisor().start("last seen", write), shared }
    }

    /// Has a device's activity stored a while later. Does not wait for it.
    pub(crate) fn note(&self, caller: &Caller, sight: SeenReason) {
        let shared = &self.shared;
        let due_ms = shared.now_ms().saturating_add(shared.options.after_ms);
        let mut notes = shared.notes.lock();
        let is_first = notes.queue.is_empty();
        let noted = notes.note(caller, sight, due_ms, shared.options.waiting_max);
        drop(notes);
        if !noted {
            shared.dropped.fetch_add(1, Ordering::Relaxed);
        }
        if is_first {
            shared.noted.notify_one();
        }
    }

    /// A device has reconnected.
    pub(crate) fn back(&self, caller: &Caller) {
        self.shared.notes.lock().back(&caller.session);
    }

    /// Whether the device was active on this node so recently that this is not stored yet.
    pub(crate) fn is_waiting(&self, session: &SessionId) -> bool {
        self.shared.notes.lock().waiting.contains_key(session)
    }

    /// Writes all pending entries at once, because the node stops. What is not done within `limit` is lost.
    pub(crate) async fn write_all(&self, limit: Duration) {
        let all = async {
            loop {
                let some = self.shared.notes.lock().take(u64::MAX, self.shared.a_turn());
                if some.is_empty() {
                    return;
                }
                Arc::clone(&self.shared).write(some).await;
            }
        };
        if tokio::time::timeout(limit, all).await.is_err() {
            tracing::debug!("the last seen times of some devices are not stored: the node is stopping");
        }
    }

    pub(crate) fn metrics(&self) -> SeenMetrics {
        SeenMetrics {
            waiting: self.shared.notes.lock().waiting.len(),
            written: self.shared.written.load(Ordering::Relaxed),
            dropped: self.shared.dropped.load(Ordering::Relaxed),
        }
    }
}

impl LastSeenShared {
    async fn write_what_is_due(self: Arc<Self>) {
        loop {
            let next_ms = self.notes.lock().next_ms();
            let now_ms = self.now_ms();
            match next_ms {
                None => self.noted.notified().await,
                Some(due_ms) if due_ms > now_ms => {
                    tokio::time::sleep(Duration::from_millis(due_ms - now_ms)).await;
                }
                Some(_) => {
                    let due = self.notes.lock().take(now_ms, self.a_turn());
                    // Not awaited, so that a shard without a leader does not delay the others. The number of
                    // writes in progress is bounded by the rate and by the timeout of a command.
                    tokio::spawn(Arc::clone(&self).write(due));
                    tokio::time::sleep(TURN).await;
                }
            }
        }
    }

    /// How many entries are written in one turn.
    fn a_turn(&self) -> usize {
        usize::try_from(self.options.per_second.div_ceil(TURNS_PER_SECOND)).unwrap_or(usize::MAX).max(1)
    }

    /// Submits all commands together, so that each shard can batch its part.
    async fn write(self: Arc<Self>, callers: Vec<Caller>) {
        let shared = &self;
        let writes = callers.into_iter().map(|Caller { user, session, .. }| async move {
            let shard = shared.cluster.slots().of_user(&user);
            let op = Op::User { user, op: AccountOp::SessionSeen(session) };
            match shared.cluster.propose(shard, op).await {
                Ok(_) => drop(shared.written.fetch_add(1, Ordering::Relaxed)),
                Err(error) => tracing::debug!(%error, "the last seen time of a device is not stored"),
            }
        });
        join_all(writes).await;
    }

    fn now_ms(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_values::user;

    fn device(number: u8) -> Caller {
        Caller {
            user: user("minji"),
            session: SessionId([number; 16]),
            scopes: None,
            token_until_ms: None,
            token_issued_ms: None,
            key: None,
        }
    }

    #[test]
    fn who_is_back_in_time_is_not_written_down_and_who_stays_away_is() {
        let mut notes = LastSeenWrites::default();
        assert!(
            notes.note(&device(1), SeenReason::Went, 10, 9)
                && notes.note(&device(2), SeenReason::Went, 11, 9)
        );
        notes.back(&device(1).session);
        assert_eq!(notes.take(10, 9), []);
        assert_eq!(notes.take(11, 9), [device(2)]);
        assert_eq!(notes.next_ms(), None);
    }

    #[test]
    fn who_went_again_is_due_by_the_last_time() {
        let mut notes = LastSeenWrites::default();
        notes.note(&device(1), SeenReason::Went, 10, 9);
        notes.back(&device(1).session);
        notes.note(&device(1), SeenReason::Went, 20, 9);
        assert_eq!(notes.take(19, 9), []);
        assert_eq!(notes.take(20, 9), [device(1)]);
    }

    #[test]
    fn that_somebody_is_here_whose_note_is_old_is_written_down_however_often_they_come_and_go() {
        let mut notes = LastSeenWrites::default();
        notes.note(&device(1), SeenReason::Went, 10, 9);
        notes.note(&device(1), SeenReason::Came, 12, 9);
        notes.back(&device(1).session);
        notes.note(&device(1), SeenReason::Went, 15, 9);
        notes.back(&device(1).session);
        assert_eq!(notes.take(10, 9), [device(1)]);
        assert_eq!(notes.take(99, 9), []);
    }

    #[test]
    fn only_so_many_wait_and_only_so_many_are_taken_at_once() {
        let mut notes = LastSeenWrites::default();
        let noted = (0..5).filter(|number| notes.note(&device(*number), SeenReason::Went, 10, 3)).count();
        assert_eq!(noted, 3);
        assert_eq!(notes.take(10, 2).len(), 2);
        assert_eq!(notes.take(10, 2).len(), 1);
    }

    #[test]
    fn what_was_taken_back_takes_no_place_for_long() {
        let mut notes = LastSeenWrites::default();
        for turn in 0..10_000 {
            notes.note(&device(1), SeenReason::Went, turn, 9);
            notes.back(&device(1).session);
        }
        assert!(notes.queue.len() < 100, "{}", notes.queue.len());
    }
}
