//! Actors that fail, hibernate or are too slow, in a whole node on an in-memory cluster: acknowledged
//! messages stay, and listeners get everything once and in order.

use std::sync::atomic::Ordering;

use madang_cluster::{ClusterError, LogPage};
use madang_model::id::{RoomId, SessionId};
use madang_model::row::MemberState;
use madang_rules::command::Reply;
use madang_rules::event::{SessionEnd, ShardEvent};
use madang_test_support::wait_until;

use crate::runtime::error::ActorError;
use crate::runtime::options::ActorOptions;
use crate::session::outbound::Close;
use crate::tests::fake_cluster::{FakeCluster, LIMIT, page_of, send, text_of, user};
use crate::tests::test_node::{FIRST_SHARD, TestNode, options, run};

const ROOM: RoomId = RoomId([1; 16]);
const SESSION: SessionId = SessionId([9; 16]);

/// The lines of all events of a room.
fn lines(cluster: &FakeCluster) -> Vec<String> {
    cluster.texts(ROOM).iter().enumerate().map(|(index, text)| format!("{} {text}\n", index + 1)).collect()
}

/// Pipelines sends, makes something fail in their midst, and returns the texts that were acknowledged.
async fn sends_around(yard: &TestNode, fail: impl Fn()) -> Vec<String> {
    let minji = user("minji");
    let mut responses = Vec::new();
    for number in 0..60 {
        if number == 20 {
            fail();
        }
        let text = format!("m{number}");
        responses.push((text.clone(), yard.actors.rooms().submit(ROOM, minji.clone(), send(&text))));
        if number % 10 == 0 {
            tokio::task::yield_now().await;
        }
    }
    let mut acked = Vec::new();
    for (text, response) in responses {
        match response.await.expect("every command gets a response") {
            Ok(outcome) => {
                outcome.unwrap();
                acked.push(text);
            }
            Err(ActorError::Restarted) => {}
            Err(error) => panic!("{error}"),
        }
    }
    acked
}

fn assert_acked_are_logged_in_order(cluster: &FakeCluster, acked: &[String]) {
    let logged = cluster.texts(ROOM);
    let kept: Vec<_> = logged.iter().filter(|text| acked.contains(text)).collect();
    assert_eq!(kept, acked.iter().collect::<Vec<_>>());
}

#[test]
fn an_actor_that_fails_is_replaced_and_nothing_acknowledged_is_lost() {
    run(async {
        let (yard, cluster) = TestNode::fake(options()).await;
        let mut listener = yard.listener(&user("jun"), SESSION);
        listener.join(ROOM);
        let acked = sends_around(&yard, || yard.actors.rooms().fail_room(ROOM)).await;
        assert_acked_are_logged_in_order(&cluster, &acked);
        assert!(acked.len() >= 20, "what was sent before the failure is acknowledged");
        yard.insist(ROOM, &user("minji"), &send("after")).await;
        listener.expect_lines(&lines(&cluster)).await;
        yard.actors.stop().await;
    });
}

#[test]
fn a_router_that_fails_is_replaced_and_nothing_acknowledged_is_lost() {
    run(async {
        let (yard, cluster) = TestNode::fake(options()).await;
        let mut listener = yard.listener(&user("jun"), SESSION);
        listener.join(ROOM);
        let acked = sends_around(&yard, || yard.actors.rooms().fail_shard(FIRST_SHARD)).await;
        assert_acked_are_logged_in_order(&cluster, &acked);
        yard.insist(ROOM, &user("minji"), &send("after")).await;
        listener.expect_lines(&lines(&cluster)).await;
        yard.actors.stop().await;
    });
}

