//! Which documents of a segment hold a term, one of many terms, or a phrase.

use std::io;

use tantivy::index::InvertedIndexReader;
use tantivy::postings::{BlockSegmentPostings, Postings, SegmentPostings, TermInfo};
use tantivy::schema::IndexRecordOption;
use tantivy::{DocId, DocSet, TERMINATED};

/// Of so many documents of a segment, a term in one is common: its list is read as far as a search needs.
const COMMON_SHARE: u32 = 64;
/// Of up to so many terms, all lists are read only as far as a search needs …
pub(crate) const FEW_TERMS_MAX: usize = 16;
/// … unless they have fewer documents than a block, which the library unpacks at once anyway.
const BLOCK_DOCS: u32 = 128;
/// Fewer documents than this share of a segment are sorted faster than they are found in a set of bits.
const LISTED_SHARE: u32 = 1024;
/// No message has a term so often. The library would ask for memory for each of its positions.
const POSITIONS_MAX: u32 = 1 << 22;

/// A set of documents that is asked about them in order.
pub(crate) trait DocCursor {
    /// `doc` if it is in the set. Otherwise a later one, before which the set has no further document. That one need
    /// not be in the set, so no call walks through documents that nobody asks about.
    fn next_from(&mut self, doc: DocId) -> DocId;

    /// The most documents that it has.
    fn size(&self) -> u32;
}

/// Documents that one condition of a search admits.
pub(crate) type Condition = Box<dyn DocCursor>;

impl DocCursor for Condition {
    fn next_from(&mut self, doc: DocId) -> DocId {
        (**self).next_from(doc)
    }

    fn size(&self) -> u32 {
        (**self).size()
    }
}

impl DocCursor for SegmentPostings {
    fn next_from(&mut self, doc: DocId) -> DocId {
        // A damaged list may lead back.
        if self.doc() < doc { self.seek(doc).max(doc) } else { self.doc() }
    }

    fn size(&self) -> u32 {
        self.size_hint()
    }
}

/// They are in order.
impl DocCursor for Vec<DocId> {
    fn next_from(&mut self, doc: DocId) -> DocId {
        self.get(self.partition_point(|listed| *listed < doc)).copied().unwrap_or(TERMINATED)
    }

    fn size(&self) -> u32 {
        u32::try_from(self.len()).unwrap_or(u32::MAX)
    }
}

pub(crate) struct AllDocs;

impl DocCursor for AllDocs {
    fn next_from(&mut self, doc: DocId) -> DocId {
        doc
    }

    fn size(&self) -> u32 {
        TERMINATED
    }
}

/// The documents that hold at least one of some terms. Lists of common terms are read as far as a search needs; all
/// others together are short, and become one set.
pub(crate) fn any_term(
    terms: &InvertedIndexReader,
    infos: &[TermInfo],
    max_doc: DocId,
) -> io::Result<Condition> {
    let common_from = if infos.len() <= FEW_TERMS_MAX { 0 } else { max_doc / COMMON_SHARE };
    let is_common = |info: &TermInfo| info.doc_freq >= common_from.max(BLOCK_DOCS);
    let (common, rare): (Vec<_>, Vec<_>) = infos.iter().cloned().partition(is_common);
    let common = AnyOf::open(terms, &common, IndexRecordOption::Basic)?;
    let mut reader = DocReader::new(terms);
    let rare: Condition = match rare.iter().map(|info| info.doc_freq).fold(0, u32::saturating_add) {
        0 => return Ok(Box::new(common)),
        count if count < max_doc / LISTED_SHARE => {
            let mut docs = Vec::new();
            rare.iter().try_for_each(|info| reader.read(info, |doc| docs.push(doc)))?;
            docs.sort_unstable();
            Box::new(docs)
        }
        _ => {
            let mut docs = DocBits::new(max_doc);
            rare.iter().try_for_each(|info| reader.read(info, |doc| docs.insert(doc)))?;
            Box::new(docs)
        }
    };
    Ok(if common.0.is_empty() { rare } else { Box::new(AnyOf(vec![Box::new(common), rare])) })
}

/// Reads the documents of many terms with one buffer.
struct DocReader<'a> {
    terms: &'a InvertedIndexReader,
    block: Option<BlockSegmentPostings>,
}

impl<'a> DocReader<'a> {
    fn new(terms: &'a InvertedIndexReader) -> Self {
        Self { terms, block: None }
    }

    fn read(&mut self, info: &TermInfo, mut each: impl FnMut(DocId)) -> io::Result<()> {
        let block = match &mut self.block {
            Some(block) => {
                self.terms.reset_block_postings_from_terminfo(info, block)?;
                block
            }
            None => self
                .block
                .insert(self.terms.read_block_postings_from_terminfo(info, IndexRecordOption::Basic)?),
        };
        while !block.docs().is_empty() {
            block.docs().iter().for_each(|doc| each(*doc));
            block.advance();
        }
        Ok(())
    }
}

/// A set of documents, a bit each.
struct DocBits {
    words: Vec<u64>,
    len: u32,
    /// What it has answered last.
    next: Option<DocId>,
}

impl DocBits {
    fn new(max_doc: DocId) -> Self {
        Self { words: vec![0; max_doc as usize / 64 + 1], len: 0, next: None }
    }

    fn insert(&mut self, doc: DocId) {
        if let Some(word) = self.words.get_mut(doc as usize / 64) {
            *word |= 1 << (doc % 64);
            self.len += 1;
        }
    }

    fn contains(&self, doc: DocId) -> bool {
        self.words.get(doc as usize / 64).is_some_and(|word| word & (1 << (doc % 64)) != 0)
    }

