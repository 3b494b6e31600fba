//! Which session is in which room.
//!
//! Three sources report that, in any order: the session that opens and reads its user's room list, the feed of the user's
//! shard, and the room's own log. So each names the seq of its event, and the newest wins. The list that a session has read
//! counts up to its position; later entries count as they come.

use madang_model::id::{RoomId, UserId};

use super::HubMachine;
use crate::session::hub::delivery::{EnteredRoom, FrameOrigin, OutgoingFrame};
use crate::session::hub::mailbox::{InitialPushes, RoomListEntry, RoomSeat};
use crate::session::hub::rooms::HubList;
use crate::session::hub::sessions::SessionKey;
use crate::session::outbound::Close;

/// What a change of rooms has done.
#[derive(Debug, Default, PartialEq, Eq)]
pub(in crate::session::hub) struct RoomChanges {
    /// Rooms that a session has left, or in which one waits for its initial pushes.
    pub(in crate::session::hub) changed: Vec<RoomId>,
    /// Rooms that have their first session on this thread now.
    pub(in crate::session::hub) gained: Vec<RoomId>,
    /// Rooms without a session on this thread now.
    pub(in crate::session::hub) lost: Vec<RoomId>,
}

impl HubMachine {
    /// A session has read its user's room list up to `pos`, and will [`join`](Self::join) what is in it. Undoes what the
    /// hub has made of these entries.
    pub(in crate::session::hub) fn list_read(&mut self, key: SessionKey, pos: u64) -> RoomChanges {
        let mut changes = RoomChanges::default();
        let Some(session) = self.sessions.by_key(key) else { return changes };
        session.list_pos = pos;
        let listed = session.entered.iter().filter(|entered| entered.list_pos <= pos);
        for room in listed.map(|entered| entered.room).collect::<Vec<_>>() {
            self.leave_before(key.index, room, u64::MAX, &mut changes);
            self.drop_held(key, FrameOrigin::NewRoom(room));
        }
        changes
    }

    /// Adds a session to a room that its user entered by `seq`. True if it is the thread's first session there.
    pub(in crate::session::hub) fn join(&mut self, key: SessionKey, room: RoomId, seq: u64) -> bool {
        self.sessions.by_key(key).is_some() && self.subscribe(key.index, room, seq)
    }

    /// Takes a session that opens out of a room that its user entered by `seq` and has left. It gets nothing of it. True
    /// if the thread has no session there any more.
    pub(in crate::session::hub) fn forget(&mut self, key: SessionKey, room: RoomId, seq: u64) -> bool {
        let mut changes = RoomChanges::default();
        if self.sessions.by_key(key).is_some() {
            self.leave_before(key.index, room, seq.saturating_add(1), &mut changes);
            self.drop_held(key, FrameOrigin::Room(room));
        }
        !changes.lost.is_empty()
    }

    /// Whether a session gets the frames of a room as they come.
    pub(in crate::session::hub) fn receives_room(&mut self, key: SessionKey, room: RoomId) -> bool {
        self.sessions.by_key(key).is_some_and(|session| !session.awaits_initial_pushes(room))
            && self.entered_seq(key.index, room).is_some()
    }

    /// A user has left a room by `seq`.
    pub(in crate::session::hub) fn leave_user(
        &mut self,
        user: &UserId,
        room: RoomId,
        seq: u64,
    ) -> RoomChanges {
        let mut changes = RoomChanges::default();
        for index in self.sessions.of_user(user).collect::<Vec<_>>() {
            self.leave_before(index, room, seq, &mut changes);
        }
        changes
    }

    /// Follows entries of a user's room list.
    pub(in crate::session::hub) fn set_rooms(
        &mut self,
        user: &UserId,
        entries: &[RoomListEntry],
    ) -> RoomChanges {
        let mut changes = RoomChanges::default();
        for index in self.sessions.of_user(user).collect::<Vec<_>>() {
            for entry in entries {
                match entry.seat {
                    RoomSeat::In => self.enter(index, entry, &mut changes),
                    RoomSeat::Out => self.leave_before(index, entry.room, entry.seq, &mut changes),
                }
            }
        }
        changes
    }

