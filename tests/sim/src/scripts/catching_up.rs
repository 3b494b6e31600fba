//! Promise: after a start, a change of leader or a split, catching up costs what was missed, however many rooms there are.

use std::time::Duration;

use futures_util::future::join_all;
use madang_model::id::ShardId;
use reqwest::Method;
use serde_json::json;
use tokio::time::sleep;

use crate::machine::Machine;
use crate::neighbours::text;
use crate::script::{Script, ScriptSetup, SimCluster, metric, request, say, secs};

/// To look into a room takes at least two rows.
const ROOMS: u64 = 600;
const AT_ONCE: u64 = 30;
/// Longer than notifications wait to store their position, and than an election takes.
const SETTLED_AFTER: Duration = secs(8);

scripts![a_start_reads_no_quiet_room, a_new_leader_reads_no_quiet_room, a_new_shard_reads_no_quiet_room];

fn a_start_reads_no_quiet_room() -> Script {
    setup(1).run(async |cluster| {
        let node = cluster.any();
        fill(cluster).await;
        cluster.stop(node).await;
        cluster.start_and_wait(node).await;
        assert_few_reads(node, 0).await;
    })
}

fn a_new_leader_reads_no_quiet_room() -> Script {
    setup(3).run(async |cluster| {
        fill(cluster).await;
        let (old, nodes) = (cluster.leader_of(ShardId(0)).await, cluster.nodes::<3>());
        let before = join_all(nodes.map(rows_read)).await;
        cluster.kill(old);
        let new = cluster.leader_of(ShardId(0)).await;
        assert_few_reads(new, before[nodes.iter().position(|node| node.url() == new.url()).unwrap()]).await;
    })
}

fn a_new_shard_reads_no_quiet_room() -> Script {
    setup(1).run(async |cluster| {
        fill(cluster).await;
        let before = rows_read(cluster.any()).await;
        cluster.operator().want_shards(2).await.expect("more shards");
        assert_few_reads(cluster.any(), before).await;
        assert_eq!(cluster.slots().shards(), 2);
    })
}

fn setup(nodes: u8) -> ScriptSetup {
    Script::nodes(nodes).shards(1).set("limits.commands_per_second", 0)
}

/// Leaves many quiet rooms, and one with a message behind the position that notifications have stored.
async fn fill(cluster: SimCluster) {
    let ([minji], url) = (cluster.people(["minji"]).await, cluster.any().url());
    let create = async || {
        let group = json!({ "kind": "group", "title": "Quiet" });
        text(&request(&minji, &url, Method::POST, "/v1/rooms", group).await.expect("a room")["room"])
    };
    for _ in 0..ROOMS / AT_ONCE {
        join_all((0..AT_ONCE).map(|_| create())).await;
    }
    sleep(SETTLED_AFTER).await;
    // The position of the first event after a pause is stored at once.
    let room = create().await;
    sleep(secs(1)).await;
    say(&minji, &url, &room, "hello").await;
    // A follower that has not applied the message yet would get it from the feed, and have nothing to catch up on.
    sleep(secs(1)).await;
}

async fn assert_few_reads(node: &Machine, before: u64) {
    sleep(SETTLED_AFTER).await;
    let read = rows_read(node).await - before;
    assert!(read < ROOMS, "{read} rows were read with {ROOMS} quiet rooms");
}

async fn rows_read(node: &Machine) -> u64 {
    metric(node, "madang_rows_read_total").await
}
