//! Uploaded files in a bucket of an S3-compatible store.
//!
//! A [`Bucket`] puts, reads, lists and removes objects by the names of the files' bytes. All objects of a cluster
//! are in a folder of its own, laid out like the complete files on a node's disk.
//!
//! Guarantees:
//! - What [`BucketUpload::finish`] confirms is in the store. Until then a reader finds nothing, or what was there.
//! - Memory is bounded: an upload holds one part, a read what the connection buffers.
//! - Each request is tried a few times, for [`TRIED_FOR`] and one more silence of the store at most; by
//!   [`Bucket::patient`] for a minute. Otherwise those of an upload have their tries however long each takes.
//! - Only the given endpoint is contacted, and only with the given key. No error or log line has the secret.
//!
//! Never here: which files are needed, and when they are removed. The crate depends on nothing else of the project,
//! and only this crate uses `object_store`.
//!
//! Reading order: `options`, `client`, `bucket`, `upload`, `error`.

mod bucket;
mod client;
mod error;
mod options;
mod upload;

pub use bucket::{Bucket, BucketObject, BucketRead, TRIED_FOR};
pub use client::SILENCE_MAX;
pub use error::{BucketError, is_throttled};
pub use options::BucketOptions;
pub use upload::BucketUpload;
