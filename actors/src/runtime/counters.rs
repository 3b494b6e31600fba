//! What the actors count.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// The counters of one node's actors.
#[derive(Debug, Default)]
pub(crate) struct ActorCounters {
    /// Each room actor has a clone.
    pub(crate) rooms_active: Arc<()>,
    pub(crate) feed_skips: AtomicU64,
    pub(crate) heal_reads: AtomicU64,
    pub(crate) shed_changes: AtomicU64,
    pub(crate) joins_put_off: AtomicU64,
    pub(crate) page_reads: AtomicU64,
}

impl ActorCounters {
    pub(crate) fn shed_changed(&self) {
        self.shed_changes.fetch_add(1, Ordering::Relaxed);
    }

    pub(crate) fn join_put_off(&self) {
        self.joins_put_off.fetch_add(1, Ordering::Relaxed);
    }

    pub(crate) fn page_read(&self) {
        self.page_reads.fetch_add(1, Ordering::Relaxed);
    }

    pub(crate) fn feed_skipped(&self) {
        self.feed_skips.fetch_add(1, Ordering::Relaxed);
    }

    pub(crate) fn heal_read(&self) {
        self.heal_reads.fetch_add(1, Ordering::Relaxed);
    }
}
