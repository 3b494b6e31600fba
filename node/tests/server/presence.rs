//! Presence and typing notices.

use std::time::{SystemTime, UNIX_EPOCH};

use madang_test_support::ask_until;
use serde_json::{Value, json};

use crate::checked_http::Http;
use crate::client::Client;
use crate::node::{LIMIT, PASSWORD, TestNode};

/// A node with grace and notice times short enough for a test.
async fn quick_node() -> TestNode {
    TestNode::start_with(|config| {
        config.presence.grace_ms = 300;
        config.presence.notice_after_ms = 10;
    })
    .await
}

/// A room that minji created and jun joined.
async fn yard(minji: &mut Client, jun: &mut Client) -> String {
    let room = minji.create_room("group", &["jun"]).await;
    jun.ask("join", json!({ "room": room })).await;
    // Notices are not repeated for who listens later, and an answer waits only a second for that.
    minji.push("room_added").await;
    room
}

/// Waits for a push that shows a user in this state, and returns it.
async fn hears_of(client: &mut Client, user: &str, state: &str) -> Value {
    loop {
        let presence = client.push("presence").await;
        if presence["user"] == user && presence["state"] == state {
            return presence;
        }
    }
}

async fn state_of(client: &mut Client, user: &str) -> Value {
    client.ask("presence", json!({ "users": [user] })).await["users"][0].take()
}

