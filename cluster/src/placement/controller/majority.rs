//! The one question before a voter is given up: does every group keep a living majority that has the data? Pure.
//!
//! The planner asks it for each change of voters, which covers nodes that leave and those for which others stand in. It
//! is asked for all groups before a node is renewed, and as a part of what a failure would cost (`failure_cost.rs`).

use std::collections::{BTreeMap, BTreeSet};

use madang_model::GroupId;
use madang_rules::meta::{MetaRow, NodeState};
use madang_rules::replica_id::ReplicaId;

use super::plan::{LeaderReport, wanted_voters};
use crate::peers::ailments::groups_in_words;
use crate::peers::holdings::NodeHoldings;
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

/// The state of all nodes and groups at one moment.
#[derive(Debug, Clone)]
pub(crate) struct ClusterState {
    pub(super) meta: MetaRow,
    /// The nodes that answer and are not gone.
    pub(super) reachable: BTreeSet<u64>,
    /// Those of them whose rows are damaged.
    pub(super) damaged: BTreeSet<u64>,
    /// Those whose disk is full: they count as failed already.
    pub(super) full: BTreeSet<u64>,
    /// What the nodes store. One that has not reported in time is absent.
    pub(super) holdings: BTreeMap<u64, NodeHoldings>,
    /// The groups that have a leader.
    pub(super) reports: BTreeMap<u16, LeaderReport>,
}

impl ClusterState {
    /// From what each node that answered has `told`.
    pub(crate) fn new(
        meta: MetaRow,
        told: &BTreeMap<u64, Vec<GroupStatus>>,
        holdings: BTreeMap<u64, NodeHoldings>,
        full: impl IntoIterator<Item = u64>,
    ) -> Self {
        let living = || told.iter().filter(|(node, _)| meta.is_alive(**node));
        let reachable = living().map(|(node, _)| *node).collect();
        let damaged = living().filter(|(_, all)| all.iter().any(|status| status.damaged));
        let damaged = damaged.map(|(node, _)| *node).collect();
        let statuses = living().flat_map(|(node, all)| all.iter().map(move |status| (*node, status)));
        let leading = statuses.filter(|(_, status)| status.leads);
        let reports = leading.map(|(node, status)| (status.group, report(&meta, node, status))).collect();
        Self { meta, reachable, damaged, full: full.into_iter().collect(), holdings, reports }
    }

    /// The groups that would have no majority without `nodes`. That includes those of which it cannot be told, because
    /// they have no leader or are changing their voters.
    pub(crate) fn groups_needing(&self, nodes: &BTreeSet<u64>) -> Vec<u16> {
        // A damaged node votes, and a full one does where it is needed. That is enough to replace a dead node, after which
        // they can be repaired, but not to give up a living one.
        let spares_living = !nodes.is_disjoint(&self.reachable);
        let is_living = |node: u64| {
            let is_doubted = spares_living && (self.damaged.contains(&node) || self.full.contains(&node));
            self.reachable.contains(&node) && !nodes.contains(&node) && !is_doubted
        };
        let lag_max = self.meta.tunables.promote_lag_entries_max;
        let holds =
            |report: &LeaderReport| !report.joint && has_majority(report, &report.voters, lag_max, is_living);
        (0..=self.meta.shards).filter(|group| !self.reports.get(group).is_some_and(holds)).collect()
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

    /// Whether a node has taken its place: it votes wherever it should, has caught up there and has the files, and
    /// the node that it replaces has lost its vote. Errors: what is still missing.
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
        if !open.is_empty() {
            return Err(format!("this node has yet to take its place in {}", groups_in_words(&open)));
        }
        match self.file_copying(node).map(|copying| copying.missing) {
            None => Ok(()),
            Some(0) => Err("this node has yet to count its uploaded files".to_owned()),
            Some(missing) => Err(format!("this node has yet to copy {missing} uploaded files")),
        }
    }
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
