//! Ids, entries and bounds of a group's log, as callers see them.

use bytes::Bytes;

/// One entry of a group's log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogEntry {
    /// The entry's index. The first entry of a group may have index 0.
    pub index: u64,
    /// The entry as raft encoded it.
    pub bytes: Bytes,
}

/// Where a group's log begins and ends. Since index 0 is valid, `len` distinguishes an empty log from one
/// entry.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LogBounds {
    /// First present index; 0 if none is present.
    pub first: u64,
    /// Last present index; 0 if none is present.
    pub last: u64,
    /// How many entries are present.
    pub len: u64,
    /// The mark passed to the latest purge, unchanged.
    pub purged: Option<Bytes>,
}

impl LogBounds {
    /// True if no entry is present.
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }
}
