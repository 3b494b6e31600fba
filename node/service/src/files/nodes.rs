//! Asks the nodes that hold the files of a room or a user.

use std::sync::Arc;

use futures_util::future::join_all;
use madang_actors::wire;
use madang_cluster::ServiceId;
use madang_model::id::{RoomId, ShardId};

use super::wire::{FileReply, FileRequest};
use super::{FilesError, FilesShared};
use crate::splits;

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
        let odd = |error: wire::WireError| FilesError::Unavailable { why: error.to_string() };
        // Never closed.
        let _place = self.parts.acquire().await;
        let answer =
            self.cluster.request(node, ServiceId::FILES, wire::write(&request).map_err(odd)?).await?;
        match wire::read(&answer).map_err(odd)? {
            FileReply::Full(why) => Err(FilesError::Full { why }),
            FileReply::Superseded => Err(FilesError::Superseded),
            reply => Ok(reply),
        }
    }

    /// Asks several nodes at the same time.
    pub(super) async fn ask_all(
        self: &Arc<Self>,
        nodes: &[u64],
        request: &FileRequest,
    ) -> Vec<(u64, Result<FileReply, FilesError>)> {
        join_all(nodes.iter().map(|node| async move { (*node, self.ask(*node, request.clone()).await) }))
            .await
    }
}

/// The error if too few nodes have done something: the first reason that is not about the network alone.
pub(super) fn too_few(replies: Vec<(u64, Result<FileReply, FilesError>)>) -> FilesError {
    let mut errors: Vec<FilesError> = replies.into_iter().filter_map(|(_, reply)| reply.err()).collect();
    let told = errors.iter().position(|error| !matches!(error, FilesError::Unavailable { .. })).unwrap_or(0);
    let unreachable =
        || FilesError::Unavailable { why: "too few of the nodes that keep it can be reached".to_owned() };
    if told < errors.len() { errors.swap_remove(told) } else { unreachable() }
}
