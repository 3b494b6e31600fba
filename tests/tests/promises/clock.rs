//! Promise: a node follows a real clock that is set, and loses nothing by a time that was wrong.

use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{ClientError, SendAck, SendMessage};
use madang_test_support::wait_for;
use madang_tests::clock::{NodeClock, now_ms};
use madang_tests::node::Node;
use madang_tests::people::{LIMIT, Person};
use reqwest::Method;
use serde_json::{Value, json};

/// How wrong a time may be: a busy machine answers late, and clocks are compared every other second.
const OFF_MAX_MS: u64 = 20_000;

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
