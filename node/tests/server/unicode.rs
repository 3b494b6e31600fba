//! Texts mean the same from any keyboard.

use madang_test_support::ask_until;
use reqwest::StatusCode;
use serde_json::{Value, json};

use crate::checked_http::Http;
use crate::client::Client;
use crate::node::{LIMIT, PASSWORD, TestNode};

#[tokio::test(flavor = "multi_thread")]
async fn a_user_is_named_as_phones_type_wherever_one_is() {
    let node = TestNode::start_with(|config| config.safety.admins = vec!["Root ".to_owned()]).await;
    let (mut minji, mut root) = (node.newcomer(" Minji").await, node.newcomer("root").await);
    let mut jun = node.newcomer("jun").await;
    assert_eq!(minji.ask("me", json!({})).await["user"], "minji");
    let login =
        Client::open(&node).await.ask("login", json!({ "user": "MINJI ", "password": PASSWORD })).await;
    assert_eq!(login["user"], "minji");
    let room = minji.create_room("group", &["Jun"]).await;
    jun.ask("join", json!({ "room": room })).await;
    minji.ask("invite", json!({ "room": room, "user": "@Root" })).await;
    root.ask("appoint", json!({ "user": "Jun ", "role": "moderator" })).await;
    let text = json!({ "room": room, "cid": "c", "text": "hi", "mentions": { "users": ["Jun", "jun"] } });
    minji.ask("send", text).await;
    let said = jun.ask("history", json!({ "room": room, "limit": 1 })).await;
    assert_eq!(said["events"][0]["mentions"]["users"], json!(["jun"]));
    let profile = Http::new().get(node.url("/v1/users/Minji%20")).bearer_auth(&minji.token).send();
    let profile = profile.await.unwrap();
    assert_eq!(profile.status(), StatusCode::OK);
    assert_eq!(profile.json::<Value>().await.unwrap()["user"], "minji");
}

#[tokio::test(flavor = "multi_thread")]
async fn nobody_signs_up_with_a_name_that_calls_everybody() {
    let node = TestNode::start().await;
    let mut client = Client::open(&node).await;
    for name in ["all", "Everyone", "here"] {
        let sign_up = json!({ "user": name, "password": PASSWORD });
        assert_eq!(client.refused("sign_up", sign_up).await, "bad_request", "{name}");
    }
    client.ask("sign_up", json!({ "user": "alls", "password": PASSWORD })).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_password_opens_from_any_keyboard() {
    let (composed, decomposed) = ("grüße aus köln", "gru\u{308}ße aus ko\u{308}ln");
    let node = TestNode::start().await;
    let mut client = Client::open(&node).await;
    let with = |user: &str, password: &str| json!({ "user": user, "password": password });
    client.ask("sign_up", with("minji", composed)).await;
    client.ask("login", with("minji", decomposed)).await;
    client.ask("sign_up", with("jun", decomposed)).await;
    // A hash of the text as typed, made by an older release, is replaced at the next login.
    ask_until("the other keyboard fits too", LIMIT, async || {
        client.ask("login", with("jun", decomposed)).await;
        let id = client.begin("login", with("jun", composed)).await;
        client.reply(id).await.get("error").is_none()
    })
    .await;
    assert_eq!(client.refused("login", with("jun", "grusse aus koln")).await, "unauthenticated");
}

#[tokio::test(flavor = "multi_thread")]
async fn people_and_rooms_are_found_in_any_case() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    minji.ask("set_profile", json!({ "display_name": " İrem Işık\n" })).await;
    let room =
        minji.ask("create_room", json!({ "kind": "open", "title": "Hauptstraße" })).await["room"].take();
    for search in ["irem", "İREM", "IŞIK", "ışık"] {
        ask_until("the name is found", LIMIT, async || {
            let found = minji.ask("find_users", json!({ "prefix": search })).await;
            found["users"] == json!([{ "user": "minji", "display_name": "İrem Işık" }])
        })
        .await;
    }
    for search in ["HAUPTSTRASSE", "hauptstraße"] {
        ask_until("the room is found", LIMIT, async || {
            minji.ask("open_rooms", json!({ "search": search })).await["rooms"][0]["room"] == room
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_emoji_that_looks_the_same_is_one_reaction_and_the_longest_is_one_too() {
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = minji.create_room("open", &[]).await;
    jun.ask("join", json!({ "room": room })).await;
    let seq = minji.send(&room, "c", "hi").await["seq"].clone();
    let react = |emoji: &str, on: bool| json!({ "room": room, "seq": seq, "emoji": emoji, "on": on });
    minji.ask("react", react("\u{2764}", true)).await;
    jun.ask("react", react("\u{2764}\u{fe0f}", true)).await;
    let around = json!({ "room": room, "around": seq, "limit": 1 });
    let reactions = minji.ask("history", around.clone()).await["events"][0]["reactions"].take();
    assert_eq!(reactions, json!([{ "emoji": "\u{2764}\u{fe0f}", "count": 2, "mine": true }]));
    let who = json!({ "room": room, "seq": seq, "emoji": "\u{2764}" });
    assert_eq!(minji.ask("reactions", who).await["reactions"].as_array().unwrap().len(), 2);
    jun.ask("react", react("\u{2764}", false)).await;
    minji.ask("react", react("\u{2764}\u{fe0f}", false)).await;
    assert_eq!(minji.ask("history", around).await["events"][0].get("reactions"), None);
    assert_eq!(minji.refused("react", react("\u{200b}", true)).await, "bad_request");

    let kiss = "\u{1f469}\u{1f3fb}\u{200d}\u{2764}\u{fe0f}\u{200d}\u{1f48b}\u{200d}\u{1f468}\u{1f3ff}";
    ask_until("there is room for a kiss", LIMIT, async || {
        let id = minji.begin("react", react(kiss, true)).await;
        minji.reply(id).await.get("error").is_none()
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn every_search_by_name_finds_it_without_accents_and_by_a_korean_given_name() {
    let node = TestNode::start_with(|config| config.safety.admins = vec!["root".to_owned()]).await;
    let mut root = node.newcomer("root").await;
    for (user, name, typed) in [("jn01", "José Núñez", "nunez"), ("kms01", "김민수", "민수")] {
        let mut named = node.newcomer(user).await;
        named.ask("set_profile", json!({ "display_name": name })).await;
        let room = named.ask("create_room", json!({ "kind": "open", "title": name })).await["room"].take();
        assert_eq!(root.ask("find_users", json!({ "prefix": typed })).await["users"][0]["user"], user);
        assert_eq!(root.ask("accounts", json!({ "search": typed })).await["accounts"][0]["user"], user);
        let members = named.ask("members", json!({ "room": room, "search": typed })).await;
        assert_eq!(members["members"][0]["user"], user);
        for list in ["open_rooms", "all_rooms"] {
            assert_eq!(root.ask(list, json!({ "search": typed })).await["rooms"][0]["room"], room, "{list}");
        }
    }
}
