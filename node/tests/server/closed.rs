//! A server that is closed for a product, and the bots of a product.

mod open_rooms;
mod permissions;

use std::sync::Arc;

use jsonwebtoken::Algorithm;
use madang_model::id::UserId;
use madang_model::row::BotScope;
use madang_node::config::Config;
use madang_protocol::Operation;
use madang_protocol::server::Permission;
use madang_test_support::ask_until;
use madang_test_support::issuer::Issuer;
use serde_json::{Map, Value, json};
use tempfile::TempDir;

use crate::client::Client;
use crate::node::{LIMIT, PASSWORD, TestNode};
use crate::server_keys::{connected, device, issue, refuses, with_issuer};
use crate::stomp::StompClient;

/// Fields of requests that name users.
const NAMING: [&str; 7] = ["user", "users", "with", "members", "bot", "from", "mentions"];

/// A closed node, and its product's server.
async fn closed(change: impl FnOnce(&mut Config)) -> (TestNode, Client) {
    let folder = Arc::new(TempDir::new().unwrap());
    let issuer = with_issuer(&folder);
    let node = TestNode::start_in(folder, |config| {
        issuer(config);
        config.product.closed = true;
        change(config);
    })
    .await;
    let key = issue(&node, "shop", &[BotScope::Users, BotScope::Rooms, BotScope::Bots]).await;
    let shop = connected(&node, &key.token).await;
    (node, shop)
}

async fn customer(node: &TestNode, shop: &mut Client, name: &str) -> Client {
    shop.ask("server_user", json!({ "subject": name, "user": name })).await;
    device(node, name).await
}

/// Whether the field is one of [`NAMING`] or says of itself that it is about a user id.
fn names_users(field: &str, schema: &Value) -> bool {
    NAMING.contains(&field)
        || schema["description"].as_str().is_some_and(|text| text.starts_with("The user."))
}

/// For each field of the operation that names users, a request that names `user` there.
fn requests(operation: Operation, room: &str, user: &str) -> Vec<Value> {
    let schema = serde_json::to_value(operation.request_schema()).unwrap();
    let required = schema["required"].as_array().cloned().unwrap_or_default();
    let properties = schema["properties"].as_object().cloned().unwrap_or_default();
    let value_of = |field: &str| match field {
        "users" | "members" => json!([user]),
        "mentions" => json!({ "users": [user] }),
        "room" | "session" => json!(room),
        "seq" => json!(1),
        "kind" => json!("group"),
        "role" => json!("moderator"),
        "reason" => json!("spam"),
        "scopes" => json!(["read"]),
        "password" => json!(PASSWORD),
        _ => json!(user),
    };
    let naming = properties.iter().filter(|(field, schema)| names_users(field, schema));
    let request = |(named, _): (&String, &Value)| {
        let mut fields: Vec<&str> = required.iter().filter_map(Value::as_str).collect();
        fields.push(named.as_str());
        fields.extend(
            ["text", "title"].into_iter().filter(|field| named != "with" && properties.contains_key(*field)),
        );
        let mut fields: Map<String, Value> =
            fields.into_iter().map(|field| (field.to_owned(), value_of(field))).collect();
        if named == "with" {
            fields.insert("kind".to_owned(), json!("direct"));
        }
        Value::Object(fields)
    };
    naming.map(request).collect()
}

/// The reply without the name that was asked for, and without numbers such as times and seqs.
async fn reply_about(client: &mut Client, operation: Operation, fields: Value, user: &str) -> String {
    let id = client.begin(operation.name(), fields).await;
    let mut reply = client.reply(id).await.to_string().replace(user, "somebody");
    reply.retain(|letter| !letter.is_ascii_digit());
    reply
}

