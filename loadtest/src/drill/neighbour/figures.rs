//! The figures and goals of the drill `neighbour`. Pure.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use serde::Serialize;

use crate::drill::report::{DrillFigures, FigureRow, row, times_row};
use crate::goal::Goal;
use crate::latency::LatencySummary;

/// The goal for the p99 of the others' acks in each round.
const ACK_MS: f64 = 100.0;
/// The goal for the growth of a node in all rounds together.
const GROWN_MIB: f64 = 512.0;

#[derive(Debug, Clone, Serialize)]
pub struct NeighbourFigures {
    /// The acks of the others before the first round.
    pub others_alone: LatencySummary,
    /// The most harmful first.
    pub rounds: Vec<RoundFigures>,
    /// The most that a node has grown since then.
    pub grown_bytes: u64,
}

#[derive(Debug, Clone, Serialize)]
pub struct RoundFigures {
    /// What the account has called.
    pub operations: String,
    /// Its requests that succeeded.
    pub done: u64,
    /// Those that failed, by the name of the error.
    pub errors: BTreeMap<String, u64>,
    /// The CPU time of all nodes for the round.
    pub cpu_ms: f64,
    /// The most that a node has grown in the round.
    pub grown_bytes: u64,
    /// The acks of the others meanwhile.
    pub others: LatencySummary,
    /// Their messages that were refused.
    pub others_refused: u64,
}

impl NeighbourFigures {
    pub(super) fn new(others_alone: LatencySummary, mut rounds: Vec<RoundFigures>, grown_bytes: u64) -> Self {
        rounds.sort_by_key(|round| Reverse((round.others_refused, round.others.p99_us)));
        Self { others_alone, rounds, grown_bytes }
    }

    pub(super) fn goals(&self) -> Vec<Goal> {
        let worst_us = self.rounds.iter().map(|round| round.others.p99_us).max().unwrap_or(0);
        let refused = self.rounds.iter().map(|round| round.others_refused).sum();
        vec![
            Goal::below("p99 of the others' acks in the worst round", ACK_MS, worst_us as f64 / 1e3, "ms"),
            Goal::none_of("refused messages of the others", refused),
            Goal::below("growth of a node", GROWN_MIB, self.grown_bytes as f64 / f64::from(1 << 20), "MiB"),
        ]
    }
}

impl RoundFigures {
    fn row(&self) -> FigureRow {
        let failed: u64 = self.errors.values().sum();
        let answered = self.done + failed;
        let commonest = self.errors.iter().max_by_key(|(_, count)| **count);
        row(&self.operations)
            .cell("done", self.done)
            .cell("failed", commonest.map_or_else(|| "-".to_owned(), |(name, _)| format!("{failed} {name}")))
            .figure("CPU", (answered > 0).then(|| self.cpu_ms / answered as f64), "ms")
            .megabytes("memory", self.grown_bytes)
            .figure("others' p99", self.others.p99_us as f64 / 1e3, "ms")
            .cell("refused", self.others_refused)
    }
}

impl DrillFigures for NeighbourFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let mut rounds = self.rounds.iter().map(RoundFigures::row);
        let mut rows = Vec::from_iter(rounds.next().map(|worst| worst.headline(&["others' p99", "refused"])));
        rows.extend(rounds);
        rows.push(times_row("others' acks alone", &self.others_alone).headline(&["p99"]));
        rows.push(row("all rounds").megabytes("memory", self.grown_bytes).headline(&["memory"]));
        rows
    }
}
