//! The commands to the replicated state machines, and their replies. These types are stored in raft entries
//! and sent between nodes. So a variant's number (its serde name) and the order of fields never change; new
//! fields come last, with `#[serde(default)]`. Golden bytes: `command/golden_tests.rs`.

mod account;
mod account_guard;
mod account_link;
mod bot;
mod contacts;
mod crowd;
mod file;
#[cfg(test)]
mod golden_bot_tests;
#[cfg(test)]
mod golden_crowd_tests;
#[cfg(test)]
mod golden_import_tests;
#[cfg(test)]
mod golden_message_tests;
#[cfg(test)]
mod golden_newcomer_tests;
#[cfg(test)]
mod golden_notification_tests;
#[cfg(test)]
mod golden_secret_tests;
#[cfg(test)]
mod golden_server_tests;
#[cfg(test)]
mod golden_split_tests;
#[cfg(test)]
mod golden_tests;
mod import;
mod import_item;
mod live;
mod message;
mod meta;
mod meta_refusal;
mod moderation;
#[cfg(test)]
mod moderation_tests;
mod notification;
mod own_webhook;
mod presence;
mod refusal;
mod reindex;
mod room;
mod second_factor;
mod secret;
mod server;
mod staff;
mod sweep;
#[cfg(test)]
mod timed_tests;
mod webhook;

use std::fmt;
use std::sync::Arc;

use madang_model::id::{DeviceKey, IdentityId, RoomId, UserId};
use madang_model::row::{Effect, UnreadCounts};
use serde::{Deserialize, Serialize};

pub use account::AccountOp;
pub use account_guard::{Announcement, GuardOp};
pub use account_link::AccountLinkOp;
pub use bot::BotOp;
pub use contacts::ContactOp;
pub use crowd::CrowdOp;
pub use file::FileOp;
pub use import::{ImportOp, ImportedMessage};
pub use import_item::{
    ImportItem, ImportKey, MergeCounts, MergedMember, MergedMessage, MergedThread, ReadPoint, RoomFinish,
    RoomStart,
};
pub use live::LiveOp;
pub use message::MessageOp;
pub use meta::serde_id;
pub use meta::{MetaOp, NewNode};
pub use meta_refusal::MetaRefusal;
pub use moderation::ModerationOp;
pub use notification::{
    InboxCorrection, NotificationDelivery, NotificationIntent, NotificationOp, PushTiming, QuietHoursChange,
    ReadNotifications,
};
pub use own_webhook::{OwnWebhookOp, WantedWebhook};
pub use presence::{PresenceOp, StatusChange};
pub use refusal::Refusal;
pub use reindex::ReindexOp;
pub use room::{BotEntry, MarkerMove, NewcomerOp, RoomOp, StaffRoomOp, StandsIn};
pub use second_factor::{CodeProof, SecondFactorOp};
pub use secret::{KeyPackageOp, SecretOp};
pub use server::{RoomSetup, ServerAccountOp, ServerRoomOp};
pub use staff::{Authority, StaffOp};
pub use sweep::{AccountSweep, SweepOp};
pub use webhook::{DeliveredUpTo, WebhookOp, WebhookTarget};

/// One command to a group, with its timestamp.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Command {
    /// The time of the command, milliseconds since the epoch.
    pub at_ms: u64,
    /// The operation.
    pub op: Op,
    /// Which clock `at_ms` is from.
    #[serde(default, skip_serializing_if = "StampedBy::is_node")]
    pub by: StampedBy,
}

/// Which clock a command's timestamp is from, which decides how far it is trusted. Commands of format 1 have the
/// node's clock, and all later ones the cluster's.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum StampedBy {
    /// The clock of the node that accepted the command. A room's event times never go back.
    #[default]
    #[serde(rename = "1")]
    Node,
    /// The clock that the nodes agree on. It is trusted: if it goes back, it was ahead before, and the
    /// timestamps written then are corrected.
    #[serde(rename = "2")]
    Cluster,
}

