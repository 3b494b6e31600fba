//! Drill `cost`: the same load on one node and on three of the same machine, then nodes without any load.

use std::time::Duration;

use clap::Args;
use serde::Serialize;

use super::DrillSetting;
use super::all_clients::CrowdArgs;
use super::chat_load::ChatLoad;
use super::faults::Wrong;
use super::report::{DrillFigures, DrillReport, FigureRow, row};
use crate::chat::{self, ChatOptions, ChatReport, Load, Plan};
use crate::flag_values::whole_seconds;
use crate::goal::Goal;
use crate::local::LocalCluster;
use crate::process::{file_memory_bytes, memory_bytes};
use crate::report::count;

/// The goal for a node with nothing to do, in percent of a core.
const IDLE_PERCENT: f64 = 3.0;
/// The goal for a send on three nodes: so many times the CPU time that it takes on one.
const RING_TIMES: f64 = 2.5;
/// How long the nodes may calm down.
const CALM: Duration = Duration::from_secs(5);

#[derive(Debug, Args)]
pub struct CostArgs {
    /// Seconds of each load that are not measured
    #[arg(long, default_value = "3", value_name = "S", value_parser = whole_seconds(0..=600))]
    warm_up: Duration,
    /// Seconds for which each load is measured
    #[arg(long, default_value = "10", value_name = "S", value_parser = whole_seconds(1..=600))]
    duration: Duration,
    /// Seconds for which the idle nodes are measured
    #[arg(long, default_value = "20", value_name = "S", value_parser = whole_seconds(1..=600))]
    idle: Duration,
    #[command(flatten)]
    crowd: CrowdArgs,
}

/// One load on one size of cluster.
#[derive(Debug, Clone, Serialize)]
pub struct LoadReport {
    pub nodes: usize,
    /// `closed` or `open`.
    pub loop_kind: &'static str,
    pub chat: ChatReport,
}

/// Nodes with nothing to do.
#[derive(Debug, Clone, Serialize)]
pub struct IdleReport {
    pub nodes: usize,
    /// CPU of each, in percent of a core.
    pub cpu_percent: Vec<f64>,
    /// Memory of each before anybody came.
    pub fresh_bytes: Vec<u64>,
    /// Of that, files that the kernel can drop, above all the program.
    pub fresh_file_bytes: Vec<u64>,
    /// Memory of each after the loads.
    pub used_bytes: Vec<u64>,
}

#[derive(Debug, Clone, Serialize)]
pub struct CostFigures {
    /// Users, each with a socket and, in the closed loop, a message under way.
    pub users: usize,
    pub room_size: usize,
    pub text_bytes: usize,
    pub loads: Vec<LoadReport>,
    /// Without any load.
    pub idle: Vec<IdleReport>,
}

pub async fn run(args: &CostArgs, setting: &DrillSetting) -> anyhow::Result<DrillReport<CostFigures>> {
    let (mut loads, mut idle, mut wrong) = (Vec::new(), Vec::new(), Wrong::default());
    let CrowdArgs { text_bytes, command_timeout, .. } = args.crowd;
    // Everybody sends.
    let plan = Plan { senders: args.crowd.sockets, ..args.crowd.plan() };
    for nodes in [1, 3] {
        let cluster = setting.start(nodes, &[]).await?;
        idle.push(rest(&cluster, args).await?);
        for (loop_kind, letter, load) in [
            ("closed", 'c', Load::Closed { in_flight: 1 }),
            ("open", 'o', Load::Open { rate: args.crowd.rate }),
        ] {
            let load = ChatLoad { letter, plan, load, warm_up: args.warm_up, duration: args.duration };
            let options = ChatOptions { text_bytes, command_timeout, ..load.options(setting, &cluster)? };
            let chat = chat::run(&options).await?;
            eprintln!("{nodes} nodes, {loop_kind} loop: {:.0} acks/s", chat.acks_per_s);
            wrong.add_chat(&chat);
            loads.push(LoadReport { nodes, loop_kind, chat });
        }
        if let Some(idle) = idle.last_mut() {
            idle.used_bytes = memory_of_all(&cluster);
        }
    }
    let busiest = idle.iter().flat_map(|idle| &idle.cpu_percent).copied().fold(0.0, f64::max);
    let mut goals = vec![Goal::below("CPU of an idle node", IDLE_PERCENT, busiest, "% of a core")];
    let mut closed = loads.iter().filter(|load| load.loop_kind == "closed");
    let mut cpu = || closed.next()?.chat.server_cpu_s_per_million_acks;
    if let (Some(one), Some(three)) = (cpu(), cpu()) {
        goals.push(Goal::below("CPU of a send on three nodes", RING_TIMES, three / one, "times that on one"));
    }
    let figures = CostFigures { users: plan.users, room_size: plan.room_size, text_bytes, loads, idle };
    Ok(DrillReport { drill: "cost", figures, wrong, goals })
}

/// Watches nodes that have nothing to do.
async fn rest(cluster: &LocalCluster, args: &CostArgs) -> anyhow::Result<IdleReport> {
    tokio::time::sleep(CALM).await;
    let cpu_percent: Vec<f64> =
        cluster.watch_cores(args.idle).await?.iter().map(|cores| 100.0 * cores).collect();
    let fresh_bytes = memory_of_all(cluster);
    let fresh_file_bytes = cluster.pids().into_iter().filter_map(file_memory_bytes).collect();
    let (nodes, used_bytes) = (cpu_percent.len(), fresh_bytes.clone());
    Ok(IdleReport { nodes, cpu_percent, fresh_bytes, fresh_file_bytes, used_bytes })
}

fn memory_of_all(cluster: &LocalCluster) -> Vec<u64> {
    cluster.pids().into_iter().filter_map(memory_bytes).collect()
}

impl DrillFigures for CostFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let loads = self.loads.iter().map(|LoadReport { nodes, loop_kind, chat }| {
            row(format!("{}, {loop_kind} loop", count(*nodes, "node")))
                .figure("acks", chat.acks_per_s, "/s")
                .figure("deliveries", chat.heard_per_s, "/s")
                .times("ack", &chat.send)
                .figure("CPU/ack", chat.server_cpu_s_per_million_acks, "µs")
                .figure("CPU/delivery", chat.server_cpu_s_per_million_heard, "µs")
                .figure("raft/ack", chat.link_raft_bytes_per_ack, "B")
                .figure("bulk/ack", chat.link_bulk_bytes_per_ack, "B")
                .figure("client CPU/ack", chat.own_cpu_s_per_million_acks, "µs")
                .headline(if *loop_kind == "closed" { &["acks", "CPU/ack"] } else { &[] })
        });
        let idle = self.idle.iter().flat_map(|idle| {
            idle.cpu_percent.iter().enumerate().map(move |(node, percent)| {
                let mb = |bytes: &[u64]| bytes.get(node).map(|bytes| *bytes as f64 / 1e6);
                row(format!("idle node {} of {}", node + 1, idle.nodes))
                    .figure("CPU", *percent, "% of a core")
                    .figure("fresh memory", mb(&idle.fresh_bytes), "MB")
                    .figure("of which program files", mb(&idle.fresh_file_bytes), "MB")
                    .figure("memory after the loads", mb(&idle.used_bytes), "MB")
                    .headline(if idle.nodes == 1 {
                        &["CPU", "fresh memory", "of which program files"]
                    } else {
                        &["CPU"]
                    })
            })
        });
        loads.chain(idle).collect()
    }
}
