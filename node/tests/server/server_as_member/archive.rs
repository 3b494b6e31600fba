//! Archived rooms take no place, and a client does not notice that the older ones are shelved.

use futures_util::future::join_all;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{BotScope, Effect, MemberState, Switch};
use madang_rules::command::{Op, RoomOp, StaffRoomOp};
use madang_test_support::ask_until;
use serde_json::{Value, json};

use super::{Backend, each, node_with};
use crate::client::Client;
use crate::node::{LIMIT, TestNode};
use crate::server_keys::{connected, refuses};

fn order(members: &[&str]) -> Value {
    json!({ "title": "Order", "members": members })
}

async fn all_rooms(client: &mut Client) -> Vec<Value> {
    let (mut rooms, mut request) = (Vec::new(), json!({ "limit": 2 }));
    loop {
        let mut page = client.ask("rooms", request.clone()).await;
        rooms.extend(each(&page["rooms"], "room"));
        request["next"] = page["next"].take();
        if request["next"].is_null() {
            return rooms;
        }
    }
}

/// A first cursor may lie before the newest events. That of a resume covers them.
async fn exact_cursor(node: &TestNode, token: &str) -> Value {
    let first = Client::open(node).await.connect(token).await["cursor"].take();
    Client::open(node).await.resume(token, first.as_str().unwrap()).await["cursor"].take()
}

/// An open connection, a new one and one that resumes each get every event of a shelved room once.
async fn check_return(shop: &Backend<'_>, seller: &mut Client, (room, seq): (&str, &Value)) {
    let mut fresh = Client::open(shop.node).await;
    let cursor = exact_cursor(shop.node, &seller.token).await;
    fresh.connect(&seller.token).await;
    shop.ok("", &format!("DELETE /v1/rooms/{room}/messages/{seq}"), Value::Null).await;
    shop.ok("", &format!("POST /v1/rooms/{room}/unarchive"), Value::Null).await;
    shop.ok("buyer", &format!("POST /v1/rooms/{room}/messages"), json!({ "cid": "b", "text": "again" }))
        .await;
    let mut resumed = Client::open(shop.node).await;
    resumed.resume(&seller.token, cursor.as_str().unwrap()).await;
    for device in [seller, &mut fresh, &mut resumed] {
        assert_eq!(device.hears(room).await.1, "again");
        let pushes = device.pushes();
        let events = pushes.iter().map(|push| &push["event"]).filter(|event| event["room"] == room);
        assert_eq!(each(&events.cloned().collect(), "kind"), ["deleted", "unarchived"]);
    }
}

