//! Server keys: how they are made and ended, what each scope admits to, and the users that they make.

use std::sync::Arc;

use futures_util::future::join_all;
use jsonwebtoken::Algorithm;
use madang_cluster::Operator;
use madang_link::LinkClientOptions;
use madang_model::row::BotScope;
use madang_node::config::{Config, Jwt};
use madang_service::service::IssuedServerKey;
use madang_service::service::operators::client;
use madang_test_support::issuer::{AUDIENCE, ISSUER, Issuer, SECRET};
use reqwest::StatusCode;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::checked_http::Http;
use crate::client::Client;
use crate::files::json_of;
use crate::node::{PASSWORD, TestNode};

const SCOPES: [BotScope; 3] = [BotScope::Users, BotScope::Rooms, BotScope::Send];

pub(crate) fn operator(node: &TestNode) -> Operator {
    Operator::new(node.peer(), LinkClientOptions::default())
}

/// Makes a key, as `madang key create` does.
pub(crate) async fn issue(node: &TestNode, name: &str, scopes: &[BotScope]) -> IssuedServerKey {
    client::create_key(&operator(node), name.to_owned(), scopes.iter().copied().collect())
        .await
        .unwrap()
        .unwrap()
}

/// A connection with a token or a key.
pub(crate) async fn connected(node: &TestNode, token: &str) -> Client {
    let mut client = Client::open(node).await;
    client.connect(token).await;
    client
}

/// A product's server, connected with the key `shop`, which manages users and rooms, and sends.
pub(crate) async fn product(node: &TestNode) -> Client {
    connected(node, &issue(node, "shop", &SCOPES).await.token).await
}

/// Makes `root` an admin.
pub(crate) fn with_root(config: &mut Config) {
    config.safety.admins = vec!["root".to_owned()];
}

/// Asserts that a command is refused with this error, and that its message names the cause.
pub(crate) async fn refuses(
    client: &mut Client,
    (operation, fields): (&str, Value),
    name: &str,
    cause: &str,
) {
    let id = client.begin(operation, fields).await;
    let reply = client.reply(id).await;
    assert_eq!(reply["error"]["name"], name, "{operation}: {reply}");
    assert!(
        reply["error"]["message"].as_str().unwrap().contains(cause),
        "{operation} names {cause}: {reply}"
    );
}

/// The entries of the audit log.
pub(crate) async fn audit(root: &mut Client) -> Vec<Value> {
    root.ask("audit", json!({ "limit": 200 })).await["entries"].as_array().unwrap().clone()
}

/// Makes `root` an admin, and accepts the tokens of a product.
pub(crate) fn with_issuer(folder: &TempDir) -> impl Fn(&mut Config) + use<> {
    let secret_file = folder.path().join("secret");
    std::fs::write(&secret_file, SECRET).unwrap();
    move |config| {
        with_root(config);
        let (issuer, audience) = (ISSUER.to_owned(), AUDIENCE.to_owned());
        config.jwt = Jwt { issuer, audience, secret_file: secret_file.clone(), ..Jwt::default() };
    }
}

/// A node with these settings.
pub(crate) async fn node_with_issuer() -> TestNode {
    let folder = Arc::new(TempDir::new().unwrap());
    TestNode::start_in(folder.clone(), with_issuer(&folder)).await
}

/// A device with the product's token for a subject.
pub(crate) async fn device(node: &TestNode, subject: &str) -> Client {
    connected(node, &Issuer::new(Algorithm::HS256).token(subject)).await
}

