//! Collects where each term of a field occurs, and writes that in the order of the terms.
//!
//! Most terms are short. Such a term is two numbers, so that it is hashed, compared and sorted without a look at its text.
//! The rest is waiting for memory: occurrences are only appended to one list, and sorted by counting at the end.

use std::collections::HashMap;
use std::hash::{BuildHasher, Hasher, RandomState};
use std::io;

use tantivy::DocId;
use tantivy::postings::{FieldSerializer, InvertedIndexSerializer};
use tantivy::schema::{Field, IndexRecordOption};
use tantivy::tokenizer::MAX_TOKEN_LEN;

/// The most bytes of a [`ShortTerm`].
const SHORT_BYTES_MAX: usize = 15;
/// What a term costs besides its occurrences: its place in a table that is half full, and in the sorted list.
const TERM_BYTES: usize = 80;
/// What an occurrence costs: as it came, and sorted.
const OCCURRENCE_BYTES: usize = 16;

/// A document, and a position in it.
type Occurrence = (DocId, u32);

/// The terms of one field of a segment. They are numbered as they come.
#[derive(Default)]
pub(crate) struct InvertedField {
    short: HashMap<ShortTerm, u32, SeededHash>,
    long: HashMap<Box<[u8]>, u32>,
    terms: u32,
    long_bytes: usize,
    /// For each document, the numbers of its terms and their positions.
    docs: Vec<Box<[(u32, u32)]>>,
    occurrences: usize,
    /// The same for the document that is being added.
    doc: Vec<(u32, u32)>,
    /// Its short terms. They are looked up together, so that the processor fetches several at once.
    unnumbered: Vec<(ShortTerm, u32)>,
}

impl InvertedField {
    /// Adds the term that is the first `len` bytes of `text`; it is quicker if the text goes on. The positions of a term
    /// come in order. A term that is too long for the index is left out.
    #[inline]
    pub(crate) fn add(&mut self, text: &[u8], len: usize, position: u32) {
        if len <= SHORT_BYTES_MAX {
            self.unnumbered.push((ShortTerm::new(text, len), position));
        } else if let Some(term) = text.get(..len).filter(|_| len <= MAX_TOKEN_LEN) {
            self.add_long(term, position);
        }
    }

    fn add_long(&mut self, term: &[u8], position: u32) {
        let number = self.long.get(term).copied().unwrap_or(self.terms);
        if number == self.terms {
            self.long.insert(term.into(), number);
            self.long_bytes += term.len();
            self.terms += 1;
        }
        self.doc.push((number, position));
    }

    /// Further terms are those of the next document.
    pub(crate) fn end_document(&mut self) {
        for (term, position) in self.unnumbered.drain(..) {
            let number = *self.short.entry(term).or_insert_with(|| {
                self.terms += 1;
                self.terms - 1
            });
            self.doc.push((number, position));
        }
        self.occurrences += self.doc.len();
        self.docs.push(self.doc.as_slice().into());
        self.doc.clear();
    }

    /// The memory that it takes until it is written.
    pub(crate) fn bytes(&self) -> usize {
        let terms = self.long_bytes + self.terms as usize * TERM_BYTES;
        terms + self.occurrences * OCCURRENCE_BYTES + size_of_val(self.docs.as_slice())
    }

    /// Writes the field; `option` is what the schema says of it.
    pub(crate) fn write(
        self,
        serializer: &mut InvertedIndexSerializer,
        field: Field,
        option: IndexRecordOption,
    ) -> io::Result<()> {
        let mut short: Vec<_> = self.short.into_iter().collect();
        short.sort_unstable_by_key(|(term, _)| term.number());
        let mut long: Vec<_> = self.long.into_iter().collect();
        long.sort_unstable();
        let mut long = long.into_iter().peekable();
        let by_term = OccurrencesByTerm::new(self.docs, self.terms);
        let serializer = serializer.new_field(field, self.occurrences as u64, None)?;
        let mut writer = TermWriter { serializer, option, deltas: Vec::new() };
        for (term, number) in short {
            let bytes = term.number().to_be_bytes();
            let term = bytes.get(..term.len()).unwrap_or_default();
            while let Some((before, number)) = long.next_if(|(long, _)| **long < *term) {
                writer.write(&before, by_term.of(number))?;
            }
            writer.write(term, by_term.of(number))?;
        }
        long.try_for_each(|(term, number)| writer.write(&term, by_term.of(number)))?;
        writer.serializer.close()
    }
}

