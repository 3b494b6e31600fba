//! The rows of a shard's state: the value of each table and how its key is built. Only the replicated state
//! machines in the cluster crate write them.
//!
//! Rows are MessagePack arrays. A field is only ever added at the end, with `#[serde(default)]`, and is left out
//! while it is empty ([`serialize_row`](crate::serialize_row)). A variant's number (its serde name) is never changed and
//! never reused. Golden bytes: `row/golden_tests.rs`.

mod access;
#[cfg(test)]
mod access_tests;
mod account;
mod annotations;
mod bot;
mod button;
mod check;
mod contacts;
mod content;
mod event;
mod file;
#[cfg(test)]
mod golden_bot_tests;
#[cfg(test)]
mod golden_message_tests;
#[cfg(test)]
mod golden_notification_tests;
#[cfg(test)]
mod golden_people_tests;
#[cfg(test)]
mod golden_server_tests;
#[cfg(test)]
mod golden_tests;
mod identity;
mod live;
mod notification;
mod outbox;
mod own_webhook;
mod poll;
mod presence;
mod read_markers;
mod retention;
mod room;
mod room_activity;
mod room_settings;
mod saved;
mod serialize;
mod server;
mod staff;
mod suspension;
mod webhook;

use std::any::type_name;
use std::fmt::Display;

use serde::Serialize;
use serde::de::DeserializeOwned;

pub use access::{BanRow, DefaultRoomMark, DefaultRoomsRow, FormerMemberRow, LinksRow, RoomLink, SweepRow};
pub use account::{AccountState, LeftRoomRow, LeftRoomsRow, SessionRow, UserRoomRow, UserRow};
pub use annotations::{
    AnnotationsRow, EditMark, MentionNumberRow, MentionRow, MyReactionsRow, Pin, PinsRow, ReactionCount,
    ReactionRow, ThreadMark, VersionRow,
};
pub use bot::{BotCommand, BotCommandsRow, BotScope, BotScopes, BotsRow};
pub use button::{Button, ButtonStyle};
pub use check::check_row;
pub use contacts::{
    BlockRow, Blocked, ContactRow, ContactSettingsRow, ContactSide, DirectBlocksRow, Findable, ReadPrivacy,
    Relation,
};
pub use content::{
    AutomaticAuthor, Content, Everybody, Extra, Forward, InThread, Media, MediaPlace, Mentions, Switch,
};
pub use event::{EditedTo, EventBody, EventRow};
pub use file::{
    FileDetails, FileHash, FileKind, FilePreview, FileRow, FileState, FileTotalRow, PictureRow, PreviewSize,
    StoredFile,
};
pub use identity::{AccountIdentityRow, FormerAccounts, IdentityRow, LateTokens};
pub use live::{LiveEnd, LiveState, OpenLive, OpenLiveRow};
pub use notification::{
    DeliveredNotification, InboxEntry, InboxRow, NotificationReason, NotificationSettingsRow,
    NotificationSubject, PushAddress, PushDevice, PushDueRow, PushLanguage, QueuedPushRow, QuietHours,
    RoomNotifications, ShownInNotification,
};
pub use outbox::{Effect, EffectTarget, OutboxRow};
pub use own_webhook::{ListedWebhook, OwnDeliveryRow, OwnWebhookRow, OwnWebhooksRow, WebhookVersion};
pub use poll::{Ballot, ChosenAnswers, Poll, PollChoice, PollTally, VoteRow};
pub use presence::{PresenceRow, Status, Visibility};
pub use read_markers::{ReadMarkers, ThreadCounts, ThreadMarker, UnreadCounts};
pub use retention::{DefaultRetention, ExpiredLog, Retention, RoomRetention};
pub use room::{MemberRow, MemberState, Role, RoomKind, RoomRow, SentRow};
pub use room_activity::RoomActivity;
pub use room_settings::{Feature, Features, Right, Rights, RoomChange, RoomLife, Until};
pub use saved::{SavedEntry, SavedRow};
pub use server::{CustomData, ServerAct, ServerRoomRow};
pub use staff::{
    AuditAction, AuditRow, Reason, ReportQuote, ReportRow, ReportState, ReportStep, ReportTarget,
    RoomAuditAction, StaffRole, StaffRow,
};
pub use suspension::{SuspendedRow, SuspensionRow};
pub use webhook::{ReceiverState, RoomWebhook, SigningSecret, WebhookTargetRow, WebhooksRow};

use crate::error::StorageError;

/// The tables of a shard. Numbers are on disk: never renumber a table, never reuse a retired number.
pub mod table {
    // 6 is retired: it held the directory of open rooms by id.

