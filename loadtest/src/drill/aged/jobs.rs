//! The cases that no client starts. Their bytes are counted outside the job: by the kernel, on the disk, or on the link.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use serde_json::{Value, json};

use super::copy::{AgedCopy, PATIENCE};
use super::{AgedDrill, AgedFigure, figure, megabytes};
use crate::accounts::patiently;
use crate::age::AgedFolder;
use crate::folder_size::folder_bytes;
use crate::goal::Goal;
use crate::meters::LinkBytes;
use crate::process::{ended_children_cpu_time, written_bytes};
use crate::search::wait_indexed;

const DELETIONS: usize = 100;
/// Purging has ended when the node writes less than so many bytes in so long.
const PURGE_ENDED: (u64, Duration) = (256 << 10, Duration::from_secs(10));
/// There is one new message for so many old ones before the second backup.
const NEW_EVERY: usize = 200;
const BREAKS: u64 = 3;
const JOB_ENDS_WITHIN: Duration = Duration::from_secs(3_600);
const LOOK_EVERY: Duration = Duration::from_millis(250);

pub(super) async fn purge(drill: &AgedDrill<'_>) -> anyhow::Result<Vec<AgedFigure>> {
    let [small, large] = &drill.folders;
    let written = tokio::try_join!(purged_bytes(drill, small), purged_bytes(drill, large))?;
    let written = megabytes(&format!("written in a day after {DELETIONS} deletions"), written.into());
    Ok(vec![written.percent_below(100.0, "the budget", drill.args.purge_bytes as f64 / 1e6)])
}

/// Does not wait for a day: after a restart all deletions are due, and the node purges until the day's budget is spent.
async fn purged_bytes(drill: &AgedDrill<'_>, folder: &AgedFolder) -> anyhow::Result<u64> {
    let mut copy = AgedCopy::start(folder, drill.setting).await?;
    let owners = copy.owners(DELETIONS).await?;
    for (number, owner) in (0..DELETIONS).zip(owners.iter().cycle()) {
        let first = json!({"room": owner.room(number / owners.len())?, "seq": 2});
        patiently(PATIENCE, || owner.connection.call::<Value>("delete", &first, PATIENCE)).await?;
    }
    drop(owners);
    wait_indexed(&copy.cluster.nodes(1)?, None, 0).await?;
    copy.cluster.stop(0).await?;
    let budget = drill.args.purge_bytes.to_string();
    let settings = [
        ("MADANG_STORAGE__SEARCH_PURGE_AFTER_MS", "0"),
        ("MADANG_STORAGE__SEARCH_PURGE_BYTES_PER_DAY", &*budget),
    ];
    copy.cluster.set(0, &settings)?;
    copy.cluster.start_first(1).await?;
    let written =
        || written_bytes(copy.pid()?).context("the kernel does not count the bytes that a process writes");
    let begun = Instant::now();
    loop {
        let before = written()?;
        tokio::time::sleep(PURGE_ENDED.1).await;
        if written()? - before < PURGE_ENDED.0 {
            return written();
        }
        ensure!(begun.elapsed() < JOB_ENDS_WITHIN, "the node still writes after {JOB_ENDS_WITHIN:?}");
    }
}

pub(super) async fn backup(drill: &AgedDrill<'_>) -> anyhow::Result<Vec<AgedFigure>> {
    let [small, large] = &drill.folders;
    let both = [two_backups(drill, small).await?, two_backups(drill, large).await?];
    let figures = |name: &str, costs: [(u64, f64); 2]| {
        (
            megabytes(name, costs.map(|cost| cost.0)),
            figure(&format!("{name}, CPU"), "s", costs.map(|cost| cost.1)),
        )
    };
    let (first_bytes, first_cpu) = figures("first backup", both.map(|[first, _]| first));
    let (bytes, cpu) = figures("backup after 0.5 % more", both.map(|[_, second]| second));
    let bytes = bytes.percent_below(3.0, "the first", first_bytes.large);
    let cpu = cpu.percent_below(10.0, "the first", first_cpu.large);
    Ok(vec![first_bytes, first_cpu, bytes, cpu])
}

