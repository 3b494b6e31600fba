//! Works off the queue of notifications of a shard that this node leads. The shard stores the queue, so a new
//! leader goes on with it. Memory holds only what is under way, and which notifications go first.
//!
//! The queue is in the order of time. What is not part of a crowd is also looked up by its key, so it does not wait for
//! one. If such a key is lost, its notification is sent in the order of the queue.

use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures_util::FutureExt;
use madang_actors::options::shard_share;
use madang_cluster::{ClusterError, ShardReader};
use madang_model::id::{ShardId, UserId};
use madang_model::row::table::TableKey;
use madang_model::row::{NotificationReason, NotificationSubject, QueuedPushRow, Switch};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use super::NotificationsShared;
use super::delivery::{PAUSE_MAX, pause_after};
use super::immediate::ImmediatePush;
use super::metrics::NotificationStage;
use super::queue_cursor::{QueueCursor, REWOUND_EVERY};

/// How long until the next look at a queue that is not empty, if nothing wakes it.
const LOOK_AGAIN_AFTER: Duration = REWOUND_EVERY;
/// The shortest wait for a notification that is not due yet, so that one read finds many.
const WAIT_MIN: Duration = Duration::from_millis(200);
/// The lowest and the highest limit for notifications under way. Each shard has its [`shard_share`].
const AT_ONCE: (usize, usize) = (1_024, 8_192);
/// So many more may be under way if they go first. Each shard has its [`shard_share`].
const FIRST_AT_ONCE: usize = 256;
/// The most keys of a shard that go first.
const FIRST_MAX: usize = 4_096;
/// From the first row, so many times as many are read as may be under way: those stay in the queue.
const READ_FACTOR: usize = 4;
/// The rows of the first part of a read that ends with what is due. Each further part is [`READ_FACTOR`] times as long.
const FIRST_PART: usize = 16;
/// By so much the clocks of two nodes may differ although both are right.
const CLOCKS_DIFFER_BY: Duration = Duration::from_secs(5);

/// What identifies a notification in the queue.
type QueuedKey = (UserId, NotificationSubject);
/// What tells two rows with one key apart: when it is due, the seq and time of its event, and whether it is an update.
type QueuedVersion = (u64, u64, u64, bool);

/// What others tell the task that works off a shard's queue.
#[derive(Default)]
pub(super) struct QueueSignals {
    woken: Notify,
    /// Whether the queue has new rows that are not in `first`.
    has_grown: AtomicBool,
    /// Whether something is due that is not under way yet.
    left_some: AtomicBool,
    /// The notifications that go before the others.
    first: Mutex<VecDeque<QueuedKey>>,
    /// The notifications that are not stored yet. A request waits for each.
    immediate: Mutex<Vec<ImmediatePush>>,
}

impl QueueSignals {
    /// What is addressed to the user goes before what is said to a room. At the limit, the last key is dropped.
    fn add_first(&self, key: QueuedKey, reason: NotificationReason) {
        let mut first = self.first.lock();
        if reason > NotificationReason::Everybody {
            first.push_front(key);
        } else {
            first.push_back(key);
        }
        if first.len() > FIRST_MAX {
            first.pop_back();
            self.has_grown.store(true, Ordering::Relaxed);
        }
    }

    fn next_first(&self) -> Option<QueuedKey> {
        self.first.lock().pop_front()
    }
}

/// Runs until the notifications stop.
pub(super) async fn run(shared: Weak<NotificationsShared>, shard: ShardId) {
    let mut running = Running { look_at: Some(Instant::now()), ..Running::default() };
    let Some(Ok(mut changes)) = shared.upgrade().map(|now| now.parts.cluster.changes(shard)) else { return };
    loop {
        let Some(now) = shared.upgrade() else { return };
        let Some(signals) = now.queued.get_or(shard.0, QueueSignals::default) else { return };
        if !now.leads(shard) {
            // The new leader sends them again, with the same ids.
            running = Running { is_idle: true, ..Running::default() };
            signals.first.lock().clear();
            signals.immediate.lock().clear();
            now.counters.note_oldest(shard, NotificationStage::Deliveries, None);
        } else if let Err(error) = now.start_next(shard, signals, &mut running).await {
            tracing::debug!(%shard, %error, "notifications are sent later");
            (running.look_at, running.cursor) =
                (Some(Instant::now() + LOOK_AGAIN_AFTER), QueueCursor::default());
        }
        signals.left_some.store(running.left_some, Ordering::Relaxed);
        let (look_at, is_idle) = (running.look_at, running.is_idle);
        tokio::select! {
            () = signals.woken.notified() => {}
            Some(done) = running.tasks.join_next() => running.finish(done.ok()),
            () = sleep_until(look_at.unwrap_or_else(Instant::now)), if look_at.is_some() => {}
            () = changes.after(LOOK_AGAIN_AFTER), if is_idle => running.look_in(Duration::ZERO),
        }
    }
}

