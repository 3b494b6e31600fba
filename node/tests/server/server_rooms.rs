//! Rooms, members and messages that a product's server makes.

use futures_util::future::join_all;
use madang_test_support::ask_until;
use serde_json::{Value, json};

use crate::client::Client;
use crate::node::{LIMIT, TestNode};
use crate::server_keys::{audit, connected, product, refuses, with_root};

/// The room of order 7, with these members.
pub(crate) async fn order(shop: &mut Client, members: &[&str]) -> String {
    let fields = json!({ "key": "order/7", "title": "Order 7", "members": members });
    shop.ask("server_room", fields).await["room"].as_str().unwrap().to_owned()
}

/// The events of one kind in a room's log.
pub(crate) async fn events(member: &mut Client, room: &str, kind: &str) -> Vec<Value> {
    let page = member.ask("history", json!({ "room": room })).await;
    page["events"].as_array().unwrap().iter().filter(|event| event["kind"] == kind).cloned().collect()
}

async fn members(member: &mut Client, room: &str) -> Vec<String> {
    let page = member.ask("members", json!({ "room": room })).await;
    let line =
        |member: &Value| ["user", "role", "state"].map(|field| member[field].as_str().unwrap()).join(" ");
    let mut lines: Vec<_> = page["members"].as_array().unwrap().iter().map(line).collect();
    lines.sort();
    lines
}

