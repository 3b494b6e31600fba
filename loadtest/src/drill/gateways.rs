//! Drill `gateways`: what do more connections cost the nodes, if gateways hold them?
//!
//! Three nodes get few connections and many in turns, under the same messages. Each turn begins with restarted nodes and
//! new gateways, so that no turn inherits the memory of the one before.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use clap::Args;
use serde::Serialize;

use super::DrillSetting;
use super::background_senders::{TALKERS, Talkers};
use super::caught_up::Level;
use super::faults::Wrong;
use super::holder_process::HolderGroup;
use super::populated_cluster::{PopulationArgs, inhabited};
use super::report::{DrillFigures, DrillReport, FigureRow, row};
use crate::client::NodeUrls;
use crate::flag_values::{number, whole_seconds};
use crate::goal::Goal;
use crate::hold::HeldKind;
use crate::latency::LatencySummary;
use crate::local::{LocalCluster, LocalNode};
use crate::meters::counted;
use crate::process::{cpu_time, memory_bytes};

const NODES: usize = 3;
/// The goal: with many connections the nodes use so many times the CPU time and the memory.
const TIMES_WITH_MANY: f64 = 1.5;
/// Connections that are opened at the same time, at each gateway.
const AT_ONCE: usize = 64;
/// Connections that are ordered at a time, at each gateway. A holder stops trying a minute after the order.
pub(super) const ORDERED_AT_ONCE: usize = 1_000;
/// By then the users of a killed gateway have begun to go offline: more than `presence.grace_ms`.
const OFFLINE_AFTER: Duration = Duration::from_secs(8);
/// How long the nodes may take to store that all devices have connected.
const SEEN_WITHIN: Duration = Duration::from_secs(300);
/// Those who receive the messages of one sender.
const LISTENERS_EACH: usize = 10;
const ROOM_SIZE: usize = 20;

#[derive(Debug, Args)]
pub struct GatewaysArgs {
    /// Gateways
    #[arg(long, default_value_t = 4, value_name = "N", value_parser = number(1..=16))]
    gateways: usize,
    /// Connections per gateway in a run with few
    #[arg(long, default_value_t = 1_500, value_name = "N", value_parser = number(1..=100_000))]
    few: usize,
    /// Connections per gateway in a run with many
    #[arg(long, default_value_t = 15_000, value_name = "N", value_parser = number(2..=100_000))]
    many: usize,
    /// Rooms of each user, with 20 members each
    #[arg(long, default_value_t = 5, value_name = "N", value_parser = number(1..=100))]
    rooms_each: usize,
    /// How often each of the two is measured
    #[arg(long, default_value_t = 2, value_name = "N", value_parser = number(1..=5))]
    turns: usize,
    /// Seconds with all connections and messages that are not measured
    #[arg(long, default_value = "30", value_name = "S", value_parser = whole_seconds(0..=600))]
    warm_up: Duration,
    /// Seconds for which each run is measured
    #[arg(long, default_value = "30", value_name = "S", value_parser = whole_seconds(1..=600))]
    duration: Duration,
}

/// What one node or gateway used in a turn.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct ProcessUse {
    /// In percent of a core.
    pub cpu_percent: f64,
    /// At the end of the turn.
    pub memory_bytes: u64,
}

#[derive(Debug, Clone, Serialize)]
pub struct GatewaysTurn {
    /// Of all gateways together, without those of the senders.
    pub connections: usize,
    pub messages_per_s: f64,
    pub acks: LatencySummary,
    pub nodes: Vec<ProcessUse>,
    pub gateways: Vec<ProcessUse>,
    /// The part of the nodes' memory that is in the bounded caches of their stores.
    pub stores_bytes: u64,
    pub level: Level,
}

#[derive(Debug, Clone, Serialize)]
pub struct GatewaysFigures {
    /// With few connections, then with many, and so on.
    pub turns: Vec<GatewaysTurn>,
    /// What the nodes use with many connections, as a multiple of what they use with few.
    pub nodes_cpu_times: f64,
    pub nodes_memory_times: f64,
    /// What one more connection adds to the memory of its gateway, and to that of the three nodes together.
    pub gateway_bytes_each: f64,
    pub nodes_bytes_each: f64,
}

