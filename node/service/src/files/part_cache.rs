//! The parts of files that a gateway has read from other nodes or from the bucket. A file's hash names its content, so a
//! part is never outdated. Who may read it is decided before.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use madang_model::row::{FileHash, StoredFile};
use moka::policy::EvictionPolicy;
use moka::sync::Cache;

/// Larger files are not cached: a few of them would displace all pictures.
const FILE_BYTES_MAX: u64 = 8 << 20;
/// The approximate memory of an entry besides its bytes.
const ENTRY_BYTES: usize = 256;
/// A part that nobody reads for so long is dropped, so that the bytes of deleted files do not stay.
const IDLE_MAX: Duration = Duration::from_secs(3_600);

/// Parts by file and offset. Clones share them.
#[derive(Clone)]
pub(crate) struct PartCache {
    parts: Cache<(FileHash, u64), Bytes>,
    counts: Arc<HitCounts>,
}

/// How often a cache had what was requested, and how often not.
#[derive(Debug, Default)]
pub(crate) struct HitCounts {
    pub(crate) hits: AtomicU64,
    pub(crate) misses: AtomicU64,
}

impl HitCounts {
    /// Counts the result of a look-up, and returns it.
    pub(crate) fn counted<T>(&self, found: Option<T>) -> Option<T> {
        let count = if found.is_some() { &self.hits } else { &self.misses };
        count.fetch_add(1, Ordering::Relaxed);
        found
    }
}

impl PartCache {
    pub(crate) fn new(bytes_max: usize, counts: Arc<HitCounts>) -> Self {
        let parts = Cache::builder()
            .max_capacity(bytes_max as u64)
            .weigher(|_, part: &Bytes| u32::try_from(ENTRY_BYTES + part.len()).unwrap_or(u32::MAX))
            .time_to_idle(IDLE_MAX)
            // A file is read most right after it was sent, when it has no frequency yet.
            .eviction_policy(EvictionPolicy::lru())
            .build();
        Self { parts, counts }
    }

    /// Whether parts of this file are cached.
    pub(super) fn takes(stored: StoredFile) -> bool {
        stored.bytes <= FILE_BYTES_MAX
    }

    pub(super) fn get(&self, stored: StoredFile, at: u64) -> Option<Bytes> {
        self.counts.counted(self.parts.get(&(stored.hash, at)))
    }

    pub(super) fn keep(&self, stored: StoredFile, at: u64, part: &[u8]) {
        // A copy, since the part may be a slice of a larger buffer.
        self.parts.insert((stored.hash, at), Bytes::copy_from_slice(part));
    }

    pub(crate) fn used_bytes(&self) -> u64 {
        self.parts.run_pending_tasks();
        self.parts.weighted_size()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_are_found_by_file_and_offset_within_the_limit() {
        let counts = Arc::new(HitCounts::default());
        let cache = PartCache::new(3 * (ENTRY_BYTES + 1_000), Arc::clone(&counts));
        let file = |number| StoredFile { hash: FileHash([number; 32]), bytes: 2_000 };
        for number in 0..10 {
            cache.keep(file(number), 1_000, &[number; 1_000]);
            assert!(cache.used_bytes() <= 3 * (ENTRY_BYTES as u64 + 1_000));
        }
        assert_eq!(cache.get(file(9), 1_000).unwrap(), [9_u8; 1_000][..]);
        assert_eq!((cache.get(file(9), 0), cache.get(file(0), 1_000)), (None, None));
        assert_eq!((counts.hits.load(Ordering::Relaxed), counts.misses.load(Ordering::Relaxed)), (1, 2));
    }
}
