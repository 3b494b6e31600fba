//! Which session watches which room, and what ends that.

use bytes::Bytes;
use madang_model::id::{RoomId, SessionId};
use madang_rules::watch_change::WatchChange;

use super::{HubMachine, RoomChanges};
use crate::session::frame_encoder::FrameEncoder;
use crate::session::hub::delivery::{FrameOrigin, OutgoingFrame};
use crate::session::hub::mailbox::{ChangeWatches, Deliver, DeliveryPace, Logged, Receivers};
use crate::session::hub::rooms::HubList;
use crate::session::hub::sessions::SessionKey;
use crate::session::hub::watch::{RoomWatch, WATCHES_MAX, WatchGrant};
use crate::session::outbound::Close;
use crate::session::views::WatchEnd;

impl HubMachine {
    /// A session listens to a room's watchers' frames from now on, which wait for [`Self::release_watch`]. It replaces an
    /// earlier watch of that room. `None`: the session has too many.
    pub(in crate::session::hub) fn begin_watch(
        &mut self,
        key: SessionKey,
        room: RoomId,
    ) -> Option<RoomChanges> {
        let mut changes = RoomChanges::default();
        let Some(session) = self.sessions.by_key(key) else { return Some(changes) };
        let new = RoomWatch { room, grant: None, waiting: Some(Box::default()) };
        if let Some(earlier) = session.watch_of(room) {
            *earlier = new;
            return Some(changes);
        }
        if session.watches.len() >= WATCHES_MAX {
            return None;
        }
        let index = self.rooms.open(room, HubList::Watcher)?;
        let watchers = self.rooms.get(index)?;
        session.watches.reserve_exact(1);
        session.watches.push(new);
        if watchers.is_empty() {
            changes.gained.push(room);
        }
        watchers.members.push(key.index);
        Some(changes)
    }

    /// The session has read its rights. Returns false if they have changed since, or the watch has ended.
    pub(in crate::session::hub) fn grant_watch(
        &mut self,
        key: SessionKey,
        room: RoomId,
        grant: WatchGrant,
    ) -> bool {
        let Some(watch) = self.sessions.by_key(key).and_then(|session| session.watch_of(room)) else {
            return false;
        };
        let holds = watch.waiting.as_ref().is_some_and(|waiting| waiting.changed_seq <= grant.checked_seq);
        if holds {
            watch.grant = Some(grant);
        }
        holds
    }

    /// The session has sent its page: it gets the frames that have waited.
    pub(in crate::session::hub) fn release_watch(&mut self, key: SessionKey, room: RoomId) {
        let Some(session) = self.sessions.by_key(key) else { return };
        let granted = session.watch_of(room).filter(|watch| watch.grant.is_some());
        let Some(waiting) = granted.and_then(|watch| watch.waiting.take()) else { return };
        if let Some(shed) = self.levels.frame(&room) {
            session.put_watched(room, &OutgoingFrame::one(None, shed));
        }
        for frame in &waiting.frames {
            session.put_watched(room, frame);
        }
        session.outbound.wake();
    }

    /// Ends a watch without notifying the client. Repeats do nothing.
    pub(in crate::session::hub) fn unwatch(&mut self, key: SessionKey, room: RoomId) -> RoomChanges {
        let mut changes = RoomChanges::default();
        if self.sessions.by_key(key).is_some() {
            self.remove_watch(key.index, room, &mut changes);
        }
        changes
    }

    /// Whether a session watches a room, and is known to have the right to this signal.
    pub(in crate::session::hub) fn may_signal(&mut self, key: SessionKey, room: RoomId, kind: &str) -> bool {
        let watch = self.sessions.by_key(key).and_then(|session| session.watch_of(room));
        let kinds = watch.and_then(|watch| watch.grant.as_ref()?.signals.as_ref());
        kinds.is_some_and(|kinds| kinds.iter().any(|known| known == kind))
    }

    /// Carries out what an event means for the watches of its room.
    pub(in crate::session::hub) fn change_watches(&mut self, message: &ChangeWatches) -> RoomChanges {
        let ChangeWatches { room, seq, ref change } = *message;
        let mut changes = RoomChanges::default();
        for index in self.concerned_watchers(room, change) {
            let Some(watch) = self.sessions.by_index(index).and_then(|session| session.watch_of(room)) else {
                continue;
            };
            let Some(grant) = &mut watch.grant else {
                watch.waiting.get_or_insert_default().changed_seq = seq;
                continue;
            };
            if seq <= grant.checked_seq {
                continue;
            }
            let end = match change {
                WatchChange::Joined(_) => {
                    self.watch_as_member(index, room);
                    continue;
                }
                // The session asks the room's rows from now on.
                WatchChange::Muted(_) => {
                    grant.signals = None;
                    continue;
                }
                WatchChange::Signals(kinds) => {
                    grant.signals.iter_mut().for_each(|known| known.clone_from(kinds));
                    continue;
                }
                WatchChange::Left(_) if grant.is_member => WatchEnd::Left,
                // The event that ended the preview may have changed the signals, or archived the room.
                WatchChange::PreviewEnded if grant.is_member => {
                    grant.signals = None;
                    continue;
                }
                // The user has declined an invitation.
                WatchChange::Left(_) => continue,
                WatchChange::Banned(_) => WatchEnd::Banned,
                WatchChange::PreviewEnded | WatchChange::LinkRevoked(_) => WatchEnd::Closed,
                WatchChange::Deleted => WatchEnd::Deleted,
            };
            self.end_watch(index, room, end, &mut changes);
            if let WatchChange::LinkRevoked(_) = change
                && let Some(session) = self.sessions.by_index(index)
            {
                session.outbound.close_after_queue(Close::REVOKED);
            }
        }
        changes
    }

