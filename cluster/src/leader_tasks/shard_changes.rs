//! Lets a task for one shard sleep while nothing happens in it. Hundreds of quiet shards would otherwise wake the processor
//! thousands of times a second.

use std::sync::Arc;
use std::time::Duration;

use madang_model::id::ShardId;
use madang_rules::meta::MetaRow;
use tokio::sync::watch;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use crate::error::ClusterError;
use crate::replication::known_leader::Leader;
use crate::router::ClusterRouter;

/// The changes of a shard on this node: of its rows, its replica, its leader, or META.
#[derive(Debug)]
pub struct ShardChanges {
    replica: watch::Receiver<()>,
    leader: watch::Receiver<Leader>,
    meta: watch::Receiver<Arc<MetaRow>>,
    stop: CancellationToken,
}

impl ShardChanges {
    pub(crate) fn of(router: &ClusterRouter, shard: ShardId) -> Result<Self, ClusterError> {
        let handle = router.groups.shard(shard)?;
        let (replica, leader) = (handle.calls().replica_changed.subscribe(), handle.leader());
        Ok(Self { replica, leader, meta: router.meta.watch(), stop: router.stop.clone() })
    }

    /// Whether something has changed since the last wait ended, or since this was made.
    pub fn has_any(&self) -> bool {
        let each = [self.replica.has_changed(), self.leader.has_changed(), self.meta.has_changed()];
        each.into_iter().any(|has_changed| has_changed.unwrap_or(true))
    }

    /// Waits for `pause`, and then until something has changed since the last wait ended, or the cluster has stopped. If
    /// it is cancelled, the changes stay for the next one.
    pub async fn after(&mut self, pause: Duration) {
        sleep(pause).await;
        tokio::select! {
            _ = self.replica.changed() => {}
            _ = self.leader.changed() => {}
            _ = self.meta.changed() => {}
            () = self.stop.cancelled() => {}
        }
        self.replica.mark_unchanged();
        self.leader.mark_unchanged();
        self.meta.mark_unchanged();
    }

    /// Waits for `pause` if the task has work left, and else [for a change](Self::after) too.
    pub async fn next_look(&mut self, pause: Duration, has_work: bool) {
        if has_work { sleep(pause).await } else { self.after(pause).await }
    }
}
