//! Drill `idle`: how much memory does a connection take that sends nothing?
//!
//! Every node gets the same number of connections, in steps, from a process of its own. After each step the drill
//! waits until the nodes are quiet and reads their memory. The nodes' own files count against the limit of open
//! files, too.

mod kernel;
mod line;

use std::time::Duration;

use anyhow::{Context, bail};
use clap::Args;
use serde::{Deserialize, Serialize};

use super::DrillSetting;
use super::faults::Wrong;
use super::holder_process::HolderGroup;
use super::populated_cluster::{PopulationArgs, inhabited};
use super::report::{DrillFigures, DrillReport, FigureRow, row};
use crate::flag_values::{number, whole_seconds};
use crate::goal::Goal;
use crate::hold::HeldKind;
use crate::local::LocalCluster;
use crate::process::memory_bytes;

pub use kernel::KernelMemory;

/// The goal for a connection, in KiB of a node's memory.
const KIB_EACH: f64 = 4.0;
/// The same under TLS.
const TLS_KIB_EACH: f64 = 12.0;
/// The same for an event stream.
const STREAM_KIB_EACH: f64 = 6.0;
/// Connections that are opened at the same time, of each node.
const AT_ONCE: usize = 64;

#[derive(Debug, Args)]
pub struct IdleDrillArgs {
    /// The numbers of connections per node at which memory is read, in rising order
    #[arg(long, default_value = "2000,6000,18000", value_name = "N,…", value_delimiter = ',', value_parser = number(1..=100_000))]
    connections: Vec<usize>,
    /// Seconds to wait before memory is read
    #[arg(long, default_value = "30", value_name = "S", value_parser = whole_seconds(1..=600))]
    rest: Duration,
    /// Measure connections with TLS as well. Every node gets a certificate
    #[arg(long)]
    tls: bool,
    /// Measure event streams (GET /v1/stream) as well as WebSockets
    #[arg(long)]
    streams: bool,
    #[command(flatten)]
    population: PopulationArgs,
}

/// What there was after one step.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct IdleStep {
    /// Connections of each node.
    pub connections: usize,
    /// Memory of each node.
    pub node_bytes: Vec<u64>,
    /// Of that, rows and log that the stores keep; they have a limit of their own.
    pub store_bytes: Vec<u64>,
    /// CPU of each node while everybody rested, in percent of a core.
    pub cpu_percent: Vec<f64>,
    /// The kernel's memory, for both ends of all connections.
    pub kernel: Option<KernelMemory>,
}

/// What connections of one kind cost.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct IdleCost {
    pub steps: Vec<IdleStep>,
    /// What each connection adds to its node's memory, the mean of all nodes.
    pub bytes_each: f64,
    /// The same without what the stores keep.
    pub own_bytes_each: f64,
    /// What each connection adds to the kernel's memory, both its ends.
    pub kernel_bytes_each: Option<f64>,
}

#[derive(Debug, Clone, Serialize)]
pub struct IdleFigures {
    pub nodes: usize,
    /// Rooms that everybody is in.
    pub rooms_each: usize,
    pub room_size: usize,
    /// Without TLS.
    #[serde(flatten)]
    pub plain: IdleCost,
    /// With it.
    pub tls: Option<IdleCost>,
    /// Event streams without TLS.
    pub streams: Option<IdleCost>,
}

pub async fn run(args: &IdleDrillArgs, setting: &DrillSetting) -> anyhow::Result<DrillReport<IdleFigures>> {
    let most = args.connections.iter().copied().max().unwrap_or(0);
    let (mut cluster, tokens) = inhabited(args.population, most, setting).await?;
    let (mut wrong, mut streams, mut tls) = (Wrong::default(), None, None);
    let plain = measure(args, HeldKind::WebSocket, &mut cluster, &tokens, &mut wrong).await?;
    if args.streams {
        eprintln!("the same with event streams");
        streams = Some(measure(args, HeldKind::EventStream, &mut cluster, &tokens, &mut wrong).await?);
    }
    if args.tls {
        eprintln!("the same under TLS");
        cluster.secure()?;
        tls = Some(measure(args, HeldKind::WebSocket, &mut cluster, &tokens, &mut wrong).await?);
    }
    let goal = |what, most, cost: &IdleCost| Goal::below(what, most, cost.bytes_each / 1024.0, "KiB");
    let mut goals = vec![goal("memory of a connection", KIB_EACH, &plain)];
    goals.extend(tls.as_ref().map(|tls| goal("memory of a connection under TLS", TLS_KIB_EACH, tls)));
    goals.extend(streams.as_ref().map(|each| goal("memory of an event stream", STREAM_KIB_EACH, each)));
    let PopulationArgs { nodes, rooms_each, room_size } = args.population;
    let figures = IdleFigures { nodes, rooms_each, room_size, plain, tls, streams };
    Ok(DrillReport { drill: "idle", figures, wrong, goals })
}

