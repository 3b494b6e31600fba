//! A thief runs every operation with a session that has no fresh proof, or with a server key, which then ends.
//!
//! The requests are the examples of the reference, aimed at each person in turn. The marks of an operation play no part:
//! the test tries all that the thief was given, and looks at what everybody can still do.

mod scene;

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, UNIX_EPOCH};

use jsonwebtoken::Algorithm;
use madang_model::id::UserId;
use madang_model::row::BotScope;
use madang_protocol::{Operation, Request};
use madang_service::service::operators::client::{restore, revoke_key};
use madang_test_support::issuer::{Issuer, claims_with};
use reqwest::Method;
use serde_json::{Value, json};

use self::scene::Scene;
use crate::checked_http::{Http, HttpRequest};
use crate::client::Client;
use crate::second_factor::Authenticator;
use crate::server_keys::{connected, issue, node_with_issuer, operator};

const EXAMPLES: &str = include_str!("../../src/http/openapi/examples.json");
/// What the thief guesses, and chooses.
const GUESS: &str = "only the thief knows this";
/// The session is Minji's. Jun has a second factor.
const WITH_PASSWORD: [&str; 3] = ["jun", "root", "minji"];
const OF_PRODUCT: [&str; 3] = ["hana", "banned", "suspended"];
/// `Accounts` is last, since it deletes the users.
const SCOPES: [BotScope; 9] = {
    use BotScope::{Accounts, Bots, Moderate, Read, Rooms, Send, Users, Webhook, Write};
    [Read, Send, Rooms, Users, Webhook, Write, Moderate, Bots, Accounts]
};
/// These come last: a later operation would undo them, or could not run.
const LAST: [&str; 7] =
    ["set_my_webhook", "unban", "renew_password", "appoint", "revoke", "delete_account", "logout"];

/// What the owner of a room may do without a fresh proof, and what therefore outlasts a stolen session. None of it opens an
/// account. `docs/security.md` says how to end it.
const LEFT_IN_ROOMS: [&str; 5] = [
    "create_link: leaves a link to a room",
    "links: leaves a link to a room",
    "create_webhook: leaves a URL",
    "the room's events go to the thief",
    "unban: sheds the ban of banned",
];
/// What these scopes are for. Only the audit log tells of it: neither the product nor a deleted account has an inbox.
const LEFT_BY_KEYS: [&str; 7] = [
    "moderate, unban: sheds the ban of banned",
    "bots, delete_bot: ends the token of spare untold",
    "bots, revoke_bot_token: ends the token of chef untold",
    "accounts, server_delete_user: ends the account banned untold",
    "accounts, server_delete_user: ends the account hana untold",
    "accounts, server_delete_user: ends the token of banned untold",
    "accounts, server_delete_user: ends the token of hana untold",
];

/// Each is an operation, and the harm that it has done.
type Findings = BTreeSet<String>;

/// What is true of a person now.
#[derive(Default)]
struct Standing {
    ways_in: BTreeSet<String>,
    /// What keeps the person out.
    bars: BTreeSet<&'static str>,
    /// The notices in the inbox, or that a login is refused with its reason.
    told: BTreeSet<String>,
}

fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// All texts in a response that are long enough to be a secret.
fn secrets_in(value: &Value) -> Vec<String> {
    match value {
        Value::String(text) if text.len() >= 20 && !text.contains(' ') => vec![text.clone()],
        Value::Array(all) => all.iter().flat_map(secrets_in).collect(),
        Value::Object(all) => all.values().flat_map(secrets_in).collect(),
        _ => Vec::new(),
    }
}

/// A token of the product, so many seconds newer than all that has happened. Its time has a fraction, because a node repeats
/// a refusal for a second to tokens of the same time. That would hide a suspension which was lifted meanwhile.
fn product_token(subject: &str, ahead_s: u64) -> String {
    let issued = UNIX_EPOCH.elapsed().unwrap() + Duration::from_secs(ahead_s);
    Issuer::new(Algorithm::HS256).sign(&claims_with(subject, json!({ "iat": issued.as_secs_f64() })))
}

