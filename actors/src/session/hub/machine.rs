//! Decides which session gets which frame, in which order, and which sessions have been silent for too long.
//!
//! It works in batches of a bounded number of writes and takes all pending work in rotation, so that a room of
//! thousands and a room of three each get their share. A batch is bounded in bytes too: what it gives to one
//! session fits into the session's queue, and the connection's driver can write before the next batch. No
//! clock and no waiting: the actor provides both.

mod batches;
mod following;
mod membership;
mod watching;

use std::collections::VecDeque;
use std::rc::Rc;
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use madang_model::id::{RoomId, SessionId, UserId};
use madang_system::ThreadLoad;

pub(super) use self::membership::RoomChanges;
use super::backlog::Backlog;
use super::delivered_positions::DeliveredPositions;
use super::delivery::OutgoingFrame;
use super::demand::Demands;
use super::mailbox::{Deliver, DeliveryPace, Notice, NoticeTopic, Receivers, TransientFrame};
use super::notices::Notices;
use super::options::HubOptions;
use super::room_feed::AfterRun;
use super::rooms::{FrameQueued, HubList, HubRooms};
use super::sessions::{HubSessions, SessionKey};
use super::write_pacing::WritePacing;
use crate::session::feed_position::{ExactCursor, FeedPos, Positions, SessionStart};
use crate::session::frame_encoder::FrameEncoder;
use crate::session::lease::ExpiredLeases;
use crate::session::outbound::{Close, CoarseTime, Outbound};
use crate::session::shed::{Demand, ShedTable};

/// Whether work is left after a batch.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum BatchEnd {
    More,
    Idle,
}

enum HubWork {
    /// A room with waiting frames.
    Room(u32),
    /// Frames for one session each.
    Notices(std::vec::IntoIter<(SessionKey, Bytes)>),
    /// A pass over all sessions, from this index on.
    AllSessions { next: u32, what: SessionPass },
}

#[derive(Clone)]
enum SessionPass {
    Sweep(CoarseTime),
    Cursor { positions: Rc<Positions>, frame: Bytes, encode: Rc<dyn Fn(&Positions) -> Bytes> },
}

/// The node's encoder, which is set after the first hubs may have started.
pub(super) type SharedEncoder = Arc<OnceLock<Arc<dyn FrameEncoder>>>;

pub(super) struct HubMachine {
    options: HubOptions,
    sessions: HubSessions,
    rooms: HubRooms,
    work: VecDeque<HubWork>,
    /// Sessions whose queues are written to the sockets at the end of the batch.
    unwritten: Vec<u32>,
    /// Rooms whose frames wait for a tick.
    held: Vec<u32>,
    ticks: u64,
    demands: Demands,
    levels: ShedTable,
    sweeping: bool,
    delivered_positions: DeliveredPositions,
    notices: Notices,
    profile_notices: Notices,
    expired_leases: ExpiredLeases,
    backlog: Arc<Backlog>,
    encoder: SharedEncoder,
}

impl HubMachine {
    /// `reached`: the positions up to which everything was delivered before this hub started.
    pub(super) fn new(
        options: HubOptions,
        backlog: Arc<Backlog>,
        reached: Positions,
        levels: ShedTable,
    ) -> Self {
        Self {
            options,
            sessions: HubSessions::default(),
            rooms: HubRooms::new(WritePacing::new(options.room_writes_per_s)),
            work: VecDeque::new(),
            unwritten: Vec::new(),
            held: Vec::new(),
            ticks: 0,
            demands: Demands::default(),
            levels,
            sweeping: false,
            delivered_positions: DeliveredPositions::new(reached),
            notices: Notices::default(),
            profile_notices: Notices::default(),
            expired_leases: ExpiredLeases::default(),
            backlog,
            encoder: SharedEncoder::default(),
        }
    }

    /// Sets the encoder of the frames that the hub writes itself.
    pub(super) fn with_encoder(self, encoder: SharedEncoder) -> Self {
        Self { encoder, ..self }
    }

    pub(super) fn register(
        &mut self,
        outbound: Outbound,
        user: UserId,
        session: SessionId,
    ) -> Option<SessionKey> {
        let lacks_lease = self.expired_leases.has(&user);
        let key = self.sessions.insert(outbound, user, session)?;
        if lacks_lease {
            self.sessions.by_key(key)?.lease_expired();
        }
        Some(key)
    }

    /// Removes a session. Returns the rooms that have no session on this thread any more.
    pub(super) fn unregister(&mut self, key: SessionKey) -> Vec<RoomId> {
        let Some(session) = self.sessions.remove(key) else { return Vec::new() };
        let joined = session.rooms.into_iter().filter_map(|(room, _)| self.rooms.leave(room, key.index));
        let mut emptied: Vec<RoomId> = joined.collect();
        emptied.extend(session.watches.iter().filter_map(|watch| self.leave_watchers(key.index, watch.room)));
        emptied
    }

