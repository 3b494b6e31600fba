//! The ways in for somebody new: the first admin, one link for account and room, default rooms, and the list of people.

use futures_util::future::join_all;
use madang_node::config::Config;
use madang_test_support::ask_until;
use serde_json::{Value, json};

use crate::checked_http;
use crate::client::Client;
use crate::files::json_of;
use crate::invitations::{invited, sign_up};
use crate::node::{LIMIT, PASSWORD, TestNode};

fn with_admin(config: &mut Config) {
    config.safety.admins = vec!["minji".to_owned()];
    config.limits.sign_ups_per_minute = 0;
}

fn column(answer: &Value, list: &str, field: &str) -> Vec<String> {
    answer[list].as_array().unwrap().iter().map(|row| row[field].as_str().unwrap().to_owned()).collect()
}

/// The joined members, by user name.
async fn members(client: &mut Client, room: &str) -> Vec<String> {
    let mut page = client.ask("members", json!({ "room": room })).await;
    page["members"].as_array_mut().unwrap().retain(|member| member["state"] == "joined");
    column(&page, "members", "user")
}

/// Those who have an event `joined`, by user name.
async fn joined(client: &mut Client, room: &str) -> Vec<String> {
    let mut page = client.ask("history", json!({ "room": room })).await;
    page["events"].as_array_mut().unwrap().retain(|event| event["kind"] == "joined");
    let mut users = column(&page, "events", "user");
    users.sort();
    users
}