#[test]
fn a_dispatcher_that_fails_is_replaced_and_listeners_receive_what_it_missed() {
    run(async {
        let (yard, cluster) = TestNode::fake(options()).await;
        let mut listener = yard.listener(&user("jun"), SESSION);
        listener.join(ROOM);
        yard.insist(ROOM, &user("minji"), &send("before")).await;
        listener.expect_lines(&lines(&cluster)).await;
        yard.dispatchers.fail(FIRST_SHARD);
        let acked = sends_around(&yard, || yard.dispatchers.fail(FIRST_SHARD)).await;
        assert_eq!(acked.len(), 60, "rooms do not depend on who listens");
        // Rooms that are registered while the dispatcher is down are not lost.
        let mut late = yard.listener(&user("late"), SessionId([8; 16]));
        late.join(RoomId([2; 16]));
        listener.expect_lines(&lines(&cluster)).await;
        cluster.log(RoomId([2; 16]), &user("minji"), "other");
        late.expect_lines(&["1 other\n".to_owned()]).await;
        yard.actors.stop().await;
    });
}

#[test]
fn a_command_that_the_cluster_has_gets_a_response_though_its_router_failed() {
    run(async {
        let (yard, cluster) = TestNode::fake(options()).await;
        cluster.hold();
        let response = yard.actors.rooms().submit(ROOM, user("minji"), send("held"));
        wait_until("the cluster has it", LIMIT, || cluster.texts(ROOM).len() == 1).await;
        yard.actors.rooms().fail_shard(FIRST_SHARD);
        tokio::task::yield_now().await;
        cluster.let_go();
        let reply = response.await.unwrap().unwrap().unwrap();
        assert!(matches!(reply, Reply::Sent { seq: 1, .. }), "{reply:?}");
        yard.actors.stop().await;
    });
}

#[test]
fn actors_that_fall_asleep_under_load_lose_nothing_and_keep_the_order() {
    run(async {
        let (yard, cluster) = TestNode::fake(ActorOptions { rooms_active_max: 2, ..options() }).await;
        let rooms: Vec<_> = (1..=20).map(|number| RoomId([number; 16])).collect();
        let mut responses = Vec::new();
        for number in 0..50 {
            for room in &rooms {
                let text = format!("m{number}");
                responses.push(yard.actors.rooms().submit(*room, user("minji"), send(&text)));
            }
            tokio::task::yield_now().await;
        }
        for response in responses {
            response.await.unwrap().unwrap().unwrap();
        }
        let expected: Vec<_> = (0..50).map(|number| format!("m{number}")).collect();
        for room in rooms {
            assert_eq!(cluster.texts(room), expected);
        }
        yard.actors.stop().await;
    });
}

#[test]
fn a_feed_that_skips_is_healed_from_the_log() {
    run(async {
        let (yard, cluster) = TestNode::fake(options()).await;
        let mut listener = yard.listener(&user("jun"), SESSION);
        listener.join(ROOM);
        let minji = user("minji");
        cluster.log(ROOM, &minji, "first");
        listener.expect_lines(&lines(&cluster)).await;
        // A gap in the middle.
        cluster.silent.store(true, Ordering::Relaxed);
        for number in 0..300 {
            cluster.log(ROOM, &minji, &format!("silent {number}"));
        }
        cluster.silent.store(false, Ordering::Relaxed);
        cluster.log(ROOM, &minji, "loud");
        listener.expect_lines(&lines(&cluster)).await;
        let metrics = yard.actors.meter().read();
        assert!(metrics.heal_reads >= 1, "{metrics:?}");
        // More events at once than the feed keeps, and none after them.
        for number in 0..1_000 {
            cluster.log(ROOM, &minji, &format!("burst {number}"));
        }
        listener.expect_lines(&lines(&cluster)).await;
        let metrics = yard.actors.meter().read();
        assert!(metrics.feed_skips >= 1, "{metrics:?}");
        yard.actors.stop().await;
    });
}