#[tokio::test(flavor = "multi_thread")]
async fn an_ended_key_is_refused_on_every_node_and_its_connections_close() {
    let nodes = TestNode::start_three(with_root).await;
    let (mut root, mut jun) = (nodes[0].newcomer("root").await, nodes[0].newcomer("jun").await);
    let (shop, desk) =
        (issue(&nodes[0], "shop", &SCOPES).await, issue(&nodes[1], "desk", &[BotScope::Rooms]).await);
    let keys = root.ask("server_keys", json!({})).await["keys"].take();
    assert_eq!((&keys[0]["name"], &keys[1]["name"]), (&json!("shop"), &json!("desk")));
    assert_eq!(keys[1]["scopes"], json!(["rooms"]));
    assert!(!keys.to_string().contains(shop.token.rsplit('.').next().unwrap()), "a key is shown once");
    let named = json!({ "id": keys[0]["id"] });
    assert_eq!(jun.refused("server_keys", json!({})).await, "forbidden");
    assert_eq!(jun.refused("revoke_server_key", named.clone()).await, "forbidden");

    let (mut first, mut second) =
        (connected(&nodes[2], &shop.token).await, connected(&nodes[2], &desk.token).await);
    root.ask("revoke_server_key", named.clone()).await;
    assert_eq!(first.closed().await, 3502);
    for node in &nodes {
        let request = Http::new().post(node.url("/v1/server/rooms")).bearer_auth(&shop.token);
        let response = request.json(&json!({ "title": "late" })).send().await.unwrap();
        assert_eq!(response.status(), StatusCode::UNAUTHORIZED);
    }
    assert_eq!(root.refused("revoke_server_key", named).await, "not_found");
    second.ask("server_room", json!({ "title": "the other key holds" })).await;
    client::revoke_key(&operator(&nodes[0]), desk.key.id).await.unwrap().unwrap();
    assert_eq!(second.closed().await, 3502);
    assert!(client::revoke_key(&operator(&nodes[0]), desk.key.id).await.unwrap().is_err());
    assert!(client::keys(&operator(&nodes[1])).await.unwrap().unwrap().is_empty());

    let entries = audit(&mut root).await;
    for (act, name, by) in [
        ("key_made", "shop", "operator"),
        ("key_revoked", "shop", "root"),
        ("key_revoked", "desk", "operator"),
    ] {
        let is_it = |entry: &&Value| entry["act"] == act && entry["name"] == name && entry["by"] == by;
        assert_eq!(entries.iter().filter(is_it).count(), 1, "{act} {name}: {entries:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn each_scope_admits_to_its_own_and_nothing_makes_a_person_of_a_key() {
    let node = node_with_issuer().await;
    let (mut root, mut shop) = (node.newcomer("root").await, product(&node).await);
    let room = shop.ask("server_room", json!({ "title": "order 7" })).await["room"].take();
    let rows = [
        (BotScope::Users, "server_user", json!({ "subject": "7" })),
        (BotScope::Rooms, "server_room", json!({ "title": "order 8" })),
        (BotScope::Rooms, "server_set_room", json!({ "room": room, "title": "paid" })),
        (BotScope::Rooms, "server_add_member", json!({ "room": room, "user": "root" })),
        (BotScope::Rooms, "server_remove_member", json!({ "room": room, "user": "root" })),
        (BotScope::Send, "server_send", json!({ "room": room, "cid": "c", "text": "hi" })),
    ];
    for (needed, operation, fields) in rows {
        let others: Vec<_> = SCOPES.into_iter().filter(|scope| *scope != needed).collect();
        let mut without = connected(&node, &issue(&node, "without", &others).await.token).await;
        let mut with = connected(&node, &issue(&node, "with", &[needed]).await.token).await;
        let before = audit(&mut root).await.len();
        refuses(&mut without, (operation, fields.clone()), "forbidden", needed.name()).await;
        refuses(&mut root, (operation, fields.clone()), "forbidden", "server key").await;
        assert_eq!(audit(&mut root).await.len(), before, "{operation} changed nothing");
        with.ask(operation, fields).await;
        assert_eq!(audit(&mut root).await.len(), before + 1, "{operation} is one entry");
    }
    for (operation, fields) in [
        ("me", json!({})),
        ("server_keys", json!({})),
        ("create_room", json!({ "kind": "group", "title": "mine" })),
        ("history", json!({ "room": room })),
        ("send", json!({ "room": room, "cid": "d", "text": "hi" })),
    ] {
        assert_eq!(shop.refused(operation, fields).await, "forbidden", "{operation}");
    }
    let request = Http::new().post(node.url("/v1/server/rooms")).bearer_auth(&shop.token);
    let request = request.header("origin", node.url("")).json(&json!({ "title": "from a page" }));
    let response = request.send().await.unwrap();
    assert_eq!(response.status(), StatusCode::FORBIDDEN);
    assert!(json_of(response).await["detail"].as_str().unwrap().contains("Origin"));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_account_of_the_keys_is_nobody_whom_people_or_the_staff_can_act_on() {
    let node = TestNode::start_with(with_root).await;
    let (mut root, mut shop) = (node.newcomer("root").await, product(&node).await);
    let room = root.create_room("group", &[]).await;
    for (operation, fields) in [
        ("invite", json!({ "room": room, "user": "_server" })),
        ("create_room", json!({ "kind": "direct", "with": "_server" })),
        ("request_contact", json!({ "user": "_server" })),
        ("block", json!({ "user": "_server" })),
        ("suspend", json!({ "user": "_server" })),
        ("end_session", json!({ "user": "_server", "session": shop.session })),
    ] {
        assert_eq!(root.refused(operation, fields).await, "bad_request", "{operation}");
    }
    assert_eq!(
        shop.refused("server_add_member", json!({ "room": room, "user": "_server" })).await,
        "bad_request"
    );
    let (operator, server) = (operator(&node), madang_model::id::UserId::of_server());
    assert!(client::delete(&operator, server.clone()).await.unwrap().is_err());
    assert!(client::renew_password(&operator, server).await.unwrap().is_err());
    assert!(!root.ask("accounts", json!({})).await.to_string().contains("_server"));
    let mut stranger = Client::open(&node).await;
    assert_eq!(
        stranger.refused("sign_up", json!({ "user": "_server", "password": PASSWORD })).await,
        "bad_request"
    );
    shop.ask("server_room", json!({ "title": "the key still holds" })).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_server_makes_the_user_to_whom_its_token_leads_also_on_three_nodes_at_once() {
    let folder = TempDir::new().unwrap();
    let nodes = TestNode::start_three(with_issuer(&folder)).await;
    let key = issue(&nodes[0], "shop", &SCOPES).await.token;
    let mut servers = join_all(nodes.iter().map(|node| connected(node, &key))).await;
    let fields = json!({ "subject": "7", "user": "buyer", "name": "민지" });
    for made in join_all(servers.iter_mut().map(|server| server.ask("server_user", fields.clone()))).await {
        assert_eq!((&made["user"], &made["display_name"]), (&json!("buyer"), &json!("민지")));
    }
    let mut buyer = device(&nodes[1], "7").await;
    assert_eq!(buyer.ask("me", json!({})).await["user"], "buyer");
    let renamed =
        servers[2].ask("server_user", json!({ "subject": "7", "user": "other", "name": "Kim" })).await;
    assert_eq!((&renamed["user"], &renamed["display_name"]), (&json!("buyer"), &json!("Kim")));

    // Whoever logged in first is the same user too, and a name that somebody has is not taken over.
    let first = device(&nodes[0], "8").await.ask("me", json!({})).await["user"].take();
    assert_eq!(servers[1].ask("server_user", json!({ "subject": "8" })).await["user"], first);
    let mut jun = nodes[0].newcomer("jun").await;
    let other =
        servers[0].ask("server_user", json!({ "subject": "9", "user": "jun", "name": "Not Jun" })).await;
    assert_ne!(other["user"], "jun");
    assert_eq!(jun.ask("me", json!({})).await["display_name"], "jun");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_deleted_user_is_made_anew_unless_the_operator_deleted_the_account() {
    let node = node_with_issuer().await;
    let mut shop = product(&node).await;
    shop.ask("server_user", json!({ "subject": "7", "user": "buyer", "custom": { "tier": 1 } })).await;
    // The export has this as its profile.
    assert_eq!(device(&node, "7").await.ask("me", json!({})).await["subject"], "7");
    let token = Issuer::new(Algorithm::HS256).token("7");
    let request = Http::new().post(node.url("/v1/me/delete")).bearer_auth(&token).json(&json!({}));
    assert_eq!(request.send().await.unwrap().status(), StatusCode::OK);
    let again = shop.ask("server_user", json!({ "subject": "7", "user": "buyer" })).await;
    assert!(again["user"] != "buyer" && again.get("custom").is_none(), "a new, empty account: {again}");
    assert_eq!(
        Client::open(&node).await.refused("connect", json!({ "token": token })).await,
        "unauthenticated"
    );

    let user = madang_model::id::UserId::parse(again["user"].as_str().unwrap()).unwrap();
    client::delete(&operator(&node), user).await.unwrap().unwrap();
    refuses(&mut shop, ("server_user", json!({ "subject": "7" })), "forbidden", "deleted by the operator")
        .await;
}
