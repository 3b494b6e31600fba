//! Counts what becomes of notifications.

use std::sync::atomic::{AtomicU64, Ordering};

#[derive(Debug, Default)]
pub(super) struct NotificationCounters {
    pub(super) called: AtomicU64,
    pub(super) shown: AtomicU64,
    pub(super) pushed: AtomicU64,
    pub(super) read_before: AtomicU64,
    pub(super) retried: AtomicU64,
    pub(super) given_up: AtomicU64,
    pub(super) waiting: AtomicU64,
}

/// A snapshot of the counters.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct NotificationMetrics {
    /// Notifications that were put into a queue.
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
}

impl NotificationCounters {
    pub(super) fn read(&self) -> NotificationMetrics {
        let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        NotificationMetrics {
            called: read(&self.called),
            shown: read(&self.shown),
            pushed: read(&self.pushed),
            read_before: read(&self.read_before),
            retried: read(&self.retried),
            given_up: read(&self.given_up),
            waiting: read(&self.waiting),
        }
    }
}

/// Adds one.
pub(super) fn count(counter: &AtomicU64) {
    counter.fetch_add(1, Ordering::Relaxed);
}
