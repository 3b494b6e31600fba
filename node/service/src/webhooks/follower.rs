//! Keeps one task for each receiver of a shard that this node leads, and wakes it when its room has new events.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use madang_cluster::{ClusterError, WebhookPosition};
use madang_model::Since;
use madang_model::id::{LinkId, RoomId, ShardId};
use madang_rules::event::{FeedBatch, ShardEvent};
use madang_supervision::TaskGuard;
use tokio::sync::Notify;
use tokio::sync::broadcast::Receiver;
use tokio::sync::broadcast::error::RecvError;
use tokio::time::{Instant, timeout_at};

use super::WebhooksShared;
use super::receiver::WebhookReceiver;

/// How often the list of receivers is read, unless it is empty and the shard quiet.
const LOOK_AGAIN_AFTER: Duration = Duration::from_secs(1);
/// Receivers that are read at once: so few are read on the calling thread, and most shards have none.
const READ_AT_ONCE: usize = 32;

/// The tasks of a shard, by room. Dropping one ends it.
type ReceiverTasks = BTreeMap<WebhookPosition, (Arc<Notify>, TaskGuard)>;

/// Runs until the webhooks stop.
pub(super) async fn run(shared: Weak<WebhooksShared>, shard: ShardId) {
    let mut tasks = ReceiverTasks::new();
    let mut feed = None;
    let Some(Ok(mut changes)) = shared.upgrade().map(|shared| shared.cluster.changes(shard)) else { return };
    loop {
        let Some(now) = shared.upgrade() else { return };
        let mut has_failed = false;
        if now.leads(shard) {
            // Subscribed before the list is read, so that a new receiver misses nothing.
            feed = feed.or_else(|| now.cluster.feed(shard).ok());
            if let Err(error) = now.look(shard, &mut tasks).await {
                tracing::debug!(%shard, %error, "new webhooks begin later");
                has_failed = true;
            }
        } else {
            // The new leader goes on.
            tasks.clear();
            feed = None;
        }
        drop(now);
        let until = Instant::now() + LOOK_AGAIN_AFTER;
        match &mut feed {
            Some(heard) if !tasks.is_empty() => {
                if !wake(heard, &tasks, until).await {
                    feed = None;
                }
            }
            _ => {
                // Nobody listens, and a feed that nobody reads only holds memory.
                feed = None;
                changes.next_look(LOOK_AGAIN_AFTER, has_failed || !tasks.is_empty()).await;
            }
        }
    }
}

impl WebhooksShared {
    pub(super) fn leads(&self, shard: ShardId) -> bool {
        self.cluster.leads(shard) && self.cluster.supports(Since::Webhooks)
    }

    /// Starts tasks for new receivers, and ends those whose receivers were deleted.
    async fn look(self: &Arc<Self>, shard: ShardId, tasks: &mut ReceiverTasks) -> Result<(), ClusterError> {
        let reader = self.cluster.reader_now(shard)?;
        let (mut found, mut after) = (Vec::new(), None);
        loop {
            let some = reader.webhook_targets(after, READ_AT_ONCE).await?;
            after = some.last().copied();
            let is_last = some.len() < READ_AT_ONCE;
            found.extend(some);
            if is_last {
                break;
            }
        }
        tasks.retain(|position, _| found.binary_search(position).is_ok());
        for position in found {
            tasks.entry(position).or_insert_with(|| {
                let events = Arc::new(Notify::new());
                let woken = Arc::clone(&events);
                let run =
                    move |shared| WebhookReceiver::new(shared, (shard, position), Arc::clone(&woken)).run();
                (events, self.cluster.supervisor().start_on("webhook receiver", self, run))
            });
        }
        Ok(())
    }
}

/// Wakes the tasks of rooms with new events until the time has come. Returns false if the feed has ended.
async fn wake(feed: &mut Receiver<FeedBatch>, tasks: &ReceiverTasks, until: Instant) -> bool {
    while let Ok(heard) = timeout_at(until, feed.recv()).await {
        match heard {
            Ok(batch) => {
                for event in batch.events.iter() {
                    if let ShardEvent::Room(event) = event {
                        wake_room(tasks, event.room);
                    }
                }
            }
            Err(RecvError::Lagged(_)) => tasks.values().for_each(|(events, _)| events.notify_one()),
            Err(RecvError::Closed) => return false,
        }
    }
    true
}

fn wake_room(tasks: &ReceiverTasks, room: RoomId) {
    let of_room = (room, LinkId([0; 16]))..=(room, LinkId([u8::MAX; 16]));
    tasks.range(of_room).for_each(|(_, (events, _))| events.notify_one());
}
