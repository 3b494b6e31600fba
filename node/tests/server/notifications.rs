//! Who is called, on which devices, and what the inbox says.

use madang_node::config::Config;
use madang_test_support::ask_until;
use madang_test_support::push_service::{Browser, PushService};
use serde_json::{Value, json};

use crate::checked_http;
use crate::client::Client;
use crate::node::{LIMIT, TestNode};

/// "Later" is soon, and push services may be on this machine.
pub(crate) fn settings(config: &mut Config) {
    config.notifications.later_ms = 1_500;
    config.notifications.page_answer_ms = 500;
    config.push.contact = "admin@example.org".to_owned();
    config.safety.private_hosts = vec!["127.0.0.1".to_owned()];
}

async fn node() -> TestNode {
    TestNode::start_with(settings).await
}

/// "Later" does not come on this node. After a restart with [`settings`], what waits is due at once.
async fn node_that_waits() -> TestNode {
    TestNode::start_with(|config| {
        settings(config);
        config.notifications.later_ms = 3_600_000;
    })
    .await
}

/// A room of both, and a device of each of them that wants to be called.
async fn room_of(minji: &mut Client, jun: &mut Client) -> String {
    let room = minji.create_room("group", &["jun"]).await;
    jun.ask("join", json!({ "room": room })).await;
    for client in [&mut *minji, &mut *jun] {
        client.ask("subscribe", json!({ "type": "page", "language": "ko" })).await;
    }
    room
}

