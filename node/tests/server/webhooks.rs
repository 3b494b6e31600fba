//! Webhooks: programs post into a room, and its events are posted to programs.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU16, AtomicU32, Ordering};
use std::sync::{Arc, Mutex};

use madang_node::config::Config;
use madang_test_support::ask_until;
use madang_test_support::push_service::{Answer, PushService, Received};
use reqwest::{Response, StatusCode};
use serde_json::{Value, json};
use standardwebhooks::Webhook;

use crate::checked_http::Http;
use crate::client::Client;
use crate::node::{LIMIT, TestNode};

/// Receivers may be on this machine.
fn settings(config: &mut Config) {
    config.safety.private_hosts = vec!["127.0.0.1".to_owned()];
}

async fn webhook(keeper: &mut Client, room: &str, fields: Value) -> Value {
    let mut ask = json!({ "room": room, "name": "CI" });
    ask.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    keeper.ask("create_webhook", ask).await
}

/// Posts as `curl -d` does: whatever it is, it calls it a form.
async fn curl(url: &Value, body: &str) -> Response {
    let request = Http::new().post(url.as_str().unwrap());
    request
        .header("content-type", "application/x-www-form-urlencoded")
        .body(body.to_owned())
        .send()
        .await
        .unwrap()
}

async fn ok(response: Response) {
    assert_eq!((response.status(), response.text().await.unwrap().as_str()), (StatusCode::OK, "ok"));
}

