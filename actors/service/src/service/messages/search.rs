//! Search for messages in the rooms that the caller is in.

use std::collections::BTreeMap;
use std::sync::Arc;

use madang_model::id::{RoomId, UserId};
use madang_model::row::{EventBody, MemberState};
use madang_rules::command::Refusal;
use madang_rules::event::RoomEvent;

use crate::search::{MessageHit, MessageHits, MessageSearch, SearchedContent};
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError, page_cursor};

/// What somebody searches for. All that is given must be true of a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SearchFor {
    /// Words, or parts of words in scripts without spaces; may be empty.
    pub words: String,
    /// Only this room.
    pub room: Option<RoomId>,
    /// Only messages of this user.
    pub from: Option<UserId>,
    /// Only messages that carry this.
    pub has: Option<SearchedContent>,
    /// Only messages from this time on, milliseconds since the epoch.
    pub after_ms: Option<u64>,
    /// Only messages before this time.
    pub before_ms: Option<u64>,
}

/// A message that was found.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MatchedMessage {
    /// The message.
    pub event: Arc<RoomEvent>,
    /// The parts of its text that matched: start and end in UTF-16 code units.
    pub marks: Vec<(usize, usize)>,
}

/// A page of found messages, the newest first.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SearchResults {
    /// The messages. There may be fewer than the page has places, although there is a next page.
    pub found: Vec<MatchedMessage>,
    /// Where the next page begins; `None` on the last one.
    pub next: Option<String>,
    /// Whether some rooms could not be searched now.
    pub partial: bool,
}

impl Service {
    /// Searches the rooms that the caller has joined.
    pub async fn search_messages(
        &self,
        caller: &Caller,
        wanted: SearchFor,
        limit: usize,
        next: Option<&str>,
    ) -> Result<SearchResults, ServiceError> {
        let before = next.map(page_cursor::parse_hit).transpose()?;
        let SearchFor { words, room, from, has, after_ms, before_ms } = wanted;
        let readers = self.readers();
        let rooms = readers.of_user(&caller.user).await?.user_rooms(&caller.user).await?;
        let joined = rooms.into_iter().filter(|(_, row)| row.state == Some(MemberState::Joined));
        let rooms: Vec<RoomId> = joined
            .map(|(joined, _)| joined)
            .filter(|joined| room.is_none_or(|room| room == *joined))
            .collect();
        if let Some(room) = room.filter(|_| rooms.is_empty()) {
            readers.joined(&caller.user, &room).await?;
            return Err(Refusal::NotMember.into());
        }
        let search = MessageSearch {
            words: words.clone(),
            rooms,
            user: from,
            has,
            from_ms: after_ms,
            to_ms: before_ms,
            limit: u32::try_from(limit).unwrap_or(u32::MAX),
            before,
        };
        let found = self.0.search.search(search).await;
        let MessageHits { hits, more, partial } =
            found.map_err(|why| ServiceError::BadRequest { what: format!("field `text`: {why}") })?;
        let next = hits.last().filter(|_| more).map(page_cursor::hit_text);
        let events = self.found_events(caller, &hits).await?;
        let mark = |event: Arc<RoomEvent>| {
            let EventBody::Message { text, .. } = &event.row.body else { return None };
            let marks = madang_search::marks(text, &words);
            Some(MatchedMessage { event, marks })
        };
        Ok(SearchResults { found: events.into_iter().filter_map(mark).collect(), next, partial })
    }

    /// The messages behind the hits, as they are now. The index may lag behind deletions and departures.
    async fn found_events(
        &self,
        caller: &Caller,
        hits: &[MessageHit],
    ) -> Result<Vec<Arc<RoomEvent>>, ServiceError> {
        let mut seqs = BTreeMap::<RoomId, Vec<u64>>::new();
        hits.iter().for_each(|hit| seqs.entry(hit.room).or_default().push(hit.seq));
        let (readers, mut events) = (self.readers(), BTreeMap::new());
        for (room, seqs) in seqs {
            if readers.joined(&caller.user, &room).await.is_err() {
                continue;
            }
            let read = readers.of_room(&room).await?.events_at(&room, seqs, usize::MAX).await?;
            events.extend(read.into_iter().map(|event| ((room, event.seq), event)));
        }
        Ok(hits.iter().filter_map(|hit| events.remove(&(hit.room, hit.seq))).collect())
    }
}
