//! The names of members in an open room.

use madang_test_support::ask_until;
use serde_json::{Value, json};

use super::{Spectator, events_of, member, over_http, say, stage};
use crate::node::{LIMIT, PASSWORD, TestNode};

fn sender_of(page: &Value, seq: u64) -> &Value {
    &events_of(page).iter().find(|event| event["seq"] == seq).unwrap()["sender"]
}

#[tokio::test(flavor = "multi_thread")]
async fn messages_carry_the_present_name_of_their_sender() {
    let node = TestNode::start_with(|config| config.safety.words = vec!["casino".to_owned()]).await;
    let (mut host, mut jun) = (node.newcomer("host").await, node.newcomer("jun").await);
    let room = stage(&mut host).await;
    let (here, of_jun) = (json!({ "room": room }), json!({ "room": room, "user": "jun" }));
    let nickname = |text: &str| json!({ "room": room, "nickname": text });
    let mut viewer = Spectator::new(node.newcomer("viewer").await, &room).await;
    assert_eq!(viewer.client.refused("set_nickname", nickname("Nobody")).await, "forbidden");

    jun.ask("set_profile", json!({ "display_name": "Jun Park" })).await;
    jun.ask("join", here.clone()).await;
    let first = say(&mut jun, &room, "first").await;
    jun.ask("set_nickname", nickname("Star light")).await;
    host.ask("set_role", json!({ "room": room, "user": "jun", "role": "moderator" })).await;
    let second = say(&mut jun, &room, "second").await;
    viewer.follow_through(second).await;
    let as_moderator = json!({ "name": "Star light", "nickname": true, "role": "moderator" });
    let shown: Vec<Value> =
        viewer.events.iter().map(|it| json!([it["kind"], it["sender"], it["now"]])).collect();
    let expected = [
        json!(["message", { "name": "Jun Park" }, null]),
        json!(["named", null, { "name": "Star light", "nickname": true }]),
        json!(["role", null, null]),
        json!(["message", as_moderator, null]),
    ];
    assert_eq!(shown, expected);
    assert_eq!(sender_of(&host.ask("history", here.clone()).await, first), &as_moderator);
    assert_eq!(jun.ask("room", here.clone()).await["my"]["nickname"], "Star light");
    let members = host.ask("members", json!({ "room": room, "search": "jun" })).await;
    assert_eq!(members["members"][0]["nickname"], "Star light");

    let mut sora = member(&node, "sora", &room).await;
    let group = sora.create_room("group", &[]).await;
    for (operation, fields, refusal) in [
        ("set_nickname", nickname("STARLIGHT!"), "already_exists"),
        ("set_nickname", nickname("Best casino"), "content_refused"),
        ("set_nickname", nickname(&"a".repeat(33)), "bad_request"),
        ("set_nickname", json!({ "room": group, "nickname": "Moon" }), "conflict"),
        ("reset_nickname", of_jun.clone(), "forbidden"),
    ] {
        assert_eq!(sora.refused(operation, fields.clone()).await, refusal, "{fields}");
    }
    let in_group = say(&mut sora, &group, "plain").await;
    assert!(sender_of(&sora.ask("history", json!({ "room": group })).await, in_group).is_null());

    host.ask("reset_nickname", of_jun).await;
    let page = host.ask("history", here).await;
    assert_eq!(sender_of(&page, second), &json!({ "name": "Jun Park", "role": "moderator" }));
    sora.ask("set_nickname", nickname("STARLIGHT!")).await;
    sora.ask("set_nickname", nickname("")).await;
    jun.ask("set_nickname", nickname("Star light")).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_nickname_that_has_ended_is_on_no_page_and_in_no_cache() {
    let node = TestNode::start().await;
    let gateway = node.gateway(|_| {}).await;
    let mut host = node.newcomer("host").await;
    let room = stage(&mut host).await;
    let (here, cached) = (json!({ "room": room }), json!({ "room": room, "cached": true }));
    let mut reader = member(&gateway, "reader", &room).await;
    let mut stranger = gateway.newcomer("stranger").await;

    for (user, operation, fields) in [
        ("ara", "reset_nickname", json!({ "room": room, "user": "ara" })),
        ("jun", "leave", here.clone()),
        ("sora", "delete_account", json!({ "password": PASSWORD })),
    ] {
        let nickname = format!("Rude {user}");
        let mut writer = member(&node, user, &room).await;
        writer.ask("set_nickname", json!({ "room": room, "nickname": nickname })).await;
        let said = say(&mut writer, &room, user).await;
        ask_until("the cache has the nickname", LIMIT, async || {
            let page = reader.ask("history", cached.clone()).await;
            page["cached"] == true && page.to_string().contains(&nickname)
        })
        .await;
        assert!(stranger.ask("watch", here.clone()).await.to_string().contains(&nickname));

        let by = if operation == "reset_nickname" { &host.token } else { &writer.token };
        over_http(&node, by, operation, &fields).await.unwrap();
        while reader.push("event").await["seq"].as_u64() <= Some(said) {}
        for page in [
            reader.ask("history", cached.clone()).await,
            host.ask("history", here.clone()).await,
            stranger.ask("watch", here.clone()).await,
        ] {
            assert!(!page.to_string().contains(&nickname), "{operation}: {page}");
        }
    }
}
