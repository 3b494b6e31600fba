//! The delay before a link is dialled again: exponential backoff with jitter, so that the peers of a
//! restarted node do not all connect at once.

use std::time::Duration;

/// The backoff of one peer and lane.
#[derive(Debug)]
pub(super) struct RedialBackoff {
    min_ms: u64,
    max_ms: u64,
    next_ms: u64,
}

impl RedialBackoff {
    pub(super) fn new(min_ms: u64, max_ms: u64) -> Self {
        Self { min_ms, max_ms, next_ms: min_ms }
    }

    /// Starts again with the shortest delay, after a link was established.
    pub(super) fn reset(&mut self) {
        self.next_ms = self.min_ms;
    }

    /// Uses the longest delay, since the reason needs an operator.
    pub(super) fn lengthen(&mut self) {
        self.next_ms = self.max_ms;
    }

    /// The next delay: between half of the current one and all of it, chosen by the random number `dice`.
    pub(super) fn next(&mut self, dice: u64) -> Duration {
        let wait = self.next_ms;
        self.next_ms = wait.saturating_mul(2).min(self.max_ms);
        let half = wait / 2;
        Duration::from_millis(half + dice % (wait - half + 1))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waits_double_up_to_the_longest_and_begin_again() {
        let mut backoff = RedialBackoff::new(50, 200);
        let mut longest = || backoff.next(25).as_millis();
        assert_eq!([longest(), longest(), longest(), longest()], [50, 75, 125, 125]);
        backoff.reset();
        assert_eq!(backoff.next(0).as_millis(), 25);
        backoff.lengthen();
        assert_eq!(backoff.next(0).as_millis(), 100);
    }

    #[test]
    fn every_wait_is_between_half_and_all_of_it() {
        for dice in [0, 1, 7, u64::MAX] {
            let wait = RedialBackoff::new(100, 100).next(dice).as_millis();
            assert!((50..=100).contains(&wait), "{wait}");
        }
    }
}
