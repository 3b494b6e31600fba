//! Relations between users: contacts, blocks, and how visible a user is to others.

use serde::{Deserialize, Serialize};

use super::Row;

/// One user's side of a contact relation. Only the user's own shard changes it; the other user's shard keeps
/// a copy and accepts newer versions only. So both shards compute the same relation, whatever order the
/// updates arrive in.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactSide {
    /// Grows with every change.
    pub version: u64,
    /// The version at which the user requested or accepted the contact; 0: never, or withdrawn.
    pub given: u64,
    /// The user declined or ended the contact for everything the other side gave up to this version.
    pub cancelled: u64,
}

/// The relation of two users, as one of them sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Relation {
    /// No relation.
    #[serde(rename = "1")]
    None,
    /// The user sent a contact request that is not answered yet.
    #[serde(rename = "2")]
    RequestSent,
    /// The other user sent a contact request that is not answered yet.
    #[serde(rename = "3")]
    RequestReceived,
    /// Both are contacts of each other.
    #[serde(rename = "4")]
    Contact,
}

/// The relation to one other user, kept in the user's shard. The row stays after the contact ends: its
/// versions identify updates that arrive late.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactRow {
    /// The user's own side.
    pub mine: ContactSide,
    /// The other user's side, as far as it is known in this shard.
    pub theirs: ContactSide,
    /// When the relation last changed, milliseconds since the epoch.
    pub at_ms: u64,
}

impl ContactRow {
    /// The relation that both sides give: contacts only if both agreed and neither withdrew.
    pub fn relation(&self) -> Relation {
        match (self.mine.given > self.theirs.cancelled, self.theirs.given > self.mine.cancelled) {
            (true, true) => Relation::Contact,
            (true, false) => Relation::RequestSent,
            (false, true) => Relation::RequestReceived,
            (false, false) => Relation::None,
        }
    }
}

impl Row for ContactRow {}

/// Whether a block is in force.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Blocked {
    /// Not blocked, or no longer.
    #[default]
    #[serde(rename = "1")]
    No,
    /// Blocked.
    #[serde(rename = "2")]
    Yes,
}

/// A block of another user. The row stays after the block is lifted, as that of [`ContactRow`] does.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BlockRow {
    /// Whether the block is in force.
    pub blocked: Blocked,
    /// Grows with every change.
    pub version: u64,
    /// When it was last changed, milliseconds since the epoch.
    pub at_ms: u64,
}

impl Row for BlockRow {}

/// Blocks between the two users of a direct room, kept in the room's shard, even before the room exists.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DirectBlocksRow {
    /// Whether the user with the lesser id blocks the other, and the version of that.
    pub lesser: (Blocked, u64),
    /// The same for the user with the greater id.
    pub greater: (Blocked, u64),
}

impl Row for DirectBlocksRow {}

/// Who sees a user's read position.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReadPrivacy {
    /// The other members of a room.
    #[default]
    #[serde(rename = "1")]
    Shown,
    /// Nobody but the user's own devices.
    #[serde(rename = "2")]
    Private,
}

/// Whether searches find a user.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Findable {
    /// By id and by display name.
    #[default]
    #[serde(rename = "1")]
    Yes,
    /// Only by those who share a room with the user.
    #[serde(rename = "2")]
    No,
}

/// A user's numbers of contacts and blocks, and privacy settings. Without a row the defaults apply.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactSettingsRow {
    /// The number of contacts and open contact requests.
    pub contacts: u32,
    /// The number of blocks in force.
    pub blocks: u32,
    /// Who sees the user's read position.
    pub reading: ReadPrivacy,
    /// Whether searches find the user.
    pub findable: Findable,
    /// The names that searches match, normalized by the node that accepted the command: a state machine uses
    /// no Unicode tables, since they differ from build to build.
    pub names: Vec<String>,
}

impl Row for ContactSettingsRow {}
