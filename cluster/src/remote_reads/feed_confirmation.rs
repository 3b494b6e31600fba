//! Confirms the feeds of all voters on this node, with one request to each node that leads some.
//!
//! It is the [read barrier](super::read_barrier) for the case in which nothing has to be waited for: the leader holds its
//! lease, and this node has applied as much. Any other shard is left to its own task in [`super::remote_feed`].

use std::collections::BTreeMap;
use std::sync::Weak;
use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::{Instant, MissedTickBehavior, interval, timeout};
use tokio_util::sync::CancellationToken;

use super::feed_stream::keep_histories;
use super::remote_feed::CONFIRM_EVERY;
use crate::peers::message::{PeerAnswer, PeerRequest};
use crate::replication::groups::Groups;
use crate::replication::known_leader::Leader;
use crate::replication::raft::RaftGroup;
use crate::router::ClusterRouter;

/// How long the shards of a leader wait for its answer before each asks by itself.
const ANSWERED_WITHIN: Duration = Duration::from_millis(100);

/// Runs until the cluster stops.
pub(crate) async fn run(router: Weak<ClusterRouter>, stop: CancellationToken) {
    let mut turns = interval(CONFIRM_EVERY);
    turns.set_missed_tick_behavior(MissedTickBehavior::Delay);
    while stop.run_until_cancelled(turns.tick()).await.is_some() {
        let Some(router) = router.upgrade() else { return };
        keep_histories(&router);
        let mut by_leader = BTreeMap::<u64, Vec<u16>>::new();
        for handle in router.groups.all().filter(|handle| handle.shard().is_some()) {
            let votes = handle.with_group(RaftGroup::has_vote) == Some(true);
            match handle.leader_now() {
                Leader::Here if votes => {
                    by_leader.entry(router.identity.node).or_default().push(handle.id().0)
                }
                Leader::Node(node) if votes => by_leader.entry(node).or_default().push(handle.id().0),
                // Also one that has just lost its vote: its feed is pulled from now on.
                _ if votes || *handle.feed_wanted.borrow() => handle.unconfirmed.notify_one(),
                _ => {}
            }
        }
        join_all(by_leader.into_iter().map(|(leader, groups)| confirm(&router, leader, groups))).await;
    }
}

/// Of each of these groups whose lease this node holds: how many entries show everything acknowledged.
pub(crate) fn leased(groups: &Groups, asked: &[u16]) -> BTreeMap<u16, u64> {
    let entries = |group: u16| groups.get(group).ok()?.with_group(RaftGroup::leased_entries)?;
    asked.iter().filter_map(|group| Some((*group, entries(*group)?))).collect()
}

async fn confirm(router: &ClusterRouter, leader: u64, groups: Vec<u16>) {
    let began = Instant::now();
    let needed = if leader == router.identity.node {
        leased(&router.groups, &groups)
    } else {
        let asked = router.peers.ask_urgent(leader, PeerRequest::Leased(groups.clone()), ANSWERED_WITHIN);
        match timeout(ANSWERED_WITHIN, asked).await {
            Ok(Ok(PeerAnswer::Leased(needed))) => needed,
            _ => BTreeMap::new(),
        }
    };
    for handle in groups.into_iter().filter_map(|group| router.groups.get(group).ok()) {
        let has_all = |group: &RaftGroup| {
            needed.get(&handle.id().0).is_some_and(|entries| group.applied().has_reached(*entries))
        };
        if handle.with_group(has_all) == Some(true) {
            handle.note_feed_complete(began);
        } else {
            handle.unconfirmed.notify_one();
        }
    }
}
