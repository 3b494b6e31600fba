//! Reads chosen table files of a store, without the others and without its caches.
//!
//! They are opened as a read-only instance: a folder within the store's, with symbolic links and a manifest that names only
//! them. The manifest has no sequence numbers of files, so the instance serves iterators but no look-ups. Source of its
//! tags: RocksDB 11.8, `db/version_edit.h`.

use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::{fs, io};

use madang_model::{StorageError, record};
use rocksdb::{DB, DBRawIterator, ReadOptions};

use crate::log::wal;
use crate::memory::{MemoryLimits, SharedMemory};
use crate::rocks::{self, failure, table_number};

/// The folder of all sets, within that of the store.
const FOLDER: &str = "check";
const MANIFEST: &str = "MANIFEST-000001";
const READ_AHEAD_BYTES: usize = 128 << 10;
const CACHE_BYTES: usize = 1 << 20;
const OPEN_FILES_MAX: i32 = 32;
/// After so many bytes of rows, a check asks how far it is in the file.
const MEASURE_EVERY_BYTES: usize = 16 << 10;
/// Greater than all keys of both stores.
const KEY_MAX: [u8; 32] = [0xff; 32];
/// Greater than the numbers of all files and writes.
const NUMBER_MAX: u64 = 1 << 55;

const TAG_LOG_NUMBER: u64 = 2;
const TAG_NEXT_FILE: u64 = 3;
const TAG_LAST_SEQUENCE: u64 = 4;
const TAG_NEW_FILE: u64 = 7;
/// Follows the sequence number in the internal key of a value.
const TYPE_VALUE: u64 = 1;

/// A file with rows.
#[derive(Debug, Clone)]
pub(crate) struct TableFile {
    pub(super) number: u64,
    pub(super) bytes: u64,
    level: u32,
    pub(super) first_key: Vec<u8>,
    pub(super) last_key: Vec<u8>,
}

impl TableFile {
    /// The files of an instance, oldest first.
    pub(super) fn all(db: &DB) -> Result<Vec<Self>, StorageError> {
        let files = db.live_files().map_err(|error| failure("list the files of the state", &error))?;
        let files = files.into_iter().filter_map(|file| {
            Some(Self {
                number: table_number(&file.name)?,
                bytes: file.size as u64,
                level: file.level.unsigned_abs(),
                first_key: file.start_key.unwrap_or_default(),
                last_key: file.end_key.unwrap_or_default(),
            })
        });
        let mut files: Vec<Self> = files.collect();
        files.sort_by_key(|file| file.number);
        Ok(files)
    }

    pub(super) fn name(&self) -> String {
        format!("{:06}.sst", self.number)
    }
}

/// Open table files. Dropping it removes its folder.
pub(crate) struct TableSet {
    // Dropped in this order.
    db: DB,
    links: LinkFolder,
}

impl TableSet {
    /// Opens one file, which reads and checks its index and its filter. The system's cache may hide what is on the disk, so
    /// it is passed by if the file system allows that.
    pub(crate) fn of_file(store: &Path, number: u64, bytes: u64) -> Result<Self, StorageError> {
        let file = [TableFile { number, bytes, level: 0, first_key: Vec::new(), last_key: KEY_MAX.to_vec() }];
        match Self::open(store, &file, "use_direct_reads=true") {
            Err(StorageError::Io { .. }) => Self::of_files(store, &file),
            opened => opened,
        }
    }

    pub(super) fn of_files(store: &Path, files: &[TableFile]) -> Result<Self, StorageError> {
        Self::open(store, files, "use_direct_reads=false")
    }

    /// Removes the folders that an earlier process has left.
    pub(crate) fn remove_all(store: &Path) {
        drop(LinkFolder(store.join(FOLDER)));
    }

