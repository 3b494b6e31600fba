//! The settings of the index.

use std::time::Duration;

/// Limits of a [`crate::SearchIndex`]. With the defaults an index of a million messages takes
/// 90 MB at its busiest: what waits for a commit, the commit itself, and a merge. The largest merges, of 1.4 million
/// messages, add about 15 MB.
#[derive(Debug, Clone)]
pub struct IndexOptions {
    /// How long a change may wait for its commit. A commit costs about 14 syncs, and a dictionary of all its words.
    /// After a crash the caller feeds again what has waited.
    pub commit_every: Duration,
    /// Changes wait less if no further one comes for so long.
    pub commit_when_quiet_for: Duration,
    /// The most messages that wait for a commit. The call that reaches the limit is still taken whole.
    pub pending_messages_max: usize,
    /// The most bytes that wait for a commit. The call that reaches the limit is still taken whole.
    pub pending_bytes_max: usize,
    /// How long the words of a removed or edited message may stay on the disk, before their part of the index
    /// is written anew.
    pub purge_after: Duration,
    /// The most bytes that are written anew for that in 24 hours. Beyond it, words stay longer.
    pub purge_bytes_per_day: u64,
    /// Memory in which a commit is prepared; a commit that needs more writes several segments. It is free between
    /// commits.
    pub writer_bytes: usize,
}

impl Default for IndexOptions {
    fn default() -> Self {
        Self {
            commit_every: Duration::from_secs(30),
            commit_when_quiet_for: Duration::from_secs(5),
            pending_messages_max: 40_000,
            pending_bytes_max: 24 << 20,
            purge_after: Duration::from_hours(24),
            purge_bytes_per_day: 1 << 30,
            writer_bytes: 40 << 20,
        }
    }
}
