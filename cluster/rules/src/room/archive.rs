//! Archiving, restoring and deleting a room.

use madang_model::StorageError;
use madang_model::id::RoomId;
use madang_model::row::{EventBody, RoomKind, RoomLife, RoomRow, SweepRow, table};

use super::MemberContext;
use super::rights::RoomAction;
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::ShardEvent;
use crate::rows::{directory_key, room_key};

/// Makes the room read-only. A repeat changes nothing.
pub(super) fn archive(
    turn: &mut CommandScope<'_, '_>,
    place: &mut MemberContext<'_>,
) -> Result<(), CommandStop> {
    turn_to(turn, place, RoomLife::Archived, EventBody::Archived)
}

/// Restores the room from the archive. A repeat changes nothing.
pub(super) fn unarchive(
    turn: &mut CommandScope<'_, '_>,
    place: &mut MemberContext<'_>,
) -> Result<(), CommandStop> {
    turn_to(turn, place, RoomLife::Live, EventBody::Unarchived)
}

/// Deletes the room: from now on it does not exist for anybody. Its members and its log may be many, so the
/// sweeper removes them in small steps.
pub(super) fn delete(
    turn: &mut CommandScope<'_, '_>,
    place: &mut MemberContext<'_>,
) -> Result<(), CommandStop> {
    place.not_direct()?;
    place.may(RoomAction::Delete)?;
    remove_from_directory(turn, place);
    place.room_row.life = RoomLife::Deleted;
    turn.log(place.room, &mut place.room_row, place.user, EventBody::RoomDeleted)?;
    turn.rows.save(table::SWEEP, room_key(place.room), &SweepRow { since_ms: place.now_ms })?;
    turn.tell(ShardEvent::Sweep);
    Ok(())
}

fn turn_to(
    turn: &mut CommandScope<'_, '_>,
    place: &mut MemberContext<'_>,
    life: RoomLife,
    body: EventBody,
) -> Result<(), CommandStop> {
    place.not_direct()?;
    place.may(RoomAction::Archive)?;
    if place.room_row.life == life {
        return Ok(());
    }
    place.room_row.life = life;
    match life {
        RoomLife::Live => add_to_directory(turn, place),
        RoomLife::Archived | RoomLife::Deleted => remove_from_directory(turn, place),
    }
    turn.log(place.room, &mut place.room_row, place.user, body)?;
    Ok(())
}

/// Adds an open room to the directory.
pub(super) fn add_to_directory(turn: &mut CommandScope<'_, '_>, place: &MemberContext<'_>) {
    if let Some(key) = listed_at(place) {
        turn.rows.mark(table::DIRECTORY, key);
    }
}

/// Removes it from the directory.
pub(super) fn remove_from_directory(turn: &mut CommandScope<'_, '_>, place: &MemberContext<'_>) {
    if let Some(key) = listed_at(place) {
        turn.rows.remove(table::DIRECTORY, key);
    }
}

fn listed_at(place: &MemberContext<'_>) -> Option<Vec<u8>> {
    (place.room_row.kind == RoomKind::Open).then(|| directory_key(&place.room_row.sort_title, place.room))
}

/// Reduces a deleted room's row to the fact that its id is taken. Answers false, and changes nothing, while
/// the room still has members.
pub(crate) fn bury(turn: &mut CommandScope<'_, '_>, room: &RoomId) -> Result<bool, StorageError> {
    let key = room_key(room);
    let Some(head) = turn.rows.load::<RoomRow>(table::ROOM, &key)? else { return Ok(true) };
    if head.life != RoomLife::Deleted || head.joined + head.invited > 0 {
        return Ok(false);
    }
    let stone = RoomRow {
        life: RoomLife::Deleted,
        last_seq: head.last_seq,
        last_event_ms: head.last_event_ms,
        ..RoomRow::new(head.kind, String::new(), String::new(), head.created_ms)
    };
    turn.rows.save(table::ROOM, key, &stone)?;
    Ok(true)
}
