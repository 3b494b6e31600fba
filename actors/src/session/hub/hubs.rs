//! All hubs of one node, and the two handles of a hub: [`LocalHub`] on its own thread, [`HubRef`] for others.

use std::cell::RefCell;
use std::fmt;
use std::rc::Rc;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use actix::{Addr, AsyncContext, Context};
use bytes::Bytes;
use futures_util::FutureExt;
use madang_model::id::{RoomId, SessionId, UserId};
use madang_supervision::TaskSupervisor;
use madang_system::ThreadLoadMeter;
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::actor::{Hub, report_interest};
use super::backlog::Backlog;
use super::machine::{HubMachine, SharedEncoder};
use super::mailbox::{
    BeginRoom, ChangeWatches, CloseSession, Deliver, DeliverUser, DeliveryPace, Handled, LeaseRenewed,
    LeaveUser, Notice, Reached, Receivers, RoomListEntry, SetRooms, TransientFrame,
};
use super::options::HubOptions;
use super::sessions::SessionKey;
use crate::session::feed_position::{ExactCursor, FeedPos, Positions, SessionStart};
use crate::session::frame_encoder::FrameEncoder;
use crate::session::hub::interest::{HubId, Interest};
use crate::session::outbound::{Close, Outbound};
use crate::session::shed::ShedTable;

/// Whether it is known from where on the events of rooms are pushed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Begun {
    /// A read of their logs from now on returns everything that is not pushed.
    Yes,
    /// It could not be found out in time.
    Unknown,
}

/// How long to wait for that.
const BEGUN_WITHIN: Duration = Duration::from_secs(3);

/// The hub has too many bytes on their way to its sessions; this frame was not taken.
#[derive(Debug, thiserror::Error)]
#[error("the hub's backlog is full")]
pub struct Backlogged(pub Deliver);

/// All hubs of one node. Clones share them.
#[derive(Clone)]
pub struct Hubs(Arc<HubsShared>);

struct HubsShared {
    options: HubOptions,
    interest: Option<Arc<dyn Interest>>,
    encoder: SharedEncoder,
    supervisor: OnceLock<TaskSupervisor>,
    levels: ShedTable,
    hubs: Mutex<HubTable>,
}

struct HubTable {
    next: u32,
    hubs: Arc<[HubRef]>,
}

thread_local! {
    /// This thread's hubs: one for each node that has workers on this thread.
    static LOCAL: RefCell<Vec<(Hubs, LocalHub)>> = const { RefCell::new(Vec::new()) };
}

impl Hubs {
    /// Creates the set without any hub. The first call of [`local`](Self::local) on a worker thread starts
    /// its hub.
    pub fn new(options: HubOptions, interest: Option<Arc<dyn Interest>>) -> Self {
        let state = HubTable { next: 0, hubs: Arc::new([]) };
        let encoder = SharedEncoder::default();
        let supervisor = OnceLock::new();
        let levels = ShedTable::default();
        Self(Arc::new(HubsShared { options, interest, encoder, supervisor, levels, hubs: Mutex::new(state) }))
    }

    /// The shed levels of rooms on this node.
    pub(crate) fn levels(&self) -> &ShedTable {
        &self.0.levels
    }

    /// Sets the encoder for cursors; before that none are pushed. Only the first call counts.
    pub(crate) fn write_with(&self, encoder: Arc<dyn FrameEncoder>) {
        let _ = self.0.encoder.set(encoder);
    }

    /// Makes the hubs vital that start from now on: a new hub would not know the sessions of its thread.
    pub(crate) fn supervise_by(&self, supervisor: TaskSupervisor) {
        let _ = self.0.supervisor.set(supervisor);
    }

    pub(super) fn encoder(&self) -> Option<&Arc<dyn FrameEncoder>> {
        self.0.encoder.get()
    }

    /// Waits until the logs of these rooms include everything that is not pushed to their current listeners.
    pub async fn begun(&self, rooms: Vec<RoomId>) -> Begun {
        let Some(interest) = &self.0.interest else { return Begun::Yes };
        match tokio::time::timeout(BEGUN_WITHIN, interest.begun(rooms)).await {
            Ok(()) => Begun::Yes,
            Err(_) => Begun::Unknown,
        }
    }

    /// Lets rooms that have a listener [begin](Self::begun) without a look-up. The newest seqs must have been read before.
    pub fn offer_heads(&self, heads: &[(RoomId, u64)]) {
        self.0.interest.iter().for_each(|interest| interest.offer_heads(heads));
    }

