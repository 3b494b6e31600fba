//! The steps of a script that people take. `madang_tests::people` has more.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::join_all;
use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{ClientError, HttpClient, NodeUrls, SendMessage};
use madang_model::id::ShardId;
use madang_tests::checker;
use madang_tests::people::{LIMIT, Person};
use madang_tests::workload::{Chat, Workload, read_back};
use reqwest::Method;
use serde_json::Value;
use tokio::time::{sleep, timeout};

use super::{SimCluster, millis, secs};
use crate::timeline::note;

/// A workload of 20 messages a second. Each message costs real time, also while a script only waits.
pub(crate) const LIGHT_CHAT: Chat =
    Chat { writers: 4, readers: 3, followers: 0, rooms: 4, sends_per_second: 5, window: 8 };

/// The length of a pasted message.
pub(crate) const PASTED_BYTES: usize = 16_000;

impl SimCluster {
    /// Signs these people up.
    pub(crate) async fn people<const N: usize>(self, names: [&str; N]) -> [Person; N] {
        let url = self.any().url();
        join_all(names.map(|name| Person::sign_up(&url, name))).await.try_into().expect("one for each name")
    }

    /// Signs so many people up, as `person0`, `person1` and so on.
    pub(crate) async fn crowd(self, count: usize) -> Vec<Person> {
        let urls = self.urls();
        let names = (0..count).map(|number| format!("person{number}")).zip(urls.iter().cycle());
        join_all(names.map(async |(name, url)| Person::sign_up(url, &name).await)).await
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

    /// One such room in each shard, in the order of the shards. The owner also keeps the rooms that were not needed.
    pub(crate) async fn room_in_each_shard(self, people: &[&Person]) -> Vec<String> {
        let (url, shards, mut rooms) = (self.any().url(), self.slots().shards(), BTreeMap::new());
        while rooms.len() < usize::from(shards) {
            let opened = join_all((0..shards).map(|_| people[0].open_room(&url, "yard"))).await;
            rooms.extend(opened.into_iter().map(|room| (self.shard_of_room(&room), room)));
        }
        for person in &people[1..] {
            join_all(rooms.values().map(|room| person.join(&url, room))).await;
        }
        rooms.into_values().collect()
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

    /// Ends a chat, and compares all that its clients received with the logs on the nodes that run.
    pub(crate) async fn assert_nothing_lost(self, chat: Workload) {
        let (host, rooms) = (chat.host.clone(), chat.rooms.clone());
        let mut settled = chat.settle(secs(30)).await;
        settled.record.first_shards = Some(self.slots().first_shards());
        settled.assert_complete();
        let verdict = checker::check(&settled.record, &read_back(&self.urls(), &host, &rooms).await);
        assert!(verdict.is_clean(), "{verdict}");
        assert!(verdict.acked > 0, "not much of a test: {verdict}");
    }
}

/// Sends a message whose `cid` is its text, repeats it after temporary errors, and returns its `seq`.
pub(crate) async fn say(person: &Person, url: &str, room: &str, text: &str) -> u64 {
    let http = person.http(url);
    let send = || http.send(SendMessage { room, cid: text, text, after: None });
    patiently(LIMIT, send).await.expect("an ack").seq
}

/// Sends so many long messages at once, each with one try. Returns how many were acknowledged.
pub(crate) async fn paste(person: &Person, url: &str, room: &str, count: usize) -> usize {
    let (http, text) = (person.http(url), "x".repeat(PASTED_BYTES));
    let cids: Vec<String> = (0..count).map(|_| rand::random::<u64>().to_string()).collect();
    let sends = cids.iter().map(|cid| http.send(SendMessage { room, cid, text: &text, after: None }));
    let errors: Vec<ClientError> = join_all(sends).await.into_iter().filter_map(Result::err).collect();
    if let Some(error) = errors.first() {
        note(format_args!("{} pasted messages have failed, the first with: {error}", errors.len()));
    }
    count - errors.len()
}

/// One GET request; `path` includes the query.
pub(crate) async fn get(person: &Person, url: &str, path: &str) -> Result<Value, ClientError> {
    person.http(url).request(Method::GET, path, &Value::Null, None::<&Value>).await
}

/// A request with a body, which is repeated after temporary errors.
pub(crate) async fn request(
    person: &Person,
    url: &str,
    method: Method,
    path: &str,
    body: Value,
) -> Result<Value, ClientError> {
    let http = person.http(url);
    patiently(LIMIT, || http.request(method.clone(), path, &Value::Null, Some(&body))).await
}

/// One POST request.
pub(crate) async fn post(person: &Person, url: &str, path: &str, body: Value) -> Result<Value, ClientError> {
    person.http(url).request(Method::POST, path, &Value::Null, Some(&body)).await
}
