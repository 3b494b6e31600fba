//! Plans the next step of one group.
//!
//! Invariants: a change of voters adds one or removes one. Before and after it a majority is reachable, and
//! after it a majority is up to date, including the leader.

use std::collections::BTreeSet;

use madang_rules::meta::NodeState;

use super::{LeaderReport, META, PlacementStep, PlanInput};
use crate::placement::controller::majority::has_majority;

/// Whether the group may start to copy itself to another node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum CopySlot {
    Granted,
    Denied,
}

/// One group: its current and its wanted state.
pub(super) struct GroupPlan<'p> {
    sight: &'p PlanInput<'p>,
    report: &'p LeaderReport,
    /// The wanted voters; the first one is the preferred leader.
    target: Vec<u64>,
    /// The nodes that must have it open, according to META.
    placed: Vec<u64>,
}

impl<'p> GroupPlan<'p> {
    /// META's group: every node that is not gone has it open.
    pub(super) fn meta(sight: &'p PlanInput<'p>, report: &'p LeaderReport, target: Vec<u64>) -> Self {
        let placed = sight.meta.alive().map(|(id, _)| id).collect();
        Self { sight, report, target, placed }
    }

    /// A shard's group.
    pub(super) fn shard(sight: &'p PlanInput<'p>, report: &'p LeaderReport, target: Vec<u64>) -> Self {
        let placed = sight.meta.placed(report.group).to_vec();
        Self { sight, report, target, placed }
    }

    /// The order in which groups may start to move: those already moving first, then those with the fewest
    /// live replicas.
    pub(super) fn urgency(&self) -> (bool, usize, u16) {
        let alive = self.report.voters.iter().filter(|node| self.sight.state(**node) != NodeState::Gone);
        (self.opened().is_empty(), alive.count(), self.report.group)
    }

    /// Whether the group is being copied to a node.
    pub(super) fn is_copying(&self) -> bool {
        self.learners().next().is_some()
    }

    /// Whether it would start a copy if allowed.
    pub(super) fn wants_to_copy(&self) -> bool {
        !self.opened().is_empty() || self.beginning().is_some()
    }

    /// The next step, if there is one.
    pub(super) fn next(&self, slot: CopySlot) -> Option<PlacementStep> {
        self.step_down()
            .or_else(|| self.place(slot))
            .or_else(|| self.forget())
            .or_else(|| if self.is_crowded() { self.shrink() } else { self.grow(slot) })
            .or_else(|| self.spread_leaders())
    }

    /// Gives up a copy to a node that does not serve any more.
    pub(super) fn give_up_copy(&self) -> Option<PlacementStep> {
        self.learners().find(|node| !self.sight.serves(*node)).map(|node| self.remove_learner(node))
    }

    /// Transfers leadership away from a node that should not lead. That includes a leader without a vote,
    /// which an interrupted change of voters may leave behind: it keeps leading until then, and cannot answer
    /// reads without asking the other replicas.
    fn step_down(&self) -> Option<PlacementStep> {
        let leader = self.report.leader;
        if self.sight.state(leader) == NodeState::Up && self.report.voters.contains(&leader) {
            return None;
        }
        self.lead(self.best_leader()?)
    }

    /// Updates the placement in META to the current and the next replicas.
    fn place(&self, slot: CopySlot) -> Option<PlacementStep> {
        if self.report.group == META {
            return None;
        }
        let begins = self.beginning().filter(|_| slot == CopySlot::Granted);
        let members = self.report.voters.iter().copied().chain(self.learners()).chain([self.report.leader]);
        let alive = members.filter(|node| self.sight.state(*node) != NodeState::Gone);
        let hold: BTreeSet<u64> = alive.chain(self.opened()).chain(begins).collect();
        let wanted = self.target.iter().copied().filter(|node| hold.contains(node));
        let others = self.placed.iter().chain(&hold).copied().filter(|node| hold.contains(node));
        let mut replicas: Vec<u64> = Vec::new();
        for node in wanted.chain(others) {
            if !replicas.contains(&node) {
                replicas.push(node);
            }
        }
        let changes = !replicas.is_empty() && replicas != self.placed;
        changes.then(|| PlacementStep::Place { group: self.report.group, replicas, was: self.placed.clone() })
    }

    /// Removes a learner that is no longer wanted.
    fn forget(&self) -> Option<PlacementStep> {
        let wanted = if self.report.group == META { &self.placed } else { &self.target };
        let mut others = self.learners().filter(|node| *node != self.report.leader);
        others.find(|node| !wanted.contains(node)).map(|node| self.remove_learner(node))
    }

