//! The number of shards grows while people talk. Nothing that was there or came meanwhile is lost or doubled.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::time::Duration;

use madang_cluster::{Operator, SiblingReaders};
use madang_link::LinkClientOptions;
use madang_model::id::RoomId;
use madang_node::config::Config;
use madang_node::serve::Overrides;
use madang_test_support::ask_until;
use madang_test_support::push_service::PushService;
use reqwest::StatusCode;
use serde_json::{Value, json};

use crate::checked_http::{self, Http};
use crate::client::Client;
use crate::files::{json_of, send, upload};
use crate::http::metric;
use crate::newcomers::until_members;
use crate::node::{LIMIT, PASSWORD, TestNode};

/// So many that each shard has some.
const ROOMS: usize = 12;
const PEOPLE: usize = 6;
const FILE_BYTES: usize = 100;
const ALL_FILES_BYTES_MAX: usize = 2_000;

/// Asks for so many shards.
async fn want_shards(node: &TestNode, shards: u16) {
    Operator::new(node.peer(), LinkClientOptions::default()).want_shards(shards).await.unwrap();
}

fn has_shards(node: &TestNode, shards: u16) -> bool {
    let meta = node.cluster().meta().borrow().clone();
    meta.shards == shards && !meta.is_growing()
}

/// Asks for so many shards, and waits until all splits are over.
pub(crate) async fn grow(node: &TestNode, shards: u16) {
    want_shards(node, shards).await;
    ask_until("the shards are split", LIMIT, async || has_shards(node, shards)).await;
}

/// Whether all nodes are there, and all replicas where they belong.
async fn is_at_rest(nodes: &[TestNode]) -> bool {
    let cluster: Value = checked_http::get(nodes[0].url("/v1/cluster")).await.unwrap().json().await.unwrap();
    let mut is_in_place = true;
    for node in nodes {
        is_in_place &= node.cluster().check_in_place().await.is_ok();
    }
    is_in_place && cluster["healthy"] == true && cluster["nodes"].as_array().unwrap().len() == nodes.len()
}

fn settings(config: &mut Config) {
    config.raft.shards = 2;
    config.safety.admins = vec!["root".to_owned()];
    config.safety.private_hosts = vec!["127.0.0.1".to_owned()];
    config.files.cluster_bytes_max = ALL_FILES_BYTES_MAX as u64;
    config.limits.requests_per_minute = 0;
    config.limits.sign_ups_per_minute = 0;
}

/// The items of all pages of a list, and whether a page said that it lacks some.
async fn pages(who: &mut Client, operation: &str, mut fields: Value, list: &str) -> (Vec<Value>, bool) {
    let (mut items, mut is_partial) = (Vec::new(), false);
    loop {
        let page = who.ask(operation, fields.clone()).await;
        items.extend(page[list].as_array().unwrap().iter().cloned());
        is_partial |= page["partial"] == true;
        if page["next"].is_null() {
            return (items, is_partial);
        }
        fields["next"] = page["next"].clone();
    }
}

fn sorted<'a>(items: impl IntoIterator<Item = &'a Value>) -> Vec<String> {
    let mut texts: Vec<_> = items.into_iter().map(|item| item.as_str().unwrap().to_owned()).collect();
    texts.sort();
    texts
}

/// The texts with a word, sorted. `None`: the answer says that it lacks some.
async fn found(who: &mut Client, word: &str) -> Option<Vec<String>> {
    let (found, is_partial) = pages(who, "search", json!({ "text": word, "limit": 100 }), "found").await;
    (!is_partial).then(|| sorted(found.iter().map(|found| &found["event"]["text"])))
}

async fn finds(who: &mut Client, word: &str, texts: &[String]) {
    let mut texts = texts.to_vec();
    texts.sort();
    ask_until(word, LIMIT, async || found(who, word).await.as_ref() == Some(&texts)).await;
}

/// The lists that are put together from all shards, in small pages, as far as messages do not change them.
async fn lists(root: &mut Client) -> Vec<Vec<String>> {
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
        let (items, _) = pages(root, operation, fields, list).await;
        lists.push(sorted(items.iter().map(|item| &item[name])));
    }
    lists
}

