//! Promise: a message of a realistic workload costs few rows, commands, frames and writes. These counts decide what an operator
//! pays, and unlike times they are the same on every machine.
//!
//! The count runs from rest to rest, so work that is put off for a moment counts too. The summaries of groups, which go
//! out after a minute, do not. `--nocapture` prints the counts, and every counter of the nodes that has moved.

mod circle;

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::join_all;
use madang_model::row::table;
use tokio::time::{Instant, sleep};

use self::circle::{Circle, MEMBERS, ONLINE};
use crate::script::{Script, ScriptSetup, SimCluster, millis, secs};
use crate::timeline::{complain, note_measured};

scripts![
    a_message_of_a_realistic_workload_stays_within_its_counts,
    a_message_to_a_silent_room_stays_within_its_counts,
];

/// What is counted, its counters, and the most for one message. All are sums over the three nodes.
type Limits = &'static [(&'static str, &'static [&'static str], f64)];

const BUSY_ROOMS: Limits = &[
    ("rows read from the store", &[STORE_READS], 10.0),
    ("rows read, from the row cache too", &["rows_read_total"], 46.0),
    ("rows written", &["rows_written_total"], 20.5),
    ("commands", &["commands_total"], 1.33),
    ("frames between nodes", &["link_raft_messages_total", "link_bulk_messages_total"], 4.6),
    ("writes to the sockets of nodes", &[LINK_WRITES], 3.1),
    ("writes to the sockets of clients", &["socket_writes_total"], 4.1),
];
/// The name of a table counts its reads, also those from the row cache.
const SILENT_ROOMS: Limits = &[
    ("the room, by each replica, its owner, notifications, presence, and the log for names", &["ROOM"], 7.5),
    ("members, by each replica, typing and notifications", &["MEMBER"], 6.9),
    ("the record of the send and the blocks of a pair, by each replica", &["SENT", "DIRECT_BLOCKS"], 5.7),
    ("the log, by read markers and notifications", &["ROOM_LOG", "ANNOTATIONS"], 5.4),
    (
        "accounts and sessions, by notifications on each replica, and by connections",
        &["USER", "SESSION"],
        7.8,
    ),
    ("lists of rooms, by notifications, connections and presence", &["USER_ROOM"], 2.9),
    ("settings and blocks, by notifications", &["NOTIFICATION_SETTINGS", "CONTACT_SETTINGS", "BLOCK"], 4.1),
    ("inboxes and the queue, by notifications on each replica", &["INBOX", "PUSH_DUE", "PUSH_QUEUE"], 15.2),
    ("rows read in all", &["rows_read_total"], 54.0),
    ("rows written", &["rows_written_total"], 22.5),
    ("commands", &["commands_total"], 1.37),
];
/// Look-ups that the row cache has not answered, scans, and their rows.
const STORE_READS: &str = "store_reads";
/// The simulated network counts these.
const LINK_WRITES: &str = "link_writes";

/// The least that arrives for one message. Without it, a node that does less than it should would look cheap.
const ARRIVALS: &[(&str, f64)] =
    &[("message", 1.3), ("notification", 0.45), ("typing", 0.1), ("receipt", 0.25), ("presence", 0.02)];

/// Enough that a sender rests between two messages, as a person does.
const CIRCLES: usize = 90;
/// 1,000 messages a second.
const BETWEEN_MESSAGES: Duration = millis(1);
/// Decides how many commands share an entry. With this, the counts are near those of the drill on two busy cores.
const SYNC_TAKES: Duration = millis(5);
/// All that follows from a message or a closed connection has happened after this time. Its heartbeats add about 0.6
/// writes between nodes to each message.
const REST: Duration = secs(7);

type Counters = BTreeMap<String, f64>;

fn a_message_of_a_realistic_workload_stays_within_its_counts() -> Script {
    counted(Script::nodes(3), 9, REST, BUSY_ROOMS)
}

/// After the silence the rooms have no actors, and each notifies at once. Most then get a single message, or none.
fn a_message_to_a_silent_room_stays_within_its_counts() -> Script {
    let setup = Script::nodes(3).set("rooms.idle_hibernate_ms", 10_000).set("notifications.later_ms", 10_000);
    counted(setup, 3, secs(25), SILENT_ROOMS)
}

