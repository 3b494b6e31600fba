//! A room as it is in another program, piece by piece. Every importer produces these.

use madang_model::id::{Cid, Emoji, FileId, UserId};
use madang_model::row::{
    AutomaticAuthor, BanRow, Content, CustomData, FileDetails, MemberState, Mentions, Nickname, PollTally,
    ReadPrivacy, Role, RoomChange, RoomKind, RoomLife, ServerRoomRow, Switch, Until,
};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

/// One piece of a room. Each says how something is, so a repeat changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ImportItem {
    /// Create the room, if it does not exist. It counts only as the first item of a command.
    #[serde(rename = "1")]
    Start(Box<RoomStart>),
    /// Add a message to the end of the log, or update it.
    #[serde(rename = "2")]
    Message(Box<MergedMessage>),
    /// Add a member, or update one. Whoever has left or was removed here since an import stays out.
    #[serde(rename = "3")]
    Member(Box<MergedMember>),
    /// Remove a member whom an import has listed, unless that is the owner of others.
    #[serde(rename = "4")]
    Departure(UserId),
    /// Make the owner an admin, and another member the owner.
    #[serde(rename = "5")]
    Handover {
        /// The owner.
        from: UserId,
        /// The successor.
        to: UserId,
    },
    /// Ban a user. `None` lifts a ban that an import has made.
    #[serde(rename = "6")]
    Ban(UserId, Option<BanRow>),
    /// Give the room its kind and its settings.
    #[serde(rename = "7")]
    Finish(Box<RoomFinish>),
    /// Delete the room. As the first item of a command it also takes the id of a room that does not exist.
    #[serde(rename = "8")]
    Delete,
}

/// What never changes about a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomStart {
    /// Its kind. An open room is a group until it is finished, so that nobody finds half of it.
    pub kind: RoomKind,
    /// The users of a direct room, in order; twice the same in a chat with oneself.
    pub pair: Option<(UserId, UserId)>,
    /// Who has created it.
    pub creator: UserId,
    /// Its first title.
    pub title: String,
    /// Its first topic.
    pub topic: String,
    /// When it was created, milliseconds since the epoch.
    pub created_ms: u64,
    /// Its key and its data, and whether a product governs it.
    pub server: Option<ServerRoomRow>,
}

/// What may change about a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomFinish {
    /// The kind of a room that is finished for the first time.
    pub kind: RoomKind,
    /// Live or archived.
    pub life: RoomLife,
    /// Its description, settings and data.
    pub change: RoomChange,
    /// The title as the directory sorts it, computed by the node that accepts the command.
    pub sort_title: String,
    /// Under what the room is listed with its data, computed by the same node.
    pub terms: Vec<u64>,
    /// Whether it also changes a room that was finished before.
    pub is_update: bool,
}

/// Names a message of a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ImportKey {
    /// The id that it had elsewhere.
    #[serde(rename = "1")]
    Id(String),
    /// Its author, and a cid that is made from the message alone. Such a message is never updated.
    #[serde(rename = "2")]
    Sent(UserId, Cid),
}

/// A message as it is elsewhere.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MergedMessage {
    /// The same in every import.
    pub key: ImportKey,
    /// Its author, who need not be a member.
    pub user: UserId,
    /// When it was sent, milliseconds since the epoch.
    pub at_ms: u64,
    /// Its text.
    pub text: String,
    /// Its content. A message that names an uploaded file is added only together with `file`.
    pub content: Content,
    /// That file, whose bytes are stored already.
    pub file: Option<(FileId, Box<FileDetails>)>,
    /// With [`AutomaticAuthor::Import`] it is never unread.
    pub automatic: Option<AutomaticAuthor>,
    /// Whom it mentions.
    pub mentions: Mentions,
    /// The product's data.
    pub custom: Option<CustomData>,
    /// What it answers.
    pub reply: Option<ImportKey>,
    /// The root of its thread. If the room has no such message, it stands outside of threads.
    pub thread: Option<ImportKey>,
    /// Who has written it and when, if it is forwarded.
    pub forward: Option<(UserId, u64)>,
    /// When it was edited last.
    pub edited_ms: Option<u64>,
    /// Who has reacted with what.
    pub reactions: Vec<(Emoji, UserId)>,
    /// Who has pinned it, and when.
    pub pin: Option<(UserId, u64)>,
    /// The result, if it is a poll.
    pub tally: Option<PollTally>,
    /// Whether it is deleted.
    pub is_deleted: bool,
}

