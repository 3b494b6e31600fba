//! Deletion of an account.
//!
//! The first command ends all sessions and removes name, picture, password and presence; from then on nobody can log in,
//! and searches do not find the user. The row of the account stays, so that nobody else gets the user name.
//! Rooms and contacts are left in bounded steps. The leader finds what is left and proposes the steps; a row of
//! [`table::DELETED_ACCOUNT`] stays until all are done, so a new leader continues. An account that is deleted with its
//! messages also has a row of [`table::ERASED_ACCOUNT`], until all rooms have been looked through.

use madang_model::StorageError;
use madang_model::id::UserId;
use madang_model::row::table::TableKey;
use madang_model::row::{
    AccountState, AuditAction, Blocked, Effect, NotificationSubject, PresenceRow, SweepRow, UserRow, table,
};

use super::account_row::{end, save};
use super::{bots, contacts, notifications, search_names};
use crate::command::{AccountSweep, Refusal};
use crate::command_scope::{CommandScope, CommandStop};
use crate::direct_room::{direct_room, secret_direct_room};
use crate::event::{SessionEnd, ShardEvent};

/// Rows that exist once per user and go with the first command. [`table::CONTACT_SETTINGS`] is needed until the last
/// step. What stays besides the account's own row are counters.
const ROWS: [u8; 4] =
    [table::id::PRESENCE, table::id::NOTIFICATION_SETTINGS, table::id::INBOX, table::id::PICTURE];

/// Deletes the account, if the password that was checked is still the one.
pub(super) fn delete(
    scope: &mut CommandScope<'_, '_>,
    (user, mut row): (&UserId, UserRow),
    checked: Option<&str>,
    by: Option<&UserId>,
) -> Result<(), CommandStop> {
    if checked.is_some_and(|checked| checked != row.password_hash) {
        return Err(Refusal::PasswordChanged.into());
    }
    end(scope, user, &std::mem::take(&mut row.sessions), SessionEnd::Revoked)?;
    search_names::forget(scope, user)?;
    super::saved::forget(scope, user)?;
    super::second_factor::forget(scope, user)?;
    super::guard::forget(scope, user)?;
    super::revocation::forget(scope, user)?;
    super::key_packages::forget(scope, user)?;
    super::sections::forget(scope, user)?;
    super::displaced::forget(scope, user)?;
    super::links::remove_mail(scope, user)?;
    super::links::end_links(scope, user)?;
    super::identity::set_subject(scope, user, None)?;
    if scope.rows.has(table::RECENT_ARCHIVE, user)? {
        scope.rows.remove(table::RECENT_ARCHIVE, user);
    }
    for table in ROWS {
        scope.rows.write((table, user.key_bytes()), None);
    }
    scope.tell(ShardEvent::Presence { user: user.clone(), row: PresenceRow::default() });
    bots::deleted(scope, user, &row)?;
    let state = AccountState::Deleted { at_ms: scope.at_ms };
    let (display_name, password_hash) = (String::new(), String::new());
    let gone = UserRow { display_name, password_hash, state, picture: None, custom: None, ..row };
    save(scope, user, &gone)?;
    if let Some(by) = by {
        scope.audit(by, AuditAction::AccountDeleted { user: user.clone() })?;
    }
    Ok(resume(scope, user)?)
}

/// Deletes the account with all that its user has written.
pub(super) fn erase(
    scope: &mut CommandScope<'_, '_>,
    (user, row): (&UserId, UserRow),
    checked: Option<&str>,
    by: Option<&UserId>,
) -> Result<(), CommandStop> {
    delete(scope, (user, row), checked, by)?;
    Ok(scope.rows.save(table::ERASED_ACCOUNT, user, &SweepRow { since_ms: scope.at_ms })?)
}

/// Whether the account was deleted.
pub(super) fn is_deleted(scope: &CommandScope<'_, '_>, user: &UserId) -> Result<bool, StorageError> {
    let row = scope.rows.load(table::USER, user)?;
    Ok(row.is_some_and(|row| row.is_deleted()))
}

/// Whether the account was deleted with its messages.
pub(super) fn is_erased(scope: &CommandScope<'_, '_>, user: &UserId) -> Result<bool, StorageError> {
    Ok(scope.rows.has(table::ERASED_ACCOUNT, user)? || scope.rows.has(table::FORGOTTEN_ACCOUNT, user)?)
}

/// Makes the leader look for what is left of a deleted account. Rooms and other users may have added something
/// before they learned of the deletion.
pub(super) fn resume(scope: &mut CommandScope<'_, '_>, user: &UserId) -> Result<(), StorageError> {
    scope.rows.save(table::DELETED_ACCOUNT, user, &SweepRow { since_ms: scope.at_ms })
}

/// Applies one step.
pub(crate) fn sweep(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    step: &AccountSweep,
) -> Result<(), StorageError> {
    if !is_deleted(scope, user)? {
        return Ok(());
    }
    match step {
        AccountSweep::FormerRooms(rooms) => {
            for room in rooms {
                let key = (user, room);
                let row = scope.rows.load(table::USER_ROOM, key)?;
                if row.is_some_and(|row| row.state.is_none()) {
                    scope.rows.remove(table::USER_ROOM, key);
                }
            }
        }
        AccountSweep::DirectRoom(other) => {
            let room = direct_room(user, other);
            scope.rows.remove(table::USER_ROOM, (user, &room));
            notifications::forget(scope, user, &NotificationSubject::Room(room))?;
            let secret = secret_direct_room(user, other);
            if scope.rows.has(table::USER_ROOM, (user, &secret))? {
                scope.rows.remove(table::USER_ROOM, (user, &secret));
                notifications::forget(scope, user, &NotificationSubject::Room(secret))?;
            }
            // No later change of the block can have a newer version.
            let (by, other, version) = (user.clone(), other.clone(), u64::MAX);
            scope.effect(Effect::PairBlock { room, by, other, blocked: Blocked::Yes, version })?;
        }
        AccountSweep::Contacts(others) => {
            for other in others {
                contacts::forget(scope, user, other)?;
            }
        }
        AccountSweep::Done => done(scope, user)?,
        AccountSweep::Erased => {
            if let Some(row) = scope.rows.load(table::ERASED_ACCOUNT, user)? {
                scope.rows.remove(table::ERASED_ACCOUNT, user);
                scope.rows.save(table::FORGOTTEN_ACCOUNT, user, &row)?;
            }
        }
    }
    Ok(())
}

/// Ends the steps, unless a contact is left, and has the remaining rows swept.
fn done(scope: &mut CommandScope<'_, '_>, user: &UserId) -> Result<(), StorageError> {
    let people = contacts::load(scope, user)?;
    if people.contacts > 0 || people.blocks > 0 {
        return Ok(());
    }
    scope.rows.remove(table::CONTACT_SETTINGS, user);
    scope.rows.remove(table::DELETED_ACCOUNT, user);
    scope.rows.save(table::SWEEP, &user.key_prefix(), &SweepRow { since_ms: scope.at_ms })?;
    scope.tell(ShardEvent::Sweep);
    Ok(())
}
