//! Requests and responses of rooms and their members.

pub mod moderation;
pub mod role;
pub mod sections;
pub mod settings;

use madang_model::id::{RoomId, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::accounts::Profile;
use super::custom::Custom;
use super::fields::{Check, PageLimit, Search, Title, Topic};
use super::is_zero;
use super::messages::Event;
use super::messages::reading::ThreadReadMark;
use super::people::presence::State;
use super::rooms::settings::{Features, KeptMessages, Rights};

pub use role::{MemberState, Role, RoomKind};

/// The most users that can be invited when a room is created.
pub const INVITED_AT_CREATION_MAX: usize = 99;

/// Creates a room, or finds the existing direct room of two users.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateRoom {
    /// `direct` is a room of the caller and `with`. Users join a `group` by invitation. Anybody may join an `open`
    /// room.
    pub kind: RoomKind,
    /// Its title.
    #[schema(value_type = Option<String>, max_length = 128)]
    pub title: Option<Title>,
    /// Its topic.
    #[schema(value_type = Option<String>, max_length = 512)]
    pub topic: Option<Topic>,
    /// Users to invite, up to 99.
    #[serde(default)]
    #[schema(value_type = Option<Vec<String>>, max_items = 99)]
    pub members: Vec<UserId>,
    /// The other user of a direct room, or the caller for a chat with oneself.
    #[schema(value_type = Option<String>)]
    pub with: Option<UserId>,
    /// Whether it is a secret room, which is encrypted end to end: a direct room with another person, or a group of up to
    /// 100 people. That cannot be changed later.
    pub secret: Option<bool>,
}

impl Check for CreateRoom {
    fn check(&self) -> Result<(), String> {
        let named = self.title.is_some() || self.topic.is_some() || !self.members.is_empty();
        match (self.kind, &self.with) {
            (RoomKind::Direct, None) => Err("field `with`: a direct room needs the other user".into()),
            (RoomKind::Direct, Some(_)) if named => {
                Err("field `with`: a direct room has no title, topic or members beside it".into())
            }
            (RoomKind::Group | RoomKind::Open, Some(_)) => {
                Err("field `with`: only a direct room is created with it".into())
            }
            (RoomKind::Open, None) if self.secret == Some(true) => {
                Err("field `secret`: only a direct room or a group can be secret".into())
            }
            _ if self.members.len() > INVITED_AT_CREATION_MAX => {
                Err(format!("field `members`: up to {INVITED_AT_CREATION_MAX} users can be invited at once"))
            }
            _ => Ok(()),
        }
    }
}

/// Asks for a page of rooms.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RoomsPage {
    /// `false` leaves out archived rooms. Give it for each page.
    pub archived: Option<bool>,
    /// Rooms on the page, 1 to 100; 50 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 100)]
    pub limit: Option<PageLimit<100>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

/// A page of rooms.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub struct Rooms {
    /// The rooms.
    pub rooms: Vec<Room>,
    /// Where the next page starts, if there is one.
    #[schema(required)]
    pub next: Option<String>,
    /// Present and true while a shard has no majority or this node is cut off: the response may be outdated.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub stale: bool,
    /// Present and true while a shard cannot be read at all: its rooms are missing. Then `stale` is true too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub partial: bool,
}

/// Identifies a room.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct InRoom {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
}

/// Identifies a room and a user.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct UserInRoom {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The user.
    #[schema(value_type = String)]
    pub user: UserId,
}

/// Changes a member's role.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SetRole {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The member.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The new role.
    pub role: Role,
}

/// Asks for a page of members.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct MembersPage {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The first characters of user ids or display names; all members if absent.
    #[schema(value_type = Option<String>, max_length = 64)]
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub search: Option<Search>,
    /// Members on the page, 1 to 200; 100 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 200)]
    pub limit: Option<PageLimit<200>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

/// A page of members.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Members {
    /// The members. A page of search results may be short or empty although there are more.
    pub members: Vec<Member>,
    /// Where the next page starts, if there is one.
    #[schema(required)]
    pub next: Option<String>,
    /// Present and true while a shard has no majority or this node is cut off: the response may be outdated.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub stale: bool,
    /// Present and true while a shard cannot be read at all: its users are shown by their ids, and a search may miss them. Then `stale` is true too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub partial: bool,
}

/// One member.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Member {
    /// The user.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The name shown to other users.
    pub display_name: String,
    /// Present and true if the account was deleted.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub deleted: bool,
    /// The member's nickname in an open room, if there is one. Show it in place of `display_name`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub nickname: Option<String>,
    /// The path of the member's picture, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub picture: Option<String>,
    /// Present and true if the user is a bot.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub bot: bool,
    /// The member's role.
    pub role: Role,
    /// Joined or invited.
    pub state: MemberState,
    /// When the member's mute ends; 9007199254740991: never. Absent: the member is not muted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub muted_until_ms: Option<u64>,
    /// Whether the member is connected now.
    pub online: bool,
    /// Whether the member is online, idle or offline.
    pub presence: State,
}

