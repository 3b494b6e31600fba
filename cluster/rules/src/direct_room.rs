//! Direct rooms: the id derived from the two users, and blocks between them.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{Blocked, RoomRow, table};
use sha2::{Digest, Sha256};

use super::command_scope::CommandScope;
use crate::command::Refusal;
use crate::slots::Slot;

/// The id of the direct room of two users, independent of their order: the first half of a hash over both
/// user ids. User ids contain no byte 0, so two pairs never have the same input.
pub fn direct_room(a: &UserId, b: &UserId) -> RoomId {
    let (less, greater) = if a < b { (a, b) } else { (b, a) };
    let mut hash = Sha256::new();
    hash.update("direct");
    hash.update(less.as_str());
    hash.update([0]);
    hash.update(greater.as_str());
    id_of(hash)
}

/// The id of their secret room. It is in the slot of their direct room, so that its commands can read the blocks there.
pub fn secret_direct_room(a: &UserId, b: &UserId) -> RoomId {
    let plain = direct_room(a, b);
    let (slot, hash) = (Slot::of_room(&plain), Sha256::new().chain_update("secret").chain_update(plain.0));
    let mut numbered = (0..=u32::MAX).map(|number| id_of(hash.clone().chain_update(number.to_be_bytes())));
    numbered.find(|id| Slot::of_room(id) == slot).unwrap_or(plain)
}

/// The id under which the blocks between the two users of a direct room are stored.
pub fn blocks_room(room: &RoomId, room_row: &RoomRow) -> RoomId {
    match &room_row.pair {
        Some((a, b)) if room_row.is_secret => direct_room(a, b),
        _ => *room,
    }
}

fn id_of(hash: Sha256) -> RoomId {
    let digest: [u8; 32] = hash.finalize().into();
    let mut id = [0; 16];
    for (to, from) in id.iter_mut().zip(digest) {
        *to = from;
    }
    RoomId(id)
}

/// Applies a change of the block between the two users. Updates with a version that is not newer are dropped.
pub(super) fn apply_block(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    (by, other): (&UserId, &UserId),
    (blocked, version): (Blocked, u64),
) -> Result<(), StorageError> {
    let mut row = scope.rows.load(table::DIRECT_BLOCKS, room)?.unwrap_or_default();
    let side = if by < other { &mut row.lesser } else { &mut row.greater };
    if side.1 >= version {
        return Ok(());
    }
    *side = (blocked, version);
    scope.rows.save(table::DIRECT_BLOCKS, room, &row)
}

/// Refuses if one of the two users blocks the other. The refusal does not tell which one.
pub(super) fn check(
    scope: &CommandScope<'_, '_>,
    room: &RoomId,
    room_row: &RoomRow,
) -> Result<Result<(), Refusal>, StorageError> {
    let row = scope.rows.load(table::DIRECT_BLOCKS, &blocks_room(room, room_row))?;
    let blocked = row.is_some_and(|row| [row.lesser.0, row.greater.0].contains(&Blocked::Yes));
    Ok(if blocked { Err(Refusal::Private) } else { Ok(()) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pair_has_one_direct_room_whoever_asks() {
        let user = |name| UserId::parse(name).unwrap();
        let room = direct_room(&user("minji"), &user("jun"));
        assert_eq!(room, direct_room(&user("jun"), &user("minji")));
        assert_ne!(room, direct_room(&user("jun"), &user("minji2")));
    }

    #[test]
    fn the_id_of_a_direct_room_never_changes() {
        let user = |name| UserId::parse(name).unwrap();
        assert_eq!(direct_room(&user("minji"), &user("jun")).to_string(), "4PCYKZ5ZKFV478MC13ZHE9RXR2");
    }
}
