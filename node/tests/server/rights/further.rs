//! What the table does not show: how things come back, whose they are, and what the staff removes.

use madang_test_support::ask_until;
use madang_test_support::push_service::{Browser, PushService};
use serde_json::{Value, json};

use super::{attempt, settings, text};
use crate::checked_http::Http;
use crate::client::Client;
use crate::files::{json_of, send, upload};
use crate::node::{LIMIT, TestNode};

/// Minji's group with the admin jun.
async fn group(node: &TestNode) -> (Client, Client, String) {
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = minji.create_room("group", &["jun"]).await;
    jun.ask("join", json!({ "room": room })).await;
    minji.ask("set_role", json!({ "room": room, "user": "jun", "role": "admin" })).await;
    (minji, jun, room)
}

async fn bot(node: &TestNode, owner: &mut Client, name: &str) -> Client {
    owner.ask("create_bot", json!({ "bot": name })).await;
    let token =
        owner.ask("create_bot_token", json!({ "bot": name, "scopes": ["read", "send", "rooms"] })).await;
    let mut bot = Client::open(node).await;
    bot.connect(&text(&token["token"])).await;
    bot
}

#[tokio::test(flavor = "multi_thread")]
async fn who_was_put_out_needs_a_link_with_a_use_left_and_a_lapsed_invitation_can_be_made_anew() {
    let node = TestNode::start().await;
    let (mut minji, mut jun, room) = group(&node).await;
    let mut sol = node.newcomer("sol").await;
    let link = minji.ask("create_link", json!({ "room": room, "uses_max": 1 })).await;
    let (code, of_sol) = (json!({ "code": link["code"] }), json!({ "room": room, "user": "sol" }));
    for _retry in 0..2 {
        sol.ask("join_link", code.clone()).await;
    }
    minji.ask("kick", of_sol.clone()).await;
    assert_eq!(sol.refused("join_link", code).await, "link_expired");

    jun.ask("invite", of_sol.clone()).await;
    minji.ask("kick", json!({ "room": room, "user": "jun" })).await;
    minji.ask("invite", of_sol).await;
    assert_eq!(sol.ask("invitations", json!({})).await["invitations"][0]["by"], "minji");
    sol.ask("join", json!({ "room": room })).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn members_see_who_listens_and_an_admin_takes_a_stopped_webhook_over() {
    let node = TestNode::start_with(settings).await;
    let (mut minji, mut jun, room) = group(&node).await;
    let (mut sol, mut receiver) = (node.newcomer("sol").await, PushService::that_says(200).await);
    let here = json!({ "room": room });
    assert_eq!(sol.refused("listeners", here.clone()).await, "not_found");
    minji.ask("invite", json!({ "room": room, "user": "sol" })).await;
    sol.ask("join", here.clone()).await;
    let made =
        jun.ask("create_webhook", json!({ "room": room, "name": "CI", "address": receiver.url("/") })).await;
    let post = async || Http::new().post(text(&made["url"])).body("text=a").send().await.unwrap().status();
    let mut shown = async || {
        let event = sol.ask("history", json!({ "room": room, "limit": 1 })).await["events"][0].take();
        json!([event["kind"], event["user"], sol.ask("listeners", here.clone()).await["listeners"]])
    };
    assert_eq!(shown().await, json!(["listening", "jun", [{ "name": "CI", "by": "jun" }]]));

    minji.send(&room, "c1", "before").await;
    minji.ask("kick", json!({ "room": room, "user": "jun" })).await;
    assert_eq!(shown().await, json!(["kicked", "minji", []]));
    assert_eq!(post().await, 403);
    minji.send(&room, "c2", "meanwhile").await;
    minji.ask("resume_webhook", json!({ "room": room, "webhook": made["webhook"] })).await;
    assert_eq!(shown().await, json!(["listening", "minji", [{ "name": "CI", "by": "minji" }]]));
    assert_eq!(post().await, 200);
    while !receiver.next().await.json().to_string().contains("meanwhile") {}

    minji.ask("set_role", json!({ "room": room, "user": "sol", "role": "admin" })).await;
    sol.ask("resume_webhook", json!({ "room": room, "webhook": made["webhook"] })).await;
    minji.ask("mute", json!({ "room": room, "user": "sol" })).await;
    sol.ask("leave", here).await;
    assert_eq!(post().await, 403, "leaving ends no mute");
}

#[tokio::test(flavor = "multi_thread")]
async fn what_holds_for_an_owner_holds_for_the_bots_and_is_lifted_with_it() {
    let node = TestNode::start_with(settings).await;
    let (mut minji, mut jun, _) = group(&node).await;
    let room = minji.create_room("open", &[]).await;
    let (here, of_jun) = (json!({ "room": room }), json!({ "room": room, "user": "jun" }));
    let message = json!({ "room": room, "cid": "c", "text": "hi" });
    let mut ant = bot(&node, &mut jun, "ant").await;
    jun.ask("join", here.clone()).await;
    ant.ask("join", here.clone()).await;
    minji.ask("mute", of_jun.clone()).await;
    assert_eq!(ant.refused("send", message.clone()).await, "muted");
    minji.ask("unmute", of_jun.clone()).await;
    ant.ask("send", message).await;

    // Leaving ends no mute, and a ban holds for bots that are made later.
    minji.ask("mute", of_jun.clone()).await;
    jun.ask("leave", here.clone()).await;
    let mut bee = bot(&node, &mut jun, "bee").await;
    assert_eq!(bee.refused("join", here.clone()).await, "muted");
    let mut sol = node.newcomer("sol").await;
    sol.ask("join", here.clone()).await;
    for user in ["sol", "ant"] {
        minji.ask("set_role", json!({ "room": room, "user": user, "role": "moderator" })).await;
    }
    assert_eq!(sol.refused("ban", of_jun.clone()).await, "forbidden", "sol cannot remove the bot");
    minji.ask("ban", of_jun).await;
    let link = minji.ask("create_link", here.clone()).await;
    assert_eq!(ant.refused("join_link", json!({ "code": link["code"] })).await, "banned");
    assert_eq!(bee.refused("join", here).await, "banned");

    minji.ask("block", json!({ "user": "jun" })).await;
    let mut cat = bot(&node, &mut jun, "cat").await;
    let (asked, direct) = (json!({ "users": ["minji"] }), json!({ "kind": "direct", "with": "minji" }));
    ask_until("minji is seen", LIMIT, async || {
        sol.ask("presence", asked.clone()).await["users"][0]["state"] == "online"
    })
    .await;
    assert_eq!(cat.ask("presence", asked).await["users"][0]["state"], "offline");
    assert_eq!(
        cat.refused("create_room", json!({ "kind": "group", "members": ["minji"] })).await,
        "forbidden"
    );
    let shared = sol.create_room("open", &[]).await;
    for client in [&mut minji, &mut cat] {
        client.ask("join", json!({ "room": shared })).await;
    }
    let mention = json!({ "room": shared, "cid": "m", "text": "hi", "mentions": { "users": ["minji"] } });
    let seq = cat.ask("send", mention).await["seq"].take();
    sol.ask("send", json!({ "room": shared, "cid": "m", "text": "hi", "thread": seq, "mentions": { "users": ["minji"] } })).await;
    let mut inbox = Value::Null;
    ask_until("the later mention is in the inbox", LIMIT, async || {
        inbox = minji.ask("inbox", json!({})).await;
        inbox["entries"][0]["user"] == "sol"
    })
    .await;
    assert_eq!(inbox["unread"], 1, "{inbox}");
    // Sol's change comes after minji's, which sol has heard.
    minji.ask("set_presence", json!({ "status": { "text": "hidden" } })).await;
    while sol.push("presence").await["status"]["text"] != "hidden" {}
    sol.ask("set_presence", json!({ "status": { "text": "later" } })).await;
    loop {
        let seen = cat.push("presence").await;
        assert_ne!(seen["user"], "minji", "{seen}");
        if seen["status"]["text"] == "later" {
            break;
        }
    }
    minji.ask("unblock", json!({ "user": "jun" })).await;
    assert_eq!(minji.ask("blocks", json!({})).await["blocks"], json!([]));
    ant.ask("create_room", direct).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn no_bot_is_of_the_staff_and_a_password_from_the_staff_ends_all_tokens() {
    let node = TestNode::start().await;
    let (mut minji, mut jun, room) = group(&node).await;
    let chief = bot(&node, &mut node.newcomer("sol").await, "chief").await.token;
    let file = json_of(upload(&node, &jun, &room, "a.txt", "text/plain", b"a").await).await["file"].take();
    let seq = send(&mut jun, &room, "c1", "file", &file).await["seq"].take();
    minji.ask("report", json!({ "room": room, "seq": seq, "reason": "spam" })).await;
    let node = TestNode::start_in(node.stop().await, |config| {
        config.safety.admins = ["root", "chief", "boss"].map(str::to_owned).to_vec();
    })
    .await;
    let (mut root, mut jun) = (node.newcomer("root").await, node.again("jun").await);
    assert_eq!(jun.refused("create_bot", json!({ "bot": "boss" })).await, "already_exists");
    let url = node.url(&format!("/v1/rooms/{room}/files/{}", text(&file)));
    for (token, status) in [(&root.token, 200), (&chief, 404)] {
        assert_eq!(Http::new().get(&url).bearer_auth(token).send().await.unwrap().status(), status);
    }
    assert_eq!(root.refused("appoint", json!({ "user": "chief", "role": "moderator" })).await, "bad_request");
    root.ask("suspend", json!({ "user": "chief" })).await;

    let mut ant = bot(&node, &mut jun, "ant").await;
    root.ask("renew_password", json!({ "user": "jun" })).await;
    assert_eq!(ant.closed().await, 3502);
    assert_eq!(attempt(&node, Some(&ant.token), "me", json!({})).await, None);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_push_address_is_that_of_the_user_who_subscribed_last() {
    let (node, browser) = (TestNode::start_with(settings).await, Browser::new());
    let (mut minji, mut jun, _) = group(&node).await;
    let (mut sol, mut service) = (node.newcomer("sol").await, PushService::that_says(201).await);
    let address = json!({ "type": "web", "endpoint": service.url("/phone"), "p256dh": browser.p256dh(), "auth": browser.auth() });
    minji.ask("subscribe", address.clone()).await;
    sol.ask("subscribe", address.clone()).await;
    for _ in 0..3 {
        jun.create_room("group", &["minji", "sol"]).await;
        let push: Value = serde_json::from_slice(&browser.decrypt(&service.next().await.body)).unwrap();
        assert_eq!(push["notification"]["data"]["to"], "sol");
    }
    assert_eq!(minji.ask("notification_settings", json!({})).await["device"], Value::Null);
    minji.ask("subscribe", address).await;
    assert_eq!(minji.ask("notification_settings", json!({})).await["device"], "web");
    assert_eq!(sol.ask("notification_settings", json!({})).await["device"], Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_staff_hears_of_a_report_removes_what_it_is_about_and_has_its_file_until_it_is_closed() {
    let node = TestNode::start_with(|config| {
        settings(config);
        config.safety.reported_files_ms = 1;
        config.files.user_bytes_max = 2;
    })
    .await;
    let (mut minji, mut jun, room) = group(&node).await;
    let (mut root, mut moderator) = (node.newcomer("root").await, node.newcomer("mod").await);
    root.ask("appoint", json!({ "user": "mod", "role": "moderator" })).await;
    moderator.ask("block", json!({ "user": "minji" })).await;
    let (mut files, mut reports) = (Vec::new(), Vec::new());
    for cid in ["a", "b"] {
        let file =
            json_of(upload(&node, &jun, &room, "a.txt", "text/plain", cid.as_bytes()).await).await["file"]
                .take();
        let seq = send(&mut jun, &room, cid, "file", &file).await["seq"].take();
        reports.push(minji.ask("report", json!({ "room": room, "seq": seq, "reason": "spam" })).await);
        files.push(node.url(&format!("/v1/rooms/{room}/files/{}", text(&file))));
    }
    for member in [&mut root, &mut moderator] {
        let entry = member.ask("inbox", json!({})).await["entries"][0].take();
        assert_eq!(
            json!([entry["reason"], entry["user"], entry["unread"]]),
            json!(["report", "minji", true])
        );
    }

    let here = json!({ "room": room });
    assert_eq!(minji.refused("delete_reported", reports[0].clone()).await, "forbidden");
    for operation in ["archive_any_room", "unarchive_any_room", "delete_any_room"] {
        assert_eq!(minji.refused(operation, here.clone()).await, "forbidden");
    }
    assert_eq!(moderator.refused("delete_any_room", here.clone()).await, "forbidden");
    let direct = minji.ask("create_room", json!({ "kind": "direct", "with": "jun" })).await["room"].take();
    assert_eq!(root.refused("delete_any_room", json!({ "room": direct })).await, "not_found");
    // What another member of the staff has taken is not resolved by the deletion.
    for report in &reports {
        root.ask("move_report", json!({ "report": report["report"], "state": "taken" })).await;
    }
    moderator.ask("archive_any_room", here.clone()).await;
    assert_eq!(jun.refused("send", json!({ "room": room, "cid": "c", "text": "more" })).await, "archived");
    for report in [&reports[0], &reports[0], &reports[1]] {
        moderator.ask("delete_reported", report.clone()).await;
    }
    assert!(!jun.ask("history", here.clone()).await.to_string().contains("a.txt"));
    moderator.ask("unarchive_any_room", here.clone()).await;
    root.ask("delete_any_room", here.clone()).await;
    assert_eq!(jun.refused("room", here).await, "not_found");
    let audit = root.ask("audit", json!({ "limit": 5 })).await;
    let deeds = audit["entries"]
        .as_array()
        .unwrap()
        .iter()
        .map(|it| format!("{} {}", text(&it["by"]), text(&it["deed"])));
    let deleted = "mod message_deleted";
    assert_eq!(
        deeds.collect::<Vec<_>>(),
        ["root deleted", "mod unarchived", deleted, deleted, "mod archived"]
    );

    let status =
        async |url: &str, token: &str| Http::new().get(url).bearer_auth(token).send().await.unwrap().status();
    assert_eq!(status(&files[0], &root.token).await, 200);
    assert_eq!(status(&files[0], &jun.token).await, 404);
    let direct = text(&direct);
    assert_eq!(upload(&node, &jun, &direct, "c.txt", "text/plain", b"c").await.status(), 413);
    root.ask("move_report", json!({ "report": reports[0]["report"], "state": "dismissed" })).await;
    ask_until("the file is gone", LIMIT, async || status(&files[0], &root.token).await == 404).await;
    ask_until("it counts no more", LIMIT, async || {
        upload(&node, &jun, &direct, "c.txt", "text/plain", b"c").await.status() == 201
    })
    .await;
    assert_eq!(status(&files[1], &root.token).await, 200, "its report is open");
}
