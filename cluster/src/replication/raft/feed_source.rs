//! Publishes a shard's events to this node's listeners, if the replica here is their source. It is the source
//! as long as it has a vote. Before that it may lack most events, and the listeners receive the feed from
//! another node (`remote_reads/remote_feed.rs`). So they do while it is paused because its disk is full.

use std::ops::Range;
use std::sync::Arc;

use madang_model::id::ShardId;
use madang_rules::event::{FeedBatch, ShardEvent};
use madang_rules::replica_id::ReplicaId;
use parking_lot::Mutex;
use tokio::sync::{broadcast, watch};

use super::group::RaftGroup;
use super::types::StoredMembership;
use crate::replication::feed_history::FeedHistory;
use crate::replication::leader_calls::LeaderCalls;

/// The connection from a replica to the shard's feed on this node.
#[derive(Clone)]
pub(crate) struct FeedSource {
    me: ReplicaId,
    feed: broadcast::Sender<FeedBatch>,
    calls: Arc<LeaderCalls>,
    is_source: bool,
    /// The indexes of the entries whose events the listeners have got from another node.
    streamed: Arc<Mutex<Range<u64>>>,
    pub(super) history: Arc<FeedHistory>,
    /// Clones share it. It stays borrowed while events are published, so none overtakes a change.
    pub(super) paused: watch::Sender<bool>,
}

impl FeedSource {
    /// The source for the replica `me`.
    pub(super) fn new(me: ReplicaId, feed: broadcast::Sender<FeedBatch>, calls: Arc<LeaderCalls>) -> Self {
        let (streamed, history, paused) = (Arc::default(), Arc::default(), watch::Sender::new(false));
        Self { me, feed, calls, is_source: true, streamed, history, paused }
    }

    /// The same source for listeners that may be ahead of the replica, as they are of one that is split off late.
    pub(super) fn after_stream(self, streamed: Arc<Mutex<Range<u64>>>) -> Self {
        Self { streamed, ..self }
    }

    /// Takes the events of the entry `index`, which follow `earlier` others, and drops those that would only repeat a push. The
    /// dispatcher recognises a room's events by their seq, and the rest has other receivers too.
    pub(super) fn drop_streamed(&self, index: u64, events: &mut Vec<ShardEvent>, earlier: usize) {
        use ShardEvent::{Marked, Read, Receipt, Sections};
        if self.streamed.lock().contains(&index) {
            let mut own = events.split_off(earlier.min(events.len()));
            own.retain(|event| {
                !matches!(event, Read { .. } | Marked { .. } | Receipt { .. } | Sections { .. })
            });
            events.append(&mut own);
        }
    }

    /// Stops or resumes publishing. Either puts [`ShardEvent::Skipped`] into the feed, whose source changes.
    pub(super) fn set_paused(&self, shard: ShardId, to: bool) {
        self.paused.send_if_modified(|paused| {
            let changes = std::mem::replace(paused, to) != to;
            if changes {
                self.send(shard, vec![ShardEvent::Skipped]);
            }
            changes
        });
    }

    /// Applies a membership change. `events` are those not yet published. If the replica becomes the source,
    /// they are replaced by [`ShardEvent::Skipped`], because it is unknown how far the other node had
    /// published the feed.
    pub(super) fn on_members(&mut self, members: &StoredMembership, events: &mut Vec<ShardEvent>) {
        let mut voters = members.membership().voter_ids().peekable();
        // A group that has not been formed yet has no other source.
        let speaks = voters.peek().is_none() || voters.any(|voter| voter == self.me.raw());
        if speaks && !self.is_source {
            *events = vec![ShardEvent::Skipped];
        }
        self.is_source = speaks;
    }

    /// Publishes the events of a write, which may have none.
    pub(super) fn publish(&self, shard: ShardId, events: Vec<ShardEvent>) {
        self.history.publish();
        self.calls.replica_changed.send_replace(());
        if self.is_source && !events.is_empty() {
            self.calls.pass_on(&events);
            let paused = self.paused.borrow();
            if !*paused {
                self.send(shard, events);
            }
        }
    }

    fn send(&self, shard: ShardId, events: Vec<ShardEvent>) {
        // An error only means that there are no listeners.
        let _ = self.feed.send(FeedBatch { shard, events: Arc::new(events) });
    }
}

impl RaftGroup {
    /// The recent events of this replica.
    pub(crate) fn feed_history(&self) -> &Arc<FeedHistory> {
        &self.feed_source.history
    }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use madang_model::id::{RoomId, UserId};
    use openraft::{EmptyNode, Membership};

    use super::*;

    const SHARD: ShardId = ShardId(0);

    fn members(voters: &[u64], learners: &[u64]) -> StoredMembership {
        let nodes: BTreeMap<u64, EmptyNode> =
            voters.iter().chain(learners).map(|id| (*id, EmptyNode {})).collect();
        let voters: BTreeSet<u64> = voters.iter().copied().collect();
        StoredMembership::new(None, Membership::new(vec![voters], nodes).unwrap())
    }

    #[test]
    fn a_replica_is_heard_from_when_it_has_a_vote_and_says_first_that_something_was_missed() {
        let (feed, mut heard) = broadcast::channel(16);
        let mut voice = FeedSource::new(ReplicaId::new(4, 0), feed, Arc::default());
        let said = |waits: Vec<ShardEvent>| (waits.len(), waits == [ShardEvent::Skipped]);
        let two = || vec![ShardEvent::Outbox, ShardEvent::Outbox];
        for (members, told) in [
            (StoredMembership::default(), Some((2, false))),
            (members(&[1, 2], &[4]), None),
            (members(&[1, 2, 4], &[]), Some((1, true))),
            (members(&[1, 4], &[2]), Some((2, false))),
            (members(&[1], &[4]), None),
        ] {
            let mut waits = two();
            voice.on_members(&members, &mut waits);
            voice.publish(SHARD, waits);
            let batch = heard.try_recv().ok();
            assert_eq!(batch.map(|batch| said(batch.events.to_vec())), told, "{members:?}");
        }
    }

    #[test]
    fn a_replica_repeats_no_receipt_that_another_node_has_streamed() {
        let source = FeedSource::new(ReplicaId::new(4, 0), broadcast::Sender::new(16), Arc::default());
        let source = source.after_stream(Arc::new(Mutex::new(3..5)));
        let (user, room) = (UserId::parse("minji").unwrap(), RoomId([1; 16]));
        let receipt =
            |seq| ShardEvent::Receipt { user: user.clone(), room, read_seq: seq, received_seq: seq };
        let mut events = Vec::new();
        for index in 2..=5 {
            let earlier = events.len();
            events.extend([receipt(index), ShardEvent::Outbox]);
            source.drop_streamed(index, &mut events, earlier);
        }
        let other = || ShardEvent::Outbox;
        assert_eq!(events, [receipt(2), other(), other(), other(), receipt(5), other()]);
    }

    #[test]
    fn a_paused_replica_publishes_nothing_and_each_change_is_a_skip() {
        let (feed, mut received) = broadcast::channel(16);
        let source = FeedSource::new(ReplicaId::new(4, 0), feed, Arc::default());
        for paused in [true, true, false] {
            source.clone().set_paused(SHARD, paused);
            source.publish(SHARD, vec![ShardEvent::Outbox]);
        }
        let batches = std::iter::from_fn(|| received.try_recv().ok());
        let events: Vec<ShardEvent> = batches.flat_map(|batch| batch.events.to_vec()).collect();
        assert_eq!(events, [ShardEvent::Skipped, ShardEvent::Skipped, ShardEvent::Outbox]);
    }
}
