//! The ids of users, rooms, sessions, sends, reports and shards. Text is parsed into an id once, at the edge,
//! so all code below holds valid ids only.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

/// Why a text is not a valid id.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum IdError {
    /// Not a valid user id.
    #[error("a user id has 2 to 32 characters of a-z 0-9 . _ - and starts with a letter or digit")]
    User,
    /// Not a valid room id.
    #[error("a room id has 26 characters of Crockford base32")]
    Room,
    /// Not a valid report id.
    #[error("a report id has 26 characters of Crockford base32")]
    Report,
    /// Not a valid session id.
    #[error("a session id has 26 characters of Crockford base32")]
    Session,
    /// Not a valid link id or link code.
    #[error("a link id has 26 characters of Crockford base32, a link code 52")]
    Link,
    /// Not a valid code of an invitation to sign up.
    #[error("the code of an invitation has 26 characters of Crockford base32: copy the whole link")]
    Invitation,
    /// Not a valid file id.
    #[error("a file id has 26 characters of Crockford base32")]
    File,
    /// Not a valid cid.
    #[error("a cid has 1 to 64 printable ASCII characters without spaces")]
    Cid,
    /// Not a valid emoji.
    #[error("an emoji has 1 to 64 bytes without spaces or control characters")]
    Emoji,
    /// Not a valid key of a device.
    #[error("the key of a device has 32 bytes, in standard base64 with padding")]
    DeviceKey,
}

/// The shortest user id, in bytes.
pub const USER_ID_BYTES_MIN: usize = 2;
/// The longest user id, in bytes.
pub const USER_ID_BYTES_MAX: usize = 32;
/// The longest cid, in bytes.
pub const CID_BYTES_MAX: usize = 64;
/// The longest emoji, in bytes. The longest known sequence (a kiss with two skin tones) has 35; the rest is
/// reserve for future ones.
pub const EMOJI_BYTES_MAX: usize = 64;

const SERVER_NAME: &str = "_server";
/// What the names of guests begin with.
const GUEST_PREFIX: &str = "_guest-";

/// A user's login name. It never changes and is never given to another user. Shape: see [`IdError::User`].
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct UserId(Arc<str>);

impl UserId {
    /// Parses `text`.
    pub fn parse(text: &str) -> Result<Self, IdError> {
        let bytes = text.as_bytes();
        let word = |b: &u8| b.is_ascii_lowercase() || b.is_ascii_digit();
        let fits = (USER_ID_BYTES_MIN..=USER_ID_BYTES_MAX).contains(&bytes.len());
        let starts = bytes.first().is_some_and(word);
        let rest = bytes.iter().all(|b| word(b) || matches!(b, b'.' | b'_' | b'-'));
        if fits && starts && rest { Ok(Self(text.into())) } else { Err(IdError::User) }
    }

    /// Parses what a person typed: ignores case, surrounding spaces and a leading `@`, since phone keyboards
    /// capitalize the first letter and add a space at the end.
    pub fn typed(text: &str) -> Result<Self, IdError> {
        let name = text.trim();
        Self::parse(&name.strip_prefix('@').unwrap_or(name).to_ascii_lowercase())
    }

    /// Who wrote the messages of webhooks. Nobody can sign up with this name.
    pub fn of_webhooks() -> Self {
        Self("webhook".into())
    }

    /// The account whose sessions are the server keys, and who sends as the system. Only
    /// [`Self::stored`] reads its name, so nothing that a client writes can name it.
    pub fn of_server() -> Self {
        Self(SERVER_NAME.into())
    }

    /// Whether it is [`Self::of_server`].
    pub fn is_server(&self) -> bool {
        self.as_str() == SERVER_NAME
    }

    /// Whoever watches without an account. All guests at one address have the same `number`. It is never stored, and
    /// nothing that a client writes can name it.
    pub fn of_guest(number: u64) -> Self {
        Self(format!("{GUEST_PREFIX}{number:016x}").into())
    }

    /// Whether it is [`Self::of_guest`].
    pub fn is_guest(&self) -> bool {
        self.as_str().starts_with(GUEST_PREFIX)
    }

    /// Parses what a node wrote, which may name [`Self::of_server`] or a guest.
    pub fn stored(text: &str) -> Result<Self, IdError> {
        if let Some(number) = text.strip_prefix(GUEST_PREFIX) {
            return u64::from_str_radix(number, 16).map(Self::of_guest).map_err(|_| IdError::User);
        }
        if text == SERVER_NAME { Ok(Self::of_server()) } else { Self::parse(text) }
    }

