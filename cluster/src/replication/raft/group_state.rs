//! The state of one group in the node's shared state store: the keys of its rows, atomic writes of batches,
//! and the replacement of all rows.
//!
//! A received snapshot is written under a new generation (`row_layout.rs`), and one atomic write switches to it. So a crash
//! leaves either the old or the new state, never a mixture.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use bytes::Bytes;
use madang_model::id::{RoomId, ShardId};
use madang_model::row::{CachedRow, Row, table};
use madang_model::{GroupId, StorageError};
use madang_rules::command_scope::{COUNTERS_KEY, ShardCounters};
use madang_rules::ownership::GROUP_TABLES;
use madang_rules::rows::{Base, RowKey};
use madang_rules::split::SplitOp;
use madang_storage::{Direction, KeyRange, ScanLimit, StateBatch, StateStore, prefix_end};
use parking_lot::{Mutex, RwLock};
use serde::{Deserialize, Serialize};

use super::activity_cache::ActivityCache;
use super::change_journal::ChangeJournal;
use super::room_journal::RoomJournal;
use super::row_layout::{KeyPrefix, POINTER_GENERATION, RowLayout, SharedRows};
use super::running_transfers::RunningTransfers;
use super::split_rows::ShardSeed;
use super::staged_rows::mark_key;
use super::types::{LogId, StoredMembership};
use crate::replication::new_files::NewFiles;
use crate::replication::write_sums::{SumsByEntries, WriteSums};

/// Key of [`Applied`] in [`table::SHARD`].
const APPLIED_KEY: &[u8] = b"applied";
/// An exported row: table and key, value.
#[cfg(test)]
pub(crate) type StoredRow = (Vec<u8>, Vec<u8>);

/// The applied position in the log, and the group's membership at that position. Written together with the
/// rows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Applied {
    log_id: Option<LogId>,
    membership: StoredMembership,
}

impl Applied {
    pub(crate) fn new(log_id: Option<LogId>, membership: StoredMembership) -> Self {
        Self { log_id, membership }
    }

    pub(crate) fn into_parts(self) -> (Option<LogId>, StoredMembership) {
        (self.log_id, self.membership)
    }
}

impl Row for Applied {}

/// A split that was applied, with the rows of its own with which the new shard begins.
pub(super) type AppliedSplit = (SplitOp, Vec<(Bytes, Bytes)>);

/// The rows of one group.
pub(crate) struct GroupState {
    store: StateStore,
    group: GroupId,
    layout: RwLock<RowLayout>,
    /// Held while rows are written or replaced.
    writing: Mutex<()>,
    /// Grows before and after all rows are replaced, so it is odd meanwhile.
    switches: AtomicU64,
    is_removed: AtomicBool,
    /// The transfers of these rows to other nodes.
    pub(super) transfers: Arc<RunningTransfers>,
    /// What was written since the replica was opened.
    pub(super) sums: Mutex<WriteSums>,
    /// The keys that were written, for backups.
    pub(crate) journal: ChangeJournal,
    /// Which rooms have changed lately.
    room_journal: RoomJournal,
    /// How active the rooms of long lists are.
    pub(crate) activity: Mutex<ActivityCache>,
    pub(crate) new_files: NewFiles,
}

impl GroupState {
    pub(crate) fn open(store: StateStore, group: GroupId) -> Result<Self, StorageError> {
        Self::open_by(store, group, |store| RowLayout::load(group, |key| store.get(key)))
    }

    /// The same, with another way to find its layout.
    pub(super) fn open_by(
        store: StateStore,
        group: GroupId,
        find: impl FnOnce(&StateStore) -> Result<RowLayout, StorageError>,
    ) -> Result<Self, StorageError> {
        let layout = find(&store)?;
        Ok(Self {
            journal: ChangeJournal::open(&store, group),
            store,
            group,
            layout: RwLock::new(layout),
            writing: Mutex::default(),
            switches: AtomicU64::new(0),
            is_removed: AtomicBool::new(false),
            transfers: Arc::default(),
            sums: Mutex::default(),
            room_journal: RoomJournal::default(),
            activity: Mutex::default(),
            new_files: NewFiles::default(),
        })
    }

