//! Shards are split: while people talk, while a node is down, before a node joins, and on one node alone.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::sync::atomic::{AtomicBool, Ordering};

use madang_cluster::{ClusterOptions, Freshness, LogPage};
use madang_model::id::{RoomId, ShardId};
use madang_model::row::EventBody;
use madang_rules::command::{Op, Outcome, Reply, RoomOp};
use madang_rules::ownership::is_keyed_by_room;
use madang_rules::slots::SlotMap;
use madang_storage::{Direction, KeyRange, ScanLimit, StateOptions, StateStore};
use madang_test_support::{ask_until, wait_for, wait_until};

use crate::support::LIMIT;
use crate::support::*;

/// Each of the first shards is split, and then each half.
const GROWN: u16 = 4 * SHARDS;

/// The acknowledged messages: the cid by room and seq.
type AckedCids = BTreeMap<(RoomId, u64), String>;

/// A row of a room in the store of a node.
struct RoomRow {
    /// The shard under whose prefix it is.
    under: ShardId,
    room: RoomId,
    /// From the table on.
    key: Vec<u8>,
    value: Vec<u8>,
}

fn grown_slots() -> SlotMap {
    SlotMap::new(SHARDS).with_shards(GROWN)
}

/// One room in each shard of the grown cluster.
fn rooms() -> Vec<RoomId> {
    let slots = grown_slots();
    let room_in =
        |shard| (1..=u8::MAX).map(|byte| RoomId([byte; 16])).find(|room| slots.of_room(room) == shard);
    slots.all().map(|shard| room_in(shard).unwrap()).collect()
}

/// Retries until it is answered, as a client would.
async fn insist(node: &TestNode, room: RoomId, op: RoomOp) -> Outcome {
    wait_for("a command is answered", LIMIT, || async {
        let op = Op::Room { room, user: user("minji"), op: op.clone() };
        node.cluster.propose(node.cluster.slots().of_room(&room), op).await.ok()
    })
    .await
}

/// Makes the rooms, with one message in each.
async fn open_rooms(node: &TestNode) -> AckedCids {
    for id in rooms() {
        // Refused if an attempt without an answer has made it.
        let _ = insist(node, id, room()).await;
    }
    say_everywhere(node, "first").await
}

async fn say_everywhere(node: &TestNode, cid: &str) -> AckedCids {
    let mut acked = AckedCids::new();
    for room in rooms() {
        match insist(node, room, send(cid)).await {
            Ok(Reply::Sent { seq, .. }) => acked.insert((room, seq), cid.to_owned()),
            other => panic!("{cid} in {room:?}: {other:?}"),
        };
    }
    acked
}

/// Asks for so many shards, and waits until they are there.
async fn grow(node: &TestNode, shards: u16) {
    ask_until("META takes it", LIMIT, async || operator(node).want_shards(shards).await.is_ok()).await;
    has_shards(node, shards).await;
}

async fn has_shards(node: &TestNode, shards: u16) {
    wait_until("all splits have ended", LIMIT, || {
        let meta = node.cluster.meta().borrow().clone();
        meta.shards == shards && !meta.is_growing() && node.cluster.slots().shards() == shards
    })
    .await;
}

/// The messages that a node reads. In each room `seq` has no gap, and `pos` rises.
async fn logged(node: &TestNode) -> AckedCids {
    let mut found = AckedCids::new();
    for room in rooms() {
        let reader = wait_for("a read is current", LIMIT, || async {
            let reader = node.cluster.reader_of_room(&room).await.ok();
            reader.filter(|reader| reader.freshness() == Freshness::Current)
        })
        .await;
        let page = reader.events(&room, LogPage::After(0), 1_000, usize::MAX).await.unwrap();
        assert!(!page.more);
        assert!(page.events.is_sorted_by(|one, next| one.seq + 1 == next.seq && one.row.pos < next.row.pos));
        for event in &page.events {
            if let EventBody::Message { cid, .. } = &event.row.body {
                found.insert((room, event.seq), cid.as_str().to_owned());
            }
        }
    }
    found
}

