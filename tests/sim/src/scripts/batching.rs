//! Promise: under load, messages share raft entries, syncs and messages between nodes, and a lone
//! message waits for no others. These counts decide the CPU time of an ack, and unlike times they are not noisy.

use std::time::Duration;

use futures_util::future::join_all;
use madang_loadtest::client::{ClientConnection, ClientEventKind, PushFeed, SendMessage, ServerPush};
use madang_tests::people::LIMIT;
use madang_tests::workload::{Chat, Workload};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep, sleep_until, timeout};

use crate::script::{Script, SimCluster, millis, secs};
use crate::timeline::note_measured;

scripts![
    messages_under_load_share_their_costs_in_one_shard,
    messages_under_load_share_their_costs_in_eight_shards,
    a_lone_message_waits_for_no_batch,
    requests_after_a_pause_share_turns_and_slow_no_busy_client,
    requests_in_turns_keep_their_order_when_the_leader_stops
];

/// The bounds: the least number of commands in an entry, and the most of everything else.
const ONE_SHARD: Counts = Counts { commands: 20.0, syncs: 0.15, peer_messages: 2.0 };
const EIGHT_SHARDS: Counts = Counts { commands: 4.0, syncs: 0.3, peer_messages: 3.0 };

const IN_TURNS: Counts = Counts { commands: 25.0, syncs: 0.25, peer_messages: 6.5 };

/// Each types and sends once in so many milliseconds, which makes 1,000 messages a second.
const PAUSING_SENDERS: usize = 180;
/// The default length of a turn.
const TURN: Duration = millis(20);

/// Each has one message under way, in a room of two.
const SENDERS: usize = 48;
/// Messages of each sender before the count begins: room actors start, and the nodes find that they are busy.
const WARM_UP_MESSAGES: usize = 4;
const COUNTED_MESSAGES: usize = 12;

/// The longest wait for a batch that can be set.
const GATHER_MS: u64 = 100;
/// Enough for six hops and a sync.
const LONE_ACK_MAX: Duration = millis(30);

/// Sums over all nodes.
#[derive(Debug, Clone, Copy)]
struct Counts {
    /// Commands in a raft entry.
    commands: f64,
    /// Syncs of the log for each ack.
    syncs: f64,
    /// Requests, responses and other messages between nodes for each ack, on both lanes.
    peer_messages: f64,
}

/// One of the two members of a room.
struct Sender {
    connection: ClientConnection,
    feed: PushFeed,
    room: String,
    user: String,
    sent: usize,
}

fn messages_under_load_share_their_costs_in_one_shard() -> Script {
    count_under_load(1, ONE_SHARD)
}

fn messages_under_load_share_their_costs_in_eight_shards() -> Script {
    count_under_load(8, EIGHT_SHARDS)
}

fn a_lone_message_waits_for_no_batch() -> Script {
    Script::nodes(3).shards(1).fast_machines().set("raft.gather_ms", GATHER_MS).run(async |cluster| {
        let mut senders = senders(cluster, 6).await;
        // The leader has been busy, and must notice that this is over.
        closed_loop(&mut senders, COUNTED_MESSAGES).await;
        let mut waits = Vec::new();
        for sender in &mut senders {
            sleep(millis(3 * GATHER_MS)).await;
            let began = Instant::now();
            sender.send().await;
            waits.push(began.elapsed());
        }
        note_measured(format_args!("acks of lone messages, two through each node: {waits:?}"));
        assert!(waits.iter().all(|wait| *wait <= LONE_ACK_MAX), "{waits:?}, but at most {LONE_ACK_MAX:?}");
    })
}

fn requests_after_a_pause_share_turns_and_slow_no_busy_client() -> Script {
    Script::nodes(3).shards(1).fast_machines().set("http.connections_max", 2_000).run(async |cluster| {
        let mut senders = senders(cluster, PAUSING_SENDERS + 2).await;
        let (pausing, others) = senders.split_at_mut(PAUSING_SENDERS);
        let (busy, round) = (&mut others[0], millis(PAUSING_SENDERS as u64));
        let alone = busy.mean_ack(20).await;
        let watch = async {
            // The nodes find that they are busy.
            sleep(2 * round).await;
            let before = totals(cluster);
            sleep(2 * round).await;
            (Counts::since(cluster, before, 2 * PAUSING_SENDERS), busy.mean_ack(20).await)
        };
        let (longest, (counts, beside)) = tokio::join!(open_loop(pausing, 6), watch);
        let mut lone = Duration::ZERO;
        for _ in 0..10 {
            // Each would wait for another part of a turn.
            sleep(millis(100) + TURN / 3).await;
            lone += busy.mean_ack(1).await / 10;
        }
        note_measured(format_args!("{counts:.2?}, longest ack {longest:?}"));
        note_measured(format_args!(
            "acks before the load {alone:?}, beside it {beside:?}, after it {lone:?}"
        ));
        assert!(counts.are_within(IN_TURNS), "{counts:.2?}, but the bounds are {IN_TURNS:.2?}");
        assert!(longest <= TURN + LONE_ACK_MAX, "an ack took {longest:?}");
        assert!(beside <= alone + TURN / 4, "a busy client's ack took {beside:?}, and {alone:?} alone");
        assert!(lone <= alone + TURN / 10, "an ack took {lone:?} after the load, and {alone:?} before");
    })
}

fn requests_in_turns_keep_their_order_when_the_leader_stops() -> Script {
    // Turns of 40 ms begin at 100 requests a second on a node. These writers make 167.
    let setup = Script::nodes(3).shards(1).fast_machines().set("raft.gather_ms", 20);
    setup.set("http.connections_max", 2_000).run(async |cluster| {
        let chat = Chat { writers: 100, readers: 1, rooms: 50, sends_per_second: 5, ..Chat::default() };
        let chat = Workload::begin(&cluster.urls(), "turns", chat).await;
        sleep(secs(1)).await;
        cluster.stop(cluster.leader_of_room(&chat.rooms[0]).await).await;
        cluster.assert_nothing_lost(chat).await;
    })
}

