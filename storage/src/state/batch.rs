//! Changes of the state that take effect together.

use madang_model::record::{self, RECORD_VERSION};
use rocksdb::WriteBatch;

/// Puts and deletes, applied in the order they were added, all or none.
#[derive(Default)]
pub struct StateBatch {
    rows: WriteBatch,
    /// The buffer in which each value is wrapped.
    record: Vec<u8>,
}

impl StateBatch {
    /// An empty batch.
    pub fn new() -> Self {
        Self::default()
    }

    /// An empty batch that need not grow up to so many bytes.
    pub(super) fn with_capacity(bytes: usize) -> Self {
        Self { rows: WriteBatch::with_capacity_bytes(bytes), record: Vec::new() }
    }

    /// Sets the value under `key`.
    pub fn put(&mut self, key: &[u8], payload: &[u8]) {
        record::encode_into(&mut self.record, RECORD_VERSION, payload);
        self.rows.put(key, &self.record);
    }

    /// Removes the value under `key`, if there is one.
    pub fn delete(&mut self, key: &[u8]) {
        self.rows.delete(key);
    }

    /// Removes all keys from `from` up to but not including `to`. Meant for whole rooms and generations: many
    /// narrow ranges slow down reads until compaction removes them.
    pub fn delete_range(&mut self, from: &[u8], to: &[u8]) {
        self.rows.delete_range(from, to);
    }

    /// Number of changes.
    pub fn len(&self) -> usize {
        self.rows.len()
    }

    /// Whether the batch has no changes.
    pub fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// Size of the batch, keys and headers included.
    pub fn bytes(&self) -> usize {
        self.rows.size_in_bytes()
    }

    pub(super) fn into_rows(self) -> WriteBatch {
        self.rows
    }
}

impl std::fmt::Debug for StateBatch {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("StateBatch").field("len", &self.len()).field("bytes", &self.bytes()).finish()
    }
}