    /// Queues a frame for a room's watchers. Returns how many get it.
    pub(super) fn deliver_to_watchers(&mut self, message: &Deliver) -> usize {
        let Some(index) = self.rooms.find_kind(message.room, HubList::Watcher) else { return 0 };
        let Some(watchers) = self.rooms.get(index) else { return 0 };
        let frame = match (message.to, message.logged) {
            (Receivers::Members, Some(Logged { seq, .. })) => {
                let first = watchers.skipped.take().filter(|skipped| *skipped.end() + 1 == seq);
                watchers.skipped = Some(first.map_or(seq, |skipped| *skipped.start())..=seq);
                return 0;
            }
            (Receivers::Members, None) => return 0,
            (Receivers::Watchers, _) => OutgoingFrame::for_watchers(message.frame.clone()),
            (Receivers::All, logged) => OutgoingFrame::of_room(logged, message.frame.clone()),
        };
        let count = watchers.listeners();
        if let Some(Logged { at, .. }) = message.logged
            && let Some(skipped) = watchers.skipped.take()
            // A head makes the watchers read the log anyway.
            && message.pace != DeliveryPace::Head
            && let Some(encoder) = self.encoder.get()
        {
            let skip = encoder.skip(&message.room, skipped.start() - 1, *skipped.end());
            self.backlog.insist(skip.len());
            self.queue(
                index,
                OutgoingFrame::of_room(Some(Logged { seq: *skipped.end(), at }), skip),
                message.pace,
            );
        }
        self.backlog.insist(frame.bytes.len());
        self.queue(index, frame, message.pace);
        count
    }

    /// A session's user has joined a room: if it watches that, it gets the further events as a member.
    pub(super) fn watch_as_member(&mut self, index: u32, room: RoomId) {
        self.flush_watch(index, room);
        let skip = self.pending_skip(room);
        let Some(session) = self.sessions.by_index(index) else { return };
        let Some(grant) = session.watch_of(room).and_then(|watch| watch.grant.as_mut()) else { return };
        let was_member = std::mem::replace(&mut grant.is_member, true);
        if !was_member && let Some(skip) = skip {
            session.put(FrameOrigin::Watch, &OutgoingFrame::one(None, skip));
            session.outbound.wake();
        }
    }

    fn concerned_watchers(&mut self, room: RoomId, change: &WatchChange) -> Vec<u32> {
        let Some(index) = self.rooms.find_kind(room, HubList::Watcher) else { return Vec::new() };
        let all = self.rooms.get(index).map_or(&[][..], |watchers| &watchers.members).iter().copied();
        match change {
            WatchChange::Joined(user)
            | WatchChange::Left(user)
            | WatchChange::Banned(user)
            | WatchChange::Muted(user) => self.sessions.of_user(user).collect(),
            // A guest's session has the id of its link.
            WatchChange::LinkRevoked(link) => all
                .filter(|index| {
                    self.sessions.by_index(*index).is_some_and(|guest| guest.session == SessionId(link.0))
                })
                .collect(),
            WatchChange::PreviewEnded | WatchChange::Signals(_) | WatchChange::Deleted => all.collect(),
        }
    }

    /// The push `skip` for the newest events, if watchers have not got it yet.
    fn pending_skip(&mut self, room: RoomId) -> Option<Bytes> {
        let index = self.rooms.find_kind(room, HubList::Watcher)?;
        let skipped = self.rooms.get(index)?.skipped.as_ref()?;
        Some(self.encoder.get()?.skip(&room, skipped.start() - 1, *skipped.end()))
    }

    /// Gives a watcher at once the events that are still on their way to it.
    fn flush_watch(&mut self, index: u32, room: RoomId) {
        let Some(session) = self.sessions.by_index(index) else { return };
        if session.watch_of(room).is_none() {
            return;
        }
        let Some(watchers) = self.rooms.find_kind(room, HubList::Watcher) else { return };
        for frame in self.rooms.due(watchers, index).iter().filter(|frame| frame.last_seq.is_some()) {
            session.put_watched(room, frame);
        }
        session.outbound.wake();
    }

    fn end_watch(&mut self, index: u32, room: RoomId, end: WatchEnd, changes: &mut RoomChanges) {
        self.flush_watch(index, room);
        self.remove_watch(index, room, changes);
        let encoder: Option<&dyn FrameEncoder> = self.encoder.get().map(|encoder| &**encoder);
        if let (Some(session), Some(encoder)) = (self.sessions.by_index(index), encoder) {
            session.give(&OutgoingFrame::one(None, encoder.unwatched(&room, end)));
        }
    }

    fn remove_watch(&mut self, index: u32, room: RoomId, changes: &mut RoomChanges) {
        if let Some(session) = self.sessions.by_index(index) {
            session.watches.retain(|watch| watch.room != room);
        }
        changes.lost.extend(self.leave_watchers(index, room));
    }

    /// Takes a session out of a room's watchers. Returns the room if the thread has no listener there any more.
    pub(super) fn leave_watchers(&mut self, index: u32, room: RoomId) -> Option<RoomId> {
        let watchers = self.rooms.find_kind(room, HubList::Watcher)?;
        self.rooms.leave(watchers, index)
    }
}
