//! The feeds of shards for which this node has no voter. They are pulled from a node that has one, and only
//! while this node needs them. If events may have been missed, the feed contains [`ShardEvent::Skipped`], and
//! receivers read the log.
//!
//! The events are pulled, not pushed: a watcher that is slow or gone costs the other node one bounded queue
//! and nothing else.
//!
//! A silent feed may be a quiet shard or a broken link. So each feed, pulled or not, is confirmed twice a second by a read
//! barrier: see [`Cluster::feed_complete_at`](crate::Cluster::feed_complete_at).

use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, Weak};
use std::time::Duration;

use madang_model::id::ShardId;
use madang_rules::event::{FeedBatch, ShardEvent};
use parking_lot::Mutex;
use tokio::sync::broadcast;
use tokio::sync::broadcast::error::{RecvError, TryRecvError};
use tokio::time::{Instant, timeout_at};
use tokio_util::sync::CancellationToken;

use super::read_barrier::{ELECTED_WITHIN, round};
use super::remote_read::who_to_ask;
use crate::error::ClusterError;
use crate::peers::message::{PeerAnswer, PeerRequest};
use crate::reads::reader::{Freshness, stale};
use crate::replication::group_handle::GroupHandle;
use crate::replication::known_leader::Leader;
use crate::router::ClusterRouter;

/// How long a request waits for an event before the answer is empty.
const NEWS_WITHIN: Duration = Duration::from_millis(500);
/// How long to wait before another node is asked.
const ASK_AGAIN_AFTER: Duration = Duration::from_millis(100);
/// How often a feed is confirmed.
const CONFIRM_EVERY: Duration = Duration::from_millis(500);
/// Nodes of older formats cannot confirm a feed that is pulled from them. Each of their answers counts instead.
const CONFIRMED_SINCE_FORMAT: u32 = 7;
/// An answer with this many events takes no more.
const EVENTS_MAX: usize = 1_000;
/// An answer with this many bytes takes no more. The events of one write to the state always fit.
const BYTES_MAX: usize = 256 * 1024;
/// A watcher that has not asked for this long is forgotten.
const WATCHER_GONE_AFTER: Duration = Duration::from_secs(10);

/// What the answer to a request for events waits for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FeedWait {
    /// An event.
    News,
    /// A read barrier.
    Current,
}

/// The watchers of this node's replicas: node and group → the events that the node has not received yet.
#[derive(Default)]
struct FeedWatchers(Mutex<HashMap<(u64, u16), FeedWatcher>>);

/// The feeds that other nodes pull from this one.
#[derive(Default)]
pub(crate) struct RemoteFeeds {
    watchers: FeedWatchers,
}

impl RemoteFeeds {
    /// Answers a node that pulls a shard's feed from this one.
    pub(crate) async fn answer(
        &self,
        router: &ClusterRouter,
        from: u64,
        watch: (u16, u64),
        wait: FeedWait,
    ) -> Result<PeerAnswer, ClusterError> {
        self.watchers.answer(router, from, watch, wait).await
    }
}

struct FeedWatcher {
    id: u64,
    feed: broadcast::Receiver<FeedBatch>,
    asked: Instant,
    /// When this node last was sure to receive the shard's events itself.
    sure: Instant,
}

/// Confirms the feed of one shard. Pulls it from other nodes while it is needed and this node has no voter.
pub(crate) async fn run(router: Weak<ClusterRouter>, shard: ShardId, stop: CancellationToken) {
    let wanted = |router: Arc<ClusterRouter>| Some(router.groups.shard(shard).ok()?.feed_wanted.subscribe());
    let Some(mut wanted) = router.upgrade().and_then(wanted) else { return };
    let mut pull = FeedPull::default();
    let rounds = async {
        loop {
            let (began, is_wanted) = (Instant::now(), *wanted.borrow_and_update());
            let Some(router) = router.upgrade() else { return };
            let Ok(handle) = router.groups.shard(shard) else { return };
            let pause = if handle.voter().is_some() {
                pull = FeedPull::default();
                confirm_here(&router, handle).await
            } else if is_wanted {
                let Err(error) = pull.next(&router, handle, shard).await else { continue };
                tracing::debug!(%shard, %error, "nobody to watch the shard from");
                pull = FeedPull::default();
                began.elapsed() + ASK_AGAIN_AFTER
            } else {
                CONFIRM_EVERY
            };
            drop(router);
            if let Ok(Err(_)) = timeout_at(began + pause, wanted.changed()).await {
                return;
            }
        }
    };
    stop.run_until_cancelled(rounds).await;
}

