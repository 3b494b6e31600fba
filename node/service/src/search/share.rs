//! Which nodes index a shard: as many of its holders as may fail while a majority lives, and one more.

use std::time::{Duration, Instant};

/// A node that need not index a shard any more goes on for so long, since those who do now may still be reading
/// the log …
const SPARE_FOR: Duration = Duration::from_secs(5);
/// … and for so long for each of its events, ten times what reading one takes …
const SPARE_FOR_EVENT_MS: u64 = 1;
/// … but no longer than this.
const SPARE_AT_MOST: Duration = Duration::from_hours(24);

/// Whether this node is one of the holders that index a shard. `holders`: the preferred leader first.
pub(super) fn is_indexed_by(node: u64, holders: &[u64]) -> bool {
    holders.iter().take(holders.len().div_ceil(2)).any(|holder| *holder == node)
}

/// Until when this node indexes a shard without need.
#[derive(Debug, Default)]
pub(super) struct SpareIndex(Option<Instant>);

impl SpareIndex {
    /// Whether time alone may change what [`Self::goes_on`] has said.
    pub(super) fn will_end(&self) -> bool {
        self.0.is_some()
    }

    /// Whether the node follows the shard. `known`: the events that its index knows; `None`: nothing of it.
    pub(super) fn goes_on(&mut self, is_needed: bool, known: Option<u64>, now: Instant) -> bool {
        if is_needed {
            self.0 = None;
            return true;
        }
        known.is_some_and(|events| {
            let read = Duration::from_millis(events.saturating_mul(SPARE_FOR_EVENT_MS));
            now < *self.0.get_or_insert(now + SPARE_FOR + read.min(SPARE_AT_MOST))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whenever_a_majority_of_the_holders_lives_one_of_them_has_the_index() {
        for count in 1..=7_u32 {
            let holders: Vec<u64> = (1..=u64::from(count)).collect();
            for living in 0..1_u32 << count {
                let lives = |node: &&u64| living & (1 << (**node - 1)) != 0;
                if living.count_ones() > count / 2 {
                    let living: Vec<_> = holders.iter().filter(lives).collect();
                    assert!(
                        living.iter().any(|node| is_indexed_by(**node, &holders)),
                        "{living:?} of {count}"
                    );
                }
            }
        }
        assert!(!is_indexed_by(3, &[1, 2, 3]), "two of three are enough");
        assert!(!is_indexed_by(9, &[1]));
    }

    #[test]
    fn an_index_that_is_needed_no_more_is_kept_while_others_may_be_reading_the_log() {
        let (mut spare, start) = (SpareIndex::default(), Instant::now());
        let at = |s| start + Duration::from_secs(s);
        assert!(!spare.goes_on(false, None, start), "nothing to keep");
        assert!(spare.goes_on(false, Some(60_000), start));
        assert!(spare.goes_on(false, Some(90_000), at(64)));
        assert!(!spare.goes_on(false, Some(90_000), at(65)), "later events take no longer");
        assert!(spare.goes_on(true, Some(90_000), at(70)));
        assert!(spare.goes_on(false, Some(0), at(80)), "was needed meanwhile");
        assert!(!spare.goes_on(false, Some(0), at(85)));
        assert!(SpareIndex::default().goes_on(false, Some(u64::MAX), start));
    }
}
