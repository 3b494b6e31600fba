//! Requests and responses of moderation: room settings, bans, mutes, invitation links, and a user's own
//! settings for a room.

use madang_model::id::{LinkCode, LinkId, RoomId, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::RoomNotify;
use super::role::RoomKind;
use crate::fields::{
    Check, DurationMs, LinkUses, MemberLimit, PageLimit, Picture, PurgeMs, Reason, Search, SlowMode, Title,
    Topic,
};
use crate::is_zero;
use crate::watching::{DirectoryOrder, GuestRights, check_signal_kinds};

pub use super::settings::{
    Changed, Features, FeaturesChange, KeptMessages, RetentionChange, Rights, RightsChange,
};

/// Changes the profile or the settings of a room.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SetRoom {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Its new title.
    #[schema(value_type = Option<String>, max_length = 128)]
    pub title: Option<Title>,
    /// Its new topic.
    #[schema(value_type = Option<String>, max_length = 512)]
    pub topic: Option<Topic>,
    /// Its new picture: an http(s) URL, or a name in a media store (`A-Z a-z 0-9 . _ -`), up to 512 bytes. An empty
    /// text removes it.
    #[schema(value_type = Option<String>, max_length = 512)]
    pub picture: Option<Picture>,
    /// Features to turn on or off.
    #[serde(default, deserialize_with = "crate::json::object")]
    pub features: Option<FeaturesChange>,
    /// New minimum roles for rights.
    #[serde(default, deserialize_with = "crate::json::object")]
    pub rights: Option<RightsChange>,
    /// Seconds between two messages of one member, up to a day; 0 turns slow mode off.
    #[schema(value_type = Option<u32>, maximum = 86400)]
    pub slow_mode_s: Option<SlowMode>,
    /// The maximum number of members, including invited users; up to `limits.room_places_max`.
    #[schema(value_type = Option<u64>, minimum = 2)]
    pub places_max: Option<MemberLimit>,
    /// Which messages the room keeps. Others are removed permanently.
    #[serde(default, deserialize_with = "crate::json::object")]
    pub retention: Option<RetentionChange>,
    /// While this is true, only moderators and above can send, edit, react, vote or change their nickname.
    pub frozen: Option<bool>,
    /// The kinds of signals that may be sent to an open room: up to 8 names of `a-z 0-9 _`, such as `heart`.
    #[schema(max_items = 8)]
    pub signals: Option<Vec<String>>,
}

impl Check for SetRoom {
    fn check(&self) -> Result<(), String> {
        let Self {
            room: _,
            title,
            topic,
            picture,
            features,
            rights,
            slow_mode_s,
            places_max,
            retention,
            frozen,
            signals,
        } = self;
        signals.as_deref().map_or(Ok(()), check_signal_kinds)?;
        let described = title.is_some() || topic.is_some() || picture.is_some();
        let is_limited = slow_mode_s.is_some() || places_max.is_some() || retention.is_some();
        let is_for_crowd = frozen.is_some() || signals.is_some();
        let configured = features.is_some() || rights.is_some() || is_limited || is_for_crowd;
        if described || configured {
            Ok(())
        } else {
            Err("at least one field beside `room` is needed".into())
        }
    }
}

/// Bans a user from a room.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Ban {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The user.
    #[schema(value_type = String)]
    pub user: UserId,
    /// How long the ban lasts. If absent, it is permanent.
    #[schema(value_type = Option<u64>, minimum = 1)]
    pub for_ms: Option<DurationMs>,
    /// The reason, shown to people.
    #[schema(value_type = Option<String>, max_length = 200)]
    pub reason: Option<Reason>,
    /// Also deletes the messages that the user has sent to the room in the last so many milliseconds, up to a week.
    #[schema(value_type = Option<u64>, minimum = 1, maximum = 604800000)]
    pub delete_messages_ms: Option<PurgeMs>,
}

/// What a ban has deleted.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, ToSchema)]
pub struct BanOutcome {
    /// How many messages were deleted, up to 1,000. Absent if none.
    #[serde(skip_serializing_if = "is_zero")]
    #[schema(required = false)]
    pub deleted: u64,
    /// Present and true if more are left: repeat the request.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub more: bool,
}

/// Mutes a member: they cannot send messages.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Mute {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The member.
    #[schema(value_type = String)]
    pub user: UserId,
    /// How long the mute lasts. If absent, until `unmute`.
    #[schema(value_type = Option<u64>, minimum = 1)]
    pub for_ms: Option<DurationMs>,
}

/// Asks for a page of bans.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct BansPage {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Bans on the page, 1 to 200; 100 if absent. A page may have fewer although there is a next one.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 200)]
    pub limit: Option<PageLimit<200>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

/// A page of bans.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Bans {
    /// The bans in force, ordered by user id.
    pub bans: Vec<BanInfo>,
    /// Where the next page starts, if there is one.
    #[schema(required)]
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

