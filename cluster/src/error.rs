//! The errors of the cluster layer, split by what the caller can do.

use madang_link::LinkError;
use madang_model::StorageError;

/// Why a command or a request got no answer. A refusal by the state machine is an answer, not an error.
#[derive(Debug, Clone, thiserror::Error)]
pub enum ClusterError {
    /// Another node leads the group: send the command there.
    #[error("node {} leads this group", leader.map_or_else(|| "(not known yet)".to_owned(), |id| id.to_string()))]
    NotLeader {
        /// The leader, if known.
        leader: Option<u64>,
    },
    /// The group's queue is full; nothing was done.
    #[error("the shard's queue of {limit} commands is full")]
    Overloaded {
        /// The size of the queue, in commands.
        limit: usize,
    },
    /// There was no answer in time: the command may or may not have been carried out.
    #[error("no agreement within {after_ms} ms: it may or may not have happened")]
    Timeout {
        /// How long the caller waited, in milliseconds.
        after_ms: u64,
    },
    /// The command was interrupted, for example by a change of leader: it may or may not have been carried
    /// out.
    #[error("interrupted: {why}: it may or may not have happened")]
    Interrupted {
        /// The reason.
        why: String,
    },
    /// The link to the node broke before it answered: the command may or may not have been carried out.
    #[error("the link to node {node} broke: it may or may not have happened")]
    Lost {
        /// The id of the node.
        node: u64,
    },
    /// The group cannot serve now: it is stopping, has no quorum, or its disk has failed.
    #[error("not available: {why}")]
    Unavailable {
        /// The reason.
        why: String,
    },
    /// An error of the links between nodes.
    #[error(transparent)]
    Link(LinkError),
    /// An error of the stores on disk.
    #[error(transparent)]
    Storage(#[from] StorageError),
    /// The configuration or an operator's request does not fit the cluster or the data on disk. The text says
    /// why.
    #[error("{0}")]
    Misfit(String),
}

impl ClusterError {
    /// A shard was split while it was asked. Nothing was done, and the same succeeds with the new map.
    pub fn just_split() -> Self {
        Self::Unavailable { why: "a shard has just been split: try again".to_owned() }
    }

    /// Whether the command may have been carried out nevertheless.
    pub fn may_have_happened(&self) -> bool {
        matches!(self, Self::Timeout { .. } | Self::Interrupted { .. } | Self::Lost { .. })
    }

    /// Whether a retry a moment later may succeed.
    pub fn may_pass(&self) -> bool {
        !matches!(self, Self::Storage(_) | Self::Misfit(_) | Self::Overloaded { .. })
    }
}

impl From<LinkError> for ClusterError {
    fn from(error: LinkError) -> Self {
        match error {
            LinkError::Timeout { after_ms } => Self::Timeout { after_ms },
            LinkError::Broken { node } => Self::Lost { node },
            LinkError::Remote { why } => Self::Interrupted { why },
            LinkError::NotLinked { .. } | LinkError::Overloaded { .. } | LinkError::Busy { .. } => {
                Self::Unavailable { why: error.to_string() }
            }
            other => Self::Link(other),
        }
    }
}
