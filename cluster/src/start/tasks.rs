//! The tasks of the cluster layer that run until the node stops.

use std::sync::{Arc, Weak};

use madang_model::id::ShardId;
use madang_system::WorkClass;
use tokio_util::sync::CancellationToken;

use crate::backup::tracking;
use crate::integrity::{disk_check, replica_check};
use crate::leader_tasks::outbox::Delivering;
use crate::leader_tasks::sweeper::Sweeping;
use crate::leader_tasks::task::LeaderTask;
use crate::leader_tasks::{audit_log, retention, task};
use crate::membership::{
    clock_comparison, discovery, format_version, gateway_addresses, gateway_discovery, introduction,
    leader_news, meta_follower, meta_puller, old_copy,
};
use crate::node_parts::NodeParts;
use crate::peers::{disks, quiet_heartbeats};
use crate::placement::{controller, full_disks, leftovers, split};
use crate::remote_reads::{feed_confirmation, remote_feed};
use crate::replication::checkpoint;
use crate::router::ClusterRouter;

/// Starts to tell other nodes which groups this one leads.
pub(super) fn start_leader_news(router: &Arc<ClusterRouter>) {
    start(router, "leader news", router, leader_news::run);
}

/// Starts what keeps the groups running, which is all that runs while a cluster has an old format.
pub(super) fn start_of_raft(parts: &NodeParts) {
    let (router, membership) = (&parts.router, &parts.membership);
    // Vital: it may have opened or removed a replica halfway.
    let follower = meta_follower::run(Arc::downgrade(membership), router.stop.clone());
    router.groups.options().supervisor().start_vital("META follower", follower).detach();
    start(router, "clock comparison", router, clock_comparison::run);
    start(router, "discovery", membership, discovery::run);
    start(router, "introduction", membership, introduction::run);
    let peers = Arc::downgrade(&router.peers);
    start(router, "quiet heartbeats", &router.groups, move |groups, stop| {
        quiet_heartbeats::run(groups, peers.clone(), stop)
    });
    start(router, "checkpoints", &router.groups, checkpoint::run);
    let (me, disk) = (router.identity.node, router.groups.log().disk().clone());
    start(router, "disk space", &router.peers, move |peers, stop| disks::run(peers, me, disk.clone(), stop));
}

/// Starts all other tasks.
pub(super) fn start_others(parts: &NodeParts) {
    let (router, membership) = (&parts.router, &parts.membership);
    start(router, "format switch", membership, format_version::run);
    start(router, "gateway addresses", router, gateway_addresses::run);
    start(router, "folder stamp", membership, old_copy::run);
    start(router, "full disks", router, full_disks::run);
    let state = Arc::clone(&parts.controller);
    start(router, "controller", router, move |router, stop| {
        controller::run(router, Arc::clone(&state), stop)
    });
    start(router, "feed confirmation", router, feed_confirmation::run);
    start(router, "split", router, split::run);
    WorkClass::Background.start(|| start_upkeep(parts));
    let weak = Arc::downgrade(router);
    let of_shard = move |shard| weak.upgrade().iter().for_each(|router| start_of_shard(router, shard));
    router.groups.known_shards().for_each(router.groups.options().supervisor(), of_shard).detach();
}

/// Starts the tasks that check and delete rows, for which nobody waits.
fn start_upkeep(parts: &NodeParts) {
    let router = &parts.router;
    start(router, "retention", router, retention::run);
    let checks = Arc::clone(&parts.disk_checks);
    start(router, "disk check", router, move |router, stop| {
        disk_check::run(router, Arc::clone(&checks), stop)
    });
    let checks = Arc::clone(&parts.replica_checks);
    start(router, "replica check", router, move |router, stop| {
        replica_check::run(router, Arc::clone(&checks), stop)
    });
    let backups = Arc::downgrade(&parts.backups);
    start(router, "backup journal", router, move |router, stop| tracking::run(router, backups.clone(), stop));
    start(router, "leftovers", &router.groups, leftovers::run);
}

/// Starts the tasks of a gateway. It pulls every feed from the start, so that its first client finds a lease.
pub(super) fn start_of_gateway(parts: &NodeParts) {
    let (router, membership) = (&parts.router, &parts.membership);
    start(router, "META puller", membership, meta_puller::run);
    start(router, "discovery", membership, gateway_discovery::run);
    start(router, "clock comparison", router, clock_comparison::run);
    let weak = Arc::downgrade(router);
    let of_shard = move |shard: ShardId| {
        let Some(router) = weak.upgrade() else { return };
        if let Ok(handle) = router.groups.shard(shard) {
            handle.feed_wanted.send_replace(true);
        }
        start(&router, "remote feed", &router, move |router, stop| remote_feed::run(router, shard, stop));
    };
    router.groups.known_shards().for_each(router.groups.options().supervisor(), of_shard).detach();
}

fn start_of_shard(router: &Arc<ClusterRouter>, shard: ShardId) {
    start(router, Delivering::NAME, router, move |router, stop| task::run::<Delivering>(router, shard, stop));
    WorkClass::Background.start(|| {
        start(router, Sweeping::NAME, router, move |router, stop| task::run::<Sweeping>(router, shard, stop));
        start(router, "audit log", router, move |router, stop| audit_log::run(router, shard, stop));
    });
    start(router, "remote feed", router, move |router, stop| remote_feed::run(router, shard, stop));
}

/// Starts a task that works on `part`, and is started again after a panic. It ends by itself with the node.
fn start<P: Send + Sync + 'static, F: Future<Output = ()> + Send + 'static>(
    router: &ClusterRouter,
    name: &'static str,
    part: &Arc<P>,
    run: impl Fn(Weak<P>, CancellationToken) -> F + Send + 'static,
) {
    let stop = router.stop.clone();
    router.groups.options().supervisor().start_on(name, part, move |part| run(part, stop.clone())).detach();
}
