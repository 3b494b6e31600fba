//! Runs a task of a shard's leader when an event in the shard's feed asks for it, and a while after any change, in case an
//! event was missed. The shard stores what is to be done, so a new leader continues where the previous one
//! stopped.

use std::future::Future;
use std::sync::Weak;
use std::time::Duration;

use madang_model::id::ShardId;
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

use crate::error::ClusterError;
use crate::leader_tasks::shard_changes::ShardChanges;
use crate::replication::leader_calls::LeaderCalls;
use crate::router::ClusterRouter;

/// How long until the next round if no event asks for one.
const LOOK_AGAIN_AFTER: Duration = Duration::from_secs(5);

/// A kind of task.
pub(crate) trait LeaderTask {
    /// Its name in the node's log.
    const NAME: &'static str;
    /// How long to wait before a failed round is tried again.
    const RETRY_AFTER: Duration;

    /// What is notified when an event asks for a round.
    fn call(calls: &LeaderCalls) -> &Notify;

    /// Does all that is due, on the shard's leader. Returns whether time alone will make more due.
    fn round(
        router: &ClusterRouter,
        shard: ShardId,
    ) -> impl Future<Output = Result<bool, ClusterError>> + Send;
}

/// Runs the task for a shard, whenever this node leads it, until the cluster stops.
pub(crate) async fn run<E: LeaderTask>(router: Weak<ClusterRouter>, shard: ShardId, stop: CancellationToken) {
    let Some(router_now) = router.upgrade() else { return };
    let Ok(handle) = router_now.groups.shard(shard) else { return };
    let (calls, mut leader) = (handle.calls(), handle.leader());
    let Ok(mut changes) = ShardChanges::of(&router_now, shard) else { return };
    drop(router_now);
    let (mut wait, mut has_work) = (Duration::ZERO, true);
    loop {
        tokio::select! {
            () = stop.cancelled() => return,
            () = E::call(&calls).notified() => {}
            // A new leader continues what the previous one left.
            Ok(()) = leader.changed() => {}
            () = changes.next_look(wait, has_work) => {}
        }
        let Some(router_now) = router.upgrade() else { return };
        wait = LOOK_AGAIN_AFTER;
        has_work = router_now.groups.leads(shard)
            && E::round(&router_now, shard).await.unwrap_or_else(|error| {
                tracing::debug!(%shard, %error, "the {} waits", E::NAME);
                wait = E::RETRY_AFTER;
                true
            });
    }
}
