//! The handle to the state store: reads, atomic writes, flushes, scans.

mod cached;
mod salvage;

use std::path::Path;
use std::sync::Arc;

use madang_model::{StorageError, record};
use parking_lot::{Mutex, RwLock};
use rocksdb::{DB, FlushOptions, ReadOptions, ReadTier, Snapshot, WriteOptions};

use super::batch::StateBatch;
use super::damage::{CONDEMNED, DAMAGED, Damage};
use super::disk_check::DiskCheck;
use super::key::TABLE_PREFIX_BYTES;
use super::options::{ScannedRows, StateOptions};
use super::row_cache::RowCache;
use super::row_counts::RowCounts;
use super::scan::{Direction, KeyChoice, KeyFilter, KeyRange, RowVisitor, ScanEnd, ScanLimit};
use super::table_set::{TableFile, TableSet};
use super::waiting::{RowChange, WaitingRows};
use crate::fence::Fence;
use crate::rocks;
use crate::rocks::{failure, passes_with_space};
use crate::space::DataDisk;
use crate::state::scan;

/// The format of the state that this build writes, and the newest that it reads.
const FORMAT_VERSION: u8 = 1;
/// The key of the format version; shorter than the key of any row.
const FORMAT_KEY: &[u8] = &[];
/// The share of a memtable used for its bloom filter.
const MEMTABLE_BLOOM_RATIO: f64 = 0.03;
/// A file is compacted soon if at least this share of its entries are deletions, so that these free the disk. Everyday
/// work leaves fewer, which wait until compaction comes to them anyway.
const DELETIONS_COMPACTED: f64 = 0.7;

/// The rows of all shards of a node. Clones share one store. All methods may read from disk, unless
/// [`StateStore::in_memory`] made the clone: do not call them on a thread that serves sockets.
#[derive(Clone)]
pub struct StateStore {
    handle: Arc<StateHandle>,
    tier: ReadTier,
    fills_cache: bool,
}

impl std::fmt::Debug for StateStore {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("StateStore").field("path", &self.handle.db.path()).finish_non_exhaustive()
    }
}

struct StateHandle {
    db: DB,
    counts: Arc<RowCounts>,
    fence: Fence,
    damage: Damage,
    condemned: Damage,
    disk: DataDisk,
    compactions: rocks::CompactionLag,
    cache: RwLock<RowCache>,
    waiting: RwLock<WaitingRows>,
    waiting_bytes_max: usize,
    scanned_rows: ScannedRows,
    /// Held while RocksDB is written, so that it gets the changes in their order.
    writing: Mutex<()>,
    /// The options of an ordinary read. Creating them allocates.
    usual_read: ReadOptions,
}

impl Drop for StateHandle {
    fn drop(&mut self) {
        // Saves the next start a replay. If it fails, the raft log has the rows.
        let _ = self.write_waiting_and(None);
    }
}

impl StateHandle {
    fn new(db: DB, damage: Damage, condemned: Damage, options: &StateOptions) -> Self {
        let disk = options.disk.clone();
        let waiting_bytes_max = options.waiting_bytes_max.min(disk.memtable_bytes(options.memtable_bytes));
        let (fence, waiting, writing) = Default::default();
        let (scanned_rows, usual_read) = (options.scanned_rows, ReadOptions::default());
        Self {
            db,
            counts: Arc::default(),
            fence,
            damage,
            condemned,
            disk,
            compactions: rocks::CompactionLag::default(),
            cache: RwLock::new(RowCache::new(options.row_cache_bytes, options.cache_updates)),
            waiting,
            waiting_bytes_max,
            scanned_rows,
            writing,
            usual_read,
        }
    }

    /// Writes the waiting rows as one batch, and then `next`.
    fn write_waiting_and(&self, next: Option<StateBatch>) -> Result<(), StorageError> {
        self.fence.check()?;
        let _writing = self.writing.lock();
        let changes = self.waiting.write().begin_write();
        if !changes.is_empty() {
            let bytes = self.waiting.read().bytes();
            let mut batch = StateBatch::with_capacity(bytes);
            for (key, payload) in changes.iter() {
                batch.add_known(&key.bytes, payload.as_deref());
            }
            self.write_batch(batch)?;
            self.waiting.write().end_write();
        }
        next.map_or(Ok(()), |batch| self.write_batch(batch))
    }

