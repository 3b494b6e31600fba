//! Reads of contacts, blocks and search names.

use madang_model::id::{RoomId, UserId};
use madang_model::row::table::{Table, TableKey};
use madang_model::row::{BlockRow, ContactRow, ContactSettingsRow, MemberState, Row, UserRow, table};
use madang_rules::account::NO_PASSWORD;

use super::LocalReader;
use super::local::{odd_key, text_id};
use super::read_table::reads;
use crate::error::ClusterError;

/// A search name, and the user who has it.
pub type Name = (String, UserId);

reads! {
    ContactsQuery => ContactsResponse;

    /// A user's relation to another user.
    pub fn contact(user: &UserId, other: &UserId) -> Option<ContactRow>,
        wire: "1" Contact(user: UserId, other: UserId) => "1" Contact,
        scope: of_user(user), many_rows: false,
        read: |local| local.load(table::CONTACT, (user, other));

    /// All current and former contacts of a user, ordered by their ids, after `after`.
    pub fn contacts(user: &UserId, after: Option<&UserId>, limit: usize) -> Vec<(UserId, ContactRow)>,
        wire: "2" Contacts { user: UserId, after: Option<UserId>, limit: usize } => "2" Contacts,
        scope: of_user(user), many_rows: true,
        read: |local| others(local, table::CONTACT, user, after.as_ref(), *limit);

    /// The block of another user, in force or lifted.
    pub fn block(user: &UserId, other: &UserId) -> Option<BlockRow>,
        wire: "3" Block(user: UserId, other: UserId) => "3" Block,
        scope: of_user(user), many_rows: false,
        read: |local| local.load(table::BLOCK, (user, other));

    /// All current and former blocks by a user, ordered by the blocked users' ids, after `after`.
    pub fn blocks(user: &UserId, after: Option<&UserId>, limit: usize) -> Vec<(UserId, BlockRow)>,
        wire: "4" Blocks { user: UserId, after: Option<UserId>, limit: usize } => "4" Blocks,
        scope: of_user(user), many_rows: true,
        read: |local| others(local, table::BLOCK, user, after.as_ref(), *limit);

    /// A user's contact counts and privacy settings.
    pub fn people(user: &UserId) -> Option<ContactSettingsRow>,
        wire: "5" People(user: UserId) => "5" People,
        scope: of_user(user), many_rows: false,
        read: |local| local.load(table::CONTACT_SETTINGS, user);

    /// Names of this shard's findable users that begin with `prefix`, in order, after `after`.
    pub fn names(prefix: &str, after: Option<&Name>, limit: usize) -> Vec<Name>,
        wire: "6" Names { prefix: String, after: Option<Name>, limit: usize } => "6" Names,
        scope: of_shard(), many_rows: true,
        read: |local| names(local, table::NAME, prefix, after.as_ref(), *limit);

    /// Like [`names`](Self::names), including users who are not publicly findable. Only for searches among
    /// users who see each other anyway. Reads at most twice `limit` rows.
    pub fn all_names(prefix: &str, after: Option<&Name>, limit: usize) -> Vec<Name>,
        wire: "7" AllNames { prefix: String, after: Option<Name>, limit: usize } => Names,
        scope: of_shard(), many_rows: true,
        read: |local| all_names(local, prefix, after.as_ref(), *limit);

    /// The ids of this shard's accounts as names, in order, after `after`. It reads past deleted accounts.
    pub fn account_ids(after: Option<&Name>, limit: usize) -> Vec<Name>,
        wire: "8" AccountIds { after: Option<Name>, limit: usize } => Names,
        scope: of_shard(), many_rows: true,
        read: |local| account_ids(local, after.as_ref(), *limit);

    /// All accounts of this shard, deleted ones too, ordered by their ids, after `after`. From format 16 on.
    pub fn accounts_after(after: Option<UserId>, limit: usize) -> Vec<(UserId, UserRow)>,
        wire: "9" AccountsAfter { after: Option<UserId>, limit: usize } => "9" AccountsAfter,
        scope: of_shard(), many_rows: true,
        read: |local| accounts_after(local, after.as_ref().map(UserId::as_str), *limit);

    /// Deleted accounts of this shard that are still in rooms or in lists of others, ordered by their ids, after
    /// `after`.
    pub fn deleted_accounts(after: Option<&UserId>, limit: usize) -> Vec<UserId>,
        wire: "90" DeletedAccounts {
            limit: usize,
            #[serde(default, skip_serializing_if = "Option::is_none")]
            after: Option<UserId>
        } => "90" DeletedAccounts,
        scope: of_shard(), many_rows: false, // There are few at a time.
        read: |local| deleted_accounts(local, after.as_ref(), *limit);

    /// Looks at `limit` accounts of this shard after `after`. Returns the people among them who have neither joined nor
    /// left the room, and after whom to go on. Left out are bots, and accounts with neither a password nor a session, as an
    /// import makes them.
    pub fn never_in(room: RoomId, after: Option<UserId>, limit: usize) -> (Vec<UserId>, Option<UserId>),
        wire: "111" NeverIn { room: RoomId, after: Option<UserId>, limit: usize } => "111" NeverIn,
        scope: of_shard(), many_rows: true,
        read: |local| never_in(local, room, after.as_ref(), *limit);
}

