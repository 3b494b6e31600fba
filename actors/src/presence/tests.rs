use std::sync::Arc;
use std::sync::atomic::Ordering;

use madang_cluster::Leader;
use madang_model::id::{RoomId, SessionId, UserId};
use madang_model::row;
use madang_model::row::{Feature, MemberState, Status, Visibility};
use madang_rules::command::{PresenceOp, StatusChange};
use madang_test_support::wait_until;

use crate::runtime::cluster_port::Observers;
use crate::runtime::options::{ActorOptions, OnOff, PresenceOptions};
use crate::session::views::{Attention, Availability};
use crate::tests::fake_cluster::{FakeCluster, LIMIT, user};
use crate::tests::test_node::{Listener, TestNode, options, run};

pub(super) const ROOM: RoomId = RoomId([1; 16]);
pub(super) const PHONE: SessionId = SessionId([1; 16]);
const LAPTOP: SessionId = SessionId([2; 16]);

/// Jun listens to a room in which minji is a member.
pub(super) fn watch(yard: &TestNode, cluster: &FakeCluster, minji: &UserId) -> Listener {
    enter_room(cluster, minji);
    let jun = yard.listener(&user("jun"), SessionId([9; 16]));
    jun.join(ROOM);
    jun
}

/// The fakes copy no rows, so each node that may become the user's home needs this.
fn enter_room(cluster: &FakeCluster, user: &UserId) {
    cluster.log(ROOM, user, "hello");
    let list = [(ROOM, Some(MemberState::Joined))];
    cluster.lists.lock().insert(user.clone(), list.into_iter().collect());
}

/// What others see of the user on this node.
pub(super) fn state(yard: &TestNode, user: &UserId) -> Availability {
    let presence = yard.actors.presence();
    presence.inner.as_ref().unwrap().core.announced(user).state
}

fn is_online(yard: &TestNode, user: &UserId) -> bool {
    state(yard, user) == Availability::Online
}

/// Waits until all of these lines have arrived, and checks that nothing else has.
pub(super) async fn expect_lines(listener: &mut Listener, what: &str, lines: &str) {
    wait_until(what, LIMIT, || listener.received().len() >= lines.len()).await;
    assert_eq!(listener.received(), lines);
}

#[test]
fn a_room_learns_who_comes_with_the_first_device_and_goes_with_the_last() {
    run(async {
        let (yard, cluster) = TestNode::fake(options()).await;
        let minji = user("minji");
        let mut jun = watch(&yard, &cluster, &minji);
        let presence = yard.actors.presence();
        assert_eq!(presence.shown(&[minji.clone(), user("jun")]).await, [None, None]);
        presence.opened(&minji, PHONE);
        expect_lines(&mut jun, "minji is here", "minji online\n").await;
        presence.opened(&minji, LAPTOP);
        let counted = || {
            let metrics = yard.actors.meter().read();
            (metrics.sessions, metrics.users_online)
        };
        assert_eq!(counted(), (2, 1), "two devices of one user");
        presence.closed(&minji, PHONE);
        assert!(is_online(&yard, &minji));
        presence.closed(&minji, LAPTOP);
        assert!(is_online(&yard, &minji), "for the grace period");
        expect_lines(&mut jun, "minji has gone", "minji online\nminji offline\n").await;
        assert!(!is_online(&yard, &minji));
        assert_eq!(counted(), (0, 0));
        let is_stored = || cluster.shows.lock().get(&minji).is_some_and(|row| row.last_active_ms > 0);
        wait_until("the last activity is stored", LIMIT, is_stored).await;
        presence.opened(&minji, PHONE);
        expect_lines(&mut jun, "minji is back", "minji online\nminji offline\nminji online\n").await;
        yard.actors.stop().await;
    });
}

#[test]
fn who_puts_every_device_down_is_idle() {
    run(async {
        let mut options = options();
        options.presence.idle_after_ms = 200;
        let (yard, cluster) = TestNode::fake(options).await;
        let minji = user("minji");
        let mut jun = watch(&yard, &cluster, &minji);
        let presence = yard.actors.presence();
        presence.opened(&minji, PHONE);
        presence.opened(&minji, LAPTOP);
        presence.attend(&minji, PHONE, Attention::Away);
        expect_lines(&mut jun, "minji is here", "minji online\n").await;
        presence.attend(&minji, LAPTOP, Attention::Away);
        expect_lines(&mut jun, "minji is idle", "minji online\nminji idle\n").await;
        let shown = presence.shown(std::slice::from_ref(&minji)).await.remove(0).unwrap();
        assert!(shown.last_active_ms.is_some());
        presence.attend(&minji, LAPTOP, Attention::Active);
        // The laptop becomes inactive without a report from its client.
        expect_lines(&mut jun, "minji is idle again", "minji online\nminji idle\nminji online\nminji idle\n")
            .await;
        presence.active(&minji, LAPTOP);
        wait_until("minji does something", LIMIT, || jun.received().ends_with("idle\nminji online\n")).await;
        yard.actors.stop().await;
    });
}

