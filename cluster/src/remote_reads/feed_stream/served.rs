//! The streams of which this node is the source. One task for each shard serves all of them.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_link::{Lane, is_gateway};
use madang_model::id::ShardId;
use madang_rules::meta::MetaRow;
use madang_rules::slots::SlotMap;
use madang_supervision::TaskGuard;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep};

use super::sender::FeedSender;
use crate::error::ClusterError;
use crate::peers::feed_request::{FeedControl, FeedOpening, FeedTopic, topics_max};
use crate::peers::message::{PeerAnswer, PeerTold, encode_with_shards, number};
use crate::reads::reader::{Freshness, stale};
use crate::remote_reads::feed_filter::TopicSet;
use crate::remote_reads::read_barrier::{is_with_majority, round};
use crate::replication::feed_history::FeedHistory;
use crate::replication::raft::RaftGroup;
use crate::router::ClusterRouter;

/// After sending to several nodes, the task gathers events for this long for each further one. A frame costs far more than an
/// event in it, and so the frames in a second hardly grow with the number of gateways.
const GATHER_FOR_EACH: Duration = Duration::from_millis(4);
/// The limit of that.
const GATHER_MAX: Duration = Duration::from_millis(40);
const _: () = assert!(GATHER_FOR_EACH.as_millis() <= GATHER_MAX.as_millis());
/// A stream ends if its receiver has sent no request for this long.
const RECEIVER_GONE_AFTER: Duration = Duration::from_secs(10);

/// The receiving node, and the number that it has given the stream.
type ServedKey = (u64, u64);

/// By group.
#[derive(Default)]
pub(crate) struct ServedStreams(Mutex<BTreeMap<u16, (Arc<GroupStreams>, TaskGuard)>>);

struct GroupStreams {
    group: u16,
    senders: Mutex<BTreeMap<ServedKey, FeedSender>>,
    opened: Notify,
}

/// Has the replicas keep their recent events while a node without a voter is linked. To be called regularly.
pub(crate) fn keep_histories(router: &ClusterRouter) {
    let (linked, shards, now) = (router.peers.linked_all(), router.groups.slots().shards(), Instant::now());
    let is_wanted = linked.iter().any(|node| is_gateway(*node))
        || linked.len() >= router.meta.now().holders(MetaRow::shard_group(ShardId(0))).len();
    for handle in router.groups.all() {
        handle.with_group(|group| {
            if is_wanted {
                group.feed_history().want(now);
            }
            group.feed_history().trim(shards, now);
        });
    }
}

impl ServedStreams {
    /// Opens a stream. After the barrier this replica has all that the receiver has had from any other.
    pub(crate) async fn open(
        &self,
        router: &Arc<ClusterRouter>,
        node: u64,
        opening: FeedOpening,
    ) -> Result<PeerAnswer, ClusterError> {
        let FeedOpening { group, stream, after, topics: change } = opening;
        let entries = pass_barrier(router, group).await?;
        let after = after.unwrap_or(entries);
        if history_of(router, group)?.read(after, 0).is_none() {
            return Ok(PeerAnswer::FeedNotKept);
        }
        let mut topics = TopicSet::new(topics_max(node));
        topics.change(change);
        let streams =
            Arc::clone(&self.0.lock().entry(group).or_insert_with(|| GroupStreams::start(router, group)).0);
        streams.senders.lock().insert((node, stream), FeedSender::new(stream, after, topics, Instant::now()));
        streams.opened.notify_one();
        streams.confirm(router, (node, stream), entries)
    }

    /// Takes a request of a receiver during the call, which keeps their order. Only the barrier is waited for.
    pub(crate) fn control(
        &self,
        router: &Arc<ClusterRouter>,
        group: u16,
        key: ServedKey,
        control: FeedControl,
    ) -> BoxFuture<'static, Result<PeerAnswer, ClusterError>> {
        let (router, confirms) = (Arc::clone(router), control.confirms);
        let taken = self.of(group).ok_or_else(ended).and_then(|streams| {
            let entries = streams.step(&router, key, |sender, history, now| {
                sender.control(control, history, now);
                sender.advance(history, now)
            })?;
            Ok((streams, entries))
        });
        async move {
            let (streams, entries) = taken?;
            if !confirms {
                return Ok(PeerAnswer::Current { entries });
            }
            let entries = pass_barrier(&router, group).await?;
            streams.confirm(&router, key, entries)
        }
        .boxed()
    }

    pub(crate) fn close(&self, group: u16, key: ServedKey) {
        if let Some(streams) = self.of(group) {
            streams.senders.lock().remove(&key);
        }
    }

    /// Ends all streams to a node.
    pub(crate) fn forget(&self, node: u64) {
        for (streams, _) in self.0.lock().values() {
            streams.senders.lock().retain(|(receiver, _), _| *receiver != node);
        }
    }

    /// The nodes that get the feed of a topic's shard from this one, and whether they want the topic.
    pub(crate) fn who_wants(&self, topic: &FeedTopic, slots: SlotMap) -> BTreeMap<u64, bool> {
        let mut nodes = BTreeMap::new();
        if let Some(streams) = self.of(MetaRow::shard_group(topic.shard(slots)).0) {
            for ((node, _), sender) in streams.senders.lock().iter() {
                *nodes.entry(*node).or_insert(false) |= sender.has_topic(topic);
            }
        }
        nodes
    }

    fn of(&self, group: u16) -> Option<Arc<GroupStreams>> {
        self.0.lock().get(&group).map(|(streams, _)| Arc::clone(streams))
    }
}

