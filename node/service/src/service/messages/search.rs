//! Search for messages in the rooms that the caller is in.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::{StreamExt, stream};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{EventBody, MemberState};
use madang_protocol::Operation;
use madang_protocol::search::{FoundEvent, FoundMessages, HasContent, SearchMessages};
use madang_rules::command::Refusal;
use madang_rules::event::RoomEvent;
use madang_search::{WordMatcher, may_be_unfinished};
use tokio::task::coop;

use crate::search::{MessageHit, MessageHits, MessageSearch, SearchedContent, WordOptions, indexed};
use crate::service::caller::Caller;
use crate::service::{Completeness, Service, ServiceError, page_cursor, responses};

/// Names that are read at the same time.
const READS_AT_ONCE: usize = 32;
/// How long a search waits for names, whose shards it does not need otherwise.
const NAMES_WITHIN: Duration = Duration::from_secs(2);

impl Service {
    /// Searches the rooms that the caller has joined.
    pub async fn search(
        &self,
        caller: &Caller,
        request: SearchMessages,
    ) -> Result<FoundMessages, ServiceError> {
        let limit = Operation::Search.page_items(request.limit);
        let before = page_cursor::parse::<MessageHit>(request.next.as_deref())?;
        let SearchMessages { text: words, room, from, has, after_ms, before_ms, .. } = request;
        let has = has.map(|has| match has {
            HasContent::Image => SearchedContent::Image,
            HasContent::File => SearchedContent::File,
            HasContent::Link => SearchedContent::Link,
        });
        let readers = self.readers();
        let rooms: Vec<RoomId> = if let Some(room) = room {
            let entry = readers.of_user(&caller.user).await?.user_room(&caller.user, &room).await?;
            entry.filter(|row| row.state == Some(MemberState::Joined)).map(|_| room).into_iter().collect()
        } else {
            self.check_list_is_short(caller).await?;
            readers.joined_rooms(&caller.user).await?
        };
        if let Some(room) = room.filter(|_| rooms.is_empty()) {
            readers.joined(&caller.user, &room).await?;
            return Err(Refusal::NotMember.into());
        }
        let mut search = MessageSearch {
            words,
            rooms,
            user: from,
            has,
            from_ms: after_ms,
            to_ms: before_ms,
            limit: u32::try_from(limit).unwrap_or(u32::MAX),
            before,
            options: WordOptions::default(),
        };
        let MessageHits { hits, more, partial, .. } = self.hits_as_meant(&mut search).await?;
        let next = hits.last().filter(|_| more).map(page_cursor::text);
        let words = matcher(&search)?;
        let (events, completeness) = self.found_events(caller, &hits).await?;
        let partial = partial || completeness.is_partial();
        let found = events.into_iter().filter_map(|event| matched(&event, &words, has)).collect();
        Ok(FoundMessages { found, next, partial })
    }

    /// Searches for the words, also in the names of those who are mentioned. Leaves in `search` how they were read.
    async fn hits_as_meant(&self, search: &mut MessageSearch) -> Result<MessageHits, ServiceError> {
        search.options.lists_mentioned = !search.words.trim().is_empty();
        let mut found = self.hits(search.clone()).await?;
        search.options.lists_mentioned = false;
        let (names, lacks_names) = self.shown_names(std::mem::take(&mut found.mentioned)).await;
        // Without the list of a node, its people are not found either.
        let is_partial = found.partial || lacks_names;
        keep_names(search, &names)?;
        if !search.options.names.is_empty() {
            found = self.hits(search.clone()).await?;
        }
        // 이사 may become 이상. So the last syllable counts as unfinished only if it finds nothing, on any page.
        if found.hits.is_empty() && !found.partial && may_be_unfinished(&search.words) {
            let from_the_top = MessageSearch { before: None, limit: 1, ..search.clone() };
            if search.before.is_none() || self.hits(from_the_top).await?.hits.is_empty() {
                search.options.is_unfinished = true;
                keep_names(search, &names)?;
                found = self.hits(search.clone()).await?;
            }
        }
        found.partial |= is_partial;
        Ok(found)
    }

    async fn hits(&self, search: MessageSearch) -> Result<MessageHits, ServiceError> {
        self.0.search.search(search).await.map_err(refused)
    }