fn count_under_load(shards: u16, bounds: Counts) -> Script {
    Script::nodes(3).shards(shards).fast_machines().run(async move |cluster| {
        let mut senders = senders(cluster, SENDERS).await;
        closed_loop(&mut senders, WARM_UP_MESSAGES).await;
        let before = totals(cluster);
        closed_loop(&mut senders, COUNTED_MESSAGES).await;
        let counts = Counts::since(cluster, before, SENDERS * COUNTED_MESSAGES);
        note_measured(format_args!("shards: {shards}, {counts:.2?}"));
        assert!(counts.are_within(bounds), "{counts:.2?}, but the bounds are {bounds:.2?}");
    })
}

impl Counts {
    /// For so many acks since these [`totals`].
    fn since(cluster: SimCluster, before: [f64; 6], acks: usize) -> Self {
        let (after, acks) = (totals(cluster), acks as f64);
        let [commands, entries, syncs, raft_messages, bulk_messages, socket_writes]: [f64; 6] =
            std::array::from_fn(|index| after[index] - before[index]);
        let counts = Self {
            commands: commands / entries,
            syncs: syncs / acks,
            peer_messages: (raft_messages + bulk_messages) / acks,
        };
        let is_counted = [entries, syncs, raft_messages, socket_writes].iter().all(|count| *count > 0.0);
        assert!(is_counted, "a metric does not count: {counts:.2?}");
        counts
    }

    fn are_within(self, bounds: Self) -> bool {
        self.commands >= bounds.commands
            && self.syncs <= bounds.syncs
            && self.peer_messages <= bounds.peer_messages
    }
}

impl Sender {
    async fn send(&mut self) {
        self.sent += 1;
        let cid = format!("{}-{}", self.user, self.sent);
        let message = SendMessage { room: &self.room, cid: &cid, text: "hello", after: None };
        self.connection.send(message, LIMIT).await.expect("an ack");
    }

    /// Sends so many messages, one after the other.
    async fn mean_ack(&mut self, messages: u32) -> Duration {
        let began = Instant::now();
        for _ in 0..messages {
            self.send().await;
        }
        began.elapsed() / messages
    }

    async fn receive_message(&mut self) {
        loop {
            let (_, push) = timeout(LIMIT, self.feed.next()).await.expect("a push").expect("a connection");
            if let ServerPush::Event(event) = push
                && matches!(event.kind, ClientEventKind::Message { .. })
            {
                return;
            }
        }
    }
}

/// So many senders, spread evenly over the nodes. The two members of a room are at different nodes.
async fn senders(cluster: SimCluster, count: usize) -> Vec<Sender> {
    let (people, urls) = (cluster.crowd(count).await, cluster.urls());
    let opening = people.chunks(2).map(|pair| async move { cluster.room_of(&[&pair[0], &pair[1]]).await });
    let rooms = join_all(opening).await;
    let connecting = people.iter().enumerate().map(|(number, person)| {
        let (url, room) = (urls[number % urls.len()].clone(), rooms[number / 2].clone());
        async move {
            let (connection, feed) = person.listen(&url).await;
            Sender { connection, feed, room, user: person.user.clone(), sent: 0 }
        }
    });
    let senders = join_all(connecting).await;
    // Joins and connections cause commands of their own.
    sleep(secs(1)).await;
    senders
}

/// Each sender sends so many messages, one after the other, and receives all messages of its room.
async fn closed_loop(senders: &mut [Sender], messages: usize) {
    join_all(senders.iter_mut().map(|sender| async move {
        for _ in 0..messages {
            sender.send().await;
        }
        for _ in 0..2 * messages {
            sender.receive_message().await;
        }
    }))
    .await;
}

/// Each millisecond the next sender types, sends and then marks its room as read, for so many rounds. Returns the longest time to an ack.
async fn open_loop(senders: &mut [Sender], rounds: u64) -> Duration {
    let (began, count) = (Instant::now(), senders.len() as u64);
    let sending = senders.iter_mut().zip(0..).map(|(sender, number)| async move {
        let (typing, mut longest) = (json!({ "room": sender.room, "on": true }), Duration::ZERO);
        for round in 0..rounds {
            sleep_until(began + millis(round * count + number)).await;
            // In every round it would be more than a user may.
            let typed = match round {
                0 => None,
                _ => Some(sender.connection.begin("typing", &typing).await.expect("a connection")),
            };
            longest = longest.max(sender.mean_ack(1).await);
            if let Some(typed) = typed {
                typed.wait::<Value>(LIMIT).await.expect("a response");
            }
            let marker = json!({ "room": sender.room, "seq": round + 1 });
            sender.connection.call::<Value>("mark_read", &marker, LIMIT).await.expect("a marker");
        }
        for _ in 0..2 * rounds {
            sender.receive_message().await;
        }
        longest
    });
    join_all(sending).await.into_iter().max().expect("a sender")
}

/// The counters, summed over all nodes. They are read directly, because a request would write to a socket.
fn totals(cluster: SimCluster) -> [f64; 6] {
    let nodes: Vec<_> = cluster.running().iter().map(|it| it.node().expect("a node").metrics()).collect();
    [
        "commands_total",
        "raft_proposed_entries_total",
        "log_sync_duration_seconds_count",
        "link_raft_messages_total",
        "link_bulk_messages_total",
        "socket_writes_total",
    ]
    .map(|name| nodes.iter().map(|metrics| metrics.get(name).expect(name)).sum::<f64>())
}