/// A room as one user sees it.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub struct Room {
    /// Its id.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Its kind.
    pub kind: RoomKind,
    /// Present and true if it is a secret room, which is encrypted end to end.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub secret: bool,
    /// Its title, empty if it has none.
    pub title: String,
    /// For members and invited users of a group without a title: the names of up to three other members, ordered by
    /// user id, as in `Ara, Jun, Minji +2`. Read the room again when its members change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_title: Option<String>,
    /// Its topic, empty if it has none.
    pub topic: String,
    /// Its picture, empty if it has none.
    pub picture: String,
    /// The path of the picture on every node, if it was uploaded. It needs no token.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub picture_path: Option<String>,
    /// Whether the room is archived: it can be read but not changed.
    pub archived: bool,
    /// The features that are turned on.
    pub features: Features,
    /// The minimum role for each right that the room can configure.
    pub rights: Rights,
    /// Seconds between two messages of one member; 0: no slow mode.
    pub slow_mode_s: u32,
    /// Present and true while only moderators and above take part.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub frozen: bool,
    /// The kinds of signals that may be sent to this open room; absent: none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub signals: Vec<String>,
    /// The maximum number of members, including invited users.
    pub places_max: u64,
    /// The effective retention limits, from the room's and the operator's settings. Absent if all messages are kept.
    #[serde(skip_serializing_if = "KeptMessages::is_all")]
    #[schema(required = false)]
    pub retention: KeptMessages,
    /// The retention limits that the room itself has set, if any.
    #[serde(skip_serializing_if = "KeptMessages::is_all")]
    #[schema(required = false)]
    pub own_retention: KeptMessages,
    /// When it was created.
    pub created_ms: u64,
    /// The number of joined members.
    pub members: u64,
    /// The seq of the newest event.
    pub last_seq: u64,
    /// The newest message event. Null if there is none, or if the caller has not joined.
    #[schema(required)]
    pub last: Option<Event>,
    /// If `last` appears only in its thread: the newest message in the room itself, which a room list should show. A
    /// deleted reply counts as appearing only in its thread. For imported messages, only the last 128 events are
    /// searched.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Event>)]
    pub last_in_room: Option<Box<Event>>,
    /// The caller's membership. Null if the caller has neither joined nor been invited.
    #[schema(required)]
    pub my: Option<My>,
    /// The other user of a direct room; in a chat with oneself, the caller.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub peer: Option<Profile>,
    /// The key by which the product identifies the room, if it has set one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// Custom data about the room, set with a server key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub custom: Option<Custom>,
    /// Present and true while a shard has no majority or this node is cut off: the response may be outdated.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub stale: bool,
}

/// The caller's membership in a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct My {
    /// Joined or invited.
    pub state: MemberState,
    /// The caller's role.
    pub role: Role,
    /// The caller's nickname in an open room, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub nickname: Option<String>,
    /// Everything up to this seq is read, in threads too.
    pub read_seq: u64,
    /// How far the room itself is read; absent: as far as `read_seq`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub room_read_seq: Option<u64>,
    /// Unread messages from other people; 0 while the caller is only invited.
    pub unread: u64,
    /// How many of them mention the caller, by name or together with everybody.
    pub mentions: u64,
    /// How many of `unread` appear only in threads. Absent if there are none.
    #[serde(skip_serializing_if = "is_zero")]
    #[schema(required = false)]
    pub unread_in_threads: u64,
    /// The threads that the caller follows; absent: none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub threads: Vec<ThreadReadMark>,
    /// As in the push `read`; absent: 0.
    #[serde(skip_serializing_if = "is_zero")]
    #[schema(required = false)]
    pub read_version: u64,
    /// When the caller's mute ends; 9007199254740991: never. Absent: the caller is not muted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub muted_until_ms: Option<u64>,
    /// Until when the caller wants no notifications from the room; 0: notifications are on.
    pub quiet_until_ms: u64,
    /// Whether the room is at the top of the caller's list.
    pub pinned: bool,
    /// The caller's choice of which messages notify. Absent if that is `all`, or if the account's choice holds.
    #[serde(skip_serializing_if = "RoomNotify::is_all")]
    pub notify: RoomNotify,
    /// Present and true if the caller has chosen `all` for this room.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub notify_all: bool,
}

/// Which messages of a room notify a user: `all`, `mentions` (also replies, and threads that the user takes part in) or
/// `nothing`. It holds in a room of any size.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum RoomNotify {
    /// All.
    All,
    /// Mentions, replies, and threads that the user is in.
    Mentions,
    /// None.
    Nothing,
}

impl RoomNotify {
    /// Whether all messages notify, in which case responses leave the field out.
    pub fn is_all(&self) -> bool {
        *self == Self::All
    }
}

impl Check for RoomsPage {}
impl Check for InRoom {}
impl Check for UserInRoom {}
impl Check for SetRole {}
impl Check for MembersPage {}
