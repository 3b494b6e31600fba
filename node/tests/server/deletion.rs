//! Deletion of accounts: what goes at once, what follows, and what stays.

use madang_test_support::ask_until;
use serde_json::{Value, json};

use crate::client::Client;
use crate::node::{LIMIT, PASSWORD, TestNode};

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