impl GroupStreams {
    fn start(router: &Arc<ClusterRouter>, group: u16) -> (Arc<Self>, TaskGuard) {
        let streams = Arc::new(Self { group, senders: Mutex::default(), opened: Notify::new() });
        let served = Arc::clone(&streams);
        let run = move |router| Arc::clone(&served).run(router);
        (streams, router.groups.options().supervisor().start_on("feed streams", router, run))
    }

    async fn run(self: Arc<Self>, router: Weak<ClusterRouter>) {
        let calls = router.upgrade().and_then(|router| Some(router.groups.get(self.group).ok()?.calls()));
        let Some(mut written) = calls.map(|calls| calls.replica_changed.subscribe()) else { return };
        while let Some(receivers) = router.upgrade().map(|router| self.advance_all(&router)) {
            if receivers > 1 {
                sleep(GATHER_MAX.min(GATHER_FOR_EACH * (receivers - 1))).await;
            }
            if self.senders.lock().is_empty() {
                self.opened.notified().await;
            } else if written.changed().await.is_err() {
                return;
            }
        }
    }

    /// Sends the new events, and returns to how many nodes. A receiver learns of the end of its stream with its next request.
    fn advance_all(&self, router: &ClusterRouter) -> u32 {
        let (history, now, mut receivers) = (history_of(router, self.group), Instant::now(), 0);
        self.senders.lock().retain(|(node, _), sender| {
            let has_advanced = history.as_ref().is_ok_and(|history| sender.advance(history, now).is_some());
            receivers += u32::from(!sender.frames.is_empty());
            has_advanced
                && now - sender.heard_at < RECEIVER_GONE_AFTER
                && self.send(router, *node, sender).is_ok()
        });
        receivers
    }

    /// Sends a frame that covers the entries of a barrier, if the window allows, and makes the response.
    fn confirm(
        &self,
        router: &ClusterRouter,
        key: ServedKey,
        entries: u64,
    ) -> Result<PeerAnswer, ClusterError> {
        self.step(router, key, |sender, history, now| {
            sender.advance(history, now).inspect(|_| sender.end_frame())
        })?;
        Ok(PeerAnswer::Current { entries })
    }

    /// Has one sender make frames, and sends them. A failure ends its stream.
    fn step(
        &self,
        router: &ClusterRouter,
        key: ServedKey,
        make: impl FnOnce(&mut FeedSender, &FeedHistory, Instant) -> Option<u64>,
    ) -> Result<u64, ClusterError> {
        let (history, mut senders) = (history_of(router, self.group)?, self.senders.lock());
        let mut sender = senders.remove(&key).ok_or_else(ended)?;
        let entries = make(&mut sender, &history, Instant::now()).ok_or_else(ended)?;
        self.send(router, key.0, &mut sender)?;
        senders.insert(key, sender);
        Ok(entries)
    }

    fn send(&self, router: &ClusterRouter, node: u64, sender: &mut FeedSender) -> Result<(), ClusterError> {
        for frame in sender.frames.drain(..) {
            let told = encode_with_shards(
                &PeerTold::Feed { group: self.group, frame },
                router.groups.known_shards(),
            )?;
            router.peers.links().tell(node, Lane::Bulk, number::TOLD, told)?;
        }
        Ok(())
    }
}

/// Returns a number of entries that has all that was acknowledged before the call.
async fn pass_barrier(router: &ClusterRouter, group: u16) -> Result<u64, ClusterError> {
    let history = history_of(router, group)?;
    history.want(Instant::now());
    if !is_with_majority(router, group) || round(router, group).await == Freshness::Stale {
        return Err(stale());
    }
    Ok(history.end())
}

fn history_of(router: &ClusterRouter, group: u16) -> Result<Arc<FeedHistory>, ClusterError> {
    let of_voter = |group: &RaftGroup| group.has_vote().then(|| Arc::clone(group.feed_history()));
    let no_voter = || ClusterError::Unavailable { why: "this node has no voter of the shard".to_owned() };
    router.groups.get(group)?.with_group(of_voter).flatten().ok_or_else(no_voter)
}

fn ended() -> ClusterError {
    ClusterError::Unavailable { why: "the stream of the feed has ended".to_owned() }
}