impl StampedBy {
    fn is_node(&self) -> bool {
        *self == Self::Node
    }
}

impl Command {
    /// A command stamped with one node's clock.
    pub fn by_node(at_ms: u64, op: Op) -> Self {
        Self { at_ms, op, by: StampedBy::Node }
    }

    /// A command stamped with the cluster's clock.
    pub fn by_cluster(at_ms: u64, op: Op) -> Self {
        Self { at_ms, op, by: StampedBy::Cluster }
    }
}

/// An operation, by the part of the state that it changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Op {
    /// An operation on a room.
    #[serde(rename = "1")]
    Room {
        /// The room.
        room: RoomId,
        /// Who sent the command.
        user: UserId,
        /// The operation.
        op: RoomOp,
    },
    /// An operation on a user's account.
    #[serde(rename = "2")]
    User {
        /// The account.
        user: UserId,
        /// The operation.
        op: AccountOp,
    },
    /// An effect from another shard's outbox; repeats are dropped.
    #[serde(rename = "3")]
    Effect(Effect),
    /// Deletes outbox rows of this shard whose effects were delivered.
    #[serde(rename = "4")]
    OutboxDone(Vec<u64>),
    /// An operation on META.
    #[serde(rename = "5")]
    Meta(MetaOp),
    /// Deletes obsolete rows or corrects timestamps; proposed by the shard's leader.
    #[serde(rename = "40")]
    Sweep(SweepOp),
    /// Rebuilds search names that an older build stored.
    #[serde(rename = "41")]
    Reindex(ReindexOp),
    /// All events up to this position of the shard's feed were looked at, and who they concern was told.
    /// Proposed by the shard's leader.
    #[serde(rename = "80")]
    Noticed(u64),
    /// Operations on the notifications of several users, applied in this order. One that is refused is left out. If a
    /// split has given away one of the users, the whole command is refused.
    #[serde(rename = "81")]
    Notifications(Vec<(UserId, NotificationOp)>),
    /// Give an identity a user name, if it still has the one in `instead_of`. Whoever comes later reads the name that
    /// was given.
    #[serde(rename = "100")]
    NameIdentity {
        /// The identity.
        identity: IdentityId,
        /// The new user name. The account is created afterwards.
        user: UserId,
        /// The name that it has: somebody else took it before the account was created. `None`: it has none.
        instead_of: Option<UserId>,
        /// Set if the account `instead_of` was the identity's own, and is deleted: tokens that were issued up to this
        /// time, in milliseconds since the epoch, do not open the new one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        tokens_until_ms: Option<u64>,
    },
    /// Give half of the shard's slots to a new shard; proposed by the shard's leader.
    #[serde(rename = "150")]
    Split(crate::split::SplitOp),
    /// An operation of the staff, or a report to it; applied in the staff shard.
    #[serde(rename = "60")]
    Staff {
        /// Who sent the command.
        by: UserId,
        /// Where the sender's staff role comes from.
        standing: Authority,
        /// The operation.
        op: StaffOp,
    },
    /// An operation on the webhook of a bot or of the product.
    #[serde(rename = "200")]
    OwnWebhook {
        /// The bot, or [`UserId::of_server`].
        owner: UserId,
        /// The operation.
        op: OwnWebhookOp,
    },
}

