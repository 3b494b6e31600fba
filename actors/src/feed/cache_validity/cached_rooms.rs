//! The newest events of the rooms whose pages were requested. Above the limit, the rooms that were loaded first are dropped.

use std::collections::BTreeMap;
use std::sync::Arc;

use madang_cluster::EventPage;
use madang_model::id::RoomId;
use madang_rules::event::RoomEvent;

use super::{CACHED_EVENTS, FeedEpoch};
use crate::feed::newest_events::{NewestEvents, TailBudget};

pub(super) struct CachedRooms {
    rooms: BTreeMap<RoomId, CachedRoom>,
    /// The cached rooms, by the number of their load.
    by_age: BTreeMap<u64, RoomId>,
    /// It only counts: a room that was shortened would hold memory and serve no page.
    used: TailBudget,
    bytes_max: usize,
}

struct CachedRoom {
    events: NewestEvents,
    /// In a later epoch the events may lack changes.
    feed: FeedEpoch,
    load: u64,
    /// Until then `events` has only what the feed has brought since the load began.
    is_loaded: bool,
}

impl CachedRooms {
    pub(super) fn new(bytes_max: usize) -> Self {
        Self { rooms: BTreeMap::new(), by_age: BTreeMap::new(), used: TailBudget::new(usize::MAX), bytes_max }
    }

    pub(super) fn used_bytes(&self) -> usize {
        self.used.used_bytes()
    }

    /// Whether a room was loaded in this epoch, or is being loaded.
    pub(super) fn has(&self, room: &RoomId, feed: FeedEpoch) -> bool {
        self.rooms.get(room).is_some_and(|room| room.feed == feed)
    }

    pub(super) fn loaded(&self, room: &RoomId) -> Option<&NewestEvents> {
        self.rooms.get(room).filter(|room| room.is_loaded).map(|room| &room.events)
    }

    pub(super) fn begin_load(&mut self, room: RoomId, feed: FeedEpoch, load: u64) {
        self.forget(&room);
        let events = NewestEvents::new(CACHED_EVENTS, self.used.clone());
        self.rooms.insert(room, CachedRoom { events, feed, load, is_loaded: false });
        self.by_age.insert(load, room);
    }

    /// Returns false if the room was dropped since that load began.
    pub(super) fn finish_load(&mut self, room: &RoomId, load: u64, page: EventPage) -> bool {
        let Some(room) = self.rooms.get_mut(room).filter(|room| room.load == load) else { return false };
        room.events.load(page);
        room.is_loaded = true;
        self.evict();
        true
    }

    /// Does nothing if that load has finished.
    pub(super) fn give_up_load(&mut self, room: &RoomId, load: u64) {
        if self.rooms.get(room).is_some_and(|room| room.load == load && !room.is_loaded) {
            self.forget(room);
        }
    }

    pub(super) fn push(&mut self, event: &Arc<RoomEvent>) {
        if let Some(room) = self.rooms.get_mut(&event.room) {
            room.events.push(Arc::clone(event));
            self.evict();
        }
    }

    pub(super) fn forget(&mut self, room: &RoomId) {
        if let Some(room) = self.rooms.remove(room) {
            self.by_age.remove(&room.load);
        }
    }

    fn evict(&mut self) {
        while self.used_bytes() > self.bytes_max
            && let Some((_, room)) = self.by_age.pop_first()
        {
            self.rooms.remove(&room);
        }
    }
}
