//! Data that an older release has stored before texts were compared in one form.

use std::path::Path;

use madang_cluster::{Cluster, ClusterOptions};
use madang_model::id::{Cid, Emoji, RoomId, UserId};
use madang_model::row::{NotificationReason, NotificationSubject, RoomKind, Switch};
use madang_rules::command::{
    AccountOp, MessageOp, NotificationIntent, NotificationOp, Op, PushTiming, RoomOp, StandsIn,
};
use madang_storage::{LogOptions, LogStore, StateOptions, StateStore};
use madang_test_support::ask_until;
use serde_json::json;

use crate::client::Client;
use crate::node::{LIMIT, TestNode};

const ROOM: RoomId = RoomId([1; 16]);
/// The seq of the only message in the room.
const SEQ: u64 = 3;
/// The hash of "grüße aus köln" as it was typed, with combining diaereses.
const TYPED_HASH: &str =
    "$argon2id$v=19$m=64,t=2,p=1$blQjh2IBQ/DunZgirv8PQQ$KjvG2OGaSLScoZ5UxhS/0QH8LUY61QcFY1NZJ6Rdk7Y";

fn user(name: &str) -> UserId {
    UserId::parse(name).unwrap()
}

async fn of_account(cluster: &Cluster, name: &str, op: AccountOp) {
    let op = Op::User { user: user(name), op };
    cluster.propose(cluster.slots().of_user(&user(name)), op).await.unwrap().unwrap();
}

async fn in_room(cluster: &Cluster, name: &str, op: RoomOp) {
    let op = Op::Room { room: ROOM, user: user(name), op };
    cluster.propose(cluster.slots().of_room(&ROOM), op).await.unwrap().unwrap();
}

/// Stores two users who reacted to a message with two spellings of an emoji, and whose search names are only in
/// lower case. One has entries in the inbox whose causes have ended.
async fn store(data: &Path) {
    let log = LogStore::open(&data.join("log"), &LogOptions::default()).unwrap();
    let state = StateStore::open(&data.join("state"), &StateOptions::default()).unwrap();
    let cluster = Cluster::start(ClusterOptions { shards: 4, ..ClusterOptions::default() }, log, state);
    let cluster = cluster.await.unwrap();
    for (name, display_name, folded) in [
        ("minji", "İrem", "i\u{307}rem"),
        ("jun", "\u{3164}", "\u{3164}"),
        ("jn", "José", "josé"),
        ("kms", "김민수", "김민수"),
    ] {
        let names = vec![folded.to_owned()];
        let (display_name, password_hash) = (display_name.to_owned(), TYPED_HASH.to_owned());
        of_account(&cluster, name, AccountOp::SignUp { display_name, password_hash, names }).await;
    }
    let (title, topic, sort_title) = ("Hauptstraße".to_owned(), String::new(), "hauptstraße".to_owned());
    let (kind, members) = (RoomKind::Open, Vec::new());
    in_room(&cluster, "minji", RoomOp::Create { kind, title, topic, members, sort_title }).await;
    in_room(&cluster, "jun", RoomOp::Join).await;
    let (cid, text) = (Cid::parse("c").unwrap(), "hi".to_owned());
    in_room(
        &cluster,
        "minji",
        RoomOp::Send { cid, text, after: None, extra: None, stands_in: StandsIn::Room },
    )
    .await;
    for (name, emoji) in [("minji", "\u{2764}"), ("jun", "\u{2764}\u{fe0f}")] {
        let emoji = Emoji::parse(emoji).unwrap();
        in_room(&cluster, name, RoomOp::Message(MessageOp::React { target: SEQ, emoji, to: Switch::On }))
            .await;
    }
    for (subject, reason) in [
        (NotificationSubject::Room(RoomId([9; 16])), NotificationReason::Mention),
        (NotificationSubject::Room(ROOM), NotificationReason::Mention),
        (NotificationSubject::Invitation(RoomId([9; 16])), NotificationReason::Invitation),
        (NotificationSubject::ContactRequest(user("minji")), NotificationReason::ContactRequest),
    ] {
        let (by, at_ms, inbox, ring) = (user("minji"), cluster.now_ms(), Switch::On, PushTiming::No);
        let call = NotificationIntent { subject, reason, by, seq: SEQ, at_ms, inbox, ring };
        of_account(&cluster, "jun", AccountOp::Notification(NotificationOp::Call(call))).await;
    }
    cluster.shutdown().await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn older_accounts_names_and_reactions_are_as_good_as_new_ones() {
    let (typed, composed) = ("gru\u{308}ße aus ko\u{308}ln", "grüße aus köln");
    let folder = std::sync::Arc::new(tempfile::TempDir::new().unwrap());
    store(&folder.path().join("data")).await;
    let node = TestNode::start_in(folder, |_| {}).await;
    let (mut minji, mut jun) = (Client::open(&node).await, Client::open(&node).await);
    let with = |user: &str, password: &str| json!({ "user": user, "password": password });
    for (client, name) in [(&mut minji, "minji"), (&mut jun, "jun")] {
        let token = client.ask("login", with(name, typed)).await["token"].take();
        client.connect(token.as_str().unwrap()).await;
    }
    assert_eq!(jun.ask("inbox", json!({})).await, json!({ "unread": 0, "entries": [] }));
    ask_until("the password fits from another keyboard", LIMIT, async || {
        let mut other = Client::open(&node).await;
        other.ask("login", with("minji", typed)).await;
        let id = other.begin("login", with("minji", composed)).await;
        other.reply(id).await.get("error").is_none()
    })
    .await;
    for (typed, user) in [("irem", "minji"), ("jose", "jn"), ("민수", "kms")] {
        ask_until("the name is found as people type it", LIMIT, async || {
            jun.ask("find_users", json!({ "prefix": typed })).await["users"][0]["user"] == user
        })
        .await;
    }
    ask_until("the room is found in any case", LIMIT, async || {
        jun.ask("open_rooms", json!({ "search": "HAUPTSTRASSE" })).await["rooms"].as_array().unwrap().len()
            == 1
    })
    .await;
    assert_eq!(minji.ask("profile", json!({ "user": "jun" })).await["display_name"], "jun");

    let around = json!({ "room": ROOM, "around": SEQ, "limit": 1 });
    let heart = "\u{2764}\u{fe0f}";
    let reactions = minji.ask("history", around.clone()).await["events"][0]["reactions"].take();
    assert_eq!(reactions, json!([{ "emoji": heart, "count": 2, "mine": true }]));
    let who = json!({ "room": ROOM, "seq": SEQ, "emoji": heart, "limit": 1 });
    let first = minji.ask("reactions", who.clone()).await;
    let next = json!({ "room": ROOM, "seq": SEQ, "emoji": heart, "limit": 1, "next": first["next"] });
    let second = minji.ask("reactions", next).await;
    assert_ne!(first["reactions"][0]["user"], second["reactions"][0]["user"]);
    assert!(second["next"].is_null());
    minji.ask("react", json!({ "room": ROOM, "seq": SEQ, "emoji": heart, "on": false })).await;
    let heard = jun.push("event").await;
    assert_eq!((&heard["emoji"], &heard["count"]), (&json!(heart), &json!(1)));
    let reactions = minji.ask("history", around).await["events"][0]["reactions"].take();
    assert_eq!(reactions, json!([{ "emoji": heart, "count": 1 }]));
}
