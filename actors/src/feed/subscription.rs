//! Forwards a shard's feed to an actor's mailbox, at most a few batches ahead of what the actor has handled
//! (backpressure). Behind that limit the feed itself buffers, and reports how many events it had to skip.

use std::sync::Arc;

use madang_rules::event::FeedBatch;
use tokio::sync::broadcast::Receiver;
use tokio::sync::broadcast::error::RecvError;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, watch};
use tokio::time::Instant;

/// A message of the feed to an actor.
#[derive(Debug)]
pub(crate) enum FeedMessage {
    /// Events in order. Dropping the message releases the permit.
    Batch(FeedBatch, OwnedSemaphorePermit),
    /// This many events were skipped.
    Skipped(u64),
    /// All that was acknowledged before this time came before this message.
    Complete(Instant),
}

/// Forwards `feed` to `hand_over`, which returns whether there is still a receiver. Each time of `complete_at` is
/// forwarded behind what the feed had then.
pub(crate) async fn forward_feed(
    mut feed: Receiver<FeedBatch>,
    mut complete_at: watch::Receiver<Option<Instant>>,
    ahead_max: usize,
    hand_over: impl Fn(FeedMessage) -> bool + Send + 'static,
) {
    let permits = Arc::new(Semaphore::new(ahead_max.max(1)));
    complete_at.mark_changed();
    // A time, and how many batches are still in front of it.
    let mut waiting: Option<(Instant, usize)> = None;
    while let Ok(permit) = permits.clone().acquire_owned().await {
        let fed = match waiting {
            Some((at, 0)) => FeedMessage::Complete(at),
            _ => tokio::select! {
                biased;
                Some(at) = next_time(&mut complete_at), if waiting.is_none() => {
                    waiting = Some((at, feed.len()));
                    continue;
                }
                received = feed.recv() => match received {
                    Ok(batch) => FeedMessage::Batch(batch, permit),
                    Err(RecvError::Lagged(skipped)) => FeedMessage::Skipped(skipped),
                    Err(RecvError::Closed) => return,
                },
            },
        };
        let passed = match &fed {
            FeedMessage::Skipped(batches) => usize::try_from(*batches).unwrap_or(usize::MAX),
            FeedMessage::Batch(..) | FeedMessage::Complete(_) => 1,
        };
        waiting = waiting.filter(|(_, left)| *left > 0).map(|(at, left)| (at, left.saturating_sub(passed)));
        if !hand_over(fed) {
            return;
        }
    }
}

async fn next_time(times: &mut watch::Receiver<Option<Instant>>) -> Option<Instant> {
    loop {
        times.changed().await.ok()?;
        if let Some(at) = *times.borrow_and_update() {
            return Some(at);
        }
    }
}
