//! Logins at a provider that says what the test wants.

use std::collections::HashMap;
use std::sync::Arc;

use jsonwebtoken::Algorithm;
use madang_rules::meta::ClusterKey;
use madang_service::service::VouchedIdentity;
use madang_test_support::issuer::{Issuer, now_s};
use madang_test_support::push_service::{PushService as Server, Received};
use parking_lot::Mutex;
use reqwest::Url;
use serde_json::{Value, json};

use super::{CallbackQuery, LoginError, OpenIdLogin};
use crate::config::Openid;

const CLIENT: &str = "madang";

/// A provider, and what it answers to the next code.
struct TestProvider {
    address: String,
    key: Issuer,
    answers: Arc<Mutex<HashMap<String, String>>>,
    server: Server,
}

impl TestProvider {
    async fn start() -> Self {
        let answers: Arc<Mutex<HashMap<String, String>>> = Arc::default();
        let told = Arc::clone(&answers);
        let server = Server::start(move |request: &Received| match told.lock().get(&request.path) {
            Some(answer) if answer.contains("invalid_client") => (401, Vec::new(), answer.clone()),
            Some(answer) => (200, Vec::new(), answer.clone()),
            None => (400, Vec::new(), json!({ "error": "invalid_grant" }).to_string()),
        })
        .await;
        let (address, key) = (server.url(""), Issuer::with_id(Algorithm::RS256, "1"));
        let configuration = json!({
            "issuer": address,
            "authorization_endpoint": format!("{address}/auth?tenant=1"),
            "token_endpoint": format!("{address}/token"),
            "jwks_uri": format!("{address}/keys"),
            "userinfo_endpoint": format!("{address}/me"),
        });
        answers.lock().extend([
            ("/.well-known/openid-configuration".to_owned(), configuration.to_string()),
            ("/keys".to_owned(), Issuer::key_set(&[&key])),
            (
                "/me".to_owned(),
                json!({ "sub": "7", "preferred_username": "minji", "name": "민지" }).to_string(),
            ),
        ]);
        Self { address, key, answers, server }
    }

    /// A node that logs people in here. All nodes share a key.
    fn node(&self) -> OpenIdLogin {
        self.node_requiring(&[])
    }

    fn node_requiring(&self, claims: &[&str]) -> OpenIdLogin {
        let settings = Openid {
            required_claims: claims.iter().map(|claim| (*claim).to_owned()).collect(),
            issuer: self.address.clone(),
            client_id: CLIENT.to_owned(),
            label: "Example".to_owned(),
            address: "https://chat.example.org/".to_owned(),
            ..Openid::default()
        };
        OpenIdLogin::new(&settings, Arc::new(|| vec![ClusterKey::new([7; 32])])).unwrap().unwrap()
    }

    /// Issues an ID token for the login that began with this address, with other claims than usual.
    fn vouch(&self, location: &str, others: &Value) {
        let mut claims = json!({
            "iss": self.address, "aud": CLIENT, "sub": "7", "exp": now_s() + 60, "iat": now_s(),
            "nonce": asked(location, "nonce"),
        });
        for (name, value) in others.as_object().unwrap() {
            claims[name] = value.clone();
        }
        let answer =
            json!({ "id_token": self.key.sign(&claims), "access_token": "a", "token_type": "Bearer" });
        self.answers.lock().insert("/token".to_owned(), answer.to_string());
    }
}

/// What a login asks the provider for.
fn asked(location: &str, name: &str) -> String {
    let url = Url::parse(location).unwrap();
    url.query_pairs()
        .find(|(key, _)| key == name)
        .unwrap_or_else(|| panic!("no {name} in {url}"))
        .1
        .into_owned()
}

fn back(location: &str) -> CallbackQuery {
    let (code, state) = (Some("c".to_owned()), Some(asked(location, "state")));
    CallbackQuery { code, state, ..CallbackQuery::default() }
}

fn now_ms() -> u64 {
    now_s() * 1_000
}

