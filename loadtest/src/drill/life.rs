//! Drill `life`: messages at a fixed rate to direct rooms and groups, in which four of five recipients are offline with
//! a phone. Do the notifications keep up, what does a message cost, and what happens to the nodes' memory? Which is the
//! highest rate that they keep up with?

mod circle;

mod sender;

mod world;

mod rate_search;

mod report;

use std::time::Duration;

use clap::Args;

use super::DrillSetting;
use super::faults::Wrong;
use super::report::DrillReport;
use crate::flag_values::{number, rate, whole_seconds};
pub(crate) use rate_search::RateSearch;
pub use report::{LifeFigures, LifePeriod, RateFigures, RateTrial};
pub(crate) use world::LifeWorld;

#[derive(Debug, Clone, Args)]
pub struct LifeArgs {
    /// Nodes of the cluster
    #[arg(long, default_value_t = 3, value_name = "N", value_parser = number(1..=12))]
    pub nodes: usize,
    /// Shards of the cluster; without this flag the nodes decide
    #[arg(long, value_name = "N", value_parser = number(1..=1_024))]
    pub shards: Option<usize>,
    /// Groups, each with people of its own unless --groups-each says otherwise
    #[arg(long, default_value_t = 300, value_name = "N", value_parser = number(1..=100_000))]
    pub groups: usize,
    /// Groups of each person, all with the same members. Many groups then need fewer accounts and connections
    #[arg(long, default_value_t = 1, value_name = "N", value_parser = number(1..=1_000))]
    pub groups_each: usize,
    /// Recipients of a message to a group: a multiple of 5
    #[arg(long, default_value_t = 5, value_name = "N", value_parser = number(5..=95))]
    pub recipients: usize,
    /// Messages a second, of all senders together
    #[arg(long, default_value_t = 1_000.0, value_name = "R", value_parser = rate)]
    pub rate: f64,
    /// Search for the highest rate at which no backlog grows and an ack's p99 stays under 250 ms. The search begins at
    /// --rate, and tries each rate for --duration
    #[arg(long)]
    pub find_rate: bool,
    /// The share of the messages that go to direct rooms
    #[arg(long, default_value_t = 70, value_name = "PERCENT", value_parser = number(0..=100))]
    pub direct_percent: usize,
    /// Only send: no typing and no read receipts, and nobody comes or goes
    #[arg(long)]
    pub only_messages: bool,
    /// Seconds of load. The drill does not wait for a backlog afterwards
    #[arg(long, default_value = "120", value_name = "S", value_parser = whole_seconds(1..=86_400))]
    pub duration: Duration,
    /// Rows into which the report divides that time
    #[arg(long, default_value_t = 12, value_name = "N", value_parser = clap::value_parser!(u32).range(2..=1_000))]
    pub periods: u32,
}

pub async fn run(args: &LifeArgs, setting: &DrillSetting) -> anyhow::Result<DrillReport<LifeFigures>> {
    let figures = LifeWorld::found(args, setting).await?.play().await?;
    let goals = [figures.goals(args.rate), figures.steadiness()].concat();
    Ok(DrillReport { drill: "life", goals, figures, wrong: Wrong::default() })
}

/// The drill with `--find-rate`. Its goals are those of the highest steady rate, or else of the last one tried.
pub async fn find_rate(args: &LifeArgs, setting: &DrillSetting) -> anyhow::Result<DrillReport<RateFigures>> {
    let mut world = LifeWorld::found(args, setting).await?;
    world.warm_up().await?;
    let figures = world.find_rate(RateSearch::from_guess(args.rate)).await?;
    let goals = figures.best().or(figures.trials.last()).map(|trial| trial.goals.clone()).unwrap_or_default();
    Ok(DrillReport { drill: "life", goals, figures, wrong: Wrong::default() })
}
