//! Shared use of RocksDB by both stores: options, opening, and the translation of its errors. No type of
//! RocksDB is visible outside this crate.

mod exit;
mod failure;
mod format;
mod heap;
mod open;
mod options;

pub(crate) use failure::failure;
pub use failure::passes_with_space;
pub(crate) use format::{check_format, raise_format};
pub(crate) use heap::trim_heap;
pub(crate) use open::{StoreFiles, open, open_read_only};
pub(crate) use options::{base_options, remember_places};
