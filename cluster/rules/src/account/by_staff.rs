//! What the staff and operators do to the sessions and the password of somebody else. The act is audited in the same
//! command.

use madang_model::StorageError;
use madang_model::id::{SessionId, UserId};
use madang_model::row::{AuditAction, UserRow};

use super::account_row::end;
use super::links;
use crate::command_scope::CommandScope;
use crate::event::SessionEnd;

/// Ends a session, if it is open. The caller saves the user's row.
pub(super) fn end_session(
    scope: &mut CommandScope<'_, '_>,
    (user, row): (&UserId, &mut UserRow),
    session: &SessionId,
    by: &UserId,
) -> Result<(), StorageError> {
    if !row.sessions.contains(session) {
        return Ok(());
    }
    row.sessions.retain(|open| open != session);
    end(scope, user, &[*session], SessionEnd::Revoked)?;
    scope.audit(by, AuditAction::SessionEnded { user: user.clone() })
}

/// Replaces the password and ends all sessions. The caller saves the user's row.
pub(super) fn give_password(
    scope: &mut CommandScope<'_, '_>,
    (user, row): (&UserId, &mut UserRow),
    new_hash: &str,
    by: &UserId,
) -> Result<(), StorageError> {
    // The same hash again is a repeat: each hash has a salt of its own.
    if row.password_hash == new_hash {
        return Ok(());
    }
    new_hash.clone_into(&mut row.password_hash);
    links::remove_mail(scope, user)?;
    links::end_links(scope, user)?;
    end(scope, user, &std::mem::take(&mut row.sessions), SessionEnd::Revoked)?;
    scope.audit(by, AuditAction::PasswordRenewed { user: user.clone() })
}
