//! Moderating a crowd, and finding its room.

use futures_util::future::join_all;
use madang_test_support::ask_until;
use madang_test_support::push_service::PushService;
use serde_json::{Value, json};

use super::{Spectator, events_of, kinds, member, plain, say, stage, texts};
use crate::client::Client;
use crate::document::{DOCUMENT, check, json_body};
use crate::node::{LIMIT, TestNode};
use crate::server_keys::{product, with_root};

async fn moderator(node: &TestNode, host: &mut Client, room: &str) -> Client {
    let client = member(node, "mod", room).await;
    host.ask("set_role", json!({ "room": room, "user": "mod", "role": "moderator" })).await;
    client
}

async fn titles(client: &mut Client, fields: Value) -> Vec<String> {
    let page = client.ask("open_rooms", fields).await;
    page["rooms"].as_array().unwrap().iter().map(|room| plain(&room["title"])).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ban_deletes_the_recent_messages_of_its_target_and_no_others() {
    let node = TestNode::start().await;
    let mut host = node.newcomer("host").await;
    let room = stage(&mut host).await;
    let mut moderator = moderator(&node, &mut host, &room).await;
    let (mut jun, mut sora) = (member(&node, "jun", &room).await, member(&node, "sora", &room).await);
    let ban = |user: &str, ms: u64| json!({ "room": room, "user": user, "delete_messages_ms": ms });
    let least_role = |role: &str| json!({ "room": room, "rights": { "delete_others": role } });
    say(&mut sora, &room, "older").await;
    say(&mut jun, &room, "spam1").await;
    say(&mut host, &room, "stop").await;

    host.ask("set_room", least_role("admin")).await;
    assert_eq!(moderator.refused("ban", ban("jun", 600_000)).await, "forbidden");
    say(&mut jun, &room, "spam2").await;
    host.ask("set_room", least_role("moderator")).await;
    assert_eq!(moderator.refused("ban", ban("host", 600_000)).await, "forbidden");

    let mut viewer = Spectator::new(node.newcomer("viewer").await, &room).await;
    assert_eq!(moderator.ask("ban", ban("jun", 600_000)).await, json!({ "deleted": 2 }));
    assert_eq!(moderator.ask("ban", ban("jun", 600_000)).await, json!({}));
    assert_eq!(moderator.ask("ban", ban("sora", 1)).await, json!({}));
    let last = say(&mut host, &room, "quiet").await;
    viewer.follow_through(last).await;
    assert_eq!(kinds(&viewer.events), ["deleted", "deleted", "message"]);
    let page = host.ask("history", json!({ "room": room })).await;
    assert_eq!(texts(events_of(&page)), ["older", "", "stop", "", "quiet"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn moderators_freeze_a_room_and_set_slow_mode_but_nothing_else() {
    let node = TestNode::start().await;
    let mut host = node.newcomer("host").await;
    let room = stage(&mut host).await;
    let mut moderator = moderator(&node, &mut host, &room).await;
    let mut jun = member(&node, "jun", &room).await;
    let seq = say(&mut jun, &room, "before").await;
    let frozen = |on: bool| json!({ "room": room, "frozen": on });
    let message = json!({ "room": room, "cid": "next", "text": "next" });
    assert_eq!(jun.refused("set_room", frozen(true)).await, "forbidden");
    let with_more = json!({ "room": room, "frozen": true, "signals": [] });
    assert_eq!(moderator.refused("set_room", with_more).await, "forbidden");

    let mut viewer = Spectator::new(node.newcomer("viewer").await, &room).await;
    assert_eq!(moderator.ask("set_room", frozen(true)).await["frozen"], true);
    for (operation, fields) in [
        ("send", message.clone()),
        ("edit", json!({ "room": room, "seq": seq, "text": "other" })),
        ("react", json!({ "room": room, "seq": seq, "emoji": "👍" })),
        ("set_nickname", json!({ "room": room, "nickname": "Loud" })),
    ] {
        assert_eq!(jun.refused(operation, fields).await, "frozen", "{operation}");
    }
    let notice = say(&mut moderator, &room, "calm").await;
    viewer.follow_through(notice).await;
    assert_eq!(
        (kinds(&viewer.events), &viewer.events[0]["frozen"]),
        (vec!["changed", "message"], &json!(true))
    );

    moderator.ask("set_room", json!({ "room": room, "frozen": false, "slow_mode_s": 3_600 })).await;
    assert_eq!(jun.refused("send", message.clone()).await, "slow_mode");
    moderator.ask("set_room", json!({ "room": room, "slow_mode_s": 0 })).await;
    jun.ask("send", message).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_hook_sees_the_custom_data_of_messages_and_checks_nicknames() {
    let mut hook = PushService::start(|request| {
        let allow = !String::from_utf8_lossy(&request.body).contains("forged");
        (200, Vec::new(), json!({ "allow": allow }).to_string())
    })
    .await;
    let node = TestNode::start_with(|config| {
        config.safety.hook_url = hook.url("/ask");
        config.safety.hook_timeout_ms = 10_000;
    })
    .await;
    let (mut host, mut shop) = (node.newcomer("host").await, product(&node).await);
    let room = stage(&mut host).await;
    let seq = say(&mut host, &room, "plain").await;
    let live =
        host.ask("send", json!({ "room": room, "cid": "live", "text": "", "live": true })).await["seq"]
            .take();
    let schema = json_body(&DOCUMENT["webhooks"]["content_filter"]["post"]).unwrap();

    for (operation, mut fields) in [
        ("send", json!({ "cid": "a" })),
        ("edit", json!({ "seq": seq })),
        ("finish", json!({ "seq": live, "offset": 0 })),
        ("server_send", json!({ "cid": "b" })),
    ] {
        let sender = if operation == "server_send" { &mut shop } else { &mut host };
        fields["room"] = json!(room);
        fields["text"] = json!(operation);
        fields["custom"] = json!({ "gift": operation });
        sender.ask(operation, fields).await;
        let mut asked = hook.next().await.json();
        while asked["custom"] != json!({ "gift": operation }) {
            asked = hook.next().await.json();
        }
        // The text of a live message is checked as a whole, in a request of its own.
        assert_eq!(asked["text"], if operation == "finish" { "" } else { operation });
        check("the request to the hook", schema, &asked);
    }
    let forged = json!({ "room": room, "cid": "c", "text": "thanks", "custom": { "gift": "forged" } });
    assert_eq!(host.refused("send", forged).await, "content_refused");
    assert_eq!(
        host.refused("set_nickname", json!({ "room": room, "nickname": "forged" })).await,
        "content_refused"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn the_newest_message_is_on_the_first_page_after_1140_joins_and_leaves() {
    let node = TestNode::start_with(|config| {
        with_root(config);
        config.limits.requests_per_minute = 0;
    })
    .await;
    let mut host = node.newcomer("root").await;
    host.ask("tune", json!({ "name": "joins.per_s", "value": 0 })).await;
    let room = stage(&mut host).await;
    let here = json!({ "room": room });
    let older = say(&mut host, &room, "older").await;
    let newest = say(&mut host, &room, "newest").await;
    join_all((0..19).map(async |number: u32| {
        let mut visitor = node.newcomer(&format!("visitor{number}")).await;
        for _ in 0..30 {
            visitor.ask("join", here.clone()).await;
            visitor.ask("leave", here.clone()).await;
            visitor.pushes();
        }
    }))
    .await;
    let last = newest + 1_140;

    let mut sora = node.newcomer("sora").await;
    assert!(texts(events_of(&sora.ask("history", here.clone()).await)).is_empty());
    let page = sora.ask("history", json!({ "room": room, "skip_members": true, "limit": 1 })).await;
    assert_eq!((texts(events_of(&page)), &page["through_seq"]), (vec!["newest"], &json!(last)));
    let before = json!({ "room": room, "skip_members": true, "before": page["from_seq"] });
    assert_eq!(texts(events_of(&sora.ask("history", before).await)), ["older"]);
    let page = sora.ask("history", json!({ "room": room, "skip_members": true, "after": older })).await;
    assert_eq!(kinds(events_of(&page)), ["message"]);
    assert_eq!((&page["through_seq"], &page["more"]), (&json!(last), &json!(false)));
    let viewer = Spectator::new(sora, &room).await;
    assert_eq!((texts(events_of(&viewer.first["page"])), viewer.seq), (vec!["older", "newest"], last));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_directory_finds_any_word_and_puts_the_largest_or_busiest_first() {
    let node = TestNode::start().await;
    let mut host = node.newcomer("host").await;
    let (food, owls, runners) = ("Busan food", "Night owls of Seoul", "Seoul runners");
    let mut rooms = Vec::new();
    for title in [food, owls, runners] {
        rooms.push(plain(&host.ask("create_room", json!({ "kind": "open", "title": title })).await["room"]));
    }
    let mut jun = member(&node, "jun", &rooms[1]).await;
    let _sora = member(&node, "sora", &rooms[1]).await;
    jun.ask("join", json!({ "room": rooms[0] })).await;
    for (room, text) in [(2, "a"), (2, "b"), (2, "c"), (0, "d")] {
        say(&mut host, &rooms[room], text).await;
    }

    for (fields, expected) in [
        (json!({ "search": "SEO" }), vec![owls, runners]),
        (json!({ "search": "seoul owl" }), vec![owls]),
        (json!({ "search": "eoul" }), vec![]),
        (json!({ "order": "largest" }), vec![owls, food, runners]),
    ] {
        assert_eq!(titles(&mut jun, fields.clone()).await, expected, "{fields}");
    }
    ask_until("the busiest room is first", LIMIT, async || {
        titles(&mut jun, json!({ "order": "busiest" })).await == [runners, food, owls]
    })
    .await;
    assert_eq!(titles(&mut jun, json!({ "order": "busiest", "search": "seoul" })).await, [runners, owls]);
    let next = jun.ask("open_rooms", json!({ "order": "largest", "limit": 1 })).await["next"].take();
    assert_eq!(titles(&mut jun, json!({ "order": "largest", "next": next })).await, [food, runners]);
}
