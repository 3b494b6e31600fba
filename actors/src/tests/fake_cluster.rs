//! An in-memory cluster for tests. It accepts every send at once. Tests can hold responses back, silence the
//! feed, make reads fail, and set the leader. Several can be linked as nodes.

mod peer_nodes;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::{BoxFuture, ready};
use madang_cluster::{
    ClusterError, CommandResponse, EventPage, FeedTopic, Freshness, KnownShards, Leader, LogEnd, LogEnds,
    LogPage, OnResponse, PeerService, ServiceId,
};
use madang_model::id::{Cid, RoomId, SessionId, ShardId, UserId};
use madang_model::row::{
    ArchiveMark, EventBody, EventRow, Features, MemberRow, MemberState, PresenceRow, Role, RoomKind,
    RoomNotifications, RoomRow, Until, UserRoomRow,
};
use madang_rules::command::{
    AccountOp, Op, PresenceOp, Refusal, Repeat, Reply, RoomOp, StandsIn, StatusChange,
};
use madang_rules::event::{FeedBatch, RoomEvent, ShardEvent};
use madang_rules::meta::Tunables;
use madang_rules::slots::SlotMap;
use madang_supervision::TaskSupervisor;
use parking_lot::Mutex;
use tokio::sync::{broadcast, watch};
use tokio::time::Instant;

use crate::runtime::cluster_port::{
    ClusterPort, EndedSessions, Observers, Proposer, ReadFuture, RoomHead, ShardLog, TypingPermission,
};
use crate::session::views::{OwnMembership, RoomView, RoomViewer, Unreadable};

/// The cluster's time.
const NOW_MS: u64 = 1_000_000;
/// Batches that a feed keeps for a slow receiver.
const FEED_BATCHES: usize = 64;

type Waiting = (OnResponse, Reply);

pub(crate) struct FakeCluster {
    me: Weak<Self>,
    supervisor: TaskSupervisor,
    node: u64,
    /// The leader of all shards but those in `own_leaders`.
    pub(crate) leader: watch::Sender<Leader>,
    pub(crate) own_leaders: Mutex<BTreeMap<ShardId, watch::Receiver<Leader>>>,
    links: Mutex<BTreeMap<u64, Weak<Self>>>,
    linked: watch::Sender<BTreeSet<u64>>,
    services: Mutex<HashMap<ServiceId, Arc<dyn PeerService>>>,
    /// Whether it votes in all shards, or in none.
    pub(crate) is_voter: AtomicBool,
    /// The wanted topics, each as often as it is wanted.
    topics: Mutex<Vec<FeedTopic>>,
    /// The messages about presence, each behind its receiver.
    pub(crate) presence_sent: Mutex<Vec<(u64, Bytes)>>,
    shards: KnownShards,
    /// Shards whose feed is requested.
    pub(crate) wanted: Mutex<BTreeSet<ShardId>>,
    feeds: Vec<broadcast::Sender<FeedBatch>>,
    rooms: Mutex<HashMap<RoomId, Vec<Arc<RoomEvent>>>>,
    pub(crate) lists: Mutex<HashMap<UserId, HashMap<RoomId, Option<MemberState>>>>,
    /// The seq by which users have entered a room, if not before its first event.
    pub(crate) entered: Mutex<HashMap<RoomId, u64>>,
    /// Of all feeds. Far ahead, unless a test sets it.
    pub(crate) complete_at: watch::Sender<Option<Instant>>,
    pub(crate) ended: Mutex<Vec<SessionId>>,
    /// On how many devices everybody is logged in.
    pub(crate) session_count: AtomicUsize,
    /// The observers of users.
    pub(crate) circles: Mutex<HashMap<UserId, Observers>>,
    pub(crate) circles_read: AtomicUsize,
    /// The features of all rooms.
    pub(crate) features: Mutex<Features>,
    /// The users' presence settings.
    pub(crate) shows: Mutex<HashMap<UserId, PresenceRow>>,
    pub(crate) joined: AtomicUsize,
    /// How many further commands are refused, undone, because this node does not lead any more.
    pub(crate) deposed: AtomicUsize,
    /// Responses that are held back.
    pub(crate) held: Mutex<Option<Vec<Waiting>>>,
    /// No event is published, as if the feed had skipped.
    pub(crate) silent: AtomicBool,
    pub(crate) pages_read: AtomicUsize,
    /// Commands that were forwarded to other nodes.
    pub(crate) requests: AtomicUsize,
    /// The settings in META.
    pub(crate) tuned: Mutex<Tunables>,
    /// Reads of pages wait until this is false.
    pub(crate) disk_hangs: AtomicBool,
    /// The position of the newest event, in any shard's feed.
    pub(crate) pos: AtomicU64,
}

