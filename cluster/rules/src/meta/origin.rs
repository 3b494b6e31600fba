//! Which clusters go on with the data of the same first one. They share a folder for backups, and each replaces
//! those from which it was restored.

use serde::{Deserialize, Serialize};

use super::MetaRow;
use crate::command::serde_id;

/// How many of its predecessors a cluster knows. A node of an older one is only reported, like any of another cluster.
const PREDECESSORS_MAX: usize = 16;

/// The id of a cluster from which some data came.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ClusterOrigin(#[serde(with = "serde_id")] pub [u8; 16]);

impl MetaRow {
    /// The cluster with which the data began: this one, unless it was restored.
    pub(super) fn first_cluster(&self) -> ClusterOrigin {
        self.origin.unwrap_or(ClusterOrigin(self.cluster_id))
    }

    /// The predecessors of a cluster that is restored from this one.
    pub(super) fn predecessors_of_next(&self) -> Vec<ClusterOrigin> {
        let forgotten = (self.predecessors.len() + 1).saturating_sub(PREDECESSORS_MAX);
        self.predecessors.iter().copied().chain([ClusterOrigin(self.cluster_id)]).skip(forgotten).collect()
    }

    /// Whether this cluster was restored or recovered from the one with this id, directly or by way of others.
    pub fn replaces(&self, cluster_id: [u8; 16]) -> bool {
        self.predecessors.contains(&ClusterOrigin(cluster_id))
    }

    /// Whether both are the same cluster, or were restored from each other or from the same one. A restore before
    /// format 6 noted no origin, but kept the key.
    pub fn has_origin_of(&self, other: &Self) -> bool {
        self.first_cluster() == other.first_cluster() || (self.key.is_some() && self.key == other.key)
    }
}