    /// Ends the wait of a user's sessions that have entered a room by `seq`. Without initial pushes they leave it.
    pub(in crate::session::hub) fn begin_room(
        &mut self,
        user: &UserId,
        room: RoomId,
        seq: u64,
        pushes: Option<&InitialPushes>,
    ) -> RoomChanges {
        let mut changes = RoomChanges::default();
        for index in self.sessions.of_user(user).collect::<Vec<_>>() {
            let is_meant = self.entered_seq(index, room) == Some(seq);
            let waiting = self
                .sessions
                .by_index(index)
                .filter(|session| is_meant && session.awaits_initial_pushes(room));
            match (waiting, pushes) {
                (Some(session), Some(pushes)) => session.begin_room(room, pushes),
                (Some(_), None) => self.leave_before(index, room, u64::MAX, &mut changes),
                (None, _) => {}
            }
        }
        changes
    }

    fn enter(&mut self, index: u32, entry: &RoomListEntry, changes: &mut RoomChanges) {
        let RoomListEntry { room, seq, pos, .. } = *entry;
        let is_listed = self.sessions.by_index(index).is_none_or(|session| pos <= session.list_pos);
        let known = self.entered_seq(index, room);
        let is_new = !is_listed && known.is_none_or(|known| known < seq);
        // The user left and came back just before the session opened, and it has received a part of the new stay.
        let has_received = is_new && known.is_some() && self.rooms.last_seq(room) > seq;
        if let Some(session) = self
            .sessions
            .by_index(index)
            .filter(|session| has_received && !session.awaits_initial_pushes(room))
        {
            return session.outbound.close_after_queue(Close::INTERNAL);
        }
        if is_new {
            // Usually the event in the room's log has done that, but somebody may enter without one.
            self.watch_as_member(index, room);
        }
        if is_new && self.subscribe(index, room, seq) {
            changes.gained.push(room);
        }
        let Some(session) = self.sessions.by_index(index) else { return };
        if is_new {
            session.entered.retain(|entered| entered.room != room);
            session.entered.push(EnteredRoom::new(room, pos));
        }
        if session.awaits_initial_pushes(room) {
            changes.changed.push(room);
        }
    }

    /// The seq by which a session's user entered a room, if the session is in it.
    fn entered_seq(&mut self, index: u32, room: RoomId) -> Option<u64> {
        let room = self.rooms.find(room)?;
        self.sessions.by_index(index)?.entered_seq(room)
    }

    /// True if this is the thread's first session in the room.
    fn subscribe(&mut self, index: u32, room: RoomId, seq: u64) -> bool {
        let shed = self.levels.frame(&room);
        let Some(room) = self.rooms.open(room, HubList::Member) else { return false };
        if let Some(room) = self.rooms.get(room) {
            room.entered_seq_max = room.entered_seq_max.max(seq);
        }
        let Some(session) = self.sessions.by_index(index) else { return false };
        if let Some((_, known)) = session.rooms.iter_mut().find(|(other, _)| *other == room) {
            *known = seq.max(*known);
            return false;
        }
        session.rooms.push((room, seq));
        if let Some(shed) = shed {
            session.give(&OutgoingFrame::one(None, shed));
        }
        let Some(room) = self.rooms.get(room) else { return false };
        let first = room.is_empty();
        room.members.push(index);
        first
    }

    /// Takes a session out of a room that its user entered before `seq`. It still gets what was delivered.
    fn leave_before(&mut self, index: u32, id: RoomId, seq: u64, changes: &mut RoomChanges) {
        let Some(room) = self.rooms.find(id) else { return };
        let Some(session) = self.sessions.by_index(index) else { return };
        let Some(at) = session.rooms.iter().position(|(other, known)| *other == room && *known < seq) else {
            return;
        };
        let (_, entered_seq) = session.rooms.swap_remove(at);
        let due = self.rooms.due(room, index);
        due.iter()
            .flat_map(|frame| frame.since(entered_seq))
            .for_each(|frame| session.put_of_room(id, frame));
        session.outbound.wake();
        session.entered.retain(|entered| entered.room != id);
        if let Some(following) = &mut session.following {
            following.heads.remove(&id);
        }
        changes.changed.push(id);
        changes.lost.extend(self.rooms.leave(room, index));
    }

    fn drop_held(&mut self, key: SessionKey, origin: FrameOrigin) {
        if let Some(session) = self.sessions.by_key(key) {
            session.drop_held(origin);
        }
    }
}
