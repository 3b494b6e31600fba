//! The second factor, with codes that `oathtool` makes.
//!
//! A node accepts the codes of the current 30 s and of the next. So a test confirms with the first and then has one more
//! code of the app, wherever in the 30 s it runs. After that it uses recovery codes.

mod demand;

use std::process::Command;
use std::time::{SystemTime, UNIX_EPOCH};

use futures_util::future::join_all;
use serde_json::{Value, json};

use crate::checked_http::Http;
use crate::client::Client;
use crate::node::{PASSWORD, TestNode};
use crate::retention::operate;
use crate::stomp::StompClient;

/// What a user has after setting a second factor up.
pub(crate) struct Authenticator {
    secret: String,
    /// The time of the code that confirmed it.
    confirmed_s: u64,
    pub(crate) recovery: Vec<String>,
}

impl Authenticator {
    /// Whether `oathtool` is installed. If not, the test is reported as skipped.
    pub(crate) fn is_installed() -> bool {
        let is_there = Command::new("oathtool").arg("--version").output().is_ok();
        if !is_there {
            madang_test_support::skip("oathtool: run `deploy/setup.sh test`");
        }
        is_there
    }

    pub(crate) async fn set_up(node: &TestNode, token: &str) -> Self {
        let begun = post(node, token, "/v1/me/second-factor", json!({ "password": PASSWORD })).await.unwrap();
        let secret = begun["secret"].as_str().unwrap().to_owned();
        let confirmed_s = now_s();
        let app = Self { secret, confirmed_s, recovery: Vec::new() };
        let confirmed =
            post(node, token, "/v1/me/second-factor/confirm", json!({ "code": app.code(0) })).await;
        Self { recovery: serde_json::from_value(confirmed.unwrap()["recovery_codes"].take()).unwrap(), ..app }
    }

    /// The code of so many steps after the confirmation.
    pub(crate) fn code(&self, steps: u64) -> String {
        let now = format!("@{}", self.confirmed_s + 30 * steps);
        let made =
            Command::new("oathtool").args(["--totp", "--base32", "--now", &now, &self.secret]).output();
        String::from_utf8(made.unwrap().stdout).unwrap().trim().to_owned()
    }

    /// An unused code that is valid now, however long ago the confirmation was.
    pub(crate) fn current_code(&self) -> String {
        self.code(now_s() / 30 - self.confirmed_s / 30 + 1)
    }

    /// Six digits that the app does not show in the next five minutes.
    fn wrong_code(&self) -> String {
        let right: Vec<String> = (0..12).map(|steps| self.code(steps)).collect();
        (100_000..100_020).map(|number| number.to_string()).find(|code| !right.contains(code)).unwrap()
    }
}

fn now_s() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs()
}

/// The response, or the name of the error.
async fn outcome(response: reqwest::Response) -> Result<Value, String> {
    let is_done = response.status().is_success();
    let body: Value = response.json().await.unwrap();
    if is_done { Ok(body) } else { Err(body["title"].as_str().unwrap().to_owned()) }
}

async fn post(node: &TestNode, token: &str, path: &str, body: Value) -> Result<Value, String> {
    outcome(Http::new().post(node.url(path)).bearer_auth(token).json(&body).send().await.unwrap()).await
}

async fn get(node: &TestNode, token: &str, path: &str) -> Result<Value, String> {
    outcome(Http::new().get(node.url(path)).bearer_auth(token).send().await.unwrap()).await
}

/// The reply to a request without a session.
async fn reply(node: &TestNode, operation: &str, fields: Value) -> Value {
    let mut client = Client::open(node).await;
    let id = client.begin(operation, fields).await;
    client.reply(id).await
}

/// Logs Minji in. Returns `in`, or the name of the error.
pub(crate) async fn log_in(node: &TestNode, password: &str, code: Option<&str>) -> String {
    let mut fields = json!({ "user": "minji", "password": password });
    if let Some(code) = code {
        fields["code"] = json!(code);
    }
    reply(node, "login", fields).await["error"]["name"].as_str().unwrap_or("in").to_owned()
}

