//! Promise: gateways come and go without an operator, and a client at a gateway gets what it would get at a node, in one
//! round trip to the nodes.

use std::collections::BTreeSet;
use std::time::Duration;

use futures_util::future::join_all;
use madang_loadtest::client::{ClientConnection, ClientResume, PushFeed, Pushes, ServerPush};
use madang_test_support::ask_until;
use madang_tests::community::log_out;
use madang_tests::people::{LIMIT, Person};
use madang_tests::workload::Workload;
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep, timeout};

use super::presence::{people_in_a_room, wait_until_all_are};
use crate::machine::Machine;
use crate::operator::{PATIENCE, SECRET};
use crate::script::{LIGHT_CHAT, Script, millis, post, request, say, secs};

const KEPT: Pushes = Pushes::Kept { max: 10_000 };
/// Each process of the simulator keeps its files and its memory until the run ends.
const REPLACEMENTS: usize = 20;
const ROUND_TRIP: Duration = millis(150);
/// The close code of an ended session.
const REVOKED: u16 = 3502;

scripts![
    a_gateway_with_another_secret_or_cluster_is_refused_with_the_cause,
    gateways_that_were_replaced_are_forgotten,
    nothing_is_lost_while_gateways_are_cut_off_and_replaced_and_shards_split,
    a_resume_at_a_gateway_has_no_hole_whenever_a_message_falls,
    typing_a_new_name_and_a_logout_reach_another_gateway,
    presence_at_gateways_outlives_a_node_and_notices_a_dead_gateway,
    a_far_gateway_needs_one_round_trip_and_two_to_connect,
];

fn a_gateway_with_another_secret_or_cluster_is_refused_with_the_cause() -> Script {
    Script::nodes(3).gateways(1).run(async |cluster| {
        let [gateway] = cluster.gateways();
        gateway.set("peer.secret", "the secret of some other cluster");
        let why = cluster.try_gateway(gateway).await.expect("a refusal");
        assert!(why.contains("secrets differ"), "{why}");

        let ours = cluster.wait_until_whole().await.cluster;
        let other: String = ours.chars().map(|digit| if digit == '1' { '2' } else { '1' }).collect();
        gateway.set("peer.secret", SECRET);
        gateway.set("gateway.cluster_id", &other);
        let why = cluster.try_gateway(gateway).await.expect("a refusal");
        assert!(why.contains(&ours) && why.contains(&other), "{why}");

        gateway.set("gateway.cluster_id", &ours);
        cluster.replace_gateway(gateway).await;
    })
}

/// A node that counted a former gateway would soon refuse the next.
fn gateways_that_were_replaced_are_forgotten() -> Script {
    Script::nodes(3).gateways(1).set("peer.gateways_max", 2).run(async |cluster| {
        let ([gateway], [minji]) = (cluster.gateways::<1>(), cluster.people(["minji"]).await);
        let room = cluster.room_of(&[&minji]).await;
        let mut ids = BTreeSet::new();
        for number in 0..REPLACEMENTS {
            if number.is_multiple_of(2) {
                cluster.stop(gateway).await;
            }
            cluster.replace_gateway(gateway).await;
            assert!(ids.insert(cluster.id_of(gateway)), "each start has a new id");
            say(&minji, &gateway.url(), &room, &number.to_string()).await;
        }
        cluster.kill(gateway);
        for node in cluster.running() {
            let node = node.node().expect("a running node");
            let knows_none = async || node.metrics()["gateways"] == 0.0;
            ask_until("the node has forgotten all gateways", PATIENCE, knows_none).await;
            let metrics = node.metrics();
            let names_one = |series: &&String| ids.iter().any(|id| series.contains(&id.to_string()));
            assert_eq!(metrics.keys().find(names_one), None);
        }
        let after = cluster.wait_until_whole().await;
        assert_eq!((after.nodes.len(), after.gateways.len()), (3, 0));
    })
}

