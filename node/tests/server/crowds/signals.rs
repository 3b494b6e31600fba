//! Who may send signals, and their sum.

use serde_json::json;

use super::{Spectator, member, stage, watch_code};
use crate::node::TestNode;
use crate::server_keys::connected;

#[tokio::test(flavor = "multi_thread")]
async fn watchers_get_the_sum_of_the_signals_that_were_accepted() {
    let node = TestNode::start().await;
    let mut host = node.newcomer("host").await;
    let room = stage(&mut host).await;
    let here = json!({ "room": room });
    let hearts = |count: u32| json!({ "room": room, "kind": "heart", "count": count });
    let mut viewer = Spectator::new(node.newcomer("viewer").await, &room).await;
    assert_eq!(viewer.first["room"]["signals"], json!(["heart", "clap"]));

    for (may_signal, code) in [
        (true, watch_code(&mut host, json!({ "room": room, "signals": true })).await),
        (false, watch_code(&mut host, here.clone()).await),
    ] {
        let mut guest = connected(&node, &code).await;
        assert_eq!(guest.ask("watch", here.clone()).await["may_signal"], may_signal);
        if may_signal {
            guest.ask("signal", hearts(10)).await;
        } else {
            assert_eq!(guest.refused("signal", hearts(10)).await, "forbidden");
        }
    }

    let mut muted = member(&node, "muted", &room).await;
    muted.ask("watch", here.clone()).await;
    muted.ask("signal", hearts(5)).await;
    host.ask("mute", json!({ "room": room, "user": "muted" })).await;
    while muted.push("event").await["kind"] != "muted" {}
    assert_eq!(muted.refused("signal", hearts(5)).await, "muted");
    assert_eq!(muted.ask("watch", here.clone()).await["may_signal"], false);

    let mut banned = Spectator::new(node.newcomer("banned").await, &room).await;
    banned.client.ask("signal", hearts(3)).await;
    host.ask("ban", json!({ "room": room, "user": "banned" })).await;
    banned.follow_to_the_end().await;
    assert_eq!(banned.client.refused("signal", hearts(3)).await, "not_found");

    let group = host.create_room("group", &[]).await;
    for (fields, refusal) in [
        (json!({ "room": room, "kind": "boo" }), "feature_off"),
        (json!({ "room": room, "kind": "Buy now" }), "bad_request"),
        (json!({ "room": group, "kind": "heart" }), "conflict"),
        (hearts(11), "bad_request"),
    ] {
        assert_eq!(host.refused("signal", fields.clone()).await, refusal, "{fields}");
    }

    let mut ids = Vec::new();
    for _ in 0..40 {
        ids.push(viewer.client.begin("signal", hearts(1)).await);
    }
    let mut accepted: u64 = 0;
    for id in ids {
        let reply = viewer.client.reply(id).await;
        if reply.get("signal").is_some() {
            accepted += 1;
        } else {
            assert_eq!(reply["error"]["name"], "rate_limited");
        }
    }
    assert!((1..20).contains(&accepted), "{accepted} of 40 were accepted");

    // The clap is sent last, so all hearts have been pushed when it arrives.
    host.ask("signal", json!({ "room": room, "kind": "clap" })).await;
    let mut pushed: u64 = 0;
    loop {
        let signals = viewer.client.push("crowd").await["signals"].take();
        pushed += signals["heart"].as_u64().unwrap_or(0);
        if signals["clap"] == 1 {
            break;
        }
    }
    assert_eq!(pushed, 10 + 5 + 3 + accepted);

    // The guests have hung up, and the ban has ended a watch.
    muted.ask("unwatch", here).await;
    while viewer.client.push("crowd").await["watchers"] != 1 {}
}
