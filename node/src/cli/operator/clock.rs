//! `madang clock`: shows wrong clocks and pauses of retention, and agrees to a jump of the clocks.

use madang_cluster::{ClockReport, ClocksBefore, RetentionPause};

use super::contact::ContactFlags;
use super::{expiry, wait};
use crate::cli::confirmation;
use crate::cli::output::{CommandEnd, note, print};

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct ClockArgs {
    /// Confirm that the clocks are right although they have jumped, and resume retention
    #[arg(long)]
    agree: bool,

    /// The clocks were behind before the jump, so do not count the jump towards the age of messages
    #[arg(long, requires = "agree")]
    was_behind: bool,

    /// Do not ask for confirmation if messages would be removed
    #[arg(long, requires = "agree")]
    yes: bool,

    #[command(flatten)]
    contact: ContactFlags,
}

/// Exits with 0 if retention is not paused and, unless it was asked to agree, no clock is wrong.
pub(in crate::cli) fn run(args: ClockArgs) -> anyhow::Result<CommandEnd> {
    let ClockArgs { agree, was_behind, yes, contact } = args;
    let mut contact = contact.open()?;
    wait(async {
        let node = contact.node().await?;
        let mut report = node.clocks().await?;
        if agree && let Some(RetentionPause::ClocksJumped { ahead_ms }) = report.pause {
            let before = if was_behind { ClocksBefore::Behind } else { ClocksBefore::Right };
            let limits = contact.overview().await?.tunables.retention.in_rooms();
            let warning = expiry::warning(&mut contact, limits, Some(before)).await;
            if warning.is_some() {
                note(&time(&report));
            }
            if !confirmation::is_accepted(warning, yes)? {
                return Ok(CommandEnd::Unhealthy);
            }
            report = node.agree_to_clocks(ahead_ms, before).await?;
        }
        let pause =
            report.pause.map_or_else(|| "retention is not paused".to_owned(), |pause| pause.to_string());
        let lines: String = report.wrong_clocks().chain([pause]).map(|line| line + "\n").collect();
        print(&(time(&report) + &lines))?;
        let is_well = report.pause.is_none() && (agree || report.wrong.is_empty());
        Ok(if is_well { CommandEnd::Done } else { CommandEnd::Unhealthy })
    })
}

fn time(report: &ClockReport) -> String {
    let time =
        i64::try_from(report.now_ms / 1_000).ok().and_then(|now_s| jiff::Timestamp::from_second(now_s).ok());
    format!("the clocks show {}\n", time.unwrap_or(jiff::Timestamp::MAX))
}
