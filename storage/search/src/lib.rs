//! Full-text index of a node over the messages of the shards that it holds.
//!
//! The caller feeds it from a log, shard by shard ([`SearchIndex::apply`]), and calls [`SearchIndex::tick`]
//! about once a second. After a crash the caller asks [`SearchIndex::position`] and goes on from there. A
//! search returns keys of messages, newest first; the caller reads the messages and checks who may see them.
//!
//! What is found:
//! - Korean, Japanese, Chinese and Thai by any part of a word, also by a single character;
//! - Korean whatever its spacing, with another particle, and while its last syllable is typed;
//! - other scripts by a word or its beginning, in any case, with or without accents;
//! - English words in the singular too, and contractions with or without their apostrophe;
//! - emojis by themselves; numbers and words with or without their separators; `C++` and `C#` whole;
//! - words with formatting marks inside, and words that are percent-encoded in an address;
//! - people who are mentioned, by the names that the caller gives;
//! - several words in any order, all of which must occur; `"quoted words"` in this order, whole.
//!
//! Invariants:
//! - a commit holds messages and the positions up to which they were fed, or neither;
//! - a message that [`SearchIndex::apply`] took is found at once, whether it is committed or not;
//! - the text itself is not stored, and the words of removed and edited messages leave the disk in bounded time;
//! - damage is never copied, so its checksum stays wrong until [`SearchIndex::check`] comes to it;
//! - a search and the marks in a message agree: both look at the terms of the text that [`fold`] makes.
//!
//! Not here: rights, the text of hits, ranking. Only this crate names `tantivy`, and no type of it is public.
//!
//! Reading order: `message`, `query`, `escapes`, `fold`, `korean`, `english`, `terms`, `trigrams`, `spelling`, `pattern`,
//! `mentions`, `marks`, `rewording`,
//! then `options`, `pending`, `schema`, `inversion`, `segment_writer`, `replaced`, `merge_policy`, `commit`, `purge`,
//! `sealed`, `damage`, `check`, `room_filter`, `segment`, `postings`, `conditions`, `scan`, `index`.

mod error;
mod message;
mod options;
mod query;

mod english;
mod escapes;
mod fold;
mod korean;
mod marks;
mod mentions;
mod pattern;
mod rewording;
mod spelling;
mod term_places;
mod terms;
mod trigrams;

mod check;
mod commit;
mod conditions;
mod damage;
mod inversion;
mod merge_policy;
mod pending;
mod positions;
mod postings;
mod purge;
mod replaced;
mod room_filter;
mod scan;
mod schema;
mod sealed;
mod segment;
mod segment_writer;

mod index;

#[cfg(test)]
mod cost_tests;
#[cfg(test)]
mod damage_tests;
#[cfg(test)]
mod index_tests;
#[cfg(test)]
mod language_tests;
#[cfg(test)]
mod purge_tests;
#[cfg(test)]
mod test_index;

pub use check::IndexCheckStep;
pub use error::SearchError;
pub use index::SearchIndex;
pub use marks::WordMatcher;
pub use message::{ContentKind, IndexCatchUp, IndexChange, IndexPosition, IndexedMessage};
pub use options::IndexOptions;
pub use pattern::may_be_unfinished;
pub use purge::IndexPurgeStep;
pub use query::{
    MENTIONED_MAX, PAGE_HITS_MAX, QUERY_BYTES_MAX, QUERY_ROOMS_MAX, QUERY_TERMS_MAX, RoomRange, SearchHit,
    SearchHost, SearchPage, SearchQuery, WordReading,
};
pub use rewording::Rewording;
