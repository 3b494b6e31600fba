//! Promise: two people who talk at a far gateway pay neither for its idle users nor for its busy rooms.

use std::cell::Cell;
use std::time::Duration;

use futures_util::future::join_all;
use madang_loadtest::client::{ClientConnection, PushFeed, SendMessage, ServerPush};
use madang_model::id::ShardId;
use madang_tests::people::{LIMIT, Person};
use tokio::time::{Instant, sleep, timeout};

use crate::line::Line;
use crate::machine::Machine;
use crate::script::{PASTED_BYTES, Script, ScriptSetup, SimCluster, millis, paste, secs};
use crate::timeline::note_measured;

const LINE: Line = Line::new(millis(150), 100_000);
const SHARD: ShardId = ShardId(0);
const IDLE_USERS: usize = 800;
const CONNECTS_AT_ONCE: usize = 100;
/// By then a gateway has its links again.
const SETTLES_WITHIN: Duration = secs(2);
/// How many times longer a fault may delay a message when the idle users are there.
const DEARER_MAX: f64 = 1.3;
/// As many long messages as one user may send at once by default.
const PASTED: usize = 500;

scripts![
    idle_users_add_nothing_to_a_rolling_restart_or_to_a_cut_line,
    a_busy_room_delays_others_at_a_far_gateway_only_by_its_time_on_the_line,
    text_that_is_posted_at_a_gateway_crosses_its_line_once,
];

/// Two people at the gateway, in a room of their own.
struct Conversation {
    room: String,
    speaker: ClientConnection,
    listener: (ClientConnection, PushFeed),
}

fn with_gateways(gateways: u8) -> ScriptSetup {
    Script::nodes(3).shards(1).gateways(gateways).set("http.connections_max", 2_000)
}

/// The same faults strike two gateways, of which one has the idle users.
fn idle_users_add_nothing_to_a_rolling_restart_or_to_a_cut_line() -> Script {
    with_gateways(2).run(async |cluster| {
        let [empty, gateway] = cluster.gateways();
        let mut talks =
            [Conversation::begin(cluster, empty).await, Conversation::begin(cluster, gateway).await];
        let (node_url, url, mut idle) = (cluster.any().url(), gateway.url(), Vec::new());
        let names: Vec<String> = (0..IDLE_USERS).map(|number| format!("idle{number}")).collect();
        for some in names.chunks(CONNECTS_AT_ONCE) {
            let connect = async |name: &String| Person::sign_up(&node_url, name).await.listen(&url).await;
            idle.extend(join_all(some.iter().map(connect)).await);
        }
        // The node that a gateway reads from need not be the leader.
        let restart = async {
            for node in cluster.running() {
                cluster.stop(node).await;
                cluster.start_and_wait(node).await;
                cluster.wait_until_balanced().await;
                sleep(SETTLES_WITHIN).await;
            }
        };
        let cut = async {
            cluster.isolate_silently(&[empty, gateway]);
            sleep(secs(2)).await;
            cluster.heal();
        };
        let delays = [longest_delays(&mut talks, restart).await, longest_delays(&mut talks, cut).await];
        for (fault, [alone, crowded]) in ["restart", "cut"].into_iter().zip(delays) {
            let figures = format!("a {fault} costs {alone:?}, and {crowded:?} with idle users");
            note_measured(format_args!("{figures}"));
            // A fault strikes at any moment of a send's round trip.
            assert!(crowded <= (alone + LINE.round_trip).mul_f64(DEARER_MAX), "{figures}");
        }
        assert!(
            idle.iter().all(|(connection, _)| connection.closed().is_none()),
            "an idle user was sent away"
        );
    })
}

fn a_busy_room_delays_others_at_a_far_gateway_only_by_its_time_on_the_line() -> Script {
    with_gateways(1).run(async |cluster| {
        let [gateway] = cluster.gateways();
        let talk = Conversation::begin(cluster, gateway).await;
        let [writer, reader] = cluster.people(["writer", "reader"]).await;
        let (busy, url) = (cluster.room_of(&[&writer, &reader]).await, cluster.leader_of(SHARD).await.url());
        let _reading = reader.listen(&gateway.url()).await;
        cluster.set_lines_of(gateway, Line { round_trip: millis(250), ..LINE });
        let load = async { assert_eq!(paste(&writer, &url, &busy, PASTED).await, PASTED, "acks") };
        let [longest] = longest_delays(&mut [talk], load).await;
        let on_line = LINE.time_for(PASTED * PASTED_BYTES);
        note_measured(format_args!("the longest message took {longest:?}, the line {on_line:?}"));
        assert!(longest <= 2 * on_line + secs(1), "a message took {longest:?}, the line {on_line:?}");
    })
}

fn text_that_is_posted_at_a_gateway_crosses_its_line_once() -> Script {
    with_gateways(1).run(async |cluster| {
        let ([gateway], [minji]) = (cluster.gateways::<1>(), cluster.people(["minji"]).await);
        let (room, bytes, count) = (cluster.room_of(&[&minji]).await, cluster.count_bytes(), 20);
        assert_eq!(paste(&minji, &gateway.url(), &room, count).await, count, "acks");
        let times = bytes.on_busiest_line() as f64 / (count * PASTED_BYTES) as f64;
        assert!((1.0..=1.3).contains(&times), "{times:.2} times the useful bytes have crossed");
    })
}

/// Talks during the trouble and a little longer. Returns each one's longest time from a send until its listener has it.
async fn longest_delays<const N: usize>(
    talks: &mut [Conversation; N],
    trouble: impl Future<Output = ()>,
) -> [Duration; N] {
    let is_over = &Cell::new(false);
    let trouble = async {
        trouble.await;
        sleep(SETTLES_WITHIN).await;
        is_over.set(true);
    };
    let talking = talks.iter_mut().map(|talk| async move {
        let mut longest = Duration::ZERO;
        while !is_over.get() {
            let began = Instant::now();
            timeout(LIMIT, talk.exchange()).await.expect("the message arrives");
            longest = longest.max(began.elapsed());
        }
        longest
    });
    let ((), delays) = tokio::join!(trouble, join_all(talking));
    delays.try_into().expect("one for each")
}

impl Conversation {
    async fn begin(cluster: SimCluster, gateway: &'static Machine) -> Self {
        let names = ["minji", "jun"].map(|name| format!("{name}{}", gateway.number));
        let [minji, jun] = cluster.people(names.each_ref().map(String::as_str)).await;
        let (url, room) = (gateway.url(), cluster.room_of(&[&minji, &jun]).await);
        cluster.set_lines_of(gateway, LINE);
        Self {
            room,
            speaker: minji.connect(&url).await.expect("a connection"),
            listener: jun.listen(&url).await,
        }
    }

    async fn exchange(&mut self) {
        let cid = rand::random::<u64>().to_string();
        let message = SendMessage { room: &self.room, cid: &cid, text: "hello", after: None };
        let seq = loop {
            match self.speaker.send(message, LIMIT).await {
                Ok(ack) => break ack.seq,
                Err(error) => assert!(error.is_temporary() && self.speaker.closed().is_none(), "{error}"),
            }
            sleep(millis(50)).await;
        };
        loop {
            let (_, push) = self.listener.1.next().await.expect("the listener stays connected");
            if matches!(push, ServerPush::Event(event) if event.seq == seq) {
                return;
            }
        }
    }
}
