//! The section of the stores on disk.

use super::{GIB, HOUR_MS, KIB, MIB};
use crate::config::setting::{number, section};

section! {
    /// Disk.
    Storage = "storage" {
        /// Memory for blocks read from disk, shared by everything the node keeps.
        cache_bytes: usize = 128 * 1024 * 1024, number("bytes", MIB, 1024 * GIB), Restart, Common;
        /// Memory for writes that are not yet in sorted files, for log and state together.
        write_buffer_bytes: usize = 64 * 1024 * 1024, number("bytes", MIB, 64 * GIB), Restart;
        /// Memory for the newest raft entries of all shards, which are read again during replication.
        log_tail_bytes: usize = 8 * 1024 * 1024, number("bytes", MIB, 64 * GIB), Restart;
        /// With less free space the disk counts as full, and takes no more messages. Uploads stop earlier: see
        /// docs/operating/disks.md. 0: a tenth of the disk, but at most 512 MiB.
        disk_free_bytes_min: u64 = 0, number("bytes", 0, 1024 * 1024 * GIB), Restart;
        /// How often all rows are read from the disk to find corruption (a scrub). 0: never.
        check_every_ms: u64 = 24 * HOUR_MS, number("milliseconds", 0, 31_536_000_000), Restart;
        /// How fast that check reads.
        check_bytes_per_second: usize = 8 * 1024 * 1024, number("bytes per second", 64 * KIB, GIB), Restart;
        /// How often each replica of this node is compared with those of other nodes. 0: never.
        compare_every_ms: u64 = 60_000, number("milliseconds", 0, 31_536_000_000), Restart;
    }
}
