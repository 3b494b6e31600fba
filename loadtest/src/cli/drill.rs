//! The command line of the drills.

use std::path::PathBuf;

use anyhow::bail;
use clap::{Args, Subcommand};

use super::row::RowArgs;
use crate::drill::{
    DrillFigures, DrillReport, DrillSetting, aged, cost, everybody, failover, far, gateways, grow, headline,
    idle, life, lists, live, members, neighbour, notifications, proportion, recovery, rolling, scale, slow,
    split, steady, storm, transfer,
};
use crate::report::write_json;
use crate::run_outcome::RunOutcome;
use crate::scenario::{Knob, heading};

#[derive(Debug, Args)]
pub(super) struct DrillArgs {
    #[command(subcommand)]
    drill: DrillName,
    #[command(flatten)]
    row: RowArgs,
}

#[derive(Debug, Subcommand)]
enum DrillName {
    /// Kill the node that has all clients with -9, repeatedly, and measure how soon they reconnect to the others
    Failover(DrillCommand<failover::FailoverArgs>),
    /// Stop each node in turn with SIGTERM and start it again, under load
    Rolling(DrillCommand<rolling::RollingArgs>),
    /// Grow a cluster from one node to three and five, and shrink it to three, under load
    Grow(DrillCommand<grow::GrowArgs>),
    /// Compare the CPU time and memory of one node and of three, under the same load and when idle
    Cost(DrillCommand<cost::CostArgs>),
    /// Keep a node busy for ten minutes, overload it, and return to the first load. Measures the latency of acks
    ///
    /// The overload is a spike of sends: 10 s at 1.5 times the highest rate. Its `doubled` includes events out of
    /// order, and it does not compare texts.
    Steady(DrillCommand<steady::SteadyArgs>),
    /// Compare how long it takes to connect and list rooms for a user in a thousand rooms and for one in ten
    Lists(DrillCommand<lists::ListsArgs>),
    /// Grow a room to a hundred thousand members, and measure joining, sending and listing the members
    Members(DrillCommand<members::MembersArgs>),
    /// Open many idle connections, and measure the memory of each
    ///
    /// The nodes are restarted first, so that memory left from sign-ups hides nothing.
    Idle(DrillCommand<idle::IdleDrillArgs>),
    /// Cut all connections at once, and measure how soon the clients reconnect
    Storm(DrillCommand<storm::StormArgs>),
    /// Measure what members of a busy room cost who never read from their connections
    Slow(DrillCommand<slow::SlowArgs>),
    /// Have one account call every operation as fast as it may, while others chat, and measure the harm of each
    ///
    /// The account has much data, and sends the largest input. The nodes have their default limits, which also hold for
    /// this machine's address. Each round repeats an operation, or one and its undoing, and lasts until the nodes are
    /// quiet again. It begins with what earlier rounds have left of the account's bursts. `CPU` is that of all
    /// nodes for each request that is done or has failed, without what the others' messages take. `memory` is
    /// the most that a node has grown in the round. The others send 100 messages a second.
    Neighbour(DrillCommand<neighbour::NeighbourArgs>),
    /// Send many notifications through a push service that is slow and often fails
    Notifications(DrillCommand<notifications::NotificationsArgs>),
    /// Fill a node, kill it with -9 while clients send, and measure how long its restart takes at each size
    Recovery(DrillCommand<recovery::RecoveryArgs>),
    /// Fill a shard, split it under load, and measure the pause for a small and a large shard
    ///
    /// `others` are the rooms that stay in the shard, and `during` lasts until `--settle` seconds after the split.
    /// `disk` is the total of all nodes, and `extra` includes rows that are flushed meanwhile.
    Split(DrillCommand<split::SplitDrillArgs>),
    /// Put the same load on larger and larger clusters, and measure the CPU time and the bytes between nodes per message
    ///
    /// What idle nodes use is subtracted.
    Scale(DrillCommand<scale::ScaleArgs>),
    /// Write many answers at once, as live messages and by edits, and measure the delay of a part and the cost of an answer
    Live(DrillCommand<live::LiveDrillArgs>),
    /// Send messages to people of whom four in five are offline with a phone. Measures notifications, CPU time, memory and backlogs
    ///
    /// This is the load of the scenario `life`, without its check. `delay` is that of all notifications, and `to
    /// phones` counts recipients. Memory is that of the largest node, and the last columns of the table are the ages of
    /// backlogs.
    Life(DrillCommand<life::LifeArgs>),
    /// Mention everybody in a large room, and measure the cost of a notification and the delay of direct messages meanwhile
    Everybody(DrillCommand<everybody::EverybodyArgs>),
    /// Compare the CPU time of deleting a small and a large room
    ///
    /// What the idle node uses is subtracted.
    Sweep(DrillCommand<proportion::SweepDrillArgs>),
    /// Compare the CPU time of a page of people with few shards and with many
    ///
    /// What the idle node uses is subtracted.
    People(DrillCommand<proportion::PeopleDrillArgs>),
    /// Compare the CPU time of a message to a long poll for a user in few rooms and in many
    ///
    /// What the idle node uses is subtracted.
    Poll(DrillCommand<proportion::PollDrillArgs>),
    /// Measure what clients notice of remote nodes and gateways, slow network links and slow disks
    ///
    /// Clients reach their node directly. Between sites, relays simulate a network link with a round trip (`--far`,
    /// `--between-regions`) and a rate (`--mbit`). Its connections share that rate and a queue of 50 ms, and wait when
    /// that is full. A cut holds bytes back, but closes nothing. There is no packet loss or slow start, and the headers
    /// of TCP and IP do not count. A send has failed if it needed a retry or did not arrive.
    Far(DrillCommand<far::FarArgs>),
    /// Compare the CPU time and memory of three nodes with few connections on gateways and with many
    ///
    /// The nodes and gateways are restarted for each run, which is measured once the devices' presence is stored. 20
    /// users send 100 messages a second, each to 10 listeners, and the other connections are idle. A connection's
    /// memory is the difference between many and few, without the kernel's.
    Gateways(DrillCommand<gateways::GatewaysArgs>),
    /// Compare the start, search, sends, backups and a new replica with a short history and with a long one
    ///
    /// Each case works on copies, which share the large files by hard links. Requests go to the two nodes in turn, and
    /// their times are medians. CPU times include the nodes' background jobs. Two probes are members of 20 and of 2,000
    /// further rooms, which are spread over the year and hold the same in every folder.
    Aged(DrillCommand<aged::AgedDrillArgs>),
    /// Import a made-up file in madang's format and export the cluster, and measure the time, the memory and others' acks
    ///
    /// The file has read markers, threads and reactions, and is not sorted by room. Four other users send 20 messages a
    /// second in total. The export begins once the search index has caught up, and must have as many messages as the
    /// file. `peak memory` is that of the command, not of the nodes.
    Transfer(DrillCommand<transfer::TransferDrillArgs>),
}

