//! Requests and responses of messages and history; the events of a room's log.

pub mod annotations;
pub mod buttons;
pub mod content;
pub mod live;
pub mod polls;
pub mod reading;
pub mod saved;

use std::collections::BTreeSet;
use std::sync::Arc;

use madang_model::id::{Cid, Emoji, LinkId, RoomId, UserId};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use utoipa::ToSchema;

use super::custom::Custom;
use super::fields::{Check, PageLimit};
use super::messages::buttons::{Button, check_buttons};
use super::messages::content::{Content, Mentions, Message};
use super::messages::live::LiveState;
use super::rooms::role::{Role, RoomKind};
use super::rooms::settings::Changed;
use crate::watching::NameInRoom;

/// The most users in `stop_by`.
const STOP_BY_MAX: usize = 20;

/// Sends a message.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Send {
    /// The room to send to.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// An id that the client chooses for this send, unique per user and room. A retry uses the same id.
    #[schema(value_type = String, min_length = 1, max_length = 64)]
    pub cid: Cid,
    /// The text, 1 to `limits.text_bytes_max` bytes. It may be empty with media or opaque content, or with `live`.
    pub text: String,
    /// The cid of the previous send, which must already be in the log.
    #[schema(value_type = Option<String>)]
    pub after: Option<Cid>,
    /// The content, if it is more than text.
    pub content: Option<Box<Content>>,
    /// The seq of the message that this one replies to.
    pub reply: Option<u64>,
    /// The seq of the thread's root, if this is a reply in a thread. The root must not be in a thread itself.
    pub thread: Option<u64>,
    /// The users that the message mentions.
    #[serde(default, deserialize_with = "crate::json::object")]
    pub mentions: Option<Mentions>,
    /// Custom data that the sender attaches to the message.
    pub custom: Option<Custom>,
    /// Up to 10 buttons below the message, from bots.
    pub buttons: Option<Vec<Button>>,
    /// Whether it is a live message, whose text continues with `append` and ends with `finish`.
    pub live: Option<bool>,
    /// With `live`: up to 20 users who may call `ask_to_stop`, beside the sender and moderators. If absent, the user whom the
    /// message answers may, or every member if it has neither `reply` nor `thread`.
    #[schema(value_type = Option<Vec<String>>)]
    pub stop_by: Option<Vec<UserId>>,
    /// Whether what is unread for the sender stays unread. Without it, a message marks its room or thread as read.
    pub keep_unread: Option<bool>,
}

impl Send {
    /// Whether it opens a live message.
    pub fn is_live(&self) -> bool {
        self.live == Some(true)
    }
}

impl Check for Send {
    fn check(&self) -> Result<(), String> {
        self.mentions.as_ref().map_or(Ok(()), Mentions::check)?;
        self.content.as_deref().map_or(Ok(()), Content::check)?;
        self.buttons.as_deref().map_or(Ok(()), check_buttons)?;
        if self.stop_by.as_ref().is_some_and(|users| !self.is_live() || users.len() > STOP_BY_MAX) {
            return Err(format!("field `stop_by`: up to {STOP_BY_MAX} users, and only with `live`"));
        }
        if self.is_live() && self.content.is_some() {
            return Err("field `content`: a live message is only text".into());
        }
        if self.text.is_empty()
            && !self.is_live()
            && !self.content.as_deref().is_some_and(Content::stands_alone)
        {
            return Err("field `text`: a message has at least one byte".into());
        }
        Ok(())
    }

    fn custom(&mut self) -> Option<&mut Custom> {
        self.custom.as_mut()
    }
}

/// The event that the request has logged. It is on stable storage.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Sent {
    /// Its position in the room's log.
    pub seq: u64,
    /// When it was logged.
    pub at_ms: u64,
    /// Whether the request changed nothing: it repeats an earlier one with the same cid, or what it requests has been
    /// true since the event `seq` or before.
    pub dup: bool,
}

/// Asks for a page of a room's log; without a position, for the newest page.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct History {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Return events before this seq, excluding it. Use only one of `before`, `after`, `around` and `from_ms`.
    pub before: Option<u64>,
    /// Return events after this seq, excluding it.
    pub after: Option<u64>,
    /// Return events centred on this seq.
    pub around: Option<u64>,
    /// Return events from this time on, as with `after`. The page is empty if all events are older. Messages that were imported
    /// behind newer ones are out of order, and can make it begin at another place.
    pub from_ms: Option<u64>,
    /// Events on the page, 1 to 200; 50 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 200)]
    pub limit: Option<PageLimit<200>>,
    /// Permits the newest page as this connection has received it, from a gateway's cache; later events are pushed. Set it
    /// only if the response to `connect` has `cache`. It has no effect over HTTP.
    pub cached: Option<bool>,
    /// Leaves out the events about who is in the room: `joined`, `left`, `invited`, `kicked`, `banned`, `unbanned`,
    /// `muted`, `unmuted`, `listening` and `watch_link_revoked`. One request looks at up to 2,000 events, so a page may be
    /// short or empty although there are more. Guests always read this way.
    pub skip_members: Option<bool>,
}

