//! Drill `life`: messages at a fixed rate to direct rooms and groups, in which four of five recipients are offline with
//! a phone. Do the notifications keep up, what does a message cost, and what happens to the nodes' memory?

mod circle;

mod report;

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use clap::Args;
use futures_util::{StreamExt, TryStreamExt};
use tokio::task::JoinSet;

use super::DrillSetting;
use super::faults::Wrong;
use super::push_service::{PushServiceStub, StubArgs};
use super::report::DrillReport;
use super::setting::QUICK_SETUP;
use crate::client::{HttpClient, NodeUrls};
use crate::flag_values::{number, rate, whole_seconds};
use crate::local::LocalCluster;
use crate::meters::backlog_ages;
use crate::process::{file_memory_bytes, memory_bytes};
use crate::scenario::Crowd;
use circle::{Circle, LifeLoad, OFFLINE_OF_FIVE};
pub use report::{LifeFigures, LifePeriod};

const PATIENCE: Duration = Duration::from_secs(60);
/// Requests at the same time during the set-up.
const AT_ONCE: usize = 64;

#[derive(Debug, Args)]
pub struct LifeArgs {
    /// Nodes of the cluster
    #[arg(long, default_value_t = 3, value_name = "N", value_parser = number(1..=12))]
    pub nodes: usize,
    /// Shards of the cluster; without this flag the nodes decide
    #[arg(long, value_name = "N", value_parser = number(1..=1_024))]
    pub shards: Option<usize>,
    /// Groups, each with people of its own
    #[arg(long, default_value_t = 300, value_name = "N", value_parser = number(1..=5_000))]
    pub groups: usize,
    /// Recipients of a message to a group: a multiple of 5
    #[arg(long, default_value_t = 5, value_name = "N", value_parser = number(5..=95))]
    pub recipients: usize,
    /// Messages a second, of all senders together
    #[arg(long, default_value_t = 1_000.0, value_name = "R", value_parser = rate)]
    pub rate: f64,
    /// The share of the messages that go to direct rooms
    #[arg(long, default_value_t = 70, value_name = "PERCENT", value_parser = number(0..=100))]
    pub direct_percent: usize,
    /// Only send: no typing and no read receipts, and nobody comes or goes
    #[arg(long)]
    pub only_messages: bool,
    /// Seconds of load. The drill does not wait for a backlog afterwards
    #[arg(long, default_value = "120", value_name = "S", value_parser = whole_seconds(1..=86_400))]
    pub duration: Duration,
    /// Rows into which the report divides that time
    #[arg(long, default_value_t = 12, value_name = "N", value_parser = clap::value_parser!(u32).range(2..=1_000))]
    pub periods: u32,
}

pub async fn run(args: &LifeArgs, setting: &DrillSetting) -> anyhow::Result<DrillReport<LifeFigures>> {
    ensure!(args.recipients.is_multiple_of(5), "--recipients must be a multiple of 5");
    let service = PushServiceStub::start(StubArgs::PROMPT).await?;
    let shards = args.shards.map(|shards| shards.to_string());
    let mut settings = Vec::from_iter(shards.as_deref().map(|shards| ("MADANG_RAFT__SHARDS", shards)));
    settings.extend(service.settings());
    settings.extend(QUICK_SETUP);
    let cluster = setting.start(args.nodes, &settings).await?;
    let nodes = cluster.nodes(args.nodes)?;
    let members = 1 + args.recipients;
    let online = members - args.recipients / 5 * OFFLINE_OF_FIVE;
    let http = HttpClient::among(&nodes, PATIENCE)?;
    let crowd = Crowd::gather(http, &setting.run_id, args.groups * members, AT_ONCE).await?;
    let founding = (0..args.groups).map(|group| Circle::found(&crowd, group * members, members, online));
    let circles: Vec<Circle> = futures_util::stream::iter(founding).buffered(AT_ONCE).try_collect().await?;

    let senders = args.groups * online;
    let (cpu_before, begun) = (cluster.cpu_total()?, Instant::now());
    let load = Arc::new(LifeLoad {
        nodes: nodes.clone(),
        tokens: crowd.into_tokens(),
        every: Duration::from_secs_f64(senders as f64 / args.rate),
        direct_percent: args.direct_percent,
        only_messages: args.only_messages,
        counts: parking_lot::Mutex::default(),
    });
    let mut talking = JoinSet::new();
    for circle in circles.into_iter().map(Arc::new) {
        for member in 0..online {
            let first_due = begun + Duration::from_secs_f64(talking.len() as f64 / args.rate);
            talking.spawn(Arc::clone(&circle).talk(member, first_due, Arc::clone(&load)));
        }
    }
    let (mut periods, mut cpu_so_far, mut since) = (Vec::new(), cpu_before, begun);
    for number in 1..=args.periods {
        tokio::time::sleep_until((begun + args.duration * number / args.periods).into()).await;
        let (cpu, now) = (cluster.cpu_total()?, Instant::now());
        let times = [now - begun, now - since, cpu.saturating_sub(cpu_so_far)];
        periods.push(end_period(times, &cluster, &nodes, &load, &service).await?);
        (cpu_so_far, since) = (cpu, now);
    }
    talking.shutdown().await;
    let figures = LifeFigures { periods };
    Ok(DrillReport { drill: "life", goals: figures.goals(args.rate), figures, wrong: Wrong::default() })
}

/// Takes the counts of a period, and reads the state of the nodes at its end.
async fn end_period(
    [end, length, cpu]: [Duration; 3],
    cluster: &LocalCluster,
    nodes: &NodeUrls,
    load: &LifeLoad,
    service: &PushServiceStub,
) -> anyhow::Result<LifePeriod> {
    let (counts, notifications) = (std::mem::take(&mut *load.counts.lock()), service.take_delays());
    if let Some(error) = &counts.first_error {
        eprintln!("{} requests failed before {:.0} s; the first: {error}", counts.failed, end.as_secs_f64());
    }
    let memory = |pid: u32| {
        let all = memory_bytes(pid)?;
        Some((all, all.saturating_sub(file_memory_bytes(pid)?)))
    };
    let largest = cluster.pids().into_iter().filter_map(memory).max();
    let (memory_bytes, heap_bytes) = largest.context("no memory of processes on this machine")?;
    Ok(LifePeriod {
        end_s: end.as_secs_f64(),
        seconds: length.as_secs_f64(),
        cpu_seconds: cpu.as_secs_f64(),
        acks: counts.acks.summary(),
        failed: counts.failed,
        to_phones: counts.to_phones,
        notifications,
        memory_bytes,
        heap_bytes,
        store_bytes: cluster.store_bytes().await.and_then(|bytes| bytes.into_iter().max()),
        backlog_s: backlog_ages(nodes.iter()).await,
    })
}