#[tokio::test]
async fn a_login_that_began_at_one_node_ends_at_another() {
    let mut provider = TestProvider::start().await;
    let (here, there) = (provider.node(), provider.node());
    let step = here.begin(now_ms()).await.unwrap();
    assert!(step.location.starts_with(&format!("{}/auth?tenant=1&", provider.address)));
    assert_eq!(asked(&step.location, "redirect_uri"), "https://chat.example.org/v1/openid/callback");
    assert_eq!(asked(&step.location, "scope"), "openid profile");
    provider.vouch(&step.location, &json!({}));
    let cookie = there.finish(&step.cookie, back(&step.location), now_ms()).await.unwrap();
    let user = here.vouched(&cookie, now_ms()).unwrap();
    let expected = VouchedIdentity {
        id: VouchedIdentity::id_of(&provider.address, "7"),
        subject: Some("7".to_owned()),
        user_name: Some("minji".to_owned()),
        display_name: Some("민지".to_owned()),
    };
    assert_eq!(user, expected, "the names are from the provider's own answer");
    assert!(matches!(here.vouched(&cookie, now_ms() + 121_000), Err(LoginError::Outdated)));
    assert!(matches!(here.vouched(&step.cookie, now_ms()), Err(LoginError::Outdated)));
    // The code is of no use without the verifier that only the cookie has.
    let exchange = loop {
        let request = provider.server.next().await;
        if request.path == "/token" {
            break String::from_utf8(request.body).unwrap();
        }
    };
    assert!(exchange.contains("code_verifier=") && exchange.contains("client_id=madang"), "{exchange}");
}

#[tokio::test]
async fn only_a_login_in_which_the_provider_has_asked_again_is_a_fresh_proof() {
    let provider = TestProvider::start().await;
    let node = provider.node();
    let (usual, again) = (node.begin(now_ms()).await.unwrap(), node.begin_again(now_ms()).await.unwrap());
    assert_eq!(["prompt", "max_age"].map(|name| asked(&again.location, name)), ["login", "0"]);
    for (step, claims, is_proof) in [
        (&again, json!({ "auth_time": now_s() }), true),
        (&again, json!({}), true),
        (&again, json!({ "auth_time": now_s() - 300 }), false),
        (&usual, json!({ "auth_time": now_s() }), false),
    ] {
        provider.vouch(&step.location, &claims);
        let cookie = node.finish(&step.cookie, back(&step.location), now_ms()).await;
        let proof = cookie.and_then(|cookie| node.vouched_again(&cookie, now_ms()));
        assert_eq!(proof.is_ok(), is_proof, "{claims}");
    }
}

#[tokio::test]
async fn what_does_not_belong_to_the_login_is_refused() {
    let provider = TestProvider::start().await;
    let node = provider.node();
    let step = node.begin(now_ms()).await.unwrap();
    let finish = |query| node.finish(&step.cookie, query, now_ms());
    for (others, cause) in [
        (json!({ "nonce": "other" }), "another login"),
        (json!({ "aud": "shop" }), "audience"),
        (json!({ "aud": [CLIENT, "shop"], "azp": "shop" }), "audience"),
        (json!({ "iss": "https://other.example" }), "another issuer"),
        (json!({ "exp": now_s() - 100 }), "expired"),
        (json!({ "sub": "8" }), "names of somebody else"),
    ] {
        provider.vouch(&step.location, &others);
        let error = finish(back(&step.location)).await.unwrap_err();
        assert!(matches!(&error, LoginError::Invalid(why) if why.contains(cause)), "{others}: {error}");
    }
    provider.answers.lock().remove("/token");
    let error = finish(back(&step.location)).await.unwrap_err();
    assert!(error.to_string().contains("invalid_grant"), "{error}");

    let query = |change: fn(&mut CallbackQuery)| {
        let mut query = back(&step.location);
        change(&mut query);
        query
    };
    let other_state = finish(query(|query| query.state = Some("x".to_owned()))).await.unwrap_err();
    assert_eq!(other_state.name(), "outdated");
    let denied = finish(query(|query| query.error = Some("access_denied".to_owned()))).await.unwrap_err();
    assert_eq!(denied.name(), "denied");
    let why = Some(format!("not\nyou{}", "!".repeat(500)));
    let long = CallbackQuery { error_description: why, ..query(|query| query.error = Some("no".to_owned())) };
    let denied = finish(long).await.unwrap_err().to_string();
    assert!(denied.contains("notyou!") && denied.len() < 300, "{denied}");
    let other_issuer = finish(query(|query| query.iss = Some("https://other.example".to_owned()))).await;
    assert_eq!(other_issuer.unwrap_err().name(), "invalid");
    let late = node.finish(&step.cookie, back(&step.location), now_ms() + 601_000).await.unwrap_err();
    assert_eq!(late.name(), "outdated");
}

