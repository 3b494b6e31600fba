//! Crowds between nodes, as MessagePack. The order of fields never changes.

use madang_model::id::RoomId;
use serde::{Deserialize, Serialize};

use crate::session::views::Signals;

/// From any node to the room's actor.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CrowdReport {
    pub(crate) room: RoomId,
    /// The connections that watch on that node.
    pub(crate) watchers: u64,
    /// Since its last report.
    pub(crate) signals: Signals,
}

/// From the room's actor to the nodes with listeners.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CrowdSum {
    pub(crate) room: RoomId,
    /// The connections that watch on all nodes.
    pub(crate) watchers: u64,
    /// Since the last sum.
    pub(crate) signals: Signals,
}

/// Adds taps to those of their kind.
pub(super) fn add_taps(signals: &mut Signals, kind: &str, taps: u64) {
    match signals.get_mut(kind) {
        Some(sum) => *sum = sum.saturating_add(taps),
        None => _ = signals.insert(kind.to_owned(), taps),
    }
}