pub(crate) async fn until_members(client: &mut Client, room: &str, wanted: &[&str]) {
    ask_until(&format!("the members are {wanted:?}"), LIMIT, async || members(client, room).await == wanted)
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_link_of_an_admin_makes_as_many_accounts_as_it_has_uses_left_and_they_are_in_the_room() {
    let (node, mut admin) = invited().await;
    let room = admin.create_room("group", &[]).await;
    let link = admin.ask("create_link", json!({ "room": room, "uses_max": 2, "sign_up": true })).await;
    let code = &link["code"];
    assert_eq!(link["sign_up"], true);
    let card =
        checked_http::get(node.url(&format!("/v1/links/{}/card", code.as_str().unwrap()))).await.unwrap();
    assert_eq!(
        json_of(card).await,
        json!({ "title": "a room", "host": "minji", "members": 1, "sign_up": true })
    );

    let mut client = Client::open(&node).await;
    assert_eq!(client.refused("sign_up", sign_up("minji", code)).await, "already_exists");
    let secret_alone = json!(code.as_str().unwrap()[26..]);
    assert_eq!(client.refused("sign_up", sign_up("jun", &secret_alone)).await, "link_expired");
    let tries = ["ara", "bom", "cho", "dan"].map(async |user| {
        let mut client = Client::open(&node).await;
        let id = client.begin("sign_up", sign_up(user, code)).await;
        (user, client.reply(id).await["error"]["name"].take())
    });
    let (came, refused): (Vec<_>, Vec<_>) =
        join_all(tries).await.into_iter().partition(|(_, error)| error.is_null());
    assert!(refused.len() == 2 && refused.iter().all(|(_, error)| error == "link_expired"), "{refused:?}");
    let all = [came[0].0, came[1].0, "minji"];
    assert_eq!(members(&mut admin, &room).await, all);
    assert_eq!(column(&admin.ask("accounts", json!({})).await, "accounts", "user"), all);
    assert_eq!(client.refused("link_card", json!({ "code": code })).await, "link_expired");

    let mut first = node.again(came[0].0).await;
    first.ask("join_link", json!({ "code": code })).await;
    admin.ask("kick", json!({ "room": room, "user": came[0].0 })).await;
    assert_eq!(first.refused("join_link", json!({ "code": code })).await, "link_expired");
    let mut audit = admin.ask("audit", json!({})).await;
    // The restart with other settings has entries too.
    audit["entries"].as_array_mut().unwrap().retain(|entry| entry["by"] != "operator");
    assert_eq!(column(&audit, "entries", "deed"), ["kicked", "sign_up_link_made"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_link_signs_up_only_if_an_admin_made_it_for_that_and_still_is_one() {
    let (node, mut admin) = invited().await;
    let room = admin.create_room("group", &[]).await;
    let (in_room, for_sign_up) = (json!({ "room": room }), json!({ "room": room, "sign_up": true }));
    let mut client = Client::open(&node).await;
    client.ask("sign_up", sign_up("jun", &admin.ask("create_link", for_sign_up.clone()).await["code"])).await;
    let mut jun = node.again("jun").await;
    assert_eq!(jun.refused("create_link", for_sign_up.clone()).await, "forbidden");

    let as_member = jun.ask("create_link", in_room.clone()).await;
    admin.ask("appoint", json!({ "user": "jun", "role": "admin" })).await;
    let as_in_older_releases = jun.ask("create_link", in_room.clone()).await;
    let as_admin = jun.ask("create_link", for_sign_up).await;
    let mut opens_only_the_room = async |link: &Value| {
        assert_eq!(client.ask("link_card", json!({ "code": link["code"] })).await["sign_up"], false);
        assert_eq!(
            client.refused("sign_up_policy", json!({ "invitation": link["code"] })).await,
            "sign_up_closed"
        );
        assert_eq!(client.refused("sign_up", sign_up("kay", &link["code"])).await, "sign_up_closed");
    };
    opens_only_the_room(&as_member).await;
    opens_only_the_room(&as_in_older_releases).await;
    assert_eq!(jun.ask("links", in_room.clone()).await["links"][2]["sign_up"], true);
    admin.ask("appoint", json!({ "user": "jun", "role": "moderator" })).await;
    opens_only_the_room(&as_admin).await;
    assert_eq!(jun.ask("links", in_room).await["links"][2]["sign_up"], Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn with_open_sign_up_any_link_leads_in_nobody_is_admin_by_being_first_and_cards_are_limited() {
    let node = TestNode::start_with(|config| {
        (config.limits.logins_per_minute, config.limits.loopback_exempt) = (1, false);
    })
    .await;
    let mut minji = node.newcomer("minji").await;
    assert_eq!(minji.refused("staff", json!({})).await, "forbidden");
    let first = minji.ask("first_admin", json!({})).await;
    assert!(
        first["command"].as_str().unwrap().ends_with(&format!(" user admin minji --node {}", node.peer())),
        "{first}"
    );

    let room = minji.create_room("group", &[]).await;
    let code = minji.ask("create_link", json!({ "room": room })).await["code"].take();
    let mut client = Client::open(&node).await;
    assert_eq!(client.refused("sign_up", sign_up("jun", &json!("0".repeat(52)))).await, "link_expired");
    client.ask("sign_up", sign_up("jun", &code)).await;
    assert_eq!(members(&mut minji, &room).await, ["jun", "minji"]);

    assert_eq!(client.ask("link_card", json!({ "code": code })).await["sign_up"], true);
    assert_eq!(client.refused("link_card", json!({ "code": code })).await, "rate_limited");
    node.again("jun").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn members_hear_the_size_of_a_room_that_somebody_enters_without_a_line() {
    let node = TestNode::start_with(with_admin).await;
    let mut admin = node.newcomer("minji").await;
    let room = admin.create_room("group", &[]).await;
    admin.push("room_added").await;
    admin.ask("set_default_room", json!({ "room": room, "on": true })).await;
    node.newcomer("new").await;
    while admin.push("size").await["members"] != 2 {}
}

#[tokio::test(flavor = "multi_thread")]
async fn everybody_is_brought_into_a_default_room_once_also_after_a_restart() {
    let node = TestNode::start_with(with_admin).await;
    let mut admin = node.newcomer("minji").await;
    let (mut ara, mut gone) = (node.newcomer("ara").await, node.newcomer("gone").await);
    for user in ["banned", "invited", "suspended"] {
        node.newcomer(user).await;
    }
    ara.ask("create_bot", json!({ "bot": "bot" })).await;
    let room = admin.create_room("group", &["gone", "invited"]).await;
    let (in_room, mark) = (json!({ "room": room }), json!({ "room": room, "on": true }));
    gone.ask("join", in_room.clone()).await;
    gone.ask("leave", in_room.clone()).await;
    admin.ask("ban", json!({ "room": room, "user": "banned" })).await;
    admin.ask("suspend", json!({ "user": "suspended" })).await;
    assert_eq!(ara.refused("set_default_room", mark.clone()).await, "forbidden");
    let private = ara.create_room("group", &[]).await;
    assert_eq!(admin.refused("set_default_room", json!({ "room": private, "on": true })).await, "not_found");
    assert_eq!(ara.ask("first_admin", json!({})).await, json!({}));

    admin.ask("set_default_room", mark).await;
    until_members(&mut admin, &room, &["ara", "invited", "minji"]).await;
    let mut new = node.newcomer("new").await;
    assert_eq!(members(&mut new, &room).await, ["ara", "invited", "minji", "new"]);
    assert_eq!(joined(&mut new, &room).await, ["ara", "gone", "invited", "new"]);
    new.ask("leave", in_room.clone()).await;
    admin.ask("kick", json!({ "room": room, "user": "invited" })).await;

    // What is left to do when the node stops is done after its start.
    admin.ask("archive", in_room.clone()).await;
    node.newcomer("waiting").await;
    let listed = json!([{ "room": room, "title": "a room", "by": "minji", "paused": "archived" }]);
    assert_eq!(admin.ask("default_rooms", json!({})).await["rooms"], listed);
    let node = TestNode::start_in(node.stop().await, with_admin).await;
    let mut admin = node.again("minji").await;
    admin.ask("unarchive", in_room.clone()).await;
    until_members(&mut admin, &room, &["ara", "minji", "waiting"]).await;
    admin.ask("restore", json!({ "user": "suspended" })).await;
    until_members(&mut admin, &room, &["ara", "minji", "suspended", "waiting"]).await;

    admin.ask("set_room", json!({ "room": room, "places_max": 4 })).await;
    node.newcomer("late").await;
    assert_eq!(admin.ask("default_rooms", json!({})).await["rooms"][0]["paused"], "full");
    admin.ask("set_room", json!({ "room": room, "places_max": 50 })).await;
    let all = ["ara", "late", "minji", "suspended", "waiting"];
    until_members(&mut admin, &room, &all).await;

    admin.ask("set_default_room", json!({ "room": room, "on": false })).await;
    node.newcomer("after").await;
    assert_eq!(members(&mut admin, &room).await, all);
    let audit = admin.ask("audit", json!({})).await;
    let deeds = audit["entries"].as_array().unwrap().iter().filter_map(|entry| entry["deed"].as_str());
    assert_eq!(
        deeds.filter(|deed| deed.starts_with("default")).collect::<Vec<_>>(),
        ["default_unset", "default_set"]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn with_quiet_default_rooms_only_the_invited_enter_with_an_event() {
    let node = TestNode::start_with(|config| {
        with_admin(config);
        config.auth.quiet_default_rooms = true;
    })
    .await;
    let mut admin = node.newcomer("minji").await;
    for user in ["ara", "invited"] {
        node.newcomer(user).await;
    }
    let room = admin.create_room("group", &["invited"]).await;
    admin.ask("set_default_room", json!({ "room": room, "on": true })).await;
    node.newcomer("new").await;
    until_members(&mut admin, &room, &["ara", "invited", "minji", "new"]).await;
    assert_eq!(joined(&mut admin, &room).await, ["invited"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_list_has_each_person_once_by_name_and_nobody_who_is_hidden_from_the_caller() {
    let settings = |config: &mut Config| {
        with_admin(config);
        config.limits.searches_per_minute = 0;
    };
    let node = TestNode::start_with(settings).await;
    let mut minji = node.newcomer("minji").await;
    for (user, display_name) in [("zed", "Ahn Zed Young"), ("abe", "김 민수"), ("twin", "Ahn Zed Young")] {
        node.newcomer(user).await.ask("set_profile", json!({ "display_name": display_name })).await;
    }
    for (user, operation, fields) in [
        ("hidden", "set_privacy", json!({ "findable": false })),
        ("blocker", "block", json!({ "user": "minji" })),
        ("blocked", "create_bot", json!({ "bot": "bot" })),
        ("suspended", "me", json!({})),
    ] {
        node.newcomer(user).await.ask(operation, fields).await;
    }
    let deletion = checked_http::Http::new().post(node.url("/v1/me/delete"));
    let deletion =
        deletion.bearer_auth(node.newcomer("deleted").await.token).json(&json!({ "password": PASSWORD }));
    assert!(deletion.send().await.unwrap().status().is_success());
    minji.ask("block", json!({ "user": "blocked" })).await;
    minji.ask("suspend", json!({ "user": "suspended" })).await;

    for limit in [1, 2, 50] {
        let (mut listed, mut next) = (Vec::new(), Value::Null);
        loop {
            let mut page = minji.ask("people", json!({ "limit": limit, "next": next })).await;
            listed.extend(column(&page, "users", "user"));
            next = page["next"].take();
            if next.is_null() {
                break;
            }
        }
        assert_eq!(listed, ["twin", "zed", "minji", "abe"], "{limit} at once");
    }

    let node = TestNode::start_in(node.stop().await, |config| config.safety.people_list = false).await;
    assert_eq!(node.again("minji").await.refused("people", json!({})).await, "feature_off");
}