    /// Holds back the frames of the sessions in these shards, and releases all others.
    pub(super) fn set_expired_leases(&mut self, expired: ExpiredLeases) {
        if expired == self.expired_leases {
            return;
        }
        for session in self.sessions.iter_mut() {
            if expired.has(&session.user) { session.lease_expired() } else { session.lease_renewed() }
        }
        self.expired_leases = expired;
    }

    /// Holds back all frames for a session that opens, until it is released. Its user's room list is left to it until it has
    /// [read](Self::list_read) that.
    pub(super) fn hold(&mut self, key: SessionKey) {
        if let Some(session) = self.sessions.by_key(key) {
            session.hold();
            session.list_pos = u64::MAX;
        }
    }

    /// The first event of one of these rooms closes the session.
    pub(super) fn set_not_begun(&mut self, key: SessionKey, mut rooms: Vec<RoomId>) {
        if let Some(session) = self.sessions.by_key(key) {
            rooms.sort_unstable();
            session.not_begun = rooms.into();
        }
    }

    /// Releases a session whose `connect` has its response.
    pub(super) fn release(&mut self, key: SessionKey, start: SessionStart) {
        if let Some(session) = self.sessions.by_key(key) {
            session.begin(start);
        }
    }

    /// Everything up to here is in the queues of this thread's sessions.
    pub(super) fn delivered_positions(&self) -> &Positions {
        self.delivered_positions.through()
    }

    /// Whether the room's log up to `seq` is in the queues of all its listeners.
    pub(super) fn is_through(&self, room: RoomId, seq: u64) -> bool {
        self.rooms.is_through(room, seq)
    }

    /// Positions are for so many shards from now on.
    pub(super) fn count_shards(&mut self, shards: u16) {
        self.delivered_positions.count_shards(shards);
    }

    /// Everything up to this position was received by this hub.
    pub(super) fn reached(&mut self, at: FeedPos) {
        self.delivered_positions.handed(at);
    }

    pub(super) fn deliver(&mut self, message: Deliver) {
        let mut listeners = self.deliver_to_watchers(&message);
        let Deliver { room, logged, frame, pace, to } = message;
        match self.rooms.find(room) {
            Some(index) if to != Receivers::Watchers => {
                if self.queue(index, OutgoingFrame::of_room(logged, frame), pace) {
                    listeners += self.rooms.listeners(room, HubList::Member);
                }
            }
            _ => self.backlog.remove(frame.len()),
        }
        if logged.is_some() && listeners > 0 {
            // Counted whatever the pace: a room that is shed must not look idle.
            self.demands.count(room, listeners);
        }
    }

    /// Queues a frame whose bytes are in the backlog. Returns false if it is a repeat, or nobody listens.
    fn queue(&mut self, index: u32, frame: OutgoingFrame, pace: DeliveryPace) -> bool {
        let bytes = frame.bytes.len();
        let (fed, superfluous) = self.rooms.feed(index, frame.last_seq, frame, pace, self.ticks);
        self.backlog.remove(superfluous);
        match fed {
            FrameQueued::Started(index) => {
                self.held.retain(|held| *held != index);
                self.work.push_back(HubWork::Room(index));
            }
            FrameQueued::Held(index) => self.held.push(index),
            FrameQueued::Queued => {}
            FrameQueued::Dropped => self.backlog.remove(bytes),
        }
        fed != FrameQueued::Dropped
    }

    /// Whether rooms wait for a tick.
    pub(super) fn has_held_rooms(&self) -> bool {
        !self.held.is_empty()
    }

    /// Takes the thread's load, which the write rate of rooms follows.
    pub(super) fn measured(&mut self, load: ThreadLoad) {
        self.rooms.pacing().measured(load);
    }

    /// Counts a tick, and resumes the rooms that were waiting for it.
    pub(super) fn tick(&mut self) {
        self.ticks += 1;
        let rooms = &mut self.rooms;
        let work = &mut self.work;
        let tick = self.ticks;
        self.held.retain(|index| {
            let next = rooms.tick(*index, tick);
            if next == AfterRun::Run {
                work.push_back(HubWork::Room(*index));
            }
            next == AfterRun::Held
        });
    }

    /// Whether there are deliveries to report.
    pub(super) fn has_deliveries(&self) -> bool {
        !self.demands.is_empty()
    }

    /// Takes the deliveries since the last report, as if nothing were shed.
    pub(super) fn take_demands(&mut self) -> impl Iterator<Item = (RoomId, Demand)> + use<> {
        self.demands.take()
    }

