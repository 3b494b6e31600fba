//! Promise: when a node dies, its users go offline within seconds. Nobody who is connected is shown as offline.

use std::collections::BTreeSet;
use std::time::Duration;

use futures_util::future::join_all;
use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{PushFeed, RetryPolicy, ServerPush};
use madang_test_support::ask_until;
use madang_tests::people::{LIMIT, Person};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep, timeout, timeout_at};

use crate::neighbours::text;
use crate::operator::PATIENCE;
use crate::script::{Script, SimCluster, millis, post, request, secs};

/// Two seconds until the node is missed and its shards have leaders again, five of grace, and one until the push.
const OFFLINE_WITHIN: Duration = secs(10);
/// Shorter than the grace period: nobody goes offline that fast.
const NOT_BEFORE: Duration = secs(4);

scripts![
    who_was_on_a_killed_node_goes_offline_within_the_bound_and_nobody_else_does,
    a_rolling_restart_takes_nobody_offline_on_any_node,
    nodes_that_keep_only_their_own_shards_push_and_read_everybody,
    the_last_activity_is_stored_while_shards_are_split_and_their_leaders_move,
    each_change_is_pushed_once_at_each_of_seven_nodes_and_a_gateway,
    a_change_whose_home_dies_before_it_is_announced_is_pushed_all_the_same,
];

fn who_was_on_a_killed_node_goes_offline_within_the_bound_and_nobody_else_does() -> Script {
    Script::nodes(3).shards(6).run(async |cluster| {
        let (urls, people) = (cluster.urls(), people_in_a_room(cluster, 14).await);
        // Two watch from the nodes that stay. The others are on the one that dies, and one of them moves in time.
        let (watchers, walkers) = people.split_at(2);
        let mut feeds = join_all(watchers.iter().zip(&urls[1..]).map(|(who, url)| who.listen(url))).await;
        let _connections = join_all(walkers.iter().map(|walker| walker.listen(&urls[0]))).await;
        wait_until_all_are(&urls, &people, "online").await;

        cluster.kill(cluster.any());
        let killed = Instant::now();
        let _moved = patiently(LIMIT, || walkers[0].connect(&urls[1])).await.expect("a connection");
        let gone: BTreeSet<String> = walkers[1..].iter().map(|walker| walker.user.clone()).collect();
        for (_, feed) in &mut feeds {
            timeout_at(killed + OFFLINE_WITHIN, receive_offline(feed, gone.clone())).await.expect("in time");
        }
        assert!(killed.elapsed() >= NOT_BEFORE, "after {:?} others could still come back", killed.elapsed());
        for url in &urls[1..] {
            for (user, state) in states(url, &people).await.expect("a response") {
                assert_eq!(state, if gone.contains(&user) { "offline" } else { "online" }, "{user} at {url}");
            }
        }
    })
}

/// The listeners share rooms of all shards with the user, and one of them is also a contact.
fn each_change_is_pushed_once_at_each_of_seven_nodes_and_a_gateway() -> Script {
    Script::nodes(7).shards(8).gateways(1).run(async |cluster| {
        let ([gateway], people) = (cluster.gateways(), cluster.crowd(9).await);
        let urls = [cluster.urls(), vec![gateway.url()]].concat();
        cluster.room_in_each_shard(&Vec::from_iter(&people)).await;
        let (jun, watchers) = people.split_first().expect("people");
        post(jun, &urls[0], &format!("/v1/me/contacts/{}", watchers[0].user), json!({})).await.unwrap();
        post(&watchers[0], &urls[0], &format!("/v1/me/contacts/{}/accept", jun.user), json!({}))
            .await
            .unwrap();
        let mut feeds = join_all(watchers.iter().zip(&urls).map(|(who, url)| who.listen(url))).await;
        // Homes repeat their recent changes for a gateway after it has begun to pull feeds, and after they have settled.
        sleep(secs(15)).await;
        let (connection, _) = jun.listen(&urls[3]).await;
        sleep(secs(8)).await;
        post(jun, &urls[0], &format!("/v1/me/blocks/{}", watchers[1].user), json!({})).await.unwrap();
        connection.close().await;
        sleep(secs(20)).await;
        for ((_, feed), url) in feeds.iter_mut().zip(&urls) {
            let states: Vec<_> = pushed_of(feed, jun).map(|body| text(&body["state"])).collect();
            assert_eq!(states, ["online", "offline"], "at {url}");
        }
    })
}