/// What is under way.
#[derive(Default)]
struct Running {
    /// `None`: it is not from the queue, and no row has had to wait for it.
    keys: HashMap<QueuedKey, Option<QueuedVersion>>,
    tasks: JoinSet<QueuedKey>,
    /// Those that have just ended. A newer row may have taken the place of theirs meanwhile.
    ended: Vec<(QueuedKey, QueuedVersion)>,
    /// Whether something is due that has to wait for one of them.
    left_some: bool,
    /// Whether the queue was empty, so that it is read at the next change of the shard.
    is_idle: bool,
    /// When the queue is read at the latest.
    look_at: Option<Instant>,
    cursor: QueueCursor,
    /// Whether a clock was found to have been ahead.
    was_ahead: bool,
    /// Those that were tried again since then. Their times are right now.
    tried_since: HashSet<QueuedKey>,
}

impl Running {
    fn begin(
        &mut self,
        key: QueuedKey,
        version: Option<QueuedVersion>,
        delivery: impl Future<Output = ()> + Send + 'static,
    ) {
        self.keys.insert(key.clone(), version);
        self.tasks.spawn(delivery.map(|()| key));
    }

    fn finish(&mut self, done: Option<QueuedKey>) {
        match done {
            Some(key) => self.ended.extend(self.keys.remove(&key).flatten().map(|version| (key, version))),
            // A task failed, and did not say which: the others are found in the queue again.
            None => self.keys.clear(),
        }
    }

    fn look_in(&mut self, wait: Duration) {
        let at = Instant::now() + wait;
        (self.look_at, self.is_idle) = (Some(self.look_at.map_or(at, |known| known.min(at))), false);
    }
}

impl NotificationsShared {
    /// A notification of this user was put into the queue.
    pub(super) fn wake_queue(&self, user: &UserId) {
        if let Some(signals) = self.signals_of(user) {
            signals.has_grown.store(true, Ordering::Relaxed);
            signals.woken.notify_one();
        }
    }

    /// The same for one that does not wait for crowds.
    pub(super) fn send_first(&self, key: QueuedKey, reason: NotificationReason) {
        if !self.has_pages() {
            return self.wake_queue(&key.0);
        }
        if let Some(signals) = self.signals_of(&key.0) {
            signals.add_first(key, reason);
            signals.woken.notify_one();
        }
    }

    /// Has notifications of one shard sent that are not stored yet. Those that cannot begin now are dropped.
    pub(super) fn send_immediately(&self, pushes: Vec<ImmediatePush>) {
        if let Some(signals) = pushes.first().and_then(|first| self.signals_of(&first.user)) {
            let mut immediate = signals.immediate.lock();
            immediate.retain(|push| !push.reached.is_closed());
            immediate.extend(pushes);
            signals.woken.notify_one();
        }
    }

    /// Whether notifications of a shard that this node leads wait for those that are under way.
    pub(super) fn is_queue_behind(&self, shard: ShardId) -> bool {
        self.queued.get(shard.0).is_some_and(|signals| {
            signals.has_grown.load(Ordering::Relaxed)
                || signals.left_some.load(Ordering::Relaxed)
                || !signals.first.lock().is_empty()
        })
    }

    fn signals_of(&self, user: &UserId) -> Option<&QueueSignals> {
        self.queued.get(self.parts.cluster.slots().of_user(user).0)
    }

    fn pushes_at_once(&self) -> usize {
        // The queue is read when half are done, and the other half must still fill a service's window.
        let at_once = (2 * self.options.requests_max).clamp(AT_ONCE.0, AT_ONCE.1);
        shard_share(at_once, self.parts.cluster.slots().shards())
    }

