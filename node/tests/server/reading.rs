//! What is unread: the markers of rooms and threads, and the numbers that follow from them.

use madang_test_support::ask_until;
use serde_json::{Value, json};

use crate::checked_http::Http;
use crate::client::Client;
use crate::node::{LIMIT, TestNode};

/// A room of three.
struct Talk {
    minji: Client,
    jun: Client,
    sora: Client,
    room: String,
}

async fn talk(node: &TestNode) -> Talk {
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let mut sora = node.newcomer("sora").await;
    let room = minji.create_room("open", &[]).await;
    for client in [&mut jun, &mut sora] {
        client.ask("join", json!({ "room": room })).await;
    }
    ask_until("the room in jun's list", LIMIT, async || {
        jun.ask("rooms", json!({})).await["rooms"] != json!([])
    })
    .await;
    Talk { minji, jun, sora, room }
}

async fn in_room(client: &mut Client, room: &str, operation: &str, mut fields: Value) -> Value {
    fields["room"] = json!(room);
    client.ask(operation, fields).await
}

/// Sends a message whose cid is its text. Answers its seq.
async fn say(client: &mut Client, room: &str, text: &str, mut fields: Value) -> u64 {
    (fields["cid"], fields["text"]) = (json!(text), json!(text));
    in_room(client, room, "send", fields).await["seq"].as_u64().unwrap()
}

fn naming_jun(thread: Option<u64>) -> Value {
    json!({ "mentions": { "users": ["jun"] }, "thread": thread })
}

fn numbers(told: &Value) -> [u64; 3] {
    ["unread", "mentions", "unread_in_threads"].map(|name| told[name].as_u64().unwrap_or(0))
}

/// The numbers of a user's only room, which the room, the list and the totals must agree on.
async fn counted(client: &mut Client, room: &str) -> [u64; 3] {
    let own = numbers(&in_room(client, room, "room", json!({})).await["my"]);
    assert_eq!(numbers(&client.ask("rooms", json!({})).await["rooms"][0]["my"]), own);
    assert_eq!(numbers(&client.ask("unread", json!({})).await), own);
    own
}

/// Waits for the push that says what this answer says.
async fn hears(device: &mut Client, room: &str, mut mark: Value) {
    mark["room"] = json!(room);
    while device.push("read").await != mark {}
}

#[tokio::test(flavor = "multi_thread")]
async fn a_followed_thread_stays_unread_until_it_is_read_itself() {
    let node = TestNode::start().await;
    let Talk { mut minji, mut jun, mut sora, room } = talk(&node).await;
    let mut phone = node.again("jun").await;
    let [root, quiet] =
        [say(&mut minji, &room, "root", json!({})).await, say(&mut jun, &room, "mine", json!({})).await];
    let other = say(&mut minji, &room, "other", json!({})).await;
    let mention = say(&mut sora, &room, "for-jun", naming_jun(Some(root))).await;
    assert_eq!(phone.push("read").await["threads"][0]["thread"], root, "a device hears what is followed");
    let answer = say(&mut sora, &room, "answer", json!({ "thread": quiet })).await;
    let last = say(&mut sora, &room, "elsewhere", json!({ "thread": other })).await;
    assert_eq!(counted(&mut jun, &room).await, [4, 1, 3]);

    let mark = in_room(&mut jun, &room, "mark_read", json!({ "seq": last, "scope": "room" })).await;
    assert_eq!((numbers(&mark), &mark["room_read_seq"]), ([2, 1, 2], &json!(last)));
    assert_eq!(mark["read_seq"], mention - 1, "older clients see that something is left to read");
    hears(&mut phone, &room, mark).await;
    in_room(&mut jun, &room, "mark_read", json!({ "seq": answer, "thread": quiet })).await;
    say(&mut jun, &room, "in-the-room", json!({})).await;
    assert_eq!(counted(&mut jun, &room).await, [1, 1, 1]);
    assert_eq!(jun.ask("unread", json!({})).await["threads"], 1);

    let shown = |page: &Value| {
        let thread = &page["threads"][0];
        json!([thread["root"]["text"], thread["last"]["text"], thread["unread"], thread["mentions"]])
    };
    let first = jun.ask("threads", json!({ "limit": 1 })).await;
    assert_eq!(shown(&first), json!(["root", "for-jun", 1, 1]), "unread ones come first");
    let second = jun.ask("threads", json!({ "next": first["next"] })).await;
    assert_eq!((shown(&second), &second["next"]), (json!(["mine", "answer", 0, 0]), &Value::Null));

    let export = Http::new().get(node.url("/v1/me/export")).bearer_auth(&jun.token).send().await.unwrap();
    let export = export.text().await.unwrap();
    let mut lines = export.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    let exported = lines.find(|line| line["type"] == "room").unwrap();
    assert_eq!(
        exported["data"]["my"]["threads"][0],
        json!({ "thread": root, "read_seq": quiet, "unread": 1, "mentions": 1 })
    );

    let both = json!({ "room": room, "seq": last, "scope": "room", "thread": root });
    assert_eq!(jun.refused("mark_read", both).await, "bad_request");
    // As an older client does it.
    let mark = in_room(&mut jun, &room, "mark_read", json!({ "seq": last })).await;
    assert_eq!((numbers(&mark), mark.get("room_read_seq")), ([0; 3], None));
    hears(&mut phone, &room, mark).await;

    in_room(&mut jun, &room, "leave", json!({})).await;
    assert_eq!(in_room(&mut jun, &room, "join", json!({})).await["my"].get("threads"), None);
}

