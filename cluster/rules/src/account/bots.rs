//! Bots. The list of a user's bots is in the user's shard, each bot's account in the bot's own. The list comes
//! first, so that its limit holds; effects keep the two together afterwards.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    BotCommand, BotCommandsRow, BotsRow, Effect, MemberState, RevokedTokens, SessionRow, SuspendedRow,
    UserRow, table,
};

use super::account_row::save;
use super::{deletion, revocation};
use crate::command::{BotOp, Refusal};
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::{SessionEnd, ShardEvent};

/// Applies an operation to an existing account.
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    (user, mut row): (&UserId, UserRow),
    op: &BotOp,
) -> Result<(), CommandStop> {
    match op {
        // A bot has no bots.
        BotOp::List { .. } if row.bot_owner().is_some() => Err(Refusal::NoUser.into()),
        BotOp::List { bot, bots_max } => list(scope, user, bot, *bots_max),
        BotOp::Unlist(bot) => Ok(unlist(scope, user, bot)?),
        BotOp::EndTokensOf(key) => Ok(revocation::tell_bots(scope, user, &RevokedTokens::MadeBy(*key))?),
        BotOp::AddUploader { bot, instead_of, uploaders_max } => {
            add_uploader(scope, user, (bot, instead_of.as_ref()), *uploaders_max)
        }
        // Such an account is new: see `sign_up`.
        BotOp::Create { .. } => Ok(()),
        BotOp::AddToken { .. } | BotOp::SetCommands(_) if row.bot_owner().is_none() => {
            Err(Refusal::NoUser.into())
        }
        BotOp::SetCommands(commands) => Ok(set_commands(scope, user, commands)?),
        BotOp::AddToken { session, token_hash, name, scopes, tokens_max } => {
            if row.sessions.contains(session) {
                return Ok(());
            }
            if row.sessions.len() >= usize::from(*tokens_max) {
                let max = u64::from(*tokens_max);
                return Err(Refusal::TooMany { what: "tokens of this bot".to_owned(), max }.into());
            }
            let (device, scopes) = (name.clone(), Some(*scopes));
            let added = SessionRow {
                token_hash: *token_hash,
                device,
                created_ms: scope.at_ms,
                seen_ms: 0,
                scopes,
                late: None,
                ends_ms: None,
            };
            scope.rows.save(table::SESSION, (user, session), &added)?;
            row.sessions.push(*session);
            Ok(save(scope, user, &row)?)
        }
    }
}

/// Without commands there is no row. If there was none, nothing is written, as in the releases that know none.
fn set_commands(
    scope: &mut CommandScope<'_, '_>,
    bot: &UserId,
    commands: &[BotCommand],
) -> Result<(), StorageError> {
    if !commands.is_empty() {
        return scope.rows.save(table::BOT_COMMANDS, bot, &BotCommandsRow { commands: commands.to_vec() });
    }
    if scope.rows.has(table::BOT_COMMANDS, bot)? {
        scope.rows.remove(table::BOT_COMMANDS, bot);
    }
    Ok(())
}

fn list(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    bot: &UserId,
    bots_max: u16,
) -> Result<(), CommandStop> {
    let mut row = load(scope, user)?;
    if row.bots.contains(bot) {
        return Ok(());
    }
    if row.bots.len() >= usize::from(bots_max) {
        return Err(Refusal::TooMany { what: "bots".to_owned(), max: u64::from(bots_max) }.into());
    }
    row.bots.push(bot.clone());
    Ok(scope.rows.save(table::BOTS, user, &row)?)
}

fn add_uploader(
    scope: &mut CommandScope<'_, '_>,
    owner: &UserId,
    (bot, instead_of): (&UserId, Option<&UserId>),
    uploaders_max: u16,
) -> Result<(), CommandStop> {
    let mut row = load(scope, owner)?;
    if row.uploaders.contains(bot) {
        return Ok(());
    }
    row.uploaders.retain(|listed| Some(listed) != instead_of);
    if row.uploaders.len() >= usize::from(uploaders_max) {
        let what = "bots with files, deleted ones included".to_owned();
        return Err(Refusal::TooMany { what, max: u64::from(uploaders_max) }.into());
    }
    row.uploaders.push(bot.clone());
    Ok(scope.rows.save(table::BOTS, owner, &row)?)
}

