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

use clap::Args;
use clap::builder::PossibleValuesParser;
use figures::{NATS_SYNCED, PeerTurn, PeerTurns};
use loads::{LOADS, NatsMode, PeerRun, peer_load_names};

use super::is_wanted;
use crate::benchmark_page::{BenchmarkRow, write_row};
use crate::chat::Load;
use crate::flag_values::whole_seconds;
use crate::local::{free_addresses, server_binary};
use crate::run_outcome::RunOutcome;

#[derive(Debug, Args)]
pub struct PeersArgs {
    /// The loads to measure; all by default
    #[arg(value_name = "LOAD", value_parser = PossibleValuesParser::new(peer_load_names()))]
    names: Vec<String>,
    /// The `madang` to measure; by default `MADANG_BIN`, or the one beside this program
    #[arg(long, value_name = "FILE")]
    madang: Option<PathBuf>,
    /// The `madang` of an earlier commit, to be measured too; `make bench-peers BEFORE=commit` builds it
    #[arg(long, value_name = "FILE")]
    before: Option<PathBuf>,
    /// Do not measure NATS
    #[arg(long)]
    without_nats: bool,
    /// Only print the results, and leave the page of benchmarks as it is
    #[arg(long)]
    without_page: bool,
    /// How many times each server is measured
    #[arg(long, value_name = "N", default_value_t = 5, value_parser = clap::value_parser!(u32).range(1..=99))]
    turns: u32,
    /// Seconds of each turn
    #[arg(long, value_name = "S", default_value = "8", value_parser = whole_seconds(1..=600))]
    seconds: Duration,
}

/// Measures, prints a table for each load, and writes the rows. Faulty when today's nodes lost, doubled or swapped a
/// delivery, or lost a connection.
pub async fn peers(args: &PeersArgs, page: &Path) -> anyhow::Result<RunOutcome> {
    let mut outcome = RunOutcome::Clean;
    for load in LOADS.iter().filter(|load| is_wanted(&args.names, load.name)) {
        let nats_modes = if args.without_nats { Vec::new() } else { supported(load.nats).await? };
        let mut results = Vec::new();
        for pace in load.paces {
            let at = match pace {
                Load::Open { rate } if load.paces.len() > 1 => format!("at {rate} a second: "),
                _ => String::new(),
            };
            let turns =
                in_turns(PeerRun { load, pace: *pace, lasts: args.seconds }, &nats_modes, args).await?;
            println!("\n{at}{}\n{}", load.row, turns.table(load.figures));
            results.push(format!("{at}{}", turns.row_text(load.figures)));
            if turns.today.iter().any(|turn| turn.is_faulty) {
                outcome = RunOutcome::Faulty;
            }
        }
        if !args.without_page {
            let command = format!("make bench-peers ARGS={}", load.name);
            write_row(page, &BenchmarkRow::here(load.row, results.join("; "), command))?;
        }
    }
    Ok(outcome)
}

/// Those of these modes that the installed nats-server has.
async fn supported(modes: &[NatsMode]) -> anyhow::Result<Vec<NatsMode>> {
    let mut modes = modes.to_vec();
    if modes.contains(&NatsMode::Synced) && !nats::can_sync().await? {
        eprintln!(
            "{NATS_SYNCED} is left out: this nats-server has no `sync_interval`; install 2.10 or newer"
        );
        modes.retain(|mode| *mode != NatsMode::Synced);
    }
    Ok(modes)
}

async fn in_turns(run: PeerRun, nats_modes: &[NatsMode], args: &PeersArgs) -> anyhow::Result<PeerTurns> {
    let (load, today) = (run.load, server_binary(args.madang.clone()));
    // One set of servers runs at a time. New addresses for each would use up those of this process.
    let addresses = free_addresses(load.nodes)?;
    let mut turns = PeerTurns::default();
    for number in 1..=args.turns {
        let told = |who: &str, turn: PeerTurn| {
            eprintln!("{}, turn {number}, {who}: {}", load.name, turn.text(load.figures));
            turn
        };
        turns.today.push(told("today", nodes::measure(run, &today, &addresses).await?));
        if let Some(before) = &args.before {
            turns.before.push(told("before", nodes::measure(run, before, &addresses).await?));
        }
        for mode in nats_modes {
            let turn = nats::measure(run, *mode, &addresses).await?;
            match mode {
                NatsMode::Stored | NatsMode::Relayed => turns.nats.push(told("NATS", turn)),
                NatsMode::Synced => turns.nats_synced.push(told(NATS_SYNCED, turn)),
            }
        }
    }
    Ok(turns)
}