    fn write_batch(&self, batch: StateBatch) -> Result<(), StorageError> {
        let mut options = WriteOptions::default();
        options.disable_wal(true);
        self.fencing("write to the state", self.db.write_opt(batch.into_rows(), &options))
    }

    fn fencing(&self, what: &str, result: Result<(), rocksdb::Error>) -> Result<(), StorageError> {
        result.map_err(|error| {
            let error = failure(what, &error);
            self.damage.note(&self.db, &error);
            if passes_with_space(&error) {
                self.disk.make_room_for_recovery();
            } else {
                self.fence.activate(&error);
            }
            error
        })
    }

    /// Records damage that a read or a write has found.
    fn noting<T>(&self, result: Result<T, StorageError>) -> Result<T, StorageError> {
        result.inspect_err(|error| self.damage.note(&self.db, error))
    }
}

impl StateStore {
    /// Opens the state in `path` and creates it if the folder has no files of one. Errors: `Locked`, `Corrupt` naming the file,
    /// `Unsupported`, `Full`, `Io`.
    pub fn open(path: &Path, options: &StateOptions) -> Result<Self, StorageError> {
        let mut rocks_options =
            rocks::base_options(&options.memory, options.disk.memtable_bytes(options.memtable_bytes));
        // Every send looks up its own record, which does not exist yet. Without a filter each such lookup
        // walks the memtable's skip list, the largest single cost of a send.
        rocks_options.set_memtable_whole_key_filtering(true);
        rocks_options.set_memtable_prefix_bloom_ratio(MEMTABLE_BLOOM_RATIO);
        rocks_options.add_compact_on_deletion_collector_factory(0, 0, DELETIONS_COMPACTED);
        let (damage, condemned) = (Damage::recall(path, DAMAGED), Damage::recall(path, CONDEMNED));
        rocks_options.set_max_open_files(options.open_files_max.into());
        rocks_options.set_disable_auto_compactions(damage.found().is_some() || !options.merges_files);
        let rocks_options = rocks::remember_places(rocks_options, TABLE_PREFIX_BYTES)?;
        let db = rocks::open(path, &rocks_options)?;
        TableSet::remove_all(path);
        match rocks::check_format(&db, FORMAT_KEY, "state", FORMAT_VERSION) {
            // Its row may be damaged like any other, and only a node that starts can be renewed.
            Err(error @ StorageError::Corrupt { .. }) => damage.note(&db, &error),
            checked => checked?,
        }
        let handle = StateHandle::new(db, damage, condemned, options);
        Ok(Self { handle: Arc::new(handle), tier: ReadTier::All, fills_cache: true })
    }

    /// Opens a state that [`Self::open`] refuses, for reading, as of the newest moment of which all files are there. It has
    /// no rows if there is no such moment. If that would cost far more than the files that cannot be opened, it is the
    /// newest state, in which reads of these files fail.
    pub(crate) fn open_before_damage(path: &Path, options: &StateOptions) -> Result<Self, StorageError> {
        let open = |more: &str| -> Result<(DB, u64), StorageError> {
            let rocks_options = rocks::base_options(&options.memory, options.memtable_bytes)
                .get_options_from_string(more)
                .map_err(|error| failure("set options of RocksDB", &error))?;
            let db = rocks::open_read_only(path, &rocks_options)?;
            let opens = |file: &TableFile| TableSet::of_file(path, file.number, file.bytes).is_ok();
            let bytes = TableFile::all(&db)?.into_iter().filter(opens).map(|file| file.bytes).sum();
            Ok((db, bytes))
        };
        let has_files = |db: &DB| {
            TableFile::all(db).is_ok_and(|all| all.iter().all(|file| path.join(file.name()).exists()))
        };
        let older = open("best_efforts_recovery=true");
        let older_bytes = older.as_ref().map_or(0, |(_, bytes)| *bytes);
        let db = match open("paranoid_checks=false") {
            Ok((newest, bytes)) if bytes / 2 > older_bytes && has_files(&newest) => newest,
            _ => older?.0,
        };
        let (damage, condemned) = (Damage::recall(path, DAMAGED), Damage::recall(path, CONDEMNED));
        let handle = StateHandle::new(db, damage, condemned, options);
        Ok(Self { handle: Arc::new(handle), tier: ReadTier::All, fills_cache: true })
    }

