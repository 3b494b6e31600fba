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
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    op: &ContactOp,
) -> Result<(), CommandStop> {
    match op {
        ContactOp::Request(other) => request(scope, user, other),
        ContactOp::Accept(other) => accept(scope, user, other),
        ContactOp::Decline(other) => decline(scope, user, other),
        ContactOp::Remove(other) => Ok(end(scope, user, other)?),
        ContactOp::Block(other) => block(scope, user, other),
        ContactOp::Unblock(other) => Ok(unblock(scope, user, other)?),
        ContactOp::Show { reading, findable } => {
            let mut people = load(scope, user)?;
            people.reading = reading.unwrap_or(people.reading);
            let findable = findable.unwrap_or(people.findable);
            search_names::show(scope, user, &mut people, findable);
            Ok(save(scope, user, &people)?)
        }
    }
}

/// Applies a change of another user's side.
pub(crate) fn apply_side(
    scope: &mut CommandScope<'_, '_>,
    from: &UserId,
    user: &UserId,
    side: ContactSide,
) -> Result<(), StorageError> {
    let before = contact(scope, user, from)?;
    if side.version <= before.theirs.version {
        return Ok(());
    }
    let mut row = ContactRow { theirs: side, ..before };
    let is_new = before.relation() == Relation::None;
    let is_full = is_new && load(scope, user)?.contacts >= CONTACTS_MAX;
    // A request that cannot be stored is declined at once. The requester learns that, and may ask again
    // later.
    if row.relation() == Relation::RequestReceived
        && (is_full || blocks(scope, user, from)? || deletion::is_deleted(scope, user)?)
    {
        row.mine = declined(&row);
        scope.effect(Effect::Contact { from: user.clone(), to: from.clone(), side: row.mine })?;
    }
    set(scope, user, from, before, row)
}

/// Ends the relation to another user for good, because the account was deleted. Takes a block back too: nothing
/// is left that it would keep away.
pub(super) fn forget(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    other: &UserId,
) -> Result<(), StorageError> {
    end(scope, user, other)?;
    if blocks(scope, user, other)? {
        let mut people = load(scope, user)?;
        people.blocks = people.blocks.saturating_sub(1);
        save(scope, user, &people)?;
    }
    scope.rows.remove(table::CONTACT, (user, other));
    scope.rows.remove(table::BLOCK, (user, other));
    Ok(())
}

/// Stores both sides as a recovery has found them. The relation ends if the user blocks the other one, or is deleted.
pub(crate) fn replace(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    other: &UserId,
    before: ContactRow,
    row: ContactRow,
) -> Result<(), StorageError> {
    set(scope, user, other, before, row)?;
    if blocks(scope, user, other)? || deletion::is_deleted(scope, user)? {
        end(scope, user, other)?;
    }
    Ok(())
}

/// Whether `user` blocks `other`.
pub(crate) fn blocks(
    scope: &CommandScope<'_, '_>,
    user: &UserId,
    other: &UserId,
) -> Result<bool, StorageError> {
    let row = scope.rows.load(table::BLOCK, (user, other))?;
    Ok(row.is_some_and(|row| row.blocked == Blocked::Yes))
}

fn request(scope: &mut CommandScope<'_, '_>, user: &UserId, other: &UserId) -> Result<(), CommandStop> {
    if other == user {
        return Err(Refusal::Yourself.into());
    }
    let row = contact(scope, user, other)?;
    match row.relation() {
        Relation::RequestSent | Relation::Contact => return Ok(()),
        Relation::RequestReceived => {}
        Relation::None => {
            if blocks(scope, user, other)? {
                return Err(Refusal::BlockedByYou.into());
            }
            if load(scope, user)?.contacts >= CONTACTS_MAX {
                return Err(Refusal::ListFull { max: u64::from(CONTACTS_MAX) }.into());
            }
        }
    }
    Ok(say(scope, user, other, row, given(&row))?)
}

fn accept(scope: &mut CommandScope<'_, '_>, user: &UserId, other: &UserId) -> Result<(), CommandStop> {
    let row = contact(scope, user, other)?;
    match row.relation() {
        Relation::Contact => Ok(()),
        Relation::RequestReceived => Ok(say(scope, user, other, row, given(&row))?),
        Relation::None | Relation::RequestSent => Err(Refusal::NotAsked.into()),
    }
}

