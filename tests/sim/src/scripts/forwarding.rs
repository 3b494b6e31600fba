//! Promise: a node without a voter has each operation run where its data is, and its clients notice nothing but the speed.

use std::time::Duration;

use madang_loadtest::client::{ClientConnection, ClientResume, PushFeed, Pushes, ServerPush};
use madang_model::id::ShardId;
use madang_test_support::ask_until;
use madang_tests::community::log_out;
use madang_tests::people::{LIMIT, Person};
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};

use crate::machine::Machine;
use crate::operator::PATIENCE;
use crate::script::{Script, SimCluster, get, metric, millis, post, say, secs};

const KEPT: Pushes = Pushes::Kept { max: 1_000 };
const ROUND_TRIP: Duration = millis(100);
/// Moments after a client has begun to connect: before, between and after the two calls that open its session.
const MOMENTS_MS: [u64; 5] = [0, 60, 100, 140, 260];

scripts![
    only_a_node_without_a_voter_forwards_and_its_responses_are_the_same,
    nothing_is_forwarded_if_the_setting_is_off,
    a_read_whose_target_dies_is_repeated_at_the_entry,
    forwarded_commands_keep_their_order_among_sends,
    a_room_that_is_entered_or_left_while_a_gateway_opens_a_session_counts,
    a_session_that_ends_while_a_gateway_opens_it_is_closed,
    nothing_is_lost_or_doubled_at_a_gateway_while_shards_are_split,
];

/// The one of four nodes that has no voter of the only shard.
fn outsider(cluster: SimCluster) -> &'static Machine {
    let voters = cluster.voters_of(ShardId(0));
    cluster.running().into_iter().find(|node| !voters.contains(node)).expect("a node without a voter")
}

async fn forwarded(node: &Machine) -> u64 {
    metric(node, "madang_forwarded_operations_total").await
}

/// Connects, resumes, and makes four requests over WebSocket and four over HTTP. Returns what the node has responded.
async fn visit(person: &Person, url: &str, room: &str) -> Vec<Value> {
    let (.., welcome) =
        ClientConnection::connect(url, &person.token, KEPT, LIMIT).await.expect("a connection");
    let resumed = ClientConnection::resume(url, &person.token, Some(&welcome.cursor), KEPT, LIMIT).await;
    let (connection, _feed, welcome) = resumed.expect("a connection");
    assert_eq!(welcome.resume, Some(ClientResume::Ok));
    let mut responses = Vec::new();
    for (operation, fields) in [("me", json!({})), ("rooms", json!({})), ("history", json!({ "room": room }))]
    {
        responses.push(connection.call::<Value>(operation, &fields, LIMIT).await.expect(operation));
    }
    let refused = connection.call::<Value>("delete", &json!({ "room": room, "seq": 999 }), LIMIT).await;
    responses.push(json!(refused.expect_err("no such message").to_string()));

    let path = format!("/v1/rooms/{room}/messages");
    responses.push(get(person, url, &path).await.expect("a page"));
    responses.push(get(person, url, "/v1/me").await.expect("a profile"));
    let repeat = post(person, url, &path, json!({ "cid": "hello", "text": "hello" })).await.expect("an ack");
    assert_eq!(repeat["dup"], true);
    let stranger = Person { token: "wrong".to_owned(), ..person.clone() };
    assert!(get(&stranger, url, &path).await.expect_err("a wrong token").is("unauthenticated"));
    responses
}

fn only_a_node_without_a_voter_forwards_and_its_responses_are_the_same() -> Script {
    Script::nodes(4).shards(1).run(async |cluster| {
        let ([minji], outsider) = (cluster.people(["minji"]).await, outsider(cluster));
        let room = cluster.room_of(&[&minji]).await;
        say(&minji, &outsider.url(), &room, "hello").await;
        let before = forwarded(outsider).await;
        let responses = visit(&minji, &outsider.url(), &room).await;
        assert_eq!(forwarded(outsider).await - before, 2 + 2 + 4 + 4);
        for voter in cluster.voters_of(ShardId(0)) {
            let before = forwarded(voter).await;
            assert_eq!(visit(&minji, &voter.url(), &room).await, responses);
            assert_eq!(forwarded(voter).await, before);
        }
    })
}