#[tokio::test(flavor = "multi_thread")]
async fn each_line_of_curl_posts_into_the_room_and_shows_that_a_program_wrote_it() {
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = minji.create_room("open", &[]).await;
    jun.ask("join", json!({ "room": room })).await;
    let made = webhook(&mut minji, &room, json!({})).await;
    assert_eq!(made.get("secret"), None, "no events, no signatures");
    ok(curl(&made["url"], "text=hello").await).await;
    let with_more = curl(&made["url"], r#"{"text":"hello","title":"Build"}"#).await;
    assert_eq!(with_more.headers()["madang-left-out"], "title");
    ok(with_more).await;
    let url = made["url"].as_str().unwrap();
    ok(Http::new().post(url).json(&json!({ "text": "hello", "username": "Nightly" })).send().await.unwrap())
        .await;
    for name in ["CI", "CI", "Nightly"] {
        let event = loop {
            let event = jun.push("event").await;
            if event["kind"] == "message" {
                break event;
            }
        };
        assert_eq!((&event["text"], &event["user"]), (&json!("hello"), &json!("webhook")));
        assert_eq!(event["webhook"], json!({ "webhook": made["webhook"], "name": name }));
    }
    assert_eq!(jun.ask("unread", json!({})).await["unread"], 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_repeated_key_posts_once_and_bad_requests_say_what_to_send() {
    let node = TestNode::start_with(|config| {
        config.webhooks.messages_per_minute = 6;
        config.limits.text_bytes_max = 64;
    })
    .await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("open", &[]).await;
    let made = webhook(&mut minji, &room, json!({})).await;
    let url = made["url"].as_str().unwrap();
    let keyed = |text: &'static str| {
        Http::new().post(url).header("idempotency-key", "\"build-7\"").json(&json!({ "text": text })).send()
    };
    ok(keyed("built").await.unwrap()).await;
    ok(keyed("built").await.unwrap()).await;
    assert_eq!(keyed("broken").await.unwrap().status(), StatusCode::CONFLICT);
    ok(curl(&made["url"], &format!("text={}", "가".repeat(40))).await).await;
    let page = minji.ask("history", json!({ "room": room, "limit": 2 })).await["events"].take();
    assert_eq!(page[0]["text"], "built");
    let cut = page[1]["text"].as_str().unwrap();
    assert!(cut.len() <= 64 && cut.ends_with("가…"), "{cut}");

    let wrong = curl(&made["url"], "hello").await;
    assert_eq!(wrong.status(), StatusCode::BAD_REQUEST);
    assert!(wrong.text().await.unwrap().contains("text=hello"));
    let gone = curl(&json!(node.url(&format!("/v1/hooks/{}", "0".repeat(52)))), "text=a").await;
    assert_eq!(gone.status(), StatusCode::NOT_FOUND);
    assert_eq!(Http::new().get(url).send().await.unwrap().status(), StatusCode::METHOD_NOT_ALLOWED);
    let mut refused: Option<Response> = None;
    ask_until("it is much too fast", LIMIT, async || {
        refused =
            Some(curl(&made["url"], "text=again").await).filter(|response| !response.status().is_success());
        refused.is_some()
    })
    .await;
    let refused = refused.unwrap();
    assert_eq!(refused.status(), StatusCode::SERVICE_UNAVAILABLE);
    assert!(refused.headers()["retry-after"].to_str().unwrap().parse::<u64>().unwrap() >= 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn who_keeps_the_room_lists_and_deletes_webhooks_and_their_urls_are_shown_once() {
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = minji.create_room("open", &[]).await;
    jun.ask("join", json!({ "room": room })).await;
    let made = webhook(&mut minji, &room, json!({})).await;
    assert_eq!(jun.refused("create_webhook", json!({ "room": room, "name": "mine" })).await, "forbidden");
    assert_eq!(jun.refused("webhooks", json!({ "room": room })).await, "forbidden");
    let list = minji.ask("webhooks", json!({ "room": room })).await["webhooks"].take();
    assert_eq!((&list[0]["webhook"], &list[0]["by"]), (&made["webhook"], &json!("minji")));
    let code = made["url"].as_str().unwrap().rsplit('/').next().unwrap();
    assert!(!list.to_string().contains(&code[26..]), "the secret half of the URL is not stored");
    minji.ask("delete_webhook", json!({ "room": room, "webhook": made["webhook"] })).await;
    assert_eq!(curl(&made["url"], "text=a").await.status(), StatusCode::NOT_FOUND);
    let another = webhook(&mut minji, &room, json!({})).await;
    minji.ask("delete_room", json!({ "room": room })).await;
    ask_until("it went with the room", LIMIT, async || {
        curl(&another["url"], "text=a").await.status() == StatusCode::NOT_FOUND
    })
    .await;
}

/// Reads a request after checking its signature with the standard's own library.
fn checked(secret: &Value, request: &Received) -> (String, Vec<Value>) {
    let webhook = Webhook::new(secret.as_str().unwrap()).unwrap();
    webhook.verify(&request.body, &request.headers).expect("a signature that fits");
    let body = request.json();
    assert_eq!(body["type"], "room.events");
    (request.header("webhook-id").to_owned(), body["data"]["events"].as_array().unwrap().clone())
}

fn texts(events: &[Value]) -> Vec<String> {
    let text = |event: &Value| event["text"].as_str().unwrap_or_default().to_owned();
    events.iter().filter(|event| event["kind"] == "message").map(text).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_slow_receiver_that_fails_gets_all_events_once_for_each_id_and_in_order() {
    let node = TestNode::start_with(settings).await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("open", &[]).await;
    // Every second request fails, and each takes a while.
    let (asked, under_way) = (Arc::new(AtomicU32::new(0)), Arc::new(AtomicU32::new(0)));
    let mut receiver = PushService::start(move |_| -> Answer {
        assert_eq!(under_way.fetch_add(1, Ordering::SeqCst), 0, "one request at a time");
        std::thread::sleep(std::time::Duration::from_millis(30));
        under_way.fetch_sub(1, Ordering::SeqCst);
        let status = if asked.fetch_add(1, Ordering::SeqCst) % 2 == 0 { 500 } else { 204 };
        (status, Vec::new(), String::new())
    })
    .await;
    let made = webhook(&mut minji, &room, json!({ "address": receiver.url("/events") })).await;
    for number in 0..150 {
        minji.send(&room, &format!("c{number}"), &number.to_string()).await;
    }
    let (mut by_id, mut order) = (BTreeMap::new(), Vec::new());
    let mut heard: Vec<String> = Vec::new();
    while heard.len() < 150 {
        let (id, events) = checked(&made["secret"], &receiver.next().await);
        assert!(events.len() <= 100, "a list is bounded");
        match by_id.get(&id) {
            // A repeat has the same id and says the same.
            Some(before) => assert_eq!(before, &events),
            None => {
                heard.extend(texts(&events));
                order.push(id.clone());
                by_id.insert(id, events);
            }
        }
    }
    assert_eq!(heard, (0..150).map(|number| number.to_string()).collect::<Vec<_>>());
    assert!(order.len() < 20, "what waited went together: {}", order.len());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_receiver_that_is_added_beside_a_quiet_one_hears_at_once() {
    let node = TestNode::start_with(settings).await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("open", &[]).await;
    let mut receivers = [PushService::that_says(200).await, PushService::that_says(200).await];
    for (cid, receiver) in ["c0", "c1"].into_iter().zip(&mut receivers) {
        let made = webhook(&mut minji, &room, json!({ "address": receiver.url("/events") })).await;
        minji.send(&room, cid, cid).await;
        assert_eq!(texts(&checked(&made["secret"], &receiver.next().await).1), [cid]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn who_waits_for_a_place_holds_no_events_yet() {
    let node = TestNode::start_with(|config| {
        settings(config);
        config.webhooks.requests_max = 1;
    })
    .await;
    let mut minji = node.newcomer("minji").await;
    let (busy, calm) = (minji.create_room("open", &[]).await, minji.create_room("open", &[]).await);
    let mut receiver = PushService::that_says(200).await;
    let made = webhook(&mut minji, &calm, json!({ "address": receiver.url("/events") })).await;
    minji.send(&calm, "c0", "first").await;
    let mut heard = Vec::new();
    while heard.is_empty() {
        heard = texts(&checked(&made["secret"], &receiver.next().await).1);
    }
    // The first request takes the only place until the test ends it.
    let (end, ended) = std::sync::mpsc::channel::<()>();
    let (ended, asked) = (Mutex::new(ended), Arc::new(AtomicU32::new(0)));
    let count = Arc::clone(&asked);
    let slow = PushService::start(move |_| {
        count.fetch_add(1, Ordering::SeqCst);
        tokio::task::block_in_place(|| _ = ended.lock().unwrap().recv());
        (200, Vec::new(), String::new())
    })
    .await;
    webhook(&mut minji, &busy, json!({ "address": slow.url("/events") })).await;
    minji.send(&busy, "c0", "hello").await;
    ask_until("the place is taken", LIMIT, async || asked.load(Ordering::SeqCst) == 1).await;

    let seq = minji.send(&calm, "c1", "before").await["seq"].take();
    // Meanwhile the other task has come as far as it can.
    for number in 1..50 {
        minji.send(&busy, &format!("c{number}"), "hello").await;
    }
    minji.ask("edit", json!({ "room": calm, "seq": seq, "text": "after" })).await;
    assert!(receiver.is_quiet(), "one request at a time");
    drop(end);
    assert_eq!(texts(&checked(&made["secret"], &receiver.next().await).1), ["after"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn it_hears_neither_itself_nor_its_own_bot() {
    let node = TestNode::start_with(settings).await;
    let mut minji = node.newcomer("minji").await;
    minji.ask("create_bot", json!({ "bot": "ci" })).await;
    let token = minji.ask("create_bot_token", json!({ "bot": "ci", "scopes": ["read", "send"] })).await;
    let room = minji.create_room("open", &["ci"]).await;
    let mut bot = Client::open(&node).await;
    bot.connect(token["token"].as_str().unwrap()).await;
    ask_until("the bot has joined", LIMIT, async || {
        minji.ask("room", json!({ "room": room })).await["members"] == 2
    })
    .await;
    let mut receiver = PushService::that_says(200).await;
    let fields = json!({ "address": receiver.url("/events"), "bot": "ci" });
    let made = webhook(&mut minji, &room, fields).await;
    let other = webhook(&mut minji, &room, json!({})).await;
    ok(curl(&made["url"], "text=own").await).await;
    bot.send(&room, "b1", "of its bot").await;
    ok(curl(&other["url"], "text=of another").await).await;
    minji.send(&room, "m1", "of minji").await;
    let mut heard = Vec::new();
    while heard.len() < 2 {
        heard.extend(texts(&checked(&made["secret"], &receiver.next().await).1));
    }
    assert_eq!(heard, ["of another", "of minji"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_receiver_that_is_gone_or_fails_for_long_is_off_until_somebody_resumes_it() {
    let node = TestNode::start_with(|config| {
        settings(config);
        config.webhooks.off_after_ms = 500;
    })
    .await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("open", &[]).await;
    let says = Arc::new(AtomicU16::new(410));
    let answers = Arc::clone(&says);
    let mut receiver =
        PushService::start(move |_| (answers.load(Ordering::SeqCst), Vec::new(), "moved".to_owned())).await;
    let made = webhook(&mut minji, &room, json!({ "address": receiver.url("/events") })).await;
    let state = async |minji: &mut Client, wanted: &str| {
        let mut found = Value::Null;
        ask_until(wanted, LIMIT, async || {
            found = minji.ask("webhooks", json!({ "room": room })).await["webhooks"][0].take();
            found["state"] == wanted
        })
        .await;
        found
    };
    minji.send(&room, "c1", "one").await;
    let off = state(&mut minji, "off").await;
    assert!(off["why"].as_str().unwrap().contains("410"), "{off}");
    let first = checked(&made["secret"], &receiver.next().await);
    minji.send(&room, "c2", "two").await;

    says.store(503, Ordering::SeqCst);
    let named = json!({ "room": room, "webhook": made["webhook"] });
    minji.ask("resume_webhook", named.clone()).await;
    let off = state(&mut minji, "off").await;
    assert!(off["why"].as_str().unwrap().contains("503"), "{off}");

    says.store(200, Ordering::SeqCst);
    minji.ask("resume_webhook", named).await;
    let (mut heard, mut last) = (texts(&first.1), first.0);
    while heard.len() < 2 {
        let (id, events) = checked(&made["secret"], &receiver.next().await);
        if id != last {
            heard.extend(texts(&events));
            last = id;
        }
    }
    assert_eq!(heard, ["one", "two"], "nothing was lost while it was off");
    state(&mut minji, "working").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn private_addresses_are_refused_before_anything_is_dialled() {
    let node = TestNode::start_with(|config| config.webhooks.off_after_ms = 1).await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("open", &[]).await;
    let mut inside = PushService::that_says(200).await;
    let port = inside.address.port();
    for host in ["127.0.0.1", "[::1]", "[::ffff:127.0.0.1]", "[::ffff:7f00:1]", "0.0.0.0", "2130706433"] {
        for scheme in ["http", "https"] {
            let address = format!("{scheme}://{host}:{port}/");
            let ask = json!({ "room": room, "name": "CI", "address": address });
            assert_eq!(minji.refused("create_webhook", ask).await, "bad_request", "{address}");
        }
    }
    // A name is looked up when it is called, and checked then.
    let address = format!("https://localhost:{port}/");
    webhook(&mut minji, &room, json!({ "address": address })).await;
    minji.send(&room, "c1", "secret").await;
    let mut why = String::new();
    ask_until("it is off", LIMIT, async || {
        let list = minji.ask("webhooks", json!({ "room": room })).await["webhooks"].take();
        why = list[0]["why"].as_str().unwrap_or_default().to_owned();
        list[0]["state"] == "off"
    })
    .await;
    assert!(why.starts_with("localhost is not a public address"), "{why}");
    assert!(inside.is_quiet());
}
