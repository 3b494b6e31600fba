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
    place: &mut MemberContext<'_>,
    target: &UserId,
) -> Result<(), CommandStop> {
    place.not_direct()?;
    place.may(RoomAction::Moderate)?;
    let row = place.other(scope, target)?.ok_or(Refusal::NotMember)?;
    place.outranks(&row)?;
    membership::remove(scope, place, &row, target, EventBody::Kicked { target: target.clone() })
}

/// Bans a user, and removes them if they are a member. Repeating it with another end or reason replaces the
/// ban.
pub(super) fn ban(
    scope: &mut CommandScope<'_, '_>,
    place: &mut MemberContext<'_>,
    target: &UserId,
    (until, for_ms, reason): (Until, Option<u64>, &str),
) -> Result<(), CommandStop> {
    let until = end(place.now_ms, until, for_ms);
    place.not_direct()?;
    place.may(RoomAction::Moderate)?;
    let row = place.other(scope, target)?;
    if let Some(row) = &row {
        place.outranks(row)?;
    }
    if target == place.user {
        return Err(Refusal::Forbidden.into());
    }
    let known = ban_of(scope, place.room, target)?;
    match known {
        Some(known) if known.until == until && known.reason == reason => return Ok(()),
        Some(_) => {}
        None if place.room_row.bans >= BANS_MAX => {
            return Err(Refusal::TooMany { what: "bans".to_owned(), max: BANS_MAX }.into());
        }
        None => place.room_row.bans += 1,
    }
    let ban = BanRow { by: place.user.clone(), at_ms: place.now_ms, until, reason: reason.to_owned() };
    scope.rows.save(table::BAN, (place.room, target), &ban)?;
    let body = EventBody::Banned { target: target.clone(), until, reason: reason.to_owned() };
    match row {
        Some(row) => membership::remove(scope, place, &row, target, body),
        None => {
            scope.log(place.room, &mut place.room_row, place.user, body)?;
            Ok(())
        }
    }
}

/// Lifts a ban. Succeeds if there is none.
pub(super) fn unban(
    scope: &mut CommandScope<'_, '_>,
    place: &mut MemberContext<'_>,
    target: &UserId,
) -> Result<(), CommandStop> {
    place.may(RoomAction::Moderate)?;
    let Some(known) = ban_of(scope, place.room, target)? else { return Ok(()) };
    forget_ban(scope, place, target);
    if known.until.holds(place.now_ms) {
        let body = EventBody::Unbanned { target: target.clone() };
        scope.log(place.room, &mut place.room_row, place.user, body)?;
    } else {
        scope.rows.save(table::ROOM, place.room, &place.room_row)?;
    }
    Ok(())
}

/// Mutes a member with a lower role; [`Until::OVER`] unmutes.
pub(super) fn mute(
    scope: &mut CommandScope<'_, '_>,
    place: &mut MemberContext<'_>,
    target: &UserId,
    (until, for_ms): (Until, Option<u64>),
) -> Result<(), CommandStop> {
    let until = end(place.now_ms, until, for_ms);
    place.not_direct()?;
    place.may(RoomAction::Moderate)?;
    let mut row = place.other(scope, target)?.ok_or(Refusal::NotMember)?;
    place.outranks(&row)?;
    let was_muted = row.muted.holds(place.now_ms);
    if row.muted == until || !was_muted && !until.holds(place.now_ms) {
        return Ok(());
    }
    (row.muted, row.muted_ms) = (until, scope.since(place.now_ms, until));
    save_member(scope, place.room, target, &row)?;
    scope.log(
        place.room,
        &mut place.room_row,
        place.user,
        EventBody::Muted { target: target.clone(), until },
    )?;
    Ok(())
}

/// Stores what is restored when a departing member returns.
pub(super) fn save_former_member(
    scope: &mut CommandScope<'_, '_>,
    place: &MemberContext<'_>,
    user: &UserId,
    row: &MemberRow,
) -> Result<(), StorageError> {
    if row.muted.holds(place.now_ms) || waits(&place.room_row, row, place.now_ms) {
        let left =
            FormerMemberRow { muted: row.muted, last_send_ms: row.last_send_ms, muted_ms: row.muted_ms };
        scope.rows.save(table::FORMER_MEMBER, (place.room, user), &left)?;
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
