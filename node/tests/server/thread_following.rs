//! Following and unfollowing threads: whom their replies notify, and who has them listed.

use madang_test_support::ask_until;
use serde_json::{Value, json};

use crate::client::Client;
use crate::node::{LIMIT, TestNode};
use crate::notifications::{say, settings};

/// A user with a page that wants notifications.
async fn with_page(node: &TestNode, name: &str) -> Client {
    let mut client = node.newcomer(name).await;
    client.ask("subscribe", json!({ "type": "page" })).await;
    client
}

/// The reason and the seq of the next notification of a message.
async fn next_notification(client: &mut Client) -> Value {
    loop {
        let push = client.push("notification").await;
        client.ask("notification_shown", json!({ "id": push["id"] })).await;
        if push["reason"] != "invitation" && push["reason"] != "login" {
            return json!([push["reason"], push["seq"]]);
        }
    }
}

async fn listed_threads(client: &mut Client) -> usize {
    client.ask("threads", json!({})).await["threads"].as_array().unwrap().len()
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unfollowed_thread_notifies_neither_its_author_nor_who_has_replied_until_they_are_back() {
    let node = TestNode::start_with(settings).await;
    let mut minji = node.newcomer("minji").await;
    let (mut jun, mut sora) = (with_page(&node, "jun").await, with_page(&node, "sora").await);
    for (part, way_back) in [("root", "mention"), ("reply", "reply"), ("root", "follow_thread")] {
        let room = minji.create_room("group", &["jun", "sora"]).await;
        for member in [&mut jun, &mut sora] {
            member.ask("join", json!({ "room": room })).await;
            member.ask("set_my_room", json!({ "room": room, "notify": "mentions" })).await;
        }
        let author = if part == "root" { &mut jun } else { &mut minji };
        let root = say(author, &room, "root", json!({})).await;
        let mut own = root;
        if part == "reply" {
            own = say(&mut jun, &room, "own", json!({ "thread": root })).await;
        }
        let at_root = json!({ "room": room, "seq": root });
        let in_thread = json!({ "thread": root });
        // Sora has written nothing there.
        assert_eq!(sora.ask("follow_thread", at_root.clone()).await["threads"][0]["thread"], root);
        let seq = say(&mut minji, &room, "first", in_thread.clone()).await;
        assert_eq!(next_notification(&mut jun).await, json!(["thread", seq]));
        while next_notification(&mut sora).await != json!(["thread", seq]) {}

        let listed = listed_threads(&mut jun).await;
        let mut phone = node.again("jun").await;
        let mark = jun.ask("unfollow_thread", at_root.clone()).await;
        assert_eq!((&mark["threads"], &mark["unread_in_threads"]), (&Value::Null, &Value::Null), "{mark}");
        while phone.push("read").await["read_version"] != mark["read_version"] {}
        phone.ask("logout", json!({})).await;
        for (cid, fields) in
            [("plain", in_thread.clone()), ("quote", json!({ "thread": root, "reply": own }))]
        {
            let seq = say(&mut minji, &room, cid, fields).await;
            assert_eq!(next_notification(&mut sora).await, json!(["thread", seq]));
        }
        assert_eq!(listed_threads(&mut jun).await, listed - 1);
        let seq = say(&mut minji, &room, "outside", json!({ "mentions": { "users": ["jun"] } })).await;
        assert_eq!(next_notification(&mut jun).await, json!(["mention", seq]), "the replies were silent");

        sora.ask("unfollow_thread", at_root.clone()).await;
        match way_back {
            "mention" => {
                let fields = json!({ "thread": root, "mentions": { "users": ["jun"] } });
                let seq = say(&mut minji, &room, "back", fields).await;
                assert_eq!(next_notification(&mut jun).await, json!(["mention", seq]));
                jun.ask("mark_read", json!({ "room": room, "seq": seq })).await;
            }
            "reply" => {
                say(&mut jun, &room, "back", in_thread.clone()).await;
            }
            _ => drop(jun.ask("follow_thread", at_root).await),
        }
        let seq = say(&mut minji, &room, "last", in_thread).await;
        assert_eq!(next_notification(&mut jun).await[1], seq, "{way_back}");
        assert_eq!(listed_threads(&mut jun).await, listed);
        assert_eq!(listed_threads(&mut sora).await, 0);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unfollowed_thread_of_a_direct_room_is_no_cause() {
    let node = TestNode::start_with(settings).await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, with_page(&node, "jun").await);
    let room = minji.ask("create_room", json!({ "kind": "direct", "with": "jun" })).await;
    let room = room["room"].as_str().unwrap();
    let root = say(&mut jun, room, "root", json!({})).await;
    let seq = say(&mut minji, room, "first", json!({ "thread": root })).await;
    assert_eq!(next_notification(&mut jun).await, json!(["direct", seq]));
    jun.ask("unfollow_thread", json!({ "room": room, "seq": root })).await;
    say(&mut minji, room, "silent", json!({ "thread": root })).await;
    let seq = say(&mut minji, room, "also", json!({ "thread": root, "reply": root })).await;
    assert_eq!(next_notification(&mut jun).await, json!(["direct", seq]));
    assert_eq!(listed_threads(&mut jun).await, 0);
    // The entry does not fall back to the unread reply before it.
    minji.ask("delete", json!({ "room": room, "seq": seq })).await;
    ask_until("the inbox is empty", LIMIT, async || jun.ask("inbox", json!({})).await["unread"] == 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn only_members_follow_and_only_roots_are_followed() {
    let node = TestNode::start_with(settings).await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = minji.create_room("open", &[]).await;
    let root = say(&mut minji, &room, "root", json!({})).await;
    let reply = say(&mut minji, &room, "reply", json!({ "thread": root })).await;
    let at = |seq: u64| json!({ "room": room, "seq": seq });
    for operation in ["follow_thread", "unfollow_thread"] {
        assert_eq!(jun.refused(operation, at(root)).await, "forbidden");
        assert_eq!(minji.refused(operation, at(reply)).await, "bad_request");
        assert_eq!(minji.refused(operation, at(reply + 1)).await, "not_found");
    }
    minji.ask("set_room", json!({ "room": room, "features": { "threads": false } })).await;
    assert_eq!(minji.refused("follow_thread", at(root)).await, "feature_off");
    assert_eq!(minji.ask("unfollow_thread", at(root)).await["threads"], Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_later_page_of_threads_reads_only_its_own_rooms_and_shows_none_that_was_left() {
    const ROOMS: usize = 60;
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    for _ in 0..ROOMS {
        let room = minji.create_room("open", &[]).await;
        jun.ask("join", json!({ "room": room })).await;
        let root = jun.send(&room, "root", "Lunch?").await["seq"].clone();
        minji.ask("send", json!({ "room": room, "cid": "reply", "text": "Yes", "thread": root })).await;
    }
    let rooms = |page: &Value| -> Vec<Value> {
        page["threads"].as_array().unwrap().iter().map(|thread| thread["root"]["room"].clone()).collect()
    };
    let all = rooms(&jun.ask("threads", json!({ "limit": 100 })).await);
    let first = jun.ask("threads", json!({ "limit": 2 })).await;
    assert_eq!((all.len(), rooms(&first).as_slice()), (ROOMS, &all[..2]));

    let rows_read = || -> usize {
        let metrics = node.metrics_text();
        metrics.lines().find_map(|line| line.strip_prefix("madang_rows_read_total ")?.parse().ok()).unwrap()
    };
    let later = json!({ "limit": 2, "next": first["next"] });
    // The count includes the notifications of the replies, until they are done.
    ask_until("a page reads fewer rows than the user has rooms", LIMIT, async || {
        let before = rows_read();
        assert_eq!(rooms(&jun.ask("threads", later.clone()).await), all[2..4]);
        rows_read() - before < ROOMS
    })
    .await;

    minji.ask("kick", json!({ "room": all[2], "user": "jun" })).await;
    let second = jun.ask("threads", later).await;
    assert_eq!(rooms(&second), all[3..4]);
    let rest = jun.ask("threads", json!({ "limit": 100, "next": second["next"] })).await;
    assert_eq!((rooms(&rest).as_slice(), &rest["next"]), (&all[4..], &Value::Null));
}
