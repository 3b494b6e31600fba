//! The names of members in an open room. They are only in the members' rows, so a name that is gone is in no log.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{EventBody, MemberRow, Nickname, NicknameRow, table};

use super::member_context::MemberContext;
use super::member_rows::save_member;
use super::rights::RoomAction;
use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};

/// Sets or removes the sender's nickname.
pub(super) fn set(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    nickname: Option<&Nickname>,
) -> Result<(), CommandStop> {
    context.not_muted()?;
    context.live()?;
    context.not_frozen()?;
    if let Some(nickname) = nickname {
        check_free(scope, context, nickname)?;
    }
    let (user, row) = (context.user, context.joined()?.clone());
    Ok(change(scope, context, user, row, nickname)?)
}

/// Removes the nickname of a member with a lower role.
pub(super) fn reset(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    target: &UserId,
) -> Result<(), CommandStop> {
    context.may(RoomAction::Moderate)?;
    let row = context.other(scope, target)?.ok_or(Refusal::NotMember)?;
    context.outranks(&row)?;
    Ok(change(scope, context, target, row, None)?)
}

/// It logs no event: the member's next message carries the name.
pub(super) fn copy_display_name(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    display_name: &str,
) -> Result<(), CommandStop> {
    let row = MemberRow { display_name: display_name.to_owned(), ..context.joined()?.clone() };
    Ok(save_member(scope, context.room, context.user, &row)?)
}

/// Gives the member of `context` an imported nickname, unless another member has it.
pub(super) fn import(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    row: MemberRow,
    nickname: Option<&Nickname>,
) -> Result<(), CommandStop> {
    if let Some(nickname) = nickname {
        check_free(scope, context, nickname)?;
    }
    let user = context.user;
    Ok(change(scope, context, user, row, nickname)?)
}

/// Lets others take the nickname of this member.
pub(super) fn release(scope: &mut CommandScope<'_, '_>, room: &RoomId, member: &MemberRow) {
    if let Some(nickname) = &member.nickname {
        scope.rows.remove(table::NICKNAME, (room, nickname.key));
    }
}

fn check_free(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    nickname: &Nickname,
) -> Result<(), CommandStop> {
    let holder = scope.rows.load(table::NICKNAME, (context.room, nickname.key))?;
    let Some(holder) = holder.filter(|holder| holder.user != *context.user) else { return Ok(()) };
    let held = context.other(scope, &holder.user)?.and_then(|row| row.nickname);
    if held.is_some_and(|held| held.key == nickname.key) {
        return Err(Refusal::NicknameTaken.into());
    }
    Ok(())
}

fn change(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    target: &UserId,
    mut row: MemberRow,
    nickname: Option<&Nickname>,
) -> Result<(), StorageError> {
    if row.nickname.as_deref() == nickname {
        return Ok(());
    }
    // Most people choose one before their first message, when nobody shows a name of theirs.
    let is_shown = row.nickname.is_some() || row.last_send_ms > 0;
    release(scope, context.room, &row);
    if let Some(nickname) = nickname {
        scope.rows.save(
            table::NICKNAME,
            (context.room, nickname.key),
            &NicknameRow { user: target.clone() },
        )?;
    }
    row.nickname = nickname.cloned().map(Box::new);
    save_member(scope, context.room, target, &row)?;
    if is_shown {
        let body = EventBody::Named { target: target.clone() };
        scope.log(context.room, &mut context.room_row, context.user, body)?;
        scope.name_last_event(&row);
    }
    Ok(())
}
