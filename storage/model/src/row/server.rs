//! What the server of a product stores and does. Its keys are sessions of [`crate::id::UserId::of_server`]. From format
//! 11 on.

use serde::{Deserialize, Serialize};

use super::Row;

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
    /// Whether a server made the room: then no member ever owns it.
    pub is_ownerless: bool,
}

impl Row for ServerRoomRow {}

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
        }
    }
}
