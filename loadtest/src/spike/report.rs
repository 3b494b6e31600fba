//! The figures of one phase. Pure.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use serde::Serialize;

use super::tally::SpikeCounts;
use crate::chat::Usage;
use crate::latency::LatencySummary;
use crate::scenario::Better::{Higher, Lower};
use crate::scenario::{Figure, figure, with_unit};

/// What came of a phase. Each attempt is counted and timed by itself, so a pause before a retry is in no time.
#[derive(Debug, Clone, Serialize)]
pub struct SpikeReport {
    /// As it is written on the command line.
    pub phase: String,
    /// Of the whole phase, with the retries after its load.
    pub total: SpikeCounts,
    /// The same, by the second in which an attempt began.
    pub seconds: Vec<SpikeCounts>,
    /// The seconds of the load after the warm-up.
    pub measured_s: Range<usize>,
    /// All errors but `overloaded`, by name.
    pub errors: BTreeMap<String, u64>,
    /// Until a success or a refusal came.
    pub responses: LatencySummary,
    /// Until a success came.
    pub successes: LatencySummary,
    /// From when a request on a user's WebSocket was due until it succeeded, with all retries.
    pub since_due: LatencySummary,
    /// From an acknowledged attempt to each of its deliveries in the measured seconds.
    pub deliveries: LatencySummary,
    /// The mean length of a message.
    pub text_bytes: usize,
    /// CPU time in the measured seconds.
    #[serde(skip)]
    pub(crate) usage: Usage,
    /// The bystanders' sends in the measured seconds.
    pub bystanders: SpikeCounts,
    pub closed_connections: u64,
    /// From the end of the load, or its last retry, to the last response that was not in time. `None`: it was not
    /// normal when the wait ended.
    pub normal_after_s: Option<f64>,
    /// How long after they were due the load tester got to its requests.
    pub generator_lag: LatencySummary,
    /// Of the largest watched process.
    pub peak_memory_bytes: Option<u64>,
    pub elections: Option<u64>,
    /// Each lane that was linked again, at each node.
    pub lost_links: Option<u64>,
}

impl SpikeReport {
    /// One of the counts, for each measured second.
    pub fn rate(&self, count: fn(&SpikeCounts) -> u64) -> f64 {
        let measured = self.seconds.iter().take(self.measured_s.end).skip(self.measured_s.start);
        measured.map(count).sum::<u64>() as f64 / self.measured_s.len() as f64
    }

    /// All figures in one line.
    pub fn text(&self) -> String {
        let text = |figure: &Figure| format!("{} {}", figure.name, with_unit(figure.value, &figure.unit));
        let figures: Vec<_> = self.figures().iter().map(text).collect();
        let end = if self.normal_after_s.is_none() { ", NOT normal again" } else { "" };
        format!("{}: {}{end}", self.phase, figures.join(", "))
    }

    pub(super) fn figures(&self) -> Vec<Figure> {
        let SpikeCounts { offered, withheld, in_time, .. } = self.bystanders;
        let p99_ms = |times: &LatencySummary| (times.count > 0).then_some(times.p99_us as f64 / 1e3);
        let rate = |count: fn(&SpikeCounts) -> u64| Some(self.rate(count));
        let cores =
            |used: Option<Duration>| used.map(|used| used.as_secs_f64() / self.measured_s.len() as f64);
        let answered = self.rate(|second| second.in_time + second.refused - second.refused_late);
        let rows = [
            ("offered", rate(|second| second.offered), "/s", None),
            ("in time", rate(|second| second.in_time), "/s", Some(Higher)),
            ("late", rate(|second| second.late), "/s", Some(Lower)),
            ("refused", rate(|second| second.refused), "/s", None),
            ("withheld", rate(|second| second.withheld), "/s", None),
            (
                "whole visits",
                rate(|second| second.visits).filter(|_| self.phase.starts_with("crowd")),
                "/s",
                Some(Higher),
            ),
            ("attempt p99", p99_ms(&self.responses), "ms", Some(Lower)),
            (
                "answered in time",
                Some(100.0 * answered / self.rate(|second| second.offered)),
                "%",
                Some(Higher),
            ),
            ("request p99", p99_ms(&self.since_due), "ms", Some(Lower)),
            ("delivery p99", p99_ms(&self.deliveries), "ms", Some(Lower)),
            (
                "bystanders in time",
                Some(100.0 * in_time as f64 / (offered + withheld) as f64),
                "%",
                Some(Higher),
            ),
            ("closed", Some(self.closed_connections as f64), "", Some(Lower)),
            ("normal after", self.normal_after_s, "s", Some(Lower)),
            ("generator lag p99", p99_ms(&self.generator_lag), "ms", None),
            ("generator CPU", cores(self.usage.own), "cores", None),
            ("server CPU", cores(self.usage.servers), "cores", None),
            ("memory", self.peak_memory_bytes.map(|bytes| bytes as f64 / 1_048_576.0), "MiB", Some(Lower)),
            ("elections", self.elections.map(|count| count as f64), "", Some(Lower)),
            ("lost links", self.lost_links.map(|count| count as f64), "", Some(Lower)),
        ];
        let known = rows
            .into_iter()
            .filter_map(|(name, value, unit, better)| Some(figure(name, value?, unit, better)));
        let errors = self
            .errors
            .iter()
            .map(|(name, count)| figure(&format!("error {name}"), *count as f64, "", Some(Lower)));
        known.chain(errors).collect()
    }
}
