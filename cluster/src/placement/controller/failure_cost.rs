//! What the failure of some nodes would cost: majorities, uploaded files, and room on the disks that would take over. Pure.
//!
//! `madang status`, the metrics and the guard of `madang remove` ask [`ClusterState::cost_of_losing`]. `/readyz?replicas` and
//! placement use its parts: `majority.rs` for votes, [`ClusterState::files_to_copy`] for files, `room.rs` for disks.

use std::collections::{BTreeMap, BTreeSet};

use madang_rules::meta::NodeState;

use super::majority::ClusterState;
use crate::peers::health::{FileCopying, StorageHealth};
use crate::peers::holdings::NodeFiles;

/// What would be lost with some nodes. Nodes that are dead already cost only their votes: nothing more can be saved by
/// waiting for them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct FailureCost {
    /// The groups that would have no majority.
    pub(crate) majorities: Vec<u16>,
    /// The groups of which no other node is known to have all files.
    pub(crate) files: Vec<u16>,
    /// The files on these nodes that wait to be moved into the S3-compatible store.
    pub(crate) waiting_for_store: u64,
    /// By node that would take replicas over: how much more room it would need.
    pub(crate) lacking_bytes: BTreeMap<u64, u64>,
}

/// Which failures the cluster does not survive unharmed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct SpareNodes {
    /// The running nodes whose failure would stop a group or lose files.
    pub(crate) needed_nodes: Vec<u64>,
    /// The same for zones; `None`: the nodes are not in several zones.
    pub(crate) needed_zones: Option<Vec<String>>,
    /// The running nodes whose replicas would not fit on the others.
    pub(crate) irreplaceable_nodes: Vec<u64>,
    /// By node: the most room that it would lack after one of these has failed.
    pub(crate) lacking_bytes: BTreeMap<u64, u64>,
}

impl FailureCost {
    fn is_outage(&self) -> bool {
        !self.majorities.is_empty() || !self.files.is_empty()
    }
}

impl ClusterState {
    pub(crate) fn cost_of_losing(&self, nodes: &BTreeSet<u64>) -> FailureCost {
        let majorities = self.groups_needing(nodes);
        if nodes.is_disjoint(&self.reachable) {
            return FailureCost { majorities, ..FailureCost::default() };
        }
        let is_kept = |group: u16| {
            let mut others = self.meta.placed(group).iter().filter(|node| !nodes.contains(node));
            others.any(|node| self.files_to_copy(*node, group) == Some(0))
        };
        let waiting =
            nodes.iter().map(|node| match self.holdings.get(node).map(|holdings| &holdings.files) {
                Some(NodeFiles::InStore { waiting }) => *waiting,
                _ => 0,
            });
        let mut after = self.meta.clone();
        after
            .nodes
            .iter_mut()
            .filter(|(node, _)| nodes.contains(node))
            .for_each(|(_, row)| row.state = NodeState::Away);
        let mut lacking_bytes = self.shortage_with(&after).lacking_bytes;
        lacking_bytes.retain(|node, _| !nodes.contains(node));
        FailureCost {
            majorities,
            files: self.meta.groups().filter(|group| !is_kept(*group)).collect(),
            waiting_for_store: waiting.sum(),
            lacking_bytes,
        }
    }

    /// The cost of each node and each zone. With full disks in a large cluster this computes for long.
    pub(crate) fn spare(&self) -> SpareNodes {
        let mut spare = SpareNodes::default();
        for &node in &self.reachable {
            let cost = self.cost_of_losing(&[node].into());
            spare.needed_nodes.extend(cost.is_outage().then_some(node));
            spare.irreplaceable_nodes.extend((!cost.lacking_bytes.is_empty()).then_some(node));
            for (other, bytes) in cost.lacking_bytes {
                let most = spare.lacking_bytes.entry(other).or_default();
                *most = bytes.max(*most);
            }
        }
        let mut zones: BTreeMap<&str, BTreeSet<u64>> = BTreeMap::new();
        for (node, row) in self.meta.alive() {
            zones.entry(&row.zone).or_default().insert(node);
        }
        let needed = zones.iter().filter(|(_, nodes)| self.cost_of_losing(nodes).is_outage());
        spare.needed_zones = (zones.len() > 1).then(|| needed.map(|(zone, _)| (*zone).to_owned()).collect());
        spare
    }

    /// How many files of a group a node lacks, without those that no running node has. `None`: it does not run, or has not
    /// counted them since the group last got a new replica.
    pub(super) fn files_to_copy(&self, node: u64, group: u16) -> Option<u64> {
        let holdings = self.holdings.get(&node).filter(|_| self.reachable.contains(&node))?;
        let Some(count) = holdings.file_count() else { return Some(0) };
        let placed_by = self.meta.placed_by.get(&group).and_then(|nodes| nodes.values().copied().max());
        let since = placed_by.unwrap_or(0).min(self.meta.version);
        let files = count.shards.get(&group).filter(|files| files.version >= since)?;
        let may_be_found = files.unfound > 0 && !self.reachable.is_subset(&count.searched);
        Some(files.missing + if may_be_found { files.unfound } else { 0 })
    }

    /// How far a node is with the files of its shards; `None`: it has them all.
    pub(super) fn file_copying(&self, node: u64) -> Option<FileCopying> {
        let held = self.meta.groups().filter(|group| self.meta.placed(*group).contains(&node));
        let counts: Vec<Option<u64>> = held.map(|group| self.files_to_copy(node, group)).collect();
        let count = self.holdings.get(&node).and_then(|holdings| holdings.file_count());
        let copying = FileCopying {
            missing: counts.iter().flatten().sum(),
            is_out_of_room: count.is_some_and(|count| count.is_out_of_room),
        };
        (copying.missing > 0 || counts.contains(&None)).then_some(copying)
    }

    /// What operators must know about files and room.
    pub(crate) fn storage_health(&self, spare: &SpareNodes) -> StorageHealth {
        let unfound = |group: u16| {
            let counts =
                self.meta.placed(group).iter().filter_map(|node| self.holdings.get(node)?.file_count());
            let searched = counts.filter(|count| self.reachable.is_subset(&count.searched));
            searched.filter_map(|count| Some(count.shards.get(&group)?.unfound)).max().unwrap_or(0)
        };
        let shortage = self.shortage();
        let too_large = shortage.waiting.iter().filter(|(_, node)| shortage.lacking_bytes.contains_key(node));
        StorageHealth {
            copying: self
                .reachable
                .iter()
                .filter_map(|node| Some((*node, self.file_copying(*node)?)))
                .collect(),
            unfound_files: self.meta.groups().map(unfound).sum(),
            groups_without_room: too_large.map(|(group, _)| *group).collect(),
            lacking_bytes: shortage.lacking_bytes,
            irreplaceable_nodes: spare.irreplaceable_nodes.clone(),
            lacking_after_failure_bytes: spare.lacking_bytes.clone(),
        }
    }
}
