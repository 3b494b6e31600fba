//! What only open rooms have: the names of members there, and links that let people watch.

use serde::{Deserialize, Serialize};

use super::{Role, Row};
use crate::id::{SessionId, UserId};

/// The name that a member has chosen for one open room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Nickname {
    /// The name.
    pub text: String,
    /// Equal for names that are written alike. The node computes it, since Unicode's tables differ between versions.
    pub key: u64,
}

/// Who has a nickname, by its [key](Nickname::key). It counts only while that member's row agrees.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NicknameRow {
    /// The member.
    pub user: UserId,
}

impl Row for NicknameRow {}

/// How a member of an open room is shown. It comes from the member's row, and is never stored with an event.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberName {
    /// The nickname, or else the display name.
    pub text: String,
    /// Whether it is a nickname.
    pub is_nickname: bool,
    /// The member's role.
    pub role: Role,
}

/// What a watch link allows beside reading.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchTerms {
    /// Loading the files of messages.
    pub has_files: bool,
    /// Sending signals.
    pub has_signals: bool,
    /// The server key that has made it as the room's owner, and with which it ends.
    pub key: Option<SessionId>,
}
