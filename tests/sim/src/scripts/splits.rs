//! Promise: the number of shards grows while people talk, and nothing is lost or doubled. Search and webhooks are not
//! simulated: `node/tests/server/splits.rs` has them.

use std::collections::BTreeMap;

use madang_loadtest::client::ClientConnection;
use madang_test_support::ask_until;
use madang_tests::people::{LIMIT, Person, messages, read_forwards};
use serde_json::{Value, json};

use crate::neighbours::text;
use crate::operator::PATIENCE;
use crate::script::{Script, SimCluster, say};

/// So many that each shard has some.
const ROOMS: usize = 12;
const PEOPLE: usize = 6;
const FILE_BYTES: usize = 100;
const ALL_FILES_BYTES_MAX: usize = 2_000;

scripts![nothing_is_lost_or_doubled_while_two_shards_become_seven_and_move];

fn nothing_is_lost_or_doubled_while_two_shards_become_seven_and_move() -> Script {
    // One node more than a shard has replicas, so that these move.
    let setup = Script::nodes(4).shards(2).set("safety.admins", "root");
    setup.set("files.cluster_bytes_max", ALL_FILES_BYTES_MAX).run(async |cluster| {
        let mut chat = GrowingChat::new(cluster).await;
        let before = chat.lists().await;
        let lengths: Vec<usize> = before.iter().map(Vec::len).take(5).collect();
        assert_eq!(lengths, [ROOMS, ROOMS, ROOMS, ROOMS + 1, PEOPLE]);

        cluster.operator().want_shards(7).await.expect("more shards");
        ask_until("the shards are split and in place", PATIENCE, async || {
            let overview = cluster.operator().overview().await.expect("an overview");
            let is_over = overview.slots().shards() == 7 && overview.ailments().is_empty();
            chat.talk().await;
            assert_eq!(chat.lists().await, before);
            is_over
        })
        .await;

        chat.check_inboxes().await;
        chat.check_logs(&cluster.urls()).await;
        chat.check_files(&cluster.urls()).await;
    })
}

/// Somebody with one connection, which must stay open. No request is repeated.
struct Client {
    person: Person,
    connection: ClientConnection,
}

impl Client {
    async fn sign_up(url: &str, user: &str) -> Self {
        let person = Person::sign_up(url, user).await;
        Self { connection: person.connect(url).await.expect("a connection"), person }
    }

    async fn call(&self, operation: &str, fields: Value) -> Value {
        let response = self.connection.call(operation, &fields, LIMIT).await;
        response.unwrap_or_else(|error| panic!("`{operation}` of {}: {error}", self.person.user))
    }

    /// The items of all pages of a list.
    async fn list(&self, operation: &str, mut fields: Value, list: &str) -> Vec<Value> {
        let mut items = Vec::new();
        loop {
            let page = self.call(operation, fields.clone()).await;
            items.extend(page[list].as_array().unwrap().iter().cloned());
            if page["next"].is_null() {
                return items;
            }
            fields["next"] = page["next"].clone();
        }
    }
}

/// Rooms in which everybody is, each with a file, an old message and an entry in the audit log.
struct GrowingChat {
    root: Client,
    people: Vec<Client>,
    rooms: Vec<String>,
    /// By room: the id of its file, and the seq of the message with it.
    files: Vec<(String, Value)>,
    /// How many messages each room got during the splits.
    rounds: usize,
    /// By person, then by room: the seq of the last mention.
    mentions: Vec<BTreeMap<String, Value>>,
}

impl GrowingChat {
    async fn new(cluster: SimCluster) -> Self {
        let urls = cluster.urls();
        let (root, mut people) = (Client::sign_up(&urls[0], "root").await, Vec::new());
        for (number, url) in urls.iter().cycle().take(PEOPLE).enumerate() {
            people.push(Client::sign_up(url, &format!("person{number}")).await);
        }
        let (http, mut rooms, mut files) = (root.person.http(&urls[0]), Vec::new(), Vec::new());
        for number in 0..ROOMS {
            let room = root.person.open_room(&urls[0], "yard").await;
            for person in &people {
                person.call("join", json!({ "room": room })).await;
            }
            root.call("set_role", json!({ "room": room, "user": "person0", "role": "admin" })).await;
            let file = http.upload(&room, "a.bin", vec![number as u8; FILE_BYTES]).await.unwrap().file;
            let content = json!({ "type": "file", "file": file });
            let message = json!({ "room": room, "cid": "file", "text": "", "content": content });
            files.push((file, root.call("send", message).await["seq"].take()));
            say(&root.person, &urls[0], &room, "old").await;
            rooms.push(room);
        }
        root.call("appoint", json!({ "user": "person1", "role": "moderator" })).await;
        people[2].call("report", json!({ "user": "person3", "reason": "spam" })).await;
        Self { root, people, rooms, files, rounds: 0, mentions: vec![BTreeMap::new(); PEOPLE] }
    }