#[test]
fn who_reads_after_a_response_finds_what_it_acknowledged() {
    run(async {
        let (yard, cluster) = TestNode::fake(options()).await;
        for number in 0..250 {
            let text = format!("m{number}");
            yard.insist(ROOM, &user("minji"), &send(&text)).await;
            let page = yard.history(ROOM, LogPage::Newest, 5).await.unwrap();
            assert_eq!(page.events.last().map(|event| text_of(event)), Some(text));
        }
        let newest = yard.history(ROOM, LogPage::Newest, 200).await.unwrap();
        let older = yard.history(ROOM, LogPage::Before(51), 200).await.unwrap();
        let texts: Vec<_> = older.events.iter().chain(&newest.events).map(|event| text_of(event)).collect();
        assert_eq!(texts, cluster.texts(ROOM));
        assert!(newest.more && !older.more);
        let read = cluster.pages_read.load(Ordering::Relaxed);
        for _ in 0..50 {
            yard.history(ROOM, LogPage::Newest, 50).await.unwrap();
        }
        assert_eq!(cluster.pages_read.load(Ordering::Relaxed), read, "a hot tail needs no disk");
        let metrics = yard.actors.meter().read();
        assert!(metrics.tail_bytes > 0 && metrics.rooms_active > 0, "{metrics:?}");
        let nothing = yard.history(RoomId([7; 16]), LogPage::Newest, 5).await.unwrap();
        assert_eq!(nothing, page_of(&[], LogPage::Newest, 5));
        yard.actors.stop().await;
    });
}

#[test]
fn the_events_of_a_room_are_cached_only_from_its_first_reader_on() {
    run(async {
        let (yard, cluster) = TestNode::fake(options()).await;
        let cached = || yard.actors.meter().read().tail_bytes;
        for number in 0..20 {
            yard.insist(ROOM, &user("minji"), &send(&format!("m{number}"))).await;
        }
        assert_eq!(cached(), 0);
        let page = yard.history(ROOM, LogPage::Newest, 50).await.unwrap();
        assert_eq!(page.events.iter().map(|event| text_of(event)).collect::<Vec<_>>(), cluster.texts(ROOM));
        let loaded = cached();
        yard.insist(ROOM, &user("minji"), &send("later")).await;
        wait_until("the new event is cached", LIMIT, || cached() > loaded).await;
        yard.actors.stop().await;
    });
}

#[test]
fn a_reader_does_not_wait_longer_than_a_command_may() {
    run(async {
        let (yard, cluster) = TestNode::fake(ActorOptions { response_timeout_ms: 10, ..options() }).await;
        cluster.log(ROOM, &user("minji"), "one");
        cluster.disk_hangs.store(true, Ordering::Relaxed);
        let page = yard.history(ROOM, LogPage::Before(1), 50).await;
        cluster.disk_hangs.store(false, Ordering::Relaxed);
        let timeout = matches!(page, Err(ActorError::Cluster(ClusterError::Timeout { after_ms: 10 })));
        assert!(timeout, "{page:?}");
        yard.actors.stop().await;
    });
}

#[test]
fn commands_beyond_the_shards_permits_are_refused_at_once() {
    run(async {
        let (yard, cluster) = TestNode::fake(ActorOptions { shard_commands_max: 1, ..options() }).await;
        cluster.hold();
        let first = yard.actors.rooms().submit(ROOM, user("minji"), send("one"));
        let second = yard.actors.rooms().submit(ROOM, user("minji"), send("two")).await.unwrap();
        assert!(matches!(second, Err(ActorError::Overloaded { limit: 1, .. })), "{second:?}");
        wait_until("the cluster has it", LIMIT, || cluster.texts(ROOM).len() == 1).await;
        cluster.let_go();
        first.await.unwrap().unwrap().unwrap();
        yard.insist(ROOM, &user("minji"), &send("three")).await;
        yard.actors.stop().await;
    });
}