fn counted(setup: ScriptSetup, messages_of_a_sender: u32, silence: Duration, limits: Limits) -> Script {
    let setup = setup
        .automatic_shards()
        .fast_machines()
        .set("http.connections_max", 2_000)
        // The simulator would compare the replicas sixty times as often as a real cluster.
        .set("storage.compare_every_ms", 0);
    setup.run(async move |cluster| {
        cluster.delay_pushes(millis(1));
        let people = cluster.crowd(CIRCLES * MEMBERS).await;
        let groups = people.chunks(MEMBERS).enumerate();
        let circles = join_all(groups.map(|(number, people)| Circle::found(cluster, number, people))).await;
        sleep(silence).await;
        circles.iter().for_each(|circle| drop(circle.take_pushes()));

        cluster.slow_syncs(SYNC_TAKES);
        let (before, notified_before) = (counters(cluster), cluster.notified().len());
        let messages = talk(&circles, messages_of_a_sender).await;
        sleep(REST).await;
        let mut costs = counters(cluster);
        for (name, count) in &mut costs {
            *count = (*count - before.get(name).unwrap_or(&0.0)) / messages;
        }

        let notifications = cluster.notifications().split_off(notified_before);
        let mut arrived =
            Counters::from([("notification".to_owned(), notifications.len() as f64 / messages)]);
        for circle in &circles {
            for name in circle.take_pushes() {
                *arrived.entry(name).or_default() += 1.0 / messages;
            }
            circle.assert_all_arrived(&notifications);
        }
        check(&costs, &arrived, limits);
    })
}

/// All who are online send in turns. Returns the number of messages.
async fn talk(circles: &[Circle<'_>], messages_of_a_sender: u32) -> f64 {
    let senders = (0..ONLINE).flat_map(|member| circles.iter().map(move |circle| (circle, member)));
    let (count, begun) = ((CIRCLES * ONLINE) as u32, Instant::now());
    join_all(senders.zip(0..).map(|((circle, member), number)| {
        let due = move |round: u32| begun + BETWEEN_MESSAGES * (round * count + number);
        circle.talk(member, u64::from(number), (0..messages_of_a_sender).map(due))
    }))
    .await;
    let (messages, took) = (count * messages_of_a_sender, begun.elapsed());
    assert!(took < BETWEEN_MESSAGES * messages * 5 / 4, "{messages} messages took {took:?}");
    messages.into()
}

fn check(costs: &Counters, arrived: &Counters, limits: Limits) {
    for (name, count) in costs.iter().filter(|(_, count)| **count > 0.0) {
        note_measured(format_args!("{count:10.3} {name}"));
    }
    note_measured(format_args!("arrived for a message: {arrived:.3?}"));
    for &(name, least) in ARRIVALS {
        let count = arrived.get(name).copied().unwrap_or_default();
        if count < least {
            complain(format!("{count:.3} of `{name}` arrived for a message, but at least {least} should"));
        }
    }
    for &(what, names, limit) in limits {
        let count: f64 = names.iter().map(|name| costs.get(*name).expect(name)).sum();
        let figures = format!("{what}: {count:.2} for a message; allowed: more than 0, at most {limit}");
        note_measured(format_args!("{figures}"));
        if count <= 0.0 || count > limit {
            complain(figures);
        }
    }
}

/// Sums over all nodes. They are read directly, because a request would write to a socket.
fn counters(cluster: SimCluster) -> Counters {
    let (nodes, mut sums) = (cluster.running(), Counters::new());
    for node in &nodes {
        let mut metrics = node.node().expect("a node").metrics();
        metrics.retain(|name, _| name.contains("_total") || name.contains("_count"));
        let writes = nodes.iter().map(|to| (LINK_WRITES.to_owned(), node.kernel.writes_to(to.ip()) as f64));
        let rows = node.cluster().expect("a cluster").state_store().row_counts();
        let reads = table::ALL.iter().map(|table| (table.name.to_owned(), rows.read_of(table.id) as f64));
        for (name, count) in metrics.into_iter().chain(writes).chain(reads) {
            *sums.entry(name).or_default() += count;
        }
    }
    sums.insert(STORE_READS.to_owned(), sums["rows_read_total"] - sums["rows_cached_total"]);
    sums
}