/// Confirms the feed of this node's replica. Returns how soon to do it again.
async fn confirm_here(router: &ClusterRouter, handle: &GroupHandle) -> Duration {
    let began = Instant::now();
    if round(router, handle.id().0).await == Freshness::Stale {
        return ASK_AGAIN_AFTER;
    }
    handle.feed_complete_at.send_replace(Some(began));
    CONFIRM_EVERY
}

/// A feed that is being pulled.
#[derive(Default)]
struct FeedPull {
    /// 0: none yet.
    watch: u64,
    /// Stays the same as long as it answers.
    source: Option<u64>,
}

impl FeedPull {
    /// Puts the next events into the feed.
    async fn next(
        &mut self,
        router: &ClusterRouter,
        handle: &GroupHandle,
        shard: ShardId,
    ) -> Result<(), ClusterError> {
        let (group, watch, began) = (handle.id().0, self.watch, Instant::now());
        let is_due = handle.feed_complete_at.borrow().is_none_or(|at| began - at >= CONFIRM_EVERY);
        let request = match is_due && router.meta.format_version() >= CONFIRMED_SINCE_FORMAT {
            true => PeerRequest::CurrentFeed { group, watch },
            false => PeerRequest::Feed { group, watch },
        };
        let (next, events) = self.ask(router, group, &request).await?;
        // A new watch may have missed earlier events.
        let events = if next == watch { events } else { vec![ShardEvent::Skipped] };
        self.watch = next;
        if handle.voter().is_some() {
            return Ok(());
        }
        let is_complete = next != watch || is_due && has_space(&events);
        if !events.is_empty() {
            // An error only means that there are no receivers.
            let _ = handle.feed_in().send(FeedBatch { shard, events: Arc::new(events) });
        }
        if is_complete {
            handle.feed_complete_at.send_replace(Some(began));
        }
        Ok(())
    }

    /// Asks the current source, or any node that holds the shard.
    async fn ask(
        &mut self,
        router: &ClusterRouter,
        group: u16,
        request: &PeerRequest,
    ) -> Result<(u64, Vec<ShardEvent>), ClusterError> {
        let mut failure =
            ClusterError::Unavailable { why: "no node that holds the shard is linked".to_owned() };
        let asked = match self.source {
            Some(node) => vec![node],
            None => who_to_ask(router, group)?,
        };
        for node in asked {
            router.groups.resources().counters.feed_asked();
            match router.peers.ask(node, request.clone()).await {
                Ok(PeerAnswer::Feed { watch, events }) => {
                    self.source = Some(node);
                    return Ok((watch, events));
                }
                Ok(other) => failure = other.misfit(),
                Err(error) => failure = error,
            }
        }
        Err(failure)
    }
}

impl FeedWatchers {
    /// Answers a watcher with the events since its last request. If the id in the answer is not the
    /// watcher's, a new watch begins. Errors: `Unavailable` if this node may not receive the shard's events
    /// itself: the watcher would take its silence for the shard's.
    async fn answer(
        &self,
        router: &ClusterRouter,
        from: u64,
        (group, watch): (u16, u64),
        wait: FeedWait,
    ) -> Result<PeerAnswer, ClusterError> {
        let known = self.0.lock().remove(&(from, group)).filter(|watcher| watcher.id == watch);
        let (handle, now) = (router.groups.get(group)?, Instant::now());
        let unavailable =
            || ClusterError::Unavailable { why: "this node does not hear the shard".to_owned() };
        let hears = hears(router, handle).ok_or_else(unavailable)?;
        let Some(mut watcher) = known else {
            if !hears {
                return Err(unavailable());
            }
            let id = rand::random::<u64>().max(1);
            self.keep(from, group, FeedWatcher { id, feed: handle.feed(), asked: now, sure: now });
            return Ok(PeerAnswer::Feed { watch: id, events: Vec::new() });
        };
        if hears {
            watcher.sure = now;
        } else if now - watcher.sure > ELECTED_WITHIN {
            return Err(unavailable());
        }
        let first = match wait {
            FeedWait::News => news(&mut watcher.feed).await,
            FeedWait::Current if round(router, group).await == Freshness::Stale => return Err(stale()),
            FeedWait::Current => Vec::new(),
        };
        let events = with_waiting(first, &mut watcher.feed);
        let answer = PeerAnswer::Feed { watch, events };
        watcher.asked = Instant::now();
        self.keep(from, group, watcher);
        Ok(answer)
    }

