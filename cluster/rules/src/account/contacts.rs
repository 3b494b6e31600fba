//! Contacts and blocks, as the shard of one of the two users applies them.
//!
//! What a user requested, accepted or declined is a [`ContactSide`], which only the user's own shard changes.
//! The other user's shard receives it as an effect and accepts newer versions only. So order and repetition
//! of effects do not matter, and both shards compute the same relation from the two sides. A block is
//! enforced in the shard of the user who blocks: a request from a blocked user is declined there, however
//! late it arrives.

use madang_model::StorageError;
use madang_model::id::UserId;
use madang_model::row::{
    BlockRow, Blocked, ContactRow, ContactSettingsRow, ContactSide, Effect, Relation, table,
};

use super::{deletion, search_names};
use crate::command::{ContactOp, Refusal};
use crate::command_scope::{CommandScope, CommandStop};
use crate::direct_room::direct_room;
use crate::event::ShardEvent;

/// The most contacts and contact requests of a user.
pub const CONTACTS_MAX: u32 = 5_000;
/// The most users that one user may block.
pub const BLOCKS_MAX: u32 = 5_000;

/// Applies one command.
pub(super) fn decide(
    turn: &mut CommandScope<'_, '_>,
    user: &UserId,
    op: &ContactOp,
) -> Result<(), CommandStop> {
    match op {
        ContactOp::Request(other) => request(turn, user, other),
        ContactOp::Accept(other) => accept(turn, user, other),
        ContactOp::Decline(other) => decline(turn, user, other),
        ContactOp::Remove(other) => Ok(end(turn, user, other)?),
        ContactOp::Block(other) => block(turn, user, other),
        ContactOp::Unblock(other) => Ok(unblock(turn, user, other)?),
        ContactOp::Show { reading, findable } => {
            let mut people = load(turn, user)?;
            people.reading = reading.unwrap_or(people.reading);
            let findable = findable.unwrap_or(people.findable);
            search_names::show(turn, user, &mut people, findable);
            Ok(save(turn, user, &people)?)
        }
    }
}

/// Applies a change of another user's side.
pub(crate) fn apply_side(
    turn: &mut CommandScope<'_, '_>,
    from: &UserId,
    user: &UserId,
    side: ContactSide,
) -> Result<(), StorageError> {
    let before = contact(turn, user, from)?;
    if side.version <= before.theirs.version {
        return Ok(());
    }
    let mut row = ContactRow { theirs: side, ..before };
    let is_new = before.relation() == Relation::None;
    let is_full = is_new && load(turn, user)?.contacts >= CONTACTS_MAX;
    // A request that cannot be stored is declined at once. The requester learns that, and may ask again
    // later.
    if row.relation() == Relation::RequestReceived
        && (is_full || blocks(turn, user, from)? || deletion::is_deleted(turn, user)?)
    {
        row.mine = declined(&row);
        turn.effect(Effect::Contact { from: user.clone(), to: from.clone(), side: row.mine })?;
    }
    set(turn, user, from, before, row)
}

/// Ends the relation to another user for good, because the account was deleted. Takes a block back too: nothing
/// is left that it would keep away.
pub(super) fn forget(
    turn: &mut CommandScope<'_, '_>,
    user: &UserId,
    other: &UserId,
) -> Result<(), StorageError> {
    end(turn, user, other)?;
    if blocks(turn, user, other)? {
        let mut people = load(turn, user)?;
        people.blocks = people.blocks.saturating_sub(1);
        save(turn, user, &people)?;
    }
    turn.rows.remove(table::CONTACT, (user, other));
    turn.rows.remove(table::BLOCK, (user, other));
    Ok(())
}

/// Stores both sides as a recovery has found them. The relation ends if the user blocks the other one, or is deleted.
pub(crate) fn replace(
    turn: &mut CommandScope<'_, '_>,
    user: &UserId,
    other: &UserId,
    before: ContactRow,
    row: ContactRow,
) -> Result<(), StorageError> {
    set(turn, user, other, before, row)?;
    if blocks(turn, user, other)? || deletion::is_deleted(turn, user)? {
        end(turn, user, other)?;
    }
    Ok(())
}

/// Whether `user` blocks `other`.
pub(crate) fn blocks(
    turn: &CommandScope<'_, '_>,
    user: &UserId,
    other: &UserId,
) -> Result<bool, StorageError> {
    let row = turn.rows.load(table::BLOCK, (user, other))?;
    Ok(row.is_some_and(|row| row.blocked == Blocked::Yes))
}

fn request(turn: &mut CommandScope<'_, '_>, user: &UserId, other: &UserId) -> Result<(), CommandStop> {
    if other == user {
        return Err(Refusal::Yourself.into());
    }
    let row = contact(turn, user, other)?;
    match row.relation() {
        Relation::RequestSent | Relation::Contact => return Ok(()),
        Relation::RequestReceived => {}
        Relation::None => {
            if blocks(turn, user, other)? {
                return Err(Refusal::BlockedByYou.into());
            }
            if load(turn, user)?.contacts >= CONTACTS_MAX {
                return Err(Refusal::ListFull { max: u64::from(CONTACTS_MAX) }.into());
            }
        }
    }
    Ok(say(turn, user, other, row, given(&row))?)
}

