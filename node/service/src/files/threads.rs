//! Threads for uploads: few, so that little waits for the disk in front of the message log, and with a low
//! priority, so that messages do not wait for the processor.

use madang_system::BlockingJob;
use tokio::runtime::{Builder, Runtime};
use tokio::task::JoinHandle;

/// How many calls run at the same time.
const THREADS: usize = 2;
/// How much the threads leave to others, from 0 to 19.
const NICENESS: i32 = 15;

/// The threads. They end with this value.
pub(super) struct FileThreads(Option<Runtime>);

impl FileThreads {
    /// If the system refuses threads of their own, the calls run on those of the current runtime.
    pub(super) fn start() -> Self {
        if madang_system::is_simulated() {
            return Self(None);
        }
        let runtime = Builder::new_multi_thread()
            .worker_threads(1)
            .max_blocking_threads(THREADS)
            .enable_all()
            .thread_name("files")
            .on_thread_start(|| {
                // Without it uploads are only less polite.
                let _ = madang_system::lower_own_priority(NICENESS);
            })
            .build();
        Self(runtime.inspect_err(|error| tracing::warn!(%error, "uploads get no threads of their own")).ok())
    }

    /// Runs a task beside these calls, such as one that encrypts what it sends.
    pub(super) fn run<T: Send + 'static>(
        &self,
        task: impl Future<Output = T> + Send + 'static,
    ) -> JoinHandle<T> {
        match &self.0 {
            Some(runtime) => runtime.spawn(task),
            None => tokio::spawn(task),
        }
    }

    pub(super) fn spawn<T: Send + 'static>(
        &self,
        call: impl FnOnce() -> T + Send + 'static,
    ) -> BlockingJob<T> {
        madang_system::blocking_on(self.0.as_ref(), call)
    }
}

impl Drop for FileThreads {
    fn drop(&mut self) {
        if let Some(runtime) = self.0.take() {
            // Waiting for running calls would block the thread that drops this.
            runtime.shutdown_background();
        }
    }
}
