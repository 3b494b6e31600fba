//! After each step of random histories, all numbers of all users are those of a plain model of docs/operations.md:
//! "What is unread", "The inbox" and "Notifying devices".
//!
//! `MADANG_UNREAD_SEED` is the first seed, `MADANG_UNREAD_HISTORIES` how many follow each other, and
//! `MADANG_UNREAD_STEPS` their length. Expiry is not here: retention removes nothing that is younger than an hour.
//!
//! Reading order: `rooms` (messages and markers), `inbox` (entries), `model` (what a step does to both), `steps` (how
//! a seed chooses them), `history` (asks the node, and compares).

mod history;
mod inbox;
mod model;
mod rooms;
mod steps;

use std::collections::BTreeSet;
use std::panic::AssertUnwindSafe;

use futures_util::FutureExt;
use futures_util::future::join_all;
use madang_test_support::ask_until;
use serde_json::json;

use crate::client::Client;
use crate::node::{LIMIT, TestNode};
use history::History;
use steps::{FIRST_KEEPING_SEED, FIRST_LIVE_SEED};

/// So many histories take their steps together, and share the wait for the inboxes.
const AT_ONCE: usize = 15;
const HISTORIES: u64 = 8;
/// They run unless a seed is named: an edit names whom everybody included; a forward reads a reaction; an entry
/// that came with an edit falls back to a later reply.
const KEPT_SEEDS: [u64; 3] = [1013, 1094, 2015];
/// So many histories with live messages run with them.
const LIVE_HISTORIES: u64 = 4;
const STEPS: u64 = 40;
/// So many of the cases may be left to other seeds.
const MISSED_MAX: usize = 4;

/// What the histories must reach, by the start of each case.
const CASES: &[(&str, &[&str])] = &[
    (
        "step",
        &["send", "forward", "edit", "delete", "react", "vote", "mark_read", "mark_unread", "read_inbox"],
    ),
    ("step", &["join", "leave", "invite", "decline", "kick", "ban", "delete_room", "set_my_room"]),
    ("step", &["block", "unblock", "request_contact", "accept_contact", "decline_contact", "remove_contact"]),
    (
        "entry for",
        &["Request", "Invitation", "Direct", "Mention", "Reply", "Everybody", "Thread", "Reaction"],
    ),
    ("entry read by", &["mark_read", "send", "join"]),
    ("entry removed by", &["delete", "edit", "react", "block", "leave", "delete_room"]),
    ("entry", &["falls back", "begins by an edit", "is stronger than its cause", "is unwanted"]),
    ("unread", &["reply before the room's marker", "message of a blocked user", "deleted message"]),
    ("marker", &["of a thread that is not followed", "between an opening and its end"]),
    ("step", &["finish"]),
];

/// Tells when the inboxes have followed all that was answered so far, also if that changed none of them.
///
/// The node has one shard, whose events are worked off in batches, one after another. When a message between these two
/// is in the inbox, its batch has begun. When a second one is, that batch has ended.
struct InboxBarrier {
    sender: Client,
    receiver: Client,
    room: String,
    sent: u64,
}

impl InboxBarrier {
    async fn new(node: &TestNode) -> Self {
        let (mut sender, receiver) = (node.newcomer("sender").await, node.newcomer("receiver").await);
        let room = sender.ask("create_room", json!({ "kind": "direct", "with": "receiver" })).await;
        Self { sender, receiver, room: room["room"].as_str().unwrap().to_owned(), sent: 0 }
    }

    async fn pass(&mut self) {
        for _ in 0..2 {
            self.sent += 1;
            let sent = self.sender.send(&self.room, &format!("c{}", self.sent), "later").await;
            ask_until("a later message in its inbox", LIMIT, async || {
                self.receiver.ask("inbox", json!({})).await["entries"][0]["seq"] == sent["seq"]
            })
            .await;
        }
        drop((self.sender.pushes(), self.receiver.pushes()));
    }
}

/// Does the same in all histories. One that fails is printed and ends there; the others go on.
async fn in_each(histories: &mut Vec<History>, failed: &mut Vec<u64>, work: impl AsyncFn(&mut History)) {
    let outcomes = histories.iter_mut().map(|history| AssertUnwindSafe(work(history)).catch_unwind());
    let mut outcomes = join_all(outcomes).await.into_iter();
    histories.retain(|history| {
        let Err(panic) = outcomes.next().unwrap() else { return true };
        history.print(panic.downcast_ref::<String>().map_or("see above", String::as_str));
        failed.push(history.seed);
        false
    });
}

fn setting(name: &str, default: u64) -> u64 {
    std::env::var(name)
        .map_or(default, |value| value.parse().unwrap_or_else(|_| panic!("{name} is no number")))
}

#[tokio::test(flavor = "multi_thread")]
async fn all_numbers_are_those_of_a_plain_model_after_random_histories() {
    let (first, count) = (setting("MADANG_UNREAD_SEED", 1), setting("MADANG_UNREAD_HISTORIES", HISTORIES));
    let steps = setting("MADANG_UNREAD_STEPS", STEPS);
    let node = TestNode::start_with(|config| {
        config.raft.shards = 1;
        config.notifications.page_answer_ms = 10;
        // Each message is waited for, also one whose room the device already shows.
        config.notifications.later_ms = 100;
        config.limits.sign_ups_per_minute = 0;
        config.limits.commands_per_second = 0;
        config.limits.live_idle_ms = 3_600_000;
    })
    .await;
    let mut barrier = InboxBarrier::new(&node).await;
    // A node that has just started reads the logs first, room by room.
    barrier.pass().await;
    let (mut failed, mut reached) = (Vec::new(), BTreeSet::new());
    let kept = KEPT_SEEDS
        .into_iter()
        .chain(FIRST_LIVE_SEED..FIRST_LIVE_SEED + LIVE_HISTORIES)
        .chain(FIRST_KEEPING_SEED..FIRST_KEEPING_SEED + 2)
        .filter(|_| std::env::var_os("MADANG_UNREAD_SEED").is_none());
    for seeds in (first..first + count).chain(kept).collect::<Vec<_>>().chunks(AT_ONCE) {
        let mut histories = join_all(seeds.iter().map(|seed| History::begin(&node, *seed))).await;
        for _ in 0..steps {
            in_each(&mut histories, &mut failed, History::take_step).await;
            tokio::join!(barrier.pass(), in_each(&mut histories, &mut failed, History::compare_counts));
            in_each(&mut histories, &mut failed, History::compare_inboxes).await;
        }
        reached.extend(histories.into_iter().flat_map(|history| history.model.reached));
    }
    assert!(failed.is_empty(), "node and model differ for the seeds {failed:?}");
    let cases = CASES.iter().flat_map(|(start, ends)| ends.iter().map(move |end| format!("{start} {end}")));
    let missed: Vec<_> = cases.filter(|case| !reached.contains(case)).collect();
    let is_replay = count < HISTORIES || steps < STEPS;
    eprintln!("no history reaches {missed:?}");
    assert!(is_replay || missed.len() <= MISSED_MAX, "the histories reach too few cases");
}
