//! The command line of `chat`.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::bail;
use clap::Args;
use clap::builder::RangedU64ValueParser;

use super::common::CommonArgs;
use crate::chat;
use crate::chat::{ChatOptions, Load, Plan, Vocabulary};
use crate::client::ClientRoomKind;
use crate::local::{LOAD_SETTINGS, LocalCluster};
use crate::report::{chat_text, write_json};
use crate::run_outcome::RunOutcome;
use crate::scenario::{Knob, Steering};

#[derive(Debug, Args)]
pub(super) struct ChatArgs {
    /// Users, each with a connection
    #[arg(long, default_value_t = 100, value_name = "N", conflicts_with = "test_plan")]
    users: usize,
    /// Members of a room
    #[arg(long, default_value_t = 10, value_name = "M")]
    room_size: usize,
    /// Rooms of each user, all with the same members; each message goes to one of them at random
    #[arg(long, default_value_t = 1, value_name = "N", conflicts_with_all = Steering::FLAGS,
        value_parser = RangedU64ValueParser::<usize>::new().range(1..=10_000))]
    rooms_each: usize,
    /// How many of the users send; all unless given
    #[arg(long, value_name = "N", conflicts_with_all = Steering::FLAGS)]
    senders: Option<usize>,
    /// Messages per second over all senders, sent on time however slow the answers are
    #[arg(long, default_value_t = 100.0, value_name = "R", conflicts_with = "closed_loop")]
    rate: f64,
    /// Instead of a rate: every sender sends when one of its last messages is acknowledged
    #[arg(long)]
    closed_loop: bool,
    /// How many messages of a sender may wait for their acknowledgement in a closed loop
    #[arg(long, default_value_t = 1, value_name = "N", requires = "closed_loop", conflicts_with_all = Steering::FLAGS)]
    in_flight: usize,
    /// Bytes of a message
    #[arg(long, default_value_t = 200, value_name = "BYTES")]
    text_bytes: usize,
    /// An IRC log, or a folder of them, whose words fill the messages; without it the words are made up
    #[arg(long, value_name = "PATH")]
    words: Option<PathBuf>,
    /// Seconds before it counts
    #[arg(long, default_value_t = 2.0, value_name = "S", conflicts_with_all = Steering::FLAGS)]
    warm_up: f64,
    /// Seconds it counts
    #[arg(long, default_value_t = 10.0, value_name = "S", conflicts_with_all = Steering::FLAGS)]
    duration: f64,
    /// Seconds to wait for the last deliveries
    #[arg(long, default_value_t = 10.0, value_name = "S")]
    drain: f64,
    /// Only every Nth delivery becomes a row of goose's report; the summary counts all
    #[arg(long, default_value_t = 1, value_name = "N")]
    hear_rows_every: u64,
    /// Process id of the server, to count its CPU time; may be given more than once
    #[arg(long, value_name = "PID")]
    server_pid: Vec<u32>,
    #[command(flatten)]
    steering: Steering,
    #[command(flatten)]
    common: CommonArgs,
}

impl ChatArgs {
    /// Lets people talk, and prints the report.
    pub(super) async fn run(self, knobs: Vec<Knob>) -> anyhow::Result<RunOutcome> {
        let mut args = self;
        let load = if args.closed_loop {
            Load::Closed { in_flight: args.in_flight }
        } else if args.rate.is_finite() && args.rate > 0.0 {
            Load::Open { rate: args.rate }
        } else {
            bail!("--rate must be more than 0");
        };
        let seconds = |name: &str, value: f64| {
            Duration::try_from_secs_f64(value).map_err(|error| anyhow::anyhow!("--{name}: {error}"))
        };
        let words = Vocabulary::read(args.words.as_deref())?;
        // They end with it.
        let own = args.common.start_own(&LOAD_SETTINGS).await?;
        args.server_pid.extend(own.iter().flat_map(LocalCluster::pids));
        let plan = Plan::new(args.steering.peak().unwrap_or(args.users), args.room_size, args.senders);
        let options = ChatOptions {
            nodes: args.common.url.clone(),
            plan: Plan { rooms_each: args.rooms_each, ..plan },
            room_kind: ClientRoomKind::Open,
            load,
            text_bytes: args.text_bytes,
            words,
            warm_up: seconds("warm-up", args.warm_up)?,
            duration: seconds("duration", args.duration)?,
            drain: seconds("drain", args.drain)?,
            hear_every: args.hear_rows_every,
            server_pids: args.server_pid,
            run_id: args.common.run_id(),
            sign_ups_at_once: args.common.sign_ups,
            command_timeout: Duration::from_millis(args.common.timeout_ms),
            attack: args.common.attack(),
        };
        let report = if args.steering.is_wanted() {
            chat::run_steered(&options, &args.steering).await?
        } else {
            chat::run(&options).await?
        };
        print!("{}", chat_text(&report));
        if let Some(failure) = &report.failure {
            println!("one of the failures: {failure}");
        }
        if let Some(path) = &args.common.report_json {
            write_json(path, &report)?;
        }
        args.common.write_pages(|| report.record(knobs))?;
        Ok(if report.faults() == 0 { RunOutcome::Clean } else { RunOutcome::Faulty })
    }
}
