//! Presence while shard 1 is split off shard 0.

use std::sync::Arc;

use madang_cluster::Leader;
use madang_model::id::{ShardId, UserId};
use madang_model::row::{MemberState, Visibility};
use madang_rules::command::PresenceOp;
use madang_rules::slots::SlotMap;
use madang_test_support::wait_until;
use tokio::sync::watch::Sender;

use super::tests::{Node, PHONE, ROOM, expect_lines, hand_over, state, watch};
use super::wire::{PresenceUpdate, Refused};
use crate::runtime::cluster_port::{ClusterPort, PeerNodes};
use crate::session::views::{Attention, Availability, VisiblePresence};
use crate::tests::fake_cluster::{FakeCluster, LIMIT, user};
use crate::tests::test_node::{Listener, TestNode, options, run};

const PARENT: ShardId = ShardId(0);
const CHILD: ShardId = ShardId(1);

/// Two nodes, of which the first leads the parent. Nobody leads the child.
struct SplitPair {
    nodes: [Node; 2],
    child_leaders: [Sender<Leader>; 2],
}

impl SplitPair {
    async fn start() -> Self {
        let (one, two) = (FakeCluster::new(1), FakeCluster::of_node(2, 1));
        two.leader.send_replace(Leader::Node(1));
        one.link(&two);
        let start =
            async |cluster: Arc<FakeCluster>| (TestNode::start(cluster.clone(), options()).await, cluster);
        let nodes = [start(one).await, start(two).await];
        let child_leaders = nodes.each_ref().map(|(_, cluster)| {
            let (leader, watched) = tokio::sync::watch::channel(Leader::Unknown);
            cluster.own_leaders.lock().insert(CHILD, watched);
            leader
        });
        Self { nodes, child_leaders }
    }

    /// A listener on each node to a room of these users.
    fn watch(&self, users: &[UserId]) -> [Listener; 2] {
        self.nodes.each_ref().map(|(node, cluster)| {
            for user in users {
                cluster.lists.lock().insert(user.clone(), [(ROOM, Some(MemberState::Joined))].into());
            }
            watch(node, cluster, &users[0])
        })
    }

    fn open(&self, on: usize, user: &UserId) {
        self.nodes[on].0.actors.presence().opened(user, PHONE);
    }

    fn close(&self, on: usize, user: &UserId) {
        self.nodes[on].0.actors.presence().closed(user, PHONE);
    }

    /// One node learns of the split.
    async fn split(&self, on: usize) {
        let (node, cluster) = &self.nodes[on];
        cluster.known_shards().raise(2);
        let core = &node.actors.presence().inner.as_ref().unwrap().core;
        wait_until("presence has split", LIMIT, || core.shard(CHILD).is_some()).await;
    }

    fn lead_child(&self, on: usize) {
        self.child_leaders[1 - on].send_replace(Leader::Node(self.nodes[on].1.node_id()));
        self.child_leaders[on].send_replace(Leader::Here);
    }

    async fn all_show(&self, user: &UserId, expected: Availability) {
        let is_shown = || self.nodes.iter().all(|(node, _)| state(node, user) == expected);
        wait_until(&format!("{user} is {expected:?}"), LIMIT, is_shown).await;
    }

    /// Guests come and go on both nodes: by then the shard's home has all lists, and grace periods have passed.
    async fn let_settle(&self, shard: ShardId) {
        let guest = user_of(shard, "guest");
        for on in [0, 1, 0, 1] {
            self.open(on, &guest);
            self.all_show(&guest, Availability::Online).await;
            self.close(on, &guest);
            self.all_show(&guest, Availability::Offline).await;
        }
    }

    async fn shown(&self, on: usize, users: &[UserId]) -> Vec<Option<VisiblePresence>> {
        self.nodes[on].0.actors.presence().shown(users).await
    }

    async fn stop(self) {
        for (node, _) in self.nodes {
            node.actors.stop().await;
        }
    }
}

/// A user who is in this shard after the split.
fn user_of(shard: ShardId, name: &str) -> UserId {
    let slots = SlotMap::new(1).with_shards(2);
    (0..100).map(|number| user(&format!("{name}{number}"))).find(|user| slots.of_user(user) == shard).unwrap()
}

