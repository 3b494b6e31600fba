//! RocksDB options that both stores share, chosen for a small machine with many open sockets.

use madang_model::StorageError;
use rocksdb::{BlockBasedIndexType, BlockBasedOptions, DBCompressionType, Options};

use super::failure::failure;
use crate::memory::SharedMemory;

/// The most files that an instance keeps open, unless it is given more.
pub(crate) const OPEN_FILES: u16 = 512;
/// A start reads the whole manifest. RocksDB begins a new one at this size, or at six times that of the list of files.
const MANIFEST_BYTES: usize = 1 << 20;
const BLOCK_BYTES: usize = 16 << 10;
const BLOOM_BITS_PER_KEY: f64 = 10.0;
const INFO_LOG_BYTES: usize = 4 << 20;
const INFO_LOG_FILES: usize = 2;
/// Background writes go to the disk in steps of this size, so that a sync of the log never waits for a large
/// backlog of dirty pages.
const BACKGROUND_SYNC_BYTES: u64 = 1 << 20;
/// So many flushed files are merged at once. With fewer, old rows are written anew more often; with more, each look-up
/// asks more filters.
const FLUSHED_FILES_MERGED: i32 = 8;
/// Files that grow take their space in steps of this size. RocksDB's own are as large as a memtable, and would take all
/// that is left of a full disk.
const ALLOCATED_AHEAD_BYTES: usize = 1 << 20;

/// Options of an instance whose single memtable holds up to `memtable_bytes`.
pub(crate) fn base_options(memory: &SharedMemory, memtable_bytes: usize) -> Options {
    let mut table = BlockBasedOptions::default();
    table.set_block_cache(&memory.cache);
    table.set_block_size(BLOCK_BYTES);
    table.set_bloom_filter(BLOOM_BITS_PER_KEY, false);
    table.set_cache_index_and_filter_blocks(true);
    table.set_cache_index_and_filter_blocks_with_high_priority(true);
    table.set_pin_l0_filter_and_index_blocks_in_cache(true);
    table.set_optimize_filters_for_memory(true);
    // In parts of 4 KiB, of which the cache keeps what is used. The filter of a large file is larger than a part of the
    // cache, and would be read and checked anew for each look-up.
    table.set_index_type(BlockBasedIndexType::TwoLevelIndexSearch);
    table.set_partition_filters(true);
    table.set_pin_top_level_index_and_filter(true);

    let mut options = Options::default();
    options.set_paranoid_checks(true);
    options.set_block_based_table_factory(&table);
    options.set_write_buffer_manager(&memory.memtables);
    options.set_write_buffer_size(memtable_bytes);
    options.set_max_write_buffer_number(3);
    options.set_target_file_size_base(2 * memtable_bytes as u64);
    // With one column family this only limits the steps of the write-ahead log.
    options.set_max_total_wal_size(ALLOCATED_AHEAD_BYTES as u64);
    options.set_manifest_preallocation_size(ALLOCATED_AHEAD_BYTES / 4);
    options.set_compression_type(DBCompressionType::Lz4);
    options.set_bottommost_compression_type(DBCompressionType::Zstd);
    options.set_level_zero_file_num_compaction_trigger(FLUSHED_FILES_MERGED);
    options.set_max_background_jobs(2);
    options.set_max_open_files(OPEN_FILES.into());
    options.set_max_manifest_file_size(MANIFEST_BYTES);
    options.set_bytes_per_sync(BACKGROUND_SYNC_BYTES);
    options.set_max_log_file_size(INFO_LOG_BYTES);
    options.set_keep_log_file_num(INFO_LOG_FILES);
    options.set_stats_dump_period_sec(0);
    options
}

/// Lets memtables find the place of a key from that of another one. For a write this is the last key that began with the
/// same `prefix_bytes` bytes, for a read of many keys the one before. Most keys stand close to it.
pub(crate) fn remember_places(mut options: Options, prefix_bytes: usize) -> Result<Options, StorageError> {
    // Writes that go in side by side cannot use these places.
    options.set_allow_concurrent_memtable_write(false);
    // The crate has no functions for them.
    let places = format!(
        "memtable_insert_with_hint_prefix_extractor=fixed:{prefix_bytes};memtable_batch_lookup_optimization=true"
    );
    options.get_options_from_string(places).map_err(|error| failure("set options of RocksDB", &error))
}