    /// The position of every feed when rooms of its shard were last looked up. [`begun`](Self::begun) waits for
    /// such a look-up where this node has no replica.
    pub fn looked_up_at(&self) -> Positions {
        self.0.interest.as_ref().map_or_else(|| Positions::start(0), |interest| interest.looked_up_at())
    }

    /// A session of this user opens: this node needs the user's events from now on.
    pub fn user_came(&self, user: &UserId) {
        self.0.interest.iter().for_each(|interest| interest.user_came(user));
    }

    /// It has closed: exactly one call for each [`user_came`](Self::user_came).
    pub fn user_left(&self, user: &UserId) {
        self.0.interest.iter().for_each(|interest| interest.user_left(user));
    }

    /// A lease that had expired is renewed.
    pub(crate) fn lease_renewed(&self) {
        for hub in self.all().iter() {
            hub.addr.do_send(LeaseRenewed);
        }
    }

    /// Everything up to this position of a feed was sent to all hubs.
    pub(crate) fn reached(&self, at: FeedPos, shards: u16) {
        for hub in self.all().iter() {
            hub.addr.do_send(Reached { at, shards });
        }
    }

    /// This thread's hub, started if necessary. The thread must run a local task set, as actix workers do.
    pub fn local(&self) -> LocalHub {
        LOCAL.with_borrow_mut(|local| {
            let known = local.iter().find(|(hubs, _)| Arc::ptr_eq(&hubs.0, &self.0));
            if let Some((_, hub)) = known {
                return hub.clone();
            }
            let hub = self.start();
            local.push((self.clone(), hub.clone()));
            hub
        })
    }

    /// All running hubs.
    pub fn all(&self) -> Arc<[HubRef]> {
        self.0.hubs.lock().hubs.clone()
    }

    /// One hub.
    pub fn get(&self, id: HubId) -> Option<HubRef> {
        self.all().iter().find(|hub| hub.id == id).cloned()
    }

    /// Sends a frame to all of a user's sessions on this node. `at` is the feed position of its content.
    pub fn deliver_user(&self, user: &UserId, at: Option<FeedPos>, frame: &Bytes) {
        for hub in self.all().iter() {
            hub.addr.do_send(DeliverUser {
                user: user.clone(),
                at,
                frame: frame.clone(),
                exceptions: Vec::new(),
            });
        }
    }

    /// Sends a frame to a user's sessions on this node, but to those in `exceptions` their own.
    pub fn deliver_devices(&self, user: &UserId, frame: &Bytes, exceptions: &[(SessionId, Bytes)]) {
        for hub in self.all().iter() {
            let exceptions = exceptions.to_vec();
            hub.addr.do_send(DeliverUser { user: user.clone(), at: None, frame: frame.clone(), exceptions });
        }
    }

    /// Sends a change of a user's presence to the sessions on this node that may see it, batched with others.
    pub(crate) fn notice(&self, notice: &Notice) {
        for hub in self.all().iter() {
            hub.addr.do_send(notice.clone());
        }
    }

    /// Sends a frame that may be lost to the sessions on this node that are in a room now.
    pub(crate) fn send_transient(&self, transient: &TransientFrame) {
        for hub in self.all().iter() {
            hub.addr.do_send(transient.clone());
        }
    }

    /// Sends a push `crowd` to a room's watchers on this node, together with the room's next events. A full hub misses it.
    pub(crate) fn deliver_crowd(&self, room: RoomId, frame: &Bytes) {
        for hub in self.all().iter() {
            let pace = DeliveryPace::Gathered;
            let to = Receivers::Watchers;
            let _ = hub.try_deliver(Deliver { room, logged: None, frame: frame.clone(), pace, to });
        }
    }

    /// How long presence changes are batched.
    pub(super) fn notice_after(&self) -> Duration {
        Duration::from_millis(u64::from(self.0.options.notice_after_ms))
    }

    /// Ends the wait of a user's sessions on this node that have entered a room.
    pub(crate) fn begin_room(&self, message: &BeginRoom) {
        for hub in self.all().iter() {
            hub.addr.do_send(message.clone());
        }
    }

    /// Has all of a user's sessions on this node follow entries of the room list. Returns the rooms that one has left, or
    /// in which one waits for its [initial pushes](Self::begin_room), sorted.
    pub(crate) async fn set_rooms(&self, user: &UserId, entries: &[RoomListEntry]) -> Vec<RoomId> {
        let mut changed = Vec::new();
        for hub in self.all().iter() {
            let message = SetRooms { user: user.clone(), entries: entries.to_vec() };
            // A hub that has just stopped has no sessions.
            changed.extend(hub.addr.send(message).await.unwrap_or_default());
        }
        changed.sort_unstable();
        changed.dedup();
        changed
    }

