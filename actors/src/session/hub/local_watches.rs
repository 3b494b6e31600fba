//! What a session on the hub's own thread calls to watch rooms, and to follow only some.

use madang_model::id::RoomId;

use super::actor::report_interest;
use super::hubs::LocalHub;
use super::sessions::SessionKey;
use super::watch::WatchGrant;

impl LocalHub {
    /// The session listens to a room as a watcher from now on, but gets nothing before [`Self::release_watch`]. Returns false
    /// if it watches [too many](super::WATCHES_MAX) rooms.
    pub fn begin_watch(&self, key: SessionKey, room: RoomId) -> bool {
        let Some(changes) = self.machine.borrow_mut().begin_watch(key, room) else { return false };
        report_interest(self.interest.as_deref(), self.hub().id(), &changes);
        true
    }

    /// Takes what the session has read since. Returns false if that is outdated: it must begin again.
    pub fn grant_watch(&self, key: SessionKey, room: RoomId, grant: WatchGrant) -> bool {
        self.machine.borrow_mut().grant_watch(key, room, grant)
    }

    /// Gives the session the room's frames behind its page. To be called without an `await` after the grant.
    pub fn release_watch(&self, key: SessionKey, room: RoomId) {
        self.machine.borrow_mut().release_watch(key, room);
    }

    /// Ends a watch. Repeats do nothing.
    pub fn unwatch(&self, key: SessionKey, room: RoomId) {
        let changes = self.machine.borrow_mut().unwatch(key, room);
        report_interest(self.interest.as_deref(), self.hub().id(), &changes);
    }

    /// Whether the session's watch shows that it may send this signal. If not, the room's rows decide.
    pub fn may_signal(&self, key: SessionKey, room: RoomId, kind: &str) -> bool {
        self.machine.borrow_mut().may_signal(key, room, kind)
    }

    /// From now on the session gets only heads of its other rooms. `None`: it gets the events of all.
    pub fn follow(&self, key: SessionKey, rooms: Option<Vec<RoomId>>) {
        self.machine.borrow_mut().follow(key, rooms);
    }
}
