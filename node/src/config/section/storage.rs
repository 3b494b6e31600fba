//! The section of the stores on disk.

use super::{GIB, HOUR_MS, KIB, MIB};
use crate::config::setting::{number, section};

section! {
    /// The database on disk.
    Storage = "storage" {
        /// The size of the block cache, which all of the node's data shares.
        cache_bytes: usize = 128 * 1024 * 1024, number("bytes", MIB, 1024 * GIB), Restart, Machine, Common;
        /// Memory for the rows that are read most, such as those of active rooms and their members. 0: no such cache.
        row_cache_bytes: usize = 32 * 1024 * 1024, number("bytes", 0, GIB), Restart, Machine;
        /// Memory for writes that have not yet been flushed to sorted files (memtables), for the raft log and the state
        /// together.
        write_buffer_bytes: usize = 64 * 1024 * 1024, number("bytes", MIB, 64 * GIB), Restart, Machine;
        /// Memory for the newest raft entries of all shards, which are read again during replication.
        log_tail_bytes: usize = 8 * 1024 * 1024, number("bytes", MIB, 64 * GIB), Restart, Machine;
        /// If the disk has less free space than this, it counts as full, and the node stores no more messages. Uploads
        /// stop earlier: see docs/operating/disks.md. 0: a tenth of the disk, but at most 512 MiB.
        disk_free_bytes_min: u64 = 0, number("bytes", 0, 1024 * 1024 * GIB), Restart, Machine;
        /// How often the node reads its whole database from disk to detect corruption (a scrub). 0: never.
        check_every_ms: u64 = 24 * HOUR_MS, number("milliseconds", 0, 31_536_000_000), Restart, Machine;
        /// The maximum rate at which that check reads. The check of the search index has the same rate and interval, and
        /// also runs after each start.
        check_bytes_per_second: usize = 8 * 1024 * 1024, number("bytes per second", 64 * KIB, GIB), Restart, Machine;
        /// The maximum rate at which the search index reads from the rooms' logs the events that it lacks.
        search_build_bytes_per_second: u64 = 32 * MIB, number("bytes per second", 64 * KIB, GIB), Restart, Machine;
        /// How long after a deletion or an edit the old words are purged from the files of the search index.
        search_purge_after_ms: u64 = 24 * HOUR_MS, number("milliseconds", 0, 31_536_000_000), Restart, Machine;
        /// How much of the search index is rewritten for that in any 24 hours. If the index is larger, deleted words
        /// may stay longer: see docs/guides/search.md.
        search_purge_bytes_per_day: u64 = GIB, number("bytes per day", 1, 1024 * 1024 * GIB), Restart, Machine;
        /// How often each replica on this node is compared with the same shard's replicas on other nodes. 0: never.
        compare_every_ms: u64 = 60_000, number("milliseconds", 0, 31_536_000_000), Restart, Machine;
    }
}
