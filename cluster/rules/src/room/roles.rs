//! Assigning roles, and transferring a room.

use madang_model::id::UserId;
use madang_model::row::{EventBody, MemberRow, MemberState, Role, Until};

use super::MemberContext;
use super::member_rows::save_member;
use super::rights::RoomAction;
use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};

/// Assigns a role to a joined member. Both the new role and the member's current one must be below the
/// sender's. The owner may also transfer the room, and becomes an admin.
pub(super) fn set_role(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    target: &UserId,
    role: Role,
) -> Result<(), CommandStop> {
    context.not_direct()?;
    context.may(RoomAction::AssignRole)?;
    let row = context.other(scope, target)?.filter(|row| row.state == MemberState::Joined);
    let row = row.ok_or(Refusal::NotMember)?;
    if row.role == role {
        return Ok(());
    }
    // This also prevents changing one's own role: there is always exactly one owner, who can only resign by
    // transferring the room.
    context.outranks(&row)?;
    let me = context.joined()?.clone();
    let hands_over = me.role == Role::Owner && role == Role::Owner;
    if me.role <= role && !hands_over {
        return Err(Refusal::Forbidden.into());
    }
    give(scope, context, target, row, role)?;
    if hands_over {
        give(scope, context, &context.user.clone(), me, Role::Admin)?;
    }
    Ok(())
}

/// Makes a joined member the owner, before the present one leaves.
pub(super) fn hand_over(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    successor: &UserId,
) -> Result<(), CommandStop> {
    let row = context.other(scope, successor)?.filter(|row| row.state == MemberState::Joined);
    give(scope, context, successor, row.ok_or(Refusal::NotMember)?, Role::Owner)
}

/// Gives a member a role, whoever asks.
pub(super) fn give(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    target: &UserId,
    mut row: MemberRow,
    role: Role,
) -> Result<(), CommandStop> {
    row.role = role;
    if role == Role::Owner {
        // Nobody could unmute an owner.
        row.muted = Until::OVER;
    }
    save_member(scope, context.room, target, &row)?;
    let body = EventBody::Role { target: target.clone(), role };
    scope.log(context.room, &mut context.room_row, context.user, body)?;
    scope.name_last_event(&row);
    Ok(())
}