#[tokio::test]
async fn a_provider_that_is_away_or_another_one_is_named() {
    let provider = TestProvider::start().await;
    let configuration = provider.answers.lock().remove("/.well-known/openid-configuration").unwrap();
    let error = provider.node().begin(now_ms()).await.unwrap_err();
    assert_eq!((error.name(), error.to_string().contains("400")), ("unreachable", true), "{error}");
    let other = configuration.replace(&format!(r#""issuer":"{}""#, provider.address), r#""issuer":"x""#);
    provider.answers.lock().insert("/.well-known/openid-configuration".to_owned(), other);
    let error = provider.node().begin(now_ms()).await.unwrap_err();
    assert!(error.to_string().contains("set openid.issuer to that"), "{error}");
    let of_all = configuration.replace(
        &format!(r#""issuer":"{}""#, provider.address),
        r#""issuer":"https://login.example/{tenantid}/v2.0""#,
    );
    provider.answers.lock().insert("/.well-known/openid-configuration".to_owned(), of_all);
    let node = provider.node();
    let error = node.begin(now_ms()).await.unwrap_err();
    assert!(error.to_string().contains("with the id of your tenant"), "{error}");
    assert_eq!(node.failures(), 1);
}

#[tokio::test]
async fn a_wrong_secret_is_named_and_counted_but_a_wrong_code_is_not() {
    let provider = TestProvider::start().await;
    let node = provider.node();
    let step = node.begin(now_ms()).await.unwrap();
    node.finish(&step.cookie, back(&step.location), now_ms()).await.unwrap_err();
    assert_eq!(node.failures(), 0);
    provider.answers.lock().insert("/token".to_owned(), json!({ "error": "invalid_client" }).to_string());
    let error = node.finish(&step.cookie, back(&step.location), now_ms()).await.unwrap_err();
    assert!(error.to_string().contains("openid.client_secret_file"), "{error}");
    assert_eq!(node.failures(), 1);
}

#[tokio::test]
async fn a_login_reads_signed_names_and_goes_on_without_those_that_it_cannot_get() {
    let provider = TestProvider::start().await;
    let node = provider.node();
    let told = json!({ "sub": "7", "preferred_username": "minji" });
    for (answer, user_name) in [
        (Some(provider.key.sign(&told)), "minji"),
        (Some(Issuer::new(Algorithm::HS256).sign(&told)), "mj"),
        (Some("<html>".to_owned()), "mj"),
        (None, "mj"),
    ] {
        provider.answers.lock().remove("/me");
        provider.answers.lock().extend(answer.map(|answer| ("/me".to_owned(), answer)));
        let step = node.begin(now_ms()).await.unwrap();
        provider.vouch(&step.location, &json!({ "nickname": "mj" }));
        let cookie = node.finish(&step.cookie, back(&step.location), now_ms()).await.unwrap();
        let user = node.vouched(&cookie, now_ms()).unwrap();
        assert_eq!((user.user_name.as_deref(), user.display_name.as_deref()), (Some(user_name), Some("mj")));
    }
}

#[tokio::test]
async fn only_people_with_the_required_claims_get_in() {
    let provider = TestProvider::start().await;
    let team = ["hd=example.org", "groups=chat", "groups=admins"];
    let listed = ["email=minji@example.org"];
    for (required, others, gets_in) in [
        (&team[..], json!({ "hd": "example.org", "groups": ["sales", "admins"] }), true),
        (&team, json!({ "hd": "example.org", "groups": "chat" }), true),
        (&team, json!({ "hd": "example.org", "groups": ["sales"] }), false),
        (&team, json!({ "hd": "example.org.example", "groups": ["chat"] }), false),
        (&team, json!({ "groups": ["chat"] }), false),
        (&listed, json!({ "email": "Minji@example.org", "email_verified": true }), true),
        (&listed, json!({ "email": "minji@example.org", "email_verified": false }), false),
        (&listed, json!({ "email": "minji@example.org" }), false),
    ] {
        let node = provider.node_requiring(required);
        let step = node.begin(now_ms()).await.unwrap();
        provider.vouch(&step.location, &others);
        let refused = node.finish(&step.cookie, back(&step.location), now_ms()).await.err();
        assert_eq!(refused.map(|error| error.name()), (!gets_in).then_some("denied"), "{others}");
    }
}
