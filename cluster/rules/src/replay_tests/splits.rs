//! What a split relies on: each row and each command belongs to one slot, so the halves can share their rows.

use madang_model::id::ShardId;
use madang_model::row::Row;
use proptest::prelude::*;

use super::{Replica, replay};
use crate::command::{Command, Op, Refusal};
use crate::command_scope::{COUNTERS_KEY, ShardCounters};
use crate::ownership::{GROUP_TABLES, slot_of_op, slot_of_row};
use crate::rows::{Base, MemoryBase, RowSet};
use crate::shard::apply;
use crate::slots::{Slot, SlotMap};
use crate::split::SplitOp;
use crate::strategies::commands;

/// Fails a read of a row that does not belong to the command.
struct OwnRowsOnly<'a>(&'a MemoryBase, &'a Op);

impl OwnRowsOnly<'_> {
    fn check(&self, table: u8, key: &[u8]) {
        let (of_row, of_op) = (slot_of_row(table, key), slot_of_op(self.1));
        assert_eq!(of_row.is_none(), GROUP_TABLES.contains(&table), "table {table}, key {key:02x?}");
        assert!(of_row.is_none() || of_op.is_none() || of_row == of_op, "{:?}: table {table}", self.1);
    }
}

impl Base for OwnRowsOnly<'_> {
    fn get(&self, table: u8, key: &[u8]) -> Result<Option<Vec<u8>>, madang_model::StorageError> {
        self.check(table, key);
        self.0.get(table, key)
    }
}

fn split_of(child: u16) -> SplitOp {
    SplitOp::of(SlotMap::new(1), ShardId(child)).unwrap().1
}

proptest! {
    #[test]
    fn a_command_reads_and_writes_only_rows_of_its_slot(commands in commands()) {
        let (mut base, mut counters) = (MemoryBase::default(), ShardCounters::default());
        for command in &commands {
            let own = OwnRowsOnly(&base, &command.op);
            let mut rows = RowSet::new(&own);
            let _ = apply(&mut rows, &mut counters, &mut Vec::new(), command).unwrap();
            let writes = rows.into_writes();
            writes.keys().for_each(|(table, key)| own.check(*table, key));
            base.write(writes);
        }
    }

    #[test]
    fn after_a_split_exactly_one_half_takes_a_command(commands in commands(), cut in any::<prop::sample::Index>()) {
        let (before, after) = commands.split_at(cut.index(commands.len()));
        let (mut parent, op) = (replay(before, 1), split_of(1));
        parent.run(&[Command::by_node(0, Op::Split(op))], 1);
        let first = op.first_rows(&RowSet::new(&parent.base), &parent.counters).unwrap();
        let counters = first.iter().find(|((_, key), _)| key == COUNTERS_KEY).unwrap();
        let counters = ShardCounters::decode(&counters.1).unwrap();
        prop_assert_eq!(counters.pos, parent.counters.pos);
        let mut child = Replica { base: parent.base.clone(), counters, ..Replica::default() };
        let given = |replica: &Replica| {
            let mut rows = replica.base.0.clone();
            rows.retain(|(table, key), _| slot_of_row(*table, key).is_some_and(|slot| op.given.contains(slot)));
            rows
        };
        let untouched = given(&parent);
        for command in after {
            let refuses = [&mut parent, &mut child].map(|half| {
                half.run(std::slice::from_ref(command), 1);
                half.outcomes.last() == Some(&Err(Refusal::OtherShard))
            });
            // Both refuse a page that has users of both.
            let slots: Vec<Slot> = match &command.op {
                Op::Notifications(page) => page.iter().map(|(user, _)| Slot::of_user(user)).collect(),
                other => slot_of_op(other).into_iter().collect(),
            };
            let has = |is_given: bool| slots.iter().any(|slot| op.given.contains(*slot) == is_given);
            prop_assert_eq!(refuses, [has(true), has(false)]);
        }
        prop_assert_eq!(given(&parent), untouched);
    }
}

#[test]
fn a_late_repeat_of_a_split_does_not_take_slots_back() {
    let splits = [1, 2, 1].map(|child| Command::by_node(0, Op::Split(split_of(child))));
    let counters = replay(&splits, 1).counters;
    assert_eq!(counters.held.map(|held| (held.shards, held.slots.from, held.slots.to)), Some((3, 0, 256)));
    assert_eq!(ShardCounters::decode(&counters.encode().unwrap()).unwrap(), counters);
}
