//! The same load on today's nodes, on those of an earlier commit and on NATS, in turns, so that all feel the same noise
//! of the machine. Ratios are of the medians.
//!
//! Work that is put off counts: CPU time is taken from the first message until the servers have stopped in order.
//! `loads` and `figures` are pure.

mod figures;

mod loads;

mod nodes;

mod nats;

use std::path::{Path, PathBuf};
use std::time::Duration;

use figures::{PeerTurn, PeerTurns};
pub use loads::peer_load_names;
use loads::{LOADS, PeerLoad, PeerRun};

use crate::benchmark_page::{BenchmarkRow, write_row};
use crate::chat::Load;
use crate::local::server_binary;
use crate::report::machine_today;
use crate::run_outcome::RunOutcome;

/// What is measured beside what.
#[derive(Debug, Clone)]
pub struct PeersOptions {
    /// Which loads; all if none is named.
    pub names: Vec<String>,
    /// The `madang` of an earlier commit.
    pub before: Option<PathBuf>,
    /// Whether NATS takes part.
    pub with_nats: bool,
    /// How often each is measured.
    pub turns: u32,
    /// How long a turn counts.
    pub lasts: Duration,
}

/// Measures, prints a table for each load, and writes the rows. Faulty when today's nodes lost, doubled or swapped a
/// delivery, or lost a connection.
pub async fn peers(options: &PeersOptions, page: &Path) -> anyhow::Result<RunOutcome> {
    let is_wanted =
        |name: &str| options.names.is_empty() || options.names.iter().any(|wanted| wanted == name);
    let mut outcome = RunOutcome::Clean;
    for load in LOADS.iter().filter(|load| is_wanted(load.name)) {
        let mut results = Vec::new();
        for pace in load.paces {
            let at = match pace {
                Load::Open { rate } if load.paces.len() > 1 => format!("at {rate} a second: "),
                _ => String::new(),
            };
            let turns = in_turns(load, *pace, options).await?;
            println!("\n{at}{}\n{}", load.row, turns.table(load.figures));
            results.push(format!("{at}{}", turns.row_text(load.figures)));
            if turns.today.iter().any(|turn| turn.is_faulty) {
                outcome = RunOutcome::Faulty;
            }
        }
        let row = BenchmarkRow {
            name: load.row.to_owned(),
            result: results.join("; "),
            command: format!("make bench-peers ARGS={}", load.name),
            machine: machine_today(),
        };
        write_row(page, &row)?;
    }
    Ok(outcome)
}

async fn in_turns(load: &'static PeerLoad, pace: Load, options: &PeersOptions) -> anyhow::Result<PeerTurns> {
    let run = PeerRun { load, pace, lasts: options.lasts };
    let mut turns = PeerTurns::default();
    for number in 1..=options.turns {
        let told = |who: &str, turn: PeerTurn| {
            eprintln!("{}, turn {number}, {who}: {}", load.name, turn.text(load.figures));
            turn
        };
        turns.today.push(told("today", nodes::measure(run, &server_binary(None)).await?));
        if let Some(before) = &options.before {
            turns.before.push(told("before", nodes::measure(run, before).await?));
        }
        if let Some(mode) = load.nats.filter(|_| options.with_nats) {
            turns.nats.push(told("NATS", nats::measure(run, mode).await?));
        }
    }
    Ok(turns)
}
