//! Delivers frames to one session: at once, or later. All its frames wait while it opens and while its shard has no
//! [lease](crate::session::lease). Those of a room that it has just entered wait for what was said there before them.

use std::collections::VecDeque;
use std::rc::Rc;

use bytes::Bytes;
use madang_model::id::RoomId;

use super::mailbox::{InitialPushes, Logged};
use super::sessions::HubSession;
use crate::session::feed_position::{FeedPos, NextCursor, Positions, SessionStart};
use crate::session::frame_encoder::FrameEncoder;
use crate::session::outbound::{Close, frame};

/// A session in fewer rooms gets no exact cursors: opening a new one, which begins with such a cursor, costs little.
const EXACT_FROM_ROOMS: usize = 100;

/// A frame for sessions.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct OutgoingFrame {
    /// The feed position of its content, if it has one; of several the last.
    pub(super) at: Option<FeedPos>,
    /// Of several the first.
    first: Option<FeedPos>,
    /// The seq of its event in the room, if it is known; of several the first.
    seq: Option<u64>,
    /// The seq of its last event in the room, if it is known.
    pub(super) last_seq: Option<u64>,
    /// Whether it is for those who watch the room, and for no other member.
    pub(super) is_for_watchers: bool,
    pub(super) bytes: Bytes,
    /// The frames that were merged into this one, if any.
    parts: Option<Rc<[OutgoingFrame]>>,
}

impl OutgoingFrame {
    /// A single frame.
    pub(super) fn one(at: Option<FeedPos>, bytes: Bytes) -> Self {
        Self { at, first: at, seq: None, last_seq: None, is_for_watchers: false, bytes, parts: None }
    }

    /// A single frame of a room.
    pub(super) fn of_room(logged: Option<Logged>, bytes: Bytes) -> Self {
        let seq = logged.map(|logged| logged.seq);
        Self { seq, last_seq: seq, ..Self::one(logged.map(|logged| logged.at), bytes) }
    }

    /// A single frame for those who watch a room.
    pub(super) fn for_watchers(bytes: Bytes) -> Self {
        Self { is_for_watchers: true, ..Self::one(None, bytes) }
    }

    /// The single frames that it consists of.
    pub(super) fn singles(&self) -> &[Self] {
        self.parts.as_deref().unwrap_or(std::slice::from_ref(self))
    }

    /// Whether it has an event before `seq`.
    pub(super) fn begins_before(&self, seq: u64) -> bool {
        self.seq.is_some_and(|first| first < seq)
    }

    /// The frame without the events before `seq`.
    pub(super) fn since(&self, seq: u64) -> impl Iterator<Item = &Self> {
        let parts = match self.parts.as_deref() {
            Some(parts) if self.begins_before(seq) => parts,
            _ => std::slice::from_ref(self),
        };
        parts.iter().filter(move |part| !part.begins_before(seq))
    }

    /// Merges the content of several frames into one frame, where that is possible.
    pub(super) fn together(frames: Vec<Self>) -> Vec<Self> {
        if frames.len() < 2 {
            return frames;
        }
        let Some(bytes) = frame::joined(frames.iter().map(|frame| &frame.bytes)) else { return frames };
        vec![Self::of(frames, bytes)]
    }

    /// Concatenates several frames: a session gets them at the cost of one.
    pub(super) fn in_one_piece(frames: Vec<Self>) -> Vec<Self> {
        if frames.len() < 2 {
            return frames;
        }
        let bytes = frame::concatenated(frames.iter().map(|frame| &frame.bytes));
        vec![Self::of(frames, bytes)]
    }

    fn of(parts: Vec<Self>, bytes: Bytes) -> Self {
        let at = parts.iter().rev().find_map(|part| part.at);
        let first = parts.iter().find_map(|part| part.first);
        let seq = parts.iter().find_map(|part| part.seq);
        let last_seq = parts.iter().rev().find_map(|part| part.last_seq);
        Self { at, first, seq, last_seq, is_for_watchers: false, bytes, parts: Some(parts.into()) }
    }
}

/// Where a frame comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FrameOrigin {
    /// It is for the user, or for whoever may see it.
    User,
    /// A room that was in the user's list when the session opened.
    Room(RoomId),
    /// A room that the user entered later. A resume has brought nothing of it.
    NewRoom(RoomId),
    /// A room that the session watches. No cursor covers it.
    Watch,
}

/// The frames that wait for a session, up to the limit of its outbound queue.
#[derive(Debug, Default)]
pub(super) struct HeldFrames {
    frames: VecDeque<(FrameOrigin, OutgoingFrame)>,
    bytes: usize,
    /// It waits for the response to `connect`.
    is_opening: bool,
    /// It waits for a lease.
    lacks_lease: bool,
}