/// Opens connections in steps, to nodes that have just begun.
async fn measure(
    args: &IdleDrillArgs,
    kind: HeldKind,
    cluster: &mut LocalCluster,
    tokens: &[String],
    wrong: &mut Wrong,
) -> anyhow::Result<IdleCost> {
    let nodes = cluster.len();
    // What signing up and entering rooms has left in memory would hide what connections need.
    cluster.restart_all().await?;
    let mut holders = HolderGroup::start(&cluster.nodes(nodes)?, AT_ONCE)?;
    let (mut steps, mut open) = (Vec::new(), 0);
    for connections in args.connections.iter().copied() {
        if connections < open {
            bail!("the steps must grow: {connections} comes after {open}");
        }
        let more = tokens.get(open * nodes..connections * nodes).context("a connection without a user")?;
        wrong.add_complaints(&holders.open(kind, more).await?.complaints);
        open = connections;
        let step = rest(cluster, connections, args.rest).await?;
        eprintln!("{connections} connections a node: {}", megabytes(&step.node_bytes));
        steps.push(step);
        wrong.add_complaints(&holders.complaints());
    }
    cost(nodes, steps)
}

/// Waits, then reads memory.
async fn rest(cluster: &LocalCluster, connections: usize, rest: Duration) -> anyhow::Result<IdleStep> {
    // The first half is for work that is still in progress.
    tokio::time::sleep(rest / 2).await;
    let cores = cluster.watch_cores(rest / 2).await?;
    let node_bytes: Option<Vec<u64>> = cluster.pids().into_iter().map(memory_bytes).collect();
    Ok(IdleStep {
        connections,
        node_bytes: node_bytes.context("no memory of processes on this machine")?,
        store_bytes: cluster.store_bytes().await.context("a node does not say what its stores keep")?,
        cpu_percent: cores.iter().map(|cores| 100.0 * cores).collect(),
        kernel: KernelMemory::now(),
    })
}

fn cost(nodes: usize, steps: Vec<IdleStep>) -> anyhow::Result<IdleCost> {
    let slope = |value: &dyn Fn(&IdleStep) -> Option<f64>| {
        let points: Option<Vec<(f64, f64)>> =
            steps.iter().map(|step| Some((step.connections as f64, value(step)?))).collect();
        line::slope(&points?)
    };
    let mean = |bytes: &[u64]| bytes.iter().sum::<u64>() as f64 / bytes.len() as f64;
    let bytes_each = slope(&|step| Some(mean(&step.node_bytes))).context("one step has no slope")?;
    let stores_each = slope(&|step| Some(mean(&step.store_bytes))).unwrap_or_default();
    let all_nodes = |step: &IdleStep| Some(step.kernel?.total() as f64 / nodes as f64);
    let own_bytes_each = bytes_each - stores_each;
    Ok(IdleCost { bytes_each, own_bytes_each, kernel_bytes_each: slope(&all_nodes), steps })
}

impl DrillFigures for IdleFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let kinds = [
            ("WebSocket", Some(&self.plain)),
            ("event stream", self.streams.as_ref()),
            ("with TLS", self.tls.as_ref()),
        ];
        let (mut steps, mut slopes) = (Vec::new(), Vec::new());
        for (kind, cost) in kinds {
            let Some(cost) = cost else { continue };
            steps.extend(cost.steps.iter().map(|step| {
                let cpu: Vec<String> =
                    step.cpu_percent.iter().map(|percent| format!("{percent:.1} %")).collect();
                row(format!("{kind}, {} per node", step.connections))
                    .cell("memory of the nodes", megabytes(&step.node_bytes))
                    .cell("of which stores", megabytes(&step.store_bytes))
                    .cell("CPU of a core", cpu.join(", "))
                    .figure("kernel, both ends", step.kernel.map(|kernel| kernel.total() as f64 / 1e6), "MB")
            }));
            slopes.push(
                row(kind)
                    .figure("each", cost.bytes_each / 1024.0, "KiB")
                    .figure("of which stores", (cost.bytes_each - cost.own_bytes_each) / 1024.0, "KiB")
                    .figure("kernel", cost.kernel_bytes_each.map(|bytes| bytes / 1024.0), "KiB")
                    .figure("against a WebSocket", cost.bytes_each / self.plain.bytes_each, "times")
                    .headline(if slopes.is_empty() {
                        &["each", "of which stores", "kernel"]
                    } else {
                        &["each"]
                    }),
            );
        }
        steps.into_iter().chain(slopes).collect()
    }
}

fn megabytes(all: &[u64]) -> String {
    let all: Vec<String> = all.iter().map(|bytes| format!("{:.1} MB", *bytes as f64 / 1e6)).collect();
    all.join(", ")
}
