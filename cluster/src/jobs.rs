//! The background jobs of one node: how far each is, how many bytes it has handled, and the wait that keeps it within its
//! budget. `madang status` and the metrics show [`Jobs::report`].
//!
//! Nothing here is saved. A job that continues after a restart saves its own position, and reports it again.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;

/// A job may catch up on so much time in which it used less than its budget.
const BURST: Duration = Duration::from_secs(1);

macro_rules! jobs {
    ($($(#[$doc:meta])* $job:ident $name:literal,)*) => {
        /// Work that no client waits for. Each needs a row in the manual, which `node/tests/server/monitoring.rs` checks.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Job {
            $($(#[$doc])* $job,)*
        }

        impl Job {
            pub const ALL: &[Self] = &[$(Self::$job,)*];

            /// Its name in metrics and between nodes, which never changes.
            pub fn name(self) -> &'static str {
                match self {
                    $(Self::$job => $name,)*
                }
            }
        }
    };
}

jobs! {
    Backup "backup",
    DiskCheck "disk_check",
    IndexCheck "index_check",
    IndexBuild "index_build",
    IndexPurge "index_purge",
    Retention "retention",
    /// Removes the rows of deleted rooms and accounts.
    Sweeping "sweeping",
    /// Indexes the audit log, and removes old sends from it.
    AuditLog "audit_log",
    /// Removes the leftovers of a split.
    SplitCleanup "split_cleanup",
    SnapshotTransfer "snapshot_transfer",
    FileCopy "file_copy",
    /// Compares all uploaded files with the rows.
    FileCheck "file_check",
}

/// The jobs of one node. Clones share them.
#[derive(Debug, Clone, Default)]
pub struct Jobs(Arc<Mutex<BTreeMap<Job, JobState>>>);

/// One run of a job, such as the transfer of one snapshot. It ends when it is dropped.
#[derive(Debug)]
#[must_use]
pub struct JobRun {
    jobs: Jobs,
    job: Job,
    id: u64,
}

/// What a node reports of one job.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct JobReport {
    /// The number of runs in progress.
    pub running: u64,
    /// How much of `total` they have done.
    pub done: u64,
    /// The sum of their work, in a unit of the job's choice; 0: unknown.
    pub total: u64,
    /// The bytes that the job has handled since the node started.
    pub bytes: u64,
}

/// By the name of the job.
pub type JobReports = BTreeMap<String, JobReport>;

#[derive(Debug, Default)]
struct JobState {
    /// `done` and `total`, by the id of the run.
    runs: BTreeMap<u64, (u64, u64)>,
    last_id: u64,
    bytes: u64,
    /// When the budget will have covered all paced bytes.
    covered_at: Option<Instant>,
}

impl Jobs {
    pub fn start(&self, job: Job) -> JobRun {
        let id = self.with(job, |state| {
            state.last_id += 1;
            state.runs.insert(state.last_id, (0, 0));
            state.last_id
        });
        JobRun { jobs: self.clone(), job, id }
    }

    /// Counts bytes that the job has read, written or sent.
    pub fn count(&self, job: Job, bytes: u64) {
        self.with(job, |state| state.bytes = state.bytes.saturating_add(bytes));
    }

    /// Counts the bytes, and waits until the budget covers them. All runs of the job on this node share the budget; 0: it
    /// has no limit.
    pub async fn pace(&self, job: Job, bytes: u64, bytes_per_second: u64) {
        self.count(job, bytes);
        let Some(micros) = bytes.saturating_mul(1_000_000).checked_div(bytes_per_second) else { return };
        let now = Instant::now();
        let covered_at = self.with(job, |state| {
            let from = state.covered_at.map_or(now, |at| at.max(now));
            *state.covered_at.insert(from + Duration::from_micros(micros))
        });
        let wait = covered_at.saturating_duration_since(now + BURST);
        if !wait.is_zero() {
            tokio::time::sleep(wait).await;
        }
    }

    /// All jobs, also those that have never run.
    pub fn report(&self) -> JobReports {
        Job::ALL.iter().map(|job| (job.name().to_owned(), self.with(*job, |state| state.report()))).collect()
    }

    fn with<T>(&self, job: Job, change: impl FnOnce(&mut JobState) -> T) -> T {
        change(self.0.lock().entry(job).or_default())
    }
}

impl JobRun {
    /// Says how far the run is. All runs of a job use the same unit. `total` may be an estimate; 0: unknown.
    pub fn progress(&self, done: u64, total: u64) {
        self.jobs.with(self.job, |state| state.runs.insert(self.id, (done.min(total), total)));
    }

    /// See [`Jobs::count`].
    pub fn count(&self, bytes: u64) {
        self.jobs.count(self.job, bytes);
    }

    /// See [`Jobs::pace`].
    pub async fn pace(&self, bytes: u64, bytes_per_second: u64) {
        self.jobs.pace(self.job, bytes, bytes_per_second).await;
    }
}

impl Drop for JobRun {
    fn drop(&mut self) {
        self.jobs.with(self.job, |state| state.runs.remove(&self.id));
    }
}

impl JobReport {
    /// How far the runs are, from 0 to 1. `None`: there is none, or their size is unknown.
    pub fn ratio(&self) -> Option<f64> {
        (self.total > 0).then(|| self.done as f64 / self.total as f64)
    }
}

impl JobState {
    fn report(&self) -> JobReport {
        let idle = JobReport { bytes: self.bytes, ..JobReport::default() };
        self.runs.values().fold(idle, |sum, (done, total)| JobReport {
            running: sum.running + 1,
            done: sum.done.saturating_add(*done),
            total: sum.total.saturating_add(*total),
            ..sum
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn runs_add_up_while_they_last_and_their_bytes_stay() {
        let jobs = Jobs::default();
        let (first, second) = (jobs.start(Job::Backup), jobs.start(Job::Backup));
        first.progress(1, 10);
        second.progress(40, 30);
        second.count(7);
        assert_eq!(jobs.report()["backup"], JobReport { running: 2, done: 31, total: 40, bytes: 7 });
        drop(second);
        assert_eq!(jobs.report()["backup"], JobReport { running: 1, done: 1, total: 10, bytes: 7 });
        assert_eq!(jobs.report()["retention"], JobReport::default());
    }

    #[tokio::test(start_paused = true)]
    async fn the_runs_of_a_job_share_its_budget_and_a_rest_saves_up_one_second() {
        let jobs = Jobs::default();
        let copy = async |job| {
            let run = jobs.start(job);
            for _ in 0..10 {
                run.pace(500, 1_000).await;
            }
        };
        for _ in 0..2 {
            let began = Instant::now();
            tokio::join!(copy(Job::FileCopy), copy(Job::FileCopy), copy(Job::Backup));
            jobs.pace(Job::FileCopy, 1 << 40, 0).await;
            assert_eq!(began.elapsed().as_secs(), 9);
            tokio::time::sleep(Duration::from_secs(3_600)).await;
        }
    }
}
