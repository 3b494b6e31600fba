//! Operations on rooms.

use madang_model::id::{Cid, LinkId, LinkSecret, UserId};
use madang_model::row::{Extra, ReadPrivacy, Role, RoomKind};
use serde::{Deserialize, Serialize};

use super::{CrowdOp, FileOp, ImportOp, LiveOp, MessageOp, ModerationOp, SecretOp, ServerRoomOp, WebhookOp};

/// An operation on a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum RoomOp {
    /// Create the room.
    #[serde(rename = "1")]
    Create {
        /// Direct, group or open.
        kind: RoomKind,
        /// Title, may be empty.
        title: String,
        /// Topic, may be empty.
        topic: String,
        /// Who to invite; for a direct room exactly the other user.
        members: Vec<UserId>,
        /// The title as the directory sorts it, computed by the node that accepts the command.
        #[serde(default)]
        sort_title: String,
    },
    /// Create the sender's chat with themselves: a direct room with one member.
    #[serde(rename = "148")]
    CreateSelfChat,
    /// Delete that room, because the account was deleted.
    #[serde(rename = "149")]
    DeleteSelfChat,
    /// Leave a direct room of two users. The other one keeps it.
    #[serde(rename = "163")]
    CloseDirect,
    /// Bring both users back into their direct room.
    #[serde(rename = "164")]
    ReopenDirect,
    /// Send a message.
    #[serde(rename = "2")]
    Send {
        /// The client-chosen id of this send, which makes retries idempotent.
        cid: Cid,
        /// The text.
        text: String,
        /// The cid of a send that must be in the log before this one.
        after: Option<Cid>,
        /// Content beside the text.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        extra: Option<Box<Extra>>,
        /// Where clients show it. Other than [`StandsIn::Room`] only with `extra`.
        #[serde(default, skip_serializing_if = "StandsIn::is_room")]
        stands_in: StandsIn,
    },
    /// An operation on an existing message.
    #[serde(rename = "20")]
    Message(MessageOp),
    /// An operation on uploaded files.
    #[serde(rename = "21")]
    File(FileOp),
    /// Join the room, or accept an invitation.
    #[serde(rename = "3")]
    Join,
    /// Leave the room, or decline an invitation.
    #[serde(rename = "4")]
    Leave,
    /// Invite a user.
    #[serde(rename = "5")]
    Invite(UserId),
    /// Remove a member.
    #[serde(rename = "6")]
    Kick(UserId),
    /// Change a member's role.
    #[serde(rename = "7")]
    SetRole(UserId, Role),
    /// Move the read position to this seq.
    #[serde(rename = "9")]
    MarkRead(u64),
    /// An operation of a moderator or admin.
    #[serde(rename = "40")]
    Moderation(ModerationOp),
    /// Join through an invitation link.
    #[serde(rename = "41")]
    JoinByLink(LinkSecret),
    /// An operation for people who are new to the cluster.
    #[serde(rename = "153")]
    Newcomer(NewcomerOp),
    /// Move the read position to this seq without showing it to others.
    #[serde(rename = "60")]
    MarkReadPrivately(u64),
    /// Everything up to this seq has reached a device of the member.
    #[serde(rename = "61")]
    MarkReceived(u64),
    /// Decline an invitation. Unlike `Leave`, it never removes a joined member.
    #[serde(rename = "62")]
    Decline,
    /// Leave a room of any kind but a direct one, also an archived one, because the account was deleted.
    #[serde(rename = "90")]
    LeaveForGood {
        /// The joined member who becomes the owner if the sender is.
        successor: Option<UserId>,
    },
    /// An operation on a webhook.
    #[serde(rename = "110")]
    Webhook(WebhookOp),
    /// An operation of an import.
    #[serde(rename = "130")]
    Import(ImportOp),
    /// Bring a bot into the room, unless its owner is banned or muted there.
    #[serde(rename = "131")]
    BotEnters {
        /// The bot's owner.
        owner: UserId,
        /// How it enters.
        entry: BotEntry,
    },
    /// An operation of the cluster's staff, who need not be in the room. The node that accepts it checks the sender.
    #[serde(rename = "132")]
    ByStaff(StaffRoomOp),
    /// Move a read marker.
    #[serde(rename = "133")]
    Mark(MarkerMove, ReadPrivacy),
    /// An operation of a product's server. The sender is [`UserId::of_server`]; the node that accepts it checks the key.
    /// Its messages are ordinary sends with [`Extra::server`].
    #[serde(rename = "160")]
    ByServer {
        /// The name of the key, for the audit log.
        key: String,
        /// The operation.
        op: ServerRoomOp,
    },
    /// End a message that is written live, in the name of its sender, or ask for that.
    #[serde(rename = "161")]
    Live(LiveOp),
    /// An ordinary operation that a server key runs: as the sender, or as the owner of a room that a key has made if the
    /// sender is [`UserId::of_server`]. The node that accepts it checks the key.
    #[serde(rename = "162")]
    ByKey {
        /// The name of the key, for the audit log.
        key: String,
        /// The operation.
        op: Box<RoomOp>,
    },
    /// The same as the owner of any room that is not secret. The node that accepts it checks that the key governs the room,
    /// or the message.
    #[serde(rename = "170")]
    ByOwningKey {
        /// The name of the key, for the audit log.
        key: String,
        /// The operation.
        op: Box<RoomOp>,
    },
    /// An operation that shows something to the others, and that by itself is accepted from a muted member. This refuses
    /// it first.
    #[serde(rename = "165")]
    UnlessMuted(Box<RoomOp>),
    /// An operation for a room with a crowd.
    #[serde(rename = "171")]
    Crowd(CrowdOp),
    /// An operation on a secret room.
    #[serde(rename = "250")]
    Secret(SecretOp),
}

