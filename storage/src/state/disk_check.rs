//! Reads all rows of a state from the disk itself, to find bytes that have changed there. Rows that are in use are
//! served from memory and would hide that.
//!
//! It reads a RocksDB checkpoint: hard links to the files as of one moment, in a folder of its own, within that of the
//! state. RocksDB checks each block's checksum, and each row has one of its own.

use std::io;
use std::path::{Path, PathBuf};

use madang_model::{StorageError, record};
use rocksdb::checkpoint::Checkpoint;
use rocksdb::{BlockBasedOptions, Cache, DB, Options, ReadOptions};

use crate::rocks::failure;
use crate::state::store::StateStore;

/// What is read ahead at once, and kept of it.
const READ_AHEAD_BYTES: usize = 256 << 10;
const CACHE_BYTES: usize = 1 << 20;
/// Files that are open at the same time.
const OPEN_FILES_MAX: i32 = 16;

/// How far a check is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CheckProgress {
    /// There are more rows.
    More,
    /// All rows were read, and none is damaged.
    Complete,
}

/// A check of all rows as of one moment. Dropping it removes what it has on disk.
pub struct DiskCheck {
    state: StateStore,
    // Dropped in this order: the files are closed before they are removed.
    rows: DB,
    next: Vec<u8>,
    _links: LinkFolder,
}

impl DiskCheck {
    pub(super) fn begin(state: &StateStore) -> Result<Self, StorageError> {
        let db = state.db();
        let links = LinkFolder::within(db.path())?;
        let made = Checkpoint::new(db).and_then(|checkpoint| checkpoint.create_checkpoint(&links.0));
        made.map_err(|error| failure("begin a check of the state", &error))?;
        Ok(Self { state: state.clone(), rows: open(&links.0)?, next: Vec::new(), _links: links })
    }

    /// Reads on, for about so many bytes. Errors: `Corrupt`, if a row is damaged; `Io`.
    pub fn advance(&mut self, bytes: usize) -> Result<CheckProgress, StorageError> {
        let read = self.read(bytes);
        self.state.noting(read)
    }

    fn read(&mut self, bytes: usize) -> Result<CheckProgress, StorageError> {
        let mut options = ReadOptions::default();
        options.fill_cache(false);
        options.set_verify_checksums(true);
        options.set_readahead_size(READ_AHEAD_BYTES);
        let mut rows = self.rows.raw_iterator_opt(options);
        let mut left = bytes;
        rows.seek(&self.next);
        while let Some((key, row)) = rows.item() {
            if left == 0 {
                self.next = key.to_vec();
                return Ok(CheckProgress::More);
            }
            record::open(row, &|| format!("row under {key:02x?}"))?;
            left = left.saturating_sub(key.len() + row.len());
            rows.next();
        }
        rows.status().map_err(|error| failure("check the state", &error))?;
        Ok(CheckProgress::Complete)
    }
}

impl std::fmt::Debug for DiskCheck {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("DiskCheck").field("next", &self.next).finish_non_exhaustive()
    }
}

/// Opens the links for reading. The system's cache may hide what is on the disk, so it is passed by if the file system
/// allows that.
fn open(path: &Path) -> Result<DB, StorageError> {
    let mut table = BlockBasedOptions::default();
    table.set_block_cache(&Cache::new_lru_cache(CACHE_BYTES));
    let mut options = Options::default();
    options.set_block_based_table_factory(&table);
    options.set_max_open_files(OPEN_FILES_MAX);
    options.set_use_direct_reads(true);
    let direct = DB::open_for_read_only(&options, path, false);
    let opened = direct.or_else(|_| {
        options.set_use_direct_reads(false);
        DB::open_for_read_only(&options, path, false)
    });
    opened.map_err(|error| failure("open what is checked", &error))
}

/// A folder that is removed with this value.
pub(super) struct LinkFolder(PathBuf);

impl LinkFolder {
    /// The folder within that of the state, without what an interrupted check left there.
    pub(super) fn within(state: &Path) -> Result<Self, StorageError> {
        let links = Self(state.join("check"));
        match std::fs::remove_dir_all(&links.0) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                Err(StorageError::Io { what: format!("remove what an earlier check left: {error}") })
            }
            _ => Ok(links),
        }
    }
}

impl Drop for LinkFolder {
    fn drop(&mut self) {
        if let Err(error) = std::fs::remove_dir_all(&self.0)
            && error.kind() != io::ErrorKind::NotFound
        {
            tracing::warn!(%error, "a checked copy stays until the next check: {}", self.0.display());
        }
    }
}