#[tokio::test(flavor = "multi_thread")]
async fn a_key_gives_one_room_on_three_nodes_at_once_and_a_new_one_after_its_deletion() {
    let nodes = TestNode::start_three(with_root).await;
    let (mut root, mut jun) = (nodes[0].newcomer("root").await, nodes[1].newcomer("jun").await);
    let key = product(&nodes[0]).await.token;
    let mut servers = join_all(nodes.iter().map(|node| connected(node, &key))).await;
    let mut earlier = Vec::new();
    for _ in 0..3 {
        let rooms = join_all(servers.iter_mut().map(|server| order(server, &["jun", "root", "jun"]))).await;
        assert!(rooms.iter().all(|room| *room == rooms[0]) && !earlier.contains(&rooms[0]), "{rooms:?}");
        assert_eq!(members(&mut jun, &rooms[0]).await, ["jun member joined", "root member joined"]);
        assert_eq!(jun.ask("room", json!({ "room": rooms[0] })).await["key"], "order/7");
        root.ask("delete_any_room", json!({ "room": rooms[0] })).await;
        earlier.push(rooms[0].clone());
    }
    assert_eq!(audit(&mut root).await.iter().filter(|entry| entry["deed"] == "room_made").count(), 3);
    let without_key = json!({ "title": "Order 7" });
    let one = servers[0].ask("server_room", without_key.clone()).await;
    assert_ne!(one["room"], servers[0].ask("server_room", without_key).await["room"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn asking_again_changes_nothing_and_a_refusal_makes_no_room() {
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let mut shop = product(&node).await;
    let wrong = json!({ "key": "order/7", "title": "Wrong", "members": ["minji", "nobody"] });
    refuses(&mut shop, ("server_room", wrong.clone()), "not_found", "nobody").await;
    assert_eq!(minji.ask("rooms", json!({})).await["rooms"], json!([]));

    let room = order(&mut shop, &["minji", "jun"]).await;
    assert_eq!(minji.push("room_added").await["room"], json!(room));
    jun.ask("leave", json!({ "room": room })).await;
    assert_eq!(order(&mut shop, &["minji", "jun"]).await, room);
    assert_eq!(shop.ask("server_room", wrong).await["title"], "Order 7");
    assert_eq!(members(&mut minji, &room).await, ["minji member joined"], "who has left stays out");
    assert_eq!(minji.refused("invite", json!({ "room": room, "user": "jun" })).await, "forbidden");
    assert_eq!(jun.refused("join", json!({ "room": room })).await, "not_found");
    let changed = shop.ask("server_set_room", json!({ "room": room, "topic": "paid" })).await;
    assert_eq!((&changed["title"], &changed["topic"]), (&json!("Order 7"), &json!("paid")));
}

#[tokio::test(flavor = "multi_thread")]
async fn members_come_and_go_without_an_invitation_but_bans_limits_and_direct_rooms_hold() {
    let node = TestNode::start_with(|config| config.limits.rooms_per_user_max = 2).await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let mut shop = product(&node).await;
    jun.ask("create_bot", json!({ "bot": "spy" })).await;
    let room = order(&mut shop, &[]).await;
    let member = |user: &str| json!({ "room": room, "user": user });
    for _ in 0..2 {
        shop.ask("server_add_member", json!({ "room": room, "user": "minji", "role": "admin" })).await;
        shop.ask("server_add_member", member("jun")).await;
        shop.ask("server_add_member", member("spy")).await;
    }
    assert_eq!(
        members(&mut jun, &room).await,
        ["jun member joined", "minji admin joined", "spy member joined"]
    );
    for _ in 0..2 {
        shop.ask("server_remove_member", member("jun")).await;
    }
    assert_eq!(jun.push("room_removed").await["room"], json!(room));
    assert_eq!(jun.refused("history", json!({ "room": room })).await, "not_found");
    assert_eq!(members(&mut minji, &room).await, ["minji admin joined"], "a bot goes with its owner");

    minji.ask("ban", member("jun")).await;
    for user in ["jun", "spy"] {
        assert_eq!(shop.refused("server_add_member", member(user)).await, "banned", "{user}");
    }
    let direct = minji.ask("create_room", json!({ "kind": "direct", "with": "jun" })).await["room"].take();
    for operation in ["server_add_member", "server_remove_member"] {
        assert_eq!(shop.refused(operation, json!({ "room": direct, "user": "jun" })).await, "conflict");
    }
    let third = json!({ "title": "one too many", "members": ["minji"] });
    refuses(&mut shop, ("server_room", third), "too_large", "list of rooms of minji").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_server_sends_once_as_the_system_or_with_the_rights_of_a_member() {
    let node = TestNode::start_with(|config| {
        with_root(config);
        config.safety.words = vec!["casino".to_owned()];
    })
    .await;
    let (mut root, mut jun) = (node.newcomer("root").await, node.newcomer("jun").await);
    node.newcomer("stranger").await;
    let mut shop = product(&node).await;
    let room = order(&mut shop, &["jun"]).await;
    shop.ask("server_add_member", json!({ "room": room, "user": "root", "role": "admin" })).await;
    let from = |user: &str, cid: &str| json!({ "room": room, "user": user, "cid": cid, "text": "thanks" });
    for dup in [false, true] {
        let system = json!({ "room": room, "cid": "c1", "text": "shipped" });
        assert_eq!(shop.ask("server_send", system).await["dup"], dup);
        assert_eq!(shop.ask("server_send", from("jun", "c1")).await["dup"], dup);
    }
    assert_eq!(root.hears(&room).await, ("_server".into(), "shipped".into()));

    assert_eq!(shop.refused("server_send", from("stranger", "c2")).await, "forbidden");
    assert_eq!(shop.refused("server_send", from("nobody", "c2")).await, "not_found");
    let long = json!({ "room": room, "cid": "c2", "text": "x".repeat(40_000) });
    assert_eq!(shop.refused("server_send", long).await, "too_large");
    let forbidden = json!({ "room": room, "cid": "c2", "text": "casino" });
    assert_eq!(shop.refused("server_send", forbidden).await, "content_refused");
    jun.send(&room, "own", "by hand").await;
    root.ask("mute", json!({ "room": room, "user": "jun" })).await;
    assert_eq!(shop.refused("server_send", from("jun", "c2")).await, "muted");
    root.ask("suspend", json!({ "user": "jun" })).await;
    assert_eq!(shop.refused("server_send", from("jun", "c2")).await, "suspended");
    assert_eq!(shop.ask("server_send", from("jun", "c1")).await["dup"], true, "a repeat has its answer");
    root.ask("archive_any_room", json!({ "room": room })).await;
    assert_eq!(
        shop.refused("server_send", json!({ "room": room, "cid": "c2", "text": "late" })).await,
        "archived"
    );

    let said = events(&mut root, &room, "message").await;
    let said: Vec<_> =
        said.iter().map(|event| (event["user"].as_str().unwrap(), event["server"] == true)).collect();
    assert_eq!(said, [("_server", true), ("jun", true), ("jun", false)]);
    let is_send = |entry: &&Value| entry["deed"] == "sent" && entry["name"] == "shop";
    assert_eq!(audit(&mut root).await.iter().filter(is_send).count(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_server_cannot_speak_past_a_block() {
    let node = TestNode::start().await;
    let (mut minji, _jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let mut shop = product(&node).await;
    let room = minji.ask("create_room", json!({ "kind": "direct", "with": "jun" })).await["room"].take();
    let from_jun = |cid: &str| json!({ "room": room, "user": "jun", "cid": cid, "text": "hello" });
    shop.ask("server_send", from_jun("c1")).await;
    minji.ask("block", json!({ "user": "jun" })).await;
    assert_eq!(shop.refused("server_send", from_jun("c2")).await, "forbidden");
}

#[tokio::test(flavor = "multi_thread")]
async fn what_the_system_says_calls_somebody_who_is_alone_in_the_room_and_is_found() {
    let node = TestNode::start_with(crate::notifications::settings).await;
    let (mut jun, mut shop) = (node.newcomer("jun").await, product(&node).await);
    jun.ask("subscribe", json!({ "type": "page" })).await;
    let room = order(&mut shop, &["jun"]).await;
    shop.ask("server_send", json!({ "room": room, "cid": "c1", "text": "shipped" })).await;
    let called = jun.push("notification").await;
    assert_eq!((&called["reason"], &called["text"]), (&json!("message"), &json!("shipped")));
    ask_until("it is found", LIMIT, async || {
        jun.ask("search", json!({ "text": "shipped" })).await["found"][0]["event"]["user"] == "_server"
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_live_message_calls_and_is_found_only_at_its_end() {
    let node = TestNode::start_with(crate::notifications::settings).await;
    let (mut jun, mut shop) = (node.newcomer("jun").await, product(&node).await);
    jun.ask("subscribe", json!({ "type": "page" })).await;
    let room = order(&mut shop, &["jun"]).await;
    let opening = json!({ "room": room, "cid": "c1", "text": "parcel", "live": true });
    let seq = shop.ask("server_send", opening).await["seq"].take();
    // A later message shows that the opening has been looked at.
    shop.ask("server_send", json!({ "room": room, "cid": "c2", "text": "parcel two" })).await;
    let called = jun.push("notification").await;
    assert_ne!(called["seq"], seq, "{called}");
    jun.ask("notification_shown", json!({ "id": called["id"] })).await;
    let search = json!({ "text": "parcel" });
    ask_until("the later one is found", LIMIT, async || {
        jun.ask("search", search.clone()).await["found"] != json!([])
    })
    .await;
    assert_eq!(jun.ask("search", search).await["found"].as_array().unwrap().len(), 1);

    shop.ask("finish", json!({ "room": room, "seq": seq, "offset": 6, "text": " delivered" })).await;
    ask_until("the whole text is found", LIMIT, async || {
        jun.ask("search", json!({ "text": "delivered" })).await["found"][0]["event"]["seq"] == seq
    })
    .await;

    let other = shop.ask("server_room", json!({ "title": "Help", "members": ["jun"] })).await["room"].take();
    let opening = json!({ "room": other, "cid": "c3", "text": "", "live": true });
    let seq = shop.ask("server_send", opening).await["seq"].take();
    shop.ask("finish", json!({ "room": other, "seq": seq, "offset": 0, "text": "the answer" })).await;
    let called = loop {
        let called = jun.push("notification").await;
        if called["room"] == other {
            break called;
        }
    };
    assert_eq!((&called["seq"], &called["text"]), (&seq, &json!("the answer")));
}
