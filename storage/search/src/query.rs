//! What is asked, and what is answered.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use crate::error::SearchError;
use crate::message::{ContentKind, IndexedMessage, MessageKey};
use crate::pattern::{Pattern, parse};
use crate::room_filter::{RoomBits, RoomFilter, RoomHash};

/// The most bytes that the words of a query have.
pub const QUERY_BYTES_MAX: usize = 1024;
/// The most terms that a query has: words, emojis, and pairs of Korean or Japanese characters.
pub const QUERY_TERMS_MAX: usize = 64;
/// The most rooms that a query covers.
pub const QUERY_ROOMS_MAX: usize = 20_000;
/// The most hits that a page has.
pub const PAGE_HITS_MAX: usize = 1000;
/// The most people whom a search finds by their names.
pub const MENTIONED_MAX: usize = 500;

/// A room in which to search, and the part of it that the asker may see.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RoomRange {
    /// The room.
    pub room: [u8; 16],
    /// The first message that may be found.
    pub first_seq: Option<u64>,
    /// The last message that may be found.
    pub last_seq: Option<u64>,
}

/// What else the words of a search may mean.
#[derive(Debug, Clone, Default)]
pub struct WordReading {
    /// Whether the last Korean syllable is still being typed. Then 이사 also finds 이상.
    pub is_unfinished: bool,
    /// Whether words may have other spaces, and Korean verbs other endings. Then `roadmap` also finds `road map`.
    pub is_loose: bool,
    /// Users with their names. A word that is in a name also finds the messages that mention its user.
    pub names: Vec<(String, String)>,
}

/// A search. All that is given must be true of a hit. Blank `words` find every message.
#[derive(Debug, Clone, Default)]
pub struct SearchQuery {
    /// What somebody typed. `"Quoted words"` are a phrase; everything else is plain text.
    pub words: String,
    /// What else they may mean.
    pub reading: WordReading,
    /// The rooms that the asker is in. Without any, nothing is found.
    pub rooms: Vec<RoomRange>,
    /// Only this one of the rooms.
    pub room: Option<[u8; 16]>,
    /// Only messages of this sender.
    pub user: Option<String>,
    /// Only messages from this time on, in milliseconds since 1970.
    pub from_ms: Option<u64>,
    /// Only messages before this time.
    pub to_ms: Option<u64>,
    /// Only messages that carry all of these.
    pub has: Vec<ContentKind>,
    /// The most hits of the page.
    pub limit: usize,
    /// `next` of the page before.
    pub next: Option<SearchHit>,
    /// Whether the page is to say who is mentioned.
    pub lists_mentioned: bool,
}

/// What a search asks of its caller while it runs.
pub trait SearchHost {
    /// Whether it is to stop, and say where it goes on.
    fn is_late(&self) -> bool;

    /// A message as it is now. Without it the search finds the same, but short words cost more.
    fn message(&self, hit: &SearchHit) -> Option<IndexedMessage>;
}

/// Has any time, and no messages.
impl SearchHost for () {
    fn is_late(&self) -> bool {
        false
    }

    fn message(&self, _: &SearchHit) -> Option<IndexedMessage> {
        None
    }
}

/// The key of a message that was found. Newer hits are greater.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct SearchHit {
    /// When it was sent, in milliseconds since 1970.
    pub at_ms: u64,
    /// The room.
    pub room: [u8; 16],
    /// The number in the room's log.
    pub seq: u64,
}

impl SearchHit {
    /// It is greater than the hits before a time, and than no others.
    fn first_at(at_ms: u64) -> Self {
        Self { at_ms, room: [0; 16], seq: 0 }
    }

    pub(crate) fn key(&self) -> MessageKey {
        MessageKey { room: self.room, seq: self.seq }
    }
}

/// Hits from new to old.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct SearchPage {
    /// What was found. A hit may have been removed a moment ago; the caller drops it.
    pub hits: Vec<SearchHit>,
    /// Where the next page begins; `None` on the last one.
    pub next: Option<SearchHit>,
    /// Whether the time was over before the page was full. All that is newer than `next` has been searched.
    pub is_stopped: bool,
    /// If it was asked for: who is mentioned in the rooms, at least in the time that the page covers. At most
    /// [`MENTIONED_MAX`]. The message of one may be gone.
    pub mentioned: Vec<String>,
    /// The work in the committed index. A step is a lookup in a dictionary, a look at a candidate, or what takes as long.
    pub steps: usize,
}

/// A query, checked and prepared once for all parts of the index.
pub(crate) struct SearchRequest<'a> {
    pub(crate) patterns: Vec<Pattern>,
    /// In order, since hashing thousands of rooms takes longer than most searches.
    rooms: Vec<(u128, RangeInclusive<u64>)>,
    /// The same rooms, for the filters of the segments.
    pub(crate) room_bits: Vec<([u8; 16], RoomBits)>,
    pub(crate) room_filter: RoomFilter,
    pub(crate) user: Option<&'a str>,
    pub(crate) has: &'a [ContentKind],
    from_ms: u64,
    /// Every hit is less than this.
    before: SearchHit,
    pub(crate) host: &'a dyn SearchHost,
    pub(crate) steps: Cell<usize>,
}