    /// The id as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// The client-chosen id of one send, unique per user and room; it makes retries idempotent.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Cid(Arc<str>);

impl Cid {
    /// Parses `text`.
    pub fn parse(text: &str) -> Result<Self, IdError> {
        let fits = (1..=CID_BYTES_MAX).contains(&text.len());
        if fits && text.bytes().all(|b| b.is_ascii_graphic()) {
            Ok(Self(text.into()))
        } else {
            Err(IdError::Cid)
        }
    }

    /// The form in which a server key's cid is stored for a user. It begins with a space, so it is none of the user's own.
    #[must_use]
    pub fn of_key(&self) -> Self {
        Self(format!(" {}", self.0).into())
    }

    /// The cid as its sender wrote it.
    #[must_use]
    pub fn as_written(&self) -> Self {
        self.0.strip_prefix(' ').map_or_else(|| self.clone(), |written| Self(written.into()))
    }

    /// Parses what a node wrote, which may come from [`Self::of_key`].
    pub fn stored(text: &str) -> Result<Self, IdError> {
        match text.strip_prefix(' ') {
            Some(written) => Self::parse(written).map(|cid| cid.of_key()),
            None => Self::parse(text),
        }
    }

    /// The cid as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// The emoji of a reaction: any short text without spaces or control characters.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Emoji(Arc<str>);

impl Emoji {
    /// Parses `text`.
    pub fn parse(text: &str) -> Result<Self, IdError> {
        let fits = (1..=EMOJI_BYTES_MAX).contains(&text.len());
        if fits && !text.chars().any(is_space_or_control) {
            Ok(Self(text.into()))
        } else {
            Err(IdError::Emoji)
        }
    }

    /// The emoji as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// Spelled out: every release must read the emojis in older logs, whatever tables its compiler has.
fn is_space_or_control(c: char) -> bool {
    matches!(c, '\0'..=' ' | '\u{7f}'..='\u{a0}' | '\u{1680}' | '\u{2000}'..='\u{200a}')
        || matches!(c, '\u{2028}' | '\u{2029}' | '\u{202f}' | '\u{205f}' | '\u{3000}')
}

/// A room: 128 bits, written as 26 characters of Crockford base32.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RoomId(pub [u8; 16]);

/// The session of a logged-in device, created at login: 128 bits, written like a [`RoomId`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SessionId(pub [u8; 16]);

/// The id of a report to the staff: 128 bits, written like a [`RoomId`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ReportId(pub [u8; 16]);

/// A file that was uploaded to a room: 128 bits, written like a [`RoomId`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FileId(pub [u8; 16]);

/// A shard: a raft group that holds a share of the rooms and users. Counts from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ShardId(pub u16);

impl fmt::Display for ShardId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

/// Implements the text form and the 16-byte binary form of a 128-bit id.
macro_rules! id128 {
    ($name:ident, $error:expr) => {
        impl $name {
            /// Parses the text form.
            pub fn parse(text: &str) -> Result<Self, IdError> {
                let id = ulid::Ulid::from_string(text).map_err(|_| $error)?;
                Ok(Self(id.to_bytes()))
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(&ulid::Ulid::from_bytes(self.0), f)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(self, f)
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
                if to.is_human_readable() { to.collect_str(self) } else { to.serialize_bytes(&self.0) }
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
                if from.is_human_readable() {
                    let text = std::borrow::Cow::<'de, str>::deserialize(from)?;
                    Self::parse(&text).map_err(de::Error::custom)
                } else {
                    from.deserialize_bytes(Bytes16).map(Self)
                }
            }
        }
    };
}

id128!(RoomId, IdError::Room);
id128!(SessionId, IdError::Session);

// Declared after the macro `id128`, which it uses.
mod link;
pub use link::{LinkCode, LinkId, LinkSecret};
mod identity;
pub use identity::IdentityId;
mod device_key;
pub use device_key::DeviceKey;
id128!(ReportId, IdError::Report);
id128!(FileId, IdError::File);

/// Implements the conversions of a checked text id. Human-readable formats (JSON, settings) carry what a
/// person typed, so they are parsed by `$typed`.
macro_rules! text_id {
    ($name:ident, $typed:ident, $stored:ident) => {
        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&self.0)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&self.0)
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
                to.serialize_str(&self.0)
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
                let read = if from.is_human_readable() { Self::$typed } else { Self::$stored };
                let text = std::borrow::Cow::<'de, str>::deserialize(from)?;
                read(&text).map_err(de::Error::custom)
            }
        }
    };
}

