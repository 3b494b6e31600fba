//! What pushes show of rooms and users. The service returns many of these values in its responses too.

mod presence;

use std::collections::BTreeMap;
use std::sync::Arc;

use futures_util::future::BoxFuture;
use madang_cluster::Freshness;
use madang_model::id::{FileId, RoomId, SessionId, UserId};
use madang_model::row::{
    MemberRow, MemberState, NotificationReason, NotificationSubject, PushLanguage, Retention, Role,
    RoomNotifications, RoomRow, UnreadCounts, Until, UserRoomRow,
};
use madang_model::serialize_row;
use madang_rules::event::RoomEvent;
use serde::{Deserialize, Serialize};

pub use presence::{Attention, Availability, VisiblePresence};

/// The taps of a crowd, by their kind.
pub type Signals = BTreeMap<String, u64>;

/// Shows a room to somebody who has entered it. The service implements it, since it knows who may see what.
pub trait RoomViewer: Send + Sync + 'static {
    /// A room as a user sees it, including everything that was acknowledged in it before the call. `None`: the
    /// user may not see it (any more).
    fn room_view<'a>(
        &'a self,
        user: &'a UserId,
        room: &'a RoomId,
    ) -> BoxFuture<'a, Result<Option<RoomView>, Unreadable>>;

    /// What is unread for a user in a room, just as current. `None`: the user is not in it.
    fn unread_counts<'a>(
        &'a self,
        user: &'a UserId,
        room: &'a RoomId,
    ) -> BoxFuture<'a, Result<Option<UnreadCounts>, Unreadable>> {
        Box::pin(async move { Ok(self.room_view(user, room).await?.and_then(|view| Some(view.my?.counts))) })
    }
}

/// A room could not be read, so it cannot be shown now.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the room cannot be shown: {0}")]
pub struct Unreadable(pub String);

/// The public profile of a user.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProfileView {
    /// The user id, which is also the login name.
    pub user: UserId,
    /// The display name.
    pub display_name: String,
    /// When the account was created, in milliseconds since the epoch.
    pub created_ms: u64,
    /// Whether the account was deleted.
    pub deleted: bool,
    /// The id of the user's picture.
    pub picture: Option<FileId>,
    /// Who owns it, if it is a bot.
    pub bot_owner: Option<UserId>,
    /// What a server has stored with the user, as compact JSON.
    pub custom: Option<String>,
}

/// A room as one user sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomView {
    /// Its id.
    pub room: RoomId,
    /// Its row.
    pub head: RoomRow,
    /// The names of the other members, if it is a group without a title.
    pub default_title: Option<String>,
    /// Which messages stay: by the room's own limits and those of the operator.
    pub kept: Retention,
    /// The newest message.
    pub last: Option<Arc<RoomEvent>>,
    /// If that stands only in its thread: the newest message of the room itself.
    pub last_in_room: Option<Arc<RoomEvent>>,
    /// The caller's own state in the room.
    pub my: Option<OwnMembership>,
    /// The other user in a direct room.
    pub peer: Option<ProfileView>,
    /// The name by which a server knows the room.
    pub key: Option<String>,
    /// What a server has stored with the room, as compact JSON.
    pub custom: Option<String>,
    /// Whether it may be outdated.
    pub freshness: Freshness,
}

/// A user's own state in a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnMembership {
    /// Joined or invited.
    pub state: MemberState,
    /// The user's role.
    pub role: Role,
    /// How far the user has read, and what is unread.
    pub counts: UnreadCounts,
    /// Until when the user is muted.
    pub muted: Until,
    /// The user's nickname in an open room.
    pub nickname: Option<String>,
    /// Until when the user wants no notifications of the room.
    pub quiet: Until,
    /// When the user pinned the room, milliseconds since the epoch; 0: it is not pinned.
    pub pinned_ms: u64,
    /// Which messages call the user.
    pub notify: RoomNotifications,
}

impl OwnMembership {
    /// From the member's row, with the default settings.
    pub fn new(row: &MemberRow, counts: UnreadCounts) -> Self {
        let (quiet, pinned_ms, notify) = Default::default();
        let MemberRow { state, role, muted, .. } = *row;
        let nickname = row.nickname.as_ref().map(|nickname| nickname.text.clone());
        Self { state, role, counts, muted, nickname, quiet, pinned_ms, notify }
    }

    /// Takes the settings from the row of the room in the user's list.
    pub fn set_from(&mut self, entry: Option<UserRoomRow>) {
        if let Some(entry) = entry {
            self.quiet = entry.quiet;
            self.pinned_ms = entry.pinned_ms;
            self.notify = entry.notify;
        }
    }
}

/// Whether a user types.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Typing {
    /// The user begins or continues to type.
    #[serde(rename = "1")]
    On,
    /// The user has stopped without sending.
    #[serde(rename = "2")]
    Off,
}

/// New text of a live message. It travels between nodes: the order of its fields never changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LivePart {
    pub room: RoomId,
    /// The message's seq.
    pub seq: u64,
    /// How many bytes of the whole text are before it.
    pub offset: u64,
    pub text: String,
    /// The newest seq of the room when the part came.
    pub after_seq: u64,
}

/// A notification for the open pages of a user. It also travels between nodes: the order of its fields never changes.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct PageNotification {
    /// Who is called.
    pub to: UserId,
    /// The id of the notification, which each repeat keeps.
    pub id: String,
    /// What it is about.
    pub subject: NotificationSubject,
    /// Why.
    pub reason: NotificationReason,
    /// Who caused it.
    pub by: UserId,
    /// Seq of the event in the room; 0: none.
    pub seq: u64,
    /// When it happened, milliseconds since the epoch.
    pub at_ms: u64,
    /// The first line.
    pub title: String,
    /// The rest; may be empty.
    pub body: String,
    /// The language of fixed words.
    pub language: PushLanguage,
    /// The absolute number for the badge.
    pub badge: u32,
    /// What it does to the notification about the same subject; `None`: it is a new one.
    #[serde(default)]
    pub change: Option<NotificationChange>,
    /// For the devices that have subscribed with another language. From format 16 on.
    #[serde(default)]
    pub translations: Vec<NotificationTranslation>,
}

serialize_row! { PageNotification {
    to, id, subject, reason, by, seq, at_ms, title, body, language, badge;
    change if change.is_some(),
    translations if !translations.is_empty(),
} }

/// The text of a [`PageNotification`] for one device.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NotificationTranslation {
    /// The device.
    pub session: SessionId,
    /// The first line.
    pub title: String,
    /// The rest.
    pub body: String,
    /// The language of fixed words.
    pub language: PushLanguage,
}

/// What happens to a notification that a device shows. It travels between nodes: the numbers never change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum NotificationChange {
    /// It gets other words.
    #[serde(rename = "1")]
    Replaced,
    /// It goes.
    #[serde(rename = "2")]
    Closed,
}

/// Why the server has ended a watch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WatchEnd {
    /// The user was a member, and is none any more.
    Left,
    /// The user was banned.
    Banned,
    /// Only members may read the room.
    Closed,
    /// The room was deleted.
    Deleted,
}
