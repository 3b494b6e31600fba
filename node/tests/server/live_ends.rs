//! The end of a live message: when it is unread, who may bring it about, and what a later edit leaves of it.

use serde_json::{Value, json};

use crate::client::Client;
use crate::live::start;
use crate::polls::shown;
use crate::server_keys::{product, refuses};
use crate::server_rooms::events;

/// Opens a live message with these fields too, and returns its seq.
async fn open(sender: &mut Client, room: &str, cid: &str, mut fields: Value) -> u64 {
    (fields["room"], fields["cid"]) = (json!(room), json!(cid));
    (fields["text"], fields["live"]) = (json!(""), json!(true));
    sender.ask("send", fields).await["seq"].as_u64().unwrap()
}

async fn finish(sender: &mut Client, room: &str, seq: u64) -> Value {
    sender.ask("finish", json!({ "room": room, "seq": seq, "offset": 0, "text": "Done" })).await["seq"].take()
}

async fn counts(member: &mut Client, room: &str) -> [u64; 3] {
    let my = member.ask("room", json!({ "room": room })).await["my"].take();
    ["unread", "mentions", "unread_in_threads"].map(|name| my[name].as_u64().unwrap_or(0))
}

#[tokio::test(flavor = "multi_thread")]
async fn it_is_unread_and_notifies_at_its_end_though_the_marker_has_passed_its_opening() {
    let (_node, room, [mut minji, mut jun, _]) = start(crate::notifications::settings).await;
    minji.ask("subscribe", json!({ "type": "page" })).await;
    let seq = open(&mut jun, &room, "c1", json!({ "mentions": { "users": ["minji"] } })).await;
    assert_eq!(counts(&mut minji, &room).await, [0, 0, 0], "it has no words yet");
    minji.send(&room, "c1", "meanwhile").await;
    let end = finish(&mut jun, &room, seq).await;
    assert_eq!(counts(&mut minji, &room).await, [1, 1, 0]);
    assert_eq!(minji.push("notification").await["seq"], seq);
    assert_eq!(minji.ask("inbox", json!({})).await["unread"], 1);
    assert_eq!(shown(&mut minji, &room, seq).await["live_end_seq"], end);
    assert_eq!(minji.ask("mark_read", json!({ "room": room, "seq": end })).await["unread"], 0);
    assert_eq!(minji.ask("inbox", json!({})).await["unread"], 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn in_a_followed_thread_only_the_marker_of_the_thread_reads_its_end() {
    let (_node, room, [mut minji, mut jun, _]) = start(|_| {}).await;
    let root = minji.send(&room, "c1", "How?").await["seq"].take();
    let seq = open(&mut jun, &room, "c1", json!({ "thread": root })).await;
    minji.ask("mark_read", json!({ "room": room, "seq": seq })).await;
    let end = finish(&mut jun, &room, seq).await;
    assert_eq!(counts(&mut minji, &room).await, [1, 0, 1]);
    minji.ask("mark_read", json!({ "room": room, "seq": end, "scope": "room" })).await;
    assert_eq!(counts(&mut minji, &room).await, [1, 0, 1]);
    minji.ask("mark_read", json!({ "room": room, "seq": end, "thread": root })).await;
    assert_eq!(counts(&mut minji, &room).await, [0, 0, 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failed_one_ends_at_once_and_is_no_news_without_words() {
    let (_node, room, [mut minji, mut jun, _]) = start(|_| {}).await;
    let seq = open(&mut jun, &room, "c1", json!({})).await;
    let fail = json!({ "room": room, "seq": seq, "offset": 0, "failed": true });
    assert_eq!(jun.ask("finish", fail.clone()).await["dup"], false);
    assert_eq!(jun.ask("finish", fail).await["dup"], true);
    assert_eq!(shown(&mut minji, &room, seq).await["live"], "failed");
    assert_eq!(counts(&mut minji, &room).await, [0, 0, 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn one_without_text_ends_with_its_buttons_or_else_as_failed() {
    let (node, room, [mut minji, ..]) = start(|_| {}).await;
    let (mut shop, some, none) = (product(&node).await, json!([{ "id": "ok", "label": "OK" }]), json!([]));
    for (cid, at_opening, at_end, state) in [
        ("empty", &none, None, "failed"),
        ("given", &none, Some(&some), "finished"),
        ("kept", &some, None, "finished"),
        ("removed", &some, Some(&none), "failed"),
    ] {
        let opening = json!({ "room": room, "cid": cid, "text": "", "live": true, "buttons": at_opening });
        let seq = shop.ask("server_send", opening).await["seq"].as_u64().unwrap();
        let mut end = json!({ "room": room, "seq": seq, "offset": 0 });
        if let Some(buttons) = at_end {
            end["buttons"] = buttons.clone();
        }
        for is_repeat in [false, true] {
            assert_eq!(shop.ask("finish", end.clone()).await["dup"], is_repeat, "{cid}");
        }
        end["text"] = json!("late");
        assert_eq!(shop.refused("finish", end).await, "live_ended", "{cid}");
        assert_eq!(shown(&mut minji, &room, seq).await["live"], state, "{cid}");
        if state == "finished" {
            minji.ask("press", json!({ "room": room, "seq": seq, "cid": cid, "button": "ok" })).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn it_is_stopped_by_whom_it_answers_or_names_or_else_by_any_member_and_says_by_whom() {
    let (_node, room, [mut minji, mut jun, mut sora]) = start(|_| {}).await;
    let at = |seq: u64| json!({ "room": room, "seq": seq });
    let question = sora.send(&room, "c1", "How?").await["seq"].take();
    let other = minji.send(&room, "c1", "Why?").await["seq"].take();
    let to_minji = open(&mut jun, &room, "c1", json!({ "reply": other })).await;
    let to_others = open(&mut jun, &room, "c2", json!({ "reply": question, "stop_by": [] })).await;
    for seq in [to_minji, to_others] {
        refuses(&mut sora, ("ask_to_stop", at(seq)), "forbidden", "`stop_by`").await;
        minji.ask("ask_to_stop", at(seq)).await;
    }
    let ways = [
        json!({}),
        json!({ "reply": question }),
        json!({ "thread": question }),
        json!({ "stop_by": ["sora"] }),
    ];
    for (number, fields) in ways.into_iter().enumerate() {
        let seq = open(&mut jun, &room, &format!("way{number}"), fields).await;
        sora.ask("ask_to_stop", at(seq)).await;
        let end = finish(&mut jun, &room, seq).await;
        let ends = events(&mut minji, &room, "edited").await;
        let end = ends.iter().find(|event| event["seq"] == end).unwrap();
        assert_eq!(json!([end["live"], end["stopped_by"]]), json!(["stopped", "sora"]));
    }
    let seq = open(&mut jun, &room, "c3", json!({ "stop_by": ["sora"] })).await;
    assert_eq!(shown(&mut sora, &room, seq).await["stop_by"], json!(["sora"]));
    jun.ask("block", json!({ "user": "sora" })).await;
    assert_eq!(sora.refused("ask_to_stop", at(seq)).await, "forbidden");
    let plain = json!({ "room": room, "cid": "c4", "text": "a", "stop_by": [] });
    refuses(&mut jun, ("send", plain), "bad_request", "only with `live`").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn after_an_edit_the_log_still_tells_how_it_ended_and_what_it_has() {
    let (node, room, [mut minji, mut jun, _]) = start(|_| {}).await;
    let seq = open(&mut jun, &room, "c1", json!({})).await;
    let end = json!({ "room": room, "seq": seq, "offset": 0, "text": "One", "custom": { "tokens": 1 } });
    jun.ask("finish", end).await;
    for text in ["Two", "Three"] {
        jun.ask("edit", json!({ "room": room, "seq": seq, "text": text })).await;
    }
    let edits = events(&mut minji, &room, "edited").await;
    let told: Value = edits.iter().map(|edit| json!([edit["live"], edit["text"], edit["custom"]])).collect();
    assert_eq!(told, json!([["finished", null, null], [null, null, null], [null, "Three", { "tokens": 1 }]]));
    assert_eq!(counts(&mut minji, &room).await, [1, 0, 0]);

    let (mut shop, buttons) = (product(&node).await, json!([{ "id": "wait", "label": "Wait" }]));
    let opening = json!({ "room": room, "cid": "s1", "text": "a", "live": true, "buttons": buttons });
    let seq = shop.ask("server_send", opening).await["seq"].as_u64().unwrap();
    shop.ask("finish", json!({ "room": room, "seq": seq, "offset": 1, "buttons": [] })).await;
    assert_eq!(events(&mut minji, &room, "edited").await[3]["buttons"], json!([]));
    assert_eq!(shown(&mut minji, &room, seq).await.get("buttons"), None);
}

#[tokio::test(flavor = "multi_thread")]
async fn its_notification_counts_it_though_the_marker_has_passed_its_opening() {
    let (_node, room, [mut minji, mut jun, _]) = start(crate::notifications::settings).await;
    let seq = open(&mut jun, &room, "c1", json!({ "mentions": { "users": ["minji"] } })).await;
    minji.ask("mark_read", json!({ "room": room, "seq": seq })).await;
    minji.ask("subscribe", json!({ "type": "page" })).await;
    jun.send(&room, "c2", "meanwhile").await;
    finish(&mut jun, &room, seq).await;
    while !minji.push("notification").await.to_string().contains("2 unread") {}
}

#[tokio::test(flavor = "multi_thread")]
async fn its_end_notifies_like_an_edit_though_the_notification_of_a_newer_message_is_on_its_way() {
    let (_node, room, [mut minji, mut jun, mut sora]) = start(|config| {
        (config.notifications.page_answer_ms, config.notifications.later_ms) = (60_000, 100);
    })
    .await;
    let in_room = json!({ "room": room, "cid": "c2", "text": "meanwhile" });
    let to = |user: &str| json!({ "users": [user] });
    let live = open(&mut jun, &room, "c1", json!({ "mentions": to("minji") })).await;
    let end = json!({ "room": room, "seq": live, "offset": 0, "text": "Done" });
    rings_behind_newer((&mut minji, &mut sora), in_room.clone(), (&mut jun, "finish", end)).await;
    let plain = sora.send(&room, "c1", "Who knows?").await["seq"].as_u64().unwrap();
    let edit = json!({ "room": room, "seq": plain, "text": "Who knows, @jun?", "mentions": to("jun") });
    rings_behind_newer((&mut jun, &mut minji), in_room, (&mut sora, "edit", edit)).await;

    let root = sora.send(&room, "c3", "How?").await["seq"].take();
    let live = open(&mut jun, &room, "c2", json!({ "thread": root, "mentions": to("sora") })).await;
    let in_thread = json!({ "room": room, "cid": "c3", "text": "meanwhile", "thread": root });
    let end = json!({ "room": room, "seq": live, "offset": 0, "text": "Done" });
    rings_behind_newer((&mut sora, &mut minji), in_thread, (&mut jun, "finish", end)).await;
}

/// `author` mentions `called` in an older message, while the page of `called` has not answered for a newer one.
async fn rings_behind_newer(
    (called, other): (&mut Client, &mut Client),
    newer: Value,
    (author, operation, fields): (&mut Client, &str, Value),
) {
    called.ask("subscribe", json!({ "type": "page" })).await;
    let newer = other.ask("send", newer).await["seq"].take();
    let mut on_its_way = called.push("notification").await;
    while on_its_way["seq"] != newer {
        called.ask("notification_shown", json!({ "id": on_its_way["id"] })).await;
        on_its_way = called.push("notification").await;
    }
    author.ask(operation, fields.clone()).await;
    while !called.ask("inbox", json!({})).await.to_string().contains("mention") {
        called.push("inbox").await;
    }
    called.ask("notification_shown", json!({ "id": on_its_way["id"] })).await;
    let next = called.push("notification").await;
    assert_eq!((&next["reason"], &next["seq"]), (&json!("mention"), &fields["seq"]), "{operation}");
    called.ask("notification_shown", json!({ "id": next["id"] })).await;
}
