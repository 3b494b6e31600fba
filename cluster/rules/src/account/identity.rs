//! Accounts whose users log in elsewhere. Another issuer vouches for their identity; they have no password here.
//!
//! Two shards take part: that of the identity knows its user name, that of the user knows to whom the account
//! belongs. The name is written first. So two first logins at the same time agree on one account, and what a crash
//! interrupts is completed by the next login. An account has one identity, which only an operator can change.
//!
//! A token opens an ended session only if it was issued after the end. Some issuers date their tokens back, so a session
//! measures by how much at most ([`LateTokens`]), and its end is moved back by that, but never before a token that it
//! has taken.

use madang_model::StorageError;
use madang_model::id::{IdentityId, SessionId, UserId};
use madang_model::row::{
    AccountIdentityRow, AuditAction, FormerAccounts, IdentityRow, LateTokens, SessionRow, table,
};

use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};

/// Ended sessions of an account that are remembered. Those that are forgotten count as ended with the oldest of them.
pub(super) const ENDED_MAX: usize = 64;
/// By how much the clock of an issuer may be behind.
const ISSUER_BEHIND_MS: u64 = 5_000;
/// By how much an issuer may date its tokens back. Entra ID takes five minutes.
const DATED_BACK_MAX_MS: u64 = 6 * 60_000;

/// Gives an identity a name, if it still has the one that the sender saw.
pub(crate) fn name(
    scope: &mut CommandScope<'_, '_>,
    identity: &IdentityId,
    user: &UserId,
    (instead_of, tokens_until_ms): (Option<&UserId>, Option<u64>),
) -> Result<(), StorageError> {
    let known = scope.rows.load(table::IDENTITY, identity)?;
    if known.as_ref().map(|row| &row.user) != instead_of {
        return Ok(());
    }
    let former = known.and_then(|known| match tokens_until_ms {
        Some(tokens_until_ms) => {
            let first = known.former.map_or(known.user, |former| former.first);
            Some(FormerAccounts { first, tokens_until_ms })
        }
        None => known.former,
    });
    scope.rows.save(table::IDENTITY, identity, &IdentityRow { user: user.clone(), former })
}

/// Whether the account belongs to this identity. It may be deleted by now.
pub(super) fn belongs(
    scope: &CommandScope<'_, '_>,
    user: &UserId,
    identity: &IdentityId,
) -> Result<bool, StorageError> {
    Ok(load(scope, user)?.is_some_and(|row| row.identity == *identity))
}

/// Stores to whom a new account belongs.
pub(crate) fn link(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    identity: &IdentityId,
) -> Result<(), StorageError> {
    let row = AccountIdentityRow {
        identity: *identity,
        ended: Vec::new(),
        newest_issued_ms: None,
        is_readmitted: false,
        subject: None,
        permits: Vec::new(),
    };
    save(scope, user, &row)
}

/// Replaces the identity of an account that has another. Answers whether it had.
pub(super) fn relink(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    identity: &IdentityId,
) -> Result<bool, StorageError> {
    let Some(row) = load(scope, user)?.filter(|row| row.identity != *identity) else { return Ok(false) };
    save(scope, user, &AccountIdentityRow { identity: *identity, ..row })?;
    Ok(true)
}

/// Writes to the audit log that an account has got a subject, or has none any more.
pub(super) fn audit_subject(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    subject: Option<&str>,
    by: &UserId,
) -> Result<(), StorageError> {
    let user = user.clone();
    match subject {
        Some(_) => scope.audit(by, AuditAction::SubjectGiven { user }),
        None => scope.audit(by, AuditAction::SubjectRemoved { user }),
    }
}

/// Refuses a login if the account is not that of the identity, or if the token was issued before its session ended. A
/// newer token may have opened the session again since; that does not make the older one valid.
pub(super) fn check(
    scope: &CommandScope<'_, '_>,
    user: &UserId,
    (identity, session, issued_ms): (&IdentityId, &SessionId, u64),
) -> Result<(), CommandStop> {
    let link = load(scope, user)?.filter(|link| link.identity == *identity).ok_or(Refusal::OtherIdentity)?;
    let known = link.ended.iter().find(|(ended, _)| ended == session);
    // With a full list this session may be among those that are forgotten. They ended before all others.
    let oldest = link.ended.first().filter(|_| link.ended.len() >= ENDED_MAX);
    // A time in the future is from a clock that was ahead.
    let is_outdated = |(_, ended_ms): &(SessionId, u64)| {
        issued_ms.saturating_add(ISSUER_BEHIND_MS) < *ended_ms && *ended_ms <= scope.at_ms
    };
    if known.or(oldest).is_some_and(is_outdated) {
        return Err(Refusal::TokenOutdated.into());
    }
    Ok(())
}

