//! The durable raft log of every group of a node, in one RocksDB instance with one writer thread.
//!
//! Many raft groups append at once. The writer takes all queued operations, writes them as one batch, syncs
//! once and calls each callback. Votes, truncations and purges go through the same queue, so the operations
//! of a group reach the disk in the order in which they were submitted.
//!
//! Invariants: a callback gets `Ok` only after its bytes are on stable storage; reads see every accepted
//! operation, durable or not; after the first failed write or sync nothing is acknowledged any more.
//!
//! Not here: the meaning of the bytes. Entries, votes and purge marks are opaque.
//!
//! Reading order: `entry`, `options`, `operation`, `group_log` (the current state of one group), `group_logs`
//! (all groups and the queue), `journal` (RocksDB), `load`, `writer`, `wal` and `torn_end` (recovery after a
//! power cut), `store`.

mod entry;
mod options;

mod key;
mod operation;

mod group_log;
mod group_logs;

#[doc(hidden)]
pub mod fuzz;
mod journal;
mod load;
mod metrics;
mod store;
mod torn_end;
pub(crate) mod wal;
mod writer;

#[cfg(test)]
mod corruption_tests;
#[cfg(test)]
mod fence_tests;
#[cfg(test)]
mod model_tests;
#[cfg(test)]
mod store_tests;
#[cfg(test)]
mod test_log;

pub use entry::{LogBounds, LogEntry};
pub use metrics::{LogMetrics, SyncTimes};
pub use operation::OnDurable;
pub use options::{LogOptions, Sync};
pub use store::LogStore;
pub(crate) use store::was_purged;
pub use writer::{LogBatch, LogWriter};
