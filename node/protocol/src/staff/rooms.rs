//! Requests and responses of the rooms of the whole cluster, as the staff sees them.

use madang_model::id::{RoomId, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::fields::{Check, PageLimit, Search};
use crate::rooms::{MemberState, Role, RoomKind};

/// Asks for a page of all rooms but direct ones.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct FindAllRooms {
    /// A part of the title, in upper or lower case; all rooms if absent.
    #[schema(value_type = Option<String>, max_length = 64)]
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub search: Option<Search>,
    /// Rooms on the page, 1 to 100; 50 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 100)]
    pub limit: Option<PageLimit<100>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

/// A room, as the staff sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct SharedRoom {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Group or open.
    pub kind: RoomKind,
    /// Its title.
    pub title: String,
    /// Its owner. Absent if a server has made the room, or if it has no members.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub owner: Option<UserId>,
    /// When it was created.
    pub created_ms: u64,
    /// The time of its newest event.
    pub last_event_ms: u64,
    /// The length of its log: messages and other events.
    pub seq: u64,
    /// The number of members.
    pub members: u64,
    /// The number of invited users.
    pub invited: u64,
    /// Present and true if it is read-only.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub archived: bool,
    /// Present and true if it is a secret room, which is encrypted end to end.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub secret: bool,
}

/// A page of rooms, newest first. It may have fewer than `limit` although more follow.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct AllRooms {
    /// The rooms.
    pub rooms: Vec<SharedRoom>,
    /// Where the next page starts, if there is one.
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

/// Asks for a room with a page of its members.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct InspectRoom {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Members on the page, 1 to 200; 100 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 200)]
    pub limit: Option<PageLimit<200>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

/// A member, as the staff sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct SharedRoomMember {
    /// The user.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The role in the room.
    pub role: Role,
    /// Joined or invited.
    pub state: MemberState,
}

/// A room with a page of its members, by user id.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct InspectedRoom {
    /// The room.
    pub room: SharedRoom,
    /// The members.
    pub members: Vec<SharedRoomMember>,
    /// Where the next page starts, if there is one.
    pub next: Option<String>,
}

impl Check for FindAllRooms {}
impl Check for InspectRoom {}

/// Marks a room as one that everybody is brought into, or takes the mark away.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SetDefaultRoom {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Whether it is a default room.
    pub on: bool,
}

impl Check for SetDefaultRoom {}

/// The default rooms, which every user joins automatically.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct DefaultRooms {
    /// The rooms, in the order in which they were marked.
    pub rooms: Vec<DefaultRoom>,
}

/// A default room, which every user joins automatically.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct DefaultRoom {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Its title.
    pub title: String,
    /// The admin who marked it.
    #[schema(value_type = String)]
    pub by: UserId,
    /// Why no users are added at present. Absent while they are.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub paused: Option<DefaultRoomPause>,
}

/// Why no users are added to a default room: it is `full` or `archived`, or the admin who set it has lost the right to
/// do so (`lapsed`). Another admin takes it over by setting it again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum DefaultRoomPause {
    /// It has no free place.
    Full,
    /// It is archived.
    Archived,
    /// Whoever marked it could not mark it anew. Another admin takes it over by marking it.
    Lapsed,
}
