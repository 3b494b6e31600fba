//! What a key does in rooms that it has not made, with reports, and for a customer who asks.

use jsonwebtoken::Algorithm;
use madang_model::row::BotScope;
use madang_test_support::ask_until;
use madang_test_support::issuer::{Issuer, claims_with, now_s};
use serde_json::{Value, json};

use super::{Backend, each, node_with};
use crate::client::Client;
use crate::node::{LIMIT, TestNode};
use crate::server_keys::{connected, refuses, with_issuer};
use crate::server_rooms::events;

/// A room that the key makes as the buyer.
async fn of_buyer(shop: &Backend<'_>, fields: Value) -> String {
    shop.ok("buyer", "POST /v1/rooms", fields).await["room"].as_str().unwrap().to_owned()
}

/// Sends a message, and has it reported. Returns its path, and the report.
async fn reported(author: &mut Client, by: &mut Client, room: &str, text: &str) -> (String, Value) {
    let seq = author.send(room, text, text).await["seq"].take();
    let report =
        by.ask("report", json!({ "room": room, "seq": seq, "reason": "spam" })).await["report"].take();
    (format!("/v1/rooms/{room}/messages/{seq}"), report)
}

async fn is_hidden(shop: &Backend<'_>, route: String) {
    assert_eq!(shop.call("", &route, Value::Null).await["status"], 404, "{route}");
}

