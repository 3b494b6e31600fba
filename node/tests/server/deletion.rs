//! Deletion of accounts: what goes at once, what follows, and what stays.

use madang_test_support::ask_until;
use serde_json::{Value, json};

use crate::client::Client;
use crate::node::{LIMIT, PASSWORD, TestNode};
use crate::retention::operate;

#[tokio::test(flavor = "multi_thread")]
async fn a_deleted_account_leaves_its_rooms_and_contacts_and_its_messages_stay() {
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let group =
        minji.ask("create_room", json!({ "kind": "group", "title": "yard", "members": ["jun"] })).await;
    let group = &group["room"];
    jun.ask("join", json!({ "room": group })).await;
    let direct = minji.ask("create_room", json!({ "kind": "direct", "with": "jun" })).await;
    let direct = &direct["room"];
    for room in [group, direct] {
        minji.ask("send", json!({ "room": room, "cid": "one", "text": "so long" })).await;
    }
    jun.ask("request_contact", json!({ "user": "minji" })).await;
    minji.ask("accept_contact", json!({ "user": "jun" })).await;

    assert_eq!(minji.refused("delete_account", json!({ "password": "a guess" })).await, "unauthenticated");
    minji.ask("delete_account", json!({ "password": PASSWORD })).await;
    assert_eq!(minji.closed().await, 3502);
    let mut back = Client::open(&node).await;
    let login = json!({ "user": "minji", "password": PASSWORD });
    assert_eq!(back.refused("login", login.clone()).await, "unauthenticated");
    assert_eq!(back.refused("sign_up", login).await, "already_exists", "nobody else gets the name");

    let profile = jun.ask("profile", json!({ "user": "minji" })).await;
    assert_eq!((&profile["display_name"], &profile["deleted"]), (&json!("Deleted user"), &json!(true)));
    assert_eq!(jun.ask("find_users", json!({ "prefix": "minji" })).await["users"], json!([]));
    let mut members = Value::Null;
    ask_until("the group is left", LIMIT, async || {
        members = jun.ask("members", json!({ "room": group })).await;
        members["members"].as_array().unwrap().len() == 1
    })
    .await;
    assert_eq!(members["members"][0]["role"], "owner", "the room has another owner");
    ask_until("the contact has ended", LIMIT, async || {
        jun.ask("contacts", json!({})).await["contacts"] == json!([])
    })
    .await;

    let history = jun.ask("history", json!({ "room": group })).await;
    let said = history["events"].as_array().unwrap().iter().find(|event| event["text"] == "so long").unwrap();
    assert_eq!(said["user"], "minji");
    let answer = json!({ "room": direct, "cid": "two", "text": "are you there?" });
    assert_eq!(jun.refused("send", answer).await, "forbidden", "nobody reads it");
    assert_eq!(jun.refused("invite", json!({ "room": group, "user": "minji" })).await, "not_found");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_user_and_the_operator_delete_an_account_with_its_messages() {
    let node = TestNode::start().await;
    let mut jun = node.newcomer("jun").await;
    let room = jun.create_room("open", &[]).await;
    let (mut minji, mut hana) = (node.newcomer("minji").await, node.newcomer("hana").await);
    for writer in [&mut minji, &mut hana] {
        writer.ask("join", json!({ "room": room })).await;
        writer.send(&room, "one", "my address").await;
    }
    jun.send(&room, "one", "noted").await;
    jun.ask("ban", json!({ "room": room, "user": "hana" })).await;

    assert_eq!(minji.ask("me", json!({})).await["may_erase"], true);
    minji.ask("delete_account", json!({ "password": PASSWORD, "messages": true })).await;
    assert_eq!(minji.closed().await, 3502);
    operate(&node, &["user", "delete", "hana", "--messages", "--yes"]);
    ask_until("only the words of the others are left", LIMIT, async || {
        let history = jun.ask("history", json!({ "room": room })).await.to_string();
        history.contains("noted") && !history.contains("my address")
    })
    .await;
    assert_eq!(jun.ask("bans", json!({ "room": room })).await["bans"][0]["deleted"], true);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_server_that_keeps_messages_says_so_and_deletes_nothing() {
    for (erase_messages, protect_sent) in [(false, false), (true, true)] {
        let node = TestNode::start_with(|config| {
            config.safety.erase_messages = erase_messages;
            config.product.protect_sent = protect_sent;
        })
        .await;
        let mut minji = node.newcomer("minji").await;
        let with_messages = json!({ "password": PASSWORD, "messages": true });
        assert_eq!(minji.refused("delete_account", with_messages).await, "feature_off");
        assert!(minji.ask("me", json!({})).await["may_erase"].is_null());
        minji.ask("delete_account", json!({ "password": PASSWORD })).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_only_admin_appoints_somebody_before_leaving_and_the_operator_need_not() {
    let node = TestNode::start_with(|config| config.safety.admins = vec!["root".to_owned()]).await;
    let (mut root, mut minji) = (node.newcomer("root").await, node.newcomer("minji").await);
    let mut jun = node.newcomer("jun").await;
    let (confirmed, role) =
        (json!({ "password": PASSWORD }), |user: &str, role: &str| json!({ "user": user, "role": role }));
    root.ask("appoint", role("minji", "moderator")).await;
    assert_eq!(root.refused("delete_account", confirmed.clone()).await, "conflict");
    root.ask("appoint", role("minji", "admin")).await;
    root.ask("delete_account", confirmed.clone()).await;

    // The settings still name root, who is deleted.
    assert_eq!(minji.refused("delete_account", confirmed.clone()).await, "conflict");
    for lower in ["moderator", "none"] {
        assert_eq!(minji.refused("appoint", role("minji", lower)).await, "conflict");
    }
    minji.ask("appoint", role("jun", "admin")).await;
    minji.ask("appoint", role("minji", "none")).await;
    assert_eq!(minji.refused("staff", json!({})).await, "forbidden");
    assert_eq!(jun.refused("delete_account", confirmed.clone()).await, "conflict");
    operate(&node, &["user", "admin", "jun", "none"]);
    jun.ask("delete_account", confirmed).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_other_user_of_a_direct_room_is_told_of_a_deleted_account() {
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let direct = minji.ask("create_room", json!({ "kind": "direct", "with": "jun" })).await;
    let room = direct["room"].as_str().unwrap();
    minji.send(room, "one", "so long").await;
    jun.hears(room).await;
    minji.ask("delete_account", json!({ "password": PASSWORD })).await;
    assert_eq!(jun.push("profile_changed").await["user"], "minji");
    assert_eq!(jun.ask("profile", json!({ "user": "minji" })).await["deleted"], true);
}
