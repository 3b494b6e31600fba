//! Watches the free space of the disk that holds the data folder, and keeps a reserve on it.
//!
//! A store does not get over every write that the disk refuses, so it asks before it writes. If another program has
//! taken the last byte, the reserve is given up; if that is gone too, the write waits.

mod limits;

use std::fs::{self, File};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use madang_model::StorageError;
use madang_model::disk_space::{DiskSpace, DiskState};
use parking_lot::Mutex;
use rocksdb::DB;
use rocksdb::properties::{self, PropName};
use rustix::fs::statvfs;

pub use limits::SpaceSettings;
use limits::{Shortage, SpaceLevel, SpaceLimits};

/// The file in the data folder that holds the reserve. It has blocks but no length, so copies of the folder lack them.
const RESERVE: &str = "reserve";
/// What must be free beside the bytes of a write: files grow in steps, and manifests are written too.
const MARGIN_BYTES: u64 = 2 << 20;
/// After a merge that found no space, RocksDB merges nothing until twice its size is free. A flush that would make the
/// twentieth file that waits for a merge blocks until then.
const UNMERGED_FILES_MAX: u64 = 18;

/// The disk of a data folder. Clones share it. The default watches nothing and always has room.
#[derive(Debug, Clone, Default)]
pub struct DataDisk(Option<Arc<WatchedDisk>>);

#[derive(Debug)]
struct WatchedDisk {
    folder: PathBuf,
    settings: SpaceSettings,
    last: Mutex<Option<(DiskSpace, SpaceLevel)>>,
    shortage: Mutex<Shortage>,
}

impl DataDisk {
    /// The disk of `folder`, which need not exist yet.
    pub fn new(folder: &Path, settings: SpaceSettings) -> Self {
        let folder = std::path::absolute(folder).unwrap_or_else(|_| folder.to_owned());
        Self(Some(Arc::new(WatchedDisk {
            folder,
            settings,
            last: Mutex::default(),
            shortage: Mutex::default(),
        })))
    }

    /// Measures, takes the reserve if there is room, and logs a change of level. Blocks. `None`: the disk tells no size.
    pub fn look(&self) -> Option<DiskSpace> {
        let disk = self.0.as_ref()?;
        let (free_bytes, _, limits) = disk.measure()?;
        if limits.has_room_for_reserve(free_bytes) {
            disk.take_reserve(limits.reserve_bytes);
        }
        let (free_bytes, total_bytes, limits) = disk.measure()?;
        let before = self.level();
        let level = limits.level(before, free_bytes);
        let space = DiskSpace { free_bytes, total_bytes, state: level.into() };
        *disk.last.lock() = Some((space, level));
        if level != before {
            announce(level, space, &limits);
        }
        Some(space)
    }

    /// What the last look found.
    pub fn space(&self) -> Option<DiskSpace> {
        self.0.as_ref()?.last.lock().map(|(space, _)| space)
    }

    /// The state that the last look found.
    pub fn state(&self) -> DiskState {
        self.level().into()
    }

    /// With less free space the disk is full.
    pub fn full_bytes(&self) -> u64 {
        self.limits().map_or(0, |limits| limits.full_bytes)
    }

    /// Whether the last look found too little space for uploads.
    pub fn refuses_uploads(&self) -> bool {
        self.level() >= SpaceLevel::NoUploads
    }

    /// How many bytes uploaded files and new replicas must leave free.
    pub fn kept_free_of_uploads(&self) -> u64 {
        self.limits().map_or(0, |limits| limits.uploads_bytes)
    }

    /// The size of a memtable on this disk: `wanted`, or less.
    pub(crate) fn memtable_bytes(&self, wanted: usize) -> usize {
        let max = self.limits().and_then(|limits| usize::try_from(limits.memtable_bytes_max).ok());
        max.map_or(wanted, |max| max.min(wanted))
    }

    /// Gives up the reserve if RocksDB may need it to recover, at a start or after a table found no space. It does not
    /// ask before it writes.
    pub(crate) fn make_room_for_recovery(&self) {
        if let Some(disk) = &self.0
            && disk.measure().is_some_and(|(free, _, limits)| free < limits.reserve_bytes)
        {
            disk.give_up_reserve();
        }
    }

