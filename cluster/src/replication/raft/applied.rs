//! How far a group's log has been applied on this node, with notification of waiting readers.

use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::Instant;

/// The applied position; both values only grow.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct AppliedPosition {
    /// The number of applied entries: the index of the newest one plus one.
    pub(crate) entries: u64,
    /// The term of the newest applied entry.
    pub(crate) term: u64,
}

/// The applied position, updated by the state machine after each write.
#[derive(Debug, Clone, Default)]
pub(crate) struct AppliedWatch {
    to: Arc<Mutex<AppliedPosition>>,
    /// The entries whose events are in the feed too.
    fed: Arc<watch::Sender<u64>>,
    /// Changes far less often than `to`, so tasks that follow leadership do not wake at each write.
    term: Arc<watch::Sender<u64>>,
    changed_at: Arc<Mutex<Option<Instant>>>,
}

impl AppliedWatch {
    /// Publishes a new position: the rows are written.
    pub(super) fn publish(&self, to: AppliedPosition) {
        *self.changed_at.lock() = Some(Instant::now());
        *self.to.lock() = to;
        self.term.send_if_modified(|term| std::mem::replace(term, to.term) != to.term);
    }

    /// The events up to that position are in the feed. Wakes those who wait for it.
    pub(super) fn finish(&self) {
        self.fed.send_replace(self.now().entries);
    }

    /// The current position.
    pub(crate) fn now(&self) -> AppliedPosition {
        *self.to.lock()
    }

    /// When something was last applied.
    pub(crate) fn changed_at(&self) -> Option<Instant> {
        *self.changed_at.lock()
    }

    /// The term of the newest applied entry, with notification of changes.
    pub(super) fn term(&self) -> watch::Receiver<u64> {
        self.term.subscribe()
    }

    /// Whether [`Self::reached`] would not wait.
    pub(crate) fn has_reached(&self, entries: u64) -> bool {
        *self.fed.borrow() >= entries
    }

    /// Waits until `entries` entries are applied and their events are in the feed. Session leases rely on both.
    pub(crate) async fn reached(&self, entries: u64) {
        // Fails only if all senders are dropped, and `self` holds one.
        let _ = self.fed.subscribe().wait_for(|fed| *fed >= entries).await;
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;

    #[test]
    fn a_barrier_is_not_passed_between_the_rows_and_their_events() {
        let applied = AppliedWatch::default();
        applied.publish(AppliedPosition { entries: 3, term: 1 });
        assert_eq!(applied.now().entries, 3);
        assert!(applied.reached(3).now_or_never().is_none() && !applied.has_reached(3));
        applied.finish();
        assert!(applied.reached(3).now_or_never().is_some() && applied.has_reached(3));
    }
}
