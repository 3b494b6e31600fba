//! Decides which objects of the bucket are removed: those that nobody has named for long enough. Pure.
//!
//! Ages are taken from this node's own observation, not from the store's clock. An object that is stored again counts
//! as new.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use madang_model::row::FileHash;

/// How many objects are compared at the same time. Further ones have their turn when these are gone.
pub(super) const OBJECTS_MAX: usize = 100_000;

/// The objects that nobody named in the last comparison.
#[derive(Debug, Default)]
pub(super) struct UnnamedObjects(BTreeMap<FileHash, Unnamed>);

#[derive(Debug, Clone, Copy)]
struct Unnamed {
    stored_at_ms: i64,
    since: Instant,
}

impl UnnamedObjects {
    /// Takes the objects that nobody names now, with the times at which they were stored. Answers those that nobody
    /// has named for `unnamed_for`.
    pub(super) fn compare(
        &mut self,
        found: Vec<(FileHash, i64)>,
        now: Instant,
        unnamed_for: Duration,
    ) -> Vec<(FileHash, i64)> {
        let before = std::mem::take(&mut self.0);
        for (hash, stored_at_ms) in found {
            let same = before.get(&hash).filter(|unnamed| unnamed.stored_at_ms == stored_at_ms);
            let since = same.map_or(now, |unnamed| unnamed.since);
            self.0.insert(hash, Unnamed { stored_at_ms, since });
        }
        let is_due = |unnamed: &Unnamed| now.saturating_duration_since(unnamed.since) >= unnamed_for;
        let due = self.0.iter().filter(|(_, unnamed)| is_due(unnamed));
        due.map(|(hash, unnamed)| (*hash, unnamed.stored_at_ms)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: Duration = Duration::from_secs(3600);

    #[test]
    fn an_object_goes_once_no_room_has_named_it_for_an_hour() {
        let (file, start) = (FileHash([1; 32]), Instant::now());
        let mut objects = UnnamedObjects::default();
        assert_eq!(objects.compare(vec![(file, 7)], start, HOUR), []);
        assert_eq!(objects.compare(vec![(file, 7)], start + HOUR / 2, HOUR), []);
        assert_eq!(objects.compare(vec![(file, 7)], start + HOUR, HOUR), [(file, 7)]);
    }

    #[test]
    fn an_object_that_is_named_or_stored_again_begins_anew() {
        let (file, start) = (FileHash([1; 32]), Instant::now());
        let mut objects = UnnamedObjects::default();
        objects.compare(vec![(file, 7)], start, HOUR);
        assert_eq!(objects.compare(vec![(file, 8)], start + HOUR, HOUR), [], "it was stored again");
        assert_eq!(objects.compare(vec![], start + HOUR * 2, HOUR), [], "a room names it");
        assert_eq!(objects.compare(vec![(file, 8)], start + HOUR * 3, HOUR), []);
        assert_eq!(objects.compare(vec![(file, 8)], start + HOUR * 4, HOUR), [(file, 8)]);
    }
}
