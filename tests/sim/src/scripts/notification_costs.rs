//! Promise: also on a cluster with more nodes than replicas, a send to people with phones causes a bounded number of messages
//! between nodes. A request and its response are two. Sends come one at a time, since batches would hide a loop of requests.
//! A notification that is late costs no more than one on time.

use std::time::Duration;

use futures_util::future::join_all;
use madang_tests::people::Person;
use reqwest::Method;
use serde_json::json;
use tokio::time::{Instant, sleep, sleep_until};

use super::crowds::subscribe;
use crate::script::{Script, ScriptSetup, SimCluster, millis, request, say, secs};
use crate::timeline::{complain, note_measured};

/// The phones of a room, and the most messages between nodes for a send to it. One phone is a direct room.
const THREE_NODES: [(usize, f64); 3] = [(1, 4.0), (5, 5.0), (25, 6.0)];
const NINE_NODES: [(usize, f64); 3] = [(1, 16.0), (5, 30.0), (25, 45.0)];
const EIGHTEEN_NODES: [(usize, f64); 3] = [(1, 16.0), (5, 35.0), (25, 75.0)];
/// Each room gets its sends at another node.
const ROOMS: usize = 6;
/// So many that what idle nodes send meanwhile, which varies, changes the result by about one.
const SENDS: usize = 72;
const COUNTED_FOR: Duration = secs(12);

scripts![
    a_send_to_phones_stays_within_its_messages_between_three_nodes,
    a_send_to_phones_stays_within_its_messages_between_nine_nodes,
    a_send_to_phones_stays_within_its_messages_between_eighteen_nodes,
    a_notification_that_is_late_costs_no_more
];

fn a_send_to_phones_stays_within_its_messages_between_three_nodes() -> Script {
    counted(Script::nodes(3).shards(1), THREE_NODES)
}

fn a_send_to_phones_stays_within_its_messages_between_nine_nodes() -> Script {
    counted(Script::nodes(9).shards(16), NINE_NODES)
}

fn a_send_to_phones_stays_within_its_messages_between_eighteen_nodes() -> Script {
    counted(Script::nodes(18).shards(32), EIGHTEEN_NODES)
}

fn counted(setup: ScriptSetup, limits: [(usize, f64); 3]) -> Script {
    // No message waits for a summary. For as long as a focus holds, a new leader asks all nodes who is connected.
    let setup = setup.set("notifications.later_ms", 100).set("notifications.focus_ms", 5_000);
    setup.set("storage.compare_every_ms", 0).run(async move |cluster| {
        let (people, urls) = (cluster.crowd(26).await, cluster.urls());
        let (sender, offline) = people.split_first().expect("people");
        join_all(offline.iter().map(|person| subscribe(person, &urls[0]))).await;
        let rooms = limits.map(|(phones, _)| rooms_of(cluster, sender, offline, phones));
        let rooms = join_all(rooms).await;
        sleep(secs(8)).await;
        let idle = messages(cluster);
        sleep(COUNTED_FOR).await;
        let idle = messages(cluster) - idle;
        for ((phones, limit), rooms) in limits.into_iter().zip(rooms) {
            let (before, notified, begun) = (messages(cluster), cluster.notified().len(), Instant::now());
            for (room, url) in rooms.iter().zip(&urls).cycle().take(SENDS) {
                let cid = rand::random::<u64>().to_string();
                tokio::join!(say(sender, url, room, &cid), sleep(millis(150)));
            }
            sleep_until(begun + COUNTED_FOR).await;
            let each = (messages(cluster) - before - idle) / SENDS as f64;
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

/// The same sends twice: first while the fan-out runs, and then while it is down for a minute.
fn a_notification_that_is_late_costs_no_more() -> Script {
    Script::nodes(3).shards(1).set("storage.compare_every_ms", 0).run(async |cluster| {
        let (people, url) = (cluster.crowd(25).await, cluster.any().url());
        join_all(people.iter().map(|person| subscribe(person, &url))).await;
        let (mut costs, nodes) = (Vec::new(), cluster.running());
        let fail = |task| {
            nodes
                .iter()
                .for_each(|node| node.cluster().expect("a cluster").supervisor().panic_switch().set(task))
        };
        for (sender, is_late) in people.iter().zip([false, true]) {
            let rooms = [
                rooms_of(cluster, sender, &people[2..], 1).await,
                rooms_of(cluster, sender, &people[2..], 5).await,
            ]
            .concat();
            sleep(secs(8)).await;
            fail(is_late.then_some("notification follower"));
            let (before, notified) = (work(cluster), cluster.notified().len());
            for room in &rooms {
                say(sender, &url, room, "hello").await;
                sleep(millis(100)).await;
            }
            sleep(secs(60)).await;
            assert_eq!(cluster.notified().len() - notified, if is_late { 0 } else { 6 * ROOMS });
            fail(None);
            sleep(secs(40)).await;
            assert_eq!(cluster.notified().len() - notified, 6 * ROOMS);
            costs.push(Vec::from_iter(
                work(cluster).into_iter().zip(before).map(|(after, before)| after - before),
            ));
        }
        note_measured(format_args!("{WORK:?} on time and late: {costs:?}"));
        assert!(costs[1].iter().zip(&costs[0]).all(|(late, on_time)| late <= on_time), "{WORK:?}: {costs:?}");
    })
}

const WORK: [&str; 3] = ["rows_read_total", "rows_written_total", "commands_total"];

fn work(cluster: SimCluster) -> [f64; 3] {
    WORK.map(|name| {
        cluster.running().into_iter().map(|node| node.node().expect("a node").metrics()[name]).sum()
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
    join_all((0..ROOMS).map(room)).await
}

/// Without those of raft.
pub(super) fn messages(cluster: SimCluster) -> f64 {
    let of_node = cluster.running().into_iter().map(|node| node.node().expect("a node").metrics());
    of_node.map(|metrics| metrics["link_bulk_messages_total"]).sum()
}