    /// The shard; `None`: META.
    pub(crate) fn shard(&self) -> Option<ShardId> {
        self.group.0.checked_sub(1).map(ShardId)
    }

    pub(super) fn group(&self) -> GroupId {
        self.group
    }

    pub(crate) fn store(&self) -> &StateStore {
        &self.store
    }

    /// Sums of what was written, to compare replicas.
    pub(crate) fn write_sums(&self) -> SumsByEntries {
        self.sums.lock().all()
    }

    /// Where its rows are.
    pub(crate) fn layout(&self) -> RowLayout {
        *self.layout.read()
    }

    /// Names the copy of the rows that reads see. A read is right only if this is the same before and after it. `None`:
    /// the rows are being replaced, or are gone.
    pub(crate) fn copy(&self) -> Option<u64> {
        let switches = self.switches.load(Ordering::SeqCst);
        (switches.is_multiple_of(2) && !self.is_removed.load(Ordering::SeqCst)).then_some(switches)
    }

    /// The full key of a row of this group.
    pub(crate) fn key(&self, table: impl Into<u8>, key: &[u8]) -> Vec<u8> {
        let table = table.into();
        self.layout().prefix_of(table).key(table, key)
    }

    /// A row of the group itself.
    pub(crate) fn load<R: Row>(&self, key: &[u8]) -> Result<Option<R>, StorageError> {
        self.get(table::id::SHARD, key)?.map(|bytes| R::decode(&bytes)).transpose()
    }

    pub(crate) fn applied(&self) -> Result<Option<Applied>, StorageError> {
        self.load(APPLIED_KEY)
    }

    /// Whether the rows have this split behind them.
    pub(crate) fn has_applied(&self, op: &SplitOp) -> Result<bool, StorageError> {
        Ok(self.load(COUNTERS_KEY)?.is_some_and(|counters| op.is_applied(&counters)))
    }

    /// The applied position that would survive a power cut; the log before it is not needed.
    pub(crate) fn durable_applied(&self) -> Result<Option<Applied>, StorageError> {
        let bytes = self.store.get_durable(&self.key(table::id::SHARD, APPLIED_KEY))?;
        bytes.map(|bytes| Applied::decode(&bytes)).transpose()
    }

    /// Whether an exported row is the applied position.
    pub(crate) fn is_applied_row(key: &[u8]) -> bool {
        key.split_first() == Some((&table::id::SHARD, APPLIED_KEY))
    }

    /// The applied position as an exported row.
    pub(crate) fn applied_row(applied: &Applied) -> Result<(Bytes, Bytes), StorageError> {
        Ok(([&[table::id::SHARD], APPLIED_KEY].concat().into(), applied.encode()?.into()))
    }

    /// Writes a batch of rows together with the new applied position. They wait in the store's memory at first.
    pub(crate) fn write(
        &self,
        writes: BTreeMap<RowKey, Option<Vec<u8>>>,
        applied: &Applied,
        counters: &ShardCounters,
        splits: &[AppliedSplit],
    ) -> Result<(), StorageError> {
        let _writing = self.writing.lock();
        if self.is_removed.load(Ordering::SeqCst) {
            return Err(StorageError::Closed);
        }
        let (mut changes, mut layout) = (Vec::new(), self.layout());
        for (op, rows) in splits {
            let prefix = layout.prefix_of(table::id::ROOM);
            let seed = ShardSeed {
                shard: op.child,
                shared: SharedRows { prefix, slots: op.given },
                rows: rows.clone(),
            };
            changes.push((seed.key(), Some(seed.encode()?)));
            layout.shared = Some(SharedRows { prefix, slots: op.kept });
            let (key, pointer) = layout.pointer()?;
            changes.push((key, Some(pointer)));
        }
        changes.push((self.key(table::id::SHARD, COUNTERS_KEY), Some(counters.encode()?)));
        changes.push((self.key(table::id::SHARD, APPLIED_KEY), Some(applied.encode()?)));
        let files = NewFiles::named_by(&writes).filter(|_| splits.is_empty());
        changes.extend(self.journal.record(self, applied, writes.keys()));
        self.room_journal.record(self, counters.pos, &writes, splits, &mut changes);
        let rooms = writes.keys().filter(|(table, _)| *table == table::id::ROOM);
        self.activity
            .lock()
            .begin_write(rooms.filter_map(|(_, key)| key.as_slice().try_into().ok().map(RoomId)));
        let rows =
            writes.into_iter().map(|((table, key), row)| (layout.prefix_of(table).key(table, &key), row));
        let written = self.store.write_later(rows.chain(changes));
        self.activity.lock().end_write();
        if written.is_ok() && !splits.is_empty() {
            *self.layout.write() = layout;
        }
        self.new_files.add(files);
        written
    }