    /// Starts what goes first, and then what the queue has, if there is a reason to read it.
    async fn start_next(
        self: &Arc<Self>,
        shard: ShardId,
        signals: &QueueSignals,
        running: &mut Running,
    ) -> Result<(), ClusterError> {
        while let Some(done) = running.tasks.try_join_next() {
            running.finish(done.ok());
        }
        let (ended, at_once) = (std::mem::take(&mut running.ended), self.pushes_at_once());
        if self.has_pages() {
            for (key, version) in ended {
                self.start_by_key(shard, running, &key, Some(version)).await?;
            }
            let limit = at_once + shard_share(FIRST_AT_ONCE, self.parts.cluster.slots().shards());
            while running.keys.len() < limit {
                let Some(key) = signals.next_first() else { break };
                self.start_by_key(shard, running, &key, None).await?;
            }
            let immediate = std::mem::take(&mut *signals.immediate.lock());
            for push in immediate.into_iter().filter(|push| !push.reached.is_closed()) {
                let key = (push.user.clone(), push.call.subject.clone());
                let is_here = self.parts.cluster.slots().of_user(&push.user) == shard;
                if is_here && running.keys.len() < limit && !running.keys.contains_key(&key) {
                    running.begin(key, None, deliver_immediately(Arc::clone(self), push));
                }
            }
        }
        running.left_some |= signals.has_grown.swap(false, Ordering::Relaxed);
        // The queue is read once for many, not for each one that ends.
        let has_room = running.keys.len() <= at_once / 2;
        if (running.left_some && has_room) || running.look_at.is_some_and(|at| at <= Instant::now()) {
            self.start_due(shard, running).await?;
        }
        Ok(())
    }

    /// Starts the notification with this key if it is due, unless it is the one that has just `ended`.
    async fn start_by_key(
        self: &Arc<Self>,
        shard: ShardId,
        running: &mut Running,
        key: &QueuedKey,
        ended: Option<QueuedVersion>,
    ) -> Result<(), ClusterError> {
        let cluster = &self.parts.cluster;
        // After a split, the leader of the new shard finds it in its queue.
        if cluster.slots().of_user(&key.0) != shard {
            return Ok(());
        }
        let Some((due_ms, row)) = cluster.reader_now(shard)?.queued_push(&key.0, &key.1).await?.pop() else {
            return Ok(());
        };
        running.look_in(LOOK_AGAIN_AFTER);
        if ended != Some(version_of(due_ms, &row)) {
            self.start(running, (due_ms, row), cluster.now_ms());
        }
        Ok(())
    }

    /// Reads the queue, starts what is due, and notes when to read it again.
    async fn start_due(self: &Arc<Self>, shard: ShardId, running: &mut Running) -> Result<(), ClusterError> {
        let (cluster, at_once) = (&self.parts.cluster, self.pushes_at_once());
        if !self.has_pages() {
            running.cursor = QueueCursor::default();
        }
        let now_ms = cluster.now_ms();
        let is_from_first = running.cursor.rewind(Instant::now(), now_ms);
        let limit = if is_from_first { READ_FACTOR * at_once } else { at_once };
        let (reader, after) = (cluster.reader_now(shard)?, running.cursor.after().to_vec());
        let is_whole = after.is_empty();
        let queue = if is_whole {
            reader.push_queue(limit).await?
        } else if running.was_ahead {
            reader.push_queue_after(after, limit).await?
        } else {
            self.read_due(&reader, after, limit, now_ms).await?
        };
        if is_from_first {
            running.cursor.found_first(queue.first().map_or(now_ms, |(due_ms, _)| now_ms.min(*due_ms)));
            // A row keeps its place when a newer event replaces it.
            let oldest = queue
                .iter()
                .map(|(due_ms, row)| row.at_ms.max(*due_ms))
                .filter(|at_ms| *at_ms <= now_ms)
                .chain(self.destinations.oldest_held_ms().filter(|_| !queue.is_empty()))
                .min();
            self.counters.note_oldest(shard, NotificationStage::Deliveries, oldest);
            running.was_ahead = !queue.is_empty() && cluster.was_clock_ahead(shard)?;
            if !running.was_ahead {
                running.tried_since = HashSet::new();
            }
        }
        running.is_idle = is_from_first && queue.is_empty();
        running.look_at = if running.is_idle {
            running.cursor.reset_at().filter(|_| !is_whole)
        } else {
            Some(Instant::now() + LOOK_AGAIN_AFTER)
        };
        running.left_some = queue.len() == limit && queue.last().is_some_and(|(due_ms, _)| *due_ms <= now_ms);
        for (due_ms, row) in queue {
            if running.keys.len() >= at_once {
                running.left_some = true;
                break;
            }
            if due_ms <= now_ms {
                running.cursor.pass((due_ms, &row.user, &row.subject).key_bytes());
            }
            self.start(running, (due_ms, row), now_ms);
        }
        if !running.left_some {
            running.cursor.pass_all(now_ms);
        }
        Ok(())
    }

