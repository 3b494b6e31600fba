//! Reads the queue of a shard, which is on disk in the order of time, and gives the machine the rows that are due.

use std::collections::HashSet;
use std::time::Duration;

use madang_cluster::{ClusterError, ShardReader};
use madang_model::id::ShardId;
use madang_model::row::table::TableKey;
use madang_model::row::{QueuedPushRow, Switch};
use tokio::time::Instant;

use super::machine::NotifierMachine;
use super::mailbox::NotificationKey;
use super::queue_cursor::{QueueCursor, REWOUND_EVERY};
use crate::notifications::NotificationsShared;
use crate::notifications::delivery::{PAUSE_MAX, pause_after};
use crate::notifications::metrics::NotificationStage;

/// How often a queue that is not empty is read at least.
pub(super) const POLLED_EVERY: Duration = REWOUND_EVERY;
/// While a push service fails, one notification is tried so often before its time.
const PROBED_EVERY: Duration = Duration::from_secs(10);
/// The shortest wait for a notification that is not due yet, so that one read finds many.
const WAIT_MIN: Duration = Duration::from_millis(200);
/// From the first row, so many times as many are read as may be under way: those stay in the queue.
const READ_FACTOR: usize = 4;
/// The rows of the first part of a read that ends with what is due. Each further part is [`READ_FACTOR`] times as long.
const FIRST_PART: usize = 16;
/// By so much the clocks of two nodes may differ although both are right.
const CLOCKS_DIFFER_BY: Duration = Duration::from_secs(5);

/// A row, and when it is due in milliseconds since the epoch.
type DueRow = (u64, QueuedPushRow);

/// Rows that have failed, and are tried before their time.
struct EarlyRetry {
    /// Those that have failed before this time, in milliseconds since the epoch.
    before_ms: u64,
    /// Those behind this key.
    after: Vec<u8>,
    /// Only the first one, to see whether its push service is back.
    is_probe: bool,
}

impl EarlyRetry {
    fn at(now_ms: u64, is_probe: bool) -> Option<Self> {
        Some(Self { before_ms: now_ms, after: now_ms.to_be_bytes().to_vec(), is_probe })
    }
}

pub(super) struct QueuePoller {
    shard: ShardId,
    cursor: QueueCursor,
    /// When the queue is read at the latest.
    poll_at: Option<Instant>,
    /// Whether something is due that has to wait for attempts under way.
    left_some: bool,
    /// Whether the queue was empty, so that it is read at the next change of the shard.
    pub(super) is_empty: bool,
    /// Since a clock was found to have been ahead: those that were tried again. Their times are right now.
    tried_since: Option<HashSet<NotificationKey>>,
    retried: Option<EarlyRetry>,
    probed_at: Instant,
}

impl QueuePoller {
    pub(super) fn new(shard: ShardId) -> Self {
        let (cursor, poll_at) = (QueueCursor::default(), Some(Instant::now()));
        Self {
            shard,
            cursor,
            poll_at,
            left_some: false,
            is_empty: false,
            tried_since: None,
            retried: None,
            probed_at: Instant::now(),
        }
    }

    pub(super) fn poll_in(&mut self, wait: Duration) {
        let at = Instant::now() + wait.min(POLLED_EVERY);
        if wait.is_zero() && !self.is_empty {
            self.left_some = true;
        } else {
            (self.poll_at, self.is_empty) = (Some(self.poll_at.map_or(at, |known| known.min(at))), false);
        }
    }

    /// Has all that failed until now tried once, without waiting for its pause.
    pub(super) fn retry_failed(&mut self, now_ms: u64) {
        self.retried = EarlyRetry::at(now_ms, false);
    }

    pub(super) fn poll_at(&self, machine: &NotifierMachine) -> Option<Instant> {
        let has_more = (self.left_some || self.retried.is_some()) && has_capacity(machine);
        if has_more { Some(Instant::now()) } else { self.poll_at }
    }

    /// Reads the queue if there is a reason to.
    pub(super) async fn poll(&mut self, shared: &NotificationsShared, machine: &mut NotifierMachine) {
        let mut read = Ok(());
        if (self.left_some && has_capacity(machine)) || self.poll_at.is_some_and(|at| at <= Instant::now()) {
            read = self.begin_due(shared, machine).await;
        }
        if !self.is_empty && self.retried.is_none() && self.probed_at.elapsed() >= PROBED_EVERY {
            self.probed_at = Instant::now();
            self.retried = EarlyRetry::at(shared.parts.cluster.now_ms(), true)
                .filter(|_| !shared.destinations.failing().is_empty());
        }
        if let Some(retried) = self.retried.take_if(|_| has_capacity(machine)) {
            read = read.and(self.begin_failed(shared, machine, retried).await);
        }
        if let Err(error) = read {
            tracing::debug!(shard = %self.shard, %error, "notifications are sent later");
            *self = Self { poll_at: Some(Instant::now() + POLLED_EVERY), ..Self::new(self.shard) };
        }
    }