    /// Passes all rows of one snapshot to `take`, without the generation in their keys, until it returns
    /// false.
    #[cfg(test)]
    pub(crate) fn export(&self, take: &mut dyn FnMut(StoredRow) -> bool) -> Result<(), StorageError> {
        let view = self.store.view();
        RowLayout::load(self.group, |key| view.get(key))?.scan_all(&view, &[], &mut |key, value| {
            if take((key.to_vec(), value.to_vec())) {
                ControlFlow::Continue(())
            } else {
                ControlFlow::Break(())
            }
        })
    }

    /// Prepares a new generation for rows from another node. Answers its number.
    pub(crate) fn begin_stage(&self) -> Result<u32, StorageError> {
        let _writing = self.writing.lock();
        let fresh = self.next_generation();
        let mut batch = StateBatch::default();
        // Deletes what an interrupted transfer may have left under this generation.
        delete_prefix(&mut batch, &self.prefix_in(fresh).bytes());
        self.store.write(batch)?;
        Ok(fresh)
    }

    /// Deletes staged rows that will not be installed: they take space, and keep the text of messages that are deleted
    /// later. No transfer or switch may be under way.
    pub(super) fn drop_staged(&self) {
        let dropped = self.has_staged().and_then(|has_staged| {
            // The next generation of a removed replica may belong to its successor.
            if !has_staged || self.is_removed.load(Ordering::SeqCst) {
                return Ok(());
            }
            let mut batch = StateBatch::default();
            delete_prefix(&mut batch, &self.next_prefix().bytes());
            self.store.try_write(batch)
        });
        if let Err(error) = dropped {
            tracing::warn!(group = self.group.0, %error, "an unused copy of the rows stays until the next start");
        }
    }

    /// Whether there are rows from another node that are not installed.
    pub(super) fn has_staged(&self) -> Result<bool, StorageError> {
        let (range, mut found) = (KeyRange::prefix(&self.next_prefix().bytes()), false);
        self.store.scan(&range, Direction::Ascending, ScanLimit::NONE, &mut |_, _| {
            found = true;
            ControlFlow::Break(())
        })?;
        Ok(found)
    }

    /// Writes rows from another node. They are not visible before [`Self::switch`].
    pub(crate) fn stage(&self, generation: u32, rows: Vec<(Bytes, Bytes)>) -> Result<(), StorageError> {
        let mut batch = StateBatch::default();
        put_under(&mut batch, self.prefix_in(generation), &rows);
        self.store.write(batch)
    }

    /// Changes staged rows, unless their prefix has become, or is about to become, that of the replica's own.
    pub(super) fn write_staged(&self, prefix: KeyPrefix, batch: StateBatch) -> Result<(), StorageError> {
        let _writing = self.writing.lock();
        if self.is_removed.load(Ordering::SeqCst) || prefix != self.next_prefix() {
            return Err(StorageError::Closed);
        }
        self.store.try_write(batch)
    }

