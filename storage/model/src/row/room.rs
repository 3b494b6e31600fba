//! Rooms, their members, and the record of sends.

use serde::{Deserialize, Serialize};

use super::{
    Feature, Features, MemberName, Nickname, ReadMarkers, Rights, RoomLife, RoomRetention, Row, Until,
};
use crate::id::UserId;
use crate::serialize_row;

/// A room's summary: everything that a room list shows, in one row.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct RoomRow {
    /// Direct, group or open.
    pub kind: RoomKind,
    /// Title, may be empty.
    pub title: String,
    /// Topic, may be empty.
    pub topic: String,
    /// When it was created, milliseconds since the epoch.
    pub created_ms: u64,
    /// Seq of the newest event; 0 only before the first one.
    pub last_seq: u64,
    /// Seq of the newest message, 0 if none.
    pub last_message_seq: u64,
    /// When the newest event happened, milliseconds since the epoch.
    pub last_event_ms: u64,
    /// The number of messages in the log that count as unread for who has not read them.
    pub messages: u64,
    /// The number of joined members.
    pub joined: u64,
    /// The number of users who are invited and have not answered.
    pub invited: u64,
    /// The two users of a direct room, in order; twice the same in a chat with oneself.
    pub pair: Option<(UserId, UserId)>,
    /// Seqs of the newest messages that mention everybody, oldest first; bounded.
    #[serde(default)]
    pub calls: Vec<u64>,
    /// Live, archived or deleted.
    #[serde(default)]
    pub life: RoomLife,
    /// URL of the room's picture, its id in a media service, or [`super::PictureRow::name`]; empty for none.
    #[serde(default)]
    pub picture: String,
    /// Which features are on.
    #[serde(default)]
    pub features: Features,
    /// The role that each right needs.
    #[serde(default)]
    pub rights: Rights,
    /// Slow mode: seconds between two messages of one member; 0: off.
    #[serde(default)]
    pub slow_mode_s: u32,
    /// The most members, invitations included.
    #[serde(default)]
    pub places_max: u64,
    /// The number of bans stored.
    #[serde(default)]
    pub bans: u64,
    /// The title as the directory sorts it, normalized by the node that accepted the command; empty if not
    /// listed.
    #[serde(default)]
    pub sort_title: String,
    /// How many of `messages` stand only in threads.
    #[serde(default)]
    pub messages_in_threads: u64,
    /// How long messages stay, and which are gone.
    #[serde(default)]
    pub retention: RoomRetention,
    /// Whether it has a [`super::ServerRoomRow`], so that lists look for none in vain.
    #[serde(default)]
    pub has_server_row: bool,
    /// Seq of the newest opening or end of a message that [counts at its end](super::Extra::counts_at_end). The counters
    /// are not exact for a marker before it.
    #[serde(default)]
    pub last_live_seq: u64,
    /// Whether it takes only messages that are encrypted by MLS, and has a [`super::SecretRoomRow`]. It never changes.
    #[serde(default)]
    pub is_secret: bool,
    /// Whether it has ever had a [`super::SubscriberRow`], so that messages look for none in vain.
    #[serde(default)]
    pub has_subscribers: bool,
    /// Whether only moderators and above take part.
    #[serde(default)]
    pub is_frozen: bool,
    /// The kinds of signals that its watchers may send.
    #[serde(default)]
    pub signals: Vec<String>,
}

impl RoomRow {
    /// Whether it is this user's chat with themselves.
    pub fn is_self_chat_of(&self, user: &UserId) -> bool {
        self.pair.as_ref().is_some_and(|(one, other)| one == user && other == user)
    }

    /// Whether people who have not joined may read and watch it.
    pub fn has_preview(&self) -> bool {
        self.kind == RoomKind::Open && self.life == RoomLife::Live && self.features.has(Feature::Preview)
    }

