//! Operations of an import: what people said in another program comes into a room.

use madang_model::id::{Cid, Emoji, FileId, UserId};
use madang_model::row::{FileDetails, RoomKind, RoomLife, ServerRoomRow};
use madang_model::serialize_row;
use serde::{Deserialize, Serialize};

use super::{ImportItem, StandsIn};

/// An operation of an import, by an operator. All may be repeated. All but [`Self::Merge`] are only in logs from before
/// format 16.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ImportOp {
    /// Create the room, if it does not exist. It is empty and in no directory until [`ImportOp::Admit`].
    #[serde(rename = "1")]
    Begin {
        /// Title, may be empty.
        title: String,
        /// Topic, may be empty.
        topic: String,
        /// When it was created, milliseconds since the epoch: not after its first message.
        created_ms: u64,
    },
    /// Add messages to the end of the log. Those that are in the room stay as they are.
    #[serde(rename = "2")]
    Add(Vec<ImportedMessage>),
    /// Make people members who have read everything. Nothing happens if the room has members.
    #[serde(rename = "3")]
    Admit {
        /// The members. The first one becomes the owner.
        members: Vec<UserId>,
        /// Group or open.
        kind: RoomKind,
        /// Live or archived.
        life: RoomLife,
        /// The title as the directory sorts it, computed by the node that accepts the command.
        sort_title: String,
    },
    /// Create the direct room of the user and `with`, if it does not exist. Both are in it at once.
    #[serde(rename = "4")]
    BeginDirect {
        /// The other one.
        with: UserId,
        /// When it was created, milliseconds since the epoch: not after its first message.
        created_ms: u64,
    },
    /// Make people members of a room that has been opened, as [`ImportOp::Admit`] does. For people who were never in it.
    #[serde(rename = "5")]
    Enter(Vec<UserId>),
    /// Like [`ImportOp::Add`], for the parts of one message. The first one has the file.
    #[serde(rename = "6")]
    AddWithFile {
        /// The parts.
        messages: Vec<ImportedMessage>,
        /// The id of the file, whose bytes are stored already.
        file: FileId,
        /// What it is.
        details: Box<FileDetails>,
    },
    /// Like [`ImportOp::Begin`], for a room as a server key makes it.
    #[serde(rename = "7")]
    BeginKeyed {
        /// Title, may be empty.
        title: String,
        /// Topic, may be empty.
        topic: String,
        /// When it was created, milliseconds since the epoch: not after its first message.
        created_ms: u64,
        /// Its key and its data.
        row: Box<ServerRoomRow>,
    },
    /// Like [`ImportOp::Enter`], for a room that no member owns.
    #[serde(rename = "8")]
    EnterKeyed {
        /// The members.
        members: Vec<UserId>,
        /// Whether the room is archived, if these are its first members.
        life: RoomLife,
    },
    /// Like [`ImportOp::Admit`], with admins. An open room can be read before joining.
    #[serde(rename = "9")]
    AdmitTeam {
        /// The members. The first one becomes the owner.
        members: Vec<UserId>,
        /// Those of them who become admins.
        admins: Vec<UserId>,
        /// Group or open.
        kind: RoomKind,
        /// Live or archived.
        life: RoomLife,
        /// The title as the directory sorts it, computed by the node that accepts the command.
        sort_title: String,
    },
    /// Bring a part of a room up to date with what it is elsewhere. From format 16 on.
    #[serde(rename = "10")]
    Merge(Vec<ImportItem>),
}

/// A message as it was said elsewhere.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct ImportedMessage {
    /// Who said it. Need not be a member.
    pub user: UserId,
    /// Made from the message alone, so that every import of it has the same.
    pub cid: Cid,
    /// When, milliseconds since the epoch.
    pub at_ms: u64,
    /// The text.
    pub text: String,
    /// The root of its thread, as sender and cid. If the room has no such message, it stands outside of threads.
    pub root: Option<(UserId, Cid)>,
    /// Whether a message of a thread stands in the room too.
    pub stands_in: StandsIn,
    /// Who reacted with what.
    #[serde(default)]
    pub reactions: Vec<(Emoji, UserId)>,
    /// Whether it is pinned, unless the room has all the pins that it may.
    #[serde(default)]
    pub is_pinned: bool,
}

serialize_row! { ImportedMessage {
    user, cid, at_ms, text, root, stands_in;
    reactions if !reactions.is_empty(),
    is_pinned if *is_pinned,
} }

impl ImportedMessage {
    /// Approximate size in bytes.
    pub fn approx_bytes(&self) -> usize {
        const MESSAGE: usize = 128;
        const REACTION: usize = 64;
        self.text.len() + MESSAGE + self.reactions.len() * REACTION
    }
}

impl ImportOp {
    /// Approximate size in bytes.
    pub(super) fn approx_bytes(&self) -> usize {
        match self {
            Self::Begin { title, topic, .. } => title.len() + topic.len(),
            Self::BeginKeyed { title, topic, row, .. } => {
                title.len() + topic.len() + row.custom.as_ref().map_or(0, |custom| custom.0.len())
            }
            Self::Add(messages) | Self::AddWithFile { messages, .. } => {
                messages.iter().map(ImportedMessage::approx_bytes).sum()
            }
            Self::Admit { members, .. } | Self::Enter(members) | Self::EnterKeyed { members, .. } => {
                members.len() * 32
            }
            Self::AdmitTeam { members, admins, .. } => (members.len() + admins.len()) * 32,
            Self::BeginDirect { .. } => 32,
            Self::Merge(items) => items.iter().map(ImportItem::approx_bytes).sum(),
        }
    }
}
