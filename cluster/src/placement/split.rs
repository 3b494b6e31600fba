//! Carries out the split that META has begun, on the node that leads the shard: proposes it, then has the new shard elect
//! its first leader. Until then the commands and reads of the new shard wait, as during any election.

use std::sync::Weak;
use std::time::Duration;

use madang_model::id::ShardId;
use madang_rules::command::Op;
use madang_rules::split::SplitOp;
use tokio_util::sync::CancellationToken;

use crate::error::ClusterError;
use crate::router::ClusterRouter;

/// The pause before each step. Before the first one, commands arrive that other nodes sent before they knew of the split.
const STEP_EVERY: Duration = Duration::from_millis(25);

/// Runs until the cluster stops.
pub(crate) async fn run(router: Weak<ClusterRouter>, stop: CancellationToken) {
    let Some(mut meta) = router.upgrade().map(|router| router.meta.watch()) else { return };
    let steps = async {
        loop {
            let Ok(Some((parent, op))) =
                meta.wait_for(|row| row.split().is_some()).await.map(|row| row.split())
            else {
                return;
            };
            tokio::time::sleep(STEP_EVERY).await;
            let Some(router) = router.upgrade() else { return };
            if router.groups.leads(parent)
                && let Err(error) = step(&router, parent, op).await
            {
                tracing::debug!(shard = %parent, %error, "a split waits");
            }
        }
    };
    stop.run_until_cancelled(steps).await;
}

async fn step(router: &ClusterRouter, parent: ShardId, op: SplitOp) -> Result<(), ClusterError> {
    if router.groups.shard(parent)?.here()?.group.state().has_applied(&op)? {
        return router.groups.shard(ShardId(op.child))?.here()?.group.elect_first_leader().await;
    }
    router.propose(parent, Op::Split(op)).await.map(|_never_refused| ())
}
