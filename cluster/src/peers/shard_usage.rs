//! How large and how busy the shards are, as their leaders say.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures_util::future::join_all;
use madang_rules::command_scope::{COUNTERS_KEY, ShardCounters};
use serde::{Deserialize, Serialize};
use tokio::time::timeout;

use super::Peers;
use super::group_statuses::ANSWERED_WITHIN;
use super::message::{PeerAnswer, PeerRequest};
use crate::error::ClusterError;
use crate::replication::groups::Groups;
use crate::replication::raft::RowLayout;

/// The size and the work of one shard.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShardUsage {
    /// An estimate of what its rows take on its leader's disk, without uploaded files and without the newest writes.
    pub bytes: u64,
    /// The position of its feed: it grows by one with each event.
    pub events: u64,
}

/// The usage of the shards that this node leads, by shard.
pub(crate) async fn of_this_node(groups: &Groups) -> Result<BTreeMap<u16, ShardUsage>, ClusterError> {
    let replicas = groups.replicas().filter_map(|(_, replica)| {
        let state = replica.group.state();
        Some((state.shard()?.0, replica.group.is_followed(), Arc::clone(state)))
    });
    let replicas: Vec<_> = replicas.collect();
    let read = move || -> Result<_, ClusterError> {
        let layouts: Vec<RowLayout> = replicas.iter().map(|(.., state)| state.layout()).collect();
        let mut usage = BTreeMap::new();
        for ((shard, _, state), layout) in replicas.iter().zip(&layouts).filter(|((_, leads, _), _)| *leads) {
            let counters: ShardCounters = state.load(COUNTERS_KEY)?.unwrap_or_default();
            let bytes = layout.approximate_bytes(state.store(), &layouts);
            usage.insert(*shard, ShardUsage { bytes, events: counters.pos });
        }
        Ok(usage)
    };
    let usage = madang_system::blocking(read).await;
    usage.map_err(|error| ClusterError::Unavailable { why: error.to_string() })?
}

/// The same for all shards whose leaders answer.
pub(crate) async fn of_all_nodes(
    peers: &Peers,
    groups: &Groups,
) -> Result<BTreeMap<u16, ShardUsage>, ClusterError> {
    let ask = |node: u64| async move {
        match timeout(ANSWERED_WITHIN, peers.ask(node, PeerRequest::ShardUsage)).await {
            Ok(Ok(PeerAnswer::ShardUsage(usage))) => usage,
            _ => BTreeMap::new(),
        }
    };
    let (others, own) = tokio::join!(join_all(peers.linked().into_iter().map(ask)), of_this_node(groups));
    Ok(others.into_iter().flatten().chain(own?).collect())
}
