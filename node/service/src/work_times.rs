//! Tracks since when the tasks of one background job have had unfinished work, for the age of its backlog.

use std::collections::BTreeMap;

use parking_lot::Mutex;

/// How many pieces of work have waited since each time. There is at most one for each task.
#[derive(Debug, Default)]
pub(crate) struct WorkTimes(Mutex<BTreeMap<u64, usize>>);

/// A piece of work. It counts until it is dropped, so also a task that is cancelled or panics leaves nothing behind.
#[derive(Debug)]
pub(crate) struct PendingWork<'t> {
    times: &'t WorkTimes,
    since_ms: u64,
}

impl WorkTimes {
    /// Work has waited since this time of the cluster.
    pub(crate) fn add(&self, since_ms: u64) -> PendingWork<'_> {
        *self.0.lock().entry(since_ms).or_default() += 1;
        PendingWork { times: self, since_ms }
    }

    /// The age of the oldest work; 0: there is none.
    pub(crate) fn oldest_ms(&self, now_ms: u64) -> u64 {
        self.0.lock().keys().next().map_or(0, |since_ms| now_ms.saturating_sub(*since_ms))
    }
}

impl Drop for PendingWork<'_> {
    fn drop(&mut self) {
        let mut times = self.times.0.lock();
        if let Some(count) = times.remove(&self.since_ms).filter(|count| *count > 1) {
            times.insert(self.since_ms, count - 1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_age_is_that_of_the_oldest_work_that_is_left() {
        let times = WorkTimes::default();
        let (newer, old, as_old) = (times.add(70), times.add(10), times.add(10));
        assert_eq!((times.oldest_ms(100), times.oldest_ms(5)), (90, 0));
        drop(old);
        assert_eq!(times.oldest_ms(100), 90);
        drop(as_old);
        assert_eq!(times.oldest_ms(100), 30);
        drop(newer);
        assert_eq!(times.oldest_ms(100), 0);
    }
}
