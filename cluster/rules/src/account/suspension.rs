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
    turn: &mut CommandScope<'_, '_>,
    user: &UserId,
    now: &SuspendedRow,
) -> Result<(), StorageError> {
    let known = turn.rows.load(table::SUSPENDED, user)?.unwrap_or_default();
    if known.version >= now.version {
        return Ok(());
    }
    turn.rows.save(table::SUSPENDED, user, now)?;
    bots::tell_suspension(turn, user, now)?;
    if !now.until.holds(turn.at_ms) {
        return Ok(());
    }
    let Some(mut row) = turn.rows.load(table::USER, user)? else { return Ok(()) };
    if row.bot_owner().is_some() {
        bots::pause(turn, user, &row);
        return Ok(());
    }
    let sessions = std::mem::take(&mut row.sessions);
    super::account_row::end(turn, user, &sessions, SessionEnd::Suspended)?;
    super::account_row::save(turn, user, &row)
}

/// Refuses a login while the user is suspended.
pub(super) fn check(turn: &CommandScope<'_, '_>, user: &UserId) -> Result<(), CommandStop> {
    let row = turn.rows.load(table::SUSPENDED, user)?;
    match row.filter(|row| row.until.holds(turn.at_ms)) {
        Some(SuspendedRow { until, reason, .. }) => {
            Err(Refusal::Suspended { reason, retry_after_ms: until.remaining_ms(turn.at_ms) }.into())
        }
        None => Ok(()),
    }
}
