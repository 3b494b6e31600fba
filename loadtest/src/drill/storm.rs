//! Drill `storm`: all clients lose their connections at the same moment and reconnect at once.
//!
//! This is what a broken network looks like. Clients of a node that drains are told when to reconnect instead; see
//! the drill `rolling`.

use std::time::{Duration, Instant};

use clap::Args;
use serde::Serialize;

use super::DrillSetting;
use super::background_senders::{TALKERS, Talkers};
use super::caught_up::Level;
use super::faults::Wrong;
use super::holder_process::{HeldConnections, HolderGroup};
use super::populated_cluster::{PopulationArgs, inhabited};
use super::report::{DrillFigures, DrillReport, FigureRow, row, times_row};
use crate::flag_values::{number, whole_seconds};
use crate::goal::Goal;
use crate::hold::HeldKind;
use crate::latency::LatencySummary;
use crate::local::LocalCluster;
use crate::process::cpu_time;

/// Connections that are opened at the same time before the first storm.
const AT_ONCE_BEFORE: usize = 64;
/// Members of the room of each background sender, who lose the connection like everybody.
const LISTENERS_EACH: usize = 20;

#[derive(Debug, Args)]
pub struct StormArgs {
    /// Connections per node
    #[arg(long, default_value_t = 18_000, value_name = "N", value_parser = number(1..=100_000))]
    connections: usize,
    /// How many times all connections are cut
    #[arg(long, default_value_t = 3, value_name = "N", value_parser = number(1..=100))]
    storms: usize,
    /// Seconds to wait before each cut
    #[arg(long, default_value = "10", value_name = "S", value_parser = whole_seconds(1..=600))]
    rest: Duration,
    #[command(flatten)]
    population: PopulationArgs,
}

/// One storm.
#[derive(Debug, Clone, Serialize)]
pub struct OneStorm {
    /// Connections that were lost and are back.
    pub back: u64,
    /// From the loss until a connection was signed in again with its cursor.
    pub took: LatencySummary,
    /// CPU of all nodes together, for each connection.
    pub cpu_us_each: f64,
    /// Acks of those who stayed and talked, due while the others were away.
    pub others: LatencySummary,
}

#[derive(Debug, Clone, Serialize)]
pub struct StormFigures {
    pub nodes: usize,
    /// Connections of each node.
    pub connections: usize,
    pub storms: Vec<OneStorm>,
    /// Acks of those who talk, before the first storm.
    pub others_before: LatencySummary,
    /// Clients that had to read by themselves what they had missed.
    pub resyncs: u64,
    /// Those in whose rooms somebody talked all the time, after the last storm.
    pub level: Level,
}

/// One storm, before the talkers have told what they noticed.
struct Blown {
    from: Instant,
    to: Instant,
    heard: HeldConnections,
    cpu: Duration,
}

pub async fn run(args: &StormArgs, setting: &DrillSetting) -> anyhow::Result<DrillReport<StormFigures>> {
    let settling = Instant::now();
    let (cluster, tokens) = inhabited(args.population, args.connections, setting).await?;
    let nodes = cluster.nodes(cluster.len())?;
    let mut holders = HolderGroup::start(&nodes, AT_ONCE_BEFORE)?;
    let mut wrong = Wrong::default();
    wrong.add_complaints(&holders.open(HeldKind::WebSocket, &tokens).await?.complaints);
    eprintln!("everybody is connected, after {:.0} s", settling.elapsed().as_secs_f64());
    let listeners: Vec<&[String]> = tokens.chunks(LISTENERS_EACH).take(TALKERS).collect();
    let talkers = Talkers::begin(&nodes, &setting.run_id, &listeners).await?;
    let begun = Instant::now();
    let mut blown = Vec::new();
    for _ in 0..args.storms {
        tokio::time::sleep(args.rest).await;
        blown.push(blow(&cluster, &mut holders, args.connections).await?);
    }
    let first = blown.first().map_or_else(Instant::now, |storm| storm.from);
    let mut spans = vec![(begun, first)];
    spans.extend(blown.iter().map(|storm| (storm.from, storm.to)));
    let talked = talkers.end(&spans).await?;
    let listeners = listeners.iter().map(|some| some.len() as u64).sum();
    let level = Level::wait(&mut holders, &talked.ends, listeners).await?;
    let mut others = talked.acks.into_iter();
    let others_before = others.next().unwrap_or_default();
    let resyncs = blown.iter().map(|storm| storm.heard.resyncs).sum();
    let (mut storms, mut goals) = (Vec::new(), Vec::new());
    for (storm, others) in blown.into_iter().zip(others) {
        wrong.add_complaints(&storm.heard.complaints);
        let took = storm.heard.opened.summary();
        goals.push(Goal::below("everybody is back", 10.0, took.max_us as f64 / 1e6, "s"));
        let cpu_us_each = storm.cpu.as_secs_f64() * 1e6 / took.count.max(1) as f64;
        storms.push(OneStorm { back: took.count, took, cpu_us_each, others });
    }
    goals.push(Goal::none_of("full resyncs", resyncs));
    goals.push(Goal::none_of("listeners behind the end of the log", level.behind));
    goals.push(Goal::none_of("events that a listener missed", level.missed));
    let (nodes, connections) = (cluster.len(), args.connections);
    let figures = StormFigures { nodes, connections, storms, others_before, resyncs, level };
    Ok(DrillReport { drill: "storm", figures, wrong, goals })
}

async fn blow(cluster: &LocalCluster, holders: &mut HolderGroup, each: usize) -> anyhow::Result<Blown> {
    let used = || cluster.pids().into_iter().filter_map(cpu_time).sum::<Duration>();
    let before = used();
    let (from, heard) = holders.storm(each).await?;
    Ok(Blown { from, to: Instant::now(), heard, cpu: used().saturating_sub(before) })
}

impl DrillFigures for StormFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let mut rows = vec![times_row("others' acks before", &self.others_before)];
        rows.extend((1..).zip(&self.storms).map(|(number, storm)| {
            row(format!("storm {number}"))
                .cell("clients", storm.back)
                .times("back", &storm.took)
                .figure("CPU each", storm.cpu_us_each, "µs")
                .times("others' ack", &storm.others)
        }));
        let worst_ms = |us: fn(&OneStorm) -> u64| self.storms.iter().map(us).max().map(|us| us as f64 / 1e3);
        rows.push(
            row(format!("{} clients, worst storm", self.connections * self.nodes))
                .figure("back p50", worst_ms(|storm| storm.took.p50_us), "ms")
                .figure("all back", worst_ms(|storm| storm.took.max_us), "ms")
                .figure("others' ack p99", worst_ms(|storm| storm.others.p99_us), "ms")
                .headline(&["back p50", "all back", "others' ack p99"]),
        );
        rows
    }
}
