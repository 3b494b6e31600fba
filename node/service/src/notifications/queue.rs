//! Works off the queue of notifications of a shard that this node leads. The shard stores the queue, so a new
//! leader goes on with it. Memory holds only what is under way.

use std::collections::{HashMap, HashSet};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::Duration;

use madang_actors::options::shard_share;
use madang_cluster::ClusterError;
use madang_model::id::{ShardId, UserId};
use madang_model::row::{NotificationSubject, QueuedPushRow, Switch};
use tokio::sync::Notify;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use super::NotificationsShared;
use super::delivery::{PAUSE_MAX, pause_after};

/// How long until the next look at a queue that is not empty, if nothing wakes it.
const LOOK_AGAIN_AFTER: Duration = Duration::from_secs(2);
/// Notifications that are under way at the same time. Each shard has its [`shard_share`].
const AT_ONCE: usize = 1_024;
/// So many times as many are read to find them: those under way stay in the queue.
const READ_FACTOR: usize = 4;
/// By so much the clocks of two nodes may differ although both are right.
const CLOCKS_DIFFER_BY: Duration = Duration::from_secs(5);

/// What identifies a notification in the queue.
type QueuedKey = (UserId, NotificationSubject);

/// Runs until the notifications stop.
pub(super) async fn run(shared: Weak<NotificationsShared>, shard: ShardId) {
    let mut running = Running::default();
    // `None`: at the next change of the shard.
    let mut look_at = Some(Instant::now());
    let Some(Ok(mut changes)) = shared.upgrade().map(|now| now.parts.cluster.changes(shard)) else { return };
    loop {
        let Some(now) = shared.upgrade() else { return };
        if !now.leads(shard) {
            // The new leader sends them again, with the same ids.
            running = Running::default();
            look_at = None;
        } else if look_at.is_some_and(|at| at <= Instant::now()) {
            let next = now.start_due(shard, &mut running).await.unwrap_or_else(|error| {
                tracing::debug!(%shard, %error, "notifications are sent later");
                Some(LOOK_AGAIN_AFTER)
            });
            look_at = next.map(|next| Instant::now() + next);
        }
        let Some(queued) = now.queued.get_or(shard.0, Notify::new) else { return };
        tokio::select! {
            () = queued.notified() => look_at = Some(Instant::now()),
            Some(done) = running.tasks.join_next() => {
                running.finish(done.ok());
                // The queue is read once for many, not for each one that ends.
                if running.left_some && running.keys.len() <= now.pushes_at_once() / 2 {
                    look_at = Some(Instant::now());
                }
            }
            () = sleep_until(look_at.unwrap_or_else(Instant::now)), if look_at.is_some() => {}
            () = changes.after(LOOK_AGAIN_AFTER), if look_at.is_none() => look_at = Some(Instant::now()),
        }
    }
}

/// What is under way.
#[derive(Default)]
struct Running {
    /// Each with the seq and time of its event, and whether it is an update.
    keys: HashMap<QueuedKey, (u64, u64, bool)>,
    tasks: JoinSet<QueuedKey>,
    /// Whether something is due that has to wait for one of them.
    left_some: bool,
    /// Those that were tried again since a clock was found to have been ahead. Their times are right now.
    tried_since: HashSet<QueuedKey>,
}

impl Running {
    fn finish(&mut self, done: Option<QueuedKey>) {
        match done {
            Some(key) => {
                self.keys.remove(&key);
            }
            // A task failed, and did not say which: the others are found in the queue again.
            None => self.keys.clear(),
        }
    }
}

impl NotificationsShared {
    fn pushes_at_once(&self) -> usize {
        shard_share(AT_ONCE, self.parts.cluster.slots().shards())
    }

