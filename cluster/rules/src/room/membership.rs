//! Joining, leaving and inviting.

use madang_model::id::UserId;
use madang_model::row::{EventBody, MemberRow, MemberState, Right, Role, RoomKind, Until, table};

use super::member_rows::{check_places, notify_invited, notify_user_shard, save_member};
use super::rights::RoomAction;
use super::{MemberContext, moderation, roles, server};
use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};

/// Joins an open room, or accepts an invitation. Repeats change nothing.
pub(super) fn join(
    scope: &mut CommandScope<'_, '_>,
    place: &mut MemberContext<'_>,
) -> Result<(), CommandStop> {
    if place.is_inside() {
        return Ok(());
    }
    if place.me.is_none() && place.room_row.kind != RoomKind::Open {
        // The answer must not reveal whether a hidden room exists.
        return Err(Refusal::NoRoom.into());
    }
    place.not_banned()?;
    enter(scope, place)
}

/// Adds the user as a member, however they were admitted. Refuses if the room is archived or full.
pub(super) fn enter(
    scope: &mut CommandScope<'_, '_>,
    place: &mut MemberContext<'_>,
) -> Result<(), CommandStop> {
    place.live()?;
    let invited = place.me.take();
    if invited.is_some() {
        place.room_row.invited = place.room_row.invited.saturating_sub(1);
    } else {
        check_places(&place.room_row, 1)?;
    }
    if place.ban.is_some() {
        // The ban has expired; otherwise the command would have been refused.
        crate::room::restrictions::forget_ban(scope, place, place.user);
    }
    // Whoever joins an empty room becomes its owner, so a room with members always has one, unless a server made it.
    let is_first = place.room_row.joined == 0 && !server::row_of(scope, place)?.is_ownerless;
    let first = if is_first { Role::Owner } else { Role::Member };
    place.room_row.joined += 1;
    let seq = scope.log(place.room, &mut place.room_row, place.user, EventBody::Joined)?;
    // Earlier messages do not count as unread for a new member.
    let mut row = MemberRow::new(MemberState::Joined, first, seq, place.room_row.messages);
    row.read_messages_in_threads = place.room_row.messages_in_threads;
    match invited {
        Some(MemberRow { muted, muted_ms, last_send_ms, .. }) => {
            (row.muted, row.muted_ms, row.last_send_ms) = (muted, muted_ms, last_send_ms);
        }
        None => moderation::restore_former_member(scope, place.room, place.user, &mut row)?,
    }
    if first == Role::Owner {
        // Nobody could unmute an owner.
        (row.muted, row.muted_ms) = (Until::OVER, 0);
    }
    save_member(scope, place.room, place.user, &row)?;
    notify_user_shard(scope, place.room, place.user, Some(MemberState::Joined), seq)?;
    Ok(())
}

/// Leaves the room, or declines an invitation.
pub(super) fn leave(
    scope: &mut CommandScope<'_, '_>,
    place: &mut MemberContext<'_>,
) -> Result<(), CommandStop> {
    place.not_direct()?;
    let me = place.me.clone().ok_or(Refusal::NotMember)?;
    if me.role == Role::Owner && place.room_row.joined > 1 {
        return Err(Refusal::OwnerLeaves.into());
    }
    remove(scope, place, &me, &place.user.clone(), EventBody::Left)
}

/// Leaves the room because the account was deleted. An owner hands the room over to `successor`.
pub(super) fn leave_for_good(
    scope: &mut CommandScope<'_, '_>,
    place: &mut MemberContext<'_>,
    successor: Option<&UserId>,
) -> Result<(), CommandStop> {
    place.not_direct()?;
    let me = place.me.clone().ok_or(Refusal::NotMember)?;
    if me.role == Role::Owner && place.room_row.joined > 1 {
        let successor = successor.filter(|user| *user != place.user).ok_or(Refusal::OwnerLeaves)?;
        roles::hand_over(scope, place, successor)?;
    }
    remove(scope, place, &me, &place.user.clone(), EventBody::Left)
}

/// Declines an invitation. It never removes a joined member.
pub(super) fn decline(
    scope: &mut CommandScope<'_, '_>,
    place: &mut MemberContext<'_>,
) -> Result<(), CommandStop> {
    let invited = place.me.clone().filter(|me| me.state == MemberState::Invited);
    let me = invited.ok_or(Refusal::NotMember)?;
    remove(scope, place, &me, &place.user.clone(), EventBody::Left)
}

/// Invites a user. Repeats change nothing.
pub(super) fn invite(
    scope: &mut CommandScope<'_, '_>,
    place: &mut MemberContext<'_>,
    target: &UserId,
) -> Result<(), CommandStop> {
    place.not_direct()?;
    place.may(RoomAction::Use(Right::Invite))?;
    if place.other(scope, target)?.is_some() {
        return Ok(());
    }
    let ban = crate::room::restrictions::ban_of(scope, place.room, target)?;
    place.check_ban(ban.as_ref())?;
    check_places(&place.room_row, 1)?;
    if ban.is_some() {
        crate::room::restrictions::forget_ban(scope, place, target);
    }
    place.room_row.invited += 1;
    let body = EventBody::Invited { target: target.clone() };
    let seq = scope.log(place.room, &mut place.room_row, place.user, body)?;
    let mut row = MemberRow::new(MemberState::Invited, Role::Member, seq, place.room_row.messages);
    row.read_messages_in_threads = place.room_row.messages_in_threads;
    // A mute from an earlier membership moves to the invitation, where moderators see it and can lift it.
    moderation::restore_former_member(scope, place.room, target, &mut row)?;
    save_member(scope, place.room, target, &row)?;
    notify_invited(scope, place.room, target, place.user, seq)?;
    Ok(())
}

/// Removes a member's row and logs the reason.
pub(super) fn remove(
    scope: &mut CommandScope<'_, '_>,
    place: &mut MemberContext<'_>,
    row: &MemberRow,
    target: &UserId,
    body: EventBody,
) -> Result<(), CommandStop> {
    let count = match row.state {
        MemberState::Joined => &mut place.room_row.joined,
        MemberState::Invited => &mut place.room_row.invited,
    };
    *count = count.saturating_sub(1);
    let seq = scope.log(place.room, &mut place.room_row, place.user, body)?;
    scope.rows.remove(table::MEMBER, (place.room, target));
    moderation::save_former_member(scope, place, target, row)?;
    notify_user_shard(scope, place.room, target, None, seq)?;
    Ok(())
}