#[test]
fn who_stays_never_changes_whichever_node_learns_of_the_split_first() {
    for early in [0, 1] {
        run(async {
            let pair = SplitPair::start().await;
            let users = [(CHILD, "minji"), (CHILD, "haneul"), (PARENT, "sora"), (CHILD, "idle")];
            let users = users.map(|(shard, name)| user_of(shard, name));
            let mut listeners = pair.watch(&users);
            let mut lines = String::new();
            for (number, user) in users.iter().enumerate() {
                pair.open(number % 2, user);
                lines += &format!("{user} online\n");
                for listener in &mut listeners {
                    expect_lines(listener, "a user has come", &lines).await;
                }
            }
            pair.nodes[1].0.actors.presence().attend(&users[3], PHONE, Attention::Away);
            lines += &format!("{} idle\n", users[3]);
            pair.all_show(&users[3], Availability::Idle).await;
            let before = pair.shown(0, &users).await;
            assert!(before[3].as_ref().unwrap().last_active_ms.is_some());

            pair.split(early).await;
            // A new home of the parent exchanges full lists with a node that has another map.
            hand_over(&pair.nodes[0].1, (&pair.nodes[1].1, 2));
            pair.let_settle(PARENT).await;
            for leader in [0, 1] {
                assert_eq!(pair.shown(leader, &users).await, before);
                pair.lead_child(leader);
                pair.let_settle(CHILD).await;
            }
            for (on, listener) in listeners.iter_mut().enumerate() {
                assert_eq!(pair.shown(on, &users).await, before);
                expect_lines(listener, "nothing has changed", &lines).await;
            }
            pair.stop().await;
        });
    }
}

#[test]
fn who_comes_goes_or_hides_while_the_new_shard_has_no_leader_is_shown_so_once_it_has_one() {
    run(async {
        let pair = SplitPair::start().await;
        let [comes, goes, hides] = ["comes", "goes", "hides"].map(|name| user_of(CHILD, name));
        for user in [&goes, &hides] {
            pair.open(0, user);
            pair.all_show(user, Availability::Online).await;
        }
        pair.split(0).await;
        pair.split(1).await;
        pair.open(0, &comes);
        pair.close(0, &goes);
        let op =
            PresenceOp::Show { visibility: Some(Visibility::Invisible), status: None, status_for_ms: None };
        let leader = &pair.nodes[1].1;
        leader.show(hides.clone(), op);
        pair.let_settle(PARENT).await;
        pair.lead_child(1);
        pair.all_show(&comes, Availability::Online).await;
        pair.all_show(&hides, Availability::Offline).await;
        pair.all_show(&goes, Availability::Offline).await;
        let is_stored = || leader.shows.lock().get(&goes).is_some_and(|row| row.last_active_ms > 0);
        wait_until("the last activity is stored", LIMIT, is_stored).await;
        pair.stop().await;
    });
}

#[test]
fn updates_of_a_home_that_does_not_know_of_the_split_count_until_the_new_shard_has_a_home() {
    run(async {
        let pair = SplitPair::start().await;
        let minji = user_of(CHILD, "minji");
        // Afterwards the second node has nothing to send, so the first does not learn of the split.
        pair.let_settle(PARENT).await;
        pair.split(1).await;
        pair.open(0, &minji);
        pair.all_show(&minji, Availability::Online).await;
        assert_eq!(pair.nodes[0].1.slots().shards(), 1);

        pair.lead_child(1);
        pair.let_settle(CHILD).await;
        let second = pair.nodes[1].0.actors.presence().inner.clone().unwrap();
        let epoch = {
            let first = &pair.nodes[0].0.actors.presence().inner.as_ref().unwrap().core;
            let home = first.shard(PARENT).unwrap().home.lock();
            home.as_ref().unwrap().epoch()
        };
        let gone = || vec![(minji.clone(), VisiblePresence::default())];
        assert_eq!(second.receive(1, PresenceUpdate::Published(PARENT, epoch, gone())), []);
        let unknown = ShardId(2);
        assert_eq!(
            second.receive(1, PresenceUpdate::Published(unknown, 7, gone())),
            [Refused::NotTheHome(unknown)]
        );
        assert_eq!(state(&pair.nodes[1].0, &minji), Availability::Online);
        pair.stop().await;
    });
}
