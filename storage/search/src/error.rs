//! The errors of this crate, split by what the caller can do about them.

use std::path::PathBuf;

/// Why the index could not do what was asked.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SearchError {
    /// The disk refused a read or a write, or is full. Nothing of the call was taken and nothing is lost: the
    /// same call works as soon as the disk does.
    #[error("search index: {what}")]
    Disk {
        /// What the index answered.
        what: String,
    },
    /// The index is of no use until it is [cleared](crate::SearchIndex::clear).
    #[error("the search index is damaged: {what}")]
    Damaged {
        /// What was found.
        what: String,
    },
    /// Another process (or another handle of this one) has the folder open.
    #[error("{} is in use by another process", path.display())]
    InUse {
        /// The folder that is in use.
        path: PathBuf,
    },
    /// The words of a query are too long.
    #[error("a search has at most {limit_bytes} bytes")]
    QueryTooLong {
        /// The most bytes.
        limit_bytes: usize,
    },
    /// A query has too many words.
    #[error("a search has at most {limit} words or pairs of characters")]
    TooManyTerms {
        /// The most terms.
        limit: usize,
    },
    /// A query names too many rooms.
    #[error("a search covers at most {limit} rooms")]
    TooManyRooms {
        /// The most rooms.
        limit: usize,
    },
    /// A page is larger than the index makes it.
    #[error("a page has at most {limit} hits")]
    PageTooLarge {
        /// The most hits.
        limit: usize,
    },
}

impl From<tantivy::TantivyError> for SearchError {
    fn from(error: tantivy::TantivyError) -> Self {
        Self::Disk { what: error.to_string() }
    }
}

impl From<std::io::Error> for SearchError {
    fn from(error: std::io::Error) -> Self {
        Self::Disk { what: error.to_string() }
    }
}
