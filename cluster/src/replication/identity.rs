//! The node's permanent identity. It is written once, when the node joins its cluster, and kept beside the
//! raft log. A node whose disk was wiped has no identity and becomes a new node.

use bytes::Bytes;
use madang_model::StorageError;
use madang_storage::LogStore;
use serde::{Deserialize, Serialize};
use tokio::sync::oneshot;

use crate::error::ClusterError;

const NAME: &str = "identity";

/// A node's identity.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Identity {
    /// The node's id. The cluster assigns it and never uses it again.
    pub(crate) node: u64,
    /// The cluster's id.
    pub(crate) cluster_id: [u8; 16],
    /// A random number that distinguishes this data from any other with the same node id.
    pub(crate) incarnation: u64,
    /// The number of shards with which the cluster began.
    pub(crate) shards: u16,
}

/// How a node came to be part of its cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Beginning {
    /// The data directory was empty, and the node formed a cluster.
    Formed,
    /// The data directory was empty, and the node joined a cluster.
    Joined,
    /// The node continued with its data.
    Resumed,
}

impl Identity {
    /// Reads the identity; `None`: the node has none.
    pub(crate) fn load(log: &LogStore) -> Result<Option<Self>, ClusterError> {
        let Some(bytes) = log.read_meta(NAME)? else { return Ok(None) };
        let identity = madang_model::msgpack::from_slice(&bytes)
            .map_err(|error| StorageError::Corrupt { what: format!("the node's identity: {error}") })?;
        Ok(Some(identity))
    }

    /// Writes the identity and waits until it is durable.
    pub(crate) async fn save(&self, log: &LogStore) -> Result<(), ClusterError> {
        let bytes = madang_model::msgpack::to_vec(self)
            .map_err(|error| StorageError::Corrupt { what: format!("the node's identity: {error}") })?;
        let (done, saved) = oneshot::channel();
        log.put_meta(NAME, Bytes::from(bytes), Box::new(move |result| drop(done.send(result))));
        Ok(saved.await.map_err(|_| StorageError::Closed)??)
    }
}
