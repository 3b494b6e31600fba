//! A shard is split under the actors of a node, on an in-memory cluster.

use std::sync::atomic::Ordering;
use std::time::Duration;

use madang_model::id::{RoomId, SessionId, ShardId};
use madang_rules::slots::SlotMap;
use madang_test_support::wait_until;
use tokio::time::Instant;

use crate::runtime::cluster_port::ClusterPort;
use crate::session::hub::Interest;
use crate::session::lease::SessionLeases;
use crate::tests::fake_cluster::{LIMIT, send, user};
use crate::tests::test_node::{FIRST_SHARD, TestNode, options, run};

const CHILD: ShardId = ShardId(1);

fn room_in(shard: ShardId) -> RoomId {
    let slots = SlotMap::new(1).with_shards(2);
    (0..=u8::MAX).map(|byte| RoomId([byte; 16])).find(|room| slots.of_room(room) == shard).unwrap()
}

fn lines(texts: &[&str]) -> Vec<String> {
    (1..).zip(texts).map(|(seq, text)| format!("{seq} {text}\n")).collect()
}

#[test]
fn listeners_of_both_halves_receive_everything_once_also_what_was_in_no_feed_of_the_new_shard() {
    run(async {
        let (node, cluster) = TestNode::fake(options()).await;
        let (kept, given, minji) = (room_in(FIRST_SHARD), room_in(CHILD), user("minji"));
        let mut listeners = [(kept, 1), (given, 2)].map(|(room, number)| {
            let listener = node.listener(&user("jun"), SessionId([number; 16]));
            listener.join(room);
            listener
        });
        for (room, listener) in [kept, given].into_iter().zip(&mut listeners) {
            node.insist(room, &minji, &send("before")).await;
            listener.expect_lines(&lines(&["before"])).await;
        }
        // The old shard logs this after the map has changed, so the new one's feed never has it.
        cluster.silent.store(true, Ordering::Relaxed);
        cluster.log(given, &minji, "between");
        cluster.silent.store(false, Ordering::Relaxed);
        cluster.known_shards().raise(2);
        listeners[1].expect_lines(&lines(&["before", "between"])).await;
        for room in [kept, given] {
            node.insist(room, &minji, &send("after")).await;
        }
        listeners[0].expect_lines(&lines(&["before", "after"])).await;
        listeners[1].expect_lines(&lines(&["before", "between", "after"])).await;
        assert!(cluster.wanted.lock().contains(&CHILD));
        node.actors.stop().await;
    });
}

#[test]
fn positions_of_the_old_shard_do_not_cover_what_the_new_one_has_not_delivered() {
    run(async {
        let (node, cluster) = TestNode::fake(options()).await;
        let (kept, given, minji) = (room_in(FIRST_SHARD), room_in(CHILD), user("minji"));
        let listener = node.listener(&user("jun"), SessionId([1; 16]));
        listener.join(kept);
        listener.join(given);
        cluster.log(given, &minji, "heard");
        wait_until("the position is reported", LIMIT, || node.dispatchers.reached().of(FIRST_SHARD) == 1)
            .await;
        cluster.disk_hangs.store(true, Ordering::Relaxed);
        cluster.silent.store(true, Ordering::Relaxed);
        cluster.log(given, &minji, "not heard yet");
        cluster.silent.store(false, Ordering::Relaxed);
        cluster.known_shards().raise(2);
        cluster.log(kept, &minji, "heard");
        let delivered = |shard| listener.hub.delivered_positions().of(shard);
        wait_until("the old shard goes on", LIMIT, || delivered(FIRST_SHARD) == 3).await;
        assert_eq!(delivered(CHILD), 1);
        cluster.disk_hangs.store(false, Ordering::Relaxed);
        wait_until("the new shard follows", LIMIT, || delivered(CHILD) == 3).await;
        node.actors.stop().await;
    });
}

#[test]
fn the_users_of_a_new_shard_keep_what_is_left_of_their_lease_and_get_no_more_from_the_old_one() {
    let (leases, after) = (SessionLeases::new(SlotMap::new(1)), SlotMap::new(1).with_shards(2));
    let given =
        (0..).map(|number| user(&format!("user{number}"))).find(|user| after.of_user(user) == CHILD).unwrap();
    leases.renew(FIRST_SHARD, Instant::now());
    let end = leases.end(&given);
    leases.split_off(FIRST_SHARD, CHILD);
    leases.renew(FIRST_SHARD, Instant::now() + Duration::from_secs(1));
    assert!(end.is_some() && leases.end(&given) == end);
}