    /// For how long compactions have not kept up with flushes. It counts from the first call that finds them behind.
    pub fn compaction_lag(&self) -> std::time::Duration {
        self.handle.compactions.read(&self.handle.db)
    }

    /// The same store, whose reads fail with `NotInMemory` where they would need the disk.
    #[must_use]
    pub fn in_memory(&self) -> Self {
        Self { tier: ReadTier::BlockCache, ..self.clone() }
    }

    /// The same store for rows that are read once: it uses the block cache, but adds nothing to it.
    #[must_use]
    pub fn uncached(&self) -> Self {
        Self { fills_cache: false, ..self.clone() }
    }

    /// False if [`Self::uncached`] made it.
    pub fn fills_cache(&self) -> bool {
        self.fills_cache
    }

    /// The payload under `key`. Errors: `Corrupt`, `Io`.
    pub fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, StorageError> {
        self.handle.counts.add_read(key, 1);
        let waiting = self.handle.waiting.read().get(key);
        match waiting {
            Some(payload) => Ok(payload),
            None if self.tier == ReadTier::All && self.fills_cache => {
                self.get_with(key, &self.handle.usual_read)
            }
            None => self.get_with(key, &self.reading(ReadOptions::default())),
        }
    }

    /// The payload under `key` as a power cut at this moment would leave it.
    pub fn get_durable(&self, key: &[u8]) -> Result<Option<Vec<u8>>, StorageError> {
        let mut options = ReadOptions::default();
        options.set_read_tier(ReadTier::Persisted);
        self.get_with(key, &options)
    }

    /// The payloads under `keys`, in their order; cheaper than one `get` for each.
    pub fn multi_get(&self, keys: &[Vec<u8>]) -> Result<Vec<Option<Vec<u8>>>, StorageError> {
        if self.tier == ReadTier::BlockCache {
            // RocksDB reads the disk for many keys in any case.
            return keys.iter().map(|key| self.get(key)).collect();
        }
        keys.iter().for_each(|key| self.handle.counts.add_read(key, 1));
        let (waiting, snapshot) = {
            let waiting = self.handle.waiting.read();
            (keys.iter().map(|key| waiting.get(key)).collect::<Vec<_>>(), self.handle.db.snapshot())
        };
        let rows = snapshot.multi_get_opt(keys, self.reading(ReadOptions::default()));
        let rows = rows.into_iter().zip(keys).zip(waiting).map(|((row, key), waiting)| {
            waiting.map_or_else(|| payload_of(row.map_err(read_failure)?, key), Ok)
        });
        self.handle.noting(rows.collect())
    }

    /// Applies the changes at once, all or none; all readers see them. They wait in memory until [`Self::write_waiting`], a
    /// flush or another write. The caller keeps them bounded by [`Self::has_enough_waiting`]. Errors: `Fenced`.
    pub fn write_later(&self, changes: impl IntoIterator<Item = RowChange>) -> Result<(), StorageError> {
        self.handle.fence.check()?;
        let mut rows = 0;
        self.handle.add_waiting(changes.into_iter().inspect(|_| rows += 1));
        self.handle.counts.add_written(rows);
        Ok(())
    }

    /// Whether any changes wait in memory.
    pub fn has_waiting(&self) -> bool {
        self.handle.waiting.read().bytes() > 0
    }

    /// Whether the waiting changes must be written before more are added.
    pub fn has_enough_waiting(&self) -> bool {
        self.handle.waiting.read().bytes() > self.handle.waiting_bytes_max
    }

    /// Writes the waiting changes to RocksDB. Errors: as for [`Self::try_write`]; they go on waiting then.
    pub fn write_waiting(&self) -> Result<(), StorageError> {
        self.handle.write_waiting_and(None)
    }

    /// Leaves the waiting changes as a write that is under way has them.
    #[cfg(test)]
    pub(super) fn begin_write_and_stop(&self) {
        self.handle.waiting.write().begin_write();
    }

