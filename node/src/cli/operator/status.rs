//! `madang status`: shows whether the cluster is healthy, once or repeatedly.

use std::collections::BTreeMap;
use std::io::{IsTerminal, Write};
use std::time::Duration;

use futures_util::future::{join_all, join3};
use madang_cluster::{NodeView, Overview};
use serde::Serialize;

use super::backlogs::{self, NodeBacklogs, NodeJobs};
use super::contact::{ContactFlags, OperatorContact};
use super::overload::{self, ClusterLoad};
use super::releases::{self, NodeReleases};
use super::{status_text, wait};
use crate::cli::output::{CommandEnd, note};
use crate::cli::time_limit::TimeLimit;
use crate::http::ClusterReport;

/// How often `--watch` refreshes.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// Moves the cursor to the upper left corner and clears the screen.
const CLEAR: &str = "\x1b[H\x1b[2J";

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct StatusArgs {
    /// Refresh every second, until Ctrl-C
    #[arg(long)]
    watch: bool,

    /// Wait until the cluster is healthy, then exit with 0. At that point it is safe to restart the next node
    #[arg(long)]
    exit_when_healthy: bool,

    #[command(flatten)]
    limit: TimeLimit,

    /// Print one JSON object per refresh, for programs
    #[arg(long)]
    json: bool,

    #[command(flatten)]
    contact: ContactFlags,
}

/// The output format.
#[derive(Clone, Copy)]
enum ShowStatus {
    Json,
    Text,
    /// Text that replaces the previous one on the screen.
    Screen,
    /// Text of the last check only.
    AtTheEnd,
}

/// What `--json` prints.
#[derive(Serialize)]
struct StatusReport {
    #[serde(flatten)]
    cluster: ClusterReport,
    releases: NodeReleases,
    backlog_ages_ms: NodeBacklogs,
    jobs: NodeJobs,
    #[serde(flatten)]
    load: ClusterLoad,
}

pub(in crate::cli) fn run(args: StatusArgs) -> anyhow::Result<CommandEnd> {
    let StatusArgs { watch, exit_when_healthy, limit, json, contact } = args;
    let mut contact = contact.open()?;
    let show = match (json, watch, std::io::stdout().is_terminal()) {
        (true, ..) => ShowStatus::Json,
        (false, true, true) => ShowStatus::Screen,
        (false, true, false) => ShowStatus::Text,
        (false, false, _) if exit_when_healthy => ShowStatus::AtTheEnd,
        (false, false, _) => ShowStatus::Text,
    };
    if !watch && !exit_when_healthy {
        return wait(once(&mut contact, show));
    }
    wait(limit.wait_for("the cluster is not healthy", async {
        let mut said = String::new();
        loop {
            let missing = refresh(&mut contact, show).await?;
            if missing.is_empty() && exit_when_healthy {
                return Ok(CommandEnd::Done);
            }
            if exit_when_healthy && missing != said && matches!(show, ShowStatus::AtTheEnd | ShowStatus::Json)
            {
                note(&format!("waiting: {missing}\n"));
                said = missing;
            }
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }))
}

async fn once(contact: &mut OperatorContact, show: ShowStatus) -> anyhow::Result<CommandEnd> {
    let overview = contact.overview().await?;
    print(&shown(contact, &overview, show).await?)?;
    Ok(if overview.ailments().is_empty() { CommandEnd::Done } else { CommandEnd::Unhealthy })
}

/// One refresh. An unreachable cluster is shown and does not end the command. Returns what is wrong; nothing if
/// the cluster is healthy.
async fn refresh(contact: &mut OperatorContact, show: ShowStatus) -> anyhow::Result<String> {
    match contact.overview().await {
        Ok(overview) => {
            let ailments = overview.ailments();
            if ailments.is_empty() || !matches!(show, ShowStatus::AtTheEnd) {
                print(&shown(contact, &overview, show).await?)?;
                return Ok(ailments.join("; "));
            }
            Ok(with_refusals(ailments.join("; "), contact, &overview).await)
        }
        Err(error) if error.may_pass() => {
            match show {
                ShowStatus::Screen => print(&format!("{CLEAR}{error}\n"))?,
                ShowStatus::Text => print(&format!("{error}\n\n"))?,
                ShowStatus::Json | ShowStatus::AtTheEnd => {}
            }
            Ok(error.to_string())
        }
        Err(error) => Err(error.into()),
    }
}

async fn shown(
    contact: &mut OperatorContact,
    overview: &Overview,
    show: ShowStatus,
) -> anyhow::Result<String> {
    // The status is shown also if this fails.
    let format = contact.format().await.ok();
    let contact = &*contact;
    let (releases, (ages, jobs), load) = join3(
        releases::of_all_nodes(contact, overview),
        backlogs::of_all_nodes(contact, overview),
        overload::of_all_nodes(contact, overview),
    )
    .await;
    if let ShowStatus::Json = show {
        let report = StatusReport {
            cluster: ClusterReport::new(overview.clone(), format),
            releases,
            backlog_ages_ms: ages,
            jobs,
            load,
        };
        return Ok(format!("{}\n", serde_json::to_string(&report)?));
    }
    let clear = if let ShowStatus::Screen = show { CLEAR } else { "" };
    let upgrade = format.filter(|format| format.version < format.newest);
    let upgrade = upgrade.map(|format| status_text::format(&format)).unwrap_or_default();
    let backlogs = overload::loads_text(&load.busy_percent)
        + overload::classes_text(&load.classes).as_str()
        + overload::text(&load.overloaded, overview).as_str()
        + backlogs::text(&ages).as_str()
        + backlogs::jobs_text(&jobs).as_str();
    Ok(format!(
        "{clear}{}\n{backlogs}{}{upgrade}",
        with_refusals(
            status_text::with_warnings(status_text::status(overview), &backlogs::warnings(&ages)),
            contact,
            overview
        )
        .await,
        releases::text(&releases)
    ))
}

/// Corrects a text about the overview: a node that seems to be down may only have another secret or a wrong certificate.
async fn with_refusals(text: String, contact: &OperatorContact, overview: &Overview) -> String {
    let ask = async |node: &NodeView| {
        let why =
            tokio::time::timeout(LOOK_EVERY, contact.release_at(&node.peer)).await.ok()?.err()?.distrust()?;
        Some((node.node, why))
    };
    let refusals = join_all(overview.nodes.iter().filter(|node| !node.reachable).map(ask)).await;
    let refusals: BTreeMap<u64, String> = refusals.into_iter().flatten().collect();
    status_text::with_refusals(text, overview, &refusals)
}

fn print(text: &str) -> anyhow::Result<()> {
    crate::cli::output::print(text)?;
    Ok(std::io::stdout().flush()?)
}
