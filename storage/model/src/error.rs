//! The errors of the stores, split by what the caller can do about them.

use std::path::PathBuf;

use crate::GroupId;

/// Why the storage layer could not carry out an operation. Cheap to clone, since one failed sync answers many
/// waiters.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StorageError {
    /// The operating system refused a read or a write. For writes the store is fenced from now on: what was
    /// written before may be in the system's cache only.
    #[error("disk: {what}")]
    Io {
        /// The operation and the system's error.
        what: String,
    },
    /// The disk is full. The store is fenced: it still serves reads; writes need free space and a restart.
    #[error("disk full: {what}")]
    Full {
        /// The operation and the system's error.
        what: String,
    },
    /// The thread that writes the log panicked. The store is fenced; a restart helps.
    #[error("the log's writer panicked")]
    Panicked,
    /// Stored bytes contradict each other. An operator has to look; nothing repairs this automatically.
    #[error("corrupt: {what}")]
    Corrupt {
        /// Which record or file, and what is wrong with it.
        what: String,
    },
    /// The store refuses all writes since an earlier write or sync failed. Fix the cause, then restart.
    #[error("storage is fenced: {reason}")]
    Fenced {
        /// The first failure, as text.
        reason: String,
    },
    /// Another process (or another handle of this one) has the directory open.
    #[error("{} is in use by another process", path.display())]
    Locked {
        /// The directory that is in use.
        path: PathBuf,
    },
    /// The data was written in a format that this build does not know.
    #[error("{what} has format version {found}; this build reads up to {supported}")]
    Unsupported {
        /// What was being read.
        what: String,
        /// The version found.
        found: u8,
        /// The newest version this build reads.
        supported: u8,
    },
    /// Too many bytes wait for the disk. Nothing was queued; retry when there is room.
    #[error("more than {limit_bytes} bytes wait for the disk")]
    Overloaded {
        /// The limit of the queue, in bytes.
        limit_bytes: usize,
    },
    /// An append would leave a hole in a group's log, or overwrite entries. Nothing was queued.
    #[error("the log of group {group} goes on at {expected}, not at {found}")]
    OutOfOrder {
        /// The group of the log.
        group: GroupId,
        /// The index that comes next.
        expected: u64,
        /// The index that was offered.
        found: u64,
    },
    /// The read needs the disk, and only memory was to be read.
    #[error("not in memory")]
    NotInMemory,
    /// The store was closed by this process.
    #[error("storage is closed")]
    Closed,
}
