//! Requests and responses of watching, signals, watch links and nicknames.

use madang_model::id::RoomId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::fields::{Check, DurationMs, NicknameText, PageLimit, SignalCount};
use crate::messages::Page;
use crate::rooms::{Role, Room};

/// The most kinds of signals in a room.
const SIGNAL_KINDS_MAX: usize = 8;
/// The longest name of a kind, in bytes.
const SIGNAL_KIND_BYTES_MAX: usize = 16;
/// The most rooms that a connection names in `follow`.
const FOLLOWED_MAX: usize = 100;

/// Begins to watch a room.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Watch {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The seq up to which the client has the room already. The page then has only later events.
    pub after: Option<u64>,
    /// Events on the page, 1 to 200; 50 if absent, or 200 with `after`.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 200)]
    pub limit: Option<PageLimit<200>>,
}

/// What a watcher gets first.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub struct Watching {
    /// The room.
    pub room: Room,
    /// Its newest events, as `history` returns them with `skip_members`. Pushes go on after its `through_seq`.
    pub page: Page,
    /// How many connections watch, as far as this node knows. The push `crowd` corrects it.
    pub watchers: u64,
    /// Whether the caller may send the room's signals.
    pub may_signal: bool,
}

/// Why a watch has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum UnwatchReason {
    /// The user was a member, and has left or was kicked. Watching again may work.
    Left,
    /// The user was banned.
    Banned,
    /// The room's `preview` was turned off, or the room was archived.
    Closed,
    /// The room was deleted.
    Deleted,
}

/// Sends taps of one kind, such as hearts.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SendSignal {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// One of the room's `signals`.
    #[schema(max_length = 16)]
    pub kind: String,
    /// How many taps, 1 to 10; 1 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 10)]
    pub count: Option<SignalCount>,
}

/// Says of which joined rooms this connection gets the events.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct FollowRooms {
    /// Up to 100 rooms. If absent, all rooms.
    #[schema(value_type = Option<Vec<String>>, max_items = 100)]
    pub rooms: Option<Vec<RoomId>>,
}

/// Creates a link that lets people watch without an account.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateWatchLink {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// How long the link is valid, up to ten years; a week if absent.
    #[schema(value_type = Option<u64>, minimum = 1)]
    pub for_ms: Option<DurationMs>,
    /// Whether its guests may load the files of messages.
    pub files: Option<bool>,
    /// Whether its guests may send signals.
    pub signals: Option<bool>,
}

/// What the guests of a watch link may do beside reading.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
pub struct GuestRights {
    /// Load the files of messages.
    pub files: bool,
    /// Send signals.
    pub signals: bool,
}

/// Sets the caller's nickname in an open room.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SetNickname {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Up to 32 characters. An empty text removes it.
    #[schema(value_type = String, max_length = 32)]
    pub nickname: NicknameText,
}

/// How a member of an open room is shown now. It holds for the member's earlier messages too.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct NameInRoom {
    /// The nickname, or else the display name as of the member's last message.
    pub name: String,
    /// Present and true if it is a nickname.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub nickname: bool,
    /// The member's role, unless that is `member`. Show it apart from the name, so that no name can imitate it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<Role>,
}

/// The order of the directory of open rooms.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum DirectoryOrder {
    /// By title.
    #[default]
    Title,
    /// The most members first.
    Largest,
    /// The most messages in the last hour first.
    Busiest,
}

impl Check for Watch {}
impl Check for CreateWatchLink {}
impl Check for SetNickname {}

impl Check for SendSignal {
    fn check(&self) -> Result<(), String> {
        check_signal_kind("kind", &self.kind)
    }
}

impl Check for FollowRooms {
    fn check(&self) -> Result<(), String> {
        check_followed("rooms", self.rooms.as_deref())
    }
}

/// Refuses too many rooms to follow.
///
/// # Errors
/// A sentence that names `field`.
pub fn check_followed(field: &str, rooms: Option<&[RoomId]>) -> Result<(), String> {
    if rooms.is_some_and(|rooms| rooms.len() > FOLLOWED_MAX) {
        return Err(format!("field `{field}`: up to {FOLLOWED_MAX} rooms; leave it out to follow all"));
    }
    Ok(())
}

pub(crate) fn check_signal_kinds(kinds: &[String]) -> Result<(), String> {
    if kinds.len() > SIGNAL_KINDS_MAX {
        return Err(format!("field `signals`: up to {SIGNAL_KINDS_MAX} kinds"));
    }
    kinds.iter().try_for_each(|kind| check_signal_kind("signals", kind))
}

fn check_signal_kind(field: &str, kind: &str) -> Result<(), String> {
    let is_plain =
        kind.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'_');
    if is_plain && (1..=SIGNAL_KIND_BYTES_MAX).contains(&kind.len()) {
        return Ok(());
    }
    Err(format!(
        "field `{field}`: a kind has 1 to {SIGNAL_KIND_BYTES_MAX} characters of a-z, 0-9 and _, as in `heart`"
    ))
}
