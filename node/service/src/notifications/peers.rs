//! Sends requests about notifications to other nodes.

use std::time::Duration;

use madang_actors::runtime::wire;
use madang_cluster::{Cluster, ClusterError, Leader, ServiceId};
use madang_model::id::ShardId;
use tokio::time::timeout;

use super::wire::{NotificationReply, NotificationRequest};

/// How long another node may take to store what a request brings.
const STORED_WITHIN: Duration = Duration::from_secs(5);
/// How long a request may take whose sender goes on without the response.
pub(crate) const OPTIONAL_WITHIN: Duration = Duration::from_secs(1);

/// Sends a request to another node.
pub(crate) async fn request(
    cluster: &Cluster,
    node: u64,
    request: NotificationRequest,
) -> Result<NotificationReply, ClusterError> {
    let odd = |error: wire::WireError| ClusterError::Unavailable { why: error.to_string() };
    let late = |_| ClusterError::Unavailable { why: format!("node {node} does not respond") };
    let payload = wire::write(&request).map_err(odd)?;
    let response = cluster.request(node, ServiceId::NOTIFICATIONS, payload);
    let response = timeout(STORED_WITHIN, response).await.map_err(late)??;
    wire::read(&response).map_err(odd)
}

/// Sends a request to another node, and waits for a short time. `None`: it has not responded.
pub(crate) async fn try_request(
    cluster: &Cluster,
    node: u64,
    optional: NotificationRequest,
) -> Option<NotificationReply> {
    timeout(OPTIONAL_WITHIN, request(cluster, node, optional)).await.ok()?.ok()
}

/// The node that leads a shard, which may be this one.
pub(crate) fn leader_of(cluster: &Cluster, shard: ShardId) -> Option<u64> {
    match *cluster.leader(shard).ok()?.borrow() {
        Leader::Here => Some(cluster.node_id()),
        Leader::Node(node) => Some(node),
        Leader::Unknown => None,
    }
}
