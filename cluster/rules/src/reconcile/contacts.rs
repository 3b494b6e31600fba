//! Contacts, and the blocks that direct rooms enforce.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{BlockRow, ContactRow, ContactSide, Relation, Row, table};

use super::{Reconciler, Repair, split_room, split_user};
use crate::account::contacts;
use crate::direct_room::direct_room;

pub(super) fn reconcile(all: &mut Reconciler<'_>) -> Result<(), StorageError> {
    all.each(table::id::CONTACT, merge_sides)?;
    all.each(table::id::BLOCK, draft_block)?;
    all.each(table::id::DIRECT_BLOCKS, |all, key, _| {
        // The visit of the room's row has removed its draft.
        if all.load(table::DIRECT_BLOCKS.by_bytes(), key)?.is_none() {
            return Ok(());
        }
        replace_by_draft(all, &split_room(key)?.0)
    })
}

/// Both users get the newest version of each side.
fn merge_sides(all: &mut Reconciler<'_>, key: &[u8], _: &[u8]) -> Result<(), StorageError> {
    let (user, other) = split_user(key)?;
    let other = split_user(other)?.0;
    let row = all.load(table::CONTACT, (&user, &other))?.unwrap_or_default();
    let reverse = all.load(table::CONTACT, (&other, &user))?;
    if reverse.is_none() && all.is_deleted(&other)? {
        let ended = ContactSide { version: row.theirs.version + 1, given: 0, cancelled: row.mine.given };
        let theirs = if row.relation() == Relation::None { row.theirs } else { ended };
        return replace(all, (&user, &other), row, (row.mine, theirs));
    }
    let reverse = reverse.unwrap_or_default();
    let newer = |own: ContactSide, copy: ContactSide| if copy.version > own.version { copy } else { own };
    let (mine, theirs) = (newer(row.mine, reverse.theirs), newer(reverse.mine, row.theirs));
    replace(all, (&user, &other), row, (mine, theirs))?;
    replace(all, (&other, &user), reverse, (theirs, mine))
}

fn replace(
    all: &mut Reconciler<'_>,
    (user, other): (&UserId, &UserId),
    before: ContactRow,
    (mine, theirs): (ContactSide, ContactSide),
) -> Result<(), StorageError> {
    let row = ContactRow { mine, theirs, ..before };
    if row == before {
        return Ok(());
    }
    all.count(Repair::Contact);
    all.change(all.slots.of_user(user), |scope| Ok(contacts::replace(scope, user, other, before, row)?))
}

/// The id of a direct room does not reveal its users, so its blocks cannot be looked up in their shards. They are collected
/// from there into a draft beside the room's row.
fn draft_key(room: &RoomId) -> Vec<u8> {
    [room.0.as_slice(), &[0]].concat()
}

fn draft_block(all: &mut Reconciler<'_>, key: &[u8], row: &[u8]) -> Result<(), StorageError> {
    let (user, other) = split_user(key)?;
    let (other, BlockRow { blocked, version, .. }) = (split_user(other)?.0, BlockRow::decode(row)?);
    let key = draft_key(&direct_room(&user, &other));
    let mut draft = all.load(table::DIRECT_BLOCKS.by_bytes(), &key)?.unwrap_or_default();
    *(if user < other { &mut draft.lesser } else { &mut draft.greater }) = (blocked, version);
    all.save(table::DIRECT_BLOCKS.by_bytes(), &key, &draft)
}

fn replace_by_draft(all: &mut Reconciler<'_>, room: &RoomId) -> Result<(), StorageError> {
    let stored = all.load(table::DIRECT_BLOCKS, room)?.unwrap_or_default();
    let mut draft = all.load(table::DIRECT_BLOCKS.by_bytes(), &draft_key(room))?.unwrap_or_default();
    // A deleted account has no rows of blocks, and its direct rooms stay closed.
    if let Some((lesser, greater)) = all.room(room)?.and_then(|row| row.pair) {
        if all.is_deleted(&lesser)? {
            draft.lesser = stored.lesser;
        }
        if all.is_deleted(&greater)? {
            draft.greater = stored.greater;
        }
    }
    all.remove(table::DIRECT_BLOCKS.by_bytes(), &draft_key(room))?;
    if draft == stored {
        return Ok(());
    }
    all.count(Repair::Block);
    all.save(table::DIRECT_BLOCKS, room, &draft)
}
