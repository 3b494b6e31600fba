//! The command line: one subcommand for each scenario, drill and measurement.

mod common;

mod own_nodes;

mod row;

mod replay;

mod chat;

mod scenario;

mod drill;

mod measure;

mod compare;

mod flags_used;

mod manual;

use std::path::PathBuf;

use anyhow::bail;
use clap::{Args, CommandFactory, FromArgMatches, Parser, Subcommand};
use futures_util::FutureExt;
use futures_util::future::LocalBoxFuture;
use tokio::signal::unix::{SignalKind, signal};

use self::scenario::Scene;
use crate::client::trust;
use crate::fetch_storm::{self, FetchStormArgs};
use crate::history::{self, HistoryArgs};
use crate::hold::hold;
use crate::hot_room::{self, HotRoomArgs};
use crate::idle::{self, IdleArgs};
use crate::join_storm::{self, JoinStormArgs};
use crate::media::{self, MediaArgs};
use crate::mixed_day::{self, MixedDayArgs};
use crate::presence_flap::{self, PresenceFlapArgs};
use crate::reconnect_storm::{self, ReconnectStormArgs};
use crate::run_outcome::RunOutcome;
use crate::scenario::Knob;
use crate::search::{self, MessageSearchArgs};

/// Puts load on a running madang and checks what comes out of it.
#[derive(Debug, Parser)]
#[command(name = "madang-loadtest", version, max_term_width = 100)]
pub struct LoadtestCli {
    /// Authorities, or certificates themselves, that are trusted beside the machine's own (PEM), for nodes at
    /// https://; may be given more than once
    #[arg(long, global = true, value_name = "FILE", env = "MADANG_CA")]
    ca: Vec<PathBuf>,
    #[command(subcommand)]
    scenario: ScenarioArgs,
    /// How the scenario's knobs are set.
    #[arg(skip)]
    knobs: Vec<Knob>,
}

#[derive(Debug, Subcommand)]
enum ScenarioArgs {
    /// Play IRC logs: a WebSocket per nick, a room per file; then read every room back and compare line by
    /// line. Ends with 1 when anything is lost, doubled, reordered or changed.
    Replay(replay::ReplayArgs),
    /// Let made-up users talk, at a chosen rate or as fast as acknowledgements come, and time it. Ends with
    /// 1 when a delivery is missing, doubled or out of order, or a connection was lost.
    Chat(chat::ChatArgs),
    /// Let one room of thousands of members get a hundred times the usual traffic beside many normal rooms. Ends
    /// with 1 when somebody does not end with all messages.
    HotRoom(Scene<HotRoomArgs>),
    /// Let thousands of people a second want to enter one open room beside normal rooms
    JoinStorm(Scene<JoinStormArgs>),
    /// Let everybody read the same page of one room at once, the newest and old ones, beside normal rooms
    FetchStorm(Scene<FetchStormArgs>),
    /// Let people who see each other come and go
    PresenceFlap(Scene<PresenceFlapArgs>),
    /// Read pages of rooms of different length, from their ends and from anywhere
    History(Scene<HistoryArgs>),
    /// Let connections rest, and see what each costs
    Idle(Scene<IdleArgs>),
    /// Cut all connections at once and let everybody come back, beside normal rooms
    ReconnectStorm(Scene<ReconnectStormArgs>),
    /// Let a company have a day: teams, pairs, receipts, typing, reactions, presence, lost connections
    MixedDay(Scene<MixedDayArgs>),
    /// Let many people upload pictures and files at once and others read them, beside normal rooms. Ends with 1 when a
    /// file comes back changed.
    Media(Scene<MediaArgs>),
    /// Fill rooms with messages, then search them by rare and common words and by parts of Korean ones. Ends with 1 when
    /// something is not found, or found by somebody who is not in its room.
    Search(Scene<MessageSearchArgs>),
    /// Start a cluster of its own on this machine, put load on it, do something bad to it, and check that nobody
    /// lost anything. Ends with 1 when somebody did.
    Drill(drill::DrillArgs),
    /// Measure on nodes of its own and write the results into their rows of `docs/benchmarks.md`. To be run in a checkout
    Measure(measure::MeasureArgs),
    /// Compare the records of two runs. Ends with 1 when a figure has become worse beyond the tolerance.
    Compare(compare::CompareArgs),
    /// Write all scenarios and drills with their flags to a file, as tables
    #[command(hide = true)]
    Manual(manual::ManualArgs),
    /// Write the manual pages of all commands into a folder, for packages
    #[command(hide = true)]
    ManPages(manual::ManPagesArgs),
    /// Hold connections for a drill, which starts this by itself: orders come in on standard input
    #[command(hide = true)]
    Hold(HoldArgs),
}

#[derive(Debug, Args)]
struct HoldArgs {
    /// Connections opened at the same time
    #[arg(long, default_value_t = 64, value_name = "N")]
    at_once: usize,
}

impl LoadtestCli {
    /// Reads the command line; ends the process when it makes no sense.
    pub fn read() -> Self {
        let command = Self::command();
        let matches = command.clone().get_matches();
        let knobs = flags_used::knobs(&command, &matches);
        let cli = Self::from_arg_matches(&matches).unwrap_or_else(|error| error.exit());
        Self { knobs, ..cli }
    }

    /// Runs the scenario and prints its report. Boxed: the body of an `async fn` would be compiled in the binary
    /// again, and all scenarios with it.
    pub fn run(self) -> LocalBoxFuture<'static, anyhow::Result<RunOutcome>> {
        self.begin().boxed_local()
    }

    async fn begin(self) -> anyhow::Result<RunOutcome> {
        for file in &self.ca {
            trust(file)?;
        }
        let mut terminated = signal(SignalKind::terminate())?;
        // What was started for the run ends with it, also then.
        tokio::select! {
            outcome = self.scenario.run(self.knobs) => outcome,
            _ = terminated.recv() => bail!("terminated"),
        }
    }
}

impl ScenarioArgs {
    async fn run(self, knobs: Vec<Knob>) -> anyhow::Result<RunOutcome> {
        match self {
            Self::Replay(args) => args.run(knobs).await,
            Self::Chat(args) => args.run(knobs).await,
            Self::HotRoom(scene) => scene.run(knobs, hot_room::run).await,
            Self::JoinStorm(scene) => scene.run(knobs, join_storm::run).await,
            Self::FetchStorm(scene) => scene.run(knobs, fetch_storm::run).await,
            Self::PresenceFlap(scene) => scene.run(knobs, presence_flap::run).await,
            Self::History(scene) => scene.run(knobs, history::run).await,
            Self::Idle(scene) => scene.run(knobs, idle::run).await,
            Self::ReconnectStorm(scene) => scene.run(knobs, reconnect_storm::run).await,
            Self::MixedDay(scene) => scene.run(knobs, mixed_day::run).await,
            Self::Media(scene) => scene.run(knobs, media::run).await,
            Self::Search(scene) => scene.run(knobs, search::run).await,
            Self::Drill(args) => args.run(knobs).await,
            Self::Measure(args) => args.run().await,
            Self::Compare(args) => args.run(),
            Self::Manual(args) => args.run(),
            Self::ManPages(args) => args.run(),
            Self::Hold(args) => hold(args.at_once).await.map(|()| RunOutcome::Clean),
        }
    }
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;

    #[test]
    fn the_command_line_is_consistent() {
        LoadtestCli::command().debug_assert();
    }
}