impl Check for History {
    fn check(&self) -> Result<(), String> {
        match [self.before, self.after, self.around].iter().flatten().count() {
            1 if self.from_ms.is_some() => {
                Err("field `from_ms`: not with `before`, `after` or `around`".into())
            }
            0 | 1 => Ok(()),
            _ => Err("fields `before`, `after`, `around`: only one of them at a time".into()),
        }
    }
}

/// An event on a page of history.
#[derive(Debug, Clone, Serialize)]
#[serde(untagged)]
pub enum HistoryEntry {
    /// Rendered for this reader alone.
    Own(Box<Event>),
    /// Already written as JSON, the same for all readers.
    Shared(Arc<RawValue>),
}

impl HistoryEntry {
    /// Its length as JSON, in bytes.
    pub fn bytes(&self) -> usize {
        match self {
            Self::Own(event) => serde_json::to_vec(event).map_or(0, |text| text.len()),
            Self::Shared(text) => text.get().len(),
        }
    }
}

impl PartialEq for HistoryEntry {
    /// Compares the JSON that the reader gets.
    fn eq(&self, other: &Self) -> bool {
        let text = |entry: &Self| serde_json::to_string(entry).ok();
        text(self) == text(other)
    }
}

/// A page of a room's log, oldest first.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub struct Page {
    /// The events.
    #[schema(value_type = Vec<Event>)]
    pub events: Vec<HistoryEntry>,
    /// Whether there are more events in the requested direction (for `around`: older ones).
    pub more: bool,
    /// Present and true while a shard has no majority or this node is cut off: the response may be outdated.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub stale: bool,
    /// Present and true if the page is from a gateway's cache, as the request has permitted.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub cached: bool,
    /// With `skip_members`, but not with `around`: the page stands for the log from this seq on. Give it as `before` for
    /// the next older page.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_seq: Option<u64>,
    /// With `from_seq`: the page stands for the log through this seq. Give it as `after` for the next newer page.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub through_seq: Option<u64>,
}

/// One entry of a room's log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Event {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Its position in the room's log: 1, 2, 3 … without gaps.
    pub seq: u64,
    /// When it was logged.
    pub at_ms: u64,
    /// The user who caused it.
    #[schema(value_type = String)]
    pub user: UserId,
    /// Only in posts to the product's webhook: `sub` in that user's tokens, if it is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// What happened.
    #[serde(flatten)]
    pub kind: EventKind,
}

