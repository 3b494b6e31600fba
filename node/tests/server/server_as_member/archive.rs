//! Archived rooms take no place, and the older ones are shelved.

use madang_model::id::{RoomId, UserId};
use madang_model::row::BotScope;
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

/// Neither an open connection nor a new one hears the room, until it is unarchived.
async fn check_return(shop: &Backend<'_>, seller: &mut Client, (room, seq): (&str, &Value)) {
    let mut fresh = Client::open(shop.node).await;
    let cursor = fresh.connect(&seller.token).await["cursor"].take();
    shop.ok("", &format!("DELETE /v1/rooms/{room}/messages/{seq}"), Value::Null).await;
    shop.ok("", &format!("POST /v1/rooms/{room}/unarchive"), Value::Null).await;
    shop.ok("buyer", &format!("POST /v1/rooms/{room}/messages"), json!({ "cid": "b", "text": "again" }))
        .await;
    let mut resumed = Client::open(shop.node).await;
    resumed.resume(&seller.token, cursor.as_str().unwrap()).await;
    for device in [seller, &mut fresh, &mut resumed] {
        assert_eq!(device.hears(room).await.1, "again");
        let pushes = device.pushes();
        assert!(pushes.iter().any(|push| push["room_added"]["room"] == room), "{pushes:?}");
        let events = pushes.iter().map(|push| &push["event"]).filter(|event| event["room"] == room);
        assert_eq!(each(&events.cloned().collect(), "kind"), ["unarchived"]);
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
