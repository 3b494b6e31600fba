//! The steps of a script that concern nodes: faults, the operator's commands, and questions about where things are.

use std::future::ready;
use std::sync::atomic::Ordering::SeqCst;

use madang_cluster::{GroupView, Operator, Overview};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_rules::slots::SlotMap;
use madang_test_support::wait_for;
use tokio::time::timeout;

use crate::faults::{LinkFault, break_links, mend_links};
use crate::machine::Machine;
use crate::operator::{OVERVIEW_WITHIN, PATIENCE, ailments, operator_at};
use crate::timeline::count_fault;
use crate::world::World;

/// The cluster of a script. A node is named by its machine.
#[derive(Clone, Copy)]
pub(crate) struct SimCluster {
    world: &'static World,
}

impl SimCluster {
    pub(super) fn new(world: &'static World) -> Self {
        Self { world }
    }

    /// The nodes that run and are not paused, in the order of their numbers.
    pub(crate) fn running(self) -> Vec<&'static Machine> {
        let runs = |machine: &&Machine| machine.process().is_some_and(|it| it.pauses.load(SeqCst) == 0);
        self.world.machines.iter().filter(runs).collect()
    }

    /// The first of the nodes that run.
    pub(crate) fn any(self) -> &'static Machine {
        self.running()[0]
    }

    /// The URLs of the nodes that run.
    pub(crate) fn urls(self) -> Vec<String> {
        self.running().into_iter().map(Machine::url).collect()
    }

    /// `kill -9`.
    pub(crate) fn kill(self, node: &'static Machine) {
        count_fault("Kill", format_args!("{node}"));
        node.kill(self.world);
    }

    /// Starts a node again with its data, and does not wait for it.
    pub(crate) fn start(self, node: &'static Machine) {
        count_fault("Start", format_args!("{node}"));
        node.start(self.world);
    }

    /// Starts a new node on a spare machine, and does not wait for it.
    pub(crate) fn add_node(self) -> &'static Machine {
        let spare = self.world.machines.iter().find(|machine| !machine.is_in_service()).expect("a spare");
        count_fault("Join", format_args!("{spare}"));
        spare.install(self.world, self.world.in_service().into_iter().map(Machine::peer_address).collect());
        spare
    }

    /// Cuts all links between these nodes and the others. Clients still reach every node.
    pub(crate) fn isolate(self, inside: &[&'static Machine]) {
        let outside = self.world.machines.iter().filter(|other| !inside.contains(other));
        let links = outside.flat_map(|to| inside.iter().map(move |from| (*from, to))).collect();
        let numbers: Vec<u8> = inside.iter().map(|node| node.number).collect();
        count_fault("Isolate", format_args!("nodes {numbers:?}"));
        break_links(self.world, links, LinkFault::Drops);
    }

    /// Restores all links.
    pub(crate) fn heal(self) {
        let machines = &self.world.machines;
        let pairs = machines.iter().flat_map(|from| machines.iter().map(move |to| (from, to)));
        count_fault("Heal", format_args!("all links"));
        mend_links(self.world, pairs.filter(|(from, to)| from.number < to.number).collect());
    }

    /// What `madang` sends its commands with, to the first node that runs.
    pub(crate) fn operator(self) -> Operator {
        operator_at(self.any())
    }

    /// Waits until `madang status` finds nothing wrong, and every machine in service is a node.
    pub(crate) async fn wait_until_whole(self) -> Overview {
        self.wait_for_overview("the cluster is whole", |overview| self.is_whole(overview)).await
    }

    /// The same, and no shard is still to be handed over to its preferred leader.
    pub(crate) async fn wait_until_balanced(self) -> Overview {
        let is_led =
            |group: &GroupView| group.placed.first().is_none_or(|first| group.leader == Some(*first));
        let is_balanced = |overview: &Overview| self.is_whole(overview) && overview.groups.iter().all(is_led);
        self.wait_for_overview("each shard has its preferred leader", is_balanced).await
    }

    /// Waits until the first node that runs reports an overview for which `holds` is true.
    pub(crate) async fn wait_for_overview(self, what: &str, holds: impl Fn(&Overview) -> bool) -> Overview {
        let holds = &holds;
        wait_for(what, PATIENCE, || async move {
            timeout(OVERVIEW_WITHIN, self.operator().overview()).await.ok()?.ok().filter(holds)
        })
        .await
    }

    pub(crate) fn shard_of_room(self, room: &str) -> ShardId {
        self.slots().of_room(&RoomId::parse(room).expect("a room id"))
    }

    pub(crate) fn shard_of_user(self, user: &str) -> ShardId {
        self.slots().of_user(&UserId::parse(user).expect("a user id"))
    }

    /// The newest map of shards that a running node knows.
    pub(crate) fn slots(self) -> SlotMap {
        let known = self.running().into_iter().filter_map(|node| Some(node.cluster()?.slots()));
        known.max_by_key(SlotMap::shards).expect("a node that has started")
    }

    /// The running nodes that have a vote in a shard.
    pub(crate) fn voters_of(self, shard: ShardId) -> Vec<&'static Machine> {
        self.running().into_iter().filter(|node| node.cluster().is_some_and(|it| it.votes(shard))).collect()
    }

    /// Waits until a running node leads the shard.
    pub(crate) async fn leader_of(self, shard: ShardId) -> &'static Machine {
        let leads = |node: &&Machine| node.cluster().is_some_and(|cluster| cluster.leads(shard));
        wait_for("the shard has a leader", PATIENCE, || ready(self.running().into_iter().find(leads))).await
    }

    pub(crate) async fn leader_of_room(self, room: &str) -> &'static Machine {
        self.leader_of(self.shard_of_room(room)).await
    }

    fn is_whole(self, overview: &Overview) -> bool {
        let is_node = |machine: &Machine| {
            let id = machine.cluster().map(|cluster| cluster.node_id());
            overview.nodes.iter().any(|node| Some(node.node) == id)
        };
        ailments(overview).is_empty() && self.world.in_service().into_iter().all(is_node)
    }
}