/// A room that the user has just entered.
#[derive(Debug)]
pub(super) struct EnteredRoom {
    pub(super) room: RoomId,
    /// The position of the entering in the feed of the user's shard.
    pub(super) list_pos: u64,
    state: EnteredState,
}

#[derive(Debug)]
enum EnteredState {
    /// Its frames wait for its [`InitialPushes`].
    Waiting { frames: Vec<OutgoingFrame>, bytes: usize },
    /// The session has its events up to here.
    Begun(FeedPos),
}

impl EnteredRoom {
    pub(super) fn new(room: RoomId, list_pos: u64) -> Self {
        Self { room, list_pos, state: EnteredState::Waiting { frames: Vec::new(), bytes: 0 } }
    }
}

impl HubSession {
    /// Gives the session a frame, now or when it is released. A session whose queue is full is closed.
    pub(super) fn give(&mut self, frame: &OutgoingFrame) {
        self.put(FrameOrigin::User, frame);
        self.outbound.wake();
    }

    /// Queues a frame of a room. The caller writes the queue to the socket afterwards.
    pub(super) fn put_of_room(&mut self, room: RoomId, frame: &OutgoingFrame) {
        if self.follows(room) {
            return self.put_room_frame(room, frame);
        }
        if let (Some(following), Some(seq), Some(at)) = (&mut self.following, frame.last_seq, frame.at) {
            following.heads.insert(room, Logged { seq, at });
        }
    }

    /// Whether the session gets the frames of a room that it is in, and not only heads.
    pub(super) fn follows(&self, room: RoomId) -> bool {
        self.following.as_ref().is_none_or(|following| following.rooms.contains(&room))
            || self.watches.iter().any(|watch| watch.room == room)
    }

    /// Gives the session a head of each room that it does not follow, if that has new events.
    pub(super) fn give_heads(&mut self, encoder: &dyn FrameEncoder) {
        let Some(following) = self.following.as_mut().filter(|following| !following.heads.is_empty()) else {
            return;
        };
        for (room, newest) in std::mem::take(&mut following.heads) {
            self.put_room_frame(room, &OutgoingFrame::of_room(Some(newest), encoder.head(&room, newest.seq)));
        }
        self.outbound.wake();
    }

    fn put_room_frame(&mut self, room: RoomId, frame: &OutgoingFrame) {
        match self.entered.iter_mut().find(|entered| entered.room == room).map(|entered| &mut entered.state) {
            // Events may be missing between this one and the history that the client has read. It resumes instead.
            None if frame.at.is_some() && self.not_begun.binary_search(&room).is_ok() => {
                self.outbound.close_after_queue(Close::INTERNAL);
            }
            None => self.put(FrameOrigin::Room(room), frame),
            Some(EnteredState::Waiting { frames, bytes }) => {
                if *bytes >= self.outbound.limit_bytes() {
                    return self.outbound.close_at_once(Close::SLOW_READER);
                }
                *bytes += frame.bytes.len();
                frames.push(frame.clone());
            }
            Some(&mut EnteredState::Begun(through)) => {
                for part in
                    frame.singles().iter().filter(|part| part.at.is_none_or(|at| at.pos > through.pos))
                {
                    self.put(FrameOrigin::NewRoom(room), part);
                }
            }
        }
    }

    /// Whether the frames of this room wait for its [`InitialPushes`].
    pub(super) fn awaits_initial_pushes(&self, room: RoomId) -> bool {
        let waits = |entered: &EnteredRoom| matches!(entered.state, EnteredState::Waiting { .. });
        self.entered.iter().any(|entered| entered.room == room && waits(entered))
    }

    /// Gives the session a room that it has entered: what was said since then, and the frames that have waited.
    pub(super) fn begin_room(&mut self, room: RoomId, pushes: &InitialPushes) {
        let Some(entered) = self.entered.iter_mut().find(|entered| entered.room == room) else { return };
        let before = std::mem::replace(&mut entered.state, EnteredState::Begun(pushes.through));
        for (at, bytes) in &pushes.frames {
            self.put(FrameOrigin::NewRoom(room), &OutgoingFrame::one(Some(*at), bytes.clone()));
        }
        if let EnteredState::Waiting { frames, .. } = before {
            frames.iter().for_each(|frame| self.put_room_frame(room, frame));
        }
        self.outbound.wake();
    }

    /// Drops the held frames that come from there.
    pub(super) fn drop_held(&mut self, origin: FrameOrigin) {
        if let Some(held) = &mut self.held {
            held.frames.retain(|(from, _)| *from != origin);
            held.bytes = held.frames.iter().map(|(_, frame)| frame.bytes.len()).sum();
        }
    }

    pub(super) fn put(&mut self, origin: FrameOrigin, frame: &OutgoingFrame) {
        match &frame.parts {
            Some(parts) if !self.takes_whole(origin, frame) => {
                parts.iter().for_each(|part| self.put_whole(origin, part))
            }
            _ => self.put_whole(origin, frame),
        }
    }

