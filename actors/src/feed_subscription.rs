//! Forwards a shard's feed to an actor's mailbox, at most a few batches ahead of what the actor has handled
//! (backpressure). Behind that limit the feed itself buffers, and reports how many events it had to skip.

use std::sync::Arc;

use madang_rules::event::FeedBatch;
use tokio::sync::broadcast::Receiver;
use tokio::sync::broadcast::error::RecvError;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::task::JoinHandle;

/// A message of the feed to an actor.
#[derive(Debug)]
pub(crate) enum FeedMessage {
    /// Events in order. Dropping the message releases the permit.
    Batch(FeedBatch, OwnedSemaphorePermit),
    /// This many events were skipped.
    Skipped(u64),
}

/// A running task that is aborted when this is dropped.
#[derive(Debug)]
pub struct TaskGuard(JoinHandle<()>);

impl TaskGuard {
    /// Starts a task on the current runtime.
    pub fn start(task: impl Future<Output = ()> + Send + 'static) -> Self {
        Self(tokio::spawn(task))
    }
}

impl Drop for TaskGuard {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// Starts to forward `feed` to `hand_over`, which returns whether there is still a receiver.
pub(crate) fn forward_feed(
    mut feed: Receiver<FeedBatch>,
    ahead_max: usize,
    hand_over: impl Fn(FeedMessage) -> bool + Send + 'static,
) -> TaskGuard {
    let permits = Arc::new(Semaphore::new(ahead_max.max(1)));
    TaskGuard::start(async move {
        while let Ok(permit) = permits.clone().acquire_owned().await {
            let fed = match feed.recv().await {
                Ok(batch) => FeedMessage::Batch(batch, permit),
                Err(RecvError::Lagged(skipped)) => FeedMessage::Skipped(skipped),
                Err(RecvError::Closed) => return,
            };
            if !hand_over(fed) {
                return;
            }
        }
    })
}