/// A move of a member's read markers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum MarkerMove {
    /// Everything up to this seq is read, in threads too.
    #[serde(rename = "1")]
    All(u64),
    /// The same without the threads that the member follows.
    #[serde(rename = "2")]
    Room(u64),
    /// The replies that stand only in one thread are read.
    #[serde(rename = "3")]
    Thread {
        /// Seq of the thread's root.
        root: u64,
        /// Up to this seq.
        seq: u64,
    },
    /// The message at this seq is unread again, with what follows it where it stands. Receipts stay.
    #[serde(rename = "4")]
    Unread(u64),
    /// The member follows the thread with this root, and its replies notify.
    #[serde(rename = "5")]
    Follow(u64),
    /// The thread with this root is read, and only a mention or the member's own act makes the member follow it again.
    #[serde(rename = "6")]
    Unfollow(u64),
}

/// How a room takes in people who are new to the cluster. The node that accepts it checks who is an admin of the staff.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum NewcomerOp {
    /// Create a link that is also an invitation to sign up. A repeat with the same secret changes nothing.
    #[serde(rename = "1")]
    MakeLink {
        /// The secret that admits people.
        secret: LinkSecret,
        /// For how long it does, counted from the command's time; `None`: until it is revoked.
        for_ms: Option<u64>,
        /// The most people that it admits, with an account or without; `None`: any number.
        uses_max: Option<u32>,
    },
    /// Take a use of such a link for the account that the sender is about to create. Joining takes no further one.
    #[serde(rename = "2")]
    TakeUse(LinkSecret),
    /// Give the use back, because the sender did not get the user name.
    #[serde(rename = "3")]
    ReturnUse(LinkId),
    /// Make the sender a member of a default room, unless that was done before.
    #[serde(rename = "4")]
    BringIn {
        /// The admin who marked the room.
        by: UserId,
    },
    /// The same without an event in the room's log.
    #[serde(rename = "5")]
    BringInQuietly {
        /// The admin who marked the room.
        by: UserId,
    },
}