fn nothing_is_forwarded_if_the_setting_is_off() -> Script {
    Script::nodes(4).shards(1).set("peer.forward_operations", false).run(async |cluster| {
        let ([minji], outsider) = (cluster.people(["minji"]).await, outsider(cluster));
        let room = cluster.room_of(&[&minji]).await;
        say(&minji, &outsider.url(), &room, "hello").await;
        visit(&minji, &outsider.url(), &room).await;
        assert_eq!(forwarded(outsider).await, 0);
    })
}

fn a_read_whose_target_dies_is_repeated_at_the_entry() -> Script {
    Script::nodes(4).shards(1).run(async |cluster| {
        let ([minji], outsider) = (cluster.people(["minji"]).await, outsider(cluster));
        let (url, room) = (outsider.url(), cluster.room_of(&[&minji]).await);
        let seq = say(&minji, &url, &room, "hello").await;
        let (leader, path) =
            (cluster.leader_of_room(&room).await, format!("/v1/rooms/{room}/messages?limit=1"));
        cluster.pause(leader);
        let dies = async {
            sleep(millis(200)).await;
            cluster.kill(leader);
        };
        let page = tokio::join!(get(&minji, &url, &path), dies).0.expect("a page");
        assert_eq!(page["events"][0]["seq"], seq);
    })
}

fn forwarded_commands_keep_their_order_among_sends() -> Script {
    Script::nodes(3).gateways(1).fast_machines().run(async |cluster| {
        let ([gateway], [minji]) = (cluster.gateways::<1>(), cluster.people(["minji"]).await);
        let room = cluster.room_of(&[&minji]).await;
        let seq = say(&minji, &cluster.any().url(), &room, "first").await;
        cluster.move_away(gateway, ROUND_TRIP);
        let connection = minji.connect(&gateway.url()).await.expect("a connection");
        let before = forwarded(gateway).await;
        for round in 0..5 {
            let (name, mut replies) = (format!("m{round}"), Vec::new());
            let commands = [
                ("edit", json!({ "room": room, "seq": seq, "text": name })),
                ("send", json!({ "room": room, "cid": name, "text": name })),
                ("edit", json!({ "room": room, "seq": seq, "text": "again" })),
                ("send", json!({ "room": room, "cid": format!("last{round}"), "text": name })),
            ];
            for (operation, fields) in commands {
                replies.push(connection.begin(operation, &fields).await.expect(operation));
            }
            for (reply, expected) in replies.into_iter().zip(seq + 4 * round + 1..) {
                assert_eq!(reply.wait::<Value>(LIMIT).await.expect("an ack")["seq"], expected);
            }
        }
        assert_eq!(forwarded(gateway).await - before, 5, "the first command of each round");
    })
}

fn a_room_that_is_entered_or_left_while_a_gateway_opens_a_session_counts() -> Script {
    Script::nodes(3).gateways(1).fast_machines().run(async |cluster| {
        let ([gateway], [minji, jun]) = (cluster.gateways::<1>(), cluster.people(["minji", "jun"]).await);
        let (near, far) = (cluster.any().url(), gateway.url());
        cluster.move_away(gateway, ROUND_TRIP);
        for moment_ms in MOMENTS_MS {
            let (left, entered) = (cluster.room_of(&[&minji, &jun]).await, cluster.room_of(&[&minji]).await);
            let moves = async {
                sleep(millis(moment_ms)).await;
                post(&jun, &near, &format!("/v1/rooms/{left}/leave"), json!({})).await.expect("a leave");
                jun.join(&near, &entered).await;
            };
            let ((_connection, mut feed), ()) = tokio::join!(jun.listen(&far), moves);
            let hidden = say(&minji, &near, &left, "hidden").await;
            let shown = say(&minji, &near, &entered, "shown").await;
            sleep(secs(4)).await;
            let events = events_of(&mut feed);
            assert!(!events.contains(&(left, hidden)), "after {moment_ms} ms: {events:?}");
            let times = events.iter().filter(|(room, seq)| *room == entered && *seq == shown).count();
            assert_eq!(times, 1, "after {moment_ms} ms: {events:?}");
        }
    })
}

/// The room and seq of each event that was pushed so far.
fn events_of(feed: &mut PushFeed) -> Vec<(String, u64)> {
    let event = |(_, push)| match push {
        ServerPush::Event(event) => Some((event.room.clone(), event.seq)),
        _ => None,
    };
    std::iter::from_fn(|| feed.try_next()).filter_map(event).collect()
}

