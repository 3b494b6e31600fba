//! The rows that a replica has received and not installed yet, and a mark that says how far they are known to be right.
//!
//! Invariant: up to the key in the mark, the rows are exactly those of the export that it names. Behind it may be rows of any
//! export. The mark is a row of the same generation, so it is deleted with the others. It is written after the rows that it
//! covers, and the store loses only its newest writes in a crash.

use std::ops::ControlFlow;
use std::sync::Arc;

use bytes::Bytes;
use madang_model::StorageError;
use madang_model::row::Row;
use madang_storage::{Direction, KeyRange, ScanEnd, ScanLimit, StateBatch};
use serde::{Deserialize, Serialize};

use super::group_state::GroupState;
use super::row_layout::KeyPrefix;
use super::row_ranges::{END_KEY, RANGE_BYTES, RangeContent, RangeSum, RowRanges};

/// More outdated rows are deleted as a range. Many narrow ranges would slow down reads.
const DELETED_SINGLY_MAX: usize = 4_096;

/// The next generation of a group, as it is filled from one export.
pub(super) struct StagedRows {
    state: Arc<GroupState>,
    prefix: KeyPrefix,
    export: u64,
    unflushed_bytes: u64,
}

/// Where a sender goes on. An empty key is before all rows.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct StagedExtent {
    /// The rows up to this key are right.
    pub(super) confirmed: Bytes,
    /// Those up to this one may be.
    pub(super) last: Bytes,
}

#[derive(Clone, Serialize, Deserialize)]
struct StageMark {
    export: u64,
    confirmed: Bytes,
}

impl Row for StageMark {}

/// The key of the mark, which is in no range.
pub(super) fn mark_key(prefix: KeyPrefix) -> Vec<u8> {
    key_behind(prefix, END_KEY)
}

impl StagedRows {
    pub(super) fn new(state: Arc<GroupState>, export: u64) -> Self {
        Self { prefix: state.next_prefix(), state, export, unflushed_bytes: 0 }
    }

    pub(super) fn generation(&self) -> u32 {
        self.prefix.generation
    }

    pub(super) fn extent(&self) -> Result<StagedExtent, StorageError> {
        let (store, prefix) = (self.state.store(), self.prefix.bytes());
        let mark = store.get(&mark_key(self.prefix))?.map(|mark| StageMark::decode(&mark)).transpose()?;
        let confirmed = mark.filter(|mark| mark.export == self.export).map(|mark| mark.confirmed);
        let mut last = Bytes::new();
        store.scan(&self.range(&[], END_KEY), Direction::Descending, ScanLimit::NONE, &mut |key, _| {
            last = Bytes::copy_from_slice(key.get(prefix.len()..).unwrap_or_default());
            ControlFlow::Break(())
        })?;
        Ok(StagedExtent { confirmed: confirmed.unwrap_or_default(), last })
    }

    /// Replaces the ranges that have rows, and returns the indexes of those whose sums differ. All rows up to `confirmed` must
    /// be right already.
    pub(super) fn take(&mut self, part: &RowRanges, confirmed: Bytes) -> Result<Vec<usize>, StorageError> {
        let (mut batch, mut differing) = (StateBatch::default(), Vec::new());
        let (prefix, mut after) = (self.prefix.bytes(), &part.after);
        for (index, (through, content)) in part.ranges.iter().enumerate() {
            let range = self.range(after, through);
            match content {
                RangeContent::Rows(rows) => {
                    self.clear(&range, &mut batch)?;
                    rows.iter().for_each(|(key, value)| batch.put(&[prefix.as_slice(), key].concat(), value));
                }
                RangeContent::Sum(sum) if !self.has_sum(&range, sum)? => differing.push(index),
                RangeContent::Sum(_) | RangeContent::Same => {}
            }
            after = through;
        }
        batch.put(&mark_key(self.prefix), &StageMark { export: self.export, confirmed }.encode()?);
        self.unflushed_bytes += batch.bytes() as u64;
        self.state.write_staged(self.prefix, batch)?;
        Ok(differing)
    }

    /// Makes the rows durable if a crash would lose more bytes of them.
    pub(super) fn flush_beyond(&mut self, bytes_max: u64) -> Result<(), StorageError> {
        if self.unflushed_bytes <= bytes_max {
            return Ok(());
        }
        self.unflushed_bytes = 0;
        self.state.store().try_flush()
    }

    fn clear(&self, range: &KeyRange, batch: &mut StateBatch) -> Result<(), StorageError> {
        let limit = ScanLimit { items: DELETED_SINGLY_MAX, ..ScanLimit::NONE };
        let end = self.state.store().scan(range, Direction::Ascending, limit, &mut |key, _| {
            batch.delete(key);
            ControlFlow::Continue(())
        })?;
        if end != ScanEnd::Exhausted {
            batch.delete_range(&range.from, &range.to);
        }
        Ok(())
    }

    fn has_sum(&self, range: &KeyRange, expected: &[u8]) -> Result<bool, StorageError> {
        let (mut sum, mut bytes, prefix_bytes) = (RangeSum::default(), 0, self.prefix.bytes().len());
        let end =
            self.state.store().scan(range, Direction::Ascending, ScanLimit::NONE, &mut |key, value| {
                if bytes >= RANGE_BYTES {
                    return ControlFlow::Break(());
                }
                let key = key.get(prefix_bytes..).unwrap_or_default();
                bytes += key.len() + value.len();
                sum.add(key, value);
                ControlFlow::Continue(())
            })?;
        Ok(end == ScanEnd::Exhausted && sum.finish() == expected)
    }

    fn range(&self, after: &[u8], through: &[u8]) -> KeyRange {
        KeyRange { from: key_behind(self.prefix, after), to: key_behind(self.prefix, through) }
    }
}

fn key_behind(prefix: KeyPrefix, key: &[u8]) -> Vec<u8> {
    [&prefix.bytes(), key, &[0]].concat()
}
