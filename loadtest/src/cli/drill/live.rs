//! The command line of the drill `live`.

use std::path::PathBuf;

use clap::Args;

use super::super::common::fresh_run_id;
use super::common_args::{DrillCommonArgs, size};
use crate::drill::{AnswerPace, Drill, LiveDrillOptions};

#[derive(Debug, Args)]
pub(super) struct LiveDrillArgs {
    /// Nodes
    #[arg(long, default_value_t = 3, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=12))]
    nodes: u32,
    /// Answers at once, each in a room of its own
    #[arg(long, default_value_t = 200, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=2_000))]
    answers: u32,
    /// Listeners in each room
    #[arg(long, default_value_t = 5, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100))]
    listeners: u32,
    /// Parts of an answer; a message can be edited 100 times
    #[arg(long, default_value_t = 100, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100))]
    parts: u32,
    /// Parts a second of each answer
    #[arg(long, default_value_t = 50, value_name = "R", value_parser = clap::value_parser!(u32).range(1..=500))]
    rate: u32,
    /// Answers in each room, one after the other
    #[arg(long, default_value_t = 10, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100))]
    rounds: u32,
    #[command(flatten)]
    common: DrillCommonArgs,
}

impl LiveDrillArgs {
    /// The drill, and where its result is to be written.
    pub(super) fn chosen(self) -> (Drill, Option<PathBuf>) {
        let options = LiveDrillOptions {
            madang: self.common.madang(),
            files: self.common.files(),
            nodes: size(self.nodes),
            answers: size(self.answers),
            listeners: size(self.listeners),
            pace: AnswerPace {
                rounds: size(self.rounds),
                parts: size(self.parts),
                parts_per_s: self.rate.into(),
            },
            run_id: fresh_run_id(),
        };
        (Drill::Live(options), self.common.report_json)
    }
}
