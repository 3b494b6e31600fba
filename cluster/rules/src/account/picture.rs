//! The picture of a user. The bytes are on the nodes that hold the user's shard, and every node removes those that no row
//! names.

use madang_model::StorageError;
use madang_model::id::UserId;
use madang_model::row::{PictureRow, UserRow, table};

use crate::command_scope::CommandScope;

/// Sets or removes the picture. The caller saves the user's row.
pub(super) fn set(
    scope: &mut CommandScope<'_, '_>,
    (user, row): (&UserId, &mut UserRow),
    picture: Option<&PictureRow>,
) -> Result<(), StorageError> {
    row.picture = picture.map(|picture| picture.picture);
    match picture {
        Some(picture) => scope.rows.save(table::PICTURE, user, picture),
        None => {
            scope.rows.remove(table::PICTURE, user);
            Ok(())
        }
    }
}
