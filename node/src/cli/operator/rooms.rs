//! `madang rooms`: shows the busiest rooms and which of them are hot, once or repeatedly.

use std::io::{IsTerminal, Write};
use std::time::Duration;

use super::contact::{ContactError, ContactFlags, OperatorContact};
use super::{tables, wait};
use crate::cli::output::CommandEnd;
use crate::http::{RoomsReport, SHOWN, SHOWN_MAX};

/// How often `--watch` refreshes.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// Moves the cursor to the upper left corner and clears the screen.
const CLEAR: &str = "\x1b[H\x1b[2J";

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct RoomsArgs {
    /// Show only hot rooms
    #[arg(long)]
    hot: bool,

    /// Number of rooms to show, beginning with the busiest
    #[arg(long, value_name = "ROOMS", default_value_t = SHOWN, value_parser = many)]
    limit: usize,

    /// Refresh every second, until Ctrl-C
    #[arg(long)]
    watch: bool,

    /// Print one JSON object per refresh, for programs
    #[arg(long)]
    json: bool,

    #[command(flatten)]
    contact: ContactFlags,
}

fn many(text: &str) -> Result<usize, String> {
    match text.parse() {
        Ok(limit) if (1..=SHOWN_MAX).contains(&limit) => Ok(limit),
        _ => Err(format!("a number from 1 to {SHOWN_MAX}")),
    }
}

/// Which rooms are shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RoomFilter {
    /// The busiest rooms.
    Busy,
    /// Only the hot ones of these.
    Hot,
}

/// The output format.
#[derive(Clone, Copy)]
enum ShowRooms {
    Json,
    Text,
    /// Text that replaces the previous one on the screen.
    Screen,
}

pub(in crate::cli) fn run(args: RoomsArgs) -> anyhow::Result<CommandEnd> {
    let RoomsArgs { hot, limit, watch, json, contact } = args;
    let mut contact = contact.open()?;
    let which = if hot { RoomFilter::Hot } else { RoomFilter::Busy };
    let show = match (json, watch && std::io::stdout().is_terminal()) {
        (true, _) => ShowRooms::Json,
        (false, true) => ShowRooms::Screen,
        (false, false) => ShowRooms::Text,
    };
    wait(async {
        if !watch {
            print(&shown(contact.rooms(limit).await?.into(), which, show)?)?;
            return Ok(CommandEnd::Done);
        }
        loop {
            refresh(&mut contact, limit, which, show).await?;
            tokio::time::sleep(LOOK_EVERY).await;
        }
    })
}

/// One refresh of `--watch`. An unreachable cluster is shown and does not end the command.
async fn refresh(
    contact: &mut OperatorContact,
    limit: usize,
    which: RoomFilter,
    show: ShowRooms,
) -> anyhow::Result<()> {
    match (contact.rooms(limit).await, show) {
        (Ok(rooms), show) => print(&shown(rooms.into(), which, show)?),
        (Err(ContactError::NoAnswer { .. } | ContactError::Unavailable { .. }), ShowRooms::Json) => Ok(()),
        (
            Err(error @ (ContactError::NoAnswer { .. } | ContactError::Unavailable { .. })),
            ShowRooms::Text,
        ) => print(&format!("{error}\n\n")),
        (
            Err(error @ (ContactError::NoAnswer { .. } | ContactError::Unavailable { .. })),
            ShowRooms::Screen,
        ) => print(&format!("{CLEAR}{error}\n")),
        (Err(error), _) => Err(error.into()),
    }
}

fn shown(report: RoomsReport, which: RoomFilter, show: ShowRooms) -> anyhow::Result<String> {
    let report = select_rooms(report, which);
    Ok(match show {
        ShowRooms::Json => format!("{}\n", serde_json::to_string(&report)?),
        ShowRooms::Text => text(&report, which),
        ShowRooms::Screen => format!("{CLEAR}{}", text(&report, which)),
    })
}

/// Selects the rooms to show. Hot rooms come first in a report, so the limit never cuts them off for busy ones.
pub(super) fn select_rooms(mut report: RoomsReport, which: RoomFilter) -> RoomsReport {
    if which == RoomFilter::Hot {
        report.rooms.retain(|room| room.hot_for_ms.is_some());
    }
    report
}

/// A table, or a sentence if it is empty; then the nodes that did not answer.
pub(super) fn text(report: &RoomsReport, which: RoomFilter) -> String {
    let mut text = match (report.rooms.is_empty(), which) {
        (false, _) => tables::rooms(report),
        (true, RoomFilter::Hot) => "No room is hot. `madang rooms` shows the busiest ones.\n".to_owned(),
        (true, RoomFilter::Busy) => "No room gets as much as one request per second.\n".to_owned(),
    };
    for node in &report.silent {
        text.push_str(&format!(
            "node {node} did not respond: requests to the rooms on that node are not counted\n"
        ));
    }
    text
}

fn print(text: &str) -> anyhow::Result<()> {
    crate::cli::output::print(text)?;
    Ok(std::io::stdout().flush()?)
}
