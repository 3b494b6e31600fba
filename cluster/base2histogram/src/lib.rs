//! Stands in for the crate of this name, in which openraft counts the sizes of its batches.
//!
//! Without its feature `runtime-stats` nobody can read these counts, but the crate's tables take 26 MB of each node. Here
//! nothing is counted. The root `Cargo.toml` puts it in place; with that feature it must not be there.

use std::fmt::{self, Display, Formatter};

/// Takes values and forgets them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Histogram<T = ()>(Vec<T>);

impl<T> Histogram<T> {
    /// Without any value.
    pub fn new() -> Self {
        Self(Vec::new())
    }

    /// Forgets a value.
    pub fn record(&mut self, _: u64) {}

    /// Forgets as many equal values.
    pub fn record_n(&mut self, _: u64, _: u64) {}

    /// Those of no values.
    pub fn percentile_stats(&self) -> PercentileStats {
        PercentileStats::default()
    }
}

/// Percentiles of a histogram.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct PercentileStats {
    pub samples: u64,
    pub p0_1: u64,
    pub p1: u64,
    pub p5: u64,
    pub p10: u64,
    pub p50: u64,
    pub p90: u64,
    pub p99: u64,
    pub p99_9: u64,
}

impl Display for PercentileStats {
    fn fmt(&self, out: &mut Formatter<'_>) -> fmt::Result {
        write!(out, "{} samples", self.samples)
    }
}

/// Histograms as text.
#[derive(Debug, Clone, Default)]
pub struct AsciiChart;

impl AsciiChart {
    /// Without any histogram.
    pub fn new() -> Self {
        Self
    }

    /// Leaves a histogram out.
    #[must_use]
    pub fn add(self, _: &str, _: Histogram) -> Self {
        self
    }
}