#[tokio::test(flavor = "multi_thread")]
async fn no_operation_tells_a_stranger_from_a_name_that_does_not_exist() {
    let (node, mut shop) = closed(|config| {
        config.product.users_may = vec![Permission::CreateRooms, Permission::Rename, Permission::LeaveRooms];
        config.limits.commands_per_second = 100_000;
        config.limits.password_changes_per_minute = 0;
    })
    .await;
    let mut eve = customer(&node, &mut shop, "eve").await;
    let mut stranger = customer(&node, &mut shop, "stranger").await;
    stranger.ask("set_presence", json!({ "status": { "text": "at home" } })).await;
    let theirs = stranger.create_room("group", &[]).await;
    let own = eve.create_room("group", &[]).await;
    let mut tried = 0;
    for room in [&own, &theirs] {
        for &operation in Operation::ALL {
            let pairs =
                requests(operation, room, "stranger").into_iter().zip(requests(operation, room, "nobodyxx"));
            for (real, unreal) in pairs {
                let asked = format!("{} {real}", operation.name());
                let real = reply_about(&mut eve, operation, real, "stranger").await;
                assert_eq!(real, reply_about(&mut eve, operation, unreal, "nobodyxx").await, "{asked}");
                tried += 1;
            }
        }
    }
    assert!(tried > 60, "only {tried} requests name a user");
    refuses(&mut eve, ("people", json!({})), "forbidden", "find_people").await;
    refuses(&mut eve, ("open_rooms", json!({})), "forbidden", "find_rooms").await;
    refuses(&mut eve, ("find_users", json!({ "prefix": "s" })), "forbidden", "find_people").await;
    for operation in ["contacts", "invitations", "mentions", "inbox", "rooms"] {
        let seen = stranger.ask(operation, json!({})).await.to_string();
        assert!(!seen.contains("\"eve\""), "{operation}: {seen}");
    }
    for user in ["stranger", "nobodyxx"] {
        let request = crate::checked_http::Http::new().post(node.url("/v1/users"));
        let response = request.json(&json!({ "user": user, "password": PASSWORD })).send().await.unwrap();
        assert!(crate::files::json_of(response).await.to_string().contains("nobody can sign up"), "{user}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn users_see_who_shares_a_room_and_do_what_the_product_permits() {
    let (node, mut shop) = closed(|config| config.product.name = "Shop".to_owned()).await;
    let (mut buyer, _seller) =
        (customer(&node, &mut shop, "buyer").await, customer(&node, &mut shop, "seller").await);
    assert_eq!(buyer.ask("me", json!({})).await["may"], json!([]));
    assert_eq!(buyer.ask("profile", json!({ "user": "_server" })).await["display_name"], "Shop");
    for _ in 0..70 {
        shop.ask("server_room", json!({ "title": "Other", "members": ["seller"] })).await;
    }
    assert_eq!(buyer.refused("profile", json!({ "user": "seller" })).await, "not_found");
    let room =
        shop.ask("server_room", json!({ "title": "Order", "members": ["buyer", "seller"] })).await["room"]
            .take();
    buyer.ask("profile", json!({ "user": "seller" })).await;
    for (permission, operation, fields) in [
        ("rename", "set_profile", json!({ "display_name": "Shop Support" })),
        ("create_rooms", "create_room", json!({ "kind": "group", "title": "Mine" })),
        ("create_bots", "create_bot", json!({ "bot": "pay" })),
        ("find_rooms", "open_rooms", json!({})),
        ("find_people", "find_users", json!({ "prefix": "s" })),
        ("leave_rooms", "leave", json!({ "room": room })),
    ] {
        refuses(&mut buyer, (operation, fields.clone()), "forbidden", permission).await;
        let put = shop.ask("server_user", json!({ "subject": "buyer", "may": [permission] })).await;
        assert_eq!(put["may"], json!([permission]));
        buyer.ask(operation, fields).await;
    }
    assert_eq!(buyer.refused("profile", json!({ "user": "seller" })).await, "not_found");
}

#[tokio::test(flavor = "multi_thread")]
async fn whoever_may_read_a_message_sees_the_name_of_its_author_and_no_more() {
    let (node, mut shop) = closed(|config| {
        config.product.users_may = vec![Permission::CreateRooms, Permission::LeaveRooms];
    })
    .await;
    let (mut buyer, mut agent) =
        (customer(&node, &mut shop, "buyer").await, customer(&node, &mut shop, "agent").await);
    let mut silent = customer(&node, &mut shop, "silent").await;
    let ticket = json!({ "title": "Ticket", "members": ["buyer", "agent", "silent"] });
    let room = shop.ask("server_room", ticket).await["room"].take();
    agent.send(room.as_str().unwrap(), "c1", "it is on its way").await;
    for former in [&mut agent, &mut silent] {
        former.ask("leave", json!({ "room": room })).await;
    }
    assert_eq!(buyer.refused("profile", json!({ "user": "silent" })).await, "not_found");
    assert_eq!(buyer.refused("create_room", json!({ "kind": "direct", "with": "agent" })).await, "not_found");
    assert_eq!(buyer.ask("profile", json!({ "user": "agent" })).await["user"], "agent");
    assert_eq!(silent.refused("profile", json!({ "user": "agent" })).await, "not_found");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bot_of_the_product_talks_with_any_number_of_people() {
    let (node, mut shop) = closed(|config| config.limits.rooms_per_user_max = 1).await;
    assert_eq!(shop.ask("create_bot", json!({ "bot": "helper" })).await["owner"], "_server");
    let token = shop.ask("create_bot_token", json!({ "bot": "helper", "scopes": ["read", "rooms"] })).await;
    let mut helper = connected(&node, token["token"].as_str().unwrap()).await;
    for name in ["ara", "jun", "sora"] {
        shop.ask("server_user", json!({ "subject": name, "user": name })).await;
        helper.ask("create_room", json!({ "kind": "direct", "with": name })).await;
    }
    for (operation, fields) in [
        ("rooms", json!({})),
        ("unread", json!({})),
        ("mentions", json!({})),
        ("search", json!({ "text": "refund" })),
    ] {
        refuses(&mut helper, (operation, fields), "too_large", "`set_my_webhook`").await;
    }
    let connect = ("connect", json!({ "token": token["token"] }));
    refuses(&mut Client::open(&node).await, connect, "too_large", "`set_my_webhook`").await;
    let order = json!({ "title": "Order", "members": ["helper", "jun"] });
    refuses(
        &mut shop,
        ("server_room", order),
        "too_large",
        "of jun is at its limit of 1 (`limits.rooms_per_user_max`)",
    )
    .await;

    let mut narrow = connected(&node, &issue(&node, "desk", &[BotScope::Users]).await.token).await;
    refuses(&mut narrow, ("delete_bot", json!({ "bot": "helper" })), "forbidden", "scope `bots`").await;
    let mut desk = connected(&node, &issue(&node, "desk", &[BotScope::Accounts]).await.token).await;
    for operation in ["suspend", "server_delete_user"] {
        refuses(&mut desk, (operation, json!({ "user": "helper" })), "forbidden", "scope `bots`").await;
    }
    assert_eq!(shop.ask("bots", json!({})).await["bots"][0]["user"], "helper");
    shop.ask("delete_bot", json!({ "bot": "helper" })).await;
    assert_eq!(shop.ask("bots", json!({})).await["bots"], json!([]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_deleted_bot_leaves_more_rooms_than_one_page_has() {
    let (node, mut shop) = closed(|config| {
        (config.limits.commands_per_second, config.limits.bot_commands_per_second) = (0, 0);
    })
    .await;
    shop.ask("create_bot", json!({ "bot": "helper" })).await;
    let order = |number: u32| json!({ "key": number.to_string(), "title": "Order", "members": ["helper"] });
    for number in 0..260 {
        shop.ask("server_room", order(number)).await;
    }
    shop.ask("delete_bot", json!({ "bot": "helper" })).await;
    let (cluster, helper) = (node.cluster(), UserId::parse("helper").unwrap());
    ask_until("it has left", LIMIT, async || {
        let reader = cluster.reader_of_user(&helper).await.unwrap();
        reader.user_rooms(&helper).await.unwrap().is_empty()
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn contacts_need_find_people_and_get_no_presence_without_a_room() {
    let (node, mut shop) = closed(|_| {}).await;
    let mut eve = customer(&node, &mut shop, "eve").await;
    let (mut bob, mut jun) =
        (customer(&node, &mut shop, "bob").await, customer(&node, &mut shop, "jun").await);
    let room =
        shop.ask("server_room", json!({ "title": "Order", "members": ["eve", "jun"] })).await["room"].take();
    refuses(&mut eve, ("request_contact", json!({ "user": "jun" })), "forbidden", "find_people").await;
    for subject in ["eve", "bob"] {
        shop.ask("server_user", json!({ "subject": subject, "may": ["find_people"] })).await;
    }
    eve.ask("request_contact", json!({ "user": "bob" })).await;
    bob.ask("accept_contact", json!({ "user": "eve" })).await;
    jun.send(room.as_str().unwrap(), "c1", "hello").await;
    eve.hears(room.as_str().unwrap()).await;
    bob.ask("set_presence", json!({ "status": { "text": "at home" } })).await;
    jun.ask("set_presence", json!({ "status": { "text": "at work" } })).await;
    loop {
        let pushed = eve.push("presence").await.to_string();
        assert!(!pushed.contains("at home"), "{pushed}");
        if pushed.contains("at work") {
            break;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_those_who_find_open_rooms_read_one_before_joining() {
    let (node, mut shop) = closed(|config| config.product.users_may = vec![Permission::CreateRooms]).await;
    let finder = |name: &str| json!({ "subject": name, "user": name, "may": ["find_people"] });
    shop.ask("server_user", finder("host")).await;
    let (mut host, mut eve) = (device(&node, "host").await, customer(&node, &mut shop, "eve").await);
    let room = host.create_room("open", &[]).await;
    host.ask("set_room", json!({ "room": room, "features": { "preview": true } })).await;
    assert_eq!(eve.refused("history", json!({ "room": room })).await, "forbidden");
    shop.ask("server_user", finder("eve")).await;
    eve.ask("history", json!({ "room": room })).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn stomp_reaches_only_the_rooms_of_its_user() {
    let (node, mut shop) = closed(|config| config.product.users_may = vec![Permission::CreateRooms]).await;
    shop.ask("server_user", json!({ "subject": "host", "user": "host", "may": ["find_people"] })).await;
    let (mut host, mut eve) = (device(&node, "host").await, customer(&node, &mut shop, "eve").await);
    let (theirs, own) = (host.create_room("open", &[]).await, eve.create_room("group", &[]).await);
    let mut stomp = StompClient::connected(&node, &Issuer::new(Algorithm::HS256).token("eve")).await;
    stomp.say(&format!("SEND\ndestination:/room/{own}\nreceipt:a\n\nhello\0")).await;
    assert_eq!(eve.hears(&own).await.1, "hello");
    stomp.say(&format!("SEND\ndestination:/room/{theirs}\nreceipt:b\n\nhello\0")).await;
    assert!(stomp.refused().await.0.contains("receipt-id:b"));
}