fn accept(turn: &mut CommandScope<'_, '_>, user: &UserId, other: &UserId) -> Result<(), CommandStop> {
    let row = contact(turn, user, other)?;
    match row.relation() {
        Relation::Contact => Ok(()),
        Relation::RequestReceived => Ok(say(turn, user, other, row, given(&row))?),
        Relation::None | Relation::RequestSent => Err(Refusal::NotAsked.into()),
    }
}

fn decline(turn: &mut CommandScope<'_, '_>, user: &UserId, other: &UserId) -> Result<(), CommandStop> {
    let row = contact(turn, user, other)?;
    match row.relation() {
        Relation::None => Ok(()),
        Relation::RequestReceived => Ok(say(turn, user, other, row, declined(&row))?),
        Relation::RequestSent | Relation::Contact => Err(Refusal::NotAsked.into()),
    }
}

/// Withdraws the user's side and cancels the other side.
fn end(turn: &mut CommandScope<'_, '_>, user: &UserId, other: &UserId) -> Result<(), StorageError> {
    let row = contact(turn, user, other)?;
    if row.relation() == Relation::None {
        return Ok(());
    }
    say(turn, user, other, row, ContactSide { given: 0, ..declined(&row) })
}

fn block(turn: &mut CommandScope<'_, '_>, user: &UserId, other: &UserId) -> Result<(), CommandStop> {
    if other == user {
        return Err(Refusal::Yourself.into());
    }
    let mut people = load(turn, user)?;
    if blocks(turn, user, other)? {
        return Ok(());
    }
    if people.blocks >= BLOCKS_MAX {
        return Err(Refusal::ListFull { max: u64::from(BLOCKS_MAX) }.into());
    }
    people.blocks += 1;
    save(turn, user, &people)?;
    set_block(turn, user, other, Blocked::Yes)?;
    Ok(end(turn, user, other)?)
}

fn unblock(turn: &mut CommandScope<'_, '_>, user: &UserId, other: &UserId) -> Result<(), StorageError> {
    if !blocks(turn, user, other)? {
        return Ok(());
    }
    let mut people = load(turn, user)?;
    people.blocks = people.blocks.saturating_sub(1);
    save(turn, user, &people)?;
    set_block(turn, user, other, Blocked::No)
}

/// Stores the block, and sends it to the shard of the direct room.
fn set_block(
    turn: &mut CommandScope<'_, '_>,
    user: &UserId,
    other: &UserId,
    blocked: Blocked,
) -> Result<(), StorageError> {
    let key = (user, other);
    let known = turn.rows.load(table::BLOCK, key)?.unwrap_or_default();
    let version = known.version + 1;
    turn.rows.save(table::BLOCK, key, &BlockRow { blocked, version, at_ms: turn.at_ms })?;
    let (by, other) = (user.clone(), other.clone());
    turn.tell(ShardEvent::Block { user: by.clone(), other: other.clone(), blocked });
    turn.effect(Effect::PairBlock { room: direct_room(&by, &other), by, other, blocked, version })
}

/// The user's side after requesting or accepting.
fn given(row: &ContactRow) -> ContactSide {
    let version = row.mine.version + 1;
    ContactSide { version, given: version, ..row.mine }
}

/// The user's side after declining everything the other side gave so far.
fn declined(row: &ContactRow) -> ContactSide {
    ContactSide {
        version: row.mine.version + 1,
        cancelled: row.mine.cancelled.max(row.theirs.given),
        ..row.mine
    }
}

/// Stores the user's new side and sends it to the other user's shard.
fn say(
    turn: &mut CommandScope<'_, '_>,
    user: &UserId,
    other: &UserId,
    before: ContactRow,
    mine: ContactSide,
) -> Result<(), StorageError> {
    turn.effect(Effect::Contact { from: user.clone(), to: other.clone(), side: mine })?;
    set(turn, user, other, before, ContactRow { mine, ..before })
}

/// Stores a contact's row and updates the count. If the relation changed, publishes that for the user's
/// devices.
fn set(
    turn: &mut CommandScope<'_, '_>,
    user: &UserId,
    other: &UserId,
    before: ContactRow,
    mut row: ContactRow,
) -> Result<(), StorageError> {
    let (was, is) = (before.relation(), row.relation());
    if was != is {
        row.at_ms = turn.at_ms;
        let mut people = load(turn, user)?;
        people.contacts = people.contacts.saturating_sub(u32::from(was != Relation::None));
        people.contacts += u32::from(is != Relation::None);
        save(turn, user, &people)?;
        let (user, other, at_ms) = (user.clone(), other.clone(), row.at_ms);
        turn.tell(ShardEvent::Contact { user, other, relation: is, at_ms });
    }
    turn.rows.save(table::CONTACT, (user, other), &row)
}

fn contact(turn: &CommandScope<'_, '_>, user: &UserId, other: &UserId) -> Result<ContactRow, StorageError> {
    Ok(turn.rows.load(table::CONTACT, (user, other))?.unwrap_or_default())
}

/// Loads the user's contact counts and privacy settings.
pub(super) fn load(turn: &CommandScope<'_, '_>, user: &UserId) -> Result<ContactSettingsRow, StorageError> {
    Ok(turn.rows.load(table::CONTACT_SETTINGS, user)?.unwrap_or_default())
}

/// Saves them.
pub(super) fn save(
    turn: &mut CommandScope<'_, '_>,
    user: &UserId,
    row: &ContactSettingsRow,
) -> Result<(), StorageError> {
    turn.rows.save(table::CONTACT_SETTINGS, user, row)
}
