//! A model of a cluster for the planner, without clock or network: META is the real state machine, raft
//! groups are sets. Every step is checked before it is carried out.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use madang_model::row::table;
use madang_rules::command::{Command, MetaOp, NewNode, Op, Outcome, Reply};
use madang_rules::meta::{META_KEY, MetaRow, NodeState, apply};
use madang_rules::rows::{MemoryBase, RowSet};

use super::super::{LeaderReport, META, PlacementStep, plan, targets};
use crate::peers::holdings::NodeHoldings;
use crate::placement::controller::absent_nodes::Absences;
use crate::placement::controller::give_up::{given_up, objection};
use crate::placement::controller::majority::ClusterState;

/// How many entries a new copy is behind, and how many it receives in a round.
const FRESH_LACKS: u64 = 1_000;
const ARRIVES: u64 = 400;
/// The size of the rows of each shard.
pub(super) const SHARD_BYTES: u64 = 100 << 20;
/// The duration of a round.
pub(super) const ROUND_MS: u64 = 1_000;

/// What happens to a voter that loses its vote.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Demoted {
    Dropped,
    Learner,
}

/// A change of voters takes two entries. Whether the second one follows, or the leader always fails before
/// it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SecondHalf {
    Follows,
    Lost,
}

#[derive(Debug, Clone)]
pub(super) struct Raft {
    pub(super) leader: Option<u64>,
    pub(super) voters: BTreeSet<u64>,
    pub(super) learners: BTreeSet<u64>,
    behind: BTreeMap<u64, u64>,
    /// The previous voters during joint consensus: their majority is needed as well.
    before: Option<BTreeSet<u64>>,
}

impl Raft {
    /// All nodes with a vote.
    fn all_voters(&self) -> BTreeSet<u64> {
        self.voters.iter().chain(self.before.iter().flatten()).copied().collect()
    }

    /// Whether `some` contains a majority; during joint consensus one of each set.
    fn agrees(&self, some: &BTreeSet<u64>) -> bool {
        let mut sets = self.before.iter().chain([&self.voters]);
        sets.all(|voters| majority(voters, voters.intersection(some).count()))
    }

    fn finish(&mut self, demoted: Demoted) {
        for node in self.before.take().unwrap_or_default().difference(&self.voters) {
            match demoted {
                Demoted::Learner => drop(self.learners.insert(*node)),
                Demoted::Dropped => drop(self.behind.remove(node)),
            }
        }
        // A leader without a vote keeps leading until it transfers leadership.
    }
}

#[derive(Debug)]
pub(super) struct World {
    base: MemoryBase,
    demoted: Demoted,
    pub(super) second_half: SecondHalf,
    now: Instant,
    pub(super) absences: Absences,
    pub(super) reachable: BTreeSet<u64>,
    pub(super) groups: BTreeMap<u16, Raft>,
    /// How much replicas may take on the disks of some nodes. The others have no limit.
    pub(super) disk_bytes: BTreeMap<u64, u64>,
    pub(super) regions: BTreeMap<u64, String>,
}

impl World {
    pub(super) fn formed(shards: u16, demoted: Demoted) -> Self {
        let raft = Raft {
            leader: Some(1),
            voters: [1].into(),
            learners: BTreeSet::new(),
            behind: [(1, 0)].into(),
            before: None,
        };
        let groups = (0..=shards).map(|group| (group, raft.clone())).collect();
        let (base, absences) = (MemoryBase::default(), Absences::default());
        let (second_half, now, reachable) = (SecondHalf::Follows, Instant::now(), [1].into());
        let mut world = Self {
            base,
            demoted,
            second_half,
            now,
            absences,
            reachable,
            groups,
            disk_bytes: BTreeMap::new(),
            regions: BTreeMap::new(),
        };
        world.run(MetaOp::Form { cluster_id: [1; 16], shards, replication: 3, node: new_node(1, 100) });
        world
    }

    pub(super) fn meta(&self) -> MetaRow {
        RowSet::new(&self.base).load(table::shard_rows(), META_KEY).unwrap().unwrap()
    }

    pub(super) fn ask(&mut self, op: MetaOp) -> Outcome {
        let mut rows = RowSet::new(&self.base);
        let outcome = apply(&mut rows, &Command::by_node(1, Op::Meta(op))).unwrap();
        let writes = rows.into_writes();
        self.base.write(writes);
        outcome
    }

