//! Decides which of the replicas that the ring wants fit on their disks. Pure.
//!
//! A replica counts against its disk from the moment that META places it, with all that has not arrived yet. So the
//! nodes' reports may be some seconds old.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use madang_rules::meta::MetaRow;

use super::majority::ClusterState;
use super::plan::targets;

/// No replica fits on a disk without room, even if its rows are still in memory and have no size.
const ROW_BYTES_MIN: u64 = 64 << 10;

/// The wanted replicas that must wait.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct RoomShortage {
    /// Group and node: it does not fit there, or its size or the node's room is not known yet.
    pub(crate) waiting: BTreeSet<(u16, u64)>,
    /// By node: how much more room it needs for all that the ring wants there.
    pub(crate) lacking_bytes: BTreeMap<u64, u64>,
}

/// What a replica of a shard takes on a disk.
#[derive(Debug, Clone, Copy, Default)]
struct ReplicaSize {
    row_bytes: u64,
    /// `None`: no node has counted them yet.
    file_bytes: Option<u64>,
}

/// What is to be added to one disk.
#[derive(Debug, Clone, Copy, Default)]
struct DiskDemand {
    row_bytes: u64,
    file_bytes: u64,
    /// RocksDB writes the rows of a new replica again before it removes their first copy.
    rewritten_bytes: u64,
}

impl DiskDemand {
    fn with(self, row_bytes: u64, file_bytes: u64) -> Self {
        Self {
            row_bytes: self.row_bytes.saturating_add(row_bytes),
            file_bytes: self.file_bytes.saturating_add(file_bytes),
            rewritten_bytes: self.rewritten_bytes.max(row_bytes),
        }
    }

    /// `unneeded_bytes` of files are on the disk: either these very files, or others that will be removed.
    fn bytes(self, unneeded_bytes: u64) -> u64 {
        let rows = self.row_bytes.saturating_add(self.rewritten_bytes);
        rows.saturating_add(self.file_bytes.saturating_sub(unneeded_bytes))
    }
}

impl ClusterState {
    /// What does not fit of the placement that the ring wants now.
    pub(crate) fn shortage(&self) -> RoomShortage {
        self.shortage_with(&self.meta)
    }

    /// The same if the nodes were as in `meta`. Groups with the fewest living replicas get room first.
    pub(super) fn shortage_with(&self, meta: &MetaRow) -> RoomShortage {
        let sizes: BTreeMap<u16, ReplicaSize> =
            meta.groups().map(|group| (group, self.size(group))).collect();
        let mut shortage = RoomShortage::default();
        if self.fits_anywhere(&sizes) {
            return shortage;
        }
        let mut wanted: Vec<(u16, Vec<u64>)> = targets(meta).into_iter().collect();
        let dead =
            |group: u16| meta.placed(group).iter().filter(|node| !self.reachable.contains(node)).count();
        wanted.sort_by_key(|(group, target)| {
            Reverse(dead(*group) + target.len().saturating_sub(meta.placed(*group).len()))
        });
        for &node in &self.reachable {
            let is_new = |(group, target): &&(u16, Vec<u64>)| {
                target.contains(&node) && !meta.placed(*group).contains(&node)
            };
            let incoming = wanted.iter().filter(is_new).map(|(group, _)| *group);
            let Some(holdings) = self.holdings.get(&node) else {
                shortage.waiting.extend(incoming.map(|group| (group, node)));
                continue;
            };
            let Some(room_bytes) = holdings.room_bytes else { continue };
            let unneeded_bytes = holdings.file_count().map_or(0, |count| count.unneeded_bytes);
            let mut admitted = self.on_its_way(node, &sizes);
            let mut all = admitted;
            for group in incoming {
                let ReplicaSize { row_bytes, file_bytes } = sizes.get(&group).copied().unwrap_or_default();
                let next = admitted.with(row_bytes, file_bytes.unwrap_or(0));
                all = all.with(row_bytes, file_bytes.unwrap_or(0));
                if let Some(lacking) =
                    all.bytes(unneeded_bytes).checked_sub(room_bytes).filter(|bytes| *bytes > 0)
                {
                    shortage.lacking_bytes.insert(node, lacking);
                }
                if file_bytes.is_some() && next.bytes(unneeded_bytes) <= room_bytes {
                    admitted = next;
                } else {
                    shortage.waiting.insert((group, node));
                }
            }
        }
        shortage
    }

    /// Whether each node has room for all shards. Then the ring need not be computed.
    fn fits_anywhere(&self, sizes: &BTreeMap<u16, ReplicaSize>) -> bool {
        let add = |all: DiskDemand, size: &ReplicaSize| Some(all.with(size.row_bytes, size.file_bytes?));
        let all = sizes.values().try_fold(DiskDemand::default(), add);
        let fits = |room_bytes: u64| all.is_some_and(|all| all.bytes(0) <= room_bytes);
        let holdings = self.reachable.iter().map(|node| self.holdings.get(node));
        holdings
            .into_iter()
            .all(|holdings| holdings.is_some_and(|holdings| holdings.room_bytes.is_none_or(fits)))
    }

    /// The largest size that a holder of the group reports.
    fn size(&self, group: u16) -> ReplicaSize {
        let holders = || self.meta.placed(group).iter().filter_map(|node| self.holdings.get(node));
        let row_bytes = holders().filter_map(|holdings| holdings.row_bytes.get(&group).copied()).max();
        let file_bytes = holders().filter_map(|holdings| match holdings.file_count() {
            Some(count) => count.shards.get(&group).map(|files| files.bytes),
            None => Some(0),
        });
        ReplicaSize { row_bytes: row_bytes.unwrap_or(0).max(ROW_BYTES_MIN), file_bytes: file_bytes.max() }
    }

    /// What is placed on a node and had not arrived when it reported.
    fn on_its_way(&self, node: u64, sizes: &BTreeMap<u16, ReplicaSize>) -> DiskDemand {
        let Some(holdings) = self.holdings.get(&node) else { return DiskDemand::default() };
        let placed = sizes.iter().filter(|(group, _)| self.meta.placed(**group).contains(&node));
        placed.fold(DiskDemand::default(), |demand, (group, size)| {
            let row_bytes = if holdings.row_bytes.contains_key(group) { 0 } else { size.row_bytes };
            let counted = holdings.file_count().and_then(|count| count.shards.get(group));
            demand.with(row_bytes, counted.map_or(size.file_bytes.unwrap_or(0), |files| files.missing_bytes))
        })
    }
}
