//! The figures and goals of the drill `life`. Pure.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use crate::drill::report::{DrillFigures, FigureRow, row};
use crate::goal::Goal;
use crate::latency::LatencySummary;

/// A backlog has grown if its age is so many seconds greater late in the run than early.
const GROWTH_MAX_S: f64 = 1.0;

/// One part of the run. Memory is that of the largest node at the period's end.
#[derive(Debug, Clone, Default, Serialize)]
pub struct LifePeriod {
    /// When it ended, from the start of the load.
    pub end_s: f64,
    pub seconds: f64,
    /// Of all nodes together.
    pub cpu_seconds: f64,
    /// From when a message was due to its ack.
    pub acks: LatencySummary,
    /// Requests that failed.
    pub failed: u64,
    /// The recipients with a phone of the acknowledged messages. One notification can stand for several messages.
    pub to_phones: u64,
    /// From a message to its notification at the push service.
    pub notifications: LatencySummary,
    pub memory_bytes: u64,
    /// The part of the memory that does not hold files.
    pub heap_bytes: u64,
    /// The part of the memory that the block cache, the memtables and the raft log's newest entries take.
    pub store_bytes: Option<u64>,
    /// The age of the oldest work of each backlog that the nodes report.
    pub backlog_s: BTreeMap<String, f64>,
}

#[derive(Debug, Clone, Serialize)]
pub struct LifeFigures {
    pub periods: Vec<LifePeriod>,
}

impl LifeFigures {
    /// The sum of a figure over all periods.
    fn sum(&self, figure: impl Fn(&LifePeriod) -> f64) -> f64 {
        self.periods.iter().map(figure).sum()
    }

    pub(super) fn goals(&self, rate: f64) -> Vec<Goal> {
        let sent_per_s = self.per_second(|period| period.acks.count);
        // In a period without any notification, they may have waited since the start.
        let delay_s = |period: &LifePeriod| match period.notifications.count {
            0 => period.end_s,
            _ => period.notifications.p95_us as f64 / 1e6,
        };
        let mut goals = vec![
            Goal::about("messages", rate, 5.0, sent_per_s, "/s"),
            Goal::none_of("requests that failed", self.periods.iter().map(|period| period.failed).sum()),
            Goal::below("growth of the notifications' delay p95", GROWTH_MAX_S, self.growth(delay_s), "s"),
        ];
        for name in self.backlogs() {
            let growth = self.growth(|period| period.backlog_s.get(name).copied().unwrap_or_default());
            goals.push(Goal::below(&format!("growth of the backlog of {name}"), GROWTH_MAX_S, growth, "s"));
        }
        goals
    }

    /// The least value in the last third of the run, minus the greatest in the first third. So a value that rises and
    /// falls again, as with work that is done in batches, has not grown.
    fn growth(&self, figure: impl Fn(&LifePeriod) -> f64) -> f64 {
        let third = self.periods.len().div_ceil(3);
        let early = self.periods.iter().take(third).map(&figure).fold(0.0, f64::max);
        self.periods.iter().rev().take(third).map(&figure).fold(f64::INFINITY, f64::min) - early
    }

    fn per_second(&self, count: impl Fn(&LifePeriod) -> u64) -> f64 {
        self.sum(|period| count(period) as f64) / self.sum(|period| period.seconds)
    }

    fn backlogs(&self) -> BTreeSet<&str> {
        self.periods.iter().flat_map(|period| period.backlog_s.keys()).map(String::as_str).collect()
    }
}

impl DrillFigures for LifeFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let label = |period: &LifePeriod| row(format!("to {:.0} s", period.end_s));
        let speed = |period: &LifePeriod| {
            label(period)
                .figure("messages", period.acks.count as f64 / period.seconds, "/s")
                .figure("ack p99", period.acks.p99_us as f64 / 1e3, "ms")
                .figure("notifications", period.notifications.count as f64 / period.seconds, "/s")
                .times("delay", &period.notifications)
                .figure("cores", period.cpu_seconds / period.seconds, "")
        };
        let state = |period: &LifePeriod| {
            let memory = label(period)
                .megabytes("memory", period.memory_bytes)
                .megabytes("without files", period.heap_bytes)
                .figure("stores", period.store_bytes.map(|bytes| bytes as f64 / 1e6), "MB");
            let with_age =
                |row: FigureRow, name: &str| row.figure(name, period.backlog_s.get(name).copied(), "s");
            self.backlogs().into_iter().fold(memory, with_age)
        };
        let cpu_us =
            self.sum(|period| period.cpu_seconds) * 1e6 / self.sum(|period| period.acks.count as f64);
        let whole = row("whole run")
            .figure("messages", self.per_second(|period| period.acks.count), "/s")
            .figure("to phones", self.per_second(|period| period.to_phones), "/s")
            .figure("notifications", self.per_second(|period| period.notifications.count), "/s")
            .figure("CPU of a message", cpu_us, "µs")
            .megabytes("memory at the end", self.periods.last().map_or(0, |period| period.memory_bytes))
            .headline(&["messages", "notifications", "CPU of a message", "memory at the end"]);
        self.periods.iter().map(speed).chain(self.periods.iter().map(state)).chain([whole]).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The goals that are missed by a run at the wanted rate, with these delays of notifications and ages of a backlog.
    fn missed(delays_s: [u64; 6], ages_s: [f64; 6]) -> Vec<String> {
        let period = |(delay_s, age_s): (u64, f64)| LifePeriod {
            seconds: 10.0,
            acks: LatencySummary { count: 100, ..LatencySummary::default() },
            notifications: LatencySummary {
                count: 1,
                p95_us: delay_s * 1_000_000,
                ..LatencySummary::default()
            },
            backlog_s: BTreeMap::from([("search".to_owned(), age_s)]),
            ..LifePeriod::default()
        };
        let figures = LifeFigures { periods: delays_s.into_iter().zip(ages_s).map(period).collect() };
        figures.goals(10.0).into_iter().filter(|goal| !goal.met).map(|goal| goal.wanted).collect()
    }

    #[test]
    fn a_backlog_that_keeps_rising_misses_its_goal_and_one_that_falls_again_does_not() {
        let (batches, rising) = ([0.0, 9.0, 0.0, 9.0, 0.0, 20.0], [1.0, 2.0, 3.0, 4.0, 5.0, 6.0]);
        assert_eq!(missed([0; 6], batches), Vec::<String>::new());
        assert_eq!(missed([0; 6], rising), ["growth of the backlog of search under 1 s"]);
        assert_eq!(missed([1, 2, 3, 4, 5, 6], batches), ["growth of the notifications' delay p95 under 1 s"]);
    }
}
