//! Finds the rooms that server keys have made, all or by a field of their custom data.
//!
//! A room is listed under one *term* for each string, number and boolean at the top level of its data, and under [`ALL`].
//! Terms are stored, so how they are derived never changes.

use madang_model::id::{RoomId, ShardId};
use madang_model::row::{BotScope, CustomData};
use madang_protocol::Operation;
use madang_protocol::custom::Custom;
use madang_protocol::rooms::{Room, Rooms};
use madang_protocol::server::ServerRoomsPage;
use sha2::{Digest, Sha256};

use crate::lookups::lookup;
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError, page_cursor, responses};

/// The term of every room.
const ALL: u64 = 0;
/// The longest name of a field by which rooms are found, in bytes.
const FIELD_BYTES_MAX: usize = 128;
/// The longest value, in bytes.
const VALUE_BYTES_MAX: usize = 512;

/// The terms of a room with this data.
pub(crate) fn terms_of(custom: Option<&CustomData>) -> Vec<u64> {
    let fields = custom.and_then(|custom| Custom::stored(&custom.0)).map(|custom| custom.plain_fields());
    let terms = fields.iter().flatten().filter_map(|(field, value)| term(field, value).ok());
    std::iter::once(ALL).chain(terms).collect()
}

impl Service {
    /// A page of the rooms that keys have made, by id. Each shard is asked for a whole page, because all may be in one.
    pub async fn server_rooms(
        &self,
        caller: &Caller,
        request: ServerRoomsPage,
    ) -> Result<Rooms, ServiceError> {
        self.key_name(caller, BotScope::Read).await?;
        let limit = Operation::ServerRooms.page_items(request.limit);
        let after = page_cursor::parse::<RoomId>(request.after.as_deref()).map_err(|_| {
            ServiceError::BadRequest { what: "field `after`: not a `next` of this list".to_owned() }
        })?;
        let filter = request.field.zip(request.value);
        let wanted = filter.as_ref().map_or(Ok(ALL), |(field, value)| term(field, value))?;
        let readers = &self.readers();
        let mut found = readers
            .look_up_available(&ROOMS_WITH_TERM, &(wanted, after, limit + 1), readers.shards())
            .await?
            .concat();
        found.sort_unstable();
        let page = found.iter().take(limit).copied().collect();
        let (views, taken) =
            readers.listed_rooms(&caller.user, page, self.options().history_bytes_max).await?;
        let last = taken.checked_sub(1).and_then(|last| found.get(last)).filter(|_| found.len() > taken);
        let mut rooms: Vec<Room> = views.into_iter().map(responses::room).collect();
        if let Some((field, value)) = &filter {
            // The data may have changed since the list was read, and two terms may be equal.
            rooms.retain(|room| {
                room.custom.as_ref().is_some_and(|it| it.plain_fields().get(field) == Some(value))
            });
        }
        let (stale, partial) = readers.stale_and_partial();
        Ok(Rooms { rooms, next: last.map(page_cursor::text), stale, partial })
    }
}

lookup!(ROOMS_WITH_TERM version 1 (
    readers, (term, after, limit): (u64, Option<RoomId>, usize), shard: ShardId
) -> Vec<RoomId> {
    Ok(readers.of(*shard).await?.rooms_with_term(*term, *after, *limit).await?)
});

fn term(field: &str, value: &str) -> Result<u64, ServiceError> {
    for (what, text, limit) in [
        ("the length of `field` in bytes", field, FIELD_BYTES_MAX),
        ("the length of `value` in bytes", value, VALUE_BYTES_MAX),
    ] {
        if text.len() > limit {
            return Err(ServiceError::TooLarge { what, limit: limit as u64 });
        }
    }
    // Byte 255 never occurs in a text.
    let hash = Sha256::new().chain_update(field).chain_update([u8::MAX]).chain_update(value).finalize();
    Ok(hash.iter().take(8).fold(0, |term, byte| (term << 8) | u64::from(*byte)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_plain_fields_at_the_top_are_terms_and_these_never_change() {
        let custom =
            CustomData(r#"{"a":"\u0062","list":[1],"n":1.50,"none":null,"o":{"a":"c"},"yes":true}"#.into());
        let expected =
            [("a", "b"), ("n", "1.50"), ("yes", "true")].map(|(field, value)| term(field, value).unwrap());
        assert_eq!(terms_of(Some(&custom))[1..], expected);
        assert_eq!((terms_of(None), expected[0]), (vec![0], 0x01ce_0241_d2a0_e71a));
    }
}
