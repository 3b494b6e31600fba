//! The settings of a room, and changes of them.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::custom::Custom;
use crate::fields::{RetentionDays, RetentionMessages};
use crate::is_zero;
use crate::json::Fields;
use crate::rooms::role::Role;

/// The features of a room that can be turned on and off.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
pub struct Features {
    /// Typing notices.
    pub typing: bool,
    /// Receipts: members see how far others have read.
    pub receipts: bool,
    /// Reactions to messages.
    pub reactions: bool,
    /// Threads.
    pub threads: bool,
    /// Presence: members see whether others are online.
    pub presence: bool,
    /// Present and true if people can read and `watch` this open room without joining it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub preview: bool,
}

/// Features to turn on or off; absent ones stay as they are.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct FeaturesChange {
    /// Typing notices.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub typing: Option<bool>,
    /// Read receipts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub receipts: Option<bool>,
    /// Reactions to messages.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reactions: Option<bool>,
    /// Threads.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub threads: Option<bool>,
    /// Whether members see who is online.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub presence: Option<bool>,
    /// Whether people can read and `watch` the room without joining it. Only for open rooms, and off in a new one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub preview: Option<bool>,
}

/// The minimum role for each right that the room can configure.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
pub struct Rights {
    /// To send messages.
    pub send: Role,
    /// To invite users, by name or by link.
    pub invite: Role,
    /// To pin messages.
    pub pin: Role,
    /// To change title, topic and picture.
    pub describe: Role,
    /// To mention everybody in a message.
    pub mention_room: Role,
    /// To delete other people's messages.
    pub delete_others: Role,
}

/// New minimum roles. Absent rights stay as they are.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RightsChange {
    /// To send messages.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub send: Option<Role>,
    /// To invite users, by name or by link.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub invite: Option<Role>,
    /// To pin messages.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pin: Option<Role>,
    /// To change title, topic and picture.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub describe: Option<Role>,
    /// To mention everybody in a message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mention_room: Option<Role>,
    /// To delete other people's messages.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub delete_others: Option<Role>,
}

/// Which messages a room keeps. Others are removed permanently.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, ToSchema)]
pub struct KeptMessages {
    /// Those that are less than this many days old; absent: of any age.
    #[serde(skip_serializing_if = "is_zero")]
    #[schema(required = false)]
    pub days: u64,
    /// This many of the newest; absent: any number.
    #[serde(skip_serializing_if = "is_zero")]
    #[schema(required = false)]
    pub messages: u64,
}

impl KeptMessages {
    /// Whether all messages stay.
    pub fn is_all(&self) -> bool {
        *self == Self::default()
    }
}

/// Which messages a room keeps from now on. A field that is absent or 0 uses the operator's limit for all rooms.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RetentionChange {
    /// Those that are less than this many days old.
    #[schema(value_type = Option<u64>, maximum = 36500)]
    pub days: Option<RetentionDays>,
    /// This many of the newest.
    #[schema(value_type = Option<u64>, maximum = 1000000000)]
    pub messages: Option<RetentionMessages>,
}

impl Fields for RetentionChange {
    const FIELDS: &'static str = "`days`, `messages` or both, or neither";
}

impl Fields for FeaturesChange {
    const FIELDS: &'static str = "the features that change, true or false";
}

impl Fields for RightsChange {
    const FIELDS: &'static str = "the rights that change, and the least role for each";
}

/// The changes of a room's profile and settings. Only changed fields are present.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Changed {
    /// The new title.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// The new topic.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub topic: Option<String>,
    /// The new picture; empty if it was removed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub picture: Option<String>,
    /// The path of the picture on every node, if it was uploaded. It needs no token.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub picture_path: Option<String>,
    /// Features that were turned on or off.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub features: Option<FeaturesChange>,
    /// Rights whose minimum role was changed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rights: Option<RightsChange>,
    /// Seconds between two messages of one member; 0: no slow mode.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub slow_mode_s: Option<u32>,
    /// The maximum number of members.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub places_max: Option<u64>,
    /// The retention limits that the room itself has set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retention: Option<KeptMessages>,
    /// The new custom data, which replaces the old.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub custom: Option<Custom>,
    /// Whether the room is frozen.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub frozen: Option<bool>,
    /// The kinds of signals.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub signals: Option<Vec<String>>,
}
