//! Resuming with a cursor: all missed events come once and in order, or the client is told that there were too
//! many.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use madang_test_support::ask_until;
use serde_json::{Value, json};

use crate::client::Client;
use crate::node::{LIMIT, TestNode};

/// The room and seq of each event among `pushes`.
fn events(pushes: &[Value]) -> Vec<(String, u64)> {
    let events = pushes.iter().filter_map(|push| push.get("event"));
    events.map(|event| (event["room"].as_str().unwrap().to_owned(), event["seq"].as_u64().unwrap())).collect()
}

/// Waits for a cursor that covers all events of the room up to `seq`.
async fn cursor_after(client: &mut Client, room: &str, seq: u64) -> String {
    while client.push("event").await["seq"].as_u64() < Some(seq) {}
    // Cursors are pushed until one covers the newest event; one for an earlier event does not yet.
    loop {
        let cursor = client.push("cursor").await.as_str().unwrap().to_owned();
        let mut probe = Client::open_at(client.host()).await;
        let answer = probe.resume(&client.token, &cursor).await;
        assert_eq!(answer["resume"], "ok");
        if !events(&probe.pushes()).iter().any(|(heard, _)| heard == room) {
            return cursor;
        }
    }
}

/// A user in their own room with a few messages, and the cursor after them.
async fn settled(node: &TestNode) -> (Client, String, String) {
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("open", &[]).await;
    let mut last = 0;
    for number in 0..3 {
        last = minji.send(&room, &format!("c{number}"), "before").await["seq"].as_u64().unwrap();
    }
    let cursor = cursor_after(&mut minji, &room, last).await;
    (minji, room, cursor)
}

#[tokio::test(flavor = "multi_thread")]
async fn whoever_comes_back_gets_exactly_what_was_missed_before_the_answer_and_the_rest_behind_it() {
    let node = TestNode::start().await;
    let (mut minji, room, cursor) = settled(&node).await;
    let token = minji.token.clone();
    drop(minji);
    let mut jun = node.newcomer("jun").await;
    jun.ask("join", json!({ "room": room })).await;
    let mut seqs = Vec::new();
    for number in 0..30 {
        seqs.push(jun.send(&room, &format!("c{number}"), "missed").await["seq"].as_u64().unwrap());
    }

    let mut back = Client::open(&node).await;
    let answer = back.resume(&token, &cursor).await;
    assert_eq!(answer["resume"], "ok");
    let first = seqs[0] - 1;
    let missed: Vec<_> = (first..=seqs[29]).map(|seq| (room.clone(), seq)).collect();
    assert_eq!(events(&back.pushes()), missed, "the join, and what was said");
    let next = jun.send(&room, "next", "on").await["seq"].as_u64();
    assert_eq!(back.push("event").await["seq"].as_u64(), next);

    minji = Client::open(&node).await;
    let again = minji.resume(&token, answer["cursor"].as_str().unwrap()).await;
    assert_eq!(again["resume"], "ok");
    assert_eq!(events(&minji.pushes()), [(room, next.unwrap())], "the answer's cursor covers all before it");
}

