//! A product's own data on messages, rooms and users.

use madang_test_support::ask_until;
use serde_json::{Value, json};

use crate::node::{LIMIT, PASSWORD, TestNode};
use crate::server_keys::{node_with_issuer, product, refuses};
use crate::server_rooms::{events, order};

/// An object with so many levels.
fn nested(depth: usize) -> Value {
    (0..depth).fold(json!(1), |inner, _| json!({ "a": inner }))
}

/// An object of so many bytes.
fn sized(bytes: usize) -> Value {
    json!({ "a": "x".repeat(bytes - r#"{"a":""}"#.len()) })
}

#[tokio::test(flavor = "multi_thread")]
async fn data_comes_back_as_given_and_stays_until_it_is_replaced() {
    let node = node_with_issuer().await;
    let (mut jun, mut shop) = (node.newcomer("jun").await, product(&node).await);
    let custom = json!({ "id": u64::MAX, "price": 1.5, "note": "<b>주문</b>\n", "items": [null, true, {}] });
    shop.ask("server_user", json!({ "subject": "7", "user": "buyer", "custom": custom })).await;
    shop.ask("server_user", json!({ "subject": "7", "name": "Kim" })).await;
    assert_eq!(jun.ask("profile", json!({ "user": "buyer" })).await["custom"], custom);

    let made =
        shop.ask("server_room", json!({ "title": "Order", "members": ["jun"], "custom": custom })).await;
    let room = made["room"].as_str().unwrap();
    assert_eq!(shop.ask("server_set_room", json!({ "room": room, "title": "Paid" })).await["custom"], custom);
    assert_eq!(jun.ask("rooms", json!({})).await["rooms"][0]["custom"], custom);
    shop.ask("server_set_room", json!({ "room": room, "custom": { "paid": true } })).await;
    assert_eq!(jun.ask("room", json!({ "room": room })).await["custom"], json!({ "paid": true }));

    let send = json!({ "room": room, "cid": "c1", "text": "hello", "custom": custom });
    let seq = jun.ask("send", send).await["seq"].take();
    let other = json!({ "room": room, "cid": "c1", "text": "hello", "custom": { "id": 2 } });
    refuses(&mut jun, ("send", other), "cid_conflict", "another message").await;
    jun.ask("edit", json!({ "room": room, "seq": seq, "text": "hello again" })).await;
    assert_eq!(events(&mut jun, room, "message").await[0]["custom"], custom);
}

#[tokio::test(flavor = "multi_thread")]
async fn data_is_not_found_or_forwarded_and_goes_with_its_message() {
    let node = TestNode::start().await;
    let mut jun = node.newcomer("jun").await;
    let room = jun.create_room("group", &[]).await;
    let send = json!({ "room": room, "cid": "c1", "text": "hello", "custom": { "code": "zebra" } });
    let seq = jun.ask("send", send).await["seq"].take();
    ask_until("the text is found", LIMIT, async || {
        jun.ask("search", json!({ "text": "hello" })).await["found"] != json!([])
    })
    .await;
    assert_eq!(jun.ask("search", json!({ "text": "zebra" })).await["found"], json!([]));
    jun.ask("forward", json!({ "room": room, "cid": "c2", "from_room": room, "from_seq": seq })).await;
    jun.ask("delete", json!({ "room": room, "seq": seq })).await;
    let history = jun.ask("history", json!({ "room": room })).await.to_string();
    assert!(history.contains("hello") && !history.contains("zebra"), "{history}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_key_and_data_of_a_room_are_for_its_members() {
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let mut shop = product(&node).await;
    let room = minji.create_room("open", &[]).await;
    shop.ask("server_set_room", json!({ "room": room, "custom": { "desk": 3 } })).await;
    assert_eq!(jun.ask("room", json!({ "room": room })).await.get("custom"), None);
    assert_eq!(jun.ask("join", json!({ "room": room })).await["custom"], json!({ "desk": 3 }));

    // The last member's account goes, and the room stays the product's.
    let room = order(&mut shop, &["jun"]).await;
    let request = crate::checked_http::Http::new().post(node.url("/v1/me/delete")).bearer_auth(&jun.token);
    assert!(request.json(&json!({ "password": PASSWORD })).send().await.unwrap().status().is_success());
    assert_eq!(order(&mut shop, &["jun"]).await, room);
    assert_eq!(
        shop.refused("server_send", json!({ "room": room, "user": "jun", "cid": "c", "text": "hi" })).await,
        "not_found"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn data_that_is_too_large_too_deep_or_no_object_is_refused_and_changes_nothing() {
    let node = node_with_issuer().await;
    let (mut jun, mut shop) = (node.newcomer("jun").await, product(&node).await);
    let room = order(&mut shop, &["jun"]).await;
    let asks = |custom: &Value| {
        [
            ("server_user", json!({ "subject": "7", "user": "buyer", "custom": custom })),
            ("server_room", json!({ "title": "new", "members": ["jun"], "custom": custom })),
            ("server_set_room", json!({ "room": room, "custom": custom })),
            (
                "server_send",
                json!({ "room": room, "cid": custom.to_string().len().to_string(), "text": "hi", "custom": custom }),
            ),
        ]
    };
    for (custom, name, cause) in [
        (sized(4_097), "too_large", "4096"),
        (nested(9), "bad_request", "custom"),
        (json!([1]), "bad_request", "custom"),
    ] {
        // Ten invalid requests in a row close a connection.
        let mut shop = product(&node).await;
        for ask in asks(&custom) {
            refuses(&mut shop, ask, name, cause).await;
        }
        let send = json!({ "room": room, "cid": "c", "text": "hi", "custom": custom });
        refuses(&mut jun, ("send", send), name, cause).await;
    }
    assert_eq!(jun.refused("profile", json!({ "user": "buyer" })).await, "not_found");
    let rooms = jun.ask("rooms", json!({})).await["rooms"].take();
    assert_eq!((rooms.as_array().unwrap().len(), rooms[0].get("custom")), (1, None));
    assert!(events(&mut jun, &room, "message").await.is_empty());
    for custom in [sized(4_096), nested(8)] {
        for (operation, fields) in asks(&custom) {
            shop.ask(operation, fields).await;
        }
    }
}
