//! Chooses the effects to deliver next. Each target shard has a lane, so that a target that does not answer
//! delays no other. The effects for one target are handed out in order, one batch after the other. Within a
//! batch, and after a failed delivery, they may arrive in any order.
//!
//! Only the positions of the lanes are in memory, not the waiting effects: an outbox may be larger than
//! memory. When a lane is free again, the outbox is read again from the first effect that was passed over. After a split
//! an effect may then be for another lane, in which newer ones are on their way.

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
    /// The effects that are on their way, in order.
    under_way: Vec<u64>,
    /// The oldest effect that was read but not handed out.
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
                Some(lane) if lane.under_way.binary_search(&id).is_ok() => {}
                Some(lane) => {
                    lane.first = lane.first.min(id);
                    lane.passed = Some(lane.passed.map_or(id, |passed| passed.min(id)));
                }
            }
        }
        for (target, batch) in &batches {
            if let Some((first, _)) = batch.first() {
                let under_way = batch.iter().map(|(id, _)| *id).collect();
                let lane = TargetLane { first: *first, under_way, passed: None, rests_until: None };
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
            (Some(missed), passed) => {
                let (first, rests_until) = (passed.map_or(missed, |id| id.min(missed)), Some(now + REST));
                let lane = TargetLane { first, under_way: Vec::new(), passed: None, rests_until };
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_effect_that_a_split_gives_to_a_busy_lane_is_not_taken_for_one_on_its_way() {
        let (parent, child, now) = (ShardId(0), ShardId(1), Instant::now());
        for missed in [None, Some(3)] {
            let mut lanes = Lanes::default();
            lanes.hand_out([(1, parent, ())]);
            lanes.hand_out([(2, parent, ())]);
            lanes.hand_out([(3, child, ())]);
            lanes.end(parent, None, now);
            assert!(lanes.hand_out([(2, child, ()), (3, child, ())]).is_empty());
            assert_eq!(lanes.delivered_through(), 1);
            lanes.end(child, missed, now);
            lanes.wake(now + REST);
            assert_eq!(lanes.read_through(), 1);
        }
    }
}
