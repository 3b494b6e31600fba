//! Shared use of RocksDB by both stores: options, opening, and the translation of its errors. No type of
//! RocksDB is visible outside this crate.

mod checksums;
mod compactions;
mod exit;
mod failure;
mod format;
mod heap;
mod open;
mod options;

pub(crate) use checksums::{
    FOOTER_BYTES, TRAILER_BYTES, correct_bit, is_sound_block, is_sound_footer, listed_blocks, metaindex_block,
};
pub(crate) use compactions::CompactionLag;
pub use compactions::start_compaction_thread;
pub(crate) use failure::{blamed_block, failure, table_number};
pub use failure::{is_damage, is_disk_failure, is_failed_sync, passes_with_space};
pub(crate) use format::{check_format, raise_format};
pub(crate) use heap::trim_heap;
pub(crate) use open::{StoreFiles, lock, open, open_read_only};
pub(crate) use options::{OPEN_FILES, base_options, remember_places};
