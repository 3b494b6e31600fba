//! Joining, leaving and inviting.

use madang_model::id::UserId;
use madang_model::row::{EventBody, MemberRow, MemberState, Right, Role, RoomKind, Until, table};

use super::member_rows::{check_places, notify_invited, notify_user_shard, save_member};
use super::rights::RoomAction;
use super::{MemberContext, moderation, nicknames, roles, secret_members, server};
use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::ShardEvent;

/// Joins an open room, or accepts an invitation. Repeats change nothing.
pub(super) fn join(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
) -> Result<(), CommandStop> {
    if context.is_inside() {
        return Ok(());
    }
    if context.me.is_none() && context.room_row.kind != RoomKind::Open {
        // The answer must not reveal whether a hidden room exists.
        return Err(Refusal::NoRoom.into());
    }
    context.not_banned()?;
    enter(scope, context)
}

/// Whether the room's log shows that somebody has come.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Arrival {
    Logged,
    /// Only if an event must end the user's invitation, or follow the user's departure.
    Quiet,
}

/// Adds the user as a member, however they were admitted. Refuses if the room is archived or full.
pub(super) fn enter(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
) -> Result<(), CommandStop> {
    arrive(scope, context, Arrival::Logged)
}

/// The same, with or without an event.
pub(super) fn arrive(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    arrival: Arrival,
) -> Result<(), CommandStop> {
    context.live()?;
    // The user's shard orders the changes of a membership by their seqs, so no two may have the same.
    let is_quiet = arrival == Arrival::Quiet && context.me.is_none() && {
        let newest = scope.rows.load(table::ROOM_LOG, (context.room, context.room_row.last_seq))?;
        newest.is_some_and(|newest| newest.removed_user() != Some(context.user))
    };
    let invited = context.me.take();
    if invited.is_some() {
        context.room_row.invited = context.room_row.invited.saturating_sub(1);
    } else {
        check_places(&context.room_row, 1)?;
    }
    if context.ban.is_some() {
        // The ban has expired; otherwise the command would have been refused.
        crate::room::restrictions::forget_ban(scope, context, context.user);
    }
    // Whoever joins an empty room becomes its owner, so a room with members always has one, unless a server made it or
    // it is a direct room.
    let is_first = context.room_row.joined == 0
        && context.room_row.kind != RoomKind::Direct
        && !server::row_of(scope, context)?.is_ownerless;
    let first = if is_first { Role::Owner } else { Role::Member };
    context.room_row.joined += 1;
    let seq = if is_quiet {
        scope.rows.save(table::ROOM, context.room, &context.room_row)?;
        scope.tell(ShardEvent::Resized(*context.room));
        context.room_row.last_seq
    } else {
        scope.log(context.room, &mut context.room_row, context.user, EventBody::Joined)?
    };
    // Earlier messages do not count as unread for a new member.
    let mut row = MemberRow::new(MemberState::Joined, first, seq, context.room_row.messages);
    row.read_messages_in_threads = context.room_row.messages_in_threads;
    match invited {
        Some(MemberRow { muted, muted_ms, last_send_ms, .. }) => {
            (row.muted, row.muted_ms, row.last_send_ms) = (muted, muted_ms, last_send_ms);
        }
        None => moderation::restore_former_member(scope, context.room, context.user, &mut row)?,
    }
    if first == Role::Owner {
        // Nobody could unmute an owner.
        (row.muted, row.muted_ms) = (Until::OVER, 0);
    }
    save_member(scope, context.room, context.user, &row)?;
    notify_user_shard(scope, context.room, context.user, Some(MemberState::Joined), seq)?;
    secret_members::add(scope, (context.room, &context.room_row), context.user, seq)?;
    Ok(())
}

/// Leaves the room, or declines an invitation.
pub(super) fn leave(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
) -> Result<(), CommandStop> {
    context.not_direct()?;
    let me = context.me.clone().ok_or(Refusal::NotMember)?;
    if me.role == Role::Owner && context.room_row.joined > 1 {
        return Err(Refusal::OwnerLeaves.into());
    }
    remove(scope, context, &me, &context.user.clone(), EventBody::Left)
}

