//! Work that blocks. It runs on tokio's threads for that; in the simulator as a task, after a delay that the seed decides.

use std::any::Any;
use std::marker::PhantomData;
use std::pin::Pin;
use std::task::{Context, Poll};

use rustix::process::Pid;
use tokio::task::{JoinError, JoinHandle};

use crate::os::own_thread_id;
use crate::simulated::simulated;

/// Jobs and their results are boxed, since tokio's tasks are compiled again for each type of either.
type AnyOutput = Box<dyn Any + Send>;

/// A thread of this process, as the system names it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SystemThread(pub(crate) Option<Pid>);

impl SystemThread {
    /// The calling thread.
    pub fn current() -> Self {
        Self(own_thread_id())
    }
}

/// Waits for the result of a job.
#[derive(Debug)]
pub struct BlockingJob<T>(JoinHandle<AnyOutput>, PhantomData<fn() -> T>);

impl<T: 'static> Future for BlockingJob<T> {
    type Output = Result<T, JoinError>;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        Pin::new(&mut self.0).poll(cx).map_ok(|output| match output.downcast() {
            Ok(output) => *output,
            Err(_) => unreachable!("the job returns this type"),
        })
    }
}

/// Runs a job that waits for the disk or computes for long. It runs to its end even if the handle is dropped.
pub fn blocking<T: Send + 'static>(job: impl FnOnce() -> T + Send + 'static) -> BlockingJob<T> {
    BlockingJob(start(Box::new(move || Box::new(job()))), PhantomData)
}

fn start(job: Box<dyn FnOnce() -> AnyOutput + Send>) -> JoinHandle<AnyOutput> {
    match simulated(|system| system.blocking_delay()) {
        None => tokio::task::spawn_blocking(job),
        Some(delay) => tokio::spawn(async move {
            tokio::time::sleep(delay).await;
            job()
        }),
    }
}
