//! Buttons on the messages of bots, presses, and the commands that bots name.

use serde_json::{Value, json};

use crate::client::Client;
use crate::node::TestNode;
use crate::server_keys::{connected, product, refuses};
use crate::server_rooms::{events, order};

/// A new bot of `owner`, connected.
async fn bot(node: &TestNode, owner: &mut Client, name: &str) -> Client {
    owner.ask("create_bot", json!({ "bot": name })).await;
    let fields = json!({ "bot": name, "scopes": ["read", "send"], "name": "test" });
    connected(node, owner.ask("create_bot_token", fields).await["token"].as_str().unwrap()).await
}

fn buttons() -> Value {
    json!([{ "id": "yes", "label": "Ship it", "style": "primary" }, { "id": "no", "label": "Wait" }])
}

fn question(room: &str, cid: &str, buttons: &Value) -> Value {
    json!({ "room": room, "cid": cid, "text": "Ship?", "buttons": buttons })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_press_reaches_the_bot_once_with_who_pressed_also_if_two_nodes_take_it() {
    let nodes = TestNode::start_three(|_| {}).await;
    let (mut minji, mut jun) = (nodes[0].newcomer("minji").await, nodes[1].newcomer("jun").await);
    let (mut phone, mut ci) = (nodes[2].again("jun").await, bot(&nodes[2], &mut minji, "ci").await);
    let room = minji.create_room("group", &["jun", "ci"]).await;
    jun.ask("join", json!({ "room": room })).await;
    let seq = ci.ask("send", question(&room, "c1", &buttons())).await["seq"].take();
    assert_eq!(events(&mut jun, &room, "message").await[0]["buttons"], buttons());
    minji.ask("mark_read", json!({ "room": room, "seq": seq })).await;

    let press = |button: &str| json!({ "room": room, "seq": seq, "cid": "p1", "button": button });
    let (one, other) = tokio::join!(jun.ask("press", press("yes")), phone.ask("press", press("yes")));
    assert!(one["seq"] == other["seq"] && one["dup"] != other["dup"], "{one} {other}");
    assert_eq!(jun.refused("press", press("no")).await, "cid_conflict");
    let pressed = loop {
        let event = ci.push("event").await;
        if event["kind"] == "pressed" {
            break event;
        }
    };
    assert_eq!(
        (&pressed["user"], &pressed["target"], &pressed["button"]),
        (&json!("jun"), &seq, &json!("yes"))
    );
    assert_eq!(events(&mut ci, &room, "pressed").await.len(), 1);
    assert_eq!(minji.ask("room", json!({ "room": room })).await["my"]["unread"], 0, "a press is no message");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_press_is_refused_to_strangers_bots_and_who_may_not_speak() {
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let mut ci = bot(&node, &mut minji, "ci").await;
    let room = minji.create_room("open", &["ci"]).await;
    let seq = ci.ask("send", question(&room, "c1", &buttons())).await["seq"].take();
    let press = |button: &str| json!({ "room": room, "seq": seq, "cid": "p1", "button": button });
    assert_eq!(jun.refused("press", press("yes")).await, "forbidden");
    assert_eq!(ci.refused("press", press("yes")).await, "forbidden");
    refuses(&mut minji, ("press", press("maybe")), "bad_request", "button").await;
    jun.ask("join", json!({ "room": room })).await;
    minji.ask("mute", json!({ "room": room, "user": "jun" })).await;
    assert_eq!(jun.refused("press", press("yes")).await, "muted");
    minji.ask("archive", json!({ "room": room })).await;
    assert_eq!(minji.refused("press", press("yes")).await, "archived");
    minji.ask("unarchive", json!({ "room": room })).await;
    ci.ask("delete", json!({ "room": room, "seq": seq })).await;
    assert_eq!(minji.refused("press", press("yes")).await, "gone");
    assert!(events(&mut minji, &room, "pressed").await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn buttons_are_for_bots_and_servers_pass_the_filter_and_are_not_forwarded() {
    let node = TestNode::start_with(|config| config.safety.words = vec!["casino".to_owned()]).await;
    let (mut minji, mut shop) = (node.newcomer("minji").await, product(&node).await);
    let mut ci = bot(&node, &mut minji, "ci").await;
    let room = order(&mut shop, &["minji", "ci"]).await;
    refuses(&mut minji, ("send", question(&room, "c1", &buttons())), "forbidden", "buttons").await;
    let eleven: Value = (0..11).map(|id| json!({ "id": id.to_string(), "label": "x" })).collect();
    for (wrong, name) in [
        (eleven, "bad_request"),
        (json!([{ "id": "a", "label": "x" }, { "id": "a", "label": "y" }]), "bad_request"),
        (json!([{ "id": "a", "label": "" }]), "bad_request"),
        (json!([{ "id": "a", "label": "casino" }]), "content_refused"),
    ] {
        assert_eq!(ci.refused("send", question(&room, "c1", &wrong)).await, name, "{wrong}");
    }
    let seq = shop.ask("server_send", question(&room, "c1", &buttons())).await["seq"].take();
    minji.ask("press", json!({ "room": room, "seq": seq, "cid": "p1", "button": "no" })).await;
    minji.ask("forward", json!({ "room": room, "cid": "f1", "from_room": room, "from_seq": seq })).await;
    let said = events(&mut minji, &room, "message").await;
    assert_eq!(said.iter().map(|event| event.get("buttons").is_some()).collect::<Vec<_>>(), [true, false]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_edit_replaces_or_removes_buttons_and_custom_data() {
    let node = TestNode::start_with(|config| config.safety.words = vec!["casino".to_owned()]).await;
    let mut minji = node.newcomer("minji").await;
    let mut ci = bot(&node, &mut minji, "ci").await;
    let room = minji.create_room("group", &["ci"]).await;
    let seq = ci.ask("send", question(&room, "c1", &buttons())).await["seq"].take();
    let edit = |field: &str, value: Value| json!({ "room": room, "seq": seq, field: value });
    refuses(&mut ci, ("edit", edit("cid", json!("e1"))), "bad_request", "`text`").await;
    let forbidden = json!([{ "id": "a", "label": "casino" }]);
    assert_eq!(ci.refused("edit", edit("buttons", forbidden)).await, "content_refused");
    refuses(&mut minji, ("edit", edit("buttons", buttons())), "forbidden", "only bots").await;

    ci.ask("edit", edit("custom", json!({ "state": "shipped" }))).await;
    let said = events(&mut minji, &room, "message").await.remove(0);
    assert_eq!((&said["text"], &said["buttons"]), (&json!("Ship?"), &buttons()));
    ci.ask("edit", edit("buttons", json!([]))).await;
    ci.ask("edit", edit("text", json!("Shipped"))).await;
    let newest = events(&mut minji, &room, "edited").await.pop().unwrap();
    let told = json!([newest["text"], newest["buttons"], newest["custom"]]);
    assert_eq!(told, json!(["Shipped", [], { "state": "shipped" }]), "it has what the older edits have lost");
    let press = json!({ "room": room, "seq": seq, "cid": "p1", "button": "yes" });
    refuses(&mut minji, ("press", press), "bad_request", "no longer").await;
    assert!(events(&mut minji, &room, "pressed").await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_button_that_works_once_goes_with_its_first_press() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let mut ci = bot(&node, &mut minji, "ci").await;
    let room = minji.create_room("group", &["ci"]).await;
    let both =
        json!([{ "id": "refund", "label": "Refund", "once": true }, { "id": "help", "label": "Help" }]);
    let seq = ci.ask("send", question(&room, "c1", &both)).await["seq"].take();
    assert_eq!(events(&mut minji, &room, "message").await[0]["buttons"], both);
    let press = |cid: &str| json!({ "room": room, "seq": seq, "cid": cid, "button": "refund" });
    minji.ask("press", press("p1")).await;
    assert_eq!(minji.ask("press", press("p1")).await["dup"], true);
    refuses(&mut minji, ("press", press("p2")), "bad_request", "no longer").await;
    let pressed = events(&mut ci, &room, "pressed").await;
    assert_eq!((pressed.len(), &pressed[0]["once"]), (1, &json!(true)));
    assert_eq!(events(&mut minji, &room, "message").await[0]["buttons"], json!([both[1]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_room_has_the_commands_of_the_bots_that_are_in_it() {
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let (mut ci, mut elsewhere) =
        (bot(&node, &mut minji, "ci").await, bot(&node, &mut minji, "elsewhere").await);
    let room = minji.create_room("group", &["ci"]).await;
    let named = |name: &str| json!({ "commands": [{ "name": name, "description": "Builds a branch" }] });
    ci.ask("set_commands", named("old")).await;
    assert_eq!(ci.ask("set_commands", named("빌드")).await, named("빌드"));
    elsewhere.ask("set_commands", named("other")).await;
    assert_eq!(ci.refused("set_commands", named("/build")).await, "bad_request");
    assert_eq!(minji.refused("set_commands", named("mine")).await, "forbidden");

    let here = json!({ "room": room });
    let listed = json!({ "commands": [{ "bot": "ci", "name": "빌드", "description": "Builds a branch" }] });
    assert_eq!(minji.ask("commands", here.clone()).await, listed);
    assert_eq!(jun.refused("commands", here.clone()).await, "not_found");
    minji.ask("kick", json!({ "room": room, "user": "ci" })).await;
    assert_eq!(minji.ask("commands", here).await, json!({ "commands": [] }));
}
