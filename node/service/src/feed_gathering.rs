//! Gathers a shard's feed for a listener that has time. To wake it for each batch takes longer than what it does with
//! the batch, and a busy shard has hundreds in a second.

use std::time::Duration;

use madang_rules::event::FeedBatch;
use tokio::sync::broadcast::Receiver;
use tokio::sync::broadcast::error::{RecvError, TryRecvError};
use tokio::time::{Instant, sleep_until};

/// How often the listener looks. Meanwhile the feed keeps what comes, up to its limit.
const LOOK_EVERY: Duration = Duration::from_millis(25);

/// The next batch as soon as it comes. `None`: there was none before `end`.
pub(crate) async fn first_before(
    end: impl Future<Output = ()>,
    feed: &mut Receiver<FeedBatch>,
) -> Option<Result<FeedBatch, RecvError>> {
    tokio::select! {
        biased;
        first = feed.recv() => Some(first),
        () = end => None,
    }
}

/// The next batch, perhaps a little later than it came. `None`: there was none until then.
pub(crate) async fn next_before(
    until: Instant,
    feed: &mut Receiver<FeedBatch>,
) -> Option<Result<FeedBatch, RecvError>> {
    loop {
        match feed.try_recv() {
            Ok(batch) => return Some(Ok(batch)),
            Err(TryRecvError::Lagged(skipped)) => return Some(Err(RecvError::Lagged(skipped))),
            Err(TryRecvError::Closed) => return Some(Err(RecvError::Closed)),
            Err(TryRecvError::Empty) => {}
        }
        let now = Instant::now();
        if now >= until {
            return None;
        }
        sleep_until(until.min(now + LOOK_EVERY)).await;
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use madang_model::id::ShardId;
    use tokio::sync::broadcast;

    use super::*;

    fn batch(shard: u16) -> FeedBatch {
        FeedBatch { shard: ShardId(shard), events: Arc::default() }
    }

    #[tokio::test]
    async fn what_came_is_taken_also_late_and_what_is_missing_is_reported() {
        let (feed, mut heard) = broadcast::channel(2);
        let send = |shards: std::ops::Range<u16>| shards.for_each(|shard| drop(feed.send(batch(shard))));
        let (past, later) = (Instant::now(), Instant::now() + Duration::from_hours(1));
        let shard = |next: Option<Result<FeedBatch, RecvError>>| next.map(|batch| batch.unwrap().shard.0);

        send(0..2);
        assert_eq!(shard(next_before(past, &mut heard).await), Some(0));
        assert_eq!(shard(next_before(past, &mut heard).await), Some(1));
        assert_eq!(shard(next_before(past, &mut heard).await), None);

        let (next, ()) = tokio::join!(next_before(later, &mut heard), async { send(2..3) });
        assert_eq!(shard(next), Some(2));

        send(3..7);
        assert_eq!(next_before(past, &mut heard).await.unwrap().unwrap_err(), RecvError::Lagged(2));
        assert_eq!(shard(next_before(past, &mut heard).await), Some(5));
        drop(feed);
        assert_eq!(shard(next_before(past, &mut heard).await), Some(6));
        assert_eq!(next_before(later, &mut heard).await.unwrap().unwrap_err(), RecvError::Closed);
    }
}