/// Rooms in which everybody is, each with a file, an old message, a webhook and two entries in the audit log.
struct GrowingChat {
    root: Client,
    people: Vec<Client>,
    rooms: Vec<String>,
    /// By room: the id of its file, and the seq of the message with it.
    files: Vec<(Value, Value)>,
    old: Vec<String>,
    receiver: PushService,
    /// By room.
    said: Vec<Vec<String>>,
    /// By person, then by room: the seq of the last mention.
    mentions: Vec<BTreeMap<String, Value>>,
}

impl GrowingChat {
    async fn new(nodes: &[TestNode]) -> Self {
        let (mut root, mut people) = (nodes[0].newcomer("root").await, Vec::new());
        for (number, node) in nodes.iter().cycle().take(PEOPLE).enumerate() {
            people.push(node.newcomer(&format!("person{number}")).await);
        }
        let receiver = PushService::that_says(200).await;
        let (mut rooms, mut files, mut old) = (Vec::new(), Vec::new(), Vec::new());
        for number in 0..ROOMS {
            let room = root.create_room("open", &[]).await;
            for person in &mut people {
                person.ask("join", json!({ "room": room })).await;
            }
            root.ask("set_role", json!({ "room": room, "user": "person0", "role": "admin" })).await;
            let file = upload(&nodes[0], &root, &room, "a.bin", "", &[number as u8; FILE_BYTES]).await;
            let file = json_of(file).await["file"].take();
            let seq = send(&mut root, &room, "file", "file", &file).await["seq"].take();
            files.push((file, seq));
            old.push(format!("old {number:02}"));
            root.send(&room, "old", &old[number]).await;
            let address = receiver.url(&format!("/{number}"));
            root.ask("create_webhook", json!({ "room": room, "name": "CI", "address": address })).await;
            rooms.push(room);
        }
        root.ask("appoint", json!({ "user": "person1", "role": "moderator" })).await;
        people[2].ask("report", json!({ "user": "person3", "reason": "spam" })).await;
        let (said, mentions) = (vec![Vec::new(); ROOMS], vec![BTreeMap::new(); PEOPLE]);
        Self { root, people, rooms, files, old, receiver, said, mentions }
    }

    /// One message into each room, each time for somebody else.
    async fn talk(&mut self) {
        for (number, room) in self.rooms.iter().enumerate() {
            let round = self.said[number].len();
            let (person, text) = ((round + number) % PEOPLE, format!("new {number} {round}"));
            let mentions = json!({ "users": [format!("person{person}")] });
            let message =
                json!({ "room": room, "cid": format!("c{round}"), "text": text, "mentions": mentions });
            self.mentions[person].insert(room.clone(), self.root.ask("send", message).await["seq"].take());
            self.said[number].push(text);
        }
    }

    async fn check_webhooks(&mut self) {
        let (mut heard, mut requests) = (vec![Vec::new(); ROOMS], BTreeMap::new());
        while heard != self.said {
            let request = self.receiver.next().await;
            let (number, body) = (request.path[1..].parse::<usize>().unwrap(), request.json());
            let events = body["data"]["events"].as_array().unwrap().iter();
            let messages = events.filter(|event| event["kind"] == "message");
            let texts: Vec<_> = messages.map(|event| event["text"].as_str().unwrap().to_owned()).collect();
            match requests.insert(request.header("webhook-id").to_owned(), texts.clone()) {
                Some(first) => assert_eq!(texts, first, "a repeat is the same request"),
                None => heard[number].extend(texts),
            }
            assert!(self.said[number].starts_with(&heard[number]), "{:?}", heard[number]);
        }
    }

    async fn check_inboxes(&mut self) {
        for (person, mentions) in self.people.iter_mut().zip(&self.mentions) {
            ask_until("each mention is in the inbox", LIMIT, async || {
                let (entries, _) = pages(person, "inbox", json!({}), "entries").await;
                let told = entries.iter().filter(|entry| entry["reason"] == "mention");
                let told =
                    told.map(|entry| (entry["room"].as_str().unwrap().to_owned(), entry["seq"].clone()));
                told.collect::<BTreeMap<_, _>>() == *mentions
            })
            .await;
        }
    }

