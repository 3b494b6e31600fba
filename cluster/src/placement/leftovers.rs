//! Deletes the rows that a replica has left among those of its sibling shards, when it was moved away or replaced.

use std::sync::Weak;
use std::time::Duration;

use madang_storage::StateStore;
use tokio_util::sync::CancellationToken;

use crate::error::ClusterError;
use crate::jobs::{Job, Jobs};
use crate::replication::groups::Groups;
use crate::replication::raft::SharedRows;

/// How often to look for such rows.
const LOOK_EVERY: Duration = Duration::from_secs(2);
/// The pause between two steps, which leaves the disk and the processor to others.
const PAUSE: Duration = Duration::from_millis(20);

/// Runs until the cluster stops.
pub(crate) async fn run(groups: Weak<Groups>, stop: CancellationToken) {
    let rounds = async {
        loop {
            tokio::time::sleep(LOOK_EVERY).await;
            let Some(groups) = groups.upgrade() else { return };
            if groups.slots().has_grown()
                && let Err(error) = delete_all(groups.state(), &groups.options().jobs).await
            {
                tracing::debug!(%error, "rows of a shard that has left this node still take space");
            }
        }
    };
    stop.run_until_cancelled(rounds).await;
}

async fn delete_all(store: &StateStore, jobs: &Jobs) -> Result<(), ClusterError> {
    for rows in SharedRows::leftovers(store)? {
        let (run, mut total) = (jobs.start(Job::SplitCleanup), 0);
        loop {
            let store = store.clone();
            let step = madang_system::blocking(move || rows.delete_some(&store)).await;
            let step = step.map_err(|error| ClusterError::Unavailable { why: error.to_string() })??;
            run.count(step.bytes);
            tokio::time::sleep(PAUSE).await;
            let Some(remaining) = step.remaining_bytes else { break };
            total = remaining.max(total);
            run.progress(total - remaining, total);
        }
    }
    Ok(())
}