    /// Closes the connections of one session on this node.
    pub fn close_session(&self, session: SessionId, close: Close) {
        for hub in self.all().iter() {
            hub.addr.do_send(CloseSession { session, close });
        }
    }

    /// Waits until all hubs have handled what was sent to them before.
    pub(crate) async fn handled(&self) {
        for hub in self.all().iter() {
            // A hub that has just stopped has nothing left to handle.
            let _ = hub.addr.send(Handled).await;
        }
    }

    fn start(&self) -> LocalHub {
        let backlog = Arc::new(Backlog::new(self.0.options.backlog_bytes_max));
        let interest = self.0.interest.clone();
        // The lock is held until the new hub is in the list. Whoever reports a newer position then finds the
        // hub there.
        let mut state = self.0.hubs.lock();
        let reached = interest.as_ref().map_or_else(|| Positions::start(0), |interest| interest.reached());
        let machine = Rc::new(RefCell::new(
            HubMachine::new(self.0.options, backlog.clone(), reached, self.0.levels.clone())
                .with_encoder(Arc::clone(&self.0.encoder)),
        ));
        let id = HubId(state.next);
        state.next += 1;
        let admitted = Rc::new(Notify::new());
        let hub = Hub {
            id,
            machine: machine.clone(),
            backlog: backlog.clone(),
            interest: interest.clone(),
            hubs: self.clone(),
            runs_batches: false,
            has_notice_timer: false,
            has_tick_timer: false,
            load: ThreadLoadMeter::start(),
            has_report_timer: false,
            sweeps: 0,
            lease_ends: Some(tokio::time::Instant::now()),
            admitted: admitted.clone(),
        };
        let context = Context::new();
        let started = HubRef { id, addr: context.address(), backlog };
        let supervisor = self.0.supervisor.get().cloned().unwrap_or_default();
        actix::spawn(supervisor.vital("hub", context.into_future(hub)));
        // A worker that was restarted after a failure leaves its old hub behind.
        let alive = state.hubs.iter().filter(|hub| hub.addr.connected()).cloned();
        state.hubs = alive.chain([started.clone()]).collect();
        LocalHub { machine, interest, hub: started, admitted }
    }
}

impl fmt::Debug for Hubs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Hubs").field(&self.all()).finish()
    }
}

/// The handle of a hub for any thread.
#[derive(Clone)]
pub struct HubRef {
    id: HubId,
    addr: Addr<Hub>,
    backlog: Arc<Backlog>,
}

impl HubRef {
    /// The hub's id.
    pub fn id(&self) -> HubId {
        self.id
    }

    /// Sends a room's frame to the hub. Order: frames of one sender keep their order.
    ///
    /// # Errors
    /// [`Backlogged`] returns the message: try again later, or heal the gap from the log.
    pub fn try_deliver(&self, message: Deliver) -> Result<(), Backlogged> {
        if !self.backlog.try_add(message.frame.len()) {
            return Err(Backlogged(message));
        }
        self.addr.do_send(message);
        Ok(())
    }

    /// Sends a room's frame as soon as the hub can take it.
    pub async fn deliver(&self, message: Deliver) {
        self.backlog.add(message.frame.len()).await;
        self.addr.do_send(message);
    }

    /// Sends a small frame that must not be lost, regardless of the hub's backlog.
    pub(crate) fn insist(&self, message: Deliver) {
        self.backlog.insist(message.frame.len());
        self.addr.do_send(message);
    }

    /// A user has left a room by the event that was just delivered.
    pub(crate) fn leave_user(&self, user: &UserId, room: RoomId, seq: u64) {
        self.addr.do_send(LeaveUser { user: user.clone(), room, seq });
    }

    /// The event that was just delivered changes what watchers may do.
    pub(crate) fn change_watches(&self, message: ChangeWatches) {
        self.addr.do_send(message);
    }

    /// Bytes on their way to the hub's sessions.
    pub fn backlog_bytes(&self) -> usize {
        self.backlog.bytes()
    }
}

impl fmt::Debug for HubRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("HubRef").field(&self.id).finish()
    }
}

/// The handle of a hub for its own thread: sessions register and join by plain calls that take effect at
/// once.
#[derive(Clone)]
pub struct LocalHub {
    pub(super) machine: Rc<RefCell<HubMachine>>,
    pub(super) interest: Option<Arc<dyn Interest>>,
    hub: HubRef,
    admitted: Rc<Notify>,
}