    /// A new room without events or members.
    pub fn new(kind: RoomKind, title: String, topic: String, created_ms: u64) -> Self {
        Self {
            kind,
            title,
            topic,
            created_ms,
            last_seq: 0,
            last_message_seq: 0,
            last_event_ms: 0,
            messages: 0,
            joined: 0,
            invited: 0,
            pair: None,
            calls: Vec::new(),
            life: RoomLife::Live,
            picture: String::new(),
            features: Features::default(),
            rights: Rights::of(kind),
            slow_mode_s: 0,
            places_max: kind.places(),
            bans: 0,
            sort_title: String::new(),
            messages_in_threads: 0,
            retention: RoomRetention::default(),
            has_server_row: false,
            last_live_seq: 0,
            is_secret: false,
            has_subscribers: false,
            is_frozen: false,
            signals: Vec::new(),
        }
    }
}

serialize_row! { RoomRow {
    kind, title, topic, created_ms, last_seq, last_message_seq, last_event_ms, messages, joined, invited, pair,
    calls, life, picture, features, rights, slow_mode_s, places_max, bans, sort_title;
    messages_in_threads if *messages_in_threads != 0,
    retention if !retention.is_empty(),
    has_server_row if *has_server_row,
    last_live_seq if *last_live_seq != 0,
    is_secret if *is_secret,
    has_subscribers if *has_subscribers,
    is_frozen if *is_frozen,
    signals if !signals.is_empty(),
} }

impl Row for RoomRow {}

/// One user's membership in a room.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct MemberRow {
    /// Joined or invited; a user outside the room has no row.
    pub state: MemberState,
    /// The member's role.
    pub role: Role,
    /// The room's read marker: all events up to this seq are read, but for replies in threads that the member follows.
    pub read_seq: u64,
    /// The number of messages in the room at `read_seq`.
    pub read_messages: u64,
    /// Seqs of the newest unread messages that mention this member by name, oldest first; bounded.
    #[serde(default)]
    pub mentions: Vec<u64>,
    /// All events up to this seq have reached a device of the member.
    #[serde(default)]
    pub received_seq: u64,
    /// The read position shown to others; it stops while the member's read position is private.
    #[serde(default)]
    pub shown_seq: u64,
    /// Until when the member is muted.
    #[serde(default)]
    pub muted: Until,
    /// When the member last sent a message, milliseconds since the epoch; used for slow mode.
    #[serde(default)]
    pub last_send_ms: u64,
    /// When the member was muted, milliseconds since the epoch; 0: muted for good, not muted, or unknown.
    #[serde(default)]
    pub muted_ms: u64,
    /// How many of `read_messages` stand only in threads.
    #[serde(default)]
    pub read_messages_in_threads: u64,
    /// The markers of threads.
    #[serde(default)]
    pub markers: ReadMarkers,
    /// In an open room, a copy of the display name as of the member's last message; empty without one.
    #[serde(default)]
    pub display_name: String,
    /// The name that the member has chosen in an open room.
    #[serde(default)]
    pub nickname: Option<Box<Nickname>>,
}

impl MemberRow {
    /// A new membership; everything up to `read_seq` counts as read.
    pub fn new(state: MemberState, role: Role, read_seq: u64, read_messages: u64) -> Self {
        let (received_seq, shown_seq) = (read_seq, read_seq);
        Self {
            state,
            role,
            read_seq,
            read_messages,
            mentions: Vec::new(),
            received_seq,
            shown_seq,
            muted: Until::OVER,
            last_send_ms: 0,
            muted_ms: 0,
            read_messages_in_threads: 0,
            markers: ReadMarkers::default(),
            display_name: String::new(),
            nickname: None,
        }
    }

    /// How the member is shown; `None`: by the profile.
    pub fn name(&self) -> Option<Box<MemberName>> {
        let text = self.nickname.as_ref().map_or(&self.display_name, |nickname| &nickname.text);
        if text.is_empty() {
            return None;
        }
        Some(Box::new(MemberName {
            text: text.clone(),
            is_nickname: self.nickname.is_some(),
            role: self.role,
        }))
    }

