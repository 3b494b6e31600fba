//! Presence on gateways, and on data nodes with `only_watched`.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use madang_cluster::{FeedTopic, Leader};
use madang_model::id::{SessionId, ShardId, UserId};
use madang_model::row::MemberState;
use madang_test_support::{ask_until, wait_until};

use super::shared_state::PresenceCore;
use super::table::AcceptedHome;
use super::tests::{Node, PHONE, ROOM, state, watch};
use super::wire::PresenceUpdate;
use crate::runtime::cluster_port::{ClusterPort, Observers, PeerNodes};
use crate::runtime::options::OnOff;
use crate::runtime::wire;
use crate::session::views::{Attention, Availability};
use crate::tests::fake_cluster::{FakeCluster, LIMIT, user};
use crate::tests::test_node::{Listener, TestNode, options, run};

const GATEWAY: u64 = 1 << 52;

/// A node whose homes are on node 1, and on which minji is a member of the room.
fn cluster(id: u64) -> Arc<FakeCluster> {
    let cluster = FakeCluster::of_node(id, 1);
    if id != 1 {
        cluster.leader.send_replace(Leader::Node(1));
    }
    cluster.log(ROOM, &user("minji"), "hello");
    cluster.lists.lock().insert(user("minji"), [(ROOM, Some(MemberState::Joined))].into());
    cluster
}

/// Starts a node that is linked to these, and waits until it knows the home.
async fn start(cluster: Arc<FakeCluster>, only_watched: OnOff, others: &[&Node]) -> Node {
    let mut options = options();
    options.presence.only_watched = only_watched;
    let node = (TestNode::start(cluster.clone(), options).await, cluster);
    others.iter().for_each(|other| node.1.link(&other.1));
    let has_home = || core(&node).shard(ShardId(0)).unwrap().table.lock().home() != AcceptedHome::Nowhere;
    wait_until("the home is known", LIMIT, has_home).await;
    node
}

async fn node(id: u64, others: &[&Node]) -> Node {
    start(cluster(id), OnOff::Off, others).await
}

fn core(node: &Node) -> &PresenceCore {
    &node.0.actors.presence().inner.as_ref().unwrap().core
}

/// Waits until these lines have arrived and no others, apart from repeats.
async fn expect_lines(listener: &mut Listener, expected: &[&str]) {
    let mut lines = || {
        let mut lines: Vec<String> = listener.received().lines().map(str::to_owned).collect();
        lines.dedup();
        lines
    };
    wait_until("all is heard", LIMIT, || lines().len() >= expected.len()).await;
    assert_eq!(lines(), expected);
}

/// All that a node has sent to another.
fn sent(from: &Node, to: &Node) -> Vec<PresenceUpdate> {
    let sent = from.1.presence_sent.lock();
    let messages = sent.iter().filter(|(node, _)| *node == to.1.node_id());
    messages.flat_map(|(_, bytes)| wire::read::<Vec<PresenceUpdate>>(bytes).unwrap()).collect()
}

async fn read(node: &Node, user: &UserId) -> Option<Availability> {
    node.0.actors.presence().shown(std::slice::from_ref(user)).await.remove(0).map(|shown| shown.state)
}

async fn stop<const N: usize>(nodes: [Node; N]) {
    for (node, _) in nodes {
        node.actors.stop().await;
    }
}

#[test]
fn a_gateway_gets_only_what_its_listeners_see_and_reads_from_the_home() {
    run(async {
        let (home, minji) = (node(1, &[]).await, user("minji"));
        let (watching, other) = (node(GATEWAY, &[&home]).await, node(GATEWAY + 1, &[&home]).await);
        let mut jun = watch(&watching.0, &watching.1, &minji);
        other.0.actors.presence().opened(&minji, PHONE);
        expect_lines(&mut jun, &["minji online"]).await;
        assert_eq!(read(&watching, &minji).await, Some(Availability::Online));
        assert_eq!(read(&watching, &user("haneul")).await, None);
        assert_eq!(state(&watching.0, &minji), Availability::Offline, "it stores nobody");
        other.0.actors.presence().closed(&minji, PHONE);
        expect_lines(&mut jun, &["minji online", "minji offline"]).await;
        assert!(!sent(&home, &watching).iter().any(|it| matches!(it, PresenceUpdate::Published(..))));
        let names_users =
            |it: &PresenceUpdate| matches!(it, PresenceUpdate::Published(..) | PresenceUpdate::Observed(_));
        assert!(!sent(&home, &other).iter().any(names_users));
        stop([home, watching, other]).await;
    });
}

