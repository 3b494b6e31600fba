//! A scan that passes over damage.
//!
//! An iterator fails at all keys between the neighbours of a damaged block, also at those of other files. In a new file, one
//! block may span most of the store. So the keys there are listed from the other files, and looked up one by one. A look-up
//! fails only if the damaged file's filter says that it may have the key, which it wrongly says of about 1 %. So an outdated
//! or deleted row never comes back.

use std::collections::BTreeSet;
use std::sync::Arc;

use madang_model::{StorageError, record};
use rocksdb::{DBRawIterator, ReadOptions, properties};

use super::{StateView, read_failure};
use crate::rocks::{is_damage, table_number};
use crate::state::key::prefix_end;
use crate::state::scan::{
    Direction, KeyChoice, KeyFilter, KeyRange, RowVisitor, ScanEnd, ScanLimit, bounded,
};
use crate::state::table_set::{TableFile, TableSet};

/// The end of a damaged block is found to so many bytes of a key.
const KEY_BYTES_MAX: usize = 128;

/// All files of the state but the damaged ones.
pub(super) struct SoundTables {
    damaged: BTreeSet<u64>,
    /// The keys that the damaged ones span.
    span: KeyRange,
    tables: TableSet,
}

/// What an iterator meets first.
enum Obstacle {
    /// The range ends.
    End,
    /// A sound row that the filter chooses.
    None(Vec<u8>),
    /// A row whose own checksum is wrong.
    Row(Vec<u8>),
    /// The iterator fails from this key on.
    Block(Vec<u8>),
}

