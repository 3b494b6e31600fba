//! Why somebody got no notification: what a server key and `madang user show` say, and the test push.

use std::process::Command;
use std::sync::Arc;

use madang_model::id::UserId;
use madang_model::row::BotScope;
use madang_node::config::Config;
use madang_test_support::ask_until;
use madang_test_support::push_service::PushService;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::client::Client;
use crate::node::{LIMIT, TestNode};
use crate::notifications::say;
use crate::server_keys::{connected, device, issue, refuses, with_issuer};
use crate::server_rooms::order;

/// Every address of a device has this in it.
const SECRET: &str = "s3cr3t";
const WORDS: &str = "lunch at noon";

/// A push webhook that responds as a device's address says, and quotes the request.
async fn push_service() -> PushService {
    PushService::start(|request| {
        let status = match request.json()["data"]["address"].as_str().unwrap().split('-').next().unwrap() {
            "works" => 200,
            "gone" => 410,
            "denied" => 401,
            _ => 500,
        };
        (
            status,
            Vec::new(),
            format!("{} {}", request.json()["data"]["address"], request.json()["data"]["body"]),
        )
    })
    .await
}

fn settings(folder: &TempDir, service: &PushService) -> impl Fn(&mut Config) + use<> {
    let secret_file = folder.path().join("push-secret");
    std::fs::write(&secret_file, format!("whsec_{}", "A".repeat(32))).unwrap();
    let issuer = with_issuer(folder);
    let url = service.url("/");
    move |config| {
        issuer(config);
        crate::notifications::settings(config);
        config.notifications.later_ms = 3_600_000;
        config.push.webhook_url = url.clone();
        config.push.webhook_secret_file = secret_file.clone();
    }
}

/// A product's server, and minji, who writes to its users.
struct Shop {
    key: Client,
    minji: Client,
    sent: u32,
}

/// A user of the product, in a room with minji.
struct Customer {
    name: String,
    client: Client,
    room: String,
}

impl Shop {
    async fn at(node: &TestNode) -> Self {
        Self::through(node, node).await
    }

    async fn through(entry: &TestNode, node: &TestNode) -> Self {
        let key = issue(node, "shop", &[BotScope::Users, BotScope::Accounts, BotScope::Read]).await;
        Self { key: connected(entry, &key.token).await, minji: entry.newcomer("minji").await, sent: 0 }
    }

    async fn customer(&mut self, node: &TestNode, name: &str, address: Option<&str>) -> Customer {
        self.key.ask("server_user", json!({ "subject": name, "user": name })).await;
        let mut client = device(node, name).await;
        let room = self.minji.create_room("open", &[]).await;
        client.ask("join", json!({ "room": room })).await;
        if let Some(address) = address {
            client
                .ask("subscribe", json!({ "type": "webhook", "address": format!("{address}-{SECRET}") }))
                .await;
        }
        Customer { name: name.to_owned(), client, room }
    }

    async fn write(&mut self, to: &Customer, mut fields: Value) -> u64 {
        self.sent += 1;
        fields["text"] = json!(WORDS);
        say(&mut self.minji, &to.room, &format!("c{}", self.sent), fields).await
    }

    async fn mention(&mut self, to: &Customer) -> u64 {
        self.write(to, json!({ "mentions": { "users": [to.name] } })).await
    }

    async fn report(&mut self, of: &Customer) -> Value {
        let report = self.key.ask("server_notifications", json!({ "user": of.name })).await;
        let text = report.to_string();
        assert!(!text.contains(SECRET) && !text.contains(WORDS), "{report}");
        report
    }

    /// Waits until the message with this seq has this outcome. Returns the report.
    async fn expect(&mut self, of: &Customer, seq: u64, outcome: &str) -> Value {
        let mut report = Value::Null;
        ask_until(&format!("{}: {seq} is {outcome}", of.name), LIMIT, async || {
            report = self.report(of).await;
            let all = report["notifications"].as_array().unwrap();
            all.iter().any(|one| one["seq"] == seq && one["outcome"] == outcome)
        })
        .await;
        report
    }
}