    /// Whether a merged frame may go out as a whole. Not if the session already has its first part, or has room only
    /// for that.
    fn takes_whole(&self, origin: FrameOrigin, frame: &OutgoingFrame) -> bool {
        let waiting_bytes =
            self.held.as_ref().map_or_else(|| self.outbound.waiting_bytes(), |held| held.bytes);
        waiting_bytes + frame.bytes.len() <= self.outbound.limit_bytes()
            && !frame.first.is_some_and(|first| self.is_repeat(origin, first))
    }

    /// Whether the session got this when it resumed.
    fn is_repeat(&self, origin: FrameOrigin, at: FeedPos) -> bool {
        match origin {
            FrameOrigin::User => self.cursor.is_repeat(at),
            FrameOrigin::Room(room) => self.cursor.is_repeat_in(&room, at.pos),
            FrameOrigin::NewRoom(_) | FrameOrigin::Watch => false,
        }
    }

    fn put_whole(&mut self, origin: FrameOrigin, frame: &OutgoingFrame) {
        if let Some(held) = &mut self.held {
            if held.bytes >= self.outbound.limit_bytes() {
                self.outbound.close_at_once(Close::SLOW_READER);
            }
            if self.outbound.is_open() {
                held.bytes += frame.bytes.len();
                held.frames.push_back((origin, frame.clone()));
            } else {
                held.frames.clear();
            }
            return;
        }
        if frame.at.is_some_and(|at| self.is_repeat(origin, at)) {
            return;
        }
        let _ = self.outbound.put_or_close(frame.bytes.clone());
        if origin != FrameOrigin::Watch
            && let (Some(first), Some(last)) = (frame.first, frame.at)
        {
            self.cursor.pushed(first, last);
        }
    }

    /// Gives the session a frame that may be lost: it is dropped if the queue is full.
    pub(super) fn give_if_it_fits(&mut self, bytes: &Bytes) {
        match &mut self.held {
            None => {
                let _ = self.outbound.push(bytes.clone());
            }
            Some(held) if self.outbound.is_open() && held.bytes < self.outbound.limit_bytes() => {
                held.bytes += bytes.len();
                held.frames.push_back((FrameOrigin::User, OutgoingFrame::one(None, bytes.clone())));
            }
            Some(_) => {}
        }
    }

    /// Holds back all frames until the session [begins](Self::begin).
    pub(super) fn hold(&mut self) {
        self.held.get_or_insert_default().is_opening = true;
    }

    /// `connect` has its response: gives the session the frames that were held back, except those that it got meanwhile.
    pub(super) fn begin(&mut self, start: SessionStart) {
        self.cursor.begin(start);
        if self.rooms.len() >= EXACT_FROM_ROOMS {
            self.cursor.track();
        }
        self.held.iter_mut().for_each(|held| held.is_opening = false);
        self.release();
    }

    /// Holds back all frames until the lease is [renewed](Self::lease_renewed). A guest has no session that could end.
    pub(super) fn lease_expired(&mut self) {
        if !self.user.is_guest() {
            self.held.get_or_insert_default().lacks_lease = true;
        }
    }

    pub(super) fn lease_renewed(&mut self) {
        self.held.iter_mut().for_each(|held| held.lacks_lease = false);
        self.release();
    }

    fn release(&mut self) {
        if let Some(held) = self.held.take_if(|held| !held.is_opening && !held.lacks_lease) {
            held.frames.iter().for_each(|(origin, frame)| self.put(*origin, frame));
            self.outbound.wake();
        }
    }

    /// Whether the session can get a cursor that covers exactly what is in its queue.
    pub(super) fn has_exact_cursors(&self, delivered: &Positions) -> bool {
        self.held.is_none() && self.entered.is_empty() && self.cursor.is_tracked(delivered)
    }

    /// Gives the session a cursor if it is owed one. `shared` is that of `delivered`. Returns whether it did.
    pub(super) fn give_cursor(
        &mut self,
        delivered: &Positions,
        shared: &Bytes,
        encode: &dyn Fn(&Positions) -> Bytes,
    ) -> bool {
        if self.held.is_some() {
            return false;
        }
        // From here on no frame of these rooms is a repeat, or could be taken for one.
        let is_settled = |room: &RoomId, through: FeedPos| {
            delivered.has(through) && !self.cursor.is_repeat_in(room, delivered.of_room(room) + 1)
        };
        self.entered.retain(
            |entered| !matches!(entered.state, EnteredState::Begun(at) if is_settled(&entered.room, at)),
        );
        self.entered.shrink_to_fit();
        let cursor = match self.cursor.next(delivered) {
            NextCursor::None => return false,
            NextCursor::Shared => shared.clone(),
            NextCursor::Own(positions) => encode(&positions),
        };
        let _ = self.outbound.push_or_close(cursor);
        true
    }
}
