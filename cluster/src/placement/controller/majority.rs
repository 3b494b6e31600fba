//! The one question before a voter is given up: does every group keep a living majority that has the data? Pure.
//!
//! The planner asks it for each change of voters, which covers nodes that leave and those for which others stand in. It
//! is asked for all groups before a node is removed, replaced at its address or renewed, and for `madang status`.

use std::collections::{BTreeMap, BTreeSet};

use madang_model::GroupId;
use madang_rules::meta::{MetaRow, NodeState};
use madang_rules::replica_id::ReplicaId;

use super::plan::{LeaderReport, wanted_voters};
use crate::peers::message::GroupStatus;

/// Whether more than half of `voters` are living and lack at most `lag_max` entries of the group.
pub(super) fn has_majority(
    report: &LeaderReport,
    voters: &BTreeSet<u64>,
    lag_max: u64,
    is_living: impl Fn(u64) -> bool,
) -> bool {
    let counted = voters.iter().filter(|node| is_living(**node) && report.is_caught_up(**node, lag_max));
    counted.count() > voters.len() / 2
}

/// How all nodes and groups stand at one moment.
#[derive(Debug, Clone)]
pub(crate) struct Standing {
    pub(super) meta: MetaRow,
    /// The nodes that answer and are not gone.
    pub(super) reachable: BTreeSet<u64>,
    /// Those of them whose rows are damaged.
    pub(super) damaged: BTreeSet<u64>,
    /// The groups that have a leader.
    pub(super) reports: BTreeMap<u16, LeaderReport>,
}

impl Standing {
    /// From what each node that answered has `told`.
    pub(crate) fn new(meta: MetaRow, told: &BTreeMap<u64, Vec<GroupStatus>>) -> Self {
        let living = || told.iter().filter(|(node, _)| meta.is_alive(**node));
        let reachable = living().map(|(node, _)| *node).collect();
        let damaged = living().filter(|(_, all)| all.iter().any(|status| status.damaged));
        let damaged = damaged.map(|(node, _)| *node).collect();
        let statuses = living().flat_map(|(node, all)| all.iter().map(move |status| (*node, status)));
        let leading = statuses.filter(|(_, status)| status.leads);
        let reports = leading.map(|(node, status)| (status.group, report(&meta, node, status))).collect();
        Self { meta, reachable, damaged, reports }
    }

    /// The groups that would have no majority without `nodes`. That includes those of which it cannot be told, because
    /// they have no leader or are changing their voters.
    pub(crate) fn groups_needing(&self, nodes: &BTreeSet<u64>) -> Vec<u16> {
        // A damaged node votes. That is enough to replace a dead node, after which it can be renewed, but not to give
        // up a living one.
        let spares_living = !nodes.is_disjoint(&self.reachable);
        let is_living = |node: u64| {
            let is_doubted = spares_living && self.damaged.contains(&node);
            self.reachable.contains(&node) && !nodes.contains(&node) && !is_doubted
        };
        let lag_max = self.meta.tunables.promote_lag_entries_max;
        let holds =
            |report: &LeaderReport| !report.joint && has_majority(report, &report.voters, lag_max, is_living);
        (0..=self.meta.shards).filter(|group| !self.reports.get(group).is_some_and(holds)).collect()
    }

    /// The nodes that answer and whose failure would stop a group.
    pub(crate) fn needed_nodes(&self) -> Vec<u64> {
        let nodes = self.reachable.iter().copied();
        nodes.filter(|node| !self.groups_needing(&[*node].into()).is_empty()).collect()
    }

    /// The zones whose failure would stop a group; `None`: the nodes are not in several zones.
    pub(crate) fn needed_zones(&self) -> Option<Vec<String>> {
        let mut zones: BTreeMap<&str, BTreeSet<u64>> = BTreeMap::new();
        for (node, row) in self.meta.alive() {
            zones.entry(&row.zone).or_default().insert(node);
        }
        let needed = zones.iter().filter(|(_, nodes)| !self.groups_needing(nodes).is_empty());
        (zones.len() > 1).then(|| needed.map(|(zone, _)| (*zone).to_owned()).collect())
    }