    /// All nodes serve each file. Those that are deleted give back what they took of the limit, and no more.
    async fn check_files(&mut self, nodes: &[TestNode]) {
        for (number, (room, (file, seq))) in self.rooms.iter().zip(&self.files).enumerate() {
            for node in nodes {
                let url = node.url(&format!("/v1/rooms/{room}/files/{}", file.as_str().unwrap()));
                let response = Http::new().get(url).bearer_auth(&self.root.token).send().await.unwrap();
                assert_eq!(response.bytes().await.unwrap(), [number as u8; FILE_BYTES][..]);
            }
            if number % 2 == 0 {
                self.root.ask("delete", json!({ "room": room, "seq": seq })).await;
            }
        }
        let free = ALL_FILES_BYTES_MAX - ROOMS / 2 * FILE_BYTES;
        for (bytes, status) in [(free + 1, StatusCode::PAYLOAD_TOO_LARGE), (free, StatusCode::CREATED)] {
            let response = upload(&nodes[1], &self.root, &self.rooms[0], "b.bin", "", &vec![99; bytes]).await;
            assert_eq!(response.status(), status, "{bytes} bytes");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_lost_or_doubled_while_two_shards_become_seven_and_move() {
    // One more than a shard has replicas, so that these move.
    let nodes = TestNode::start_at_once(4, settings).await;
    ask_until("the shards are in place", LIMIT, async || is_at_rest(&nodes).await).await;
    let mut chat = GrowingChat::new(&nodes).await;
    finds(&mut chat.root, "old", &chat.old).await;
    let before = lists(&mut chat.root).await;
    assert_eq!(
        before.iter().map(Vec::len).take(5).collect::<Vec<_>>(),
        [ROOMS, ROOMS, ROOMS, 2 * ROOMS + 1, PEOPLE]
    );

    want_shards(&nodes[0], 7).await;
    ask_until("the shards are split and in place", 2 * LIMIT, async || {
        let is_over = nodes.iter().all(|node| has_shards(node, 7)) && is_at_rest(&nodes).await;
        chat.talk().await;
        assert_eq!(lists(&mut chat.root).await, before);
        // A node that gets a replica reads its log first, and says so.
        let old = found(&mut chat.root, "old").await;
        assert!(old.as_ref().is_none_or(|old| *old == chat.old), "{old:?}");
        is_over
    })
    .await;

    chat.check_webhooks().await;
    chat.check_inboxes().await;
    for person in chat.people.iter_mut().take(nodes.len()) {
        finds(person, "old", &chat.old).await;
        finds(person, "new", &chat.said.concat()).await;
    }
    chat.check_files(&nodes).await;
}

struct QuickRemoval;

impl Overrides for QuickRemoval {
    fn files_removed_after(&self) -> Duration {
        Duration::from_secs(3)
    }
}

/// The first byte of each file on a node's disk.
fn files_on(node: &TestNode) -> BTreeSet<u8> {
    let folders = fs::read_dir(node.folder().path().join("data/files/complete")).unwrap();
    let files = folders.flat_map(|folder| fs::read_dir(folder.unwrap().path()).unwrap());
    // It may have been removed since.
    files.filter_map(|file| Some(fs::read(file.unwrap().path()).ok()?[0])).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn after_splits_and_moves_a_node_has_the_files_of_its_shards_and_removes_all_others() {
    let nodes = TestNode::start_overridden(4, settings, &QuickRemoval).await;
    ask_until("the shards are in place", LIMIT, async || is_at_rest(&nodes).await).await;
    let (mut root, mut kept) = (nodes[0].newcomer("root").await, BTreeMap::<u8, RoomId>::new());
    for number in 0..24 {
        let room = root.create_room("open", &[]).await;
        let file = json_of(upload(&nodes[0], &root, &room, "a.bin", "", &[number; 10]).await).await;
        let seq = send(&mut root, &room, "file", "file", &file["file"]).await["seq"].take();
        if number % 4 == 0 {
            root.ask("delete", json!({ "room": room, "seq": seq })).await;
        } else {
            kept.insert(number, RoomId::parse(&room).unwrap());
        }
    }

    want_shards(&nodes[0], 7).await;
    ask_until("each node has just its files", 3 * LIMIT, async || {
        let is_over = nodes.iter().all(|node| has_shards(node, 7)) && is_at_rest(&nodes).await;
        let found: Vec<_> = nodes.iter().map(files_on).collect();
        for number in kept.keys() {
            assert!(found.iter().filter(|files| files.contains(number)).count() >= 2, "{number}: {found:?}");
        }
        let of_shards = nodes.iter().map(TestNode::cluster).map(|cluster| {
            let held = kept.iter().filter(|(_, room)| cluster.holds(cluster.slots().of_room(room)));
            held.map(|(number, _)| *number).collect::<BTreeSet<_>>()
        });
        is_over && of_shards.eq(found)
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn siblings_on_one_node_share_a_scan_of_their_names_and_pages_have_everybody_in_order() {
    let node = TestNode::start_with(|config| {
        config.raft.shards = 2;
        config.limits.sign_ups_per_minute = 0;
    })
    .await;
    let mut minji = node.newcomer("minji").await;
    let names: Vec<String> = (0..20).map(|number| format!("user{number:02}")).collect();
    for name in &names {
        node.newcomer(name).await;
    }
    grow(&node, 7).await;
    ask_until("there is one scan for each of the first two shards", LIMIT, async || {
        let mut readers = Vec::new();
        for shard in node.cluster().slots().all() {
            readers.extend(node.cluster().reader(shard).await.ok());
        }
        readers.len() == 7 && SiblingReaders::group(readers).len() == 2
    })
    .await;
    let (found, _) = pages(&mut minji, "find_users", json!({ "prefix": "user", "limit": 7 }), "users").await;
    let found: Vec<&str> = found.iter().map(|person| person["user"].as_str().unwrap()).collect();
    assert_eq!(found, names);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_split_indexes_nothing_again_and_searches_stay_whole() {
    let node = TestNode::start_with(settings).await;
    let (mut minji, mut rooms, mut texts) = (node.newcomer("minji").await, Vec::new(), Vec::new());
    for _ in 0..ROOMS {
        rooms.push(minji.create_room("group", &[]).await);
    }
    finds(&mut minji, "word", &[]).await;
    for (number, room) in rooms.iter().cycle().take(10 * ROOMS).enumerate() {
        texts.push(format!("word {number:03}"));
        minji.send(room, &format!("c{number}"), &texts[number]).await;
    }
    finds(&mut minji, "word", &texts).await;

    want_shards(&node, 8).await;
    ask_until("the shards are split", LIMIT, async || {
        let is_over = has_shards(&node, 8);
        assert_eq!(found(&mut minji, "word").await.as_ref(), Some(&texts));
        is_over
    })
    .await;
    for (number, room) in rooms.iter().enumerate() {
        texts.push(format!("word new {number}"));
        minji.send(room, "new", texts.last().unwrap()).await;
    }
    finds(&mut minji, "word", &texts).await;
    // A new message may come both from the log and from the feed.
    let indexed = metric(&node, "madang_search_indexed_total").await;
    assert!(indexed <= (texts.len() + ROOMS) as f64, "{indexed} for {} messages", texts.len());

    drop(minji);
    let node = TestNode::start_in(node.stop().await, settings).await;
    finds(&mut node.again("minji").await, "word", &texts).await;
    assert_eq!(metric(&node, "madang_search_indexed_total").await, 0.0);
}

#[tokio::test(flavor = "multi_thread")]
async fn deleted_accounts_leave_their_rooms_and_default_rooms_fill_across_splits() {
    let node = TestNode::start_with(settings).await;
    let mut root = node.newcomer("root").await;
    let (everybody, club) = (root.create_room("group", &[]).await, root.create_room("open", &[]).await);
    let (mut staying, mut going) = (Vec::new(), Vec::new());
    for number in 0..PEOPLE {
        staying.push(format!("person{number}"));
        node.newcomer(&staying[number]).await;
        let mut leaver = node.newcomer(&format!("leaver{number}")).await;
        leaver.ask("join", json!({ "room": club })).await;
        going.push(leaver);
    }
    // Leaders look for both once a second, so the splits come before or during their work.
    for leaver in &mut going {
        leaver.ask("delete_account", json!({ "password": PASSWORD })).await;
    }
    root.ask("set_default_room", json!({ "room": everybody, "on": true })).await;
    grow(&node, 7).await;

    until_members(&mut root, &club, &["root"]).await;
    let all: Vec<&str> = staying.iter().map(String::as_str).chain(["root"]).collect();
    until_members(&mut root, &everybody, &all).await;
}