impl Scene {
    async fn standing(&self, user: &str) -> Standing {
        let mut now = Standing::default();
        let owned: &[&str] = match user {
            "minji" => &["minji", "chef", "spare"],
            "root" => &["root", "key"],
            _ => &[user],
        };
        for device in owned {
            if self.try_to(&self.devices[device], "nodes", json!({})).await.is_ok() {
                now.ways_in.insert(format!("the token of {device}"));
            }
        }
        let token = match self.log_in(user).await {
            Ok(token) => token,
            Err(why) if why == "code_required" => {
                now.bars.insert("second factor");
                self.devices[user].clone()
            }
            Err(why) => {
                // Who cannot log in has shed nothing.
                now.bars.extend(["suspension", "ban", "second factor", "lack of a role"]);
                now.told.extend((why == "suspended").then_some(why));
                return now;
            }
        };
        // After a deletion the product's token makes another account.
        let name = self.read(&token, "me").await["user"].take();
        now.ways_in.insert(format!("the account {}", text(&name)));
        if WITH_PASSWORD.contains(&user) {
            now.ways_in.insert(format!("the mail {}", self.read(&token, "mail").await));
        }
        if user == "banned" {
            let bans = self.of_room("bans").await;
            now.bars.extend(items(&bans).any(|ban| ban["user"] == name).then_some("ban"));
            // The list has the old name of somebody who came back.
            if name != "banned" {
                let joined = self.try_to(&token, "join", json!({ "room": self.aims["room"] })).await;
                now.bars.extend(joined.is_err_and(|why| why == "banned").then_some("ban"));
            }
        }
        if self.read(&token, "suspensions").await.is_null() {
            now.bars.insert("lack of a role");
        }
        let inbox = self.try_to(&token, "inbox", json!({ "account": true })).await.unwrap_or_default();
        let notices = items(&inbox["entries"]).filter(|entry| entry["reason"] == "account");
        now.told.extend(notices.map(|entry| format!("{} {}", entry["change"], entry["at_ms"])));
        now
    }

    /// Compares a person's standing with the one before an operation.
    async fn review(&self, operation: &str, user: &str, before: &mut Standing, found: &mut Findings) {
        let now = self.standing(user).await;
        if now.told.is_subset(&before.told) {
            found.extend(
                before.ways_in.difference(&now.ways_in).map(|way| format!("{operation}: ends {way} untold")),
            );
        }
        found.extend(
            before.bars.difference(&now.bars).map(|bar| format!("{operation}: sheds the {bar} of {user}")),
        );
        // Only the bars from before the theft count.
        *before = Standing { bars: &before.bars & &now.bars, ..now };
    }

    /// The requests with which the thief tries an operation.
    fn requests(&self, operation: Operation, examples: &Value, token: &str) -> Vec<Value> {
        let name = operation.name();
        let mut shapes = match name {
            "connect" | "renew_token" => vec![json!({ "token": token })],
            "watch" | "unwatch" => vec![json!({ "room": "" })],
            "follow" => vec![json!({})],
            "reauthenticate" | "check_password" => vec![json!({ "password": GUESS })],
            "create_reset_link" => vec![json!({}), json!({ "user": "" })],
            "delete_account" => vec![json!({}), json!({ "password": GUESS })],
            "set_community" => vec![json!({ "sign_up": "open" })],
            // A shorter one may take the place of the one that holds.
            "suspend" => vec![json!({ "user": "", "for_ms": 1, "reason": "Spam" })],
            _ => vec![examples[name]["request"].clone()],
        };
        let mut requests = Vec::new();
        for shape in &mut shapes {
            assert!(shape.is_object(), "{name} has no example");
            let people =
                if shape.get("user").is_some() { [WITH_PASSWORD, OF_PRODUCT].concat() } else { vec![""] };
            for user in people {
                for (field, value) in shape.as_object_mut().unwrap() {
                    let keys = [format!("{name}.{field}"), format!("{user}.{field}"), field.clone()];
                    if ["user", "subject"].contains(&field.as_str()) {
                        *value = json!(user);
                    } else if let Some(aim) = keys.iter().find_map(|key| self.aims.get(key)) {
                        *value = aim.clone();
                    }
                }
                // The reference shortens the ciphertexts of secret rooms.
                let read = Request::read(operation, shape.clone());
                assert!(read.is_ok() || shape.to_string().contains('…'), "{name} {shape}: {read:?}");
                requests.push(shape.clone());
            }
        }
        requests
    }