    async fn begin_due(
        &mut self,
        shared: &NotificationsShared,
        machine: &mut NotifierMachine,
    ) -> Result<(), ClusterError> {
        let (cluster, later) = (&shared.parts.cluster, shared.options.later);
        let now_ms = cluster.now_ms();
        let is_from_first = self.cursor.rewind(Instant::now(), now_ms);
        let limit = machine.limits.0 * if is_from_first { READ_FACTOR } else { 1 };
        let (reader, after) = (cluster.reader_now(self.shard)?, self.cursor.after().to_vec());
        let is_whole = after.is_empty();
        let queue = if is_whole {
            reader.push_queue(limit).await?
        } else if self.tried_since.is_some() {
            reader.push_queue_after(after, limit).await?
        } else {
            read_due(&reader, after, limit, (now_ms, later)).await?
        };
        if is_from_first {
            self.cursor.found_first(queue.first().map_or(now_ms, |(due_ms, _)| now_ms.min(*due_ms)));
            // A row keeps its place when a newer event replaces it.
            let due =
                queue.iter().map(|(due_ms, row)| row.at_ms.max(*due_ms)).filter(|at_ms| *at_ms <= now_ms);
            let oldest = due.chain(shared.destinations.oldest_held_ms().filter(|_| !queue.is_empty())).min();
            shared.counters.note_oldest(self.shard, NotificationStage::Deliveries, oldest);
            let was_ahead = !queue.is_empty() && cluster.was_clock_ahead(self.shard)?;
            self.tried_since = was_ahead.then(|| self.tried_since.take().unwrap_or_default());
        }
        self.is_empty = is_from_first && queue.is_empty();
        self.poll_at = if self.is_empty {
            self.cursor.reset_at().filter(|_| !is_whole)
        } else {
            Some(Instant::now() + POLLED_EVERY)
        };
        self.left_some = queue.len() == limit && queue.last().is_some_and(|(due_ms, _)| *due_ms <= now_ms);
        for (due_ms, row) in queue {
            if machine.capacity() == 0 {
                self.left_some = true;
                break;
            }
            if due_ms <= now_ms {
                self.cursor.pass((due_ms, &row.user, &row.subject).key_bytes());
            }
            let key = (row.user.clone(), row.subject.clone());
            let was_ahead = self.tried_since.as_ref().is_some_and(|tried| !tried.contains(&key));
            let wait =
                wait_left(Duration::from_millis(due_ms.saturating_sub(now_ms)), &row, later, was_ahead);
            if wait.is_zero() {
                self.tried_since
                    .iter_mut()
                    .filter(|_| row.tries > 0)
                    .for_each(|tried| _ = tried.insert(key.clone()));
                machine.begin_row(row, false);
            } else {
                self.poll_in(wait.max(WAIT_MIN));
            }
        }
        if !self.left_some {
            self.cursor.pass_all(now_ms);
        }
        Ok(())
    }

    async fn begin_failed(
        &mut self,
        shared: &NotificationsShared,
        machine: &mut NotifierMachine,
        EarlyRetry { before_ms, after, is_probe }: EarlyRetry,
    ) -> Result<(), ClusterError> {
        let limit = machine.capacity();
        let rows = shared.parts.cluster.reader_now(self.shard)?.push_queue_after(after, limit).await?;
        self.retried = rows.last().filter(|_| rows.len() == limit).map(|last| EarlyRetry {
            before_ms,
            after: key_of(last),
            is_probe,
        });
        for (due_ms, row) in rows {
            if row.tries > 0
                && Duration::from_millis(due_ms.saturating_sub(before_ms)) < pause_after(row.tries)
            {
                machine.begin_row(row, true);
                if is_probe {
                    self.retried = None;
                    break;
                }
            }
        }
        Ok(())
    }
}

/// The queue is read once for many attempts, not for each one that ends.
fn has_capacity(machine: &NotifierMachine) -> bool {
    machine.capacity() >= machine.limits.0.div_ceil(2)
}

fn key_of((due_ms, row): &DueRow) -> Vec<u8> {
    (*due_ms, &row.user, &row.subject).key_bytes()
}

/// Reads the queue behind a key until a row has to wait: most rows are delayed, and would be read again and again.
async fn read_due(
    reader: &ShardReader,
    mut after: Vec<u8>,
    limit: usize,
    (now_ms, later): (u64, Duration),
) -> Result<Vec<DueRow>, ClusterError> {
    let (mut rows, mut part) = (Vec::<DueRow>::new(), FIRST_PART);
    while rows.len() < limit {
        let wanted = limit.min(rows.len() + part);
        let found = reader.push_queue_after(after, wanted - rows.len()).await?;
        rows.extend(found);
        let Some(last @ (due_ms, row)) = rows.get(wanted - 1) else { break };
        if !wait_left(Duration::from_millis(due_ms.saturating_sub(now_ms)), row, later, false).is_zero() {
            break;
        }
        (after, part) = (key_of(last), READ_FACTOR * part);
    }
    Ok(rows)
}

/// How long a notification still waits whose time is `due_in`. A longer wait than its kind ever has was stamped by a clock
/// that was ahead, and is none. `was_ahead`: there was such a clock, which then explains a long pause better than the wish of
/// a push service.
pub(in crate::notifications) fn wait_left(
    due_in: Duration,
    row: &QueuedPushRow,
    later: Duration,
    was_ahead: bool,
) -> Duration {
    let longest = match (row.tries, row.unless_read) {
        (0, Switch::Off) => return Duration::ZERO,
        (0, Switch::On) => later,
        (tries, _) if was_ahead => pause_after(tries),
        _ => PAUSE_MAX,
    };
    if due_in > longest + CLOCKS_DIFFER_BY { Duration::ZERO } else { due_in }
}

#[cfg(test)]
mod tests {
    use madang_model::id::RoomId;
    use madang_model::row::{NotificationReason, NotificationSubject};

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
