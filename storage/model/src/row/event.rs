//! The events in a room's log.

use serde::{Deserialize, Serialize};

use super::{
    AutomaticAuthor, Button, ChosenAnswers, CustomData, DeletedReply, Extra, LiveEnd, Mentions, Role,
    RoomChange, RoomKind, Row, Switch, Until, is_zero,
};
use crate::id::{Cid, Emoji, LinkId, UserId};
use crate::serialize_row;

/// One event of a room (the key holds room and seq).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EventRow {
    /// The time of the command, milliseconds since the epoch.
    pub at_ms: u64,
    /// Who caused it.
    pub user: UserId,
    /// Position in the shard's feed: without gaps over all rooms of the shard, from 1.
    pub pos: u64,
    /// The number of messages in the room up to and including this event, without those that are never unread.
    pub messages: u64,
    /// What happened.
    pub body: EventBody,
    /// How many of `messages` stand only in threads.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub messages_in_threads: u64,
}

impl EventRow {
    /// The user who is no longer in the room behind this event.
    pub fn removed_user(&self) -> Option<&UserId> {
        match &self.body {
            EventBody::Left => Some(&self.user),
            EventBody::Kicked { target } | EventBody::Banned { target, .. } => Some(target),
            _ => None,
        }
    }

    /// The member whose name in an open room is shown with this event.
    pub fn named_user(&self) -> Option<&UserId> {
        match &self.body {
            EventBody::Message { .. } => Some(&self.user),
            EventBody::Named { target } | EventBody::Role { target, .. } => Some(target),
            _ => None,
        }
    }

    /// Whether it says how this user has reacted or voted. The event of a secret vote names who asked.
    pub fn is_reaction_or_vote_of(&self, user: &UserId) -> bool {
        self.user == *user
            && matches!(self.body, EventBody::Reacted { .. } | EventBody::Voted { answers: Some(_), .. })
    }
}

impl Row for EventRow {}

