//! Work that blocks. It runs on tokio's threads for that; in the simulator as a task, after a delay that the seed decides.

use tokio::task::JoinHandle;

use crate::simulated::simulated;

/// Runs a job that waits for the disk or computes for long. It runs to its end even if the handle is dropped.
pub fn blocking<T: Send + 'static>(job: impl FnOnce() -> T + Send + 'static) -> JoinHandle<T> {
    // Boxed, so that each caller does not compile two kinds of task.
    let job: Box<dyn FnOnce() -> T + Send> = Box::new(job);
    match simulated(|system| system.blocking_delay()) {
        None => tokio::task::spawn_blocking(job),
        Some(delay) => tokio::spawn(async move {
            tokio::time::sleep(delay).await;
            job()
        }),
    }
}
