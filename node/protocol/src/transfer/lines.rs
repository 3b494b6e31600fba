//! The lines of the file.

use std::fmt;

use serde::{Deserialize, Deserializer, Serialize, de};
use serde_json::{Value, json};
use utoipa::openapi::schema::{ObjectBuilder, SchemaType};
use utoipa::openapi::{RefOr, Schema, Type};
use utoipa::{PartialSchema, ToSchema};

use crate::custom::Custom;

use crate::rooms::settings::{FeaturesChange, RightsChange};
use crate::rooms::{Role, RoomKind, RoomNotify};
use crate::server::Permission;

const ID_BYTES_MAX: usize = 255;

/// Defines an object. The fields after the `;` are optional, and are not written while they have their default.
macro_rules! object {
    ($(#[$doc:meta])* $name:ident {
        $($(#[$required_doc:meta])* $required:ident: $required_type:ty,)*
        ;
        $($(#[$optional_doc:meta])* $optional:ident: $optional_type:ty,)*
    }) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
        #[serde(deny_unknown_fields)]
        pub struct $name {
            $($(#[$required_doc])* pub $required: $required_type,)*
            $(
                $(#[$optional_doc])*
                #[serde(default, skip_serializing_if = "is_default")]
                pub $optional: $optional_type,
            )*
        }
    };
}

/// One line. Its field `type` says which.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum TransferLine {
    /// The first line.
    Madang(HeaderLine),
    /// An account.
    User(Box<UserLine>),
    /// A block.
    Block(BlockLine),
    /// A room.
    Room(Box<RoomLine>),
    /// A member of a room.
    Member(Box<MemberLine>),
    /// A ban from a room.
    Ban(BanLine),
    /// A message.
    Message(Box<MessageLine>),
}

object! {
    /// The first line of the file.
    HeaderLine {
        /// The version of the format: 1.
        version: u32,
        /// Your name for where the data comes from. The same ids in files of the same source are the same users and rooms,
        /// but a room with a `key` or with `users` is known by these.
        source: SourceId,
        ;
        /// Whether the messages of each room stand in their order. Otherwise they are sorted by `at_ms`.
        ordered: bool,
    }
}

object! {
    /// An account.
    UserLine {
        /// What the other lines call the user.
        id: SourceId,
        ;
        /// The user name that a new account should get; `id` if absent. One that is not valid or is taken gets a suffix.
        user_name: Option<String>,
        /// The name that others see, up to 64 characters.
        display_name: Option<String>,
        /// The `sub` of the user's tokens of `jwt.issuer`.
        subject: Option<SourceId>,
        /// The user's `sub` at `openid.issuer`.
        openid_subject: Option<SourceId>,
        /// A confirmed mail address, for a user without a subject.
        mail: Option<String>,
        /// The Argon2id hash of the password, as a PHC string.
        password_hash: Option<String>,
        /// Data of your own.
        custom: Option<Custom>,
        /// What the user may do on a closed server.
        may: Option<Vec<Permission>>,
        /// Whether others do not see what the user has read.
        hides_reading: bool,
        /// Whether only those who share a room find the user.
        hides_from_search: bool,
        /// Whether the account is suspended.
        suspended: bool,
        /// When the suspension ends; never if absent.
        suspended_until_ms: Option<u64>,
        /// Why, up to 200 characters.
        suspended_reason: String,
        /// Whether the account is deleted. Its messages stay.
        deleted: bool,
    }
}

object! {
    /// One user blocks another.
    BlockLine {
        /// Who blocks.
        user: SourceId,
        /// Who is blocked.
        blocked: SourceId,
        ;
        /// Whether the block has ended.
        lifted: bool,
    }
}

object! {
    /// A room. One without an owner among its members is a product's, which server keys govern.
    RoomLine {
        /// What the other lines call the room.
        id: SourceId,
        ;
        /// Required, unless the room is deleted. It never changes.
        kind: Option<RoomKind>,
        /// The two users of a direct room, or the one user of a chat with oneself.
        users: Vec<SourceId>,
        /// The key by which your server finds the room.
        key: Option<SourceId>,
        /// Up to 128 characters.
        title: String,
        /// Up to 512 characters.
        topic: String,
        /// The http or https address of its picture.
        picture: Option<String>,
        /// When it was created; with its first message if absent.
        created_ms: Option<u64>,
        /// Data of your own.
        custom: Option<Custom>,
        /// As in `set_room`.
        features: Option<FeaturesChange>,
        /// As in `set_room`.
        rights: Option<RightsChange>,
        /// Seconds between two messages of one member.
        slow_mode_s: u32,
        /// The most members.
        places_max: Option<u64>,
        /// For how many days the room keeps messages.
        retention_days: u64,
        /// How many of the newest messages the room keeps.
        retention_messages: u64,
        /// Whether only moderators write.
        frozen: bool,
        /// The kinds of signals of an open room.
        signals: Vec<String>,
        /// Whether it is read-only.
        archived: bool,
        /// Whether it is deleted, with all its messages.
        deleted: bool,
        /// Whether the file has all its members and bans, so that those of earlier imports which it lacks have ended.
        complete: bool,
    }
}

object! {
    /// A member of a room. Without `read` and `read_ms` the member has read everything.
    MemberLine {
        /// The room.
        room: SourceId,
        /// The user.
        user: SourceId,
        ;
        /// `joined` if absent.
        state: MemberPresence,
        /// Who has invited the user.
        invited_by: Option<SourceId>,
        /// `member` if absent.
        role: Option<Role>,
        /// The member's name in an open room, up to 32 characters.
        nickname: String,
        /// The id of the last message that the member has read.
        read: Option<SourceId>,
        /// Without `read`, or if the room has no such message: all that was sent up to this time is read.
        read_ms: Option<u64>,
        /// Up to 50 threads that are read by themselves.
        threads: Vec<ThreadReadState>,
        /// Whether a moderator has forbidden the member to write.
        muted: bool,
        /// When that ends; never if absent.
        muted_until_ms: Option<u64>,
        /// Which messages notify the member; as the account says if absent.
        notify: Option<RoomNotify>,
        /// Whether the member has muted the room's notifications.
        quiet: bool,
        /// When that ends; never if absent.
        quiet_until_ms: Option<u64>,
        /// Whether the room is at the top of the member's list.
        pinned: bool,
    }
}

/// Whether somebody is in a room.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum MemberPresence {
    /// The user is a member.
    #[default]
    Joined,
    /// The user has an open invitation.
    Invited,
    /// The user is no member any more, or has closed the direct room.
    Left,
}

object! {
    /// How far a member has read a thread. Without `read` and `read_ms` the member has read all of it.
    ThreadReadState {
        /// The id of its first message.
        thread: SourceId,
        ;
        /// The id of the last message of the thread that the member has read.
        read: Option<SourceId>,
        /// As for the member.
        read_ms: Option<u64>,
        /// Whether the member follows it.
        follows: bool,
    }
}

object! {
    /// A ban from a room.
    BanLine {
        /// The room.
        room: SourceId,
        /// Who is banned.
        user: SourceId,
        ;
        /// Who has banned the user.
        by: Option<SourceId>,
        /// When.
        at_ms: u64,
        /// When it ends; never if absent.
        until_ms: Option<u64>,
        /// Why, up to 200 characters.
        reason: String,
        /// Whether it has ended.
        lifted: bool,
    }
}

object! {
    /// A message. It has at most one of `attachment`, `poll`, `opaque` and `system`.
    MessageLine {
        /// The room.
        room: SourceId,
        /// Unique in the room. Clients get it as `imported_id`.
        id: SourceId,
        /// When it was sent, in milliseconds since 1970.
        at_ms: u64,
        ;
        /// Its author, who need not be a member; the system if absent.
        user: Option<SourceId>,
        /// Instead of `user`: the name of the webhook that has posted it.
        webhook: Option<String>,
        /// Its text, after all edits.
        text: String,
        /// A picture, a voice message or a file.
        attachment: Option<Attachment>,
        /// A poll, whose question is the text.
        poll: Option<PollWithResult>,
        /// What clients have encrypted by a scheme of their own.
        opaque: Option<OpaqueData>,
        /// Whether it is an announcement.
        system: bool,
        /// Data of your own.
        custom: Option<Custom>,
        /// The id of the first message of its thread.
        thread: Option<SourceId>,
        /// The id of the message that it answers. If that is `thread`, it also stands in the room.
        reply: Option<SourceId>,
        /// Up to 50 users whom it mentions.
        mentions: Vec<SourceId>,
        /// Whether it mentions everybody.
        mentions_room: bool,
        /// The original, if it is forwarded.
        forward: Option<ForwardedFrom>,
        /// When it was edited last.
        edited_ms: Option<u64>,
        /// Up to 20 emojis, with up to 10,000 users in all.
        reactions: Vec<ReactionUsers>,
        /// When it was pinned.
        pinned_ms: Option<u64>,
        /// Who has pinned it; its author if absent.
        pinned_by: Option<SourceId>,
        /// Whether it is unread for nobody.
        never_unread: bool,
        /// Whether it is deleted.
        deleted: bool,
    }
}

object! {
    /// A file, at exactly one of `path`, `url` and `media`. Of one at a `path`, the node finds type and sizes itself.
    Attachment {
        ;
        /// If absent, a picture is an `image`, and all else a `file`.
        kind: Option<AttachmentKind>,
        /// Where it is in the folder `data` beside this file.
        path: Option<String>,
        /// The http or https address at which it stays.
        url: Option<String>,
        /// Its id in the clients' media service.
        media: Option<String>,
        /// Its name for people, up to 255 characters.
        name: String,
        /// Its MIME type.
        mime: String,
        /// Its size.
        bytes: Option<u64>,
        /// Its width in pixels.
        width: Option<u32>,
        /// Its height in pixels.
        height: Option<u32>,
        /// Its playing time.
        duration_ms: Option<u64>,
        /// How loud a voice message is over time: up to 64 numbers from 0 to 100.
        #[schema(value_type = Vec<u32>)]
        waveform: Vec<u8>,
    }
}

/// How a file is shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum AttachmentKind {
    /// As a picture.
    Image,
    /// As a voice message.
    Voice,
    /// As a download.
    File,
}

object! {
    /// A poll and its result. It arrives ended.
    PollWithResult {
        /// 2 to 20 answers.
        answers: Vec<String>,
        /// The votes for each answer.
        counts: Vec<u64>,
        /// How many people have voted.
        voters: u64,
        ;
        /// Whether a voter could choose several answers.
        multiple: bool,
        /// Whether the vote was secret.
        secret: bool,
    }
}

object! {
    /// Encrypted content.
    OpaqueData {
        /// The clients' scheme.
        scheme: String,
        /// The data, base64.
        data: String,
        ;
    }
}

object! {
    /// The original of a forwarded message.
    ForwardedFrom {
        /// When it was sent.
        at_ms: u64,
        ;
        /// Its author; the system if absent.
        user: Option<SourceId>,
    }
}

object! {
    /// Who has reacted with one emoji.
    ReactionUsers {
        /// The emoji, or any word of up to 64 bytes.
        emoji: String,
        /// The users.
        users: Vec<SourceId>,
        ;
    }
}

/// An id as the source has it: a text of 1 to 255 bytes without control characters, or a whole number.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct SourceId(pub String);

impl<'de> Deserialize<'de> for SourceId {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let text = match Value::deserialize(from)? {
            Value::String(text) => text,
            Value::Number(number) if !number.is_f64() => number.to_string(),
            _ => return Err(de::Error::custom("an id is a string, or a whole number below 2^64")),
        };
        if text.is_empty() || text.len() > ID_BYTES_MAX || text.contains(char::is_control) {
            return Err(de::Error::custom("an id has 1 to 255 bytes without control characters"));
        }
        Ok(Self(text))
    }
}

impl fmt::Display for SourceId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", json!(self.0))
    }
}

impl PartialSchema for SourceId {
    fn schema() -> RefOr<Schema> {
        ObjectBuilder::new()
            .schema_type(SchemaType::from_iter([Type::String, Type::Integer]))
            .description(Some("An id of your own: 1 to 255 bytes, or a whole number."))
            .into()
    }
}

impl ToSchema for SourceId {}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}
