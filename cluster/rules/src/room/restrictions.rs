//! Bans, mutes and slow mode, as the other rules of a room check them.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{BanRow, MemberRow, RoomRow, table};

use crate::command_scope::CommandScope;
use crate::room::MemberContext;
use crate::room::rights::MODERATING_ROLE;
use crate::rows::member_key;

/// Deletes a ban without logging it. The caller saves the room's row.
pub(crate) fn forget_ban(turn: &mut CommandScope<'_, '_>, place: &mut MemberContext<'_>, target: &UserId) {
    turn.rows.remove(table::BAN, member_key(place.room, target));
    place.room_row.bans = place.room_row.bans.saturating_sub(1);
}

/// The stored ban of a user, in force or expired.
pub(crate) fn ban_of(
    turn: &CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
) -> Result<Option<BanRow>, StorageError> {
    turn.rows.load(table::BAN, &member_key(room, user))
}

/// Whether slow mode still makes the member wait.
pub(crate) fn waits(head: &RoomRow, row: &MemberRow, now_ms: u64) -> bool {
    row.role < MODERATING_ROLE && slow_mode_left_ms(head, row, now_ms) > 0
}

/// How long slow mode still makes the member wait, in milliseconds. A last message in the future has a wrong
/// timestamp and causes no wait.
pub(crate) fn slow_mode_left_ms(head: &RoomRow, row: &MemberRow, now_ms: u64) -> u64 {
    let passed_ms = now_ms.checked_sub(row.last_send_ms);
    passed_ms.map_or(0, |passed_ms| (u64::from(head.slow_mode_s) * 1000).saturating_sub(passed_ms))
}