/// Takes a bot off its owner's list. Repeats change nothing.
pub(crate) fn unlist(
    scope: &mut CommandScope<'_, '_>,
    owner: &UserId,
    bot: &UserId,
) -> Result<(), StorageError> {
    let mut row = load(scope, owner)?;
    let before = row.bots.len();
    row.bots.retain(|listed| listed != bot);
    match row.bots.len() {
        same if same == before => Ok(()),
        0 if row.uploaders.is_empty() => {
            scope.rows.remove(table::BOTS, owner);
            Ok(())
        }
        _ => scope.rows.save(table::BOTS, owner, &row),
    }
}

/// The account is deleted: its bots go with it, and a bot leaves its owner's list.
pub(super) fn deleted(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    row: &UserRow,
) -> Result<(), StorageError> {
    if let Some(owner) = row.bot_owner() {
        scope.effect(Effect::BotDeleted { bot: user.clone(), owner: owner.clone() })?;
        scope.rows.remove(table::OWNER_SUSPENDED, user);
        set_commands(scope, user, &[])?;
    }
    for bot in load(scope, user)?.bots {
        scope.effect(Effect::OwnerDeleted { bot, owner: user.clone() })?;
    }
    scope.rows.remove(table::BOTS, user);
    Ok(())
}

/// The owner was deleted.
pub(crate) fn owner_deleted(
    scope: &mut CommandScope<'_, '_>,
    bot: &UserId,
    owner: &UserId,
) -> Result<(), CommandStop> {
    match scope.rows.load(table::USER, bot)? {
        Some(row) if row.bot_owner() == Some(owner) => deletion::delete(scope, (bot, row), None, None),
        _ => Ok(()),
    }
}

/// The owner's suspension changed: the bots hear of it.
pub(super) fn tell_suspension(
    scope: &mut CommandScope<'_, '_>,
    owner: &UserId,
    now: &SuspendedRow,
) -> Result<(), StorageError> {
    for bot in load(scope, owner)?.bots {
        scope.effect(Effect::OwnerSuspended { bot, now: now.clone() })?;
    }
    Ok(())
}

/// Applies the suspension of the owner to a bot. Updates with a version that is not newer are dropped.
pub(crate) fn owner_suspended(
    scope: &mut CommandScope<'_, '_>,
    bot: &UserId,
    now: &SuspendedRow,
) -> Result<(), StorageError> {
    let known = scope.rows.load(table::OWNER_SUSPENDED, bot)?.unwrap_or_default();
    let row = scope.rows.load(table::USER, bot)?.filter(|row| row.bot_owner().is_some());
    let Some(row) = row.filter(|_| known.version < now.version) else { return Ok(()) };
    scope.rows.save(table::OWNER_SUSPENDED, bot, now)?;
    if now.until.holds(scope.at_ms) {
        pause(scope, bot, &row);
    }
    Ok(())
}

/// Closes the connections of a bot. Its tokens stay, and work again after the suspension.
pub(super) fn pause(scope: &mut CommandScope<'_, '_>, bot: &UserId, row: &UserRow) {
    for session in &row.sessions {
        scope.tell(ShardEvent::SessionEnded {
            user: bot.clone(),
            session: *session,
            why: SessionEnd::Suspended,
        });
    }
}

/// A bot accepts all invitations: nobody looks at them.
pub(crate) fn answer_invitation(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    room: &RoomId,
    (state, room_seq): (Option<MemberState>, u64),
) -> Result<(), StorageError> {
    if state != Some(MemberState::Invited) {
        return Ok(());
    }
    let row = scope.rows.load(table::USER, user)?;
    if row.is_some_and(|row| row.bot_owner().is_some()) {
        scope.effect(Effect::Accepted { room: *room, bot: user.clone(), room_seq })?;
    }
    Ok(())
}

fn load(scope: &CommandScope<'_, '_>, user: &UserId) -> Result<BotsRow, StorageError> {
    Ok(scope.rows.load(table::BOTS, user)?.unwrap_or_default())
}
