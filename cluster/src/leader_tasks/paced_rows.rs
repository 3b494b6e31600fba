//! The rows of a shard as a leader's task reads them: counted, and within a budget. Each task reads what it is going to
//! remove, so the budget limits its writes too.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};

use madang_model::id::ShardId;

use crate::error::ClusterError;
use crate::jobs::{Job, JobRun};
use crate::reads::reader::LocalReader;
use crate::router::ClusterRouter;

/// For each task, over all shards that the node leads.
const BYTES_PER_SECOND: u64 = 8 << 20;

/// One round of a task in one shard. It is shown as running from its first progress on.
pub(super) struct PacedRows<'a> {
    router: &'a ClusterRouter,
    shard: ShardId,
    job: Job,
    run: OnceLock<JobRun>,
    unpaced_bytes: Arc<AtomicU64>,
}

impl<'a> PacedRows<'a> {
    pub(super) fn new(router: &'a ClusterRouter, shard: ShardId, job: Job) -> Self {
        Self { router, shard, job, run: OnceLock::new(), unpaced_bytes: Arc::default() }
    }

    pub(super) fn reader(&self) -> Result<LocalReader, ClusterError> {
        let group = self.router.groups.shard(self.shard)?.here()?.group;
        Ok(LocalReader::new(Arc::clone(group.state())).counting(Arc::clone(&self.unpaced_bytes)))
    }

    /// See [`JobRun::progress`].
    pub(super) fn progress(&self, done: u64, total: u64) {
        self.run.get_or_init(|| self.router.groups.options().jobs.start(self.job)).progress(done, total);
    }

    /// Waits until the budget covers what was read since the last call, or the node stops.
    pub(super) async fn pace(&self) {
        let bytes = self.unpaced_bytes.swap(0, Ordering::Relaxed);
        let covered = self.router.groups.options().jobs.pace(self.job, bytes, BYTES_PER_SECOND);
        let _: Option<()> = self.router.stop.run_until_cancelled(covered).await;
    }
}
