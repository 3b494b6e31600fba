//! Reads of contacts, blocks and search names.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    BlockRow, ContactRow, ContactSettingsRow, MemberState, Row, UserRoomRow, UserRow, table,
};
use madang_rules::account::NO_PASSWORD;
use madang_rules::rows::{other_key, user_key, user_prefix, user_room_key};
use serde::{Deserialize, Serialize};

use super::LocalReader;
use super::local::{odd_key, text_id};
use crate::error::ClusterError;

/// A search name, and the user who has it.
pub type Name = (String, UserId);

/// Reads of contacts, blocks and search names. Sent between nodes: the numbers never change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum ContactsQuery {
    #[serde(rename = "1")]
    Contact(UserId, UserId),
    #[serde(rename = "2")]
    Contacts { user: UserId, after: Option<UserId>, limit: usize },
    #[serde(rename = "3")]
    Block(UserId, UserId),
    #[serde(rename = "4")]
    Blocks { user: UserId, after: Option<UserId>, limit: usize },
    #[serde(rename = "5")]
    People(UserId),
    #[serde(rename = "6")]
    Names { prefix: String, after: Option<Name>, limit: usize },
    #[serde(rename = "7")]
    AllNames { prefix: String, after: Option<Name>, limit: usize },
    /// Only from format 4 on.
    #[serde(rename = "90")]
    DeletedAccounts {
        limit: usize,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        after: Option<UserId>,
    },
    /// Only from format 9 on.
    #[serde(rename = "111")]
    NeverIn { room: RoomId, after: Option<UserId>, limit: usize },
}

/// The answer: the variant with the query's name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum ContactsAnswer {
    #[serde(rename = "1")]
    Contact(Option<ContactRow>),
    #[serde(rename = "2")]
    Contacts(Vec<(UserId, ContactRow)>),
    #[serde(rename = "3")]
    Block(Option<BlockRow>),
    #[serde(rename = "4")]
    Blocks(Vec<(UserId, BlockRow)>),
    #[serde(rename = "5")]
    People(Option<ContactSettingsRow>),
    #[serde(rename = "6")]
    Names(Vec<Name>),
    #[serde(rename = "90")]
    DeletedAccounts(Vec<UserId>),
    #[serde(rename = "111")]
    NeverIn(Vec<UserId>, Option<UserId>),
}

impl ContactsQuery {
    pub(super) fn reads_many_rows(&self) -> bool {
        match self {
            Self::Contacts { .. }
            | Self::Blocks { .. }
            | Self::Names { .. }
            | Self::AllNames { .. }
            | Self::NeverIn { .. } => true,
            // There are few at a time.
            Self::Contact(..) | Self::Block(..) | Self::People(_) | Self::DeletedAccounts { .. } => false,
        }
    }

    pub(super) fn read(&self, local: &LocalReader) -> Result<ContactsAnswer, ClusterError> {
        Ok(match self {
            Self::Contact(user, other) => {
                ContactsAnswer::Contact(local.load(table::CONTACT, &other_key(user, other))?)
            }
            Self::Contacts { user, after, limit } => {
                ContactsAnswer::Contacts(others(local, table::CONTACT, user, after.as_ref(), *limit)?)
            }
            Self::Block(user, other) => {
                ContactsAnswer::Block(local.load(table::BLOCK, &other_key(user, other))?)
            }
            Self::Blocks { user, after, limit } => {
                ContactsAnswer::Blocks(others(local, table::BLOCK, user, after.as_ref(), *limit)?)
            }
            Self::People(user) => {
                ContactsAnswer::People(local.load(table::CONTACT_SETTINGS, &user_key(user))?)
            }
            Self::DeletedAccounts { limit, after } => ContactsAnswer::DeletedAccounts(local.list(
                table::DELETED_ACCOUNT,
                &[],
                after.as_ref().map(|after| after.as_str().as_bytes()),
                *limit,
                |key, _| text_id(key, UserId::parse),
            )?),
            Self::NeverIn { room, after, limit } => never_in(local, room, after.as_ref(), *limit)?,
            Self::Names { prefix, after, limit } => {
                ContactsAnswer::Names(names(local, table::NAME, prefix, after.as_ref(), *limit)?)
            }
            Self::AllNames { prefix, after, limit } => {
                ContactsAnswer::Names(all_names(local, prefix, after.as_ref(), *limit)?)
            }
        })
    }
}

/// Those of the next `limit` accounts that are of people who can come, and whose list of rooms has at most an invitation
/// to this room.
fn never_in(
    local: &LocalReader,
    room: &RoomId,
    after: Option<&UserId>,
    limit: usize,
) -> Result<ContactsAnswer, ClusterError> {
    let after = after.map(|after| after.as_str().as_bytes());
    let accounts = local.list(table::USER, &[], after, limit, |key, bytes| {
        Ok((text_id(key, UserId::stored)?, UserRow::decode(bytes)?))
    })?;
    let next = accounts.last().filter(|_| accounts.len() >= limit).map(|(user, _)| user.clone());
    let mut found = Vec::new();
    for (user, row) in accounts {
        let can_come = row.password_hash != NO_PASSWORD || !row.sessions.is_empty();
        if !can_come || user.is_server() || row.is_deleted() || row.bot_owner().is_some() {
            continue;
        }
        let listed: Option<UserRoomRow> = local.load(table::USER_ROOM, &user_room_key(&user, room))?;
        if listed.is_none_or(|listed| listed.state == Some(MemberState::Invited)) {
            found.push(user);
        }
    }
    Ok(ContactsAnswer::NeverIn(found, next))
}

/// A user's rows about other users, ordered by their ids, after `after`.
fn others<R: Row>(
    local: &LocalReader,
    table: u8,
    user: &UserId,
    after: Option<&UserId>,
    limit: usize,
) -> Result<Vec<(UserId, R)>, ClusterError> {
    let after = after.map(|after| after.as_str().as_bytes());
    local.list(table, &user_prefix(user), after, limit, |key, bytes| {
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
    index: u8,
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