/// Remembers that an open session takes a token of this time. Nodes then accept it without a command.
pub(super) fn take_token(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    (session, issued_ms): (&SessionId, u64),
) -> Result<(), StorageError> {
    let key = (user, session);
    let Some(row) = scope.rows.load(table::SESSION, key)? else { return Ok(()) };
    let created_ms = row.created_ms.min(issued_ms);
    let late = row.late.and_then(|late| with_token(late, issued_ms, scope.at_ms));
    if (created_ms, late) == (row.created_ms, row.late) {
        return Ok(());
    }
    scope.rows.save(table::SESSION, key, &SessionRow { created_ms, late, ..row })
}

/// Remembers in the account that a token of this time has come. Answers what a new session keeps of it.
pub(super) fn keep_time(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    issued_ms: u64,
) -> Result<Option<LateTokens>, StorageError> {
    if let Some(row) = load(scope, user)?.filter(|row| row.newest_issued_ms < Some(issued_ms)) {
        save(scope, user, &AccountIdentityRow { newest_issued_ms: Some(issued_ms), ..row })?;
    }
    let before_any = LateTokens { newest_issued_ms: 0, behind_ms: DATED_BACK_MAX_MS };
    Ok(with_token(before_any, issued_ms, scope.at_ms))
}

/// What is known after one more token. `None`: it came at once, so its issuer does not date back.
fn with_token(known: LateTokens, issued_ms: u64, at_ms: u64) -> Option<LateTokens> {
    let behind_ms = known.behind_ms.min(at_ms.saturating_sub(issued_ms));
    let newest_issued_ms = known.newest_issued_ms.max(issued_ms);
    (behind_ms > ISSUER_BEHIND_MS).then_some(LateTokens { newest_issued_ms, behind_ms })
}

/// Remembers that sessions end, if the account belongs to an identity. Their rows must still be there.
pub(super) fn remember_ended(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    sessions: &[SessionId],
) -> Result<(), StorageError> {
    if sessions.is_empty() {
        return Ok(());
    }
    let Some(mut row) = load(scope, user)? else { return Ok(()) };
    let stood_for_forgotten = row.ended.first().copied().filter(|_| row.ended.len() >= ENDED_MAX);
    row.ended.retain(|(ended, _)| !sessions.contains(ended));
    for session in sessions {
        let open = scope.rows.load(table::SESSION, (user, session))?;
        let late = open.and_then(|open| open.late);
        row.ended.push((*session, late.map_or(scope.at_ms, |late| end_for_issuer(late, scope.at_ms))));
    }
    let excess = row.ended.len().saturating_sub(ENDED_MAX);
    let forgotten = row.ended.drain(..excess).chain(stood_for_forgotten).map(|(_, ended_ms)| ended_ms);
    let forgotten_ms = forgotten.filter(|ended_ms| *ended_ms <= scope.at_ms).max().unwrap_or_default();
    // Ends that were moved back are out of order, and the first in the list stands for all that are forgotten.
    if let (Some(_), Some((_, first_ms))) = (row.newest_issued_ms, row.ended.first_mut()) {
        *first_ms = forgotten_ms.max(*first_ms);
    }
    save(scope, user, &row)
}

/// The end of a session in the time of its issuer, such that [`check`] refuses all tokens that it has taken.
fn end_for_issuer(late: LateTokens, at_ms: u64) -> u64 {
    let behind_newest_ms = late.newest_issued_ms.saturating_add(ISSUER_BEHIND_MS + 1);
    at_ms.saturating_sub(late.behind_ms).max(behind_newest_ms).min(at_ms)
}

/// Lets the identity of a deleted account have a new one. A repeat changes nothing.
pub(super) fn readmit(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    by: &UserId,
) -> Result<(), CommandStop> {
    let row = load(scope, user)?.ok_or(Refusal::NoUser)?;
    if row.is_readmitted {
        return Ok(());
    }
    save(scope, user, &AccountIdentityRow { is_readmitted: true, ..row })?;
    Ok(scope.audit(by, AuditAction::Readmitted { user: user.clone() })?)
}

/// Stores or forgets what the issuer calls the user, if the account belongs to an identity.
pub(super) fn set_subject(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    subject: Option<&str>,
) -> Result<(), StorageError> {
    match scope.rows.load(table::ACCOUNT_IDENTITY, user)? {
        Some(row) if row.subject.as_deref() != subject => {
            save(scope, user, &AccountIdentityRow { subject: subject.map(str::to_owned), ..row })
        }
        _ => Ok(()),
    }
}

fn save(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    row: &AccountIdentityRow,
) -> Result<(), StorageError> {
    scope.rows.save(table::ACCOUNT_IDENTITY, user, row)
}

fn load(scope: &CommandScope<'_, '_>, user: &UserId) -> Result<Option<AccountIdentityRow>, StorageError> {
    scope.rows.load(table::ACCOUNT_IDENTITY, user)
}
