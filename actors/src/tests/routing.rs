//! Commands between the actors of two nodes: forwarded in order, waiting while there is no leader, and
//! refused by a node that does not lead.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use madang_cluster::{ClusterError, Leader, LogPage};
use madang_model::id::RoomId;
use madang_rules::command::Outcome;
use madang_test_support::wait_until;
use tokio::sync::oneshot;

use crate::runtime::error::ActorError;
use crate::runtime::options::{ActorOptions, SendRate};
use crate::tests::fake_cluster::{FakeCluster, LIMIT, send, text_of, user};
use crate::tests::test_node::{TestNode, options, run};

const ROOM: RoomId = RoomId([1; 16]);

type Responses = Vec<oneshot::Receiver<Result<Outcome, ActorError>>>;

/// Two nodes. The second one leads all shards.
struct Pair {
    here: (TestNode, Arc<FakeCluster>),
    there: (TestNode, Arc<FakeCluster>),
}

impl Pair {
    async fn start(options: ActorOptions) -> Self {
        Self::start_with(options, Leader::Here).await
    }

    /// `leader` is the leader from the second node's view.
    async fn start_with(options: ActorOptions, leader: Leader) -> Self {
        let (one, two) = (FakeCluster::new(1), FakeCluster::of_node(2, 1));
        one.link(&two);
        one.leader.send_replace(Leader::Node(2));
        two.leader.send_replace(leader);
        let here = (TestNode::start(one.clone(), options.clone()).await, one);
        let there = (TestNode::start(two.clone(), options).await, two);
        Self { here, there }
    }

    fn submit(&self, numbers: std::ops::Range<usize>) -> Responses {
        let text = |number| format!("m{number}");
        numbers
            .map(|number| self.here.0.actors.rooms().submit(ROOM, user("minji"), send(&text(number))))
            .collect()
    }

    async fn stop(self) {
        self.here.0.actors.stop().await;
        self.there.0.actors.stop().await;
    }
}

/// Waits until the node's router knows the leader, which is not the node itself.
async fn knows(yard: &TestNode, leads: Option<u64>) {
    let asked = async {
        loop {
            let response =
                yard.actors.rooms().decide_for_peer(ROOM, user("nobody"), send("never")).await.unwrap();
            match response {
                Err(ActorError::Cluster(ClusterError::NotLeader { leader })) if leader == leads => return,
                Err(_) => tokio::task::yield_now().await,
                Ok(outcome) => panic!("decided here: {outcome:?}"),
            }
        }
    };
    tokio::time::timeout(Duration::from_secs(10), asked).await.expect("never known");
}

async fn all_decided(responses: Responses) {
    for response in responses {
        response.await.unwrap().unwrap().unwrap();
    }
}

fn texts(numbers: std::ops::Range<usize>) -> Vec<String> {
    numbers.map(|number| format!("m{number}")).collect()
}

#[test]
fn commands_are_decided_in_order_on_the_node_that_leads() {
    run(async {
        let pair = Pair::start(options()).await;
        all_decided(pair.submit(0..200)).await;
        assert_eq!(pair.there.1.texts(ROOM), texts(0..200));
        assert!(pair.here.1.texts(ROOM).is_empty());
        pair.stop().await;
    });
}

#[test]
fn refusals_of_the_node_that_leads_are_those_of_its_actors() {
    run(async {
        let send_rate = Some(SendRate { per_second: 1, burst: 2 });
        let pair = Pair::start(ActorOptions { send_rate, ..options() }).await;
        let mut responses = pair.submit(0..3);
        let third = responses.pop().unwrap().await.unwrap();
        assert!(matches!(third, Err(ActorError::RateLimited { retry_after_ms: 1.. })), "{third:?}");
        all_decided(responses).await;
        pair.stop().await;
    });
}

#[test]
fn commands_wait_while_nobody_leads_and_go_on_in_order_on_the_next_leader() {
    run(async {
        let pair = Pair::start(options()).await;
        all_decided(pair.submit(0..1)).await;
        pair.here.1.leader.send_replace(Leader::Unknown);
        knows(&pair.here.0, None).await;
        let responses = pair.submit(1..100);
        tokio::task::yield_now().await;
        pair.here.1.leader.send_replace(Leader::Here);
        all_decided(responses).await;
        assert_eq!(pair.here.1.texts(ROOM), texts(1..100));
        pair.stop().await;
    });
}

#[test]
fn a_node_that_does_not_lead_yet_is_asked_again_until_it_does() {
    run(async {
        let pair = Pair::start_with(options(), Leader::Unknown).await;
        let responses = pair.submit(0..1);
        wait_until("it was asked twice", LIMIT, || pair.here.1.requests.load(Ordering::Relaxed) >= 2).await;
        pair.there.1.leader.send_replace(Leader::Here);
        all_decided(responses).await;
        assert_eq!(pair.there.1.texts(ROOM), texts(0..1));
        pair.stop().await;
    });
}

#[test]
fn a_change_of_a_room_that_meets_a_change_of_leader_is_handed_over_again() {
    run(async {
        let limits = ActorOptions { leader_wait_ms: 100, ..options() };
        let cluster = FakeCluster::new(1);
        let yard = TestNode::start(cluster.clone(), limits).await;
        let rooms = yard.actors.rooms();

        cluster.deposed.store(3, Ordering::Relaxed);
        rooms.decide(ROOM, &user("minji"), send("m0")).await.unwrap().unwrap();
        assert_eq!(cluster.texts(ROOM), texts(0..1));

        // Not without end: the caller gets the error at last.
        cluster.deposed.store(usize::MAX, Ordering::Relaxed);
        let response = rooms.decide(ROOM, &user("minji"), send("m1")).await;
        assert!(matches!(response, Err(ActorError::Cluster(ClusterError::NotLeader { .. }))), "{response:?}");
        yard.actors.stop().await;
    });
}