    pub(super) fn run(&mut self, op: MetaOp) {
        let asked = format!("{op:?}");
        let outcome = self.ask(op);
        assert!(outcome.is_ok(), "{asked}: {outcome:?}");
    }

    /// Adds a node that is up and reachable.
    pub(super) fn join(&mut self) {
        let next = self.meta().next_node;
        let joined = self.ask(MetaOp::Join { node: new_node(next, 100) });
        assert_eq!(joined, Ok(Reply::Joined { node: next }));
        self.run(MetaOp::NodeStarted { node: next, now: new_node(next, 100) });
        self.reachable.insert(next);
    }

    /// What a node gathers now: only leaders that can be reached report.
    pub(super) fn cluster_state(&self) -> ClusterState {
        let mut reports = self.reports();
        reports.retain(|_, report| self.reachable.contains(&report.leader));
        let holdings = self.reachable.iter().map(|&node| {
            let held =
                self.groups.iter().filter(|(group, raft)| **group != META && raft.voters.contains(&node));
            let row_bytes: BTreeMap<u16, u64> = held.map(|(group, _)| (*group, SHARD_BYTES)).collect();
            let room_bytes =
                self.disk_bytes.get(&node).map(|bytes| bytes.saturating_sub(row_bytes.values().sum()));
            (node, NodeHoldings { room_bytes, row_bytes, ..NodeHoldings::default() })
        });
        let nobody = ClusterState::new(self.meta(), &BTreeMap::new(), holdings.collect(), Vec::new());
        ClusterState { reachable: self.reachable.clone(), reports, ..nobody }
    }

    /// An operator removes a node, dead or alive. Answers whether it is done.
    pub(super) fn remove(&mut self, node: u64) -> bool {
        self.give_up(MetaOp::Remove { node })
    }

    /// A node's disk is swapped, and it starts again at its address. Answers whether it is taken in.
    pub(super) fn replace(&mut self, node: u64) -> bool {
        let meta = self.meta();
        let Some(old) = meta.nodes.get(&node).filter(|_| meta.is_alive(node)) else { return false };
        let new = NewNode { peer: old.peer.clone(), ..new_node(meta.next_node, 100) };
        self.reachable.remove(&node);
        let is_taken_in = self.give_up(MetaOp::Join { node: new.clone() });
        if is_taken_in {
            self.run(MetaOp::NodeStarted { node: meta.next_node, now: new });
            self.reachable.insert(meta.next_node);
        }
        is_taken_in
    }

    fn give_up(&mut self, op: MetaOp) -> bool {
        let Some(node) = given_up(&self.meta(), &op) else { return false };
        let is_done = objection(&self.cluster_state(), node, &op).is_none() && self.ask(op).is_ok();
        if is_done {
            self.reachable.remove(&node);
        }
        is_done
    }

    /// The groups of whose voters no majority is alive.
    pub(super) fn without_majority(&self) -> BTreeSet<u16> {
        let groups = self.groups.iter().filter(|(_, raft)| !raft.agrees(&self.reachable));
        groups.map(|(group, _)| *group).collect()
    }

    pub(super) fn weigh(&mut self, node: u64, weight: u16) {
        let _ = self.ask(MetaOp::NodeStarted { node, now: new_node(node, weight) });
    }

    /// A node fails for good, and an operator removes it.
    pub(super) fn kill(&mut self, node: u64) {
        self.run(MetaOp::Remove { node });
        self.reachable.remove(&node);
    }

    /// Whether without `node` every group keeps a majority that is not gone, and META a node that serves.
    pub(super) fn survives_without(&self, node: u64) -> bool {
        let meta = self.meta();
        let stay = meta.alive().map(|(id, _)| id).filter(|id| *id != node).collect();
        let serves = |state| matches!(state, NodeState::Up | NodeState::Draining);
        meta.is_alive(node)
            && meta.alive().any(|(id, row)| id != node && serves(row.state))
            && self.groups.values().all(|raft| raft.agrees(&stay))
    }

    /// Makes all nodes that are not gone reachable, and draining ones up.
    pub(super) fn heal(&mut self) {
        let alive: Vec<(u64, NodeState)> = self.meta().alive().map(|(id, row)| (id, row.state)).collect();
        self.reachable = alive.iter().map(|(id, _)| *id).collect();
        for (node, state) in alive {
            if state == NodeState::Draining {
                self.run(MetaOp::SetState { node, state: NodeState::Up });
            }
        }
    }