/// Leaves a direct room of two users.
pub(super) fn close_direct(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
) -> Result<(), CommandStop> {
    if context.room_row.pair.as_ref().is_none_or(|(one, other)| one == other) {
        return Err(Refusal::Forbidden.into());
    }
    let me = context.me.clone().ok_or(Refusal::NotMember)?;
    remove(scope, context, &me, &context.user.clone(), EventBody::Left)
}

/// Brings those of a direct room's two users back who have left it. Repeats change nothing.
pub(super) fn reopen_direct(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
) -> Result<(), CommandStop> {
    let pair =
        context.room_row.pair.as_ref().filter(|(one, other)| one == context.user || other == context.user);
    let (one, other) = pair.ok_or(Refusal::NoRoom)?;
    context.not_blocked(scope)?;
    for user in [one, other] {
        let mut member = MemberContext::load(scope, context.room, user)?;
        if member.me.is_none() {
            enter(scope, &mut member)?;
        }
    }
    Ok(())
}

/// Leaves the room because the account was deleted. An owner hands the room over to `successor`.
pub(super) fn leave_for_good(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    successor: Option<&UserId>,
) -> Result<(), CommandStop> {
    context.not_direct()?;
    let me = context.me.clone().ok_or(Refusal::NotMember)?;
    if me.role == Role::Owner && context.room_row.joined > 1 {
        let successor = successor.filter(|user| *user != context.user).ok_or(Refusal::OwnerLeaves)?;
        roles::hand_over(scope, context, successor)?;
    }
    remove(scope, context, &me, &context.user.clone(), EventBody::Left)
}

/// Declines an invitation. It never removes a joined member.
pub(super) fn decline(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
) -> Result<(), CommandStop> {
    let invited = context.me.clone().filter(|me| me.state == MemberState::Invited);
    let me = invited.ok_or(Refusal::NotMember)?;
    remove(scope, context, &me, &context.user.clone(), EventBody::Left)
}

/// Invites a user. Repeats change nothing.
pub(super) fn invite(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    target: &UserId,
) -> Result<(), CommandStop> {
    context.not_direct()?;
    context.may(RoomAction::Use(Right::Invite))?;
    if context.other(scope, target)?.is_some() {
        return Ok(());
    }
    let ban = crate::room::restrictions::ban_of(scope, context.room, target)?;
    context.check_ban(ban.as_ref())?;
    check_places(&context.room_row, 1)?;
    if ban.is_some() {
        crate::room::restrictions::forget_ban(scope, context, target);
    }
    context.room_row.invited += 1;
    let body = EventBody::Invited { target: target.clone() };
    let seq = scope.log(context.room, &mut context.room_row, context.user, body)?;
    let mut row = MemberRow::new(MemberState::Invited, Role::Member, seq, context.room_row.messages);
    row.read_messages_in_threads = context.room_row.messages_in_threads;
    // A mute from an earlier membership moves to the invitation, where moderators see it and can lift it.
    moderation::restore_former_member(scope, context.room, target, &mut row)?;
    save_member(scope, context.room, target, &row)?;
    notify_invited(scope, context.room, target, context.user, seq)?;
    Ok(())
}

/// Removes a member's row and logs the reason.
pub(super) fn remove(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    row: &MemberRow,
    target: &UserId,
    body: EventBody,
) -> Result<(), CommandStop> {
    let count = match row.state {
        MemberState::Joined => &mut context.room_row.joined,
        MemberState::Invited => &mut context.room_row.invited,
    };
    *count = count.saturating_sub(1);
    let seq = scope.log(context.room, &mut context.room_row, context.user, body)?;
    scope.rows.remove(table::MEMBER, (context.room, target));
    nicknames::release(scope, context.room, row);
    if context.room_row.has_subscribers {
        scope.rows.remove(table::SUBSCRIBER, (context.room, target));
    }
    moderation::save_former_member(scope, context, target, row)?;
    notify_user_shard(scope, context.room, target, None, seq)?;
    secret_members::remove(scope, (context.room, &context.room_row), target)?;
    Ok(())
}
