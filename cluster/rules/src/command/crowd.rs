//! Operations for rooms with a crowd. From format 16 on.

use madang_model::id::{LinkSecret, UserId};
use madang_model::row::{Nickname, WatchTerms};
use serde::{Deserialize, Serialize};

/// An operation for a room with a crowd. All but [`Self::Restrain`] need an open room. Repeats change nothing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum CrowdOp {
    /// Set or remove the sender's nickname.
    #[serde(rename = "1")]
    SetNickname(Option<Nickname>),
    /// Remove the nickname of a member with a lower role.
    #[serde(rename = "2")]
    ResetNickname(UserId),
    /// Copy the sender's display name into the member's row. The room's actor submits it.
    #[serde(rename = "3")]
    CopyDisplayName(String),
    /// Create a link that lets people watch without an account.
    #[serde(rename = "4")]
    MakeWatchLink {
        /// 128 random bits, created by the node that accepts the command.
        secret: LinkSecret,
        /// For how long it is valid, counted from the command's time.
        for_ms: u64,
        /// What it allows.
        terms: WatchTerms,
    },
    /// Change the settings that moderators may change; `None` leaves one as it is.
    #[serde(rename = "5")]
    Restrain {
        /// Seconds between two messages of one member.
        slow_mode_s: Option<u32>,
        /// Whether only moderators and above take part.
        is_frozen: Option<bool>,
    },
    /// A server key takes the room from its owner, who becomes an admin. It is then like a room that a key has made.
    #[serde(rename = "6")]
    TakeOver {
        /// The owner. If the room has another one, nothing changes.
        owner: UserId,
        /// Under what the room is listed.
        terms: Vec<u64>,
    },
}
