//! Brings a copy of a group's rows one step closer to a cut: first the rows that have changed, then those that it lacks.
//!
//! A copy is its rows with its changes on top. Invariant: a key has another value there than in the group only if the journal
//! names it behind the position's entries, or it was not read yet. So a copy may go on with a later cut, on any replica.

use std::collections::BTreeMap;
use std::ops::{ControlFlow, Range};
use std::time::{Duration, Instant};

use bytes::Bytes;
use madang_model::id::ShardId;
use madang_model::row::{Row, table};
use madang_model::{GroupId, StorageError};
use madang_rules::command_scope::{COUNTERS_KEY, ShardCounters};
use madang_rules::reconcile::Losses;
use madang_storage::{Direction, KeyBuilder, KeyRange, ScanEnd, ScanLimit, StateStore, StateView, is_damage};

use super::parts::{PackedPart, PartWriter};
use super::tracking::TrackedPlaces;
use crate::peers::backup::{BackupContent, BackupPosition, BackupStep};
use crate::replication::raft::{ChangeJournal, GroupState, RowLayout};

/// Changed rows are read one by one, which a cold disk does slowly.
const CHANGES_READ_FOR: Duration = Duration::from_secs(1);

/// Rows by table and key; `None`: deleted.
type ChangedRows = BTreeMap<Vec<u8>, Option<Vec<u8>>>;

/// The rows of a group in a cut.
pub(super) struct GroupInCut<'c> {
    pub(super) store: &'c StateStore,
    pub(super) view: &'c StateView<'c>,
    pub(super) cut: u64,
    pub(super) group: GroupId,
    pub(super) layout: RowLayout,
    /// A step ends after so many bytes of rows.
    pub(super) step_bytes: usize,
}