    fn plan(&mut self) -> Vec<PlacementStep> {
        let meta = self.meta();
        let mut steps = self.absences.on_look(&meta, &self.reachable, self.now);
        let (waiting, in_region) =
            (self.cluster_state().shortage().waiting, meta.in_lead_region(&self.regions));
        steps.extend(plan(&meta, &self.reachable, &self.reports(), &waiting, &in_region));
        steps
    }

    /// Advances one round: elects leaders, replicates entries, carries out the plan. Answers its steps.
    pub(super) fn round(&mut self) -> Vec<PlacementStep> {
        self.now += Duration::from_millis(ROUND_MS);
        self.pass();
        let (steps, copying) = (self.plan(), self.copying());
        for step in &steps {
            self.carry_out(step);
        }
        let limit = usize::from(self.meta().tunables.moves_at_once).max(copying.len());
        assert!(self.copying().len() <= limit, "{:?} are copied at once: {steps:?}", self.copying());
        steps
    }

    /// Runs rounds until there is nothing to do.
    pub(super) fn settle(&mut self) {
        const ROUNDS_MAX: usize = 400;
        let mut quiet = 0;
        for _ in 0..ROUNDS_MAX {
            quiet = if self.round().is_empty() { quiet + 1 } else { 0 };
            // A learner may need some rounds to catch up, in which there are no steps.
            if quiet > 5 {
                return;
            }
        }
        let plan = self.plan();
        panic!("no rest after {ROUNDS_MAX} rounds, still {plan:?} of {self:?}");
    }

    /// Checks that everything is as the ring wants it.
    pub(super) fn check_settled(&self) {
        let meta = self.meta();
        for (group, target) in targets(&meta) {
            let raft = &self.groups[&group];
            assert_eq!(raft.voters, target.iter().copied().collect(), "voters of {group}");
            assert_eq!((meta.placed(group), raft.learners.len()), (target.as_slice(), 0), "group {group}");
            let first = target.iter().find(|node| meta.state_of(**node) == Some(NodeState::Up));
            assert_eq!(raft.leader.as_ref(), first, "leader of {group}");
        }
        let raft = &self.groups[&META];
        let alive: BTreeSet<u64> = meta.alive().map(|(id, _)| id).collect();
        let votes = match alive.len() {
            few @ 0..=2 => few,
            3..=4 => 3,
            _ => 5,
        };
        assert_eq!(raft.voters.len(), votes);
        assert_eq!(raft.voters.union(&raft.learners).copied().collect::<BTreeSet<_>>(), alive);
        assert!(meta.alive().all(|(_, row)| row.state != NodeState::Leaving), "{meta:?}");
    }

    /// The shards that are being copied and have a leader.
    pub(super) fn copying(&self) -> Vec<u16> {
        let shards = self.groups.iter().filter(|(group, raft)| **group != META && raft.leader.is_some());
        let targets = targets(&self.meta());
        shards
            .filter(|(group, raft)| raft.learners.iter().any(|node| targets[group].contains(node)))
            .map(|(group, _)| *group)
            .collect()
    }

    fn reports(&self) -> BTreeMap<u16, LeaderReport> {
        let report = |(group, raft): (&u16, &Raft)| {
            let report = LeaderReport {
                group: *group,
                leader: raft.leader?,
                voters: raft.all_voters(),
                learners: raft.learners.clone(),
                joint: raft.before.is_some(),
                behind: raft.behind.clone(),
            };
            Some((*group, report))
        };
        self.groups.iter().filter_map(report).collect()
    }

    fn pass(&mut self) {
        let reachable = self.reachable.clone();
        for raft in self.groups.values_mut() {
            let reached: Vec<u64> = raft.all_voters().intersection(&reachable).copied().collect();
            if !raft.agrees(&reachable) {
                raft.leader = None;
                continue;
            }
            if raft.leader.is_none_or(|leader| !reachable.contains(&leader)) {
                raft.leader = reached.iter().copied().min_by_key(|node| (raft.behind[node], *node));
            }
            for (node, lacks) in &mut raft.behind {
                let here = reachable.contains(node);
                *lacks = if here { lacks.saturating_sub(ARRIVES) } else { *lacks + 10 };
            }
            raft.behind.extend(raft.leader.map(|leader| (leader, 0)));
        }
    }

