//! Promise: the product's webhook is told once of a member who leaves a room unread, and of each report.

use std::collections::BTreeMap;
use std::time::Duration;

use madang_model::id::{RoomId, UserId};
use madang_model::row::BotScope;

use madang_service::service::operators::client::create_key;
use madang_test_support::ask_until;
use madang_tests::people::{PASSWORD, Person};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::imports::add_old_message;
use crate::machine::Machine;
use crate::operator::PATIENCE;
use crate::script::{Script, ScriptSetup, SimCluster, request, say, secs};

const UNREAD_AFTER: Duration = secs(20);
/// By then a post has come, if it ever does.
const SURELY_AFTER: Duration = secs(25);

scripts![
    only_who_would_be_notified_is_posted_and_once_until_the_room_is_read,
    a_later_message_is_posted_without_a_read_if_the_settings_ask_for_that,
    only_a_new_message_that_is_still_there_is_posted,
    unread_messages_and_reports_outlive_a_failing_receiver_a_dead_node_and_a_split,
    a_report_that_the_receiver_refuses_holds_up_no_other_and_is_repeated_ever_less_often,
];

/// A product with a key, whose receiver is on the machine that it talks to.
struct Product {
    cluster: SimCluster,
    url: String,
    key: Person,
    seen: BTreeMap<String, Value>,
}

fn setup(nodes: u8) -> ScriptSetup {
    Script::nodes(nodes).shards(2).push_webhook().set("safety.private_hosts", "127.0.0.1")
}

fn only_who_would_be_notified_is_posted_and_once_until_the_room_is_read() -> Script {
    setup(1).run(async |cluster| {
        let mut shop = Product::new(cluster, cluster.any()).await;
        let names = ["minji", "away", "reads", "mutes", "named", "blocks", "leaves", "quits"];
        let [minji, away, reads, mutes, named, blocks, leaves, quits] = cluster.people(names).await;
        shop.call(&minji, Method::POST, "me/bots", json!({ "bot": "helper" })).await;
        let room = shop.room("order", &[names.as_slice(), &["helper"]].concat()).await;
        let path = |end: &str| format!("rooms/{room}/{end}");
        shop.listen().await;
        let seq = say(&minji, &shop.url, &room, "one").await;
        shop.call(&reads, Method::POST, &path("read"), json!({ "seq": seq })).await;
        shop.call(&mutes, Method::PATCH, &path("my"), json!({ "quiet_for_ms": 3_600_000 })).await;
        shop.call(&named, Method::PATCH, &path("my"), json!({ "notify": "mentions" })).await;
        shop.call(&blocks, Method::POST, "me/blocks/minji", json!({})).await;
        shop.call(&leaves, Method::POST, &path("leave"), json!({})).await;
        shop.call(&quits, Method::POST, "me/delete", json!({ "password": PASSWORD })).await;
        shop.gets_within(secs(15), &[]).await;
        // Another worker starts.
        shop.listen().await;
        shop.gets_within(secs(10), &["order: away one"]).await;

        say(&minji, &shop.url, &room, "two").await;
        let mention =
            json!({ "cid": "c", "text": "three", "mentions": { "users": ["named", "away", "mutes"] } });
        let third = shop.call(&minji, Method::POST, &path("messages"), mention).await;
        shop.gets_within(SURELY_AFTER, &["order: named three", "order: reads two"]).await;

        shop.call(&away, Method::POST, &path("read"), json!({ "seq": third["seq"] })).await;
        say(&minji, &shop.url, &room, "four").await;
        shop.gets_within(SURELY_AFTER, &["order: away four"]).await;
    })
}

fn a_later_message_is_posted_without_a_read_if_the_settings_ask_for_that() -> Script {
    setup(1).set("webhooks.unread_again_ms", 40_000).run(async |cluster| {
        let mut shop = Product::new(cluster, cluster.any()).await;
        let [minji, _] = cluster.people(["minji", "jun"]).await;
        let room = shop.room("order", &["minji", "jun"]).await;
        shop.listen().await;
        for (text, posted) in [
            ("greeting", &["order: jun greeting"][..]),
            ("soon", &[]),
            ("answer", &["order: jun answer"]),
            ("more", &[]),
        ] {
            say(&minji, &shop.url, &room, text).await;
            shop.gets_within(SURELY_AFTER, posted).await;
        }
        let [_, _, reader] = cluster.people(["agent", "silent", "reader"]).await;
        for (user, notify) in [("agent", true), ("silent", false), ("reader", true)] {
            let path = format!("server/rooms/{room}/members/{user}");
            shop.call(&shop.key, Method::POST, &path, json!({ "notify": notify })).await;
        }
        let seq =
            shop.call(&reader, Method::POST, &format!("rooms/{room}/join"), json!({})).await["last_seq"]
                .take();
        shop.call(&reader, Method::POST, &format!("rooms/{room}/read"), json!({ "seq": seq })).await;
        shop.gets_within(SURELY_AFTER, &["order: agent more"]).await;
    })
}