/// The means of all turns with one number of connections, each summed over the processes.
struct MeanUse {
    nodes_cpu_percent: f64,
    nodes_bytes: f64,
    gateways_bytes: f64,
}

pub async fn run(
    args: &GatewaysArgs,
    setting: &DrillSetting,
) -> anyhow::Result<DrillReport<GatewaysFigures>> {
    ensure!(args.few < args.many, "few connections must be fewer than many");
    let (few, many) = (args.few * args.gateways, args.many * args.gateways);
    let population = PopulationArgs { nodes: NODES, rooms_each: args.rooms_each, room_size: ROOM_SIZE };
    let (mut cluster, tokens) = inhabited(population, many.div_ceil(NODES), setting).await?;
    let listeners: Vec<&[String]> = tokens
        .get(..few)
        .context("a connection without a user")?
        .chunks(LISTENERS_EACH)
        .take(TALKERS)
        .collect();
    let (mut turns, mut wrong) = (Vec::new(), Wrong::default());
    for connections in [few, many].into_iter().cycle().take(2 * args.turns) {
        eprintln!("{connections} connections on {} gateways", args.gateways);
        // Or the restarted nodes would be sent the presence of all users of the last turn.
        tokio::time::sleep(OFFLINE_AFTER).await;
        cluster.wait_quiet().await?;
        cluster.restart_all().await?;
        let connected = tokens.get(..connections).context("a connection without a user")?;
        turns.push(take_turn(args, &setting.run_id, &cluster, (connected, &listeners), &mut wrong).await?);
    }
    let (small, large, more) = (MeanUse::of(&turns, few), MeanUse::of(&turns, many), (many - few) as f64);
    let figures = GatewaysFigures {
        nodes_cpu_times: large.nodes_cpu_percent / small.nodes_cpu_percent,
        nodes_memory_times: large.nodes_bytes / small.nodes_bytes,
        gateway_bytes_each: (large.gateways_bytes - small.gateways_bytes) / more,
        nodes_bytes_each: (large.nodes_bytes - small.nodes_bytes) / more,
        turns,
    };
    let unit = format!("times that with {few}");
    let goal = |what: &str, found: f64| {
        Goal::below(&format!("{what} of the nodes with {many} connections"), TIMES_WITH_MANY, found, &unit)
    };
    let levels = || figures.turns.iter().map(|turn| turn.level);
    let goals = vec![
        goal("CPU time", figures.nodes_cpu_times),
        goal("memory", figures.nodes_memory_times),
        Goal::none_of("listeners behind the end of the log", levels().map(|level| level.behind).sum()),
        Goal::none_of("events that a listener missed", levels().map(|level| level.missed).sum()),
    ];
    Ok(DrillReport { drill: "gateways", figures, wrong, goals })
}

/// Connects the users of these tokens at new gateways, and measures while the `listeners` among them receive messages.
async fn take_turn(
    args: &GatewaysArgs,
    run_id: &str,
    cluster: &LocalCluster,
    (tokens, listeners): (&[String], &[&[String]]),
    wrong: &mut Wrong,
) -> anyhow::Result<GatewaysTurn> {
    let mut gateways = Vec::new();
    for _ in 0..args.gateways {
        gateways.push(cluster.start_gateway().await?);
    }
    let urls: NodeUrls = gateways.iter().map(LocalNode::url).collect::<Vec<_>>().join(",").parse()?;
    let mut holders = HolderGroup::start(&urls, AT_ONCE)?;
    for some in tokens.chunks(ORDERED_AT_ONCE * args.gateways) {
        wrong.add_complaints(&holders.open(HeldKind::WebSocket, some).await?.complaints);
    }
    let talkers = Talkers::begin(&urls, run_id, listeners).await?;
    tokio::time::sleep(args.warm_up).await;
    let node_urls = cluster.nodes(NODES)?;
    wait_until_seen(&node_urls.iter().chain(urls.iter()).collect::<Vec<_>>()).await?;

    let pids: Vec<u32> =
        cluster.pids().into_iter().chain(gateways.iter().filter_map(LocalNode::pid)).collect();
    let from = Instant::now();
    let mut nodes = watch(&pids, args.duration).await.context("a node or a gateway has ended")?;
    let to = Instant::now();
    let stores = cluster.store_bytes().await.context("a node does not say what its stores keep")?;
    let talked = talkers.end(&[(from, to)]).await?;
    let listeners = listeners.iter().map(|some| some.len() as u64).sum();
    let level = Level::wait(&mut holders, &talked.ends, listeners).await?;
    wrong.add_complaints(&holders.complaints());
    let acks = talked.acks.first().copied().unwrap_or_default();
    let (messages_per_s, of_gateways) =
        (acks.count as f64 / (to - from).as_secs_f64(), nodes.split_off(NODES));
    Ok(GatewaysTurn {
        connections: tokens.len(),
        messages_per_s,
        acks,
        nodes,
        gateways: of_gateways,
        stores_bytes: stores.into_iter().sum(),
        level,
    })
}