    /// The names under which users are shown now, and whether some could not be read.
    async fn shown_names(&self, users: Vec<UserId>) -> (Vec<(UserId, String)>, bool) {
        let (readers, mut left) = (self.readers(), users.len());
        let profiles = users.into_iter().map(|user| {
            let readers = &readers;
            async move {
                coop::consume_budget().await;
                readers.profile(&user).await
            }
        });
        let profiles = stream::iter(profiles).buffer_unordered(READS_AT_ONCE);
        let profiles: Vec<_> = profiles.take_until(tokio::time::sleep(NAMES_WITHIN)).collect().await;
        let mut names = Vec::new();
        for profile in profiles {
            match profile {
                Ok(profile) if !profile.deleted => names.push((profile.user, profile.display_name)),
                Ok(_) | Err(ServiceError::NoUser(_)) => {}
                Err(_) => continue,
            }
            left -= 1;
        }
        (names, left > 0)
    }

    /// The messages behind the hits, as they are now. The index may lag behind deletions and departures.
    async fn found_events(
        &self,
        caller: &Caller,
        hits: &[MessageHit],
    ) -> Result<(Vec<Arc<RoomEvent>>, Completeness), ServiceError> {
        let mut seqs = BTreeMap::<RoomId, Vec<u64>>::new();
        hits.iter().for_each(|hit| seqs.entry(hit.room).or_default().push(hit.seq));
        let (readers, mut events) = (self.readers(), BTreeMap::new());
        for (room, seqs) in seqs {
            let joined = readers.if_available(readers.shard_of(&room), readers.joined(&caller.user, &room));
            if !matches!(joined.await, Ok(Some(_))) {
                continue;
            }
            let read = readers.of_room(&room).await?.events_at(&room, seqs, usize::MAX).await?;
            events.extend(read.into_iter().map(|event| ((room, event.seq), event)));
        }
        let events = hits.iter().filter_map(|hit| events.remove(&(hit.room, hit.seq))).collect();
        Ok((events, readers.completeness()))
    }
}

fn refused(why: impl std::fmt::Display) -> ServiceError {
    ServiceError::BadRequest { what: format!("field `text`: {why}") }
}

fn matcher(search: &MessageSearch) -> Result<WordMatcher, ServiceError> {
    WordMatcher::new(&search.words, &search.options.reading()).map_err(refused)
}

/// Gives the search those of the names that have one of its words.
fn keep_names(search: &mut MessageSearch, names: &[(UserId, String)]) -> Result<(), ServiceError> {
    search.options.names = names.to_vec();
    let words = matcher(search)?;
    search.options.names.retain(|(user, _)| words.is_in_name_of(user.as_str()));
    Ok(())
}

/// The message, if it matches as it is now. The index may lag behind an edit, or be that of an older release.
fn matched(event: &RoomEvent, words: &WordMatcher, has: Option<SearchedContent>) -> Option<FoundEvent> {
    let message = indexed(event).filter(|message| has.is_none_or(|has| message.has.contains(&has.into())))?;
    let mut marks = words.marks(&message.text, &message.mentions)?;
    // The name of a file and the answers of a poll stand behind the text.
    let EventBody::Message { text, .. } = &event.row.body else { return None };
    let text_end = text.encode_utf16().count();
    marks.retain_mut(|(start, end)| {
        *end = text_end.min(*end);
        start < end
    });
    Some(FoundEvent { event: responses::event(event), marks: marks.into_iter().map(Into::into).collect() })
}

#[cfg(test)]
mod tests {
    use madang_model::row::{Content, Extra, Media, MediaPlace};
    use madang_search::WordReading;

    use super::*;
    use crate::test_values::{event, user};

    #[test]
    fn a_hit_counts_only_if_the_message_has_all_that_is_asked_for_now() {
        let mut event = (*event(RoomId([7; 16]), 3, &user("jun"), "dinner at seven")).clone();
        let (place, name) = (MediaPlace::Id("x".into()), "menu.png".to_owned());
        let (mime, bytes, width, height, duration_ms) = (String::new(), None, None, None, None);
        let media = Media { place, name, mime, bytes, width, height, duration_ms, waveform: Vec::new() };
        let EventBody::Message { extra, .. } = &mut event.row.body else { panic!() };
        *extra = Extra { content: Content::Image(media), ..Extra::default() }.boxed();
        let marks = |words, has| {
            let words = WordMatcher::new(words, &WordReading::default()).unwrap();
            matched(&event, &words, has).map(|found| found.marks)
        };
        assert_eq!(marks("lunch", None), None);
        assert_eq!(marks("lunch seven", None), None);
        assert_eq!(marks("", Some(SearchedContent::Link)), None);
        assert_eq!(marks("", Some(SearchedContent::Image)), Some(vec![]));
        assert_eq!(marks("dinner menu", None), Some(vec![[0, 6]]));
        assert_eq!(marks("\"seven menu\"", None), Some(vec![[10, 15]]));
    }
}
