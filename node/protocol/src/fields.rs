//! Field types that check themselves when they are read: a value of such a type keeps to the protocol's lengths
//! and ranges, so no later code checks it again.

use std::fmt;

use madang_text::unicode;
use serde::{Deserialize, Deserializer, Serialize, de};

use super::custom::Custom;

/// Defines a text type with a minimum and a maximum length in characters. `$clean` may normalise the text
/// first.
macro_rules! text_field {
    ($(#[doc = $doc:literal])* $name:ident, $min:literal, $max:literal) => {
        text_field!($(#[doc = $doc])* $name, $min, $max, std::convert::identity);
    };
    ($(#[doc = $doc:literal])* $name:ident, $min:literal, $max:literal, $clean:expr) => {
        $(#[doc = $doc])*
        #[derive(Debug, Clone, PartialEq, Eq, Serialize)]
        pub struct $name(String);

        impl $name {
            /// The text.
            pub fn as_str(&self) -> &str {
                &self.0
            }

            /// Takes the text out.
            pub fn into_string(self) -> String {
                self.0
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
                let text = $clean(String::deserialize(from)?);
                let length = text.chars().count();
                if ($min..=$max).contains(&length) {
                    Ok(Self(text))
                } else {
                    let expected = concat!(stringify!($min), " to ", stringify!($max), " characters");
                    Err(de::Error::custom(format_args!("{expected} are wanted, not {length}")))
                }
            }
        }
    };
}

/// Makes a name one line without spaces around it, and empty if nothing of it can be seen. Nothing is refused for that:
/// clients send back names that an earlier release has stored.
fn one_line(text: String) -> String {
    let blank = |c: char| if c.is_whitespace() && unicode::disturbs_layout(c) { ' ' } else { c };
    let clean: String = text.chars().map(blank).filter(|c| !unicode::disturbs_layout(*c)).collect();
    let name = unicode::trim(&clean);
    if unicode::is_visible(name) { name.to_owned() } else { String::new() }
}

text_field!(
    /// A user's name as shown to other users.
    DisplayName,
    1,
    64,
    one_line
);
text_field!(
    /// A member's name in an open room.
    NicknameText,
    0,
    32,
    one_line
);
text_field!(
    /// The name of a device.
    DeviceName,
    0,
    64
);
text_field!(
    /// The title of a room.
    Title,
    0,
    128,
    one_line
);
text_field!(
    /// The name of the team that uses a server.
    TeamName,
    0,
    64,
    one_line
);
text_field!(
    /// The name of a section in a user's list of rooms.
    SectionName,
    1,
    64,
    one_line
);

impl SectionName {
    /// A name from a row, which was checked before it was stored.
    pub(crate) fn stored(name: String) -> Self {
        Self(name)
    }
}

text_field!(
    /// The topic of a room.
    Topic,
    0,
    512
);
text_field!(
    /// The reason for an action, shown to people.
    Reason,
    0,
    200
);
text_field!(
    /// The first characters of what is searched for.
    Search,
    1,
    64
);

/// The location of a picture: an http(s) address, or the name that a media store gave it. Empty for none.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Picture(String);

/// The longest location of a picture, in bytes.
const PICTURE_BYTES_MAX: usize = 512;

impl Picture {
    /// The text.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Takes the text out.
    pub fn into_string(self) -> String {
        self.0
    }
}

impl<'de> Deserialize<'de> for Picture {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let text = String::deserialize(from)?;
        let address = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"));
        let fits = match address {
            Some(rest) => !rest.is_empty() && rest.chars().all(|c| !c.is_whitespace() && !c.is_control()),
            None => text.bytes().all(|b| b.is_ascii_alphanumeric() || matches!(b, b'.' | b'_' | b'-')),
        };
        if fits && text.len() <= PICTURE_BYTES_MAX {
            Ok(Self(text))
        } else {
            Err(de::Error::custom(
                "an http(s) address or the name of a media store is wanted, up to 512 bytes",
            ))
        }
    }
}

/// Defines a number type with a minimum and a maximum.
macro_rules! number_field {
    ($(#[doc = $doc:literal])* $name:ident, $number:ty, $min:literal, $max:literal) => {
        $(#[doc = $doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
        pub struct $name($number);

        impl $name {
            /// The number.
            pub fn get(self) -> $number {
                self.0
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
                let number = <$number>::deserialize(from)?;
                if ($min..=$max).contains(&number) {
                    Ok(Self(number))
                } else {
                    let expected = concat!(stringify!($min), " to ", stringify!($max));
                    Err(de::Error::custom(format_args!("{expected} is wanted, not {number}")))
                }
            }
        }
    };
}

number_field!(
    /// A duration of up to ten years, in milliseconds.
    DurationMs,
    u64,
    1,
    315_360_000_000
);
number_field!(
    /// Seconds between two messages of one member.
    SlowMode,
    u32,
    0,
    86_400
);
number_field!(
    /// The maximum number of members of a room.
    MemberLimit,
    u64,
    2,
    10_000_000
);
number_field!(
    /// How many days messages stay.
    RetentionDays,
    u64,
    0,
    36_500
);
number_field!(
    /// How many of the newest messages stay.
    RetentionMessages,
    u64,
    0,
    1_000_000_000
);
number_field!(
    /// How many taps one signal stands for.
    SignalCount,
    u32,
    1,
    10
);
number_field!(
    /// How far back a ban deletes messages: up to a week.
    PurgeMs,
    u64,
    1,
    604_800_000
);
number_field!(
    /// How many people may join through a link.
    LinkUses,
    u32,
    1,
    1_000_000
);

text_field!(
    /// A note on a report.
    Note,
    0,
    1000
);
text_field!(
    /// The decrypted text of a reported message.
    ReportedWords,
    0,
    4000
);
text_field!(
    /// A user's status text.
    StatusText,
    0,
    128
);
text_field!(
    /// One emoji; some consist of several characters.
    Emoji,
    0,
    16
);

/// A text that is never logged: a password or a token.
#[derive(Clone, PartialEq, Eq, Deserialize)]
#[serde(transparent)]
pub struct Secret(String);

impl Secret {
    /// Wraps the text.
    pub fn new(text: impl Into<String>) -> Self {
        Self(text.into())
    }

    /// The text. Only for hashing and comparing.
    pub fn expose(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("…")
    }
}

/// The shortest password, in bytes.
pub const PASSWORD_BYTES_MIN: usize = 8;
/// The longest password, in bytes.
pub const PASSWORD_BYTES_MAX: usize = 256;

/// A password: 8 to 256 bytes. The length does not depend on how its letters are composed in Unicode.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Password(Secret);

impl Password {
    /// The text. Only for hashing.
    pub fn expose(&self) -> &str {
        self.0.expose()
    }
}

impl<'de> Deserialize<'de> for Password {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let secret = Secret::deserialize(from)?;
        let length = unicode::opaque(secret.expose()).len();
        if (PASSWORD_BYTES_MIN..=PASSWORD_BYTES_MAX).contains(&length) {
            Ok(Self(secret))
        } else {
            Err(de::Error::custom("a password has 8 to 256 bytes"))
        }
    }
}

/// The requested number of items on a page: 1 to `MAX`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct PageLimit<const MAX: u32>(u32);

impl<const MAX: u32> PageLimit<MAX> {
    /// The number.
    pub fn get(self) -> u32 {
        self.0
    }
}

impl<'de, const MAX: u32> Deserialize<'de> for PageLimit<MAX> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let limit = u32::deserialize(from)?;
        if (1..=MAX).contains(&limit) {
            Ok(Self(limit))
        } else {
            Err(de::Error::custom(format_args!("a limit is 1 to {MAX}, not {limit}")))
        }
    }
}

/// Rules that involve several fields of a request. They are checked when the request is read.
pub trait Check {
    /// Checks that the fields are consistent with each other.
    ///
    /// # Errors
    /// What is wrong, with the names of the fields.
    fn check(&self) -> Result<(), String> {
        Ok(())
    }

    /// The request's field `custom`, if it has one.
    fn custom(&mut self) -> Option<&mut Custom> {
        None
    }
}

/// Refuses a text that is not one visible line of up to `chars_max` characters.
pub(crate) fn check_line(field: &str, text: &str, chars_max: usize) -> Result<(), String> {
    let is_line = unicode::is_visible(text) && !text.chars().any(unicode::disturbs_layout);
    if is_line && text.chars().count() <= chars_max {
        return Ok(());
    }
    Err(format!("field `{field}`: one line of 1 to {chars_max} characters is wanted"))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_name_is_one_line_of_which_something_can_be_seen() {
        let read =
            |name: &str| serde_json::from_value::<DisplayName>(json!(name)).map(DisplayName::into_string);
        for (written, name) in [
            ("  민지 🌸\n", "민지 🌸"),
            ("\u{2068}민지\u{2069}", "민지"),
            ("❤\u{fe0f}", "❤\u{fe0f}"),
            ("민\n지", "민 지"),
            ("널\0널", "널널"),
            ("a\u{202e}b", "ab"),
        ] {
            assert_eq!(read(written).unwrap(), name);
        }
        for unseen in ["   ", "\u{3164}"] {
            let error = read(unseen).unwrap_err().to_string();
            assert!(error.contains("1 to 64 characters"), "{unseen:?}: {error}");
            // A room needs no title.
            assert_eq!(serde_json::from_value::<Title>(json!(unseen)).unwrap().as_str(), "");
        }
    }

    #[test]
    fn a_password_is_as_long_from_any_keyboard() {
        let read = |password: &str| serde_json::from_value::<Password>(json!(password));
        assert!(read("비밀번호").is_ok() && read("비밀").is_err());
        assert!(read("\u{1107}\u{1175}\u{1106}\u{1175}\u{11af}").is_err(), "the same two syllables");
    }
}
