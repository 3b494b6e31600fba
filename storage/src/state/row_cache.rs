//! The hot rows of all shards, the rows that are known to be absent, and the first members of rooms. Pure.
//!
//! Invariant: what is cached equals what is stored. Keys are those of the store, with shard and generation, so splits and
//! snapshots need no code here. A reader adds only what nobody has written since its miss.

use std::sync::Arc;

use madang_model::id::RoomId;
use madang_model::row::{CachedRow, table};

use super::batch::ChangedKeys;
use super::key::TABLE_PREFIX_BYTES;
use super::options::CacheUpdates;
use super::scan::ScanEnd;
use super::two_queues::{HashedKey, QueuedValue, TwoQueues, by_hash};

/// A row is taken to need this much memory, and [`ROW_TIMES`] its stored size, once it is decoded.
const ROW_BYTES: usize = 256;
const ROW_TIMES: usize = 3;
/// The memory of a key in a list beside its bytes, about.
const LISTED_KEY_BYTES: usize = 40;
/// The memory of a cached room or member, about.
const ROOM_ROW_BYTES: usize = 512;
/// Keys share so many times of their last write.
const WRITE_TIMES: usize = 1_024;

/// A row, or that there is none.
pub(super) type FoundRow = Option<Arc<CachedRow>>;
/// A row with its key.
pub(super) type ListedRow = (Arc<[u8]>, Arc<CachedRow>);

/// When a reader has missed, in writes.
#[derive(Clone, Copy)]
pub(super) struct MissedAt(u64);

pub(super) struct RowCache {
    entries: TwoQueues<KnownRows>,
    /// Counts changed rows and ended batches.
    now: u64,
    written_at: Vec<u64>,
    batch_ended_at: u64,
    /// While RocksDB writes a batch, nothing is added.
    batches_under_way: usize,
    /// After so many more misses, the rooms and members that were read may not all fit.
    fitting_misses: usize,
    updates: CacheUpdates,
}

enum KnownRows {
    Row(FoundRow),
    /// The first keys under a prefix. Their rows have entries of their own.
    List(Box<[Arc<[u8]>]>, ScanEnd),
}

/// How the rows of a table are cached.
#[derive(PartialEq, Eq)]
enum TableCaching {
    Never,
    /// From their write on, for a short time: every replica is about to read them.
    WhileNew,
    /// From their first read on, for a short time.
    Briefly,
    /// From their first read on.
    WhileHot,
}

impl RowCache {
    pub(super) fn new(bytes_max: usize, updates: CacheUpdates) -> Self {
        let (entries, written_at) = (TwoQueues::new(bytes_max), vec![0; WRITE_TIMES]);
        let fitting_misses = bytes_max / ROOM_ROW_BYTES;
        Self { entries, now: 0, written_at, batch_ended_at: 0, batches_under_way: 0, fitting_misses, updates }
    }

    /// Whether the row under this key is ever cached.
    pub(super) fn takes(key: &[u8]) -> bool {
        caching(key) != TableCaching::Never
    }

    /// Whether this row is read without keeping its block in the block cache. Active rooms lie scattered among idle ones, so
    /// each would keep a block a hundred times its size. The blocks are worth that only if this cache may be too small.
    pub(super) fn replaces_block_of(&self, key: &[u8]) -> bool {
        self.fitting_misses > 0 && matches!(table_of(key), Some(table::id::ROOM | table::id::MEMBER))
    }

    pub(super) fn bytes(&self) -> usize {
        self.entries.bytes()
    }

    pub(super) fn row(&self, key: &[u8]) -> Result<FoundRow, MissedAt> {
        match self.entries.get(HashedKey::new(key)) {
            Some(KnownRows::Row(row)) => Ok(row.clone()),
            _ => Err(MissedAt(self.now)),
        }
    }

    /// The first `limit` rows under a prefix.
    pub(super) fn list(&self, prefix: &[u8], limit: usize) -> Result<Vec<ListedRow>, MissedAt> {
        let missed = MissedAt(self.now);
        match self.entries.get(HashedKey::new(prefix)) {
            Some(KnownRows::List(keys, end)) if *end == ScanEnd::Exhausted || keys.len() >= limit => keys
                .iter()
                .take(limit)
                .map(|key| Ok((Arc::clone(key), self.row(key)?.ok_or(missed)?)))
                .collect(),
            _ => Err(missed),
        }
    }

    /// Adds what was read from the store after a miss.
    pub(super) fn keep_row(&mut self, missed: MissedAt, key: &[u8], row: FoundRow) {
        self.keep(missed, key, KnownRows::Row(row));
    }