impl LocalHub {
    /// The handle of the same hub for other threads.
    pub fn hub(&self) -> &HubRef {
        &self.hub
    }

    /// Registers an authenticated session: from now on it gets pings, and is closed when idle. `None`: 2^32
    /// sessions are registered already.
    pub fn register(&self, outbound: Outbound, user: UserId, session: SessionId) -> Option<SessionKey> {
        self.machine.borrow_mut().register(outbound, user, session)
    }

    /// Removes a session. Repeats do nothing.
    pub fn unregister(&self, key: SessionKey) {
        let emptied = self.machine.borrow_mut().unregister(key);
        if let Some(interest) = &self.interest {
            emptied.into_iter().for_each(|room| interest.lost(self.hub.id, room));
        }
    }

    /// A session has read its user's room list up to this position of the feed. It joins these rooms by itself, and the
    /// hub adds those that the user enters later.
    pub fn list_read(&self, key: SessionKey, pos: u64) {
        let changes = self.machine.borrow_mut().list_read(key, pos);
        report_interest(self.interest.as_deref(), self.hub.id, &changes);
    }

    /// Adds a session to rooms, each with the seq by which its user entered it. It gets all that is delivered from now on,
    /// and at most a few frames that are already being delivered. Repeats do nothing.
    pub fn join(&self, key: SessionKey, rooms: &[(RoomId, u64)]) {
        let mut machine = self.machine.borrow_mut();
        let first = rooms.iter().filter(|(room, seq)| machine.join(key, *room, *seq));
        let first: Vec<RoomId> = first.map(|(room, _)| *room).collect();
        drop(machine);
        if !first.is_empty()
            && let Some(interest) = &self.interest
        {
            interest.gained(self.hub.id, &first);
        }
    }

    /// Undoes a [`join`](Self::join) of a session that is held: it gets nothing of that room.
    pub fn forget(&self, key: SessionKey, (room, seq): (RoomId, u64)) {
        let last = self.machine.borrow_mut().forget(key, room, seq);
        if last && let Some(interest) = &self.interest {
            interest.lost(self.hub.id, room);
        }
    }

    /// Waits until a session gets the events of a room as they come.
    pub async fn wait_for_room(&self, key: SessionKey, room: RoomId) {
        while !self.machine.borrow_mut().receives_room(key, room) {
            self.admitted.notified().await;
        }
    }

    /// Holds back everything that is pushed to a session, up to the limit of its queue, until it is released.
    pub fn hold(&self, key: SessionKey) {
        self.machine.borrow_mut().hold(key);
    }

    /// For a session whose `connect` has its response although some of these rooms have not [begun](Hubs::begun): the first
    /// event of such a room closes it.
    pub fn note_not_begun(&self, key: SessionKey, rooms: impl Iterator<Item = RoomId>) {
        let Some(interest) = &self.interest else { return };
        let not_begun = rooms.filter(|room| interest.begun(vec![*room]).now_or_never().is_none()).collect();
        self.machine.borrow_mut().set_not_begun(key, not_begun);
    }

    /// Gives a session the frames that were held back, and cursors from now on.
    pub fn release(&self, key: SessionKey, start: SessionStart) {
        self.machine.borrow_mut().release(key, start);
    }

    /// Whether a session can get [exact cursors](Self::exact_cursor) now.
    pub fn has_exact_cursors(&self, key: SessionKey) -> bool {
        self.machine.borrow_mut().has_exact_cursors(key)
    }

    /// A cursor that covers all that was put into a session's queue. If the hub is behind, it asks how far the feeds were
    /// delivered, and knows a moment later.
    pub fn exact_cursor(&self, key: SessionKey) -> ExactCursor {
        let cursor = self.machine.borrow_mut().exact_cursor(key);
        if let (ExactCursor::Behind(shards), Some(interest)) = (&cursor, &self.interest) {
            shards.iter().for_each(|shard| interest.ask_reach(*shard));
        }
        cursor
    }

    /// Everything up to these positions was pushed to this thread's sessions.
    pub fn delivered_positions(&self) -> Positions {
        self.machine.borrow().delivered_positions().clone()
    }

    /// Whether the room's log up to `seq` was pushed to all listeners of this thread.
    pub fn is_through(&self, room: RoomId, seq: u64) -> bool {
        self.machine.borrow().is_through(room, seq)
    }

    /// How many sessions are registered.
    pub fn sessions(&self) -> usize {
        self.machine.borrow().sessions()
    }
}

impl fmt::Debug for LocalHub {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("LocalHub").field("hub", &self.hub).field("sessions", &self.sessions()).finish()
    }
}
