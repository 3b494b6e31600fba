//! Reads of shards for which this node has no voter.

use std::sync::{Arc, Weak};

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_model::id::ShardId;
use madang_rules::meta::MetaRow;
use madang_rules::slots::SlotMap;
use tokio::time::Instant;

use crate::error::ClusterError;
use crate::peers::message::{PeerAnswer, PeerRequest};
use crate::reads::reader::{Query, QueryAnswer, RemoteReader, ShardReader};
use crate::remote_reads::read_barrier::CurrentReads;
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

    fn ask(&self, query: Query) -> BoxFuture<'static, Result<QueryAnswer, ClusterError>> {
        let (reads, group) = (self.reads.clone(), MetaRow::shard_group(self.shard).0);
        async move {
            let router = Arc::clone(&reads.upgrade().ok_or_else(stopping)?.router);
            let mut failure =
                ClusterError::Unavailable { why: "no node that holds the shard is linked".to_owned() };
            for node in who_to_ask(&router, group)? {
                // A read can be repeated.
                match router.peers.ask(node, PeerRequest::Read { group, query: query.clone() }).await {
                    Ok(PeerAnswer::Found(found)) => {
                        let handle = router.groups.get(group)?;
                        handle.note_current(Instant::now());
                        // A damaged node goes on asking others.
                        if router.groups.resources().state.damage().is_none() {
                            handle.note_read_elsewhere();
                        }
                        return Ok(*found);
                    }
                    Ok(other) => failure = other.misfit(),
                    Err(error) => failure = error,
                }
            }
            Err(failure)
        }
        .boxed()
    }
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