    /// The lists that are put together from all shards, in small pages, as far as messages do not change them.
    async fn lists(&self) -> Vec<Vec<String>> {
        let mut lists = Vec::new();
        for (operation, fields, list, name) in [
            ("rooms", json!({ "limit": 7 }), "rooms", "room"),
            ("open_rooms", json!({ "limit": 7 }), "rooms", "room"),
            ("all_rooms", json!({ "limit": 7 }), "rooms", "room"),
            ("audit", json!({ "limit": 7 }), "entries", "by"),
            ("find_users", json!({ "prefix": "person" }), "users", "user"),
            ("accounts", json!({}), "accounts", "user"),
            ("reports", json!({}), "reports", "report"),
            ("staff", json!({}), "staff", "user"),
        ] {
            let items = self.root.list(operation, fields, list).await;
            let mut names: Vec<String> = items.iter().map(|item| text(&item[name])).collect();
            names.sort();
            lists.push(names);
        }
        lists
    }

    /// One message into each room, each time for somebody else.
    async fn talk(&mut self) {
        for (number, room) in self.rooms.iter().enumerate() {
            let (person, cid) = ((self.rounds + number) % PEOPLE, format!("c{}", self.rounds));
            let mentions = json!({ "users": [format!("person{person}")] });
            let message = json!({ "room": room, "cid": cid, "text": "new", "mentions": mentions });
            self.mentions[person].insert(room.clone(), self.root.call("send", message).await["seq"].take());
        }
        self.rounds += 1;
    }

    async fn check_inboxes(&self) {
        for (person, mentions) in self.people.iter().zip(&self.mentions) {
            ask_until("each mention is in the inbox", LIMIT, async || {
                let entries = person.list("inbox", json!({}), "entries").await;
                let shown = entries.iter().filter(|entry| entry["reason"] == "mention");
                let shown = shown.map(|entry| (text(&entry["room"]), entry["seq"].clone()));
                shown.collect::<BTreeMap<_, _>>() == *mentions
            })
            .await;
        }
    }

    async fn check_logs(&self, urls: &[String]) {
        let new = (0..self.rounds).map(|round| format!("c{round}"));
        let sent: Vec<String> = ["file", "old"].map(str::to_owned).into_iter().chain(new).collect();
        for (room, url) in self.rooms.iter().zip(urls.iter().cycle()) {
            let log = messages(&read_forwards(&self.root.person.http(url), room).await);
            assert_eq!(log.into_iter().map(|(_, _, cid, _)| cid).collect::<Vec<_>>(), sent);
        }
    }

    /// All nodes serve each file. Those that are deleted give back what they took of the limit, and no more.
    async fn check_files(&self, urls: &[String]) {
        for (number, (room, (file, seq))) in self.rooms.iter().zip(&self.files).enumerate() {
            for url in urls {
                let bytes = self.root.person.http(url).download(room, file).await.unwrap();
                assert_eq!(bytes, [number as u8; FILE_BYTES]);
            }
            if number % 2 == 0 {
                self.root.call("delete", json!({ "room": room, "seq": seq })).await;
            }
        }
        let (http, free) = (self.root.person.http(&urls[1]), ALL_FILES_BYTES_MAX - ROOMS / 2 * FILE_BYTES);
        let refused = http.upload(&self.rooms[0], "b.bin", vec![99; free + 1]).await.unwrap_err();
        assert!(refused.is("too_large"), "{refused}");
        http.upload(&self.rooms[0], "b.bin", vec![99; free]).await.expect("a file that just fits");
    }
}
