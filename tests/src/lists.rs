//! A small world in which every operation that reads many shards has something to return, for tests that compare the responses.

use madang_loadtest::accounts::patiently;
use madang_loadtest::client::ClientError;
use madang_test_support::ask_until;
use reqwest::Method;
use serde_json::{Value, json};

use crate::people::{LIMIT, Person};

/// Others than the reader. Each has a room of each kind with her.
const PEOPLE: usize = 10;
/// So small that each list has further pages.
const PAGE: &str = "limit=7";

/// The reader of the lists, and what they are read with.
pub struct FullLists {
    reader: Person,
    /// Each path, and the field of its response that must not be empty.
    paths: Vec<(String, &'static str)>,
}

impl FullLists {
    /// The reader, whom `safety.admins` must name.
    pub const ADMIN: &str = "minji";

    /// Makes the people and their rooms, and waits for their notifications.
    pub async fn fill(url: &str) -> Self {
        let reader = Person::sign_up(url, Self::ADMIN).await;
        let hall = reader.open_room(url, "hall").await;
        for number in 0..PEOPLE {
            let other = Person::sign_up(url, &format!("person{number}")).await;
            other.join(url, &hall).await;
            meet(url, (&reader, &other), number).await;
        }
        let banned = Person::sign_up(url, "banned").await;
        post(url, &reader, &format!("/v1/rooms/{hall}/bans"), json!({ "user": banned.user })).await;
        let paged = [
            ("/v1/rooms?", "rooms"),
            ("/v1/open-rooms?", "rooms"),
            ("/v1/all-rooms?", "rooms"),
            ("/v1/me/mentions?", "mentions"),
            ("/v1/me/threads?", "threads"),
            ("/v1/me/saved?", "saved"),
            ("/v1/me/contacts?", "contacts"),
            ("/v1/me/inbox?", "entries"),
            ("/v1/people?", "users"),
            ("/v1/users?prefix=p&", "users"),
            ("/v1/accounts?", "accounts"),
            ("/v1/audit?", "entries"),
            (&format!("/v1/rooms/{hall}/members?"), "members"),
            (&format!("/v1/rooms/{hall}/members?search=p&"), "members"),
            (&format!("/v1/rooms/{hall}/bans?"), "bans"),
        ]
        .map(|(path, field)| (format!("{path}{PAGE}"), field));
        let whole = [
            ("/v1/me/unread", "unread"),
            ("/v1/me/invitations", "invitations"),
            (&format!("/v1/rooms/{hall}/receipts"), "receipts"),
        ]
        .map(|(path, field)| (path.to_owned(), field));
        let lists = Self { reader, paths: paged.into_iter().chain(whole).collect() };
        ask_until("the last mention is in the inbox", LIMIT, async || {
            let inbox = lists.get(url, "/v1/me/inbox?limit=100").await.unwrap_or_default();
            let mentions = inbox["entries"]
                .as_array()
                .into_iter()
                .flatten()
                .filter(|entry| entry["reason"] == "mention");
            mentions.count() == PEOPLE
        })
        .await;
        lists
    }

    /// Adds a search. The simulator has no index for it.
    pub fn with_search(mut self) -> Self {
        self.paths.push((format!("/v1/search?text=lunch&{PAGE}"), "found"));
        self
    }

    /// Whether that search finds the message of each room.
    pub async fn are_all_found(&self, url: &str) -> bool {
        let page = self.get(url, "/v1/search?text=lunch&limit=50").await.unwrap_or_default();
        page["found"].as_array().is_some_and(|found| found.len() == PEOPLE)
    }

    /// Every page of every list, with its path. Errors: also a temporary one if a response is stale or partial.
    pub async fn read(&self, url: &str) -> Result<Vec<(String, Value)>, ClientError> {
        let mut pages = Vec::new();
        for (first, field) in &self.paths {
            let mut path = first.clone();
            loop {
                let mut page = self.get(url, &path).await?;
                if page["stale"] == true || page["partial"] == true {
                    return Err(ClientError::Unreachable(format!("{path} is stale or partial")));
                }
                assert!(
                    path != *first || ![json!([]), json!(0), Value::Null].contains(&page[field]),
                    "{path}: {page}"
                );
                // The cursor of a list of rooms has the time of its first page.
                let next = page.as_object_mut().and_then(|fields| fields.remove("next"));
                pages.push((first.clone(), page));
                let Some(Value::String(next)) = next else { break };
                path = format!("{first}&next={next}");
            }
        }
        Ok(pages)
    }

    /// Names the first page that differs.
    #[track_caller]
    pub fn assert_same(found: &[(String, Value)], expected: &[(String, Value)], url: &str) {
        found.iter().zip(expected).for_each(|(found, expected)| assert_eq!(found, expected, "at {url}"));
        assert_eq!(found.len(), expected.len(), "the pages at {url}");
    }

    async fn get(&self, url: &str, path: &str) -> Result<Value, ClientError> {
        self.reader.http(url).request(Method::GET, path, &Value::Null, None::<&Value>).await
    }
}

/// A direct room, an invitation to a group without a title, and an open room with a thread, mentions and a deletion.
async fn meet(url: &str, (reader, other): (&Person, &Person), number: usize) {
    let send = async |person, room: &str, mut body: Value| {
        body["cid"] = format!("c{}", body["text"].as_str().expect("a text")).into();
        post(url, person, &format!("/v1/rooms/{room}/messages"), body).await["seq"].clone()
    };
    post(url, other, &format!("/v1/me/contacts/{}", reader.user), json!({})).await;
    post(url, other, "/v1/rooms", json!({ "kind": "group", "members": [reader.user] })).await;
    let direct = post(url, other, "/v1/rooms", json!({ "kind": "direct", "with": reader.user })).await;
    send(other, direct["room"].as_str().expect("an id"), json!({ "text": "hello" })).await;

    let room = other.open_room(url, &format!("room {number}")).await;
    reader.join(url, &room).await;
    let root = send(reader, &room, json!({ "text": "lunch" })).await;
    post(url, reader, &format!("/v1/me/saved/{room}/{root}"), json!({})).await;
    let wrong = send(other, &room, json!({ "text": "wrong" })).await;
    let (http, path) = (other.http(url), format!("/v1/rooms/{room}/messages/{wrong}"));
    let delete = || http.request::<Value>(Method::DELETE, &path, &Value::Null, None::<&Value>);
    patiently(LIMIT, delete).await.expect("a deletion");
    send(other, &room, json!({ "text": "all", "mentions": { "room": true } })).await;
    send(other, &room, json!({ "text": "reply", "thread": root })).await;
    send(other, &room, json!({ "text": "you", "mentions": { "users": [reader.user] } })).await;
    if number.is_multiple_of(3) {
        post(url, reader, &format!("/v1/all-rooms/{room}/archive"), json!({})).await;
    }
}

async fn post(url: &str, person: &Person, path: &str, body: Value) -> Value {
    let http = person.http(url);
    let response = patiently(LIMIT, || http.request(Method::POST, path, &Value::Null, Some(&body))).await;
    response.unwrap_or_else(|error| panic!("{path}: {error}"))
}