/// The kinds of events. The serde name is the number on disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum EventBody {
    /// A user sent a message.
    #[serde(rename = "1")]
    Message {
        /// The cid of the send.
        cid: Cid,
        /// The text, including all edits.
        text: String,
        /// Content beside the text.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        extra: Option<Box<Extra>>,
    },
    /// The room was created.
    #[serde(rename = "2")]
    Created {
        /// The kind of room.
        kind: RoomKind,
        /// The title at creation.
        title: String,
    },
    /// The user joined.
    #[serde(rename = "3")]
    Joined,
    /// The user left, or declined an invitation.
    #[serde(rename = "4")]
    Left,
    /// The user invited `target`.
    #[serde(rename = "5")]
    Invited {
        /// Who was invited.
        target: UserId,
    },
    /// The user removed `target` from the room.
    #[serde(rename = "6")]
    Kicked {
        /// Who was removed.
        target: UserId,
    },
    /// The user gave `target` a role.
    #[serde(rename = "7")]
    Role {
        /// The member whose role changed.
        target: UserId,
        /// The new role.
        role: Role,
    },
    /// The room's title, topic, picture or settings changed.
    #[serde(rename = "8")]
    Changed(Box<RoomChange>),
    /// The user banned `target`; a member is removed too.
    #[serde(rename = "40")]
    Banned {
        /// Who was banned.
        target: UserId,
        /// When the ban ends.
        until: Until,
        /// The reason, for people to read; may be empty.
        reason: String,
    },
    /// The user lifted the ban of `target`.
    #[serde(rename = "41")]
    Unbanned {
        /// The user whose ban was lifted.
        target: UserId,
    },
    /// The user muted or unmuted `target`.
    #[serde(rename = "42")]
    Muted {
        /// The member concerned.
        target: UserId,
        /// When the mute ends; [`Until::OVER`]: unmuted.
        until: Until,
    },
    /// The user archived the room, which makes it read-only.
    #[serde(rename = "43")]
    Archived,
    /// The user restored the room from the archive.
    #[serde(rename = "44")]
    Unarchived,
    /// The user deleted the room: its last event.
    #[serde(rename = "45")]
    RoomDeleted,
    /// Replaces a deleted message in the log.
    #[serde(rename = "20")]
    Tombstone {
        /// The cid of the send.
        cid: Cid,
        /// Seq of the root of the thread that it was in.
        thread: Option<u64>,
        /// Who deleted it.
        by: UserId,
        /// When it was deleted, milliseconds since the epoch.
        deleted_ms: u64,
        /// As [`Extra::imported_id`].
        #[serde(default, skip_serializing_if = "Option::is_none")]
        imported_id: Option<String>,
    },
    /// The user edited a message.
    #[serde(rename = "21")]
    Edited {
        /// Seq of the message.
        target: u64,
        /// The cid of the edit, if it had one.
        cid: Option<Cid>,
        /// The message after this edit; `None`: it was edited again or deleted since.
        now: Option<Box<EditedTo>>,
    },
    /// The user deleted a message.
    #[serde(rename = "22")]
    Deleted {
        /// Seq of the message.
        target: u64,
        /// Its thread, if that has counted the deletion.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        thread: Option<DeletedReply>,
    },
    /// The user added or removed a reaction.
    #[serde(rename = "23")]
    Reacted {
        /// Seq of the message.
        target: u64,
        /// The emoji.
        emoji: Emoji,
        /// Added or removed.
        to: Switch,
        /// The number of users with this reaction afterwards.
        count: u64,
    },
    /// The user pinned or unpinned a message.
    #[serde(rename = "24")]
    Pinned {
        /// Seq of the message.
        target: u64,
        /// Pinned or unpinned.
        to: Switch,
    },
    /// Retention has removed the beginning of the log.
    #[serde(rename = "140")]
    Expired {
        /// Everything up to this seq was removed earlier.
        after: u64,
        /// The seq of the oldest event that is left.
        before: u64,
    },
    /// The user made or took over a webhook to which the room's events are posted.
    #[serde(rename = "141")]
    Listening {
        /// The webhook's name.
        name: String,
    },
    /// Somebody voted, changed a vote or took it back. In an open poll that is the user. In a secret one the user is
    /// who asked, so that nothing that reads the log can tell the voter.
    #[serde(rename = "152")]
    Voted {
        /// Seq of the poll.
        target: u64,
        /// The user's choice now; `None`: the poll is secret.
        answers: Option<ChosenAnswers>,
        /// The votes for each answer afterwards.
        counts: Vec<u64>,
        /// The number of voters afterwards.
        voters: u64,
    },
    /// The user ended a poll.
    #[serde(rename = "153")]
    PollEnded {
        /// Seq of the poll.
        target: u64,
    },
    /// The user pressed a button of a message.
    #[serde(rename = "160")]
    Pressed {
        /// Seq of the message.
        target: u64,
        /// The cid of the press.
        cid: Cid,
        /// The button's id.
        button: String,
        /// Whether the press has removed the button.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        once: bool,
    },
    /// The user changed or removed the nickname of `target`. The name is only in the member's row.
    #[serde(rename = "161")]
    Named {
        /// The member.
        target: UserId,
    },
    /// The user revoked a watch link.
    #[serde(rename = "162")]
    WatchLinkRevoked {
        /// The link.
        link: LinkId,
    },
    /// The user began a new epoch of a secret room. The rest is in a [`super::SecretCommitRow`].
    #[serde(rename = "250")]
    Commit {
        /// The cid of the commit.
        cid: Cid,
        /// Seq of the commit before it; 0: none.
        previous: u64,
        /// Whether it begins a new MLS group.
        is_restart: bool,
    },
    /// The user's devices have arrived in a secret room, or have changed.
    #[serde(rename = "251")]
    Devices,
    /// The user edited a message of a secret room, or reacted to it. Only members can tell which.
    #[serde(rename = "252")]
    SecretChange {
        /// The cid of the send.
        cid: Cid,
        /// Seq of the message.
        target: u64,
        /// An `MLSMessage`, base64.
        data: String,
    },
}

/// The content of a message after an edit.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct EditedTo {
    /// The new text.
    pub text: String,
    /// The new data of an opaque message, base64.
    pub data: Option<String>,
    /// Who is mentioned.
    pub mentions: Mentions,
    /// Set by the room if the edit ends a message that was written live.
    #[serde(default)]
    pub live: Option<LiveEnd>,
    /// What else it says. Edits before format 12 may lack it.
    #[serde(default)]
    pub details: Option<EditDetails>,
}