/// All occurrences, sorted by the number of their term.
struct OccurrencesByTerm {
    occurrences: Vec<Occurrence>,
    /// For each term, where its occurrences end.
    ends: Vec<u32>,
}

#[expect(
    clippy::indexing_slicing,
    reason = "each term has a number below `terms`, and places for all that were counted"
)]
impl OccurrencesByTerm {
    fn new(docs: Vec<Box<[(u32, u32)]>>, terms: u32) -> Self {
        let mut next = vec![0_u32; terms as usize];
        docs.iter().flatten().for_each(|(term, _)| next[*term as usize] += 1);
        let mut all = 0;
        for next in &mut next {
            all += std::mem::replace(next, all);
        }
        let mut occurrences = vec![(0, 0); all as usize];
        for (doc, terms) in (0..).zip(docs) {
            for (term, position) in terms {
                let next = &mut next[term as usize];
                occurrences[*next as usize] = (doc, position);
                *next += 1;
            }
        }
        Self { occurrences, ends: next }
    }

    fn of(&self, term: u32) -> &[Occurrence] {
        let start = term.checked_sub(1).map_or(0, |before| self.ends[before as usize]);
        &self.occurrences[start as usize..self.ends[term as usize] as usize]
    }
}

struct TermWriter<'a> {
    serializer: FieldSerializer<'a>,
    option: IndexRecordOption,
    deltas: Vec<u32>,
}

impl TermWriter<'_> {
    fn write(&mut self, term: &[u8], occurrences: &[Occurrence]) -> io::Result<()> {
        let has_positions = self.option.has_positions();
        // The number of documents serves only for ranking.
        self.serializer.new_term(term, 0, has_positions)?;
        for in_doc in occurrences.chunk_by(|a, b| a.0 == b.0) {
            match in_doc {
                [(doc, _), ..] if !has_positions => self.serializer.write_doc(*doc, 0, &[]),
                [(doc, position)] => self.serializer.write_doc(*doc, 1, &[*position]),
                [(doc, _), ..] => {
                    let mut before = 0;
                    let delta = |(_, at): &Occurrence| at.saturating_sub(std::mem::replace(&mut before, *at));
                    self.deltas.clear();
                    self.deltas.extend(in_doc.iter().map(delta));
                    let count = u32::try_from(in_doc.len()).map_err(io::Error::other)?;
                    self.serializer.write_doc(*doc, count, &self.deltas);
                }
                [] => {}
            }
        }
        self.serializer.close_term()
    }
}

/// A short term: its bytes, zeros, and last its length. As a number it is in the order of the terms.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
struct ShortTerm(u64, u64);

impl ShortTerm {
    #[inline]
    fn new(text: &[u8], len: usize) -> Self {
        let bytes = text.first_chunk().copied().unwrap_or_else(|| {
            let mut bytes = [0; 16];
            bytes.iter_mut().zip(text).for_each(|(to, from)| *to = *from);
            bytes
        });
        let (high, low) = halves(u128::from_be_bytes(bytes) & !(u128::MAX >> (8 * len)));
        Self(high, low | len as u64)
    }

    fn number(self) -> u128 {
        u128::from(self.0) << 64 | u128::from(self.1)
    }

    fn len(self) -> usize {
        usize::from(self.1.to_le_bytes()[0])
    }
}

#[expect(clippy::cast_possible_truncation, reason = "each half is meant")]
fn halves(number: u128) -> (u64, u64) {
    ((number >> 64) as u64, number as u64)
}

/// Hashes numbers by a folded multiplication, in a fraction of the time of the standard hash. People choose the terms, so
/// each table has random seeds.
#[derive(Clone, Copy)]
struct SeededHash {
    state: u64,
    factor: u64,
}

impl Default for SeededHash {
    fn default() -> Self {
        let random = RandomState::new();
        Self { state: random.hash_one(0), factor: random.hash_one(1) | 1 }
    }
}

impl BuildHasher for SeededHash {
    type Hasher = Self;

    fn build_hasher(&self) -> Self {
        *self
    }
}

impl Hasher for SeededHash {
    #[inline]
    fn write_u64(&mut self, number: u64) {
        let (high, low) = halves(u128::from(self.state ^ number) * u128::from(self.factor));
        self.state = high ^ low;
    }

    fn write(&mut self, bytes: &[u8]) {
        bytes.iter().for_each(|byte| self.write_u64(u64::from(*byte)));
    }

    fn finish(&self) -> u64 {
        self.state
    }
}