#[test]
fn a_status_is_sent_and_who_is_invisible_is_offline_to_others_and_not_to_their_own_devices() {
    run(async {
        let (yard, cluster) = TestNode::fake(options()).await;
        let minji = user("minji");
        let mut jun = watch(&yard, &cluster, &minji);
        let mut own = yard.listener(&minji, PHONE);
        own.join(ROOM);
        yard.actors.presence().opened(&minji, PHONE);
        expect_lines(&mut jun, "minji is here", "minji online\n").await;
        let status = Status { text: "lunch".into(), ..Status::default() };
        let op = PresenceOp::Show {
            visibility: None,
            status: Some(StatusChange::Set(status)),
            status_for_ms: None,
        };
        cluster.show(minji.clone(), op);
        expect_lines(&mut jun, "minji eats", "minji online\nminji online (lunch)\n").await;
        let show =
            |visibility| PresenceOp::Show { visibility: Some(visibility), status: None, status_for_ms: None };
        cluster.show(minji.clone(), show(Visibility::Invisible));
        wait_until("minji hides", LIMIT, || jun.received().ends_with("minji offline (lunch)\n")).await;
        assert_eq!(state(&yard, &minji), Availability::Offline);
        cluster.show(minji.clone(), show(Visibility::Visible));
        wait_until("minji shows up", LIMIT, || jun.received().ends_with("minji online (lunch)\n")).await;
        let about_oneself = "you are Visible\nyou are Invisible\nyou are Visible\n";
        wait_until("minji's phone heard all", LIMIT, || own.received() == about_oneself).await;
        yard.actors.stop().await;
    });
}

#[test]
fn a_deleted_user_is_announced_although_the_rooms_go_at_once() {
    run(async {
        let (yard, cluster) = TestNode::fake(options()).await;
        let minji = user("minji");
        let mut jun = watch(&yard, &cluster, &minji);
        yard.actors.presence().opened(&minji, PHONE);
        expect_lines(&mut jun, "minji is here", "minji online\n").await;
        yard.actors.presence().announce_deleted(&minji).await;
        cluster.lists.lock().remove(&minji);
        expect_lines(&mut jun, "minji has gone", "minji online\nminji offline\n").await;
        yard.actors.stop().await;
    });
}

fn stored_ms(cluster: &FakeCluster, user: &UserId) -> u64 {
    cluster.shows.lock().get(user).map_or(0, |row| row.last_active_ms)
}

#[test]
fn activity_is_stored_while_a_user_is_connected_unless_the_user_hides() {
    run(async {
        let mut options = options();
        options.presence.idle_after_ms = 2_000;
        let (yard, cluster) = TestNode::fake(options).await;
        let (hidden, minji) = (user("haneul"), user("minji"));
        let visibility = Some(Visibility::Invisible);
        cluster.show(hidden.clone(), PresenceOp::Show { visibility, status: None, status_for_ms: None });
        yard.actors.presence().opened(&hidden, LAPTOP);
        yard.actors.presence().opened(&minji, PHONE);
        wait_until("the activity is stored", LIMIT, || stored_ms(&cluster, &minji) > 0).await;
        yard.actors.presence().store_last_active(LIMIT).await;
        assert_eq!(stored_ms(&cluster, &hidden), 0);
        yard.actors.stop().await;
    });
}

#[test]
fn a_node_that_stops_stores_the_activity_of_its_users() {
    run(async {
        let (yard, cluster) = TestNode::fake(options()).await;
        let minji = user("minji");
        yard.actors.presence().opened(&minji, PHONE);
        yard.actors.presence().closed(&minji, PHONE);
        yard.actors.presence().store_last_active(LIMIT).await;
        assert!(stored_ms(&cluster, &minji) > 0);
        yard.actors.stop().await;
    });
}

