//! The keys that a replica has written, by position in its log, so that a backup need not read the other rows. The journal
//! belongs to the node, and is kept only while it has readers (`backup/tracking.rs`).
//!
//! Each write of the state machine adds one record, in the same atomic write and whatever its commands were. A record says
//! which entries it covers. So entries that came in a snapshot, or while no journal was kept, leave a gap that a reader sees.

use std::ops::{ControlFlow, Range};
use std::sync::atomic::{AtomicBool, Ordering};

use madang_model::row::Row;
use madang_model::{GroupId, StorageError};
use madang_rules::rows::RowKey;
use madang_storage::{Direction, KeyRange, RowChange, ScanLimit, StateStore, StateView};

use super::group_state::{Applied, GroupState};
use super::row_layout::{KeyPrefix, META_SHARD};

const OF_JOURNAL: KeyPrefix = KeyPrefix { shard: META_SHARD - 2, generation: 0 };
/// The table with the one row of the readers.
const READERS: u8 = 1;
/// By group and the number of entries applied after the write: the number before it, then each key behind its length.
const RECORDS: u8 = 2;

/// The journal of one replica.
pub(crate) struct ChangeJournal {
    group: GroupId,
    is_kept: AtomicBool,
}

impl ChangeJournal {
    pub(super) fn open(store: &StateStore, group: GroupId) -> Self {
        Self { group, is_kept: matches!(store.get(&Self::readers_key()), Ok(Some(_))).into() }
    }

    /// The key of the row that exists while the node's journals have readers.
    pub(crate) fn readers_key() -> Vec<u8> {
        OF_JOURNAL.key(READERS, &[])
    }

    pub(crate) fn keep_for(&self, readers: usize) {
        self.is_kept.store(readers > 0, Ordering::SeqCst);
    }

    /// The record of a write that is about to bring `state` to `applied`.
    pub(super) fn record<'k>(
        &self,
        state: &GroupState,
        applied: &Applied,
        keys: impl Iterator<Item = &'k RowKey> + Clone,
    ) -> Option<RowChange> {
        if self.group == GroupId::META || !self.is_kept.load(Ordering::SeqCst) {
            return None;
        }
        let (before, after) = (state.applied().ok()?.map_or(0, entries_of), entries_of(applied.clone()));
        let bytes: usize = keys.clone().map(|(_, key)| size_of::<u16>() + 1 + key.len()).sum();
        let mut record = Vec::with_capacity(size_of::<u64>() + bytes);
        record.extend_from_slice(&before.to_be_bytes());
        for (table, key) in keys {
            record.extend_from_slice(&u16::try_from(1 + key.len()).ok()?.to_be_bytes());
            record.push(*table);
            record.extend_from_slice(key);
        }
        // A write without entries must not replace the record before it.
        (before < after).then(|| (record_key(self.group, after), Some(record)))
    }

    /// Passes the keys of each write within `entries` to `visit`, until it stops. Keys begin with the table. Returns the
    /// number of entries up to which it has passed all keys, which is `entries.start` if a gap begins there.
    pub(crate) fn read(
        view: &StateView<'_>,
        group: GroupId,
        entries: Range<u64>,
        visit: &mut dyn FnMut(Vec<&[u8]>) -> ControlFlow<()>,
    ) -> Result<u64, StorageError> {
        let behind = |entries| Self::records_up_to(group, entries).to;
        let (range, mut covered) =
            (KeyRange { from: behind(entries.start), to: behind(entries.end) }, entries.start);
        view.scan(
            &range,
            Direction::Ascending,
            ScanLimit::NONE,
            &mut |key, record| match parse(key, record) {
                Some((of, keys)) if of.start <= covered => {
                    covered = of.end;
                    visit(keys)
                }
                _ => ControlFlow::Break(()),
            },
        )?;
        Ok(covered)
    }

    /// The records of which a reader that has so many entries needs none.
    pub(crate) fn records_up_to(group: GroupId, entries: u64) -> KeyRange {
        KeyRange { from: record_key(group, 0), to: record_key(group, entries.saturating_add(1)) }
    }

    /// The records of all groups, and the row of the readers.
    pub(crate) fn everything() -> KeyRange {
        KeyRange::prefix(&OF_JOURNAL.bytes())
    }

    /// How many entries were applied, by the row of the applied position.
    pub(crate) fn entries_in(row: &[u8]) -> Result<u64, StorageError> {
        Applied::decode(row).map(entries_of)
    }
}

fn entries_of(applied: Applied) -> u64 {
    applied.into_parts().0.map_or(0, |log_id| log_id.index + 1)
}

fn record_key(group: GroupId, entries: u64) -> Vec<u8> {
    OF_JOURNAL.key(RECORDS, &[group.0.to_be_bytes().as_slice(), &entries.to_be_bytes()].concat())
}

fn parse<'r>(key: &[u8], record: &'r [u8]) -> Option<(Range<u64>, Vec<&'r [u8]>)> {
    let ((before, mut rest), mut keys) = (record.split_first_chunk()?, Vec::new());
    while !rest.is_empty() {
        let (bytes, after) = rest.split_first_chunk()?;
        let (key, after) = after.split_at_checked(usize::from(u16::from_be_bytes(*bytes)))?;
        keys.push(key);
        rest = after;
    }
    Some((u64::from_be_bytes(*before)..u64::from_be_bytes(*key.last_chunk()?), keys))
}

#[cfg(test)]
impl GroupState {
    /// Applies each command as an entry, and writes once.
    pub(crate) fn apply_as_entries(&self, commands: &[madang_rules::command::Command]) {
        use openraft::vote::RaftLeaderId;
        let mut rows = madang_rules::rows::RowSet::new(self);
        let mut counters = self.load(madang_rules::command_scope::COUNTERS_KEY).unwrap().unwrap_or_default();
        for command in commands {
            let _ = madang_rules::shard::apply(&mut rows, &mut counters, &mut Vec::new(), command).unwrap();
        }
        let entries = self.applied().unwrap().map_or(1, entries_of) + commands.len() as u64;
        let leader = openraft::alias::LeaderIdOf::<super::types::TypeConfig>::new(1, 1);
        let applied = Applied::new(Some(super::types::LogId::new(leader, entries - 1)), Default::default());
        self.write(rows.into_writes(), &applied, &counters, &[]).unwrap();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_never_changes() {
        let key = record_key(GroupId(1), 9);
        assert_eq!(key, b"\xff\xfd\0\0\0\0\x02\0\x01\0\0\0\0\0\0\0\x09");
        let record = b"\0\0\0\0\0\0\0\x07\0\x02\x04k";
        assert_eq!(parse(&key, record), Some((7..9, vec![b"\x04k".as_slice()])));
        assert_eq!(parse(&key, &record[..11]), None);
    }
}