fn only_a_new_message_that_is_still_there_is_posted() -> Script {
    setup(1).set("limits.live_idle_ms", 30_000).run(async |cluster| {
        let mut shop = Product::new(cluster, cluster.any()).await;
        let ([minji, jun], both) = (cluster.people(["minji", "jun"]).await, ["minji", "jun"]);
        let hook = cluster.push_requests().urls[&shop.url].clone();
        shop.call(&shop.key, Method::POST, "me/webhook", json!({ "url": hook })).await;
        let before = shop.room("before", &both).await;
        let seq = say(&minji, &shop.url, &before, "hello").await;
        shop.call(&jun, Method::POST, "reports", json!({ "room": before, "seq": seq, "reason": "spam" }))
            .await;
        shop.listen().await;
        for (key, method, end) in [
            ("deleted", Method::DELETE, "/messages/SEQ"),
            ("gone", Method::DELETE, ""),
            ("archived", Method::POST, "/archive"),
        ] {
            let room = shop.room(key, &both).await;
            let end = end.replace("SEQ", &say(&minji, &shop.url, &room, "hello").await.to_string());
            shop.call(&shop.key, method, &format!("rooms/{room}{end}"), json!({})).await;
        }
        let (imported, user) = (shop.room("imported", &both).await, UserId::parse("minji").unwrap());
        let at_ms = shop
            .call(
                &shop.key,
                Method::POST,
                &format!("server/rooms/{before}/messages"),
                json!({ "cid": "c", "text": "paid" }),
            )
            .await["at_ms"]
            .as_u64()
            .unwrap();
        add_old_message(&cluster.operator(), RoomId::parse(&imported).unwrap(), &user, at_ms).await;

        let path = format!("rooms/{}/messages", shop.room("live", &both).await);
        let live =
            shop.call(&minji, Method::POST, &path, json!({ "cid": "c", "text": "so", "live": true })).await;
        sleep(secs(10)).await;
        shop.call(
            &minji,
            Method::POST,
            &format!("{path}/{}/finish", live["seq"]),
            json!({ "offset": 2, "text": " far" }),
        )
        .await;
        shop.gets_within(secs(15), &["archived: jun hello", "before: jun paid", "before: minji paid"]).await;
        shop.gets_within(secs(10), &["live: jun so far"]).await;
    })
}

fn unread_messages_and_reports_outlive_a_failing_receiver_a_dead_node_and_a_split() -> Script {
    setup(3).run(async |cluster| {
        let dies = cluster.leader_of(cluster.slots().staff_shard()).await;
        let stays = cluster.running().into_iter().find(|node| node.number != dies.number).unwrap();
        let (mut shop, [minji, jun]) =
            (Product::new(cluster, stays).await, cluster.people(["minji", "jun"]).await);
        shop.listen().await;
        let (mut rooms, mut expected) = (Vec::new(), Vec::new());
        for number in 0..8 {
            rooms.push(shop.room(&number.to_string(), &["minji", "jun"]).await);
            expected.push(format!("{number}: jun one"));
        }
        let mut seq = 0;
        for room in &rooms {
            seq = say(&minji, &shop.url, room, "one").await;
        }
        cluster.refuse_pushes_for(secs(15));
        shop.call(&jun, Method::POST, "reports", json!({ "room": rooms[7], "seq": seq, "reason": "spam" }))
            .await;
        expected.push("7: jun reports minji".to_owned());
        cluster.operator().want_shards(4).await.expect("more shards");
        ask_until("the splits", PATIENCE, async || cluster.slots().shards() == 4).await;

        // The node dies while it waits for responses, so that another must send the same again.
        cluster.delay_pushes(secs(5));
        let posts = || {
            cluster.push_requests().bodies.iter().filter(|(_, body)| body["type"] != "room.events").count()
        };
        ask_until("the report is under way", PATIENCE, async || {
            cluster.push_requests().bodies.iter().any(|(_, body)| body["type"] == "report.created")
        })
        .await;
        cluster.kill(dies);
        cluster.delay_pushes(Duration::ZERO);
        for room in &rooms {
            say(&minji, &shop.url, room, "two").await;
        }
        shop.gets_within(2 * UNREAD_AFTER, &expected.iter().map(String::as_str).collect::<Vec<_>>()).await;
        assert!(posts() > expected.len() && cluster.push_requests().refused > 0, "nothing was repeated");
    })
}

