//! A user's visibility, status and time of last activity.

use madang_model::id::UserId;
use madang_model::row::{Until, table};

use crate::command::{PresenceOp, StatusChange};
use crate::command_scope::{CommandScope, CommandStop, end};
use crate::event::ShardEvent;

/// Applies one command of a user who has an account. Publishes nothing if nothing changed.
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    op: &PresenceOp,
) -> Result<(), CommandStop> {
    let known = scope.rows.load(table::PRESENCE, user)?.unwrap_or_default();
    let mut row = known.clone();
    match op {
        PresenceOp::Show { visibility, status, status_for_ms } => {
            row.visibility = visibility.unwrap_or(known.visibility);
            match status {
                Some(StatusChange::Set(status)) => {
                    let mut status = status.clone();
                    let until = status.expires_ms.map_or(Until::FOREVER, Until);
                    let until = end(scope.at_ms, until, *status_for_ms);
                    if status_for_ms.is_some() {
                        status.expires_ms = until.end_ms();
                    }
                    (row.status, row.said_ms) = (Some(status), scope.since(scope.at_ms, until));
                }
                Some(StatusChange::Clear) => (row.status, row.said_ms) = (None, 0),
                None => {}
            }
        }
        // A report from a former presence home may arrive late.
        PresenceOp::WentOffline { last_active_ms } => {
            row.last_active_ms = scope.later(*last_active_ms, known.last_active_ms);
        }
    }
    if row == known {
        return Ok(());
    }
    scope.rows.save(table::PRESENCE, user, &row)?;
    if matches!(op, PresenceOp::Show { .. }) {
        scope.tell(ShardEvent::Presence { user: user.clone(), row });
    }
    Ok(())
}
