//! Writes messages as a segment: the same files as the library's writer makes of them, with less work.
//!
//! Messages come sorted and are cut into terms on the caller's thread. So no document is made, handed over or sorted, and
//! no temporary file is written.

use tantivy::columnar::{ColumnType, ColumnarWriter};
use tantivy::directory::TerminatingWrite;
use tantivy::fieldnorm::FieldNormsSerializer;
use tantivy::index::{SegmentComponent, SegmentMeta};
use tantivy::postings::InvertedIndexSerializer;
use tantivy::schema::IndexRecordOption;
use tantivy::store::StoreWriter;
use tantivy::{DocId, Index, Segment};

use crate::inversion::InvertedField;
use crate::pending::PendingMessage;
use crate::query::SearchHit;
use crate::schema::{AT_MS, IndexFields, Label, ROOM, SEQ};
use crate::terms::IndexTerms;

/// A document without stored fields: their number, 0, as a variable integer.
const NOTHING_STORED: [u8; 1] = [0x80];

/// Writes messages, which come from new to old. It begins another segment whenever one takes `bytes_max` of memory. The
/// files are synced; they are leftovers once the results are dropped without a commit.
pub(crate) fn write_segments<'a>(
    index: &Index,
    fields: IndexFields,
    messages: impl Iterator<Item = (&'a SearchHit, &'a PendingMessage)>,
    bytes_max: usize,
) -> tantivy::Result<Vec<SegmentMeta>> {
    let (mut messages, mut written) = (messages.peekable(), Vec::new());
    while messages.peek().is_some() {
        let mut writer = SegmentWriter::new();
        for (hit, message) in messages.by_ref() {
            writer.add(hit, message);
            if writer.bytes() >= bytes_max {
                break;
            }
        }
        written.push(writer.write(index.new_segment(), fields)?);
    }
    Ok(written)
}

/// One segment in memory.
struct SegmentWriter {
    text: InvertedField,
    labels: InvertedField,
    columns: ColumnarWriter,
    docs: DocId,
    term: String,
    label: Vec<u8>,
}

impl SegmentWriter {
    fn new() -> Self {
        let mut columns = ColumnarWriter::default();
        for (name, kind) in [(AT_MS, ColumnType::U64), (ROOM, ColumnType::Bytes), (SEQ, ColumnType::U64)] {
            columns.record_column_type(name, kind, false);
        }
        let (text, labels) = (InvertedField::default(), InvertedField::default());
        Self { text, labels, columns, docs: 0, term: String::new(), label: Vec::new() }
    }

    fn add(&mut self, hit: &SearchHit, message: &PendingMessage) {
        let doc = self.docs;
        self.docs += 1;
        for term in IndexTerms::new(&message.folded) {
            let (text, len) = term.written(&mut self.term);
            self.text.add(text.as_bytes(), len, term.position);
        }
        for label in Label::all_of(hit, message) {
            label.write_to(&mut self.label);
            self.labels.add(&self.label, self.label.len(), 0);
        }
        self.text.end_document();
        self.labels.end_document();
        self.columns.record_numerical(doc, AT_MS, hit.at_ms);
        self.columns.record_bytes(doc, ROOM, &hit.room);
        self.columns.record_numerical(doc, SEQ, hit.seq);
    }

    fn bytes(&self) -> usize {
        self.text.bytes() + self.labels.bytes() + self.columns.mem_usage()
    }

