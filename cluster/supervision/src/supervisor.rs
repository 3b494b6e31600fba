//! What follows a panic of a task. A task that returns has ended on purpose, and nothing follows.

use std::panic::{AssertUnwindSafe, resume_unwind};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use tokio::sync::watch;
use tokio::time::Instant;

use crate::backoff::RestartBackoff;
use crate::guard::TaskGuard;
use crate::invariants;
use crate::panic_switch::PanicSwitch;

/// A task has failed that cannot be started again while the node runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the task `{0}` failed by a fault of the program: keep the log, and start the node again")]
pub struct VitalTaskFailed(pub &'static str);

/// Supervises the tasks of one node. Clones share everything. Tasks are started on the current runtime; their names are
/// for the log.
#[derive(Debug, Clone)]
pub struct TaskSupervisor(Arc<SupervisorShared>);

#[derive(Debug, Default)]
struct SupervisorShared {
    failures: AtomicU64,
    fatal: watch::Sender<Option<VitalTaskFailed>>,
    switch: PanicSwitch,
}

impl Default for TaskSupervisor {
    fn default() -> Self {
        invariants::install_hook();
        Self(Arc::default())
    }
}

impl TaskSupervisor {
    /// Runs what `make` returns. After a panic it makes another, with a delay that grows with each failure.
    pub fn start<F>(&self, name: &'static str, mut make: impl FnMut() -> F + Send + 'static) -> TaskGuard
    where
        F: Future<Output = ()> + Send + 'static,
    {
        self.start_boxed(name, Box::new(move || make().boxed()))
    }

    /// Not generic, so that it is compiled once for all tasks.
    fn start_boxed(
        &self,
        name: &'static str,
        mut make: Box<dyn FnMut() -> BoxFuture<'static, ()> + Send>,
    ) -> TaskGuard {
        let this = self.clone();
        TaskGuard::start(async move {
            let mut backoff = RestartBackoff::new(RestartBackoff::WAIT_MS_MIN, RestartBackoff::WAIT_MS_MAX);
            let epoch = Instant::now();
            // Made inside, so that a panic of `make` is caught too.
            while this.attempt(name, async { make().await }).await.is_none() {
                let now_ms = u64::try_from(epoch.elapsed().as_millis()).unwrap_or(u64::MAX);
                tokio::time::sleep(Duration::from_millis(backoff.failed(now_ms))).await;
            }
        })
    }

    /// As [`Self::start`], for a task that works on `part` without keeping it alive.
    pub fn start_on<P, F>(
        &self,
        name: &'static str,
        part: &Arc<P>,
        run: impl Fn(Weak<P>) -> F + Send + 'static,
    ) -> TaskGuard
    where
        P: Send + Sync + 'static,
        F: Future<Output = ()> + Send + 'static,
    {
        let part = Arc::downgrade(part);
        self.start(name, move || run(part.clone()))
    }

    /// Runs work that its caller repeats. `None`: it has panicked.
    pub async fn attempt<T>(&self, name: &'static str, work: impl Future<Output = T>) -> Option<T> {
        let done = self.catch(name, work).await.ok();
        if done.is_none() {
            tracing::error!(task = name, "a task failed and is started again");
            self.count_failure();
        }
        done
    }

    /// Runs a task that shares its state with an actor. After a panic `stop_actor` is called; the actor's supervisor
    /// counts that, and starts both again.
    pub fn start_linked(
        &self,
        name: &'static str,
        task: impl Future<Output = ()> + Send + 'static,
        stop_actor: impl FnOnce(Option<String>) + Send + 'static,
    ) -> TaskGuard {
        let this = self.clone();
        TaskGuard::start(async move {
            if this.catch(name, task).await.is_err() {
                stop_actor(Some(format!("its task `{name}` failed")));
            }
        })
    }

    /// Runs a task whose state cannot be made again while the node runs: a panic ends the node.
    pub fn start_vital(
        &self,
        name: &'static str,
        task: impl Future<Output = ()> + Send + 'static,
    ) -> TaskGuard {
        TaskGuard::start(self.clone().vital(name, task))
    }

    /// As [`Self::start_vital`], for a caller that spawns the task itself. The panic also reaches whoever joins it.
    pub async fn vital<T>(self, name: &'static str, task: impl Future<Output = T>) -> T {
        self.catch(name, task).await.unwrap_or_else(|panic| {
            self.end_node(name);
            resume_unwind(panic)
        })
    }

    /// Reports that a vital task has failed.
    pub fn end_node(&self, name: &'static str) {
        self.count_failure();
        self.0.switch.note(name, |record| record.ended_node = true);
        self.0.fatal.send_modify(|first| _ = first.get_or_insert(VitalTaskFailed(name)));
    }

    /// Waits until a vital task has failed. Then the process must end, so that a service manager starts it again.
    pub async fn failed(&self) -> VitalTaskFailed {
        let mut fatal = self.0.fatal.subscribe();
        match fatal.wait_for(Option::is_some).await.map(|first| *first) {
            Ok(Some(first)) => first,
            // This holds the sender, so the channel is open.
            _ => std::future::pending().await,
        }
    }

    /// Counts the failure of an actor that is restarted elsewhere.
    pub fn count_failure(&self) {
        self.0.failures.fetch_add(1, Ordering::Relaxed);
    }

    /// How often tasks and actors have failed.
    pub fn failures(&self) -> u64 {
        self.0.failures.load(Ordering::Relaxed)
    }

    /// For tests of debug builds.
    pub fn panic_switch(&self) -> &PanicSwitch {
        &self.0.switch
    }

    /// The task is boxed, since each layer of futures around it would hold another copy of it.
    fn catch<T>(
        &self,
        name: &'static str,
        task: impl Future<Output = T>,
    ) -> impl Future<Output = std::thread::Result<T>> {
        AssertUnwindSafe(self.0.switch.run(name, Box::pin(task))).catch_unwind()
    }
}