fn a_session_that_ends_while_a_gateway_opens_it_is_closed() -> Script {
    Script::nodes(3).gateways(1).fast_machines().run(async |cluster| {
        let ([gateway], people) = (cluster.gateways::<1>(), cluster.crowd(MOMENTS_MS.len()).await);
        let (near, far) = (cluster.any().url(), gateway.url());
        cluster.move_away(gateway, ROUND_TRIP);
        for (person, moment_ms) in people.iter().zip(MOMENTS_MS) {
            let ends = async {
                sleep(millis(moment_ms)).await;
                log_out(person, &near).await;
            };
            if let (Ok(connection), ()) = tokio::join!(person.connect(&far), ends) {
                let closed = timeout(secs(2), connection.wait_closed()).await;
                assert!(closed.is_ok(), "a logout after {moment_ms} ms has left the connection open");
            }
        }
    })
}

fn nothing_is_lost_or_doubled_at_a_gateway_while_shards_are_split() -> Script {
    Script::nodes(3).shards(2).gateways(1).run(async |cluster| {
        let ([gateway], [minji, jun]) = (cluster.gateways::<1>(), cluster.people(["minji", "jun"]).await);
        let (url, mut rooms) = (gateway.url(), Vec::new());
        for _ in 0..6 {
            let room = cluster.room_of(&[&minji, &jun]).await;
            let last = say(&minji, &url, &room, "first").await;
            rooms.push(EditedRoom { room, last });
        }
        let connection = minji.connect(&url).await.expect("a connection");
        let writer = (&minji, url.as_str(), &connection);
        let welcome = ClientConnection::connect(&url, &jun.token, KEPT, LIMIT).await.expect("a connection").2;
        let (mut cursor, before) = (welcome.cursor, forwarded(gateway).await);

        cluster.operator().want_shards(7).await.expect("more shards");
        ask_until("the shards are split, and a session resumes", PATIENCE, async || {
            let overview = cluster.operator().overview().await.expect("an overview");
            let is_over = overview.slots().shards() == 7 && overview.ailments().is_empty();
            send_and_edit(writer, &mut rooms).await;
            let resumes = ClientConnection::resume(&url, &jun.token, Some(&cursor), KEPT, LIMIT);
            let (resumed, ()) = tokio::join!(resumes, send_and_edit(writer, &mut rooms));
            let (_connection, mut feed, welcome) = resumed.expect("a connection");
            let is_whole = welcome.resume == Some(ClientResume::Ok);
            if is_whole {
                hears_the_last_four_events(&mut feed, &rooms).await;
            }
            cursor = welcome.cursor;
            is_over && is_whole
        })
        .await;
        assert!(forwarded(gateway).await > before);
    })
}

/// A room whose log ends at `last`.
struct EditedRoom {
    room: String,
    last: u64,
}

/// Sends a message to each room over HTTP, and edits it over the connection. Each must add exactly one event.
async fn send_and_edit(
    (person, url, connection): (&Person, &str, &ClientConnection),
    rooms: &mut [EditedRoom],
) {
    for EditedRoom { room, last } in rooms {
        let seq = say(person, url, room, &format!("m{last}")).await;
        let edit = json!({ "room": room, "seq": seq, "text": "edited" });
        let edited = connection.call::<Value>("edit", &edit, LIMIT).await.expect("an ack");
        assert_eq!((seq, edited["seq"].as_u64()), (*last + 1, Some(*last + 2)));
        *last += 2;
    }
}

/// Earlier events may come too, but each only once, and without a hole.
async fn hears_the_last_four_events(feed: &mut PushFeed, rooms: &[EditedRoom]) {
    let mut events = Vec::new();
    ask_until("the edits are pushed", LIMIT, async || {
        events.extend(events_of(feed));
        rooms.iter().all(|edited| events.contains(&(edited.room.clone(), edited.last)))
    })
    .await;
    for EditedRoom { room, last } in rooms {
        let seqs: Vec<u64> = events.iter().filter(|(of, _)| of == room).map(|(_, seq)| *seq).collect();
        assert_eq!(seqs, (seqs[0].min(last - 3)..=*last).collect::<Vec<_>>(), "{room}");
    }
}