    fn write(mut self, segment: Segment, fields: IndexFields) -> tantivy::Result<SegmentMeta> {
        let mut terms = InvertedIndexSerializer::open(&segment)?;
        self.text.write(&mut terms, fields.text, IndexRecordOption::WithFreqsAndPositions)?;
        self.labels.write(&mut terms, fields.labels, IndexRecordOption::Basic)?;
        terms.close()?;

        let mut file = segment.open_write(SegmentComponent::FastFields)?;
        self.columns.serialize(self.docs, None, &mut file)?;
        file.terminate()?;

        // Nothing is ranked or stored, but readers and merges ask for these files.
        FieldNormsSerializer::from_write(segment.open_write(SegmentComponent::FieldNorms)?)?.close()?;
        let (file, settings) = (segment.open_write(SegmentComponent::Store)?, segment.index().settings());
        let mut store =
            StoreWriter::new(file, settings.docstore_compression, settings.docstore_blocksize, false)?;
        (0..self.docs).try_for_each(|_| store.store_bytes(&NOTHING_STORED))?;
        store.close()?;
        Ok(segment.with_max_doc(self.docs).meta().clone())
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use tantivy::tokenizer::{PreTokenizedString, Token, TokenizerManager, WhitespaceTokenizer};
    use tantivy::{IndexWriter, TantivyDocument};

    use super::*;
    use crate::pending::{PendingChanges, PreparedChange};
    use crate::test_index::{SHARD, message, position};
    use crate::{ContentKind, IndexChange, IndexedMessage};

    fn pending(texts: &[String]) -> PendingChanges {
        let change = |(seq, text): (u64, &String)| {
            let message = IndexedMessage {
                room: [u8::try_from(seq % 3).unwrap(); 16],
                user: "u".repeat(12 + text.len() % 5),
                mentions: vec!["b".to_owned()],
                has: vec![ContentKind::Link; text.len() % 3],
                ..message(seq * 9, text)
            };
            PreparedChange::new(SHARD, IndexChange::Added(message))
        };
        let mut pending = PendingChanges::default();
        pending.take(SHARD, position(1), (0..).zip(texts).map(change).collect(), std::time::Instant::now());
        pending
    }

    fn by_the_library(pending: &PendingChanges) -> Segment {
        let (fields, builder) = IndexFields::new();
        // It asks for the tokenizer, though the texts come cut.
        let tokenizers = TokenizerManager::default();
        tokenizers.register("folded", WhitespaceTokenizer::default());
        let index = builder.tokenizers(tokenizers).create_in_ram().unwrap();
        let field = |name| index.schema().get_field(name).unwrap();
        let mut writer: IndexWriter = index.writer_with_num_threads(1, 32 << 20).unwrap();
        for (hit, message) in pending.newest_first() {
            let tokens = IndexTerms::new(&message.folded).map(|term| {
                let mut text = String::new();
                term.write_to(&mut text);
                Token { text, position: term.position as usize, ..Token::default() }
            });
            let text = PreTokenizedString { text: String::new(), tokens: tokens.collect() };
            let mut document = TantivyDocument::default();
            document.add_pre_tokenized_text(fields.text, text);
            Label::all_of(hit, message).for_each(|label| document.add_bytes(fields.labels, &label.bytes()));
            document.add_u64(field(AT_MS), hit.at_ms);
            document.add_bytes(field(ROOM), &hit.room);
            document.add_u64(field(SEQ), hit.seq);
            writer.add_document(document).unwrap();
        }
        writer.commit().unwrap();
        index.searchable_segments().unwrap().remove(0)
    }

    #[track_caller]
    fn check(texts: &[String]) {
        use SegmentComponent::{FastFields, FieldNorms, Positions, Postings, Store, Terms};
        let pending = pending(texts);
        let (fields, builder) = IndexFields::new();
        let index = builder.create_in_ram().unwrap();
        let written = write_segments(&index, fields, pending.newest_first(), usize::MAX).unwrap();
        let (own, expected) = (index.segment(written[0].clone()), by_the_library(&pending));
        assert_eq!(own.meta().max_doc(), expected.meta().max_doc());
        for file in [Terms, Postings, Positions, FastFields, FieldNorms, Store] {
            let bytes = |segment: &Segment| segment.open_read(file.clone()).unwrap().read_bytes().unwrap();
            assert!(*bytes(&own) == *bytes(&expected), "{:?}", own.relative_path(file));
        }
    }

    #[test]
    fn words_of_all_lengths_are_written_as_the_library_does() {
        let words = (1..=70).map(|len| format!("{0} {0}b {0}", "a".repeat(len)));
        let endless = format!("a {}👩 b", "👩\u{200d}".repeat(10_000));
        check(&words.chain([endless, String::new()]).collect::<Vec<_>>());
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 16, ..ProptestConfig::default() })]

        #[test]
        fn the_files_are_those_that_the_library_writes(
            texts in prop::collection::vec("([ab가나東3é👍,.+ -]| @b | go |000|привет){0,24}", 1..400),
        ) {
            check(&texts);
        }
    }
}
