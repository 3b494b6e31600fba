//! Passes an operator's wish for more shards on to META, unless a disk has no room for the moves that follow the splits.

use std::collections::BTreeMap;
use std::time::Duration;

use madang_model::Since;
use madang_model::disk_space::{DiskSpace, DiskState};
use madang_model::id::ShardId;
use madang_rules::command::{MetaOp, Outcome};
use madang_rules::meta::{MetaRow, ShardGrowth};
use madang_rules::slots::SlotRange;
use tokio::time::timeout;

use crate::error::ClusterError;
use crate::peers::shard_usage::{self, ShardUsage};
use crate::placement::controller::targets;
use crate::router::ClusterRouter;

/// A node needs so many times the size of its new replicas: RocksDB writes them again before it removes the first copy.
const ROOM_FOR_COPIES: u64 = 2;
/// How long the answer waits until this node has heard of the change, so that it shows what was answered.
const HEARD_WITHIN: Duration = Duration::from_secs(2);

/// Asks META for so many shards. Errors: `Misfit`, for a disk or an upgrade that is not finished.
pub(super) async fn want(router: &ClusterRouter, shards: u16) -> Result<Outcome, ClusterError> {
    let row = router.meta.now();
    // For any other number there are no moves, or there is a better cause.
    if (row.shards + 1..=row.slots().shards_max()).contains(&shards) && row.supports(Since::Splits) {
        let usage = shard_usage::of_all_nodes(&router.peers, &router.groups).await?;
        check_disks(&router.peers.disks().all(), &incoming_bytes(&row, shards, &usage))?;
    }
    let mut meta = router.meta.watch();
    let outcome = router.propose_meta(MetaOp::WantShards { shards }).await?;
    if outcome.is_ok() {
        let _ = timeout(HEARD_WITHIN, meta.wait_for(|row| row.wanted_shards() == shards)).await;
    }
    Ok(outcome)
}

/// By node: the size of the replicas that move there once there are so many shards.
fn incoming_bytes(row: &MetaRow, shards: u16, usage: &BTreeMap<u16, ShardUsage>) -> BTreeMap<u64, u64> {
    let growth = Some(ShardGrowth { first: row.slots().first_shards(), wanted: shards, is_splitting: false });
    let grown = MetaRow { shards, growth, ..row.clone() };
    let (before, after, targets) = (row.slots(), grown.slots(), targets(&grown));
    let width = |slots: SlotRange| u64::from(slots.to - slots.from);
    let mut incoming: BTreeMap<u64, u64> = BTreeMap::new();
    for shard in after.all() {
        let mut lineage = std::iter::successors(Some(shard), |shard: &ShardId| after.parent(*shard));
        let Some(source) = lineage.find(|shard| shard.0 < row.shards) else { continue };
        let whole = usage.get(&source.0).map_or(0, |usage| usage.bytes);
        let bytes = whole.saturating_mul(width(after.range(shard))) / width(before.range(source));
        let holders = row.placed(MetaRow::shard_group(source).0);
        let nodes = targets.get(&MetaRow::shard_group(shard).0).into_iter().flatten();
        for node in nodes.filter(|node| !holders.contains(node)) {
            *incoming.entry(*node).or_default() += bytes;
        }
    }
    incoming
}

fn check_disks(disks: &BTreeMap<u64, DiskSpace>, incoming: &BTreeMap<u64, u64>) -> Result<(), ClusterError> {
    for (node, disk) in disks {
        let needed = incoming.get(node).map_or(0, |bytes| bytes.saturating_mul(ROOM_FOR_COPIES));
        let why = match disk.state {
            DiskState::Full => "is full".to_owned(),
            _ if disk.free_bytes < needed => format!(
                "has {} MiB free, and the replicas that would move there need about {} MiB",
                disk.free_bytes >> 20,
                needed.div_ceil(1 << 20)
            ),
            _ => continue,
        };
        return Err(ClusterError::Misfit(format!("the disk of node {node} {why}: make room there first")));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
