//! Rows that wait in memory before they are written to RocksDB. Pure.
//!
//! A row that changes many times while it waits is written once, and a large sorted batch is much cheaper to insert than
//! many small ones. A crash loses the waiting rows as it loses a memtable: the raft log has them.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::Arc;

use super::scan::{Direction, KeyChoice, KeyFilter, KeyRange};

/// The memory that a waiting row takes beside its key and its payload, about.
const ROW_BYTES: usize = 112;

/// A key with its new payload; `None` deletes the row.
pub type RowChange = (Vec<u8>, Option<Vec<u8>>);

type Changes = BTreeMap<WaitingKey, Option<Vec<u8>>>;

/// A key that sorts as its bytes do. Most comparisons end within `start`, and need not fetch the bytes from memory.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct WaitingKey {
    /// The first 32 bytes, filled up with zeros. They hold the whole key of a room or of an event.
    start: (u128, u128),
    pub(super) bytes: Box<[u8]>,
}

impl WaitingKey {
    fn new(bytes: impl Into<Box<[u8]>>) -> Self {
        let bytes: Box<[u8]> = bytes.into();
        let start = (leading_number(&bytes), leading_number(bytes.get(16..).unwrap_or_default()));
        Self { start, bytes }
    }
}

/// The first 16 bytes, filled up with zeros.
fn leading_number(bytes: &[u8]) -> u128 {
    u128::from_be_bytes(bytes.first_chunk::<16>().copied().unwrap_or_else(|| {
        let mut filled = [0_u8; 16];
        filled.iter_mut().zip(bytes).for_each(|(to, from)| *to = *from);
        filled
    }))
}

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
            if let Some(replaced) = self.newer.insert(WaitingKey::new(key), payload) {
                self.newer_bytes -= fixed + size(&replaced);
            }
        }
    }

    pub(super) fn bytes(&self) -> usize {
        self.newer_bytes + self.older_bytes
    }

    /// `Some(None)`: the row is deleted. `None`: RocksDB knows.
    pub(super) fn get(&self, key: &[u8]) -> Option<Option<Vec<u8>>> {
        let key = WaitingKey::new(key);
        self.newer.get(&key).or_else(|| self.older.get(&key)).cloned()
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
            to => Bound::Excluded(WaitingKey::new(to)),
        };
        let from = WaitingKey::new(range.from.as_slice());
        let mut found: Vec<RowChange> = Vec::new();
        for (changes, hidden_by) in [(&self.newer, None), (&*self.older, Some(&self.newer))] {
            let mut rows = changes.range::<WaitingKey, _>((Bound::Included(&from), end.as_ref()));
            // One row more than the scan takes tells it that there are more.
            let mut visited = 0;
            while visited <= items {
                let next = if direction == Direction::Ascending { rows.next() } else { rows.next_back() };
                let Some((key, payload)) = next else { break };
                if filter(&key.bytes) == KeyChoice::Visit
                    && !hidden_by.is_some_and(|newer| newer.contains_key(key))
                {
                    visited += usize::from(payload.is_some());
                    found.push((key.bytes.to_vec(), payload.clone()));
                }
            }
        }
        found.sort_by(|(one, _), (other, _)| direction.order(one, other));
        found
    }
}

#[cfg(test)]
mod tests;
