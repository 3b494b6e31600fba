//! Lets each shard go on without the nodes whose disk is full, as long as a majority of its voters has room. Every node runs
//! this task for its own replicas. META is small, and reaches full nodes too.
//!
//! - A leader withholds entries from full nodes. Without such a majority it sends them again, and the router refuses
//!   what would make the data grow.
//! - A full node hands over what it leads and pauses its replicas. It resumes each once that has caught up.
//!
//! Nodes decide by their own view. If views differ, a read is stale or goes to another node without need.
//!
//! The leader decides, because only it knows the current voters. If a majority needs a full node, deletions can still
//! commit.

use std::collections::BTreeSet;
use std::sync::Weak;
use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

use super::drain::hand_over_lead;
use crate::reads::reader::Freshness;
use crate::remote_reads::read_barrier::round;
use crate::replication::group_handle::GroupHandle;
use crate::replication::known_leader::Leader;
use crate::replication::raft::RaftGroup;
use crate::router::ClusterRouter;

/// The pause between two rounds.
const LOOK_EVERY: Duration = Duration::from_millis(250);
/// How long a round waits for a handover, or for a replica to catch up. The next one goes on with that.
const ROUND_WITHIN: Duration = Duration::from_secs(1);

/// Runs until the cluster stops.
pub(crate) async fn run(router: Weak<ClusterRouter>, stop: CancellationToken) {
    let rounds = async {
        // Whether nothing is withheld or paused.
        let mut is_normal = false;
        while let Some(router) = router.upgrade() {
            let full = router.peers.disks().full();
            if !(is_normal && full.is_empty()) {
                let shards = router.groups.all().filter(|handle| handle.shard().is_some());
                join_all(shards.map(|handle| timeout(ROUND_WITHIN, adjust(&router, handle, &full)))).await;
                let is_paused = |handle: &GroupHandle| handle.with_group(RaftGroup::is_paused) == Some(true);
                is_normal = full.is_empty() && !router.groups.all().any(is_paused);
            }
            drop(router);
            sleep(LOOK_EVERY).await;
        }
    };
    stop.run_until_cancelled(rounds).await;
}

/// One round for this node's replica of a shard.
async fn adjust(router: &ClusterRouter, handle: &GroupHandle, full: &BTreeSet<u64>) {
    let Some(group) = handle.with_group(RaftGroup::clone) else { return };
    let goes_on = router.majority_has_room(handle, full);
    group.withhold_from(if goes_on { full.clone() } else { BTreeSet::new() });
    let is_full = full.contains(&router.identity.node);
    if is_full && goes_on {
        hand_over_lead(router, handle).await;
    }
    // By the placement: a replica that gets no entries does not learn of changes of the voters.
    if is_full && handle.leader_now() != Leader::Here && router.holders_have_room(handle, full) {
        group.pause();
    } else if group.is_paused() && round(router, handle.id().0).await == Freshness::Current {
        group.resume();
    }
}