/// What happened. "The user" is the `user` of the event.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum EventKind {
    /// The user sent a message.
    Message(Box<Message>),
    /// The user edited a message.
    Edited {
        /// The seq of the message.
        target: u64,
        /// The sender's own id for the edit, if there is one.
        #[serde(skip_serializing_if = "Option::is_none")]
        #[schema(value_type = Option<String>)]
        cid: Option<Cid>,
        /// The new text; absent if the message was edited again or deleted since.
        #[serde(skip_serializing_if = "Option::is_none")]
        text: Option<String>,
        /// The new data, for an opaque message.
        #[serde(skip_serializing_if = "Option::is_none")]
        data: Option<String>,
        /// The users that the new text mentions.
        #[serde(skip_serializing_if = "Option::is_none")]
        mentions: Option<Mentions>,
        /// Present if this event ends a live message: how it ended. The message then does not count as edited.
        #[serde(skip_serializing_if = "Option::is_none")]
        live: Option<LiveState>,
        /// With `live`: the user who has stopped it.
        #[serde(skip_serializing_if = "Option::is_none")]
        #[schema(value_type = Option<String>)]
        stopped_by: Option<UserId>,
        /// The buttons that the message has now; `[]`: none. If absent, they stay.
        #[serde(skip_serializing_if = "Option::is_none")]
        buttons: Option<Vec<Button>>,
        /// The custom data that the message has now. If absent, it stays.
        #[serde(skip_serializing_if = "Option::is_none")]
        custom: Option<Custom>,
    },
    /// The user deleted a message.
    Deleted {
        /// The seq of the message.
        target: u64,
        /// For a reply in a thread: the seq of the root.
        #[serde(skip_serializing_if = "Option::is_none")]
        thread: Option<u64>,
        /// With `thread`: the root's `replies.deleted` afterwards.
        #[serde(skip_serializing_if = "Option::is_none")]
        thread_deleted: Option<u64>,
    },
    /// The user added or removed a reaction.
    Reacted {
        /// The seq of the message.
        target: u64,
        /// The emoji.
        #[schema(value_type = String)]
        emoji: Emoji,
        /// Whether it was added.
        on: bool,
        /// How many people react with this emoji after that.
        count: u64,
    },
    /// The user pinned or unpinned a message.
    Pinned {
        /// The seq of the message.
        target: u64,
        /// Whether it was pinned.
        on: bool,
    },
    /// The user voted in a poll, or changed or withdrew a vote. In a secret poll, `user` has no meaning.
    Voted {
        /// The seq of the poll.
        target: u64,
        /// The indexes of the answers that the user has chosen now; absent in a secret poll.
        #[serde(skip_serializing_if = "Option::is_none")]
        #[schema(value_type = Option<Vec<u32>>)]
        answers: Option<BTreeSet<u8>>,
        /// The votes for each answer after that.
        counts: Vec<u64>,
        /// How many people have voted after that.
        voters: u64,
    },
    /// The user ended a poll.
    PollEnded {
        /// The seq of the poll.
        target: u64,
    },
    /// The user pressed a button.
    Pressed {
        /// The seq of the message.
        target: u64,
        /// The id of the button.
        button: String,
        /// Present and true if the press has removed the button.
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        #[schema(required = false)]
        once: bool,
    },
    /// The user changed the group of a secret room. `secret_commit` returns the commit.
    Commit {
        /// The committer's own id for the commit.
        #[schema(value_type = String)]
        cid: Cid,
        /// The seq of the commit before it; 0: there is none.
        previous: u64,
        /// Present and true if it starts a new group.
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        #[schema(required = false)]
        restart: bool,
    },
    /// The user's devices have reached a secret room, or have changed. `secret_room` returns them.
    Devices {},
    /// The user edited a message of a secret room, or reacted to it.
    SecretChange {
        /// The sender's own id for the change.
        #[schema(value_type = String)]
        cid: Cid,
        /// The seq of the message.
        target: u64,
        /// The encrypted change, base64.
        data: String,
    },
    /// The room was created.
    Created {
        /// Its kind.
        room_kind: RoomKind,
        /// Its title.
        title: String,
    },
    /// The user joined.
    Joined {},
    /// The user left the room, or declined an invitation.
    Left {},
    /// The user invited another user.
    Invited {
        /// The invited user.
        #[schema(value_type = String)]
        target: UserId,
    },
    /// The user kicked a member.
    Kicked {
        /// The kicked member.
        #[schema(value_type = String)]
        target: UserId,
    },
    /// The user changed a member's role.
    Role {
        /// The member.
        #[schema(value_type = String)]
        target: UserId,
        /// The new role.
        role: Role,
    },
    /// The user changed or removed a member's nickname in an open room.
    Named {
        /// The member.
        #[schema(value_type = String)]
        target: UserId,
        /// How the member is shown now. Absent if the member has left.
        #[serde(skip_serializing_if = "Option::is_none")]
        now: Option<NameInRoom>,
    },
    /// The user revoked a watch link.
    WatchLinkRevoked {
        /// The id of the link.
        #[schema(value_type = String)]
        link: LinkId,
    },
    /// The user changed the room's profile or settings; only changed fields are present.
    Changed(Changed),
    /// The user banned somebody.
    Banned {
        /// The banned user.
        #[schema(value_type = String)]
        target: UserId,
        /// When the ban ends; 9007199254740991: never.
        until_ms: u64,
        /// The reason, shown to people; may be empty.
        reason: String,
    },
    /// The user lifted a ban.
    Unbanned {
        /// The user whose ban was lifted.
        #[schema(value_type = String)]
        target: UserId,
    },
    /// The user muted a member.
    Muted {
        /// The muted member.
        #[schema(value_type = String)]
        target: UserId,
        /// When the mute ends; 9007199254740991: never.
        until_ms: u64,
    },
    /// The user unmuted a member.
    Unmuted {
        /// The member.
        #[schema(value_type = String)]
        target: UserId,
    },
    /// The user archived the room: it is read-only now.
    Archived {},
    /// The user took the room out of the archive.
    Unarchived {},
    /// The user deleted the room. This is its last event.
    RoomDeleted {},
    /// The user created or took over a webhook that receives the room's events.
    Listening {
        /// The webhook's name.
        name: String,
    },
    /// Retention has removed the room's oldest events. No user caused this, so `user` has no meaning.
    Expired {
        /// The seq of the oldest event that is left.
        before: u64,
    },
}
