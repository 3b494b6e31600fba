//! Promise: on a slow line between nodes, a send waits only for the bytes in front of it, and these cross the line once.

use std::time::Duration;

use madang_loadtest::client::SendMessage;
use madang_model::id::ShardId;
use madang_tests::people::Person;
use tokio::time::{Instant, sleep};

use crate::line::Line;
use crate::script::{ByteCount, PASTED_BYTES, Script, SimCluster, millis, paste, secs};
use crate::timeline::note_measured;

const LINE: Line = Line::new(millis(70), 20_000);
const SHARD: ShardId = ShardId(0);
/// Messages of 5 MB in all.
const PASTED: usize = 320;
/// No command is larger with the default settings.
const LARGEST_BYTES: usize = madang_cluster::ENTRY_BYTES;
/// The bytes that may cross a line for each useful one.
const OVERHEAD_MAX: f64 = 1.3;

scripts![
    pasted_text_delays_others_only_by_its_time_on_the_line,
    text_that_is_pasted_at_a_follower_crosses_each_line_once,
    an_entry_of_the_largest_size_crosses_a_slow_line_once,
    an_entry_may_be_on_the_line_for_longer_than_a_command_waits_in_silence,
    a_retry_does_not_send_again_what_is_still_on_the_line,
    a_new_replica_catches_up_over_a_slow_line_while_people_talk,
];

fn pasted_text_delays_others_only_by_its_time_on_the_line() -> Script {
    Script::nodes(3).shards(1).set("http.connections_max", 2 * PASTED).run(async |cluster| {
        let url = cluster.leader_of(SHARD).await.url();
        talk_beside(cluster, LINE, PASTED * PASTED_BYTES, async |person, room| {
            assert_eq!(paste(person, &url, room, PASTED).await, PASTED, "acks");
        })
        .await;
    })
}

/// The text is on the line for longer than a command may wait in silence.
fn text_that_is_pasted_at_a_follower_crosses_each_line_once() -> Script {
    Script::nodes(3).shards(1).set("http.connections_max", 2 * PASTED).run(async |cluster| {
        let leader = cluster.leader_of(SHARD).await;
        let url = cluster.running().into_iter().find(|node| *node != leader).expect("a follower").url();
        talk_beside(
            cluster,
            Line::new(LINE.round_trip, 8_000),
            PASTED * PASTED_BYTES,
            async |person, room| {
                assert_eq!(paste(person, &url, room, PASTED).await, PASTED, "acks");
            },
        )
        .await;
    })
}

fn an_entry_of_the_largest_size_crosses_a_slow_line_once() -> Script {
    send_largest_entry(LINE, 0)
}

fn an_entry_may_be_on_the_line_for_longer_than_a_command_waits_in_silence() -> Script {
    send_largest_entry(Line::new(LINE.round_trip, 2_000), 0)
}

fn a_retry_does_not_send_again_what_is_still_on_the_line() -> Script {
    send_largest_entry(Line::new(LINE.round_trip, 400), 2)
}

fn send_largest_entry(line: Line, retries_max: usize) -> Script {
    let setup = Script::nodes(3)
        .shards(1)
        .set("limits.text_bytes_max", LARGEST_BYTES)
        .set("limits.frame_bytes_max", 2 * LARGEST_BYTES)
        .set("limits.outbound_bytes_max", 2 * LARGEST_BYTES)
        .set("rooms.hot_tail_bytes_max", 2 * LARGEST_BYTES);
    setup.run(async move |cluster| {
        let (url, text) = (cluster.leader_of(SHARD).await.url(), "x".repeat(LARGEST_BYTES));
        talk_beside(cluster, line, LARGEST_BYTES, async |person, room| {
            let message = SendMessage { room, cid: "large", text: &text, after: None };
            let (http, mut retries) = (person.http(&url), 0);
            while let Err(error) = http.send(message).await {
                retries += 1;
                assert!(error.is_temporary() && retries <= retries_max, "try {retries}: {error}");
            }
        })
        .await;
    })
}

fn a_new_replica_catches_up_over_a_slow_line_while_people_talk() -> Script {
    Script::nodes(2).spares(1).shards(1).set("http.connections_max", 2 * PASTED).run(async |cluster| {
        let ([minji], url) = (cluster.people(["minji"]).await, cluster.leader_of(SHARD).await.url());
        let (room, useful) = (cluster.room_of(&[&minji]).await, PASTED * PASTED_BYTES);
        assert_eq!(paste(&minji, &url, &room, PASTED).await, PASTED, "acks");
        cluster.set_lines(LINE);
        let (bytes, began, new) = (cluster.count_bytes(), Instant::now(), cluster.add_node());
        // A join takes seconds also without data.
        let limit = bound_for(LINE, useful) + secs(5);
        while !cluster.voters_of(SHARD).contains(&new) {
            assert!(began.elapsed() < limit, "the new replica has no vote after {limit:?}");
            cluster.assert_next_send_acked_within(&minji, &room, bound_for(LINE, useful)).await;
            sleep(millis(200)).await;
        }
        note_measured(format_args!("the new replica votes after {:?}", began.elapsed()));
        assert_crossed_once(&bytes, useful);
    })
}

/// `load` sends so many `useful` bytes to a room, while somebody else talks in another one.
async fn talk_beside(cluster: SimCluster, line: Line, useful: usize, load: impl AsyncFnOnce(&Person, &str)) {
    let [minji, jun] = cluster.people(["minji", "jun"]).await;
    let (busy, quiet) = (cluster.room_of(&[&minji]).await, cluster.room_of(&[&jun]).await);
    cluster.set_lines(line);
    let (elections, bytes, began) = (cluster.elections(), cluster.count_bytes(), Instant::now());
    let talk = async {
        let mut longest = Duration::ZERO;
        while began.elapsed() < bound_for(line, useful) {
            sleep(millis(200)).await;
            let sent = Instant::now();
            cluster.assert_next_send_acked_within(&jun, &quiet, bound_for(line, useful)).await;
            longest = longest.max(sent.elapsed());
        }
        longest
    };
    let ((), longest) = tokio::join!(load(&minji, &busy), talk);
    note_measured(format_args!("the longest ack took {longest:?}, the line {:?}", line.time_for(useful)));
    assert_eq!(cluster.elections(), elections, "the load has caused an election");
    assert_crossed_once(&bytes, useful);
}

fn bound_for(line: Line, useful: usize) -> Duration {
    2 * line.time_for(useful) + secs(1)
}

fn assert_crossed_once(bytes: &ByteCount, useful: usize) {
    let times = bytes.on_busiest_line() as f64 / useful as f64;
    note_measured(format_args!("{times:.2} times the useful bytes have crossed"));
    assert!((1.0..=OVERHEAD_MAX).contains(&times), "{times:.2} times the useful bytes have crossed");
}
