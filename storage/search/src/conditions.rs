//! Looks up in one segment what a search asks for.

use tantivy::DocId;
use tantivy::index::InvertedIndexReader;
use tantivy::postings::TermInfo;
use tantivy::schema::IndexRecordOption;

use crate::pattern::Pattern;
use crate::postings::{AllDocs, AnyOf, Condition, DocCursor, FEW_TERMS_MAX, Phrase, any_term};
use crate::query::SearchRequest;
use crate::schema::Label;
use crate::segment::SegmentView;
use crate::spelling::{Spelling, TermChoice, TermSlot};

/// The wide end of a phrase is read only as far as a search needs if each of its other terms is in more than this
/// share of the messages …
const COMMON_PHRASE_SHARE: u32 = 16;
/// … and it has up to so many terms, which take 2 KB each.
const PHRASE_ENDS_MAX: usize = 1024;
/// Reading so many bytes of lists takes as long as a step …
const LIST_BYTES_A_STEP: usize = 256;
/// … and so does going through so many neighbours in a dictionary …
const TERMS_A_STEP: usize = 4;
/// … or reading the positions in so many messages.
const PHRASES_A_STEP: usize = 8;
/// Reading a message and its words takes as long as so many steps.
pub(crate) const STEPS_A_TEXT: usize = 16;
/// An end that takes no more steps is always looked up.
const NARROW_STEPS_MAX: usize = 2 * STEPS_A_TEXT;

/// What becomes of the end of a word if many terms begin like it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum WideEnds {
    LeftOut,
    LookedUp,
}

/// What speaks for and against looking up wide ends.
#[derive(Clone, Copy)]
pub(crate) struct WideCost {
    /// What it takes to look them up.
    pub(crate) steps: usize,
    /// About so many texts are read for a hit otherwise.
    pub(crate) texts_a_hit: usize,
}

/// What a hit must be in, besides its room.
pub(crate) struct SegmentConditions {
    /// The rarest first.
    pub(crate) all: Vec<Condition>,
    /// If wide ends were left out, so that more documents pass.
    pub(crate) left_out: Option<WideCost>,
}

impl SegmentConditions {
    /// `None` if the segment has no hit.
    pub(crate) fn open(
        segment: &SegmentView,
        request: &SearchRequest<'_>,
        wide_ends: WideEnds,
    ) -> tantivy::Result<Option<Self>> {
        let mut all = Vec::new();
        for label in
            request.user.map(Label::User).into_iter().chain(request.has.iter().copied().map(Label::Has))
        {
            let Some(found) = any_label(segment, request, [label])? else { return Ok(None) };
            all.push(found);
        }
        let text = segment.reader.inverted_index(segment.fields.text)?;
        let mut words =
            WordLookup { text: &text, request, wide_ends, max_doc: segment.reader.max_doc(), left_out: None };
        for pattern in &request.patterns {
            let mut found = words.spellings(pattern)?;
            found.extend(any_label(
                segment,
                request,
                pattern.users.iter().map(|user| Label::Mentions(user)),
            )?);
            if found.is_empty() {
                return Ok(None);
            }
            all.push(Box::new(AnyOf(found)));
        }
        all.sort_by_key(|condition| condition.size());
        Ok(Some(Self { all, left_out: words.left_out }))
    }

    /// The most documents that pass.
    pub(crate) fn size(&self) -> usize {
        self.all.first().map_or(usize::MAX, |rarest| rarest.size() as usize)
    }
}

/// The messages of some rooms.
pub(crate) fn of_rooms(
    segment: &SegmentView,
    request: &SearchRequest<'_>,
    rooms: &[[u8; 16]],
) -> tantivy::Result<Condition> {
    let found = any_label(segment, request, rooms.iter().copied().map(Label::Room))?;
    Ok(found.unwrap_or_else(|| Box::new(AnyOf::<Condition>(Vec::new()))))
}

fn any_label<'a>(
    segment: &SegmentView,
    request: &SearchRequest<'_>,
    any: impl IntoIterator<Item = Label<'a>>,
) -> tantivy::Result<Option<Condition>> {
    let (labels, mut infos, mut term) =
        (segment.reader.inverted_index(segment.fields.labels)?, Vec::new(), Vec::new());
    for label in any {
        request.count(1);
        label.write_to(&mut term);
        infos.extend(labels.terms().get(&term)?);
    }
    Ok((!infos.is_empty()).then(|| any_term(&labels, &infos, segment.reader.max_doc())).transpose()?)
}

struct WordLookup<'a> {
    text: &'a InvertedIndexReader,
    request: &'a SearchRequest<'a>,
    wide_ends: WideEnds,
    max_doc: DocId,
    left_out: Option<WideCost>,
}