    /// The number of messages behind the room's marker that retention has left, deleted ones included.
    pub fn unread(&self, room: &RoomRow) -> u64 {
        room.messages.saturating_sub(self.read_messages.max(room.retention.expired.messages))
    }

    /// Whether a live message was opened or has ended behind the room's marker.
    pub fn is_before_live(&self, room: &RoomRow) -> bool {
        room.last_live_seq > self.read_seq.max(room.retention.expired.through)
    }

    /// Whether a message may be unread behind the room's marker.
    pub fn may_have_unread(&self, room: &RoomRow) -> bool {
        self.unread(room) > 0 || self.is_before_live(room)
    }

    /// How many of `unread` stand only in threads.
    pub fn unread_in_threads(&self, room: &RoomRow) -> u64 {
        let expired = room.retention.expired.messages_in_threads;
        room.messages_in_threads.saturating_sub(self.read_messages_in_threads.max(expired))
    }

    /// The number of unread messages that mention the member, by name or with everybody.
    pub fn unread_mentions(&self, room: &RoomRow) -> u64 {
        let read_seq = self.read_seq.max(room.retention.expired.through);
        let unread = |seq: &&u64| **seq > read_seq;
        let by_name = self.mentions.iter().filter(unread).count();
        let all = room.calls.iter().filter(unread).filter(|seq| !self.mentions.contains(seq)).count();
        (by_name + all) as u64
    }
}

serialize_row! { MemberRow {
    state, role, read_seq, read_messages, mentions, received_seq, shown_seq, muted, last_send_ms;
    muted_ms if *muted_ms != 0,
    read_messages_in_threads if *read_messages_in_threads != 0,
    markers if !markers.is_empty(),
    display_name if !display_name.is_empty(),
    nickname if nickname.is_some(),
} }

impl Row for MemberRow {}

/// The record of a send or edit, which recognizes retries. It lives as long as its message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SentRow {
    /// Seq of the message or of the edit event.
    pub seq: u64,
    /// When it was sent, milliseconds since the epoch.
    pub at_ms: u64,
    /// First 8 bytes of the SHA-256 of the content, to distinguish a retry from another message. `None` once
    /// the message is deleted, so that nothing about its content remains.
    pub hash: Option<u64>,
}

impl Row for SentRow {}

/// The kinds of rooms. The serde name is the number on disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum RoomKind {
    /// Exactly two users, or one alone; one plain and one secret room per pair.
    #[serde(rename = "1")]
    Direct,
    /// Joined by invitation only.
    #[serde(rename = "2")]
    Group,
    /// Listed in the directory; anybody may join.
    #[serde(rename = "3")]
    Open,
}

impl RoomKind {
    /// The default limit of members for a new room, invitations included.
    pub const fn places(self) -> u64 {
        match self {
            Self::Direct => 2,
            Self::Group => 100,
            Self::Open => 100_000,
        }
    }
}

/// Whether a member has joined or is only invited.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum MemberState {
    /// Has joined.
    #[serde(rename = "1")]
    Joined,
    /// Is invited and has not answered.
    #[serde(rename = "2")]
    Invited,
}

/// A member's role. A higher role includes the rights of all lower ones. The order of the variants is the
/// rank, not the number on disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Role {
    /// Sends messages.
    #[serde(rename = "1")]
    Member,
    /// Also moderates: may mute, remove and ban members.
    #[serde(rename = "4")]
    Moderator,
    /// Also changes the room's settings and assigns lower roles.
    #[serde(rename = "2")]
    Admin,
    /// Also deletes the room or transfers it; there is exactly one owner.
    #[serde(rename = "3")]
    Owner,
}

/// The record of something that an import has brought into a room. It outlives it, so that no import brings it back.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportedRow {
    /// Of a message its seq, and of all else a digest of what the import has said.
    pub value: u64,
}

impl Row for ImportedRow {}
