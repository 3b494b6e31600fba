//! Since when files have been found unneeded at every look. It goes by the steady clock of this process, so neither a
//! wrong clock nor the times of files can shorten the wait. Pure.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// How many files are watched at the same time. Further ones have their turn when these are gone.
const WATCHED_MAX: usize = 100_000;

/// The files that the last look found unneeded.
pub(super) struct UnneededSince<K>(BTreeMap<K, Instant>);

impl<K> Default for UnneededSince<K> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<K: Ord + Copy> UnneededSince<K> {
    /// Takes the files that are unneeded now. All others begin anew.
    pub(super) fn look(&mut self, found: &[K], now: Instant) {
        let since = |file: &K| (*file, self.0.get(file).copied().unwrap_or(now));
        self.0 = found.iter().take(WATCHED_MAX).map(since).collect();
    }

    /// The file is needed.
    pub(super) fn forget(&mut self, file: &K) {
        self.0.remove(file);
    }

    /// Whether at the time `at` the file had been unneeded for so long.
    pub(super) fn is_due(&self, file: &K, at: Instant, after: Duration) -> bool {
        self.0.get(file).is_some_and(|since| *since + after <= at)
    }
}
