//! An entry of a user's room list is in one of two tables.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{UserRoomRow, table};

use crate::command_scope::CommandScope;

pub(super) fn load(
    scope: &CommandScope<'_, '_>,
    key: (&UserId, &RoomId),
) -> Result<Option<UserRoomRow>, StorageError> {
    match scope.rows.load(table::USER_ROOM, key)? {
        None => scope.rows.load(table::SHELVED_ROOM, key),
        listed => Ok(listed),
    }
}

/// Whoever moves an entry also removes it from the other table.
pub(super) fn save(
    scope: &mut CommandScope<'_, '_>,
    key: (&UserId, &RoomId),
    row: &UserRoomRow,
) -> Result<(), StorageError> {
    scope.rows.save(if row.is_shelved() { table::SHELVED_ROOM } else { table::USER_ROOM }, key, row)
}
