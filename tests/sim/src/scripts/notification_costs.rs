//! Promise: on a cluster with more nodes than replicas, a send to people with phones causes a bounded number of messages
//! between nodes. A request and its response are two. Sends come one at a time, since batches would hide a loop of requests.

use futures_util::future::join_all;
use madang_tests::people::Person;
use reqwest::Method;
use serde_json::json;
use tokio::time::{Instant, sleep};

use super::crowds::subscribe;
use crate::script::{Script, SimCluster, millis, request, say, secs};
use crate::timeline::{complain, note_measured};

/// The phones of a room, and the most messages between nodes for a send to it. One phone is a direct room.
const NINE_NODES: [(usize, f64); 3] = [(1, 45.0), (5, 135.0), (25, 375.0)];
/// Each in a room of its own, and at another node.
const SENDS: usize = 6;

scripts![a_send_to_phones_stays_within_its_messages_between_nine_nodes];

fn a_send_to_phones_stays_within_its_messages_between_nine_nodes() -> Script {
    let setup = Script::nodes(9).shards(16).set("storage.compare_every_ms", 0);
    setup.run(async |cluster| {
        let (people, urls) = (cluster.crowd(26).await, cluster.urls());
        let (sender, offline) = people.split_first().expect("people");
        join_all(offline.iter().map(|person| subscribe(person, &urls[0]))).await;
        let rooms = NINE_NODES.map(|(phones, _)| rooms_of(cluster, sender, offline, phones));
        let rooms = join_all(rooms).await;
        sleep(secs(8)).await;
        let idle = messages(cluster);
        sleep(secs(5)).await;
        let idle_per_s = (messages(cluster) - idle) / 5.0;
        for ((phones, limit), rooms) in NINE_NODES.into_iter().zip(rooms) {
            let (before, notified, begun) = (messages(cluster), cluster.notified().len(), Instant::now());
            for (room, url) in rooms.iter().zip(&urls) {
                say(sender, url, room, "hello").await;
                sleep(millis(800)).await;
            }
            let each =
                (messages(cluster) - before - idle_per_s * begun.elapsed().as_secs_f64()) / SENDS as f64;
            assert_eq!(cluster.notified().len() - notified, phones * SENDS, "notifications");
            let figures =
                format!("{each:.1} messages between nodes for {phones} phones; at most {limit} are allowed");
            note_measured(format_args!("{figures}"));
            if each > limit {
                complain(figures);
            }
        }
    })
}

async fn rooms_of(cluster: SimCluster, sender: &Person, offline: &[Person], phones: usize) -> Vec<String> {
    let room = async |first: usize| {
        let members =
            Vec::from_iter([sender].into_iter().chain(offline.iter().cycle().skip(first).take(phones)));
        if phones > 1 {
            return cluster.room_of(&members).await;
        }
        let direct = json!({ "kind": "direct", "with": members[1].user });
        let room = request(sender, &cluster.any().url(), Method::POST, "/v1/rooms", direct).await;
        room.expect("a room")["room"].as_str().expect("an id").to_owned()
    };
    join_all((0..SENDS).map(room)).await
}

/// Without those of raft.
fn messages(cluster: SimCluster) -> f64 {
    let of_node = cluster.running().into_iter().map(|node| node.node().expect("a node").metrics());
    of_node.map(|metrics| metrics["link_bulk_messages_total"]).sum()
}
