//! A server that demands a second factor.

use madang_protocol::staff::community::SecondFactorPolicy;
use madang_test_support::ask_until;
use serde_json::json;

use super::{Authenticator, get, post, reply};
use crate::node::{LIMIT, PASSWORD, TestNode};

const HELD: &str = "second_factor_required";

#[tokio::test(flavor = "multi_thread")]
async fn an_account_without_the_demanded_factor_can_only_set_one_up_and_is_then_free_on_all_nodes() {
    if !Authenticator::is_installed() {
        return;
    }
    let nodes =
        TestNode::start_three(|config| config.auth.second_factor = SecondFactorPolicy::Everybody).await;
    let account = json!({ "user": "minji", "password": PASSWORD });
    let first = reply(&nodes[0], "sign_up", account.clone()).await["sign_up"]["token"].take();
    let token = reply(&nodes[1], "login", account).await["login"]["token"].take();
    let (first, token) = (first.as_str().unwrap(), token.as_str().unwrap());
    for node in &nodes {
        assert_eq!(reply(node, "connect", json!({ "token": token })).await["error"]["name"], HELD);
        for path in ["/v1/rooms", "/v1/me/sessions", "/v1/me/export", "/v1/stream"] {
            assert_eq!(get(node, token, path).await.unwrap_err(), HELD, "{path}");
        }
        let send = json!({ "cid": "c", "text": "hi" });
        let path = "/v1/rooms/01KB0000000000000000000000/messages";
        assert_eq!(post(node, token, path, send).await.unwrap_err(), HELD);
        assert_eq!(get(node, token, "/v1/me").await.unwrap()["user"], "minji");
        assert_eq!(get(node, token, "/v1/me/second-factor").await.unwrap()["required"], true);
    }

    let app = Authenticator::set_up(&nodes[2], token).await;
    for node in &nodes {
        get(node, token, "/v1/rooms").await.unwrap();
        assert_eq!(get(node, first, "/v1/rooms").await.unwrap_err(), "unauthenticated");
    }
    let end = json!({ "password": PASSWORD, "code": app.code(1) });
    post(&nodes[0], token, "/v1/me/second-factor/end", end).await.unwrap();
    assert_eq!(get(&nodes[0], token, "/v1/rooms").await.unwrap_err(), HELD);
    post(&nodes[0], token, "/v1/logout", json!({})).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_demand_reaches_open_connections_and_new_staff_but_no_bots() {
    if !Authenticator::is_installed() {
        return;
    }
    let node = TestNode::start_with(|config| config.safety.admins = vec!["root".to_owned()]).await;
    let (mut root, mut jun, mut ara) =
        (node.newcomer("root").await, node.newcomer("jun").await, node.newcomer("ara").await);
    ara.ask("create_bot", json!({ "bot": "helper" })).await;
    let bot =
        ara.ask("create_bot_token", json!({ "bot": "helper", "scopes": ["read"] })).await["token"].take();

    Authenticator::set_up(&node, &root.token).await;
    root.ask("set_community", json!({ "second_factor": "staff" })).await;
    assert_eq!(jun.ask("second_factor", json!({})).await["required"], false);
    jun.ask("rooms", json!({})).await;
    root.ask("appoint", json!({ "user": "jun", "role": "moderator" })).await;
    assert_eq!(jun.refused("accounts", json!({})).await, HELD);

    ara.ask("rooms", json!({})).await;
    root.ask("set_community", json!({ "second_factor": "everybody" })).await;
    assert_eq!(ara.refused("rooms", json!({})).await, HELD);
    get(&node, bot.as_str().unwrap(), "/v1/rooms").await.unwrap();
    root.ask("set_community", json!({ "second_factor": "optional" })).await;
    ara.ask("rooms", json!({})).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_demanded_of_a_user_of_single_sign_on() {
    let folder = std::sync::Arc::new(tempfile::TempDir::new().unwrap());
    let issuer = crate::server_keys::with_issuer(&folder);
    let node = TestNode::start_in(folder, |config| {
        issuer(config);
        config.auth.second_factor = SecondFactorPolicy::Everybody;
    })
    .await;
    let mut hana = crate::server_keys::device(&node, "hana").await;
    hana.ask("rooms", json!({})).await;
    let state = hana.ask("second_factor", json!({})).await;
    assert_eq!((&state["required"], &state["available"]), (&json!(false), &json!(false)));
    assert_eq!(hana.refused("begin_second_factor", json!({ "password": PASSWORD })).await, "bad_request");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_demand_holds_at_a_gateway_from_its_response_on() {
    let node = TestNode::start_with(crate::server_keys::with_root).await;
    let gateway = node.gateway(crate::server_keys::with_root).await;
    let (mut root, mut jun) = (gateway.newcomer("root").await, gateway.newcomer("jun").await);
    let room = jun.create_room("group", &[]).await;
    let page = json!({ "room": room, "cached": true });
    ask_until("the page is cached", LIMIT, async || jun.ask("history", page.clone()).await["cached"] == true)
        .await;

    Authenticator::set_up(&gateway, &root.token).await;
    root.ask("set_community", json!({ "second_factor": "everybody", "team_name": "Yard" })).await;
    let policy = reply(&gateway, "sign_up_policy", json!({})).await;
    assert_eq!(policy["sign_up_policy"]["team_name"], "Yard");
    assert_eq!(jun.refused("history", page).await, HELD);
    assert_eq!(jun.refused("rooms", json!({})).await, HELD);
    assert_eq!(jun.refused("leave", json!({ "room": room })).await, HELD);
    assert_eq!(reply(&gateway, "connect", json!({ "token": jun.token })).await["error"]["name"], HELD);
    let (path, send) = (format!("/v1/rooms/{room}/messages"), json!({ "cid": "c", "text": "hi" }));
    assert_eq!(get(&gateway, &jun.token, &path).await.unwrap_err(), HELD);
    assert_eq!(post(&gateway, &jun.token, &path, send).await.unwrap_err(), HELD);
    assert_eq!(get(&gateway, &jun.token, "/v1/me").await.unwrap()["user"], "jun");
}