impl StateView<'_> {
    /// Like [`Self::scan_where`], ascending and without a limit, but goes on after damage. Adds the ranges in which rows may
    /// be missing to `holes`; their sound rows are visited. [`Self::get`] of a missing row fails.
    pub fn scan_past_damage(
        &self,
        range: &KeyRange,
        filter: &KeyFilter<'_>,
        visit: &mut RowVisitor<'_>,
        holes: &mut Vec<KeyRange>,
    ) -> Result<ScanEnd, StorageError> {
        let mut rest = range.clone();
        while rest.contains(&rest.from) {
            let asked = rest.clone();
            let scanned =
                self.scan_where(&asked, Direction::Ascending, ScanLimit::NONE, filter, &mut |key, row| {
                    step_behind(&mut rest.from, key);
                    visit(key, row)
                });
            let error = match scanned {
                Err(error) if is_damage(&error) => error,
                other => return other,
            };
            let mut rows = self.snapshot.raw_iterator_opt(bounded(&rest));
            rows.seek_to_first();
            let (to, mut hole, damaged) = match next_obstacle(&mut rows, rest.from.clone(), filter) {
                Obstacle::End => (rest.to.clone(), None, None),
                Obstacle::Block(from) if !rest.contains(&from) => (rest.to.clone(), None, None),
                Obstacle::None(_) if rest == asked => return Err(error),
                Obstacle::None(_) => continue,
                Obstacle::Row(from) => {
                    let to = [from.as_slice(), &[0]].concat();
                    (to.clone(), Some(KeyRange { from, to }), None)
                }
                Obstacle::Block(from) => {
                    // A seek passes a block that has only older versions of the row before it.
                    let why = self.failure_at(&from).unwrap_or_else(|| error.to_string());
                    let to = self.end_of_failure(&KeyRange { from: from.clone(), to: rest.to.clone() }, &why);
                    (to.clone(), Some(KeyRange { from, to }), Some(table_number(&why).ok_or(error)?))
                }
            };
            let mut unread = KeyRange { from: rest.from, to };
            let end = self.salvage(&mut unread, damaged.zip(hole.as_mut()), filter, visit, holes)?;
            holes.extend(hole.filter(|hole| hole.contains(&hole.from)));
            if end == ScanEnd::Stopped || unread.to.is_empty() {
                return Ok(end);
            }
            rest.from = unread.to;
        }
        Ok(ScanEnd::Exhausted)
    }

    /// Why an iterator cannot seek this key. The text names the block.
    fn failure_at(&self, key: &[u8]) -> Option<String> {
        let mut rows = self.snapshot.raw_iterator_opt(ReadOptions::default());
        rows.seek(key);
        rows.status().err().map(rocksdb::Error::into_string)
    }

    /// Where in `range` seeks stop failing as at its beginning. Finds the last key that fails, byte by byte.
    fn end_of_failure(&self, range: &KeyRange, why: &str) -> Vec<u8> {
        let fails = |key: &[u8]| {
            key <= range.from.as_slice()
                || (range.contains(key) && self.failure_at(key).as_deref() == Some(why))
        };
        if !range.to.is_empty() && self.failure_at(&range.to).as_deref() == Some(why) {
            return range.to.clone();
        }
        let (mut last, bytes) = (Vec::new(), Vec::from_iter(0..=u8::MAX));
        while last.len() < KEY_BYTES_MAX {
            let failing = bytes.partition_point(|byte| fails(&[last.as_slice(), &[*byte]].concat()));
            let Some(byte) = failing.checked_sub(1).and_then(|index| bytes.get(index)) else {
                return [last, vec![0]].concat();
            };
            last.push(*byte);
        }
        range.within(&KeyRange::prefix(&last)).to
    }

    /// Visits the rows of `unread` that wait in memory or are in other files than the damaged one, and narrows its hole to
    /// the keys of that file.
    fn salvage(
        &self,
        unread: &mut KeyRange,
        damaged: Option<(u64, &mut KeyRange)>,
        filter: &KeyFilter<'_>,
        visit: &mut RowVisitor<'_>,
        holes: &mut Vec<KeyRange>,
    ) -> Result<ScanEnd, StorageError> {
        let Some((file, hole)) = damaged else { return self.look_up(unread, None, filter, visit, holes) };
        let mut damaged = BTreeSet::from([file]);
        loop {
            let read = self.sound_tables(&damaged).and_then(|sound| {
                let end = self.look_up(
                    unread,
                    Some((&sound.tables, &hole.within(&sound.span))),
                    filter,
                    visit,
                    holes,
                )?;
                *hole = hole.within(&sound.span);
                Ok(end)
            });
            // Another file is damaged at the same keys.
            let other = read.as_ref().err().filter(|error| is_damage(error));
            if !other
                .and_then(|error| table_number(&error.to_string()))
                .is_some_and(|file| damaged.insert(file))
            {
                return read;
            }
        }
    }

    /// Looks up the keys of the waiting rows and of the tables, and moves the beginning of `unread` along. A row that is lost
    /// outside the known hole gets its own.
    fn look_up(
        &self,
        unread: &mut KeyRange,
        tables: Option<(&TableSet, &KeyRange)>,
        filter: &KeyFilter<'_>,
        visit: &mut RowVisitor<'_>,
        holes: &mut Vec<KeyRange>,
    ) -> Result<ScanEnd, StorageError> {
        let waiting = self.waiting.for_scan(unread, Direction::Ascending, usize::MAX, filter);
        let mut waiting = waiting.into_iter().map(|(key, _)| key).peekable();
        let mut rows = tables.map(|(tables, _)| tables.rows(bounded(unread)));
        rows.iter_mut().for_each(DBRawIterator::seek_to_first);
        loop {
            let stored = match rows.as_mut().map(|rows| next_obstacle(rows, Vec::new(), filter)) {
                Some(Obstacle::None(key) | Obstacle::Row(key)) => Some(key),
                _ => rows.iter().try_for_each(DBRawIterator::status).map(|()| None).map_err(read_failure)?,
            };
            let first = waiting.next_if(|key| stored.as_ref().is_none_or(|stored| key <= stored));
            let Some(key) = first.or_else(|| stored.clone()) else { return Ok(ScanEnd::Exhausted) };
            if stored.as_ref() == Some(&key) {
                rows.iter_mut().for_each(DBRawIterator::next);
            }
            step_behind(&mut unread.from, &key);
            match self.get(&key) {
                Ok(Some(row)) if visit(&key, &row).is_break() => return Ok(ScanEnd::Stopped),
                Err(error) if !is_damage(&error) => return Err(error),
                Err(_) if tables.is_none_or(|(_, hole)| !hole.contains(&key)) => {
                    holes.push(KeyRange { from: key, to: unread.from.clone() });
                }
                Ok(_) | Err(_) => {}
            }
        }
    }

    fn sound_tables(&self, damaged: &BTreeSet<u64>) -> Result<Arc<SoundTables>, StorageError> {
        let (db, mut kept) = (&self.handle.db, self.sound_tables.lock());
        if let Some(sound) = kept.as_ref().filter(|sound| sound.damaged == *damaged) {
            return Ok(Arc::clone(sound));
        }
        let in_memory = [properties::NUM_ENTRIES_ACTIVE_MEM_TABLE, properties::NUM_ENTRIES_IMM_MEM_TABLES];
        if kept.is_none() && in_memory.into_iter().any(|rows| db.property_int_value(rows) != Ok(Some(0))) {
            self.handle.disk.check_room_for_flush(db)?;
            self.handle.fencing("flush the state", db.flush())?;
        }
        let (left_out, files): (Vec<_>, Vec<_>) =
            TableFile::all(db)?.into_iter().partition(|file| damaged.contains(&file.number));
        let span = KeyRange {
            from: left_out.iter().map(|file| file.first_key.clone()).min().unwrap_or_default(),
            to: left_out.into_iter().map(|file| [file.last_key, vec![0]].concat()).max().unwrap_or_default(),
        };
        let tables = TableSet::of_files(db.path(), &files)?;
        Ok(Arc::clone(kept.insert(Arc::new(SoundTables { damaged: damaged.clone(), span, tables }))))
    }
}

/// Moves an iterator that has sought `from` over the rows that `filter` skips.
fn next_obstacle(rows: &mut DBRawIterator<'_>, mut from: Vec<u8>, filter: &KeyFilter<'_>) -> Obstacle {
    while let Some((key, row)) = rows.item() {
        let end = match filter(key) {
            KeyChoice::Visit if record::decode(row).is_ok() => return Obstacle::None(key.to_vec()),
            KeyChoice::Visit => return Obstacle::Row(key.to_vec()),
            KeyChoice::SkipPrefix(bytes) => prefix_end(key.get(..bytes).unwrap_or(key)),
            KeyChoice::Skip => Vec::new(),
        };
        if end.is_empty() {
            step_behind(&mut from, key);
            rows.next();
        } else {
            from = end;
            rows.seek(&from);
        }
    }
    if rows.status().is_ok() { Obstacle::End } else { Obstacle::Block(from) }
}

/// Makes `next` the first key after `key`.
fn step_behind(next: &mut Vec<u8>, key: &[u8]) {
    key.clone_into(next);
    next.push(0);
}
