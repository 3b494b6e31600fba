//! The homes that a shard's follower leaves out while they have no majority, so that all others are notified on time.
//!
//! Invariant: while a home is skipped, the follower does not store its position. So what the home has missed is still
//! behind the stored position when it returns, or when another node begins to lead.

use madang_model::id::{ShardId, UserId};
use madang_rules::slots::{Slot, SlotRange};
use parking_lot::Mutex;

/// Whom the follower of a shard notifies.
pub(super) struct NotifiedHomes {
    /// The shard that is followed.
    pub(super) from: ShardId,
    /// `None`: all that are not skipped. Slots, since a home may be split as soon as it returns.
    only: Option<SlotRange>,
    skipped: Mutex<Vec<(ShardId, SlotRange)>>,
}

impl NotifiedHomes {
    pub(super) fn all(from: ShardId) -> Self {
        Self { from, only: None, skipped: Mutex::default() }
    }

    /// One home that has returned.
    pub(super) fn only(from: ShardId, slots: SlotRange) -> Self {
        Self { only: Some(slots), ..Self::all(from) }
    }

    pub(super) fn include(&self, user: &UserId) -> bool {
        let slot = Slot::of_user(user);
        self.only.is_none_or(|only| only.contains(slot))
            && !self.skipped.lock().iter().any(|(_, slots)| slots.contains(slot))
    }

    /// Whether every home has got everything so far.
    pub(super) fn are_all(&self) -> bool {
        self.only.is_none() && self.skipped.lock().is_empty()
    }

    pub(super) fn skipped(&self) -> Vec<(ShardId, SlotRange)> {
        self.skipped.lock().clone()
    }

    pub(super) fn skip(&self, home: ShardId, slots: SlotRange) {
        let mut skipped = self.skipped.lock();
        // Several pages may have been in flight to it.
        if !skipped.contains(&(home, slots)) {
            skipped.push((home, slots));
        }
    }

    /// The home has got what it had missed.
    pub(super) fn restore(&self, home: ShardId) {
        self.skipped.lock().retain(|(skipped, _)| *skipped != home);
    }
}
