//! What a split leaves on one node besides the rows of groups: seeds and leftovers. Neither is replicated.
//!
//! A *seed* is the new shard as of the split, like a snapshot that is here already. It is written together with the split,
//! and then becomes this node's replica, or is dropped. *Leftovers* are shared rows that no replica on this node has any more.
//! They are deleted one by one, since other shards' rows stand between them.

use std::cell::Cell;
use std::ops::ControlFlow;

use bytes::Bytes;
use madang_model::StorageError;
use madang_model::row::Row;
use madang_storage::{
    Direction, KeyChoice, KeyRange, ScanEnd, ScanLimit, StateBatch, StateStore, prefix_end,
};
use serde::{Deserialize, Serialize};

use super::row_layout::{KeyPrefix, META_SHARD, SharedRows, choose};

/// The prefix of what belongs to the node.
const OF_NODE: KeyPrefix = KeyPrefix { shard: META_SHARD - 1, generation: 0 };
/// The table of [`ShardSeed`]s.
const SEEDS: u8 = 1;
/// The table of [`SharedRows`] that are left over.
const LEFTOVERS: u8 = 2;
/// The table of the key from which leftovers are still to be deleted.
const DELETED_UNTIL: u8 = 3;
/// What is deleted in one step.
const DELETED_AT_ONCE: ScanLimit = ScanLimit { items: 2_000, bytes: 1 << 20 };
/// How many keys one step looks at, with those of other shards.
const SEEN_AT_ONCE: usize = 4_000;

/// What one step has done to leftovers.
pub(crate) struct CleanupStep {
    /// The size of the deleted rows.
    pub(crate) bytes: u64,
    /// An estimate of the bytes on the disk that are still to be gone through; `None`: the leftovers are gone.
    pub(crate) remaining_bytes: Option<u64>,
}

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

    /// Deletes the next of these leftovers, and records with that where to go on.
    pub(crate) fn delete_some(&self, store: &StateStore) -> Result<CleanupStep, StorageError> {
        let (prefix, position) = (self.prefix.bytes(), self.key_in(DELETED_UNTIL));
        let range = KeyRange { to: prefix_end(&prefix), from: store.get(&position)?.unwrap_or(prefix) };
        let choice = |key: &[u8]| choose(key, |slot| slot.is_some_and(|slot| self.slots.contains(slot)));
        let seen = Cell::new(0);
        let filter = |key: &[u8]| {
            if seen.replace(seen.get() + 1) < SEEN_AT_ONCE { choice(key) } else { KeyChoice::Visit }
        };
        let (mut batch, mut next, mut bytes) = (StateBatch::default(), Vec::new(), 0);
        let end =
            store.scan_where(&range, Direction::Ascending, DELETED_AT_ONCE, &filter, &mut |key, value| {
                next = [key, &[0]].concat();
                if choice(key) != KeyChoice::Visit {
                    return ControlFlow::Break(());
                }
                batch.delete(key);
                bytes += (key.len() + value.len()) as u64;
                ControlFlow::Continue(())
            })?;
        if end == ScanEnd::Exhausted {
            batch.delete(&self.key_in(LEFTOVERS));
            batch.delete(&position);
        } else {
            batch.put(&position, &next);
        }
        store.try_write(batch)?;
        let rest = (end != ScanEnd::Exhausted).then_some(KeyRange { from: next, ..range });
        Ok(CleanupStep { bytes, remaining_bytes: rest.map(|rest| store.approximate_bytes(&rest)) })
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