text_id!(UserId, typed, stored);
text_id!(Cid, parse, stored);
text_id!(Emoji, parse, parse);

/// A visitor that reads exactly 16 bytes.
struct Bytes16;

impl de::Visitor<'_> for Bytes16 {
    type Value = [u8; 16];

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("16 bytes")
    }

    fn visit_bytes<E: de::Error>(self, bytes: &[u8]) -> Result<Self::Value, E> {
        bytes.try_into().map_err(|_| E::invalid_length(bytes.len(), &self))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_node_can_name_a_guest() {
        let guest = UserId::of_guest(7);
        assert!(guest.is_guest() && !UserId::of_server().is_guest());
        assert_eq!(UserId::typed(guest.as_str()), Err(IdError::User));
        assert_eq!(UserId::stored("_guest-x"), Err(IdError::User));
        assert_eq!(UserId::stored("_guest-0000000000000007"), Ok(guest));
    }

    #[test]
    fn user_ids_keep_to_their_alphabet() {
        for good in ["ab", "minji", "0x.y_z-9", &"a".repeat(32)] {
            assert!(UserId::parse(good).is_ok(), "{good}");
        }
        for bad in ["", "a", "Minji", "-ab", "a b", "민지", &"a".repeat(33)] {
            assert_eq!(UserId::parse(bad), Err(IdError::User), "{bad}");
        }
    }

    #[test]
    fn a_user_is_named_as_people_type_and_stored_in_one_form_only() {
        for typed in ["minji", "Minji", " minji\n", "@minji", "MINJI "] {
            assert_eq!(UserId::typed(typed), UserId::parse("minji"), "{typed}");
            let text = rmp_serde::to_vec(typed).unwrap();
            assert_eq!(crate::msgpack::from_slice::<UserId>(&text).is_ok(), typed == "minji", "{typed}");
        }
        for bad in ["", "@", "min ji", "Ｍinji", "@@minji"] {
            assert_eq!(UserId::typed(bad), Err(IdError::User), "{bad}");
        }
    }

    #[test]
    fn only_nodes_can_name_the_server() {
        let server = UserId::of_server();
        assert_eq!(UserId::parse(server.as_str()), Err(IdError::User));
        assert_eq!(UserId::typed("@_server"), Err(IdError::User));
        assert_eq!(UserId::stored("_other"), Err(IdError::User));
        let bytes = rmp_serde::to_vec(&server).unwrap();
        assert!(crate::msgpack::from_slice::<UserId>(&bytes).unwrap().is_server());
    }

    /// If a new compiler fails this, its tables have changed, and ours must not follow.
    #[test]
    fn emojis_lack_the_same_characters_as_in_earlier_releases() {
        for c in '\0'..=char::MAX {
            assert_eq!(is_space_or_control(c), c.is_control() || c.is_whitespace(), "{c:?}");
        }
    }

    #[test]
    fn a_room_id_survives_text_and_binary() {
        let id = RoomId([7; 16]);
        assert_eq!(RoomId::parse(&id.to_string()), Ok(id));
        let bytes = rmp_serde::to_vec(&id).unwrap();
        assert_eq!(bytes.len(), 18);
        assert_eq!(crate::msgpack::from_slice::<RoomId>(&bytes).unwrap(), id);
        assert!(RoomId::parse("short").is_err());
    }

    #[test]
    fn a_cid_has_no_spaces_and_an_end() {
        assert!(Cid::parse("a-1").is_ok());
        assert!(Cid::parse("a b").is_err());
        assert!(Cid::parse("").is_err());
        assert!(Cid::parse(&"x".repeat(65)).is_err());
    }

    #[test]
    fn an_emoji_is_short_and_has_no_spaces() {
        for good in ["👍", "👨‍👩‍👧‍👦", "👩🏻‍❤️‍💋‍👨🏿", "🇰🇷", "+1", ":tada:"]
        {
            assert!(Emoji::parse(good).is_ok(), "{good}");
        }
        for bad in ["", "a b", "a\0", "\n", &"👍".repeat(17)] {
            assert_eq!(Emoji::parse(bad), Err(IdError::Emoji), "{bad}");
        }
    }
}
