//! A histogram of durations: percentiles to two significant digits, mean and maximum exact. Pure.

use std::time::Duration;

use hdrhistogram::Histogram;
use serde::Serialize;

/// Buckets are then at most 1/128 wide, and each power of two up to the longest duration takes 512 bytes.
const SIGNIFICANT_DIGITS: u8 = 2;

/// Durations, counted.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Latencies {
    /// Made for the first duration: most users of a run never send.
    histogram_us: Option<Histogram<u32>>,
    sum_us: u64,
    max_us: u64,
}

/// Durations in numbers.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct LatencySummary {
    /// How many.
    pub count: u64,
    /// Mean.
    pub mean_us: u64,
    /// Half are at most this.
    pub p50_us: u64,
    /// 95 of 100 are at most this.
    pub p95_us: u64,
    /// 99 of 100 are at most this.
    pub p99_us: u64,
    /// The longest.
    pub max_us: u64,
}

impl Latencies {
    /// Counts one.
    pub fn record(&mut self, took: Duration) {
        let us = u64::try_from(took.as_micros()).unwrap_or(u64::MAX);
        // It grows to hold any value.
        let _ = self.histogram_us().record(us);
        self.sum_us = self.sum_us.saturating_add(us);
        self.max_us = self.max_us.max(us);
    }

    /// All of these together.
    pub(crate) fn merged<'a>(parts: impl IntoIterator<Item = &'a Self>) -> Self {
        let mut all = Self::default();
        parts.into_iter().for_each(|part| all.merge(part));
        all
    }

    /// Adds all of another.
    pub fn merge(&mut self, other: &Self) {
        let Some(theirs) = &other.histogram_us else { return };
        let _ = self.histogram_us().add(theirs);
        self.sum_us = self.sum_us.saturating_add(other.sum_us);
        self.max_us = self.max_us.max(other.max_us);
    }

    /// All in numbers; zeros when there are none.
    pub fn summary(&self) -> LatencySummary {
        let Some(histogram) = &self.histogram_us else { return LatencySummary::default() };
        let at = |quantile| histogram.value_at_quantile(quantile).min(self.max_us);
        LatencySummary {
            count: histogram.len(),
            mean_us: self.sum_us.checked_div(histogram.len()).unwrap_or(0),
            p50_us: at(0.5),
            p95_us: at(0.95),
            p99_us: at(0.99),
            max_us: self.max_us,
        }
    }

    #[expect(clippy::expect_used, reason = "only more than five digits are refused")]
    fn histogram_us(&mut self) -> &mut Histogram<u32> {
        self.histogram_us.get_or_insert_with(|| Histogram::new(SIGNIFICANT_DIGITS).expect("a histogram"))
    }
}

impl FromIterator<Duration> for Latencies {
    fn from_iter<I: IntoIterator<Item = Duration>>(times: I) -> Self {
        let mut all = Self::default();
        times.into_iter().for_each(|took| all.record(took));
        all
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_value_lies_in_a_bucket_that_is_at_most_a_32nd_wide() {
        let highest_of = |us: u64| {
            let mut latencies = Latencies::default();
            latencies.record(Duration::from_micros(us));
            latencies.record(Duration::from_micros(2 * us));
            latencies.summary().p50_us
        };
        let mut last = 0;
        for us in (0..5000).chain([1 << 20, (1 << 20) + 1, u64::from(u32::MAX), 1 << 40]) {
            let highest = highest_of(us);
            assert!(highest >= last, "buckets rise with their values");
            last = highest;
            assert!(highest >= us && highest - us <= us / 32, "{us} in a bucket up to {highest}");
            assert_eq!(highest_of(highest), highest);
        }
    }

    #[test]
    fn percentiles_are_those_of_the_values() {
        let mut latencies = Latencies::default();
        for us in 1..=1000 {
            latencies.record(Duration::from_micros(us));
        }
        let summary = latencies.summary();
        assert_eq!((summary.count, summary.mean_us, summary.max_us), (1000, 500, 1000));
        assert!((500..=516).contains(&summary.p50_us), "{summary:?}");
        assert!((990..=1000).contains(&summary.p99_us), "{summary:?}");
    }

    #[test]
    fn merging_is_the_same_as_counting_together() {
        let (mut a, mut b, mut both) = (Latencies::default(), Latencies::default(), Latencies::default());
        for us in [1, 50, 7000] {
            a.record(Duration::from_micros(us));
            both.record(Duration::from_micros(us));
        }
        for us in [3, 900_000] {
            b.record(Duration::from_micros(us));
            both.record(Duration::from_micros(us));
        }
        a.merge(&b);
        assert_eq!(a, both);
    }

    #[test]
    fn nothing_recorded_is_all_zero() {
        assert_eq!(Latencies::default().summary(), LatencySummary::default());
    }
}
