//! The content of a message beside its text.

use serde::{Deserialize, Serialize};

use super::{Button, CustomData, LiveState, Poll};
use crate::id::{FileId, LinkId, RoomId, UserId};
use crate::serialize_row;

/// Everything that a message may carry beside its text. A plain message has none of it and stores no bytes
/// for it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
pub struct Extra {
    /// The type of content, if it is more than text.
    #[serde(default)]
    pub content: Content,
    /// Seq of the message that it replies to.
    #[serde(default)]
    pub reply: Option<u64>,
    /// Its position in a thread.
    #[serde(default)]
    pub thread: Option<InThread>,
    /// Who is mentioned.
    #[serde(default)]
    pub mentions: Mentions,
    /// The original message, if this one is forwarded.
    #[serde(default)]
    pub forward: Option<Forward>,
    /// What wrote it, if it was no person.
    #[serde(default)]
    pub automatic: Option<AutomaticAuthor>,
    /// Data of the sender's own.
    #[serde(default)]
    pub custom: Option<CustomData>,
    /// Its buttons.
    #[serde(default)]
    pub buttons: Vec<Button>,
    /// The name of the server key that sent it. Clients learn only that there is one.
    #[serde(default)]
    pub server: Option<String>,
    /// How far it is, if it is or was written live.
    #[serde(default)]
    pub live: Option<LiveState>,
    /// Seq of the edit that ended its writing, assigned by the room; 0: none.
    #[serde(default)]
    pub live_end_seq: u64,
    /// Whether it is unread from that edit on, and not from its opening; assigned by the room.
    #[serde(default)]
    pub counts_at_end: bool,
    /// Who may stop its writing, beside its sender and moderators; `None`: whom it answers.
    #[serde(default)]
    pub stop_by: Option<Vec<UserId>>,
    /// Who has stopped it, assigned by the room.
    #[serde(default)]
    pub stopped_by: Option<UserId>,
    /// Whether sending it has marked nothing as read for its sender.
    #[serde(default)]
    pub keeps_unread: bool,
    /// The id that it had in the program from which it was imported. From format 16 on.
    #[serde(default)]
    pub imported_id: Option<String>,
}

serialize_row! { Extra {
    content, reply, thread, mentions, forward;
    automatic if automatic.is_some(),
    custom if custom.is_some(),
    buttons if !buttons.is_empty(),
    server if server.is_some(),
    live if live.is_some(),
    live_end_seq if live.is_some(),
    counts_at_end if *counts_at_end,
    stop_by if stop_by.is_some(),
    stopped_by if stopped_by.is_some(),
    keeps_unread if *keeps_unread,
    imported_id if imported_id.is_some(),
} }

/// What wrote a message that no person wrote.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AutomaticAuthor {
    /// A bot: the event's user.
    #[serde(rename = "110")]
    Bot,
    /// A webhook of the room. The event's user is [`UserId::of_webhooks`].
    #[serde(rename = "111")]
    Webhook {
        /// The webhook.
        id: LinkId,
        /// The name shown with the message.
        name: String,
    },
    /// An import, in the name of the event's user, who said it in another program. It is never unread.
    #[serde(rename = "130")]
    Import,
}

impl Extra {
    /// The value to store: `None` for a plain message.
    pub fn boxed(self) -> Option<Box<Self>> {
        (self != Self::default()).then(|| Box::new(self))
    }

    /// Whether its sender still appends to it. Until then it is not indexed, calls nobody, and its mentions do not count.
    pub fn is_being_written(&self) -> bool {
        self.live == Some(LiveState::Writing)
    }

    /// The seq that a marker must reach to read the message at `seq`. It is `seq` while the message is being written.
    pub fn news_seq(&self, seq: u64) -> u64 {
        if self.counts_at_end { self.live_end_seq.max(seq) } else { seq }
    }

    /// Whether clients show the message only in its thread. One that also answers the root stands in the room
    /// too.
    pub fn is_only_in_thread(&self) -> bool {
        self.thread.is_some_and(|thread| self.reply != Some(thread.root))
    }

    /// The root of its thread, if it stands only there.
    pub fn only_thread(&self) -> Option<u64> {
        self.thread.filter(|_| self.is_only_in_thread()).map(|thread| thread.root)
    }

    /// Whether its sender had the room in sight, and so has read it.
    pub fn reads_room(&self) -> bool {
        self.forward.is_none() && !self.keeps_unread && !self.is_only_in_thread()
    }

