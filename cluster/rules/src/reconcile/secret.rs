//! Secret rooms. Their logs may have gone back, so all devices end, and the first sender of each room begins a new group.
//! The room decides who its members are.

use madang_model::StorageError;
use madang_model::row::{RoomLife, Row, SecretRoomRow, SecretUserRow, table};

use super::{Reconciler, split_room, split_user};
use crate::account::key_packages::LAST_VERSION;

pub(super) fn reconcile(all: &mut Reconciler<'_>) -> Result<(), StorageError> {
    all.each(table::id::KEY_PACKAGES, |all, key, _| all.remove(table::KEY_PACKAGES.by_bytes(), key))?;
    all.each(table::id::SECRET_USER, |all, key, row| {
        if all.is_deleted(&split_user(key)?.0)? {
            return all.remove(table::SECRET_USER.by_bytes(), key);
        }
        // Newer than the devices that wait in the user's outbox, which the rooms then drop.
        let SecretUserRow { version, reset_ms, .. } = SecretUserRow::decode(row)?;
        let emptied = SecretUserRow { version: version + 1, reset_ms, ..SecretUserRow::default() };
        all.save(table::SECRET_USER.by_bytes(), key, &emptied)
    })?;
    all.each(table::id::SECRET_ROOM, list_room)
}

/// Puts the room into the rows of its members, and gives its copies their versions: with a newer one, it would drop a
/// member's next devices.
fn list_room(all: &mut Reconciler<'_>, key: &[u8], row: &[u8]) -> Result<(), StorageError> {
    let (room, mut row) = (split_room(key)?.0, SecretRoomRow::decode(row)?.without_devices());
    if all.room(&room)?.is_none_or(|room_row| room_row.life == RoomLife::Deleted) {
        return Ok(());
    }
    for (user, member) in &mut row.members {
        if all.is_deleted(user)? {
            member.version = LAST_VERSION;
            continue;
        }
        let mut of_user = all.load(table::SECRET_USER, user)?.unwrap_or_default();
        of_user.version = of_user.version.max(1);
        of_user.rooms.insert(room, member.joined_seq);
        member.version = of_user.version;
        all.save(table::SECRET_USER, user, &of_user)?;
    }
    all.save(table::SECRET_ROOM, &room, &row)
}
