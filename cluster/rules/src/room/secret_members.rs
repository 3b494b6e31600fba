//! A secret room's copy of its members' devices, which their own shards send.
//!
//! Invariant: unless `commit_needed` is set, every device of the roster has been in this copy since the newest commit.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    Effect, EventBody, RoomLife, RoomRow, SecretDevice, SecretMember, SecretRoomRow, table,
};

use crate::command_scope::CommandScope;

/// The title of the room in which two devices of one user link.
const LINK_TITLE: &str = "madang:link";

/// Adds a user who has joined, and requests the user's devices. Does nothing in a plain room.
pub(super) fn add(
    scope: &mut CommandScope<'_, '_>,
    (room, room_row): (&RoomId, &RoomRow),
    user: &UserId,
    joined_seq: u64,
) -> Result<(), StorageError> {
    if !room_row.is_secret {
        return Ok(());
    }
    let first = || SecretRoomRow { commit_needed: true, ..SecretRoomRow::default() };
    let mut row = scope.rows.load(table::SECRET_ROOM, room)?.unwrap_or_else(first);
    row.members.insert(user.clone(), SecretMember { joined_seq, version: 0, devices: Vec::new() });
    scope.rows.save(table::SECRET_ROOM, room, &row)?;
    scope.effect(Effect::SecretJoined { user: user.clone(), room: *room, joined_seq })
}

/// Removes a user who is no longer in the room. Does nothing in a plain room.
pub(super) fn remove(
    scope: &mut CommandScope<'_, '_>,
    (room, room_row): (&RoomId, &RoomRow),
    user: &UserId,
) -> Result<(), StorageError> {
    if !room_row.is_secret {
        return Ok(());
    }
    let Some(mut row) = scope.rows.load(table::SECRET_ROOM, room)? else { return Ok(()) };
    if row.members.remove(user).is_none() {
        return Ok(());
    }
    row.commit_needed |= row.roster.contains_key(user);
    scope.rows.save(table::SECRET_ROOM, room, &row)
}

/// Replaces a member's devices, unless they are for another membership or the stored ones are as new.
pub(crate) fn apply_devices(
    scope: &mut CommandScope<'_, '_>,
    (room, user): (&RoomId, &UserId),
    (joined_seq, version): (u64, u64),
    devices: &[SecretDevice],
) -> Result<(), StorageError> {
    let room_row = scope.rows.load(table::ROOM, room)?.filter(|room_row| room_row.life != RoomLife::Deleted);
    let Some((mut room_row, mut row)) = room_row.zip(scope.rows.load(table::SECRET_ROOM, room)?) else {
        return Ok(());
    };
    let is_older = |known: &SecretMember| known.joined_seq == joined_seq && known.version < version;
    let Some(known) = row.members.remove(user).filter(is_older) else { return Ok(()) };
    let is_link = room_row.title == LINK_TITLE && row.members.is_empty();
    let devices: Vec<SecretDevice> =
        devices.iter().filter(|device| is_link || !device.is_unlinked).copied().collect();
    let mut ended = known.devices.iter().filter(|(device, _)| !devices.contains(device));
    let has_lost_a_right = ended.any(|(device, _)| row.is_in_roster(user, &device.key));
    row.commit_needed |= has_lost_a_right;
    let with_first_seq = |device: &SecretDevice| {
        known.devices.iter().find(|(stays, _)| stays == device).copied().unwrap_or((*device, 0))
    };
    let devices = devices.iter().map(with_first_seq).collect();
    row.members.insert(user.clone(), SecretMember { joined_seq, version, devices });
    scope.rows.save(table::SECRET_ROOM, room, &row)?;
    scope.log(room, &mut room_row, user, EventBody::Devices).map(drop)
}