/// Deletes a user with the messages, and waits until nothing is left to do.
async fn forget(shop: &Backend<'_>, user: &str) {
    shop.ok("", &format!("DELETE /v1/server/users/{user}?messages=true"), Value::Null).await;
    let user = UserId::parse(user).unwrap();
    ask_until("the account has left its rooms", LIMIT, async || {
        let reader = shop.node.cluster().reader_of_user(&user).await.unwrap();
        reader.deleted_accounts(None, 1).await.unwrap().is_empty()
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_seller_has_any_number_of_archived_orders_and_finds_them_all() {
    let node =
        node_with(|config| (config.product.closed, config.limits.rooms_per_user_max) = (true, 1)).await;
    let mut shop = Backend::of(&node).await;
    let (mut seller, mut buyer) = (shop.user("seller").await, shop.user("buyer").await);
    let cursor = Client::open(&node).await.connect(&seller.token).await["cursor"].take();
    let (mut rooms, mut seq) = (Vec::new(), Value::Null);
    for number in 0..53 {
        let room = shop.room(order(if number < 2 { &["seller", "buyer"] } else { &["seller"] })).await;
        if number < 2 {
            seq = seller.send(&room, "c", "parcel").await["seq"].take();
        }
        shop.ok("", &format!("POST /v1/rooms/{room}/archive"), Value::Null).await;
        while seller.push("event").await["kind"] != "archived" {}
        rooms.push(room);
    }
    let open = shop.room(order(&["seller"])).await;
    while seller.push("room_added").await["room"] != open {}
    refuses(&mut shop.socket, ("server_room", order(&["seller"])), "too_large", "of seller").await;
    for room in [&rooms[0], &rooms[52]] {
        shop.is_refused("", &format!("POST /v1/rooms/{room}/unarchive"), "of seller").await;
    }

    let listed = all_rooms(&mut seller).await;
    assert!(listed.len() == 54 && rooms.iter().all(|room| listed.contains(&json!(room))), "{listed:?}");
    let live = seller.ask("rooms", json!({ "archived": false, "limit": 100 })).await;
    assert_eq!((each(&live["rooms"], "room"), &live["next"]), (vec![json!(open)], &Value::Null));
    let late = Client::open(&node).await.resume(&seller.token, cursor.as_str().unwrap()).await;
    assert!(late.to_string().contains("limited"), "{late}");
    buyer.ask("profile", json!({ "user": "seller" })).await;
    seller.ask("set_my_room", json!({ "room": rooms[0], "pinned": true })).await;
    assert_eq!(each(&shop.exported("seller", "message").await, "text"), ["parcel"; 2]);
    ask_until("a search covers the shelf", LIMIT, async || {
        seller.ask("search", json!({ "text": "parcel" })).await["found"].as_array().unwrap().len() == 2
    })
    .await;
    shop.socket.ask("server_remove_member", json!({ "room": rooms[2], "user": "seller" })).await;
    assert_eq!(seller.push("room_removed").await["room"], rooms[2]);

    shop.ok("", &format!("POST /v1/rooms/{open}/archive"), Value::Null).await;
    check_return(&shop, &mut seller, (&rooms[0], &seq)).await;
    forget(&shop, "seller").await;
    assert!(!buyer.ask("history", json!({ "room": rooms[1] })).await.to_string().contains("parcel"));
    assert_eq!(buyer.ask("room", json!({ "room": rooms[1] })).await["members"], 1);
}

/// An archived order in which the buyer has replied to the seller, and mentioned everybody. Returns the reply's seq too.
async fn unread_order(shop: &mut Backend<'_>) -> (String, Value) {
    let room = shop.room(order(&["seller", "buyer"])).await;
    let send = format!("POST /v1/rooms/{room}/messages");
    let root = shop.ok("seller", &send, json!({ "cid": "a", "text": "how do you pay?" })).await["seq"].take();
    let reply = json!({ "cid": "b", "text": "4111", "thread": root, "mentions": { "room": true } });
    let seq = shop.ok("buyer", &send, reply).await["seq"].take();
    shop.ok("", &format!("POST /v1/rooms/{room}/archive"), Value::Null).await;
    (room, seq)
}

/// Puts archived rooms into the seller's list alone. Their ids are greater than those of real rooms.
async fn fill_archive(node: &TestNode, numbers: std::ops::Range<u128>) {
    let (cluster, user) = (node.cluster(), &UserId::parse("seller").unwrap());
    for some in numbers.collect::<Vec<_>>().chunks(200) {
        join_all(some.iter().map(|number| async move {
            let (room, state) = (RoomId((u128::MAX / 2 + number).to_be_bytes()), Some(MemberState::Joined));
            for effect in [
                Effect::UserRoom { user: user.clone(), room, state, room_seq: 2, by: None, at_ms: 1 },
                Effect::Archived { user: user.clone(), room, now: Switch::On, room_seq: 3 },
            ] {
                cluster.propose(cluster.slots().of_user(user), Op::Effect(effect)).await.unwrap().unwrap();
            }
        }))
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn shelving_changes_no_list_count_or_resume() {
    let node = node_with(|_| {}).await;
    let mut shop = Backend::of(&node).await;
    let (mut seller, _buyer) = (shop.user("seller").await, shop.user("buyer").await);
    shop.room(order(&["seller"])).await;
    let (room, seq) = unread_order(&mut shop).await;
    fill_archive(&node, 0..49).await;
    let mut before = Vec::new();
    for (operation, part) in
        [("rooms", room.as_str()), ("threads", "4111"), ("mentions", "4111"), ("unread", ":1")]
    {
        let response = seller.ask(operation, json!({})).await;
        assert!(response.to_string().contains(part), "{operation}: {response}");
        before.push((operation, response));
    }
    let cursor = exact_cursor(&node, &seller.token).await;
    fill_archive(&node, 49..50).await;
    let user = UserId::parse("seller").unwrap();
    let reader = node.cluster().reader_of_user(&user).await.unwrap();
    assert_eq!(reader.shelved_rooms(&user, None, 1).await.unwrap()[0].0.to_string(), room);
    for (operation, response) in before {
        assert_eq!(seller.ask(operation, json!({})).await, response, "{operation}");
    }

    shop.ok("", &format!("DELETE /v1/rooms/{room}/messages/{seq}"), Value::Null).await;
    while seller.push("event").await["kind"] != "deleted" {}
    let mut resumed = Client::open(&node).await;
    assert_eq!(resumed.resume(&seller.token, cursor.as_str().unwrap()).await["resume"], "ok");
    let mut pushes = resumed.pushes();
    pushes.retain(|push| push["event"]["room"] == room || push["room_added"]["room"] == room);
    assert!(pushes.len() == 1 && pushes[0]["event"]["kind"] == "deleted", "{pushes:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn beyond_twenty_thousand_archived_rooms_the_oldest_are_listed_last_and_can_return() {
    let node = node_with(|_| {}).await;
    let mut shop = Backend::of(&node).await;
    let token = shop.user("seller").await.token;
    shop.user("buyer").await;
    let open = shop.room(order(&["seller"])).await;
    let mut rooms = Vec::new();
    for _ in 0..4 {
        rooms.push(unread_order(&mut shop).await.0);
    }
    fill_archive(&node, 0..20_049).await;
    let mut seller = connected(&node, &token).await;
    assert_eq!(json!(all_rooms(&mut seller).await), json!([rooms[3], open, rooms[0], rooms[1], rooms[2]]));
    shop.ok("", &format!("POST /v1/rooms/{}/unarchive", rooms[0]), Value::Null).await;
    assert_eq!(seller.push("room_added").await["room"], rooms[0]);
    assert_eq!(seller.push("event").await["kind"], "unarchived");
}

/// The one command that an older format has logged.
async fn archive_as_before(node: &TestNode, room: &str) {
    let (cluster, room) = (node.cluster(), RoomId::parse(room).unwrap());
    let op = Op::Room { room, user: UserId::of_server(), op: RoomOp::ByStaff(StaffRoomOp::Archive) };
    cluster.propose(cluster.slots().of_room(&room), op).await.unwrap().unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn rooms_that_an_older_format_has_archived_give_up_their_places() {
    let node = node_with(|config| config.limits.rooms_per_user_max = 1).await;
    let mut shop = Backend::with(&node, &[BotScope::Users, BotScope::Rooms, BotScope::Bots]).await;
    shop.user("seller").await;
    shop.socket.ask("create_bot", json!({ "bot": "helper" })).await;
    let token = shop.socket.ask("create_bot_token", json!({ "bot": "helper", "scopes": ["read"] })).await;
    for _ in 0..3 {
        archive_as_before(&node, &shop.room(order(&["seller", "helper"])).await).await;
    }
    let mut helper = connected(&node, token["token"].as_str().unwrap()).await;
    assert_eq!(all_rooms(&mut helper).await.len(), 3);
}
