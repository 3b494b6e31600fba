//! Search for messages.

use madang_test_support::ask_until;
use serde_json::{Value, json};

use crate::client::Client;
use crate::node::{LIMIT, TestNode};

/// The texts that are found, the newest first.
async fn found(who: &mut Client, fields: Value) -> Vec<String> {
    let page = who.ask("search", fields).await;
    let texts = page["found"].as_array().unwrap().iter();
    texts.map(|found| found["event"]["text"].as_str().unwrap().to_owned()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn messages_of_ones_own_rooms_are_found_as_they_are_now() {
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let (one, other) = (minji.create_room("group", &["jun"]).await, minji.create_room("group", &[]).await);
    jun.ask("join", json!({ "room": one })).await;
    minji.send(&one, "c1", "우리 점심모임에서 봐요").await;
    let edited = minji.send(&one, "c2", "lunch is at noon").await;
    let deleted = minji.send(&one, "c3", "lunch is over").await;
    minji.send(&other, "c4", "a secret lunch").await;
    minji.ask("edit", json!({ "room": one, "seq": edited["seq"], "text": "Dinner is at seven" })).await;
    minji.ask("delete", json!({ "room": one, "seq": deleted["seq"] })).await;

    ask_until("a new message is found", LIMIT, async || {
        found(&mut jun, json!({ "text": "점심" })).await.len() == 1
    })
    .await;
    ask_until("an edit is found", LIMIT, async || {
        found(&mut jun, json!({ "text": "dinner" })).await.len() == 1
    })
    .await;
    assert!(found(&mut jun, json!({ "text": "lunch" })).await.is_empty());
    ask_until("the other room is searched too", LIMIT, async || {
        found(&mut minji, json!({ "text": "LUNCH" })).await == ["a secret lunch"]
    })
    .await;
    let page = minji.ask("search", json!({ "text": "점심", "from": "minji" })).await;
    assert_eq!(page["found"][0]["marks"], json!([[3, 5]]));
    assert!(found(&mut jun, json!({ "has": "image" })).await.is_empty());
    assert_eq!(jun.refused("search", json!({})).await, "bad_request");
    assert_eq!(jun.refused("search", json!({ "text": "x", "room": other })).await, "not_found");
    minji.ask("delete_room", json!({ "room": other })).await;
    assert!(found(&mut minji, json!({ "text": "secret" })).await.is_empty());
    jun.ask("leave", json!({ "room": one })).await;
    assert!(found(&mut jun, json!({ "text": "dinner" })).await.is_empty(), "the room was left");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_index_that_was_lost_is_made_again_from_the_log() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("group", &[]).await;
    for number in 0..5 {
        minji.send(&room, &format!("c{number}"), &format!("word {number}")).await;
    }
    drop(minji);
    let folder = node.stop().await;
    std::fs::remove_dir_all(folder.path().join("data/search")).unwrap();
    let node = TestNode::start_in(folder, |_| {}).await;
    let mut minji = node.again("minji").await;
    ask_until("all are found again", LIMIT, async || {
        let page = minji.ask("search", json!({ "text": "word" })).await;
        let is_whole = page["found"].as_array().unwrap().len() == 5;
        assert!(is_whole || page["partial"] == true, "messages are missing, and nothing says so: {page}");
        is_whole && page["partial"] != true
    })
    .await;
    let first = minji.ask("search", json!({ "text": "word", "limit": 3 })).await;
    let rest = found(&mut minji, json!({ "text": "word", "limit": 3, "next": first["next"] })).await;
    assert_eq!(rest, ["word 1", "word 0"]);
}
