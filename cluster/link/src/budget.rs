//! Limits how many bytes of one peer's requests are being handled at once.
//!
//! Flow-control credit is returned as soon as a request is passed to the handler. If it were held until the
//! answer, two nodes that send each other requests could use up each other's credit and deadlock. So requests
//! being handled have their own limit; a request beyond it is answered `Busy` and not started.

use std::sync::Arc;

use parking_lot::Mutex;

/// One peer's budget on one lane. It outlives a link, as the handlers do.
#[derive(Debug)]
pub(super) struct PeerBudget {
    whole_bytes: usize,
    left_bytes: Mutex<usize>,
}

impl PeerBudget {
    pub(super) fn new(bytes: usize) -> Arc<Self> {
        Arc::new(Self { whole_bytes: bytes, left_bytes: Mutex::new(bytes) })
    }

    /// Reserves `bytes` until the result is dropped; `None` if too little is left. A request for more than
    /// the whole budget reserves all of it.
    pub(super) fn take(self: &Arc<Self>, bytes: usize) -> Option<BudgetShare> {
        let mut left = self.left_bytes.lock();
        let bytes = bytes.min(self.whole_bytes);
        *left = left.checked_sub(bytes)?;
        Some(BudgetShare { of: Arc::clone(self), bytes })
    }
}

/// A part of a budget, returned on drop.
#[derive(Debug)]
pub(super) struct BudgetShare {
    of: Arc<PeerBudget>,
    bytes: usize,
}

impl Drop for BudgetShare {
    fn drop(&mut self) {
        *self.of.left_bytes.lock() += self.bytes;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_taken_comes_back() {
        let budget = PeerBudget::new(100);
        let share = budget.take(60).unwrap();
        assert!(budget.take(60).is_none());
        drop(share);
        assert!(budget.take(100).is_some());
    }

    #[test]
    fn more_than_there_is_is_taken_alone() {
        let budget = PeerBudget::new(100);
        let share = budget.take(1_000).unwrap();
        assert!(budget.take(1).is_none());
        drop(share);
        let _small = budget.take(1).unwrap();
        assert!(budget.take(1_000).is_none());
    }
}
