//! The node's checkpointer. It regularly flushes the state of all groups with one call, labels what became
//! durable as the snapshot of each group, and lets the log before it be purged. So a restart replays little
//! and the log stays small, and no rows are copied for snapshots. A node that writes little then gives back the memory
//! that held the log.

use std::sync::Weak;
use std::time::Duration;

use madang_storage::LogStore;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use super::groups::Groups;
use crate::error::ClusterError;

/// How often to check whether a checkpoint is due.
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// Runs until the cluster stops.
pub(crate) async fn run(groups: Weak<Groups>, stop: CancellationToken) {
    let (mut last_at, mut last_bytes) = (Instant::now(), 0);
    let mut frees_memory = false;
    loop {
        tokio::select! {
            () = stop.cancelled() => return,
            () = tokio::time::sleep(LOOK_EVERY) => {}
        }
        let Some(groups) = groups.upgrade() else { return };
        // A look after the checkpoint, when the groups have purged their logs.
        if std::mem::take(&mut frees_memory) {
            free_memory(groups.log().clone()).await;
        }
        let bytes = groups.log().metrics().bytes;
        let due = last_at.elapsed() >= Duration::from_millis(groups.options().checkpoint_interval_ms);
        let large = bytes.saturating_sub(last_bytes) >= groups.options().checkpoint_log_bytes;
        if bytes == last_bytes || !(due || large) {
            continue;
        }
        if let Err(error) = once(&groups).await {
            tracing::warn!(%error, "checkpoint failed: the log is kept, the next one tries again");
        }
        (last_at, last_bytes) = (Instant::now(), bytes);
        // A busy node would need the memory again at once.
        frees_memory = !large;
    }
}

async fn free_memory(log: LogStore) {
    if let Ok(Err(error)) = tokio::task::spawn_blocking(move || log.free_memory()).await {
        tracing::warn!(%error, "the log stays in memory");
    }
}

/// Flushes the state of all groups. Then each group takes its durable state as its snapshot and purges its
/// log.
pub(crate) async fn once(groups: &Groups) -> Result<(), ClusterError> {
    let state = groups.state().clone();
    let flushed = tokio::task::spawn_blocking(move || state.flush()).await;
    flushed.map_err(|error| ClusterError::Unavailable { why: format!("checkpoint: {error}") })??;
    let written = groups.log().metrics().bytes;
    for (group, replica) in groups.replicas() {
        if let Err(error) = replica.group.compact(written).await {
            tracing::warn!(group = group.0, %error, "the group's log is kept");
        }
    }
    Ok(())
}
