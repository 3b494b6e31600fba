//! Access of the state machines to the state: rows by table and key, with the writes of the current batch on
//! top.

use std::collections::BTreeMap;
use std::sync::Arc;

use madang_model::StorageError;
use madang_model::row::table::{Table, TableKey};
use madang_model::row::{CachedRow, Row};

use crate::fault_switch::FaultSwitch;
use crate::ownership::slot_of_row;
use crate::slots::Slot;

/// The stored rows, read where the batch has not written a row itself.
pub trait Base: Sync {
    /// The stored value, if any. `key` does not include the table.
    fn get(&self, table: u8, key: &[u8]) -> Result<Option<Vec<u8>>, StorageError>;

    /// The same through a cache, if there is one.
    fn get_cached(&self, table: u8, key: &[u8]) -> Result<Option<Arc<CachedRow>>, StorageError> {
        Ok(self.get(table, key)?.map(|bytes| Arc::new(CachedRow::new(bytes))))
    }
}

/// Table and key of a row within its group.
pub type RowKey = (u8, Vec<u8>);

/// The reads and writes of a batch of commands. A `None` value is a deletion. Ordered, so that the written
/// batch has the same bytes on every replica.
pub struct RowSet<'a> {
    base: &'a dyn Base,
    writes: BTreeMap<RowKey, Option<Vec<u8>>>,
    bytes: usize,
    /// Of all writes since it was taken last.
    digest: u32,
    fault: FaultSwitch,
    /// The slot of the command that is being applied. Only builds with debug assertions set it.
    pub(super) slot: Option<Slot>,
    /// Rows are encoded here and then copied, so that each is allocated once and has no spare capacity.
    buffer: Vec<u8>,
}

impl<'a> RowSet<'a> {
    /// An empty batch on top of `base`.
    pub fn new(base: &'a dyn Base) -> Self {
        Self {
            base,
            writes: BTreeMap::new(),
            bytes: 0,
            digest: 0,
            fault: FaultSwitch::None,
            slot: None,
            buffer: Vec::new(),
        }
    }

    /// Injects a fault; for tests only.
    #[must_use]
    pub fn with(self, fault_switch: FaultSwitch) -> Self {
        Self { fault: fault_switch, ..self }
    }

    /// The injected fault.
    pub(super) fn fault_switch(&self) -> FaultSwitch {
        self.fault
    }

    /// Reads a row. Errors: those of the disk, or the row cannot be decoded.
    pub fn load<K: TableKey, R: Row>(&self, table: Table<K, R>, key: K) -> Result<Option<R>, StorageError> {
        let key = table.row_key(key);
        match self.writes.get(&key) {
            Some(Some(bytes)) => R::decode(bytes).map(Some),
            Some(None) => Ok(None),
            None => self.base.get_cached(key.0, &key.1)?.map(|row| row.decode()).transpose(),
        }
    }

    /// The row as this batch has written it, if it has. It reads nothing from the store.
    pub(super) fn written<K: TableKey, R: Row>(&self, table: Table<K, R>, key: K) -> Option<R> {
        let bytes = self.writes.get(&table.row_key(key))?.as_ref()?;
        R::decode(bytes).ok()
    }

    /// Reads the bytes of a row.
    pub fn bytes_of(&self, table: u8, key: &[u8]) -> Result<Option<Vec<u8>>, StorageError> {
        match self.writes.get(&(table, key.to_vec())) {
            Some(value) => Ok(value.clone()),
            None => self.base.get(table, key),
        }
    }

    /// Writes the bytes of a row; `None` removes it.
    pub(super) fn write(&mut self, (table, key): RowKey, row: Option<Vec<u8>>) {
        debug_assert!(
            self.slot.is_none() || slot_of_row(table, &key).is_none_or(|slot| Some(slot) == self.slot),
            "invariant: a command writes only rows of its slot, but one is in table {table}"
        );
        let (kind, content) = row.as_deref().map_or((0, &[][..]), |bytes| (1, bytes));
        self.bytes += key.len() + content.len();
        for part in [[table, kind].as_slice(), key.as_slice(), content] {
            self.digest = crc32c::crc32c_append(self.digest, part);
        }
        self.writes.insert((table, key), row);
    }

    /// A digest of the writes since the last call, in their order: equal on every replica.
    pub fn take_digest(&mut self) -> u32 {
        std::mem::take(&mut self.digest)
    }

    pub fn has<K: TableKey, R>(&self, table: Table<K, R>, key: K) -> Result<bool, StorageError> {
        let key = table.row_key(key);
        match self.writes.get(&key) {
            Some(value) => Ok(value.is_some()),
            None => Ok(self.base.get_cached(key.0, &key.1)?.is_some()),
        }
    }

    pub fn save<K: TableKey, R: Row>(
        &mut self,
        table: Table<K, R>,
        key: K,
        row: &R,
    ) -> Result<(), StorageError> {
        row.encode_into(&mut self.buffer)?;
        let bytes = self.buffer.clone();
        self.write(table.row_key(key), Some(bytes));
        Ok(())
    }

    /// Writes a row without content.
    pub fn mark<K: TableKey>(&mut self, table: Table<K, ()>, key: K) {
        self.write(table.row_key(key), Some(Vec::new()));
    }

    pub fn remove<K: TableKey, R>(&mut self, table: Table<K, R>, key: K) {
        self.write(table.row_key(key), None);
    }

    /// The size of the writes so far, in bytes.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// The writes of the batch, by table and key.
    pub fn into_writes(self) -> BTreeMap<RowKey, Option<Vec<u8>>> {
        self.writes
    }
}

/// The key of the size of all files in [`SHARD`](madang_model::row::table::SHARD). After a split only the sum over all shards
/// is right, with wrapping.
pub const FILES_KEY: &[u8] = b"files";

/// Rows in memory, for tests without a disk.
#[cfg(any(test, feature = "test-support"))]
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub struct MemoryBase(pub BTreeMap<RowKey, Vec<u8>>);

#[cfg(any(test, feature = "test-support"))]
impl Base for MemoryBase {
    fn get(&self, table: u8, key: &[u8]) -> Result<Option<Vec<u8>>, StorageError> {
        Ok(self.0.get(&(table, key.to_vec())).cloned())
    }
}

#[cfg(any(test, feature = "test-support"))]
impl MemoryBase {
    /// Stores the writes of a batch.
    pub fn write(&mut self, writes: BTreeMap<RowKey, Option<Vec<u8>>>) {
        for (key, value) in writes {
            match value {
                Some(value) => self.0.insert(key, value),
                None => self.0.remove(&key),
            };
        }
    }
}

#[cfg(all(test, debug_assertions))]
mod tests {
    use madang_model::id::RoomId;
    use madang_model::row::table;

    use super::*;

    #[test]
    #[should_panic(expected = "invariant: a command writes only rows of its slot")]
    fn a_write_outside_the_slot_of_the_command_fails_an_assertion() {
        let own = Slot::of_room(&RoomId([0; 16]));
        let mut rooms = (1..=u8::MAX).map(|byte| RoomId([byte; 16]));
        let other = rooms.find(|room| Slot::of_room(room) != own).unwrap();
        let base = MemoryBase::default();
        let mut rows = RowSet::new(&base);
        rows.slot = Some(own);
        rows.remove(table::ROOM, &other);
    }
}
