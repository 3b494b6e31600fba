//! Each way in which a session ends, against each thing that its device receives. Every thing has a session of its own, so
//! that no other use has closed it. `tests/browser/session-ends.test.mjs` has what a device holds.

use std::sync::{Arc, Mutex};

use madang_node::config::Config;
use madang_test_support::push_service::{Browser, PushService};
use madang_test_support::{ask_until, wait_until};
use serde_json::{Value, json};

use crate::checked_http::{Http, HttpRequest};
use crate::client::Client;
use crate::files::{json_of, upload};
use crate::node::{LIMIT, PASSWORD, TestNode};
use crate::notifications::subscription;

const THINGS: [&str; 6] = ["notification", "response", "push", "stream", "file", "reset link"];
const NEWS: &str = "the quince is ripe";

macro_rules! ends {
    ($($end:ident: $gets:expr,)*) => {$(
        #[tokio::test(flavor = "multi_thread")]
        async fn $end() {
            Box::pin(check(stringify!($end), &$gets)).await;
        }
    )*};
}

ends! {
    no_end: THINGS,
    a_logout: [],
    a_logout_from_another_device: [],
    a_wipe: [],
    a_logout_by_the_staff: [],
    a_new_password: [],
    a_suspension: [],
    a_deleted_account: [],
    one_login_too_many: [],
    its_own_limit: [],
    the_age_limit: [],
    the_age_limit_of_the_staff: [],
}

fn settings(config: &mut Config) {
    crate::notifications::settings(config);
    config.safety.admins = vec!["root".to_owned()];
    config.limits.logins_per_minute = 0;
}

/// A browser's push service, and what it has shown.
struct RingingPhone {
    service: PushService,
    browser: Arc<Browser>,
    shown: Arc<Mutex<String>>,
}

impl RingingPhone {
    async fn of(device: &mut Client) -> Self {
        let (browser, shown) = (Arc::new(Browser::new()), Arc::new(Mutex::new(String::new())));
        let (reader, screen) = (Arc::clone(&browser), Arc::clone(&shown));
        let service = PushService::start(move |request| {
            screen.lock().unwrap().push_str(&String::from_utf8_lossy(&reader.decrypt(&request.body)));
            (201, Vec::new(), String::new())
        })
        .await;
        let phone = Self { service, browser, shown };
        device.ask("subscribe", subscription(&phone.service, &phone.browser)).await;
        phone
    }

    fn shows(&self, text: &str) -> bool {
        self.shown.lock().unwrap().contains(text)
    }

    async fn rings(&self) {
        wait_until("the phone rings", LIMIT, || self.shows(NEWS) || self.shows("Log in again")).await;
    }
}

async fn end_sessions(
    how: &str,
    node: TestNode,
    [root, jun]: [&mut Client; 2],
    devices: &mut [Client],
) -> TestNode {
    for device in devices {
        let session = device.session.clone();
        match how {
            "a_logout" => device.ask("logout", json!({})).await,
            "a_logout_from_another_device" => jun.ask("revoke", json!({ "session": session })).await,
            "a_wipe" => jun.ask("revoke", json!({ "session": session, "wipe": true })).await,
            "a_logout_by_the_staff" => {
                root.ask("end_session", json!({ "user": "jun", "session": session })).await
            }
            "its_own_limit" => device.ask("limit_session", json!({ "for_ms": 1 })).await,
            _ => break,
        };
    }
    let passwords = json!({ "old_password": PASSWORD, "new_password": "another kettle on the hill" });
    match how {
        "a_new_password" => drop(jun.ask("change_password", passwords).await),
        "a_suspension" => drop(root.ask("suspend", json!({ "user": "jun" })).await),
        "a_deleted_account" => drop(jun.ask("delete_account", json!({ "password": PASSWORD })).await),
        _ => {}
    }
    let limit: fn(&mut Config) = match how {
        "one_login_too_many" => |config| config.limits.sessions_per_user_max = 1,
        "the_age_limit" => |config| config.auth.session_age_ms = 1,
        "the_age_limit_of_the_staff" => |config| config.auth.staff_session_age_ms = 1,
        _ => return node,
    };
    let node = TestNode::start_in(node.stop().await, |config| {
        settings(config);
        limit(config);
    })
    .await;
    if how == "one_login_too_many" {
        node.again("jun").await;
    }
    node
}