/// The reply to a command that was applied.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// Done, or already done before.
    #[serde(rename = "1")]
    Done {
        /// Ids of the effects that this command added to the shard's outbox.
        outbox: Vec<u64>,
    },
    /// The message is in the log.
    #[serde(rename = "2")]
    Sent {
        /// Its seq.
        seq: u64,
        /// Its time, milliseconds since the epoch.
        at_ms: u64,
        /// Whether it was there already.
        dup: Repeat,
    },
    /// The read position after the command.
    #[serde(rename = "3")]
    Read {
        /// All events up to this seq are read.
        read_seq: u64,
        /// The number of unread messages.
        unread: u64,
        /// How many of them mention the user.
        #[serde(default)]
        mentions: u64,
        /// How many of them stand only in threads.
        #[serde(default, skip_serializing_if = "is_zero")]
        unread_in_threads: u64,
    },
    /// The received position after the command.
    #[serde(rename = "60")]
    Received {
        /// All events up to this seq have reached a device.
        received_seq: u64,
    },
    /// How many messages of an import were not in the room before.
    #[serde(rename = "130")]
    Imported {
        /// The number.
        added: u64,
    },
    /// What [`ImportOp::Merge`] has changed, and the ids of its effects in the shard's outbox.
    #[serde(rename = "161")]
    Merged(MergeCounts, Vec<u64>),
    /// The read markers are moved. With the counts if nothing is unread; else only the log tells them.
    #[serde(rename = "131")]
    Marked(Option<Box<UnreadCounts>>),
    /// The code of a second factor is wrong or used, so its operation was not applied. This is no refusal, because the
    /// guess is stored.
    #[serde(rename = "180")]
    WrongCode,
    /// In place of `Done` or `WrongCode`, if the command has notified the user.
    #[serde(rename = "181")]
    Announced(Box<Announcement>),
    /// One key package for each of the claimed devices that exists.
    #[serde(rename = "250")]
    KeyPackages(Vec<(DeviceKey, bytes::Bytes)>),
    /// META has admitted the node.
    #[serde(rename = "4")]
    Joined {
        /// The node's id, never given to another node.
        node: u64,
    },
}

/// Whether a command was applied now or is a retry.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Repeat {
    /// Applied now.
    #[serde(rename = "1")]
    First,
    /// A retry: the answer refers to the earlier command.
    #[serde(rename = "2")]
    Again,
}

/// The result of a command. A refusal is an answer, not an error.
pub type Outcome = Result<Reply, Refusal>;

/// The commands of one raft entry.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandBatch {
    /// The commands, applied in this order.
    pub commands: Arc<Vec<Command>>,
}

impl fmt::Display for CommandBatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} commands", self.commands.len())
    }
}

impl Op {
    /// Approximate size of the command in an entry, in bytes; the batcher's limits count it.
    pub fn approx_bytes(&self) -> usize {
        const BASE: usize = 64;
        BASE + match self {
            Self::Room { op, .. } => op.approx_bytes(),
            Self::Sweep(op) => op.approx_bytes(),
            Self::OutboxDone(ids) => ids.len() * 9,
            Self::User { op: AccountOp::Server(op), .. } => 256 + op.approx_bytes(),
            Self::User { op: AccountOp::Bot(op), .. } => 256 + op.approx_bytes(),
            Self::User { op: AccountOp::KeyPackages(op), .. } => 256 + op.approx_bytes(),
            Self::User { op: AccountOp::SetSections { sections, .. }, .. } => {
                256 + madang_model::row::sections_bytes(sections)
            }
            Self::User { .. } => 256,
            Self::Notifications(page) => page.len() * 256,
            Self::Staff { op, .. } => op.approx_bytes(),
            Self::OwnWebhook { op, .. } => op.approx_bytes(),
            Self::Meta(MetaOp::SetSettings(settings)) => usize::try_from(settings.bytes()).unwrap_or(0),
            _ => 0,
        }
    }
}

/// For fields that were added later: older commands keep their bytes.
pub(super) fn is_zero(number: &u64) -> bool {
    *number == 0
}

/// Deserializes exactly `N` bytes.
fn fixed<'de, D: serde::Deserializer<'de>, const N: usize>(from: D) -> Result<[u8; N], D::Error> {
    let bytes = bytes::Bytes::deserialize(from)?;
    bytes
        .as_ref()
        .try_into()
        .map_err(|_| serde::de::Error::invalid_length(bytes.len(), &"a fixed number of bytes"))
}
