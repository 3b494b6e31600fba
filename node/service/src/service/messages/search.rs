//! Search for messages in the rooms that the caller is in.

mod marking;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::future::try_join_all;
use madang_model::id::{RoomId, UserId};
use madang_model::row::MemberState;
use madang_protocol::Operation;
use madang_protocol::search::{FoundMessages, HasContent, SearchMessages};
use madang_rules::command::Refusal;
use madang_rules::event::RoomEvent;
use madang_search::{Rewording, WordMatcher, may_be_unfinished};

use crate::lookups::lookup;
use crate::search::{MessageHit, MessageHits, MessageSearch, SearchedContent, WordOptions, indexed};
use crate::service::caller::Caller;
use crate::service::page_cursor::{SearchCursor, SearchForm, SearchStage};
use crate::service::views::PROFILES;
use crate::service::{Completeness, Service, ServiceError, page_cursor};
use marking::{MarkedPage, PageLimits};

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
        let before = cursor.as_ref().map(|cursor| cursor.behind);
        let SearchMessages { text: words, room, from, has, after_ms, before_ms, other_forms, .. } = request;
        let has = has.map(|has| match has {
            HasContent::Image => SearchedContent::Image,
            HasContent::File => SearchedContent::File,
            HasContent::Link => SearchedContent::Link,
        });
        let (rooms, lacks_rooms) = self.searched_rooms(caller, room).await?;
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
        let may_repeat = other_forms == Some(true);
        let last_form = if may_repeat { SearchForm::Shorter } else { SearchForm::Unfinished };
        let first = SearchStage { form: SearchForm::Typed, last_form, searched_for: None };
        let mut stage = cursor.map_or(first, |cursor| cursor.stage);
        let hits = self.hits_in_any_form(&mut search, &mut stage).await?;
        let words = matcher(&in_form(&search, &stage))?;
        let (events, completeness) = self.found_events(caller, &hits.hits).await?;
        if (stage.form, stage.last_form) == (SearchForm::Loose, SearchForm::Shorter)
            && let Some(message) = events.first().and_then(|(_, event)| indexed(event))
            && let Some(typed) = Rewording::of(&search.words)
        {
            stage.searched_for = Some(typed.as_in(&message.text));
        }
        let is_settled = !hits.hits.is_empty() || (search.before.is_some() && stage.form == stage.last_form);
        let searched_for = stage.searched_for.clone().filter(|_| is_settled);
        if is_settled || hits.partial {
            stage.last_form = stage.form;
        }
        let limits =
            PageLimits { bytes_max: self.0.options.history_bytes_max, within: self.0.search.query_within() };
        let marking = madang_system::blocking(move || MarkedPage::of(&events, &words, has, limits));
        let page = marking.await.map_err(|error| ServiceError::Internal(error.to_string()))?;
        let is_late = page.is_late || hits.stopped_at.is_some();
        let partial = lacks_rooms || hits.partial || is_late || completeness.is_stale();
        let behind = page.cut_behind.or(hits.next());
        let next = behind.map(|behind| page_cursor::text(&SearchCursor { behind, stage }));
        Ok(FoundMessages { found: page.found, next, partial, searched_for })
    }

    /// The one room, or all that the caller has joined. Also whether some may be missing.
    async fn searched_rooms(
        &self,
        caller: &Caller,
        room: Option<RoomId>,
    ) -> Result<(Vec<RoomId>, bool), ServiceError> {
        let readers = self.readers();
        let mut lacks_rooms = false;
        let rooms: Vec<RoomId> = if let Some(room) = room {
            let entry = readers.of_user(&caller.user).await?.user_room(&caller.user, &room).await?;
            entry.filter(|row| row.state == Some(MemberState::Joined)).map(|_| room).into_iter().collect()
        } else {
            self.check_list_is_short(caller).await?;
            let mut unshelved = readers.of_user(&caller.user).await?.user_rooms(&caller.user).await?;
            unshelved.retain(|(_, row)| row.state == Some(MemberState::Joined));
            let mut rooms: Vec<RoomId> = unshelved.into_iter().map(|(room, _)| room).collect();
            let shelved_max = madang_search::QUERY_ROOMS_MAX.saturating_sub(rooms.len());
            let shelved = readers.shelved_rooms(&caller.user, None, shelved_max + 1).await?;
            lacks_rooms = shelved.len() > shelved_max;
            rooms.extend(shelved.into_iter().take(shelved_max));
            rooms.sort_unstable();
            rooms.dedup();
            rooms
        };
        if let Some(room) = room.filter(|_| rooms.is_empty()) {
            readers.joined(&caller.user, &room).await?;
            return Err(Refusal::NotMember.into());
        }
        // An outdated list may lack a room that was joined since.
        lacks_rooms |= readers.completeness().is_stale();
        Ok((rooms, lacks_rooms))
    }

    /// Searches as `stage` says. If that form has certainly found nothing on any page, the next one begins at the newest
    /// message. Leaves in `search` and `stage` what was tried last.
    async fn hits_in_any_form(
        &self,
        search: &mut MessageSearch,
        stage: &mut SearchStage,
    ) -> Result<MessageHits, ServiceError> {
        let mut found = self.hits_in_form(search, stage).await?;
        let typed = search.words.clone();
        let rewording = Rewording::of(&typed);
        for form in SearchForm::ALL {
            if form <= stage.form || form > stage.last_form || !is_nothing(&found) {
                continue;
            }
            search.before = None;
            let searched_for = match (form, &rewording) {
                (SearchForm::Loose, Some(_)) => Some(typed.clone()),
                (SearchForm::Hangul, Some(words)) => words.as_hangul(),
                (SearchForm::Shorter, Some(words)) => self.without_rarest(search, words.omissions()).await?,
                _ => None,
            };
            if searched_for.is_some() || (form == SearchForm::Unfinished && may_be_unfinished(&typed)) {
                (stage.form, stage.searched_for) = (form, searched_for);
                found = self.hits_in_form(search, stage).await?;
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
            let found = self.hits(alone).await?;
            Ok::<_, ServiceError>(((found.hits.len(), found.stopped_at), length, rest))
        });
        Ok(try_join_all(counts).await?.into_iter().min().map(|(.., rest)| rest))
    }

    /// Typed words are also searched in the names of those who are mentioned. Leaves in `search` how they were read.
    async fn hits_in_form(
        &self,
        search: &mut MessageSearch,
        stage: &SearchStage,
    ) -> Result<MessageHits, ServiceError> {
        if stage.searched_for.is_some() {
            return self.hits(in_form(search, stage)).await;
        }
        search.options = WordOptions {
            lists_mentioned: !search.words.trim().is_empty(),
            is_unfinished: stage.form == SearchForm::Unfinished,
            ..WordOptions::default()
        };
        let mut found = self.hits(search.clone()).await?;
        search.options.lists_mentioned = false;
        let (names, lacks_names) = self.shown_names(std::mem::take(&mut found.mentioned)).await;
        // Without the list of a node, its people are not found either.
        let is_partial = found.partial || lacks_names;
        keep_names(search, &names)?;
        if !search.options.names.is_empty() {
            // Nobody knows who is mentioned before that.
            let stopped_at = found.stopped_at;
            found = self.hits(search.clone()).await?;
            found.stop_at(stopped_at);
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
        let profiles = readers.look_up(&PROFILES, &(), users);
        let profiles: Vec<_> = profiles.take_until(tokio::time::sleep(NAMES_WITHIN)).collect().await;
        let mut names = Vec::new();
        for profile in profiles {
            let Ok((user, Some(profile))) = profile else { continue };
            names.extend(
                profile.filter(|profile| !profile.deleted).map(|profile| (user, profile.display_name)),
            );
            left -= 1;
        }
        (names, left > 0)
    }

    /// The messages behind the hits, as they are now. The index may lag behind deletions and departures.
    async fn found_events(
        &self,
        caller: &Caller,
        hits: &[MessageHit],
    ) -> Result<(Vec<(MessageHit, Arc<RoomEvent>)>, Completeness), ServiceError> {
        let mut seqs = BTreeMap::<RoomId, Vec<u64>>::new();
        hits.iter().for_each(|hit| seqs.entry(hit.room).or_default().push(hit.seq));
        let readers = self.readers();
        let found = readers.look_up_available(&FOUND_EVENTS, &caller.user, seqs).await?;
        let mut events: BTreeMap<_, _> =
            found.into_iter().flatten().map(|event| ((event.room, event.seq), event)).collect();
        let events =
            hits.iter().filter_map(|hit| Some((*hit, events.remove(&(hit.room, hit.seq))?))).collect();
        Ok((events, readers.completeness()))
    }
}

lookup!(FOUND_EVENTS version 1 (readers, user: UserId, (room, seqs): (RoomId, Vec<u64>)) -> Vec<Arc<RoomEvent>> {
    match readers.joined(user, room).await {
        Err(ServiceError::NoRoom(_) | ServiceError::Refused(_)) => return Ok(Vec::new()),
        joined => joined?,
    };
    Ok(readers.of_room(room).await?.events_at(room, seqs.clone(), usize::MAX).await?)
});

/// Whether there is certainly no hit from here on.
fn is_nothing(found: &MessageHits) -> bool {
    found.hits.is_empty() && !found.partial && found.stopped_at.is_none()
}

/// A search in its form. With other words it finds only texts, and not the names of those who are mentioned.
fn in_form(search: &MessageSearch, stage: &SearchStage) -> MessageSearch {
    let Some(searched_for) = &stage.searched_for else { return search.clone() };
    let is_loose = stage.form == SearchForm::Loose;
    let words = if is_loose { &search.words } else { searched_for };
    MessageSearch {
        words: words.clone(),
        options: WordOptions { is_loose, ..WordOptions::default() },
        ..search.clone()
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
