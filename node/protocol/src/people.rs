//! Requests and responses of contacts, blocks, user search, privacy, receipts and invitations.

pub mod notifications;
pub mod presence;

use madang_model::id::{RoomId, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::fields::{Check, PageLimit, Search};
use super::is_zero;
use super::rooms::Room;

/// Identifies a user.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct OfUser {
    /// The user.
    #[schema(value_type = String)]
    pub user: UserId,
}

/// Asks for a page of the caller's contacts or blocked users.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PeoplePage {
    /// Users on the page, 1 to 200; 100 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 200)]
    pub limit: Option<PageLimit<200>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

/// The state of a contact, as one user sees it: `asked` (this user has sent a request), `asking` (the other user has),
/// `contact` or `none`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ContactState {
    /// There is neither a contact nor a request.
    None,
    /// The user has sent a request, which is pending.
    Asked,
    /// The other user has sent a request.
    Asking,
    /// They are contacts.
    Contact,
}

/// A contact, or a pending contact request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Contact {
    /// The other user.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The name shown to other users.
    pub display_name: String,
    /// Present and true if the account was deleted.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub deleted: bool,
    /// The path of the user's picture, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub picture: Option<String>,
    /// The state of the contact.
    pub state: ContactState,
    /// Time of the last change of `state`.
    pub at_ms: u64,
}

/// A page of contacts and contact requests, ordered by user id.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Contacts {
    /// The contacts.
    pub contacts: Vec<Contact>,
    /// Where the next page starts, if there is one.
    pub next: Option<String>,
    /// Present and true while a shard has no majority or this node is cut off: the response may be outdated.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub stale: bool,
    /// Present and true while a shard cannot be read at all: its users are shown by their ids. Then `stale` is true too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub partial: bool,
}

/// A blocked user.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct BlockInfo {
    /// The user.
    #[schema(value_type = String)]
    pub user: UserId,
    /// When the user was blocked.
    pub at_ms: u64,
}

/// A page of blocked users, ordered by user id.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Blocks {
    /// The users.
    pub blocks: Vec<BlockInfo>,
    /// Where the next page starts, if there is one.
    pub next: Option<String>,
}

/// Searches all users.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct FindUsers {
    /// The first characters of a user id or of a word in a display name.
    #[schema(value_type = String, min_length = 1, max_length = 64)]
    pub prefix: Search,
    /// Users on the page, 1 to 50; 20 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 50)]
    pub limit: Option<PageLimit<50>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

/// Asks for a page of the list of all people.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ListPeople {
    /// People on the page, 1 to 50; 50 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 50)]
    pub limit: Option<PageLimit<50>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

/// A user found by a search.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Person {
    /// The user.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The name shown to other users.
    pub display_name: String,
    /// The path of the user's picture, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub picture: Option<String>,
    /// Present and true if the user is a bot.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub bot: bool,
}

/// A page of search results.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct People {
    /// The users found.
    pub users: Vec<Person>,
    /// Where the next page starts, if there is one.
    pub next: Option<String>,
    /// Present and true while a shard has no majority or this node is cut off: the response may be outdated.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub stale: bool,
    /// Present and true while a shard cannot be read at all: its users are missing. Then `stale` is true too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub partial: bool,
}

/// Changes the caller's privacy settings.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SetPrivacy {
    /// Whether read receipts are hidden from other users. If so, only the caller's own devices learn what is read from
    /// then on, and `mark_read` does not move `received_seq`.
    pub private_reading: Option<bool>,
    /// Whether searches of all users find the caller. `members` of a shared room always does.
    pub findable: Option<bool>,
}

impl Check for SetPrivacy {
    fn check(&self) -> Result<(), String> {
        match (self.private_reading, self.findable) {
            (None, None) => Err("field `private_reading` or `findable`: one of them is wanted".into()),
            _ => Ok(()),
        }
    }
}

/// The caller's privacy settings.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Privacy {
    /// Whether read receipts are hidden from other users. If so, only the caller's own devices learn what is read from
    /// then on, and `mark_read` does not move `received_seq`.
    pub private_reading: bool,
    /// Whether searches of all users find the caller. `members` of a shared room always does.
    pub findable: bool,
}

/// Totals of unread messages in all joined rooms.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Unread {
    /// The number of rooms with unread messages.
    pub rooms: u64,
    /// Unread messages from other people.
    pub unread: u64,
    /// How many of them mention the user.
    pub mentions: u64,
    /// How many of `unread` appear only in threads. Absent if there are none.
    #[serde(skip_serializing_if = "is_zero")]
    #[schema(required = false)]
    pub unread_in_threads: u64,
    /// The number of followed threads with unread replies; absent: none.
    #[serde(skip_serializing_if = "is_zero")]
    #[schema(required = false)]
    pub threads: u64,
    /// The sum of the rooms' `read_version`. If a client has the same sum, it has missed no change of a marker. Absent if 0.
    #[serde(skip_serializing_if = "is_zero")]
    #[schema(required = false)]
    pub read_version: u64,
    /// Present and true while a shard has no majority or this node is cut off: the response may be outdated.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub stale: bool,
    /// Present and true while a shard cannot be read at all: its rooms are not counted. Then `stale` is true too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub partial: bool,
}

/// Reports how far messages of a room have reached one of the caller's devices.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct MarkReceived {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Everything up to this seq has reached a device.
    pub seq: u64,
}

/// How far messages of a room have reached one of the caller's devices.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct ReceivedMark {
    /// Everything up to this seq has reached a device.
    pub received_seq: u64,
}

/// How far a member has received and read the messages of a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Receipt {
    /// The member.
    #[schema(value_type = String)]
    pub user: UserId,
    /// Everything up to this seq is read.
    pub read_seq: u64,
    /// Everything up to this seq has reached a device.
    pub received_seq: u64,
    /// The room's newest seq when the member had joined. For messages up to it, the member is neither a reader nor
    /// missing. Absent while the member's shard is unavailable.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<u64>,
}

/// The receipts of a room's members.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Receipts {
    /// One receipt for each joined member.
    pub receipts: Vec<Receipt>,
}

/// A pending invitation.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub struct Invitation {
    /// The room.
    pub room: Room,
    /// The user who sent the invitation.
    #[schema(value_type = Option<String>)]
    pub by: Option<UserId>,
    /// When it was sent.
    pub at_ms: u64,
}

/// The caller's pending invitations, newest first.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub struct Invitations {
    /// The invitations.
    pub invitations: Vec<Invitation>,
    /// Present and true while a shard has no majority or this node is cut off: the response may be outdated.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub stale: bool,
    /// Present and true while a shard cannot be read at all: its rooms are missing. Then `stale` is true too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub partial: bool,
}

impl Check for OfUser {}
impl Check for PeoplePage {}
impl Check for FindUsers {}
impl Check for ListPeople {}
impl Check for MarkReceived {}
