//! More shards: META adds one at a time, and keeps the replicas of both halves in place until the new one works.

use madang_model::id::ShardId;
use serde::{Deserialize, Serialize};

use super::{MetaRow, check};
use crate::command::MetaRefusal;
use crate::slots::SlotMap;
use crate::split::SplitOp;

/// How the number of shards grows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShardGrowth {
    /// The number with which the cluster began.
    pub first: u16,
    /// The number that an operator or META's leader has asked for.
    pub wanted: u16,
    /// Whether the newest shard is still being split off.
    pub is_splitting: bool,
}

impl MetaRow {
    /// Maps rooms and users to shards.
    pub fn slots(&self) -> SlotMap {
        SlotMap::new(self.growth.map_or(self.shards, |growth| growth.first)).with_shards(self.shards)
    }

    /// The number of shards that the cluster is to have.
    pub fn wanted_shards(&self) -> u16 {
        self.growth.map_or(self.shards, |growth| growth.wanted)
    }

    /// The split that is under way, with the shard that is split.
    pub fn split(&self) -> Option<(ShardId, SplitOp)> {
        self.growth.filter(|growth| growth.is_splitting)?;
        SplitOp::of(self.slots(), ShardId(self.shards.checked_sub(1)?))
    }

    /// Whether a split is under way, or is to come.
    pub fn is_growing(&self) -> bool {
        self.shards < self.wanted_shards() || self.split().is_some()
    }

    /// Whether a group is one of the halves of the split that is under way.
    pub fn is_being_split(&self, group: u16) -> bool {
        let is_half = |shard: ShardId| Self::shard_group(shard).0 == group;
        self.split().is_some_and(|(parent, op)| is_half(parent) || is_half(ShardId(op.child)))
    }
}

pub(super) fn want(row: &mut MetaRow, shards: u16) -> Result<(), MetaRefusal> {
    if shards < row.shards {
        return Err(MetaRefusal::FewerShards { now: row.shards });
    }
    let slots = row.slots();
    check("the number of shards", shards.into(), row.shards.into(), slots.shards_max().into())?;
    let is_splitting = row.split().is_some();
    row.growth = Some(ShardGrowth { first: slots.first_shards(), wanted: shards, is_splitting });
    row.has_automatic_shards = false;
    Ok(())
}

pub(super) fn grow(row: &mut MetaRow, shards: u16) -> Result<(), MetaRefusal> {
    if row.has_automatic_shards && shards > row.wanted_shards() {
        want(row, shards)?;
        row.has_automatic_shards = true;
    }
    Ok(())
}

pub(super) fn begin_split(row: &mut MetaRow, child: u16, was: &[u64]) -> Result<(), MetaRefusal> {
    // A retry whose first attempt was applied.
    if child < row.shards {
        return Ok(());
    }
    let group = MetaRow::shard_group(ShardId(child)).0;
    let is_next = |growth: &ShardGrowth| !growth.is_splitting && child == row.shards && child < growth.wanted;
    let (Some(growth), Some(parent)) = (row.growth.filter(is_next), row.slots().parent(ShardId(child)))
    else {
        return Err(MetaRefusal::NoGroup { group, last: row.shards });
    };
    let parent = MetaRow::shard_group(parent).0;
    if row.placed(parent) != was {
        return Err(MetaRefusal::Moved { group: parent });
    }
    // The same ids of replicas: the new group begins with the members of the old one.
    row.replicas.insert(group, was.to_vec());
    row.placed_by.insert(group, row.placed_by.get(&parent).cloned().unwrap_or_default());
    row.shards += 1;
    row.growth = Some(ShardGrowth { is_splitting: true, ..growth });
    Ok(())
}

pub(super) fn end_split(row: &mut MetaRow, child: u16) {
    if row.split().is_some_and(|(_, op)| op.child == child) {
        row.growth = row.growth.map(|growth| ShardGrowth { is_splitting: false, ..growth });
    }
}