fn nothing_is_lost_while_gateways_are_cut_off_and_replaced_and_shards_split() -> Script {
    Script::nodes(3).shards(2).gateways(2).run(async |cluster| {
        let [first, second] = cluster.gateways();
        let chat = Workload::begin(&[first.url(), second.url()], "edge", LIGHT_CHAT).await;
        chat.goes_on(20).await;
        cluster.replace_gateway(first).await;
        chat.goes_on(20).await;
        cluster.isolate_silently(&[second]);
        cluster.operator().want_shards(4).await.expect("more shards");
        sleep(secs(5)).await;
        cluster.heal();
        cluster.cut_link(first, cluster.any());
        chat.goes_on(60).await;
        cluster.heal();
        cluster.wait_for_overview("the shards are split", |overview| overview.slots().shards() == 4).await;
        cluster.stop(first).await;
        chat.goes_on(20).await;
        cluster.assert_nothing_lost(chat).await;
    })
}

/// Messages follow each other more closely than the two calls with which the gateway opens a session.
fn a_resume_at_a_gateway_has_no_hole_whenever_a_message_falls() -> Script {
    Script::nodes(3).gateways(2).run(async |cluster| {
        let (gateways, [minji, jun]) = (cluster.gateways::<2>(), cluster.people(["minji", "jun"]).await);
        let (url, room) = (cluster.any().url(), cluster.room_of(&[&minji, &jun]).await);
        for gateway in gateways {
            cluster.delay_links(gateway, millis(100));
        }
        let connected = ClientConnection::connect(&gateways[0].url(), &jun.token, KEPT, LIMIT).await;
        let mut cursor = connected.expect("a connection").2.cursor;
        let mut next_seq = say(&minji, &url, &room, "first").await;
        let talk = async {
            for number in 0..u32::MAX {
                say(&minji, &url, &room, &number.to_string()).await;
            }
        };
        let resume_in_turns = async {
            for gateway in gateways.into_iter().cycle().take(12) {
                let url = gateway.url();
                let resumed = ClientConnection::resume(&url, &jun.token, Some(&cursor), KEPT, LIMIT).await;
                let (connection, mut feed, welcome) = resumed.expect("a connection");
                assert_eq!(welcome.resume, Some(ClientResume::Ok));
                cursor = welcome.cursor;
                let opened = std::time::Instant::now();
                // Until an event that was pushed well after the response to `connect`.
                loop {
                    let push = timeout(LIMIT, feed.next()).await.expect("a push in time");
                    if let (at, ServerPush::Event(event)) = push.expect("a connection that stays") {
                        assert!(event.seq <= next_seq, "seq {} came instead of {next_seq}", event.seq);
                        next_seq = next_seq.max(event.seq + 1);
                        if at > opened + millis(300) {
                            break;
                        }
                    }
                }
                connection.cut().await;
            }
        };
        tokio::select! {
            () = talk => {}
            () = resume_in_turns => {}
        }
    })
}

fn typing_a_new_name_and_a_logout_reach_another_gateway() -> Script {
    Script::nodes(3).gateways(2).run(async |cluster| {
        let [here, there] = cluster.gateways::<2>().map(Machine::url);
        let [minji, jun] = cluster.people(["minji", "jun"]).await;
        let path = format!("/v1/rooms/{}/typing", cluster.room_of(&[&minji, &jun]).await);
        let (connection, mut feed) = jun.listen(&there).await;
        let is_typing = |push: &ServerPush| matches!(push, ServerPush::Other(name, _) if name == "typing");
        ask_until("Jun sees that Minji types", LIMIT, async || {
            post(&minji, &here, &path, json!({ "on": true })).await.expect("typing");
            sleep(secs(1)).await;
            std::iter::from_fn(|| feed.try_next()).any(|(_, push)| is_typing(&push))
        })
        .await;

let [ara] = cluster.people(["ara"]).await;
let (_stranger, mut unrelated) = ara.listen(&there).await;
cluster.room_of(&[&minji, &jun]).await;
let changed = |feed: &mut PushFeed| {
let wanted = json!({ "user": "minji" });
let pushes = std::iter::from_fn(|| feed.try_next());
pushes.filter(|(_, push)| matches!(push, ServerPush::Other(name, body) if name == "profile_changed" && *body == wanted)).count()
};
// One push for two shared rooms, and none if the name stays.
for pushes in [1, 0] {
request(&minji, &here, Method::PATCH, "/v1/me", json!({ "display_name": "Kim" })).await.expect("a name");
sleep(secs(3)).await;
assert_eq!((changed(&mut feed), changed(&mut unrelated)), (pushes, 0));
}

        log_out(&jun, &here).await;
        let closed = timeout(secs(2), connection.wait_closed()).await.expect("the end within the bound");
        assert_eq!(closed.code, Some(REVOKED));
    })
}