    pub(super) fn rows(&self, options: ReadOptions) -> DBRawIterator<'_> {
        self.db.raw_iterator_opt(options)
    }

    /// How many bytes of the files come before `key`.
    pub(super) fn offset_of(&self, key: &[u8]) -> u64 {
        self.db.get_approximate_sizes(&[rocksdb::Range::new(&[], key)]).into_iter().sum()
    }

    /// Checks the blocks and rows from a key up to about an offset. Returns the next key; `None`: that was all.
    pub(crate) fn check(&self, from: &[u8], until: u64) -> Result<Option<Vec<u8>>, StorageError> {
        let mut options = ReadOptions::default();
        options.fill_cache(false);
        options.set_readahead_size(READ_AHEAD_BYTES);
        let (mut rows, mut unmeasured) = (self.rows(options), 0);
        rows.seek(from);
        while let Some((key, row)) = rows.item() {
            if unmeasured >= MEASURE_EVERY_BYTES {
                if self.offset_of(key) >= until {
                    return Ok(Some(key.to_vec()));
                }
                unmeasured = 0;
            }
            record::open(row, &|| format!("row under {key:02x?}"))?;
            unmeasured += key.len() + row.len();
            rows.next();
        }
        rows.status().map(|()| None).map_err(|error| self.links.hide(failure("check the state", &error)))
    }

    fn open(store: &Path, files: &[TableFile], more: &str) -> Result<Self, StorageError> {
        let links = LinkFolder::make(store, files).map_err(|error| StorageError::Io {
            what: format!("link files in {}: {error}", store.display()),
        })?;
        let memory =
            SharedMemory::new(MemoryLimits { cache_bytes: CACHE_BYTES, memtable_bytes: CACHE_BYTES });
        let mut options = rocks::base_options(&memory, CACHE_BYTES);
        options.set_max_open_files(OPEN_FILES_MAX);
        options.set_table_cache_num_shard_bits(0);
        options.set_max_file_opening_threads(1);
        options.set_skip_stats_update_on_db_open(true);
        let options = options
            .get_options_from_string(format!("force_consistency_checks=false;{more}"))
            .map_err(|error| failure("set options of RocksDB", &error))?;
        Ok(Self { db: rocks::open_read_only(&links.0, &options).map_err(|error| links.hide(error))?, links })
    }
}

/// A folder that is removed with this value.
struct LinkFolder(PathBuf);

impl LinkFolder {
    fn make(store: &Path, files: &[TableFile]) -> io::Result<Self> {
        static MADE: AtomicU64 = AtomicU64::new(0);
        let links = Self(store.join(FOLDER).join(MADE.fetch_add(1, Ordering::Relaxed).to_string()));
        fs::create_dir_all(&links.0)?;
        for name in files.iter().map(TableFile::name) {
            symlink(Path::new("../..").join(&name), links.0.join(&name))?;
        }
        fs::write(links.0.join(MANIFEST), manifest(files))?;
        fs::write(links.0.join("CURRENT"), format!("{MANIFEST}\n"))?;
        Ok(links)
    }

    /// Lets an error name the damaged file instead of its link and this manifest.
    fn hide(&self, error: StorageError) -> StorageError {
        let (StorageError::Corrupt { what }, Some(store)) = (&error, self.0.ancestors().nth(2)) else {
            return error;
        };
        let what = what.split(" The file ").next().unwrap_or(what);
        StorageError::Corrupt { what: what.replace(&*self.0.to_string_lossy(), &store.to_string_lossy()) }
    }
}

impl Drop for LinkFolder {
    fn drop(&mut self) {
        if let Err(error) = fs::remove_dir_all(&self.0)
            && error.kind() != io::ErrorKind::NotFound
        {
            tracing::warn!(%error, "links stay until the next start: {}", self.0.display());
        }
    }
}

fn manifest(files: &[TableFile]) -> Vec<u8> {
    let mut edit = varints([TAG_LOG_NUMBER, 0, TAG_NEXT_FILE, NUMBER_MAX, TAG_LAST_SEQUENCE, NUMBER_MAX]);
    for file in files {
        edit.extend(varints([TAG_NEW_FILE, file.level.into(), file.number, file.bytes]));
        // Of equal keys, the newer sorts first.
        for (key, sequence) in [(&file.first_key, NUMBER_MAX), (&file.last_key, 0)] {
            edit.extend(varints([key.len() as u64 + 8]));
            edit.extend(key);
            edit.extend(((sequence << 8) | TYPE_VALUE).to_le_bytes());
        }
    }
    wal::of_record(&edit)
}

fn varints<const N: usize>(numbers: [u64; N]) -> Vec<u8> {
    let mut bytes = Vec::new();
    for number in numbers {
        let rests = std::iter::successors(Some(number), |rest| (*rest > 0x7f).then_some(rest >> 7));
        bytes.extend(rests.map(|rest| (rest & 0x7f) as u8 | (u8::from(rest > 0x7f) << 7)));
    }
    bytes
}
