//! How a node stops being part of its cluster.

use std::sync::Arc;

use madang_rules::meta::{MetaRow, NodeState};
use tokio::sync::watch;

/// How a node came to be gone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Departure {
    /// It was asked to leave.
    Left,
    /// An operator removed it, or a newcomer took its address.
    GivenUp,
}

/// Waits until `node` is gone.
pub(super) async fn wait(mut meta: watch::Receiver<Arc<MetaRow>>, node: u64) -> Departure {
    let mut departure = Departure::GivenUp;
    loop {
        let state = meta.borrow_and_update().state_of(node);
        departure = match state {
            Some(NodeState::Gone) => return departure,
            Some(NodeState::Leaving) => Departure::Left,
            _ => Departure::GivenUp,
        };
        if meta.changed().await.is_err() {
            return std::future::pending().await;
        }
    }
}
