//! Drill `aged`: what a node costs with a long history and with a short one. Each case starts nodes on copies of two
//! folders of [`age`](crate::age), so the folders stay as they are and a case can be repeated alone.

mod copy;
mod jobs;
mod requests;

use std::path::PathBuf;
use std::time::Duration;

use anyhow::ensure;
use clap::{Args, ValueEnum};
use serde::Serialize;

use super::DrillSetting;
use super::faults::Wrong;
use super::report::{DrillFigures, DrillReport, FigureRow, row, tables};
use crate::age::AgedFolder;
use crate::flag_values::{number, seconds};
use crate::folder_size::folder_bytes;
use crate::goal::Goal;

#[derive(Debug, Args)]
pub struct AgedDrillArgs {
    /// A folder of `madang-loadtest age` with a short history
    #[arg(value_name = "SMALL")]
    pub small: PathBuf,
    /// One with a long history
    #[arg(value_name = "LARGE")]
    pub large: PathBuf,
    /// What to measure, separated by commas
    #[arg(long = "case", value_name = "NAME", value_delimiter = ',')]
    #[arg(default_value = "start,search,operations,purge,backup,replica")]
    pub cases: Vec<AgedCase>,
    /// Starts of each node after each kind of stop
    #[arg(long, default_value_t = 5, value_name = "N", value_parser = number(1..=1_000))]
    pub turns: usize,
    /// Seconds for which each kind of request is repeated
    #[arg(long, default_value = "3", value_name = "S", value_parser = seconds)]
    pub duration: Duration,
    /// Seconds between the start of the nodes and those requests
    #[arg(long, default_value = "10", value_name = "S", value_parser = seconds)]
    pub settle: Duration,
    /// What to search for, separated by commas. In made-up texts `bal` is the most common word
    #[arg(long, default_value = "the,a,ubuntu,node", value_name = "WORD", value_delimiter = ',')]
    pub terms: Vec<String>,
    /// `storage.search_purge_bytes_per_day` in the case `purge`. It should be less than the large index
    #[arg(long, default_value_t = 128 << 20, value_name = "BYTES")]
    pub purge_bytes: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum AgedCase {
    /// The nodes take 200 messages, are stopped with SIGTERM or `kill -9`, and start again
    Start,
    /// Each probe searches for each of `--terms`, until it has 20 messages or all
    Search,
    /// Pages of old history, sends and lists of rooms; then the memory without mapped files
    Operations,
    /// 100 old messages are deleted, and the node restarts with `storage.search_purge_after_ms = 0`
    Purge,
    /// A backup, 0.5 % more messages in one room of twenty, and another backup
    Backup,
    /// An empty node joins. Then another one does, and is killed after each quarter of the transfer
    Replica,
}

/// One figure of both histories.
#[derive(Debug, Clone, Serialize)]
pub struct AgedFigure {
    pub name: String,
    pub unit: &'static str,
    pub small: f64,
    pub large: f64,
    #[serde(skip)]
    goal: Option<Goal>,
}

#[derive(Debug, Serialize)]
pub struct AgedFigures {
    pub measured: Vec<AgedFigure>,
}

/// What each case is given. Pairs have the small history first.
struct AgedDrill<'a> {
    args: &'a AgedDrillArgs,
    setting: &'a DrillSetting,
    folders: [AgedFolder; 2],
}

pub async fn run(args: &AgedDrillArgs, setting: &DrillSetting) -> anyhow::Result<DrillReport<AgedFigures>> {
    let drill = AgedDrill {
        args,
        setting,
        folders: [AgedFolder::open(&args.small)?, AgedFolder::open(&args.large)?],
    };
    let [small, large] = &drill.folders;
    ensure!(small.plan.probe_rooms == large.plan.probe_rooms, "age both folders with the same --probe-rooms");
    let mut measured = vec![figure("messages", "", [small, large].map(|folder| folder.plan.messages as f64))];
    for (name, part) in [("rows", "state"), ("search index", "search")] {
        let bytes = [folder_bytes(&small.data().join(part))?, folder_bytes(&large.data().join(part))?];
        measured.push(megabytes(name, bytes));
    }
    for case in &args.cases {
        let found = match case {
            AgedCase::Start => requests::start(&drill).await?,
            AgedCase::Search => requests::search(&drill).await?,
            AgedCase::Operations => requests::operations(&drill).await?,
            AgedCase::Purge => jobs::purge(&drill).await?,
            AgedCase::Backup => jobs::backup(&drill).await?,
            AgedCase::Replica => jobs::replica(&drill).await?,
        };
        if args.cases.last() != Some(case) {
            eprint!("{}", tables(&found.iter().map(AgedFigure::row).collect::<Vec<_>>()));
        }
        measured.extend(found);
    }
    let goals = measured.iter().filter_map(|figure| figure.goal.clone()).collect();
    Ok(DrillReport { drill: "aged", figures: AgedFigures { measured }, wrong: Wrong::default(), goals })
}

fn figure(name: &str, unit: &'static str, [small, large]: [f64; 2]) -> AgedFigure {
    AgedFigure { name: name.to_owned(), unit, small, large, goal: None }
}

fn megabytes(name: &str, bytes: [u64; 2]) -> AgedFigure {
    figure(name, "MB", bytes.map(|bytes| bytes as f64 / 1e6))
}

impl AgedFigure {
    /// With the goal that the large history takes less than so many times what the small one does.
    fn times_below(self, times: f64) -> Self {
        Self { goal: Some(Goal::below(&self.name, times, self.large / self.small, "times")), ..self }
    }

    /// With the goal that the large history takes less than so many percent of `whole`.
    fn percent_below(self, percent: f64, what: &str, whole: f64) -> Self {
        let goal = Goal::below(&self.name, percent, 100.0 * self.large / whole, &format!("% of {what}"));
        Self { goal: Some(goal), ..self }
    }

    fn row(&self) -> FigureRow {
        row(&self.name)
            .figure("small", self.small, self.unit)
            .figure("large", self.large, self.unit)
            .figure("times", (self.small > 0.0).then(|| self.large / self.small), "")
            .headline(if self.goal.is_some() { &["small", "large"] } else { &[] })
    }
}

impl DrillFigures for AgedFigures {
    fn rows(&self) -> Vec<FigureRow> {
        self.measured.iter().map(AgedFigure::row).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cost_that_grows_with_the_history_misses_its_goal() {
        let met = |large| {
            let cost = figure("cost", "ms", [2.0, large]);
            [cost.clone().times_below(1.5), cost.percent_below(10.0, "all", 50.0)]
                .map(|it| it.goal.unwrap().met)
        };
        assert_eq!([2.9, 3.1, 5.1].map(met), [[true, true], [false, true], [false, false]]);
    }
}
