//! Which rate to try next, in the search for the highest steady one. Pure.

/// The search ends when a rate that was too high is at most so many times one that was steady.
const PRECISION: f64 = 1.05;
/// The first step from a rate that an earlier search has found. Each further step is the square of the last.
const NEAR_STEP: f64 = 1.1;
/// Nodes take long to recover from a rate that was far too high.
const STEP_MAX: f64 = 1.45;
const RATE_MIN: f64 = 10.0;
const RATE_MAX: f64 = 1e6;

/// Steps up or down until it knows a steady rate and one that is too high, and then bisects.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RateSearch {
    next: Option<f64>,
    step: f64,
    steady: Option<f64>,
    too_high: Option<f64>,
}

impl RateSearch {
    /// Begins at a rate that may be far off.
    pub(crate) fn from_guess(rate: f64) -> Self {
        Self { next: Some(rate), step: STEP_MAX, steady: None, too_high: None }
    }

    /// Begins at the result of an earlier search, which has to prove steady again.
    pub(crate) fn near(rate: f64) -> Self {
        Self { step: NEAR_STEP, ..Self::from_guess(rate) }
    }

    /// `None` when the search has ended.
    pub(super) fn next_rate(&self) -> Option<f64> {
        self.next
    }

    /// The highest rate that was tried and was steady.
    pub(super) fn found(&self) -> Option<f64> {
        self.steady
    }

    pub(super) fn was_steady(self) -> Self {
        Self { steady: self.next, ..self }.advance()
    }

    pub(super) fn was_too_high(self) -> Self {
        Self { too_high: self.next, ..self }.advance()
    }

    fn advance(self) -> Self {
        let next = match (self.steady, self.too_high) {
            (Some(low), Some(high)) => (high > low * PRECISION).then(|| (low * high).sqrt()),
            (Some(low), None) => (low < RATE_MAX).then(|| (low * self.step).clamp(RATE_MIN, RATE_MAX)),
            (None, high) => high.filter(|high| *high > RATE_MIN).map(|high| (high / self.step).max(RATE_MIN)),
        };
        Self { next, step: (self.step * self.step).min(STEP_MAX), ..self }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What it finds on nodes that keep up with this rate at most, and the number of its trials.
    fn run(mut search: RateSearch, capacity: f64) -> (Option<f64>, usize) {
        for trials in 0..50 {
            let Some(rate) = search.next_rate() else { return (search.found(), trials) };
            search = if rate <= capacity { search.was_steady() } else { search.was_too_high() };
        }
        panic!("it does not end: {search:?}");
    }

    #[test]
    fn from_any_start_it_finds_a_steady_rate_within_five_percent_of_the_capacity() {
        for capacity in (10..30_000).step_by(97).map(f64::from) {
            for start in [0.001, 50.0, 1_000.0, 1e6] {
                for search in [RateSearch::from_guess(start), RateSearch::near(start)] {
                    let found = run(search, capacity).0.unwrap();
                    assert!(
                        found <= capacity && capacity < found * 1.05,
                        "{found} of {capacity} from {start}"
                    );
                }
            }
        }
    }

    #[test]
    fn near_an_earlier_result_three_trials_are_enough() {
        for capacity in [910.0, 999.0, 1_000.0, 1_099.0] {
            assert_eq!(run(RateSearch::near(1_000.0), capacity).1, 3);
        }
    }

    #[test]
    fn it_ends_if_no_rate_is_steady_and_if_every_rate_is() {
        assert_eq!(run(RateSearch::from_guess(1_000.0), 0.0).0, None);
        assert_eq!(run(RateSearch::from_guess(1_000.0), f64::INFINITY).0, Some(RATE_MAX));
    }
}