    /// Starts what is due. Returns how soon to look again; `None`: the queue is empty.
    async fn start_due(
        self: &Arc<Self>,
        shard: ShardId,
        running: &mut Running,
    ) -> Result<Option<Duration>, ClusterError> {
        while let Some(done) = running.tasks.try_join_next() {
            running.finish(done.ok());
        }
        let at_once = self.pushes_at_once();
        running.left_some = running.keys.len() >= at_once;
        if running.left_some {
            return Ok(Some(LOOK_AGAIN_AFTER));
        }
        let queue = self.parts.cluster.reader_now(shard)?.push_queue(READ_FACTOR * at_once).await?;
        let was_ahead = !queue.is_empty() && self.parts.cluster.was_clock_ahead(shard)?;
        if !was_ahead {
            running.tried_since = HashSet::new();
        }
        let (now_ms, mut next) =
            (self.parts.cluster.now_ms(), (!queue.is_empty()).then_some(LOOK_AGAIN_AFTER));
        for (due_ms, row) in queue {
            let key = (row.user.clone(), row.subject.clone());
            let due_in = Duration::from_millis(due_ms.saturating_sub(now_ms));
            let wait =
                wait_left(due_in, &row, self.options.later, was_ahead && !running.tried_since.contains(&key));
            if !wait.is_zero() {
                next = next.min(Some(wait));
                continue;
            }
            if running.keys.len() >= at_once {
                running.left_some = true;
                break;
            }
            let about = (row.seq, row.at_ms, row.is_update);
            match running.keys.get(&key) {
                None => {
                    running.keys.insert(key.clone(), about);
                    running.tried_since.extend((was_ahead && row.tries > 0).then(|| key.clone()));
                    running.tasks.spawn(deliver(Arc::clone(self), key, row));
                }
                Some(known) => running.left_some |= *known != about,
            }
        }
        Ok(next)
    }
}

/// How long a notification still waits whose time is `due_in`. A longer wait than its kind ever has was stamped by a clock
/// that was ahead, and is none. `was_ahead`: there was such a clock, which then explains a long pause better than the wish of
/// a push service.
fn wait_left(due_in: Duration, row: &QueuedPushRow, later: Duration, was_ahead: bool) -> Duration {
    let longest = match (row.tries, row.unless_read) {
        (0, Switch::Off) => return Duration::ZERO,
        (0, Switch::On) => later,
        (tries, _) if was_ahead => pause_after(tries),
        _ => PAUSE_MAX,
    };
    if due_in > longest + CLOCKS_DIFFER_BY { Duration::ZERO } else { due_in }
}

async fn deliver(shared: Arc<NotificationsShared>, key: QueuedKey, row: QueuedPushRow) -> QueuedKey {
    let _under_way = CountedAttempt::begin(&shared);
    let tried =
        shared.parts.cluster.supervisor().attempt("notification delivery", shared.deliver(row.clone()));
    let stored = match tried.await {
        Some(stored) => stored,
        None => shared.finish_failed(&row).await,
    };
    // The cluster is busy with itself, or this node is about to stop.
    let Err(error) = stored else { return key };
    tracing::debug!(%error, "a notification stays in the queue");
    tokio::time::sleep(LOOK_AGAIN_AFTER / 4).await;
    key
}

/// Counts a notification as under way until it is dropped, also with its task.
struct CountedAttempt(Arc<NotificationsShared>);

impl CountedAttempt {
    fn begin(shared: &Arc<NotificationsShared>) -> Self {
        shared.counters.waiting.fetch_add(1, Ordering::Relaxed);
        Self(Arc::clone(shared))
    }
}

impl Drop for CountedAttempt {
    fn drop(&mut self) {
        self.0.counters.waiting.fetch_sub(1, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use madang_model::id::RoomId;
    use madang_model::row::NotificationReason;

    use super::*;
    use crate::test_values::user;

    #[test]
    fn a_clock_that_was_ahead_delays_no_notification() {
        let waits_s = |due_in_s, tries, unless_read, was_ahead| {
            let row = QueuedPushRow {
                user: user("jun"),
                subject: NotificationSubject::Room(RoomId([1; 16])),
                reason: NotificationReason::Mention,
                by: user("mia"),
                seq: 1,
                at_ms: 0,
                unless_read,
                tries,
                reached: Vec::new(),
                is_update: false,
            };
            wait_left(Duration::from_secs(due_in_s), &row, Duration::from_secs(60), was_ahead).as_secs()
        };
        assert_eq!([3, 1_800].map(|due_in_s| waits_s(due_in_s, 0, Switch::Off, false)), [0, 0]);
        assert_eq!([60, 1_800].map(|due_in_s| waits_s(due_in_s, 0, Switch::On, false)), [60, 0]);
        assert_eq!([1_800, 7_200].map(|due_in_s| waits_s(due_in_s, 3, Switch::On, false)), [1_800, 0]);
        assert_eq!([5, 95].map(|due_in_s| waits_s(due_in_s, 1, Switch::Off, true)), [5, 0]);
        assert_eq!([80, 170].map(|due_in_s| waits_s(due_in_s, 3, Switch::Off, true)), [80, 0]);
    }
}
