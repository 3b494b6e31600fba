//! A session is not its owner. `stolen_sessions.rs` tries all operations, and the simulator how long a proof lasts.

use jsonwebtoken::Algorithm;
use madang_model::row::BotScope;
use madang_test_support::issuer::{Issuer, claims_with, now_s};
use serde_json::json;
use tempfile::TempDir;

use crate::client::Client;
use crate::node::{PASSWORD, TestNode};
use crate::second_factor::Authenticator;
use crate::server_keys::{connected, issue, with_issuer, with_root};

#[tokio::test(flavor = "multi_thread")]
async fn a_proof_needs_the_second_factor_from_any_keyboard_and_a_typo_is_no_guess() {
    if !Authenticator::is_installed() {
        return;
    }
    let node = TestNode::start_with(|config| config.limits.password_changes_per_minute = 0).await;
    let mut minji = node.newcomer("minji").await;
    let app = Authenticator::set_up(&node, &minji.token).await;
    assert_eq!(minji.refused("reauthenticate", json!({ "password": PASSWORD })).await, "code_required");
    let with = |code: &str| json!({ "password": PASSWORD, "code": code });
    for _ in 0..6 {
        assert_eq!(minji.refused("reauthenticate", with("12345")).await, "wrong_code");
    }
    let wide: String =
        app.current_code().chars().filter_map(|c| char::from_u32(u32::from(c) + 0xfee0)).collect();
    minji.ask("reauthenticate", with(&wide)).await;
    assert_eq!(minji.refused("reauthenticate", with(&wide)).await, "wrong_code");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_proof_of_another_issuer_is_a_new_token_also_at_a_gateway() {
    let folder = TempDir::new().unwrap();
    let node = TestNode::start_with(with_issuer(&folder)).await;
    let gateway = node.gateway(with_issuer(&folder)).await;
    let token =
        |age_s: u64| Issuer::new(Algorithm::HS256).sign(&claims_with("7", json!({ "iat": now_s() - age_s })));
    let mut device = connected(&gateway, &token(900)).await;
    device.ask("create_bot", json!({ "bot": "helper" })).await;
    let wanted = json!({ "bot": "helper", "scopes": ["read"] });
    assert_eq!(device.refused("create_bot_token", wanted.clone()).await, "reauthentication_required");
    assert_eq!(device.refused("delete_account", json!({})).await, "reauthentication_required");
    device.ask("renew_token", json!({ "token": token(0) })).await;
    device.ask("create_bot_token", wanted).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_tokens_that_a_key_has_made_end_with_it_and_no_others() {
    let node = TestNode::start_with(with_root).await;
    let mut made = Vec::new();
    for name in ["stolen", "kept"] {
        let key = issue(&node, name, &[BotScope::Bots]).await;
        let mut shop = connected(&node, &key.token).await;
        shop.ask("create_bot", json!({ "bot": "helper" })).await;
        let token = shop.ask("create_bot_token", json!({ "bot": "helper", "scopes": ["read"] })).await;
        made.push((key.key.id.to_string(), json!({ "token": token["token"] })));
    }
    node.newcomer("root").await.ask("revoke_server_key", json!({ "id": made[0].0 })).await;
    assert_eq!(Client::open(&node).await.refused("connect", made[0].1.clone()).await, "unauthenticated");
    Client::open(&node).await.ask("connect", made[1].1.clone()).await;
}
