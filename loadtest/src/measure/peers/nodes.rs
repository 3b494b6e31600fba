//! The loads on madang: the scenario `chat` on new nodes.

use std::fs::File;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, ensure};
use serde::Deserialize;

use super::figures::{PeerTurn, PeerWaits, idle_cores};
use super::loads::{PeerRun, TEXT_BYTES};
use crate::chat::{Load, Plan};
use crate::local::{KeepFiles, LocalAddress, LocalCluster};
use crate::process::ended_children_cpu_time;
use crate::program::{self, loadtest};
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

/// Starts nodes of this program with empty folders, and puts the load on them.
pub(super) async fn measure(
    run: PeerRun,
    madang: &Path,
    logs: Option<&Path>,
    addresses: &[LocalAddress],
) -> anyhow::Result<PeerTurn> {
    let mut cluster =
        LocalCluster::prepare_at(madang, addresses.to_vec(), KeepFiles::No, &run.load.node_settings())?;
    cluster.start_all().await?;
    tokio::time::sleep(SETTLED_AFTER).await;
    let folder = tempfile::tempdir()?;
    let (report, log) = (folder.path().join("chat.json"), folder.path().join("chat.log"));
    let mut command = loadtest(&words(run, &cluster)?)?;
    if let Some(logs) = logs {
        command.arg("--words").arg(logs);
    }
    let out = File::create(&log)?;
    command.arg("--report-json").arg(&report).stdout(out.try_clone()?).stderr(out);
    let status = program::run(&mut command).await?;
    if !status.success() {
        eprint!("{}", std::fs::read_to_string(&log)?);
    }
    // With 1 it has found a fault, and measured all the same.
    ensure!(matches!(status.code(), Some(0 | 1)), "the load on {} ended with {status}", madang.display());
    let chat: PeerChat = serde_json::from_slice(&std::fs::read(&report)?)
        .context("the chat's report lacks a figure; was no message acknowledged?")?;
    let whole = if run.tells_cpu() { finish(&mut cluster, chat.send.count).await? } else { Duration::ZERO };
    let busy_us = (chat.server_cpu_s_per_million_acks + chat.own_cpu_s_per_million_acks) * chat.acked as f64;
    Ok(PeerTurn {
        lasts: run.lasts,
        acks: chat.send,
        deliveries: chat.hear,
        room_size: run.load.plan.room_size,
        cpu: whole.saturating_sub(Duration::try_from_secs_f64(chat.server_cpu_s_before)?),
        idle_cores: idle_cores(Duration::try_from_secs_f64(busy_us / 1e6)?, run.lasts),
        is_faulty: !status.success(),
        ..PeerTurn::default()
    })
}

/// Lets the index catch up and stops the nodes, which commits it and flushes the rows. Answers all their CPU time.
async fn finish(cluster: &mut LocalCluster, messages: u64) -> anyhow::Result<Duration> {
    wait_indexed(&cluster.nodes(cluster.len())?, Some(0), usize::try_from(messages)?).await?;
    let others = ended_children_cpu_time()?;
    cluster.stop_all().await?;
    Ok(ended_children_cpu_time()?.saturating_sub(others))
}

fn words(run: PeerRun, cluster: &LocalCluster) -> anyhow::Result<Vec<String>> {
    let Plan { users, room_size, senders, rooms_each } = run.load.plan;
    let pace = match run.pace {
        Load::Open { rate } => format!("--rate {rate}"),
        Load::Closed { in_flight } => format!("--closed-loop --in-flight {in_flight}"),
    };
    let urls: Vec<String> = cluster.nodes(cluster.len())?.iter().map(str::to_owned).collect();
    let pids: Vec<String> = cluster.pids().iter().map(|pid| format!("--server-pid {pid}")).collect();
    let words = format!(
        "chat --users {users} --room-size {room_size} --rooms-each {rooms_each} --senders {senders} {pace} \
         --text-bytes {TEXT_BYTES} --warm-up {} --duration {} --hear-rows-every 1000 --sign-ups 16 --ramp 2000 \
         --url {} {}",
        run.warm_up().as_secs(),
        run.lasts.as_secs(),
        urls.join(","),
        pids.join(" ")
    );
    Ok(words.split(' ').map(str::to_owned).collect())
}
