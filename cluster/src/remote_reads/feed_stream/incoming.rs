//! Receives the feed of one shard: chooses a source, and puts its frames into the feed of this node.
//!
//! The stream follows the shard's leader, which confirms it without asking anybody, and learns from its topics where typing and
//! the parts of live messages have listeners.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures_util::future::BoxFuture;
use futures_util::stream::FuturesOrdered;
use futures_util::{FutureExt, StreamExt};
use madang_model::id::ShardId;
use madang_rules::event::{FeedBatch, ShardEvent};
use tokio::sync::mpsc;
use tokio::time::{Instant, MissedTickBehavior, interval_at};

use super::receiver::{AskedConfirmation, FeedReceiver};
use crate::error::ClusterError;
use crate::peers::feed_request::{FeedControl, FeedOpening, TopicChange, topics_max};
use crate::peers::message::{PeerAnswer, PeerRequest, PeerTold};
use crate::remote_reads::remote_feed::CONFIRM_EVERY;
use crate::remote_reads::remote_read::who_to_ask;
use crate::replication::feed_history::StreamedFrame;
use crate::replication::group_handle::GroupHandle;
use crate::replication::known_leader::Leader;
use crate::replication::raft::RaftGroup;
use crate::router::ClusterRouter;

/// Frames that wait to be taken: more than a source's window holds.
const FRAMES_MAX: usize = 32 * 1024;
/// With more topics, a stream begins as the whole feed, so that it does not wait for their list.
const OPENING_TOPICS_MAX: usize = 1_000;
/// So many topics are about 4 KB, which hold up no confirmation on a slow line.
const FEW_TOPICS: usize = 100;
/// With so many requests under way, new topics wait for the next frame or response, and then share a request.
const REQUESTS_EAGER: usize = 8;
/// With so many, everything waits.
const REQUESTS_MAX: usize = 256;
const _: () = assert!(REQUESTS_EAGER <= REQUESTS_MAX);
/// A stream moves to a new leader only after this time: a move pauses it for a round trip, and the commands that have waited for
/// the leader should not meet that too.
const MOVE_AFTER: Duration = Duration::from_secs(5);

/// A feed that is streamed to this node. `None`: it begins with a skip.
#[derive(Default)]
pub(crate) struct IncomingFeed(Option<FeedReceiver>);

/// One stream. It is closed when this is dropped.
struct IncomingStream<'a> {
    router: &'a ClusterRouter,
    handle: &'a GroupHandle,
    shard: ShardId,
    source: u64,
    id: u64,
    frames: mpsc::Receiver<StreamedFrame>,
    requests: FuturesOrdered<BoxFuture<'static, ControlResponse>>,
}

type ControlResponse = (Option<AskedConfirmation>, Result<PeerAnswer, ClusterError>);

/// Hands a frame to the task of its shard, which notices if one is missing.
pub(crate) fn take_frame(router: &ClusterRouter, group: u16, frame: StreamedFrame) {
    if let Ok(handle) = router.groups.get(group)
        && let Some(frames) = &*handle.frames.lock()
    {
        let _ = frames.try_send(frame);
    }
}

impl IncomingFeed {
    /// Follows one stream to its end. Errors: the next try should wait a moment.
    pub(crate) async fn follow(
        &mut self,
        router: &ClusterRouter,
        handle: &GroupHandle,
        shard: ShardId,
    ) -> Result<(), ClusterError> {
        let mut failure =
            ClusterError::Unavailable { why: "no linked node can continue the feed".to_owned() };
        let mut is_lost = false;
        for source in who_to_ask(router, handle.id().0)? {
            let (mut stream, began) = (IncomingStream::new(router, handle, shard, source), Instant::now());
            match stream.open(self.0.as_ref().map(FeedReceiver::entries)).await {
                Ok(PeerAnswer::Current { entries }) => {
                    stream.publish(vec![if self.0.is_some() {
                        ShardEvent::Continued
                    } else {
                        ShardEvent::Skipped
                    }]);
                    let receiver = self.0.get_or_insert_with(|| FeedReceiver::after(entries));
                    receiver.confirmed(receiver.asks(began), entries);
                    let ended = stream.run(receiver, began).await;
                    tracing::debug!(%shard, source, ?ended, "a stream of the feed has ended");
                    return if began.elapsed() < CONFIRM_EVERY { ended } else { Ok(()) };
                }
                Ok(PeerAnswer::FeedNotKept) => is_lost = true,
                other => failure = other.map_or_else(|error| error, PeerAnswer::misfit),
            }
        }
        if self.0.take_if(|_| is_lost).is_some() {
            tracing::info!(%shard, "no node has the events that the feed has missed: reading the rows instead");
            return Ok(());
        }
        Err(failure)
    }
}

impl<'a> IncomingStream<'a> {
    fn new(router: &'a ClusterRouter, handle: &'a GroupHandle, shard: ShardId, source: u64) -> Self {
        let (arrived, frames) = mpsc::channel(FRAMES_MAX);
        *handle.frames.lock() = Some(arrived);
        Self { router, handle, shard, source, id: rand::random(), frames, requests: FuturesOrdered::new() }
    }

