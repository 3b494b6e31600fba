//! Finds the committed versions of messages that a commit replaces or removes, also with their room.
//!
//! A term for each message would be the most expensive part of the index. So messages share a term with their
//! neighbours in the room, and the column of numbers tells them apart.

use std::collections::{BTreeMap, BTreeSet};

use tantivy::index::{SegmentId, SegmentMeta, SegmentReader};
use tantivy::postings::SegmentPostings;
use tantivy::query::{ConstScorer, EnableScoring, Explanation, Query, Scorer, Weight};
use tantivy::schema::IndexRecordOption;
use tantivy::{DocId, DocSet, Score, TERMINATED, TantivyError, Term};

use crate::damage::{damaged, guarded};
use crate::pending::PendingChanges;
use crate::schema::{IndexFields, Label, SEQ};

/// Matches the documents of some messages.
#[derive(Debug, Clone)]
pub(crate) struct ReplacedMessages {
    /// The numbers that are looked for, by the term that their documents share.
    seqs: BTreeMap<Term, BTreeSet<u64>>,
    /// The terms of the rooms that are forgotten.
    rooms: Vec<Term>,
    /// The segments of the same commit, which have the new versions. The library applies a deletion to them too.
    spared: Vec<SegmentId>,
}

impl ReplacedMessages {
    pub(crate) fn new(fields: &IndexFields, pending: &PendingChanges, written: &[SegmentMeta]) -> Self {
        let mut seqs: BTreeMap<Term, BTreeSet<u64>> = BTreeMap::new();
        for key in pending.replaced().iter() {
            seqs.entry(fields.label(Label::Near(*key))).or_default().insert(key.seq);
        }
        let rooms = pending.forgotten().iter().map(|room| fields.label(Label::Room(*room))).collect();
        Self { seqs, rooms, spared: written.iter().map(SegmentMeta::id).collect() }
    }

    fn documents(&self, segment: &SegmentReader) -> tantivy::Result<Vec<DocId>> {
        let mut found = Vec::new();
        if self.spared.contains(&segment.segment_id()) {
            return Ok(found);
        }
        let postings = |term: &Term| -> tantivy::Result<_> {
            Ok(segment.inverted_index(term.field())?.read_postings(term, IndexRecordOption::Basic)?)
        };
        let column = segment.fast_fields().u64(SEQ)?.first_or_default_col(0);
        for (term, seqs) in &self.seqs {
            let Some(mut near) = postings(term)? else { continue };
            found.extend(documents(&mut near).filter(|doc| seqs.contains(&column.get_val(*doc))));
        }
        for term in &self.rooms {
            let Some(mut of_room) = postings(term)? else { continue };
            found.extend(documents(&mut of_room));
        }
        found.sort_unstable();
        found.dedup();
        if found.last().is_some_and(|doc| *doc >= segment.max_doc()) {
            return Err(damaged("a message behind the end of its segment"));
        }
        Ok(found)
    }
}

fn documents(postings: &mut SegmentPostings) -> impl Iterator<Item = DocId> {
    std::iter::from_fn(|| {
        let doc = postings.doc();
        postings.advance();
        (doc != TERMINATED).then_some(doc)
    })
}

impl Query for ReplacedMessages {
    fn weight(&self, _: EnableScoring<'_>) -> tantivy::Result<Box<dyn Weight>> {
        Ok(Box::new(self.clone()))
    }
}

impl Weight for ReplacedMessages {
    fn scorer(&self, segment: &SegmentReader, boost: Score) -> tantivy::Result<Box<dyn Scorer>> {
        // A panic on this thread of the library would end the process.
        let documents = FoundDocuments { documents: guarded(|| self.documents(segment))?, next: 0 };
        Ok(Box::new(ConstScorer::new(documents, boost)))
    }

    fn explain(&self, _: &SegmentReader, _: DocId) -> tantivy::Result<Explanation> {
        Err(TantivyError::InvalidArgument("replaced messages have no score".to_owned()))
    }
}

/// Documents in order.
struct FoundDocuments {
    documents: Vec<DocId>,
    next: usize,
}

impl DocSet for FoundDocuments {
    fn advance(&mut self) -> DocId {
        self.next += 1;
        self.doc()
    }

    fn doc(&self) -> DocId {
        self.documents.get(self.next).copied().unwrap_or(TERMINATED)
    }

    fn size_hint(&self) -> u32 {
        u32::try_from(self.documents.len()).unwrap_or(u32::MAX)
    }
}