impl GroupInCut<'_> {
    /// The next step of a copy. It begins anew if there is any doubt about what has changed. `holes` collects the
    /// damage of all steps: the last one names its rooms and accounts, which takes long.
    pub(super) fn step(
        &self,
        from: Option<BackupPosition>,
        holes: &mut Vec<KeyRange>,
    ) -> Result<(BackupStep, Vec<PackedPart>), StorageError> {
        let own = unless_damaged(self.own_rows())?.unwrap_or_default();
        let end = self.end(&own)?;
        let Some(from) = from.filter(|from| self.leads_to(from, &end)) else {
            return self.rows(BackupContent::FirstRows, Some(Bytes::new()), end, holes);
        };
        if from.entries >= end.entries {
            return self.rows(BackupContent::FurtherRows, from.unread, end, holes);
        }
        let changes = unless_damaged(self.changes(from.entries..end.entries, own))?;
        let Some((entries, rows)) = changes.filter(|(entries, _)| *entries > from.entries) else {
            return self.rows(BackupContent::FirstRows, Some(Bytes::new()), end, holes);
        };
        let mut writer = PartWriter::new(self.step_bytes);
        rows.iter().for_each(|(key, value)| writer.change(key, value.as_deref()));
        let (parts, left) = (writer.finish()?, end.entries - entries);
        let position = BackupPosition { entries, unread: from.unread, ..end };
        let (read, is_last) = (entries - from.entries, left == 0 && position.unread.is_none());
        Ok((BackupStep { is_last, read, left, ..step_of(BackupContent::Changes, &parts, position) }, parts))
    }

    /// The few rows of the group itself. The state machine writes some of them without a command.
    fn own_rows(&self) -> Result<ChangedRows, StorageError> {
        let (prefix, mut rows) = (self.stored_key(&[table::id::SHARD]), ChangedRows::new());
        self.view.scan(
            &KeyRange::prefix(&prefix),
            Direction::Ascending,
            ScanLimit::NONE,
            &mut |key, value| {
                rows.insert(key.get(prefix.len() - 1..).unwrap_or_default().to_vec(), Some(value.to_vec()));
                ControlFlow::Continue(())
            },
        )?;
        Ok(rows)
    }

    /// The position of a complete copy. It has no entries if their number cannot be read.
    fn end(&self, own: &ChangedRows) -> Result<BackupPosition, StorageError> {
        let release = env!("CARGO_PKG_VERSION").to_owned();
        let mut end = BackupPosition { cut: self.cut, entries: 0, held: None, release, unread: None };
        for (key, value) in own {
            let value = value.as_deref().unwrap_or_default();
            if GroupState::is_applied_row(key) {
                end.entries = ChangeJournal::entries_in(value)?;
            } else if key.get(1..) == Some(COUNTERS_KEY) {
                end.held = ShardCounters::decode(value)?.held;
            }
        }
        Ok(end)
    }

    /// Whether only writes lie between the two. A split takes rows away without any, and another release may keep other rows.
    fn leads_to(&self, from: &BackupPosition, end: &BackupPosition) -> bool {
        if from.cut == end.cut {
            return from.entries <= end.entries;
        }
        (1..=end.entries).contains(&from.entries)
            && (from.held, &from.release) == (end.held, &end.release)
            && TrackedPlaces::load(self.store).knows(from.cut)
    }

    /// Adds the rows that some of these entries have written, and returns up to where.
    fn changes(
        &self,
        entries: Range<u64>,
        mut rows: ChangedRows,
    ) -> Result<(u64, ChangedRows), StorageError> {
        let (begun, mut bytes, mut read) = (Instant::now(), 0, Ok(()));
        let covered = ChangeJournal::read(self.view, self.group, entries, &mut |keys| {
            read = keys.into_iter().try_for_each(|key| {
                if !rows.contains_key(key) {
                    let value = self.view.get(&self.stored_key(key))?;
                    bytes += key.len() + value.as_ref().map_or(0, Vec::len);
                    rows.insert(key.to_vec(), value);
                }
                Ok(())
            });
            let goes_on = read.is_ok() && bytes < self.step_bytes && begun.elapsed() < CHANGES_READ_FOR;
            if goes_on { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })?;
        read.map(|()| (covered, rows))
    }

    /// Reads rows from the key `unread` on, and passes over damage.
    fn rows(
        &self,
        content: BackupContent,
        unread: Option<Bytes>,
        end: BackupPosition,
        holes: &mut Vec<KeyRange>,
    ) -> Result<(BackupStep, Vec<PackedPart>), StorageError> {
        let Some(from) = unread else { return Ok((step_of(content, &[], end), Vec::new())) };
        let range = KeyRange { from: from.to_vec(), to: Vec::new() };
        let mut writer = PartWriter::new(self.step_bytes);
        let scanned =
            self.layout.scan_readable(self.view, &range, &mut |key, value| writer.row(key, value), holes)?;
        let parts = writer.finish()?;
        let last = parts.last().filter(|_| scanned != ScanEnd::Exhausted);
        let unread = last.map(|last| Bytes::from([last.about.last_key.as_ref(), &[0]].concat()));
        let left = unread.as_ref().map_or(0, |unread| self.bytes_from(unread));
        let read = self.bytes_from(&from).saturating_sub(left);
        let mut losses =
            if unread.is_none() { self.layout.losses(self.view, holes)? } else { Losses::default() };
        holes.iter().filter_map(|hole| hole.from.first()).for_each(|table| losses.add_table(*table));
        let step = step_of(content, &parts, BackupPosition { unread, ..end });
        Ok((BackupStep { read, left, losses, ..step }, parts))
    }

    /// About how much of the disk the rows from this key on take.
    fn bytes_from(&self, key: &[u8]) -> u64 {
        let all = KeyRange::prefix(&self.prefix(table::id::ROOM));
        self.store.approximate_bytes(&KeyRange { from: [&all.from, key].concat(), to: all.to })
    }

    fn stored_key(&self, key: &[u8]) -> Vec<u8> {
        [&self.prefix(key.first().copied().unwrap_or_default()), key].concat()
    }

    fn prefix(&self, table: u8) -> Vec<u8> {
        let prefix = self.layout.prefix_of(table);
        KeyBuilder::shard_prefix(ShardId(prefix.shard), prefix.generation)
    }
}

fn step_of(content: BackupContent, parts: &[PackedPart], position: BackupPosition) -> BackupStep {
    let parts = parts.iter().map(|part| part.about.clone()).collect();
    BackupStep {
        content,
        parts,
        is_last: position.unread.is_none(),
        position: Some(position),
        ..BackupStep::default()
    }
}

fn unless_damaged<T>(read: Result<T, StorageError>) -> Result<Option<T>, StorageError> {
    match read {
        Err(error) if is_damage(&error) => Ok(None),
        read => read.map(Some),
    }
}
