//! Reads through the row cache, and the two ways of writing, which both keep it right.
//!
//! The cache is locked before the waiting rows, and never while RocksDB reads or writes. Views, scans and
//! [`StateStore::get`] do not use it.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::sync::Arc;

use madang_model::StorageError;
use madang_model::row::CachedRow;

use super::{StateHandle, StateStore};
use crate::state::row_cache::{FoundRow, ListedRow, RowCache, list_of};
use crate::state::{Direction, KeyRange, RowChange, ScanLimit, StateBatch};

/// A read of more keys at once uses the cache only in place of the block cache, and only for rows of different rooms.
const FEW_KEYS: usize = 16;

impl StateStore {
    /// Like [`Self::get`], through the row cache.
    pub fn get_cached(&self, key: &[u8]) -> Result<FoundRow, StorageError> {
        if !RowCache::takes(key) {
            return Ok(self.get(key)?.map(shared));
        }
        let cached = self.handle.cache.read().row(key);
        cached.inspect(|_| self.handle.counts.add_cached(key, 1)).or_else(|missed| {
            let row = self.for_miss(key).get(key)?.map(shared);
            self.fill(|cache| cache.keep_row(missed, key, row.clone()));
            Ok(row)
        })
    }

    /// Like [`Self::multi_get`], through the row cache, for keys of one table. The rows of one room or user are of one
    /// moment, so one miss reads them all.
    pub fn multi_get_cached(&self, keys: &[Vec<u8>]) -> Result<Vec<FoundRow>, StorageError> {
        let Some(first) = keys.first() else { return Ok(Vec::new()) };
        if keys.len() > FEW_KEYS {
            let mut rooms = BTreeSet::new();
            let is_cached = self.fills_cache() && self.handle.cache.read().replaces_block_of(first);
            if is_cached && keys.iter().filter_map(|key| list_of(key)).all(|room| rooms.insert(room)) {
                return keys.iter().map(|key| self.get_cached(key)).collect();
            }
            return Ok(self.multi_get(keys)?.into_iter().map(|row| row.map(shared)).collect());
        }
        let cached: Result<Vec<FoundRow>, _> = {
            let cache = self.handle.cache.read();
            keys.iter().map(|key| cache.row(key)).collect()
        };
        cached.inspect(|_| self.handle.counts.add_cached(first, keys.len())).or_else(|missed| {
            let rows: Vec<FoundRow> =
                self.for_miss(first).multi_get(keys)?.into_iter().map(|row| row.map(shared)).collect();
            self.fill(|cache| {
                keys.iter().zip(&rows).for_each(|(key, row)| cache.keep_row(missed, key, row.clone()))
            });
            Ok(rows)
        })
    }

    /// The first few rows under a prefix, with their keys, as a scan finds them. Those of a room's members are cached.
    pub fn list_cached(&self, prefix: &[u8], limit: usize) -> Result<Vec<ListedRow>, StorageError> {
        let limit = ScanLimit { items: limit.max(1), ..ScanLimit::NONE };
        let cached = self.handle.cache.read().list(prefix, limit.items);
        cached.inspect(|rows| self.handle.counts.add_cached(prefix, 1 + rows.len())).or_else(|missed| {
            let mut rows: Vec<ListedRow> = Vec::new();
            let end = self.for_miss(prefix).scan(
                &KeyRange::prefix(prefix),
                Direction::Ascending,
                limit,
                &mut |key, payload| {
                    rows.push((key.into(), shared(payload.to_vec())));
                    ControlFlow::Continue(())
                },
            )?;
            self.fill(|cache| cache.keep_list(missed, prefix, &rows, end));
            Ok(rows)
        })
    }

    fn for_miss(&self, key: &[u8]) -> Cow<'_, Self> {
        if self.handle.cache.read().replaces_block_of(key) {
            Cow::Owned(self.uncached())
        } else {
            Cow::Borrowed(self)
        }
    }

    fn fill(&self, keep: impl FnOnce(&mut RowCache)) {
        if self.fills_cache() {
            self.handle.change_cache(keep);
        }
    }
}

impl StateHandle {
    /// Changes the waiting rows and the cache in one step.
    pub(super) fn add_waiting(&self, changes: impl Iterator<Item = RowChange>) {
        self.change_cache(|cache| {
            self.waiting.write().add(changes.inspect(|(key, payload)| cache.write(key, payload.as_deref())));
        });
    }

    /// Writes a batch, whose rows leave the cache first.
    pub(super) fn write_past_cache(&self, batch: StateBatch) -> Result<(), StorageError> {
        self.change_cache(|cache| cache.begin_batch(batch.changed()));
        let written = self.write_waiting_and(Some(batch));
        self.change_cache(RowCache::end_batch);
        written
    }

    fn change_cache(&self, change: impl FnOnce(&mut RowCache)) {
        let mut cache = self.cache.write();
        change(&mut cache);
        self.counts.set_cache_bytes(cache.bytes());
    }
}

fn shared(payload: Vec<u8>) -> Arc<CachedRow> {
    Arc::new(CachedRow::new(payload))
}
