//! The loads on madang: the scenario `chat` or `live-stream` on new nodes.

use std::fs::File;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use serde::Deserialize;
use serde::de::DeserializeOwned;

use super::figures::{PeerTurn, PeerWaits, idle_cores};
use super::loads::{PeerListeners, PeerRun, TEXT_BYTES};
use crate::chat::{Load, Plan};
use crate::latency::LatencySummary;
use crate::local::{KeepFiles, LocalAddress, LocalCluster};
use crate::process::ended_children_cpu_time;
use crate::program::{self, loadtest};
use crate::scenario::Record;
use crate::search::wait_indexed;

/// Five seconds after its start a node does some work once, which is no cost of the messages.
const SETTLED_AFTER: Duration = Duration::from_secs(6);

/// What is read of a chat's report.
#[derive(Deserialize)]
struct PeerChat {
    acked: u64,
    send: PeerWaits,
    hear: PeerWaits,
    server_cpu_s_before: f64,
    server_cpu_s_per_million_acks: f64,
    own_cpu_s_per_million_acks: f64,
}

/// The report of a scenario that ran as a process of its own.
struct PeerReport<T> {
    read: T,
    is_faulty: bool,
}

/// Starts nodes of this program with empty folders, and puts the load on them.
pub(super) async fn measure(
    run: PeerRun,
    madang: &Path,
    logs: Option<&Path>,
    addresses: &[LocalAddress],
) -> anyhow::Result<PeerTurn> {
    match run.load.listeners {
        PeerListeners::Members => measure_members(run, madang, logs, addresses).await,
        PeerListeners::Watchers => measure_watchers(run, madang, addresses).await,
    }
}

/// Measures with members, whoever the load's listeners are.
pub(super) async fn measure_members(
    run: PeerRun,
    madang: &Path,
    logs: Option<&Path>,
    addresses: &[LocalAddress],
) -> anyhow::Result<PeerTurn> {
    let mut cluster = start(run, madang, addresses).await?;
    let mut command = scenario_at(&chat_words(run), &cluster)?;
    if let Some(logs) = logs {
        command.arg("--words").arg(logs);
    }
    let PeerReport { read: chat, is_faulty } = report_of::<PeerChat>(command, madang).await?;
    let whole = if run.tells_cpu() { finish(&mut cluster, chat.send.count).await? } else { Duration::ZERO };
    let busy_us = (chat.server_cpu_s_per_million_acks + chat.own_cpu_s_per_million_acks) * chat.acked as f64;
    Ok(PeerTurn {
        lasts: run.lasts,
        acks: chat.send,
        deliveries: chat.hear,
        room_size: run.load.plan.room_size,
        cpu: whole.saturating_sub(Duration::try_from_secs_f64(chat.server_cpu_s_before)?),
        idle_cores: idle_cores(Duration::try_from_secs_f64(busy_us / 1e6)?, run.lasts),
        is_faulty,
        ..PeerTurn::default()
    })
}

async fn measure_watchers(
    run: PeerRun,
    madang: &Path,
    addresses: &[LocalAddress],
) -> anyhow::Result<PeerTurn> {
    let Load::Open { rate } = run.pace else { bail!("watchers are measured at a fixed rate") };
    let mut cluster = start(run, madang, addresses).await?;
    let watchers = run.load.plan.room_size;
    let words = format!(
        "live-stream --watchers {watchers} --arrive 3 --rate {rate} --text-bytes {TEXT_BYTES} --duration {} \
         --joins 0 --hearts 0 --normal-rooms 0 --calm 0",
        run.lasts.as_secs()
    );
    let report = report_of::<Record>(scenario_at(&words, &cluster)?, madang).await?;
    let value = |name: &str| {
        let found = report.read.figures.iter().find(|figure| figure.name == name);
        found.map(|figure| figure.value).with_context(|| format!("the report of the watchers lacks `{name}`"))
    };
    let acks = LatencySummary { count: rounded(value("messages")?), ..LatencySummary::default() };
    let deliveries = LatencySummary {
        count: rounded(value("deliveries")?),
        p50_us: rounded(value("delivery p50")? * 1e3),
        p99_us: rounded(value("delivery p99")? * 1e3),
        ..LatencySummary::default()
    };
    let cpu_before = Duration::try_from_secs_f64(value("servers' CPU time before the messages")?)?;
    Ok(PeerTurn {
        lasts: run.lasts,
        acks: acks.into(),
        deliveries: deliveries.into(),
        room_size: watchers,
        cpu: finish(&mut cluster, acks.count).await?.saturating_sub(cpu_before),
        is_faulty: report.is_faulty,
        ..PeerTurn::default()
    })
}

