//! The command line of the drills.

pub(crate) mod common_args;
mod connections;
mod live;
mod members;
mod notifications;
mod recovery;
mod shards;
mod steady;

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};

use self::connections::{IdleDrillArgs, SlowArgs, StormArgs};
use self::live::LiveDrillArgs;
use self::members::MembersArgs;
use self::notifications::NotificationsArgs;
use self::recovery::RecoveryArgs;
use self::shards::{ScaleArgs, SplitDrillArgs};
use self::steady::SteadyArgs;
use super::common::fresh_run_id;
use super::row::RowArgs;
use crate::chat::Plan;
use crate::cli::drill::common_args::{DrillCommonArgs, size};
use crate::drill;
use crate::drill::{
    CostOptions, CrowdOptions, Drill, FailoverOptions, GrowOptions, ListsOptions, RollingOptions,
};
use crate::flag_values::rate;
use crate::report::write_json;
use crate::run_outcome::RunOutcome;

#[derive(Debug, Args)]
pub(super) struct DrillArgs {
    #[command(subcommand)]
    drill: DrillName,
    #[command(flatten)]
    row: RowArgs,
}

#[derive(Debug, Subcommand)]
enum DrillName {
    /// Kill the node that holds all sockets with -9, again and again; everybody comes back at another
    Failover(FailoverArgs),
    /// Stop every node in turn with SIGTERM and start it again, while people talk
    Rolling(RollingArgs),
    /// Let one node become three, five, and three again, while people talk
    Grow(GrowArgs),
    /// Put the same load on one node and on three: what does the ring cost? And what does it cost when idle?
    Cost(CostArgs),
    /// Keep a node busy for ten minutes, overload it, and go on as before: do acks still come evenly?
    Steady(SteadyArgs),
    /// Let somebody in a thousand rooms connect, in turns with somebody in ten: how much longer does it take?
    Lists(ListsArgs),
    /// Let a room grow to a hundred thousand members: what do entering, sending and a look at the members cost there?
    Members(MembersArgs),
    /// Let many people be connected and say nothing: what does each of them cost in memory?
    Idle(IdleDrillArgs),
    /// Let everybody lose the connection and come back at once
    Storm(StormArgs),
    /// Let many members of a busy room never read
    Slow(SlowArgs),
    /// Call many people through a push service that is slow and often fails
    Notifications(NotificationsArgs),
    /// Fill a node, kill it with -9 in the midst of sends and start it again: how long until it serves, and how does
    /// that grow with what it holds?
    Recovery(RecoveryArgs),
    /// Fill a shard and split it while people talk: how long is the pause, and does it grow with the messages?
    Split(SplitDrillArgs),
    /// Put the same load on more and more nodes: what does a message cost in CPU time, and in bytes between them?
    Scale(ScaleArgs),
    /// Write many answers at once, live and by edits: how late is a part, and what does an answer cost?
    Live(LiveDrillArgs),
}

#[derive(Debug, Args)]
struct CrowdArgs {
    /// Clients, each with a socket
    #[arg(long, default_value_t = 2_000, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=18_000))]
    sockets: u32,
    /// Rooms
    #[arg(long, default_value_t = 100, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=18_000))]
    rooms: u32,
    /// Messages per second of all together; each room has one sender, in `cost` everybody sends
    #[arg(long, default_value_t = 100.0, value_name = "R", value_parser = rate)]
    rate: f64,
    /// Bytes of a message
    #[arg(long, default_value_t = 200, value_name = "BYTES", value_parser = clap::value_parser!(u32).range(1..=16_384))]
    text_bytes: u32,
    /// Limit of one attempt of a command, in milliseconds
    #[arg(long, default_value_t = 5_000, value_name = "MS", value_parser = clap::value_parser!(u64).range(100..=60_000))]
    timeout_ms: u64,
    /// Give up a command, or coming back, after so many seconds of trying
    #[arg(long, default_value_t = 30, value_name = "S", value_parser = clap::value_parser!(u64).range(1..=600))]
    give_up_after: u64,
    #[command(flatten)]
    common: DrillCommonArgs,
}

#[derive(Debug, Args)]
struct FailoverArgs {
    /// How often a node is killed
    #[arg(long, default_value_t = 6, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100))]
    kills: u32,
    /// How often a leader is killed afterwards, while a few people send at the other nodes
    #[arg(long, default_value_t = 15, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1_000))]
    leader_kills: u32,
    /// Seconds for which all cores are kept busy at the end, while elections are counted
    #[arg(long, default_value_t = 30, value_name = "S", value_parser = clap::value_parser!(u64).range(1..=3_600))]
    busy: u64,
    /// Seconds of quiet talk before each kill, and after everybody is back
    #[arg(long, default_value_t = 3, value_name = "S", value_parser = clap::value_parser!(u64).range(1..=600))]
    settle: u64,
    #[command(flatten)]
    crowd: CrowdArgs,
}

#[derive(Debug, Args)]
struct RollingArgs {
    /// How often all nodes are restarted
    #[arg(long, default_value_t = 2, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100))]
    rounds: u32,
    /// Seconds of quiet talk before each stop, and at the end
    #[arg(long, default_value_t = 3, value_name = "S", value_parser = clap::value_parser!(u64).range(1..=600))]
    settle: u64,
    #[command(flatten)]
    crowd: CrowdArgs,
}