fn a_report_that_the_receiver_refuses_holds_up_no_other_and_is_repeated_ever_less_often() -> Script {
    setup(1).run(async |cluster| {
        let mut shop = Product::new(cluster, cluster.any()).await;
        let names = ["minji", "refused", "soon", "late"];
        let [minji, refused, soon, late] = cluster.people(names).await;
        let room = shop.room("order", &names).await;
        let report =
            json!({ "room": room, "seq": say(&minji, &shop.url, &room, "one").await, "reason": "spam" });
        shop.listen().await;
        cluster.fail_pushes_with(Some(r#""by":"refused""#));
        for who in [&refused, &soon] {
            shop.call(who, Method::POST, "reports", report.clone()).await;
        }
        shop.gets_within(secs(10), &["order: soon reports minji"]).await;
        shop.gets_within(secs(200), &[]).await;
        shop.call(&late, Method::POST, "reports", report).await;
        shop.gets_within(secs(10), &["order: late reports minji"]).await;
        let tries = cluster.push_requests().refused;
        assert!((4..=10).contains(&tries), "{tries} tries");
        cluster.fail_pushes_with(None);
        shop.gets_within(secs(300), &["order: refused reports minji"]).await;
    })
}

impl Product {
    async fn new(cluster: SimCluster, node: &Machine) -> Self {
        let scopes = BotScope::OF_KEYS.into_iter().chain([BotScope::Write, BotScope::Moderate]).collect();
        let token = create_key(&cluster.operator(), "shop".to_owned(), scopes).await.unwrap().unwrap().token;
        Self {
            cluster,
            url: node.url(),
            key: Person { user: "shop".to_owned(), token },
            seen: BTreeMap::new(),
        }
    }

    async fn call(&self, who: &Person, method: Method, path: &str, body: Value) -> Value {
        request(who, &self.url, method, &format!("/v1/{path}"), body).await.expect(path)
    }

    async fn listen(&self) {
        let url = self.cluster.push_requests().urls[&self.url].clone();
        let wanted =
            json!({ "url": url, "unread_after_ms": 1_000 * UNREAD_AFTER.as_secs(), "reports": true });
        self.call(&self.key, Method::POST, "me/webhook", wanted).await;
    }

    async fn room(&self, key: &str, members: &[&str]) -> String {
        let wanted = json!({ "key": key, "title": key, "members": members });
        self.call(&self.key, Method::POST, "server/rooms", wanted).await["room"].as_str().unwrap().to_owned()
    }

    /// After this time, exactly these posts are new. It drops repeats by their id, as a receiver does.
    async fn gets_within(&mut self, time: Duration, expected: &[&str]) {
        sleep(time).await;
        let (mut lines, text) = (Vec::new(), |value: &Value| value.as_str().unwrap().to_owned());
        for (id, body) in self.cluster.push_requests().bodies {
            if let Some(first) = self.seen.insert(id, body.clone()) {
                assert_eq!(first, body, "a repeat");
                continue;
            }
            let data = &body["data"];
            let mut add = |what: String| lines.push(format!("{}: {what}", text(&data["room_key"])));
            if let Some(report) = data.get("report") {
                add(format!("{} reports {}", text(&report["by"]), text(&report["user"])));
            }
            for user in data["users"].as_array().into_iter().flatten() {
                let message =
                    data["messages"].as_array().unwrap().iter().find(|it| it["seq"] == user["seq"]).unwrap();
                add(format!("{} {}", text(&user["user"]), text(&message["text"])));
            }
        }
        lines.sort();
        assert_eq!(lines, expected);
    }
}