#[tokio::test(flavor = "multi_thread")]
async fn only_what_is_unread_now_and_may_be_seen_counts() {
    let node = TestNode::start().await;
    let Talk { mut minji, mut jun, mut sora, room } = talk(&node).await;
    let root = say(&mut minji, &room, "root", naming_jun(None)).await;
    in_room(&mut jun, &room, "forward", json!({ "cid": "f", "from_room": room, "from_seq": root })).await;
    assert_eq!(counted(&mut jun, &room).await, [1, 1, 0], "a forward reads nothing");
    say(&mut jun, &room, "own", json!({ "thread": root })).await;
    assert_eq!(counted(&mut jun, &room).await, [1, 1, 0], "nor does a reply in a thread");

    let slip = say(&mut minji, &room, "slip", naming_jun(None)).await;
    let reply = say(&mut minji, &room, "reply", naming_jun(Some(root))).await;
    assert_eq!(counted(&mut jun, &room).await, [3, 3, 1]);
    in_room(&mut minji, &room, "delete", json!({ "seq": slip })).await;
    assert_eq!(counted(&mut jun, &room).await, [2, 2, 1]);
    in_room(&mut minji, &room, "edit", json!({ "seq": reply, "text": "nobody" })).await;
    assert_eq!(counted(&mut jun, &room).await, [2, 1, 1]);

    jun.ask("block", json!({ "user": "sora" })).await;
    say(&mut sora, &room, "blocked", naming_jun(None)).await;
    let last = say(&mut sora, &room, "blocked-too", naming_jun(Some(root))).await;
    assert_eq!(counted(&mut jun, &room).await, [2, 1, 1]);
    // Mentions reach the user's shard in their order, so the blocked ones are there before this one.
    let later = say(&mut minji, &room, "later", naming_jun(None)).await;
    let mut listed = Vec::new();
    ask_until("the newest mention", LIMIT, async || {
        listed = jun.ask("mentions", json!({})).await["mentions"].as_array().unwrap().clone();
        listed.iter().any(|mention| mention["seq"] == later)
    })
    .await;
    assert!(listed.iter().all(|mention| mention["user"] == "minji"), "{listed:?}");
    in_room(&mut minji, &room, "delete", json!({ "seq": later })).await;
    let mut phone = node.again("jun").await;
    let mark = in_room(&mut jun, &room, "mark_read", json!({ "seq": reply, "thread": root })).await;
    assert_eq!(numbers(&mark), [1, 1, 0]);
    hears(&mut phone, &room, mark).await;
    jun.ask("unblock", json!({ "user": "sora" })).await;
    assert_eq!(counted(&mut jun, &room).await, [3, 3, 1]);

    // What is marked as unread counts again, with its mentions. Others keep their receipt.
    assert_eq!(numbers(&in_room(&mut jun, &room, "mark_read", json!({ "seq": last })).await), [0; 3]);
    let mark = in_room(&mut jun, &room, "mark_unread", json!({ "seq": root })).await;
    assert_eq!((numbers(&mark), &mark["read_seq"]), ([2, 2, 0], &json!(root - 1)));
    hears(&mut phone, &room, mark).await;
    assert_eq!(numbers(&in_room(&mut jun, &room, "mark_unread", json!({ "seq": last })).await), [3, 3, 1]);
    let receipts = in_room(&mut minji, &room, "receipts", json!({})).await;
    assert_eq!(
        receipts["receipts"][0],
        json!({ "user": "jun", "read_seq": last, "received_seq": last, "since": 2 })
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn behind_more_than_a_thousand_events_only_mentions_and_threads_are_exact() {
    let node = TestNode::start_with(|config| {
        (config.limits.sends_per_second, config.limits.sends_burst) = (10_000, 10_000);
        config.limits.room_sends_per_second = 0;
    })
    .await;
    let Talk { mut minji, mut jun, mut sora, room } = talk(&node).await;
    let root = say(&mut jun, &room, "root", json!({})).await;
    let reply = say(&mut minji, &room, "reply", naming_jun(Some(root))).await;
    in_room(&mut jun, &room, "mark_read", json!({ "seq": reply, "scope": "room" })).await;
    jun.ask("block", json!({ "user": "sora" })).await;
    say(&mut sora, &room, "blocked", naming_jun(None)).await;
    for batch in 0..37 {
        let mut ids = Vec::new();
        for number in 0..27 {
            ids.push(
                minji
                    .begin("send", json!({ "room": room, "cid": format!("{batch}-{number}"), "text": "x" }))
                    .await,
            );
        }
        for id in ids {
            assert_eq!(minji.reply(id).await.get("error"), None);
        }
    }
    assert_eq!(counted(&mut jun, &room).await, [1_000, 1, 1], "1,000 events are behind the marker");
    say(&mut minji, &room, "one-more", naming_jun(None)).await;
    assert_eq!(counted(&mut jun, &room).await, [1_002, 2, 1]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_send_with_keep_unread_reads_nothing_and_is_not_unread_itself() {
    let node = TestNode::start().await;
    let Talk { mut minji, mut jun, room, .. } = talk(&node).await;
    let root = say(&mut minji, &room, "first", json!({})).await;
    say(&mut minji, &room, "second", naming_jun(None)).await;
    say(&mut minji, &room, "reply", naming_jun(Some(root))).await;
    let kept = say(&mut jun, &room, "kept", json!({ "keep_unread": true })).await;
    assert_eq!(counted(&mut jun, &room).await, [3, 2, 1]);
    assert_eq!(in_room(&mut jun, &room, "room", json!({})).await["last"]["keep_unread"], true);
    assert_eq!(say(&mut jun, &room, "kept", json!({})).await, kept, "a retry is the same message");
    say(&mut jun, &room, "kept-too", json!({ "keep_unread": true, "thread": root })).await;
    assert_eq!(counted(&mut jun, &room).await, [3, 2, 1]);
    say(&mut jun, &room, "plain", json!({ "keep_unread": false })).await;
    assert_eq!(counted(&mut jun, &room).await, [1, 1, 1]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_receipt_says_since_when_its_member_belongs() {
    let node = TestNode::start().await;
    let Talk { mut minji, room, .. } = talk(&node).await;
    let seq = say(&mut minji, &room, "before", json!({})).await;
    in_room(&mut node.newcomer("ed").await, &room, "join", json!({})).await;
    let receipts = in_room(&mut minji, &room, "receipts", json!({})).await;
    let since = receipts["receipts"].as_array().unwrap().iter().map(|receipt| receipt["since"].as_u64());
    assert_eq!(since.collect::<Vec<_>>(), [seq + 1, 2, 1, 3].map(Some), "of ed, jun, minji and sora");
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_message_moves_a_room_up_the_list() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let (old, new) = (minji.create_room("group", &[]).await, minji.create_room("group", &[]).await);
    let sent = minji.send(&old, "old", "old").await;
    let mut number = 0;
    ask_until("a message of a later millisecond", LIMIT, async || {
        number += 1;
        minji.send(&new, &format!("c{number}"), "new").await["at_ms"].as_u64() > sent["at_ms"].as_u64()
    })
    .await;
    ask_until("both rooms in the list", LIMIT, async || {
        minji.ask("rooms", json!({})).await["rooms"][1].is_object()
    })
    .await;
    for (operation, mut fields) in [("edit", json!({ "text": "edited" })), ("delete", json!({}))] {
        fields["seq"] = sent["seq"].clone();
        in_room(&mut minji, &old, operation, fields).await;
        assert_eq!(minji.ask("rooms", json!({})).await["rooms"][0]["room"], json!(new), "{operation}");
    }
}