    /// Applied raft position, membership, event counter.
    pub const SHARD: u8 = 1;
    /// room → [`super::RoomRow`].
    pub const ROOM: u8 = 2;
    /// room, user → [`super::MemberRow`].
    pub const MEMBER: u8 = 3;
    /// room, seq → [`super::EventRow`].
    pub const ROOM_LOG: u8 = 4;
    /// room, user, cid → [`super::SentRow`]: recognizes repeated sends and edits.
    pub const SENT: u8 = 5;
    /// user → [`super::UserRow`].
    pub const USER: u8 = 7;
    /// user, session → [`super::SessionRow`].
    pub const SESSION: u8 = 8;
    /// user, room → [`super::UserRoomRow`].
    pub const USER_ROOM: u8 = 9;
    /// outbox id → [`super::OutboxRow`].
    pub const OUTBOX: u8 = 10;
    /// user, number → [`super::LeftRoomRow`]: the rooms that a user left most recently.
    pub const LEFT_ROOM: u8 = 11;
    /// user → [`super::LeftRoomsRow`].
    pub const LEFT_ROOMS: u8 = 12;
    /// user → [`super::PresenceRow`].
    pub const PRESENCE: u8 = 60;
    /// room, user → [`super::BanRow`].
    pub const BAN: u8 = 30;
    /// room → [`super::LinksRow`].
    pub const LINKS: u8 = 31;
    /// room, link, user → empty: who has joined through which link.
    pub const LINK_USE: u8 = 32;
    /// room, user → [`super::FormerMemberRow`].
    pub const FORMER_MEMBER: u8 = 33;
    /// key prefix → [`super::SweepRow`]: rows to delete in the background.
    pub const SWEEP: u8 = 34;
    /// normalized title, 0, room → empty: the directory of open rooms.
    pub const DIRECTORY: u8 = 35;
    /// user, other user → [`super::ContactRow`].
    pub const CONTACT: u8 = 40;
    /// user, other user → [`super::BlockRow`].
    pub const BLOCK: u8 = 41;
    /// direct room → [`super::DirectBlocksRow`]: which of the two users blocks the other.
    pub const DIRECT_BLOCKS: u8 = 42;
    /// user → [`super::ContactSettingsRow`].
    pub const CONTACT_SETTINGS: u8 = 43;
    /// normalized name, user → empty: users that every search finds.
    pub const NAME: u8 = 44;
    /// normalized name, user → empty: users found only by those who share a room with them.
    pub const HIDDEN_NAME: u8 = 51;
    /// user → [`super::StaffRow`].
    pub const STAFF: u8 = 45;
    /// report → [`super::ReportRow`].
    pub const REPORT: u8 = 46;
    /// state, time, report → empty: the queue of reports for the staff.
    pub const REPORT_QUEUE: u8 = 47;
    /// time, number → [`super::AuditRow`].
    pub const AUDIT: u8 = 48;
    /// user → [`super::SuspensionRow`], in the staff shard.
    pub const SUSPENSION: u8 = 49;
    /// user → [`super::SuspendedRow`], in the user's shard.
    pub const SUSPENDED: u8 = 50;
    /// room, seq → [`super::AnnotationsRow`]: edits, reactions, thread and pin of a message.
    pub const ANNOTATIONS: u8 = 20;
    /// room, seq, number → [`super::VersionRow`]: a message before each edit.
    pub const VERSION: u8 = 21;
    /// room, seq, emoji, user → [`super::ReactionRow`]: who reacted.
    pub const REACTION: u8 = 22;
    /// room, user, seq → [`super::MyReactionsRow`].
    pub const MY_REACTIONS: u8 = 23;
    /// room, root, seq → empty: the replies of a thread.
    pub const THREAD: u8 = 24;
    /// room → [`super::PinsRow`].
    pub const PINS: u8 = 25;
    /// user, number → [`super::MentionRow`]: the newest mentions of a user in all rooms.
    pub const MENTION: u8 = 26;
    /// user, room, seq → [`super::MentionNumberRow`]: the number of the mention in that message.
    pub const MENTION_AT: u8 = 27;
    /// user → [`super::MentionNumberRow`]: the number of the newest mention.
    pub const MENTIONS: u8 = 28;
    /// user → [`super::SavedRow`].
    pub const SAVED: u8 = 129;

    /// room, file → [`super::FileRow`].
    pub const FILE: u8 = 70;
    /// time, room, file → empty: files that no message has named yet.
    pub const WAITING_FILE: u8 = 71;
    /// room, user → [`super::FileTotalRow`]: the size of a user's files in a room.
    pub const FILE_TOTAL: u8 = 72;
    /// user, room → [`super::FileTotalRow`]: the same, in the user's shard.
    pub const USER_FILES: u8 = 73;
    /// user → [`super::FileTotalRow`]: the sum over all rooms.
    pub const USER_FILES_SUM: u8 = 74;
    /// user → [`super::PictureRow`].
    pub const PICTURE: u8 = 75;
    /// room → [`super::PictureRow`]: the picture that was uploaded for a room.
    pub const ROOM_PICTURE: u8 = 130;