/// A member as it is elsewhere.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MergedMember {
    /// The user.
    pub user: UserId,
    /// Joined or invited.
    pub state: MemberState,
    /// Who has invited the user.
    pub invited_by: Option<UserId>,
    /// The role. The first member of a room that no product governs is its owner, and nobody else.
    pub role: Role,
    /// Until when the member may not write.
    pub muted: Until,
    /// The display name, in an open room.
    pub display_name: String,
    /// The nickname, in an open room.
    pub nickname: Option<Nickname>,
    /// How far the member has read. A marker never moves back.
    pub read: ReadPoint,
    /// Whether others see that.
    pub reading: ReadPrivacy,
    /// The markers of threads.
    pub threads: Vec<MergedThread>,
    /// The newest messages that mention the member, oldest first.
    pub mentions: Vec<ImportKey>,
    /// Whether it is only what a new room assumes, so that a finished room leaves it out.
    pub is_assumed: bool,
}

/// The last message that somebody has read. If neither field leads to one, everything is read.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadPoint {
    /// The message.
    pub message: Option<ImportKey>,
    /// If the room has no such message: all that was sent up to this time is read.
    pub at_ms: Option<u64>,
}

/// How far a member has read one thread.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MergedThread {
    /// Its root.
    pub root: ImportKey,
    /// The last reply that is read.
    pub read: ReadPoint,
    /// Whether the member follows it.
    pub follows: Switch,
}

/// What an import has changed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MergeCounts {
    /// Rooms that are new.
    pub rooms: u64,
    /// Messages that are new.
    pub added: u64,
    /// Messages that were edited.
    pub edited: u64,
    /// Messages that were deleted.
    pub deleted: u64,
    /// Replies and read markers that name a message which the room does not have.
    pub unknown_messages: u64,
    /// Members who stay out, because they have left or were removed or banned here.
    pub kept_out: u64,
}

impl ImportItem {
    /// Approximate size in bytes.
    pub fn approx_bytes(&self) -> usize {
        const BASE: usize = 128;
        const NAME: usize = 64;
        match self {
            Self::Message(message) => {
                let custom = message.custom.as_ref().map_or(0, |custom| custom.0.len());
                let names = message.reactions.len() + message.mentions.users.len();
                BASE + message.text.len() + message.content.approx_bytes() + custom + names * NAME
            }
            Self::Member(member) => BASE + (member.threads.len() + member.mentions.len()) * NAME,
            Self::Start(start) => BASE + start.title.len() + start.topic.len(),
            Self::Finish(finish) => BASE + finish.change.approx_bytes(),
            Self::Departure(_) | Self::Handover { .. } | Self::Ban(..) | Self::Delete => BASE,
        }
    }
}

impl ImportKey {
    /// The cid of the message. That of an id is a hash, so that it is none which the author's clients use.
    pub fn cid(&self) -> Option<Cid> {
        match self {
            Self::Id(id) => {
                let hash = u128::from_be_bytes(*Sha256::digest(id).first_chunk()?);
                Cid::parse(&format!("import-{hash:032x}")).ok()
            }
            Self::Sent(_, cid) => Some(cid.clone()),
        }
    }

    /// The id that an export gives a message which was written here.
    pub fn own_id(seq: u64, at_ms: u64) -> String {
        format!("{seq}-{at_ms}")
    }
}

impl MergedMessage {
    /// A message with nothing but a text.
    pub fn plain(key: ImportKey, user: UserId, at_ms: u64, text: String) -> Self {
        Self {
            key,
            user,
            at_ms,
            text,
            content: Content::Text,
            file: None,
            automatic: None,
            mentions: Mentions::default(),
            custom: None,
            reply: None,
            thread: None,
            forward: None,
            edited_ms: None,
            reactions: Vec::new(),
            pin: None,
            tally: None,
            is_deleted: false,
        }
    }
}

impl MergedMember {
    /// A joined member who has read everything.
    pub fn plain(user: UserId, role: Role) -> Self {
        Self {
            user,
            state: MemberState::Joined,
            invited_by: None,
            role,
            muted: Until::OVER,
            display_name: String::new(),
            nickname: None,
            read: ReadPoint::default(),
            reading: ReadPrivacy::Shown,
            threads: Vec::new(),
            mentions: Vec::new(),
            is_assumed: false,
        }
    }
}

impl std::ops::AddAssign for MergeCounts {
    fn add_assign(&mut self, more: Self) {
        self.rooms += more.rooms;
        self.added += more.added;
        self.edited += more.edited;
        self.deleted += more.deleted;
        self.unknown_messages += more.unknown_messages;
        self.kept_out += more.kept_out;
    }
}
