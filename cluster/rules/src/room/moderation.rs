//! Moderation: removing, banning and muting members.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{BanRow, EventBody, FormerMemberRow, MemberRow, Until, table};

use super::member_rows::save_member;
use super::rights::RoomAction;
use super::{MemberContext, membership};
use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop, end};
use crate::room::restrictions::{ban_of, forget_ban, waits};

/// The most bans of a room.
pub const BANS_MAX: u64 = 10_000;

/// Removes a member with a lower role.
pub(super) fn kick(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    target: &UserId,
) -> Result<(), CommandStop> {
    context.not_direct()?;
    context.may(RoomAction::Moderate)?;
    let row = context.other(scope, target)?.ok_or(Refusal::NotMember)?;
    context.outranks(&row)?;
    membership::remove(scope, context, &row, target, EventBody::Kicked { target: target.clone() })
}

/// Bans a user, and removes them if they are a member. Repeating it with another end or reason replaces the
/// ban.
pub(super) fn ban(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    target: &UserId,
    (until, for_ms, reason): (Until, Option<u64>, &str),
) -> Result<(), CommandStop> {
    let until = end(context.now_ms, until, for_ms);
    context.not_direct()?;
    context.may(RoomAction::Moderate)?;
    let row = context.other(scope, target)?;
    if let Some(row) = &row {
        context.outranks(row)?;
    }
    if target == context.user {
        return Err(Refusal::Forbidden.into());
    }
    let known = ban_of(scope, context.room, target)?;
    match known {
        Some(known) if known.until == until && known.reason == reason => return Ok(()),
        Some(_) => {}
        None if context.room_row.bans >= BANS_MAX => {
            return Err(Refusal::TooMany { what: "bans".to_owned(), max: BANS_MAX }.into());
        }
        None => context.room_row.bans += 1,
    }
    let ban = BanRow { by: context.user.clone(), at_ms: context.now_ms, until, reason: reason.to_owned() };
    scope.rows.save(table::BAN, (context.room, target), &ban)?;
    let body = EventBody::Banned { target: target.clone(), until, reason: reason.to_owned() };
    match row {
        Some(row) => membership::remove(scope, context, &row, target, body),
        None => {
            scope.log(context.room, &mut context.room_row, context.user, body)?;
            Ok(())
        }
    }
}

/// Lifts a ban. Succeeds if there is none.
pub(super) fn unban(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    target: &UserId,
) -> Result<(), CommandStop> {
    context.may(RoomAction::Moderate)?;
    let Some(known) = ban_of(scope, context.room, target)? else { return Ok(()) };
    forget_ban(scope, context, target);
    if known.until.holds(context.now_ms) {
        let body = EventBody::Unbanned { target: target.clone() };
        scope.log(context.room, &mut context.room_row, context.user, body)?;
    } else {
        scope.rows.save(table::ROOM, context.room, &context.room_row)?;
    }
    Ok(())
}

/// Mutes a member with a lower role; [`Until::OVER`] unmutes.
pub(super) fn mute(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    target: &UserId,
    (until, for_ms): (Until, Option<u64>),
) -> Result<(), CommandStop> {
    let until = end(context.now_ms, until, for_ms);
    context.not_direct()?;
    context.may(RoomAction::Moderate)?;
    let mut row = context.other(scope, target)?.ok_or(Refusal::NotMember)?;
    context.outranks(&row)?;
    let was_muted = row.muted.holds(context.now_ms);
    if row.muted == until || !was_muted && !until.holds(context.now_ms) {
        return Ok(());
    }
    (row.muted, row.muted_ms) = (until, scope.since(context.now_ms, until));
    save_member(scope, context.room, target, &row)?;
    scope.log(
        context.room,
        &mut context.room_row,
        context.user,
        EventBody::Muted { target: target.clone(), until },
    )?;
    Ok(())
}

/// Stores what is restored when a departing member returns.
pub(super) fn save_former_member(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    user: &UserId,
    row: &MemberRow,
) -> Result<(), StorageError> {
    if row.muted.holds(context.now_ms) || waits(&context.room_row, row, context.now_ms) {
        let left =
            FormerMemberRow { muted: row.muted, last_send_ms: row.last_send_ms, muted_ms: row.muted_ms };
        scope.rows.save(table::FORMER_MEMBER, (context.room, user), &left)?;
    }
    Ok(())
}

/// Restores what was stored when the user left.
pub(super) fn restore_former_member(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
    row: &mut MemberRow,
) -> Result<(), StorageError> {
    let key = (room, user);
    if let Some(left) = scope.rows.load(table::FORMER_MEMBER, key)? {
        (row.muted, row.muted_ms, row.last_send_ms) = (left.muted, left.muted_ms, left.last_send_ms);
        scope.rows.remove(table::FORMER_MEMBER, key);
    }
    Ok(())
}
