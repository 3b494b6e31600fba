//! A copy that is continued has the same rows as a new one, whatever has happened in between.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use bytes::Bytes;
use madang_model::GroupId;
use madang_rules::command::Op;
use madang_rules::strategies::commands;
use madang_storage::{Direction, ScanLimit, StateOptions, StateStore};
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;

use super::parts::{self, BackupChange, unpack_changes, unpack_part};
use super::step::GroupInCut;
use super::tracking::TrackedPlaces;
use crate::peers::backup::{BackupContent, BackupPosition, BackupStage};
use crate::replication::raft::{ChangeJournal, GroupState};

const GROUP: GroupId = GroupId(1);
const DAY_MS: u64 = 24 * 3_600_000;

#[derive(Default)]
struct CopyOfRows {
    rows: Vec<BackupChange>,
    changes: Vec<BackupChange>,
    position: Option<BackupPosition>,
    beginnings: usize,
}

impl CopyOfRows {
    /// Returns whether it is complete.
    fn step(&mut self, state: &GroupState, cut: u64) -> bool {
        let (store, layout) = (state.store(), state.layout());
        let view = store.view();
        let source = GroupInCut { store, view: &view, cut, group: GROUP, layout, step_bytes: 300 };
        let (step, parts) = source.step(self.position.take(), &mut Vec::new()).unwrap();
        if step.content == BackupContent::FirstRows {
            *self = Self { beginnings: self.beginnings + 1, ..Self::default() };
        }
        let list = if step.content == BackupContent::Changes { &mut self.changes } else { &mut self.rows };
        list.extend(parts.iter().flat_map(|part| unpack_changes(&part.packed).unwrap()));
        self.position = step.position;
        step.is_last
    }

    fn restored(&self) -> Vec<(Bytes, Bytes)> {
        let mut rows = BTreeMap::new();
        rows.extend(self.rows.iter().chain(&self.changes).cloned());
        rows.into_iter().filter_map(|(key, value)| Some((key, value?))).collect()
    }
}

fn open(folder: &tempfile::TempDir) -> GroupState {
    GroupState::open(StateStore::open(folder.path(), &StateOptions::default()).unwrap(), GROUP).unwrap()
}

fn report(state: &GroupState, by: u64, stage: BackupStage, now_ms: u64) {
    state.journal.keep_for(TrackedPlaces::update(state.store(), Some((by, stage)), now_ms).unwrap());
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    /// Each round has some commands, and some steps on one of two replicas that batch differently.
    #[test]
    fn a_continued_copy_has_the_rows_of_a_full_one(
        commands in commands(),
        rounds in prop::collection::vec((1..12_usize, 0..2_usize, prop_oneof![1..3_usize, Just(9_999)]), 40),
        gap in prop::option::weighted(0.3, 1..8_u64),
    ) {
        let folders = [(); 2].map(|()| tempfile::tempdir().unwrap());
        let (mut replicas, mut copy) = (folders.each_ref().map(open), CopyOfRows::default());
        let mut commands = commands.into_iter().filter(|command| !matches!(command.op, Op::Split(_)));
        for (cut, (count, source, steps)) in (0_u64..).zip(rounds) {
            let some: Vec<_> = commands.by_ref().take(count).collect();
            for (replica, batch) in replicas.iter_mut().zip([1, 5]) {
                *replica = GroupState::open(replica.store().clone(), GROUP).unwrap();
                if gap == Some(cut) {
                    replica.journal.keep_for(0);
                }
                some.chunks(batch).for_each(|batch| replica.apply_as_entries(batch));
                replica.apply_as_entries(&[]);
                report(replica, 1, BackupStage::Marked { cut }, 0);
            }
            if (0..steps).any(|_| copy.step(&replicas[source], cut)) {
                let full = parts::read(&replicas[source].store().view(), GROUP, &[]).unwrap();
                let full: Vec<_> = full.iter().flat_map(|part| unpack_part(&part.packed).unwrap()).collect();
                prop_assert_eq!(copy.restored(), full);
                let stored = BackupStage::Stored { entries: vec![0, copy.position.as_ref().unwrap().entries] };
                replicas.iter().for_each(|replica| report(replica, 1, stored.clone(), 0));
            }
        }
        prop_assert!(copy.beginnings <= 1 + usize::from(gap.is_some()));
    }
}

#[test]
fn a_journal_is_kept_only_as_far_and_as_long_as_a_place_needs_it() {
    let folder = tempfile::tempdir().unwrap();
    let (state, some) =
        (open(&folder), commands().new_tree(&mut TestRunner::deterministic()).unwrap().current());
    let write = || state.apply_as_entries(&some[..1]);
    let rows = || {
        let mut rows = 0;
        let mut count = |_: &[u8], _: &[u8]| {
            rows += 1;
            ControlFlow::Continue(())
        };
        state
            .store()
            .scan(&ChangeJournal::everything(), Direction::Ascending, ScanLimit::NONE, &mut count)
            .unwrap();
        rows
    };
    write();
    assert_eq!(rows(), 0, "nobody makes backups");
    report(&state, 1, BackupStage::Planned, 0);
    report(&state, 2, BackupStage::Planned, 0);
    (0..3).for_each(|_| write());
    report(&state, 1, BackupStage::Stored { entries: vec![0, 5] }, DAY_MS);
    assert_eq!(rows(), 1 + 3);
    report(&state, 2, BackupStage::Stored { entries: vec![0, 3] }, 0);
    assert_eq!(rows(), 1 + 2);
    for (days, left) in [(8, 1), (9, 0)] {
        assert_eq!(TrackedPlaces::update(state.store(), None, days * DAY_MS).unwrap(), left);
        assert_eq!(rows(), left);
    }
}