    fn carry_out(&mut self, step: &PlacementStep) {
        let meta = self.meta();
        match step.clone() {
            PlacementStep::Place { group, replicas, was } => {
                let mut voters = self.groups[&group].all_voters();
                voters.extend(self.groups[&group].leader);
                voters.retain(|node| meta.is_alive(*node));
                assert!(
                    voters.iter().all(|node| replicas.contains(node)),
                    "who votes or leads holds: {step:?}"
                );
                self.run(MetaOp::Place { group, replicas, was });
            }
            PlacementStep::MarkAway { node } => {
                assert!(!self.reachable.contains(&node), "{node} is there");
                self.run(MetaOp::SetState { node, state: NodeState::Away });
            }
            PlacementStep::MarkUp { node } => {
                assert!(self.reachable.contains(&node), "{node} is not there");
                self.run(MetaOp::SetState { node, state: NodeState::Up });
            }
            PlacementStep::Renew { node } => self.run(MetaOp::Renew { node }),
            PlacementStep::Remove { node } => {
                for (group, raft) in &self.groups {
                    assert!(!raft.all_voters().contains(&node), "{node} votes in {group}");
                    assert!(raft.leader != Some(node), "{node} leads {group}");
                    assert!(*group == META || !raft.learners.contains(&node), "{node} follows {group}");
                }
                self.kill(node);
            }
            PlacementStep::AddLearner { group, leader, node } => {
                let open = group == META || meta.placed(group).contains(&node);
                assert!(open && self.reachable.contains(&node) && meta.is_alive(node), "{step:?}");
                let raft = self.led(group, leader);
                assert!(!raft.voters.contains(&node) && raft.learners.insert(node), "{step:?}");
                raft.behind.insert(node, FRESH_LACKS);
            }
            PlacementStep::RemoveLearner { group, leader, node } => {
                let raft = self.led(group, leader);
                assert!(node != leader && raft.learners.remove(&node), "{step:?}");
                raft.behind.remove(&node);
            }
            PlacementStep::SetVoters { group, leader, voters } => self.set_voters(group, leader, voters),
            PlacementStep::Finish { group, leader } => {
                let demoted = self.demoted;
                let raft = self.groups.get_mut(&group).unwrap();
                assert!(raft.leader == Some(leader) && raft.before.is_some(), "{step:?}");
                raft.finish(demoted);
            }
            PlacementStep::TransferLeadership { group, from, to } => {
                assert!(self.reachable.contains(&to) && meta.state_of(to) == Some(NodeState::Up), "{step:?}");
                let raft = self.led(group, from);
                assert!(raft.voters.contains(&to) && to != from, "{step:?}");
                raft.leader = Some(to);
            }
        }
    }

    fn set_voters(&mut self, group: u16, leader: u64, voters: BTreeSet<u64>) {
        let (reachable, demoted, second_half) = (self.reachable.clone(), self.demoted, self.second_half);
        let raft = self.led(group, leader);
        let said = format!("{voters:?} after {raft:?}");
        assert_eq!(raft.voters.symmetric_difference(&voters).count(), 1, "one at a time: {said}");
        assert!(voters.contains(&leader) || !raft.voters.contains(&leader), "the leader stays: {said}");
        let reached = |all: &BTreeSet<u64>| majority(all, all.intersection(&reachable).count());
        assert!(reached(&raft.voters) && reached(&voters), "a majority stays: {said}");
        assert!(voters.iter().any(|node| raft.behind[node] == 0), "an up-to-date copy stays: {said}");
        for node in voters.difference(&raft.voters) {
            assert!(raft.learners.remove(node) && reachable.contains(node), "only who follows votes: {said}");
        }
        raft.before = Some(std::mem::replace(&mut raft.voters, voters));
        match second_half {
            SecondHalf::Follows => raft.finish(demoted),
            // Another node leads afterwards, possibly one that is about to lose its vote.
            SecondHalf::Lost => raft.leader = None,
        }
    }

    /// The group, if `leader` still leads it, as a real leader would check.
    fn led(&mut self, group: u16, leader: u64) -> &mut Raft {
        let raft = self.groups.get_mut(&group).unwrap();
        assert_eq!(raft.leader, Some(leader));
        assert_eq!(raft.before, None);
        raft
    }
}

fn majority(all: &BTreeSet<u64>, some: usize) -> bool {
    some > all.len() / 2
}

fn new_node(id: u64, weight: u16) -> NewNode {
    let zone = ["a", "b", "c"][id as usize % 3].to_owned();
    let (peer, http) = (format!("n{id}:7400"), format!("n{id}:8080"));
    NewNode { incarnation: id, peer, http, zone, weight, protocol: 1, stamp: None }
}
