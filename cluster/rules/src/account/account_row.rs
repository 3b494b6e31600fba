//! Changes of a user's row that several operations share.

use madang_model::StorageError;
use madang_model::id::{SessionId, UserId};
use madang_model::row::{UserRow, table};

use super::{identity, key_packages, notifications, search_names};
use crate::command_scope::CommandScope;
use crate::event::{SessionEnd, ShardEvent};

/// Replaces the names under which searches find the user.
pub(crate) fn set_search_names(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    names: &[String],
) -> Result<(), StorageError> {
    search_names::rename(scope, user, names)
}

/// Deletes sessions and publishes their end, which closes their sockets. Their devices are called no more, and lose
/// their places in secret rooms.
pub(crate) fn end(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    sessions: &[SessionId],
    why: SessionEnd,
) -> Result<(), StorageError> {
    identity::remember_ended(scope, user, sessions)?;
    for session in sessions {
        scope.rows.remove(table::SESSION, (user, session));
        scope.tell(ShardEvent::SessionEnded { user: user.clone(), session: *session, why });
    }
    key_packages::end_devices(scope, user, sessions)?;
    notifications::remove_devices(scope, user, sessions)
}

/// Stores when a device was last seen; the time never goes back.
pub(crate) fn mark_seen(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    session: &SessionId,
) -> Result<(), StorageError> {
    let key = (user, session);
    let Some(mut row) = scope.rows.load(table::SESSION, key)? else { return Ok(()) };
    row.seen_ms = scope.later(scope.at_ms, row.seen_ms);
    scope.rows.save(table::SESSION, key, &row)
}

pub(crate) fn save(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    row: &UserRow,
) -> Result<(), StorageError> {
    scope.rows.save(table::USER, user, row)
}