#[test]
fn a_user_who_turns_idle_on_another_node_was_last_active_with_the_last_request() {
    run(async {
        let mut options = options();
        options.presence.idle_after_ms = 500;
        let (one, two) = (FakeCluster::new(1), FakeCluster::of_node(2, 1));
        two.leader.send_replace(Leader::Node(1));
        one.link(&two);
        let first = TestNode::start(one.clone(), options.clone()).await;
        let second = TestNode::start(two.clone(), options).await;
        let minji = user("minji");
        let presence = second.actors.presence();
        presence.opened(&minji, PHONE);
        let is_online_after_a_request = || {
            presence.active(&minji, PHONE);
            is_online(&first, &minji)
        };
        wait_until("minji is online", LIMIT, is_online_after_a_request).await;
        wait_until("minji is idle", LIMIT, || state(&first, &minji) == Availability::Idle).await;
        let core = &first.actors.presence().inner.as_ref().unwrap().core;
        // The clock of the fake cluster stands still.
        assert!(core.announced(&minji).last_active_ms.unwrap() <= core.cluster.now_ms() - 500);
        first.actors.stop().await;
        second.actors.stop().await;
    });
}

#[test]
fn large_rooms_are_not_notified() {
    run(async {
        let (yard, cluster) = TestNode::fake(options()).await;
        let (minji, haneul) = (user("minji"), user("haneul"));
        let mut jun = watch(&yard, &cluster, &minji);
        watch(&yard, &cluster, &haneul);
        cluster.joined.store(201, Ordering::Relaxed);
        yard.actors.presence().opened(&minji, PHONE);
        wait_until("minji is online", LIMIT, || is_online(&yard, &minji)).await;
        yard.actors.presence().closed(&minji, PHONE);
        wait_until("minji was announced", LIMIT, || !is_online(&yard, &minji)).await;
        cluster.joined.store(200, Ordering::Relaxed);
        yard.actors.presence().opened(&haneul, PHONE);
        wait_until("haneul is here", LIMIT, || jun.received().contains("haneul online")).await;
        assert!(!jun.received().contains("minji online"), "{}", jun.received());
        yard.actors.stop().await;
    });
}

#[test]
fn contacts_are_notified_wherever_they_are_and_who_is_blocked_is_not_notified_even_in_a_room() {
    run(async {
        let (yard, cluster) = TestNode::fake(options()).await;
        let (minji, haneul) = (user("minji"), user("haneul"));
        let mut jun = watch(&yard, &cluster, &minji);
        let mut contact = yard.listener(&haneul, SessionId([8; 16]));
        yard.actors.presence().opened(&haneul, SessionId([8; 16]));
        let circle = Observers { contacts: vec![haneul.clone()], blocked: vec![user("jun")] };
        cluster.circles.lock().insert(minji.clone(), circle);
        yard.actors.presence().opened(&minji, PHONE);
        expect_lines(&mut contact, "the contact is notified", "minji online\n").await;
        let circle = Observers { contacts: vec![haneul.clone()], blocked: Vec::new() };
        cluster.circles.lock().insert(minji.clone(), circle);
        cluster.features.lock().set(Feature::Presence, row::Switch::Off);
        yard.actors.presence().attend(&minji, PHONE, Attention::Away);
        // When the contact has got the change, it is already decided who else gets it.
        expect_lines(&mut contact, "the contact is notified", "minji online\nminji idle\n").await;
        cluster.features.lock().set(Feature::Presence, row::Switch::On);
        yard.actors.presence().attend(&minji, PHONE, Attention::Active);
        expect_lines(&mut jun, "jun receives what is sent in rooms with presence", "minji online\n").await;
        yard.actors.stop().await;
    });
}

#[test]
fn switched_off_it_sends_nobody_anything_and_still_knows_who_is_connected() {
    run(async {
        let presence = PresenceOptions { switch: OnOff::Off, ..PresenceOptions::default() };
        let (yard, cluster) = TestNode::fake(ActorOptions { presence, ..options() }).await;
        let minji = user("minji");
        watch(&yard, &cluster, &minji);
        let presence = yard.actors.presence();
        presence.opened(&minji, PHONE);
        presence.attend(&minji, PHONE, Attention::Away);
        presence.active(&minji, PHONE);
        assert_eq!(yard.actors.meter().read().users_online, 1);
        assert_eq!(presence.shown(std::slice::from_ref(&minji)).await, [None]);
        presence.closed(&minji, PHONE);
        assert_eq!(yard.actors.meter().read().users_online, 0);
        yard.actors.stop().await;
    });
}

pub(super) type Node = (TestNode, Arc<FakeCluster>);

