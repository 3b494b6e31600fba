//! Drill `scale`: the same loads on clusters of more and more nodes. What idle nodes use is taken off each figure.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::Context;
use clap::Args;
use serde::Serialize;

use super::DrillSetting;
use super::chat_load::ChatLoad;
use super::faults::Wrong;
use super::report::{DrillFigures, DrillReport, FigureRow, row};
use crate::chat::{self, ChatOptions, ChatReport, Load, Plan};
use crate::client::ClientRoomKind;
use crate::flag_values::{number, rate, whole_seconds};
use crate::goal::Goal;
use crate::local::LocalCluster;
use crate::meters::LinkBytes;
use crate::page::{Across, plot};
use crate::scenario::{Chart, ChartLine};

/// Each load: its name, the letter of its users, and the kind and size of its rooms.
const LOADS: [(&str, char, ClientRoomKind, usize); 2] =
    [("direct rooms", 'd', ClientRoomKind::Direct, 2), ("rooms of 10", 'r', ClientRoomKind::Open, 10)];
/// How long new nodes may calm down, and how long a load lasts before it counts.
const WARM_UP: Duration = Duration::from_secs(2);
/// The goals for direct rooms on the most nodes, in times the figures on the fewest.
const CPU_TIMES: f64 = 1.2;
const BYTES_TIMES: f64 = 0.5;

#[derive(Debug, Args)]
pub struct ScaleArgs {
    /// The sizes of the clusters, which are measured one after the other
    #[arg(long, default_value = "3,6,12", value_name = "N,…", value_delimiter = ',', value_parser = number(2..=64))]
    nodes: Vec<usize>,
    /// Shards of each cluster
    #[arg(long, default_value_t = 12, value_name = "N", value_parser = number(1..=1_024))]
    shards: usize,
    /// Users, spread over all nodes; all of them send
    #[arg(long, default_value_t = 1_000, value_name = "N", value_parser = number(10..=18_000))]
    people: usize,
    /// Messages per second in total
    #[arg(long, default_value_t = 300.0, value_name = "R", value_parser = rate)]
    rate: f64,
    /// Seconds for which the idle nodes and each load are measured
    #[arg(long, default_value = "7", value_name = "S", value_parser = whole_seconds(1..=600))]
    duration: Duration,
    /// Write plots into this folder
    #[arg(long, value_name = "FOLDER")]
    plots: Option<PathBuf>,
}

/// One load on one cluster.
#[derive(Debug, Clone, Serialize)]
pub struct ScalePoint {
    pub load: &'static str,
    pub nodes: usize,
    /// CPU time of all nodes for a message.
    pub cpu_us: f64,
    /// What a node receives from the others for a message, as a mean over the nodes.
    pub received_bytes: f64,
    /// The share of the busiest node in the CPU time.
    pub busiest_percent: f64,
    /// What a node uses when idle, in percent of a core, as a mean over the nodes.
    pub idle_percent: f64,
    /// The load as it was measured.
    pub chat: ChatReport,
}

#[derive(Debug, Clone, Serialize)]
pub struct ScaleFigures {
    /// Shards of each cluster.
    pub shards: usize,
    /// For each load its figures, cluster by cluster.
    pub loads: [Vec<ScalePoint>; 2],
}

/// What nodes without clients use.
struct IdleUse {
    /// Of each.
    cores: Vec<f64>,
    /// Between all of them.
    bytes_per_s: f64,
}

pub async fn run(args: &ScaleArgs, setting: &DrillSetting) -> anyhow::Result<DrillReport<ScaleFigures>> {
    let (mut wrong, mut loads) = (Wrong::default(), [Vec::new(), Vec::new()]);
    for nodes in args.nodes.iter().copied() {
        let cluster = setting.start(nodes, &[("MADANG_RAFT__SHARDS", &args.shards.to_string())]).await?;
        let idle = IdleUse::watch(&cluster, args.duration).await?;
        for ((name, letter, room_kind, room_size), points) in LOADS.into_iter().zip(&mut loads) {
            eprintln!("{nodes} nodes, {name}");
            let (plan, load) = (Plan::new(args.people, room_size, None), Load::Open { rate: args.rate });
            let load = ChatLoad { letter, plan, load, warm_up: WARM_UP, duration: args.duration };
            let (options, command_timeout) = (load.options(setting, &cluster)?, Duration::from_secs(10));
            let chat =
                chat::run(&ChatOptions { room_kind, sign_ups_at_once: 32, command_timeout, ..options })
                    .await?;
            wrong.add_chat(&chat);
            points.push(idle.taken_off(name, chat)?);
        }
    }
    let [direct, _] = &loads;
    let goals = match direct.as_slice() {
        [first, .., last] => {
            let (on, unit) = (format!("on {} nodes", last.nodes), format!("times that on {}", first.nodes));
            let bytes_times = last.received_bytes / first.received_bytes;
            vec![
                Goal::below(
                    &format!("CPU of a direct message {on}"),
                    CPU_TIMES,
                    last.cpu_us / first.cpu_us,
                    &unit,
                ),
                Goal::below(&format!("what a node receives for it {on}"), BYTES_TIMES, bytes_times, &unit),
            ]
        }
        _ => Vec::new(),
    };
    let figures = ScaleFigures { shards: args.shards, loads };
    if let Some(folder) = &args.plots {
        figures.draw(folder).with_context(|| format!("cannot write the plots into {}", folder.display()))?;
    }
    Ok(DrillReport { drill: "scale", figures, wrong, goals })
}

