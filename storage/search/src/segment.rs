//! Searches one segment of the committed index, from new to old.

use std::collections::HashSet;
use std::sync::Arc;

use tantivy::columnar::ColumnValues;
use tantivy::directory::META_LOCK;
use tantivy::fastfield::AliveBitSet;
use tantivy::index::{InvertedIndexReader, SegmentReader};
use tantivy::postings::TermInfo;
use tantivy::schema::IndexRecordOption;
use tantivy::{Directory, DocId, DocSet, Index};

use crate::mentions::MentionedUsers;
use crate::message::MessageKey;
use crate::pattern::Pattern;
use crate::postings::{AnyOf, AnyTerm, Phrase, next_in_all};
use crate::query::{NewestHits, SearchHit, SearchRequest};
use crate::schema::{AT_MS, IndexFields, Label, MENTIONS_IN, ROOM, SEQ};
use crate::spelling::{Spelling, TermChoice, TermSlot};

/// So many rooms are looked up in the index; of more, each candidate is checked.
const LOOKED_UP_ROOMS_MAX: usize = 256;
/// Looking up a room takes as long as checking so many candidates.
const CANDIDATES_A_ROOM: usize = 32;
/// Rooms are looked up if they hold less than this share of all messages.
const FEW_MESSAGES_SHARE: u32 = 4;
/// The open end of a phrase is read only as far as a search needs if so few terms begin like it …
const FEW_ENDS_MAX: usize = 16;
/// … or if each of its other terms is in more than this share of the messages …
const COMMON_PHRASE_SHARE: u32 = 16;
/// … and there are up to so many, which take 2 KB each.
const PHRASE_ENDS_MAX: usize = 1024;

/// A segment with what a search needs of its columns.
#[derive(Clone)]
pub(crate) struct SegmentView {
    reader: SegmentReader,
    fields: IndexFields,
    at_ms: Arc<dyn ColumnValues<u64>>,
    seqs: Arc<dyn ColumnValues<u64>>,
    /// For each document, the index of its room in `rooms`.
    room_indices: Arc<dyn ColumnValues<u64>>,
    rooms: Arc<Vec<[u8; 16]>>,
}

/// Documents that one condition of a search admits.
type Condition = Box<dyn DocSet>;

impl SegmentView {
    /// Opens all segments of the last commit, the newest first. What did not change is taken from `before`.
    pub(crate) fn open_all(
        index: &Index,
        fields: IndexFields,
        before: &[Self],
    ) -> tantivy::Result<Vec<Self>> {
        // While it is held, merges delete no files.
        let _lock = index.directory().acquire_lock(&META_LOCK)?;
        let mut segments = Vec::new();
        for segment in index.searchable_segments()? {
            let known = before.iter().find(|known| known.reader.segment_id() == segment.id());
            segments.push(match known {
                Some(known) if known.reader.num_docs() == segment.meta().num_docs() => known.clone(),
                _ => Self::open(SegmentReader::open(&segment)?, fields, known)?,
            });
        }
        segments.sort_by_key(|segment| std::cmp::Reverse(segment.at_ms.max_value()));
        Ok(segments)
    }

    /// `known` is the same segment with fewer deletions.
    fn open(reader: SegmentReader, fields: IndexFields, known: Option<&Self>) -> tantivy::Result<Self> {
        let columns = reader.fast_fields();
        let missing = || tantivy::TantivyError::SchemaError("a segment without rooms".to_owned());
        let room_column = columns.bytes(ROOM)?.ok_or_else(missing)?;
        let rooms = match known {
            Some(known) => Arc::clone(&known.rooms),
            None => {
                let mut rooms = Vec::with_capacity(room_column.num_terms());
                let mut stream = room_column.dictionary().stream()?;
                while stream.advance() {
                    rooms.push(stream.key().try_into().unwrap_or_default());
                }
                Arc::new(rooms)
            }
        };
        Ok(Self {
            fields,
            at_ms: columns.u64(AT_MS)?.first_or_default_col(0),
            seqs: columns.u64(SEQ)?.first_or_default_col(0),
            room_indices: room_column.ords().clone().first_or_default_col(0),
            rooms,
            reader,
        })
    }

    /// The rooms of which it has messages, or had.
    pub(crate) fn rooms(&self) -> impl Iterator<Item = [u8; 16]> {
        self.rooms.iter().copied()
    }

