//! An in-memory cluster that only knows which user is in which room. Two nodes are linked by direct calls.

use std::collections::{BTreeSet, HashMap};
use std::future::ready;
use std::sync::{Arc, Weak};

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_actors::runtime::cluster_port::{
    ClusterPort, EndedSessions, Observers, PeerNodes, Proposer, ReadFuture, RoomHead, ShardLog,
    TypingPermission,
};
use madang_actors::session::views::{RoomView, RoomViewer, Unreadable};
use madang_cluster::{
    ClusterError, CommandResponse, EventPage, FeedTopic, KnownShards, Leader, LogEnd, LogEnds, LogPage,
    OnResponse, PeerService, ServiceId,
};
use madang_model::id::{RoomId, SessionId, ShardId, UserId};
use madang_model::row::{ArchiveMark, Features, MemberState, PresenceRow, RoomKind, Until, UserRoomRow};
use madang_rules::command::{Op, Refusal, Reply};
use madang_rules::event::FeedBatch;
use madang_rules::meta::Tunables;
use madang_rules::slots::SlotMap;
use madang_supervision::TaskSupervisor;
use parking_lot::Mutex;
use tokio::sync::{broadcast, watch};
use tokio::time::Instant;

/// The number of shards, as by default.
const SHARDS: u16 = 16;

/// One node's view of the cluster. With two nodes, the first one leads the even shards.
pub(crate) struct BenchCluster {
    shards: KnownShards,
    me: Weak<Self>,
    supervisor: TaskSupervisor,
    node: u64,
    rooms_of: Arc<HashMap<UserId, Vec<RoomId>>>,
    room_members: u64,
    leaders: Vec<watch::Sender<Leader>>,
    feed: broadcast::Sender<FeedBatch>,
    linked: watch::Sender<BTreeSet<u64>>,
    peer: Mutex<Option<Weak<Self>>>,
    services: Mutex<HashMap<ServiceId, Arc<dyn PeerService>>>,
    /// Bytes that were sent to the other node.
    pub(crate) sent: Mutex<usize>,
}

impl BenchCluster {
    pub(crate) fn new(
        node: u64,
        nodes: u64,
        rooms_of: Arc<HashMap<UserId, Vec<RoomId>>>,
        room_members: u64,
    ) -> Arc<Self> {
        let leader = |shard: u16| match u64::from(shard) % nodes + 1 {
            leader if leader == node => watch::Sender::new(Leader::Here),
            leader => watch::Sender::new(Leader::Node(leader)),
        };
        Arc::new_cyclic(|me| Self {
            shards: KnownShards::new(SlotMap::new(SHARDS)),
            me: me.clone(),
            supervisor: TaskSupervisor::default(),
            node,
            rooms_of,
            room_members,
            leaders: (0..SHARDS).map(leader).collect(),
            feed: broadcast::Sender::new(1),
            linked: watch::Sender::default(),
            peer: Mutex::default(),
            services: Mutex::default(),
            sent: Mutex::default(),
        })
    }

    pub(crate) fn link(self: &Arc<Self>, other: &Arc<Self>) {
        for (one, two) in [(self, other), (other, self)] {
            *one.peer.lock() = Some(Arc::downgrade(two));
            one.linked.send_replace([two.node].into());
        }
    }
}

impl Proposer for BenchCluster {
    fn submit(&self, _: ShardId, _: Op, then: OnResponse) {
        then(Ok(Ok(Reply::Done { outbox: Vec::new() })));
    }

    fn propose(&self, _: ShardId, _: Op) -> BoxFuture<'_, CommandResponse> {
        Box::pin(ready(Ok(Ok(Reply::Done { outbox: Vec::new() }))))
    }
}

impl PeerNodes for BenchCluster {
    fn node_id(&self) -> u64 {
        self.node
    }

    fn leader(&self, shard: ShardId) -> Result<watch::Receiver<Leader>, ClusterError> {
        Ok(self.leaders[usize::from(shard.0)].subscribe())
    }

    fn linked(&self) -> watch::Receiver<BTreeSet<u64>> {
        self.linked.subscribe()
    }

    fn serve(&self, service: ServiceId, handler: Arc<dyn PeerService>) {
        self.services.lock().insert(service, handler);
    }

    fn request(&self, _: u64, service: ServiceId, payload: Bytes) -> ReadFuture<'static, Bytes> {
        *self.sent.lock() += payload.len();
        let peer = self.peer.lock().as_ref().and_then(Weak::upgrade).expect("another node");
        let handler = peer.services.lock().get(&service).cloned().expect("a service");
        let answer = handler.request(self.node, payload);
        async move { answer.await.map_err(|why| ClusterError::Interrupted { why }) }.boxed()
    }
}

