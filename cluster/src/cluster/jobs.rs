//! This node's background jobs.

use super::Cluster;
use crate::jobs::Jobs;

impl Cluster {
    /// Where the jobs of all layers report their progress.
    pub fn jobs(&self) -> &Jobs {
        &self.parts.router.groups.options().jobs
    }
}