    /// Offers what matches until the segment has nothing newer than the page so far. Messages in `replaced` have
    /// a newer version elsewhere.
    pub(crate) fn search(
        &self,
        request: &SearchRequest<'_>,
        replaced: &HashSet<MessageKey>,
        newest: &mut NewestHits,
    ) -> tantivy::Result<()> {
        let mut doc = self.first_until(request.newest_ms());
        if doc >= self.reader.max_doc() || newest.is_past(self.at_ms.get_val(doc)) {
            return Ok(());
        }
        let Some(mut conditions) = self.conditions(request)? else { return Ok(()) };
        let alive = self.reader.alive_bitset();
        loop {
            doc = next_in_all(&mut conditions, doc);
            if doc >= self.reader.max_doc() {
                return Ok(());
            }
            let at_ms = self.at_ms.get_val(doc);
            if at_ms < request.oldest_ms() || newest.is_past(at_ms) {
                return Ok(());
            }
            if alive.is_none_or(|alive: &AliveBitSet| alive.is_alive(doc)) {
                let hit = self.hit(doc, at_ms);
                if request.covers(&hit) && (replaced.is_empty() || !replaced.contains(&hit.key())) {
                    newest.offer(hit);
                }
            }
            doc += 1;
        }
    }

    /// Offers who is mentioned in some rooms, which are in order.
    pub(crate) fn mentioned(
        &self,
        rooms: &[[u8; 16]],
        mentioned: &mut MentionedUsers,
    ) -> tantivy::Result<()> {
        let labels = self.reader.inverted_index(self.fields.labels)?;
        // Nobody is mentioned in the rooms between the last one that was read and this one.
        let mut next = [0; 16];
        for room in rooms {
            if *room < next {
                continue;
            }
            let from = Label::MentionsIn(*room, "").bytes();
            let mut terms = labels.terms().range().ge(from).lt([MENTIONS_IN + 1]).into_stream()?;
            loop {
                let label = terms.next().and_then(|(label, _)| label.get(1..)?.split_first_chunk());
                let Some((of_room, user)) = label else { return Ok(()) };
                next = *of_room;
                if next != *room || !mentioned.offer(next, &String::from_utf8_lossy(user)) {
                    break;
                }
            }
        }
        Ok(())
    }

    fn hit(&self, doc: DocId, at_ms: u64) -> SearchHit {
        let index = usize::try_from(self.room_indices.get_val(doc)).unwrap_or(usize::MAX);
        let room = self.rooms.get(index).copied().unwrap_or_default();
        SearchHit { at_ms, room, seq: self.seqs.get_val(doc) }
    }

    /// The first document that is not newer than a time.
    fn first_until(&self, at_ms: u64) -> DocId {
        let (mut start, mut end) = (0, self.reader.max_doc());
        while start < end {
            let middle = start + (end - start) / 2;
            match self.at_ms.get_val(middle) > at_ms {
                true => start = middle + 1,
                false => end = middle,
            }
        }
        start
    }

    /// What a hit must be in, the rarest first; `None` if the segment has no hit.
    fn conditions(&self, request: &SearchRequest<'_>) -> tantivy::Result<Option<Vec<Condition>>> {
        let labels = self.reader.inverted_index(self.fields.labels)?;
        let mut conditions: Vec<Condition> = Vec::new();
        let user = request.user.map(Label::User);
        for label in user.into_iter().chain(request.has.iter().copied().map(Label::Has)) {
            match labels.read_postings(&self.fields.label(label), IndexRecordOption::Basic)? {
                Some(postings) => conditions.push(condition(postings)),
                None => return Ok(None),
            }
        }
        let text = self.reader.inverted_index(self.fields.text)?;
        for pattern in &request.patterns {
            match self.pattern(&text, &labels, pattern)? {
                Some(found) => conditions.push(found),
                None => return Ok(None),
            }
        }
        let fewest = conditions.iter().map(|condition| condition.size_hint()).min();
        conditions.extend(self.few_rooms(&labels, request, fewest.unwrap_or(self.reader.max_doc()))?);
        conditions.sort_by_key(|condition| condition.size_hint());
        Ok(Some(conditions))
    }

