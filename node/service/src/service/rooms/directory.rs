//! The directory of open rooms, over all shards. It is stored by title, so a search and the other orders look at each room.

use madang_cluster::{DirectoryEntry, ShardReader};
use madang_model::id::{RoomId, ShardId};
use madang_protocol::Operation;
use madang_protocol::rooms::Rooms;
use madang_protocol::rooms::moderation::OpenRoomsPage;
use madang_protocol::watching::DirectoryOrder;
use madang_text::unicode;
use serde::{Deserialize, Serialize};

use crate::lookups::lookup;
use crate::readers::Completeness;
use crate::service::caller::Caller;
use crate::service::messages::send::last_seq_before;
use crate::service::{Service, ServiceError, page_cursor, responses, search_names};

/// Rooms that are read at once.
const ROOMS_AT_ONCE: usize = 1_000;
/// The most rooms of one shard that are looked at for one page.
const ROOMS_MAX: usize = 100_000;
/// The time in which the messages of a busy room are counted.
const BUSY_MS: u64 = 3_600_000;

/// What each shard is asked for.
#[derive(Serialize, Deserialize)]
pub(crate) struct DirectoryQuery {
    /// Normalized like a title.
    search: String,
    order: DirectoryOrder,
    after: Option<DirectoryEntry>,
    limit: usize,
}

impl Service {
    /// The open rooms that anyone may join.
    pub async fn open_rooms(&self, caller: &Caller, request: OpenRoomsPage) -> Result<Rooms, ServiceError> {
        let limit = Operation::OpenRooms.page_items(request.limit);
        let after = page_cursor::parse::<DirectoryEntry>(request.next.as_deref())?;
        let search =
            request.search.map(|search| search_names::sort_title(search.as_str())).unwrap_or_default();
        // Each shard is asked for a whole page, because all may be in one.
        let query =
            DirectoryQuery { search, order: request.order.unwrap_or_default(), after, limit: limit + 1 };
        let readers = self.readers();
        let mut found = Vec::new();
        for (entries, completeness) in readers.look_up_available(&DIRECTORY, &query, readers.shards()).await?
        {
            found.extend(entries);
            readers.note(completeness);
        }
        found.sort_unstable();
        let page = found.iter().take(limit).map(|(_, room)| *room).collect();
        let (rooms, taken) =
            readers.listed_rooms(&caller.user, page, self.options().history_bytes_max).await?;
        let last = taken.checked_sub(1).and_then(|last| found.get(last)).filter(|_| found.len() > taken);
        let next = last.map(page_cursor::text);
        let (stale, partial) = readers.stale_and_partial();
        Ok(Rooms { rooms: rooms.into_iter().map(responses::room).collect(), next, stale, partial })
    }
}

lookup!(DIRECTORY version 1 (readers, query: DirectoryQuery, shard: ShardId) -> (Vec<DirectoryEntry>, Completeness) {
    first_entries(readers.of(*shard).await?, query, readers.now_ms()).await
});

/// A shard's first rooms for a query, each with a text that sorts as the query's order does.
async fn first_entries(
    reader: &ShardReader,
    query: &DirectoryQuery,
    now_ms: u64,
) -> Result<(Vec<DirectoryEntry>, Completeness), ServiceError> {
    let is_by_title = query.order == DirectoryOrder::Title;
    let at_once = if is_by_title && query.search.is_empty() { query.limit } else { ROOMS_AT_ONCE };
    let mut read_through = if is_by_title { query.after.clone() } else { None };
    let mut found = Vec::new();
    for _ in 0..ROOMS_MAX / at_once {
        let listed = reader.directory("", read_through.as_ref(), at_once).await?;
        let is_last = listed.len() < at_once;
        read_through = listed.last().cloned();
        for (title, room) in listed.into_iter().filter(|(title, _)| is_match(title, &query.search)) {
            let entry =
                (if is_by_title { title } else { rank(reader, &room, query.order, now_ms).await? }, room);
            if query.after.as_ref().is_none_or(|after| entry > *after) {
                found.push(entry);
            }
        }
        found.sort_unstable();
        found.truncate(query.limit);
        if is_last || (is_by_title && found.len() == query.limit) {
            return Ok((found, Completeness::Current));
        }
    }
    Ok((found, Completeness::Partial))
}

/// Whether each word of a search begins a word of a title, with or without accents. Both are folded.
fn is_match(title: &str, search: &str) -> bool {
    if search.is_empty() {
        return true;
    }
    let title = search_names::plain(title);
    let follows_gap =
        |at: usize| title.get(..at).is_some_and(|before| !before.ends_with(char::is_alphanumeric));
    search_names::plain(search).split_whitespace().all(|word| {
        title.match_indices(word).any(|(at, _)| follows_gap(at) || word.starts_with(unicode::is_unspaced))
    })
}

/// A text that is smaller for a room that comes earlier.
async fn rank(
    reader: &ShardReader,
    room: &RoomId,
    order: DirectoryOrder,
    now_ms: u64,
) -> Result<String, ServiceError> {
    tokio::task::coop::consume_budget().await;
    let row = reader.room(room).await?;
    let since_ms = now_ms.saturating_sub(BUSY_MS);
    let messages = match &row {
        Some(row) if order == DirectoryOrder::Busiest && row.last_event_ms >= since_ms => {
            let older = reader.event(room, last_seq_before(reader, room, since_ms).await?).await?;
            row.messages
                .saturating_sub(older.map_or(row.retention.expired.messages, |event| event.row.messages))
        }
        _ => 0,
    };
    Ok(format!("{:016x}{:016x}", !messages, !row.map_or(0, |row| row.joined)))
}

#[cfg(test)]
mod tests {
    use super::is_match;

    #[test]
    fn each_word_of_a_search_begins_a_word_of_the_title() {
        let title = "[live] friday night café 게임방송";
        for search in ["", "live", "[live", "nig fri", "방", "[live] friday n", "cafe", "café", "frí"] {
            assert!(is_match(title, search), "{search}");
        }
        for search in ["day", "friday morning", "송방"] {
            assert!(!is_match(title, search), "{search}");
        }
    }
}
