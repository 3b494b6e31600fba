//! What the server of a product stores and does. Its keys are sessions of [`crate::id::UserId::of_server`].

use serde::{Deserialize, Serialize};

use super::{MemberRow, MemberState, Role, RoomRow, Row};

/// Data of a product's own: a JSON object as compact text. Nothing below `node` reads it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct CustomData(pub String);

/// What a server has said about a room. It is apart from the room's row, which every message rewrites.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerRoomRow {
    /// The product's name for the room, from which its id is derived.
    pub key: Option<String>,
    /// The product's data.
    pub custom: Option<CustomData>,
    /// Whether a server made the room, or has taken it over: then no member ever owns it.
    pub is_ownerless: bool,
    /// Under what [`ROOM_TERM`](super::table::ROOM_TERM) lists the room. Only of ownerless rooms.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub terms: Vec<u64>,
}

impl ServerRoomRow {
    /// The membership that [`crate::id::UserId::of_server`] has in effect: the owner's, if a key has made the room. It is
    /// never stored.
    pub fn standing_of_keys(&self, room: &RoomRow) -> Option<MemberRow> {
        self.is_ownerless.then(|| Self::standing_of_owner(room))
    }

    /// The same in any room that keys govern.
    pub fn standing_of_owner(room: &RoomRow) -> MemberRow {
        MemberRow::new(MemberState::Joined, Role::Owner, room.last_seq, room.messages)
    }
}

impl Row for ServerRoomRow {}

/// What the product allows a user of a closed server. The serde name is the number on disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum UserPermit {
    /// See and reach users without a shared room, and use open rooms.
    #[serde(rename = "1")]
    FindPeople,
    /// Create rooms.
    #[serde(rename = "2")]
    CreateRooms,
    /// Change the own display name.
    #[serde(rename = "3")]
    Rename,
    /// Leave rooms.
    #[serde(rename = "4")]
    LeaveRooms,
    /// Create bots and webhooks.
    #[serde(rename = "5")]
    CreateBots,
    /// Delete the own account.
    #[serde(rename = "6")]
    DeleteAccount,
    /// Set and remove the own picture.
    #[serde(rename = "7")]
    SetPicture,
    /// Set a status.
    #[serde(rename = "8")]
    SetStatus,
    /// Edit the own messages.
    #[serde(rename = "9")]
    EditMessages,
    /// Delete the own messages.
    #[serde(rename = "10")]
    DeleteMessages,
    /// Upload files, and pictures of rooms.
    #[serde(rename = "11")]
    UploadFiles,
    /// Find, watch and join open rooms. From format 16 on.
    #[serde(rename = "12")]
    FindRooms,
}

/// The audited acts of and on server keys. The serde name is the number on disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ServerAct {
    /// The key was made.
    #[serde(rename = "1")]
    KeyMade,
    /// The key was ended.
    #[serde(rename = "2")]
    KeyRevoked,
    /// Created a user.
    #[serde(rename = "3")]
    UserCreated,
    /// Changed a user's name or custom data.
    #[serde(rename = "4")]
    UserChanged,
    /// Created a room with its first members.
    #[serde(rename = "5")]
    RoomCreated,
    /// Changed a room's title, topic or custom data.
    #[serde(rename = "6")]
    RoomChanged,
    /// Added a member.
    #[serde(rename = "7")]
    MemberAdded,
    /// Changed a member's role.
    #[serde(rename = "8")]
    RoleChanged,
    /// Removed a member.
    #[serde(rename = "9")]
    MemberRemoved,
    /// Sent a message, as a user or as the system.
    #[serde(rename = "10")]
    MessageSent,
    /// Finished a message that it wrote live.
    #[serde(rename = "11")]
    MessageFinished,
    /// Set the webhook of the product.
    #[serde(rename = "12")]
    WebhookSet,
    /// Deleted the webhook of the product.
    #[serde(rename = "13")]
    WebhookRemoved,
    /// Edited, pinned or reacted to a message, or ended a poll.
    #[serde(rename = "14")]
    MessageChanged,
    /// Deleted a message.
    #[serde(rename = "15")]
    MessageDeleted,
    /// Deleted a room.
    #[serde(rename = "16")]
    RoomDeleted,
    /// Banned a user.
    #[serde(rename = "17")]
    MemberBanned,
    /// Suspended a user.
    #[serde(rename = "18")]
    UserSuspended,
    /// Lifted a suspension.
    #[serde(rename = "19")]
    UserRestored,
    /// Deleted a user.
    #[serde(rename = "20")]
    UserDeleted,
    /// Lifted a ban.
    #[serde(rename = "21")]
    MemberUnbanned,
    /// Muted a member.
    #[serde(rename = "22")]
    MemberMuted,
    /// Lifted a mute.
    #[serde(rename = "23")]
    MemberUnmuted,
    /// Archived a room.
    #[serde(rename = "24")]
    RoomArchived,
    /// Unarchived a room.
    #[serde(rename = "25")]
    RoomUnarchived,
    /// Created a token of a bot.
    #[serde(rename = "26")]
    TokenMade,
    /// Revoked a token of a bot.
    #[serde(rename = "27")]
    TokenRevoked,
}

impl ServerAct {
    /// What clients call it.
    pub const fn name(self) -> &'static str {
        match self {
            Self::KeyMade => "key_made",
            Self::KeyRevoked => "key_revoked",
            Self::UserCreated => "user_created",
            Self::UserChanged => "user_changed",
            Self::RoomCreated => "room_created",
            Self::RoomChanged => "room_changed",
            Self::MemberAdded => "member_added",
            Self::RoleChanged => "role_changed",
            Self::MemberRemoved => "member_removed",
            Self::MessageSent => "message_sent",
            Self::MessageFinished => "message_finished",
            Self::WebhookSet => "webhook_set",
            Self::WebhookRemoved => "webhook_removed",
            Self::MessageChanged => "message_changed",
            Self::MessageDeleted => "message_deleted",
            Self::RoomDeleted => "room_deleted",
            Self::MemberBanned => "member_banned",
            Self::MemberUnbanned => "member_unbanned",
            Self::MemberMuted => "member_muted",
            Self::MemberUnmuted => "member_unmuted",
            Self::RoomArchived => "room_archived",
            Self::RoomUnarchived => "room_unarchived",
            Self::TokenMade => "token_made",
            Self::TokenRevoked => "token_revoked",
            Self::UserSuspended => "user_suspended",
            Self::UserRestored => "user_restored",
            Self::UserDeleted => "user_deleted",
        }
    }
}
