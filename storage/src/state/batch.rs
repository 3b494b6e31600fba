//! Changes of the state that take effect together.

use madang_model::record::{self, RECORD_VERSION};
use rocksdb::WriteBatch;

use super::scan::KeyRange;

/// Puts and deletes, applied in the order they were added, all or none.
#[derive(Default)]
pub struct StateBatch {
    rows: WriteBatch,
    /// The buffer in which each value is wrapped.
    record: Vec<u8>,
    changed: ChangedKeys,
}

/// The keys that must leave the row cache before a batch is written.
#[derive(Default)]
pub(super) struct ChangedKeys {
    pub(super) single: Vec<Vec<u8>>,
    /// Contains all deleted ranges.
    pub(super) span: Option<KeyRange>,
}

impl StateBatch {
    /// An empty batch.
    pub fn new() -> Self {
        Self::default()
    }

    /// An empty batch that need not grow up to so many bytes.
    pub(super) fn with_capacity(bytes: usize) -> Self {
        Self {
            rows: WriteBatch::with_capacity_bytes(bytes),
            record: Vec::new(),
            changed: ChangedKeys::default(),
        }
    }

    /// Sets the value under `key`.
    pub fn put(&mut self, key: &[u8], payload: &[u8]) {
        self.changed.single.push(key.to_vec());
        self.add_known(key, Some(payload));
    }

    /// Removes the value under `key`, if there is one.
    pub fn delete(&mut self, key: &[u8]) {
        self.changed.single.push(key.to_vec());
        self.add_known(key, None);
    }

    /// Removes all keys from `from` up to but not including `to`. Meant for whole rooms and generations: many
    /// narrow ranges slow down reads until compaction removes them.
    pub fn delete_range(&mut self, from: &[u8], to: &[u8]) {
        let known = self.changed.span.as_ref();
        let (first, end) = known.map_or((from, to), |span| (from.min(&span.from), to.max(&span.to)));
        self.changed.span = Some(KeyRange { from: first.to_vec(), to: end.to_vec() });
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

    /// Adds a change that the row cache need not be told of.
    pub(super) fn add_known(&mut self, key: &[u8], payload: Option<&[u8]>) {
        let Some(payload) = payload else { return self.rows.delete(key) };
        record::encode_into(&mut self.record, RECORD_VERSION, payload);
        self.rows.put(key, &self.record);
    }

    pub(super) fn changed(&self) -> &ChangedKeys {
        &self.changed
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
