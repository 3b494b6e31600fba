//! Drill `rolling`: every node in turn is stopped with SIGTERM and started again while people talk, as an operator
//! does for an upgrade.

use std::time::{Duration, Instant};

use clap::Args;
use serde::Serialize;

use super::DrillSetting;
use super::all_clients::{Aftermath, CrowdArgs, DrillCrowd};
use super::client_control::Orders;
use super::client_report::ClientDiary;
use super::report::{DrillFigures, DrillReport, FigureRow, row, times_row};
use super::send_queue::Ack;
use super::time_away::{Absence, Cause};
use crate::flag_values::{number, whole_seconds};
use crate::goal::Goal;
use crate::latency::{Latencies, LatencySummary};

const NODES: usize = 3;

#[derive(Debug, Args)]
pub struct RollingArgs {
    /// How many times each node is restarted
    #[arg(long, default_value_t = 2, value_name = "N", value_parser = number(1..=100))]
    rounds: usize,
    /// Seconds of undisturbed load before each restart, and at the end
    #[arg(long, default_value = "3", value_name = "S", value_parser = whole_seconds(1..=600))]
    settle: Duration,
    #[command(flatten)]
    crowd: CrowdArgs,
}

/// One restart.
#[derive(Debug, Clone, Serialize)]
pub struct RestartReport {
    /// Which node, from 1.
    pub node: usize,
    /// From SIGTERM until the process had ended.
    pub stopped_ms: u64,
    /// From its start until the cluster was well again.
    pub well_ms: u64,
    /// For each sender, until the next restart, the longest time from when a message was due until it was
    /// acknowledged.
    pub pause: LatencySummary,
    /// Connections that were lost.
    pub reconnects: u64,
}

#[derive(Debug, Clone, Serialize)]
pub struct RollingFigures {
    /// Sockets, spread over all nodes.
    pub sockets: usize,
    pub rooms: usize,
    /// Messages per second of all together.
    pub rate: f64,
    pub acked: u64,
    /// Messages that went out more than once.
    pub retried_sends: u64,
    /// Messages that were given up.
    pub failed_sends: u64,
    /// From when a message was due until it was acknowledged, before the first restart.
    pub quiet: LatencySummary,
    /// For each sender and restart, the longest such time.
    pub pause: LatencySummary,
    /// Connections that were lost.
    pub reconnects: u64,
    /// The same for one client, on average.
    pub reconnects_per_client: f64,
    /// The most of one client.
    pub reconnects_max: u64,
    /// From the loss of a connection until the client knew all that it had missed.
    pub level: LatencySummary,
    /// Clients that had to read by themselves what they missed.
    pub resyncs: u64,
    pub restarts: Vec<RestartReport>,
}

/// A restart, as it was done.
struct Restart {
    node: usize,
    asked: Instant,
    stopped: Instant,
    well: Instant,
}

pub async fn run(args: &RollingArgs, setting: &DrillSetting) -> anyhow::Result<DrillReport<RollingFigures>> {
    let mut cluster = setting.start(NODES, &[]).await?;
    let crowd = DrillCrowd::gather(&args.crowd, &setting.run_id, Orders::new(cluster.nodes(NODES)?)).await?;
    crowd.talk();
    let mut restarts = Vec::new();
    for _ in 0..args.rounds {
        for node in 0..NODES {
            tokio::time::sleep(args.settle).await;
            let asked = cluster.stop(node).await?;
            let stopped = Instant::now();
            let seeds = cluster.peers();
            cluster.start(node, &seeds)?;
            cluster.wait_well(NODES).await?;
            restarts.push(Restart { node, asked, stopped, well: Instant::now() });
            eprintln!("node {} was restarted", node + 1);
        }
    }
    // Nobody is left behind by the last one.
    crowd.all_level(args.crowd.give_up_after).await;
    tokio::time::sleep(args.settle).await;
    let aftermath = crowd.disperse().await?;
    Ok(report(args, &restarts, aftermath))
}

