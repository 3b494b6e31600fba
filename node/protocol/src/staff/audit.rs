//! The request for the audit log, and the actions of its entries about rooms and server keys.

use madang_model::id::UserId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::fields::{Check, PageLimit};

/// Asks for a page of the audit log. With a filter a page can be short or empty, and still have a `next`.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AuditPage {
    /// Only the actions of people, or only those of server keys.
    pub by: Option<AuditActor>,
    /// Only the entries that have this user as `by` or as `user`. A key's entry for a new room does not name the
    /// members, and one for a deleted message does not name the author.
    #[schema(value_type = Option<String>)]
    pub user: Option<UserId>,
    /// Entries on the page, 1 to 200; 50 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 200)]
    pub limit: Option<PageLimit<200>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

/// Who has acted: operators, the staff and the moderators of rooms (`staff`), or server keys (`keys`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum AuditActor {
    /// Operators, the staff and the moderators of rooms.
    Staff,
    /// Server keys.
    Keys,
}

impl Check for AuditPage {}

/// What a product's server did with its key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum KeyDeed {
    /// Created or updated a user.
    UserSet,
    /// Made a room.
    RoomMade,
    /// Changed a room.
    RoomSet,
    /// Added a member.
    MemberAdded,
    /// Gave a member another role.
    RoleSet,
    /// Removed a member.
    MemberRemoved,
    /// Sent a message.
    Sent,
    /// Finished a live message.
    Finished,
    /// Set the product's webhook.
    WebhookSet,
    /// Deleted the product's webhook.
    WebhookDeleted,
    /// Edited, pinned or reacted to a message, or ended a poll.
    MessageChanged,
    /// Deleted a message.
    MessageDeleted,
    /// Deleted a room.
    RoomDeleted,
    /// Banned a user.
    MemberBanned,
    /// Lifted a ban.
    MemberUnbanned,
    /// Muted a member.
    MemberMuted,
    /// Lifted a mute.
    MemberUnmuted,
    /// Archived a room.
    RoomArchived,
    /// Unarchived a room.
    RoomUnarchived,
    /// Created a token of a bot.
    TokenMade,
    /// Revoked a token of a bot.
    TokenRevoked,
    /// Suspended a user.
    UserSuspended,
    /// Lifted a suspension.
    UserRestored,
    /// Deleted a user.
    UserDeleted,
}

/// An action on a room or its members.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum RoomDeed {
    /// Kicked a member.
    Kicked,
    /// Changed a member's role.
    Role,
    /// Banned a user.
    Banned,
    /// Lifted a ban.
    Unbanned,
    /// Muted a member.
    Muted,
    /// Unmuted a member.
    Unmuted,
    /// Archived the room.
    Archived,
    /// Took the room out of the archive.
    Unarchived,
    /// Deleted the room.
    Deleted,
    /// Deleted somebody else's message.
    MessageDeleted,
    /// Changed features, rights, slow mode or the highest number of members.
    Configured,
    /// Revoked somebody else's invitation link.
    LinkRevoked,
    /// Created a webhook.
    WebhookAdded,
    /// Deleted a webhook.
    WebhookRemoved,
    /// Made it a default room, or took that over from another admin.
    DefaultSet,
    /// Made it a default room no longer.
    DefaultUnset,
    /// Created a link that is also an invitation to sign up.
    SignUpLinkMade,
}
