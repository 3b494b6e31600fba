//! Annotations of messages: edits, reactions, threads, pins and mentions. They are rows beside the room's
//! log.

use serde::{Deserialize, Serialize};

use super::{Content, PollTally, Row};
use crate::id::{Cid, Emoji, RoomId, UserId};
use crate::serialize_row;

/// All annotations of one message, read together with the page that shows it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
pub struct AnnotationsRow {
    /// The edit mark, if the message was edited.
    pub edited: Option<EditMark>,
    /// The number of users per emoji, in the order in which each emoji first appeared.
    pub reactions: Vec<ReactionCount>,
    /// The thread under this message, if there is one.
    pub thread: Option<ThreadMark>,
    /// When it was pinned, milliseconds since the epoch; `None`: not pinned.
    pub pinned_ms: Option<u64>,
    /// Whose reactions came with an import. They have no events by which retention would find them.
    #[serde(default)]
    pub imported_reactors: Vec<UserId>,
    /// The result, if it is a poll that somebody has voted in or ended.
    #[serde(default)]
    pub poll: Option<PollTally>,
    /// Who has asked to follow the thread under this message; bounded. No event announces a change, and no client sees it.
    #[serde(default)]
    pub followers: Vec<UserId>,
}

serialize_row! { AnnotationsRow {
    edited, reactions, thread, pinned_ms;
    imported_reactors if !imported_reactors.is_empty(),
    poll if poll.is_some(),
    followers if !followers.is_empty(),
} }

impl AnnotationsRow {
    /// Whether there are no annotations, so that no row is stored.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

impl Row for AnnotationsRow {}

/// The latest edit of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct EditMark {
    /// Seq of the newest edit.
    pub seq: u64,
    /// When it happened, milliseconds since the epoch.
    pub at_ms: u64,
    /// The number of edits, which is also the number of older versions kept.
    pub count: u64,
}

/// How many users reacted with one emoji.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReactionCount {
    /// The emoji.
    pub emoji: Emoji,
    /// The number of users.
    pub count: u64,
}

/// The summary of a thread, shown at its root message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
pub struct ThreadMark {
    /// The number of replies, including those deleted since.
    pub replies: u64,
    /// Seq of the newest reply.
    pub last_seq: u64,
    /// Seq of the newest end of a reply that [counts at its end](super::Extra::counts_at_end); 0: none.
    #[serde(default)]
    pub live_end_seq: u64,
    /// How many of `replies` were deleted from format 13 on.
    #[serde(default)]
    pub deleted: u64,
}

serialize_row! { ThreadMark {
    replies, last_seq;
    live_end_seq if *live_end_seq != 0,
    deleted if *deleted != 0,
} }

impl ThreadMark {
    /// A marker at this seq has read all replies.
    pub fn news_seq(self) -> u64 {
        self.last_seq.max(self.live_end_seq)
    }
}

/// What the deletion of a reply has done to its thread.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeletedReply {
    /// Seq of the thread's root.
    pub root: u64,
    /// [`ThreadMark::deleted`] afterwards.
    pub deleted: u64,
}

/// A message as it was before an edit. The key holds room, seq and the edit's number, from 1.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct VersionRow {
    /// When this version was written, milliseconds since the epoch.
    pub at_ms: u64,
    /// Its text.
    pub text: String,
    /// The rest of its content beside the text.
    pub content: Content,
    /// The cid of the edit that replaced it, if it had one.
    pub edited_by: Option<Cid>,
}

impl Row for VersionRow {}

/// One user's reaction to a message. The key holds room, seq, emoji and user.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReactionRow {
    /// When the user reacted, milliseconds since the epoch.
    pub at_ms: u64,
}

impl Row for ReactionRow {}

/// All reactions of one user to one message. The key holds room, user and seq.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MyReactionsRow {
    /// The emojis, in the order in which they were given.
    pub emojis: Vec<Emoji>,
}

impl Row for MyReactionsRow {}

/// The pinned messages of a room.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PinsRow {
    /// The pins, in the order in which they were set.
    pub pins: Vec<Pin>,
}

impl Row for PinsRow {}

/// One pinned message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pin {
    /// Seq of the message.
    pub seq: u64,
    /// Who pinned it.
    pub user: UserId,
    /// When it was pinned, milliseconds since the epoch.
    pub at_ms: u64,
}

/// A mention of a user, kept in the user's shard. The key holds the user and the mention's number.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MentionRow {
    /// The room of the message.
    pub room: RoomId,
    /// Seq of the message.
    pub seq: u64,
    /// Whether the mention still exists; it ends when the message is deleted or edited accordingly.
    pub state: super::Switch,
    /// Seq of the event that caused this state; updates that are not newer are dropped.
    pub room_seq: u64,
}

impl Row for MentionRow {}

/// A mention number in a row of its own: how many mentions a user has ever had, or the number of the mention
/// in one message.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MentionNumberRow {
    /// The number, from 1.
    pub number: u64,
}

impl Row for MentionNumberRow {}