/// Sends a message and returns its seq.
pub(crate) async fn say(client: &mut Client, room: &str, cid: &str, fields: Value) -> u64 {
    let mut send = json!({ "room": room, "cid": cid, "text": "점심 먹어요" });
    send.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    client.ask("send", send).await["seq"].as_u64().unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn who_is_away_is_called_at_once_on_every_device_and_the_sender_is_not() {
    let node = node().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let mut phone = node.again("jun").await;
    let room = room_of(&mut minji, &mut jun).await;
    say(&mut minji, &room, "c1", json!({ "mentions": { "users": ["jun"] } })).await;
    for device in [&mut jun, &mut phone] {
        let called = device.push("notification").await;
        assert_eq!((&called["reason"], &called["room"]), (&json!("mention"), &json!(room)));
        assert_eq!((&called["text"], &called["badge"]), (&json!("점심 먹어요"), &json!(1)));
        device.ask("notification_shown", json!({ "id": called["id"] })).await;
    }
    // A newer message is the next notification of either: nothing rang twice, and nothing rang here.
    say(&mut jun, &room, "c2", json!({})).await;
    let called = minji.push("notification").await;
    assert_eq!((&called["reason"], &called["user"]), (&json!("message"), &json!("jun")));
}

#[tokio::test(flavor = "multi_thread")]
async fn who_seems_to_look_is_called_later_unless_they_have_read() {
    let (node, browser) = (node_that_waits().await, Browser::new());
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = room_of(&mut minji, &mut jun).await;
    let mut service = PushService::that_says(201).await;
    jun.ask("subscribe", subscription(&service, &browser)).await;
    jun.ask("focus", json!({ "room": room })).await;
    let seq = say(&mut minji, &room, "c1", json!({})).await;
    jun.ask("mark_read", json!({ "room": room, "seq": seq })).await;
    say(&mut minji, &room, "c2", json!({ "mentions": { "users": ["jun"] } })).await;
    ask_until("it is in the inbox", LIMIT, async || jun.ask("inbox", json!({})).await["unread"] == 1).await;
    assert!(service.is_quiet(), "nothing rings at once");
    let node = TestNode::start_in(node.stop().await, settings).await;
    let called: Value = serde_json::from_slice(&browser.decrypt(&service.next().await.body)).unwrap();
    assert_eq!(called["notification"]["data"]["reason"], "mention", "the first message was read: {called}");

    // The screen is locked: the device shows the room, and nobody reads.
    let (token, mut minji, mut jun) =
        (jun.token.clone(), node.again("minji").await, Client::open(&node).await);
    jun.connect(&token).await;
    jun.ask("subscribe", json!({ "type": "page" })).await;
    jun.ask("focus", json!({ "room": room })).await;
    let seq = say(&mut minji, &room, "c3", json!({ "mentions": { "users": ["jun"] } })).await;
    let called = jun.push("notification").await;
    assert_eq!((&called["reason"], &called["seq"]), (&json!("mention"), &json!(seq)));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_inbox_says_what_concerned_the_user_and_reading_clears_it_on_all_devices() {
    let node = node().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let mut phone = node.again("jun").await;
    let room = room_of(&mut minji, &mut jun).await;
    say(&mut minji, &room, "c1", json!({ "mentions": { "users": ["jun"] } })).await;
    minji.ask("request_contact", json!({ "user": "jun" })).await;
    // The invitation may be in the inbox for a moment, until it is known that jun has accepted it.
    let mut seq = 0;
    ask_until("two things concern jun", LIMIT, async || {
        let inbox = jun.ask("inbox", json!({})).await;
        let unread: Vec<&Value> =
            inbox["entries"].as_array().unwrap().iter().filter(|entry| entry["unread"] == true).collect();
        seq = unread.last().and_then(|entry| entry["seq"].as_u64()).unwrap_or_default();
        let reasons: Vec<&Value> = unread.iter().map(|entry| &entry["reason"]).collect();
        reasons == [&json!("contact_request"), &json!("mention")]
    })
    .await;

    jun.ask("mark_read", json!({ "room": room, "seq": seq })).await;
    let tag = format!("room-{room}");
    ask_until("the phone hears what was read", LIMIT, async || {
        phone.push("inbox").await["read"] == json!([tag])
    })
    .await;
    assert_eq!(phone.ask("read_inbox", json!({})).await, json!({ "unread": 0 }));
    let inbox = jun.ask("inbox", json!({ "limit": 1 })).await;
    assert_eq!((&inbox["unread"], inbox["entries"].as_array().unwrap().len()), (&json!(0), 1));
    let rest = jun.ask("inbox", json!({ "limit": 5, "next": inbox["next"] })).await;
    assert_eq!(rest["entries"][0]["reason"], "mention", "{rest}");
}

#[tokio::test(flavor = "multi_thread")]
async fn settings_of_the_user_and_of_a_room_keep_it_quiet() {
    let node = node().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = room_of(&mut minji, &mut jun).await;
    let mine = jun.ask("set_my_room", json!({ "room": room, "notify": "mentions" })).await;
    assert_eq!(mine["my"]["notify"], "mentions");
    jun.ask("set_notification_settings", json!({ "show": "sender" })).await;
    say(&mut minji, &room, "c1", json!({})).await;
    say(&mut minji, &room, "c2", json!({ "mentions": { "users": ["jun"] } })).await;
    let called = jun.push("notification").await;
    assert_eq!((&called["reason"], &called["seq"]), (&json!("mention"), &json!(5)));
    assert_eq!(called["text"], "나를 언급했어요\n안 읽은 메시지 2개", "what was said is not shown");

    let hours = json!({ "from": "22:00", "to": "07:00", "time_zone": "Asia/Seoul" });
    let settings = jun.ask("set_notification_settings", json!({ "quiet_hours": hours })).await;
    assert_eq!((&settings["quiet_hours"], &settings["device"]), (&hours, &json!("page")));
    let settings = jun.ask("set_notification_settings", json!({ "quiet_hours": {} })).await;
    assert_eq!(settings["quiet_hours"], Value::Null);
    let nowhere = json!({ "quiet_hours": { "from": "22:00", "to": "07:00", "time_zone": "Atlantis" } });
    assert_eq!(jun.refused("set_notification_settings", nowhere).await, "bad_request");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_entry_names_the_earlier_message_that_has_its_reason() {
    let node = node().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = room_of(&mut minji, &mut jun).await;
    for (reason, field) in [("mention", "mentions"), ("everybody", "mentions"), ("reply", "reply")] {
        let root = say(&mut jun, &room, &format!("root-{reason}"), json!({})).await;
        let value = match reason {
            "mention" => json!({ "users": ["jun"] }),
            "everybody" => json!({ "room": true }),
            _ => json!(root),
        };
        let strong = say(&mut minji, &room, reason, json!({ "thread": root, field: value })).await;
        let lunch = say(&mut minji, &room, &format!("lunch-{reason}"), json!({ "thread": root })).await;
        let mut newest = async || {
            let entry = jun.ask("inbox", json!({})).await["entries"][0].clone();
            json!([entry["seq"], entry["reason"], entry["reason_message"]["seq"]])
        };
        ask_until(reason, LIMIT, async || newest().await == json!([lunch, reason, strong])).await;
        minji.ask("delete", json!({ "room": room, "seq": strong })).await;
        assert_eq!(newest().await, json!([lunch, "thread", null]));
    }
}

/// What a browser says of its subscription at a push service.
pub(crate) fn subscription(service: &PushService, browser: &Browser) -> Value {
    let (endpoint, p256dh, auth) = (service.url("/device"), browser.p256dh(), browser.auth());
    json!({ "type": "web", "endpoint": endpoint, "p256dh": p256dh, "auth": auth })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_browser_whose_page_is_closed_is_called_through_its_push_service_until_it_is_gone() {
    let (node, browser) = (node().await, Browser::new());
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = room_of(&mut minji, &mut jun).await;
    let mut service = PushService::start(|request| {
        let status = if request.path == "/device" { 201 } else { 410 };
        (status, Vec::new(), String::new())
    })
    .await;
    jun.ask("subscribe", subscription(&service, &browser)).await;
    let seq = say(&mut minji, &room, "c1", json!({ "mentions": { "users": ["jun"] } })).await;
    let message: Value = serde_json::from_slice(&browser.decrypt(&service.next().await.body)).unwrap();
    let shown = &message["notification"];
    assert_eq!((&shown["title"], &shown["body"]), (&json!("minji · a room"), &json!("점심 먹어요")));
    assert!(shown["navigate"].as_str().unwrap().ends_with(&format!("/#{room}/{seq}")), "{shown}");

    let mut gone = subscription(&service, &browser);
    gone["endpoint"] = json!(service.url("/gone"));
    jun.ask("subscribe", gone).await;
    say(&mut minji, &room, "c2", json!({ "mentions": { "users": ["jun"] } })).await;
    ask_until("the device is forgotten", LIMIT, async || {
        jun.ask("notification_settings", json!({})).await["device"].is_null()
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_service_that_denies_the_key_keeps_its_device_and_is_counted_for_the_alarm() {
    let service = PushService::that_says(401).await;
    let secret = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(secret.path(), format!("whsec_{}", "A".repeat(32))).unwrap();
    let node = TestNode::start_with(|config| {
        settings(config);
        (config.push.webhook_url, config.push.webhook_secret_file) =
            (service.url("/"), secret.path().to_owned());
    })
    .await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = room_of(&mut minji, &mut jun).await;
    jun.ask("subscribe", json!({ "type": "webhook", "address": "phone" })).await;
    say(&mut minji, &room, "c1", json!({ "mentions": { "users": ["jun"] } })).await;
    ask_until("it is counted and waits for another try", LIMIT, async || {
        let metrics = checked_http::get(node.url("/metrics")).await.unwrap().text().await.unwrap();
        let counts = |name: &str| metrics.lines().any(|line| line.starts_with(name) && !line.ends_with(" 0"));
        counts(r#"madang_push_attempts_total{way="webhook",outcome="refused"}"#)
            && counts("madang_notifications_retried_total")
    })
    .await;
    assert!(!jun.ask("notification_settings", json!({})).await["device"].is_null());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_lacks_the_service_keeps_the_notification_until_it_has_it() {
    let (mut service, secret) = (PushService::that_says(200).await, tempfile::NamedTempFile::new().unwrap());
    std::fs::write(secret.path(), format!("whsec_{}", "A".repeat(32))).unwrap();
    let url = service.url("/");
    let with_webhook = |config: &mut Config| {
        settings(config);
        (config.push.webhook_url, config.push.webhook_secret_file) = (url.clone(), secret.path().to_owned());
    };
    let node = TestNode::start_with(with_webhook).await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = room_of(&mut minji, &mut jun).await;
    jun.ask("subscribe", json!({ "type": "webhook", "address": "phone" })).await;
    drop((minji, jun));

    let node = TestNode::start_in(node.stop().await, settings).await;
    let mention = json!({ "mentions": { "users": ["jun"] } });
    let seq = say(&mut node.again("minji").await, &room, "c1", mention).await;
    ask_until("it waits for another try", LIMIT, async || {
        crate::http::metric(&node, "madang_notifications_retried_total").await > 0.0
    })
    .await;

    let _node = TestNode::start_in(node.stop().await, with_webhook).await;
    assert_eq!(service.next().await.json()["data"]["seq"], seq);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_waited_when_the_node_stopped_rings_once_after_its_restart() {
    let (node, browser) = (node_that_waits().await, Browser::new());
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = room_of(&mut minji, &mut jun).await;
    let mut service = PushService::that_says(201).await;
    jun.ask("subscribe", subscription(&service, &browser)).await;
    jun.ask("focus", json!({ "room": room })).await;
    say(&mut minji, &room, "c1", json!({ "mentions": { "users": ["jun"] } })).await;
    ask_until("it is in the inbox", LIMIT, async || jun.ask("inbox", json!({})).await["unread"] == 1).await;
    let node = TestNode::start_in(node.stop().await, settings).await;
    let message: Value = serde_json::from_slice(&browser.decrypt(&service.next().await.body)).unwrap();
    assert_eq!(message["notification"]["data"]["reason"], "mention");
    // A second message is the next thing that the browser hears.
    let mut minji = node.again("minji").await;
    say(&mut minji, &room, "c2", json!({ "text": "다시" })).await;
    let message: Value = serde_json::from_slice(&browser.decrypt(&service.next().await.body)).unwrap();
    assert_eq!(message["notification"]["body"], "다시\n2 unread");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_right_after_a_mention_rings_too() {
    let (node, browser) = (node().await, Browser::new());
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = room_of(&mut minji, &mut jun).await;
    let mut service = PushService::that_says(201).await;
    jun.ask("subscribe", subscription(&service, &browser)).await;
    say(&mut minji, &room, "c1", json!({ "mentions": { "users": ["jun"] } })).await;
    say(&mut minji, &room, "c2", json!({ "text": "다시" })).await;
    // If the mention has not rung yet, both ring as one.
    let mut body = String::new();
    while body != "다시\n2 unread" {
        let message: Value = serde_json::from_slice(&browser.decrypt(&service.next().await.body)).unwrap();
        body = message["notification"]["body"].as_str().unwrap().to_owned();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_push_names_the_thread_and_counts_only_what_the_room_shows() {
    let (node, browser) = (node().await, Browser::new());
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = room_of(&mut minji, &mut jun).await;
    let root = say(&mut jun, &room, "c1", json!({})).await;
    let mut service = PushService::that_says(201).await;
    jun.ask("subscribe", subscription(&service, &browser)).await;
    let mut next = async || -> Value {
        let message: Value = serde_json::from_slice(&browser.decrypt(&service.next().await.body)).unwrap();
        let shown = &message["notification"];
        json!([shown["body"], shown["data"]["seq"], shown["data"]["thread"]])
    };
    for cid in ["c2", "c3"] {
        let seq = say(&mut minji, &room, cid, json!({ "thread": root, "text": cid })).await;
        assert_eq!(next().await, json!([cid, seq, root]));
    }
    let seq = say(&mut minji, &room, "c4", json!({ "text": "one" })).await;
    assert_eq!(
        next().await,
        json!(["one", seq, null]),
        "two replies are unread, which the room does not show"
    );
    let seq = say(&mut minji, &room, "c5", json!({ "text": "two" })).await;
    assert_eq!(next().await, json!(["two\n2 unread", seq, null]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_direct_message_rings_once_whatever_it_names_and_who_answers_has_read() {
    let (node, browser) = (node().await, Browser::new());
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = minji.ask("create_room", json!({ "kind": "direct", "with": "jun" })).await;
    let room = room["room"].as_str().unwrap();
    let mut service = PushService::that_says(201).await;
    jun.ask("subscribe", subscription(&service, &browser)).await;
    let first = say(&mut minji, room, "c1", json!({ "mentions": { "users": ["jun"] } })).await;
    let mut next = async || -> Value {
        let message: Value = serde_json::from_slice(&browser.decrypt(&service.next().await.body)).unwrap();
        message["notification"]["data"]["seq"].clone()
    };
    assert_eq!(next().await, json!(first));
    let second = say(&mut minji, room, "c2", json!({ "reply": first })).await;
    assert_eq!(next().await, json!(second), "the first one rang once");
    assert_eq!(jun.ask("inbox", json!({})).await["unread"], 1);
    say(&mut jun, room, "c3", json!({})).await;
    ask_until("who answers has read", LIMIT, async || jun.ask("inbox", json!({})).await["unread"] == 0).await;
}