/// Stops a node once it has deleted its leftovers. Answers all rows of rooms in its store, in the order of their keys.
async fn stored(node: TestNode) -> Vec<RoomRow> {
    ask_until("the leftovers are deleted", LIMIT, async || !node.cluster.has_leftovers().unwrap()).await;
    let (folder, mut rows) = (node.stop().await, Vec::new());
    let store = unlocked(|| StateStore::open(&folder.path().join("state"), &StateOptions::default())).await;
    let range = KeyRange { from: vec![0], to: GROWN.to_be_bytes().to_vec() };
    let visit = &mut |key: &[u8], value: &[u8]| {
        // The numbers of the shard and of the generation come first.
        let (under, key) = (ShardId(u16::from_be_bytes([key[0], key[1]])), key[6..].to_vec());
        if is_keyed_by_room(key[0]) {
            let room = RoomId(key[1..17].try_into().unwrap());
            rows.push(RoomRow { under, room, key, value: value.to_vec() });
        }
        ControlFlow::Continue(())
    };
    store.scan(&range, Direction::Ascending, ScanLimit::NONE, visit).unwrap();
    rows.sort_by(|one, other| one.key.cmp(&other.key));
    rows
}

fn contents(rows: &[RoomRow]) -> Vec<(&[u8], &[u8])> {
    rows.iter().map(|row| (row.key.as_slice(), row.value.as_slice())).collect()
}

/// Whether the rows have stayed under the prefixes of the first shards. A shard that is split off a new one does not count. It
/// comes as a snapshot if its split ends before the node has a replica of its parent to wait for.
fn is_split_in_place(rows: &[RoomRow]) -> bool {
    let slots = grown_slots();
    let is_near =
        |row: &&RoomRow| slots.parent(slots.of_room(&row.room)).is_none_or(|parent| parent.0 < SHARDS);
    rows.iter().filter(is_near).all(|row| row.under.0 < SHARDS)
}

#[tokio::test(flavor = "multi_thread")]
async fn seq_cids_and_rows_hold_across_splits_while_people_talk() {
    let nodes = three().await;
    let first = open_rooms(&nodes[0]).await;
    let has_grown = AtomicBool::new(false);
    let talk = async |node: &TestNode, name: &str| {
        let mut acked = Vec::new();
        loop {
            let is_last = has_grown.load(Ordering::Relaxed);
            acked.extend(say_everywhere(node, &format!("{name}-{}", acked.len())).await);
            if is_last {
                return acked;
            }
        }
    };
    let splits = async {
        grow(&nodes[0], GROWN).await;
        has_grown.store(true, Ordering::Relaxed);
    };
    let (one, other, ()) = tokio::join!(talk(&nodes[1], "a"), talk(&nodes[2], "b"), splits);
    assert_eq!(
        say_everywhere(&nodes[0], "first").await,
        first,
        "a repeat gets the answer from before the splits"
    );

    let mut acked: Vec<_> = first.into_iter().chain(one).chain(other).collect();
    acked.sort();
    whole(&nodes).await;
    for node in &nodes {
        has_shards(node, GROWN).await;
        assert_eq!(Vec::from_iter(logged(node).await), acked);
    }
    let [one, two, three] = nodes;
    let (one, two, three) = (stored(one).await, stored(two).await, stored(three).await);
    assert!(one.len() > acked.len());
    assert!(is_split_in_place(&one), "no row is copied");
    assert_eq!(contents(&one), contents(&two));
    assert_eq!(contents(&one), contents(&three));
}

#[derive(PartialEq)]
enum CatchUp {
    ByLog,
    BySnapshots,
}

