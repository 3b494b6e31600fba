//! The command lines of the drills `split` and `scale`.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;

use super::super::common::fresh_run_id;
use super::common_args::{DrillCommonArgs, size};
use crate::chat::Plan;
use crate::drill::{CrowdOptions, Drill, ScaleOptions, SplitDrillOptions};
use crate::flag_values::rate;

#[derive(Debug, Args)]
pub(super) struct SplitDrillArgs {
    /// Messages in the shard; a shard with a tenth of them is split first
    #[arg(long, default_value_t = 1_000_000, value_name = "N",
        value_parser = clap::value_parser!(u32).range(10..=100_000_000))]
    messages: u32,
    /// Rooms in which people talk meanwhile, each with a sender and a listener
    #[arg(long, default_value_t = 100, value_name = "N", value_parser = clap::value_parser!(u32).range(20..=9_000))]
    rooms: u32,
    /// Messages per second of all together
    #[arg(long, default_value_t = 200.0, value_name = "R", value_parser = rate)]
    rate: f64,
    /// Seconds of talk before the split, and after it
    #[arg(long, default_value_t = 5, value_name = "S", value_parser = clap::value_parser!(u64).range(1..=600))]
    settle: u64,
    #[command(flatten)]
    common: DrillCommonArgs,
}

#[derive(Debug, Args)]
pub(super) struct ScaleArgs {
    /// Nodes, one cluster after the other
    #[arg(long, default_value = "3,6,12", value_name = "N,…", value_delimiter = ',',
        value_parser = clap::value_parser!(u32).range(2..=64))]
    nodes: Vec<u32>,
    /// Shards of each cluster
    #[arg(long, default_value_t = 12, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1_024))]
    shards: u16,
    /// People, spread over all nodes; all of them send
    #[arg(long, default_value_t = 1_000, value_name = "N", value_parser = clap::value_parser!(u32).range(10..=18_000))]
    people: u32,
    /// Messages per second of all together
    #[arg(long, default_value_t = 300.0, value_name = "R", value_parser = rate)]
    rate: f64,
    /// Seconds that idle nodes are watched, and each load
    #[arg(long, default_value_t = 7, value_name = "S", value_parser = clap::value_parser!(u64).range(1..=600))]
    duration: u64,
    /// Write plots into this folder
    #[arg(long, value_name = "FOLDER")]
    plots: Option<PathBuf>,
    #[command(flatten)]
    common: DrillCommonArgs,
}

impl SplitDrillArgs {
    /// The drill, and where its result is to be written.
    pub(super) fn chosen(self) -> (Drill, Option<PathBuf>) {
        let rooms = size(self.rooms);
        let options = SplitDrillOptions {
            crowd: crowd(&self.common, Plan::new(2 * rooms, 2, Some(rooms)), self.rate),
            messages: size(self.messages),
            settle: Duration::from_secs(self.settle),
        };
        (Drill::Split(options), self.common.report_json)
    }
}

impl ScaleArgs {
    /// The drill, and where its result is to be written.
    pub(super) fn chosen(self) -> (Drill, Option<PathBuf>) {
        let options = ScaleOptions {
            crowd: crowd(&self.common, Plan::new(size(self.people), 2, None), self.rate),
            nodes: self.nodes.into_iter().map(size).collect(),
            shards: self.shards,
            duration: Duration::from_secs(self.duration),
            plots: self.plots,
        };
        (Drill::Scale(options), self.common.report_json)
    }
}

fn crowd(common: &DrillCommonArgs, plan: Plan, rate: f64) -> CrowdOptions {
    CrowdOptions {
        madang: common.madang(),
        files: common.files(),
        plan,
        rate,
        text_bytes: 200,
        sign_ups_at_once: 32,
        command_timeout: Duration::from_secs(10),
        give_up_after: Duration::from_secs(30),
        run_id: fresh_run_id(),
    }
}