    /// Approximate size in bytes.
    pub fn approx_bytes(&self) -> usize {
        const BASE: usize = 32;
        let buttons: usize = self.buttons.iter().map(Button::approx_bytes).sum();
        let custom = self.custom.as_ref().map_or(0, |custom| custom.0.len());
        let users = self.mentions.users.len() + self.stop_by.as_ref().map_or(0, Vec::len);
        let imported_id = self.imported_id.as_ref().map_or(0, String::len);
        BASE + self.content.approx_bytes() + users * 16 + buttons + custom + imported_id
    }
}

/// The type of a message. The serde name is the number on disk.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Content {
    /// Text only.
    #[default]
    #[serde(rename = "1")]
    Text,
    /// A picture. The text is its caption and may be empty, as for all media.
    #[serde(rename = "2")]
    Image(Media),
    /// A voice message.
    #[serde(rename = "3")]
    Voice(Media),
    /// Any other file.
    #[serde(rename = "4")]
    File(Media),
    /// An announcement by the room's moderators.
    #[serde(rename = "5")]
    System,
    /// An end-to-end encrypted message; the server does not interpret it.
    #[serde(rename = "6")]
    Opaque {
        /// The encryption scheme of the clients.
        scheme: String,
        /// The encrypted data, base64.
        data: String,
        /// The encrypted file of a message in a secret room.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        file: Option<FileId>,
    },
    /// A poll. The text is its question.
    #[serde(rename = "17")]
    Poll(Poll),
}

impl Content {
    /// Approximate size in bytes.
    pub fn approx_bytes(&self) -> usize {
        match self {
            Self::Text | Self::System => 0,
            Self::Image(media) | Self::Voice(media) | Self::File(media) => media.approx_bytes(),
            Self::Opaque { scheme, data, .. } => scheme.len() + data.len(),
            Self::Poll(poll) => poll.answers.iter().map(String::len).sum(),
        }
    }
}

/// A picture, a voice message or a file: what it is, and where it is stored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Media {
    /// Where it is stored.
    pub place: MediaPlace,
    /// Its file name; may be empty.
    pub name: String,
    /// Its MIME type, may be empty.
    pub mime: String,
    /// Its size in bytes.
    #[serde(default)]
    pub bytes: Option<u64>,
    /// Width in pixels.
    #[serde(default)]
    pub width: Option<u32>,
    /// Height in pixels.
    #[serde(default)]
    pub height: Option<u32>,
    /// Playing time, in milliseconds.
    #[serde(default)]
    pub duration_ms: Option<u64>,
    /// How loud a voice message is over time: at most [`Self::WAVEFORM_MAX`] values from 0 to 100.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub waveform: Vec<u8>,
}

impl Media {
    /// The most values of a waveform.
    pub const WAVEFORM_MAX: usize = 64;

    /// Approximate size in bytes.
    pub fn approx_bytes(&self) -> usize {
        let place = match &self.place {
            MediaPlace::Url(text) | MediaPlace::Id(text) => text.len(),
            MediaPlace::File(_) => size_of::<FileId>(),
        };
        place + self.name.len() + self.mime.len() + self.waveform.len()
    }
}

/// Where media is stored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum MediaPlace {
    /// At this URL.
    #[serde(rename = "1")]
    Url(String),
    /// In the media service that the clients use, under this id.
    #[serde(rename = "2")]
    Id(String),
    /// On the nodes that hold the room.
    #[serde(rename = "3")]
    File(FileId),
}

/// A message's position in a thread.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct InThread {
    /// Seq of the thread's root message.
    pub root: u64,
    /// The number of the reply, from 1; assigned by the room.
    pub number: u64,
}

/// Who is mentioned in a message.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mentions {
    /// The users mentioned by name, each once, in order.
    pub users: Vec<UserId>,
    /// Whether everybody in the room is mentioned.
    pub everybody: Everybody,
}

impl Mentions {
    /// Whether nobody is mentioned.
    pub fn is_empty(&self) -> bool {
        self.users.is_empty() && self.everybody == Everybody::No
    }
}

/// Whether a message mentions all members of the room.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Everybody {
    /// It does not.
    #[default]
    #[serde(rename = "1")]
    No,
    /// It does.
    #[serde(rename = "2")]
    Yes,
}

/// The origin of a forwarded message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Forward {
    /// The room of the original.
    pub room: RoomId,
    /// Its seq in that room.
    pub seq: u64,
    /// Who sent it.
    pub user: UserId,
    /// When it was sent, milliseconds since the epoch.
    pub at_ms: u64,
}

/// Whether something is set or cleared.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Switch {
    /// Set.
    #[serde(rename = "1")]
    On,
    /// Cleared.
    #[serde(rename = "2")]
    Off,
}