fn decline(scope: &mut CommandScope<'_, '_>, user: &UserId, other: &UserId) -> Result<(), CommandStop> {
    let row = contact(scope, user, other)?;
    match row.relation() {
        Relation::None => Ok(()),
        Relation::RequestReceived => Ok(say(scope, user, other, row, declined(&row))?),
        Relation::RequestSent | Relation::Contact => Err(Refusal::NotAsked.into()),
    }
}

/// Withdraws the user's side and cancels the other side.
fn end(scope: &mut CommandScope<'_, '_>, user: &UserId, other: &UserId) -> Result<(), StorageError> {
    let row = contact(scope, user, other)?;
    if row.relation() == Relation::None {
        return Ok(());
    }
    say(scope, user, other, row, ContactSide { given: 0, ..declined(&row) })
}

fn block(scope: &mut CommandScope<'_, '_>, user: &UserId, other: &UserId) -> Result<(), CommandStop> {
    if other == user {
        return Err(Refusal::Yourself.into());
    }
    let mut people = load(scope, user)?;
    if blocks(scope, user, other)? {
        return Ok(());
    }
    if people.blocks >= BLOCKS_MAX {
        return Err(Refusal::ListFull { max: u64::from(BLOCKS_MAX) }.into());
    }
    people.blocks += 1;
    save(scope, user, &people)?;
    set_block(scope, user, other, Blocked::Yes)?;
    Ok(end(scope, user, other)?)
}

fn unblock(scope: &mut CommandScope<'_, '_>, user: &UserId, other: &UserId) -> Result<(), StorageError> {
    if !blocks(scope, user, other)? {
        return Ok(());
    }
    let mut people = load(scope, user)?;
    people.blocks = people.blocks.saturating_sub(1);
    save(scope, user, &people)?;
    set_block(scope, user, other, Blocked::No)
}

/// Stores the block, and sends it to the shard of the direct room.
fn set_block(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    other: &UserId,
    blocked: Blocked,
) -> Result<(), StorageError> {
    let key = (user, other);
    let known = scope.rows.load(table::BLOCK, key)?.unwrap_or_default();
    let version = known.version + 1;
    scope.rows.save(table::BLOCK, key, &BlockRow { blocked, version, at_ms: scope.at_ms })?;
    let (by, other) = (user.clone(), other.clone());
    scope.tell(ShardEvent::Block { user: by.clone(), other: other.clone(), blocked });
    scope.effect(Effect::PairBlock { room: direct_room(&by, &other), by, other, blocked, version })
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
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    other: &UserId,
    before: ContactRow,
    mine: ContactSide,
) -> Result<(), StorageError> {
    scope.effect(Effect::Contact { from: user.clone(), to: other.clone(), side: mine })?;
    set(scope, user, other, before, ContactRow { mine, ..before })
}

/// Stores a contact's row and updates the count. If the relation changed, publishes that for the user's
/// devices.
fn set(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    other: &UserId,
    before: ContactRow,
    mut row: ContactRow,
) -> Result<(), StorageError> {
    let (was, is) = (before.relation(), row.relation());
    if was != is {
        row.at_ms = scope.at_ms;
        let mut people = load(scope, user)?;
        people.contacts = people.contacts.saturating_sub(u32::from(was != Relation::None));
        people.contacts += u32::from(is != Relation::None);
        save(scope, user, &people)?;
        let (user, other, at_ms) = (user.clone(), other.clone(), row.at_ms);
        scope.tell(ShardEvent::Contact { user, other, relation: is, at_ms });
    }
    scope.rows.save(table::CONTACT, (user, other), &row)
}

fn contact(scope: &CommandScope<'_, '_>, user: &UserId, other: &UserId) -> Result<ContactRow, StorageError> {
    Ok(scope.rows.load(table::CONTACT, (user, other))?.unwrap_or_default())
}

/// Loads the user's contact counts and privacy settings.
pub(super) fn load(scope: &CommandScope<'_, '_>, user: &UserId) -> Result<ContactSettingsRow, StorageError> {
    Ok(scope.rows.load(table::CONTACT_SETTINGS, user)?.unwrap_or_default())
}

/// Saves them.
pub(super) fn save(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    row: &ContactSettingsRow,
) -> Result<(), StorageError> {
    scope.rows.save(table::CONTACT_SETTINGS, user, row)
}