impl FakeCluster {
    pub(crate) fn new(shards: u16) -> Arc<Self> {
        Self::of_node(1, shards)
    }

    pub(crate) fn of_node(node: u64, shards: u16) -> Arc<Self> {
        let slots = SlotMap::new(shards);
        Arc::new_cyclic(|me| Self {
            me: me.clone(),
            supervisor: TaskSupervisor::default(),
            node,
            leader: watch::Sender::new(Leader::Here),
            own_leaders: Mutex::default(),
            links: Mutex::default(),
            linked: watch::Sender::default(),
            services: Mutex::default(),
            is_voter: AtomicBool::new(!madang_cluster::is_gateway(node)),
            topics: Mutex::default(),
            presence_sent: Mutex::default(),
            shards: KnownShards::new(slots),
            wanted: Mutex::default(),
            // Also for the shards that tests split off.
            feeds: (0..shards.max(16)).map(|_| broadcast::channel(FEED_BATCHES).0).collect(),
            rooms: Mutex::default(),
            lists: Mutex::default(),
            entered: Mutex::default(),
            complete_at: watch::Sender::new(Some(Instant::now() + Duration::from_secs(3_600))),
            ended: Mutex::default(),
            session_count: AtomicUsize::default(),
            shows: Mutex::default(),
            circles: Mutex::default(),
            circles_read: AtomicUsize::new(0),
            features: Mutex::default(),
            joined: AtomicUsize::new(2),
            deposed: AtomicUsize::new(0),
            held: Mutex::default(),
            silent: AtomicBool::new(false),
            pages_read: AtomicUsize::new(0),
            requests: AtomicUsize::new(0),
            tuned: Mutex::default(),
            disk_hangs: AtomicBool::new(false),
            pos: AtomicU64::new(0),
        })
    }

    /// Links two nodes, also again.
    pub(crate) fn link(self: &Arc<Self>, other: &Arc<Self>) {
        for (one, two) in [(self, other), (other, self)] {
            one.links.lock().insert(two.node, Arc::downgrade(two));
            one.linked.send_if_modified(|linked| linked.insert(two.node));
        }
    }

    /// Breaks the link between two nodes.
    pub(crate) fn unlink(&self, other: &Self) {
        for (one, two) in [(self, other), (other, self)] {
            one.links.lock().remove(&two.node);
            one.linked.send_if_modified(|linked| linked.remove(&two.node));
        }
    }

    /// Logs a message and publishes it. Returns its seq.
    pub(crate) fn log(&self, room: RoomId, user: &UserId, text: &str) -> u64 {
        let mut rooms = self.rooms.lock();
        let log = rooms.entry(room).or_default();
        let pos = self.pos.fetch_add(1, Ordering::Relaxed) + 1;
        let event = event_at(room, log.len() as u64 + 1, pos, user, text);
        log.push(event.clone());
        let seq = event.seq;
        // Published under the lock, so that the feed has the order of the log.
        self.publish(self.slots().of_room(&room), ShardEvent::Room(event));
        seq
    }