    /// user → [`super::NotificationSettingsRow`].
    pub const NOTIFICATION_SETTINGS: u8 = 80;
    /// user → [`super::InboxRow`].
    pub const INBOX: u8 = 81;
    /// time, user, subject → [`super::QueuedPushRow`]: notifications that wait, by the time when they are due.
    pub const PUSH_QUEUE: u8 = 82;
    /// user, subject → [`super::PushDueRow`]: when the notification about it is due, and how far the user was called.
    pub const PUSH_DUE: u8 = 83;

    /// `links` → [`super::LinksRow`]: the invitations to sign up, in the staff shard.
    pub const SIGN_UP_LINKS: u8 = 90;
    /// link, 0, user → empty: who has signed up with which invitation.
    pub const SIGN_UP_USE: u8 = 91;
    /// user → [`super::SweepRow`]: deleted accounts that are still in rooms or in lists of others.
    pub const DELETED_ACCOUNT: u8 = 92;
    /// `rooms` → [`super::DefaultRoomsRow`], in the staff shard.
    pub const DEFAULT_ROOMS: u8 = 134;
    /// room, user → empty: who was brought into a default room, which happens once.
    pub const BROUGHT_IN: u8 = 135;

    /// identity → [`super::IdentityRow`], in the identity's shard.
    pub const IDENTITY: u8 = 100;
    /// user → [`super::AccountIdentityRow`], in the user's shard.
    pub const ACCOUNT_IDENTITY: u8 = 101;
    /// user → [`super::BotsRow`]: the user's bots.
    pub const BOTS: u8 = 110;
    /// bot → [`super::SuspendedRow`]: the suspension of its owner.
    pub const OWNER_SUSPENDED: u8 = 111;
    /// room → [`super::WebhooksRow`].
    pub const WEBHOOKS: u8 = 112;
    /// room, webhook → [`super::WebhookTargetRow`].
    pub const WEBHOOK_TARGET: u8 = 113;
    /// room, seq, user → [`super::VoteRow`].
    pub const VOTE: u8 = 124;
    /// room → [`super::ServerRoomRow`].
    pub const SERVER_ROOM: u8 = 160;
    /// room, user → [`super::OpenLiveRow`]: the messages that a sender is still writing.
    pub const OPEN_LIVE: u8 = 161;
    /// bot → [`super::BotCommandsRow`].
    pub const BOT_COMMANDS: u8 = 162;
    /// `webhooks` → [`super::OwnWebhooksRow`], in the staff shard.
    pub const OWN_WEBHOOKS: u8 = 200;
    /// owner → [`super::OwnWebhookRow`], in the staff shard.
    pub const OWN_WEBHOOK: u8 = 201;
    /// room, owner → [`super::OwnDeliveryRow`].
    pub const OWN_DELIVERY: u8 = 202;

    /// The tables whose keys begin with a user and whose rows are deleted with the account, after its rooms and
    /// contacts.
    pub const ACCOUNT_TABLES: [u8; 3] = [LEFT_ROOM, MENTION, MENTION_AT];

    /// The tables whose keys begin with a room's id and whose rows are deleted with the room.
    pub const ROOM_TABLES: [u8; 20] = [
        ROOM_LOG,
        SENT,
        ANNOTATIONS,
        VERSION,
        REACTION,
        MY_REACTIONS,
        THREAD,
        PINS,
        BAN,
        LINKS,
        LINK_USE,
        BROUGHT_IN,
        FORMER_MEMBER,
        FILE_TOTAL,
        WEBHOOKS,
        WEBHOOK_TARGET,
        VOTE,
        SERVER_ROOM,
        OPEN_LIVE,
        OWN_DELIVERY,
    ];
}

/// For fields that were added later: they are omitted while they are zero, so that older rows keep their
/// bytes.
fn is_zero(number: &u64) -> bool {
    *number == 0
}

/// The initial capacity of an encoder, enough for most rows: an empty buffer would grow six times.
const ROW_BYTES: usize = 192;

/// A value stored in one table.
pub trait Row: Serialize + DeserializeOwned {
    fn encode(&self) -> Result<Vec<u8>, StorageError> {
        let mut bytes = Vec::with_capacity(ROW_BYTES);
        rmp_serde::encode::write(&mut bytes, self).map_err(|error| corrupt(type_name::<Self>(), &error))?;
        Ok(bytes)
    }

    /// Errors: [`StorageError::Corrupt`], with the name of the row's type.
    fn decode(bytes: &[u8]) -> Result<Self, StorageError> {
        rmp_serde::from_slice(bytes).map_err(|error| corrupt(type_name::<Self>(), &error))
    }
}

fn corrupt(type_path: &str, error: &dyn Display) -> StorageError {
    let name = type_path.rsplit("::").next().unwrap_or(type_path);
    StorageError::Corrupt { what: format!("{name}: {error}") }
}
