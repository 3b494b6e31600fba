//! Reads the queue of a shard, which is on disk in the order of time, and gives the machine the rows that are due.

use std::collections::HashSet;
use std::time::Duration;

use madang_cluster::{ClusterError, ShardReader};
use madang_model::id::ShardId;
use madang_model::row::QueuedPushRow;
use madang_model::row::table::TableKey;
use tokio::time::Instant;

use super::actor::NotifierParts;
use super::machine::NotifierMachine;
use super::mailbox::NotificationKey;
use super::queue_cursor::{QueueCursor, REWOUND_EVERY};
use super::retries::{pause_after, wait_left};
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

/// A row, and when it is due in milliseconds since the epoch.
type QueuedRow = (u64, QueuedPushRow);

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
        let cursor = QueueCursor::default();
        let poll_at = Some(Instant::now());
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
            self.poll_at = Some(self.poll_at.map_or(at, |known| known.min(at)));
            self.is_empty = false;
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
    pub(super) async fn poll(&mut self, parts: &NotifierParts, machine: &mut NotifierMachine) {
        let mut read = Ok(());
        if (self.left_some && has_capacity(machine)) || self.poll_at.is_some_and(|at| at <= Instant::now()) {
            read = self.begin_due(parts, machine).await;
        }
        if !self.is_empty && self.retried.is_none() && self.probed_at.elapsed() >= PROBED_EVERY {
            self.probed_at = Instant::now();
            if !parts.destinations.failing().is_empty() {
                self.retried = EarlyRetry::at(parts.cluster.now_ms(), true);
            }
        }
        if let Some(retried) = self.retried.take_if(|_| has_capacity(machine)) {
            read = read.and(self.begin_failed(parts, machine, retried).await);
        }
        if let Err(error) = read {
            tracing::debug!(shard = %self.shard, %error, "notifications are sent later");
            *self = Self { poll_at: Some(Instant::now() + POLLED_EVERY), ..Self::new(self.shard) };
        }
    }

    async fn begin_due(
        &mut self,
        parts: &NotifierParts,
        machine: &mut NotifierMachine,
    ) -> Result<(), ClusterError> {
        let cluster = &parts.cluster;
        let later = parts.options.later;
        let now_ms = cluster.now_ms();
        let is_from_first = self.cursor.rewind(Instant::now(), now_ms);
        let limit = machine.limits.of_crowds * if is_from_first { READ_FACTOR } else { 1 };
        let reader = cluster.reader_now(self.shard)?;
        let after = self.cursor.after().to_vec();
        let is_whole = after.is_empty();
        let queue = if is_whole {
            reader.push_queue(limit).await?
        } else if self.tried_since.is_some() {
            reader.push_queue_after(after, limit).await?
        } else {
            read_due(&reader, after, limit, now_ms, later).await?
        };
        if is_from_first {
            self.cursor.found_first(queue.first().map_or(now_ms, |(due_ms, _)| now_ms.min(*due_ms)));
            // A row keeps its place when a newer event replaces it.
            let due =
                queue.iter().map(|(due_ms, row)| row.at_ms.max(*due_ms)).filter(|at_ms| *at_ms <= now_ms);
            let held_ms = if queue.is_empty() { None } else { parts.destinations.oldest_held_ms() };
            parts.counters.note_oldest(self.shard, NotificationStage::Deliveries, due.min());
            parts.counters.note_oldest(self.shard, NotificationStage::Postponed, held_ms);
            let was_ahead = !queue.is_empty() && cluster.was_clock_ahead(self.shard)?;
            self.tried_since = was_ahead.then(|| self.tried_since.take().unwrap_or_default());
        }
        self.is_empty = is_from_first && queue.is_empty();
        self.poll_at = match (self.is_empty, is_whole) {
            (true, true) => None,
            (true, false) => self.cursor.reset_at(),
            (false, _) => Some(Instant::now() + POLLED_EVERY),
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
                if row.tries > 0
                    && let Some(tried) = &mut self.tried_since
                {
                    tried.insert(key);
                }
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
        parts: &NotifierParts,
        machine: &mut NotifierMachine,
        EarlyRetry { before_ms, after, is_probe }: EarlyRetry,
    ) -> Result<(), ClusterError> {
        let limit = machine.capacity();
        let rows = parts.cluster.reader_now(self.shard)?.push_queue_after(after, limit).await?;
        if rows.len() == limit
            && let Some(last) = rows.last()
        {
            self.retried = Some(EarlyRetry { before_ms, after: key_of(last), is_probe });
        }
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
    machine.capacity() >= machine.limits.of_crowds.div_ceil(2)
}

fn key_of((due_ms, row): &QueuedRow) -> Vec<u8> {
    (*due_ms, &row.user, &row.subject).key_bytes()
}

/// Reads the queue behind a key until a row has to wait: most rows are delayed, and would be read again and again.
async fn read_due(
    reader: &ShardReader,
    mut after: Vec<u8>,
    limit: usize,
    now_ms: u64,
    later: Duration,
) -> Result<Vec<QueuedRow>, ClusterError> {
    let (mut rows, mut part) = (Vec::<QueuedRow>::new(), FIRST_PART);
    while rows.len() < limit {
        let wanted = limit.min(rows.len() + part);
        let found = reader.push_queue_after(after, wanted - rows.len()).await?;
        rows.extend(found);
        let Some(last @ (due_ms, row)) = rows.get(wanted - 1) else { break };
        if !wait_left(Duration::from_millis(due_ms.saturating_sub(now_ms)), row, later, false).is_zero() {
            break;
        }
        after = key_of(last);
        part *= READ_FACTOR;
    }
    Ok(rows)
}