/// One of three nodes is down during all splits, and then catches up. Answers its rows, which are those of the others.
async fn rows_after_absence(catch_up: CatchUp) -> Vec<RoomRow> {
    let mut options = ClusterOptions::default();
    if catch_up == CatchUp::BySnapshots {
        (options.raft.log_entries_kept, options.raft.purge_entries_min) = (1, 1);
    }
    let [one, two, three] = three_as(&options).await;
    let mut acked = open_rooms(&one).await;
    assert_eq!(logged(&three).await, acked);
    options.peers.link.listen = three.cluster.peer_address();
    let left_behind = three.stop().await;

    acked.extend(say_everywhere(&one, "before").await);
    // Who has read a message has its entry.
    assert_eq!(logged(&one).await, acked);
    let missed: Vec<_> = SlotMap::new(SHARDS).all().map(|shard| (shard, one.log_of(shard).last)).collect();
    grow(&one, GROWN).await;
    for cid in ["after", "later"] {
        acked.extend(say_everywhere(&one, cid).await);
    }
    for node in [&one, &two] {
        assert_eq!(logged(node).await, acked);
        node.cluster.checkpoint().await.unwrap();
        if catch_up == CatchUp::BySnapshots {
            for &(shard, index) in &missed {
                node.purge_through(shard, index).await;
            }
        }
    }

    let three = TestNode::start_at(left_behind, &[&one, &two], options).await;
    has_shards(&three, GROWN).await;
    wait_until("it votes everywhere", LIMIT, || grown_slots().all().all(|shard| three.cluster.votes(shard)))
        .await;
    assert_eq!(logged(&three).await, acked);
    let (caught_up, stayed) = (stored(three).await, stored(one).await);
    assert_eq!(contents(&caught_up), contents(&stayed));
    two.stop().await;
    caught_up
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_was_down_during_the_splits_catches_up_by_the_log() {
    let rows = rows_after_absence(CatchUp::ByLog).await;
    assert!(is_split_in_place(&rows), "it has split its own rows");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_was_down_during_the_splits_catches_up_by_snapshots() {
    let rows = rows_after_absence(CatchUp::BySnapshots).await;
    assert!(rows.iter().all(|row| row.under == grown_slots().of_room(&row.room)), "each shard was copied");
}

#[tokio::test(flavor = "multi_thread")]
async fn halves_move_to_a_new_node_and_only_the_rows_of_their_siblings_stay() {
    let mut options = ClusterOptions::default();
    options.peers.replication = 1;
    let old = TestNode::start_as(&[], options.clone()).await;
    let mut acked = open_rooms(&old).await;
    grow(&old, GROWN).await;

    let (new, slots) = (TestNode::start_as(&[&old], options).await, grown_slots());
    ask_until("each shard is on the one node where the ring wants it", LIMIT, async || {
        let overview = old.cluster.overview().await;
        overview.nodes.len() == 2
            && overview.ailments().is_empty()
            && slots.all().any(|shard| new.cluster.holds(shard))
            && slots.all().all(|shard| old.cluster.holds(shard) != new.cluster.holds(shard))
    })
    .await;
    let is_parted = |shard| {
        slots.parent(shard).is_some_and(|parent| old.cluster.holds(parent) != old.cluster.holds(shard))
    };
    assert!(slots.all().any(is_parted), "not much of a test: all halves are together");
    acked.extend(say_everywhere(&new, "moved").await);
    ask_until("the leftovers are deleted", LIMIT, async || !old.cluster.has_leftovers().unwrap()).await;
    assert_eq!(logged(&old).await, acked);
    assert_eq!(logged(&new).await, acked);

    for node in [old, new] {
        let held: BTreeSet<_> =
            rooms().into_iter().filter(|room| node.cluster.holds(slots.of_room(room))).collect();
        assert_eq!(stored(node).await.iter().map(|row| row.room).collect::<BTreeSet<_>>(), held);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn one_node_alone_splits_its_shards_and_starts_again_with_them() {
    let mut node = TestNode::start(&[]).await;
    let first = open_rooms(&node).await;
    let mut acked = first.clone();
    for shards in [SHARDS + 3, GROWN] {
        grow(&node, shards).await;
        acked.extend(say_everywhere(&node, &format!("with-{shards}")).await);
        node = TestNode::start_at(node.stop().await, &[], ClusterOptions::default()).await;
        assert_eq!(node.cluster.slots().shards(), shards);
        assert_eq!(say_everywhere(&node, "first").await, first, "a repeat gets the first answer");
        assert_eq!(logged(&node).await, acked);
    }
}