async fn node_with(change: impl FnOnce(&mut Config)) -> (TestNode, PushService) {
    let service = push_service().await;
    let folder = Arc::new(TempDir::new().unwrap());
    let usual = settings(&folder, &service);
    let node = TestNode::start_in(folder, |config| {
        usual(config);
        change(config);
    });
    (node.await, service)
}

/// The exit code and the output of `madang user`.
fn operate(node: &TestNode, arguments: &[&str]) -> (i32, String) {
    let mut program = Command::new(env!("CARGO_BIN_EXE_madang"));
    program.arg("user").args(arguments).args(["--node", &node.peer()]);
    let ended = tokio::task::block_in_place(|| program.output().unwrap());
    let text = String::from_utf8([ended.stdout, ended.stderr].concat()).unwrap();
    assert!(!text.contains(SECRET) && !text.contains(WORDS), "{text}");
    (ended.status.code().unwrap(), text)
}

/// The notifications in `madang user show --json`; null if it fails.
fn shown_report(node: &TestNode, user: &str) -> Value {
    let (_, text) = operate(node, &["show", user, "--json"]);
    let shown = serde_json::from_str(text.lines().next().unwrap());
    shown.map_or(Value::Null, |mut shown: Value| shown["notifications"].take())
}

#[tokio::test(flavor = "multi_thread")]
async fn delivered_token_refused_service_down_no_device_and_paused_are_told_apart() {
    let (node, _service) = node_with(|_| {}).await;
    let mut shop = Shop::at(&node).await;
    let cases = [
        ("hana", Some("works"), "sent", Some("delivered"), ": delivered)"),
        ("duri", Some("gone"), "not_delivered", Some("token_refused"), ": token refused)"),
        ("sora", None, "no_device", None, "  no device"),
        ("nari", Some("works"), "paused", None, "  paused"),
        ("yuna", Some("down"), "retrying", Some("service_down"), "service down: 500 Internal Server Error"),
    ];
    for (name, address, outcome, result, printed) in cases {
        let mut customer = shop.customer(&node, name, address).await;
        if outcome == "paused" {
            customer.client.ask("set_notification_settings", json!({ "paused_for_ms": 600_000 })).await;
        }
        let seq = shop.mention(&customer).await;
        let report = shop.expect(&customer, seq, outcome).await;
        let newest = &report["notifications"][0];
        assert_eq!(
            json!([newest["reason"], newest["user"], newest["room"]]),
            json!(["mention", "minji", customer.room])
        );
        assert_eq!(newest["devices"][0]["result"], json!(result), "{report}");
        assert_eq!(report["devices"][0]["last"]["result"], json!(result), "{report}");
        assert_eq!(report["paused_until_ms"].is_u64(), outcome == "paused");

        let (_, shown) = operate(&node, &["show", name]);
        for (.., of_case) in cases {
            assert_eq!(shown.contains(of_case), of_case == printed, "{of_case}: {shown}");
        }
        if result == Some("token_refused") {
            ask_until("the device is removed, and the report says why", LIMIT, async || {
                let device = shop.report(&customer).await["devices"][0].take();
                device["type"].is_null() && device["last"]["result"] == "token_refused"
            })
            .await;
        }
    }
    assert_eq!(shown_report(&node, "hana")["notifications"][0]["outcome"], "sent");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_of_the_products_server_is_shown_like_any_other() {
    let (node, _service) = node_with(|_| {}).await;
    let hana = Shop::at(&node).await.customer(&node, "hana", Some("works")).await;
    let key = issue(&node, "orders", &[BotScope::Rooms, BotScope::Send]).await;
    let mut server = connected(&node, &key.token).await;
    let room = order(&mut server, &[&hana.name]).await;
    server.ask("server_send", json!({ "room": room, "cid": "c1", "text": WORDS })).await;
    ask_until("the command shows it", LIMIT, async || {
        let report = shown_report(&node, &hana.name);
        let all = report["notifications"].as_array().expect("a report");
        all.iter().any(|one| one["user"] == "_server" && one["reason"] == "message")
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn each_choice_of_the_user_that_holds_a_notification_back_is_named() {
    let (node, mut service) = node_with(|_| {}).await;
    let mut shop = Shop::at(&node).await;
    let hour = |ahead| format!("{:02}:00", (node.cluster().now_ms() / 3_600_000 + ahead) % 24);
    let hours = json!({ "from": hour(23), "to": hour(2), "time_zone": "UTC" });
    for (outcome, operation, mut fields, setting) in [
        ("room_setting", "set_my_room", json!({ "notify": "nothing" }), "/rooms/0/notify"),
        ("room_silenced", "set_my_room", json!({ "quiet_for_ms": 600_000 }), "/rooms/0/quiet_until_ms"),
        ("account_setting", "set_notification_settings", json!({ "notify": "nothing" }), "/notify"),
        ("quiet_hours", "set_notification_settings", json!({ "quiet_hours": hours }), "/quiet_hours/from"),
        ("blocked", "block", json!({ "user": "minji" }), "/notify"),
    ] {
        let mut customer = shop.customer(&node, outcome, Some("works")).await;
        if operation == "set_my_room" {
            fields["room"] = json!(customer.room);
        }
        customer.client.ask(operation, fields).await;
        let seq = shop.mention(&customer).await;
        let report = shop.expect(&customer, seq, outcome).await;
        assert!(report.pointer(setting).is_some(), "{report}");
        assert_eq!(report["rooms"][0]["room"] == customer.room, operation == "set_my_room");
    }
    assert!(service.is_quiet());
}

#[tokio::test(flavor = "multi_thread")]
async fn what_waits_says_why_and_how_it_has_ended() {
    let (node, _service) = node_with(|config| config.notifications.tries_max = 1).await;
    let mut shop = Shop::at(&node).await;
    let mut hana = shop.customer(&node, "hana", Some("works")).await;
    hana.client.ask("focus", json!({ "room": hana.room })).await;
    let seq = shop.write(&hana, json!({})).await;
    shop.expect(&hana, seq, "looking").await;
    hana.client.ask("mark_read", json!({ "room": hana.room, "seq": seq })).await;
    shop.expect(&hana, seq, "read_before").await;

    let duri = shop.customer(&node, "duri", Some("works")).await;
    let first = shop.write(&duri, json!({})).await;
    shop.expect(&duri, first, "sent").await;
    let user = UserId::parse("duri").unwrap();
    ask_until("the result is stored", LIMIT, async || {
        let reader = node.cluster().reader_of_user(&user).await.unwrap();
        !reader.inbox(&user).await.unwrap().delivered.is_empty()
    })
    .await;
    let second = shop.write(&duri, json!({})).await;
    shop.expect(&duri, second, "delayed").await;
    let third = shop.mention(&duri).await;
    shop.expect(&duri, third, "sent").await;
    shop.expect(&duri, second, "merged").await;

    let sora = shop.customer(&node, "sora", Some("denied")).await;
    let seq = shop.mention(&sora).await;
    let last = shop.expect(&sora, seq, "given_up").await["devices"][0]["last"].take();
    assert_eq!(last["result"], "settings_refused");
    assert_eq!(last["detail"], "check push.webhook_url and push.webhook_secret_file: 401 Unauthorized");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_test_push_ignores_a_pause_reports_each_device_and_is_limited() {
    let (node, mut service) = node_with(|_| {}).await;
    let mut shop = Shop::at(&node).await;
    let mut hana = shop.customer(&node, "hana", Some("works")).await;
    hana.client.ask("set_notification_settings", json!({ "paused_for_ms": 600_000 })).await;
    let of_hana = json!({ "user": "hana" });
    let tested = shop.key.ask("server_test_push", of_hana.clone()).await;
    assert_eq!(tested["devices"][0]["last"]["result"], "delivered");
    let pushed = service.next().await.json()["data"].take();
    assert_eq!(
        json!([pushed["to"], pushed["tag"], pushed["title"]]),
        json!(["hana", "test", "Test notification"])
    );
    assert_eq!(shop.report(&hana).await["devices"], tested["devices"]);
    for _ in 1..5 {
        let (code, text) = operate(&node, &["test-push", "hana"]);
        assert!(code == 0 && text.contains("delivered"), "{text}");
    }
    assert_eq!(shop.key.refused("server_test_push", of_hana).await, "rate_limited");
    let (code, text) = operate(&node, &["test-push", "hana"]);
    assert!(code == 1 && text.contains("too many test pushes"), "{text}");

    let mut laptop = node.again("minji").await;
    let (code, text) = operate(&node, &["test-push", "minji"]);
    assert!(code != 0 && text.contains("No device of minji"), "{text}");
    shop.minji.ask("subscribe", json!({ "type": "webhook", "address": "gone" })).await;
    laptop.ask("subscribe", json!({ "type": "page" })).await;
    let (code, text) = operate(&node, &["test-push", "minji"]);
    assert!(code != 0 && text.contains("token refused") && text.contains("no push service"), "{text}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_test_push_does_not_reach_a_browser_that_is_now_somebody_elses() {
    let (node, _service) = node_with(|_| {}).await;
    let mut shop = Shop::at(&node).await;
    let mut hana = shop.customer(&node, "hana", None).await;
    let mut web = PushService::that_says(201).await;
    let browser = madang_test_support::push_service::Browser::new();
    for client in [&mut hana.client, &mut shop.minji] {
        client.ask("subscribe", crate::notifications::subscription(&web, &browser)).await;
    }
    let tested = shop.key.ask("server_test_push", json!({ "user": "hana" })).await;
    assert_eq!(tested["devices"][0]["last"]["result"], "address_taken");
    assert!(web.is_quiet());
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_key_with_the_scopes_asks_and_only_about_living_users_of_the_product() {
    let (node, _service) = node_with(|_| {}).await;
    let mut shop = Shop::at(&node).await;
    let mut hana = shop.customer(&node, "hana", Some("works")).await;
    let mut root = node.newcomer("root").await;
    let mut reader = connected(&node, &issue(&node, "reader", &[BotScope::Read]).await.token).await;
    let mut desk = connected(&node, &issue(&node, "desk", &[BotScope::Accounts]).await.token).await;
    let of_hana = json!({ "user": "hana" });
    refuses(&mut desk, ("server_notifications", of_hana.clone()), "forbidden", "scope `read`").await;
    desk.ask("server_test_push", of_hana.clone()).await;
    for operation in ["server_notifications", "server_test_push"] {
        for client in [&mut reader, &mut root, &mut hana.client] {
            assert_eq!(client.refused(operation, of_hana.clone()).await, "forbidden", "{operation}");
        }
        assert_eq!(shop.key.refused(operation, json!({ "user": "minji" })).await, "forbidden", "{operation}");
    }
    shop.key.ask("server_delete_user", of_hana.clone()).await;
    for operation in ["server_notifications", "server_test_push"] {
        assert_eq!(shop.key.refused(operation, of_hana.clone()).await, "not_found", "{operation}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn any_node_asks_the_home_and_a_new_home_says_since_when_it_knows() {
    let service = push_service().await;
    let folder = TempDir::new().unwrap();
    let change = settings(&folder, &service);
    let mut nodes = TestNode::start_three(&change).await;
    let gateway = nodes[0].gateway(&change).await;
    let mut shop = Shop::through(&gateway, &nodes[0]).await;
    let hana = shop.customer(&gateway, "hana", Some("works")).await;
    let seq = shop.mention(&hana).await;
    let before = shop.expect(&hana, seq, "sent").await;
    for node in &nodes {
        assert!(operate(node, &["show", "hana"]).1.contains(": delivered)"));
        assert_eq!(operate(node, &["test-push", "hana"]).0, 0);
    }

    let shard = nodes[0].cluster().slots().of_user(&UserId::parse("hana").unwrap());
    let home = nodes.iter().position(|node| node.cluster().leads(shard)).unwrap();
    nodes.remove(home).stop().await;
    ask_until("the record of the new home begins after the mention", LIMIT, async || {
        shown_report(&nodes[0], "hana")["recorded_since_ms"].as_u64()
            > before["notifications"][0]["at_ms"].as_u64()
    })
    .await;

    // The home ends without handing its shard over, so the last node has the rows and no leader.
    let follower = nodes.iter().position(|node| !node.cluster().leads(shard)).unwrap();
    let last = nodes.remove(follower);
    nodes[0].cluster().shutdown().await.unwrap();
    ask_until("the settings are shown without a record", LIMIT, async || {
        let (_, text) = operate(&last, &["show", "hana"]);
        text.contains("quiet hours") && text.contains("record of the last notifications is unavailable")
    })
    .await;
}