    fn keep(&self, from: u64, group: u16, watcher: FeedWatcher) {
        let mut watchers = self.0.lock();
        watchers.retain(|_, watcher| watcher.asked.elapsed() < WATCHER_GONE_AFTER);
        watchers.insert((from, group), watcher);
    }
}

/// Whether this node receives a shard's events; `None`: it has no voter. During an election no node does, and
/// there are no events to miss.
fn hears(router: &ClusterRouter, handle: &GroupHandle) -> Option<bool> {
    let voters = handle.voter()?.group.members().voters;
    let voters: BTreeSet<u64> = voters.into_iter().map(|voter| voter.node()).collect();
    let mut reached = router.peers.linked();
    reached.insert(router.identity.node);
    Some(is_with_leader(handle.leader_now(), &voters, &reached))
}

/// Whether this node reaches the leader and a majority of the voters. A known leader is not enough: a node
/// that is cut off still believes in the last leader, and a leader that is cut off still believes in itself.
fn is_with_leader(leader: Leader, voters: &BTreeSet<u64>, reached: &BTreeSet<u64>) -> bool {
    let leader_is_reached = match leader {
        Leader::Here => true,
        Leader::Node(node) => reached.contains(&node),
        Leader::Unknown => false,
    };
    leader_is_reached && 2 * voters.intersection(reached).count() > voters.len()
}

/// Waits for the next events, for a while.
async fn news(feed: &mut broadcast::Receiver<FeedBatch>) -> Vec<ShardEvent> {
    match timeout_at(Instant::now() + NEWS_WITHIN, feed.recv()).await {
        Ok(Ok(batch)) => batch.events.to_vec(),
        Ok(Err(RecvError::Lagged(_))) => vec![ShardEvent::Skipped],
        Ok(Err(RecvError::Closed)) | Err(_) => Vec::new(),
    }
}

/// Adds the events that are there, until the answer is full.
fn with_waiting(mut events: Vec<ShardEvent>, feed: &mut broadcast::Receiver<FeedBatch>) -> Vec<ShardEvent> {
    while has_space(&events) {
        match feed.try_recv() {
            Ok(batch) => events.extend(batch.events.iter().cloned()),
            Err(TryRecvError::Lagged(_)) => events.push(ShardEvent::Skipped),
            Err(TryRecvError::Empty | TryRecvError::Closed) => break,
        }
    }
    events
}

/// Whether an answer would have taken more events: then it has all that there were.
fn has_space(events: &[ShardEvent]) -> bool {
    events.len() < EVENTS_MAX && events.iter().map(weight).sum::<usize>() < BYTES_MAX
}

/// The approximate size of an event in an answer, in bytes.
fn weight(event: &ShardEvent) -> usize {
    const BASE: usize = 128;
    match event {
        ShardEvent::Room(event) => BASE + event.approx_bytes(),
        _ => BASE,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_is_with_the_leader_if_it_reaches_it_and_both_a_majority() {
        let voters = [1, 2, 3].into();
        for (leader, reached, is_with) in [
            (Leader::Here, vec![1, 2], true),
            (Leader::Here, vec![1, 7, 8], false),
            (Leader::Node(2), vec![1, 2], true),
            (Leader::Node(2), vec![1, 3], false),
            (Leader::Node(2), vec![1], false),
            (Leader::Unknown, vec![1, 2, 3], false),
        ] {
            let found = is_with_leader(leader, &voters, &reached.iter().copied().collect());
            assert_eq!(found, is_with, "{leader:?}, {reached:?}");
        }
    }
}