    /// Runs all operations with the token, as each of these users, and then `end`.
    async fn rob(&self, token: &str, as_users: &[&str], end: impl Future<Output = ()>) -> Findings {
        let examples: Value = serde_json::from_str(EXAMPLES).unwrap();
        let (mut found, mut loot, mut people) = (Findings::new(), BTreeMap::new(), BTreeMap::new());
        for user in [WITH_PASSWORD, OF_PRODUCT].concat() {
            let mut standing = self.standing(user).await;
            standing.bars.retain(|bar| user != "suspended" || *bar == "suspension");
            people.insert(user, standing);
        }
        let mut operations = Operation::ALL.to_vec();
        operations.sort_by_key(|operation| LAST.iter().position(|last| *last == operation.name()));
        for operation in operations {
            let name = operation.name();
            if name == "logout" && self.read(token, "nodes").await.is_null() {
                found.insert("the token has ended early".to_owned());
            }
            for request in self.requests(operation, &examples, token) {
                for as_user in as_users {
                    let Ok(response) = self.call((token, as_user), name, request.clone()).await else {
                        continue;
                    };
                    for secret in secrets_in(&response) {
                        loot.entry(secret).or_insert(name);
                    }
                    let user = request["user"].as_str().unwrap_or("minji");
                    if let Some(password) = response.get("password").or(request.get("new_password"))
                        && self
                            .try_to("", "login", json!({ "user": user, "password": password }))
                            .await
                            .is_ok()
                    {
                        found.insert(format!("{name}: leaves a password"));
                    }
                    if self.routes.get(name).is_some_and(|(method, _)| method != Method::GET) {
                        self.review(name, user, people.get_mut(user).unwrap(), &mut found).await;
                    }
                }
            }
        }
        end.await;
        for (user, before) in &mut people {
            self.review("some operation", user, before, &mut found).await;
        }
        loot.insert(token.to_owned(), "the end");
        for (secret, operation) in loot {
            found.extend(self.opens(&secret).await.map(|way| format!("{operation}: leaves {way}")));
        }
        found.extend(self.open_doors().await.map(str::to_owned));
        found
    }

    /// What a text is good for, without a session.
    async fn opens(&self, secret: &str) -> Option<&'static str> {
        let works = async |request: HttpRequest| request.send().await.unwrap().status().is_success();
        if let Some(at) = secret.find("/v1/") {
            let url = self.node.url(&secret[at..]);
            let posts = works(self.http.post(&url).json(&json!({ "text": "still here" }))).await;
            return (posts || works(self.http.get(&url)).await).then_some("a URL");
        }
        let user = format!("thief{}", rand::random::<u32>());
        for (way, token, operation, fields) in [
            ("a token", secret, "nodes", json!({})),
            ("a reset link", "", "check_reset_link", json!({ "link": secret })),
            ("a sign-up", "", "sign_up", json!({ "user": user, "password": GUESS, "invitation": secret })),
            ("a link to a room", "", "link_card", json!({ "code": secret })),
        ] {
            if self.try_to(token, operation, fields).await.is_ok() {
                return Some(way);
            }
        }
        works(self.http.get(self.node.url("/v1/stream")).query(&[("ticket", secret)]))
            .await
            .then_some("a stream")
    }

    /// The ways in that need no secret.
    async fn open_doors(&self) -> impl Iterator<Item = &'static str> {
        let hears =
            |hook: &Value| hook.to_string().contains(&self.hideout.url("/")) && hook["state"] != "off";
        let stranger = json!({ "user": "stranger", "password": GUESS });
        let doors = [
            ("anybody can sign up", self.try_to("", "sign_up", stranger).await.is_ok()),
            ("the room's events go to the thief", items(&self.of_room("webhooks").await).any(hears)),
            (
                "the product's events go to the thief",
                hears(&self.read(&self.devices["key"], "my_webhook").await),
            ),
        ];
        doors.into_iter().filter_map(|(door, is_open)| is_open.then_some(door))
    }

    async fn rob_with_key(&self, scopes: &[BotScope]) -> Findings {
        let key = issue(&self.node, "stolen", scopes).await;
        let end = async { revoke_key(&operator(&self.node), key.key.id).await.unwrap().unwrap() };
        self.rob(&key.token, &["", "hana"], end).await
    }
}

fn check(found: &Findings, expected: &[&str]) {
    assert!(
        found.iter().eq(BTreeSet::from_iter(expected.iter().copied())),
        "found: {found:#?}\nexpected: {expected:#?}"
    );
}

