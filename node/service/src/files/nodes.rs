//! Asks the nodes that hold the files of a room or a user.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::{BoxFuture, join_all};
use madang_actors::runtime::wire;
use madang_cluster::{ClusterError, ServiceId};
use madang_model::id::{RoomId, ShardId};

use super::wire::{FileReply, FileRequest};
use super::{FilesError, FilesShared};
use crate::splits;

/// How long a node may take to pass one piece on.
const RELAYED_WITHIN: Duration = Duration::from_secs(120);
/// How long it may work on a whole upload: as long as uploads are kept. Its own requests have their deadlines, and its
/// death breaks the link.
const WORKED_WITHIN: Duration = Duration::from_secs(24 * 3600);

/// What each of some nodes has responded.
pub(super) type NodeReplies = Vec<(u64, Result<FileReply, FilesError>)>;

/// The nodes that hold the files of a shard.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Holders(pub(super) Vec<u64>);

impl Holders {
    /// How many of them are a majority.
    pub(super) fn majority(&self) -> usize {
        self.0.len() / 2 + 1
    }
}

impl FilesShared {
    pub(super) fn holders(&self, room: &RoomId) -> Holders {
        self.holders_of(self.cluster.slots().of_room(room))
    }

    pub(super) fn holders_of(&self, shard: ShardId) -> Holders {
        Holders(splits::holders(&self.cluster.meta().borrow(), shard))
    }

    /// Whether one of these nodes relays and prepares an upload for this one.
    pub(super) fn delegates_to(&self, holders: &Holders) -> bool {
        !holders.0.contains(&self.cluster.node_id())
    }

    /// Linked nodes first, and of them those in this node's region. Among equals, each machine has its own order.
    pub(super) fn nearest_first(&self, mut nodes: Vec<u64>) -> Vec<u64> {
        let (me, regions) = (self.cluster.node_id(), self.cluster.regions());
        let linked = self.cluster.peers().borrow().clone();
        nodes.sort_by_key(|node| (!linked.contains(node), regions.get(node) != regions.get(&me), node ^ me));
        nodes
    }

    /// These nodes, then all others that can be reached: after a move, a file may still be where its room was.
    pub(super) fn and_all_others(&self, mut nodes: Vec<u64>) -> Vec<u64> {
        let linked = self.cluster.peers().borrow().clone();
        let others: Vec<u64> = linked.into_iter().filter(|node| !nodes.contains(node)).collect();
        nodes.extend(others);
        nodes
    }

    /// Asks one node, which may be this one.
    pub(super) async fn ask(
        self: &Arc<Self>,
        node: u64,
        request: FileRequest,
    ) -> Result<FileReply, FilesError> {
        if node == self.cluster.node_id() {
            return self.answer(request).await;
        }
        decode(self.send(node, &request).await)
    }

    /// Queues a request to another node during the call.
    pub(super) fn send(
        &self,
        node: u64,
        request: &FileRequest,
    ) -> BoxFuture<'static, Result<Bytes, ClusterError>> {
        let payload = match wire::write(request) {
            Ok(payload) => payload,
            Err(error) => {
                return Box::pin(std::future::ready(Err(ClusterError::Unavailable {
                    why: error.to_string(),
                })));
            }
        };
        let limit = match request {
            FileRequest::Relay { .. } => RELAYED_WITHIN,
            FileRequest::CatchUp { .. } | FileRequest::Complete { .. } => WORKED_WITHIN,
            _ => return self.cluster.request(node, ServiceId::FILES, payload),
        };
        self.cluster.request_within(node, ServiceId::FILES, payload, limit)
    }

    /// Asks several nodes at the same time.
    pub(super) async fn ask_all(self: &Arc<Self>, nodes: &[u64], request: &FileRequest) -> NodeReplies {
        join_all(nodes.iter().map(|node| async move { (*node, self.ask(*node, request.clone()).await) }))
            .await
    }
}

/// The reply in another node's response.
pub(super) fn decode(response: Result<Bytes, ClusterError>) -> Result<FileReply, FilesError> {
    let reply = wire::read::<FileReply>(&response?);
    reply.map_err(|error| FilesError::Unavailable { why: error.to_string() })?.into_result()
}

/// The error if too few nodes have done something: the first reason that is not about the network alone.
pub(super) fn too_few(replies: NodeReplies) -> FilesError {
    let mut errors: Vec<FilesError> = replies.into_iter().filter_map(|(_, reply)| reply.err()).collect();
    let told = errors.iter().position(|error| !matches!(error, FilesError::Unavailable { .. })).unwrap_or(0);
    let unreachable =
        || FilesError::Unavailable { why: "too few of the nodes that keep it can be reached".to_owned() };
    if told < errors.len() { errors.swap_remove(told) } else { unreachable() }
}