serialize_row! { EditedTo {
    text, data, mentions;
    live if live.is_some(),
    details if details.is_some(),
} }

/// What an edit says beside its text.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EditDetails {
    /// Whether it says nothing of text, data and mentions. A command then keeps them. An event is then the end of a live
    /// message that was edited since.
    pub is_without_text: bool,
    /// The buttons from now on; `None`: they stay.
    pub buttons: Option<Vec<Button>>,
    /// The custom data from now on; `None`: it stays.
    pub custom: Option<CustomData>,
    /// Who has stopped the live message that the event ends.
    pub stopped_by: Option<UserId>,
}

impl EditDetails {
    /// The value to store in an event: `None` if it says nothing.
    pub fn if_any(self) -> Option<Self> {
        (self != Self::default()).then_some(self)
    }
}

impl EditedTo {
    /// Whether `text`, `data` and `mentions` mean anything.
    pub fn has_text(&self) -> bool {
        self.details.as_ref().is_none_or(|details| !details.is_without_text)
    }

    /// The buttons from now on; `None`: they stay.
    pub fn buttons(&self) -> Option<&Vec<Button>> {
        let at_end = self.live.as_ref().map(|end| &end.buttons).filter(|buttons| !buttons.is_empty());
        at_end.or_else(|| self.details.as_ref()?.buttons.as_ref())
    }

    /// The custom data from now on; `None`: it stays.
    pub fn custom(&self) -> Option<&CustomData> {
        let at_end = self.live.as_ref().and_then(|end| end.custom.as_ref());
        at_end.or_else(|| self.details.as_ref()?.custom.as_ref())
    }

    /// Approximate size in bytes, without the mentions.
    pub fn approx_bytes(&self) -> usize {
        let buttons: usize = self.buttons().into_iter().flatten().map(Button::approx_bytes).sum();
        let custom = self.custom().map_or(0, |custom| custom.0.len());
        self.text.len() + self.data.as_ref().map_or(0, String::len) + buttons + custom
    }
}

impl EventBody {
    /// Whether it is a message that came from another program. It notifies nobody.
    pub fn is_imported(&self) -> bool {
        self.is_never_unread() || self.imported_id().is_some()
    }

    /// Whether it is a message from a program that does not say who has read it.
    pub fn is_never_unread(&self) -> bool {
        matches!(self, Self::Message { extra: Some(extra), .. } if extra.automatic == Some(AutomaticAuthor::Import))
    }

    /// The id that a message had in the program from which it was imported, also after its deletion.
    pub fn imported_id(&self) -> Option<&str> {
        match self {
            Self::Message { extra: Some(extra), .. } => extra.imported_id.as_deref(),
            Self::Tombstone { imported_id, .. } => imported_id.as_deref(),
            _ => None,
        }
    }

    /// Whether it only says who is in the room, or may be. Watchers do not get such events.
    pub fn is_about_members(&self) -> bool {
        matches!(
            self,
            Self::Joined
                | Self::Left
                | Self::Invited { .. }
                | Self::Kicked { .. }
                | Self::Banned { .. }
                | Self::Unbanned { .. }
                | Self::Muted { .. }
                | Self::Listening { .. }
                | Self::WatchLinkRevoked { .. }
        )
    }

    /// Whether it is a message, deleted or not.
    pub fn is_message(&self) -> bool {
        matches!(self, Self::Message { .. } | Self::Tombstone { .. })
    }

    /// Approximate size in bytes, beside what every event has.
    pub fn approx_bytes(&self) -> usize {
        match self {
            Self::Message { text, extra, .. } => {
                text.len() + extra.as_ref().map_or(0, |extra| extra.approx_bytes())
            }
            Self::Created { title, .. } => title.len(),
            Self::Changed(change) => change.approx_bytes(),
            Self::Banned { reason, .. } => reason.len(),
            Self::Listening { name } => name.len(),
            Self::Pressed { button, .. } => button.len(),
            Self::SecretChange { data, .. } => data.len(),
            Self::Voted { counts, .. } => size_of_val(counts.as_slice()),
            Self::Edited { now: Some(now), .. } => now.approx_bytes() + now.mentions.users.len() * 16,
            _ => 0,
        }
    }
}
