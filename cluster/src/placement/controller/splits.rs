//! Decides when the next split begins, and when it has ended. Pure.
//!
//! All splits come before the moves that they call for: a split copies nothing, and the shards that move are smaller then.

use std::collections::{BTreeMap, BTreeSet};

use madang_model::id::ShardId;
use madang_rules::command::MetaOp;
use madang_rules::meta::{MetaRow, NodeState};

use super::majority::has_majority;
use super::plan::LeaderReport;

/// The next step towards the number of shards that is wanted, if one is safe now.
pub(super) fn next_step(
    meta: &MetaRow,
    reachable: &BTreeSet<u64>,
    reports: &BTreeMap<u16, LeaderReport>,
) -> Option<MetaOp> {
    let working = |shard: ShardId, lag_max: u64| {
        let report = reports.get(&MetaRow::shard_group(shard).0)?;
        has_majority(report, &report.voters, lag_max, |node| reachable.contains(&node)).then_some(report)
    };
    if let Some((_, op)) = meta.split() {
        // A replica is known to lack any number of entries only once it has the rows.
        return working(ShardId(op.child), u64::MAX).map(|_| MetaOp::EndSplit { child: op.child });
    }
    if !meta.is_growing() || meta.tunables.moves_at_once == 0 {
        return None;
    }
    let report = working(meta.slots().parent(ShardId(meta.shards))?, meta.tunables.promote_lag_entries_max)?;
    let was = meta.placed(report.group);
    let is_at_rest =
        !report.joint && report.voters == was.iter().copied().collect() && report.learners.is_empty();
    is_at_rest.then(|| MetaOp::BeginSplit { child: meta.shards, was: was.to_vec() })
}

/// Keeps each group where it is while shards are split, unless it lacks a replica or has one on a node that goes.
pub(super) fn hold_moves(meta: &MetaRow, targets: &mut BTreeMap<u16, Vec<u64>>) {
    let stays = |node: &u64| matches!(meta.state_of(*node), Some(NodeState::Up | NodeState::Draining));
    for (group, target) in targets.iter_mut().filter(|_| meta.is_growing()) {
        let placed = meta.placed(*group);
        if placed.len() >= target.len() && placed.iter().all(stays) {
            *target = placed.to_vec();
        }
    }
}