#[tokio::test(flavor = "multi_thread")]
async fn on_an_open_server_a_key_changes_its_messages_in_private_talk_and_learns_nothing_of_it() {
    let node = node_with(|_| {}).await;
    let mut shop = Backend::of(&node).await;
    let (mut buyer, mut seller) = (shop.user("buyer").await, shop.user("seller").await);
    let room = of_buyer(&shop, json!({ "kind": "direct", "with": "seller" })).await;
    let offer =
        json!({ "room": room, "cid": "s", "text": "Refund?", "buttons": [{ "id": "yes", "label": "Yes" }] });
    let offer = format!("/v1/rooms/{room}/messages/{}", shop.socket.ask("server_send", offer).await["seq"]);
    let writer = Backend::with(&node, &[BotScope::Write]).await;
    writer.ok("", &format!("PATCH {offer}"), json!({ "buttons": [] })).await;
    assert_eq!(events(&mut buyer, &room, "message").await[0].get("buttons"), None);
    for _ in 0..2 {
        writer.ok("", &format!("DELETE {offer}"), Value::Null).await;
    }
    let paid = json!({ "room": room, "user": "buyer", "cid": "p", "text": "Paid" });
    let paid =
        format!("DELETE /v1/rooms/{room}/messages/{}", shop.socket.ask("server_send", paid).await["seq"]);
    writer.is_refused("", &paid, "`moderate`").await;
    shop.ok("", &paid, Value::Null).await;

    let (private, report) = reported(&mut seller, &mut buyer, &room, "private").await;
    is_hidden(&shop, format!("DELETE {private}")).await;
    is_hidden(&shop, format!("GET /v1/rooms/{room}/messages")).await;
    assert_eq!(shop.socket.refused("delete_reported", json!({ "report": report })).await, "not_found");
    let take = json!({ "report": report, "state": "taken" });
    assert_eq!(shop.socket.refused("move_report", take).await, "not_found");
    let of_user = buyer.ask("report", json!({ "user": "seller", "reason": "spam" })).await["report"].take();
    assert_eq!(each(&shop.socket.ask("reports", json!({})).await["reports"], "report"), [of_user]);
    writer.is_refused("", "GET /v1/reports", "`moderate`").await;

    buyer.create_room("group", &["seller"]).await;
    let order = shop.room(json!({ "title": "Order", "members": ["buyer"] })).await;
    let listed = shop.ok("", "GET /v1/all-rooms", Value::Null).await;
    assert_eq!(each(&listed["rooms"], "room"), [json!(order)]);
    writer.is_refused("", "GET /v1/all-rooms", "`read`").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn on_a_closed_server_a_key_governs_the_rooms_and_reports_of_customers_and_not_of_the_staff() {
    let node = node_with(|_| {}).await;
    let token = node.newcomer("root").await.token;
    let folder = node.stop().await;
    let issuer = with_issuer(&folder);
    let node = TestNode::start_in(folder, |config| {
        issuer(config);
        config.product.closed = true;
    })
    .await;
    let (mut root, mut shop) = (connected(&node, &token).await, Backend::of(&node).await);
    let (mut buyer, mut seller) = (shop.user("buyer").await, shop.user("seller").await);
    let direct = of_buyer(&shop, json!({ "kind": "direct", "with": "seller" })).await;
    let group =
        of_buyer(&shop, json!({ "kind": "group", "title": "Ours", "members": ["seller", "root"] })).await;
    for member in [&mut seller, &mut root] {
        member.ask("join", json!({ "room": group })).await;
    }
    let (_, first) = reported(&mut seller, &mut buyer, &direct, "abuse").await;
    let (abuse, second) = reported(&mut seller, &mut buyer, &group, "abuse").await;
    reported(&mut root, &mut buyer, &group, "calm").await;
    let open = each(&shop.socket.ask("reports", json!({})).await["reports"], "report");
    assert!(open.len() == 2 && open.contains(&first) && open.contains(&second), "{open:?}");
    root.ask("move_report", json!({ "report": second, "state": "taken", "note": "internal" })).await;
    let dismiss = json!({ "report": second, "state": "dismissed" });
    assert_eq!(shop.socket.refused("move_report", dismiss).await, "conflict");
    let taken = shop.socket.ask("reports", json!({ "state": "taken" })).await.to_string();
    assert!(taken.contains("abuse") && !taken.contains("internal"), "{taken}");

    shop.socket.ask("suspend", json!({ "user": "seller" })).await;
    shop.socket.ask("delete_reported", json!({ "report": first })).await;
    assert_eq!(
        each(&root.ask("reports", json!({ "state": "resolved" })).await["reports"], "report"),
        [first]
    );
    shop.ok("", &format!("DELETE {abuse}"), Value::Null).await;
    for room in [&direct, &group] {
        let messages = format!("/v1/rooms/{room}/messages");
        shop.ok("", &format!("POST {messages}"), json!({ "cid": "s", "text": "Sorry" })).await;
        let history = shop.ok("", &format!("GET {messages}"), Value::Null).await.to_string();
        assert!(history.contains("Sorry") && !history.contains(r#""text":"abuse""#), "{history}");
    }
    shop.ok("", &format!("POST /v1/rooms/{group}/bans"), json!({ "user": "seller" })).await;
    shop.ok("", &format!("POST /v1/rooms/{group}/archive"), Value::Null).await;
    buyer.ask("delete_room", json!({ "room": group })).await;
    assert_eq!(
        each(&shop.socket.ask("reports", json!({ "state": "taken" })).await["reports"], "report"),
        [second]
    );

    let with_staff = of_buyer(&shop, json!({ "kind": "direct", "with": "root" })).await;
    for room in [with_staff, root.create_room("group", &["buyer"]).await] {
        is_hidden(&shop, format!("GET /v1/rooms/{room}/messages")).await;
        is_hidden(&shop, format!("DELETE /v1/rooms/{room}")).await;
    }
    let of_customers = of_buyer(&shop, json!({ "kind": "group", "title": "Theirs" })).await;
    let listed = shop.socket.ask("all_rooms", json!({})).await;
    assert_eq!(each(&listed["rooms"], "room"), [json!(of_customers)]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_key_logs_a_customer_out_exports_her_and_forgets_her_with_her_messages() {
    let node = node_with(|_| {}).await;
    let (mut root, mut shop) = (node.newcomer("root").await, Backend::of(&node).await);
    let (mut buyer, mut seller) = (shop.user("buyer").await, shop.user("seller").await);
    // A token of the last five seconds counts as issued after the end, since its issuer's clock may be behind.
    let token = Issuer::new(Algorithm::HS256).sign(&claims_with("buyer", json!({ "iat": now_s() - 60 })));
    connected(&node, &token).await;
    let agent = shop.user("agent").await;
    root.ask("appoint", json!({ "user": "agent", "role": "moderator" })).await;
    let order = json!({ "title": "Order", "members": ["buyer", "seller"] });
    let direct = of_buyer(&shop, json!({ "kind": "direct", "with": "seller" })).await;
    let rooms = [shop.room(order.clone()).await, shop.room(order).await, direct];
    for (room, count) in rooms.iter().zip([1, 1, 40]) {
        for number in 0..count {
            buyer.send(room, &format!("c{number}"), "my address").await;
        }
        seller.send(room, "c", "noted").await;
    }
    shop.socket.ask("server_remove_member", json!({ "room": rooms[0], "user": "buyer" })).await;
    shop.ok("", &format!("POST /v1/rooms/{}/archive", rooms[1]), Value::Null).await;

    assert_eq!(each(&shop.socket.ask("accounts", json!({})).await["accounts"], "user"), ["buyer", "seller"]);
    let session =
        shop.socket.ask("account", json!({ "user": "buyer" })).await["sessions"][0]["session"].take();
    shop.socket.ask("end_session", json!({ "user": "buyer", "session": session })).await;
    buyer.closed().await;
    let again = json!({ "token": token });
    assert_eq!(Client::open(&node).await.refused("connect", again).await, "unauthenticated");
    for (user, session, cause) in
        [("agent", &agent.session, "staff"), ("root", &root.session, "of the product")]
    {
        shop.is_refused("", &format!("GET /v1/accounts/{user}"), cause).await;
        shop.is_refused("", &format!("DELETE /v1/accounts/{user}/sessions/{session}"), cause).await;
        shop.is_refused(user, "GET /v1/me/export", cause).await;
    }
    for (has, lacks) in [(BotScope::Accounts, "`read`"), (BotScope::Read, "`accounts`")] {
        Backend::with(&node, &[has]).await.is_refused("buyer", "GET /v1/me/export", lacks).await;
    }
    shop.socket.ask("suspend", json!({ "user": "buyer" })).await;
    assert_eq!(each(&shop.exported("buyer", "message").await, "text"), ["my address"; 42]);

    for _ in 0..2 {
        shop.ok("", "DELETE /v1/server/users/buyer?messages=true", Value::Null).await;
    }
    for room in &rooms {
        ask_until("only her messages are gone", LIMIT, async || {
            let history = seller.ask("history", json!({ "room": room, "limit": 100 })).await.to_string();
            history.contains("noted") && !history.contains("my address")
        })
        .await;
    }
    shop.socket.ask("server_delete_user", json!({ "user": "seller" })).await;
    let late = ("server_delete_user", json!({ "user": "seller", "messages": true }));
    refuses(&mut shop.socket, late, "forbidden", "without the messages").await;
}
