//! Promise: what holds for a while holds for that long, messages have the right time, and a room keeps its order,
//! whatever the clocks of the nodes show.

use std::time::{Duration, Instant};

use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{ClientError, SendAck, SendMessage};
use madang_test_support::wait_for;
use madang_tests::clock::{NodeClock, now_ms};
use madang_tests::cluster::{Ground, TestCluster, WHOLE_WITHIN};
use madang_tests::node::Node;
use madang_tests::people::{LIMIT, Person, read_forwards};
use reqwest::Method;
use serde_json::{Value, json};

const MINUTE_MS: u64 = 60_000;
/// By how much one node's clock is wrong.
const AHEAD_S: u32 = 300;
/// How wrong a time may be: a busy machine answers late, and clocks are compared every other second.
const OFF_MAX_MS: u64 = 20_000;
/// Rooms, so that each node decides for some of them.
const ROOMS: usize = 6;

/// Somebody at some node.
struct SignedIn<'a> {
    person: &'a Person,
    url: &'a str,
}

impl SignedIn<'_> {
    async fn ask(&self, method: Method, path: &str, body: Value) -> Result<Value, ClientError> {
        let http = self.person.http(self.url);
        patiently(LIMIT, || http.request(method.clone(), path, &Value::Null, Some(&body))).await
    }

    async fn done(&self, method: Method, path: &str, body: Value) -> Value {
        self.ask(method, path, body).await.unwrap_or_else(|error| panic!("{path} at {}: {error}", self.url))
    }

    async fn send(&self, room: &str, cid: &str) -> Result<SendAck, ClientError> {
        let http = self.person.http(self.url);
        patiently(LIMIT, || http.send(SendMessage { room, cid, text: cid, after: None })).await
    }
}

/// The refusal says how long it holds: nearly all of `for_ms`.
#[track_caller]
fn assert_holds<T: std::fmt::Debug>(refused: Result<T, ClientError>, name: &str, for_ms: u64) {
    let error = refused.expect_err(name);
    let left_ms =
        error.refusal().filter(|refusal| refusal.is(name)).and_then(|refusal| refusal.retry_after_ms);
    let left_ms = left_ms.unwrap_or_else(|| panic!("not `{name}` for a while but {error}"));
    assert!((for_ms - OFF_MAX_MS..=for_ms).contains(&left_ms), "{name}: {left_ms} ms of {for_ms}");
}

/// Waits for the end of something that was to hold for `for_ms` since `begun`.
async fn ends<T>(what: &str, begun: Instant, for_ms: u64, attempt: impl AsyncFn() -> Result<T, ClientError>) {
    let limit = Duration::from_millis(for_ms + OFF_MAX_MS);
    wait_for(&format!("the end of a {what}"), limit, || async { attempt().await.ok() }).await;
    // Between nodes a second may be missing: so exactly they know how late it is.
    assert!(
        begun.elapsed() + Duration::from_secs(1) >= Duration::from_millis(for_ms),
        "the {what} was short"
    );
}

/// Keeps order in a room: the owner from one node, jun on another, by a clock that is the same for both.
async fn keep_order(owner: &SignedIn<'_>, jun: &SignedIn<'_>, room: &str, round: &str) {
    let cid = |name: &str| format!("{round}-{name}");
    let at = format!("/v1/rooms/{room}");
    let who = |for_ms: u64| json!({ "user": jun.person.user, "for_ms": for_ms });
    let first = jun.send(room, &cid("first")).await.unwrap();
    assert!(first.at_ms.abs_diff(now_ms()) < OFF_MAX_MS, "said at {}, and it is {}", first.at_ms, now_ms());

    owner.done(Method::POST, &format!("{at}/mutes"), who(MINUTE_MS)).await;
    assert_holds(jun.send(room, &cid("muted")).await, "muted", MINUTE_MS);
    let begun = Instant::now();
    owner.done(Method::POST, &format!("{at}/mutes"), who(3_000)).await;
    ends("mute", begun, 3_000, async || jun.send(room, &cid("muted")).await).await;

    owner.done(Method::PATCH, &at, json!({ "slow_mode_s": 60 })).await;
    assert_holds(jun.send(room, &cid("slow")).await, "slow_mode", MINUTE_MS);
    owner.done(Method::PATCH, &at, json!({ "slow_mode_s": 0 })).await;

    let link = owner.done(Method::POST, &format!("{at}/links"), json!({ "for_ms": 2 * MINUTE_MS })).await;
    let over = owner.done(Method::POST, &format!("{at}/links"), json!({ "for_ms": 1 })).await;
    let path = |link: &Value| format!("/v1/links/{}/join", link["code"].as_str().expect("a code"));
    owner.done(Method::POST, &format!("{at}/bans"), who(MINUTE_MS)).await;
    assert_holds(jun.ask(Method::POST, &path(&link), json!({})).await, "banned", MINUTE_MS);
    let begun = Instant::now();
    owner.done(Method::POST, &format!("{at}/bans"), who(3_000)).await;
    ends("ban", begun, 3_000, async || jun.ask(Method::POST, &path(&link), json!({})).await).await;
    jun.done(Method::POST, &format!("{at}/leave"), json!({})).await;
    let refused = jun.ask(Method::POST, &path(&over), json!({})).await.expect_err("a link that is over");
    assert!(refused.is("link_expired"), "{refused}");
    jun.done(Method::POST, &path(&link), json!({})).await;

    let said = json!({ "status": { "text": "lunch", "for_ms": MINUTE_MS } });
    let mine = jun.done(Method::PATCH, "/v1/me/presence", said).await;
    let expires_ms = mine["status"]["expires_ms"].as_u64().expect("an end");
    assert!(expires_ms.abs_diff(now_ms() + MINUTE_MS) < OFF_MAX_MS, "{mine} at {}", now_ms());
}