    /// How many replicas of shards are missing: dead, far behind, or not there yet. One node alone misses none.
    pub(crate) fn missing_replicas(&self) -> usize {
        let wanted = if self.meta.alive().count() > 1 { usize::from(self.meta.replication) } else { 1 };
        let lag_max = self.meta.tunables.promote_lag_entries_max;
        let there = |report: &LeaderReport| {
            let voters = report.voters.intersection(&self.reachable);
            voters.filter(|node| report.is_caught_up(**node, lag_max)).count()
        };
        self.meta.groups().map(|group| wanted.saturating_sub(self.reports.get(&group).map_or(0, there))).sum()
    }

    /// Whether a node has taken its place: it votes wherever it should, has caught up there, and the node that it
    /// replaces has lost its vote. Errors: what is still missing.
    pub(crate) fn check_in_place(&self, node: u64) -> Result<(), String> {
        if let Some(state @ (NodeState::Joining | NodeState::Away)) = self.meta.state_of(node) {
            return Err(format!("this node is {state}"));
        }
        let lag_max = self.meta.tunables.promote_lag_entries_max;
        let is_done = |report: &LeaderReport, wanted: &[u64]| {
            let votes = report.voters.contains(&node) && report.is_caught_up(node, lag_max);
            // One that is gone and still waits for its successor is that successor's matter.
            let is_crowded = report.voters.len() > wanted.len();
            votes
                && !report.joint
                && !(is_crowded && report.voters.iter().any(|voter| !self.meta.is_alive(*voter)))
        };
        let wanted = wanted_voters(&self.meta, &self.reachable, self.reports.get(&0));
        let is_open = |(group, wanted): &(u16, Vec<u64>)| {
            wanted.contains(&node) && !self.reports.get(group).is_some_and(|report| is_done(report, wanted))
        };
        let open: Vec<u16> = wanted.into_iter().filter(is_open).map(|(group, _)| group).collect();
        if open.is_empty() {
            return Ok(());
        }
        Err(format!("this node has yet to take its place in {}", groups_in_words(&open)))
    }
}

/// Names groups in a sentence: "META and shards 0, 3". Of many only the first are named.
pub(crate) fn groups_in_words(groups: &[u16]) -> String {
    const NAMED_MAX: usize = 16;
    let shards: Vec<u16> = groups.iter().filter_map(|group| group.checked_sub(1)).collect();
    let named: Vec<String> = shards.iter().take(NAMED_MAX).map(u16::to_string).collect();
    let shards = match shards.len() {
        0 => None,
        1 => Some(format!("shard {}", named.join(""))),
        2..=NAMED_MAX => Some(format!("shards {}", named.join(", "))),
        all => Some(format!("shards {} and {} more", named.join(", "), all - NAMED_MAX)),
    };
    let meta = groups.contains(&0).then(|| "META".to_owned());
    meta.into_iter().chain(shards).collect::<Vec<_>>().join(" and ")
}

/// A leader's report, with node ids in place of replica ids. A replica id that META does not know, because the node has
/// a newer replica by now, is kept as a raw number: no node has that id, so it counts as gone.
fn report(meta: &MetaRow, leader: u64, status: &GroupStatus) -> LeaderReport {
    let GroupStatus { group, voters, learners, joint, behind, .. } = status;
    let known = |replica: &ReplicaId| {
        let current = meta.replica(GroupId(*group), replica.node()) == Some(*replica);
        if current { replica.node() } else { replica.raw() }
    };
    let [voters, learners] = [voters, learners].map(|all| all.iter().map(known).collect());
    let behind = behind.iter().map(|(replica, entries)| (known(replica), *entries)).collect();
    LeaderReport { group: *group, leader, voters, learners, joint: *joint, behind }
}
