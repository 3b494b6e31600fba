//! What a login means for the user's other devices.

use madang_test_support::ask_until;
use serde_json::{Value, json};

use crate::checked_http::Http;
use crate::client::Client;
use crate::files::json_of;
use crate::node::{LIMIT, PASSWORD, TestNode};

async fn log_in(node: &TestNode, device: &str) -> Value {
    let login = json!({ "user": "minji", "password": PASSWORD, "device": device });
    Client::open(node).await.ask("login", login).await
}

async fn me(node: &TestNode, login: &Value) -> Value {
    let request = Http::new().get(node.url("/v1/me")).bearer_auth(login["token"].as_str().unwrap());
    json_of(request.send().await.unwrap()).await
}

#[tokio::test(flavor = "multi_thread")]
async fn one_login_too_many_ends_the_session_that_was_unused_longest_and_its_device_learns_why() {
    let nodes = TestNode::start_three(|config| config.limits.sessions_per_user_max = 3).await;
    let mut phone = nodes[0].newcomer("minji").await;
    let mut windows = Vec::new();
    for _ in 0..3 {
        windows.push(log_in(&nodes[1], "window").await);
    }
    let listed = phone.ask("sessions", json!({})).await["sessions"].take();
    assert_eq!(
        (&listed[0]["session"], &listed[1]["session"]),
        (&json!(phone.session), &windows[1]["session"])
    );
    assert!(listed[0]["used_ms"].as_u64() >= listed[0]["seen_ms"].as_u64(), "{listed}");
    assert_eq!(listed[1]["used_ms"], listed[1]["created_ms"]);

    let has_ended = async || me(&nodes[1], &windows[0]).await["status"] == 401;
    ask_until("the node to know of the end", LIMIT, has_ended).await;
    let refusal = me(&nodes[1], &windows[0]).await;
    assert_eq!(
        (&refusal["title"], &refusal["reason"]),
        (&json!("unauthenticated"), &json!("too_many_sessions"))
    );
    let mut window = Client::open(&nodes[1]).await;
    let id = window.begin("connect", json!({ "token": windows[0]["token"] })).await;
    assert_eq!(window.reply(id).await["error"]["reason"], "too_many_sessions");

    phone.ask("revoke", json!({ "session": windows[1]["session"] })).await;
    let refusal = me(&nodes[1], &windows[1]).await;
    assert_eq!((&refusal["title"], refusal.get("reason")), (&json!("unauthenticated"), None));

    // A wiped device learns of that whenever it comes back, and so do all devices of a deleted account.
    let path = format!("/v1/me/sessions/{}?wipe=true", windows[2]["session"].as_str().unwrap());
    let wiped = Http::new().delete(nodes[0].url(&path)).bearer_auth(&phone.token).send().await.unwrap();
    assert!(wiped.status().is_success());
    phone.ask("change_password", json!({ "old_password": PASSWORD, "new_password": "another horse" })).await;
    assert_eq!(me(&nodes[2], &windows[2]).await["reason"], "wiped");
    assert_eq!(me(&nodes[2], &windows[1]).await.get("reason"), None);
    phone.ask("delete_account", json!({ "password": "another horse" })).await;
    assert_eq!(me(&nodes[2], &windows[1]).await["reason"], "wiped");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_login_is_told_to_the_other_devices_and_changes_no_unread_number() {
    let node = TestNode::start().await;
    let mut phone = node.newcomer("minji").await;
    phone.ask("subscribe", json!({ "type": "page" })).await;
    let login = log_in(&node, "Firefox <b>").await;
    let called = phone.push("notification").await;
    assert_eq!((&called["reason"], &called["device"]), (&json!("login"), &json!("Firefox <b>")));
    assert_eq!(
        (&called["text"], &called["badge"]),
        (&json!("New login to your account: Firefox <b>"), &json!(0))
    );
    assert_eq!(phone.push("inbox").await["unread"], 0);

    assert_eq!(phone.ask("inbox", json!({})).await, json!({ "unread": 0, "entries": [] }));
    let with_logins = json!({ "logins": true });
    let inbox = phone.ask("inbox", with_logins.clone()).await;
    let entry = &inbox["entries"][0];
    assert_eq!((&inbox["unread"], &entry["unread"]), (&json!(0), &json!(true)));
    assert_eq!((&entry["session"], &entry["device"]), (&login["session"], &json!("Firefox <b>")));
    phone.ask("read_inbox", json!({ "tags": [entry["tag"]] })).await;
    assert_eq!(phone.ask("inbox", with_logins.clone()).await["entries"][0]["unread"], false);

    let mut firefox = Client::open(&node).await;
    firefox.connect(login["token"].as_str().unwrap()).await;
    assert_eq!(firefox.ask("inbox", with_logins).await["entries"], json!([]));
}
