//! What every importer makes of a room: steps, which a node carries out in order. They are a part of `wire`.

use madang_model::id::{FileId, RoomId, UserId};
use madang_model::row::{RoomNotifications, Until};
use madang_rules::command::{ImportItem, MergeCounts, MergedMember, MergedMessage};
use serde::{Deserialize, Serialize};

/// The next steps of one room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepBatch {
    pub room: RoomId,
    pub steps: Vec<RoomStep>,
}

/// One step. A repeat changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum RoomStep {
    /// An item for the room. The node fills in sort titles, terms and the keys of nicknames.
    #[serde(rename = "1")]
    Item(ImportItem),
    /// A message, and the upload that has all bytes of its file.
    #[serde(rename = "2")]
    Uploaded(FileId, Box<MergedMessage>),
    /// Somebody leaves, whom an import before format 16 may have brought.
    #[serde(rename = "3")]
    Leave {
        user: UserId,
        /// Who gets the room, if that is its owner.
        successor: Option<UserId>,
    },
    /// This member gets the room, if it has another owner.
    #[serde(rename = "4")]
    Owner(Box<MergedMember>),
    /// Ends the memberships or bans of earlier imports, except these.
    #[serde(rename = "5")]
    KeepOnly(KeptUsers),
    /// A member's own settings for the room.
    #[serde(rename = "6")]
    Preferences(UserId, ListPreferences),
}

/// All users who stay in a range of one of a room's lists.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptUsers {
    pub list: KeptList,
    /// The range begins after this user.
    pub after: Option<UserId>,
    /// It ends with this one; `None`: with the list.
    pub through: Option<UserId>,
    /// In order.
    pub users: Vec<UserId>,
}

/// A list of users that a room has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum KeptList {
    #[serde(rename = "1")]
    Members,
    #[serde(rename = "2")]
    Bans,
}

/// What a user has chosen for one room.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListPreferences {
    pub notify: RoomNotifications,
    pub quiet: Until,
    pub is_pinned: bool,
}

/// What became of a batch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum RoomOutcome {
    #[serde(rename = "1")]
    Merged(MergeCounts),
    /// Somebody has deleted the room here.
    #[serde(rename = "2")]
    Gone,
    /// The room takes nothing, for this reason.
    #[serde(rename = "3")]
    Refused(String),
}
