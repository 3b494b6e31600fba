//! Links with which a user chooses a new password.

use futures_util::future::join_all;
use madang_model::id::UserId;
use madang_service::service::operators::client;
use serde_json::{Value, json};

use crate::client::Client;
use crate::node::{PASSWORD, TestNode};
use crate::server_keys::{node_with_issuer, operator, product, refuses};

const NEW_PASSWORD: &str = "battery staple";

pub(crate) async fn link_of(maker: &mut Client, fields: Value) -> Value {
    maker.ask("create_reset_link", fields).await["link"].take()
}

/// The name of the error, or `done`.
async fn outcome(node: &TestNode, operation: &str, fields: Value) -> String {
    let mut client = Client::open(node).await;
    let id = client.begin(operation, fields).await;
    client.reply(id).await["error"]["name"].as_str().unwrap_or("done").to_owned()
}

pub(crate) async fn reset(node: &TestNode, link: &Value) -> String {
    outcome(node, "reset_password", json!({ "link": link, "password": NEW_PASSWORD })).await
}

async fn with_root() -> (TestNode, Client) {
    let node = TestNode::start_with(|config| {
        config.safety.admins = vec!["root".to_owned()];
        config.limits.password_changes_per_minute = 0;
    })
    .await;
    let root = node.newcomer("root").await;
    (node, root)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_device_makes_a_link_with_which_its_user_chooses_a_password() {
    let node = TestNode::start().await;
    let mut phone = node.newcomer("minji").await;
    let (replaced, link) = (link_of(&mut phone, json!({})).await, link_of(&mut phone, json!({})).await);
    let mut laptop = Client::open(&node).await;
    for wrong in [replaced, json!(""), json!("비밀번호를 잊었어요 비밀번호를 잊었어요"), json!(phone.token)]
    {
        assert_eq!(laptop.refused("check_reset_link", json!({ "link": wrong })).await, "link_expired");
        assert_eq!(reset(&node, &wrong).await, "link_expired");
    }
    let checked = laptop.ask("check_reset_link", json!({ "link": link })).await;
    assert_eq!(checked, json!({ "user": "minji", "second_factor": false }));
    assert_eq!(
        laptop.refused("reset_password", json!({ "link": link, "password": "short" })).await,
        "bad_request"
    );

    let fields = json!({ "link": link, "password": NEW_PASSWORD, "device": "Laptop" });
    let login = laptop.ask("reset_password", fields).await;
    assert_eq!(phone.closed().await, 3502);
    laptop.connect(login["token"].as_str().unwrap()).await;
    let sessions = laptop.ask("sessions", json!({})).await["sessions"].take();
    assert_eq!((sessions.as_array().unwrap().len(), &sessions[0]["device"]), (1, &json!("Laptop")));
    assert_eq!(reset(&node, &link).await, "link_expired");
    for (password, expected) in [(PASSWORD, "unauthenticated"), (NEW_PASSWORD, "done")] {
        assert_eq!(outcome(&node, "login", json!({ "user": "minji", "password": password })).await, expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_link_works_once_on_all_nodes_together() {
    let nodes = TestNode::start_three(|_| {}).await;
    let link = link_of(&mut nodes[0].newcomer("minji").await, json!({})).await;
    let mut outcomes = join_all(nodes.iter().map(|node| Box::pin(reset(node, &link)))).await;
    outcomes.sort();
    assert_eq!(outcomes, ["done", "link_expired", "link_expired"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_admins_link_ends_when_the_admin_could_not_make_it_again() {
    let (node, mut root) = with_root().await;
    let (mut admin, _minji) = (node.newcomer("admin").await, node.newcomer("minji").await);
    let (appoint, of_minji) =
        (|user: &str, role: &str| json!({ "user": user, "role": role }), json!({ "user": "minji" }));
    root.ask("appoint", appoint("admin", "admin")).await;
    let link = link_of(&mut admin, of_minji.clone()).await;
    root.ask("appoint", appoint("minji", "admin")).await;
    assert_eq!(reset(&node, &link).await, "link_expired");

    root.ask("appoint", appoint("minji", "none")).await;
    let link = link_of(&mut admin, of_minji.clone()).await;
    admin.ask("change_password", json!({ "old_password": PASSWORD, "new_password": NEW_PASSWORD })).await;
    assert_eq!(reset(&node, &link).await, "link_expired");

    let link = link_of(&mut admin, of_minji.clone()).await;
    root.ask("suspend", of_minji.clone()).await;
    assert_eq!(reset(&node, &link).await, "suspended");
    root.ask("restore", of_minji).await;
    assert_eq!(reset(&node, &link).await, "done");
}

#[tokio::test(flavor = "multi_thread")]
async fn no_link_is_for_a_bot_or_by_one_and_a_reset_ends_its_tokens() {
    let (node, mut root) = with_root().await;
    let mut minji = node.newcomer("minji").await;
    minji.ask("create_bot", json!({ "bot": "ci" })).await;
    let token =
        minji.ask("create_bot_token", json!({ "bot": "ci", "scopes": ["read"] })).await["token"].take();
    let mut bot = Client::open(&node).await;
    bot.connect(token.as_str().unwrap()).await;
    assert_eq!(bot.refused("create_reset_link", json!({})).await, "forbidden");
    assert_eq!(minji.refused("create_reset_link", json!({ "user": "root" })).await, "forbidden");
    for user in ["ci", "nobody"] {
        assert_eq!(root.refused("create_reset_link", json!({ "user": user })).await, "not_found");
    }
    assert_eq!(reset(&node, &link_of(&mut minji, json!({})).await).await, "done");
    assert_eq!(bot.closed().await, 3502);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_user_of_the_product_gets_no_link_even_before_the_first_login() {
    let node = node_with_issuer().await;
    let (mut root, mut shop) = (node.newcomer("root").await, product(&node).await);
    shop.ask("server_user", json!({ "subject": "3", "user": "seri" })).await;
    refuses(&mut root, ("create_reset_link", json!({ "user": "seri" })), "bad_request", "product").await;
    let seri = UserId::parse("seri").unwrap();
    assert!(client::reset_link(&operator(&node), seri).await.unwrap().is_err());
}

#[tokio::test(flavor = "multi_thread")]
async fn an_admin_makes_many_links_in_a_row_and_refusals_say_who_may() {
    let node = TestNode::start_with(crate::server_keys::with_root).await;
    let (mut root, mut minji) = (node.newcomer("root").await, node.newcomer("minji").await);
    let of_minji = json!({ "user": "minji" });
    for _ in 0..10 {
        link_of(&mut root, of_minji.clone()).await;
    }
    root.ask("appoint", json!({ "user": "minji", "role": "moderator" })).await;
    refuses(&mut minji, ("create_reset_link", json!({ "user": "root" })), "forbidden", "admins").await;
    root.ask("appoint", json!({ "user": "minji", "role": "admin" })).await;
    refuses(&mut root, ("create_reset_link", of_minji), "conflict", "operator").await;
}
