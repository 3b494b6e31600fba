//! The feeds of shards for which this node has no voter. They are pulled from a node that has one, and only
//! while this node needs them. If events may have been missed, the feed contains [`ShardEvent::Skipped`], and
//! receivers read the log.
//!
//! From format 13 on they are [streamed](super::feed_stream). The rest of this file serves the formats before, in which
//! each response needs a request.
//!
//! Only the events of the [wanted topics](crate::Cluster::want_topic) are sent. Invariant: an event is left out only if its
//! topic was not wanted at some moment after it was applied. So an answer that leaves something out is dropped if topics were
//! added while it was on its way, and is asked for [again](FeedWait::Again). The second answer always counts: all its events
//! were applied before it was asked for.
//!
//! A silent feed may be a quiet shard or a broken link. So each feed, pulled or not, is confirmed twice a second by a read
//! barrier: see [`Cluster::feed_complete_at`](crate::Cluster::feed_complete_at).

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::convert::Infallible;
use std::future::pending;
use std::sync::{Arc, Weak};
use std::time::Duration;

use madang_model::Since;
use madang_model::id::ShardId;
use madang_rules::event::{FeedBatch, ShardEvent};
use madang_rules::meta::MetaRow;
use madang_rules::slots::SlotMap;
use parking_lot::Mutex;
use tokio::sync::broadcast::error::{RecvError, TryRecvError};
use tokio::sync::{Notify, broadcast};
use tokio::time::{Instant, timeout_at};
use tokio_util::sync::CancellationToken;

use super::feed_filter::{FeedFilter, WatchedTopics, has_space};
use super::feed_stream::{IncomingFeed, ServedStreams};
use super::read_barrier::{ELECTED_WITHIN, round};
use super::remote_read::who_to_ask;
use crate::error::ClusterError;
use crate::peers::feed_request::{FeedTopic, FeedWait, TopicChange, topics_max};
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
pub(super) const CONFIRM_EVERY: Duration = Duration::from_millis(500);
/// How often a voter's feed is confirmed here as long as [`super::feed_confirmation`] does it.
const CONFIRM_ALONE_EVERY: Duration = Duration::from_secs(60);
/// A watcher that has not asked for this long is forgotten.
pub(super) const WATCHER_GONE_AFTER: Duration = Duration::from_secs(10);

/// The feeds that other nodes pull from this one, by node and group.
#[derive(Default)]
pub(crate) struct RemoteFeeds {
    pub(crate) streams: ServedStreams,
    /// Those whose request is not being answered.
    watchers: Mutex<HashMap<(u64, u16), FeedWatcher>>,
    /// All watchers, by group and node.
    index: Mutex<BTreeMap<(u16, u64), WatcherEntry>>,
}

/// What others need of a watcher, also while its request is being answered.
struct WatcherEntry {
    /// Ends its wait for news.
    wait_end: Weak<Notify>,
    topics: Weak<WatchedTopics>,
    asked: Instant,
}

struct FeedWatcher {
    id: u64,
    feed: broadcast::Receiver<FeedBatch>,
    filter: FeedFilter,
    wait_end: Arc<Notify>,
    asked: Instant,
    /// When this node last was sure to receive the shard's events itself.
    sure: Instant,
}

