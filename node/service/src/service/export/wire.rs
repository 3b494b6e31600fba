//! Requests of exports, and the answers, as MessagePack. The number of a variant and the order of fields never change.

use bytes::Bytes;
use madang_model::id::{RoomId, UserId};
use madang_model::row::StoredFile;
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum ExportQuestion {
    /// An export begins or goes on.
    #[serde(rename = "1")]
    Begin(ExportScope),
    #[serde(rename = "2")]
    Page(ExportScope, ExportPosition),
    /// The next bytes of a file, from this position.
    #[serde(rename = "3")]
    File(RoomId, StoredFile, u64),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum ExportAnswer {
    #[serde(rename = "1")]
    Begun,
    #[serde(rename = "2")]
    Page(ExportPage),
    #[serde(rename = "3")]
    File(Bytes),
    #[serde(rename = "4")]
    Refused(String),
}

/// What an export has.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportScope {
    /// In order. Empty: all rooms.
    pub rooms: Vec<RoomId>,
    /// Only messages that were sent, edited or deleted from this time on.
    pub from_ms: Option<u64>,
    /// Only those for which that was before this time.
    pub until_ms: Option<u64>,
    pub has_password_hashes: bool,
}

/// Where a page begins.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ExportPosition {
    #[serde(rename = "1")]
    Rooms { after: Option<RoomId> },
    #[serde(rename = "2")]
    InRoom(RoomId, RoomExportStage),
    #[serde(rename = "3")]
    Blocks { after: Option<UserId> },
    #[serde(rename = "4")]
    Users { after: Option<UserId> },
}

/// The parts of a room after its own line, in order. Members follow the messages that their markers name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum RoomExportStage {
    #[serde(rename = "1")]
    Messages { after: u64 },
    #[serde(rename = "2")]
    Members { after: Option<UserId> },
    #[serde(rename = "3")]
    Bans { after: Option<UserId> },
}

/// Lines of one part of an export.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportPage {
    /// Each ends with a line feed.
    pub lines: String,
    /// The files that they name, each as `data/` and its hash.
    pub files: Vec<(RoomId, StoredFile)>,
    /// How many rooms begin on it.
    pub rooms: u64,
    pub messages: u64,
    /// How many rooms it leaves out because they are secret.
    pub secret_rooms: u64,
    /// `None`: it is the last.
    pub next: Option<ExportPosition>,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_values::check;

    #[test]
    fn what_exports_ask_and_hear_never_changes() {
        let position = ExportPosition::InRoom(RoomId([1; 16]), RoomExportStage::Messages { after: 7 });
        let golden = format!("81a132929490c0c0c281a13292c410{}81a1319107", "01".repeat(16));
        check(&ExportQuestion::Page(ExportScope::default(), position), &golden);
        check(&ExportAnswer::Page(ExportPage::default()), "81a13296a090000000c0");
    }
}
