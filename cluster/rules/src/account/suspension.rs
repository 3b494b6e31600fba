//! The suspension of a user. The staff shard decides it; the user's shard enforces it at login.

use madang_model::StorageError;
use madang_model::id::UserId;
use madang_model::row::{SuspendedRow, table};

use super::bots;
use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::SessionEnd;

/// Applies the decision of the staff shard and ends the user's sessions. Updates with a version that is not
/// newer are dropped.
pub(crate) fn apply_suspension(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    now: &SuspendedRow,
) -> Result<(), StorageError> {
    let known = scope.rows.load(table::SUSPENDED, user)?.unwrap_or_default();
    if known.version >= now.version {
        return Ok(());
    }
    scope.rows.save(table::SUSPENDED, user, now)?;
    bots::tell_suspension(scope, user, now)?;
    if !now.until.holds(scope.at_ms) {
        return Ok(());
    }
    let Some(mut row) = scope.rows.load(table::USER, user)? else { return Ok(()) };
    if row.bot_owner().is_some() {
        bots::pause(scope, user, &row);
        return Ok(());
    }
    let sessions = std::mem::take(&mut row.sessions);
    super::account_row::end(scope, user, &sessions, SessionEnd::Suspended)?;
    super::account_row::save(scope, user, &row)
}

/// Refuses a login while the user is suspended.
pub(super) fn check(scope: &CommandScope<'_, '_>, user: &UserId) -> Result<(), CommandStop> {
    let row = scope.rows.load(table::SUSPENDED, user)?;
    match row.filter(|row| row.until.holds(scope.at_ms)) {
        Some(SuspendedRow { until, reason, .. }) => {
            Err(Refusal::Suspended { reason, retry_after_ms: until.remaining_ms(scope.at_ms) }.into())
        }
        None => Ok(()),
    }
}
