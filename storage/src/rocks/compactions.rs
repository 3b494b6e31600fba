//! RocksDB's compactions: their thread, and whether they keep up.

use std::time::{Duration, Instant};

use madang_model::StorageError;
use parking_lot::Mutex;
use rocksdb::{DB, Env, properties};

use super::failure::failure;

/// With so many flushed files that wait to be merged, compactions are behind. RocksDB slows writes down at 20, and stops them
/// at 36.
const BEHIND_FROM_FILES: u64 = 12;

/// Since when a store's compactions were behind at each reading.
#[derive(Debug, Default)]
pub(crate) struct CompactionLag(Mutex<Option<Instant>>);

/// Starts the thread that compacts all stores of this process. It inherits the priority of the calling thread, unless a store
/// was opened before.
pub fn start_compaction_thread() -> Result<(), StorageError> {
    let mut shared = Env::new().map_err(|error| failure("start the thread for compactions", &error))?;
    shared.set_low_priority_background_threads(1);
    Ok(())
}

impl CompactionLag {
    /// For how long the compactions of `db` have been behind.
    pub(crate) fn read(&self, db: &DB) -> Duration {
        let unmerged = db.property_int_value(properties::num_files_at_level(0));
        self.note(unmerged.ok().flatten().unwrap_or(0), Instant::now())
    }

    fn note(&self, unmerged_files: u64, now: Instant) -> Duration {
        let mut since = self.0.lock();
        if unmerged_files < BEHIND_FROM_FILES {
            *since = None;
            return Duration::ZERO;
        }
        now - *since.get_or_insert(now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_lag_counts_from_the_first_reading_with_too_many_files() {
        let lag = CompactionLag::default();
        let zero = Instant::now();
        let readings = [(11, 0), (12, 1), (15, 4), (8, 5), (12, 9)];
        let ages =
            readings.map(|(files, second)| lag.note(files, zero + Duration::from_secs(second)).as_secs());
        assert_eq!(ages, [0, 0, 3, 0, 0]);
    }
}