#[test]
fn a_send_that_meets_a_change_of_leader_is_submitted_again_unless_that_could_change_the_order_of_its_sender()
{
    run(async {
        let cluster = FakeCluster::new(1);
        let node = TestNode::start(cluster.clone(), options()).await;
        let submit = |room, name, text| node.actors.rooms().submit_in_order(room, &user(name), send(text));
        let is_undone =
            |response| matches!(response, Err(ActorError::Cluster(ClusterError::NotLeader { .. })));

        cluster.deposed.store(1, Ordering::Relaxed);
        let (overtaken, next) = (submit(ROOM, "minji", "overtaken"), submit(ROOM, "minji", "m0"));
        next.wait().await.unwrap().unwrap();
        assert!(is_undone(overtaken.wait().await));

        cluster.deposed.store(2, Ordering::Relaxed);
        let (first, too_early) = (submit(ROOM, "minji", "first"), submit(ROOM, "minji", "too early"));
        assert!(is_undone(first.wait().await));
        assert!(is_undone(too_early.wait().await));

        // Neither other people nor other rooms count.
        cluster.deposed.store(5, Ordering::Relaxed);
        let alone = submit(ROOM, "minji", "m1");
        let others = [submit(ROOM, "jun", "m2"), submit(RoomId([2; 16]), "minji", "elsewhere")];
        for command in std::iter::once(alone).chain(others) {
            command.wait().await.unwrap().unwrap();
        }
        assert_eq!(cluster.texts(ROOM), texts(0..3));
        node.actors.stop().await;
    });
}

#[test]
fn a_command_whose_client_is_gone_or_whose_time_is_over_is_not_decided_when_a_leader_comes() {
    run(async {
        let limits = ActorOptions { leader_wait_ms: 60_000, response_timeout_ms: 1_000, ..options() };
        let cluster = FakeCluster::new(1);
        cluster.leader.send_replace(Leader::Unknown);
        let node = TestNode::start(cluster.clone(), limits).await;
        let (rooms, minji) = (node.actors.rooms(), user("minji"));
        let gone = crate::room::handle::for_client(|| true, rooms.decide(ROOM, &minji, send("gone")));
        let (gone, late) = tokio::join!(gone, rooms.decide(ROOM, &minji, send("late")));
        assert!(gone.is_err() && late.is_err());

        let waits = rooms.submit(ROOM, minji.clone(), send("m0"));
        cluster.leader.send_replace(Leader::Here);
        waits.await.unwrap().unwrap().unwrap();
        // A client may hang up as soon as it has sent.
        crate::room::handle::for_client(|| true, rooms.decide(ROOM, &minji, send("m1")))
            .await
            .unwrap()
            .unwrap();
        assert_eq!(cluster.texts(ROOM), texts(0..2));
        node.actors.stop().await;
    });
}

#[test]
fn nobody_waits_for_a_leader_longer_than_the_limit_and_no_more_than_may() {
    run(async {
        let limits = ActorOptions { leader_wait_ms: 30, leader_queue_max: 2, ..options() };
        let pair = Pair::start(limits).await;
        pair.here.1.leader.send_replace(Leader::Unknown);
        knows(&pair.here.0, None).await;
        let mut responses = pair.submit(0..3);
        let third = responses.pop().unwrap().await.unwrap();
        assert!(matches!(third, Err(ActorError::Overloaded { limit: 2, .. })), "{third:?}");
        for response in responses {
            let response = response.await.unwrap();
            let late = matches!(response, Err(ActorError::Cluster(ClusterError::Unavailable { .. })));
            assert!(late, "{response:?}");
        }
        pair.stop().await;
    });
}

#[test]
fn forwarded_commands_have_permits_of_their_own() {
    run(async {
        let pair = Pair::start(ActorOptions { shard_forwarded_max: 1, ..options() }).await;
        pair.there.1.hold();
        let mut responses = pair.submit(0..2);
        let second = responses.pop().unwrap().await.unwrap();
        assert!(matches!(second, Err(ActorError::Overloaded { limit: 1, .. })), "{second:?}");
        wait_until("the cluster has it", LIMIT, || pair.there.1.texts(ROOM).len() == 1).await;
        pair.there.1.let_go();
        all_decided(responses).await;
        pair.stop().await;
    });
}

#[test]
fn a_command_under_way_gets_one_response_though_the_leader_changed() {
    run(async {
        let pair = Pair::start(options()).await;
        pair.there.1.hold();
        let responses = pair.submit(0..1);
        wait_until("the cluster has it", LIMIT, || pair.there.1.texts(ROOM).len() == 1).await;
        pair.here.1.leader.send_replace(Leader::Here);
        pair.there.1.leader.send_replace(Leader::Node(1));
        all_decided(pair.submit(1..2)).await;
        pair.there.1.let_go();
        all_decided(responses).await;
        assert_eq!(pair.there.1.texts(ROOM), texts(0..1));
        assert_eq!(pair.here.1.texts(ROOM), texts(1..2), "nothing was sent twice");
        pair.stop().await;
    });
}

#[test]
fn who_reads_on_a_node_that_does_not_lead_is_served_there() {
    run(async {
        let pair = Pair::start(options()).await;
        for number in 0..20 {
            // As replication does.
            pair.here.1.log(ROOM, &user("minji"), &format!("m{number}"));
            let page = pair.here.0.history(ROOM, LogPage::Newest, 5).await.unwrap();
            assert_eq!(page.events.last().map(|event| text_of(event)), Some(format!("m{number}")));
        }
        pair.stop().await;
    });
}