async fn start() -> (TestNode, Client, Authenticator) {
    let node = TestNode::start_with(|config| {
        config.safety.admins = vec!["root".to_owned()];
        config.limits.password_changes_per_minute = 0;
        config.limits.logins_per_minute = 0;
    })
    .await;
    let minji = node.newcomer("minji").await;
    let app = Authenticator::set_up(&node, &minji.token).await;
    (node, minji, app)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_factor_counts_once_its_session_has_confirmed_it_and_then_the_other_sessions_end() {
    if !Authenticator::is_installed() {
        return;
    }
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let off = json!({ "enabled": false, "required": false, "available": true, "recovery_codes_left": 0 });
    assert_eq!(
        minji.refused("begin_second_factor", json!({ "password": "a guess" })).await,
        "unauthenticated"
    );
    let begun = minji.ask("begin_second_factor", json!({ "password": PASSWORD })).await;
    let secret = begun["secret"].as_str().unwrap();
    assert_eq!(begun["uri"], format!("otpauth://totp/madang:minji?secret={secret}&issuer=madang"));
    assert_eq!(minji.ask("second_factor", json!({})).await, off);
    assert_eq!(log_in(&node, PASSWORD, Some("123456")).await, "in", "a needless code is ignored");
    let mut other = node.again("minji").await;
    assert_eq!(other.refused("confirm_second_factor", json!({ "code": "123456" })).await, "conflict");
    assert_eq!(minji.refused("confirm_second_factor", json!({ "code": "wrong" })).await, "wrong_code");

    let app = Authenticator::set_up(&node, &minji.token).await;
    assert_eq!(other.closed().await, 3502);
    assert_eq!(minji.refused("begin_second_factor", json!({ "password": PASSWORD })).await, "conflict");
    assert_eq!(log_in(&node, PASSWORD, None).await, "code_required");
    let typed = app.recovery[0].to_uppercase().replace('-', " ");
    for (code, expected) in [
        (app.code(0), "wrong_code"),
        (app.code(1), "in"),
        (app.code(1), "wrong_code"),
        (typed, "in"),
        (app.recovery[0].clone(), "wrong_code"),
    ] {
        assert_eq!(log_in(&node, PASSWORD, Some(&code)).await, expected, "{code}");
    }
    let on = json!({ "enabled": true, "required": false, "available": true, "recovery_codes_left": 9 });
    assert_eq!(minji.ask("second_factor", json!({})).await, on);
}

#[tokio::test(flavor = "multi_thread")]
async fn without_the_password_nobody_uses_up_guesses_or_codes_or_learns_of_the_factor() {
    if !Authenticator::is_installed() {
        return;
    }
    let (node, mut minji, app) = start().await;
    assert_eq!(log_in(&node, "a guess", None).await, "unauthenticated");
    for code in vec![app.wrong_code(); 6].into_iter().chain([app.code(1)]) {
        assert_eq!(log_in(&node, "a guess", Some(&code)).await, "unauthenticated");
        let end = json!({ "password": "a guess", "code": code });
        assert_eq!(minji.refused("end_second_factor", end).await, "unauthenticated");
    }
    assert_eq!(log_in(&node, PASSWORD, Some(&app.code(1))).await, "in");
}

#[tokio::test(flavor = "multi_thread")]
async fn on_three_nodes_at_once_a_code_works_once_and_five_guesses_are_looked_at() {
    if !Authenticator::is_installed() {
        return;
    }
    let nodes = TestNode::start_three(|config| config.limits.logins_per_minute = 0).await;
    let minji = nodes[0].newcomer("minji").await;
    let app = Authenticator::set_up(&nodes[0], &minji.token).await;
    let at_once = async |code: &str, times: usize| {
        let logins = nodes.iter().cycle().take(times).map(|node| log_in(node, PASSWORD, Some(code)));
        let mut outcomes = join_all(logins).await;
        outcomes.sort();
        outcomes
    };
    for code in [&app.code(1), &app.recovery[0]] {
        assert_eq!(at_once(code, 3).await, ["in", "wrong_code", "wrong_code"]);
    }
    assert_eq!(log_in(&nodes[1], PASSWORD, Some(&app.recovery[1])).await, "in");
    let expected = [vec!["rate_limited"; 7], vec!["wrong_code"; 5]].concat();
    assert_eq!(at_once(&app.wrong_code(), 12).await, expected);
    for node in &nodes {
        let right = json!({ "user": "minji", "password": PASSWORD, "code": app.recovery[2] });
        let error = reply(node, "login", right).await["error"].take();
        assert_eq!(error["name"], "rate_limited");
        assert!((1..=120_000).contains(&error["retry_after_ms"].as_u64().unwrap()), "{error}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn new_recovery_codes_replace_the_old_ones_and_the_factor_ends_only_with_a_code() {
    if !Authenticator::is_installed() {
        return;
    }
    let (node, mut minji, app) = start().await;
    let with = |code: &str| json!({ "password": PASSWORD, "code": code });
    assert_eq!(minji.refused("renew_recovery_codes", with("")).await, "code_required");
    let renewed = minji.ask("renew_recovery_codes", with(&app.code(1))).await;
    assert_eq!(minji.refused("end_second_factor", with(&app.recovery[0])).await, "wrong_code");
    let fresh = renewed["recovery_codes"][9].as_str().unwrap();

    let export = Http::new().get(node.url("/v1/me/export")).bearer_auth(&minji.token).send().await.unwrap();
    let export = export.text().await.unwrap();
    assert!(export.contains("minji") && !export.contains(&app.secret) && !export.contains(fresh));

    minji.ask("end_second_factor", with(fresh)).await;
    assert_eq!(minji.refused("end_second_factor", with(fresh)).await, "conflict");
    assert_eq!(log_in(&node, PASSWORD, None).await, "in");
}

#[tokio::test(flavor = "multi_thread")]
async fn no_new_password_and_no_other_door_gets_round_the_factor() {
    if !Authenticator::is_installed() {
        return;
    }
    let (node, _minji, app) = start().await;
    let mut stomp = StompClient::open(&node).await;
    stomp.say(&format!("CONNECT\nlogin:minji\npasscode:{PASSWORD}\n\n\0")).await;
    assert!(stomp.refused().await.0.contains("code_required"));

    let mut root = node.newcomer("root").await;
    let renewed = root.ask("renew_password", json!({ "user": "minji" })).await;
    let password = renewed["password"].as_str().unwrap();
    assert_eq!(log_in(&node, password, None).await, "code_required");
    assert_eq!(log_in(&node, password, Some(&app.recovery[0])).await, "in");
    operate(&node, &["user", "password", "minji"]);
    assert_eq!(root.ask("account", json!({ "user": "minji" })).await["second_factor"], true);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reset_link_needs_a_code_and_changes_nothing_without_it() {
    if !Authenticator::is_installed() {
        return;
    }
    let (node, mut minji, app) = start().await;
    minji.ask("create_bot", json!({ "bot": "helper" })).await;
    let token =
        minji.ask("create_bot_token", json!({ "bot": "helper", "scopes": ["read"] })).await["token"].take();
    let link = minji.ask("create_reset_link", json!({})).await["link"].take();
    let mut visitor = Client::open(&node).await;
    assert_eq!(visitor.ask("check_reset_link", json!({ "link": link })).await["second_factor"], true);
    let with = |code: &str| json!({ "link": link, "password": "battery staple", "code": code });
    let without = json!({ "link": link, "password": "battery staple" });
    assert_eq!(visitor.refused("reset_password", without).await, "code_required");
    assert_eq!(visitor.refused("reset_password", with(&app.wrong_code())).await, "wrong_code");
    minji.ask("me", json!({})).await;
    get(&node, token.as_str().unwrap(), "/v1/me").await.unwrap();

    visitor.ask("reset_password", with(&app.code(1))).await;
    assert_eq!(get(&node, token.as_str().unwrap(), "/v1/me").await.unwrap_err(), "unauthenticated");
    // A link that is used up is good for no guess.
    for _ in 0..6 {
        assert_eq!(visitor.refused("reset_password", with("wrong")).await, "link_expired");
    }
    assert_eq!(log_in(&node, "battery staple", None).await, "code_required");
    assert_eq!(log_in(&node, "battery staple", Some(&app.recovery[0])).await, "in");
}

#[tokio::test(flavor = "multi_thread")]
async fn only_admins_and_operators_remove_a_factor_and_that_is_audited() {
    if !Authenticator::is_installed() {
        return;
    }
    let (node, mut minji, _) = start().await;
    let (mut root, mut moderator) = (node.newcomer("root").await, node.newcomer("mod").await);
    root.ask("appoint", json!({ "user": "mod", "role": "moderator" })).await;
    let of = |user: &str| json!({ "user": user });
    for client in [&mut minji, &mut moderator] {
        assert_eq!(client.refused("remove_second_factor", of("minji")).await, "forbidden");
    }
    assert_eq!(root.refused("remove_second_factor", of("root")).await, "conflict");
    assert_eq!(root.refused("remove_second_factor", of("nobody")).await, "not_found");
    for _ in 0..2 {
        root.ask("remove_second_factor", of("minji")).await;
    }
    assert_eq!(root.ask("account", of("minji")).await["second_factor"], false);
    Authenticator::set_up(&node, &minji.token).await;
    assert!(shown(&node, "minji").contains("with a second factor"));
    operate(&node, &["user", "remove-second-factor", "minji"]);
    assert!(!shown(&node, "minji").contains("second factor"));
    assert_eq!(log_in(&node, PASSWORD, None).await, "in");
    let audit = root.ask("audit", json!({})).await;
    let removals =
        audit["entries"].as_array().unwrap().iter().filter(|it| it["act"] == "second_factor_removed");
    assert_eq!(removals.map(|it| it["by"].as_str().unwrap()).collect::<Vec<_>>(), ["operator", "root"]);
}

/// What `madang user show` prints.
fn shown(node: &TestNode, user: &str) -> String {
    let mut program = Command::new(env!("CARGO_BIN_EXE_madang"));
    program.args(["user", "show", user, "--node", &node.peer()]);
    let ended = tokio::task::block_in_place(|| program.output().unwrap());
    assert!(ended.status.success(), "{ended:?}");
    String::from_utf8(ended.stdout).unwrap()
}
