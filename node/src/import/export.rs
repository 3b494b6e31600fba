//! What an export is made of, whatever program wrote it.

use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

use jiff::tz::TimeZone;
use madang_model::id::{Cid, IdentityId, RoomId};
use madang_model::row::{RoomKind, RoomLife};

use super::ImportError;
use super::kakaotalk::KakaoTalkExport;
use super::slack::SlackExport;

/// The longest message that is read, in bytes. Longer ones are no words of people.
pub(super) const TEXT_BYTES_MAX: usize = 256 * 1024;
/// With what a ZIP file begins.
const ZIP: &[u8] = b"PK\x03\x04";

/// How an export is read.
#[derive(Debug, Clone)]
pub struct ReadOptions {
    /// The most bytes of one file, after it is unpacked.
    pub unpacked_bytes_max: u64,
    /// Where times without a zone were written.
    pub time_zone: Option<TimeZone>,
    /// The room's title, if the export has only one room.
    pub title: Option<String>,
}

/// An export that was opened.
pub enum ChatExport {
    /// The ZIP file of a Slack workspace.
    Slack(SlackExport<File>),
    /// A text file of KakaoTalk.
    KakaoTalk(KakaoTalkExport),
}

/// Somebody in an export.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExportedPerson {
    /// Who it is, in every export.
    pub identity: IdentityId,
    /// What the other program calls the person, if that is like a user name.
    pub user_name: String,
    /// The name that others see.
    pub display_name: String,
}

/// A room in an export. People are named by the keys that [`ChatExport::person`] takes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExportedRoom {
    /// Its id here.
    pub id: RoomId,
    /// Title.
    pub title: String,
    /// Topic.
    pub topic: String,
    /// Group or open.
    pub kind: RoomKind,
    /// Live or archived.
    pub life: RoomLife,
    /// When it was created, milliseconds since the epoch, if the export says so.
    pub created_ms: Option<u64>,
    /// Who created it.
    pub creator: Option<String>,
    /// Who is in it, the future owner first.
    pub members: Vec<String>,
    /// In how many parts its messages are read.
    pub parts: usize,
}

/// A message in an export.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExportedMessage {
    /// Who said it.
    pub by: String,
    /// The same in every export.
    pub cid: Cid,
    /// When, milliseconds since the epoch.
    pub at_ms: u64,
    /// The text.
    pub text: String,
    /// The root of its thread: who said it, and its cid.
    pub root: Option<(String, Cid)>,
    /// Whether it was sent to the room too, if it is in a thread.
    pub is_in_room: bool,
}

impl ChatExport {
    /// Opens a file, whose first bytes say which program wrote it.
    ///
    /// # Errors
    /// The file cannot be read, or is no export.
    pub fn open(path: &Path, options: &ReadOptions) -> Result<Self, ImportError> {
        let unreadable = |error: std::io::Error| ImportError::Damaged {
            file: path.display().to_string(),
            why: error.to_string(),
        };
        let mut begins = Vec::new();
        let mut file = File::open(path).map_err(unreadable)?;
        if file.metadata().map_err(unreadable)?.is_dir() {
            let why = "it is a folder; Slack's export is imported as the ZIP file that it came in";
            return Err(ImportError::Unknown { file: PathBuf::from(path), why });
        }
        file.by_ref().take(ZIP.len() as u64).read_to_end(&mut begins).map_err(unreadable)?;
        if begins == ZIP {
            return Ok(Self::Slack(SlackExport::open(file, path, options.unpacked_bytes_max)?));
        }
        Ok(Self::KakaoTalk(KakaoTalkExport::open(path, options)?))
    }

    /// The rooms.
    pub fn rooms(&self) -> &[ExportedRoom] {
        match self {
            Self::Slack(export) => export.rooms(),
            Self::KakaoTalk(export) => export.rooms(),
        }
    }

    /// Somebody who is a member, or has written a message that was read.
    pub fn person(&self, key: &str) -> ExportedPerson {
        match self {
            Self::Slack(export) => export.person(key),
            Self::KakaoTalk(export) => export.person(key),
        }
    }

    /// Whether somebody has this key or user name.
    pub fn has_person(&self, name: &str) -> bool {
        match self {
            Self::Slack(export) => export.has_person(name),
            Self::KakaoTalk(export) => {
                export.rooms().iter().any(|room| room.members.iter().any(|key| key == name))
            }
        }
    }

    /// A part of the messages of the room at `index`, oldest first. Parts are read in order.
    ///
    /// # Errors
    /// The export is damaged.
    pub fn messages(&mut self, index: usize, part: usize) -> Result<Vec<ExportedMessage>, ImportError> {
        match self {
            Self::Slack(export) => export.messages(index, part),
            Self::KakaoTalk(export) => Ok(export.messages(part)),
        }
    }
}