impl IdleUse {
    async fn watch(cluster: &LocalCluster, duration: Duration) -> anyhow::Result<Self> {
        let nodes = cluster.nodes(cluster.len())?;
        let sent =
            async || LinkBytes::of_all(nodes.iter()).await.context("a node does not serve its metrics");
        tokio::time::sleep(WARM_UP).await;
        let (before, begun) = (sent().await?, Instant::now());
        let cores = cluster.watch_cores(duration).await?;
        let bytes = (sent().await? - before).total();
        Ok(Self { cores, bytes_per_s: bytes as f64 / begun.elapsed().as_secs_f64() })
    }

    fn taken_off(&self, load: &'static str, chat: ChatReport) -> anyhow::Result<ScalePoint> {
        let sent =
            chat.link_raft_bytes_per_ack.zip(chat.link_bulk_bytes_per_ack).map(|(raft, bulk)| raft + bulk);
        let sent = sent.context("no message was acknowledged, or a node does not tell its metrics")?;
        let (nodes, seconds) = (self.cores.len(), chat.measured_ms as f64 / 1e3);
        let cores: Vec<f64> = chat
            .cpu_s_by_server
            .iter()
            .zip(&self.cores)
            .map(|(cpu_s, idle)| cpu_s / seconds - idle)
            .collect();
        let all_cores: f64 = cores.iter().sum();
        Ok(ScalePoint {
            load,
            nodes,
            cpu_us: 1e6 * all_cores / chat.acks_per_s,
            // What one node sends, another one receives.
            received_bytes: (sent - self.bytes_per_s / chat.acks_per_s) / nodes as f64,
            busiest_percent: 100.0 * cores.iter().copied().fold(0.0, f64::max) / all_cores,
            idle_percent: 100.0 * self.cores.iter().sum::<f64>() / nodes as f64,
            chat,
        })
    }
}

impl ScaleFigures {
    /// A plot for each figure, with a line for each load.
    fn draw(&self, folder: &Path) -> anyhow::Result<()> {
        std::fs::create_dir_all(folder)?;
        let draw = |name: &str, title: &str, unit: &str, figure: fn(&ScalePoint) -> f64| {
            let lines = LOADS.iter().zip(&self.loads).map(|((name, ..), points)| ChartLine {
                name: (*name).to_owned(),
                points: points.iter().map(|point| (point.nodes as f64, figure(point))).collect(),
            });
            let [title, unit, across] = [title, unit, "nodes"].map(str::to_owned);
            let drawn = plot(&Chart { title, unit, across, lines: lines.collect() }, Across::Even);
            let file = folder.join(format!("scale-{name}.svg"));
            anyhow::Ok(std::fs::write(file, drawn.context("there is no point to draw")?)?)
        };
        draw("cpu", "CPU of a message", "µs", |point| point.cpu_us)?;
        draw("bytes", "What a node receives for a message", "bytes", |point| point.received_bytes)?;
        draw("busiest", "Share of the busiest node", "%", |point| point.busiest_percent)?;
        eprintln!("the plots are in {}", folder.display());
        Ok(())
    }
}

impl DrillFigures for ScaleFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let of_point = |point: &ScalePoint| {
            row(format!("{} on {} nodes", point.load, point.nodes))
                .figure("acks", point.chat.acks_per_s, "/s")
                .times("ack", &point.chat.intended)
                .figure("CPU/message", point.cpu_us, "µs")
                .figure("a node receives", point.received_bytes, "B")
                .figure("busiest node", point.busiest_percent, "%")
                .figure("an idle node", point.idle_percent, "% of a core")
                .headline(&["CPU/message", "a node receives", "busiest node"])
        };
        self.loads.iter().flatten().map(of_point).collect()
    }
}
