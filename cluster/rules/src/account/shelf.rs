//! Archived rooms in a user's list. They take no place, so there may be any number. Beyond the newest few, each
//! further one *shelves* the oldest: its entry moves to a second table, which limits, invitations and presence need not read.
//! What a client sees comes from both tables, through the read `whole_room_list`.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{ArchiveStage, MemberState, Switch, UserRoomRow, table};

use super::room_list::{self, NewListEntry};
use super::{deletion, list_entry, notifications};
use crate::command_scope::CommandScope;
use crate::event::ShardEvent;

/// How many archived rooms stay in the list.
const RECENT_ARCHIVE_MAX: usize = 50;

/// Notes that a room is archived, or no longer, unless the entry is newer.
pub(crate) fn apply(
    scope: &mut CommandScope<'_, '_>,
    key: (&UserId, &RoomId),
    now: Switch,
    seq: u64,
) -> Result<(), StorageError> {
    let (user, room) = key;
    if deletion::is_deleted(scope, user)? {
        return Ok(());
    }
    let (state, before) = (Some(MemberState::Joined), seq.saturating_sub(1));
    // It has overtaken the entering. Without an entry, nothing would drop an archiving that is late too.
    if now == Switch::Off && list_entry::load(scope, key)?.is_none_or(|row| row.state != state) {
        let entry = NewListEntry { room, state, room_seq: before, by: None, at_ms: scope.at_ms };
        room_list::apply_state(scope, user, &entry)?;
    }
    let is_meant = |row: &UserRoomRow| row.state == state && row.room_seq.max(row.archive.seq) <= seq;
    let Some(mut row) = list_entry::load(scope, key)?.filter(is_meant) else { return Ok(()) };
    row.archive.seq = seq;
    match (now, row.archive.stage) {
        (Switch::On, ArchiveStage::Counted) => {
            row.archive.stage = ArchiveStage::Recent;
            add_recent(scope, key)?;
        }
        (Switch::On, _) => {}
        (Switch::Off, ArchiveStage::Shelved) => {
            (row.archive.stage, row.archive.unheard_seq) = (ArchiveStage::Counted, before);
            scope.rows.remove(table::SHELVED_ROOM, key);
            save_moved(scope, key, &mut row)?;
            // The account's choice may have changed meanwhile.
            return notifications::update_subscription(scope, key, row);
        }
        (Switch::Off, _) => row.archive.stage = ArchiveStage::Counted,
    }
    list_entry::save(scope, key, &row)
}

fn add_recent(
    scope: &mut CommandScope<'_, '_>,
    (user, room): (&UserId, &RoomId),
) -> Result<(), StorageError> {
    let mut recent = scope.rows.load(table::RECENT_ARCHIVE, user)?.unwrap_or_default();
    recent.rooms.retain(|(other, _)| other != room);
    recent.rooms.push((*room, scope.counters.pos + 1));
    if recent.rooms.len() > RECENT_ARCHIVE_MAX {
        let (oldest, pos) = recent.rooms.remove(0);
        let key = (user, &oldest);
        // It may have been left or unarchived since.
        let row = scope.rows.load(table::USER_ROOM, key)?;
        if let Some(mut row) = row.filter(|row| row.archive.stage == ArchiveStage::Recent) {
            (row.archive.stage, recent.shelved_pos) = (ArchiveStage::Shelved, pos);
            scope.rows.remove(table::USER_ROOM, key);
            save_moved(scope, key, &mut row)?;
        }
    }
    scope.rows.save(table::RECENT_ARCHIVE, user, &recent)
}

/// Saves an entry that goes to the shelf or comes back, and has the user's connections follow.
fn save_moved(
    scope: &mut CommandScope<'_, '_>,
    (user, room): (&UserId, &RoomId),
    row: &mut UserRoomRow,
) -> Result<(), StorageError> {
    row.pos = scope.next_pos();
    scope.tell(ShardEvent::UserRoom { user: user.clone(), room: *room, state: row.state, pos: row.pos });
    list_entry::save(scope, (user, room), row)
}

#[cfg(test)]
mod tests {
    use madang_model::row::Effect;

    use super::*;
    use crate::command::Op;
    use crate::test_shard::{TestShard, user};

    fn joined(room: RoomId) -> Effect {
        let state = Some(MemberState::Joined);
        Effect::UserRoom { user: user("jun"), room, state, room_seq: 2, by: None, at_ms: 1 }
    }

    fn archived(room: RoomId, now: Switch, room_seq: u64) -> Effect {
        Effect::Archived { user: user("jun"), room, now, room_seq }
    }

    #[test]
    fn an_unarchived_room_is_in_the_list_in_whatever_order_its_effects_arrive() {
        let (jun, room) = (user("jun"), RoomId([0; 16]));
        let effects = [joined(room), archived(room, Switch::On, 5), archived(room, Switch::Off, 6)];
        for order in [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]] {
            let (mut shard, mut others) = (TestShard::default(), (1..=u8::MAX).map(|id| RoomId([id; 16])));
            for index in order {
                shard.apply(Op::Effect(effects[index].clone())).unwrap();
                for other in others.by_ref().take(RECENT_ARCHIVE_MAX) {
                    shard.apply(Op::Effect(joined(other))).unwrap();
                    shard.apply(Op::Effect(archived(other, Switch::On, 3))).unwrap();
                }
            }
            assert!(shard.load(table::USER_ROOM, (&jun, &room)).unwrap().takes_place(), "{order:?}");
            let rows = |of| shard.base.0.keys().filter(|(table, _)| *table == of).count();
            assert_eq!((rows(table::id::USER_ROOM), rows(table::id::SHELVED_ROOM)), (51, 100), "{order:?}");
        }
    }
}