/// The ways into a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum BotEntry {
    /// As [`RoomOp::Join`].
    #[serde(rename = "1")]
    Join,
    /// As [`RoomOp::JoinByLink`].
    #[serde(rename = "2")]
    Link(LinkSecret),
    /// As [`RoomOp::Invite`].
    #[serde(rename = "3")]
    Invite(UserId),
}

impl BotEntry {
    /// The operation by which a person enters this way.
    pub fn of_person(&self) -> RoomOp {
        match self {
            Self::Join => RoomOp::Join,
            Self::Link(secret) => RoomOp::JoinByLink(*secret),
            Self::Invite(user) => RoomOp::Invite(user.clone()),
        }
    }
}

/// What the staff does to a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum StaffRoomOp {
    /// Delete the message at this seq.
    #[serde(rename = "1")]
    DeleteMessage(u64),
    /// Make the room read-only.
    #[serde(rename = "2")]
    Archive,
    /// Restore the room from the archive.
    #[serde(rename = "3")]
    Unarchive,
    /// Delete the room.
    #[serde(rename = "4")]
    Delete,
    /// Like [`Self::DeleteMessage`], and the message's thread counts the deletion.
    #[serde(rename = "5")]
    DeleteCounted(u64),
}

/// Where a sent message stands, which decides how it is counted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum StandsIn {
    /// In the room. Before format 4 this is said of all messages.
    #[default]
    #[serde(rename = "1")]
    Room,
    /// Only in its thread.
    #[serde(rename = "2")]
    Thread,
    /// Where its `extra` says. A reply reads its thread and makes followers of it; a forward, and a reply that stands
    /// only in its thread, read nothing of the room. Not for imports.
    #[serde(rename = "3")]
    ByContent,
    /// The same for the opening of a live message, which then counts at its end.
    #[serde(rename = "4")]
    ByContentAtEnd,
}

impl StandsIn {
    /// Where a message with this content beside its text stands.
    pub fn of(extra: &Extra) -> Self {
        if extra.is_only_in_thread() { Self::Thread } else { Self::Room }
    }

    fn is_room(&self) -> bool {
        *self == Self::Room
    }
}

impl RoomOp {
    /// The operation itself, without a key or a condition around it.
    pub fn without_key(&self) -> &Self {
        match self {
            Self::ByKey { op, .. } | Self::ByOwningKey { op, .. } | Self::UnlessMuted(op) => op.without_key(),
            op => op,
        }
    }

    /// Approximate size in bytes, beside what every command has.
    pub(super) fn approx_bytes(&self) -> usize {
        match self {
            Self::Send { text, extra, .. } => {
                text.len() + extra.as_ref().map_or(0, |extra| extra.approx_bytes())
            }
            Self::Message(op) => op.approx_bytes(),
            Self::File(op) => op.approx_bytes(),
            Self::Webhook(WebhookOp::Post { text, .. }) => text.len(),
            Self::Create { members, topic, .. } => members.len() * 32 + topic.len(),
            Self::Moderation(op) => op.approx_bytes(),
            Self::Import(op) => op.approx_bytes(),
            Self::Secret(op) => op.approx_bytes(),
            Self::Live(op) => op.approx_bytes(),
            Self::ByServer { op, .. } => op.approx_bytes(),
            Self::ByKey { key, op } | Self::ByOwningKey { key, op } => key.len() + op.approx_bytes(),
            Self::UnlessMuted(op) => op.approx_bytes(),
            Self::Crowd(_) => 256,
            _ => 0,
        }
    }

    /// Whether other members see its effect, so that a block between the users of a direct room prevents it.
    pub fn is_blockable(&self) -> bool {
        !matches!(
            self,
            Self::MarkRead(_)
                | Self::MarkReadPrivately(_)
                | Self::MarkReceived(_)
                | Self::Mark(..)
                | Self::CloseDirect
                | Self::Message(MessageOp::Delete { .. } | MessageOp::DeleteCounted { .. })
                | Self::File(FileOp::Report { .. } | FileOp::Hold { .. })
        )
    }
}