/// Waits until it is stored when the devices were last seen. These writes are a cost of connecting, and follow it slowly.
pub(super) async fn wait_until_seen(urls: &[&str]) -> anyhow::Result<()> {
    let began = Instant::now();
    while counted(urls.iter().copied(), "madang_devices_seen_waiting").await != Some(0) {
        ensure!(
            began.elapsed() < SEEN_WITHIN,
            "last seen times still wait to be stored after {SEEN_WITHIN:?}"
        );
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    Ok(())
}

/// Waits for so long, and returns what each of these processes has used.
async fn watch(pids: &[u32], duration: Duration) -> Option<Vec<ProcessUse>> {
    let before: Vec<Duration> = pids.iter().copied().map(cpu_time).collect::<Option<_>>()?;
    let began = Instant::now();
    tokio::time::sleep(duration).await;
    let used = |(pid, before): (&u32, Duration)| {
        let cores = cpu_time(*pid)?.saturating_sub(before).div_duration_f64(began.elapsed());
        Some(ProcessUse { cpu_percent: 100.0 * cores, memory_bytes: memory_bytes(*pid)? })
    };
    pids.iter().zip(before).map(used).collect()
}

impl MeanUse {
    fn of(turns: &[GatewaysTurn], connections: usize) -> Self {
        let alike = || turns.iter().filter(move |turn| turn.connections == connections);
        let mean = |sum: fn(&GatewaysTurn) -> f64| alike().map(sum).sum::<f64>() / alike().count() as f64;
        Self {
            nodes_cpu_percent: mean(|turn| turn.nodes.iter().map(|used| used.cpu_percent).sum()),
            nodes_bytes: mean(|turn| turn.nodes.iter().map(|used| used.memory_bytes as f64).sum()),
            gateways_bytes: mean(|turn| turn.gateways.iter().map(|used| used.memory_bytes as f64).sum()),
        }
    }
}

impl DrillFigures for GatewaysFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let (mut rows, mut loads) = (Vec::new(), Vec::new());
        for (number, turn) in (1..).zip(&self.turns) {
            let label = format!("turn {number}, {} connections", turn.connections);
            for (kind, processes) in [("node", &turn.nodes), ("gateway", &turn.gateways)] {
                rows.extend((1..).zip(processes).map(|(number, used)| {
                    row(format!("{label}, {kind} {number}"))
                        .figure("CPU", used.cpu_percent, "% of a core")
                        .megabytes("memory", used.memory_bytes)
                }));
            }
            let load = row(label).figure("messages", turn.messages_per_s, "/s").times("ack", &turn.acks);
            loads.push(load.megabytes("caches of the nodes' stores", turn.stores_bytes));
        }
        rows.append(&mut loads);
        let connections: Vec<String> =
            self.turns.iter().take(2).map(|turn| turn.connections.to_string()).collect();
        rows.push(
            row(format!("from {} connections", connections.join(" to ")))
                .figure("CPU of the nodes", self.nodes_cpu_times, "times")
                .figure("memory of the nodes", self.nodes_memory_times, "times")
                .figure("each at its gateway", self.gateway_bytes_each / 1024.0, "KiB")
                .figure("each at the nodes", self.nodes_bytes_each / 1024.0, "KiB")
                .headline(&[
                    "CPU of the nodes",
                    "memory of the nodes",
                    "each at its gateway",
                    "each at the nodes",
                ]),
        );
        rows
    }
}
