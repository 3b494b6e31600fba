//! Promise: a bot's own webhook hears a direct room in order and once for each id, also when the node that posts is killed
//! in the middle. Each request has one reply.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use madang_loadtest::client::HttpClient;
use madang_test_support::ask_until;
use madang_test_support::push_service::{PushService, Received};
use madang_tests::cluster::{Ground, TestCluster};
use madang_tests::people::{LIMIT, Person, messages, read_forwards};
use reqwest::Method;
use serde_json::{Value, json};

/// Messages before the kill, and as many after it.
const MESSAGES: usize = 30;

/// Asks over HTTP until it is answered.
async fn ask(http: &HttpClient, path: &str, body: Value) -> Value {
    let asked = || http.request::<Value>(Method::POST, path, &Value::Null, Some(&body));
    madang_loadtest::accounts::patiently(LIMIT, asked).await.expect("an answer")
}

/// The id of a request, and the texts of its messages.
fn read(request: &Received) -> (String, Vec<String>) {
    let body = request.json();
    let said = body["data"]["events"].as_array().unwrap().iter().filter(|event| event["kind"] == "message");
    let said = said.map(|event| event["text"].as_str().unwrap().to_owned());
    (request.header("webhook-id").to_owned(), said.collect())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bot_hears_everything_and_replies_once_though_the_leader_is_killed() {
    let settings = [("MADANG_SAFETY__PRIVATE_HOSTS", "127.0.0.1"), ("MADANG_RAFT__SHARDS", "1")];
    let settings = settings.map(|(name, value)| (name.to_owned(), value.to_owned())).to_vec();
    let mut cluster = TestCluster::form(3, Ground { settings, ..Ground::default() }).await;
    let report = cluster.wait_balanced().await;
    let leader = report.groups.iter().find(|group| group.group != "meta").unwrap().leader.unwrap();
    let leader = &report.nodes.iter().find(|node| node.node == leader).unwrap().http;
    let urls = cluster.urls();
    let victim = urls.iter().position(|url| url.ends_with(leader.as_str())).unwrap();
    let other = &urls[(victim + 1) % urls.len()];

    // It answers a repeat with other words, as an assistant would.
    let asked = Arc::new(AtomicU32::new(0));
    let mut receiver = PushService::start(move |request| {
        let text = format!("{} {}", request.header("webhook-id"), asked.fetch_add(1, Ordering::SeqCst));
        (200, Vec::new(), json!({ "text": text }).to_string())
    })
    .await;
    let http = Person::sign_up(other, "minji").await.http(other);
    ask(&http, "/v1/me/bots", json!({ "bot": "helper" })).await;
    let token = ask(&http, "/v1/me/bots/helper/tokens", json!({ "scopes": ["read", "send"] })).await;
    let bot = Person { user: "helper".to_owned(), token: token["token"].as_str().unwrap().to_owned() };
    let room = ask(&http, "/v1/rooms", json!({ "kind": "direct", "with": "helper" })).await;
    let room = room["room"].as_str().unwrap();
    ask(&bot.http(other), "/v1/me/webhook", json!({ "url": receiver.url("/events") })).await;

    let said: Vec<String> = (0..2 * MESSAGES).map(|number| number.to_string()).collect();
    let mut requests = Vec::new();
    for (number, text) in said.iter().enumerate() {
        if number == 1 {
            requests.push(read(&receiver.next().await));
        }
        if number == MESSAGES {
            cluster.node_mut(victim).kill();
        }
        ask(&http, &format!("/v1/rooms/{room}/messages"), json!({ "cid": text, "text": text })).await;
    }
    while requests.last().unwrap().1.last() != said.last() {
        requests.push(read(&receiver.next().await));
    }
    let (mut by_id, mut ids, mut heard) = (BTreeMap::new(), Vec::new(), Vec::new());
    for (id, texts) in requests {
        match by_id.insert(id.clone(), texts.clone()) {
            Some(first) => assert_eq!(first, texts, "the new leader repeats what the one before sent"),
            None => {
                heard.extend(texts);
                ids.push(id);
            }
        }
    }
    assert_eq!(heard, said);

    let mut replied = Vec::new();
    ask_until("the last request has its reply", LIMIT, async || {
        let replies = messages(&read_forwards(&http, room).await).into_iter().filter(|it| it.1 == "helper");
        replied = replies.map(|it| it.3.split(' ').next().unwrap().to_owned()).collect::<Vec<_>>();
        replied.last() == ids.last()
    })
    .await;
    assert_eq!(replied, ids, "one reply to each request");
}
