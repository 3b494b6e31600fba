//! Conversions between stored rows and the JSON types.
//!
//! The two are separate sets of types on purpose: rows are frozen on disks, and JSON is what clients rely on.

mod community;
mod messages;
mod people;
mod rooms;
mod staff;

use madang_model::id::{FileId, RoomId, UserId};
use madang_model::row::{PictureRow, Switch, Until};

/// Means "never" in the client API: the greatest integer that every client can represent.
const FOREVER_MS: u64 = (1 << 53) - 1;

/// When something ends, as clients see it: in milliseconds since the epoch, or 2^53 − 1 if it never ends.
pub fn until_ms(until: Until) -> u64 {
    until.0.min(FOREVER_MS)
}

/// The same for a mute; `None`: the member is not muted.
pub fn muted_until_ms(until: Until) -> Option<u64> {
    (until != Until::OVER).then(|| until_ms(until))
}

/// A flag, as rows store it.
pub fn switch(on: bool) -> Switch {
    if on { Switch::On } else { Switch::Off }
}

/// Where a user's picture is read.
pub fn picture_path(user: &UserId, picture: Option<FileId>) -> Option<String> {
    picture.map(|picture| format!("/v1/users/{user}/picture/{picture}"))
}

/// Where a room's picture is read, if it is an uploaded one.
pub fn room_picture_path(room: RoomId, picture: &str) -> Option<String> {
    PictureRow::id_in(picture).map(|picture| format!("/v1/rooms/{room}/picture/{picture}"))
}

/// Where the team's logo with this id is read.
pub fn logo_path(id: &str) -> String {
    format!("/v1/community/logo?v={id}")
}

/// Implements `From` in both directions for two enums whose variants have the same names.
macro_rules! same_variants {
    ($row:ty, $json:ty: $($variant:ident),+) => {
        impl From<$row> for $json {
            fn from(value: $row) -> Self {
                match value { $(<$row>::$variant => Self::$variant,)+ }
            }
        }

        impl From<$json> for $row {
            fn from(value: $json) -> Self {
                match value { $(<$json>::$variant => Self::$variant,)+ }
            }
        }
    };
}
use same_variants;
