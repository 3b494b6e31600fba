//! Of which shards the index has everything but the newest events. Pure.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use madang_model::id::ShardId;
use madang_rules::slots::SlotMap;

/// For how long a new shard counts as in step because its parent was. Meanwhile it gets its replica, and the index its feed.
const INHERITED_FOR: Duration = Duration::from_secs(5);

/// The shards that are in step.
#[derive(Debug, Default)]
pub(super) struct ShardsInStep(BTreeMap<ShardId, FollowState>);

/// How far the index is with a shard.
#[derive(Debug, Clone, Copy)]
pub(super) enum FollowState {
    /// It follows the feed.
    InStep,
    /// It was in step with the parent when the shard was split off, at this time.
    Inherited(Instant),
    /// It may lack anything.
    Behind,
}

impl ShardsInStep {
    /// Whether a shard is in step. The first call for a shard counts as the time of its split.
    pub(super) fn has(&mut self, slots: SlotMap, shard: ShardId, now: Instant) -> bool {
        match self.0.get(&shard).copied() {
            Some(FollowState::InStep) => true,
            Some(FollowState::Inherited(at)) => now < at + INHERITED_FOR,
            Some(FollowState::Behind) => false,
            None => {
                let inherits = slots.parent(shard).is_some_and(|parent| self.has(slots, parent, now));
                self.set(shard, if inherits { FollowState::Inherited(now) } else { FollowState::Behind });
                inherits
            }
        }
    }

    pub(super) fn set(&mut self, shard: ShardId, state: FollowState) {
        self.0.insert(shard, state);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_shard_is_in_step_for_a_moment_if_its_parent_was_at_the_split() {
        let (mut shards, slots, start) = (ShardsInStep::default(), SlotMap::new(2), Instant::now());
        shards.set(ShardId(0), FollowState::InStep);
        assert!(shards.has(slots, ShardId(2), start));
        assert!(!shards.has(slots, ShardId(3), start));
        shards.set(ShardId(1), FollowState::InStep);
        assert!(!shards.has(slots, ShardId(3), start), "its parent has not read its rooms");
        assert!(!shards.has(slots, ShardId(2), start + INHERITED_FOR), "its own feed has not come");
    }
}