#[tokio::test(flavor = "multi_thread")]
async fn without_a_cursor_there_is_nothing_to_resume_but_the_answer_has_one() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let answer = Client::open(&node).await.connect(&minji.token.clone()).await;
    assert_eq!(answer.get("resume"), None);
    let mut back = Client::open(&node).await;
    assert_eq!(back.resume(&minji.token, answer["cursor"].as_str().unwrap()).await["resume"], "ok");
    minji.create_room("open", &[]).await;
    back.push("room_added").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_first_cursor_covers_rooms_entered_just_before_so_their_missed_events_are_pushed() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    // Several rooms, since one may by chance be entered just before the hub's positions move on.
    for _ in 0..5 {
        let room = minji.create_room("open", &[]).await;
        let answer = Client::open(&node).await.connect(&minji.token).await;
        let missed = minji.send(&room, "c1", "missed").await["seq"].as_u64().unwrap();

        let mut back = Client::open(&node).await;
        assert_eq!(back.resume(&minji.token, answer["cursor"].as_str().unwrap()).await["resume"], "ok");
        let pushes = back.pushes();
        assert!(pushes.iter().all(|push| push.get("room_added").is_none()), "{pushes:?}");
        assert!(events(&pushes).contains(&(room, missed)), "{pushes:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn rooms_that_were_entered_left_and_offered_meanwhile_are_told() {
    let node = TestNode::start().await;
    let (mut minji, kept, cursor) = settled(&node).await;
    let token = minji.token.clone();
    let mut jun = node.newcomer("jun").await;
    let invited = jun.create_room("group", &["minji"]).await;
    let entered = jun.create_room("open", &[]).await;
    let passed = jun.create_room("open", &[]).await;
    for room in [&entered, &passed] {
        minji.ask("join", json!({ "room": room })).await;
    }
    minji.ask("leave", json!({ "room": passed })).await;
    drop(minji);
    let last = jun.send(&entered, "c1", "welcome").await["seq"].as_u64();

    let mut back = Client::open(&node).await;
    assert_eq!(back.resume(&token, &cursor).await["resume"], "ok");
    let mut told = BTreeMap::new();
    let pushes = back.pushes();
    assert_eq!(
        events(&pushes),
        [(entered.clone(), last.unwrap())],
        "nothing of rooms that were left or offered"
    );
    for push in pushes {
        if let Some(room) = push.get("room_added") {
            told.insert(room["room"].as_str().unwrap().to_owned(), room["my"]["state"].clone());
            if room["room"] == json!(entered) {
                assert_eq!(room["last_seq"].as_u64(), last);
            }
        }
        if let Some(room) = push.get("room_removed") {
            told.insert(room["room"].as_str().unwrap().to_owned(), json!("gone"));
        }
    }
    let expected = [(invited, "invited"), (entered.clone(), "joined"), (passed, "gone")];
    assert_eq!(told, expected.map(|(room, state)| (room, json!(state))).into());
    jun.ask("join", json!({ "room": kept })).await;
    for room in [&entered, &kept] {
        jun.send(room, "c2", "on").await;
        assert_eq!(back.hears(room).await.1, "on");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn of_a_room_entered_after_the_cursor_all_since_the_entering_is_pushed() {
    let node = TestNode::start().await;
    let (mut minji, _, cursor) = settled(&node).await;
    let token = minji.token.clone();
    let mut jun = node.newcomer("jun").await;
    let room = jun.create_room("open", &[]).await;
    minji.ask("join", json!({ "room": room })).await;
    jun.send(&room, "c1", "heard").await;
    let heard = loop {
        let event = minji.push("event").await;
        if event["text"] == "heard" {
            break event["seq"].as_u64().unwrap();
        }
    };
    drop(minji);
    for cid in ["c2", "c3"] {
        jun.send(&room, cid, "missed").await;
    }

    let mut back = Client::open(&node).await;
    assert_eq!(back.resume(&token, &cursor).await["resume"], "ok");
    let pushes = back.pushes();
    assert_eq!(events(&pushes), [0, 1, 2].map(|later| (room.clone(), heard + later)));
    let told: Vec<_> = pushes.iter().filter_map(|push| push.get("room_added")).collect();
    assert_eq!(told.len(), 1);
    assert_eq!((&told[0]["room"], told[0]["last_seq"].as_u64()), (&json!(room), Some(heard + 2)));
    jun.send(&room, "c4", "on").await;
    assert_eq!(back.push("event").await["seq"].as_u64(), Some(heard + 3));
}

#[tokio::test(flavor = "multi_thread")]
async fn above_a_thousand_events_the_busy_room_gets_a_head_and_the_quiet_one_its_events() {
    let node = TestNode::start_with(|config| config.limits.sends_burst = 5_000).await;
    let (mut minji, room, cursor) = settled(&node).await;
    let token = minji.token.clone();
    let quiet = minji.create_room("open", &[]).await;
    minji.send(&quiet, "q", "quiet").await;
    let mut number = 0;
    for (batch, is_whole) in [(990, true), (20, false)] {
        let mut ids = Vec::new();
        for _ in 0..batch {
            number += 1;
            ids.push(
                minji.begin("send", json!({ "room": room, "cid": format!("m{number}"), "text": "x" })).await,
            );
            if ids.len() == 200 {
                for id in ids.drain(..) {
                    minji.reply(id).await;
                }
                minji.pushes();
            }
        }
        let mut sent = json!(null);
        for id in ids {
            sent = minji.reply(id).await["send"]["seq"].take();
        }
        // What is pushed later would also reach who comes back.
        let heard = minji.pushes().iter().any(|push| push["event"]["seq"] == sent);
        while !heard && minji.push("event").await["seq"] != sent {}
        let mut back = Client::open(&node).await;
        let answer = back.resume(&token, &cursor).await;
        assert_eq!(answer["resume"], "ok");
        let pushes = back.pushes();
        assert!(pushes.iter().any(|push| push["event"]["text"] == "quiet"));
        let missed = events(&pushes).iter().filter(|(heard, _)| *heard == room).count();
        let heads: Vec<&Value> = pushes.iter().filter_map(|push| push.get("head")).collect();
        if is_whole {
            assert_eq!((missed, heads.len()), (number, 0));
        } else {
            assert_eq!((missed, heads), (0, vec![&json!({ "room": room, "last_seq": sent })]));
        }
        // In either case later events are pushed.
        let last = minji.send(&room, &format!("last{batch}"), "now").await["seq"].as_u64();
        while back.push("event").await["seq"].as_u64() != last {}
        number += 1;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_long_only_once_it_is_written_is_too_much_and_is_read_by_pages() {
    let node = TestNode::start().await;
    let (minji, room, cursor) = settled(&node).await;
    let token = minji.token.clone();
    drop(minji);
    let mut jun = node.newcomer("jun").await;
    let mut read = jun.ask("join", json!({ "room": room })).await["last_seq"].as_u64().unwrap();
    // A quarter of a megabyte that becomes one and a half as JSON: more than may wait for a connection.
    let mut last = 0;
    for number in 0..25 {
        last = jun.send(&room, &format!("c{number}"), &"\u{1}".repeat(10_000)).await["seq"].as_u64().unwrap();
    }
    let mut back = Client::open(&node).await;
    assert_eq!(back.resume(&token, &cursor).await["resume"], "limited");
    while read < last {
        let page = back.ask("history", json!({ "room": room, "after": read, "limit": 200 })).await;
        assert!(page.to_string().len() <= 256 * 1024 + 100);
        let seqs = page["events"].as_array().unwrap().iter().map(|event| event["seq"].as_u64().unwrap());
        for seq in seqs {
            assert_eq!(seq, read + 1);
            read = seq;
        }
        assert_eq!(page["more"], json!(read < last));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_no_cursor_of_this_cluster_begins_anew() {
    let (node, other) = (TestNode::start().await, TestNode::start().await);
    let (minji, room, cursor) = settled(&node).await;
    let (_, _, foreign) = settled(&other).await;
    let broken = cursor.replace(&cursor[4..8], "AAAA");
    assert_ne!(broken, cursor);
    for none in ["", "garbage", "마당", &broken, &foreign, &"A".repeat(10_000)] {
        let mut back = Client::open(&node).await;
        let answer = back.resume(&minji.token, none).await;
        assert_eq!(answer["resume"], "reset", "{none}");
        assert_eq!(back.pushes(), Vec::<Value>::new());
        let mut again = Client::open(&node).await;
        assert_eq!(again.resume(&minji.token, answer["cursor"].as_str().unwrap()).await["resume"], "ok");
    }
    let mut back = Client::open(&node).await;
    back.resume(&minji.token, "garbage").await;
    back.send(&room, "c9", "still here").await;
    assert_eq!(back.hears(&room).await.1, "still here");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cursor_outlives_a_restart_of_the_node() {
    let node = TestNode::start().await;
    let (mut minji, room, cursor) = settled(&node).await;
    let token = minji.token.clone();
    let missed = minji.send(&room, "c7", "just before the end").await["seq"].as_u64().unwrap();
    drop(minji);
    let node = TestNode::start_in(node.stop().await, |_| {}).await;
    let mut back = Client::open(&node).await;
    let answer = back.resume(&token, &cursor).await;
    assert_eq!(answer["resume"], "ok");
    assert_eq!(events(&back.pushes()), [(room.clone(), missed)]);
    let next = back.send(&room, "c8", "after it").await["seq"].as_u64();
    assert_eq!(back.push("event").await["seq"].as_u64(), next);
    let mut once_more = Client::open(&node).await;
    once_more.resume(&token, answer["cursor"].as_str().unwrap()).await;
    assert_eq!(events(&once_more.pushes()), [(room, next.unwrap())]);
}

/// How much may be said after each resume. Twice as much is still not too much for the next one.
const SENDS_PER_VISIT: usize = 400;

/// Handles events like a client: stores new ones, and keeps the last cursor.
struct Reader {
    token: String,
    cursor: String,
    /// The newest seq of each room.
    heard: BTreeMap<String, u64>,
    resumed: usize,
    /// What the others may still send, however long the reader stands still.
    sends_left: Arc<AtomicUsize>,
}

impl Reader {
    /// Within a connection, the events of a room come without gaps and repeats. At the start of a connection,
    /// known events may come again, but there is no gap after the known ones.
    fn hear(&mut self, event: &Value, on_this: &mut BTreeMap<String, u64>) {
        let room = event["room"].as_str().unwrap().to_owned();
        let seq = event["seq"].as_u64().unwrap();
        if let Some(last) = on_this.insert(room.clone(), seq) {
            assert_eq!(seq, last + 1, "in order, once, on one connection");
        }
        let known = self.heard.entry(room).or_default();
        assert!(seq <= *known + 1, "a hole between {known} and {seq}");
        *known = (*known).max(seq);
    }

    /// Reads the earlier events of a room that is new in the list.
    async fn read_up(&mut self, room: &Value, client: &mut Client) {
        let (id, last_seq) = (room["room"].as_str().unwrap(), room["last_seq"].as_u64().unwrap());
        while self.heard.get(id).is_some_and(|known| *known < last_seq) {
            let page =
                client.ask("history", json!({ "room": id, "after": self.heard[id], "limit": 200 })).await;
            for event in page["events"].as_array().unwrap() {
                self.hear(event, &mut BTreeMap::new());
            }
        }
    }

    /// Connects, reads some objects, and drops the connection.
    async fn visit(&mut self, node: &TestNode, objects: usize) {
        let mut client = Client::open(node).await;
        let answer = client.resume(&self.token, &self.cursor).await;
        assert_eq!(answer["resume"], "ok");
        self.resumed += 1;
        self.sends_left.store(SENDS_PER_VISIT, Ordering::Relaxed);
        let mut on_this = BTreeMap::new();
        let mut so_far = client.pushes();
        // After the missed events, in case a cursor came with them; that one is newer.
        so_far.insert(0, json!({ "cursor": answer["cursor"] }));
        let heard_at_least = so_far.len() + objects;
        for number in 0..heard_at_least {
            let object = if number < so_far.len() { so_far[number].take() } else { client.anything().await };
            if let Some(event) = object.get("event") {
                self.hear(event, &mut on_this);
            }
            if let Some(room) = object.get("room_added") {
                self.read_up(room, &mut client).await;
            }
            if let Some(cursor) = object["cursor"].as_str() {
                cursor.clone_into(&mut self.cursor);
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn whoever_breaks_off_again_and_again_while_others_talk_hears_every_event() {
    const VISITS: usize = 60;
    const SENDERS: usize = 10;
    let node = Arc::new(TestNode::start().await);
    let mut minji = node.newcomer("minji").await;
    let mut rooms = Vec::new();
    for _ in 0..4 {
        rooms.push(minji.create_room("open", &[]).await);
    }
    let done = Arc::new(AtomicBool::new(false));
    let sends_left = Arc::new(AtomicUsize::new(SENDS_PER_VISIT));
    let mut talking = Vec::new();
    for number in 0..SENDERS {
        let mut sender = node.newcomer(&format!("sender{number}")).await;
        let room = rooms[number % rooms.len()].clone();
        sender.ask("join", json!({ "room": room })).await;
        let (done, left) = (done.clone(), sends_left.clone());
        talking.push(tokio::spawn(async move {
            let mut sent = 0;
            while !done.load(Ordering::Relaxed) {
                if left.try_update(Ordering::Relaxed, Ordering::Relaxed, |left| left.checked_sub(1)).is_ok() {
                    sender.send(&room, &format!("c{sent}"), "hello").await;
                    sender.pushes();
                    sent += 1;
                }
                // About the pace of a lively room. This pause does not wait for anything.
                tokio::time::sleep(Duration::from_millis(15)).await;
            }
        }));
    }
    let answer = Client::open(&node).await.connect(&minji.token.clone()).await;
    let cursor = answer["cursor"].as_str().unwrap().to_owned();
    let mut heard = BTreeMap::new();
    for room in &rooms {
        // Read after the cursor was given: the pushes continue after the newest event on the page.
        let page = minji.ask("history", json!({ "room": room, "limit": 1 })).await;
        heard.insert(room.clone(), page["events"][0]["seq"].as_u64().unwrap());
    }
    let mut reader = Reader { token: minji.token.clone(), cursor, heard, resumed: 0, sends_left };
    for visit in 0..VISITS {
        reader.visit(&node, visit * 7 % 23).await;
    }
    done.store(true, Ordering::Relaxed);
    for task in talking {
        task.await.unwrap();
    }
    reader.visit(&node, 0).await;
    assert_eq!(reader.resumed, VISITS + 1);
    for room in &rooms {
        let page = minji.ask("history", json!({ "room": room, "limit": 1 })).await;
        assert_eq!(reader.heard.get(room), page["events"][0]["seq"].as_u64().as_ref());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn who_is_told_nothing_gets_no_cursor_and_who_is_told_something_gets_one_soon() {
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = minji.create_room("open", &[]).await;
    minji.send(&room, "c1", "hi").await;
    minji.push("cursor").await;
    ask_until("quiet", LIMIT, async || {
        jun.ask("me", json!({})).await;
        true
    })
    .await;
    assert!(jun.pushes().iter().all(|push| push.get("cursor").is_none()));
}
