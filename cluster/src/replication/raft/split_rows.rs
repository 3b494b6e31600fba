//! What a split leaves on one node besides the rows of groups: seeds and leftovers. Neither is replicated.
//!
//! A *seed* is the new shard as of the split, like a snapshot that is here already. It is written together with the split,
//! and then becomes this node's replica, or is dropped. *Leftovers* are shared rows that no replica on this node has any more.
//! They are deleted one by one, since other shards' rows stand between them.

use std::ops::ControlFlow;

use bytes::Bytes;
use madang_model::StorageError;
use madang_model::row::Row;
use madang_storage::{Direction, KeyRange, ScanEnd, ScanLimit, StateBatch, StateStore, prefix_end};
use serde::{Deserialize, Serialize};

use super::row_layout::{KeyPrefix, META_SHARD, SharedRows, choose};

/// The prefix of what belongs to the node.
const OF_NODE: KeyPrefix = KeyPrefix { shard: META_SHARD - 1, generation: 0 };
/// The table of [`ShardSeed`]s.
const SEEDS: u8 = 1;
/// The table of [`SharedRows`] that are left over.
const LEFTOVERS: u8 = 2;
/// Rows that are deleted in one step.
const DELETED_AT_ONCE: usize = 2_000;

/// A new shard as of its split.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ShardSeed {
    /// The number of the new shard.
    pub(crate) shard: u16,
    pub(super) shared: SharedRows,
    /// The rows of the group itself: table and key, value.
    pub(super) rows: Vec<(Bytes, Bytes)>,
}

impl Row for ShardSeed {}

impl Row for SharedRows {}

impl ShardSeed {
    /// All seeds on this node.
    pub(crate) fn all(store: &StateStore) -> Result<Vec<Self>, StorageError> {
        list(store, SEEDS)
    }

    /// This node has no use for it.
    pub(crate) fn discard(&self, store: &StateStore) -> Result<(), StorageError> {
        let mut batch = StateBatch::default();
        batch.delete(&self.key());
        self.shared.leave(&mut batch)?;
        store.try_write(batch)
    }

    pub(super) fn key(&self) -> Vec<u8> {
        self.shared.key_in(SEEDS)
    }
}

impl SharedRows {
    /// No replica has these rows any more.
    pub(super) fn leave(&self, batch: &mut StateBatch) -> Result<(), StorageError> {
        batch.put(&self.key_in(LEFTOVERS), &self.encode()?);
        Ok(())
    }

    /// Those that are left over on this node.
    pub(crate) fn leftovers(store: &StateStore) -> Result<Vec<Self>, StorageError> {
        list(store, LEFTOVERS)
    }

    /// Deletes some of these leftovers, from a key on. Returns where to go on; `None`: all are gone.
    pub(crate) fn delete_some(
        &self,
        store: &StateStore,
        from: Vec<u8>,
    ) -> Result<Option<Vec<u8>>, StorageError> {
        let prefix = self.prefix.bytes();
        let range = KeyRange { to: prefix_end(&prefix), from: from.max(prefix) };
        let filter = |key: &[u8]| choose(key, |slot| slot.is_some_and(|slot| self.slots.contains(slot)));
        let limit = ScanLimit { items: DELETED_AT_ONCE, ..ScanLimit::NONE };
        let (mut batch, mut last) = (StateBatch::default(), Vec::new());
        let end = store.scan_where(&range, Direction::Ascending, limit, &filter, &mut |key, _| {
            batch.delete(key);
            key.clone_into(&mut last);
            ControlFlow::Continue(())
        })?;
        if end == ScanEnd::Exhausted {
            batch.delete(&self.key_in(LEFTOVERS));
        }
        store.try_write(batch)?;
        Ok((end != ScanEnd::Exhausted).then_some(last))
    }

    /// No two on a node have the same prefix and the same first slot.
    fn key_in(&self, table: u8) -> Vec<u8> {
        OF_NODE.key(table, &[self.prefix.bytes().as_slice(), &self.slots.from.to_be_bytes()].concat())
    }
}

fn list<R: Row>(store: &StateStore, table: u8) -> Result<Vec<R>, StorageError> {
    let (range, mut rows) = (KeyRange::prefix(&OF_NODE.key(table, &[])), Vec::new());
    store.scan(&range, Direction::Ascending, ScanLimit::NONE, &mut |_, value| {
        rows.push(R::decode(value));
        ControlFlow::Continue(())
    })?;
    rows.into_iter().collect()
}