fn report(args: &RollingArgs, restarts: &[Restart], aftermath: Aftermath) -> DrillReport<RollingFigures> {
    let Aftermath { diaries, wrong } = &aftermath;
    let mut pause = Latencies::default();
    let mut reports = Vec::new();
    for (number, restart) in restarts.iter().enumerate() {
        let until = restarts.get(number + 1).map(|next| next.asked);
        let is_within = |at: Instant| at >= restart.asked && until.is_none_or(|until| at < until);
        let longest = |diary: &ClientDiary| {
            diary.acks.iter().filter(|ack| is_within(ack.intended)).map(Ack::wait).max()
        };
        let pauses: Latencies = diaries.iter().filter_map(longest).collect();
        pause.merge(&pauses);
        let lost = diaries.iter().flat_map(|diary| &diary.absences);
        reports.push(RestartReport {
            node: restart.node + 1,
            stopped_ms: milliseconds_between(restart.asked, restart.stopped),
            well_ms: milliseconds_between(restart.stopped, restart.well),
            pause: pauses.summary(),
            reconnects: lost.filter(|absence| is_within(absence.since)).count() as u64,
        });
    }
    let is_lost = |absence: &&Absence| absence.cause == Cause::Lost;
    let lost: Vec<&Absence> = diaries.iter().flat_map(|diary| &diary.absences).filter(is_lost).collect();
    let reconnects_max =
        diaries.iter().map(|diary| diary.absences.iter().filter(is_lost).count() as u64).max();
    let resyncs = lost.iter().filter(|absence| absence.is_resync()).count() as u64;
    let level =
        lost.iter().filter_map(|absence| Some(absence.level?.saturating_duration_since(absence.since)));
    let quiet = aftermath.acks().filter(|ack| restarts.first().is_none_or(|first| ack.at < first.asked));
    let (reconnects, failed_sends) = (lost.len() as u64, aftermath.failed_sends());
    let goals = vec![
        Goal::none_of("failed sends after retries", failed_sends),
        Goal::none_of("gaps and duplicates", wrong.gaps + wrong.duplicates),
        Goal::none_of("full resyncs", resyncs),
    ];
    let figures = RollingFigures {
        sockets: args.crowd.sockets,
        rooms: args.crowd.plan().rooms(),
        rate: args.crowd.rate,
        acked: aftermath.acks().count() as u64,
        retried_sends: aftermath.acks().filter(|ack| ack.attempts > 1).count() as u64,
        failed_sends,
        quiet: Latencies::from_iter(quiet.map(Ack::wait)).summary(),
        pause: pause.summary(),
        reconnects,
        reconnects_per_client: reconnects as f64 / diaries.len().max(1) as f64,
        reconnects_max: reconnects_max.unwrap_or(0),
        level: Latencies::from_iter(level).summary(),
        resyncs,
        restarts: reports,
    };
    DrillReport { drill: "rolling", figures, wrong: aftermath.wrong, goals }
}

fn milliseconds_between(from: Instant, to: Instant) -> u64 {
    u64::try_from(to.saturating_duration_since(from).as_millis()).unwrap_or(u64::MAX)
}

impl DrillFigures for RollingFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let mut rows = vec![
            times_row("due → ack, before the restarts", &self.quiet),
            times_row("longest wait of a sender for an ack", &self.pause).headline(&["p50", "p99"]),
            times_row("connection lost → caught up", &self.level),
        ];
        rows.extend(self.restarts.iter().map(|restart| {
            row(format!("node {}", restart.node))
                .figure("stopped in", restart.stopped_ms as f64, "ms")
                .figure("start → cluster healthy", restart.well_ms as f64, "ms")
                .cell("reconnects", restart.reconnects)
                .times("longest wait", &restart.pause)
        }));
        rows.push(
            row("total")
                .cell("acks", self.acked)
                .cell("retried sends", self.retried_sends)
                .cell("failed sends", self.failed_sends)
                .figure("reconnects per client", self.reconnects_per_client, "")
                .cell("most of one", self.reconnects_max)
                .cell("resyncs", self.resyncs)
                .headline(&["failed sends"]),
        );
        rows
    }
}
