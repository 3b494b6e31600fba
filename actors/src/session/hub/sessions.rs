//! This thread's sessions, by key, by user and by session id.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};

use hashbrown::HashTable;
use madang_model::id::{RoomId, SessionId, UserId};
use slab::Slab;

use super::delivery::{EnteredRoom, HeldFrames};
use super::mailbox::Logged;
use super::watch::RoomWatch;
use crate::session::feed_position::SessionCursor;
use crate::session::outbound::{CoarseTime, Outbound};

/// Identifies one registered connection on one thread. A key is never reused, so a late message with an old
/// key does nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct SessionKey {
    pub(super) index: u32,
    serial: u32,
}

pub(super) struct HubSession {
    pub(super) outbound: Outbound,
    pub(super) user: UserId,
    pub(super) session: SessionId,
    /// The rooms that it is in: the index of each, and the seq by which the user entered it.
    pub(super) rooms: Vec<(u32, u64)>,
    /// The rooms that the user has just entered.
    pub(super) entered: Vec<EnteredRoom>,
    /// The rooms of which it was not known, when `connect` got its response, from where on they are pushed. Sorted.
    pub(super) not_begun: Box<[RoomId]>,
    /// The rooms that it watches.
    pub(super) watches: Vec<RoomWatch>,
    /// Set if it gets the events of only some of its rooms.
    pub(super) following: Option<Box<FollowedRooms>>,
    /// The session has read its user's room list up to this position of the feed. The hub takes care of later changes.
    pub(super) list_pos: u64,
    /// When it last got a ping.
    pub(super) pinged_at: CoarseTime,
    /// When something was last sent to it, as of the last check.
    pub(super) sent_at: CoarseTime,
    pub(super) cursor: SessionCursor,
    /// Set while its frames wait.
    pub(super) held: Option<Box<HeldFrames>>,
    serial: u32,
}

/// The rooms whose events a session gets, and how far the others have come.
pub(super) struct FollowedRooms {
    pub(super) rooms: Vec<RoomId>,
    /// The newest event of each other room that no head has announced yet.
    pub(super) heads: BTreeMap<RoomId, Logged>,
}

impl HubSession {
    /// The seq by which its user entered the room with this index, if it is in it.
    pub(super) fn entered_seq(&self, room: u32) -> Option<u64> {
        self.rooms.iter().find(|(other, _)| *other == room).map(|(_, seq)| *seq)
    }
}

#[derive(Default)]
pub(super) struct HubSessions {
    slots: Slab<HubSession>,
    /// Session indices by user. Only the index is stored, so that growing the table is cheap.
    by_user: HashTable<u32>,
    hasher: RandomState,
    serial: u32,
}

impl HubSessions {
    /// `None`: there are 2^32 sessions already.
    pub(super) fn insert(
        &mut self,
        outbound: Outbound,
        user: UserId,
        session: SessionId,
    ) -> Option<SessionKey> {
        let index = u32::try_from(self.slots.vacant_key()).ok()?;
        self.serial = self.serial.wrapping_add(1);
        let key = SessionKey { index, serial: self.serial };
        let hash = self.hasher.hash_one(&user);
        let begun = outbound.last_alive();
        self.slots.insert(HubSession {
            outbound,
            user,
            session,
            rooms: Vec::new(),
            pinged_at: begun,
            sent_at: begun,
            entered: Vec::new(),
            not_begun: Box::default(),
            watches: Vec::new(),
            following: None,
            list_pos: 0,
            cursor: SessionCursor::default(),
            held: None,
            serial: key.serial,
        });
        let slots = &self.slots;
        let hasher = &self.hasher;
        let hash_at = |index: &u32| slots.get(*index as usize).map_or(0, |held| hasher.hash_one(&held.user));
        self.by_user.insert_unique(hash, index, hash_at);
        Some(key)
    }

    pub(super) fn remove(&mut self, key: SessionKey) -> Option<HubSession> {
        self.by_key(key)?;
        let session = self.slots.try_remove(key.index as usize)?;
        let hash = self.hasher.hash_one(&session.user);
        if let Ok(entry) = self.by_user.find_entry(hash, |index| *index == key.index) {
            entry.remove();
        }
        Some(session)
    }

    pub(super) fn by_key(&mut self, key: SessionKey) -> Option<&mut HubSession> {
        self.slots.get_mut(key.index as usize).filter(|session| session.serial == key.serial)
    }

    pub(super) fn by_index(&mut self, index: u32) -> Option<&mut HubSession> {
        self.slots.get_mut(index as usize)
    }

    /// The key of the session that has this index now.
    pub(super) fn key_of(&self, index: u32) -> Option<SessionKey> {
        self.slots.get(index as usize).map(|session| SessionKey { index, serial: session.serial })
    }

    /// The user of the session that has this index now.
    pub(super) fn user_of(&self, index: u32) -> Option<&UserId> {
        self.slots.get(index as usize).map(|session| &session.user)
    }

    /// Indices of a user's sessions.
    pub(super) fn of_user(&self, user: &UserId) -> impl Iterator<Item = u32> {
        let hash = self.hasher.hash_one(user);
        self.by_user.iter_hash(hash).copied().filter(|index| self.user_of(*index) == Some(user))
    }

    pub(super) fn iter_mut(&mut self) -> impl Iterator<Item = &mut HubSession> {
        self.slots.iter_mut().map(|(_, session)| session)
    }

    /// One past the highest index in use, or more.
    pub(super) fn end(&self) -> u32 {
        u32::try_from(self.slots.capacity()).unwrap_or(u32::MAX)
    }

    pub(super) fn len(&self) -> usize {
        self.slots.len()
    }
}
