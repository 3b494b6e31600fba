//! The sections of a user's list of rooms.

use serde_json::{Value, json};

use crate::checked_http::Http;
use crate::client::Client;
use crate::files::json_of;
use crate::node::TestNode;

pub(crate) fn section(id: &str, rooms: &[String]) -> Value {
    json!({ "id": id, "name": "일", "rooms": rooms, "folded": false })
}

#[tokio::test(flavor = "multi_thread")]
async fn sections_are_the_same_on_all_devices_private_and_in_the_export() {
    let node = TestNode::start().await;
    let (mut laptop, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let mut phone = node.again("minji").await;
    let work = section("work", &[laptop.create_room("group", &[]).await]);
    let first = json!({ "version": 0, "sections": [work] });
    let stored = json!({ "version": 1, "sections": [work] });
    assert_eq!(laptop.ask("set_sections", first.clone()).await, stored);
    assert_eq!(laptop.ask("set_sections", first).await, stored, "a retry");
    assert_eq!(phone.push("sections").await, stored);
    assert_eq!(phone.refused("set_sections", json!({ "version": 0, "sections": [] })).await, "conflict");
    assert_eq!(phone.ask("sections", json!({})).await, stored);
    assert_eq!(jun.ask("sections", json!({})).await, json!({ "version": 0, "sections": [] }));

    let export = Http::new().get(node.url("/v1/me/export")).bearer_auth(&phone.token).send().await.unwrap();
    let export = export.text().await.unwrap();
    let mut lines = export.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    assert!(lines.any(|line| line["type"] == "section" && line["data"] == work), "{export}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_resume_and_a_poll_push_changed_sections_until_their_cursor_covers_them() {
    let node = TestNode::start().await;
    let mut laptop = node.newcomer("minji").await;
    let token = laptop.token.clone();
    let before = Client::open(&node).await.connect(&token).await["cursor"].take();
    let stored = laptop.ask("set_sections", json!({ "version": 0, "sections": [section("a", &[])] })).await;
    let push = json!({ "sections": stored });

    let mut phone = Client::open(&node).await;
    assert_eq!(phone.resume(&token, before.as_str().unwrap()).await["resume"], "ok");
    assert!(phone.pushes().contains(&push));
    let poll = async |cursor: &Value| {
        let query = [("cursor", cursor.as_str().unwrap()), ("wait_ms", "0")];
        let request = Http::new().get(node.url("/v1/poll")).query(&query).bearer_auth(&token);
        json_of(request.send().await.unwrap()).await
    };
    let first = poll(&before).await;
    assert!(first["pushes"].as_array().unwrap().contains(&push), "{first}");
    let second = poll(&first["cursor"]).await;
    assert!(!second["pushes"].as_array().unwrap().contains(&push), "{second}");
}

#[tokio::test(flavor = "multi_thread")]
async fn sections_are_bounded_and_the_largest_fit_into_a_request() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let rooms: Vec<String> = (1..=1_001).map(|number| format!("{number:026}")).collect();
    let numbered = |count: usize| (0..count).map(|number| section(&number.to_string(), &[])).collect();
    let wrong: [Vec<Value>; 6] = [
        numbered(51),
        vec![section("a", &rooms)],
        vec![section("a", &rooms[..1]), section("b", &rooms[..1])],
        vec![section("a", &[]), section("a", &[])],
        vec![section("a b", &[])],
        vec![json!({ "id": "a", "name": " ", "rooms": [], "folded": false })],
    ];
    for sections in wrong {
        assert_eq!(
            minji.refused("set_sections", json!({ "version": 0, "sections": sections })).await,
            "bad_request"
        );
    }
    let full = |(number, rooms): (usize, &[String])| json!({ "id": format!("{number:064}"), "name": "🌸".repeat(64), "rooms": rooms, "folded": false });
    let sections: Vec<Value> = rooms[..1_000].chunks(20).enumerate().map(full).collect();
    assert_eq!(minji.ask("set_sections", json!({ "version": 0, "sections": sections })).await["version"], 1);
}