fn accounts_after(
    local: &LocalReader,
    after: Option<&str>,
    limit: usize,
) -> Result<Vec<(UserId, UserRow)>, ClusterError> {
    local.list(table::USER, &[], after.map(str::as_bytes), limit, |key, bytes| {
        Ok((text_id(key, UserId::stored)?, UserRow::decode(bytes)?))
    })
}

fn account_ids(local: &LocalReader, after: Option<&Name>, limit: usize) -> Result<Vec<Name>, ClusterError> {
    let mut after = after.map(|(id, _)| id.clone());
    let mut ids = Vec::new();
    while ids.len() < limit {
        let accounts = accounts_after(local, after.as_deref(), limit)?;
        after = accounts.last().filter(|_| accounts.len() == limit).map(|(user, _)| user.as_str().to_owned());
        let listed = accounts.into_iter().filter(|(user, row)| !row.is_deleted() && !user.is_server());
        ids.extend(listed.map(|(user, _)| (user.as_str().to_owned(), user)));
        if after.is_none() {
            break;
        }
    }
    ids.truncate(limit);
    Ok(ids)
}

fn deleted_accounts(
    local: &LocalReader,
    after: Option<&UserId>,
    limit: usize,
) -> Result<Vec<UserId>, ClusterError> {
    let after = after.map(|after| after.as_str().as_bytes());
    local.list(table::DELETED_ACCOUNT, &[], after, limit, |key, _| text_id(key, UserId::parse))
}

/// Those of the next `limit` accounts that are of people who can come, and whose list of rooms has at most an invitation
/// to this room.
fn never_in(
    local: &LocalReader,
    room: &RoomId,
    after: Option<&UserId>,
    limit: usize,
) -> Result<(Vec<UserId>, Option<UserId>), ClusterError> {
    let accounts = accounts_after(local, after.map(UserId::as_str), limit)?;
    let next = accounts.last().filter(|_| accounts.len() >= limit).map(|(user, _)| user.clone());
    let mut found = Vec::new();
    for (user, row) in accounts {
        let can_come = row.password_hash != NO_PASSWORD || !row.sessions.is_empty();
        if !can_come || user.is_server() || row.is_deleted() || row.bot_owner().is_some() {
            continue;
        }
        let listed = local.load(table::USER_ROOM, (&user, room))?;
        if listed.is_none_or(|listed| listed.state == Some(MemberState::Invited)) {
            found.push(user);
        }
    }
    Ok((found, next))
}

/// A user's rows about other users, ordered by their ids, after `after`.
fn others<R: Row>(
    local: &LocalReader,
    table: Table<(&UserId, &UserId), R>,
    user: &UserId,
    after: Option<&UserId>,
    limit: usize,
) -> Result<Vec<(UserId, R)>, ClusterError> {
    let after = after.map(|after| after.as_str().as_bytes());
    local.list(table, &user.key_prefix(), after, limit, |key, bytes| {
        Ok((text_id(key, UserId::parse)?, R::decode(bytes)?))
    })
}

/// Names that begin with `prefix`, in order, after `after`, including those of users who are not publicly
/// findable.
pub(crate) fn all_names(
    local: &LocalReader,
    prefix: &str,
    after: Option<&Name>,
    limit: usize,
) -> Result<Vec<Name>, ClusterError> {
    let mut all = names(local, table::NAME, prefix, after, limit)?;
    all.extend(names(local, table::HIDDEN_NAME, prefix, after, limit)?);
    all.sort_unstable();
    all.truncate(limit);
    Ok(all)
}

/// Names in one index that begin with `prefix`, in order, after `after`.
pub(crate) fn names(
    local: &LocalReader,
    index: Table<(&str, &UserId), ()>,
    prefix: &str,
    after: Option<&Name>,
    limit: usize,
) -> Result<Vec<Name>, ClusterError> {
    let after = after.and_then(|(name, user)| {
        let rest = name.strip_prefix(prefix)?;
        Some([rest.as_bytes(), &[0], user.as_str().as_bytes()].concat())
    });
    local.list(index, prefix.as_bytes(), after.as_deref(), limit, |key, _| {
        let end = key.iter().position(|byte| *byte == 0).ok_or_else(|| odd_key(key))?;
        let (rest, user) = key.split_at(end);
        let rest = std::str::from_utf8(rest).map_err(|_| odd_key(key))?;
        Ok((format!("{prefix}{rest}"), text_id(user.get(1..).unwrap_or_default(), UserId::parse)?))
    })
}
