//! People on three nodes watch each other while two shards become six.

use std::collections::HashMap;

use madang_cluster::Operator;
use madang_link::LinkClientOptions;
use madang_model::id::{ShardId, UserId};
use madang_rules::slots::SlotMap;
use madang_test_support::ask_until;
use serde_json::{Value, json};

use crate::client::Client;
use crate::node::{LIMIT, TestNode};

/// One name in each of the six shards.
fn names(prefix: &str) -> Vec<String> {
    let slots = SlotMap::new(2).with_shards(6);
    let name_in = |shard: ShardId| {
        let mut names = (0..1_000).map(|number| format!("{prefix}{number}"));
        names.find(|name| slots.of_user(&UserId::parse(name).unwrap()) == shard).unwrap()
    };
    slots.all().map(name_in).collect()
}

/// New members of the room, spread over the nodes.
async fn members(nodes: &[TestNode], room: &str, names: &[String]) -> Vec<Client> {
    let mut clients = Vec::new();
    for (name, node) in names.iter().zip(nodes.iter().cycle()) {
        let mut client = node.newcomer(name).await;
        client.ask("join", json!({ "room": room })).await;
        client.push("room_added").await;
        clients.push(client);
    }
    clients
}

async fn shown(client: &mut Client, users: &[String]) -> Vec<Value> {
    client.ask("presence", json!({ "users": users })).await["users"].as_array().unwrap().clone()
}

/// Takes pushes until the newest about each of these users has the state beside them. Returns all that it took.
async fn hears(client: &mut Client, expected: &[(&[String], &str)]) -> Vec<Value> {
    let (mut pushes, mut states) = (Vec::new(), HashMap::<String, Value>::new());
    for (users, state) in expected {
        while !users.iter().all(|user| states.get(user).is_some_and(|heard| heard == state)) {
            let push = client.push("presence").await;
            states.insert(push["user"].as_str().unwrap().to_owned(), push["state"].clone());
            pushes.push(push);
        }
    }
    pushes
}

#[tokio::test(flavor = "multi_thread")]
async fn who_stays_never_changes_and_who_comes_or_goes_is_shown_so_while_shards_are_split() {
    let nodes = TestNode::start_three(|config| {
        config.raft.shards = 2;
        config.limits.sign_ups_per_minute = 0;
        config.presence.grace_ms = 1_000;
        config.presence.notice_after_ms = 10;
    })
    .await;
    let room = nodes[0].newcomer("minji").await.create_room("open", &[]).await;
    let (staying, leaving, coming) = (names("stays"), names("leaves"), names("comes"));
    let mut watchers = members(&nodes, &room, &staying).await;
    let leavers = members(&nodes, &room, &leaving).await;
    let tokens: Vec<String> =
        members(&nodes, &room, &coming).await.into_iter().map(|client| client.token).collect();
    for watcher in &mut watchers {
        hears(watcher, &[(&coming, "offline")]).await;
    }
    let before = shown(&mut watchers[0], &staying).await;
    assert!(before.iter().all(|user| user["state"] == "online"), "{before:?}");

    let operator = Operator::new(nodes[0].peer(), LinkClientOptions::default());
    operator.want_shards(6).await.unwrap();
    let mut comers = Vec::new();
    for ((leaver, token), node) in leavers.into_iter().zip(&tokens).zip(nodes.iter().cycle()) {
        drop(leaver);
        let mut comer = Client::open(node).await;
        comer.connect(token).await;
        comers.push(comer);
    }
    ask_until("six shards are led where META wants it", LIMIT, async || {
        for watcher in &mut watchers[..3] {
            assert_eq!(shown(watcher, &staying).await, before);
        }
        let cluster = operator.overview().await.unwrap();
        let are_led =
            cluster.groups.iter().skip(1).all(|group| group.leader == group.placed.first().copied());
        cluster.groups.len() == 7 && cluster.ailments().is_empty() && are_led
    })
    .await;

    let mut pushes = Vec::new();
    for watcher in &mut watchers {
        pushes.extend(hears(watcher, &[(&coming, "online"), (&leaving, "offline")]).await);
    }
    ask_until("it is stored when they left", LIMIT, async || {
        let has_left = |user: &Value| user["state"] == "offline" && user["last_active_ms"].is_u64();
        shown(&mut watchers[0], &leaving).await.iter().all(has_left)
    })
    .await;
    // Each new home has then seen a grace period pass.
    drop(comers);
    for watcher in &mut watchers {
        pushes.extend(hears(watcher, &[(&coming, "offline")]).await);
        assert_eq!(shown(watcher, &staying).await, before);
    }
    pushes.retain(|push| staying.iter().any(|user| push["user"] == *user));
    assert!(pushes.is_empty(), "{pushes:?}");
}