    /// The messages of the rooms, if these are few, and looking for them is worth it for so many `candidates`.
    fn few_rooms(
        &self,
        labels: &InvertedIndexReader,
        request: &SearchRequest<'_>,
        candidates: u32,
    ) -> tantivy::Result<Option<Condition>> {
        let rooms = request.rooms();
        if rooms.len() > LOOKED_UP_ROOMS_MAX || rooms.len() * CANDIDATES_A_ROOM >= candidates as usize {
            return Ok(None);
        }
        let mut infos = Vec::with_capacity(rooms.len());
        for room in rooms {
            infos.extend(labels.get_term_info(&self.fields.label(Label::Room(room)))?);
        }
        let messages: u32 = infos.iter().map(|info| info.doc_freq).sum();
        match messages < self.reader.max_doc() / FEW_MESSAGES_SHARE {
            true => Ok(Some(condition(AnyTerm::open(labels, &infos, self.reader.max_doc())?))),
            false => Ok(None),
        }
    }

    /// The documents with a pattern; `None` if there are none.
    fn pattern(
        &self,
        text: &InvertedIndexReader,
        labels: &InvertedIndexReader,
        pattern: &Pattern,
    ) -> tantivy::Result<Option<Condition>> {
        let mut found = Vec::new();
        for spelling in pattern.spellings.iter().skip(pattern.only_for_marks) {
            found.extend(self.spelling(text, spelling)?);
        }
        let mut mentions = Vec::new();
        for user in &pattern.users {
            mentions.extend(labels.get_term_info(&self.fields.label(Label::Mentions(user)))?);
        }
        if !mentions.is_empty() {
            found.push(condition(AnyTerm::open(labels, &mentions, self.reader.max_doc())?));
        }
        Ok(if found.len() > 1 { Some(condition(AnyOf::new(found))) } else { found.pop() })
    }

    /// The documents with a spelling; `None` if there are none.
    fn spelling(
        &self,
        text: &InvertedIndexReader,
        spelling: &Spelling,
    ) -> tantivy::Result<Option<Condition>> {
        let Some((last, before)) = spelling.slots.split_last() else { return Ok(None) };
        let (max_doc, with_positions) = (self.reader.max_doc(), IndexRecordOption::WithFreqsAndPositions);
        let open = |terms: &[TermInfo], option| {
            terms
                .iter()
                .map(|term| text.read_postings_from_terminfo(term, option))
                .collect::<Result<Vec<_>, _>>()
        };
        let mut closed = Vec::with_capacity(spelling.slots.len());
        for slot in before {
            match terms_of(text, slot)? {
                terms if terms.is_empty() => return Ok(None),
                terms => closed.push((slot.offset, AnyOf::new(open(&terms, with_positions)?))),
            }
        }
        let ends = terms_of(text, last)?;
        let is_common = closed.iter().all(|(_, terms)| terms.size_hint() > max_doc / COMMON_PHRASE_SHARE);
        Ok(Some(match (closed.is_empty(), ends.len()) {
            (_, 0) => return Ok(None),
            (true, 1) => condition(AnyOf::new(open(&ends, IndexRecordOption::Basic)?)),
            (true, _) => condition(AnyTerm::open(text, &ends, max_doc)?),
            (false, 1) => {
                closed.push((last.offset, AnyOf::new(open(&ends, with_positions)?)));
                condition(Phrase::new(closed, None, last.offset))
            }
            (false, count) if count <= FEW_ENDS_MAX || (is_common && count <= PHRASE_ENDS_MAX) => {
                condition(Phrase::new(closed, Some(open(&ends, with_positions)?), last.offset))
            }
            (false, _) => {
                condition(Phrase::new(closed, None, last.offset).followed_by(text, &ends, max_doc)?)
            }
        }))
    }
}

fn condition(documents: impl DocSet + 'static) -> Condition {
    Box::new(documents)
}

/// The terms of a segment that may stand in a slot.
fn terms_of(text: &InvertedIndexReader, slot: &TermSlot) -> tantivy::Result<Vec<TermInfo>> {
    let mut infos = Vec::new();
    for choice in &slot.choices {
        match choice {
            TermChoice::Exact(term) => infos.extend(text.terms().get(term)?),
            TermChoice::Between(range) => {
                let mut terms = text.terms().range().ge(&range.start).lt(&range.end).into_stream()?;
                while let Some((_, info)) = terms.next() {
                    infos.push(info.clone());
                }
            }
        }
    }
    Ok(infos)
}