    /// The same for the first rows under a prefix.
    pub(super) fn keep_list(&mut self, missed: MissedAt, prefix: &[u8], rows: &[ListedRow], end: ScanEnd) {
        if list_of(prefix) == Some(prefix) {
            self.keep(
                missed,
                prefix,
                KnownRows::List(rows.iter().map(|(key, _)| Arc::clone(key)).collect(), end),
            );
            rows.iter().for_each(|(key, row)| self.keep_row(missed, key, Some(Arc::clone(row))));
        }
    }

    /// A row changes. The store must have the change before anybody else uses the cache.
    pub(super) fn write(&mut self, key: &[u8], payload: Option<&[u8]>) {
        let caching = caching(key);
        if caching == TableCaching::Never || self.loses_update(key) {
            return;
        }
        let hashed = self.note_write(key);
        let is_added = caching == TableCaching::WhileNew && payload.is_some() && self.batches_under_way == 0;
        if is_added || self.entries.get(hashed).is_some() {
            let row = payload.map(|payload| Arc::new(CachedRow::new(payload.to_vec())));
            self.entries.set(hashed, Some(KnownRows::Row(row)));
        }
        let Some(list) = list_of(key).map(|prefix| self.note_write(prefix)) else { return };
        if let Some(KnownRows::List(keys, end)) = self.entries.get(list) {
            let is_right = match keys.binary_search_by(|listed| (**listed).cmp(key)) {
                Ok(_) => payload.is_some(),
                Err(place) => payload.is_none() || (place == keys.len() && *end != ScanEnd::Exhausted),
            };
            if !is_right {
                self.entries.set(list, None);
            }
        }
    }

    /// RocksDB is about to write a batch. [`Self::end_batch`] must follow.
    pub(super) fn begin_batch(&mut self, changed: &ChangedKeys) {
        self.batches_under_way += 1;
        for key in changed.single.iter().flat_map(|key| [Some(key.as_slice()), list_of(key)]).flatten() {
            self.entries.set(HashedKey::new(key), None);
        }
        if let Some(range) = &changed.span {
            self.entries.remove_where(|key| range.contains(key) || list_of(&range.from) == Some(key));
        }
    }

    /// The write of a batch has ended, well or not.
    pub(super) fn end_batch(&mut self) {
        self.batches_under_way -= 1;
        self.now += 1;
        self.batch_ended_at = self.now;
    }

    fn keep(&mut self, MissedAt(missed): MissedAt, key: &[u8], known: KnownRows) {
        self.fitting_misses -= usize::from(self.replaces_block_of(key));
        let key = HashedKey::new(key);
        let is_current = self.batches_under_way == 0
            && self.batch_ended_at <= missed
            && by_hash(&mut self.written_at, key.hash).is_some_and(|written| *written <= missed);
        if is_current && Self::takes(key.bytes) {
            self.entries.set(key, Some(known));
        }
    }

    fn note_write<'k>(&mut self, key: &'k [u8]) -> HashedKey<'k> {
        let key = HashedKey::new(key);
        self.now += 1;
        if let Some(written) = by_hash(&mut self.written_at, key.hash) {
            *written = self.now;
        }
        key
    }

    /// The negative control.
    fn loses_update(&mut self, key: &[u8]) -> bool {
        match self.updates {
            CacheUpdates::WithoutOne { after } if table_of(key) == Some(table::id::ROOM) => {
                self.updates = after
                    .checked_sub(1)
                    .map_or(CacheUpdates::All, |after| CacheUpdates::WithoutOne { after });
                after == 0
            }
            _ => false,
        }
    }
}

impl QueuedValue for KnownRows {
    fn heap_bytes(&self) -> usize {
        match self {
            Self::Row(row) => row.as_ref().map_or(0, |row| ROW_BYTES + ROW_TIMES * row.bytes().len()),
            Self::List(keys, _) => keys.iter().map(|key| LISTED_KEY_BYTES + key.len()).sum(),
        }
    }

    fn may_stay(key: &[u8]) -> bool {
        caching(key) == TableCaching::WhileHot
    }
}

fn caching(key: &[u8]) -> TableCaching {
    match table_of(key) {
        // These are written more often than read, or read once.
        None | Some(table::id::SHARD | table::id::OUTBOX | table::id::SENT) => TableCaching::Never,
        Some(table::id::ROOM_LOG | table::id::ANNOTATIONS) => TableCaching::Briefly,
        Some(table::id::PUSH_QUEUE) => TableCaching::WhileNew,
        Some(_) => TableCaching::WhileHot,
    }
}

pub(super) fn table_of(key: &[u8]) -> Option<u8> {
    key.get(TABLE_PREFIX_BYTES - 1).copied()
}

/// The prefix of the list that a key may be cached in.
pub(super) fn list_of(key: &[u8]) -> Option<&[u8]> {
    key.get(..TABLE_PREFIX_BYTES + size_of::<RoomId>()).filter(|_| table_of(key) == Some(table::id::MEMBER))
}

#[cfg(test)]
mod tests;
