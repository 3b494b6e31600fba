//! The second factor of an account: which commands need a code, that a code works once, and how often one may guess.
//!
//! A node compares a code with the key, and submits the result whatever it is. So a right and a wrong code get the same
//! refusal while the account must wait, and guesses on all nodes are counted in the order of the log.

use madang_model::StorageError;
use madang_model::id::UserId;
use madang_model::row::{AuditAction, SecondFactorRow, UserRow, table};

use super::account_row::end;
use super::guard::doubled_wait_ms;
use crate::command::{AccountLinkOp, AccountOp, CodeProof, GuardOp, Refusal, Reply, SecondFactorOp};
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::SessionEnd;

/// After so many wrong codes in a row, the account must wait before each further code.
pub(super) const WRONG_CODES_FREE: u32 = 5;
/// The first wait. Each wrong code doubles it.
const CODE_WAIT_MS: u64 = 60_000;
/// The longest wait. A year of guessing then finds a code with a probability below 1 %.
const CODE_WAIT_MAX_MS: u64 = 4 * 3_600_000;

/// Whether an account with a second factor accepts the operation only with a code. A session of single sign-on needs
/// none: its issuer decides how people log in.
fn needs_code(op: &AccountOp) -> bool {
    if let AccountOp::LogIn { open, .. } = op {
        return needs_code(open);
    }
    matches!(
        op,
        AccountOp::OpenSession { .. }
            | AccountOp::Guard(GuardOp::Prove { checked: Some(_), .. })
            | AccountOp::Link(AccountLinkOp::UseReset { .. })
            | AccountOp::SecondFactor(
                SecondFactorOp::RenewRecovery(_) | SecondFactorOp::End | SecondFactorOp::Check
            )
    )
}

/// Has `apply` carry an operation out, unless it lacks a right code. The code is used up only if `apply` succeeds.
pub(super) fn guard(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    op: &AccountOp,
    apply: impl FnOnce(&mut CommandScope<'_, '_>, &AccountOp) -> Result<Option<Reply>, CommandStop>,
) -> Result<Option<Reply>, CommandStop> {
    let (op, proof) = match op {
        AccountOp::WithCode { proof, op } => (&**op, Some(*proof)),
        op => (op, None),
    };
    let factor = if needs_code(op) { enabled(scope, user)? } else { None };
    let Some(factor) = factor else { return apply(scope, op) };
    let proof = proof.ok_or(Refusal::CodeRequired)?;
    let retry_after_ms = wait_ms(&factor, scope.at_ms);
    if retry_after_ms > 0 {
        return Err(Refusal::TooManyCodes { retry_after_ms }.into());
    }
    if !accepts(&factor, proof) {
        let (wrong, wrong_ms) = (factor.wrong.saturating_add(1), scope.at_ms);
        scope.rows.save(table::SECOND_FACTOR, user, &SecondFactorRow { wrong, wrong_ms, ..factor })?;
        return Ok(Some(Reply::WrongCode));
    }
    let reply = apply(scope, op)?;
    if !matches!(op, AccountOp::SecondFactor(SecondFactorOp::Check)) {
        use_up(scope, user, proof)?;
    }
    Ok(reply)
}

/// Applies one operation. The caller saves the user's row.
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    (user, row): (&UserId, &mut UserRow),
    op: &SecondFactorOp,
) -> Result<(), CommandStop> {
    let known = scope.rows.load(table::SECOND_FACTOR, user)?;
    let is_enabled = known.as_ref().is_some_and(SecondFactorRow::is_enabled);
    let factor = match op {
        SecondFactorOp::Begin { .. } | SecondFactorOp::Confirm { .. } if is_enabled => {
            return Err(Refusal::HasSecondFactor.into());
        }
        SecondFactorOp::RenewRecovery(_) | SecondFactorOp::End if !is_enabled => {
            return Err(Refusal::NoSecondFactor.into());
        }
        SecondFactorOp::Begin { id, key, session, checked } => {
            if *checked != row.password_hash {
                return Err(Refusal::PasswordChanged.into());
            }
            let (id, key, begun_by) = (*id, *key, Some(*session));
            SecondFactorRow { id, key, begun_by, used_step: 0, recovery: Vec::new(), wrong: 0, wrong_ms: 0 }
        }
        SecondFactorOp::Confirm { id, step, recovery } => {
            let begun = known.filter(|begun| begun.id == *id).ok_or(Refusal::NoSecondFactor)?;
            let keep =
                begun.begun_by.filter(|it| row.sessions.contains(it)).ok_or(Refusal::NoSecondFactor)?;
            // Whoever has only the password may have opened the others.
            let (kept, ended): (Vec<_>, Vec<_>) = row.sessions.iter().copied().partition(|it| *it == keep);
            row.sessions = kept;
            end(scope, user, &ended, SessionEnd::Revoked)?;
            SecondFactorRow { begun_by: None, used_step: *step, recovery: recovery.clone(), ..begun }
        }
        SecondFactorOp::RenewRecovery(recovery) => {
            SecondFactorRow { recovery: recovery.clone(), ..known.ok_or(Refusal::NoSecondFactor)? }
        }
        SecondFactorOp::Check => return Ok(()),
        SecondFactorOp::End => return Ok(forget(scope, user)?),
        SecondFactorOp::Remove { by } => {
            if is_enabled {
                scope.audit(by, AuditAction::SecondFactorRemoved { user: user.clone() })?;
            }
            return Ok(forget(scope, user)?);
        }
    };
    Ok(scope.rows.save(table::SECOND_FACTOR, user, &factor)?)
}

/// Deletes the factor, if there is one.
pub(super) fn forget(scope: &mut CommandScope<'_, '_>, user: &UserId) -> Result<(), StorageError> {
    if scope.rows.has(table::SECOND_FACTOR, user)? {
        scope.rows.remove(table::SECOND_FACTOR, user);
    }
    Ok(())
}

pub(super) fn enabled(
    scope: &CommandScope<'_, '_>,
    user: &UserId,
) -> Result<Option<SecondFactorRow>, StorageError> {
    Ok(scope.rows.load(table::SECOND_FACTOR, user)?.filter(SecondFactorRow::is_enabled))
}

/// How long the account must still wait before the next code.
fn wait_ms(factor: &SecondFactorRow, at_ms: u64) -> u64 {
    let doublings = factor.wrong.checked_sub(WRONG_CODES_FREE);
    doubled_wait_ms(doublings, (CODE_WAIT_MS, CODE_WAIT_MAX_MS), factor.wrong_ms, at_ms)
}

fn accepts(factor: &SecondFactorRow, proof: CodeProof) -> bool {
    match proof {
        CodeProof::App { id, step } => id == factor.id && step > factor.used_step,
        CodeProof::Recovery(hash) => factor.recovery.contains(&hash),
        CodeProof::Wrong => false,
    }
}

/// Reads the row again, because the operation may have changed or deleted it.
fn use_up(scope: &mut CommandScope<'_, '_>, user: &UserId, proof: CodeProof) -> Result<(), StorageError> {
    let Some(mut factor) = enabled(scope, user)? else { return Ok(()) };
    match proof {
        CodeProof::App { step, .. } => factor.used_step = step,
        CodeProof::Recovery(hash) => factor.recovery.retain(|unused| *unused != hash),
        CodeProof::Wrong => {}
    }
    scope.rows.save(table::SECOND_FACTOR, user, &SecondFactorRow { wrong: 0, wrong_ms: 0, ..factor })
}
