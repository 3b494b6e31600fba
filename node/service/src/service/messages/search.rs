//! Search for messages in the rooms that the caller is in.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::try_join_all;
use futures_util::{StreamExt, stream};
use madang_model::Since;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{EventBody, MemberState};
use madang_protocol::Operation;
use madang_protocol::search::{FoundEvent, FoundMessages, HasContent, SearchMessages};
use madang_rules::command::Refusal;
use madang_rules::event::RoomEvent;
use madang_search::{Rewording, WordMatcher, may_be_unfinished};
use tokio::task::coop;

use crate::search::{MessageHit, MessageHits, MessageSearch, SearchedContent, WordOptions, indexed};
use crate::service::caller::Caller;
use crate::service::page_cursor::{SearchCursor, SearchRepeat};
use crate::service::{Completeness, Service, ServiceError, page_cursor, responses};

/// Names that are read at the same time.
const READS_AT_ONCE: usize = 32;
/// How long a search waits for names, whose shards it does not need otherwise.
const NAMES_WITHIN: Duration = Duration::from_secs(2);
/// Words with so many hits are equally common.
const COUNTED_HITS_MAX: u32 = 50;

impl Service {
    /// Searches the rooms that the caller has joined.
    pub async fn search(
        &self,
        caller: &Caller,
        request: SearchMessages,
    ) -> Result<FoundMessages, ServiceError> {
        let limit = Operation::Search.page_items(request.limit);
        let cursor = page_cursor::parse::<SearchCursor>(request.next.as_deref())?;
        let (before, mut repeat) = cursor.map_or((None, None), |cursor| (Some(cursor.behind), cursor.repeat));
        let SearchMessages { text: words, room, from, has, after_ms, before_ms, other_forms, .. } = request;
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
        let MessageHits { hits, more, partial, .. } = match other_forms == Some(true) || repeat.is_some() {
            true => self.hits_in_any_form(&mut search, &mut repeat).await?,
            false => self.hits_as_meant(&mut search).await?,
        };
        let words = matcher(&search)?;
        let (events, completeness) = self.found_events(caller, &hits).await?;
        let partial = partial || completeness.is_partial();
        let found = events.iter().filter_map(|event| matched(event, &words, has)).collect();
        if let Some(repeat) = repeat.as_mut().filter(|repeat| repeat.is_loose && before.is_none())
            && let Some(message) = events.first().and_then(|event| indexed(event))
            && let Some(typed) = Rewording::of(&search.words)
        {
            repeat.searched_for = typed.as_in(&message.text);
        }
        let searched_for = repeat.as_ref().map(|repeat| repeat.searched_for.clone());
        let next =
            hits.last().filter(|_| more).map(|hit| page_cursor::text(&SearchCursor { behind: *hit, repeat }));
        Ok(FoundMessages { found, next, partial, searched_for })
    }

    /// Searches as `repeat` says. A first page that is certainly empty is tried with other spaces and endings, then as
    /// Hangul, then without its rarest word. Leaves in `search` and `repeat` what has found the hits.
    async fn hits_in_any_form(
        &self,
        search: &mut MessageSearch,
        repeat: &mut Option<SearchRepeat>,
    ) -> Result<MessageHits, ServiceError> {
        if let Some(repeat) = repeat {
            *search = repeated(search, repeat);
            return self.hits(search.clone()).await;
        }
        let found = self.hits_as_meant(search).await?;
        let is_empty = search.before.is_none() && found.hits.is_empty() && !found.partial;
        let typed = search.words.clone();
        let may_repeat = is_empty && self.0.cluster.supports(Since::RepeatedSearches);
        let Some(rewording) = Rewording::of(&typed).filter(|_| may_repeat) else { return Ok(found) };
        for form in [SearchForm::Loose, SearchForm::Hangul, SearchForm::Shorter] {
            let words = match form {
                SearchForm::Loose => Some(typed.clone()),
                SearchForm::Hangul => rewording.as_hangul(),
                SearchForm::Shorter => self.without_rarest(search, rewording.omissions()).await?,
            };
            let Some(searched_for) = words else { continue };
            let tried = SearchRepeat { is_loose: form == SearchForm::Loose, searched_for };
            let other = repeated(search, &tried);
            let hits = self.hits(other.clone()).await?;
            if !hits.hits.is_empty() {
                (*search, *repeat) = (other, Some(tried));
                return Ok(hits);
            }
            // Each further try would wait for the same node.
            if hits.partial {
                return Ok(hits);
            }
        }
        Ok(found)
    }

    /// The rest of the query whose omitted word has the fewest hits, or is the longest of those. Words are counted by
    /// the caller's own search, so other rooms have no part in it.
    async fn without_rarest(
        &self,
        search: &MessageSearch,
        omissions: Vec<(String, String)>,
    ) -> Result<Option<String>, ServiceError> {
        let counts = omissions.into_iter().map(|(words, rest)| async move {
            let length = Reverse(words.chars().count());
            let options = WordOptions { is_unfinished: false, ..search.options.clone() };
            let alone = MessageSearch { words, limit: COUNTED_HITS_MAX, options, ..search.clone() };
            Ok::<_, ServiceError>((self.hits(alone).await?.hits.len(), length, rest))
        });
        Ok(try_join_all(counts).await?.into_iter().min().map(|(.., rest)| rest))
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

/// The forms in which a search is repeated.
#[derive(Clone, Copy, PartialEq, Eq)]
enum SearchForm {
    Loose,
    Hangul,
    Shorter,
}

/// A search in another form. It finds only texts, and not the names of those who are mentioned.
fn repeated(search: &MessageSearch, repeat: &SearchRepeat) -> MessageSearch {
    let words = if repeat.is_loose { &search.words } else { &repeat.searched_for };
    let options = WordOptions { is_loose: repeat.is_loose, ..WordOptions::default() };
    MessageSearch { words: words.clone(), options, ..search.clone() }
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
