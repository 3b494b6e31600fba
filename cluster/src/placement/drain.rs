//! Transfers leadership away from a node that is about to stop, so that its groups need not wait for an
//! election.

use std::time::Duration;

use madang_rules::command::MetaOp;
use madang_rules::meta::NodeState;
use madang_rules::replica_id::ReplicaId;
use tokio::time::{Instant, timeout_at};

use crate::replication::group_handle::{GroupHandle, Replica};
use crate::replication::known_leader::Leader;
use crate::replication::raft::MembershipChange;
use crate::router::ClusterRouter;

/// How long META may take to mark this node as draining. Without that, leadership might be transferred back.
const TOLD_WITHIN: Duration = Duration::from_secs(1);
/// How long a transfer may take before it is tried again, to the same or another node.
const TAKEN_WITHIN: Duration = Duration::from_millis(500);

/// Transfers leadership of all groups that this node leads, if there are other nodes. Returns after `limit`
/// at the latest.
pub(crate) async fn drain(router: &ClusterRouter, limit: Duration) {
    if router.meta.now().alive().count() < 2 {
        return;
    }
    let deadline = Instant::now() + limit;
    let node = router.identity.node;
    let told = router.propose_meta(MetaOp::SetState { node, state: NodeState::Draining });
    let told = timeout_at(deadline.min(Instant::now() + TOLD_WITHIN), told).await;
    if !matches!(told, Ok(Ok(Ok(_)))) {
        tracing::info!("the cluster could not be told that this node stops: the others may stop too");
    }
    // META last: the other groups need it.
    for handle in router.groups.all().rev() {
        let handed_over = timeout_at(deadline, hand_over_lead(router, handle)).await;
        if handed_over.is_err() {
            tracing::info!(group = handle.id().0, "nobody took over in time: there will be an election");
        }
    }
}

/// Repeats the transfer until another node leads the group. Does nothing if no other voter can be reached.
pub(super) async fn hand_over_lead(router: &ClusterRouter, handle: &GroupHandle) {
    while handle.leader_now() == Leader::Here
        && let Some(replica) = handle.replica()
        && let Some(to) = heir(router, &replica)
    {
        if let Err(error) = replica.group.change(MembershipChange::HandOver(to)).await {
            tracing::debug!(group = handle.id().0, %to, %error, "cannot hand over");
        }
        let mut leader = handle.leader();
        let _ = tokio::time::timeout(TAKEN_WITHIN, leader.wait_for(|now| *now != Leader::Here)).await;
    }
}

/// The reachable voter that is behind the least. One that has caught up in the region of the leaders comes first, and
/// one with a full disk last.
fn heir(router: &ClusterRouter, replica: &Replica) -> Option<ReplicaId> {
    let (linked, behind) = (router.peers.linked(), replica.group.behind());
    let voters = replica.group.members().voters;
    let others = voters.into_iter().filter(|voter| linked.contains(&voter.node()));
    let full = router.peers.disks().full();
    let meta = router.meta.now();
    let in_region = meta.in_lead_region(&router.peers.regions());
    others.min_by_key(|voter| {
        let (node, lacks) = (voter.node(), behind.get(voter).copied().unwrap_or(u64::MAX));
        let is_preferred = in_region.contains(&node)
            && meta.state_of(node) == Some(NodeState::Up)
            && lacks <= meta.tunables.promote_lag_entries_max;
        (full.contains(&node), !is_preferred, lacks)
    })
}