    /// Reads the queue behind a key until a row has to wait: most rows are delayed, and would be read again and again.
    async fn read_due(
        &self,
        reader: &ShardReader,
        mut after: Vec<u8>,
        limit: usize,
        now_ms: u64,
    ) -> Result<Vec<(u64, QueuedPushRow)>, ClusterError> {
        let (mut rows, mut part) = (Vec::<(u64, QueuedPushRow)>::new(), FIRST_PART);
        while rows.len() < limit {
            let wanted = limit.min(rows.len() + part);
            let found = reader.push_queue_after(after, wanted - rows.len()).await?;
            rows.extend(found);
            let Some((due_ms, last)) = rows.get(wanted - 1) else { break };
            let due_in = Duration::from_millis(due_ms.saturating_sub(now_ms));
            if !wait_left(due_in, last, self.options.later, false).is_zero() {
                break;
            }
            (after, part) = ((*due_ms, &last.user, &last.subject).key_bytes(), READ_FACTOR * part);
        }
        Ok(rows)
    }

    /// Starts a notification unless it is under way. If it is not due, notes when it is.
    fn start(self: &Arc<Self>, running: &mut Running, (due_ms, row): (u64, QueuedPushRow), now_ms: u64) {
        let key = (row.user.clone(), row.subject.clone());
        let due_in = Duration::from_millis(due_ms.saturating_sub(now_ms));
        let was_ahead = running.was_ahead && !running.tried_since.contains(&key);
        let wait = wait_left(due_in, &row, self.options.later, was_ahead);
        if !wait.is_zero() {
            running.look_in(wait.max(WAIT_MIN));
        } else if let Some(known) = running.keys.get_mut(&key) {
            // With pages it is looked up when the one that is under way ends. No row has the default version.
            running.left_some |=
                *known.get_or_insert_default() != version_of(due_ms, &row) && !self.has_pages();
        } else {
            running.tried_since.extend((was_ahead && row.tries > 0).then(|| key.clone()));
            running.begin(key, Some(version_of(due_ms, &row)), deliver(Arc::clone(self), row));
        }
    }
}

fn version_of(due_ms: u64, row: &QueuedPushRow) -> QueuedVersion {
    (due_ms, row.seq, row.at_ms, row.is_update)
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

async fn deliver(shared: Arc<NotificationsShared>, row: QueuedPushRow) {
    let _under_way = CountedAttempt::begin(&shared);
    // It is large, and each future around it would copy it.
    let delivery = Box::pin(shared.deliver(row.clone()));
    let tried = shared.parts.cluster.supervisor().attempt("notification delivery", delivery);
    let stored = match tried.await {
        Some(stored) => stored,
        None => Box::pin(shared.finish_failed(&row)).await,
    };
    // The cluster is busy with itself, or this node is about to stop.
    let Err(error) = stored else { return };
    tracing::debug!(%error, "a notification stays in the queue");
    tokio::time::sleep(LOOK_AGAIN_AFTER / 4).await;
}

async fn deliver_immediately(shared: Arc<NotificationsShared>, push: ImmediatePush) {
    let _under_way = CountedAttempt::begin(&shared);
    let delivery = Box::pin(shared.deliver_immediately(push));
    if let Some(Err(error)) =
        shared.parts.cluster.supervisor().attempt("notification delivery", delivery).await
    {
        tracing::debug!(%error, "a notification is left to the queue");
    }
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

    use super::*;
    use crate::test_values::user;

    #[test]
    fn what_is_addressed_to_a_user_goes_first_and_what_finds_no_place_is_read_from_the_queue() {
        let signals = QueueSignals::default();
        let key = |name: &str| (user(name), NotificationSubject::Room(RoomId([1; 16])));
        for _ in 0..FIRST_MAX {
            signals.add_first(key("jun"), NotificationReason::Everybody);
        }
        assert!(!signals.has_grown.load(Ordering::Relaxed));
        signals.add_first(key("mia"), NotificationReason::Direct);
        assert!(signals.has_grown.load(Ordering::Relaxed));
        assert_eq!(signals.next_first(), Some(key("mia")));
        assert_eq!(signals.first.lock().len(), FIRST_MAX - 1);
    }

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