/// The home posts the change, but waits for the leader of the user's room.
fn a_change_whose_home_dies_before_it_is_announced_is_pushed_all_the_same() -> Script {
    Script::nodes(5).shards(8).set("presence.notice_after_ms", 1).run(async |cluster| {
        let [jun, ara] = cluster.people(["jun", "ara"]).await;
        let home = cluster.leader_of(cluster.shard_of_user(&jun.user)).await;
        let mut leaders = Vec::new();
        for shard in cluster.slots().all() {
            leaders.push(cluster.leader_of(shard).await);
        }
        let of_ara = leaders[usize::from(cluster.shard_of_user(&ara.user).0)];
        let room = cluster
            .room_in(&[&jun, &ara], |shard| ![home, of_ara].contains(&leaders[usize::from(shard.0)]))
            .await;
        let leader = cluster.leader_of_room(&room).await;
        let url =
            cluster.running().into_iter().find(|node| ![home, leader].contains(node)).expect("a node").url();
        let (_online, (_connection, mut feed)) = (jun.listen(&url).await, ara.listen(&url).await);
        sleep(secs(15)).await;
        pushed_of(&mut feed, &jun).for_each(drop);

        cluster.pause(leader);
        request(&jun, &url, Method::PATCH, "/v1/me/presence", json!({ "status": { "text": "lunch" } }))
            .await
            .expect("a status");
        ask_until("the board has the status", millis(400), async || {
            let shown = post(&ara, &url, "/v1/presence", json!({ "users": [jun.user] })).await;
            shown.expect("presence")["users"][0]["status"]["text"] == "lunch"
        })
        .await;
        cluster.kill(home);
        cluster.resume(leader);
        sleep(secs(1)).await;
        assert_eq!(pushed_of(&mut feed, &jun).count(), 0, "the home has announced it");
        sleep(OFFLINE_WITHIN).await;
        let pushed: Vec<_> = pushed_of(&mut feed, &jun).map(|body| text(&body["status"]["text"])).collect();
        assert_eq!(pushed, ["lunch"]);
    })
}

/// The presence of a user that has been pushed so far.
fn pushed_of(feed: &mut PushFeed, person: &Person) -> impl Iterator<Item = Value> {
    std::iter::from_fn(|| feed.try_next()).filter_map(|(_, push)| match push {
        ServerPush::Other(name, body) if name == "presence" && body["user"] == *person.user => Some(body),
        _ => None,
    })
}

fn a_rolling_restart_takes_nobody_offline_on_any_node() -> Script {
    Script::nodes(3).shards(6).run(async |cluster| {
        let (urls, people) = (cluster.urls(), people_in_a_room(cluster, 12).await);
        let policy = RetryPolicy { give_up_after: PATIENCE, ..RetryPolicy::patient(LIMIT) };
        let stay_connected = people.iter().enumerate().map(async |(number, person)| {
            panic!("a client gave up: {}", person.client(&urls, number, policy).keep().await);
        });
        let watch = async |url: &String| {
            loop {
                for (user, state) in states(url, &people).await.unwrap_or_default() {
                    assert_eq!(state, "online", "{user} at {url}");
                }
                sleep(millis(200)).await;
            }
        };
        let restart = async {
            for node in cluster.nodes::<3>() {
                cluster.stop(node).await;
                cluster.start_and_wait(node).await;
                cluster.wait_until_whole().await;
            }
            // A grace period that has begun would end meanwhile.
            sleep(OFFLINE_WITHIN).await;
        };
        let restart_and_watch = async {
            wait_until_all_are(&urls, &people, "online").await;
            tokio::select! {
                _ = join_all(urls.iter().map(watch)) => {}
                () = restart => {}
            }
        };
        tokio::select! {
            _ = join_all(stay_connected) => {}
            () = restart_and_watch => {}
        }
        wait_until_all_are(&urls, &people, "offline").await;
    })
}

