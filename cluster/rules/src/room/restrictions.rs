//! Bans, mutes and slow mode, as the other rules of a room check them.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{BanRow, MemberRow, RoomKind, RoomRow, table};

use crate::command::{BotEntry, Refusal};
use crate::command_scope::{CommandScope, CommandStop};
use crate::room::MemberContext;
use crate::room::rights::MODERATING_ROLE;

/// Deletes a ban without logging it. The caller saves the room's row.
pub(crate) fn forget_ban(scope: &mut CommandScope<'_, '_>, context: &mut MemberContext<'_>, target: &UserId) {
    scope.rows.remove(table::BAN, (context.room, target));
    context.room_row.bans = context.room_row.bans.saturating_sub(1);
}

/// The stored ban of a user, in force or expired.
pub(crate) fn ban_of(
    scope: &CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
) -> Result<Option<BanRow>, StorageError> {
    scope.rows.load(table::BAN, (room, user))
}

/// Refuses a muted user who is in the room or invited to it. Anybody else is left to the operation's own rule.
pub(super) fn check_not_muted(context: &MemberContext<'_>) -> Result<(), Refusal> {
    match context.me.as_ref().filter(|me| me.muted.holds(context.now_ms)) {
        Some(me) => Err(Refusal::Muted { retry_after_ms: me.muted.remaining_ms(context.now_ms) }),
        None => Ok(()),
    }
}

/// Refuses the entry of a bot whose owner is banned or muted, also if the owner has left since.
pub(crate) fn check_owner(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    owner: &UserId,
    entry: &BotEntry,
) -> Result<(), CommandStop> {
    let is_new = match entry {
        // An outsider learns nothing here about a hidden room: the entry itself is refused.
        BotEntry::Join => {
            !context.is_inside() && (context.me.is_some() || context.room_row.kind == RoomKind::Open)
        }
        BotEntry::Link(_) => !context.is_inside(),
        BotEntry::Invite(bot) => context.is_inside() && context.other(scope, bot)?.is_none(),
    };
    if !is_new {
        return Ok(());
    }
    check_owner_of_new_bot(scope, context, owner)
}

/// The same for a bot that is not in the room yet, however it enters.
pub(super) fn check_owner_of_new_bot(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    owner: &UserId,
) -> Result<(), CommandStop> {
    context.check_ban(ban_of(scope, context.room, owner)?.as_ref())?;
    let former = scope.rows.load(table::FORMER_MEMBER, (context.room, owner))?;
    let muted = context.other(scope, owner)?.map(|row| row.muted).or(former.map(|row| row.muted));
    match muted.filter(|muted| muted.holds(context.now_ms)) {
        Some(muted) => Err(Refusal::Muted { retry_after_ms: muted.remaining_ms(context.now_ms) }.into()),
        None => Ok(()),
    }
}

/// Whether slow mode still makes the member wait.
pub(crate) fn waits(room_row: &RoomRow, row: &MemberRow, now_ms: u64) -> bool {
    row.role < MODERATING_ROLE && slow_mode_left_ms(room_row, row, now_ms) > 0
}

/// How long slow mode still makes the member wait, in milliseconds. A last message in the future has a wrong
/// timestamp and causes no wait.
pub(crate) fn slow_mode_left_ms(room_row: &RoomRow, row: &MemberRow, now_ms: u64) -> u64 {
    let passed_ms = now_ms.checked_sub(row.last_send_ms);
    passed_ms.map_or(0, |passed_ms| (u64::from(room_row.slow_mode_s) * 1000).saturating_sub(passed_ms))
}