/// Two linked nodes. Jun listens on the second one to a room in which minji is a member. The homes are on the
/// first one.
async fn two_nodes() -> (Node, Node, Listener) {
    let (one, two) = (FakeCluster::new(1), FakeCluster::of_node(2, 1));
    two.leader.send_replace(Leader::Node(1));
    one.link(&two);
    let (first, second) =
        (TestNode::start(one.clone(), options()).await, TestNode::start(two.clone(), options()).await);
    enter_room(&one, &user("minji"));
    let jun = watch(&second, &two, &user("minji"));
    ((first, one), (second, two), jun)
}

/// Moves the homes from one node to the other.
pub(super) fn hand_over(from: &FakeCluster, (to, id): (&FakeCluster, u64)) {
    from.leader.send_replace(Leader::Node(id));
    to.leader.send_replace(Leader::Here);
}

#[test]
fn who_is_on_one_node_is_online_on_all_wherever_the_home_is() {
    run(async {
        let ((first, _), (second, _), mut jun) = two_nodes().await;
        let (minji, haneul) = (user("minji"), user("haneul"));
        first.actors.presence().opened(&minji, PHONE);
        second.actors.presence().opened(&haneul, PHONE);
        wait_until("jun is notified", LIMIT, || jun.received() == "minji online\n").await;
        wait_until("both know", LIMIT, || is_online(&second, &minji) && is_online(&first, &haneul)).await;
        assert_eq!(second.actors.meter().read().users_online, 1, "counted where the connection is");
        first.actors.presence().closed(&minji, PHONE);
        wait_until("minji has gone", LIMIT, || jun.received() == "minji online\nminji offline\n").await;
        second.actors.presence().attend(&haneul, PHONE, Attention::Away);
        wait_until("haneul is idle", LIMIT, || state(&first, &haneul) == Availability::Idle).await;
        // Reported on another node than the one with the connection.
        first.actors.presence().attend(&haneul, PHONE, Attention::Active);
        wait_until("haneul is back", LIMIT, || is_online(&first, &haneul) && is_online(&second, &haneul))
            .await;
        first.actors.stop().await;
        second.actors.stop().await;
    });
}

#[test]
fn who_is_on_two_nodes_and_leaves_one_stays_online() {
    run(async {
        let ((first, _), (second, _), mut jun) = two_nodes().await;
        let minji = user("minji");
        first.actors.presence().opened(&minji, PHONE);
        wait_until("minji is here", LIMIT, || jun.received() == "minji online\n").await;
        second.actors.presence().opened(&minji, LAPTOP);
        second.actors.presence().attend(&minji, LAPTOP, Attention::Away);
        first.actors.presence().closed(&minji, PHONE);
        wait_until("the phone is gone", LIMIT, || state(&second, &minji) == Availability::Idle).await;
        // By the time that another user has come and gone, the grace period is over.
        let haneul = user("haneul");
        first.actors.presence().opened(&haneul, PHONE);
        wait_until("haneul is here", LIMIT, || is_online(&second, &haneul)).await;
        first.actors.presence().closed(&haneul, PHONE);
        wait_until("haneul has gone", LIMIT, || !is_online(&second, &haneul)).await;
        assert_eq!((state(&first, &minji), state(&second, &minji)), (Availability::Idle, Availability::Idle));
        assert_eq!(jun.received(), "minji online\nminji idle\n");
        first.actors.stop().await;
        second.actors.stop().await;
    });
}

#[test]
fn the_users_of_a_node_that_cannot_be_reached_go_offline_after_the_grace_period() {
    run(async {
        let ((first, one), (second, two), _) = two_nodes().await;
        let mut jun = watch(&first, &one, &user("minji"));
        let minji = user("minji");
        second.actors.presence().opened(&minji, PHONE);
        wait_until("minji is here", LIMIT, || jun.received() == "minji online\n").await;
        one.unlink(&two);
        assert!(is_online(&first, &minji), "for the grace period");
        wait_until("minji has gone", LIMIT, || jun.received() == "minji online\nminji offline\n").await;
        // The other node is reachable again, and minji was connected to it all the time.
        one.link(&two);
        wait_until("minji is back", LIMIT, || {
            jun.received() == "minji online\nminji offline\nminji online\n"
        })
        .await;
        first.actors.stop().await;
        second.actors.stop().await;
    });
}