fn nodes_that_keep_only_their_own_shards_push_and_read_everybody() -> Script {
    Script::nodes(5).shards(8).set("presence.only_watched", true).run(async |cluster| {
        cluster.wait_until_balanced().await;
        let (urls, people) = (cluster.urls(), people_in_a_room(cluster, 16).await);
        // One watches on each node that stays, with or without the room's shard. The others are on the one that dies.
        let (watchers, walkers) = people.split_at(4);
        let mut feeds = join_all(watchers.iter().zip(&urls[1..]).map(|(who, url)| who.listen(url))).await;
        wait_until_all_are(&urls, watchers, "online").await;
        let _connections = join_all(walkers.iter().map(|walker| walker.listen(&urls[0]))).await;
        for (_, feed) in &mut feeds {
            timeout(LIMIT, receive_all(feed, walkers, "online")).await.expect("all have come");
        }
        wait_until_all_are(&urls, &people, "online").await;

        cluster.kill(cluster.any());
        for (_, feed) in &mut feeds {
            timeout(LIMIT, receive_all(feed, walkers, "offline")).await.expect("all have gone");
        }
        wait_until_all_are(&urls[1..], walkers, "offline").await;
        wait_until_all_are(&urls[1..], watchers, "online").await;
    })
}

fn the_last_activity_is_stored_while_shards_are_split_and_their_leaders_move() -> Script {
    Script::nodes(3).shards(1).set("presence.grace_ms", 100).run(async |cluster| {
        let (urls, people) = (cluster.urls(), people_in_a_room(cluster, 60).await);
        let connections = join_all(people.iter().map(|person| person.listen(&urls[0]))).await;
        wait_until_all_are(&urls, &people, "online").await;

        // Several leave while a split is logged but not yet applied.
        cluster.slow_syncs(millis(200));
        cluster.operator().want_shards(3).await.expect("more shards");
        for connection in connections {
            drop(connection);
            sleep(millis(50)).await;
        }
        assert!(cluster.slots().shards() > 1, "not much of a test: all have left before the split");
        cluster.wait_until_balanced().await;
        wait_until_all_are(&urls, &people, "offline").await;
        let are_stored = async || {
            let all = shown(&urls[0], &people).await;
            all.is_some_and(|all| all.iter().all(|user| user["last_active_ms"].is_u64()))
        };
        ask_until("it is stored when they left", LIMIT, are_stored).await;
    })
}

/// Waits for pushes, which may be repeated, that these people are in a state; panics if anybody else goes offline.
async fn receive_all(feed: &mut PushFeed, people: &[Person], state: &str) {
    let all: BTreeSet<String> = people.iter().map(|person| person.user.clone()).collect();
    let mut awaited = all.clone();
    while !awaited.is_empty() {
        let (_, push) = feed.next().await.expect("a connection that stays");
        let ServerPush::Other(name, presence) = push else { continue };
        if name == "presence" {
            let user = text(&presence["user"]);
            assert!(presence["state"] != "offline" || all.contains(&user), "{presence} is not true");
            if presence["state"] == state {
                awaited.remove(&user);
            }
        }
    }
}

/// So many people in one room that their homes are on all nodes.
pub(super) async fn people_in_a_room(cluster: SimCluster, count: usize) -> Vec<Person> {
    let people = cluster.crowd(count).await;
    cluster.room_of(&people.iter().collect::<Vec<_>>()).await;
    people
}

/// The presence of these users, as a node shows it to the first; `None`: it does not respond now.
async fn shown(url: &str, people: &[Person]) -> Option<Vec<Value>> {
    let users: Vec<&str> = people.iter().map(|person| person.user.as_str()).collect();
    let response = post(&people[0], url, "/v1/presence", json!({ "users": users })).await.ok()?;
    response["users"].as_array().cloned()
}

async fn states(url: &str, people: &[Person]) -> Option<Vec<(String, String)>> {
    let state = |user: &Value| (text(&user["user"]), text(&user["state"]));
    Some(shown(url, people).await?.iter().map(state).collect())
}

pub(super) async fn wait_until_all_are(urls: &[String], people: &[Person], state: &str) {
    for url in urls {
        let all_are =
            async || states(url, people).await.is_some_and(|all| all.iter().all(|(_, is)| is == state));
        ask_until(&format!("{url} shows all {state}"), LIMIT, all_are).await;
    }
}

/// Waits for the pushes that these users went offline; panics if one says so of anybody else.
async fn receive_offline(feed: &mut PushFeed, mut users: BTreeSet<String>) {
    while !users.is_empty() {
        let (_, push) = feed.next().await.expect("a connection that stays");
        let ServerPush::Other(name, presence) = push else { continue };
        if name == "presence" && presence["state"] == "offline" {
            assert!(users.remove(&text(&presence["user"])), "{presence} is not true");
        }
    }
}
