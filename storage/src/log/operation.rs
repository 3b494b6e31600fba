//! The operations that wait for the writer thread, and the callbacks for their outcome.

use bytes::Bytes;
use madang_model::{GroupId, StorageError};

use super::entry::LogEntry;

/// Called once on the writer thread when an operation is durable or has failed. It must be quick: all other
/// groups wait for it.
pub type OnDurable = Box<dyn FnOnce(Result<(), StorageError>) + Send>;

/// One change on disk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum LogOperation {
    /// Add entries after the last one.
    Append { group: GroupId, entries: Vec<LogEntry> },
    /// Replace the vote.
    Vote { group: GroupId, vote: Bytes },
    /// Remove `first_removed` and all later entries.
    Truncate { group: GroupId, first_removed: u64 },
    /// Remove the entries `from` to `through`, both included, and store the mark.
    Purge { group: GroupId, from: u64, through: u64, mark: Bytes },
    /// Remove all entries and the mark; the vote stays.
    Forget { group: GroupId },
    /// Replace a named value of the node.
    Meta { name: String, value: Bytes },
}

/// What an operation costs in memory beside its payload. It keeps the number of empty operations bounded too.
const OVERHEAD_BYTES: usize = 64;

impl LogOperation {
    /// Payload and overhead in bytes, for the limits of queue and batch.
    pub(super) fn cost_bytes(&self) -> usize {
        OVERHEAD_BYTES
            + match self {
                Self::Append { entries, .. } => {
                    entries.iter().map(|entry| entry.bytes.len() + OVERHEAD_BYTES).sum()
                }
                Self::Vote { vote, .. } => vote.len(),
                Self::Truncate { .. } | Self::Forget { .. } => 0,
                Self::Purge { mark, .. } => mark.len(),
                Self::Meta { name, value } => name.len() + value.len(),
            }
    }
}

/// An operation in the queue.
pub(super) struct Queued {
    /// The number of the operation in this store, from 1.
    pub(super) number: u64,
    pub(super) operation: LogOperation,
    pub(super) done: OnDurable,
}