impl ShardLog for BenchCluster {
    fn head<'a>(&'a self, _: &'a RoomId) -> ReadFuture<'a, Option<RoomHead>> {
        let (features, kind) = (Features::default(), RoomKind::Group);
        ready(Ok(Some(RoomHead { last_seq: 1, joined: self.room_members, features, kind }))).boxed()
    }

    fn heads_here(&self, _: &[RoomId]) -> Option<Result<Vec<u64>, ClusterError>> {
        None
    }

    fn tails(&self, rooms: Vec<RoomId>) -> ReadFuture<'_, LogEnds> {
        let rooms = rooms.into_iter().map(|room| LogEnd { room, seq: 1, pos: 1 }).collect();
        ready(Ok(LogEnds { pos: 1, rooms })).boxed()
    }

    fn page<'a>(&'a self, _: &'a RoomId, _: LogPage, _: usize, _: usize) -> ReadFuture<'a, EventPage> {
        ready(Ok(EventPage::default())).boxed()
    }

    fn rooms_of<'a>(&'a self, user: &'a UserId) -> ReadFuture<'a, Vec<(RoomId, UserRoomRow)>> {
        let state = Some(MemberState::Joined);
        let (quiet, by) = (Until::OVER, None);
        let row = UserRoomRow {
            state,
            room_seq: 1,
            pos: 1,
            by,
            at_ms: 0,
            quiet,
            pinned_ms: 0,
            notify: Default::default(),
            subscription: None,
            archive: ArchiveMark::default(),
        };
        let rooms = self.rooms_of[user].iter().map(|room| (*room, row.clone())).collect();
        ready(Ok(rooms)).boxed()
    }

    fn list_entry<'a>(&'a self, _: &'a UserId, _: &'a RoomId) -> ReadFuture<'a, Option<UserRoomRow>> {
        ready(Ok(None)).boxed()
    }

    fn ended_sessions<'a>(
        &'a self,
        _: &'a UserId,
        _: Vec<SessionId>,
        _: u64,
    ) -> ReadFuture<'a, EndedSessions> {
        ready(Ok(EndedSessions::default())).boxed()
    }

    fn presence<'a>(&'a self, _: &'a UserId) -> ReadFuture<'a, PresenceRow> {
        ready(Ok(PresenceRow::default())).boxed()
    }

    fn bots<'a>(&'a self, _: &'a UserId) -> ReadFuture<'a, Vec<UserId>> {
        Box::pin(async { Ok(Vec::new()) })
    }

    fn circle<'a>(&'a self, _: &'a UserId) -> ReadFuture<'a, Observers> {
        ready(Ok(Observers::default())).boxed()
    }

    fn typist<'a>(&'a self, _: &'a RoomId, _: &'a UserId, _: u64) -> ReadFuture<'a, TypingPermission> {
        ready(Ok(TypingPermission::Refused(Refusal::NotMember))).boxed()
    }
}

impl ClusterPort for BenchCluster {
    fn supervisor(&self) -> &TaskSupervisor {
        &self.supervisor
    }

    fn known_shards(&self) -> &KnownShards {
        &self.shards
    }

    fn feed(&self, _: ShardId) -> Result<broadcast::Receiver<FeedBatch>, ClusterError> {
        Ok(self.feed.subscribe())
    }

    fn feed_complete_at(&self, _: ShardId) -> Result<watch::Receiver<Option<Instant>>, ClusterError> {
        Ok(watch::channel(Some(Instant::now() + std::time::Duration::from_secs(86_400))).1)
    }

    fn want_topic(&self, _: FeedTopic) {}

    fn forgo_topic(&self, _: FeedTopic) {}

    fn want_feed(&self, _: ShardId) {}

    fn forgo_feed(&self, _: ShardId) {}

    fn tuned(&self) -> Tunables {
        Tunables::default()
    }

    fn now_ms(&self) -> u64 {
        1
    }

    fn reader(&self, shard: ShardId) -> ReadFuture<'_, Arc<dyn ShardLog>> {
        ready(self.reader_now(shard)).boxed()
    }

    fn reader_now(&self, _: ShardId) -> Result<Arc<dyn ShardLog>, ClusterError> {
        Ok(self.me.upgrade().expect("whoever reads has a cluster"))
    }
}

impl RoomViewer for BenchCluster {
    fn room_view<'a>(
        &'a self,
        _: &'a UserId,
        _: &'a RoomId,
    ) -> BoxFuture<'a, Result<Option<RoomView>, Unreadable>> {
        std::future::ready(Ok(None)).boxed()
    }
}
