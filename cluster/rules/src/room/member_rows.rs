//! The rows of a room's members, and what their own shards learn of them.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{Effect, MemberRow, MemberState, RoomRow, table};

use crate::command::Refusal;
use crate::command_scope::CommandScope;

/// The upper bound of the member limit that a room's admins can set.
pub const PLACES_CEILING: u64 = 10_000_000;

/// Saves a member's row.
pub(super) fn save_member(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
    row: &MemberRow,
) -> Result<(), StorageError> {
    scope.rows.save(table::MEMBER, (room, user), row)
}

/// Sends the new state to the user's own shard.
pub(super) fn notify_user_shard(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
    state: Option<MemberState>,
    room_seq: u64,
) -> Result<(), StorageError> {
    let at_ms = scope.at_ms;
    scope.effect(Effect::UserRoom { user: user.clone(), room: *room, state, room_seq, by: None, at_ms })
}

/// Sends an invitation to the user's own shard.
pub(super) fn notify_invited(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
    by: &UserId,
    room_seq: u64,
) -> Result<(), StorageError> {
    let (state, by, at_ms) = (Some(MemberState::Invited), Some(by.clone()), scope.at_ms);
    scope.effect(Effect::UserRoom { user: user.clone(), room: *room, state, room_seq, by, at_ms })
}

/// Refuses if `more` members exceed the room's limit.
pub(super) fn check_places(room_row: &RoomRow, more: u64) -> Result<(), Refusal> {
    let max = room_row.places_max;
    if room_row.joined + room_row.invited + more > max { Err(Refusal::RoomFull { max }) } else { Ok(()) }
}
