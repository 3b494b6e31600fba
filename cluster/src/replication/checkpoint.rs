//! The node's checkpointer. It regularly flushes the state of all groups with one call, labels what became
//! durable as the snapshot of each group, and lets the log before it be purged. So a restart replays little
//! and the log stays small, and no rows are copied for snapshots. A node that writes little then gives back the memory
//! that held the log.
//!
//! Each group keeps its last entries for followers that are behind. On a quiet node these would be hours old, with the
//! text of messages that were deleted since. So entries also go by age, from the log and from its files.

use std::collections::BTreeMap;
use std::sync::Weak;
use std::time::Duration;

use madang_model::disk_space::DiskState;
use madang_model::{GroupId, StorageError};
use madang_storage::LogStore;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use super::groups::Groups;
use crate::error::ClusterError;

/// How often the rows that wait in memory are written, and how often to check whether a checkpoint is due.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// Old entries are purged once in so many intervals between checkpoints. So each stays for at least that long, unless
/// others push it out or the disk is full, and at most twice as long.
const INTERVALS_KEPT: u32 = 10;

/// What the log gives back once the groups have purged it.
type LogCleaning = fn(&LogStore) -> Result<(), StorageError>;

/// Runs until the cluster stops.
pub(crate) async fn run(groups: Weak<Groups>, stop: CancellationToken) {
    let (mut last_at, mut last_bytes) = (Instant::now(), 0);
    let (mut aged_at, mut old) = (Instant::now(), BTreeMap::new());
    let mut cleaning: Option<LogCleaning> = None;
    loop {
        tokio::select! {
            () = stop.cancelled() => return,
            () = tokio::time::sleep(LOOK_EVERY) => {}
        }
        let Some(groups) = groups.upgrade() else { return };
        if groups.state().has_waiting() {
            let state = groups.state().clone();
            // After a failure the store has either stopped the node, or keeps the rows until the disk has space.
            let _ = madang_system::blocking(move || state.write_waiting()).await;
        }
        // A look after the checkpoint, when the groups have purged their logs.
        if let Some(cleaning) = cleaning.take() {
            clean(groups.log().clone(), cleaning).await;
        }
        let bytes = groups.log().metrics().bytes;
        let interval = Duration::from_millis(groups.options().checkpoint_interval_ms);
        let large = bytes.saturating_sub(last_bytes) >= groups.options().checkpoint_log_bytes;
        let is_full = groups.log().disk().state() == DiskState::Full;
        if bytes != last_bytes && (large || last_at.elapsed() >= interval) {
            if let Err(error) = once(&groups).await {
                tracing::warn!(%error, "checkpoint failed: the log is kept, the next one tries again");
            }
            (last_at, last_bytes) = (Instant::now(), bytes);
            if is_full {
                cleaning = Some(LogStore::free_disk);
            } else if !large {
                // A busy node would need the memory again at once.
                cleaning = Some(LogStore::free_memory);
            }
        }
        if aged_at.elapsed() >= interval.saturating_mul(if is_full { 1 } else { INTERVALS_KEPT }) {
            (aged_at, old) = (Instant::now(), purge_old(&groups, &old).await);
            cleaning = Some(LogStore::free_disk);
        }
    }
}

/// Purges so many entries of each group, and the rows of abandoned transfers. Answers how many each has applied by now.
async fn purge_old(groups: &Groups, old: &BTreeMap<GroupId, u64>) -> BTreeMap<GroupId, u64> {
    let (written, mut applied) = (groups.log().metrics().bytes, BTreeMap::new());
    for (group, replica) in groups.replicas() {
        if let Err(error) = replica.group.purge(old.get(&group).copied().unwrap_or(0), written).await {
            tracing::warn!(group = group.0, %error, "old entries of the group's log are kept");
        }
        replica.group.drop_abandoned_copy(Instant::now()).await;
        applied.insert(group, replica.group.applied().now().entries);
    }
    applied
}

async fn clean(log: LogStore, cleaning: LogCleaning) {
    if let Ok(Err(error)) = madang_system::blocking(move || cleaning(&log)).await {
        tracing::warn!(%error, "purged entries of the log still take space");
    }
}

/// Flushes the state of all groups. Then each group takes its durable state as its snapshot and purges its
/// log.
pub(crate) async fn once(groups: &Groups) -> Result<(), ClusterError> {
    let state = groups.state().clone();
    let flushed = madang_system::blocking(move || state.try_flush()).await;
    flushed.map_err(|error| ClusterError::Unavailable { why: format!("checkpoint: {error}") })??;
    let written = groups.log().metrics().bytes;
    for (group, replica) in groups.replicas() {
        if let Err(error) = replica.group.compact(written).await {
            tracing::warn!(group = group.0, %error, "the group's log is kept");
        }
    }
    Ok(())
}