#[derive(Debug, Args)]
struct GrowArgs {
    /// Seconds of talk before the first step: what there is to move
    #[arg(long, default_value_t = 20, value_name = "S", value_parser = clap::value_parser!(u64).range(1..=3_600))]
    fill: u64,
    /// Seconds of talk after each step
    #[arg(long, default_value_t = 3, value_name = "S", value_parser = clap::value_parser!(u64).range(1..=600))]
    settle: u64,
    #[command(flatten)]
    crowd: CrowdArgs,
}

#[derive(Debug, Args)]
struct CostArgs {
    /// Seconds before it counts
    #[arg(long, default_value_t = 3, value_name = "S", value_parser = clap::value_parser!(u64).range(0..=600))]
    warm_up: u64,
    /// Seconds that each load is measured
    #[arg(long, default_value_t = 10, value_name = "S", value_parser = clap::value_parser!(u64).range(1..=600))]
    duration: u64,
    /// Seconds that idle nodes are watched
    #[arg(long, default_value_t = 20, value_name = "S", value_parser = clap::value_parser!(u64).range(1..=600))]
    idle: u64,
    #[command(flatten)]
    crowd: CrowdArgs,
}

#[derive(Debug, Args)]
struct ListsArgs {
    /// Rooms of the one who is in few
    #[arg(long, default_value_t = 10, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1_000))]
    few: u32,
    /// Rooms of the one who is in many
    #[arg(long, default_value_t = 1_000, value_name = "N", value_parser = clap::value_parser!(u32).range(2..=2_000))]
    many: u32,
    /// How often each of them connects
    #[arg(long, default_value_t = 300, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    rounds: u32,
    #[command(flatten)]
    common: DrillCommonArgs,
}

impl DrillArgs {
    /// Runs the drill and prints its report.
    pub(super) async fn run(self) -> anyhow::Result<RunOutcome> {
        let (drill, report_json) = self.drill.chosen();
        let report = drill::run(&drill).await?;
        print!("{}", report.text());
        if let Some(path) = &report_json {
            write_json(path, &report)?;
        }
        self.row.write(report.name(), || report.headline())?;
        Ok(if report.wrong().total() == 0 { RunOutcome::Clean } else { RunOutcome::Faulty })
    }
}

impl DrillName {
    /// The drill, and where its result is to be written.
    fn chosen(self) -> (Drill, Option<PathBuf>) {
        match self {
            Self::Failover(args) => {
                let options = FailoverOptions {
                    crowd: args.crowd.options(),
                    kills: size(args.kills),
                    leader_kills: size(args.leader_kills),
                    busy: Duration::from_secs(args.busy),
                    settle: Duration::from_secs(args.settle),
                };
                (Drill::Failover(options), args.crowd.common.report_json)
            }
            Self::Rolling(args) => {
                let options = RollingOptions {
                    crowd: args.crowd.options(),
                    rounds: size(args.rounds),
                    settle: Duration::from_secs(args.settle),
                };
                (Drill::Rolling(options), args.crowd.common.report_json)
            }
            Self::Grow(args) => {
                let options = GrowOptions {
                    crowd: args.crowd.options(),
                    fill: Duration::from_secs(args.fill),
                    settle: Duration::from_secs(args.settle),
                };
                (Drill::Grow(options), args.crowd.common.report_json)
            }
            Self::Cost(args) => {
                let mut crowd = args.crowd.options();
                // Everybody sends.
                crowd.plan = Plan::new(crowd.plan.users, crowd.plan.room_size, None);
                let options = CostOptions {
                    crowd,
                    warm_up: Duration::from_secs(args.warm_up),
                    duration: Duration::from_secs(args.duration),
                    idle: Duration::from_secs(args.idle),
                };
                (Drill::Cost(options), args.crowd.common.report_json)
            }
            Self::Lists(args) => (Drill::Lists(args.options()), args.common.report_json),
            Self::Steady(args) => args.chosen(),
            Self::Members(args) => args.chosen(),
            Self::Idle(args) => args.chosen(),
            Self::Storm(args) => args.chosen(),
            Self::Slow(args) => args.chosen(),
            Self::Notifications(args) => args.chosen(),
            Self::Recovery(args) => args.chosen(),
            Self::Split(args) => args.chosen(),
            Self::Scale(args) => args.chosen(),
            Self::Live(args) => args.chosen(),
        }
    }
}

impl ListsArgs {
    fn options(&self) -> ListsOptions {
        ListsOptions {
            madang: self.common.madang(),
            files: self.common.files(),
            few: size(self.few),
            many: size(self.many),
            rounds: size(self.rounds),
            run_id: fresh_run_id(),
        }
    }
}

impl CrowdArgs {
    fn options(&self) -> CrowdOptions {
        let (sockets, rooms) = (size(self.sockets), size(self.rooms.min(self.sockets)));
        CrowdOptions {
            madang: self.common.madang(),
            files: self.common.files(),
            plan: Plan::new(sockets, sockets.div_ceil(rooms), Some(rooms)),
            rate: self.rate,
            text_bytes: size(self.text_bytes),
            sign_ups_at_once: 8,
            command_timeout: Duration::from_millis(self.timeout_ms),
            give_up_after: Duration::from_secs(self.give_up_after),
            run_id: fresh_run_id(),
        }
    }
}
