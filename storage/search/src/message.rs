//! What is fed to the index: messages, their changes, and the place in the feed.

use crate::query::SearchHit;

/// What a message carries besides its words.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[repr(u8)]
pub enum ContentKind {
    /// A picture.
    Image = 1,
    /// Any other file.
    File = 2,
    /// A link.
    Link = 3,
}

/// A message as the index needs it. Its room and number are its key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IndexedMessage {
    /// The room.
    pub room: [u8; 16],
    /// The number in the room's log.
    pub seq: u64,
    /// When it was sent, in milliseconds since 1970. An edit does not change it.
    pub at_ms: u64,
    /// Who sent it.
    pub user: String,
    /// What was written, and the names of its files.
    pub text: String,
    /// The users that it mentions. They count where the text has `@` and their id.
    pub mentions: Vec<String>,
    /// What it carries.
    pub has: Vec<ContentKind>,
}

/// One step of a shard's feed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum IndexChange {
    /// A message that the index has not seen. If it has, the message is still found once.
    Added(IndexedMessage),
    /// A message that may be in the index already, with its new text.
    Edited(IndexedMessage),
    /// A message that is gone.
    Removed {
        /// The room.
        room: [u8; 16],
        /// The number in the room's log.
        seq: u64,
    },
}

impl IndexChange {
    /// The room of its message.
    pub fn room(&self) -> [u8; 16] {
        match self {
            Self::Added(message) | Self::Edited(message) => message.room,
            Self::Removed { room, .. } => *room,
        }
    }
}

/// How far a shard was fed. The caller gives the numbers their meaning; the index only stores them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct IndexPosition {
    /// Which copy of the shard, or which generation of its feed.
    pub copy: u64,
    /// The place in that feed.
    pub place: u64,
    /// How far the caller is with what it has missed behind that place.
    pub catch_up: Option<IndexCatchUp>,
}

/// A place in the rooms' logs, which are read in the order of the rooms, each from new to old.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct IndexCatchUp {
    /// The place in the feed that is reached when all rooms are read.
    pub goal: u64,
    /// The room that was read last.
    pub room: [u8; 16],
    /// The oldest of its events that was read.
    pub seq: u64,
    /// How many events were read so far.
    pub events: u64,
}

/// What is unique about a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct MessageKey {
    pub(crate) room: [u8; 16],
    pub(crate) seq: u64,
}

impl MessageKey {
    /// The key and the time, in the order of results.
    pub(crate) fn at(self, at_ms: u64) -> SearchHit {
        SearchHit { at_ms, room: self.room, seq: self.seq }
    }
}
