//! The rows of a shard's state: their types, and in [`table`] their tables and keys. Only the replicated state
//! machines in the cluster crate write them.
//!
//! Rows are MessagePack arrays. A field is only ever added at the end, with `#[serde(default)]`, and is left out
//! while it is empty ([`serialize_row`](crate::serialize_row)). A variant's number (its serde name) is never changed and
//! never reused. Golden bytes: `row/golden_tests.rs`.

mod access;
#[cfg(test)]
mod access_tests;
mod account;
mod account_guard;
mod account_link;
mod annotations;
mod archive;
mod bot;
mod button;
mod cached;
mod community;
mod contacts;
mod content;
mod crowd;
mod event;
mod file;
#[cfg(test)]
mod golden_bot_tests;
#[cfg(test)]
mod golden_crowd_tests;
#[cfg(test)]
mod golden_message_tests;
#[cfg(test)]
mod golden_notification_tests;
#[cfg(test)]
mod golden_people_tests;
#[cfg(test)]
mod golden_secret_tests;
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
mod revocation;
mod room;
mod room_activity;
mod room_settings;
mod saved;
mod second_factor;
mod secret;
mod sections;
mod serialize;
mod server;
mod staff;
mod suspension;
pub mod table;
mod webhook;

use std::any::type_name;
use std::fmt::Display;

use serde::Serialize;
use serde::de::DeserializeOwned;

pub use access::{BanRow, DefaultRoomMark, DefaultRoomsRow, FormerMemberRow, LinksRow, RoomLink, SweepRow};
pub use account::{AccountState, LeftRoomRow, LeftRoomsRow, SessionRow, UserRoomRow, UserRow};
pub use account_guard::{AccountChange, AccountGuardRow, WrongPasswords};
pub use account_link::{DisplacedSessionsRow, MailRow, OneTimeLink, ResetLinkMaker, ResetLinkRow};
pub use annotations::{
    AnnotationsRow, DeletedReply, EditMark, MentionNumberRow, MentionRow, MyReactionsRow, Pin, PinsRow,
    ReactionCount, ReactionRow, ThreadMark, VersionRow,
};
pub use archive::{ArchiveMark, ArchiveStage, ArchivedForRow, RecentArchiveRow};
pub use bot::{BotCommand, BotCommandsRow, BotScope, BotScopes, BotsRow};
pub use button::{Button, ButtonStyle};
pub use cached::CachedRow;
pub use community::{CommunityRow, CommunityValues, MessageLayout, SecondFactorDemand, SignUpMode, TeamLogo};
pub use contacts::{
    BlockRow, Blocked, ContactRow, ContactSettingsRow, ContactSide, DirectBlocksRow, Findable, ReadPrivacy,
    Relation,
};
pub use content::{
    AutomaticAuthor, Content, Everybody, Extra, Forward, InThread, Media, MediaPlace, Mentions, Switch,
};
pub use crowd::{MemberName, Nickname, NicknameRow, WatchTerms};
pub use event::{EditDetails, EditedTo, EventBody, EventRow};
pub use file::{
    FileDetails, FileHash, FileKind, FilePreview, FileRow, FileState, FileTotalRow, PictureRow, PreviewSize,
    StoredFile,
};
pub use identity::{AccountIdentityRow, FormerAccounts, IdentityRow, LateTokens};
pub use live::{LiveEnd, LiveState, OpenLive, OpenLiveRow};
pub use notification::{
    AccountNotifications, DeliveredNotification, InboxEntry, InboxRow, NotificationReason,
    NotificationSettingsRow, NotificationSubject, PushAddress, PushDevice, PushDueRow, PushLanguage,
    QueuedPushRow, QuietHours, RoomClass, RoomNotifications, ShownCounts, ShownInNotification, SubscriberRow,
};
pub use outbox::{Effect, EffectTarget, OutboxRow};
pub use own_webhook::{
    ListedWebhook, OwnDeliveryRow, OwnWebhookRow, OwnWebhooksRow, RefusedReply, UnreadPostedRow, UnreadPosts,
    WebhookVersion,
};
pub use poll::{Ballot, ChosenAnswers, Poll, PollChoice, PollTally, VoteRow};
pub use presence::{PresenceRow, Status, Visibility};
pub use read_markers::{ReadMarkers, ThreadCounts, ThreadMarker, UnreadCounts};
pub use retention::{DefaultRetention, ExpiredLog, Retention, RoomRetention};
pub use revocation::{RevocationRow, RevokedTokens};
pub use room::{ImportedRow, MemberRow, MemberState, Role, RoomKind, RoomRow, SentRow};
pub use room_activity::RoomActivity;
pub use room_settings::{Feature, Features, Right, Rights, RoomChange, RoomLife, Until};
pub use saved::{SavedEntry, SavedRow};
pub use second_factor::{AuthenticatorKey, RecoveryHash, SecondFactorRow};
pub use secret::{
    GroupEpoch, KeyPackagesRow, Roster, SecretCommitRow, SecretDevice, SecretMember, SecretRoomRow,
    SecretUserRow,
};
pub use sections::{SectionEntry, SectionsRow, sections_bytes};
pub use server::{CustomData, ServerAct, ServerRoomRow, UserPermit};
pub use staff::{
    AuditAction, AuditRow, Reason, ReportQuote, ReportRow, ReportState, ReportStep, ReportTarget,
    RoomAuditAction, StaffRole, StaffRow,
};
pub use suspension::{SuspendedRow, SuspensionRow};
pub use table::check_row;
pub use webhook::{ReceiverState, RoomWebhook, SigningSecret, WebhookTargetRow, WebhooksRow};

use crate::error::StorageError;

/// For fields that were added later: they are omitted while they are zero, so that older rows keep their
/// bytes.
fn is_zero(number: &u64) -> bool {
    *number == 0
}

/// The initial capacity of an encoder, enough for most rows: an empty buffer would grow six times.
const ROW_BYTES: usize = 192;

/// A value stored in one table.
pub trait Row: Serialize + DeserializeOwned + Clone + Send + Sync + 'static {
    fn encode(&self) -> Result<Vec<u8>, StorageError> {
        let mut bytes = Vec::new();
        self.encode_into(&mut bytes)?;
        Ok(bytes)
    }

    /// Replaces the content of `bytes`.
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) -> Result<(), StorageError> {
        bytes.clear();
        bytes.reserve(ROW_BYTES);
        rmp_serde::encode::write(bytes, self).map_err(|error| corrupt(type_name::<Self>(), &error))
    }

    /// Errors: [`StorageError::Corrupt`], with the name of the row's type.
    fn decode(bytes: &[u8]) -> Result<Self, StorageError> {
        crate::msgpack::from_slice(bytes).map_err(|error| corrupt(type_name::<Self>(), &error))
    }
}

fn corrupt(type_path: &str, error: &dyn Display) -> StorageError {
    let name = type_path.rsplit("::").next().unwrap_or(type_path);
    StorageError::Corrupt { what: format!("{name}: {error}") }
}
