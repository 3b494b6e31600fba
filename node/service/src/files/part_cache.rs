//! The parts of files that a gateway has read from other nodes or from the bucket. A file's hash names its content, so a
//! part is never outdated. Who may read it is decided before.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use madang_model::row::{FileHash, StoredFile};
use moka::policy::EvictionPolicy;
use moka::sync::Cache;

use super::PART_BYTES;

/// Larger files have a share of the memory to themselves: a few of them would displace all pictures.
const SMALL_BYTES_MAX: u64 = 8 << 20;
/// That share is one of so many.
const SHARES: usize = 4;
/// The approximate memory of an entry besides its bytes.
const ENTRY_BYTES: usize = 256;
/// A part that nobody reads for so long is dropped, so that the bytes of deleted files do not stay.
const IDLE_MAX: Duration = Duration::from_secs(3_600);

/// Parts by file and offset. Clones share them.
#[derive(Clone)]
pub(crate) struct PartCache {
    small: Cache<(FileHash, u64), Bytes>,
    large: Cache<(FileHash, u64), Bytes>,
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
        let [small, large] = [bytes_max - bytes_max / SHARES, bytes_max / SHARES].map(|bytes_max| {
            Cache::builder()
                .max_capacity(bytes_max as u64)
                .weigher(|_, part: &Bytes| u32::try_from(ENTRY_BYTES + part.len()).unwrap_or(u32::MAX))
                .time_to_idle(IDLE_MAX)
                // A file is read most right after it was sent, when it has no frequency yet.
                .eviction_policy(EvictionPolicy::lru())
                .build()
        });
        Self { small, large, counts }
    }

    pub(super) fn get(&self, stored: StoredFile, at: u64) -> Option<Bytes> {
        self.counts.counted(self.parts_of(stored).get(&(stored.hash, at)))
    }

    pub(super) fn keep(&self, stored: StoredFile, at: u64, part: Bytes) {
        self.parts_of(stored).insert((stored.hash, at), part);
    }

    /// Drops a file that has arrived damaged.
    pub(super) fn forget(&self, stored: StoredFile) {
        for at in (0..stored.bytes).step_by(PART_BYTES) {
            self.parts_of(stored).invalidate(&(stored.hash, at));
        }
    }

    pub(crate) fn used_bytes(&self) -> u64 {
        self.small.run_pending_tasks();
        self.large.run_pending_tasks();
        self.small.weighted_size() + self.large.weighted_size()
    }

    fn parts_of(&self, stored: StoredFile) -> &Cache<(FileHash, u64), Bytes> {
        if stored.bytes <= SMALL_BYTES_MAX { &self.small } else { &self.large }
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
            cache.keep(file(number), 1_000, vec![number; 1_000].into());
            assert!(cache.used_bytes() <= 3 * (ENTRY_BYTES as u64 + 1_000));
        }
        assert_eq!(cache.get(file(9), 1_000).unwrap(), [9_u8; 1_000][..]);
        assert_eq!((cache.get(file(9), 0), cache.get(file(0), 1_000)), (None, None));
        assert_eq!((counts.hits.load(Ordering::Relaxed), counts.misses.load(Ordering::Relaxed)), (1, 2));
    }

    #[test]
    fn a_large_file_displaces_no_small_one() {
        let cache = PartCache::new(8_000, Arc::default());
        let [small, large] =
            [(1, 1_000), (2, 1 << 30)].map(|(name, bytes)| StoredFile { hash: FileHash([name; 32]), bytes });
        cache.keep(small, 0, vec![1; 1_000].into());
        for at in 0..20 {
            cache.keep(large, at, vec![2; 1_000].into());
            assert!(cache.used_bytes() <= 8_000);
        }
        assert!(cache.get(small, 0).is_some() && cache.get(large, 19).is_some());
    }
}
