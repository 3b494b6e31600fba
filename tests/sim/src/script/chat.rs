//! The steps of a script that people take. `madang_tests::people` has more.

use std::time::Duration;

use futures_util::future::join_all;
use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{ClientError, HttpClient, NodeUrls, SendMessage};
use madang_model::id::ShardId;
use madang_tests::people::{LIMIT, Person};
use reqwest::Method;
use serde_json::Value;
use tokio::time::{sleep, timeout};

use super::{SimCluster, millis};

impl SimCluster {
    /// Signs these people up.
    pub(crate) async fn people<const N: usize>(self, names: [&str; N]) -> [Person; N] {
        let url = self.any().url();
        join_all(names.map(|name| Person::sign_up(&url, name))).await.try_into().expect("one for each name")
    }

    /// Signs somebody up whose account is in a shard that is `wanted`. The name begins with `prefix`.
    pub(crate) async fn person_in(self, prefix: &str, wanted: impl Fn(ShardId) -> bool) -> Person {
        let mut names = (0..10_000).map(|number| format!("{prefix}{number}"));
        let name = names.find(|name| wanted(self.shard_of_user(name))).expect("a name in such a shard");
        Person::sign_up(&self.any().url(), &name).await
    }

    /// An open room that the first of these people owns and the others have joined.
    pub(crate) async fn room_of(self, people: &[&Person]) -> String {
        self.room_in(people, |_| true).await
    }

    /// The same in a shard that is `wanted`. The owner deletes the rooms that land in other shards.
    pub(crate) async fn room_in(self, people: &[&Person], wanted: impl Fn(ShardId) -> bool) -> String {
        let (url, owner) = (self.any().url(), people[0]);
        loop {
            let room = owner.open_room(&url, "yard").await;
            if wanted(self.shard_of_room(&room)) {
                join_all(people[1..].iter().map(|person| person.join(&url, &room))).await;
                return room;
            }
            let (http, path) = (owner.http(&url), format!("/v1/rooms/{room}"));
            let deleted = http.request::<Value>(Method::DELETE, &path, &Value::Null, None::<&Value>).await;
            deleted.expect("the room is deleted");
        }
    }

    /// Sends one message, again and again at the nodes that run, and fails unless it is acknowledged in time.
    pub(crate) async fn assert_next_send_acked_within(self, sender: &Person, room: &str, limit: Duration) {
        let nodes: NodeUrls = self.urls().join(",").parse().expect("addresses");
        let http = HttpClient::among(&nodes, limit).expect("an HTTP client").with_token(&sender.token);
        let cid = format!("next-{}", rand::random::<u32>());
        let acked = async {
            while let Err(error) = http.send(SendMessage { room, cid: &cid, text: &cid, after: None }).await {
                assert!(error.is_temporary(), "{error}");
                sleep(millis(50)).await;
            }
        };
        timeout(limit, acked).await.unwrap_or_else(|_| panic!("no ack within {limit:?}"));
    }
}

/// Sends a message whose `cid` is its text, repeats it after temporary errors, and returns its `seq`.
pub(crate) async fn say(person: &Person, url: &str, room: &str, text: &str) -> u64 {
    let http = person.http(url);
    let send = || http.send(SendMessage { room, cid: text, text, after: None });
    patiently(LIMIT, send).await.expect("an ack").seq
}

/// One GET request; `path` includes the query.
pub(crate) async fn get(person: &Person, url: &str, path: &str) -> Result<Value, ClientError> {
    person.http(url).request(Method::GET, path, &Value::Null, None::<&Value>).await
}

/// One POST request.
pub(crate) async fn post(person: &Person, url: &str, path: &str, body: Value) -> Result<Value, ClientError> {
    person.http(url).request(Method::POST, path, &Value::Null, Some(&body)).await
}
