//! Which clusters go on with the data of the same first one. They share a folder for backups.

use serde::{Deserialize, Serialize};

use super::MetaRow;
use crate::command::serde_id;

/// The id of the cluster with which some data began.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ClusterOrigin(#[serde(with = "serde_id")] [u8; 16]);

impl MetaRow {
    /// The cluster with which the data began: this one, unless it was restored.
    pub(super) fn first_cluster(&self) -> ClusterOrigin {
        self.origin.unwrap_or(ClusterOrigin(self.cluster_id))
    }

    /// Whether both are the same cluster, or were restored from each other or from the same one. A restore before
    /// format 6 noted no origin, but kept the key.
    pub fn has_origin_of(&self, other: &Self) -> bool {
        self.first_cluster() == other.first_cluster() || (self.key.is_some() && self.key == other.key)
    }
}