    /// Removes one voter: gone nodes first, then leaving ones, then unreachable ones. The leader transfers
    /// leadership before it is removed.
    fn shrink(&self) -> Option<PlacementStep> {
        let surplus = self.report.voters.iter().copied().filter(|node| !self.target.contains(node));
        let rank = |node: &u64| {
            let (leads, state) = (*node == self.report.leader, self.sight.state(*node));
            (leads, state != NodeState::Gone, state != NodeState::Leaving, self.sight.reaches(*node), *node)
        };
        let out = surplus.min_by_key(rank)?;
        if out == self.report.leader {
            return self.lead(self.best_leader().filter(|to| self.target.contains(to))?);
        }
        let mut voters = self.report.voters.clone();
        voters.remove(&out);
        self.set_voters(voters)
    }

    /// Promotes a learner that has caught up to a voter, or adds a learner.
    fn grow(&self, slot: CopySlot) -> Option<PlacementStep> {
        let promoted = self
            .learners()
            .find(|node| self.target.contains(node) && self.sight.serves(*node) && self.is_caught_up(*node));
        let promote = promoted.and_then(|node| {
            let mut voters = self.report.voters.clone();
            voters.insert(node);
            self.set_voters(voters)
        });
        promote.or_else(|| {
            let (group, leader) = (self.report.group, self.report.leader);
            let node = self.opened().first().copied().filter(|_| slot == CopySlot::Granted)?;
            Some(PlacementStep::AddLearner { group, leader, node })
        })
    }

    /// Transfers leadership to the first wanted node that can lead, once no replica moves. The leader itself
    /// always counts as caught up, so this terminates.
    fn spread_leaders(&self) -> Option<PlacementStep> {
        let moves = self.is_copying() || self.is_crowded() || self.wants_to_copy();
        if self.report.group == META || moves {
            return None;
        }
        self.lead(self.best_leader().filter(|to| self.target.contains(to))?)
    }

    fn lead(&self, to: u64) -> Option<PlacementStep> {
        let (group, from) = (self.report.group, self.report.leader);
        (to != from).then_some(PlacementStep::TransferLeadership { group, from, to })
    }

    fn remove_learner(&self, node: u64) -> PlacementStep {
        PlacementStep::RemoveLearner { group: self.report.group, leader: self.report.leader, node }
    }

    /// The change of voters, if it is safe.
    fn set_voters(&self, voters: BTreeSet<u64>) -> Option<PlacementStep> {
        debug_assert!(
            voters.symmetric_difference(&self.report.voters).count() <= 1,
            "invariant: voters change one at a time"
        );
        let is_reached = |node: u64| self.sight.reaches(node);
        let reached = self.report.voters.iter().filter(|node| is_reached(**node)).count();
        let safe = reached > self.report.voters.len() / 2
            && has_majority(self.report, &voters, self.sight.lag_max(), is_reached);
        safe.then_some(PlacementStep::SetVoters {
            group: self.report.group,
            leader: self.report.leader,
            voters,
        })
    }

    /// The first voter that can lead, in the ring's order. Those that stay in the region of the leaders come first.
    fn best_leader(&self) -> Option<u64> {
        let in_region = self.target.iter().filter(|node| self.sight.in_lead_region.contains(node));
        let in_order = in_region.chain(&self.target).chain(&self.report.voters).copied();
        in_order.into_iter().find(|node| {
            self.report.voters.contains(node) && self.sight.serves(*node) && self.is_caught_up(*node)
        })
    }

    fn is_caught_up(&self, node: u64) -> bool {
        self.report.is_caught_up(node, self.sight.lag_max())
    }

    /// Whether there are more voters than wanted.
    fn is_crowded(&self) -> bool {
        self.report.voters.len() > self.target.len()
    }

    fn learners(&self) -> impl Iterator<Item = u64> {
        self.report.learners.difference(&self.report.voters).copied()
    }

    /// Nodes on which the group is placed but which do not replicate it yet.
    fn opened(&self) -> Vec<u64> {
        let member = |node| self.report.voters.contains(&node) || self.report.learners.contains(&node);
        let waits = |node: &u64| match self.report.group {
            // Every node replicates META, including joining and leaving ones.
            META => self.sight.reaches(*node),
            _ => self.target.contains(node) && self.sight.serves(*node),
        };
        self.placed.iter().copied().filter(|node| waits(node) && !member(*node)).collect()
    }

    /// The node for the next new replica, if no other copy is in progress.
    fn beginning(&self) -> Option<u64> {
        // A leader without a vote is a learner too. If all voters leave, only a new replica can take over from it.
        let copies = self.learners().any(|node| node != self.report.leader);
        if self.is_crowded() || copies || !self.opened().is_empty() {
            return None;
        }
        let missing = self.target.iter().copied().filter(|node| !self.report.voters.contains(node));
        let fits = |node: u64| !self.sight.without_room.contains(&(self.report.group, node));
        missing.into_iter().find(|node| self.sight.serves(*node) && fits(*node))
    }
}
