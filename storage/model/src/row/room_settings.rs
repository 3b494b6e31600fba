//! The settings of a room: features, rights, slow mode, size, and whether it is archived or deleted.

use serde::{Deserialize, Serialize};

use super::{CustomData, Retention, Role, RoomKind, Switch};
use crate::serialize_row;

/// A feature that a room can switch on and off. The serde name and the bit are on disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Feature {
    /// Typing notifications.
    #[serde(rename = "1")]
    Typing,
    /// Read receipts.
    #[serde(rename = "2")]
    Receipts,
    /// Reactions to messages.
    #[serde(rename = "3")]
    Reactions,
    /// Threads.
    #[serde(rename = "4")]
    Threads,
    /// Presence of members.
    #[serde(rename = "5")]
    Presence,
    /// People read an open room before they join. Off by default.
    #[serde(rename = "6")]
    Preview,
}

impl Feature {
    /// All features.
    pub const ALL: [Self; 6] =
        [Self::Typing, Self::Receipts, Self::Reactions, Self::Threads, Self::Presence, Self::Preview];

    fn is_on_by_default(self) -> bool {
        self != Self::Preview
    }

    const fn bit(self) -> u16 {
        match self {
            Self::Typing => 1,
            Self::Receipts => 1 << 1,
            Self::Reactions => 1 << 2,
            Self::Threads => 1 << 3,
            Self::Presence => 1 << 4,
            Self::Preview => 1 << 5,
        }
    }
}

/// The enabled features. Those that differ from their default are stored, so that existing rooms have the default of
/// a new feature.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Features {
    changed: u16,
}

impl Features {
    /// Whether `feature` is on.
    pub fn has(self, feature: Feature) -> bool {
        (self.changed & feature.bit() == 0) == feature.is_on_by_default()
    }

    /// Switches `feature` on or off.
    pub fn set(&mut self, feature: Feature, to: Switch) {
        if self.has(feature) != (to == Switch::On) {
            self.changed ^= feature.bit();
        }
    }
}

/// A right for which a room sets the lowest role. The serde name is the number on disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Right {
    /// To send messages.
    #[serde(rename = "1")]
    Send,
    /// To invite people, by name or by link.
    #[serde(rename = "2")]
    Invite,
    /// To pin messages.
    #[serde(rename = "3")]
    Pin,
    /// To change title, topic and picture.
    #[serde(rename = "4")]
    Describe,
    /// To mention everybody in a message.
    #[serde(rename = "5")]
    MentionRoom,
    /// To delete other people's messages.
    #[serde(rename = "6")]
    DeleteOthers,
}

impl Right {
    /// All rights.
    pub const ALL: [Self; 6] =
        [Self::Send, Self::Invite, Self::Pin, Self::Describe, Self::MentionRoom, Self::DeleteOthers];
}

/// The lowest role that has each right.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rights {
    send: Role,
    invite: Role,
    pin: Role,
    describe: Role,
    mention_room: Role,
    delete_others: Role,
}

impl Rights {
    /// The defaults for a new room of this kind. In a direct room everybody has the role of a member.
    pub const fn of(kind: RoomKind) -> Self {
        let (send, pin, mention_room) = (Role::Member, Role::Member, Role::Member);
        match kind {
            RoomKind::Direct => {
                let (invite, describe, delete_others) = (Role::Owner, Role::Owner, Role::Owner);
                Self { send, invite, pin, describe, mention_room, delete_others }
            }
            RoomKind::Group => {
                let (invite, describe, delete_others) = (Role::Member, Role::Admin, Role::Moderator);
                Self { send, invite, pin, describe, mention_room, delete_others }
            }
            RoomKind::Open => {
                let (invite, describe, delete_others) = (Role::Admin, Role::Admin, Role::Moderator);
                let (pin, mention_room) = (Role::Moderator, Role::Moderator);
                Self { send, invite, pin, describe, mention_room, delete_others }
            }
        }
    }

