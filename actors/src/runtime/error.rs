//! The errors between a caller and the cluster's state machines, split by what the caller can do.

use madang_cluster::ClusterError;

/// Why an actor did not carry out a request. All of these are temporary.
#[derive(Debug, Clone, thiserror::Error)]
pub enum ActorError {
    /// The room's rate limit is reached. Nothing was done.
    #[error("this room gets too many requests: wait {retry_after_ms} ms")]
    RateLimited {
        /// After this time the next try is accepted.
        retry_after_ms: u64,
    },
    /// A queue is full. Nothing was done.
    #[error("{what} are at their limit of {limit}")]
    Overloaded {
        /// Which queue.
        what: &'static str,
        /// The queue's limit.
        limit: usize,
    },
    /// The actor that had the command is being restarted. Nothing was done, unless the command had already
    /// been submitted to the cluster. A retry with the same `cid` is executed once.
    #[error("the room is being restarted: it may or may not have happened")]
    Restarted,
    /// The cluster's response.
    #[error(transparent)]
    Cluster(#[from] ClusterError),
}