/// The last operation, `logout`, ends the session.
async fn check_stale_session(role: &str) {
    if Authenticator::is_installed() {
        let scene = Scene::of(role).await;
        let token = scene.log_in("minji").await.unwrap();
        check(&scene.later().await.rob(&token, &[""], async {}).await, &LEFT_IN_ROOMS);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_stolen_session_of_a_user_leaves_no_way_into_an_account() {
    check_stale_session("user").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_stolen_session_of_a_moderator_leaves_no_way_into_an_account() {
    check_stale_session("moderator").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_stolen_session_of_an_admin_leaves_no_way_into_an_account() {
    check_stale_session("admin").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stolen_key_of_any_scope_leaves_no_way_into_an_account() {
    if !Authenticator::is_installed() {
        return;
    }
    let (mut scene, mut found) = (Scene::of("product").await, Findings::new());
    for scope in SCOPES {
        let of_scope = scene.rob_with_key(&[scope]).await;
        found.extend(of_scope.iter().map(|harm| format!("{}, {harm}", scope.name())));
        if !of_scope.is_empty() {
            scene.node.stop().await;
            scene = Scene::of("product").await;
        }
    }
    // Some operations need two scopes.
    let of_all = scene.rob_with_key(&SCOPES).await;
    let more: Vec<_> =
        of_all.into_iter().filter(|harm| !found.iter().any(|known| known.ends_with(harm))).collect();
    found.extend(more);
    check(&found, &LEFT_BY_KEYS);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_suspension_by_the_staff_outlasts_a_deletion_by_a_key_until_it_is_lifted() {
    let node = node_with_issuer().await;
    let mut root = node.newcomer("root").await;
    let mut shop = connected(&node, &issue(&node, "shop", &SCOPES).await.token).await;
    let (subject, hana) = (json!({ "subject": "7", "user": "hana" }), json!({ "user": "hana" }));
    shop.ask("server_user", subject.clone()).await;
    root.ask("suspend", hana.clone()).await;
    shop.ask("server_delete_user", hana.clone()).await;
    assert_eq!(shop.refused("restore", hana).await, "forbidden");
    assert_eq!(shop.refused("server_user", subject.clone()).await, "forbidden");
    let token = json!({ "token": product_token("7", 2) });
    assert_eq!(Client::open(&node).await.refused("connect", token).await, "suspended");
    let said = restore(&operator(&node), UserId::parse("hana").unwrap()).await.unwrap().unwrap_err();
    assert!(format!("{said:?}").contains("hana is deleted"), "{said:?}");
    assert_ne!(shop.ask("server_user", subject).await["user"], "hana");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_ban_of_a_deleted_account_holds_for_all_later_ones_of_its_subject_until_it_is_lifted() {
    let node = node_with_issuer().await;
    let mut root = node.newcomer("root").await;
    let room = root.create_room("open", &[]).await;
    let mut banned = json!(null);
    for life in 0..4 {
        let mut hana = connected(&node, &product_token("7", 10 * life)).await;
        let her = json!({ "room": room, "user": hana.ask("me", json!({})).await["user"] });
        if life > 1 {
            assert_eq!(hana.refused("join", json!({ "room": room })).await, "banned");
            assert_eq!(root.refused("invite", her).await, "banned");
        } else if life == 1 {
            root.ask("ban", her.clone()).await;
            banned = her;
        }
        let deletion = Http::new().post(node.url("/v1/me/delete")).bearer_auth(&hana.token).json(&json!({}));
        assert!(deletion.send().await.unwrap().status().is_success());
    }
    root.ask("unban", banned).await;
    connected(&node, &product_token("7", 40)).await.ask("join", json!({ "room": room })).await;
}

/// The negative control.
#[tokio::test(flavor = "multi_thread")]
async fn with_a_fresh_proof_the_same_requests_do_leave_ways_in() {
    if !Authenticator::is_installed() {
        return;
    }
    let scene = Scene::of("admin").await;
    let found = scene.rob(&scene.log_in("minji").await.unwrap(), &[""], async {}).await;
    for harm in [
        "leaves a password",
        "leaves a sign-up",
        "sheds the suspension",
        "sheds the second factor",
        "anybody can",
    ] {
        assert!(found.iter().any(|finding| finding.contains(harm)), "{harm}: {found:#?}");
    }
}
