//! Promise: after a barrier, no read on that node is served by a replica that is behind.

use madang_cluster::Freshness;
use madang_model::id::{RoomId, ShardId};
use tokio::time::{Instant, sleep};

use crate::line::Line;
use crate::script::{Script, millis, paste, say, secs};

scripts![a_replica_that_is_behind_serves_no_read_after_a_barrier];

/// A session that opens takes a reader only as its barrier, and then reads the user's rooms several times without one.
fn a_replica_that_is_behind_serves_no_read_after_a_barrier() -> Script {
    Script::nodes(3).shards(1).run(async |cluster| {
        let [minji] = cluster.people(["minji"]).await;
        let room = cluster.room_of(&[&minji]).await;
        cluster.stop_canaries();
        sleep(secs(10)).await;
        let leader = cluster.leader_of_room(&room).await;
        let follower = cluster.running().into_iter().find(|node| *node != leader).expect("a follower");
        cluster.set_lines_of(follower, Line::new(millis(10), 400));
        paste(&minji, &leader.url(), &room, 30).await;
        let acked = say(&minji, &leader.url(), &room, "hello").await;

        let node = follower.cluster().expect("a node");
        let began = Instant::now();
        let barrier = node.reader(ShardId(0)).await.expect("a reader");
        assert_eq!(barrier.freshness(), Freshness::Current);
        assert!(began.elapsed() >= secs(1), "the replica is not behind");
        let reader = node.reader_now(ShardId(0)).expect("a reader");
        let head = reader.room(&RoomId::parse(&room).expect("an id")).await.expect("a read");
        assert_eq!(head.map(|head| head.last_seq), Some(acked));
    })
}
