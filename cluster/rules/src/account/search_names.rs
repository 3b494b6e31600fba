//! The search index of users: by user id, and by the normalized names that the node derived from the display
//! name. Users who are not publicly findable are in a separate index, which only searches within a room read.

use madang_model::StorageError;
use madang_model::id::UserId;
use madang_model::row::table::Table;
use madang_model::row::{ContactSettingsRow, Findable, table};

use super::contacts;
use crate::command_scope::CommandScope;

/// Replaces the user's names in the index.
pub(super) fn rename(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    names: &[String],
) -> Result<(), StorageError> {
    let mut row = contacts::load(scope, user)?;
    take_out(scope, user, &row);
    row.names = names.to_vec();
    put_in(scope, user, &row);
    contacts::save(scope, user, &row)
}

/// Removes the user from the index, the user name included.
pub(super) fn forget(scope: &mut CommandScope<'_, '_>, user: &UserId) -> Result<(), StorageError> {
    let mut row = contacts::load(scope, user)?;
    take_out(scope, user, &row);
    row.names = Vec::new();
    contacts::save(scope, user, &row)
}

/// Moves the user to the public index or to the one for searches within rooms.
pub(super) fn show(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    row: &mut ContactSettingsRow,
    findable: Findable,
) {
    take_out(scope, user, row);
    row.findable = findable;
    put_in(scope, user, row);
}

fn take_out(scope: &mut CommandScope<'_, '_>, user: &UserId, row: &ContactSettingsRow) {
    for key in keys(user, row) {
        scope.rows.remove(index(row.findable), key);
    }
}

fn put_in(scope: &mut CommandScope<'_, '_>, user: &UserId, row: &ContactSettingsRow) {
    for key in keys(user, row) {
        scope.rows.mark(index(row.findable), key);
    }
}

fn keys<'a>(user: &'a UserId, row: &'a ContactSettingsRow) -> impl Iterator<Item = (&'a str, &'a UserId)> {
    row.names.iter().map(String::as_str).chain([user.as_str()]).map(move |name| (name, user))
}

fn index<'a>(findable: Findable) -> Table<(&'a str, &'a UserId), ()> {
    match findable {
        Findable::Yes => table::NAME,
        Findable::No => table::HIDDEN_NAME,
    }
}