    /// Changes a user's presence settings.
    pub(crate) fn show(&self, user: UserId, op: PresenceOp) {
        let row = {
            let mut shows = self.shows.lock();
            let row = shows.entry(user.clone()).or_default();
            match op {
                PresenceOp::Show { visibility, status, .. } => {
                    row.visibility = visibility.unwrap_or(row.visibility);
                    match status {
                        Some(StatusChange::Set(status)) => row.status = Some(status),
                        Some(StatusChange::Clear) => row.status = None,
                        None => {}
                    }
                }
                // As in the rules, this makes no event.
                PresenceOp::WentOffline { last_active_ms } => {
                    row.last_active_ms = last_active_ms;
                    return;
                }
            }
            row.clone()
        };
        self.publish(self.slots().of_user(&user), ShardEvent::Presence { user, row });
    }

    pub(crate) fn publish(&self, shard: ShardId, event: ShardEvent) {
        if !self.silent.load(Ordering::Relaxed) {
            let _ = self.feeds[usize::from(shard.0)].send(FeedBatch { shard, events: Arc::new(vec![event]) });
        }
    }

    /// The texts of a room's log.
    pub(crate) fn texts(&self, room: RoomId) -> Vec<String> {
        self.rooms.lock().get(&room).into_iter().flatten().map(|event| text_of(event)).collect()
    }

    pub(crate) fn hold(&self) {
        *self.held.lock() = Some(Vec::new());
    }

    pub(crate) fn let_go(&self) {
        for (then, reply) in self.held.lock().take().into_iter().flatten() {
            then(Ok(Ok(reply)));
        }
    }

    fn apply(&self, op: Op) -> Reply {
        match op {
            Op::Room { room, user, op: RoomOp::Send { text, .. } } => {
                let seq = self.log(room, &user, &text);
                Reply::Sent { seq, at_ms: 0, dup: Repeat::First }
            }
            Op::User { user, op: AccountOp::Presence(op) } => {
                self.show(user, op);
                Reply::Done { outbox: vec![] }
            }
            _ => Reply::Done { outbox: vec![] },
        }
    }
}

impl Proposer for FakeCluster {
    fn submit(&self, _: ShardId, op: Op, then: OnResponse) {
        let less_one = |left: usize| left.checked_sub(1);
        if self.deposed.try_update(Ordering::Relaxed, Ordering::Relaxed, less_one).is_ok() {
            return then(Err(ClusterError::NotLeader { leader: None }));
        }
        let reply = self.apply(op);
        match &mut *self.held.lock() {
            Some(held) => held.push((then, reply)),
            None => then(Ok(Ok(reply))),
        }
    }

    fn propose(&self, _: ShardId, op: Op) -> BoxFuture<'_, CommandResponse> {
        Box::pin(ready(Ok(Ok(self.apply(op)))))
    }
}

impl ShardLog for FakeCluster {
    fn head<'a>(&'a self, room: &'a RoomId) -> ReadFuture<'a, Option<RoomHead>> {
        let joined = self.joined.load(Ordering::Relaxed) as u64;
        let kind = RoomKind::Open;
        let head = |log: &Vec<_>| RoomHead {
            last_seq: log.len() as u64,
            features: *self.features.lock(),
            joined,
            kind,
        };
        let head = self.rooms.lock().get(room).map(head);
        Box::pin(ready(Ok(head)))
    }

    fn heads_here(&self, rooms: &[RoomId]) -> Option<Result<Vec<u64>, ClusterError>> {
        let logs = self.rooms.lock();
        Some(Ok(rooms.iter().map(|room| logs.get(room).map_or(0, |log| log.len() as u64)).collect()))
    }

