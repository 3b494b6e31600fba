//! Whose rows a query reads, so that a reader notices when a split has given them to another shard.

use madang_model::id::{IdentityId, RoomId, ShardId, UserId};
use madang_rules::slots::{Slot, SlotMap};

/// Whose rows a query reads.
pub(super) enum QueryScope {
    /// Those of one room, of one user, or of the staff.
    One(Slot),
    /// Those of these rooms, of which there is at least one.
    Rooms(Vec<RoomId>),
    /// Those of the whole shard.
    Shard,
}

/// Which shard has the rows of a query.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum QueryPlace {
    /// The shard that was asked.
    Here,
    /// This other shard.
    Moved(ShardId),
    /// The shard that was asked has only a part of it.
    Divided,
}

impl QueryScope {
    /// Which shard has the rows `now`, if `shard` was chosen by the map `before`.
    pub(super) fn place(&self, shard: ShardId, before: SlotMap, now: SlotMap) -> QueryPlace {
        match self {
            Self::One(slot) if now.of_slot(*slot) != shard => QueryPlace::Moved(now.of_slot(*slot)),
            Self::Rooms(rooms) if rooms.iter().any(|room| now.of_room(room) != shard) => QueryPlace::Divided,
            Self::Shard if now.range(shard) != before.range(shard) => QueryPlace::Divided,
            _ => QueryPlace::Here,
        }
    }

    pub(super) fn of_room(room: &RoomId) -> Self {
        Self::One(Slot::of_room(room))
    }

    pub(super) fn of_rooms(rooms: &[RoomId]) -> Self {
        if rooms.is_empty() { Self::Shard } else { Self::Rooms(rooms.to_vec()) }
    }

    /// Like `of_rooms`, for rooms that each come with a seq.
    pub(super) fn of_rooms_with_seqs(rooms: &[(RoomId, u64)]) -> Self {
        Self::of_rooms(&rooms.iter().map(|(room, _)| *room).collect::<Vec<_>>())
    }

    pub(super) fn of_user(user: &UserId) -> Self {
        Self::One(Slot::of_user(user))
    }

    pub(super) fn of_users(users: &[UserId]) -> Self {
        if let [user] = users { Self::of_user(user) } else { Self::Shard }
    }

    pub(super) fn of_identity(identity: &IdentityId) -> Self {
        Self::One(Slot::of_identity(identity))
    }

    pub(super) fn of_staff() -> Self {
        Self::One(Slot::of_staff())
    }

    pub(super) fn of_shard() -> Self {
        Self::Shard
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::reads::reader::Query;

    #[test]
    fn a_read_of_one_room_follows_it_and_a_read_of_more_notices_the_split() {
        let (before, now) = (SlotMap::new(2), SlotMap::new(2).with_shards(3));
        let room_in =
            |shard| (0..=u8::MAX).map(|byte| RoomId([byte; 16])).find(|room| now.of_room(room).0 == shard);
        let (kept, given) = (room_in(0).unwrap(), room_in(2).unwrap());
        let place = |query: Query, shard, before| query.scope().place(ShardId(shard), before, now);
        assert_eq!(place(Query::Room(kept), 0, before), QueryPlace::Here);
        assert_eq!(place(Query::Room(given), 0, now), QueryPlace::Moved(ShardId(2)));
        assert_eq!(place(Query::Tails(vec![kept]), 0, before), QueryPlace::Here);
        assert_eq!(place(Query::Tails(vec![kept, given]), 0, now), QueryPlace::Divided);
        assert_eq!(place(Query::Tails(Vec::new()), 0, before), QueryPlace::Divided);
        assert_eq!(place(Query::Tails(Vec::new()), 0, now), QueryPlace::Here);
        assert_eq!(place(Query::Tails(Vec::new()), 1, before), QueryPlace::Here);
    }
}
