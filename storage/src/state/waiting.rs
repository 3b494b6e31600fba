//! Rows that wait in memory before they are written to RocksDB. Pure.
//!
//! A row that changes many times while it waits is written once, and a large sorted batch is much cheaper to insert than
//! many small ones. A crash loses the waiting rows as it loses a memtable: the raft log has them.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::Arc;

use super::scan::{Direction, KeyChoice, KeyFilter, KeyRange};

/// The memory that a waiting row takes beside its key and its payload, about.
const ROW_BYTES: usize = 80;

/// A key with its new payload; `None` deletes the row.
pub type RowChange = (Vec<u8>, Option<Vec<u8>>);

type Changes = BTreeMap<Vec<u8>, Option<Vec<u8>>>;

/// The changes that RocksDB may lack. They are newer than what it has.
#[derive(Default, Clone)]
pub(super) struct WaitingRows {
    newer: Changes,
    newer_bytes: usize,
    /// The changes that are being written, or whose write has failed.
    older: Arc<Changes>,
    older_bytes: usize,
}

impl WaitingRows {
    pub(super) fn add(&mut self, changes: impl IntoIterator<Item = RowChange>) {
        let size = |payload: &Option<Vec<u8>>| payload.as_ref().map_or(0, Vec::capacity);
        for (key, payload) in changes {
            let fixed = key.len() + ROW_BYTES;
            self.newer_bytes += fixed + size(&payload);
            if let Some(replaced) = self.newer.insert(key, payload) {
                self.newer_bytes -= fixed + size(&replaced);
            }
        }
    }

    pub(super) fn bytes(&self) -> usize {
        self.newer_bytes + self.older_bytes
    }

    /// `Some(None)`: the row is deleted. `None`: RocksDB knows.
    pub(super) fn get(&self, key: &[u8]) -> Option<Option<Vec<u8>>> {
        self.newer.get(key).or_else(|| self.older.get(key)).cloned()
    }

    /// All changes, to be written as one batch. Readers find them here until [`Self::end_write`].
    pub(super) fn begin_write(&mut self) -> Arc<Changes> {
        if !self.newer.is_empty() {
            Arc::make_mut(&mut self.older).append(&mut self.newer);
            self.older_bytes += std::mem::take(&mut self.newer_bytes);
        }
        Arc::clone(&self.older)
    }

    /// RocksDB has the changes of the last [`Self::begin_write`].
    pub(super) fn end_write(&mut self) {
        (self.older, self.older_bytes) = Default::default();
    }

    /// The changes that a scan of at most `items` rows can meet, in the order of the scan.
    pub(super) fn for_scan(
        &self,
        range: &KeyRange,
        direction: Direction,
        items: usize,
        filter: &KeyFilter<'_>,
    ) -> Vec<RowChange> {
        let end = match range.to.as_slice() {
            [] => Bound::Unbounded,
            to if to <= range.from.as_slice() => return Vec::new(),
            to => Bound::Excluded(to),
        };
        let mut found = Vec::new();
        for (changes, hidden_by) in [(&self.newer, None), (&*self.older, Some(&self.newer))] {
            let mut rows = changes.range::<[u8], _>((Bound::Included(range.from.as_slice()), end));
            // One row more than the scan takes tells it that there are more.
            let mut visited = 0;
            while visited <= items {
                let next = if direction == Direction::Ascending { rows.next() } else { rows.next_back() };
                let Some((key, payload)) = next else { break };
                if filter(key) == KeyChoice::Visit && !hidden_by.is_some_and(|newer| newer.contains_key(key))
                {
                    visited += usize::from(payload.is_some());
                    found.push((key.clone(), payload.clone()));
                }
            }
        }
        found.sort_by(|(one, _), (other, _)| direction.order(one, other));
        found
    }
}

#[cfg(test)]
mod tests;
