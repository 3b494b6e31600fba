//! Of which of its rooms a session gets the events.

use std::collections::BTreeMap;

use madang_model::id::RoomId;

use super::HubMachine;
use crate::session::hub::delivery::OutgoingFrame;
use crate::session::hub::sessions::{FollowedRooms, SessionKey};

impl HubMachine {
    /// From now on a session gets only heads of its other rooms. `None`: it gets the events of all.
    pub(in crate::session::hub) fn follow(&mut self, key: SessionKey, rooms: Option<Vec<RoomId>>) {
        let Some(session) = self.sessions.by_key(key) else { return };
        if let Some(encoder) = self.encoder.get() {
            session.give_heads(&**encoder);
        }
        let joined = session.rooms.iter().filter_map(|(index, _)| Some(self.rooms.get(*index)?.id));
        let left_out: Vec<RoomId> = joined.filter(|room| !session.follows(*room)).collect();
        session.following = rooms.map(|rooms| Box::new(FollowedRooms { rooms, heads: BTreeMap::new() }));
        for room in left_out {
            if session.follows(room)
                && let Some(shed) = self.levels.frame(&room)
            {
                session.give(&OutgoingFrame::one(None, shed));
            }
        }
    }
}