    /// Applies the batch at once; all readers see it. It is durable only after a flush. Errors: `Full`, `Io`
    /// (after either, `Fenced`).
    pub fn write(&self, batch: StateBatch) -> Result<(), StorageError> {
        self.try_write(batch).inspect_err(|error| self.handle.fence.activate(error))
    }

    /// The same for a caller that can wait: an error that [`passes_with_space`] does not fence the store. Nothing of
    /// the batch was written then.
    pub fn try_write(&self, batch: StateBatch) -> Result<(), StorageError> {
        self.handle.counts.add_written(batch.len());
        self.handle.write_past_cache(batch)
    }

    /// Writes everything in memory to synced files. Blocks until done, also while many files wait for space to be
    /// merged. Errors: as for `write`.
    pub fn flush(&self) -> Result<(), StorageError> {
        self.write_waiting()
            .and_then(|()| self.flush_now())
            .inspect_err(|error| self.handle.fence.activate(error))
    }

    /// The same for a caller that can do without: if the disk has no room, the rows stay in memory and the store goes
    /// on.
    pub fn try_flush(&self) -> Result<(), StorageError> {
        self.write_waiting()?;
        self.disk().check_room_for_flush(self.db())?;
        self.flush_now()
    }

    /// How many rows were read and written. The counts do not keep the store open.
    pub fn row_counts(&self) -> Arc<RowCounts> {
        Arc::clone(&self.handle.counts)
    }

    /// The disk that holds the state.
    pub fn disk(&self) -> &DataDisk {
        &self.handle.disk
    }

    /// Passes the rows of `range` to `visit` until the limit is reached or `visit` stops. The scan sees one
    /// consistent snapshot.
    pub fn scan(
        &self,
        range: &KeyRange,
        direction: Direction,
        limit: ScanLimit,
        visit: &mut RowVisitor<'_>,
    ) -> Result<ScanEnd, StorageError> {
        self.scan_where(range, direction, limit, &|_| KeyChoice::Visit, visit)
    }

    /// Like [`Self::scan`], for the rows that `filter` chooses.
    pub fn scan_where(
        &self,
        range: &KeyRange,
        direction: Direction,
        limit: ScanLimit,
        filter: &KeyFilter<'_>,
        visit: &mut RowVisitor<'_>,
    ) -> Result<ScanEnd, StorageError> {
        let (mut rows, waiting) = {
            // The iterator takes its snapshot while no waiting row can come or go.
            let waiting = self.handle.waiting.read();
            let rows = self.handle.db.raw_iterator_opt(self.reading(scan::bounded(range)));
            match self.handle.scanned_rows {
                ScannedRows::All => (rows, waiting.for_scan(range, direction, limit.items.max(1), filter)),
                ScannedRows::WithoutWaiting => (rows, Vec::new()),
            }
        };
        self.handle.noting(self.handle.counts.of_scan(range, filter, visit, |filter, visit| {
            scan::walk((&mut rows, &waiting), direction, limit, filter, visit)
        }))
    }

    /// About how many bytes the rows of `range` take in the files on the disk. Rows that are only in memory do not count.
    pub fn approximate_bytes(&self, range: &KeyRange) -> u64 {
        self.handle.db.get_approximate_sizes(&[rocksdb::Range::new(&range.from, &range.to)]).into_iter().sum()
    }