    fn tails(&self, rooms: Vec<RoomId>) -> ReadFuture<'_, LogEnds> {
        let logs = self.rooms.lock();
        let tail = |room: RoomId| {
            let newest = logs.get(&room).and_then(|log| log.last());
            newest.map_or(LogEnd { room, seq: 0, pos: 0 }, |event| LogEnd {
                room,
                seq: event.seq,
                pos: event.row.pos,
            })
        };
        let rooms = rooms.into_iter().map(tail).collect();
        Box::pin(ready(Ok(LogEnds { pos: self.pos.load(Ordering::Relaxed), rooms })))
    }

    fn page<'a>(
        &'a self,
        room: &'a RoomId,
        page: LogPage,
        limit: usize,
        _: usize,
    ) -> ReadFuture<'a, EventPage> {
        Box::pin(async move {
            self.pages_read.fetch_add(1, Ordering::Relaxed);
            while self.disk_hangs.load(Ordering::Relaxed) {
                tokio::task::yield_now().await;
            }
            let rooms = self.rooms.lock();
            Ok(page_of(rooms.get(room).map_or(&[], Vec::as_slice), page, limit))
        })
    }

    fn rooms_of<'a>(&'a self, user: &'a UserId) -> ReadFuture<'a, Vec<(RoomId, UserRoomRow)>> {
        let (lists, entered) = (self.lists.lock(), self.entered.lock());
        let row = |room: &RoomId, state: Option<MemberState>| UserRoomRow {
            state,
            room_seq: state.map_or(u64::MAX, |_| entered.get(room).copied().unwrap_or(0)),
            pos: 1,
            by: None,
            at_ms: 0,
            quiet: Until::OVER,
            pinned_ms: 0,
            notify: RoomNotifications::All,
            subscription: None,
            archive: ArchiveMark::default(),
        };
        let list =
            lists.get(user).into_iter().flatten().map(|(room, state)| (*room, row(room, *state))).collect();
        Box::pin(ready(Ok(list)))
    }

    fn list_entry<'a>(&'a self, user: &'a UserId, room: &'a RoomId) -> ReadFuture<'a, Option<UserRoomRow>> {
        Box::pin(async move {
            Ok(self.rooms_of(user).await?.into_iter().find(|(id, _)| id == room).map(|(_, row)| row))
        })
    }

    fn ended_sessions<'a>(
        &'a self,
        _: &'a UserId,
        mut sessions: Vec<SessionId>,
        _: u64,
    ) -> ReadFuture<'a, EndedSessions> {
        sessions.retain(|session| self.ended.lock().contains(session));
        let devices = self.session_count.load(Ordering::Relaxed);
        Box::pin(ready(Ok(EndedSessions { sessions, is_suspended: false, devices })))
    }

    fn presence<'a>(&'a self, user: &'a UserId) -> ReadFuture<'a, PresenceRow> {
        Box::pin(ready(Ok(self.shows.lock().get(user).cloned().unwrap_or_default())))
    }

    fn bots<'a>(&'a self, _: &'a UserId) -> ReadFuture<'a, Vec<UserId>> {
        Box::pin(async { Ok(Vec::new()) })
    }

    fn circle<'a>(&'a self, user: &'a UserId) -> ReadFuture<'a, Observers> {
        self.circles_read.fetch_add(1, Ordering::Relaxed);
        Box::pin(ready(Ok(self.circles.lock().get(user).cloned().unwrap_or_default())))
    }

    fn typist<'a>(&'a self, room: &'a RoomId, user: &'a UserId, _: u64) -> ReadFuture<'a, TypingPermission> {
        let place = self.lists.lock().get(user).and_then(|list| list.get(room).copied()).flatten();
        let members = self.joined.load(Ordering::Relaxed) as u64;
        let typist = match place {
            Some(MemberState::Joined) => TypingPermission::Member { members },
            _ => TypingPermission::Refused(Refusal::NotMember),
        };
        Box::pin(ready(Ok(typist)))
    }
}

impl ClusterPort for FakeCluster {
    fn supervisor(&self) -> &TaskSupervisor {
        &self.supervisor
    }

    fn known_shards(&self) -> &KnownShards {
        &self.shards
    }

    fn feed(&self, shard: ShardId) -> Result<broadcast::Receiver<FeedBatch>, ClusterError> {
        Ok(self.feeds[usize::from(shard.0)].subscribe())
    }

    fn feed_complete_at(&self, _: ShardId) -> Result<watch::Receiver<Option<Instant>>, ClusterError> {
        Ok(self.complete_at.subscribe())
    }

    fn want_topic(&self, topic: FeedTopic) {
        self.topics.lock().push(topic);
    }

