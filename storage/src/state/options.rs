//! The limits of the state store.

use crate::memory::SharedMemory;
use crate::space::DataDisk;

/// Which rows a scan of the store finds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ScannedRows {
    /// All of them.
    All,
    /// Not those that wait in memory. This is never a setting: it is a negative control, to prove that the simulator
    /// detects a read that misses them.
    WithoutWaiting,
}

/// Which writes reach the row cache.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CacheUpdates {
    /// All of them.
    All,
    /// One write of a room's row does not, after so many others. This is a negative control too.
    WithoutOne { after: u32 },
}

/// Limits of a [`super::StateStore`].
#[derive(Debug, Clone)]
pub struct StateOptions {
    /// Memory shared with the log.
    pub memory: SharedMemory,
    /// The disk, which is asked for room before a write. On a small one memtables are smaller.
    pub disk: DataDisk,
    /// Size of one memtable; also roughly how much a restart replays from the log.
    pub memtable_bytes: usize,
    /// Rows that wait in memory must be written to the memtable once they take more than this.
    pub waiting_bytes_max: usize,
    /// The size of the row cache.
    pub row_cache_bytes: usize,
    /// The most files that are kept open. Others are opened for each read.
    pub open_files_max: u16,
    /// Which rows a scan finds.
    pub scanned_rows: ScannedRows,
    /// Which writes reach the row cache.
    pub cache_updates: CacheUpdates,
    /// Whether RocksDB merges files by itself. Its threads do that in real time, which decides what is in the block cache
    /// and how large a range seems. So the simulator switches it off.
    pub merges_files: bool,
}

impl Default for StateOptions {
    fn default() -> Self {
        Self {
            memory: SharedMemory::default(),
            disk: DataDisk::default(),
            memtable_bytes: 32 << 20,
            waiting_bytes_max: 4 << 20,
            row_cache_bytes: 32 << 20,
            open_files_max: crate::rocks::OPEN_FILES,
            scanned_rows: ScannedRows::All,
            cache_updates: CacheUpdates::All,
            merges_files: true,
        }
    }
}