    /// The applied position of the rows staged under `generation`.
    pub(crate) fn staged(&self, generation: u32) -> Result<Option<Applied>, StorageError> {
        self.load_staged(generation, APPLIED_KEY)
    }

    /// A row of the group itself among them.
    pub(super) fn load_staged<R: Row>(&self, generation: u32, key: &[u8]) -> Result<Option<R>, StorageError> {
        let bytes = self.store.get(&self.prefix_in(generation).key(table::id::SHARD, key))?;
        bytes.map(|bytes| R::decode(&bytes)).transpose()
    }

    /// Replaces all rows by those staged under `generation`.
    pub(crate) fn switch(&self, generation: u32) -> Result<(), StorageError> {
        let writing = self.writing.lock();
        let (mut batch, before) = (StateBatch::default(), self.layout());
        match before.shared {
            None => delete_prefix(&mut batch, &before.own.bytes()),
            Some(shared) => {
                GROUP_TABLES.iter().for_each(|table| delete_prefix(&mut batch, &before.own.key(*table, &[])));
                shared.leave(&mut batch)?;
            }
        }
        batch.delete(&mark_key(self.prefix_in(generation)));
        self.replace(batch, RowLayout { own: self.prefix_in(generation), shared: None })?;
        drop(writing);
        // The log up to this position may already be purged, so the switch must be durable.
        self.store.flush()
    }

    /// Begins with the rows of a seed. Only for a group that has none, and does not run.
    pub(crate) fn adopt(&self, seed: &ShardSeed) -> Result<(), StorageError> {
        let (mut batch, own) = (StateBatch::default(), self.layout().own);
        put_under(&mut batch, own, &seed.rows);
        batch.delete(&seed.key());
        self.replace(batch, RowLayout { own, shared: Some(seed.shared) })?;
        // The group's log begins behind these rows, and cannot write them again.
        self.store.flush()
    }

    /// Writes a batch together with another layout.
    fn replace(&self, mut batch: StateBatch, layout: RowLayout) -> Result<(), StorageError> {
        let (key, pointer) = layout.pointer()?;
        batch.put(&key, &pointer);
        self.switches.fetch_add(1, Ordering::SeqCst);
        self.activity.lock().begin_replacing();
        let written = self.store.write(batch).inspect(|()| *self.layout.write() = layout);
        self.new_files.add(None);
        self.activity.lock().end_write();
        self.switches.fetch_add(1, Ordering::SeqCst);
        written
    }

    /// Where rows are staged.
    pub(super) fn next_prefix(&self) -> KeyPrefix {
        self.prefix_in(self.next_generation())
    }

    fn next_generation(&self) -> u32 {
        self.layout().own.generation.wrapping_add(1) % POINTER_GENERATION
    }

    fn prefix_in(&self, generation: u32) -> KeyPrefix {
        KeyPrefix { generation, ..self.layout().own }
    }

    /// Removes all rows, because this node no longer holds the group. Readers that are still active fail.
    pub(crate) fn remove_all(&self) -> Result<(), StorageError> {
        self.is_removed.store(true, Ordering::SeqCst);
        let fresh = self.begin_stage()?;
        self.switch(fresh)
    }
}

impl Base for GroupState {
    fn get(&self, table: u8, key: &[u8]) -> Result<Option<Vec<u8>>, StorageError> {
        self.store.get(&self.key(table, key))
    }

    fn get_cached(&self, table: u8, key: &[u8]) -> Result<Option<Arc<CachedRow>>, StorageError> {
        self.store.get_cached(&self.key(table, key))
    }
}

fn put_under(batch: &mut StateBatch, prefix: KeyPrefix, rows: &[(Bytes, Bytes)]) {
    let prefix = prefix.bytes();
    rows.iter().for_each(|(key, value)| batch.put(&[prefix.as_slice(), key].concat(), value));
}

fn delete_prefix(batch: &mut StateBatch, prefix: &[u8]) {
    batch.delete_range(prefix, &prefix_end(prefix));
}