    fn open(&self, after: Option<u64>) -> BoxFuture<'static, Result<PeerAnswer, ClusterError>> {
        let mut wanted = self.router.topics.lock();
        wanted.by(self.router.groups.slots()).new_watch(self.shard);
        let topics = match wanted.count(self.shard) <= OPENING_TOPICS_MAX {
            true => wanted.tell(self.shard, OPENING_TOPICS_MAX),
            false => TopicChange::All,
        };
        drop(wanted);
        self.ask(PeerRequest::OpenFeed(FeedOpening {
            group: self.handle.id().0,
            stream: self.id,
            after,
            topics,
        }))
    }

    /// Returns when this node needs no stream, or another.
    async fn run(&mut self, receiver: &mut FeedReceiver, began: Instant) -> Result<(), ClusterError> {
        receiver.reopened().into_iter().for_each(|control| self.send(control, None));
        let mut turns = interval_at(began + CONFIRM_EVERY, CONFIRM_EVERY);
        turns.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let (mut linked, mut at_leader) = (self.router.peers.watch_linked(), Instant::now());
        while self.router.peers.is_linked(self.source) {
            let under_way = self.requests.len();
            tokio::select! {
                biased;
                Some((asked, response)) = self.requests.next() => match (asked, response?) {
                    (Some(asked), PeerAnswer::Current { entries }) => receiver.confirmed(asked, entries),
                    (None, PeerAnswer::Current { .. }) => {}
                    (_, other) => return Err(other.misfit()),
                },
                _ = turns.tick(), if under_way < REQUESTS_MAX => {
                    if !self.has_better_source() {
                        at_leader = Instant::now();
                    }
                    if at_leader.elapsed() > MOVE_AFTER || !*self.handle.feed_wanted.borrow() {
                        break;
                    }
                    self.confirm(receiver)?;
                }
                Some(frame) = self.frames.recv(), if under_way < REQUESTS_MAX => self.take(receiver, frame)?,
                () = self.handle.topic_added.notified(), if under_way < REQUESTS_EAGER => self.add_topics(receiver)?,
                _ = linked.changed() => {}
            }
            if self.votes() {
                break;
            }
            *self.handle.streamed.lock() = receiver.streamed();
            if let Some(at) = receiver.complete_at() {
                if self.handle.has_read_stale.swap(false, Ordering::Relaxed) {
                    self.publish(vec![ShardEvent::Skipped]);
                }
                self.handle.feed_complete_at.send_replace(Some(at));
            }
        }
        Ok(())
    }

    fn take(&mut self, receiver: &mut FeedReceiver, frame: StreamedFrame) -> Result<(), ClusterError> {
        if frame.stream != self.id {
            return Ok(());
        }
        self.add_topics(receiver)?;
        self.router.groups.resources().counters.feed_pulled(frame.events.len());
        let lost = || ClusterError::Unavailable { why: "a frame of the feed is lost".to_owned() };
        self.publish(receiver.take(frame).ok_or_else(lost)?);
        if receiver.owes_acknowledgement() {
            self.send(receiver.control(None), None);
        }
        Ok(())
    }

    /// Tells the source of the topics that it leaves out, if there are any.
    fn add_topics(&mut self, receiver: &mut FeedReceiver) -> Result<(), ClusterError> {
        if self.router.topics.lock().by(self.router.groups.slots()).has_untold(self.shard) {
            self.send(receiver.control(Some(self.next_topics()?)), None);
        }
        Ok(())
    }

    /// Asks for a confirmation. A few removed topics share its request. Any other change follows behind it.
    fn confirm(&mut self, receiver: &mut FeedReceiver) -> Result<(), ClusterError> {
        let now = Instant::now();
        self.add_topics(receiver)?;
        let asked = Some(receiver.asks(now));
        match self.next_topics()? {
            TopicChange::Changed { added, removed } if added.is_empty() && removed.len() <= FEW_TOPICS => {
                let change = (!removed.is_empty()).then_some(TopicChange::Changed { added, removed });
                self.send(receiver.control(change), asked);
            }
            change => {
                self.send(receiver.control(None), asked);
                self.send(receiver.control(Some(change)), None);
            }
        }
        Ok(())
    }

    /// Errors: too many topics have changed for one request. Only a new stream brings what the frames under way leave out.
    fn next_topics(&self) -> Result<TopicChange, ClusterError> {
        let mut wanted = self.router.topics.lock();
        let filters = wanted.by(self.router.groups.slots()).is_filtered(self.shard);
        let change = wanted.tell(self.shard, topics_max(self.router.identity.node));
        if filters && !matches!(change, TopicChange::Changed { .. }) {
            return Err(ClusterError::Unavailable { why: "too many topics have changed".to_owned() });
        }
        Ok(change)
    }

    fn send(&mut self, control: FeedControl, asked: Option<AskedConfirmation>) {
        let control = FeedControl { confirms: asked.is_some(), ..control };
        let response =
            self.ask(PeerRequest::ControlFeed { group: self.handle.id().0, stream: self.id, control });
        self.requests.push_back(response.map(move |response| (asked, response)).boxed());
    }

    fn ask(&self, request: PeerRequest) -> BoxFuture<'static, Result<PeerAnswer, ClusterError>> {
        self.router.groups.resources().counters.feed_asked();
        self.router.peers.ask_now(self.source, request)
    }

    fn publish(&self, events: Vec<ShardEvent>) {
        if !events.is_empty() && !self.votes() {
            self.handle.note_read_elsewhere();
            // An error only means that there are no receivers.
            let _ = self.handle.feed_in().send(FeedBatch { shard: self.shard, events: Arc::new(events) });
        }
    }

    fn has_better_source(&self) -> bool {
        matches!(self.handle.leader_now(), Leader::Node(node) if node != self.source && self.router.peers.is_linked(node))
    }

    fn votes(&self) -> bool {
        self.handle.with_group(RaftGroup::has_vote) == Some(true)
    }
}

impl Drop for IncomingStream<'_> {
    fn drop(&mut self) {
        self.router
            .peers
            .tell([self.source], &PeerTold::CloseFeed { group: self.handle.id().0, stream: self.id });
    }
}
