//! The failure of a request, between nodes.

use serde::{Deserialize, Serialize};

use crate::error::ClusterError;

/// A [`ClusterError`] in the form that is sent to other nodes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum PeerFailure {
    #[serde(rename = "1")]
    NotLeader { leader: Option<u64> },
    #[serde(rename = "2")]
    Overloaded { limit: usize },
    #[serde(rename = "3")]
    Timeout { after_ms: u64 },
    #[serde(rename = "4")]
    Interrupted { why: String },
    #[serde(rename = "5")]
    Unavailable { why: String },
}

impl From<ClusterError> for PeerFailure {
    fn from(error: ClusterError) -> Self {
        match error {
            ClusterError::NotLeader { leader } => Self::NotLeader { leader },
            ClusterError::Overloaded { limit } => Self::Overloaded { limit },
            ClusterError::Timeout { after_ms } => Self::Timeout { after_ms },
            ClusterError::Interrupted { why } => Self::Interrupted { why },
            ClusterError::Lost { .. } => Self::Interrupted { why: error.to_string() },
            ClusterError::Unavailable { why } => Self::Unavailable { why },
            ClusterError::Storage(_) | ClusterError::Misfit(_) | ClusterError::Link(_) => {
                Self::Unavailable { why: error.to_string() }
            }
        }
    }
}

impl From<PeerFailure> for ClusterError {
    fn from(failure: PeerFailure) -> Self {
        match failure {
            PeerFailure::NotLeader { leader } => Self::NotLeader { leader },
            PeerFailure::Overloaded { limit } => Self::Overloaded { limit },
            PeerFailure::Timeout { after_ms } => Self::Timeout { after_ms },
            PeerFailure::Interrupted { why } => Self::Interrupted { why },
            PeerFailure::Unavailable { why } => Self::Unavailable { why },
        }
    }
}