/// Confirms the feed of one shard. Pulls it from other nodes while it is needed and this node has no voter.
pub(crate) async fn run(router: Weak<ClusterRouter>, shard: ShardId, stop: CancellationToken) {
    let wanted = |router: Arc<ClusterRouter>| Some(router.groups.shard(shard).ok()?.feed_wanted.subscribe());
    let Some(mut wanted) = router.upgrade().and_then(wanted) else { return };
    let (mut pull, mut stream) = (FeedPull::default(), IncomingFeed::default());
    let rounds = async {
        loop {
            let (began, is_wanted) = (Instant::now(), *wanted.borrow_and_update());
            let Some(router) = router.upgrade() else { return };
            let Ok(handle) = router.groups.shard(shard) else { return };
            let pause = if handle.voter().is_some() {
                (pull, stream) = Default::default();
                confirm_here(&router, handle).await
            } else if is_wanted {
                let followed = match router.meta.supports(Since::ContinuedFeeds) {
                    true => stream.follow(&router, handle, shard).await,
                    false => pull.next(&router, handle, shard).await,
                };
                let Err(error) = followed else { continue };
                tracing::debug!(%shard, %error, "nobody to watch the shard from");
                pull = FeedPull::default();
                began.elapsed() + ASK_AGAIN_AFTER
            } else {
                stream = IncomingFeed::default();
                CONFIRM_EVERY
            };
            let unconfirmed = Arc::clone(&handle.unconfirmed);
            drop(router);
            tokio::select! {
                changed = timeout_at(began + pause, wanted.changed()) => if let Ok(Err(_)) = changed { return },
                () = unconfirmed.notified() => {}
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
    handle.note_feed_complete(began);
    // After an election the time at which the round began is long ago.
    if began.elapsed() < CONFIRM_EVERY { CONFIRM_ALONE_EVERY } else { Duration::ZERO }
}

/// A feed that is being pulled.
#[derive(Default)]
struct FeedPull {
    /// 0: none yet.
    watch: u64,
    /// Stays the same as long as it answers.
    source: Option<u64>,
}

/// The answer of a source.
struct PulledEvents {
    watch: u64,
    events: Vec<ShardEvent>,
    /// Whether no further events were waiting.
    has_all: bool,
}

impl FeedPull {
    /// Puts the next events into the feed.
    async fn next(
        &mut self,
        router: &ClusterRouter,
        handle: &GroupHandle,
        shard: ShardId,
    ) -> Result<(), ClusterError> {
        let (watch, began) = (self.watch, Instant::now());
        let is_due = handle.feed_complete_at.borrow().is_none_or(|at| began - at >= CONFIRM_EVERY);
        let wait = match is_due && router.meta.supports(Since::ConfirmedFeeds) {
            true => FeedWait::Current,
            false => FeedWait::News,
        };
        let source = self.source.filter(|_| wait == FeedWait::News);
        let mut pulled = tokio::select! {
            biased;
            pulled = self.ask(router, handle, shard, wait) => pulled?,
            never = end_wait_for_new_topics(router, handle, shard, source) => match never {},
        };
        if pulled.leaves_out() && has_new_topics(router, shard) {
            let had_all = pulled.has_all;
            pulled = self.ask(router, handle, shard, FeedWait::Again).await?;
            pulled.has_all &= had_all;
        }
        let is_complete = pulled.watch != watch || is_due && pulled.has_all;
        if pulled.watch != watch {
            // A new watch may have missed earlier events.
            (self.watch, pulled.events) = (pulled.watch, vec![ShardEvent::Skipped]);
            router.topics.lock().by(router.groups.slots()).new_watch(shard);
        }
        if handle.voter().is_some() {
            return Ok(());
        }
        handle.note_read_elsewhere();
        if !pulled.events.is_empty() {
            // An error only means that there are no receivers.
            let _ = handle.feed_in().send(FeedBatch { shard, events: Arc::new(pulled.events) });
        }
        if is_complete {
            handle.feed_complete_at.send_replace(Some(began));
        }
        Ok(())
    }

    /// Asks the current source, or any node that holds the shard. After an error the watch must be given up: the source may
    /// lack a change of the topics.
    async fn ask(
        &mut self,
        router: &ClusterRouter,
        handle: &GroupHandle,
        shard: ShardId,
        wait: FeedWait,
    ) -> Result<PulledEvents, ClusterError> {
        let (group, watch, counters) = (handle.id().0, self.watch, &router.groups.resources().counters);
        let request = if watch != 0 && router.meta.supports(Since::FilteredFeeds) {
            let topics =
                router.topics.lock().by(router.groups.slots()).tell(shard, topics_max(router.identity.node));
            PeerRequest::FeedByTopic { group, watch, wait, topics }
        } else if wait == FeedWait::Current {
            PeerRequest::CurrentFeed { group, watch }
        } else {
            PeerRequest::Feed { group, watch }
        };
        let mut failure =
            ClusterError::Unavailable { why: "no node that holds the shard is linked".to_owned() };
        let asked = match self.source {
            Some(node) => vec![node],
            None => who_to_ask(router, group)?,
        };
        for node in asked {
            counters.feed_asked();
            match router.peers.ask(node, request.clone()).await.and_then(PulledEvents::of) {
                Ok(pulled) => {
                    self.source = Some(node);
                    counters.feed_pulled(pulled.events.len() - usize::from(pulled.leaves_out()));
                    return Ok(pulled);
                }
                Err(error) => failure = error,
            }
        }
        Err(failure)
    }
}

impl PulledEvents {
    fn of(answer: PeerAnswer) -> Result<Self, ClusterError> {
        match answer {
            PeerAnswer::Feed { watch, events } => Ok(Self { watch, has_all: has_space(&events), events }),
            PeerAnswer::FeedByTopic { watch, events, has_all } => Ok(Self { watch, events, has_all }),
            other => Err(other.misfit()),
        }
    }

    fn leaves_out(&self) -> bool {
        matches!(self.events.last(), Some(ShardEvent::LeftOut { .. }))
    }
}

/// Whether topics are wanted whose events the source leaves out.
fn has_new_topics(router: &ClusterRouter, shard: ShardId) -> bool {
    router.topics.lock().by(router.groups.slots()).has_untold(shard)
}

/// Has a source that waits for news answer as soon as there are new topics, so that it can be told of them.
async fn end_wait_for_new_topics(
    router: &ClusterRouter,
    handle: &GroupHandle,
    shard: ShardId,
    source: Option<u64>,
) -> Infallible {
    if let Some(source) = source.filter(|_| router.meta.supports(Since::FilteredFeeds)) {
        while !has_new_topics(router, shard) {
            handle.topic_added.notified().await;
        }
        // If this is lost, the wait ends by itself.
        let _ = router.peers.ask(source, PeerRequest::EndFeedWait { group: handle.id().0 }).await;
    }
    pending().await
}

impl RemoteFeeds {
    /// Answers a watcher with the events of its topics since its last request. If the id in the answer is not the
    /// watcher's, a new watch of the whole feed begins. Errors: `Unavailable` if this node may not receive the shard's events
    /// itself: the watcher would take its silence for the shard's.
    pub(crate) async fn answer(
        &self,
        router: &ClusterRouter,
        (from, group): (u64, u16),
        watch: u64,
        wait: FeedWait,
        topics: TopicChange,
    ) -> Result<PeerAnswer, ClusterError> {
        let known = self.watchers.lock().remove(&(from, group)).filter(|watcher| watcher.id == watch);
        let (handle, now) = (router.groups.get(group)?, Instant::now());
        let unavailable =
            || ClusterError::Unavailable { why: "this node does not hear the shard".to_owned() };
        let hears = hears(router, handle).ok_or_else(unavailable)?;
        let Some(mut watcher) = known else {
            if !hears {
                return Err(unavailable());
            }
            let watch = self.begin_watch((from, group), handle.feed());
            return Ok(PeerAnswer::FeedByTopic { watch, events: Vec::new(), has_all: true });
        };
        if hears {
            watcher.sure = now;
        } else if now - watcher.sure > ELECTED_WITHIN {
            return Err(unavailable());
        }
        watcher.filter.begin_answer(topics, wait);
        match wait {
            FeedWait::News => watcher.wait_for_news().await,
            FeedWait::Current if round(router, group).await == Freshness::Stale => return Err(stale()),
            FeedWait::Current | FeedWait::Again => {}
        }
        if wait != FeedWait::Again {
            watcher.take_waiting();
        }
        let (has_all, events) = (watcher.filter.has_space(), watcher.filter.end_answer());
        watcher.asked = Instant::now();
        self.keep((from, group), watcher);
        Ok(PeerAnswer::FeedByTopic { watch, events, has_all })
    }

    /// The same for a request without topics, in the form that all releases read.
    pub(crate) async fn answer_whole(
        &self,
        router: &ClusterRouter,
        watcher: (u64, u16),
        watch: u64,
        wait: FeedWait,
    ) -> Result<PeerAnswer, ClusterError> {
        let answer = self.answer(router, watcher, watch, wait, TopicChange::All).await?;
        let PulledEvents { watch, events, .. } = PulledEvents::of(answer)?;
        Ok(PeerAnswer::Feed { watch, events })
    }

    /// Ends a watcher's wait for news, or else its next one.
    pub(crate) fn end_wait(&self, (node, group): (u64, u16)) -> PeerAnswer {
        if let Some(wait_end) =
            self.index.lock().get(&(group, node)).and_then(|entry| entry.wait_end.upgrade())
        {
            wait_end.notify_one();
        }
        PeerAnswer::FeedWaitEnded
    }

    /// The nodes that pull a topic from this one, also as part of a whole feed.
    pub(crate) fn watchers_of(&self, topic: &FeedTopic, slots: SlotMap) -> Vec<u64> {
        let group = MetaRow::shard_group(topic.shard(slots)).0;
        let pulls = |entry: &WatcherEntry| {
            let Some(topics) = entry.topics.upgrade() else { return false };
            let is_wanted = topics.read().as_ref().is_none_or(|topics| topics.contains(topic));
            is_wanted && entry.asked.elapsed() < WATCHER_GONE_AFTER
        };
        let mut nodes = self.streams.who_wants(topic, slots);
        let index = self.index.lock();
        let of_group = index.range((group, 0)..=(group, u64::MAX));
        nodes.extend(of_group.filter(|(_, entry)| pulls(entry)).map(|((_, node), _)| (*node, true)));
        nodes.into_iter().filter_map(|(node, wants)| wants.then_some(node)).collect()
    }

    /// Ends all watches of a node.
    pub(crate) fn forget(&self, node: u64) {
        let mut index = self.index.lock();
        index.retain(|(_, watcher), _| *watcher != node);
        self.watchers.lock().retain(|(watcher, _), _| *watcher != node);
    }

    fn begin_watch(&self, (node, group): (u64, u16), feed: broadcast::Receiver<FeedBatch>) -> u64 {
        let (id, now, wait_end) = (rand::random::<u64>().max(1), Instant::now(), Arc::new(Notify::new()));
        let filter = FeedFilter::new(topics_max(node));
        let entry = WatcherEntry { wait_end: Arc::downgrade(&wait_end), topics: filter.topics(), asked: now };
        let mut index = self.index.lock();
        index.retain(|_, entry| entry.wait_end.strong_count() > 0);
        index.insert((group, node), entry);
        drop(index);
        self.keep((node, group), FeedWatcher { id, feed, filter, wait_end, asked: now, sure: now });
        id
    }

    /// Keeps a watcher until its next request, unless it was forgotten or replaced meanwhile.
    fn keep(&self, (node, group): (u64, u16), watcher: FeedWatcher) {
        let mut index = self.index.lock();
        let Some(entry) = index.get_mut(&(group, node)) else { return };
        if !entry.topics.ptr_eq(&watcher.filter.topics()) {
            return;
        }
        entry.asked = watcher.asked;
        let mut watchers = self.watchers.lock();
        watchers.retain(|_, watcher| watcher.asked.elapsed() < WATCHER_GONE_AFTER);
        watchers.insert((node, group), watcher);
    }
}

impl FeedWatcher {
    /// Waits for an event of its topics, for a while.
    async fn wait_for_news(&mut self) {
        let until = Instant::now() + NEWS_WITHIN;
        while self.filter.waits() {
            let received = tokio::select! {
                biased;
                () = self.wait_end.notified() => return,
                received = timeout_at(until, self.feed.recv()) => received,
            };
            match received {
                Ok(Ok(batch)) => self.filter.push(batch.events),
                Ok(Err(RecvError::Lagged(_))) => self.filter.push(Arc::new(vec![ShardEvent::Skipped])),
                Ok(Err(RecvError::Closed)) | Err(_) => return,
            }
        }
    }

    /// Adds the events that are there, until the answer is full.
    fn take_waiting(&mut self) {
        while self.filter.has_space() {
            match self.feed.try_recv() {
                Ok(batch) => self.filter.push(batch.events),
                Err(TryRecvError::Lagged(_)) => self.filter.push(Arc::new(vec![ShardEvent::Skipped])),
                Err(TryRecvError::Empty | TryRecvError::Closed) => break,
            }
        }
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

#[cfg(test)]
mod tests {
    use madang_model::id::RoomId;

    use super::*;

    #[test]
    fn a_watcher_is_found_by_its_topics_also_while_it_is_answered_until_it_is_forgotten() {
        let (feeds, sender) = (RemoteFeeds::default(), broadcast::channel::<FeedBatch>(1).0);
        let topic = |room| FeedTopic::Room(RoomId([room; 16]));
        let watchers_of = |room| feeds.watchers_of(&topic(room), SlotMap::new(1));
        for key in [(7, 1), (8, 1), (9, 2)] {
            feeds.begin_watch(key, sender.subscribe());
        }
        let mut answered = feeds.watchers.lock().remove(&(7, 1)).unwrap();
        answered.filter.begin_answer(TopicChange::Only(vec![topic(1)]), FeedWait::News);
        assert_eq!((watchers_of(1), watchers_of(2)), (vec![7, 8], vec![8]));
        (7..=9).for_each(|node| feeds.forget(node));
        feeds.keep((7, 1), answered);
        assert!(feeds.watchers.lock().is_empty() && feeds.index.lock().is_empty());
    }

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