// A drill's own flags, and those that all drills have.
#[derive(Debug, Args)]
struct DrillCommand<A: Args> {
    #[command(flatten)]
    own: A,
    #[command(flatten)]
    setting: DrillSetting,
    /// Write the result as JSON
    #[arg(long, value_name = "FILE")]
    report_json: Option<PathBuf>,
}

impl DrillArgs {
    pub(super) async fn run(self, knobs: Vec<Knob>) -> anyhow::Result<RunOutcome> {
        let row = &self.row;
        match self.drill {
            DrillName::Failover(command) => command.run(row, knobs, failover::run).await,
            DrillName::Rolling(command) => command.run(row, knobs, rolling::run).await,
            DrillName::Grow(command) => command.run(row, knobs, grow::run).await,
            DrillName::Cost(command) => command.run(row, knobs, cost::run).await,
            DrillName::Steady(command) => command.run(row, knobs, steady::run).await,
            DrillName::Lists(command) => command.run(row, knobs, lists::run).await,
            DrillName::Members(command) => command.run(row, knobs, members::run).await,
            DrillName::Idle(command) => command.run(row, knobs, idle::run).await,
            DrillName::Storm(command) => command.run(row, knobs, storm::run).await,
            DrillName::Slow(command) => command.run(row, knobs, slow::run).await,
            DrillName::Neighbour(command) => command.run(row, knobs, neighbour::run).await,
            DrillName::Notifications(command) => command.run(row, knobs, notifications::run).await,
            DrillName::Recovery(command) => command.run(row, knobs, recovery::run).await,
            DrillName::Split(command) => command.run(row, knobs, split::run).await,
            DrillName::Scale(command) => command.run(row, knobs, scale::run).await,
            DrillName::Live(command) => command.run(row, knobs, live::run).await,
            DrillName::Life(command) if command.own.workload.find_rate => {
                command.run(row, knobs, life::find_rate).await
            }
            DrillName::Life(command) => command.run(row, knobs, life::run).await,
            DrillName::Everybody(command) => command.run(row, knobs, everybody::run).await,
            DrillName::Sweep(command) => command.run(row, knobs, proportion::sweep).await,
            DrillName::People(command) => command.run(row, knobs, proportion::people).await,
            DrillName::Poll(command) => command.run(row, knobs, proportion::poll).await,
            DrillName::Far(command) => command.run(row, knobs, far::run).await,
            DrillName::Gateways(command) => command.run(row, knobs, gateways::run).await,
            DrillName::Aged(command) => command.run(row, knobs, aged::run).await,
            DrillName::Transfer(command) => command.run(row, knobs, transfer::run).await,
        }
    }
}

impl<A: Args> DrillCommand<A> {
    /// Runs the drill and prints its report. Its nodes end with it, also at Ctrl-C.
    async fn run<F: DrillFigures>(
        self,
        row: &RowArgs,
        knobs: Vec<Knob>,
        drill: impl AsyncFnOnce(&A, &DrillSetting) -> anyhow::Result<DrillReport<F>>,
    ) -> anyhow::Result<RunOutcome> {
        let report = tokio::select! {
            report = drill(&self.own, &self.setting) => report?,
            _ = tokio::signal::ctrl_c() => bail!("interrupted"),
        };
        print!("{}{}", heading(report.drill, &self.setting.run_id, &knobs), report.text());
        if let Some(path) = &self.report_json {
            write_json(path, &report)?;
        }
        row.write(report.drill, || headline(&report.figures.rows()))?;
        Ok(if report.wrong.total() == 0 { RunOutcome::Clean } else { RunOutcome::Faulty })
    }
}