#[test]
fn a_gateway_notifies_contacts_and_hides_a_user_from_one_who_is_blocked() {
    run(async {
        let (home, minji, haneul) = (node(1, &[]).await, user("minji"), user("haneul"));
        let gateway = node(GATEWAY, &[&home]).await;
        let mut jun = watch(&gateway.0, &gateway.1, &minji);
        home.1.lists.lock().insert(user("jun"), [(ROOM, Some(MemberState::Joined))].into());
        gateway.1.want_topic(FeedTopic::User(user("jun")));
        gateway.1.want_topic(FeedTopic::User(haneul.clone()));
        let mut contact = gateway.0.listener(&haneul, SessionId([8; 16]));
        gateway.0.actors.presence().opened(&haneul, SessionId([8; 16]));
        let set_blocked = |blocked: Vec<UserId>| {
            home.1
                .circles
                .lock()
                .insert(minji.clone(), Observers { contacts: vec![haneul.clone()], blocked });
        };
        set_blocked(Vec::new());
        gateway.0.actors.presence().opened(&user("jun"), SessionId([9; 16]));
        home.0.actors.presence().opened(&minji, PHONE);
        expect_lines(&mut contact, &["minji online"]).await;
        expect_lines(&mut jun, &["minji online"]).await;
        set_blocked(vec![user("jun")]);
        home.0.actors.presence().block_changed(&minji, &user("jun"));
        expect_lines(&mut jun, &["minji online", "minji offline"]).await;
        home.0.actors.presence().attend(&minji, PHONE, Attention::Away);
        expect_lines(&mut contact, &["minji online", "minji idle"]).await;
        expect_lines(&mut jun, &["minji online", "minji offline"]).await;
        set_blocked(Vec::new());
        home.0.actors.presence().block_changed(&minji, &user("jun"));
        expect_lines(&mut jun, &["minji online", "minji offline", "minji idle"]).await;
        stop([home, gateway]).await;
    });
}

#[test]
fn a_node_behind_gateways_looks_for_listeners_only_while_it_has_connections() {
    run(async {
        let (home, minji) = (node(1, &[]).await, user("minji"));
        let holder = node(2, &[&home]).await;
        let gateway = node(GATEWAY, &[&home, &holder]).await;
        wait_until("the holder knows the gateway", LIMIT, || core(&holder).exchange.has_tableless_peer())
            .await;
        gateway.0.actors.presence().opened(&minji, PHONE);
        wait_until("it is posted", LIMIT, || state(&holder.0, &minji) == Availability::Online).await;
        wait_until("it is taken", LIMIT, || core(&holder).pending_notices.changes.lock().is_empty()).await;
        assert_eq!(holder.1.circles_read.load(Ordering::Relaxed), 0);

        let mut jun = watch(&holder.0, &holder.1, &minji);
        holder.0.actors.presence().opened(&user("jun"), SessionId([9; 16]));
        gateway.0.actors.presence().attend(&minji, PHONE, Attention::Away);
        wait_until("jun is notified", LIMIT, || jun.received().contains("minji idle")).await;
        stop([home, holder, gateway]).await;
    });
}

#[test]
fn a_change_during_a_short_cut_is_repeated() {
    run(async {
        let (home, minji) = (node(1, &[]).await, user("minji"));
        let gateway = node(GATEWAY, &[&home]).await;
        let mut jun = watch(&gateway.0, &gateway.1, &minji);
        home.1.unlink(&gateway.1);
        wait_until("the home knows of the cut", LIMIT, || !core(&home).exchange.has_tableless_peer()).await;
        let mut at_home = watch(&home.0, &home.1, &minji);
        home.0.actors.presence().opened(&minji, PHONE);
        expect_lines(&mut at_home, &["minji online"]).await;
        home.1.link(&gateway.1);
        expect_lines(&mut jun, &["minji online"]).await;
        stop([home, gateway]).await;
    });
}