impl WordLookup<'_> {
    /// The documents with each spelling that the segment has.
    fn spellings(&mut self, pattern: &Pattern) -> tantivy::Result<Vec<Condition>> {
        pattern
            .spellings
            .iter()
            .skip(pattern.only_for_marks)
            .filter_map(|it| self.spelling(it).transpose())
            .collect()
    }

    fn spelling(&mut self, spelling: &Spelling) -> tantivy::Result<Option<Condition>> {
        let Some((last, before)) = spelling.slots.split_last() else { return Ok(None) };
        let (text, max_doc) = (self.text, self.max_doc);
        let open = |terms: &[TermInfo]| AnyOf::open(text, terms, IndexRecordOption::WithFreqsAndPositions);
        let mut closed = Vec::with_capacity(spelling.slots.len());
        for slot in before {
            match self.terms_of(slot, None)?.unwrap_or_default() {
                terms if terms.is_empty() => return Ok(None),
                terms => closed.push((slot.offset, open(&terms)?)),
            }
        }
        let rarest = closed.iter().map(|(_, terms)| terms.size()).min();
        let Some(ends) = self.terms_of(last, rarest)? else {
            return Ok(Some(if closed.is_empty() {
                Box::new(AllDocs)
            } else {
                Box::new(Phrase::new(closed, None, last.offset))
            }));
        };
        Ok(Some(match (rarest, ends.len()) {
            (_, 0) => return Ok(None),
            (None, _) => any_term(text, &ends, max_doc)?,
            (_, ..=FEW_TERMS_MAX) => {
                closed.push((last.offset, open(&ends)?));
                Box::new(Phrase::new(closed, None, last.offset))
            }
            (Some(rarest), ..=PHRASE_ENDS_MAX) if rarest > max_doc / COMMON_PHRASE_SHARE => {
                Box::new(Phrase::new(closed, Some(open(&ends)?), last.offset))
            }
            _ => Phrase::new(closed, None, last.offset).followed_by(text, &ends, max_doc)?,
        }))
    }

    /// The terms that may stand in a slot; `None` for a wide end that is left out. If the slot ends a phrase, `phrases`
    /// is the most messages that have the rest of it.
    fn terms_of(&mut self, slot: &TermSlot, phrases: Option<u32>) -> tantivy::Result<Option<Vec<TermInfo>>> {
        let (dictionary, mut infos) = (self.text.terms(), Vec::new());
        for choice in &slot.choices {
            self.request.count(1);
            let range = match choice {
                TermChoice::Between(range) => range,
                TermChoice::Exact(term) => {
                    infos.extend(dictionary.get(term)?);
                    continue;
                }
            };
            let between = || dictionary.range().ge(&range.start).lt(&range.end);
            let mut terms = between().into_stream()?;
            // A damaged dictionary may have no end.
            while infos.len() <= dictionary.num_terms() && terms.advance() {
                if let Some(first) = infos.first().filter(|_| infos.len() == FEW_TERMS_MAX) {
                    let mut last = between().backward().into_stream()?;
                    last.advance();
                    let more = usize::try_from(last.term_ord().saturating_sub(terms.term_ord()));
                    let cost = self.cost_of(
                        FEW_TERMS_MAX + more.unwrap_or_default(),
                        [first, last.value()],
                        phrases,
                    );
                    if self.wide_ends == WideEnds::LeftOut && cost.steps > NARROW_STEPS_MAX {
                        let all = self.left_out.get_or_insert(WideCost { steps: 0, ..cost });
                        all.steps += cost.steps;
                        all.texts_a_hit = all.texts_a_hit.max(cost.texts_a_hit);
                        return Ok(None);
                    }
                    self.request.count(cost.steps);
                }
                infos.push(terms.value().clone());
            }
        }
        Ok(Some(infos))
    }

    /// The lists of neighbouring terms lie side by side, so the first and the last tell the size of all.
    fn cost_of(&self, terms: usize, [first, last]: [&TermInfo; 2], phrases: Option<u32>) -> WideCost {
        let list_bytes = last.postings_range.end.saturating_sub(first.postings_range.start);
        // A term's positions take a byte, and about one more for each time that it was written.
        let written =
            last.positions_range.end.saturating_sub(first.positions_range.start).saturating_sub(terms);
        WideCost {
            steps: terms / TERMS_A_STEP
                + list_bytes / LIST_BYTES_A_STEP
                + phrases.unwrap_or(0) as usize / PHRASES_A_STEP,
            // However rare the end of a phrase is, it may always follow the rest.
            texts_a_hit: if phrases.is_some() { 1 } else { (self.max_doc as usize).div_ceil(written.max(1)) },
        }
    }
}
