//! What the index does once a second: it commits, merges and purges, checks its files, and begins again after damage.

use std::sync::Weak;
use std::time::{Duration, Instant};

use madang_cluster::{Job, JobRun};
use madang_search::{IndexPurgeStep, SearchError, SearchIndex};

use super::SearchShared;

const TICK: Duration = Duration::from_secs(1);
/// How long the index waits after a write that failed, while the disk is full.
const ON_FULL_DISK_AGAIN_AFTER: Duration = Duration::from_secs(60);

#[derive(Default)]
struct IndexUpkeep {
    failed_at: Option<Instant>,
    /// When the last check ended.
    checked_at: Option<Instant>,
    check: Option<JobRun>,
    /// With the bytes that it has written.
    purge: Option<(JobRun, u64)>,
}

pub(super) async fn run(search: Weak<SearchShared>) {
    let mut upkeep = IndexUpkeep::default();
    loop {
        tokio::time::sleep(TICK).await;
        let Some(shared) = search.upgrade() else { return };
        if let Err(error) = upkeep.check(&shared).await {
            tracing::debug!(%error, "the search index is checked later");
        }
        if let Err(error) = upkeep.write(&shared).await {
            tracing::warn!(%error, "the search index is written later");
            upkeep.failed_at = Some(Instant::now());
        }
    }
}

impl IndexUpkeep {
    async fn check(&mut self, shared: &SearchShared) -> Result<(), SearchError> {
        let (every, bytes) = (shared.budgets.check_every, shared.budgets.check_bytes_per_second);
        if self.checked_at.is_some_and(|at| every.is_zero() || at.elapsed() < every) {
            return Ok(());
        }
        let run = self.check.get_or_insert_with(|| shared.cluster.jobs().start(Job::IndexCheck));
        let step = shared.on_index(move |index| index.check(bytes)).await?;
        run.count(step.read);
        run.progress(step.total - step.left, step.total);
        if step.left == 0 {
            (self.check, self.checked_at) = (None, Some(Instant::now()));
        }
        Ok(())
    }

    async fn write(&mut self, shared: &SearchShared) -> Result<(), SearchError> {
        if shared.is_disk_full() {
            // What broke off takes the space that the log needs, and so would the next try.
            if let Err(error) = shared.on_index(SearchIndex::remove_leftovers).await {
                tracing::debug!(%error, "leftovers of the search index stay");
            }
            if self.failed_at.is_some_and(|at| at.elapsed() < ON_FULL_DISK_AGAIN_AFTER) {
                return Ok(());
            }
        }
        match shared.on_index(|index| index.tick(Instant::now())).await {
            Err(SearchError::Damaged { what }) => {
                tracing::warn!(error = what, "the search index is damaged; starting an empty one");
                shared.clear().await
            }
            step => step.map(|step| self.report_purge(shared, step)),
        }
    }

    fn report_purge(&mut self, shared: &SearchShared, step: IndexPurgeStep) {
        shared.cluster.jobs().count(Job::IndexPurge, step.written);
        if step.left == 0 {
            self.purge = None;
            return;
        }
        let (run, written) =
            self.purge.get_or_insert_with(|| (shared.cluster.jobs().start(Job::IndexPurge), 0));
        run.progress(*written, *written + step.left);
        *written += step.written;
    }
}

impl SearchShared {
    /// Empties the index, once no follower remembers a position in it.
    async fn clear(&self) -> Result<(), SearchError> {
        let _feeding = self.feeding.lock().await;
        self.clearing.send_replace(());
        self.clearing.closed().await;
        self.on_index(|index| index.clear(Instant::now())).await
    }
}
