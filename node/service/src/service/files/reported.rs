//! How long reported files and the quotes of reports stay: while the report is open, and a while after it was closed. The
//! leader of a shard compares its reported files with the reports, and the leader of the staff's shard ends the quotes.
//! Neither stores how far it is.

use std::collections::BTreeSet;
use std::time::Duration;

use madang_cluster::{Cluster, ClusterError};
use madang_model::Since;
use madang_model::id::{FileId, RoomId};
use madang_model::row::{FileState, ReportRow, ReportState, ReportTarget, Switch};
use madang_rules::command::{Op, SweepOp};
use madang_rules::room::evidence_room;
use madang_supervision::TaskGuard;
use tokio::time::sleep;

use crate::validity::current;

/// The shortest and the longest time between two rounds.
const PAUSE_MIN: Duration = Duration::from_millis(200);
const PAUSE_MAX: Duration = Duration::from_secs(30 * 60);
const _: () = assert!(PAUSE_MIN.as_millis() <= PAUSE_MAX.as_millis());
/// Rows that are read at once.
const FILES_AT_ONCE: usize = 500;
const REPORTS_AT_ONCE: usize = 50;

/// Lets reported files and quotes go as long as this exists.
pub(in crate::service) struct ReportedFileReview {
    _running: TaskGuard,
}

impl ReportedFileReview {
    /// Starts the task on the current runtime.
    pub(in crate::service) fn start(cluster: Cluster, kept: Duration) -> Self {
        let supervisor = cluster.supervisor().clone();
        Self { _running: supervisor.start("reported files", move || run(cluster.clone(), kept)) }
    }
}

async fn run(cluster: Cluster, kept: Duration) {
    // A file is held before its report is stored. So only those of the round before are let go.
    let mut before = Vec::new();
    loop {
        sleep((kept / 4).clamp(PAUSE_MIN, PAUSE_MAX)).await;
        if let Err(error) = end_quotes(&cluster, kept).await {
            tracing::debug!(%error, "the quotes of reports end later");
        }
        if let Err(error) = let_go(&cluster, &before, kept).await {
            tracing::debug!(%error, "reported files go later");
        }
        before = reported(&cluster).await.unwrap_or_else(|error| {
            tracing::debug!(%error, "reported files are looked for later");
            Vec::new()
        });
    }
}

/// The reported files of the shards that this node leads. Those of older formats are held from now on.
async fn reported(cluster: &Cluster) -> Result<Vec<(RoomId, FileId)>, ClusterError> {
    let mut found = Vec::new();
    for shard in cluster.slots().all().filter(|shard| cluster.leads(*shard)) {
        let mut after = None;
        loop {
            let files = cluster.reader_now(shard)?.files(after, FILES_AT_ONCE).await?;
            after = files.get(FILES_AT_ONCE - 1).map(|(room, file, _)| (*room, *file));
            for (room, file, row) in files {
                match row.state {
                    FileState::Waiting | FileState::Sent { .. } => {}
                    FileState::Held { .. } => found.push((room, file)),
                    FileState::Evidence if room == evidence_room(&room) => found.push((room, file)),
                    FileState::Reported { .. } | FileState::Evidence => {
                        review(cluster, (room, file), Switch::On).await?
                    }
                }
            }
            if after.is_none() {
                break;
            }
        }
    }
    Ok(found)
}

/// Lets those of the files go that no report needs.
async fn let_go(cluster: &Cluster, files: &[(RoomId, FileId)], kept: Duration) -> Result<(), ClusterError> {
    use ReportState::{Dismissed, Open, Resolved, Taken};
    let mut unneeded: BTreeSet<FileId> = files.iter().map(|(_, file)| *file).collect();
    // Open ones twice: a report may be closed or reopened while the others are read.
    for state in [Open, Taken, Resolved, Dismissed, Open, Taken] {
        let mut after = None;
        while !unneeded.is_empty() {
            let reader = current(cluster, cluster.slots().staff_shard()).await?;
            let reports = reader.queue(state, after, REPORTS_AT_ONCE).await?;
            let Some((last, _)) = reports.last() else { break };
            after = Some(*last);
            for file in reports.iter().filter_map(|(_, row)| needed_file(cluster, row, kept)) {
                unneeded.remove(&file);
            }
        }
    }
    for file in files.iter().filter(|(_, file)| unneeded.contains(file)) {
        review(cluster, *file, Switch::Off).await?;
    }
    Ok(())
}

/// The file of the reported message, unless the report was closed long ago. It is the first line of the message's copy.
fn needed_file(cluster: &Cluster, report: &ReportRow, kept: Duration) -> Option<FileId> {
    let ReportTarget::Message { seq, .. } = report.target else { return None };
    if report.closed_ms().is_some_and(|closed_ms| age(cluster, closed_ms) >= kept) {
        return None;
    }
    let quoted = report.context.iter().find(|quoted| quoted.seq == seq)?;
    FileId::parse(quoted.text.lines().next()?).ok()
}

/// Deletes the quotes of the reports that were closed long ago, if this node leads the staff's shard.
async fn end_quotes(cluster: &Cluster, kept: Duration) -> Result<(), ClusterError> {
    let shard = cluster.slots().staff_shard();
    if !cluster.leads(shard) || !cluster.supports(Since::EndingQuotes) {
        return Ok(());
    }
    for state in [ReportState::Resolved, ReportState::Dismissed] {
        let mut after = None;
        loop {
            let reports = cluster.reader_now(shard)?.uncached().queue(state, after, REPORTS_AT_ONCE).await?;
            let Some((last, _)) = reports.last() else { break };
            after = Some(*last);
            for ((_, report), row) in reports {
                if let Some(closed_ms) = row.closed_ms()
                    && !row.context.is_empty()
                    && age(cluster, closed_ms) >= kept
                {
                    let op = Op::Sweep(SweepOp::EndQuotes { report, closed_ms });
                    let _never_refused = cluster.propose(shard, op).await?;
                }
            }
        }
    }
    Ok(())
}

fn age(cluster: &Cluster, at_ms: u64) -> Duration {
    Duration::from_millis(cluster.sure_ms().saturating_sub(cluster.written_ms(at_ms)))
}

async fn review(
    cluster: &Cluster,
    (room, file): (RoomId, FileId),
    needed: Switch,
) -> Result<(), ClusterError> {
    let op = Op::Sweep(SweepOp::ReportedFile { room, file, needed });
    cluster.propose(cluster.slots().of_room(&room), op).await.map(|_never_refused| ())
}
