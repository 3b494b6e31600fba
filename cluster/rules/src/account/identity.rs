//! Accounts whose users log in elsewhere. Another issuer vouches for their identity; they have no password here.
//!
//! Two shards take part: that of the identity knows its user name, that of the user knows to whom the account
//! belongs. The name is written first. So two first logins at the same time agree on one account, and what a crash
//! interrupts is completed by the next login. An account is only ever used by the identity for which it was created.

use madang_model::StorageError;
use madang_model::id::{IdentityId, SessionId, UserId};
use madang_model::row::{AccountIdentityRow, IdentityRow, SessionRow, table};

use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};
use crate::rows::{identity_key, session_key, user_key};

/// Ended sessions of an account that are remembered. Those that are forgotten count as ended with the oldest of them.
pub(super) const ENDED_MAX: usize = 64;
/// By how much the clock of an issuer may be behind.
const ISSUER_BEHIND_MS: u64 = 5_000;

/// Gives an identity a name, if it still has the one that the sender saw.
pub(crate) fn name(
    turn: &mut CommandScope<'_, '_>,
    identity: &IdentityId,
    user: &UserId,
    instead_of: Option<&UserId>,
) -> Result<(), StorageError> {
    let key = identity_key(identity);
    let known: Option<IdentityRow> = turn.rows.load(table::IDENTITY, &key)?;
    if known.as_ref().map(|row| &row.user) != instead_of {
        return Ok(());
    }
    turn.rows.save(table::IDENTITY, key, &IdentityRow { user: user.clone() })
}

/// Whether the account was created for this identity. It may be deleted by now.
pub(super) fn belongs(
    turn: &CommandScope<'_, '_>,
    user: &UserId,
    identity: &IdentityId,
) -> Result<bool, StorageError> {
    Ok(load(turn, user)?.is_some_and(|row| row.identity == *identity))
}

/// Stores to whom a new account belongs.
pub(super) fn link(
    turn: &mut CommandScope<'_, '_>,
    user: &UserId,
    identity: &IdentityId,
) -> Result<(), StorageError> {
    let row = AccountIdentityRow { identity: *identity, ended: Vec::new() };
    turn.rows.save(table::ACCOUNT_IDENTITY, user_key(user), &row)
}

/// Refuses a login if the account is not that of the identity, or if the token was issued before its session ended. A
/// newer token may have opened the session again since; that does not make the older one valid.
pub(super) fn check(
    turn: &CommandScope<'_, '_>,
    user: &UserId,
    (identity, session, issued_ms): (&IdentityId, &SessionId, u64),
) -> Result<(), CommandStop> {
    let link = load(turn, user)?.filter(|link| link.identity == *identity).ok_or(Refusal::OtherIdentity)?;
    let known = link.ended.iter().find(|(ended, _)| ended == session);
    // With a full list this session may be among those that are forgotten. They ended before all others.
    let oldest = link.ended.first().filter(|_| link.ended.len() >= ENDED_MAX);
    // A time in the future is from a clock that was ahead.
    let is_outdated = |(_, ended_ms): &(SessionId, u64)| {
        issued_ms.saturating_add(ISSUER_BEHIND_MS) < *ended_ms && *ended_ms <= turn.at_ms
    };
    if known.or(oldest).is_some_and(is_outdated) {
        return Err(Refusal::TokenOutdated.into());
    }
    Ok(())
}

/// Remembers that an open session also takes tokens that were issued this early. Nodes then accept them without a
/// command.
pub(super) fn take_older_tokens(
    turn: &mut CommandScope<'_, '_>,
    user: &UserId,
    (session, issued_ms): (&SessionId, u64),
) -> Result<(), StorageError> {
    let key = session_key(user, session);
    let Some(row) = turn.rows.load::<SessionRow>(table::SESSION, &key)? else { return Ok(()) };
    if issued_ms >= row.created_ms {
        return Ok(());
    }
    turn.rows.save(table::SESSION, key, &SessionRow { created_ms: issued_ms, ..row })
}

/// Remembers that sessions have ended, if the account belongs to an identity.
pub(super) fn remember_ended(
    turn: &mut CommandScope<'_, '_>,
    user: &UserId,
    sessions: &[SessionId],
) -> Result<(), StorageError> {
    if sessions.is_empty() {
        return Ok(());
    }
    let Some(mut row) = load(turn, user)? else { return Ok(()) };
    row.ended.retain(|(ended, _)| !sessions.contains(ended));
    row.ended.extend(sessions.iter().map(|session| (*session, turn.at_ms)));
    let excess = row.ended.len().saturating_sub(ENDED_MAX);
    row.ended.drain(..excess);
    turn.rows.save(table::ACCOUNT_IDENTITY, user_key(user), &row)
}

fn load(turn: &CommandScope<'_, '_>, user: &UserId) -> Result<Option<AccountIdentityRow>, StorageError> {
    turn.rows.load(table::ACCOUNT_IDENTITY, &user_key(user))
}
