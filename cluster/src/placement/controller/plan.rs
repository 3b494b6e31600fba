//! Plans the next safe step of every group towards the placement and leadership that the ring wants.
//!
//! A pure function of META's state and the leaders' reports. It keeps no state between two calls, so the
//! controller may move to another node at any time. A replica moves in this order: it is placed in META (so
//! that the node opens the group), becomes a learner, catches up, becomes a voter; then the surplus voter is
//! removed, a gone one first, and its placement ends. `group.rs` plans one group; this file limits how many
//! groups move at once, and sets their order.
//!
//! Nothing is moved away from an unreachable node, since it may return. Once META marks it as away
//! (`absent_nodes.rs` beside this folder decides that), the ring ignores it, as long as there are enough
//! other nodes.

mod group;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use madang_rules::meta::{MetaRow, NodeState};

use crate::placement::ring;
use crate::placement::ring::ring_node::RingNode;
use group::{CopySlot, GroupPlan};

/// META's own group.
const META: u16 = 0;

/// What a group's leader reports about it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct LeaderReport {
    /// Raft group number.
    pub(crate) group: u16,
    /// The leader's node id.
    pub(crate) leader: u64,
    /// The nodes with a vote.
    pub(crate) voters: BTreeSet<u64>,
    /// The nodes that replicate without a vote.
    pub(crate) learners: BTreeSet<u64>,
    /// Whether a change of voters is in progress (joint consensus).
    pub(crate) joint: bool,
    /// How many entries each replica is behind; absent: unknown.
    pub(crate) behind: BTreeMap<u64, u64>,
}

impl LeaderReport {
    /// Whether a replica is known to lack at most `lag_max` entries.
    pub(super) fn is_caught_up(&self, node: u64, lag_max: u64) -> bool {
        node == self.leader || self.behind.get(&node).is_some_and(|entries| *entries <= lag_max)
    }
}

/// One safe step. Each may be carried out late, twice or not at all: the next round plans from the actual
/// state.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum PlacementStep {
    /// Change the placement of a group in META.
    Place {
        /// The group.
        group: u16,
        /// The nodes that must have it open; the first one is the preferred leader.
        replicas: Vec<u64>,
        /// The current placement in META.
        was: Vec<u64>,
    },
    /// Start to replicate the group to a node.
    AddLearner {
        /// The group.
        group: u16,
        /// The leader, which carries it out.
        leader: u64,
        /// The new learner.
        node: u64,
    },
    /// Change the voters: add one or remove one, never both.
    SetVoters {
        /// The group.
        group: u16,
        /// The leader, which carries it out.
        leader: u64,
        /// The complete new set of voters.
        voters: BTreeSet<u64>,
    },
    /// Complete a change of voters whose leader failed or timed out in the middle.
    Finish {
        /// The group.
        group: u16,
        /// The leader, which carries it out.
        leader: u64,
    },
    /// Stop replicating to a learner.
    RemoveLearner {
        /// The group.
        group: u16,
        /// The leader, which carries it out.
        leader: u64,
        /// The learner.
        node: u64,
    },
    /// Transfer leadership.
    TransferLeadership {
        /// The group.
        group: u16,
        /// The current leader, which carries it out.
        from: u64,
        /// The new leader.
        to: u64,
    },
    /// Mark a node as away after it was unreachable for long: other nodes replace it.
    MarkAway {
        /// The node.
        node: u64,
    },
    /// Mark an away node as up after it has been reachable again for a while.
    MarkUp {
        /// The node.
        node: u64,
    },
    /// Have a node with damaged rows leave, and join again with an empty folder.
    Renew {
        /// The node.
        node: u64,
    },
    /// Remove a leaving node that holds nothing any more.
    Remove {
        /// The node.
        node: u64,
    },
}

/// The state of the cluster that planning is based on.
pub(super) struct PlanInput<'p> {
    meta: &'p MetaRow,
    reachable: &'p BTreeSet<u64>,
    /// Group and node of the replicas that must not be placed yet.
    without_room: &'p BTreeSet<(u16, u64)>,
    /// The nodes that lead before all others.
    in_lead_region: &'p BTreeSet<u64>,
}

impl PlanInput<'_> {
    pub(super) fn state(&self, node: u64) -> NodeState {
        self.meta.state_of(node).unwrap_or(NodeState::Gone)
    }

    pub(super) fn reaches(&self, node: u64) -> bool {
        self.reachable.contains(&node)
    }

    /// Whether the node may receive replicas or leadership.
    pub(super) fn serves(&self, node: u64) -> bool {
        self.state(node) == NodeState::Up && self.reaches(node)
    }

    pub(super) fn lag_max(&self) -> u64 {
        self.meta.tunables.promote_lag_entries_max
    }
}

/// The wanted nodes of each group according to the ring; the first one is the preferred leader.
pub(crate) fn targets(meta: &MetaRow) -> BTreeMap<u16, Vec<u64>> {
    let counted = counted(meta);
    let mut targets =
        ring::targets(meta.shards, meta.replication, &ring_nodes(meta, |id, _| counted.contains(&id)));
    super::splits::hold_moves(meta, &mut targets);
    targets
}

/// The same with META, for which it depends on who votes there now. Without its leader's report, all nodes.
pub(super) fn wanted_voters(
    meta: &MetaRow,
    reachable: &BTreeSet<u64>,
    report: Option<&LeaderReport>,
) -> BTreeMap<u16, Vec<u64>> {
    let of_meta = match report {
        Some(report) => {
            let (without_room, in_lead_region) = (&BTreeSet::new(), &BTreeSet::new());
            meta_target(meta, &PlanInput { meta, reachable, without_room, in_lead_region }, report)
        }
        None => meta.alive().map(|(id, _)| id).collect(),
    };
    targets(meta).into_iter().chain([(META, of_meta)]).collect()
}

