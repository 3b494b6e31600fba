//! The handle of a supervised task.

use futures_util::future::BoxFuture;
use tokio::task::JoinHandle;

/// A running task that is aborted when this is dropped. Only the supervisor makes one.
#[derive(Debug)]
#[must_use = "the task ends when its guard is dropped"]
pub struct TaskGuard(Option<JoinHandle<()>>);

impl TaskGuard {
    pub(crate) fn start(task: impl Future<Output = ()> + Send + 'static) -> Self {
        Self::start_boxed(Box::pin(task))
    }

    /// Not generic, since tokio's tasks are compiled again for each type of future.
    fn start_boxed(task: BoxFuture<'static, ()>) -> Self {
        Self(Some(tokio::spawn(task)))
    }

    /// Lets the task run until it returns.
    pub fn detach(mut self) {
        self.0 = None;
    }

    /// Aborts the task, and waits until it has ended.
    pub async fn stop(self) {
        self.0.iter().for_each(JoinHandle::abort);
        self.ended().await;
    }

    /// Waits until the task has ended.
    pub async fn ended(mut self) {
        if let Some(task) = &mut self.0 {
            // The supervisor has dealt with a panic.
            let _ = task.await;
        }
    }
}

impl Drop for TaskGuard {
    fn drop(&mut self) {
        if let Some(task) = &self.0 {
            task.abort();
        }
    }
}
