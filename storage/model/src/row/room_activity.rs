//! What the order of a list needs of a room's row. To read only this takes a fraction of the time, and a list has up to
//! thousands of rooms.

use std::fmt::{self, Formatter};

use serde::Deserialize;
use serde::de::{Deserializer, Error, IgnoredAny, SeqAccess, Visitor};

use super::RoomLife;
use crate::error::StorageError;

/// Some fields of a [`super::RoomRow`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RoomActivity {
    /// Seq of the newest event; 0 only before the first one.
    pub last_seq: u64,
    /// Seq of the newest message, 0 if none.
    pub last_message_seq: u64,
    /// When it was created, milliseconds since the epoch.
    pub created_ms: u64,
    /// When the newest event happened, milliseconds since the epoch.
    pub last_event_ms: u64,
    /// Live, archived or deleted.
    pub life: RoomLife,
}

impl RoomActivity {
    /// Decodes the row of a room. Errors: [`StorageError::Corrupt`].
    pub fn decode(room: &[u8]) -> Result<Self, StorageError> {
        crate::msgpack::from_slice(room)
            .map_err(|error| StorageError::Corrupt { what: format!("activity in a room row: {error}") })
    }
}

impl<'de> Deserialize<'de> for RoomActivity {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_seq(FieldsOfRow)
    }
}

/// Reads the fields of a row in their order.
struct FieldsOfRow;

impl<'de> Visitor<'de> for FieldsOfRow {
    type Value = RoomActivity;

    fn expecting(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str("the row of a room")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut fields: A) -> Result<RoomActivity, A::Error> {
        // Kind, title and topic.
        skip(&mut fields, 3)?;
        let created_ms = fields.next_element()?.ok_or_else(|| A::Error::missing_field("created_ms"))?;
        let last_seq = fields.next_element()?.ok_or_else(|| A::Error::missing_field("last_seq"))?;
        let last_message_seq =
            fields.next_element()?.ok_or_else(|| A::Error::missing_field("last_message_seq"))?;
        let last_event_ms = fields.next_element()?.ok_or_else(|| A::Error::missing_field("last_event_ms"))?;
        // The numbers of messages and people, the two of a direct room, and calls to everybody.
        skip(&mut fields, 5)?;
        let life = fields.next_element()?.unwrap_or_default();
        while fields.next_element::<IgnoredAny>()?.is_some() {}
        Ok(RoomActivity { last_seq, last_message_seq, created_ms, last_event_ms, life })
    }
}

fn skip<'de, A: SeqAccess<'de>>(fields: &mut A, count: usize) -> Result<(), A::Error> {
    for _ in 0..count {
        fields.next_element::<IgnoredAny>()?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::UserId;
    use crate::row::{RoomKind, RoomRow, Row};

    #[test]
    fn it_is_what_the_whole_row_says() {
        let plain = RoomRow::new(RoomKind::Group, "title".to_owned(), "topic".to_owned(), 7);
        let used = RoomRow {
            last_seq: 70_000,
            last_message_seq: 69_999,
            last_event_ms: 1 << 41,
            pair: Some((UserId::parse("jisu").unwrap(), UserId::parse("minji").unwrap())),
            calls: vec![3, 300],
            life: RoomLife::Archived,
            picture: "https://example.org/room.png".to_owned(),
            messages_in_threads: 3,
            ..plain.clone()
        };
        for row in [plain, used] {
            let activity = RoomActivity {
                last_seq: row.last_seq,
                last_message_seq: row.last_message_seq,
                created_ms: row.created_ms,
                last_event_ms: row.last_event_ms,
                life: row.life,
            };
            assert_eq!(RoomActivity::decode(&row.encode().unwrap()), Ok(activity));
        }
    }

    #[test]
    fn rows_of_the_first_release_are_read_and_broken_ones_refused() {
        let fields = (0_u8, "", "", 7_u64, 12_u64, 11_u64, 13_u64, 5_u64, 2_u64, 0_u64, Option::<u8>::None);
        let row = rmp_serde::to_vec(&fields).unwrap();
        let activity = RoomActivity {
            last_seq: 12,
            last_message_seq: 11,
            created_ms: 7,
            last_event_ms: 13,
            life: RoomLife::Live,
        };
        assert_eq!(RoomActivity::decode(&row), Ok(activity));
        let broken = RoomActivity::decode(&rmp_serde::to_vec(&(0_u8, "")).unwrap());
        assert!(matches!(broken, Err(StorageError::Corrupt { .. })), "{broken:?}");
    }
}