/// The nodes that the ring uses: all that stay, and as many away nodes as are missing to hold every replica,
/// the most recent ones first. In a small cluster, ignoring an away node would only lose a vote.
fn counted(meta: &MetaRow) -> BTreeSet<u64> {
    let of_states = |states: &[NodeState]| -> Vec<(u64, u64)> {
        let nodes = meta.alive().filter(|(_, row)| states.contains(&row.state));
        nodes.map(|(id, row)| (row.since_ms, id)).collect()
    };
    let stay = of_states(&[NodeState::Up, NodeState::Draining]);
    let mut away = of_states(&[NodeState::Away]);
    away.sort_unstable();
    let missing = usize::from(meta.replication).saturating_sub(stay.len());
    stay.into_iter().chain(away.into_iter().rev().take(missing)).map(|(_, id)| id).collect()
}

/// Plans the next steps. `reachable` are the nodes that answer, including this one. `reports` are those of
/// the known leaders; a group without a report gets no step. A group in joint consensus has to complete that
/// change first. The order is: META, groups that already move, groups with missing replicas. No replica
/// is placed whose group and node are in `without_room`. Voters in `in_lead_region` lead before all others.
pub(crate) fn plan(
    meta: &MetaRow,
    reachable: &BTreeSet<u64>,
    reports: &BTreeMap<u16, LeaderReport>,
    without_room: &BTreeSet<(u16, u64)>,
    in_lead_region: &BTreeSet<u64>,
) -> Vec<PlacementStep> {
    let sight = PlanInput { meta, reachable, without_room, in_lead_region };
    let led = |group: u16| reports.get(&group).filter(|report| reachable.contains(&report.leader));
    let usable = |group: u16| led(group).filter(|report| !report.joint);
    let halfway = reports.keys().filter_map(|group| led(*group)).filter(|report| report.joint);
    let finish = |report: &LeaderReport| PlacementStep::Finish { group: report.group, leader: report.leader };
    let mut steps: Vec<PlacementStep> = halfway.map(finish).collect();
    if let Some(report) = usable(META) {
        steps.extend(
            GroupPlan::meta(&sight, report, meta_target(meta, &sight, report)).next(CopySlot::Granted),
        );
    }
    let mut targets = targets(meta);
    let groups = meta.groups().filter(|number| !meta.is_being_split(*number)).filter_map(|number| {
        let target = targets.remove(&number).unwrap_or_default();
        usable(number).map(|report| GroupPlan::shard(&sight, report, target))
    });
    steps.extend(shards(groups.collect(), usize::from(meta.tunables.moves_at_once), reports));
    steps.extend(
        meta.alive()
            .filter(|(id, _)| has_left(&sight, *id, reports))
            .map(|(node, _)| PlacementStep::Remove { node }),
    );
    steps
}

/// The next step of each shard's group, with at most `moves_max` groups being copied at once.
fn shards(
    mut groups: Vec<GroupPlan<'_>>,
    moves_max: usize,
    reports: &BTreeMap<u16, LeaderReport>,
) -> Vec<PlacementStep> {
    // A group in joint consensus gets no step here, but its copies count.
    let changing = reports.values().filter(|report| report.group != META && report.joint);
    let mut moving = changing.filter(|report| !report.learners.is_empty()).count();
    moving += groups.iter().filter(|group| group.is_copying()).count();
    groups.sort_by_key(GroupPlan::urgency);
    let (mut steps, mut denied, mut stalled) = (Vec::new(), false, Vec::new());
    for group in groups {
        let begins = !group.is_copying() && group.wants_to_copy();
        let slot = if begins && moving >= moves_max { CopySlot::Denied } else { CopySlot::Granted };
        moving += usize::from(begins && slot == CopySlot::Granted);
        denied |= slot == CopySlot::Denied;
        match group.next(slot) {
            Some(step) => steps.push(step),
            None => stalled.extend(group.give_up_copy()),
        }
    }
    // Copies to unreachable nodes are given up only if another group waits for their slot.
    if denied && moves_max > 0 {
        steps.append(&mut stalled);
    }
    steps
}

/// The wanted voters of META: nodes that serve, and current voters that are only away or draining.
fn meta_target(meta: &MetaRow, sight: &PlanInput<'_>, report: &LeaderReport) -> Vec<u64> {
    let counted = counted(meta);
    let may_vote = |id, state| match state {
        NodeState::Up => sight.reaches(id) || report.voters.contains(&id),
        NodeState::Draining => report.voters.contains(&id),
        NodeState::Away => counted.contains(&id) && report.voters.contains(&id),
        NodeState::Joining | NodeState::Leaving | NodeState::Gone => false,
    };
    ring::meta_voters(&ring_nodes(meta, may_vote), &report.voters)
}

fn ring_nodes(meta: &MetaRow, which: impl Fn(u64, NodeState) -> bool) -> Vec<RingNode> {
    let nodes = meta.alive().filter(|(id, row)| which(*id, row.state));
    nodes.map(|(id, row)| RingNode { id, weight: row.weight, zone: row.zone.clone() }).collect()
}

/// Whether a leaving node holds nothing any more: it is not placed, not a member and not a leader of any
/// group, and has no vote in META.
fn has_left(sight: &PlanInput<'_>, node: u64, reports: &BTreeMap<u16, LeaderReport>) -> bool {
    let counts = |report: &LeaderReport| {
        report.leader == node
            || report.voters.contains(&node)
            || (report.group != META && report.learners.contains(&node))
    };
    sight.state(node) == NodeState::Leaving
        && reports.contains_key(&META)
        && !reports.values().any(counts)
        && !sight.meta.replicas.values().any(|placed| placed.contains(&node))
}
