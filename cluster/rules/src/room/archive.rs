//! Archiving, restoring and deleting a room.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::table::TableKey;
use madang_model::row::{
    Effect, EventBody, MemberState, RoomKind, RoomLife, RoomRow, SweepRow, Switch, table,
};

use super::MemberContext;
use super::rights::RoomAction;
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::ShardEvent;

/// Archives, restores or deletes the room, if the member may.
pub(super) fn turn_to(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    life: RoomLife,
) -> Result<(), CommandStop> {
    context.not_direct()?;
    context.may(if life == RoomLife::Deleted { RoomAction::Delete } else { RoomAction::Archive })?;
    Ok(set_life(scope, context, life)?)
}

/// The same, whoever asks. A repeat changes nothing. From its deletion on the room does not exist for anybody. Its
/// members and its log may be many, so the sweeper removes them in small steps.
pub(super) fn set_life(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    life: RoomLife,
) -> Result<(), StorageError> {
    if context.room_row.life == life {
        return Ok(());
    }
    context.room_row.life = life;
    match life {
        RoomLife::Live => add_to_directory(scope, context),
        RoomLife::Archived | RoomLife::Deleted => remove_from_directory(scope, context),
    }
    let body = match life {
        RoomLife::Live => EventBody::Unarchived,
        RoomLife::Archived => EventBody::Archived,
        RoomLife::Deleted => EventBody::RoomDeleted,
    };
    scope.log(context.room, &mut context.room_row, context.user, body)?;
    if life == RoomLife::Live
        && let Some(told) = scope.rows.load(table::ARCHIVED_FOR, context.room)?
    {
        scope.rows.remove(table::ARCHIVED_FOR, context.room);
        for user in &told.users {
            tell_member(scope, (context.room, &context.room_row), user)?;
        }
    }
    if life == RoomLife::Deleted {
        super::picture::forget(scope, context.room)?;
        for term in super::server::row_of(scope, context)?.terms {
            scope.rows.remove(table::ROOM_TERM, (term, context.room));
        }
        scope.rows.save(table::SWEEP, &context.room.key_prefix(), &SweepRow { since_ms: context.now_ms })?;
        scope.tell(ShardEvent::Sweep);
    }
    Ok(())
}

/// Has an archived room give up its place in the lists of these members. A secret room keeps it, because each change of a
/// user's devices is copied into all of them.
pub(crate) fn free_places(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    users: &[UserId],
) -> Result<(), StorageError> {
    let room_row = scope.rows.load(table::ROOM, room)?;
    let Some(room_row) = room_row.filter(|row| row.life == RoomLife::Archived && !row.is_secret) else {
        return Ok(());
    };
    let mut told = scope.rows.load(table::ARCHIVED_FOR, room)?.unwrap_or_default();
    for user in users {
        if told.admits(user) && tell_member(scope, (room, &room_row), user)? && !told.users.contains(user) {
            told.users.push(user.clone());
        }
    }
    scope.rows.save(table::ARCHIVED_FOR, room, &told)
}

/// Tells a user's shard whether the room is archived. Returns false if the user is no joined member.
fn tell_member(
    scope: &mut CommandScope<'_, '_>,
    (room, room_row): (&RoomId, &RoomRow),
    user: &UserId,
) -> Result<bool, StorageError> {
    if scope.rows.load(table::MEMBER, (room, user))?.is_none_or(|row| row.state != MemberState::Joined) {
        return Ok(false);
    }
    let now = if room_row.life == RoomLife::Archived { Switch::On } else { Switch::Off };
    scope.effect(Effect::Archived { user: user.clone(), room: *room, now, room_seq: room_row.last_seq })?;
    Ok(true)
}

/// Adds an open room to the directory.
pub(super) fn add_to_directory(scope: &mut CommandScope<'_, '_>, context: &MemberContext<'_>) {
    if let Some(key) = listed_at(context) {
        scope.rows.mark(table::DIRECTORY, key);
    }
}

/// Removes it from the directory.
pub(super) fn remove_from_directory(scope: &mut CommandScope<'_, '_>, context: &MemberContext<'_>) {
    if let Some(key) = listed_at(context) {
        scope.rows.remove(table::DIRECTORY, key);
    }
}

fn listed_at<'a>(context: &'a MemberContext<'_>) -> Option<(&'a str, &'a RoomId)> {
    (context.room_row.kind == RoomKind::Open).then_some((context.room_row.sort_title.as_str(), context.room))
}

/// Reduces a deleted room's row to the fact that its id is taken. Answers false, and changes nothing, while
/// the room still has members.
pub(crate) fn bury(scope: &mut CommandScope<'_, '_>, room: &RoomId) -> Result<bool, StorageError> {
    let Some(room_row) = scope.rows.load(table::ROOM, room)? else { return Ok(true) };
    if room_row.life != RoomLife::Deleted || room_row.joined + room_row.invited > 0 {
        return Ok(false);
    }
    let stone = RoomRow {
        life: RoomLife::Deleted,
        last_seq: room_row.last_seq,
        last_event_ms: room_row.last_event_ms,
        ..RoomRow::new(room_row.kind, String::new(), String::new(), room_row.created_ms)
    };
    scope.rows.save(table::ROOM, room, &stone)?;
    Ok(true)
}