    pub(super) fn deliver_user(
        &mut self,
        user: &UserId,
        frame: &OutgoingFrame,
        exceptions: &[(SessionId, Bytes)],
    ) {
        for index in self.sessions.of_user(user).collect::<Vec<_>>() {
            if let Some(session) = self.sessions.by_index(index)
                && frame.at.is_none_or(|at| at.pos > session.list_pos)
            {
                match exceptions.iter().find(|(id, _)| *id == session.session) {
                    Some((_, own)) => session.give(&OutgoingFrame::one(frame.at, own.clone())),
                    None => session.give(frame),
                }
            }
        }
    }

    /// Collects a change of a user for all sessions that may see it.
    pub(super) fn notice(&mut self, notice: &Notice) {
        let Notice { about, topic, rooms, users, except, line } = notice;
        let notices = match topic {
            NoticeTopic::Presence => &mut self.notices,
            NoticeTopic::Profile => &mut self.profile_notices,
        };
        for room in rooms {
            let Some(room) = self.rooms.find(*room).and_then(|index| self.rooms.get(index)) else { continue };
            let sessions = &self.sessions;
            let to = room.members.iter().filter_map(|index| {
                let listener = sessions.user_of(*index)?;
                if listener == about || except.contains(listener) {
                    return None;
                }
                sessions.key_of(*index)
            });
            notices.add(about, line, to);
        }
        for user in users {
            let sessions = &self.sessions;
            let to = sessions.of_user(user).filter_map(|index| sessions.key_of(index));
            notices.add(about, line, to);
        }
    }

    /// Starts to send the collected notices; `frame` merges several lines into one frame.
    pub(super) fn send_notices(&mut self, frame: impl Fn(&[Bytes]) -> Bytes) {
        let mut frames = self.notices.take(&frame);
        frames.extend(self.profile_notices.take(&frame));
        self.work.push_back(HubWork::Notices(frames.into_iter()));
    }

    /// Sends a frame to all sessions that are in the room now, except one.
    pub(super) fn send_transient(&mut self, transient: &TransientFrame) {
        let Some(room) = self.rooms.find(transient.room).and_then(|index| self.rooms.get(index)) else {
            return;
        };
        for member in &room.members {
            if let Some(session) = self.sessions.by_index(*member)
                && session.session != transient.except
                && session.follows(transient.room)
            {
                session.give_if_it_fits(&transient.frame);
            }
        }
    }

    pub(super) fn close_session(&mut self, session: SessionId, close: Close) {
        for ended in self.sessions.iter_mut().filter(|other| other.session == session) {
            // The connection may stay open for a response.
            ended.hold();
            ended.outbound.close_after_queue(close);
        }
    }

    /// The positions of the next cursor; `None`: unchanged since the last one.
    pub(super) fn next_cursor(&mut self) -> Option<Positions> {
        self.delivered_positions.next_cursor()
    }

    pub(super) fn has_exact_cursors(&mut self, key: SessionKey) -> bool {
        let delivered = self.delivered_positions.through();
        self.sessions.by_key(key).is_some_and(|session| session.has_exact_cursors(delivered))
    }

    /// A cursor that covers all that a session was given, without waiting for the next sweep.
    pub(super) fn exact_cursor(&mut self, key: SessionKey) -> ExactCursor {
        self.mark();
        let delivered = self.delivered_positions.through();
        match self.sessions.by_key(key) {
            Some(session) if session.has_exact_cursors(delivered) => session.cursor.exact(delivered),
            _ => ExactCursor::Unknown,
        }
    }

    /// Pushes a cursor to all sessions that got something it covers.
    pub(super) fn push_cursor(
        &mut self,
        positions: Positions,
        encode: impl Fn(&Positions) -> Bytes + 'static,
    ) {
        // An older cursor must not follow this one.
        self.work
            .retain(|work| !matches!(work, HubWork::AllSessions { what: SessionPass::Cursor { .. }, .. }));
        let what = SessionPass::Cursor {
            frame: encode(&positions),
            positions: Rc::new(positions),
            encode: Rc::new(encode),
        };
        self.work.push_back(HubWork::AllSessions { next: 0, what });
    }

    /// Sets a mark behind the waiting frames of all busy rooms, to learn when everything received so far is
    /// in the queues.
    fn mark(&mut self) {
        if self.delivered_positions.mark() {
            for work in &self.work {
                if let HubWork::Room(index) = work {
                    self.rooms.mark(*index);
                }
            }
            self.held.iter().for_each(|index| self.rooms.mark(*index));
            self.check_mark();
        }
    }

    fn check_mark(&mut self) {
        if self.rooms.marked() == 0 {
            self.delivered_positions.passed();
        }
    }

    /// Starts a heartbeat check of all sessions, unless the last one is still in progress.
    pub(super) fn sweep(&mut self, now: CoarseTime) {
        self.mark();
        if !std::mem::replace(&mut self.sweeping, true) {
            self.work.push_back(HubWork::AllSessions { next: 0, what: SessionPass::Sweep(now) });
        }
    }

    pub(super) fn sessions(&self) -> usize {
        self.sessions.len()
    }
}