async fn two_backups(drill: &AgedDrill<'_>, folder: &AgedFolder) -> anyhow::Result<[(u64, f64); 2]> {
    let copy = AgedCopy::start(folder, drill.setting).await?;
    let first = back_up(&copy).await?;
    let teams = copy.teams.len();
    for (team, owner) in copy.owners(teams).await?.into_iter().enumerate() {
        owner.send_all((team..folder.plan.messages / NEW_EVERY).step_by(teams)).await?;
    }
    Ok([first, back_up(&copy).await?])
}

/// By how many bytes the folder of backups grows, and the CPU seconds of the node and the command.
async fn back_up(copy: &AgedCopy) -> anyhow::Result<(u64, f64)> {
    copy.cluster.wait_quiet().await?;
    let backups = copy.home.path().join("backups");
    let cpu = || anyhow::Ok(copy.cluster.cpu_total()? + ended_children_cpu_time()?);
    let (bytes_before, cpu_before) = (if backups.exists() { folder_bytes(&backups)? } else { 0 }, cpu()?);
    copy.cluster.command(0, &["backup", &backups.to_string_lossy()])?.run().await?;
    let used = cpu()?.saturating_sub(cpu_before);
    Ok((folder_bytes(&backups)?.saturating_sub(bytes_before), used.as_secs_f64()))
}

#[derive(Clone, Copy)]
struct JoinCost {
    bytes: u64,
    seconds: f64,
    breaks: u64,
}

pub(super) async fn replica(drill: &AgedDrill<'_>) -> anyhow::Result<Vec<AgedFigure>> {
    let [small, large] = &drill.folders;
    let whole = [join(drill, small, None).await?, join(drill, large, None).await?];
    let broken = [join(drill, small, Some(whole[0])).await?, join(drill, large, Some(whole[1])).await?];
    let bytes = megabytes("new replica", whole.map(|cost| cost.bytes));
    let again = megabytes("new replica with breaks", broken.map(|cost| cost.bytes));
    let again = again.percent_below(120.0, "an unbroken one", bytes.large);
    let mut breaks = figure("breaks", "", broken.map(|cost| cost.breaks as f64));
    breaks.goal = Some(Goal::none_of("breaks that came too late", BREAKS - broken[1].breaks));
    Ok(vec![figure("new replica, until it votes", "s", whole.map(|cost| cost.seconds)), bytes, again, breaks])
}

/// Lets an empty node join. If the cost of an `unbroken` transfer is given, kills it after each quarter of those bytes.
async fn join(
    drill: &AgedDrill<'_>,
    folder: &AgedFolder,
    unbroken: Option<JoinCost>,
) -> anyhow::Result<JoinCost> {
    let mut copy = AgedCopy::start(folder, drill.setting).await?;
    let (cluster, begun, mut breaks, mut last_bytes) = (&mut copy.cluster, Instant::now(), 0, 0);
    cluster.join(1..2)?;
    loop {
        tokio::time::sleep(LOOK_EVERY).await;
        let lack = cluster.lack(2).await?;
        ensure!(begun.elapsed() < JOB_ENDS_WITHIN, "no new replica after {JOB_ENDS_WITHIN:?}: {lack:?}");
        let Some(sent) = LinkBytes::of_all(cluster.nodes(1)?.iter()).await else { continue };
        let bytes = sent.total();
        if lack.is_none() {
            return Ok(JoinCost { bytes, seconds: begun.elapsed().as_secs_f64(), breaks });
        }
        // Only a transfer that has gone on since the last break can be broken.
        let is_due = |quarter: u64| bytes >= ((breaks + 1) * quarter).max(last_bytes + quarter / 4);
        if breaks < BREAKS && unbroken.is_some_and(|whole| is_due(whole.bytes / (BREAKS + 1))) {
            cluster.kill_and_start(1)?;
            (breaks, last_bytes) = (breaks + 1, bytes);
        }
    }
}
