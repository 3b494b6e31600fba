//! Work on files that runs in a task of its own, and that is done once however many wait for it.

use std::collections::BTreeMap;

use futures_util::FutureExt;
use futures_util::future::{BoxFuture, Shared, WeakShared};
use parking_lot::Mutex;
use tokio::task::JoinSet;

use super::{FilesError, FilesShared};

/// A result to come.
pub(super) type FileFuture<T> = BoxFuture<'static, Result<T, FilesError>>;
/// The same for several who wait. The work is cancelled when the last clone is dropped.
pub(super) type FileJob<T> = Shared<FileFuture<T>>;

/// Runs `work` to its end, also if nobody waits for the result.
pub(super) fn detach<T: Send + 'static>(
    work: impl Future<Output = Result<T, FilesError>> + Send + 'static,
) -> FileFuture<T> {
    FilesShared::done(tokio::spawn(work)).boxed()
}

/// Runs `work` also while nobody polls for the result, until that is dropped.
pub(super) fn in_task<T: Send + 'static>(work: FileFuture<T>) -> FileFuture<T> {
    let mut task = JoinSet::new();
    task.spawn(work);
    let stopped = || Err(FilesError::Unavailable { why: "the work on it was stopped".to_owned() });
    async move { task.join_next().await.and_then(Result::ok).unwrap_or_else(stopped) }.boxed()
}

/// The jobs of which somebody has a clone.
pub(super) struct FileJobs<K, T>(Mutex<BTreeMap<K, WeakShared<FileFuture<T>>>>);

impl<K, T> Default for FileJobs<K, T> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Ord, T: Clone + Send + Sync + 'static> FileJobs<K, T> {
    /// The job with this key, unless it has failed.
    pub(super) fn get(&self, key: &K) -> Option<FileJob<T>> {
        self.0.lock().get(key).and_then(Self::usable)
    }

    /// The same, or else a new job that runs `work`.
    pub(super) fn join(&self, key: K, work: FileFuture<T>) -> FileJob<T> {
        self.join_or(key, work, |_| {})
    }

    /// Like [`Self::join`], but the job is never cancelled.
    pub(super) fn join_detached(&self, key: K, work: FileFuture<T>) -> FileJob<T> {
        self.join_or(key, work, |job| drop(detach(job.clone())))
    }

    fn join_or(&self, key: K, work: FileFuture<T>, on_new: fn(&FileJob<T>)) -> FileJob<T> {
        let mut jobs = self.0.lock();
        if let Some(job) = jobs.get(&key).and_then(Self::usable) {
            return job;
        }
        if jobs.len().is_power_of_two() {
            jobs.retain(|_, job| job.upgrade().is_some());
        }
        let job = in_task(work).shared();
        jobs.extend(job.downgrade().map(|job| (key, job)));
        on_new(&job);
        job
    }

    fn usable(job: &WeakShared<FileFuture<T>>) -> Option<FileJob<T>> {
        job.upgrade().filter(|job| !has_failed(job))
    }
}

/// Whether the job has ended with an error.
pub(super) fn has_failed<T: Clone>(job: &FileJob<T>) -> bool {
    matches!(job.clone().now_or_never(), Some(Err(_)))
}

#[cfg(test)]
mod tests {
    use tokio::sync::oneshot;

    use super::*;

    fn work() -> (oneshot::Sender<u8>, FileFuture<u8>) {
        let (result, received) = oneshot::channel();
        (result, received.map(|result| result.map_err(|_| FilesError::NoUpload)).boxed())
    }

    #[tokio::test]
    async fn a_job_outlives_the_one_who_began_it_and_ends_with_the_last_unless_it_is_detached() {
        let (jobs, [shared, mut left, detached]) = (FileJobs::default(), [work(), work(), work()]);
        let (first, second) = (jobs.join(1, shared.1), jobs.join(1, work().1));
        drop((first, jobs.join(2, left.1), jobs.join_detached(3, detached.1)));
        left.0.closed().await;
        let later = jobs.join(3, work().1);
        shared.0.send(7).unwrap();
        detached.0.send(8).unwrap();
        assert_eq!((second.await, later.await), (Ok(7), Ok(8)));
    }

    #[tokio::test]
    async fn a_failure_is_not_given_to_those_who_come_later() {
        let jobs = FileJobs::default();
        let failed = jobs.join(1, work().1);
        assert!(failed.clone().await.is_err());
        assert_eq!(jobs.join(1, async { Ok(7) }.boxed()).await, Ok(7));
    }
}
