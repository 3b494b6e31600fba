//! Promise: what holds for a while holds for that long, messages have the right time, and a room keeps its order,
//! whatever the clocks of the nodes show.

use std::time::{Duration, Instant};

use futures_util::future::join_all;
use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{ClientError, SendAck, SendMessage};
use madang_test_support::ask_until;
use madang_tests::clock::now_ms;
use madang_tests::people::{LIMIT, Person, read_forwards};
use reqwest::Method;
use serde_json::{Value, json};

use crate::script::{Script, SimCluster, request};

const MINUTE_MS: u64 = 60_000;
/// How wrong a time may be: clocks are compared every other second.
const OFF_MAX_MS: u64 = 5_000;

scripts![
    nodes_whose_clocks_differ_by_minutes_behave_as_if_they_did_not,
    one_wrong_time_does_not_outlive_its_cause
];

fn nodes_whose_clocks_differ_by_minutes_behave_as_if_they_did_not() -> Script {
    let five_minutes_ahead = |cluster: SimCluster| cluster.set_clock(cluster.nodes::<2>()[1], 300_000);
    Script::nodes(3).shards(6).before_start(five_minutes_ahead).run(async |cluster| {
        let (urls, [owner]) = (cluster.urls(), cluster.people(["owner"]).await);
        let jun = Person::sign_up(&urls[1], "jun").await;
        let rooms = cluster.room_in_each_shard(&[&owner, &jun]).await;
        for round in ["wrong", "right"] {
            let scenes = rooms.iter().enumerate().map(|(number, room)| {
                let owner = SignedIn { person: &owner, url: &urls[number % 3] };
                let jun = SignedIn { person: &jun, url: &urls[(number + 1 + number / 3) % 3] };
                async move { keep_order(&owner, &jun, room, round).await }
            });
            join_all(scenes).await;
            cluster.set_clock(cluster.nodes::<2>()[1], 0);
        }
        for room in &rooms {
            let log = read_forwards(&owner.http(&urls[2]), room).await;
            let seqs: Vec<u64> = log.iter().map(|event| event.seq).collect();
            assert_eq!(seqs, (1..=seqs.len() as u64).collect::<Vec<_>>());
            let times: Vec<u64> = log.iter().map(|event| event.at_ms).collect();
            assert!(times.is_sorted(), "{times:?}");
        }
    })
}

fn one_wrong_time_does_not_outlive_its_cause() -> Script {
    let two_hours_ahead = |cluster: SimCluster| cluster.set_clock(cluster.nodes::<1>()[0], 7_200_000);
    Script::nodes(1).before_start(two_hours_ahead).run(async |cluster| {
        let (url, [owner, jun]) = (&cluster.any().url(), cluster.people(["owner", "jun"]).await);
        let room = cluster.room_of(&[&owner, &jun]).await;
        let (owner, jun) = (SignedIn { person: &owner, url }, SignedIn { person: &jun, url });
        let ahead = jun.send(&room, "ahead").await.unwrap();
        assert!(ahead.at_ms > now_ms() + 60 * MINUTE_MS, "the clock is ahead");

        cluster.set_clock(cluster.any(), 0);
        let mut number = 0;
        ask_until("messages have the right time again", LIMIT, async || {
            number += 1;
            jun.send(&room, &format!("c{number}")).await.unwrap().at_ms.abs_diff(now_ms()) < OFF_MAX_MS
        })
        .await;
        keep_order(&owner, &jun, &room, "right").await;
    })
}

/// Somebody at some node.
struct SignedIn<'a> {
    person: &'a Person,
    url: &'a str,
}

impl SignedIn<'_> {
    async fn ask(&self, method: Method, path: &str, body: Value) -> Result<Value, ClientError> {
        request(self.person, self.url, method, path, body).await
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
    ask_until(&format!("the end of a {what}"), limit, async || attempt().await.is_ok()).await;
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
