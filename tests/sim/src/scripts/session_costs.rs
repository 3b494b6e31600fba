//! Promise: also on a cluster with more nodes than replicas, the session and the lists of a user with 200 rooms cause a bounded number
//! of messages between nodes. A request and its response are two, and feeds and the posts of presence count too.
//!
//! Ten people share all their rooms, so up to nine others are online. Actions come one at a time, through changing nodes, since
//! batches would hide a loop of requests.

use std::time::Duration;

use futures_util::future::join_all;
use madang_loadtest::client::{ClientConnection, ClientResume, Pushes};
use madang_rules::fault_switch::FaultSwitch;
use madang_tests::people::{LIMIT, Person};
use serde_json::json;
use tokio::time::{Instant, sleep, sleep_until};

use super::notification_costs::messages;
use crate::script::{Script, ScriptSetup, SimCluster, get, millis, post, say, secs};
use crate::timeline::{complain, note_measured};

const PEOPLE: usize = 10;
const ROOMS: usize = 200;
const ROOMS_WITH_NEWS: usize = 20;
const MENTIONS: usize = 10;
/// Each action has this time, in which a change of presence is announced too.
const ACTION_TAKES: Duration = millis(500);
/// What idle nodes send repeats every 2 s, so only counts of a multiple of that can be compared.
const COUNTED_FOR: Duration = secs(6);

/// The most messages for each action.
struct MessageLimits {
    connect: f64,
    resume: f64,
    disconnect: f64,
    rooms: f64,
    unread: f64,
    inbox: f64,
}

scripts![
    sessions_and_lists_stay_within_their_messages_between_three_nodes,
    sessions_and_lists_stay_within_their_messages_between_nine_nodes,
    sessions_and_lists_stay_within_their_messages_between_eighteen_nodes
];

fn sessions_and_lists_stay_within_their_messages_between_three_nodes() -> Script {
    let limits =
        MessageLimits { connect: 15.0, resume: 15.0, disconnect: 15.0, rooms: 3.0, unread: 3.0, inbox: 3.0 };
    counted(Script::nodes(3).shards(1), limits)
}

fn sessions_and_lists_stay_within_their_messages_between_nine_nodes() -> Script {
    let limits = MessageLimits {
        connect: 160.0,
        resume: 220.0,
        disconnect: 75.0,
        rooms: 70.0,
        unread: 36.0,
        inbox: 24.0,
    };
    counted(
        Script::nodes(9).shards(16).finds(FaultSwitch::SingleReads, "messages between nodes for `rooms`"),
        limits,
    )
}

fn sessions_and_lists_stay_within_their_messages_between_eighteen_nodes() -> Script {
    let limits = MessageLimits {
        connect: 320.0,
        resume: 420.0,
        disconnect: 150.0,
        rooms: 140.0,
        unread: 72.0,
        inbox: 30.0,
    };
    counted(Script::nodes(18).shards(32), limits)
}

fn counted(setup: ScriptSetup, limits: MessageLimits) -> Script {
    // Work that is put off would count for a later action.
    let setup = setup
        .set("presence.grace_ms", 100)
        .set("presence.notice_after_ms", 100)
        .set("notifications.later_ms", 100);
    let setup = setup.set("notifications.focus_ms", 1_000).set("storage.compare_every_ms", 0);
    setup.set("limits.commands_per_second", 100_000).run(async move |cluster| {
        cluster.stop_canaries();
        let (people, urls) = (cluster.crowd(PEOPLE).await, cluster.urls());
        let rooms = shared_rooms(cluster, &people).await;
        let url = |number: usize| &urls[number * 7 % urls.len()];
        for (path, name, limit) in [
            ("/v1/rooms", "rooms", limits.rooms),
            ("/v1/me/unread", "unread", limits.unread),
            ("/v1/me/inbox", "inbox", limits.inbox),
        ] {
            let read = async |number| {
                drop(get(&people[1 + number % (PEOPLE - 1)], url(number), path).await.expect(name))
            };
            check(cluster, (name, limit), (3 * PEOPLE, millis(50)), read).await;
        }
        // As in any cluster with users, each node follows every feed throughout. It does so for other rooms than these.
        let bystander = Person::sign_up(url(0), "bystander").await;
        cluster.room_in_each_shard(&[&bystander]).await;
        let _connections = join_all(urls.iter().map(|url| bystander.listen(url))).await;
        let (others, mut open, mut cursors) = (&people[1..], Vec::new(), Vec::new());
        let each = (others.len(), ACTION_TAKES);
        let connect = async |number: usize| open.push(others[number].listen(url(number)).await);
        check(cluster, ("connect", limits.connect), each, connect).await;
        let disconnect = async |_| {
            let (connection, _) = open.remove(0);
            cursors.push(connection.cursor().expect("a cursor"));
            connection.close().await;
        };
        check(cluster, ("disconnect", limits.disconnect), each, disconnect).await;
        join_all(rooms.iter().take(ROOMS_WITH_NEWS).map(|room| say(&people[0], url(0), room, "news"))).await;
        let resume = async |number: usize| {
            let (token, cursor) = (&others[number].token, Some(cursors[number].as_str()));
            let resumed =
                ClientConnection::resume(url(number + 1), token, cursor, Pushes::Kept { max: 1_000 }, LIMIT)
                    .await;
            let (connection, feed, welcome) = resumed.expect("a connection");
            assert_eq!(welcome.resume, Some(ClientResume::Ok));
            open.push((connection, feed));
        };
        check(cluster, ("resume", limits.resume), each, resume).await;
    })
}

/// The first person's rooms, which all others have joined. Each has an unread message, and some mention everybody by name.
async fn shared_rooms(cluster: SimCluster, people: &[Person]) -> Vec<String> {
    cluster.tune(&[("joins.per_s", 0)]).await;
    let (url, members, mut rooms) = (cluster.any().url(), Vec::from_iter(people), Vec::new());
    while rooms.len() < ROOMS {
        rooms.extend(join_all((0..20).map(|_| cluster.room_of(&members))).await);
    }
    let users = Vec::from_iter(people[1..].iter().map(|person| &person.user));
    for (number, rooms) in rooms.chunks(MENTIONS).enumerate() {
        let mentions = json!({ "users": if number == 0 { &users[..] } else { &[] } });
        let send = async |room| {
            let body = json!({ "cid": "first", "text": "hello", "mentions": mentions });
            post(&people[0], &url, &format!("/v1/rooms/{room}/messages"), body).await.expect("an ack");
        };
        join_all(rooms.iter().map(send)).await;
    }
    rooms
}

/// Counts the messages of an action, less those that the cluster sends before and after it without one.
async fn check(
    cluster: SimCluster,
    (name, limit): (&str, f64),
    (times, pause): (usize, Duration),
    mut action: impl AsyncFnMut(usize),
) {
    let idle = async || {
        let before = messages(cluster);
        sleep(COUNTED_FOR).await;
        messages(cluster) - before
    };
    sleep(secs(2)).await;
    let idle_before = idle().await;
    let (before, begun) = (messages(cluster), Instant::now());
    for number in 0..times {
        tokio::join!(action(number), sleep(pause));
    }
    let periods = begun.elapsed().div_duration_f64(COUNTED_FOR).ceil();
    sleep_until(begun + COUNTED_FOR.mul_f64(periods)).await;
    let count = messages(cluster) - before;
    let each = (count - periods * idle_before.midpoint(idle().await)) / times as f64;
    let figures = format!("{each:.0} messages between nodes for `{name}`; at most {limit} are allowed");
    note_measured(format_args!("{figures}"));
    if each > limit {
        complain(figures);
    }
}
