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
use crate::age::{self, AgeArgs};
use crate::client::trust;
use crate::fetch_storm::{self, FetchStormArgs};
use crate::history::{self, HistoryArgs};
use crate::hold::hold;
use crate::hot_room::{self, HotRoomArgs};
use crate::idle::{self, IdleArgs};
use crate::join_storm::{self, JoinStormArgs};
use crate::life::{self, LifeScenarioArgs};
use crate::live_stream::{self, LiveStreamArgs};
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
    /// A PEM file with certificates or certificate authorities to trust for https:// nodes, in addition to those of the
    /// system; may be repeated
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
    /// Replay IRC logs with a WebSocket per nick and a room per file, then read every room back and compare it line by
    /// line. Exits with 1 if a message is lost, duplicated, reordered or changed
    Replay(replay::ReplayArgs),
    /// Send generated messages at a fixed rate or as fast as they are acknowledged, and measure the latency. Exits with
    /// 1 if a delivery is missing, duplicated or out of order, or a connection is lost
    Chat(chat::ChatArgs),
    /// Put a hundred times the usual traffic on one room with thousands of members, beside many normal rooms. Exits
    /// with 1 if a member does not receive all messages
    HotRoom(Scene<HotRoomArgs>),
    /// Let a crowd arrive at an open room, watch, send hearts and leave, while some people join and write, beside normal
    /// rooms. Exits with 1 if a watcher does not receive all messages in order
    LiveStream(Scene<LiveStreamArgs>),
    /// Send thousands of requests per second to join one open room, beside normal rooms
    JoinStorm(Scene<JoinStormArgs>),
    /// Have all members of a room fetch the same page of history at once, beside normal rooms
    FetchStorm(Scene<FetchStormArgs>),
    /// Connect and disconnect users who share rooms, and measure what their presence updates cost
    PresenceFlap(Scene<PresenceFlapArgs>),
    /// Fetch the newest and older pages of history in rooms of different lengths
    History(Scene<HistoryArgs>),
    /// Open idle connections, and measure the memory and CPU time of each
    Idle(Scene<IdleArgs>),
    /// Cut all connections at once, and measure how soon the clients reconnect, beside normal rooms
    ReconnectStorm(Scene<ReconnectStormArgs>),
    /// Simulate a company's day: teams, direct rooms, read receipts, typing, reactions, presence and lost connections.
    /// With `--spike`, thousands of users make requests at a rate that does not wait for responses
    MixedDay(Scene<MixedDayArgs>),
    /// The realistic workload: people write in direct rooms and groups, and four of five recipients are offline with a
    /// phone. Exits with 1 if an acknowledged message or a notification is missing
    Life(Scene<LifeScenarioArgs>),
    /// Upload and download many pictures and files at once, beside normal rooms. Exits with 1 if a download differs
    /// from its upload
    Media(Scene<MediaArgs>),
    /// Fill rooms with messages, then search for rare words, common words and parts of Korean words. Exits with 1 if a
    /// message is not found, or is found by a user who is not in its room
    Search(Scene<MessageSearchArgs>),
    /// Fill a data folder with a year of history, in steps, for `drill aged`. It starts a node of its own
    ///
    /// The largest of 100,000 rooms has 600,000 messages, and half of them have fewer than 20. Two of 25 messages in a
    /// room are replies in threads, one of 500 is edited or deleted, and somebody has left one room of twenty.
    ///
    /// A text joins the halves of two lines of the logs. The messages are imported, 500 rooms for each part of the
    /// year. So unlike in life, no room is active all year, and there are no uploaded files.
    Age(AgeArgs),
    /// Start a cluster on this machine, put load on it, and kill, restart or overload its nodes. Exits with 1 if a
    /// message is lost
    Drill(drill::DrillArgs),
    /// Run measurements on local nodes and write the results into `docs/benchmarks.md`. Run it in a checkout
    Measure(measure::MeasureArgs),
    /// Compare the records of two runs. Exits with 1 if a figure is worse by more than the tolerance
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
            Self::LiveStream(scene) => scene.run(knobs, live_stream::run).await,
            Self::JoinStorm(scene) => scene.run(knobs, join_storm::run).await,
            Self::FetchStorm(scene) => scene.run(knobs, fetch_storm::run).await,
            Self::PresenceFlap(scene) => scene.run(knobs, presence_flap::run).await,
            Self::History(scene) => scene.run(knobs, history::run).await,
            Self::Idle(scene) => scene.run(knobs, idle::run).await,
            Self::ReconnectStorm(scene) => scene.run(knobs, reconnect_storm::run).await,
            Self::MixedDay(scene) => scene.run(knobs, mixed_day::run).await,
            Self::Life(scene) => {
                let service = scene.own.listen(scene.common.own.count()).await?;
                let settings: Vec<_> = service.iter().flat_map(|service| service.settings()).collect();
                let run = async |args: &_, setting: &_| life::run(args, setting, service.as_ref()).await;
                scene.run_with(&settings, knobs, run).await
            }
            Self::Media(scene) => scene.run(knobs, media::run).await,
            Self::Search(scene) => scene.run(knobs, search::run).await,
            Self::Age(args) => {
                let missing = tokio::select! {
                    missing = age::run(&args) => missing?,
                    _ = tokio::signal::ctrl_c() => bail!("interrupted; the same command continues"),
                };
                match missing {
                    0 => println!("{} is complete", args.folder.display()),
                    _ => println!("{missing} messages are still missing; the same command continues"),
                }
                Ok(RunOutcome::Clean)
            }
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
