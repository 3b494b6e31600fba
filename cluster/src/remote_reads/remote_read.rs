//! Reads of shards for which this node has no voter.

use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_model::id::ShardId;
use madang_rules::meta::MetaRow;
use madang_rules::slots::SlotMap;
use tokio::time::Instant;

use crate::error::ClusterError;
use crate::peers::message::{PeerAnswer, PeerRequest};
use crate::reads::reader::{Freshness, LocalReader, Query, QueryResponse, RemoteReader, ShardReader, stale};
use crate::remote_reads::read_barrier::CurrentReads;
use crate::replication::group_handle::GroupHandle;
use crate::replication::known_leader::Leader;
use crate::replication::known_shards::KnownShards;
use crate::router::ClusterRouter;

/// Sends queries to the leader of a group, or to another node with a replica while the leader is unknown or
/// fails.
pub(crate) struct RemoteRead {
    pub(super) reads: Weak<CurrentReads>,
    pub(super) shards: KnownShards,
    pub(super) shard: ShardId,
}

impl RemoteReader for RemoteRead {
    fn shard(&self) -> ShardId {
        self.shard
    }

    fn slots(&self) -> SlotMap {
        self.shards.now()
    }

    fn reader(&self, shard: ShardId) -> BoxFuture<'static, Result<ShardReader, ClusterError>> {
        let reads = self.reads.upgrade();
        async move { reads.ok_or_else(stopping)?.reader(shard).await }.boxed()
    }

    fn send(&self, query: Query) -> BoxFuture<'static, Result<QueryResponse, ClusterError>> {
        let (reads, group) = (self.reads.clone(), MetaRow::shard_group(self.shard).0);
        async move {
            let router = Arc::clone(&reads.upgrade().ok_or_else(stopping)?.router);
            let handle = router.groups.get(group)?;
            let found = ask_holders(&router, handle, PeerRequest::Read { group, query }).await;
            let is_refused = matches!(found, Err(ClusterError::Unavailable { .. }));
            handle.was_read_refused.store(is_refused, Ordering::Relaxed);
            found
        }
        .boxed()
    }

    fn send_stale(&self, query: Query) -> BoxFuture<'static, Result<QueryResponse, ClusterError>> {
        let (reads, group) = (self.reads.clone(), MetaRow::shard_group(self.shard).0);
        async move {
            let router = Arc::clone(&reads.upgrade().ok_or_else(stopping)?.router);
            ask_holders(&router, router.groups.get(group)?, PeerRequest::StaleRead { group, query }).await
        }
        .boxed()
    }
}

/// Sends a read to one holder after the other, until one serves it.
async fn ask_holders(
    router: &ClusterRouter,
    handle: &GroupHandle,
    request: PeerRequest,
) -> Result<QueryResponse, ClusterError> {
    let mut failure = ClusterError::Unavailable { why: "no node that holds the shard is linked".to_owned() };
    for node in who_to_ask(router, handle.id().0)? {
        let (found, age) = match router.peers.ask(node, request.clone()).await {
            Ok(PeerAnswer::Found(found)) => (found, Duration::ZERO),
            Ok(PeerAnswer::FoundStale { found, age_ms }) => {
                handle.has_read_stale.store(true, Ordering::Relaxed);
                (found, Duration::from_millis(age_ms))
            }
            other => {
                failure = other.map_or_else(|error| error, PeerAnswer::misfit);
                continue;
            }
        };
        let now = Instant::now();
        handle.note_current(now.checked_sub(age).unwrap_or(now));
        // A damaged node goes on asking others.
        if router.groups.resources().state.damage().is_none() {
            handle.note_read_elsewhere();
        }
        return Ok(*found);
    }
    Err(failure)
}

/// Serves another node's [`PeerRequest::Read`].
pub(crate) async fn serve_current(
    reads: &CurrentReads,
    group: u16,
    query: Query,
) -> Result<PeerAnswer, ClusterError> {
    if reads.router.groups.state().is_condemned() {
        return Err(ClusterError::Unavailable { why: "this node's rows are wrong".to_owned() });
    }
    // The reader on the other node counts as current, so it must not get stale data.
    let (local, Freshness::Current) = reads.local_reader(group).await? else { return Err(stale()) };
    let found = query.run(&local.within(reads.router.groups.slots())).await?;
    Ok(PeerAnswer::Found(Box::new(found)))
}

/// Serves another node's [`PeerRequest::StaleRead`]. Only a voter does: a learner may lack most of the rows.
pub(crate) async fn serve_stale(
    router: &ClusterRouter,
    group: u16,
    query: Query,
) -> Result<PeerAnswer, ClusterError> {
    let handle = router.groups.get(group)?;
    let replica = handle.voter().filter(|_| !router.groups.state().is_condemned());
    let no_rows =
        || ClusterError::Unavailable { why: "this node has no usable rows of the shard".to_owned() };
    let local = LocalReader::new(Arc::clone(replica.ok_or_else(no_rows)?.group.state()));
    let found = Box::new(query.run(&local.within(router.groups.slots())).await?);
    let age_ms = handle.heard_at().map_or(0, |at| u64::try_from(at.elapsed().as_millis()).unwrap_or(0));
    Ok(PeerAnswer::FoundStale { found, age_ms })
}

fn stopping() -> ClusterError {
    ClusterError::Unavailable { why: "the node is stopping".to_owned() }
}

/// The linked nodes with a replica of a group, the leader first.
pub(crate) fn who_to_ask(router: &ClusterRouter, group: u16) -> Result<Vec<u64>, ClusterError> {
    let mut holders = router.meta.now().holders(madang_model::GroupId(group));
    let linked = router.peers.linked();
    holders.retain(|node| linked.contains(node));
    if let Leader::Node(leader) = router.groups.get(group)?.leader_now() {
        holders.sort_by_key(|node| *node != leader);
    }
    Ok(holders)
}