    /// Whether `bytes` can be written now. If callers keep asking in vain, the reserve is given up. Errors: `Full`.
    pub(crate) fn check_room(&self, bytes: u64) -> Result<(), StorageError> {
        let Some(disk) = &self.0 else { return Ok(()) };
        let needed = MARGIN_BYTES + bytes;
        let Some((free, ..)) = disk.measure().filter(|(free, ..)| *free < needed) else {
            *disk.shortage.lock() = Shortage::default();
            return Ok(());
        };
        if disk.shortage.lock().needs_reserve(free, Instant::now()) {
            disk.give_up_reserve();
        }
        let what = format!("{} has {free} bytes free, and {needed} are needed", disk.folder.display());
        Err(StorageError::Full { what })
    }

    /// Whether the memtables of `db` can be flushed now, with the reserve if need be. Errors: `Full`.
    pub(crate) fn check_room_for_flush(&self, db: &DB) -> Result<(), StorageError> {
        let number = |name: &PropName| db.property_int_value(name).ok().flatten().unwrap_or(0);
        let flushed = number(&properties::num_files_at_level(0));
        if flushed >= UNMERGED_FILES_MAX && number(properties::BACKGROUND_ERRORS) > 0 {
            let what = format!("{flushed} files in {} wait for space to be merged", db.path().display());
            return Err(StorageError::Full { what });
        }
        let bytes = number(properties::CUR_SIZE_ALL_MEM_TABLES);
        self.check_room(bytes).or_else(|_| {
            self.make_room_for_recovery();
            self.check_room(bytes)
        })
    }

    fn level(&self) -> SpaceLevel {
        let last = self.0.as_ref().and_then(|disk| *disk.last.lock());
        last.map_or(SpaceLevel::Enough, |(_, level)| level)
    }

    fn limits(&self) -> Option<SpaceLimits> {
        self.0.as_ref()?.measure().map(|(.., limits)| limits)
    }
}

impl WatchedDisk {
    /// Free and total bytes, and the limits for them. A disk may grow at any time.
    fn measure(&self) -> Option<(u64, u64, SpaceLimits)> {
        let disk = self.folder.ancestors().find_map(|folder| statvfs(folder).ok())?;
        let [free, total] = [disk.f_bavail, disk.f_blocks].map(|blocks| blocks.saturating_mul(disk.f_frsize));
        (total > 0).then(|| (free, total, SpaceLimits::new(total, self.settings)))
    }

    fn reserved_bytes(&self) -> u64 {
        fs::metadata(self.folder.join(RESERVE)).map_or(0, |file| file.blocks() * 512)
    }

    /// Not every system and file system can do this. The node then goes without.
    fn take_reserve(&self, bytes: u64) {
        if self.reserved_bytes() >= bytes {
            return;
        }
        let path = self.folder.join(RESERVE);
        if let Ok(file) = File::options().write(true).create(true).truncate(false).mode(0o600).open(path) {
            let _ = madang_system::reserve_blocks(&file, bytes);
        }
    }

    fn give_up_reserve(&self) {
        let bytes = self.reserved_bytes();
        if fs::remove_file(self.folder.join(RESERVE)).is_ok() {
            // A journal hands out freed blocks only once it is written.
            let _ = File::open(&self.folder).and_then(|folder| folder.sync_all());
            tracing::warn!(bytes, "the disk has next to no space left: the node gives up its reserve");
        }
    }
}

fn announce(level: SpaceLevel, space: DiskSpace, limits: &SpaceLimits) {
    let DiskSpace { free_bytes, total_bytes, .. } = space;
    match level {
        SpaceLevel::Enough => tracing::info!(free_bytes, total_bytes, "the disk has enough space again"),
        SpaceLevel::Low => tracing::warn!(
            free_bytes,
            total_bytes,
            "the disk is low on space: it takes uploads while {} bytes are free, and messages while {} are \
             (storage.disk_free_bytes_min). Make room, or enlarge it",
            limits.uploads_bytes,
            limits.full_bytes
        ),
        SpaceLevel::NoUploads => tracing::warn!(
            free_bytes,
            total_bytes,
            "the disk is low on space and takes no uploads: they must leave {} bytes free. It takes messages while {} \
             are (storage.disk_free_bytes_min). Make room, or enlarge it",
            limits.uploads_bytes,
            limits.full_bytes
        ),
        SpaceLevel::Full => tracing::error!(
            free_bytes,
            total_bytes,
            "the disk is full until {} bytes are free: its shards go on without this node, or refuse messages and \
             sign-ups if no majority has room. Make room, or enlarge it; no restart is needed",
            limits.ends_at(limits.full_bytes)
        ),
    }
}
