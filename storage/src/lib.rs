//! Durable storage of a node: the raft log of every group, and the state of its shards.
//!
//! The crate owns the two RocksDB instances of a node, the writer thread with one sync for all groups, and the
//! shape of keys. What they hold is in `madang_model`. It knows no raft, no actor and no network:
//! entries and votes are opaque bytes here, and no decision about their content is made here.
//!
//! | instance | holds | written by | durable |
//! |---|---|---|---|
//! | [`LogStore`] | raft entries, votes, purge marks, node identity | writer thread | before the callback |
//! | [`StateStore`] | rows of all shards | `apply`, a batch an entry | after a flush; the log has the rest |
//!
//! Guarantees:
//! - acknowledged data survives a power cut ([`log`](LogStore));
//! - the first failed write or sync fences the store for good: reads go on, nothing more is acknowledged;
//! - on a full disk ([`DataDisk`]) the log waits for space instead of failing;
//! - a store is created only where there are no files of one;
//! - a damaged file is refused at opening and named in the error; only an unfinished last record, which was
//!   never acknowledged, is cut off.
//!
//! One gap is known and cannot be closed here: a disk that loses a whole sector of the very last record after
//! it reported that record as synced. With three replicas the group's majority still holds those entries.
//!
//! Uploaded files are plain files beside them ([`FileStore`]).
//!
//! Never here: clocks, retries of a sync, half-applied batches, types of RocksDB in a public signature.
//!
//! Reading order: `fence`, `rocks`, `space`, then `log`, `state`, `flipped_bits`, `data_folder`, `stopped_folder`, `files`.

#![cfg_attr(test, allow(clippy::cast_possible_truncation, clippy::too_many_lines))]

mod fence;
mod memory;
mod rocks;
mod space;

mod files;
mod log;
mod state;

mod data_folder;
mod flipped_bits;
mod stopped_folder;

pub use data_folder::open_data_folder;
pub use files::{CompleteFile, FileStore, PartialUpload};
pub use flipped_bits::correct_flipped_bits;
#[doc(hidden)]
pub use log::fuzz as log_fuzz;
pub use log::{
    LogBatch, LogBounds, LogEntry, LogMetrics, LogOptions, LogStore, LogWriter, OnDurable, Sync, SyncTimes,
};
pub use memory::{MemoryLimits, SharedMemory};
pub use rocks::{is_damage, is_disk_failure, is_failed_sync, passes_with_space, start_compaction_thread};
pub use space::{DataDisk, SpaceSettings};
pub use state::{
    CacheUpdates, CheckProgress, Direction, DiskCheck, KeyBuilder, KeyChoice, KeyFilter, KeyRange, KeyReader,
    RoomPage, RoomPageLimit, RowChange, RowCounts, RowVisitor, ScanEnd, ScanLimit, ScannedRows, StateBatch,
    StateOptions, StateStore, StateView, prefix_end, room_log_key,
};
pub use stopped_folder::StoppedFolder;
