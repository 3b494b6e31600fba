//! Suspending users from the whole cluster, for a limited time or for good.

use madang_model::StorageError;
use madang_model::id::UserId;
use madang_model::row::{AuditAction, Effect, SuspendedRow, SuspensionRow, Until, table};

use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop, end};

/// A suspension with the same duration and reason within this time is a retry.
const REPEATED_WITHIN_MS: u64 = 10_000;

/// Suspends a user who is not a staff member. Repeating it with another end or reason replaces the
/// suspension.
pub(super) fn suspend(
    scope: &mut CommandScope<'_, '_>,
    by: &UserId,
    user: &UserId,
    (until, for_ms, reason): (Until, Option<u64>, &str),
) -> Result<(), CommandStop> {
    let until = end(scope.at_ms, until, for_ms);
    if user == by {
        return Err(Refusal::Yourself.into());
    }
    if scope.rows.load(table::STAFF, user)?.is_some() {
        return Err(Refusal::OfStaff.into());
    }
    let known = scope.rows.load(table::SUSPENSION, user)?;
    check_key_may_change(scope, known.as_ref())?;
    // The staff takes over what a key has decided.
    let known = known.filter(|known| !known.by.is_server() || by.is_server());
    // The end of a retry is slightly later, since it is counted from the command's time.
    let repeated_within_ms = for_ms.map_or(0, |_| REPEATED_WITHIN_MS);
    let is_same = |known: &SuspensionRow| known.until.0.abs_diff(until.0) <= repeated_within_ms;
    if known.is_some_and(|known| is_same(&known) && known.reason == reason) {
        return Ok(());
    }
    let row = SuspensionRow { by: by.clone(), at_ms: scope.at_ms, until, reason: reason.to_owned() };
    scope.rows.save(table::SUSPENSION, user, &row)?;
    scope.audit(by, AuditAction::Suspended { user: user.clone(), until, reason: reason.to_owned() })?;
    Ok(tell(scope, user, until, reason)?)
}

/// Lifts a suspension. Succeeds if there is none.
pub(super) fn restore(
    scope: &mut CommandScope<'_, '_>,
    by: &UserId,
    user: &UserId,
) -> Result<(), CommandStop> {
    let Some(known) = scope.rows.load(table::SUSPENSION, user)? else { return Ok(()) };
    check_key_may_change(scope, Some(&known))?;
    scope.rows.remove(table::SUSPENSION, user);
    scope.audit(by, AuditAction::Restored { user: user.clone() })?;
    Ok(tell(scope, user, Until::OVER, "")?)
}

/// Refuses a server key while a suspension holds that no key has made.
fn check_key_may_change(scope: &CommandScope<'_, '_>, known: Option<&SuspensionRow>) -> Result<(), Refusal> {
    let is_by_staff = known.is_some_and(|known| !known.by.is_server() && known.until.holds(scope.at_ms));
    if is_by_staff && scope.key.is_some() { Err(Refusal::Forbidden) } else { Ok(()) }
}

/// Sends the suspension to the user's own shard. Every call follows an audited action, whose number serves as
/// the version.
fn tell(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    until: Until,
    reason: &str,
) -> Result<(), StorageError> {
    let (reason, version, at_ms) = (reason.to_owned(), scope.acts(), scope.since(scope.at_ms, until));
    let now = SuspendedRow { until, reason, version, at_ms };
    scope.effect(Effect::Suspended { user: user.clone(), now })
}
