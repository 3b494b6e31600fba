//! Counts what becomes of notifications.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};

use madang_model::id::ShardId;
use madang_system::WorkClass;
use parking_lot::Mutex;

/// Where work on notifications waits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum NotificationStage {
    /// Events that are not yet turned into notifications.
    Events(WorkClass),
    /// Notifications that are due and not yet sent.
    Deliveries,
    /// Notifications that were postponed, since their push service had no place for them.
    Postponed,
}

#[derive(Debug, Default)]
pub(crate) struct NotificationCounters {
    pub(crate) called: AtomicU64,
    pub(crate) shown: AtomicU64,
    pub(crate) pushed: AtomicU64,
    pub(crate) read_before: AtomicU64,
    pub(crate) retried: AtomicU64,
    pub(crate) given_up: AtomicU64,
    pub(crate) waiting: AtomicU64,
    /// Since when the oldest work waits, milliseconds since the epoch.
    oldest: Mutex<BTreeMap<(ShardId, NotificationStage), u64>>,
}

/// A snapshot of the counters.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct NotificationMetrics {
    /// Notifications that were put into a queue, or sent at once.
    pub called: u64,
    /// Notifications that an open page showed itself.
    pub shown: u64,
    /// Notifications that a push service took, one for each device.
    pub pushed: u64,
    /// Notifications that were dropped when they were due: they were read, gone, or unwanted by then.
    pub read_before: u64,
    /// Attempts that will be repeated.
    pub retried: u64,
    /// Notifications that were given up after the last attempt.
    pub given_up: u64,
    /// Notifications that are being delivered now.
    pub waiting: u64,
    /// Since when the oldest work of this node waits, milliseconds since the epoch; `None`: there is none.
    pub oldest_work_at_ms: Option<u64>,
}

impl NotificationMetrics {
    /// The age of this node's oldest work: an event that is not yet turned into notifications, or a notification that is
    /// due and not yet sent. 0 if there is none.
    pub fn oldest_work_ms(&self, now_ms: u64) -> u64 {
        self.oldest_work_at_ms.map_or(0, |at_ms| now_ms.saturating_sub(at_ms))
    }
}

impl NotificationCounters {
    /// Notes since when the oldest work of a shard waits; `None`: it has none.
    pub(crate) fn note_oldest(&self, shard: ShardId, stage: NotificationStage, at_ms: Option<u64>) {
        let mut oldest = self.oldest.lock();
        match at_ms {
            Some(at_ms) => oldest.insert((shard, stage), at_ms),
            None => oldest.remove(&(shard, stage)),
        };
    }

    /// Since when the oldest work of a class waits, unless it waits for a push service.
    pub(crate) fn oldest_of(&self, class: WorkClass) -> Option<u64> {
        let is_of_class = |stage| match stage {
            NotificationStage::Events(of_events) => of_events == class,
            NotificationStage::Deliveries => class == WorkClass::Background,
            NotificationStage::Postponed => false,
        };
        self.oldest.lock().iter().filter(|((_, stage), _)| is_of_class(*stage)).map(|(_, at_ms)| *at_ms).min()
    }

    /// `failing_since_ms`: since when a push service fails, which counts as work that waits.
    pub(crate) fn read(&self, failing_since_ms: Option<u64>) -> NotificationMetrics {
        let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        NotificationMetrics {
            called: read(&self.called),
            shown: read(&self.shown),
            pushed: read(&self.pushed),
            read_before: read(&self.read_before),
            retried: read(&self.retried),
            given_up: read(&self.given_up),
            waiting: read(&self.waiting),
            oldest_work_at_ms: self.oldest.lock().values().copied().chain(failing_since_ms).min(),
        }
    }
}

/// Adds one.
pub(crate) fn count(counter: &AtomicU64) {
    counter.fetch_add(1, Ordering::Relaxed);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_work_of_any_shard_and_stage_counts_until_it_is_done() {
        let counters = NotificationCounters::default();
        let age_after = |shard, stage, at_ms| {
            counters.note_oldest(ShardId(shard), stage, at_ms);
            counters.read(None).oldest_work_ms(1_000)
        };
        assert_eq!(age_after(0, NotificationStage::Events(WorkClass::Urgent), Some(700)), 300);
        assert_eq!(age_after(1, NotificationStage::Deliveries, Some(400)), 600);
        assert_eq!(age_after(1, NotificationStage::Events(WorkClass::Urgent), None), 600);
        assert_eq!(age_after(1, NotificationStage::Deliveries, None), 300);
        assert_eq!(age_after(0, NotificationStage::Events(WorkClass::Urgent), None), 0);
    }
}