#[test]
fn a_holder_passes_changes_on_and_serves_reads_while_the_home_is_out_of_reach() {
    run(async {
        let (home, minji) = (node(1, &[]).await, user("minji"));
        let holder = node(2, &[&home]).await;
        let (gateway, other) = (node(GATEWAY, &[&home, &holder]).await, node(GATEWAY + 1, &[&home]).await);
        wait_until("the holder knows the gateway", LIMIT, || core(&holder).exchange.has_tableless_peer())
            .await;
        let mut jun = watch(&gateway.0, &gateway.1, &minji);
        home.1.unlink(&gateway.1);
        other.0.actors.presence().opened(&minji, PHONE);
        expect_lines(&mut jun, &["minji online"]).await;
        ask_until("it is read", LIMIT, async || read(&gateway, &minji).await == Some(Availability::Online))
            .await;
        stop([home, holder, gateway, other]).await;
    });
}

#[test]
fn with_only_watched_a_table_comes_and_goes_with_the_vote() {
    run(async {
        let (home, minji) = (node(1, &[]).await, user("minji"));
        let without_vote = cluster(2);
        without_vote.is_voter.store(false, Ordering::Relaxed);
        let second = start(without_vote, OnOff::On, &[&home]).await;
        wait_until("the home knows it", LIMIT, || core(&home).exchange.has_tableless_peer()).await;
        let mut jun = watch(&second.0, &second.1, &minji);
        home.0.actors.presence().opened(&minji, PHONE);
        expect_lines(&mut jun, &["minji online"]).await;
        assert!(!sent(&home, &second).iter().any(|it| matches!(it, PresenceUpdate::Published(..))));
        assert_eq!(read(&second, &minji).await, Some(Availability::Online));

        second.1.is_voter.store(true, Ordering::Relaxed);
        wait_until("it has the table", LIMIT, || state(&second.0, &minji) == Availability::Online).await;
        home.0.actors.presence().attend(&minji, PHONE, Attention::Away);
        expect_lines(&mut jun, &["minji online", "minji idle"]).await;

        second.1.is_voter.store(false, Ordering::Relaxed);
        core(&second).review_tables();
        assert_eq!(state(&second.0, &minji), Availability::Offline, "it stores nobody");
        home.0.actors.presence().closed(&minji, PHONE);
        expect_lines(&mut jun, &["minji online", "minji idle", "minji offline"]).await;
        stop([home, second]).await;
    });
}

#[test]
fn without_gateways_and_by_default_nothing_is_sent_for_nodes_without_tables() {
    run(async {
        let (home, minji) = (node(1, &[]).await, user("minji"));
        let without_vote = cluster(2);
        without_vote.is_voter.store(false, Ordering::Relaxed);
        let second = start(without_vote, OnOff::Off, &[&home]).await;
        let third = node(3, &[&home, &second]).await;
        let mut jun = watch(&second.0, &second.1, &minji);
        third.0.actors.presence().opened(&minji, PHONE);
        expect_lines(&mut jun, &["minji online"]).await;
        assert_eq!(read(&second, &minji).await, Some(Availability::Online));
        second.0.actors.presence().rows_may_have_changed(ShardId(0));
        home.0.actors.presence().block_changed(&minji, &user("jun"));
        third.0.actors.presence().closed(&minji, PHONE);
        expect_lines(&mut jun, &["minji online", "minji offline"]).await;
        let nodes = [home, second, third];
        for update in nodes.iter().flat_map(|from| nodes.iter().flat_map(move |to| sent(from, to))) {
            let is_for_tableless = match &update {
                PresenceUpdate::Observed(change) => change.kind.is_for_tableless(),
                other => matches!(other, PresenceUpdate::MissingTables(_) | PresenceUpdate::Shown(_)),
            };
            assert!(!is_for_tableless, "{update:?}");
        }
        stop(nodes).await;
    });
}
