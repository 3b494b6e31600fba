//! The halves of a split share their rows on a node, and neither loses a row to the other or gets one of it. The tests use real
//! stores and the production code that applies entries.

use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::sync::Arc;

use madang_model::GroupId;
use madang_model::id::{ShardId, UserId};
use madang_model::row::table;
use madang_rules::command::{AccountOp, Command, Op};
use madang_rules::ownership::slot_of_row;
use madang_rules::slots::{SlotMap, SlotRange};
use madang_rules::split::SplitOp;
use madang_rules::strategies::commands;
use madang_storage::{Direction, KeyRange, ScanLimit, StateBatch, StateOptions, StateStore};
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;

use super::group_state::{GroupState, StoredRow};
use super::snapshot_transfer_tests::Replica;
use super::{KeyPrefix, ShardSeed, SharedRows};

const PARENT: GroupId = GroupId(1);
const CHILD: GroupId = GroupId(2);

struct SplitNode {
    store: StateStore,
    parent: Replica,
    /// The rows of all slots before the split.
    before: Vec<StoredRow>,
    op: SplitOp,
    _folder: tempfile::TempDir,
}

/// A shard with rows of many kinds, which has just been split.
async fn split_node() -> SplitNode {
    let folder = tempfile::tempdir().unwrap();
    let store = StateStore::open(folder.path(), &StateOptions::default()).unwrap();
    let (mut parent, mut runner) = (Replica::open(&store, PARENT), TestRunner::deterministic());
    for _ in 0..20 {
        let mut some = commands().new_tree(&mut runner).unwrap().current();
        some.retain(|command| !matches!(command.op, Op::Split(_)));
        parent.run(&some, 10).await;
    }
    // More than are deleted in one step.
    let sign_up = |number| {
        let op = AccountOp::SignUp {
            display_name: "a".into(),
            password_hash: "b".into(),
            names: vec!["a".into()],
        };
        Command::by_node(1, Op::User { user: UserId::parse(&format!("user{number}")).unwrap(), op })
    };
    parent.run(&(0..3_000).map(sign_up).collect::<Vec<_>>(), 500).await;
    let (before, op) = (of_slots(parent.rows()), SplitOp::of(SlotMap::new(1), ShardId(1)).unwrap().1);
    parent.run(&[Command::by_node(1, Op::Split(op))], 1).await;
    SplitNode { store, parent, before, op, _folder: folder }
}

fn of_slots(mut rows: Vec<StoredRow>) -> Vec<StoredRow> {
    rows.retain(|(key, _)| slot_of_row(key[0], &key[1..]).is_some());
    rows
}

impl SplitNode {
    fn had(&self, slots: SlotRange) -> Vec<StoredRow> {
        let is_within = |(key, _): &&StoredRow| slots.contains(slot_of_row(key[0], &key[1..]).unwrap());
        let rows: Vec<StoredRow> = self.before.iter().filter(is_within).cloned().collect();
        assert!(rows.len() > 2_000, "{} rows", rows.len());
        rows
    }

    fn adopt(&self) -> Replica {
        let [seed] = <[ShardSeed; 1]>::try_from(ShardSeed::all(&self.store).unwrap()).unwrap();
        GroupState::open(self.store.clone(), CHILD).unwrap().adopt(&seed).unwrap();
        assert_eq!(ShardSeed::all(&self.store).unwrap(), []);
        Replica::open(&self.store, CHILD)
    }

    /// The rows of slots under the first prefix of the parent, once the leftovers are deleted.
    fn cleaned(&self) -> Vec<StoredRow> {
        for rows in SharedRows::leftovers(&self.store).unwrap() {
            while rows.delete_some(&self.store).unwrap().remaining_bytes.is_some() {}
        }
        assert_eq!(SharedRows::leftovers(&self.store).unwrap(), []);
        let mut rows = Vec::new();
        let mut take = |key: &[u8], value: &[u8]| {
            rows.push((key[6..].to_vec(), value.to_vec()));
            ControlFlow::Continue(())
        };
        self.store
            .scan(&KeyRange::prefix(&[0; 6]), Direction::Ascending, ScanLimit::NONE, &mut take)
            .unwrap();
        of_slots(rows)
    }
}

#[tokio::test]
async fn each_half_has_exactly_the_rows_of_its_slots_in_the_order_of_keys() {
    let node = split_node().await;
    let child = node.adopt();
    assert_eq!(of_slots(node.parent.rows()), node.had(node.op.kept));
    assert_eq!(of_slots(child.rows()), node.had(node.op.given));
    assert!(child.rows().is_sorted() && node.parent.rows().is_sorted());
    assert_eq!(of_slots(Replica::open(&node.store, PARENT).rows()), node.had(node.op.kept));
    let tables: BTreeSet<u8> = node.before.iter().map(|(key, _)| key[0]).collect();
    assert!(tables.len() > 20, "only {tables:?}");
}

#[tokio::test]
async fn a_half_that_leaves_the_node_takes_only_its_own_rows() {
    let node = split_node().await;
    let child = node.adopt();
    node.parent.state.remove_all().unwrap();
    assert_eq!(node.cleaned(), node.had(node.op.given));
    assert_eq!(of_slots(child.rows()), node.had(node.op.given));
    child.state.remove_all().unwrap();
    assert_eq!(node.cleaned(), []);
}

#[tokio::test]
async fn a_seed_outlives_a_snapshot_of_its_parent() {
    let (mut node, other) = (split_node().await, split_node().await);
    node.parent.install(&other.parent).await;
    assert_eq!(node.cleaned(), node.had(node.op.given));
    assert_eq!(of_slots(node.parent.rows()), node.had(node.op.kept));
    assert_eq!(of_slots(node.adopt().rows()), node.had(node.op.given));
}

#[tokio::test]
async fn a_seed_that_is_dropped_leaves_no_rows() {
    let node = split_node().await;
    ShardSeed::all(&node.store).unwrap()[0].discard(&node.store).unwrap();
    assert_eq!(node.cleaned(), node.had(node.op.kept));
}

#[tokio::test]
async fn a_replica_that_was_removed_writes_nothing() {
    let node = split_node().await;
    let state = Arc::clone(&node.parent.state);
    let applied = state.applied().unwrap().unwrap();
    state.remove_all().unwrap();
    assert!(state.write(Default::default(), &applied, &Default::default(), &[]).is_err());
    assert_eq!(GroupState::open(node.store.clone(), PARENT).unwrap().applied().unwrap(), None);
}

#[test]
fn the_cleanup_passes_the_rows_of_siblings_in_bounded_steps_and_goes_on_after_a_restart() {
    let folder = tempfile::tempdir().unwrap();
    let open = || StateStore::open(folder.path(), &StateOptions::default()).unwrap();
    let left =
        SharedRows { prefix: KeyPrefix { shard: 0, generation: 0 }, slots: SlotRange { from: 0, to: 16 } };
    let users: Vec<String> = (0..10_000).map(|number| format!("user{number}")).collect();
    let key = |user: &String| left.prefix.key(table::id::USER, user.as_bytes());
    let mut batch = StateBatch::default();
    users.iter().for_each(|user| batch.put(&key(user), b"row"));
    left.leave(&mut batch).unwrap();
    open().write(batch).unwrap();
    assert_eq!(
        [(); 3].map(|()| left.delete_some(&open()).unwrap().remaining_bytes.is_some()),
        [true, true, false]
    );
    let store = open();
    for user in &users {
        let is_left = left.slots.contains(slot_of_row(table::id::USER, user.as_bytes()).unwrap());
        assert_eq!(store.get(&key(user)).unwrap().is_none(), is_left);
    }
}
