//! Which sessions end when a user has too many. They are remembered, like those that the user has wiped, so that their
//! devices can learn why.

use madang_model::StorageError;
use madang_model::id::{SessionId, UserId};
use madang_model::row::table;

use crate::command_scope::CommandScope;

/// How many sessions of a user, of each of the two kinds, are remembered.
const DISPLACED_MAX: usize = 64;

/// Chooses the `excess` sessions among `open` that were unused longest, to make room for `new`.
pub(super) fn choose(
    scope: &mut CommandScope<'_, '_>,
    (user, new): (&UserId, &SessionId),
    (open, in_use): (&[SessionId], &[SessionId]),
    excess: usize,
) -> Result<Vec<SessionId>, StorageError> {
    let mut by_use = Vec::new();
    for session in open.iter().filter(|_| excess > 0) {
        let row = scope.rows.load(table::SESSION, (user, session))?;
        let used_ms = row.map_or(0, |row| row.seen_ms.max(row.created_ms));
        by_use.push(((in_use.contains(session), used_ms), *session));
    }
    by_use.sort_by_key(|(used, _)| *used);
    let ended: Vec<SessionId> = by_use.into_iter().take(excess).map(|(_, session)| session).collect();

    let before = scope.rows.load(table::DISPLACED_SESSIONS, user)?.unwrap_or_default();
    let mut row = before.clone();
    // The tokens of another issuer open the same session again.
    row.sessions.retain(|session| session != new);
    row.wiped.retain(|session| session != new);
    row.sessions.extend(&ended);
    let forgotten = row.sessions.len().saturating_sub(DISPLACED_MAX);
    row.sessions.drain(..forgotten);
    if row != before {
        scope.rows.save(table::DISPLACED_SESSIONS, user, &row)?;
    }
    Ok(ended)
}

/// Remembers that the device of a session is to delete its data.
pub(super) fn mark_wiped(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    session: &SessionId,
) -> Result<(), StorageError> {
    let mut row = scope.rows.load(table::DISPLACED_SESSIONS, user)?.unwrap_or_default();
    if row.wiped.contains(session) {
        return Ok(());
    }
    row.wiped.push(*session);
    let forgotten = row.wiped.len().saturating_sub(DISPLACED_MAX);
    row.wiped.drain(..forgotten);
    scope.rows.save(table::DISPLACED_SESSIONS, user, &row)
}

/// Removes the row of a deleted account.
pub(super) fn forget(scope: &mut CommandScope<'_, '_>, user: &UserId) -> Result<(), StorageError> {
    if scope.rows.has(table::DISPLACED_SESSIONS, user)? {
        scope.rows.remove(table::DISPLACED_SESSIONS, user);
    }
    Ok(())
}
