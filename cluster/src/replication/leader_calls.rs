//! Wakes the tasks of a shard's leader when an event in the shard's feed asks for them. Most events ask for none, and a
//! task that heard the feed would wake for each.

use madang_rules::event::ShardEvent;
use tokio::sync::{Notify, watch};

/// The calls for the tasks of one shard. One that nobody waits for is kept.
#[derive(Debug, Default)]
pub(crate) struct LeaderCalls {
    /// The outbox has something to deliver.
    pub(crate) outbox: Notify,
    /// Something is to be swept.
    pub(crate) sweep: Notify,
    /// The replica on this node has written rows, has another role, or has ended.
    pub(crate) replica_changed: watch::Sender<()>,
}

impl LeaderCalls {
    /// Wakes whom these events ask for.
    pub(crate) fn pass_on(&self, events: &[ShardEvent]) {
        for event in events {
            match event {
                ShardEvent::Outbox => self.outbox.notify_one(),
                ShardEvent::Sweep => self.sweep.notify_one(),
                // It may have been any event.
                ShardEvent::Skipped => {
                    self.outbox.notify_one();
                    self.sweep.notify_one();
                }
                _ => {}
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;

    use madang_model::id::{SessionId, UserId};
    use madang_rules::event::SessionEnd;

    use super::*;

    #[test]
    fn events_wake_the_tasks_that_they_ask_for() {
        let wakes = |event: ShardEvent| {
            let calls = LeaderCalls::default();
            calls.pass_on(&[event]);
            let is_called = |call: &Notify| pin!(call.notified()).enable();
            (is_called(&calls.outbox), is_called(&calls.sweep))
        };
        assert_eq!(wakes(ShardEvent::Outbox), (true, false));
        assert_eq!(wakes(ShardEvent::Sweep), (false, true));
        assert_eq!(wakes(ShardEvent::Skipped), (true, true));
        let ended = ShardEvent::SessionEnded {
            user: UserId::parse("minji").unwrap(),
            session: SessionId([0; 16]),
            why: SessionEnd::default(),
        };
        assert_eq!(wakes(ended), (false, false));
    }
}
