//! What a watcher with an account gets, and how a watch ends.

use madang_test_support::ask_until;
use serde_json::json;

use super::{Spectator, assert_hears_no_more, events_of, kinds, member, say, stage, texts, watch_code};
use crate::http::metric;
use crate::node::{LIMIT, TestNode};
use crate::server_keys::connected;

#[tokio::test(flavor = "multi_thread")]
async fn a_watcher_gets_the_newest_page_and_then_all_but_the_events_about_members() {
    let node = TestNode::start().await;
    let mut host = node.newcomer("host").await;
    let room = stage(&mut host).await;
    let here = json!({ "room": room });
    let mut jun = member(&node, "jun", &room).await;
    let before = say(&mut jun, &room, "before").await;

    let mut viewer = Spectator::new(node.newcomer("sora").await, &room).await;
    let page = events_of(&viewer.first["page"]);
    assert_eq!((texts(page), viewer.seq), (vec!["before"], before));
    assert!(!kinds(page).contains(&"joined"), "{page:?}");

    jun.ask("typing", json!({ "room": room, "on": true })).await;
    host.push("typing").await;
    let one = say(&mut host, &room, "one").await;
    jun.ask("leave", here.clone()).await;
    jun.ask("join", here.clone()).await;
    host.ask("edit", json!({ "room": room, "seq": one, "text": "first" })).await;
    host.ask("ban", json!({ "room": room, "user": "jun" })).await;
    host.ask("delete", json!({ "room": room, "seq": before })).await;
    let two = say(&mut host, &room, "two").await;
    while viewer.seq < two {
        let push = viewer.client.anything().await;
        assert!(push.get("typing").is_none() && push.get("receipt").is_none(), "{push}");
        viewer.take(&push);
    }
    assert_eq!(kinds(&viewer.events), ["message", "edited", "deleted", "message"]);
    assert_eq!(host.ask("room", here.clone()).await["members"], 1);
    assert_eq!(viewer.client.ask("rooms", json!({})).await["rooms"], json!([]));

    viewer.client.ask("unwatch", here).await;
    assert_hears_no_more(&mut viewer.client, &mut host, &room).await;

    // After a break the page has what was missed, or says that it has only the newest of it.
    let last = say(&mut host, &room, "last").await;
    let page = viewer.client.ask("watch", json!({ "room": room, "after": two })).await["page"].take();
    assert_eq!(texts(events_of(&page)), ["afterwards", "last"]);
    assert_eq!((&page["from_seq"], &page["through_seq"]), (&json!(two + 1), &json!(last)));
    let page =
        viewer.client.ask("watch", json!({ "room": room, "after": two, "limit": 1 })).await["page"].take();
    assert_eq!((texts(events_of(&page)), &page["from_seq"]), (vec!["last"], &json!(last)));
}

