//! The fields of the index, and the labels of messages.
//!
//! Documents are sorted from new to old, so that a search stops as soon as it has a page.

use tantivy::schema::{
    BytesOptions, Field, IndexRecordOption, NumericOptions, Schema, TextFieldIndexing, TextOptions,
};
use tantivy::{IndexBuilder, IndexSettings, IndexSortByField, Order, Term};

use crate::message::{ContentKind, MessageKey};
use crate::pending::PendingMessage;
use crate::query::SearchHit;

/// The version of all that decides what stands in the index: the fields, [`crate::fold`], [`crate::terms`]. An
/// index with another one is thrown away and fed again.
pub(crate) const INDEX_VERSION: u32 = 4;

/// Only a name in the schema: [`crate::segment_writer`] cuts the texts.
const TOKENIZER: &str = "folded";

/// So many messages of a room share the term by which one of them is found to be replaced.
const NEIGHBOURS: u64 = 1024;

/// The first byte of a [`Label::MentionsIn`].
pub(crate) const MENTIONS_IN: u8 = b'm';

/// Names of the columns.
pub(crate) const AT_MS: &str = "at_ms";
pub(crate) const ROOM: &str = "room";
pub(crate) const SEQ: &str = "seq";

/// The fields of a document.
#[derive(Debug, Clone, Copy)]
pub(crate) struct IndexFields {
    /// The words, with positions for phrases.
    pub(crate) text: Field,
    /// Whatever else is looked up exactly; see [`Label`].
    pub(crate) labels: Field,
}

/// A property of messages by which the index finds or deletes them.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Label<'a> {
    /// The message itself and its neighbours in the room.
    Near(MessageKey),
    Room([u8; 16]),
    /// The shard that it came with. Releases before format 10 forget a shard by it.
    Shard(u16),
    User(&'a str),
    Has(ContentKind),
    Mentions(&'a str),
    /// Lists who is mentioned in a room: [`MENTIONS_IN`], the room, the user.
    MentionsIn([u8; 16], &'a str),
}

impl<'a> Label<'a> {
    /// The labels of a message.
    pub(crate) fn all_of(hit: &SearchHit, message: &'a PendingMessage) -> impl Iterator<Item = Self> {
        let (key, room) = (hit.key(), hit.room);
        let always =
            [Self::Near(key), Self::Room(room), Self::Shard(message.shard), Self::User(&message.user)];
        let mentions = message
            .mentions
            .iter()
            .flat_map(move |user| [Self::Mentions(user), Self::MentionsIn(room, user)]);
        always.into_iter().chain(message.has.iter().copied().map(Self::Has)).chain(mentions)
    }

    pub(crate) fn bytes(self) -> Vec<u8> {
        let mut bytes = Vec::new();
        self.write_to(&mut bytes);
        bytes
    }

    /// Writes the label as it is in the index.
    pub(crate) fn write_to(self, bytes: &mut Vec<u8>) {
        let mut write = |kind: u8, first: &[u8], second: &[u8]| {
            bytes.clear();
            bytes.push(kind);
            bytes.extend_from_slice(first);
            bytes.extend_from_slice(second);
        };
        match self {
            Self::Near(key) => write(b'n', &key.room, &(key.seq / NEIGHBOURS).to_be_bytes()),
            Self::Room(room) => write(b'r', &room, &[]),
            Self::Shard(shard) => write(b's', &shard.to_be_bytes(), &[]),
            Self::User(user) => write(b'u', user.as_bytes(), &[]),
            Self::Has(kind) => write(b'h', &[kind as u8], &[]),
            Self::Mentions(user) => write(b'@', user.as_bytes(), &[]),
            Self::MentionsIn(room, user) => write(MENTIONS_IN, &room, user.as_bytes()),
        }
    }
}

impl IndexFields {
    /// The fields, and how to create an index with them.
    pub(crate) fn new() -> (Self, IndexBuilder) {
        let mut schema = Schema::builder();
        let column = || NumericOptions::default().set_fast();
        let words = TextFieldIndexing::default()
            .set_tokenizer(TOKENIZER)
            .set_fieldnorms(false)
            .set_index_option(IndexRecordOption::WithFreqsAndPositions);
        let fields = Self {
            text: schema.add_text_field("text", TextOptions::default().set_indexing_options(words)),
            labels: schema.add_bytes_field("labels", BytesOptions::default().set_indexed()),
        };
        schema.add_u64_field(AT_MS, column());
        schema.add_bytes_field(ROOM, BytesOptions::default().set_fast());
        schema.add_u64_field(SEQ, column());
        let newest_first = IndexSortByField { field: AT_MS.to_owned(), order: Order::Desc };
        let settings = IndexSettings {
            sort_by_field: Some(newest_first),
            // No text is stored, so there is nothing to compress.
            docstore_compress_dedicated_thread: false,
            ..IndexSettings::default()
        };
        (fields, IndexBuilder::new().schema(schema.build()).settings(settings))
    }

    pub(crate) fn label(&self, label: Label<'_>) -> Term {
        Term::from_field_bytes(self.labels, &label.bytes())
    }
}
