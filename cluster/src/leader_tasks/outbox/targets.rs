//! Chooses the effects to deliver next. Each target shard has a lane, so that a target that does not answer
//! delays no other. The effects for one target are handed out in order, one batch after the other. Within a
//! batch, and after a failed delivery, they may arrive in any order.
//!
//! Only the positions of the lanes are in memory, not the waiting effects: an outbox may be larger than
//! memory. When a lane is free again, the outbox is read again from the first effect that was passed over.

use std::collections::BTreeMap;
use std::time::Duration;

use madang_model::id::ShardId;
use tokio::time::Instant;

/// How long a target that has not answered is left alone.
pub(super) const REST: Duration = Duration::from_millis(200);

/// The lanes that are busy, and how far the outbox was read.
#[derive(Debug, Default)]
pub(super) struct Lanes {
    /// Every effect up to this id has been delivered, or its lane is busy.
    read_through: u64,
    taken: BTreeMap<ShardId, TargetLane>,
}

/// The lane of a target with a batch on its way, or of one that is left alone for a while.
#[derive(Debug)]
struct TargetLane {
    /// The oldest effect that has not been delivered.
    first: u64,
    /// The newest effect that was handed out.
    last: u64,
    /// The oldest effect after that which was read but not handed out.
    passed: Option<u64>,
    /// Until when the target is left alone; `None` while a batch is on its way.
    rests_until: Option<Instant>,
}

impl Lanes {
    /// All lanes are free, and the outbox is empty up to this id.
    pub(super) fn behind(id: u64) -> Self {
        Self { read_through: id, ..Self::default() }
    }

    /// The id after which the outbox is to be read next.
    pub(super) fn read_through(&self) -> u64 {
        self.read_through
    }

    /// Every effect up to this id has been delivered.
    pub(super) fn delivered_through(&self) -> u64 {
        let oldest = self.taken.values().map(|lane| lane.first).min();
        oldest.map_or(self.read_through, |first| self.read_through.min(first.saturating_sub(1)))
    }

    /// Takes the rows that were read next, in order. Returns the batches to deliver now, and passes over
    /// effects whose lane is busy.
    pub(super) fn hand_out<T>(
        &mut self,
        rows: impl IntoIterator<Item = (u64, ShardId, T)>,
    ) -> BTreeMap<ShardId, Vec<(u64, T)>> {
        let mut batches: BTreeMap<ShardId, Vec<(u64, T)>> = BTreeMap::new();
        for (id, target, row) in rows {
            self.read_through = id;
            match self.taken.get_mut(&target) {
                None => batches.entry(target).or_default().push((id, row)),
                // An effect on its way is still in the outbox.
                Some(lane) if id <= lane.last => {}
                Some(lane) => lane.passed = Some(lane.passed.map_or(id, |passed| passed.min(id))),
            }
        }
        for (target, batch) in &batches {
            if let (Some((first, _)), Some((last, _))) = (batch.first(), batch.last()) {
                let lane = TargetLane { first: *first, last: *last, passed: None, rests_until: None };
                self.taken.insert(*target, lane);
            }
        }
        batches
    }

    /// The end of the outbox was read. Effects up to `issued` that were not found had been delivered before.
    pub(super) fn read_to_end(&mut self, issued: u64) {
        self.read_through = self.read_through.max(issued);
    }

    /// The batch for `target` has ended: everything was delivered, or everything before `missed` and perhaps
    /// some after it. Delivered effects must be deleted from the outbox before it is read again.
    pub(super) fn end(&mut self, target: ShardId, missed: Option<u64>, now: Instant) {
        let Some(lane) = self.taken.remove(&target) else { return };
        match (missed, lane.passed) {
            (Some(first), _) => {
                let lane = TargetLane { first, last: 0, passed: None, rests_until: Some(now + REST) };
                self.taken.insert(target, lane);
            }
            (None, Some(passed)) => self.read_again_from(passed),
            (None, None) => {}
        }
    }

    /// Frees the lanes of targets that were left alone long enough.
    pub(super) fn wake(&mut self, now: Instant) {
        let is_over = |lane: &TargetLane| lane.rests_until.is_some_and(|until| until <= now);
        let first = self.taken.values().filter(|lane| is_over(lane)).map(|lane| lane.first).min();
        self.taken.retain(|_, lane| !is_over(lane));
        if let Some(first) = first {
            self.read_again_from(first);
        }
    }

    fn read_again_from(&mut self, id: u64) {
        self.read_through = self.read_through.min(id.saturating_sub(1));
    }
}