#[test]
fn nobody_goes_offline_while_the_home_moves_and_those_who_left_meanwhile_do() {
    run(async {
        let ((first, one), (second, two), mut jun) = two_nodes().await;
        let (minji, haneul) = (user("minji"), user("haneul"));
        first.actors.presence().opened(&minji, PHONE);
        second.actors.presence().opened(&haneul, PHONE);
        wait_until("both know", LIMIT, || is_online(&second, &minji) && is_online(&first, &haneul)).await;
        for (from, to) in [(&one, (&two, 2)), (&two, (&one, 1)), (&one, (&two, 2))] {
            hand_over(from, (to.0, to.1));
            // Another user comes and goes, so that the new home is certainly at work.
            let guest = user(&format!("guest{}", to.1));
            first.actors.presence().opened(&guest, LAPTOP);
            wait_until("the guest is here", LIMIT, || {
                is_online(&first, &guest) && is_online(&second, &guest)
            })
            .await;
            first.actors.presence().closed(&guest, LAPTOP);
            wait_until("the guest has gone", LIMIT, || {
                !is_online(&first, &guest) && !is_online(&second, &guest)
            })
            .await;
            assert!(is_online(&first, &minji) && is_online(&second, &minji), "home on {}", to.1);
            assert!(is_online(&first, &haneul) && is_online(&second, &haneul), "home on {}", to.1);
        }
        first.actors.presence().closed(&minji, PHONE);
        hand_over(&two, (&one, 1));
        wait_until("minji has gone", LIMIT, || !is_online(&first, &minji) && !is_online(&second, &minji))
            .await;
        assert!(is_online(&first, &haneul) && is_online(&second, &haneul));
        wait_until("jun heard it", LIMIT, || jun.received() == "minji online\nminji offline\n").await;
        first.actors.stop().await;
        second.actors.stop().await;
    });
}

#[test]
fn the_users_of_a_home_that_died_go_offline_and_those_who_moved_within_the_grace_period_do_not() {
    run(async {
        let ((first, one), (second, two), mut jun) = two_nodes().await;
        let (minji, haneul) = (user("minji"), user("haneul"));
        first.actors.presence().opened(&minji, PHONE);
        first.actors.presence().opened(&haneul, PHONE);
        wait_until("both are here", LIMIT, || is_online(&second, &minji) && is_online(&second, &haneul))
            .await;
        one.unlink(&two);
        two.leader.send_replace(Leader::Here);
        second.actors.presence().opened(&haneul, PHONE);
        wait_until("minji has gone", LIMIT, || !is_online(&second, &minji)).await;
        assert!(is_online(&second, &haneul));
        wait_until("jun heard it", LIMIT, || jun.received() == "minji online\nminji offline\n").await;
        first.actors.stop().await;
        second.actors.stop().await;
    });
}

#[test]
fn a_home_on_a_node_that_has_just_started_learns_from_the_others_who_was_there() {
    run(async {
        let ((first, one), (second, two), mut jun) = two_nodes().await;
        let minji = user("minji");
        first.actors.presence().opened(&minji, PHONE);
        wait_until("minji is here", LIMIT, || jun.received() == "minji online\n").await;
        // The home's node dies with minji's connection before the third node has heard anything.
        one.unlink(&two);
        let three = FakeCluster::of_node(3, 1);
        enter_room(&three, &minji);
        three.link(&two);
        two.leader.send_replace(Leader::Node(3));
        let third = TestNode::start(three.clone(), options()).await;
        wait_until("the new home knows", LIMIT, || is_online(&third, &minji)).await;
        assert_eq!(jun.received(), "minji online\n", "for the grace period");
        wait_until("minji has gone", LIMIT, || !is_online(&third, &minji) && !is_online(&second, &minji))
            .await;
        wait_until("jun heard it", LIMIT, || jun.received() == "minji online\nminji offline\n").await;
        for node in [first, second, third] {
            node.actors.stop().await;
        }
    });
}

#[test]
fn a_node_that_is_linked_late_learns_who_is_online_elsewhere() {
    run(async {
        let (one, two) = (FakeCluster::new(1), FakeCluster::of_node(2, 1));
        two.leader.send_replace(Leader::Node(1));
        let (first, second) =
            (TestNode::start(one.clone(), options()).await, TestNode::start(two.clone(), options()).await);
        let users: Vec<_> = (0..2_500).map(|number| user(&format!("user{number}"))).collect();
        users.iter().for_each(|user| first.actors.presence().opened(user, PHONE));
        one.link(&two);
        wait_until("all are known", LIMIT, || users.iter().all(|user| is_online(&second, user))).await;
        assert!(!is_online(&second, &user("jun")));
        first.actors.stop().await;
        second.actors.stop().await;
    });
}
