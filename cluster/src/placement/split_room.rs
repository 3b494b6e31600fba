//! Checks whether the disks have room for the moves that follow splits. Pure.

use std::collections::BTreeMap;

use madang_model::disk_space::{DiskSpace, DiskState};
use madang_model::id::ShardId;
use madang_rules::meta::{MetaRow, ShardGrowth};
use madang_rules::slots::SlotRange;

use super::controller::targets;
use crate::error::ClusterError;

/// A node needs so many times the size of its new replicas: RocksDB writes them again before it removes the first copy.
const ROOM_FOR_COPIES: u64 = 2;

/// Whether there is room for so many shards. `sizes` are the bytes of the present ones, by shard. Errors: `Misfit`, which
/// names the disk.
pub(crate) fn check(
    row: &MetaRow,
    shards: u16,
    sizes: &BTreeMap<u16, u64>,
    disks: &BTreeMap<u64, DiskSpace>,
) -> Result<(), ClusterError> {
    check_disks(disks, &incoming_bytes(row, shards, sizes))
}

/// By node: the size of the replicas that move there once there are so many shards.
fn incoming_bytes(row: &MetaRow, shards: u16, sizes: &BTreeMap<u16, u64>) -> BTreeMap<u64, u64> {
    let growth = Some(ShardGrowth { first: row.slots().first_shards(), wanted: shards, is_splitting: false });
    let grown = MetaRow { shards, growth, ..row.clone() };
    let (before, after, targets) = (row.slots(), grown.slots(), targets(&grown));
    let width = |slots: SlotRange| u64::from(slots.to - slots.from);
    let mut incoming: BTreeMap<u64, u64> = BTreeMap::new();
    for shard in after.all() {
        let mut lineage = std::iter::successors(Some(shard), |shard: &ShardId| after.parent(*shard));
        let Some(source) = lineage.find(|shard| shard.0 < row.shards) else { continue };
        let whole = sizes.get(&source.0).copied().unwrap_or(0);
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