#[test]
fn news_about_people_reach_their_sessions() {
    run(async {
        let (yard, cluster) = TestNode::fake(options()).await;
        let (jun, minji) = (user("jun"), user("minji"));
        let mut listener = yard.listener(&jun, SESSION);
        yard.actors.presence().opened(&jun, SESSION);
        cluster.entered.lock().insert(ROOM, cluster.log(ROOM, &minji, "unheard"));
        cluster.log(ROOM, &minji, "first");
        let moved = |state| {
            cluster.lists.lock().entry(jun.clone()).or_default().insert(ROOM, state);
            ShardEvent::UserRoom { user: jun.clone(), room: ROOM, state, pos: 1 }
        };
        cluster.publish(FIRST_SHARD, moved(Some(MemberState::Joined)));
        wait_until("the room is shown", LIMIT, || listener.received().contains("added jun\n2 first\n")).await;
        cluster.log(ROOM, &minji, "heard");
        wait_until("the room is heard", LIMIT, || listener.received().contains("3 heard\n")).await;
        let (user, room) = (jun.clone(), ROOM);
        cluster.publish(
            FIRST_SHARD,
            ShardEvent::Read { user, room, read_seq: 2, unread: 0, mentions: 0, unread_in_threads: 0 },
        );
        wait_until("reading is heard", LIMIT, || listener.received().contains("read 2 0\n")).await;
        cluster.publish(FIRST_SHARD, moved(None));
        wait_until("the room is gone", LIMIT, || listener.received().contains("removed\n")).await;
        cluster.log(ROOM, &minji, "unheard");
        let user = jun.clone();
        cluster.publish(
            FIRST_SHARD,
            ShardEvent::SessionEnded { user, session: SESSION, why: SessionEnd::Revoked },
        );
        wait_until("the session is closed", LIMIT, || listener.outbound.closing() == Some(Close::REVOKED))
            .await;
        assert!(!listener.received().contains("unheard"));
        yard.actors.stop().await;
    });
}

#[test]
fn news_about_people_that_is_no_longer_true_is_passed_over() {
    run(async {
        let (yard, cluster) = TestNode::fake(options()).await;
        let (jun, minji, other) = (user("jun"), user("minji"), RoomId([2; 16]));
        let mut listener = yard.listener(&jun, SESSION);
        yard.actors.presence().opened(&jun, SESSION);
        // When the first change is handled, jun has already been removed again, and that change was lost.
        let (joined, last) = (Some(MemberState::Joined), RoomId([3; 16]));
        cluster.lists.lock().insert(jun.clone(), [(ROOM, None), (other, joined)].into_iter().collect());
        for (room, state, pos) in [(ROOM, joined, 0), (other, joined, 1), (last, None, 1)] {
            cluster.publish(FIRST_SHARD, ShardEvent::UserRoom { user: jun.clone(), room, state, pos });
        }
        wait_until("all news is passed on", LIMIT, || listener.received().ends_with("removed\n")).await;
        cluster.log(ROOM, &minji, "unheard");
        cluster.log(other, &minji, "heard");
        wait_until("the other room is heard", LIMIT, || listener.received().ends_with("1 heard\n")).await;
        assert!(!listener.received().contains("unheard"));
        yard.actors.stop().await;
    });
}

#[test]
fn news_about_people_that_were_skipped_are_looked_up() {
    run(async {
        let (yard, cluster) = TestNode::fake(options()).await;
        let (jun, minji) = (user("jun"), user("minji"));
        let mut stays = yard.listener(&jun, SESSION);
        let ended = yard.listener(&jun, SessionId([8; 16]));
        for session in [SESSION, SessionId([8; 16])] {
            yard.actors.presence().opened(&jun, session);
        }
        let left = RoomId([2; 16]);
        stays.join(left);
        // While the dispatcher is down, jun joins one room, leaves another, and one of the sessions ends.
        let list = [(ROOM, Some(MemberState::Joined)), (left, None)];
        cluster.lists.lock().insert(jun.clone(), list.into_iter().collect());
        cluster.ended.lock().push(SessionId([8; 16]));
        yard.dispatchers.fail(FIRST_SHARD);
        wait_until("the session is closed", LIMIT, || ended.outbound.closing() == Some(Close::REVOKED)).await;
        let has_both = |text: &str| text.contains("added jun\n") && text.contains("removed\n");
        wait_until("both changes are pushed", LIMIT, || has_both(stays.received())).await;
        cluster.log(left, &minji, "unheard");
        cluster.log(ROOM, &minji, "heard");
        wait_until("the new room is heard", LIMIT, || stays.received().ends_with("1 heard\n")).await;
        assert!(!stays.received().contains("unheard"));
        // The next one ends because of a newer device.
        cluster.session_count.store(options().sessions_per_user_max, Ordering::Relaxed);
        cluster.ended.lock().push(SESSION);
        yard.dispatchers.fail(FIRST_SHARD);
        wait_until("the session is closed", LIMIT, || stays.outbound.closing() == Some(Close::DEVICE_LIMIT))
            .await;
        yard.actors.stop().await;
    });
}
