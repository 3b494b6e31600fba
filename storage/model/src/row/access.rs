//! Who may join a room: invitation links, bans, and what is restored when a former member returns.

use serde::{Deserialize, Serialize};

use super::{Row, Until, WatchTerms, is_zero};
use crate::id::{LinkId, LinkSecret, RoomId, UserId};
use crate::serialize_row;

/// A ban: the user may not join the room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BanRow {
    /// Who imposed it.
    pub by: UserId,
    /// When, milliseconds since the epoch.
    pub at_ms: u64,
    /// When it ends.
    pub until: Until,
    /// The reason, for people to read; may be empty.
    pub reason: String,
}

impl Row for BanRow {}

/// All invitation links of a room. There are few, so one row holds them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinksRow {
    /// The links, oldest first.
    pub links: Vec<RoomLink>,
}

impl Row for LinksRow {}

/// One invitation link of a room.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct RoomLink {
    /// The link's id, derived from the secret by a one-way function.
    pub id: LinkId,
    /// The secret that admits people. It is stored, so that members who may see the link can share it again.
    pub secret: LinkSecret,
    /// Who created the link. It admits people only while this member has the right to invite.
    pub by: UserId,
    /// When it was created, milliseconds since the epoch.
    pub made_ms: u64,
    /// When it expires.
    pub until: Until,
    /// The most people that it admits; `None`: any number.
    pub uses_max: Option<u32>,
    /// How many people have joined through it; each counts once, however often they join.
    pub uses: u32,
    /// Whether a link to a room is also an invitation to sign up, while its creator may invite to that.
    #[serde(default)]
    pub signs_up: bool,
    /// Whether an invitation to sign up is the link for the first admin. From format 16 on.
    #[serde(default)]
    pub makes_admin: bool,
    /// Set if the link admits nobody, but lets people watch without an account. From format 16 on.
    #[serde(default)]
    pub watch: Option<WatchTerms>,
}

serialize_row! { RoomLink {
    id, secret, by, made_ms, until, uses_max, uses;
    signs_up if *signs_up,
    makes_admin if *makes_admin,
    watch if watch.is_some(),
} }

impl RoomLink {
    /// Whether the link is neither expired nor used up.
    pub fn is_open(&self, now_ms: u64) -> bool {
        self.until.holds(now_ms) && self.uses_max.is_none_or(|max| self.uses < max)
    }
}

/// The default rooms: those that everybody is brought into. There are few, so one row holds them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DefaultRoomsRow {
    /// The rooms, in the order in which they were marked.
    pub rooms: Vec<DefaultRoomMark>,
}

impl Row for DefaultRoomsRow {}

/// One default room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DefaultRoomMark {
    /// The room.
    pub room: RoomId,
    /// The admin who marked it. People are brought in only while this admin could mark it anew.
    pub by: UserId,
    /// When, milliseconds since the epoch.
    pub at_ms: u64,
}

/// State of a former member that is restored on return: leaving a room ends neither a mute nor slow mode. The
/// row is kept only while it matters.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerMemberRow {
    /// Until when the member is muted.
    pub muted: Until,
    /// When the member last sent a message, milliseconds since the epoch.
    pub last_send_ms: u64,
    /// As [`super::MemberRow::muted_ms`].
    #[serde(default, skip_serializing_if = "is_zero")]
    pub muted_ms: u64,
}

impl Row for FormerMemberRow {}

/// Rows to delete: all rows under a key prefix, which is the key of this row. The sweeper deletes them in
/// small steps.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SweepRow {
    /// When they became obsolete, milliseconds since the epoch.
    pub since_ms: u64,
}

impl Row for SweepRow {}
