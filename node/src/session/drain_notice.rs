//! The last push before a draining node closes a session: when to reconnect, and where.

use std::time::Duration;

use bytes::Bytes;
use madang_model::id::ShardId;
use madang_protocol::Push;

use super::frame_encoder::encode;
use crate::edge::{ConnectionLabel, LastFrameWriter, OtherNodes};
use crate::nodes::Directory;

/// Writes the `drain` push.
pub struct DrainPush {
    directory: Directory,
}

impl DrainPush {
    /// Uses the nodes in `directory`.
    pub fn new(directory: Directory) -> Self {
        Self { directory }
    }

    /// Whether other nodes are available.
    pub fn elsewhere(&self) -> OtherNodes {
        if self.directory.other_nodes(None).is_empty() { OtherNodes::Nowhere } else { OtherNodes::Known }
    }
}

impl LastFrameWriter for DrainPush {
    fn frame(&self, label: Option<ConnectionLabel>, reconnect_after: Duration) -> Bytes {
        let shard = label.and_then(|ConnectionLabel(shard)| u16::try_from(shard).ok()).map(ShardId);
        let reconnect_after_ms = u64::try_from(reconnect_after.as_millis()).unwrap_or(u64::MAX);
        encode(&Push::Drain { reconnect_after_ms, nodes: self.directory.other_nodes(shard) })
    }
}

/// The label of a connection: the shard of its user.
pub(super) fn label(home: ShardId) -> ConnectionLabel {
    ConnectionLabel(u32::from(home.0))
}
