//! What a file of KakaoTalk is made of, whichever device has saved it.

use std::fmt;

use jiff::civil::DateTime;

use super::heading::ChatHeading;
use super::notice::is_deleted;
use crate::import::ImportError;
use crate::import::export::TEXT_BYTES_MAX;
use crate::import::names::one_line;
use crate::import::remarks::LeftOut;

/// What KakaoTalk calls people whose account is gone. The first stands for messages without a name too.
pub(super) const UNKNOWN_NAMES: [&str; 3] = ["(Unknown)", "(알 수 없음)", "(알수없음)"];
/// The names under which KakaoTalk itself writes in an open chat: its greeting bot, and its moderation.
pub(super) const PROGRAM_NAMES: [&str; 3] = ["방장봇", "오픈채팅봇", "채팅방 관리자"];

/// What KakaoTalk has saved at once: a file, or one of several that somebody has joined.
pub(super) struct SavedChat<'a> {
    pub(super) heading: ChatHeading,
    /// In the order of the file.
    pub(super) entries: Vec<ChatEntry<'a>>,
    /// The message after which earlier releases have named the room.
    pub(super) earlier_first: Option<ChatEntry<'a>>,
}

/// A message or a notice.
#[derive(Clone)]
pub(super) struct ChatEntry<'a> {
    pub(super) place: LineOfFile<'a>,
    /// What a clock on the wall showed. A notice without a time has that of the entry before it.
    pub(super) at: DateTime,
    /// Who said it; `None` for a notice.
    pub(super) name: Option<String>,
    pub(super) text: String,
    /// Whether KakaoTalk has written the line with which it begins. If not, that may be a line of somebody's text.
    pub(super) is_sure: bool,
}

/// Where something begins.
#[derive(Clone, Copy)]
pub(super) struct LineOfFile<'a> {
    pub(super) file: &'a str,
    /// From 1.
    pub(super) line: usize,
}

impl<'a> ChatEntry<'a> {
    pub(super) fn message(place: LineOfFile<'a>, at: DateTime, name: &str, text: String) -> Self {
        let name = if name.is_empty() { UNKNOWN_NAMES[0] } else { name };
        Self { place, at, name: Some(name.to_owned()), text, is_sure: true }
    }

    pub(super) fn notice(place: LineOfFile<'a>, at: DateTime, text: &str) -> Self {
        Self { place, at, name: None, text: text.to_owned(), is_sure: true }
    }

    /// `None`: it is a message with words.
    pub(super) fn why_left_out(&self) -> Option<LeftOut> {
        match self.name {
            _ if is_deleted(&self.text) => Some(LeftOut::Deleted),
            None => Some(LeftOut::Notice),
            Some(_) => self.text.trim().is_empty().then_some(LeftOut::Empty),
        }
    }
}

impl LineOfFile<'_> {
    /// Refuses a text or a name that no person has written.
    pub(super) fn check_length(self, bytes: usize) -> Result<(), ImportError> {
        match bytes > TEXT_BYTES_MAX {
            true => {
                Err(ImportError::LongMessage { place: self.to_string(), limit_kib: TEXT_BYTES_MAX / 1024 })
            }
            false => Ok(()),
        }
    }
}

impl fmt::Display for LineOfFile<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}, line {}", one_line(self.file, 128), self.line)
    }
}

/// How a text begins, fit to be printed.
pub(super) fn excerpt(text: &str) -> String {
    one_line(&text.trim_start().chars().take(60).collect::<String>(), 60)
}
