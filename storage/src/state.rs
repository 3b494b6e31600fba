//! The state of every shard of a node, in one RocksDB instance without a write-ahead log.
//!
//! `apply` writes the changes of an entry, and the position it has applied, as one atomic write, which waits in memory
//! for a moment (`waiting`). After a crash the instance holds a prefix of those writes, and the raft log replays the rest. So the log
//! may be purged only up to a position read with [`StateStore::get_durable`].
//!
//! Invariants: one column family, so that a flush can't make half a batch durable; one writer a shard, so
//! that batches of a shard are written in order.
//!
//! Not here: the meaning of rows (see `row`), retention, merging.
//!
//! Reading order: `options`, `key`, `batch`, `scan`, `waiting`, `two_queues`, `row_cache`, `row_counts`, `damage`,
//! `table_set`, `disk_check`, `store`, `room_log`.

mod options;

mod key;

mod batch;
mod row_counts;
mod scan;
mod waiting;

mod row_cache;
mod two_queues;

mod damage;
mod disk_check;
mod table_set;

mod store;

mod room_log;

#[cfg(test)]
mod damage_tests;
#[cfg(test)]
mod room_log_tests;
#[cfg(test)]
mod store_tests;

pub use batch::StateBatch;
pub use disk_check::{CheckProgress, DiskCheck};
pub use key::{KeyBuilder, KeyReader, prefix_end};
pub use options::{CacheUpdates, ScannedRows, StateOptions};
pub use room_log::{RoomPage, RoomPageLimit, room_log_key};
pub use row_counts::RowCounts;
pub use scan::{Direction, KeyChoice, KeyFilter, KeyRange, RowVisitor, ScanEnd, ScanLimit};
pub use store::{StateStore, StateView};
pub(crate) use table_set::TableSet;
pub use waiting::RowChange;