async fn works(request: HttpRequest) -> bool {
    let status = request.send().await.unwrap().status();
    assert!(status.is_success() || [401, 403, 410].contains(&status.as_u16()), "{status}");
    status.is_success()
}

async fn check(how: &str, expected: &[&str]) {
    let node = TestNode::start_with(settings).await;
    let (mut root, mut jun) = (node.newcomer("root").await, node.newcomer("jun").await);
    if how == "the_age_limit_of_the_staff" {
        root.ask("appoint", json!({ "user": "jun", "role": "moderator" })).await;
    }
    let (room, mut ara) = (root.create_room("group", &["jun"]).await, node.newcomer("ara").await);
    root.ask("invite", json!({ "room": room, "user": "ara" })).await;
    for member in [&mut jun, &mut ara] {
        member.ask("join", json!({ "room": room })).await;
    }
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    // A webhook writes, since it has no session to lose.
    let hook = text(&root.ask("create_webhook", json!({ "room": room, "name": "News" })).await["url"]);
    let file = text(&json_of(upload(&node, &jun, &room, "a.txt", "text/plain", b"a").await).await["file"]);
    let mut devices = Vec::new();
    for _ in THINGS {
        devices.push(node.again("jun").await);
    }
    let ticket = text(&devices[3].ask("stream_ticket", json!({})).await["ticket"]);
    let signed = devices[4].ask("file_addresses", json!({ "room": room, "files": [file] })).await;
    let link = devices[5].ask("create_reset_link", json!({})).await["link"].take();
    let (phone, witness) = (RingingPhone::of(&mut devices[0]).await, RingingPhone::of(&mut ara).await);
    let tokens: Vec<String> = devices.iter().map(|device| device.token.clone()).collect();

    let node = Box::pin(end_sessions(how, node, [&mut root, &mut jun], &mut devices)).await;
    let mut listener = devices.swap_remove(2);
    drop(devices);
    let http = Http::new();
    let hook = node.url(&hook[hook.find("/v1/").unwrap()..]);
    assert!(works(http.post(hook).json(&json!({ "text": NEWS }))).await);
    witness.rings().await;
    let is_by_age = how.starts_with("the_age_limit");
    if is_by_age || how == "no_end" {
        phone.rings().await;
    }
    let responds = works(http.get(node.url("/v1/me")).bearer_auth(&tokens[1])).await;
    let streams = works(http.get(node.url("/v1/stream")).query(&[("ticket", ticket)])).await;
    let downloads = works(http.get(node.url(&text(&signed["addresses"][&file])))).await;
    let resets = works(http.post(node.url("/v1/reset-links/check")).json(&json!({ "link": link }))).await;
    if how == "no_end" {
        assert_eq!(listener.hears(&room).await.1, NEWS);
    } else {
        listener.closed().await;
    }
    let mut again = Client::open(&node).await;
    let id = again.begin("connect", json!({ "token": tokens[2] })).await;
    let listens = again.reply(id).await["error"].is_null();
    let got = THINGS.into_iter().zip([phone.shows(NEWS), responds, listens, streams, downloads, resets]);
    assert_eq!(got.filter_map(|(thing, has)| has.then_some(thing)).collect::<Vec<_>>(), expected);

    if is_by_age {
        assert!(!phone.shows(&room), "the last notification tells nothing of its cause");
        let user = madang_model::id::UserId::parse("jun").unwrap();
        ask_until("it was the last", LIMIT, async || {
            let reader = node.cluster().reader_of_user(&user).await.unwrap();
            reader.callee(&user, None).await.unwrap().settings.devices.is_empty()
        })
        .await;
    }
}