    /// A snapshot of the state, for exports of several ranges that must be consistent. While it exists,
    /// RocksDB can't remove old versions of rows.
    pub fn view(&self) -> StateView<'_> {
        let waiting = self.handle.waiting.read();
        StateView {
            handle: &self.handle,
            snapshot: self.handle.db.snapshot(),
            waiting: waiting.clone(),
            sound_tables: Mutex::default(),
        }
    }

    /// Begins to read all files from the disk, or goes on at a [`DiskCheck::position`] if that is not empty.
    pub fn check(&self, position: &[u8]) -> Result<DiskCheck, StorageError> {
        DiskCheck::begin(self, position)
    }

    /// What is damaged, if a read, a write or a check has found anything since the folder was made.
    pub fn damage(&self) -> Option<&str> {
        self.handle.damage.found().or_else(|| self.handle.condemned.found())
    }

    /// Records that rows are wrong although their checksums are right: none can be trusted any more.
    pub fn condemn(&self, why: &str) {
        self.handle.condemned.keep(why);
    }

    /// Whether that is so.
    pub fn is_condemned(&self) -> bool {
        self.handle.condemned.found().is_some()
    }

    /// The first failed write or flush, if any. After it everything but reads fails with `Fenced`.
    pub fn fenced(&self) -> Option<StorageError> {
        self.handle.fence.cause()
    }

    /// Calls `listener` with the first failure; immediately if it has already happened.
    pub fn on_fence(&self, listener: Box<dyn FnOnce(&StorageError) + Send>) {
        self.handle.fence.on_activate(listener);
    }

    pub(super) fn db(&self) -> &DB {
        &self.handle.db
    }

    /// Records damage that a check has found.
    pub(super) fn noting<T>(&self, result: Result<T, StorageError>) -> Result<T, StorageError> {
        self.handle.noting(result)
    }

    fn reading(&self, mut options: ReadOptions) -> ReadOptions {
        options.set_read_tier(self.tier);
        options.fill_cache(self.fills_cache);
        options
    }

    fn get_with(&self, key: &[u8], options: &ReadOptions) -> Result<Option<Vec<u8>>, StorageError> {
        let row = self.handle.db.get_pinned_opt(key, options).map_err(read_failure);
        self.handle.noting(row.and_then(|row| payload_of(row, key)))
    }

    fn flush_now(&self) -> Result<(), StorageError> {
        let mut options = FlushOptions::default();
        options.set_wait(true);
        self.handle.fencing("flush the state", self.handle.db.flush_opt(&options))
    }
}

/// A snapshot of the state at one moment. Its scans add nothing to the block cache.
pub struct StateView<'a> {
    handle: &'a StateHandle,
    snapshot: Snapshot<'a>,
    waiting: WaitingRows,
    /// What the last scan past damage has opened.
    sound_tables: Mutex<Option<Arc<salvage::SoundTables>>>,
}

impl StateView<'_> {
    /// The payload under `key`.
    pub fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, StorageError> {
        self.handle.counts.add_read(key, 1);
        if let Some(waiting) = self.waiting.get(key) {
            return Ok(waiting);
        }
        let row = self.snapshot.get_pinned(key).map_err(read_failure);
        self.handle.noting(row.and_then(|row| payload_of(row, key)))
    }

    /// Like [`StateStore::scan`], on the snapshot.
    pub fn scan(
        &self,
        range: &KeyRange,
        direction: Direction,
        limit: ScanLimit,
        visit: &mut RowVisitor<'_>,
    ) -> Result<ScanEnd, StorageError> {
        self.scan_where(range, direction, limit, &|_| KeyChoice::Visit, visit)
    }

    /// Like [`Self::scan`], for the rows that `filter` chooses.
    pub fn scan_where(
        &self,
        range: &KeyRange,
        direction: Direction,
        limit: ScanLimit,
        filter: &KeyFilter<'_>,
        visit: &mut RowVisitor<'_>,
    ) -> Result<ScanEnd, StorageError> {
        let mut options = scan::bounded(range);
        options.fill_cache(false);
        let mut rows = self.snapshot.raw_iterator_opt(options);
        let waiting = self.waiting.for_scan(range, direction, limit.items.max(1), filter);
        self.handle.noting(self.handle.counts.of_scan(range, filter, visit, |filter, visit| {
            scan::walk((&mut rows, &waiting), direction, limit, filter, visit)
        }))
    }
}

impl std::fmt::Debug for StateView<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("StateView").finish_non_exhaustive()
    }
}

fn read_failure(error: rocksdb::Error) -> StorageError {
    failure("read the state", &error)
}

fn payload_of(row: Option<impl AsRef<[u8]>>, key: &[u8]) -> Result<Option<Vec<u8>>, StorageError> {
    let Some(row) = row else { return Ok(None) };
    record::open(row.as_ref(), &|| format!("row under {key:02x?}")).map(|payload| Some(payload.to_vec()))
}