fn presence_at_gateways_outlives_a_node_and_notices_a_dead_gateway() -> Script {
    Script::nodes(3).shards(6).gateways(2).run(async |cluster| {
        let ([stays, dies], people) = (cluster.gateways::<2>(), people_in_a_room(cluster, 12).await);
        let (urls, (watcher, walkers)) = ([stays.url(), dies.url()], people.split_first().expect("people"));
        let (_watching, mut feed) = watcher.listen(&urls[0]).await;
        let mut connections = join_all(walkers.iter().map(|walker| walker.listen(&urls[1]))).await;
        wait_until_all_are(&urls, &people, "online").await;

        // It is the home of some of them, and half of them leave while their new homes take over.
        cluster.kill(cluster.any());
        connections.truncate(walkers.len() / 2);
        let (staying, leaving) = walkers.split_at(connections.len());
        timeout(LIMIT, receive_offline(&mut feed, leaving, leaving))
            .await
            .expect("those who left go offline");
        wait_until_all_are(&urls, staying, "online").await;

        cluster.kill(dies);
        let all_are_offline = receive_offline(&mut feed, staying, walkers);
        timeout(secs(10), all_are_offline).await.expect("the users of the dead gateway go offline");
        wait_until_all_are(&urls[..1], &people[..1], "online").await;
    })
}

/// Waits for the pushes that the `awaited` went offline. A home may repeat a push, but only of those who are `gone`.
async fn receive_offline(feed: &mut PushFeed, awaited: &[Person], gone: &[Person]) {
    let mut awaited: Vec<&Person> = awaited.iter().collect();
    while !awaited.is_empty() {
        let (_, push) = feed.next().await.expect("a connection that stays");
        let ServerPush::Other(name, presence) = push else { continue };
        if name == "presence" && presence["state"] == "offline" {
            assert!(gone.iter().any(|person| presence["user"] == person.user), "{presence} is not true");
            awaited.retain(|person| presence["user"] != person.user);
        }
    }
}

fn a_far_gateway_needs_one_round_trip_and_two_to_connect() -> Script {
    Script::nodes(3).gateways(1).fast_machines().run(async |cluster| {
        let ([gateway], [minji, jun]) = (cluster.gateways::<1>(), cluster.people(["minji", "jun"]).await);
        let (url, rooms) = (gateway.url(), cluster.room_in_each_shard(&[&minji, &jun]).await);
        cluster.move_away(gateway, ROUND_TRIP);
        sleep(secs(1)).await;

        let began = Instant::now();
        let connected = ClientConnection::connect(&url, &jun.token, KEPT, LIMIT).await;
        let (connection, _feed, welcome) = connected.expect("a connection");
        assert_round_trips("connect", began, 2);
        let room = &rooms[0];
        let requests = [
            ("rooms", json!({})),
            ("history", json!({ "room": room })),
            ("send", json!({ "room": room, "cid": "far", "text": "far" })),
        ];
        for (operation, fields) in requests {
            let began = Instant::now();
            connection.call::<Value>(operation, &fields, LIMIT).await.expect(operation);
            assert_round_trips(operation, began, 1);
        }
        ask_until("a page is from the cache", LIMIT, async || {
            let (began, fields) = (Instant::now(), json!({ "room": room, "cached": true }));
            let page: Value = connection.call("history", &fields, LIMIT).await.expect("a page");
            assert_round_trips("history", began, u32::from(page["cached"] != true));
            page["cached"] == true
        })
        .await;
        connection.cut().await;

        let near = cluster.any().url();
        join_all(rooms.iter().map(|room| say(&minji, &near, room, "missed"))).await;
        let began = Instant::now();
        let resumed = ClientConnection::resume(&url, &jun.token, Some(&welcome.cursor), KEPT, LIMIT).await;
        assert_eq!(resumed.expect("a connection").2.resume, Some(ClientResume::Ok));
        assert_round_trips("resume", began, 2);
    })
}

/// Counts the whole round trips since `began`. All else that takes time is much shorter than one.
fn assert_round_trips(what: &str, began: Instant, most: u32) {
    let took = began.elapsed();
    assert!(
        took < ROUND_TRIP * (most + 1),
        "{what} took {took:?}, more than {most} round trips of {ROUND_TRIP:?}"
    );
}