async fn start(run: PeerRun, madang: &Path, addresses: &[LocalAddress]) -> anyhow::Result<LocalCluster> {
    let mut cluster =
        LocalCluster::prepare_at(madang, addresses.to_vec(), KeepFiles::No, &run.load.node_settings())?;
    cluster.start_all().await?;
    tokio::time::sleep(SETTLED_AFTER).await;
    Ok(cluster)
}

/// The command that runs the scenario of these words against the cluster.
fn scenario_at(words: &str, cluster: &LocalCluster) -> anyhow::Result<Command> {
    let urls: Vec<String> = cluster.nodes(cluster.len())?.iter().map(str::to_owned).collect();
    let pids: Vec<String> = cluster.pids().iter().map(|pid| format!("--server-pid {pid}")).collect();
    let words = format!("{words} --sign-ups 16 --ramp 2000 --url {} {}", urls.join(","), pids.join(" "));
    let words: Vec<String> = words.split(' ').map(str::to_owned).collect();
    loadtest(&words)
}

async fn report_of<T: DeserializeOwned>(
    mut command: Command,
    madang: &Path,
) -> anyhow::Result<PeerReport<T>> {
    let folder = tempfile::tempdir()?;
    let (report, log) = (folder.path().join("report.json"), folder.path().join("scenario.log"));
    let out = File::create(&log)?;
    command.arg("--report-json").arg(&report).stdout(out.try_clone()?).stderr(out);
    let status = program::run(&mut command).await?;
    if !status.success() {
        eprint!("{}", std::fs::read_to_string(&log)?);
    }
    // With 1 it has found a fault, and measured all the same.
    ensure!(matches!(status.code(), Some(0 | 1)), "the load on {} ended with {status}", madang.display());
    let read = serde_json::from_slice(&std::fs::read(&report)?)
        .context("the scenario's report lacks a figure; was no message acknowledged?")?;
    Ok(PeerReport { read, is_faulty: !status.success() })
}

#[expect(clippy::cast_possible_truncation, reason = "counts and microseconds are far below 2^64")]
fn rounded(value: f64) -> u64 {
    value.round() as u64
}

/// Lets the index catch up and stops the nodes, which commits it and flushes the rows. Answers all their CPU time.
async fn finish(cluster: &mut LocalCluster, messages: u64) -> anyhow::Result<Duration> {
    wait_indexed(&cluster.nodes(cluster.len())?, Some(0), usize::try_from(messages)?).await?;
    let others = ended_children_cpu_time()?;
    cluster.stop_all().await?;
    Ok(ended_children_cpu_time()?.saturating_sub(others))
}

fn chat_words(run: PeerRun) -> String {
    let Plan { users, room_size, senders, rooms_each } = run.load.plan;
    let pace = match run.pace {
        Load::Open { rate } => format!("--rate {rate}"),
        Load::Closed { in_flight } => format!("--closed-loop --in-flight {in_flight}"),
    };
    format!(
        "chat --users {users} --room-size {room_size} --rooms-each {rooms_each} --senders {senders} {pace} \
         --text-bytes {TEXT_BYTES} --warm-up {} --duration {} --hear-rows-every 1000",
        run.warm_up().as_secs(),
        run.lasts.as_secs()
    )
}
