//! Follows a shard for the search index and account-wide webhooks.
//!
//! Each of them subscribes, reads from the logs what it has missed, and then takes events until the feed has a gap or this
//! node is no longer responsible for the shard. After a gap it begins again. Because it subscribes first, an event may
//! arrive twice, but none is lost between the logs and the feed.
//!
//! Events are gathered for a moment. To wake a task for each batch takes longer than what it does with the batch, and a busy
//! shard has hundreds in a second.
//!
//! Not here, because it differs for each: which node is responsible, where the position is stored, and what a split does
//! to it.

mod missed_pages;

use std::time::Duration;

use madang_cluster::{Cluster, ClusterError, ShardChanges};
use madang_model::id::ShardId;
use madang_rules::event::{FeedBatch, ShardEvent};
use tokio::sync::broadcast::Receiver;
use tokio::sync::broadcast::error::{RecvError, TryRecvError};
use tokio::time::{Instant, sleep_until};

pub(crate) use missed_pages::MissedPages;

/// How often the feed is polled while events are gathered. Meanwhile it keeps what arrives, up to its limit.
const LOOK_EVERY: Duration = Duration::from_millis(25);

/// What a follower keeps of the events that it gathers. Pure.
pub(crate) trait GatheredFeed: Default {
    fn add(&mut self, event: &ShardEvent);

    /// For how long after the first batch more are gathered, in a cluster of so many shards. `None`: there is enough.
    fn gathers_for(&self, shards: u16) -> Option<Duration>;

    /// Returns false if the feed has skipped events.
    fn add_batch(&mut self, batch: &FeedBatch) -> bool {
        for event in batch.events.iter() {
            match event {
                ShardEvent::Skipped => return false,
                event => self.add(event),
            }
        }
        true
    }
}

/// A subscription to the events of one shard.
pub(crate) struct ShardFollower {
    feed: Receiver<FeedBatch>,
    changes: ShardChanges,
    /// How many the cluster had when the subscription began.
    shards: u16,
}

impl ShardFollower {
    /// Must be called before the logs are read.
    pub(crate) fn subscribe(cluster: &Cluster, shard: ShardId) -> Result<Self, ClusterError> {
        Ok(Self {
            feed: cluster.feed(shard)?,
            changes: cluster.changes(shard)?,
            shards: cluster.slots().shards(),
        })
    }

    /// The next events. They are empty if none arrive before the [next look](ShardChanges::next_look), so that the caller
    /// notices a change of leader. `None`: the feed has a gap or has ended, and the caller must subscribe again.
    pub(crate) async fn next_events<G: GatheredFeed>(
        &mut self,
        pause: Duration,
        has_work: bool,
    ) -> Option<G> {
        gather(&mut self.feed, self.shards, self.changes.next_look(pause, has_work)).await
    }
}

async fn gather<G: GatheredFeed>(
    feed: &mut Receiver<FeedBatch>,
    shards: u16,
    next_look: impl Future<Output = ()>,
) -> Option<G> {
    let mut gathered = G::default();
    let mut batch = tokio::select! {
        biased;
        first = feed.recv() => first.ok()?,
        () = next_look => return Some(gathered),
    };
    let begun = Instant::now();
    while gathered.add_batch(&batch) {
        let Some(gathers_for) = gathered.gathers_for(shards) else { return Some(gathered) };
        let Some(next) = next_before(begun + gathers_for, feed).await else { return Some(gathered) };
        batch = next.ok()?;
    }
    None
}

/// The next batch, perhaps a little later than it came. `None`: there was none until then.
async fn next_before(until: Instant, feed: &mut Receiver<FeedBatch>) -> Option<Result<FeedBatch, RecvError>> {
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
    use std::future::{pending, ready};
    use std::sync::Arc;

    use tokio::sync::broadcast;

    use super::*;

    fn batch(shard: u16) -> FeedBatch {
        FeedBatch { shard: ShardId(shard), events: Arc::default() }
    }

    /// Counts events, and has enough with three.
    #[derive(Debug, Default, PartialEq)]
    struct Count(usize);

    impl GatheredFeed for Count {
        fn add(&mut self, _: &ShardEvent) {
            self.0 += 1;
        }

        fn gathers_for(&self, _shards: u16) -> Option<Duration> {
            (self.0 < 3).then_some(Duration::ZERO)
        }
    }

    /// A feed that keeps four batches. `e`: a batch with an event; `s`: the feed skips; `.`: it ends.
    async fn count(script: &str, next_look: impl Future<Output = ()>) -> Option<Count> {
        let (sender, mut feed) = broadcast::channel(4);
        for letter in script.trim_end_matches('.').chars() {
            let event = if letter == 's' { ShardEvent::Skipped } else { ShardEvent::Outbox };
            sender.send(FeedBatch { shard: ShardId(0), events: Arc::new(vec![event]) }).unwrap();
        }
        let _open = (!script.ends_with('.')).then_some(sender);
        gather(&mut feed, 1, next_look).await
    }

    #[tokio::test]
    async fn events_are_gathered_up_to_a_limit_and_come_before_the_next_look() {
        assert_eq!(count("ee", pending()).await, Some(Count(2)));
        assert_eq!(count("eeee", pending()).await, Some(Count(3)));
        assert_eq!(count("e", ready(())).await, Some(Count(1)));
        assert_eq!(count("", ready(())).await, Some(Count(0)));
    }

    #[tokio::test]
    async fn a_lag_a_skip_and_the_end_of_the_feed_are_gaps() {
        for script in ["eeeee", "s", "ese", ".", "e."] {
            assert_eq!(count(script, pending()).await, None, "{script}");
        }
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