#[tokio::test(flavor = "multi_thread")]
async fn members_hear_who_comes_looks_away_and_goes() {
    let node = quick_node().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = yard(&mut minji, &mut jun).await;
    let mut phone = node.again("jun").await;
    jun.ask("set_presence", json!({ "state": "idle" })).await;
    phone.ask("set_presence", json!({ "state": "idle" })).await;
    let idle = hears_of(&mut minji, "jun", "idle").await;
    assert!(idle["last_active_ms"].is_u64(), "{idle}");
    phone.ask("set_presence", json!({ "state": "online" })).await;
    hears_of(&mut minji, "jun", "online").await;
    drop(phone);
    hears_of(&mut minji, "jun", "idle").await;
    drop(jun);
    let gone = hears_of(&mut minji, "jun", "offline").await;
    // The push does not wait until the time is stored.
    ask_until("the time that was pushed is stored", LIMIT, async || {
        state_of(&mut minji, "jun").await["last_active_ms"] == gone["last_active_ms"]
    })
    .await;
    let members = minji.ask("members", json!({ "room": room })).await;
    let member = |user: &str| {
        members["members"].as_array().unwrap().iter().find(|m| m["user"] == user).unwrap().clone()
    };
    assert_eq!((&member("jun")["online"], &member("jun")["presence"]), (&json!(false), &json!("offline")));
    assert_eq!((&member("minji")["online"], &member("minji")["presence"]), (&json!(true), &json!("online")));
    let mut jun = node.again("jun").await;
    hears_of(&mut minji, "jun", "online").await;
    assert_eq!(state_of(&mut jun, "nobody").await, json!({ "user": "nobody", "state": "offline" }));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_status_is_kept_and_the_invisible_look_offline_to_all_but_themselves() {
    let node = quick_node().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    yard(&mut minji, &mut jun).await;
    let mut phone = node.again("jun").await;
    let far = 4_000_000_000_000_u64;
    let status = json!({ "text": "점심", "emoji": "🍜", "expires_ms": far });
    let mine = jun.ask("set_presence", json!({ "status": status })).await;
    assert_eq!(mine, json!({ "invisible": false, "status": status }));
    assert_eq!(phone.push("my_presence").await, mine);
    // The push that jun has come may be first.
    while hears_of(&mut minji, "jun", "online").await["status"] != status {}
    let mine = jun.ask("set_presence", json!({ "state": "invisible" })).await;
    assert_eq!(mine["invisible"], true);
    let left_ms = hears_of(&mut minji, "jun", "offline").await["last_active_ms"].take();
    assert!(left_ms.is_u64(), "like a user who has left");
    let gone = json!({ "user": "jun", "state": "offline", "status": status, "last_active_ms": left_ms });
    ask_until("the time that was pushed is stored", LIMIT, async || {
        state_of(&mut minji, "jun").await == gone
    })
    .await;
    // A device that wakes up reports that it is in use, without knowing what the user has chosen meanwhile.
    let mut laptop = node.again("jun").await;
    for state in ["idle", "online"] {
        assert_eq!(laptop.ask("set_presence", json!({ "state": state })).await["invisible"], true, "{state}");
    }
    assert_eq!(state_of(&mut minji, "jun").await["state"], "offline");
    laptop.ask("set_presence", json!({ "state": "visible" })).await;
    hears_of(&mut minji, "jun", "online").await;
    jun.ask("set_presence", json!({ "status": { "text": "soon over", "for_ms": 1 } })).await;
    ask_until("nobody sees what does not hold", LIMIT, async || {
        state_of(&mut minji, "jun").await.get("status").is_none()
    })
    .await;
    assert_eq!(jun.ask("set_presence", json!({ "status": {} })).await, json!({ "invisible": false }));
}

#[tokio::test(flavor = "multi_thread")]
async fn typing_is_heard_in_the_room_on_all_devices_but_the_one_that_types() {
    let node = quick_node().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = yard(&mut minji, &mut jun).await;
    let mut phone = node.again("jun").await;
    jun.ask("typing", json!({ "room": room, "on": true })).await;
    let on = json!({ "room": room, "user": "jun", "on": true });
    assert_eq!(minji.push("typing").await, on);
    assert_eq!(phone.push("typing").await, on);
    jun.ask("typing", json!({ "room": room, "on": false })).await;
    assert_eq!(minji.push("typing").await, json!({ "room": room, "user": "jun", "on": false }));
    jun.send(&room, "c1", "done").await;
    assert!(jun.pushes().iter().all(|push| push.get("typing").is_none()));
    let refused =
        async |client: &mut Client| client.refused("typing", json!({ "room": room, "on": true })).await;
    assert_eq!(refused(&mut node.newcomer("haneul").await).await, "not_found");
    ask_until("it is too fast", LIMIT, async || {
        let id = jun.begin("typing", json!({ "room": room, "on": true })).await;
        jun.reply(id).await["error"]["name"] == "rate_limited"
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn rooms_above_the_limit_are_not_told_who_types() {
    let node = TestNode::start_with(|config| config.typing.room_members_max = 1).await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = yard(&mut minji, &mut jun).await;
    assert_eq!(jun.refused("typing", json!({ "room": room, "on": true })).await, "switched_off");
}

#[tokio::test(flavor = "multi_thread")]
async fn switched_off_everybody_looks_offline_and_nothing_is_pushed() {
    let node = TestNode::start_with(|config| config.presence.enabled = false).await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = yard(&mut minji, &mut jun).await;
    assert_eq!(state_of(&mut minji, "jun").await["state"], "offline");
    assert_eq!(jun.refused("set_presence", json!({ "state": "idle" })).await, "switched_off");
    jun.ask("typing", json!({ "room": room, "on": true })).await;
    minji.push("typing").await;
    assert!(minji.pushes().iter().all(|push| push.get("presence").is_none()));
}

#[tokio::test(flavor = "multi_thread")]
async fn all_of_it_can_be_done_over_http() {
    let node = quick_node().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = yard(&mut minji, &mut jun).await;
    let http = Http::new();
    let ask = async |method: &str, path: &str, body: Value| {
        let request = http.request(method.parse().unwrap(), node.url(path)).bearer_auth(&jun.token);
        let answer = request.json(&body).send().await.unwrap();
        assert_eq!(answer.status(), 200, "{path}");
        answer.json::<Value>().await.unwrap()
    };
    let mine = ask("PATCH", "/v1/me/presence", json!({ "state": "idle", "status": { "emoji": "🎧" } })).await;
    assert_eq!(mine, json!({ "invisible": false, "status": { "emoji": "🎧" } }));
    hears_of(&mut minji, "jun", "idle").await;
    let seen = ask("POST", "/v1/presence", json!({ "users": ["minji", "jun"] })).await;
    assert_eq!((&seen["users"][0]["state"], &seen["users"][1]["state"]), (&json!("online"), &json!("idle")));
    ask("POST", &format!("/v1/rooms/{room}/typing"), json!({ "on": true })).await;
    assert_eq!(minji.push("typing").await["user"], "jun");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_end_in_seconds_is_refused_a_passed_one_is_over_and_a_length_needs_none() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("open", &[]).await;
    let now_s = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs();
    let cases = [
        (
            "set_presence",
            "/v1/me/presence".to_owned(),
            json!({ "status": { "text": "회의", "expires_ms": now_s } }),
        ),
        ("set_my_room", format!("/v1/rooms/{room}/my"), json!({ "quiet_until_ms": now_s })),
    ];
    for (operation, path, body) in cases {
        let request = Http::new().patch(node.url(&path)).bearer_auth(&minji.token).json(&body);
        let answer = request.send().await.unwrap();
        assert_eq!(answer.status(), reqwest::StatusCode::BAD_REQUEST, "{path}");
        let problem: Value = serde_json::from_slice(&answer.bytes().await.unwrap()).unwrap();
        let mut fields = body;
        if operation == "set_my_room" {
            fields["room"] = json!(room);
        }
        let id = minji.begin(operation, fields).await;
        let refused = minji.reply(id).await["error"].take();
        assert_eq!(refused["name"], "bad_request");
        for text in [&problem["detail"], &refused["message"]] {
            let text = text.as_str().unwrap();
            assert!(text.contains("lies in the past") && text.contains("looks like seconds"), "{text}");
        }
    }
    let status = json!({ "status": { "text": "회의", "for_ms": 3_600_000 } });
    let expires_ms = minji.ask("set_presence", status).await["status"]["expires_ms"].as_u64().unwrap();
    let quiet = minji.ask("set_my_room", json!({ "room": room, "quiet_for_ms": 3_600_000 })).await;
    for end_ms in [expires_ms, quiet["my"]["quiet_until_ms"].as_u64().unwrap()] {
        assert!(end_ms.abs_diff((now_s + 3_600) * 1_000) < 60_000, "{end_ms}");
    }
    let off = minji.ask("set_my_room", json!({ "room": room, "quiet_until_ms": 0 })).await;
    assert_eq!(off["my"]["quiet_until_ms"], 0);

    // A client sends back what it has read, a moment too late.
    let passed_ms = (now_s - 1) * 1_000;
    let over =
        minji.ask("set_my_room", json!({ "room": room, "quiet_until_ms": passed_ms, "pinned": true })).await;
    assert_eq!(over["my"]["pinned"], true);
    assert!(over["my"]["quiet_until_ms"].as_u64().unwrap() <= passed_ms, "{over}");
    let over =
        minji.ask("set_presence", json!({ "status": { "text": "회의", "expires_ms": passed_ms } })).await;
    assert!(over["status"].is_null(), "{over}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_user_who_deletes_the_account_while_online_goes_offline() {
    // The grace period is far longer than the deletion takes.
    let node = TestNode::start_with(|config| config.presence.notice_after_ms = 10).await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    yard(&mut minji, &mut jun).await;
    jun.ask("set_presence", json!({ "status": { "text": "here" } })).await;
    while hears_of(&mut minji, "jun", "online").await["status"].is_null() {}
    jun.ask("delete_account", json!({ "password": PASSWORD })).await;
    let gone = hears_of(&mut minji, "jun", "offline").await;
    assert!(gone["status"].is_null(), "{gone}");
}
