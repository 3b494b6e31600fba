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
/// … and so does reading the positions in so many messages.
const PHRASES_A_STEP: usize = 8;

/// What becomes of the end of a word if more than [`FEW_TERMS_MAX`] terms begin like it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum WideEnds {
    LeftOut,
    LookedUp,
}

/// What a hit must be in, besides its room.
pub(crate) struct SegmentConditions {
    /// The rarest first.
    pub(crate) all: Vec<Condition>,
    /// If wide ends were left out, so that more documents pass: what they would have cost.
    pub(crate) saved_steps: Option<usize>,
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
        let mut words = WordLookup {
            text: &text,
            request,
            wide_ends,
            max_doc: segment.reader.max_doc(),
            saved_steps: None,
        };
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
        Ok(Some(Self { all, saved_steps: words.saved_steps }))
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
    saved_steps: Option<usize>,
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
            match self.terms_of(slot)?.0 {
                terms if terms.is_empty() => return Ok(None),
                terms => closed.push((slot.offset, open(&terms)?)),
            }
        }
        let (ends, wide_steps) = self.terms_of(last)?;
        let rarest = closed.iter().map(|(_, terms)| terms.size()).min();
        if let Some(steps) = wide_steps {
            let steps = steps + rarest.unwrap_or(0) as usize / PHRASES_A_STEP;
            if self.wide_ends == WideEnds::LeftOut {
                *self.saved_steps.get_or_insert(0) += steps;
                return Ok(Some(if closed.is_empty() {
                    Box::new(AllDocs)
                } else {
                    Box::new(Phrase::new(closed, None, last.offset))
                }));
            }
            self.request.count(steps);
        }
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

    /// The terms that may stand in a slot. For a wide end also the steps that it takes to read their lists; if it is
    /// left out, the terms are only its first ones.
    fn terms_of(&self, slot: &TermSlot) -> tantivy::Result<(Vec<TermInfo>, Option<usize>)> {
        let (dictionary, mut infos, mut wide_steps) = (self.text.terms(), Vec::new(), None);
        let listed_max =
            if self.wide_ends == WideEnds::LeftOut { FEW_TERMS_MAX } else { dictionary.num_terms() };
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
            let (mut terms, mut first) = (between().into_stream()?, None);
            while infos.len() <= listed_max && terms.advance() {
                first.get_or_insert((terms.term_ord(), terms.value().postings_range.start));
                infos.push(terms.value().clone());
            }
            if let Some((first_term, first_byte)) = first.filter(|_| infos.len() > FEW_TERMS_MAX) {
                let mut last = between().backward().into_stream()?;
                last.advance();
                let count = usize::try_from(last.term_ord().saturating_sub(first_term)).unwrap_or_default();
                wide_steps = Some(
                    count + last.value().postings_range.end.saturating_sub(first_byte) / LIST_BYTES_A_STEP,
                );
            }
        }
        Ok((infos, wide_steps))
    }
}
