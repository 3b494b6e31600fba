//! Promise: with the default timers, an ack takes the sync that is under way and its own, at any speed of the disks.

use std::time::Duration;

use futures_util::future::join_all;
use madang_loadtest::client::SendMessage;
use madang_test_support::ask_until;
use madang_tests::people::{LIMIT, Person};
use tokio::time::{Instant, sleep};

use crate::script::{Script, millis, secs};
use crate::timeline::note_measured;

const PEOPLE: usize = 8;
const MESSAGES_OF_EACH: usize = 8;
/// The syncs that half of the acks may take.
const MEDIAN_SYNCS_MAX: f64 = 2.5;

scripts![
    an_ack_takes_two_slow_syncs_with_few_entries_in_flight,
    an_ack_takes_two_slow_syncs_with_many_entries_in_flight,
    a_new_leader_is_elected_on_slow_disks,
    a_single_node_splits_and_restarts_on_a_slow_disk,
    three_nodes_split_and_restart_on_slow_disks,
];

fn an_ack_takes_two_slow_syncs_with_few_entries_in_flight() -> Script {
    talk_on_slow_disks(2)
}

fn an_ack_takes_two_slow_syncs_with_many_entries_in_flight() -> Script {
    talk_on_slow_disks(32)
}

/// A vote is synced at both ends, which takes longer than the election timeout.
fn a_new_leader_is_elected_on_slow_disks() -> Script {
    Script::nodes(3).shards(1).run(async |cluster| {
        let [minji] = cluster.people(["minji"]).await;
        let room = cluster.room_of(&[&minji]).await;
        cluster.slow_syncs(millis(700));
        cluster.assert_next_send_acked_within(&minji, &room, secs(5)).await;
        let leader = cluster.leader_of_room(&room).await;
        cluster.kill(leader);
        let began = Instant::now();
        cluster.assert_next_send_acked_within(&minji, &room, secs(15)).await;
        note_measured(format_args!("the new leader serves after {:?}", began.elapsed()));

        cluster.start(leader);
        cluster.wait_until_balanced().await;
        cluster.assert_next_send_acked_within(&minji, &room, secs(15)).await;
        let elections = cluster.elections();
        sleep(secs(30)).await;
        assert_eq!(cluster.elections(), elections, "elections go on after the shard was handed back");
        cluster.assert_next_send_acked_within(&minji, &room, secs(5)).await;
    })
}

fn a_single_node_splits_and_restarts_on_a_slow_disk() -> Script {
    split_and_restart(1)
}

fn three_nodes_split_and_restart_on_slow_disks() -> Script {
    split_and_restart(3)
}

fn split_and_restart(nodes: u8) -> Script {
    Script::nodes(nodes).shards(1).run(async |cluster| {
        let [minji] = cluster.people(["minji"]).await;
        let room = cluster.room_of(&[&minji]).await;
        for (shards, sync) in [(2, millis(100)), (3, millis(700))] {
            cluster.slow_syncs(sync);
            cluster.operator().want_shards(shards).await.expect("more shards");
            ask_until("the new shard has a leader", secs(3) + 20 * sync, async || {
                let overview = cluster.operator().overview().await.expect("an overview");
                overview.slots().shards() == shards && overview.growth.is_some_and(|it| !it.is_splitting)
            })
            .await;
        }
        let leader = cluster.leader_of_room(&room).await;
        cluster.kill(leader);
        cluster.start_and_wait(leader).await;
        cluster.assert_next_send_acked_within(&minji, &room, secs(15)).await;
    })
}

fn talk_on_slow_disks(entries_in_flight: usize) -> Script {
    Script::nodes(3).shards(1).set("raft.entries_in_flight", entries_in_flight).run(async |cluster| {
        let (people, urls) = (cluster.crowd(PEOPLE).await, cluster.urls());
        let room = cluster.room_of(&people.iter().collect::<Vec<_>>()).await;
        let elections = cluster.elections();
        for sync in [millis(200), millis(700)] {
            cluster.slow_syncs(sync);
            let talks = people.iter().zip(urls.iter().cycle()).map(|(who, url)| talk(who, url, &room, sync));
            let mut waits = join_all(talks).await.concat();
            waits.sort_unstable();
            let syncs = waits[waits.len() / 2].div_duration_f64(sync);
            note_measured(format_args!("half of the acks take up to {syncs:.2} syncs of {sync:?}"));
            assert!((1.0..=MEDIAN_SYNCS_MAX).contains(&syncs), "an ack takes {syncs:.2} syncs of {sync:?}");
        }
        assert_eq!(cluster.elections(), elections, "slow disks have caused an election");
    })
}

/// Returns how long each ack took. The pauses let sends fall at any moment of a sync.
async fn talk(person: &Person, url: &str, room: &str, sync: Duration) -> Vec<Duration> {
    let (connection, mut waits) = (person.connect(url).await.expect("a connection"), Vec::new());
    for number in 0..MESSAGES_OF_EACH {
        sleep(sync.mul_f64(rand::random())).await;
        let (cid, began) = (format!("{}-{number}", sync.as_millis()), Instant::now());
        let message = SendMessage { room, cid: &cid, text: "hello", after: None };
        connection.send(message, LIMIT).await.expect("an ack at the first try");
        waits.push(began.elapsed());
    }
    waits
}
