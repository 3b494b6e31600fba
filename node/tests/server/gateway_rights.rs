//! What is refused at a node is refused at a gateway, which has other nodes run the operations.

use jsonwebtoken::Algorithm;
use madang_model::row::BotScope;
use madang_node::config::Config;
use madang_test_support::issuer::{Issuer, claims_with, now_s};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::checked_http::Http;
use crate::client::Client;
use crate::files::json_of;
use crate::http::metric;
use crate::node::TestNode;
use crate::server_keys::{connected, device, issue, refuses, with_issuer};

/// A node and its gateway with the same settings, which accept the tokens of a product.
async fn node_and_gateway(folder: &TempDir, change: impl Fn(&mut Config)) -> (TestNode, TestNode) {
    let issuer = with_issuer(folder);
    let settings = |config: &mut Config| {
        issuer(config);
        change(config);
    };
    let node = TestNode::start_with(settings).await;
    let gateway = node.gateway(settings).await;
    (node, gateway)
}

async fn get(gateway: &TestNode, token: &str, path: &str, headers: &[(&'static str, &str)]) -> Value {
    let mut request = Http::new().get(gateway.url(path)).bearer_auth(token);
    for (name, value) in headers {
        request = request.header(*name, *value);
    }
    json_of(request.send().await.unwrap()).await
}

async fn has_forwarded(gateway: &TestNode) -> bool {
    metric(gateway, "madang_forwarded_operations_total").await > 0.0
}

#[tokio::test(flavor = "multi_thread")]
async fn an_issuers_token_keeps_its_user_and_its_end() {
    let (folder, issuer) = (TempDir::new().unwrap(), Issuer::new(Algorithm::HS256));
    let (_node, gateway) = node_and_gateway(&folder, |_| {}).await;
    let (token, mut hana) = (issuer.token("hana"), Client::open(&gateway).await);
    let welcome = hana.connect(&token).await;
    assert!(welcome["token_ms"].is_u64(), "{welcome}");
    assert_eq!(hana.ask("me", json!({})).await["user"], welcome["user"]);
    assert_eq!(get(&gateway, &token, "/v1/me", &[]).await["user"], welcome["user"]);

    let expired =
        issuer.sign(&claims_with("hana", json!({ "iat": now_s() - 7_200, "exp": now_s() - 3_600 })));
    for wrong in [expired, Issuer::with_secret(&[7; 32]).token("hana")] {
        let mut client = Client::open(&gateway).await;
        assert_eq!(client.refused("connect", json!({ "token": wrong })).await, "unauthenticated");
        assert_eq!(get(&gateway, &wrong, "/v1/me", &[]).await["title"], "unauthenticated");
    }
    assert!(has_forwarded(&gateway).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_server_key_keeps_its_scopes_its_user_and_its_end() {
    let folder = TempDir::new().unwrap();
    let (node, gateway) = node_and_gateway(&folder, |_| {}).await;
    let (mut root, jun) = (gateway.newcomer("root").await, gateway.newcomer("jun").await);
    let key = issue(&node, "shop", &[BotScope::Rooms, BotScope::Read]).await.token;
    let mut shop = connected(&gateway, &key).await;
    let hana = json!({ "subject": "hana", "user": "hana" });
    assert_eq!(shop.refused("server_user", hana.clone()).await, "forbidden");
    let desk = issue(&node, "desk", &[BotScope::Users]).await.token;
    connected(&gateway, &desk).await.ask("server_user", hana).await;
    shop.ask("server_room", json!({ "title": "Order", "members": ["hana"] })).await;

    let as_hana = ("madang-user", "hana");
    assert_eq!(get(&gateway, &key, "/v1/rooms", &[as_hana]).await["rooms"][0]["title"], "Order");
    let page = gateway.url("");
    for (token, headers, cause) in [
        (&key, vec![], "only as a user"),
        (&key, vec![as_hana, ("origin", page.as_str())], "`Origin`"),
        (&jun.token, vec![("madang-user", "root")], "only for server keys"),
    ] {
        let refusal = get(&gateway, token, "/v1/rooms", &headers).await;
        assert!(refusal["detail"].as_str().is_some_and(|detail| detail.contains(cause)), "{refusal}");
    }

    let keys = root.ask("server_keys", json!({})).await;
    let id = &keys["keys"].as_array().unwrap().iter().find(|key| key["name"] == "shop").unwrap()["id"];
    root.ask("revoke_server_key", json!({ "id": id })).await;
    assert_eq!(shop.closed().await, 3502);
    assert_eq!(get(&gateway, &key, "/v1/rooms", &[as_hana]).await["title"], "unauthenticated");
    assert!(has_forwarded(&gateway).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_closed_server_stays_closed() {
    let folder = TempDir::new().unwrap();
    let (node, gateway) = node_and_gateway(&folder, |config| config.product.closed = true).await;
    let key = issue(&node, "shop", &[BotScope::Users, BotScope::Rooms]).await.token;
    let mut shop = connected(&gateway, &key).await;
    for name in ["buyer", "seller"] {
        shop.ask("server_user", json!({ "subject": name, "user": name })).await;
    }
    let mut buyer = device(&gateway, "buyer").await;
    assert_eq!(buyer.refused("profile", json!({ "user": "seller" })).await, "not_found");
    assert_eq!(get(&gateway, &buyer.token, "/v1/users/seller", &[]).await["title"], "not_found");
    let mine = json!({ "kind": "group", "title": "Mine" });
    refuses(&mut buyer, ("create_room", mine), "forbidden", "create_rooms").await;

    shop.ask("server_room", json!({ "title": "Order", "members": ["buyer", "seller"] })).await;
    assert_eq!(get(&gateway, &buyer.token, "/v1/users/seller", &[]).await["user"], "seller");
    assert!(has_forwarded(&gateway).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_content_filter_and_the_rate_limits_hold() {
    let folder = TempDir::new().unwrap();
    let (_node, gateway) = node_and_gateway(&folder, |config| {
        config.safety.words = vec!["casino".to_owned()];
        config.limits.searches_per_minute = 1;
    })
    .await;
    let mut jun = gateway.newcomer("jun").await;
    let room = jun.create_room("group", &[]).await;
    let seq = jun.send(&room, "first", "hello").await["seq"].take();
    assert_eq!(
        jun.refused("edit", json!({ "room": room, "seq": seq, "text": "casino" })).await,
        "content_refused"
    );
    let send = Http::new().post(gateway.url(&format!("/v1/rooms/{room}/messages"))).bearer_auth(&jun.token);
    let response = send.json(&json!({ "cid": "second", "text": "casino" })).send().await.unwrap();
    assert_eq!(json_of(response).await["title"], "content_refused");

    // The gateway counts the first two, and the node the others.
    jun.ask("find_users", json!({ "prefix": "ju" })).await;
    assert_eq!(jun.refused("find_users", json!({ "prefix": "ju" })).await, "rate_limited");
    get(&gateway, &jun.token, "/v1/users?prefix=ju", &[]).await;
    assert_eq!(get(&gateway, &jun.token, "/v1/users?prefix=ju", &[]).await["title"], "rate_limited");
    assert!(has_forwarded(&gateway).await);
}
