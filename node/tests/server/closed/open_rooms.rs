//! The open rooms of a product: who finds them, what their members see of each other, and who governs them.

use super::*;
use crate::crowds::over_http;

/// A key that makes, lists and moderates rooms.
async fn governing_key(node: &TestNode) -> String {
    issue(node, "studio", &[BotScope::Rooms, BotScope::Read, BotScope::Moderate]).await.token
}

async fn finder(node: &TestNode, shop: &mut Client, name: &str) -> Client {
    let user =
        json!({ "subject": name, "user": name, "name": format!("Real {name}"), "may": ["find_rooms"] });
    shop.ask("server_user", user).await;
    device(node, name).await
}

#[tokio::test(flavor = "multi_thread")]
async fn find_rooms_opens_the_open_rooms_of_a_key_whose_members_stay_strangers() {
    let (node, mut shop) = closed(|config| config.product.users_may = vec![Permission::CreateRooms]).await;
    let key = governing_key(&node).await;
    let wanted = json!({ "key": "show-7", "open": true, "title": "Evening show", "custom": { "stream": 7 } });
    let made = shop.ask("server_room", wanted.clone()).await;
    let room = made["room"].as_str().unwrap();
    assert_eq!((&made["kind"], &made["places_max"]), (&json!("open"), &json!(100_000)));
    assert_eq!(shop.ask("server_room", wanted).await["room"], room);
    let found = over_http(&node, &key, "server_rooms", &json!({ "field": "stream", "value": "7" })).await;
    assert_eq!(found.unwrap()["rooms"][0]["room"], room);
    over_http(&node, &key, "set_room", &json!({ "room": room, "features": { "preview": true } }))
        .await
        .unwrap();

    let here = json!({ "room": room });
    let mut outsider = customer(&node, &mut shop, "outsider").await;
    let (mut eve, mut jun) = (finder(&node, &mut shop, "eve").await, finder(&node, &mut shop, "jun").await);
    assert_eq!(eve.ask("open_rooms", json!({ "search": "show" })).await["rooms"][0]["room"], room);
    for operation in ["room", "history", "watch", "join"] {
        let refusal = outsider.refused(operation, here.clone()).await;
        assert!(["forbidden", "not_found"].contains(&refusal.as_str()), "{operation}: {refusal}");
        eve.ask(operation, here.clone()).await;
    }
    refuses(&mut eve, ("people", json!({})), "forbidden", "find_people").await;

    assert_eq!(jun.ask("me", json!({})).await["display_name"], "Real jun");
    jun.ask("join", here.clone()).await;
    jun.ask("set_nickname", json!({ "room": room, "nickname": "Owl" })).await;
    let seq = jun.send(room, "c1", "hello").await["seq"].take();
    let own = eve.create_room("group", &[]).await;
    for (operation, fields) in [
        ("profile", json!({ "user": "jun" })),
        ("create_room", json!({ "kind": "direct", "with": "jun" })),
        ("invite", json!({ "room": own, "user": "jun" })),
    ] {
        assert_eq!(eve.refused(operation, fields).await, "not_found", "{operation}");
    }
    for operation in ["members", "history"] {
        let seen = eve.ask(operation, here.clone()).await.to_string();
        assert!(seen.contains("Owl") && !seen.contains("Real jun"), "{operation}: {seen}");
    }

    let members = eve.ask("members", here.clone()).await["members"].take();
    assert_eq!((&members[1]["user"], &members[1]["presence"]), (&json!("jun"), &json!("offline")));

    shop.ask("server_add_member", json!({ "room": room, "user": "eve", "role": "moderator" })).await;
    eve.ask("report", json!({ "room": room, "seq": seq, "reason": "spam" })).await;
    eve.ask("report", json!({ "user": "jun", "reason": "spam" })).await;
    eve.ask("block", json!({ "user": "jun" })).await;
    eve.ask("ban", json!({ "room": room, "user": "jun" })).await;
    assert_eq!(eve.refused("block", json!({ "user": "outsider" })).await, "not_found");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_key_takes_an_open_room_from_its_owner_but_no_group() {
    let (node, mut shop) = closed(|config| config.product.users_may = vec![Permission::CreateRooms]).await;
    let key = governing_key(&node).await;
    let mut host = finder(&node, &mut shop, "host").await;
    let is_listed = async |room: &str| {
        over_http(&node, &key, "server_rooms", &json!({})).await.unwrap().to_string().contains(room)
    };
    for (operation, role) in [
        ("mute", json!("admin")),
        ("reset_nickname", json!("admin")),
        ("kick", json!(null)),
        ("ban", json!(null)),
    ] {
        let room = host.create_room("open", &[]).await;
        assert!(!is_listed(&room).await);
        over_http(&node, &key, operation, &json!({ "room": room, "user": "host" })).await.unwrap();
        assert!(is_listed(&room).await, "{operation}");
        let members = over_http(&node, &key, "members", &json!({ "room": room })).await.unwrap();
        assert_eq!(members["members"][0]["role"], role, "{operation}");
    }
    let group = host.create_room("group", &[]).await;
    let kicked = over_http(&node, &key, "kick", &json!({ "room": group, "user": "host" })).await;
    assert_eq!(kicked.unwrap_err(), "forbidden");
}