/// A banned user.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct BanInfo {
    /// The user.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The name shown to other users.
    pub display_name: String,
    /// Present and true if the account was deleted.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub deleted: bool,
    /// The user who imposed the ban.
    #[schema(value_type = String)]
    pub by: UserId,
    /// When it was imposed.
    pub at_ms: u64,
    /// When it ends; 9007199254740991: never.
    pub until_ms: u64,
    /// The reason, shown to people; may be empty.
    pub reason: String,
}

/// Creates an invitation link.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateLink {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// How long the link is valid. If absent, until it is revoked.
    #[schema(value_type = Option<u64>, minimum = 1)]
    pub for_ms: Option<DurationMs>,
    /// How many users may join through it; any number if absent.
    #[schema(value_type = Option<u32>, minimum = 1)]
    pub uses_max: Option<LinkUses>,
    /// Whether it is also a sign-up invitation. Only for staff admins, and only if `auth.sign_up` is `invited`.
    pub sign_up: Option<bool>,
}

/// The invitation links of a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Links {
    /// The valid links, oldest first.
    pub links: Vec<LinkInfo>,
}

/// An invitation link.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct LinkInfo {
    /// The id of the link.
    #[schema(value_type = String)]
    pub link: LinkId,
    /// The secret code of the link: whoever has it can join.
    #[schema(value_type = String)]
    pub code: LinkCode,
    /// The user who created it.
    #[schema(value_type = String)]
    pub by: UserId,
    /// When it was created.
    pub created_ms: u64,
    /// When it expires; 9007199254740991: never.
    pub until_ms: u64,
    /// How many users have joined through it.
    pub uses: u32,
    /// How many users may join through it; null: any number.
    #[schema(required)]
    pub uses_max: Option<u32>,
    /// Present and true while it is also a sign-up invitation.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub sign_up: bool,
    /// Present if it is a watch link. Its code admits nobody, but takes the place of a token.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub watch: Option<GuestRights>,
}

/// Identifies an invitation link of a room, to revoke it.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RevokeLink {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The link.
    #[schema(value_type = String)]
    pub link: LinkId,
}

/// Identifies an invitation link by its code.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ByCode {
    /// The code of the link.
    #[schema(value_type = String)]
    pub code: LinkCode,
}

/// The room that an invitation link leads to.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Preview {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Its kind.
    pub kind: RoomKind,
    /// Its title.
    pub title: String,
    /// Its topic.
    pub topic: String,
    /// Its picture, empty if it has none.
    pub picture: String,
    /// The path of the picture on every node, if it was uploaded. It needs no token.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub picture_path: Option<String>,
    /// The number of joined members.
    pub members: u64,
    /// Whether the caller has already joined.
    pub joined: bool,
    /// Present and true if it is a secret room, which is encrypted end to end.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub secret: bool,
}

/// What an invitation link shows to somebody without an account.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct LinkCard {
    /// The title of the room.
    pub title: String,
    /// The display name of the user who created the link.
    pub host: String,
    /// The number of joined members.
    pub members: u64,
    /// Whether somebody with this link can sign up.
    pub sign_up: bool,
}

/// Changes the caller's own settings for a room; absent fields stay as they are.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SetMyRoom {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Until when the caller wants no notifications from the room; 0 turns them on again.
    pub quiet_until_ms: Option<u64>,
    /// Instead of `quiet_until_ms`: for how long from now on, up to ten years.
    #[schema(value_type = Option<u64>, minimum = 1)]
    pub quiet_for_ms: Option<DurationMs>,
    /// Whether the room is at the top of the caller's list.
    pub pinned: Option<bool>,
    /// Which messages notify the caller. It overrides the account's choice.
    pub notify: Option<RoomNotify>,
    /// Instead of `notify`: true removes the choice for this room, so that the account's holds again.
    pub reset_notify: Option<bool>,
}

impl Check for SetMyRoom {
    fn check(&self) -> Result<(), String> {
        if self.notify.is_some() && self.reset_notify == Some(true) {
            return Err("field `notify` or `reset_notify`: not both".into());
        }
        match (self.quiet_until_ms, self.quiet_for_ms, self.pinned) {
            (None, None, None) if self.notify.is_none() && self.reset_notify.is_none() => {
                Err("field `quiet_until_ms`, `quiet_for_ms`, `pinned` or `notify`: at least one is needed"
                    .into())
            }
            (Some(_), Some(_), _) => Err("field `quiet_until_ms` or `quiet_for_ms`: not both".into()),
            _ => Ok(()),
        }
    }
}

/// Asks for a page of open rooms.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct OpenRoomsPage {
    /// Each of its words must begin a word of the title, in upper or lower case; all rooms if absent.
    #[schema(value_type = Option<String>, max_length = 64)]
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub search: Option<Search>,
    /// Which rooms come first; `title` if absent. Give it for each page.
    pub order: Option<DirectoryOrder>,
    /// Rooms on the page, 1 to 100; 50 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 100)]
    pub limit: Option<PageLimit<100>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

impl Check for Ban {}
impl Check for Mute {}
impl Check for BansPage {}
impl Check for CreateLink {}
impl Check for RevokeLink {}
impl Check for ByCode {}
impl Check for OpenRoomsPage {}