#[tokio::test(flavor = "multi_thread")]
async fn nodes_whose_clocks_differ_by_minutes_behave_as_if_they_did_not() {
    let Some(clock) = NodeClock::ahead(AHEAD_S) else { return };
    let mut cluster = TestCluster::prepare(3, Ground::default());
    for (name, value) in clock.settings() {
        cluster.node_mut(1).set(name, &value);
    }
    cluster.start_all();
    cluster.wait_whole(WHOLE_WITHIN).await;
    let urls = cluster.urls();
    let (owner, jun) = (Person::sign_up(&urls[0], "owner").await, Person::sign_up(&urls[1], "jun").await);
    let mut rooms = Vec::new();
    for number in 0..ROOMS {
        let room = owner.open_room(&urls[number % 3], "yard").await;
        patiently(LIMIT, || async { jun.http(&urls[0]).join(&room).await.map(drop) }).await.unwrap();
        rooms.push(room);
    }
    for round in ["wrong", "right"] {
        let scenes = rooms.iter().enumerate().map(|(number, room)| {
            let owner = SignedIn { person: &owner, url: &urls[number % 3] };
            let jun = SignedIn { person: &jun, url: &urls[(number + 1 + number / 3) % 3] };
            async move { keep_order(&owner, &jun, room, round).await }
        });
        futures_util::future::join_all(scenes).await;
        clock.set_ahead(0);
    }
    for room in &rooms {
        let log = read_forwards(&owner.http(&urls[2]), room).await;
        let seqs: Vec<u64> = log.iter().map(|event| event.seq).collect();
        assert_eq!(seqs, (1..=seqs.len() as u64).collect::<Vec<_>>());
        let times: Vec<u64> = log.iter().map(|event| event.at_ms).collect();
        assert!(times.is_sorted(), "{times:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn one_wrong_time_does_not_outlive_its_cause() {
    let dir = tempfile::tempdir().unwrap();
    let Some(clock) = NodeClock::ahead(2 * 60 * 60) else { return };
    let settings = clock.settings();
    let settings: Vec<(&str, &str)> = settings.iter().map(|(name, value)| (*name, value.as_str())).collect();
    let node = Node::start(dir.path(), &settings).await;
    let (owner, jun) = (Person::sign_up(&node.url, "owner").await, Person::sign_up(&node.url, "jun").await);
    let room = owner.open_room(&node.url, "yard").await;
    let (owner, jun) =
        (SignedIn { person: &owner, url: &node.url }, SignedIn { person: &jun, url: &node.url });
    jun.done(Method::POST, &format!("/v1/rooms/{room}/join"), json!({})).await;
    let ahead = jun.send(&room, "ahead").await.unwrap();
    assert!(ahead.at_ms > now_ms() + 60 * MINUTE_MS, "the clock is ahead");

    clock.set_ahead(0);
    let mut number = 0;
    wait_for("messages have the right time again", LIMIT, || {
        number += 1;
        let cid = format!("c{number}");
        let (jun, room) = (&jun, &room);
        async move {
            let sent = jun.send(room, &cid).await.unwrap();
            (sent.at_ms.abs_diff(now_ms()) < OFF_MAX_MS).then_some(())
        }
    })
    .await;
    keep_order(&owner, &jun, &room, "right").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mention_by_a_clock_that_was_behind_stays_in_the_inbox() {
    let dir = tempfile::tempdir().unwrap();
    let Some(clock) = NodeClock::ahead(0) else { return };
    let settings = clock.settings();
    let settings: Vec<(&str, &str)> = settings.iter().map(|(name, value)| (*name, value.as_str())).collect();
    let node = Node::start(dir.path(), &settings).await;
    let (owner, jun) = (Person::sign_up(&node.url, "owner").await, Person::sign_up(&node.url, "jun").await);
    let room = owner.open_room(&node.url, "yard").await;
    let (owner, jun) =
        (SignedIn { person: &owner, url: &node.url }, SignedIn { person: &jun, url: &node.url });
    jun.done(Method::POST, &format!("/v1/rooms/{room}/join"), json!({})).await;
    let mut number = 0;
    let mut shows = async |what: &str, is_right: bool| {
        wait_for(what, LIMIT, || {
            number += 1;
            let (cid, owner, room) = (format!("c{number}"), &owner, &room);
            async move {
                let sent = owner.send(room, &cid).await.unwrap();
                ((sent.at_ms.abs_diff(now_ms()) < OFF_MAX_MS) == is_right).then_some(())
            }
        })
        .await;
    };
    let unread = async || {
        jun.person
            .http(&node.url)
            .request::<Value>(Method::GET, "/v1/me/inbox", &Value::Null, None::<&Value>)
            .await
            .unwrap()["unread"]
            .clone()
    };

    clock.set_behind(400 * 24 * 60 * 60);
    shows("the clock is behind", false).await;
    let mention = json!({ "cid": "m", "text": "look", "mentions": { "users": [jun.person.user] } });
    owner.done(Method::POST, &format!("/v1/rooms/{room}/messages"), mention).await;
    wait_for("it is in the inbox", LIMIT, async || (unread().await == 1).then_some(())).await;

    clock.set_ahead(0);
    shows("the clock is right again", true).await;
    assert_eq!(unread().await, 1);
}
