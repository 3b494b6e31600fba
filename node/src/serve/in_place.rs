//! Finds out when a node has taken its place after its start, for `/readyz?replicas`: only then may a rolling update
//! stop the next one. The failure of another node does not change the result, so it takes no clients from this one. A
//! node whose own disk is full counts as failed, and stops a rolling update like a dead one.

use std::time::Duration;

use madang_cluster::Cluster;
use madang_model::disk_space::{DiskSpace, DiskState};
use tokio_util::sync::CancellationToken;

use crate::telemetry::Readiness;

/// How often all nodes are asked.
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// Checks until `stop`.
pub(super) async fn run(cluster: Cluster, readiness: Readiness, stop: CancellationToken) {
    let look = async {
        while let Err(missing) = check(&cluster).await {
            readiness.set_missing_replicas(Some(missing));
            tokio::time::sleep(LOOK_EVERY).await;
        }
        loop {
            readiness.set_missing_replicas(check_disk(&cluster).err());
            tokio::time::sleep(LOOK_EVERY).await;
        }
    };
    let _: Option<()> = stop.run_until_cancelled(look).await;
}

/// Errors: what is still missing.
async fn check(cluster: &Cluster) -> Result<(), String> {
    if cluster.is_gateway() {
        return Ok(());
    }
    // A new node reads META's log from its beginning. Before its own joining no group wants it, so nothing seems missing.
    if cluster.meta().borrow().state_of(cluster.node_id()).is_none() {
        return Err("this node has yet to learn its place from META".to_owned());
    }
    cluster.check_in_place().await
}

/// Errors: this node's disk is full. If all are, the nodes stay ready, so that people can read and delete.
fn check_disk(cluster: &Cluster) -> Result<(), String> {
    let (disks, is_full) = (cluster.disks(), |disk: &DiskSpace| disk.state == DiskState::Full);
    if disks.get(&cluster.node_id()).is_some_and(is_full) && !disks.values().all(is_full) {
        return Err("the disk of this node is full: free space or enlarge it".to_owned());
    }
    Ok(())
}