#[tokio::test(flavor = "multi_thread")]
async fn watching_and_signals_write_no_row_and_no_raft_entry() {
    let node = TestNode::start().await;
    let (mut host, mut sora) = (node.newcomer("host").await, node.newcomer("sora").await);
    let room = stage(&mut host).await;
    let here = json!({ "room": room });
    let code = watch_code(&mut host, json!({ "room": room, "signals": true })).await;
    let writes = async || {
        metric(&node, "madang_rows_written_total").await
            + metric(&node, "madang_raft_proposed_entries_total").await
    };
    // The node's own probes write too, so a round may have to be repeated.
    ask_until("a round in which nothing is written", LIMIT, async || {
        let before = writes().await;
        let mut guest = connected(&node, &code).await;
        sora.ask("watch", here.clone()).await;
        guest.ask("watch", here.clone()).await;
        guest.ask("signal", json!({ "room": room, "kind": "heart" })).await;
        while guest.push("crowd").await.get("signals").is_none() {}
        sora.ask("unwatch", here.clone()).await;
        writes().await <= before
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn who_joins_while_watching_gets_each_event_once() {
    let node = TestNode::start().await;
    let mut host = node.newcomer("host").await;
    let room = stage(&mut host).await;
    let mut viewer = Spectator::new(node.newcomer("sora").await, &room).await;
    let said: Vec<String> = (0..30).map(|number| format!("m{number}")).collect();
    let mut ids = Vec::new();
    for (number, text) in said.iter().enumerate() {
        ids.push(host.begin("send", json!({ "room": room, "cid": text, "text": text })).await);
        if number == 10 {
            viewer.client.ask("join", json!({ "room": room })).await;
        }
    }
    for id in ids {
        host.reply(id).await;
    }
    let _jun = member(&node, "jun", &room).await;
    let last = say(&mut viewer.client, &room, "mine").await;
    viewer.follow_through(last).await;
    let heard = texts(&viewer.events);
    assert_eq!(heard.join(" "), format!("{} mine", said.join(" ")));
    assert!(viewer.events.iter().any(|event| event["kind"] == "joined" && event["user"] == "jun"));

    viewer.client.ask("unwatch", json!({ "room": room })).await;
    let as_member = say(&mut host, &room, "still").await;
    viewer.follow_through(as_member).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_follows_the_end_of_a_watch_at_a_node_or_a_gateway() {
    let node = TestNode::start().await;
    let gateway = node.gateway(|_| {}).await;
    let (mut host, sora) = (node.newcomer("host").await, node.newcomer("sora").await);
    for entry in [&node, &gateway] {
        for (operation, mut fields, reason, refusal) in [
            ("ban", json!({ "user": "sora" }), "banned", "not_found"),
            ("set_room", json!({ "features": { "preview": false } }), "closed", "forbidden"),
            ("archive", json!({}), "closed", "forbidden"),
            ("delete_room", json!({}), "deleted", "not_found"),
        ] {
            let room = stage(&mut host).await;
            let here = json!({ "room": room });
            let mut viewer = Spectator::new(connected(entry, &sora.token).await, &room).await;
            let before = say(&mut host, &room, "before").await;
            viewer.follow_through(before).await;

            fields["room"] = json!(room);
            host.ask(operation, fields).await;
            assert_eq!(viewer.follow_to_the_end().await, reason, "{operation}");
            assert_eq!(viewer.client.refused("watch", here.clone()).await, refusal, "{operation}");
            if operation == "archive" {
                host.ask("unarchive", here).await;
            }
            if operation != "delete_room" {
                // The host listens where the watcher does, so what it hears has arrived there.
                let mut witness = connected(entry, &host.token).await;
                assert_hears_no_more(&mut viewer.client, &mut witness, &room).await;
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_watches_without_preview_until_the_membership_ends() {
    let node = TestNode::start().await;
    let mut host = node.newcomer("host").await;
    let room = stage(&mut host).await;
    let here = json!({ "room": room });
    let preview = |on: bool| json!({ "room": room, "features": { "preview": on } });
    let mut jun = member(&node, "jun", &room).await;
    jun.ask("watch", here.clone()).await;
    host.ask("set_room", preview(false)).await;
    host.ask("signal", json!({ "room": room, "kind": "heart" })).await;
    while jun.push("crowd").await.get("signals").is_none() {}

    jun.ask("leave", here.clone()).await;
    assert_eq!(jun.push("unwatched").await, json!({ "room": room, "reason": "left" }));
    assert_hears_no_more(&mut jun, &mut host, &room).await;
    assert_eq!(jun.refused("watch", here.clone()).await, "forbidden");
    host.ask("set_room", preview(true)).await;
    jun.ask("watch", here).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn only_open_rooms_can_be_watched_and_ten_on_one_connection() {
    let node = TestNode::start().await;
    let (mut host, mut sora) = (node.newcomer("host").await, node.newcomer("sora").await);
    let _jun = node.newcomer("jun").await;
    for private in [
        json!({ "kind": "group" }),
        json!({ "kind": "group", "secret": true }),
        json!({ "kind": "direct", "with": "jun" }),
    ] {
        let here = json!({ "room": host.ask("create_room", private.clone()).await["room"] });
        assert_eq!(host.refused("watch", here.clone()).await, "conflict", "{private}");
        assert_eq!(host.refused("create_watch_link", here.clone()).await, "conflict", "{private}");
        assert_eq!(sora.refused("watch", here).await, "not_found", "{private}");
    }

    let mut rooms = Vec::new();
    for _ in 0..11 {
        rooms.push(json!({ "room": stage(&mut host).await }));
    }
    for room in &rooms[..10] {
        sora.ask("watch", room.clone()).await;
    }
    assert_eq!(sora.refused("watch", rooms[10].clone()).await, "too_large");
    sora.ask("watch", rooms[0].clone()).await;
    sora.ask("unwatch", rooms[0].clone()).await;
    sora.ask("watch", rooms[10].clone()).await;
}