    /// The lowest role that has this right.
    pub fn least(&self, right: Right) -> Role {
        match right {
            Right::Send => self.send,
            Right::Invite => self.invite,
            Right::Pin => self.pin,
            Right::Describe => self.describe,
            Right::MentionRoom => self.mention_room,
            Right::DeleteOthers => self.delete_others,
        }
    }

    /// Sets the lowest role that has this right.
    pub fn set(&mut self, right: Right, least: Role) {
        let place = match right {
            Right::Send => &mut self.send,
            Right::Invite => &mut self.invite,
            Right::Pin => &mut self.pin,
            Right::Describe => &mut self.describe,
            Right::MentionRoom => &mut self.mention_room,
            Right::DeleteOthers => &mut self.delete_others,
        };
        *place = least;
    }
}

impl Default for Rights {
    fn default() -> Self {
        Self::of(RoomKind::Group)
    }
}

/// The life cycle of a room. The serde name is the number on disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum RoomLife {
    /// In use.
    #[default]
    #[serde(rename = "1")]
    Live,
    /// Read-only until it is restored from the archive.
    #[serde(rename = "2")]
    Archived,
    /// Deleted for everybody; its remaining rows are being removed.
    #[serde(rename = "3")]
    Deleted,
}

/// An end time, milliseconds since the epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Until(pub u64);

impl Until {
    /// Already over.
    pub const OVER: Self = Self(0);
    /// Without an end.
    pub const FOREVER: Self = Self(u64::MAX);

    /// Whether it is still in force at `now_ms`.
    pub fn holds(self, now_ms: u64) -> bool {
        self.0 > now_ms
    }

    /// The time left at `now_ms`, in milliseconds; `None`: without an end.
    pub fn remaining_ms(self, now_ms: u64) -> Option<u64> {
        (self != Self::FOREVER).then(|| self.0.saturating_sub(now_ms))
    }

    /// The end time; `None`: without an end.
    pub fn end_ms(self) -> Option<u64> {
        (self != Self::FOREVER).then_some(self.0)
    }
}

/// Changed settings of a room; fields that are `None` and items that are not listed stay as they are. Command
/// and event share this type.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
pub struct RoomChange {
    /// New title.
    #[serde(default)]
    pub title: Option<String>,
    /// New topic.
    #[serde(default)]
    pub topic: Option<String>,
    /// New picture: a URL or an id in the media service; empty removes it.
    #[serde(default)]
    pub picture: Option<String>,
    /// Features switched on or off.
    #[serde(default)]
    pub features: Vec<(Feature, Switch)>,
    /// Rights with their new lowest role.
    #[serde(default)]
    pub rights: Vec<(Right, Role)>,
    /// Slow mode: seconds between two messages of one member; 0 switches it off.
    #[serde(default)]
    pub slow_mode_s: Option<u32>,
    /// The most members, invitations included.
    #[serde(default)]
    pub places_max: Option<u64>,
    /// Which messages the room keeps.
    #[serde(default)]
    pub retention: Option<Retention>,
    /// The product's data. Only in events.
    #[serde(default)]
    pub custom: Option<CustomData>,
    /// Whether only moderators and above take part.
    #[serde(default)]
    pub is_frozen: Option<bool>,
    /// The kinds of signals.
    #[serde(default)]
    pub signals: Option<Vec<String>>,
}

serialize_row! { RoomChange {
    title, topic, picture, features, rights, slow_mode_s, places_max;
    retention if retention.is_some(),
    custom if custom.is_some(),
    is_frozen if is_frozen.is_some(),
    signals if signals.is_some(),
} }

impl RoomChange {
    /// Approximate size in bytes.
    pub fn approx_bytes(&self) -> usize {
        let texts = [&self.title, &self.topic, &self.picture];
        let texts: usize = texts.into_iter().flatten().map(String::len).sum();
        let custom = self.custom.as_ref().map_or(0, |custom| custom.0.len());
        let signals: usize = self.signals.iter().flatten().map(String::len).sum();
        texts + custom + signals + 4 * (self.features.len() + self.rights.len()) + 16
    }
}
