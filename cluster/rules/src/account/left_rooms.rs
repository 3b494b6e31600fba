//! Tombstones of rooms that a user has left, declined or been removed from. A tombstone stays in the room
//! list: it tells devices that reconnect, and identifies outdated updates. Other people's invitations can
//! create them without limit, so only the newest are kept; of the others only the position of the latest
//! deleted one is stored.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{LeftRoomRow, table};

use crate::command_scope::CommandScope;

/// How many tombstones are kept; each further one deletes the oldest. After that many later removals of the
/// same user, an outdated update is no longer recognized.
pub(super) const GONE_MAX: u64 = 500;

/// Registers the tombstone of `room`, written at `pos` of the feed.
pub(super) fn remember(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    room: &RoomId,
    pos: u64,
) -> Result<(), StorageError> {
    let mut gones = scope.rows.load(table::LEFT_ROOMS, user)?.unwrap_or_default();
    gones.number += 1;
    scope.rows.save(table::LEFT_ROOM, (user, gones.number), &LeftRoomRow { room: *room, pos })?;
    if let Some(oldest) = gones.number.checked_sub(GONE_MAX)
        && let Some(pos) = forget(scope, user, oldest)?
    {
        gones.forgotten_pos = pos;
    }
    scope.rows.save(table::LEFT_ROOMS, user, &gones)
}

/// Deletes an old tombstone, unless the user has returned to the room. Answers its position in the feed.
fn forget(scope: &mut CommandScope<'_, '_>, user: &UserId, number: u64) -> Result<Option<u64>, StorageError> {
    let key = (user, number);
    let Some(gone) = scope.rows.load(table::LEFT_ROOM, key)? else { return Ok(None) };
    scope.rows.remove(table::LEFT_ROOM, key);
    let key = (user, &gone.room);
    let known = scope.rows.load(table::USER_ROOM, key)?;
    if known.is_none_or(|known| known.pos != gone.pos) {
        return Ok(None);
    }
    scope.rows.remove(table::USER_ROOM, key);
    Ok(Some(gone.pos))
}

#[cfg(test)]
mod tests {
    use madang_model::row::{Effect, LeftRoomsRow, MemberState, Row, UserRoomRow};

    use super::*;
    use crate::command::{Command, Op};
    use crate::command_scope::ShardCounters;
    use crate::rows::{MemoryBase, RowSet};
    use crate::shard::apply;

    #[derive(Default)]
    struct List {
        base: MemoryBase,
        counters: ShardCounters,
    }

    impl List {
        fn tell(&mut self, room: u64, state: Option<MemberState>, room_seq: u64) {
            let effect =
                Effect::UserRoom { user: jun(), room: id(room), state, room_seq, by: None, at_ms: 1 };
            let mut rows = RowSet::new(&self.base);
            let command = Command::by_node(1, Op::Effect(effect));
            apply(&mut rows, &mut self.counters, &mut Vec::new(), &command).unwrap().unwrap();
            let writes = rows.into_writes();
            self.base.write(writes);
        }

        fn rooms(&self, state: Option<MemberState>) -> Vec<UserRoomRow> {
            let rows = self.base.0.iter().filter(|((table, _), _)| *table == table::id::USER_ROOM);
            let rows = rows.map(|(_, row)| UserRoomRow::decode(row).unwrap());
            rows.filter(|row| row.state == state).collect()
        }

        fn gones(&self) -> LeftRoomsRow {
            RowSet::new(&self.base).load(table::LEFT_ROOMS, &jun()).unwrap().unwrap_or_default()
        }
    }

    fn jun() -> UserId {
        UserId::parse("jun").unwrap()
    }

    fn id(room: u64) -> RoomId {
        RoomId(u128::from(room).to_be_bytes())
    }

    #[test]
    fn only_the_newest_tombstones_stay_and_it_is_known_how_far_they_reach() {
        let mut list = List::default();
        // The user leaves this room and joins it again.
        list.tell(7, None, 1);
        list.tell(7, Some(MemberState::Joined), 2);
        for room in 1_000..1_000 + GONE_MAX - 1 {
            list.tell(room, None, 5);
        }
        assert_eq!((list.rooms(None).len() as u64, list.gones().forgotten_pos), (GONE_MAX - 1, 0));
        let before = list.base.clone();
        list.tell(1_000, Some(MemberState::Invited), 4);
        assert_eq!(list.base, before, "what was overtaken is dropped");
        for room in 2_000..3_000 {
            list.tell(room, None, 5);
        }
        assert_eq!(list.rooms(None).len() as u64, GONE_MAX);
        assert_eq!(list.rooms(Some(MemberState::Joined)).len(), 1, "whoever came back stays");
        let oldest = list.rooms(None).iter().map(|row| row.pos).min().unwrap();
        assert_eq!(list.gones().forgotten_pos, oldest - 1, "all from there on are still told");
        let of_table = |wanted| list.base.0.keys().filter(|(table, _)| *table == wanted).count() as u64;
        assert_eq!(of_table(table::id::LEFT_ROOM), GONE_MAX);
    }

    #[test]
    fn a_room_that_is_left_once_more_counts_from_then() {
        let mut list = List::default();
        list.tell(7, None, 1);
        list.tell(7, Some(MemberState::Joined), 2);
        for room in 1_000..1_000 + GONE_MAX / 2 {
            list.tell(room, None, 5);
        }
        list.tell(7, None, 3);
        for room in 2_000..2_000 + GONE_MAX - 1 {
            list.tell(room, None, 5);
        }
        let key = table::USER_ROOM.row_key((&jun(), &id(7)));
        let kept = |list: &List| list.base.0.contains_key(&key);
        assert!(kept(&list));
        list.tell(3_000, None, 5);
        assert!(!kept(&list));
    }
}