impl<'a> SearchRequest<'a> {
    /// `None` if nothing can be found.
    pub(crate) fn new(query: &'a SearchQuery, host: &'a dyn SearchHost) -> Result<Option<Self>, SearchError> {
        if query.rooms.len() > QUERY_ROOMS_MAX {
            return Err(SearchError::TooManyRooms { limit: QUERY_ROOMS_MAX });
        }
        if query.limit > PAGE_HITS_MAX {
            return Err(SearchError::PageTooLarge { limit: PAGE_HITS_MAX });
        }
        let patterns = parse(&query.words, &query.reading)?;
        let asked = |range: &&RoomRange| query.room.is_none_or(|room| room == range.room);
        let mut rooms: Vec<_> = query.rooms.iter().filter(asked).map(seqs).collect();
        rooms.sort_unstable_by_key(|(room, _)| *room);
        let end = SearchHit::first_at(query.to_ms.unwrap_or(u64::MAX));
        let ids = rooms.iter().map(|(room, _)| room.to_be_bytes());
        let room_bits: Vec<_> = ids.map(|room| (room, RoomHash::of(room).bits())).collect();
        let request = Self {
            room_filter: RoomFilter::of(room_bits.iter().map(|(_, bits)| *bits)),
            room_bits,
            rooms,
            host,
            steps: Cell::new(0),
            user: query.user.as_deref(),
            has: &query.has,
            from_ms: query.from_ms.unwrap_or(0),
            before: query.next.map_or(end, |next| next.min(end)),
            // Signs alone, such as `:)`, are not indexed.
            patterns: match patterns.is_empty() && !query.words.trim().is_empty() {
                true => return Ok(None),
                false => patterns,
            },
        };
        Ok((!request.rooms.is_empty() && query.limit > 0).then_some(request))
    }

    pub(crate) fn count(&self, steps: usize) {
        self.steps.set(self.steps.get() + steps);
    }

    /// The latest time that a hit may have.
    pub(crate) fn newest_ms(&self) -> u64 {
        self.before.at_ms.saturating_sub(u64::from(self.before == SearchHit::first_at(self.before.at_ms)))
    }

    /// The earliest time that a hit may have.
    pub(crate) fn oldest_ms(&self) -> u64 {
        self.from_ms
    }

    /// Every hit is less than this.
    pub(crate) fn before(&self) -> SearchHit {
        self.before
    }

    /// Whether a message is in the time, the rooms and the part of the rooms that are asked for.
    pub(crate) fn covers(&self, hit: &SearchHit) -> bool {
        *hit < self.before
            && hit.at_ms >= self.from_ms
            && self.seqs_of(hit.room).is_some_and(|seqs| seqs.contains(&hit.seq))
    }

    fn seqs_of(&self, room: [u8; 16]) -> Option<&RangeInclusive<u64>> {
        let room = u128::from_be_bytes(room);
        let at = self.rooms.binary_search_by_key(&room, |(room, _)| *room).ok()?;
        self.rooms.get(at).map(|(_, seqs)| seqs)
    }
}

fn seqs(range: &RoomRange) -> (u128, RangeInclusive<u64>) {
    (u128::from_be_bytes(range.room), range.first_seq.unwrap_or(0)..=range.last_seq.unwrap_or(u64::MAX))
}

/// Keeps the newest hits of all that are offered, each once.
pub(crate) struct NewestHits {
    hits: BTreeSet<SearchHit>,
    limit: usize,
    stopped: Option<SearchHit>,
}

impl NewestHits {
    pub(crate) fn new(limit: usize) -> Self {
        Self { hits: BTreeSet::new(), limit, stopped: None }
    }

    pub(crate) fn offer(&mut self, hit: SearchHit) {
        self.hits.insert(hit);
        // One more than the page has tells whether there is another page.
        if self.hits.len() > self.limit + 1 {
            self.hits.pop_first();
        }
    }

    /// How many more hits it takes to end the search, at least one.
    pub(crate) fn missing(&self) -> usize {
        self.limit.saturating_sub(self.hits.len()) + 1
    }

    /// Whether nothing from this time or earlier is wanted any more.
    pub(crate) fn is_past(&self, at_ms: u64) -> bool {
        self.hits.len() > self.limit && self.hits.first().is_some_and(|oldest| at_ms < oldest.at_ms)
    }

    /// Leaves this time and all before it to the next page.
    pub(crate) fn stop_at(&mut self, at_ms: u64) {
        self.hits.retain(|hit| hit.at_ms > at_ms);
        self.stopped = Some(SearchHit::first_at(at_ms + 1));
    }

    pub(crate) fn into_page(self) -> SearchPage {
        let has_more = self.hits.len() > self.limit;
        let hits: Vec<_> = self.hits.into_iter().rev().take(self.limit).collect();
        let next = hits.last().copied().filter(|_| has_more);
        SearchPage {
            hits,
            next: next.or(self.stopped),
            is_stopped: self.stopped.is_some(),
            ..SearchPage::default()
        }
    }
}
