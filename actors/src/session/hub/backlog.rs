//! Counts the bytes that are on their way to one hub. The senders count, so that the hub's mailbox is
//! bounded.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use tokio::sync::Notify;

/// The bytes of all frames that were sent to a hub and are not yet in its sessions' queues.
#[derive(Debug)]
pub(super) struct Backlog {
    bytes: AtomicUsize,
    limit_bytes: usize,
    gone: AtomicBool,
    eased: Notify,
}

impl Backlog {
    pub(super) fn new(limit_bytes: usize) -> Self {
        Self { bytes: AtomicUsize::new(0), limit_bytes, gone: AtomicBool::new(false), eased: Notify::new() }
    }

    /// Adds a frame; false if the limit is reached.
    pub(super) fn try_add(&self, bytes: usize) -> bool {
        if self.bytes.load(Ordering::Relaxed) >= self.limit_bytes && !self.gone.load(Ordering::Acquire) {
            return false;
        }
        self.bytes.fetch_add(bytes, Ordering::Relaxed);
        true
    }

    /// Adds a frame regardless of the limit.
    pub(super) fn insist(&self, bytes: usize) {
        self.bytes.fetch_add(bytes, Ordering::Relaxed);
    }

    /// Removes a frame.
    pub(super) fn remove(&self, bytes: usize) {
        let before = self.bytes.fetch_sub(bytes, Ordering::AcqRel);
        debug_assert!(
            before >= bytes,
            "invariant: a frame leaves a hub's backlog only once, and after it was counted"
        );
        if before >= self.limit_bytes && before.saturating_sub(bytes) < self.limit_bytes {
            self.eased.notify_waiters();
        }
    }

    /// The hub has stopped: wakes all waiting senders.
    pub(super) fn close(&self) {
        self.gone.store(true, Ordering::Release);
        self.eased.notify_waiters();
    }

    /// Waits until the frame could be added.
    pub(super) async fn add(&self, bytes: usize) {
        loop {
            let eased = self.eased.notified();
            tokio::pin!(eased);
            // Enabled before the check, or a change in between would be missed.
            eased.as_mut().enable();
            if self.try_add(bytes) {
                return;
            }
            eased.await;
        }
    }

    pub(super) fn bytes(&self) -> usize {
        self.bytes.load(Ordering::Relaxed)
    }
}
