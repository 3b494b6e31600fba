//! The size of a user's files in all rooms together. The rooms' shards report it at least once, in any order.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{FileTotalRow, table};

use crate::command_scope::CommandScope;

/// Sets the size of the user's files in `room`. An older report is dropped.
pub(crate) fn apply_total(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    room: &RoomId,
    total: FileTotalRow,
) -> Result<(), StorageError> {
    let key = (user, room);
    let known = scope.rows.load(table::USER_FILES, key)?.unwrap_or_default();
    if known.version >= total.version {
        return Ok(());
    }
    let sum = scope.rows.load(table::USER_FILES_SUM, user)?.unwrap_or_default();
    let bytes = sum.bytes.saturating_sub(known.bytes).saturating_add(total.bytes);
    let sum = FileTotalRow { bytes, version: sum.version + 1 };
    scope.rows.save(table::USER_FILES_SUM, user, &sum)?;
    scope.rows.save(table::USER_FILES, key, &total)
}
