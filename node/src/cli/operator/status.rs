//! `madang status`: shows whether the cluster is healthy, once or repeatedly.

use std::io::{IsTerminal, Write};
use std::time::Duration;

use madang_cluster::{FormatView, Overview};

use super::contact::{ContactError, ContactFlags, OperatorContact};
use super::{status_text, wait};
use crate::cli::output::CommandEnd;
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

    /// Wait until the cluster is healthy, then exit with 0
    #[arg(long)]
    exit_when_healthy: bool,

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

pub(in crate::cli) fn run(args: StatusArgs) -> anyhow::Result<CommandEnd> {
    let StatusArgs { watch, exit_when_healthy, json, contact } = args;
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
    wait(async {
        loop {
            let healthy = refresh(&mut contact, show).await?;
            if healthy && exit_when_healthy {
                return Ok(CommandEnd::Done);
            }
            tokio::time::sleep(LOOK_EVERY).await;
        }
    })
}

async fn once(contact: &mut OperatorContact, show: ShowStatus) -> anyhow::Result<CommandEnd> {
    let overview = contact.overview().await?;
    print(&shown(&overview, format(contact).await, show)?)?;
    Ok(if overview.ailments().is_empty() { CommandEnd::Done } else { CommandEnd::Unhealthy })
}

/// One refresh. An unreachable cluster is shown and does not end the command. Returns whether the cluster is
/// healthy.
async fn refresh(contact: &mut OperatorContact, show: ShowStatus) -> anyhow::Result<bool> {
    match contact.overview().await {
        Ok(overview) => {
            let healthy = overview.ailments().is_empty();
            if healthy || !matches!(show, ShowStatus::AtTheEnd) {
                print(&shown(&overview, format(contact).await, show)?)?;
            }
            Ok(healthy)
        }
        Err(error @ (ContactError::NoAnswer { .. } | ContactError::Unavailable { .. })) => {
            match show {
                ShowStatus::Screen => print(&format!("{CLEAR}{error}\n"))?,
                ShowStatus::Text => print(&format!("{error}\n\n"))?,
                ShowStatus::Json | ShowStatus::AtTheEnd => {}
            }
            Ok(false)
        }
        Err(error) => Err(error.into()),
    }
}

/// `None`: the node that answers runs the previous release and does not know this request.
async fn format(contact: &mut OperatorContact) -> Option<FormatView> {
    contact.format().await.ok()
}

fn shown(overview: &Overview, format: Option<FormatView>, show: ShowStatus) -> anyhow::Result<String> {
    if let ShowStatus::Json = show {
        return Ok(format!("{}\n", serde_json::to_string(&ClusterReport::new(overview.clone(), format))?));
    }
    let clear = if let ShowStatus::Screen = show { CLEAR } else { "" };
    let upgrade = format.filter(|format| format.version < format.newest);
    let upgrade = upgrade.map(|format| format!("\n{}", status_text::format(&format))).unwrap_or_default();
    Ok(format!("{clear}{}{upgrade}", status_text::status(overview)))
}

fn print(text: &str) -> anyhow::Result<()> {
    crate::cli::output::print(text)?;
    Ok(std::io::stdout().flush()?)
}