    fn forgo_topic(&self, topic: FeedTopic) {
        let mut topics = self.topics.lock();
        if let Some(at) = topics.iter().position(|wanted| *wanted == topic) {
            topics.swap_remove(at);
        }
    }

    fn want_feed(&self, shard: ShardId) {
        self.wanted.lock().insert(shard);
    }

    fn forgo_feed(&self, shard: ShardId) {
        self.wanted.lock().remove(&shard);
    }

    fn reader(&self, shard: ShardId) -> ReadFuture<'_, Arc<dyn ShardLog>> {
        Box::pin(ready(self.reader_now(shard)))
    }

    fn reader_now(&self, _: ShardId) -> Result<Arc<dyn ShardLog>, ClusterError> {
        Ok(self.me.upgrade().expect("whoever reads has a cluster"))
    }

    fn tuned(&self) -> Tunables {
        self.tuned.lock().clone()
    }

    fn now_ms(&self) -> u64 {
        NOW_MS
    }
}

/// Every user sees every room, under the user's own name.
pub(crate) struct FakeViewer;

impl RoomViewer for FakeViewer {
    fn room_view<'a>(
        &'a self,
        user: &'a UserId,
        room: &'a RoomId,
    ) -> BoxFuture<'a, Result<Option<RoomView>, Unreadable>> {
        let head = RoomRow::new(RoomKind::Group, user.to_string(), String::new(), 0);
        let row = MemberRow::new(MemberState::Joined, Role::Member, 0, 0);
        let my = Some(OwnMembership::new(&row, row.counters(&head)));
        let (last, peer, freshness) = (None, None, Freshness::Current);
        let kept = head.retention.own;
        let (room, default_title, last_in_room, key, custom) = (*room, None, None, None, None);
        let view = RoomView {
            room,
            head,
            default_title,
            kept,
            last,
            last_in_room,
            my,
            peer,
            key,
            custom,
            freshness,
        };
        Box::pin(ready(Ok(Some(view))))
    }
}

/// A page of a whole log without a limit in bytes: the rules in their simplest form.
pub(crate) fn page_of(log: &[Arc<RoomEvent>], page: LogPage, limit: usize) -> EventPage {
    let last = log.len();
    let within = |seq: u64| usize::try_from(seq).unwrap().min(last);
    let (from, to, more) = match page {
        LogPage::Newest => (last.saturating_sub(limit), last, last > limit),
        LogPage::Before(seq) => {
            let to = within(seq.saturating_sub(1));
            (to.saturating_sub(limit), to, to > limit)
        }
        LogPage::After(seq) => {
            let from = within(seq);
            let to = (from + limit).min(last);
            (from, to, to < last)
        }
        LogPage::Around(_) => unreachable!("not asked here"),
    };
    EventPage { events: log[from..to].to_vec(), more }
}

/// An event of a shard that has no other rooms.
pub(crate) fn event(room: RoomId, seq: u64, user: &UserId, text: &str) -> Arc<RoomEvent> {
    event_at(room, seq, seq, user, text)
}

fn event_at(room: RoomId, seq: u64, pos: u64, user: &UserId, text: &str) -> Arc<RoomEvent> {
    let body = EventBody::Message { cid: Cid::parse("c").unwrap(), text: text.to_owned(), extra: None };
    let row = EventRow { at_ms: 0, user: user.clone(), pos, messages: seq, body, messages_in_threads: 0 };
    Arc::new(RoomEvent::new(room, seq, row))
}

pub(crate) fn text_of(event: &RoomEvent) -> String {
    match &event.row.body {
        EventBody::Message { text, .. } => text.clone(),
        other => format!("{other:?}"),
    }
}

pub(crate) fn user(name: &str) -> UserId {
    UserId::parse(name).unwrap()
}

pub(crate) fn send(text: &str) -> RoomOp {
    RoomOp::Send {
        cid: Cid::parse("c").unwrap(),
        text: text.to_owned(),
        after: None,
        extra: None,
        stands_in: StandsIn::Room,
    }
}

/// How long tests wait for a condition.
pub(crate) const LIMIT: Duration = Duration::from_secs(10);
