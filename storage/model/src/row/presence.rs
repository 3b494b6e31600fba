//! What is stored about a user's presence: visibility, status, and the last activity.

use serde::{Deserialize, Serialize};

use super::{Row, is_zero};

/// The part of a user's presence that outlives the connections. Who is connected now is stored in no row.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PresenceRow {
    /// Who may see the user's presence.
    pub visibility: Visibility,
    /// The user's status.
    pub status: Option<Status>,
    /// When the user was last active, as far as it is stored, milliseconds since the epoch; 0: never.
    pub last_active_ms: u64,
    /// When a status with an end was set, milliseconds since the epoch; 0: the status has no end, or the time
    /// is unknown.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub said_ms: u64,
}

impl Row for PresenceRow {}

/// Who may see whether a user is online. The serde name is the number on disk.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Visibility {
    /// Contacts, and members of the user's rooms.
    #[default]
    #[serde(rename = "1")]
    Visible,
    /// Nobody: the user looks offline to all others.
    #[serde(rename = "2")]
    Invisible,
}

/// A status that the user sets.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Status {
    /// The text; may be empty.
    pub text: String,
    /// The emoji; may be empty.
    pub emoji: String,
    /// When it expires, milliseconds since the epoch.
    pub expires_ms: Option<u64>,
}

impl Status {
    /// Whether it has not expired.
    pub fn holds(&self, now_ms: u64) -> bool {
        self.expires_ms.is_none_or(|expires_ms| now_ms < expires_ms)
    }
}