    fn first_from(&self, doc: DocId) -> DocId {
        let mut mask = u64::MAX << (doc % 64);
        for (index, word) in self.words.iter().enumerate().skip(doc as usize / 64) {
            let found = word & mask;
            if found != 0 {
                return DocId::try_from(index * 64)
                    .map_or(TERMINATED, |start| start + found.trailing_zeros());
            }
            mask = u64::MAX;
        }
        TERMINATED
    }
}

impl DocCursor for DocBits {
    fn next_from(&mut self, doc: DocId) -> DocId {
        let next = self.next.filter(|next| *next >= doc).unwrap_or_else(|| self.first_from(doc));
        *self.next.insert(next)
    }

    fn size(&self) -> u32 {
        self.len
    }
}

/// The documents that are in at least one of a few sets.
pub(crate) struct AnyOf<D>(pub(crate) Vec<D>);

impl AnyOf<SegmentPostings> {
    pub(crate) fn open(
        terms: &InvertedIndexReader,
        infos: &[TermInfo],
        option: IndexRecordOption,
    ) -> io::Result<Self> {
        infos
            .iter()
            .map(|info| terms.read_postings_from_terminfo(info, option))
            .collect::<Result<_, _>>()
            .map(Self)
    }

    /// Where the terms stand in a document, in order, with `offset` added.
    fn positions(&mut self, doc: DocId, offset: u32, positions: &mut Vec<u32>) {
        positions.clear();
        for postings in &mut self.0 {
            if postings.next_from(doc) == doc && postings.term_freq() <= POSITIONS_MAX {
                postings.append_positions_with_offset(offset, positions);
            }
        }
        positions.sort_unstable();
    }
}

impl<D: DocCursor> DocCursor for AnyOf<D> {
    fn next_from(&mut self, doc: DocId) -> DocId {
        let mut first = TERMINATED;
        for set in &mut self.0 {
            first = first.min(set.next_from(doc));
            if first == doc {
                break;
            }
        }
        first
    }

    fn size(&self) -> u32 {
        self.0.iter().map(DocCursor::size).fold(0, u32::saturating_add)
    }
}

/// The documents in which terms stand at given distances.
pub(crate) struct Phrase {
    /// Each with its offset in the phrase, the rarest first.
    postings: Vec<(u32, AnyOf<SegmentPostings>)>,
    /// If the phrase has a wide end: all terms that may be its last one.
    last: Option<AnyOf<SegmentPostings>>,
    /// The offset of its last term.
    end: u32,
    /// Ends of the phrase in the current document.
    ends: Vec<u32>,
    positions: Vec<u32>,
}

impl Phrase {
    pub(crate) fn new(
        mut postings: Vec<(u32, AnyOf<SegmentPostings>)>,
        last: Option<AnyOf<SegmentPostings>>,
        end: u32,
    ) -> Self {
        postings.sort_by_key(|(_, postings)| postings.size());
        Self { postings, last, end, ends: Vec::new(), positions: Vec::new() }
    }

    /// Whether the phrase stands in a document that all `postings` have.
    fn occurs(&mut self, doc: DocId) -> bool {
        let closed =
            self.postings.iter_mut().map(|(offset, terms)| (self.end.saturating_sub(*offset), terms));
        let mut lists = closed.chain(self.last.as_mut().map(|terms| (0, terms)));
        if let Some((to_end, first)) = lists.next() {
            first.positions(doc, to_end, &mut self.ends);
        }
        lists.all(|(to_end, terms)| {
            terms.positions(doc, to_end, &mut self.positions);
            keep_common(&mut self.ends, &self.positions);
            !self.ends.is_empty()
        })
    }

    /// The documents in which one of many terms stands at the end of the phrase. It reads all of the phrase first, and
    /// then one term after the other: most of them are in none of its documents.
    pub(crate) fn followed_by(
        mut self,
        terms: &InvertedIndexReader,
        last: &[TermInfo],
        max_doc: DocId,
    ) -> io::Result<Condition> {
        let (mut docs, mut ends, mut doc) = (DocBits::new(max_doc), Vec::new(), 0);
        while doc < max_doc {
            let next = self.next_from(doc);
            if next == doc {
                docs.insert(doc);
                ends.extend(self.ends.iter().map(|end| (doc, *end)));
            }
            doc = next.max(doc + 1);
        }
        let (mut found, mut reader, mut both) = (DocBits::new(max_doc), DocReader::new(terms), Vec::new());
        for info in last {
            both.clear();
            reader.read(info, |doc| both.extend(docs.contains(doc).then_some(doc)))?;
            if both.is_empty() {
                continue;
            }
            let mut term =
                AnyOf::open(terms, std::slice::from_ref(info), IndexRecordOption::WithFreqsAndPositions)?;
            for doc in both.iter().copied() {
                term.positions(doc, 0, &mut self.positions);
                if self.positions.iter().any(|position| ends.binary_search(&(doc, *position)).is_ok()) {
                    found.insert(doc);
                }
            }
        }
        Ok(Box::new(found))
    }
}

impl DocCursor for Phrase {
    fn next_from(&mut self, doc: DocId) -> DocId {
        let later = self.postings.iter_mut().map(|(_, terms)| terms.next_from(doc)).find(|next| *next > doc);
        later.unwrap_or_else(|| if self.occurs(doc) { doc } else { doc + 1 })
    }

    fn size(&self) -> u32 {
        self.postings.first().map_or(0, |(_, terms)| terms.size())
    }
}

/// Leaves in `kept` what is in `others` too. Both are in order.
fn keep_common(kept: &mut Vec<u32>, others: &[u32]) {
    let mut others = others.iter().copied().peekable();
    kept.retain(|kept| {
        while others.next_if(|other| other < kept).is_some() {}
        others.peek() == Some(kept)
    });
}
