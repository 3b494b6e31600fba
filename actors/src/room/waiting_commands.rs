//! Counts the commands of a room that wait for their answer.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

/// Counts one command until it is dropped.
#[derive(Debug)]
pub(super) struct WaitingCommandGuard(Arc<AtomicUsize>);

impl WaitingCommandGuard {
    pub(super) fn new(commands: &Arc<AtomicUsize>) -> Self {
        commands.fetch_add(1, Ordering::Relaxed);
        Self(commands.clone())
    }
}

impl Drop for WaitingCommandGuard {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}
