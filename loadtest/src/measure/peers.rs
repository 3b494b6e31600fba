//! The same load on today's nodes, on those of an earlier commit and on NATS, in turns, so that all feel the same noise
//! of the machine. Under a realistic load the two programs run at the same time. Ratios are of the medians.
//!
//! Work that is put off counts: CPU time is taken from the first message until the servers have stopped in order.
//! `loads` and `figures` are pure.

mod figures;

mod loads;

mod nodes;

mod nats;

mod life;

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use clap::builder::PossibleValuesParser;
use figures::{NATS_SYNCED, PeerFigure, PeerTurn, PeerTurns};
use futures_util::future::try_join_all;
use life::{LIFE_LOADS, LifePeer, LifePeerLoad};
use loads::{LOADS, NatsMode, PeerListeners, PeerRun};
use tokio::sync::Barrier;

use super::is_wanted;
use crate::benchmark_page::{BenchmarkRow, write_row};
use crate::chat::{Load, Vocabulary};
use crate::flag_values::whole_seconds;
use crate::local::{free_addresses, server_binary};
use crate::run_outcome::RunOutcome;

const TURNS: u32 = 5;
const TURN_LASTS: Duration = Duration::from_secs(8);
const LIFE_TURN_LASTS: Duration = Duration::from_secs(20);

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
    #[arg(long, value_name = "N", default_value_t = TURNS, value_parser = clap::value_parser!(u32).range(1..=99))]
    turns: u32,
    /// Seconds of each run, or of each rate that a search tries; by default 8, and 20 for a realistic workload
    #[arg(long, value_name = "S", value_parser = whole_seconds(1..=600))]
    seconds: Option<Duration>,
    /// An IRC log, or a folder of them, whose words fill the messages of all loads but the realistic ones
    #[arg(long, value_name = "PATH")]
    words: Option<PathBuf>,
}

/// Measures, prints a table for each load, and writes the rows. Faulty when today's nodes lost, doubled or swapped a
/// delivery, or lost a connection.
pub async fn peers(args: &PeersArgs, page: &Path) -> anyhow::Result<RunOutcome> {
    let mut outcome = RunOutcome::Clean;
    let words = Vocabulary::read(args.words.as_deref())?;
    for load in LOADS.iter().filter(|load| is_wanted(&args.names, load.name)) {
        let nats_modes = if args.without_nats { Vec::new() } else { supported(load.nats).await? };
        let mut results = Vec::new();
        for pace in load.paces {
            let at = match pace {
                Load::Open { rate } if load.paces.len() > 1 => format!("at {rate} a second: "),
                _ => String::new(),
            };
            let run = PeerRun { load, pace: *pace, lasts: args.seconds.unwrap_or(TURN_LASTS) };
            let turns = in_turns(run, &nats_modes, &words, args).await?;
            println!("\n{at}{}\n{}", load.row, turns.table(load.figures));
            results.push(format!("{at}{}", turns.row_text(load.figures)));
            if turns.today.iter().any(|turn| turn.is_faulty) {
                outcome = RunOutcome::Faulty;
            }
        }
        args.write(page, load.name, load.row, results.join("; "))?;
    }
    for load in LIFE_LOADS.iter().filter(|load| is_wanted(&args.names, load.name)) {
        let turns = life_in_turns(load, args).await?;
        println!("\n{}\n{}", load.row, turns.table(load.figures));
        if turns.today.iter().any(|turn| turn.is_faulty) {
            outcome = RunOutcome::Faulty;
        }
        // The page has figures of a program that had the machine to itself.
        if args.before.is_none() || load.figures.contains(&PeerFigure::SteadyRate) {
            args.write(page, load.name, load.row, turns.row_text(load.figures))?;
        }
    }
    Ok(outcome)
}

impl PeersArgs {
    /// Writes the row of a load. Its command has the flags that the figures depend on.
    fn write(&self, page: &Path, load: &str, row: &str, result: String) -> anyhow::Result<()> {
        if self.without_page {
            return Ok(());
        }
        let is_chat = LOADS.iter().any(|known| known.name == load);
        let flags = [
            (is_chat && self.without_nats).then(|| "--without-nats ".to_owned()),
            (is_chat && self.words.is_some()).then(|| "--words IRC_LOGS ".to_owned()),
            (self.turns != TURNS).then(|| format!("--turns {} ", self.turns)),
            self.seconds.map(|seconds| format!("--seconds {} ", seconds.as_secs())),
        ];
        let flags: String = flags.into_iter().flatten().collect();
        let quote = if flags.is_empty() { "" } else { "\"" };
        let command = format!("make bench-peers ARGS={quote}{flags}{load}{quote}");
        write_row(page, &BenchmarkRow::here(row, result, command))
    }
}

/// The loads that can be named.
fn peer_load_names() -> impl Iterator<Item = &'static str> {
    LOADS.iter().map(|load| load.name).chain(LIFE_LOADS.iter().map(|load| load.name))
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

async fn in_turns(
    run: PeerRun,
    nats_modes: &[NatsMode],
    words: &Vocabulary,
    args: &PeersArgs,
) -> anyhow::Result<PeerTurns> {
    let (load, today) = (run.load, server_binary(args.madang.clone()));
    // One set of servers runs at a time. New addresses for each would use up those of this process.
    let addresses = free_addresses(load.nodes)?;
    let (logs, mut turns) = (args.words.as_deref(), PeerTurns::default());
    for number in 1..=args.turns {
        let told = |who, turn| tell(load.name, load.figures, number, who, turn);
        turns.today.push(told("today", nodes::measure(run, &today, logs, &addresses).await?));
        if let Some(before) = &args.before {
            turns.before.push(told("before", nodes::measure(run, before, logs, &addresses).await?));
        }
        if load.listeners == PeerListeners::Watchers {
            turns.members.push(told("members", nodes::measure_members(run, &today, logs, &addresses).await?));
        }
        for mode in nats_modes {
            let turn = nats::measure(run, *mode, words, &addresses).await?;
            match mode {
                NatsMode::Stored | NatsMode::Relayed => turns.nats.push(told("NATS", turn)),
                NatsMode::Synced => turns.nats_synced.push(told(NATS_SYNCED, turn)),
            }
        }
    }
    Ok(turns)
}

async fn life_in_turns(load: &LifePeerLoad, args: &PeersArgs) -> anyhow::Result<PeerTurns> {
    let lasts = args.seconds.unwrap_or(LIFE_TURN_LASTS);
    let programs = [Some(server_binary(args.madang.clone())), args.before.clone()];
    let peers = programs.iter().flatten().map(|madang| LifePeer::set_up(load, lasts, madang));
    let mut peers = try_join_all(peers).await?;
    let (mut turns, together) = (PeerTurns::default(), Barrier::new(peers.len()));
    for number in 1..=args.turns {
        let measured = try_join_all(peers.iter_mut().map(|peer| peer.measure(&together))).await?;
        let sides = [("today", &mut turns.today), ("before", &mut turns.before)];
        for (turn, (who, all)) in measured.into_iter().zip(sides) {
            all.push(tell(load.name, load.figures, number, who, turn));
        }
    }
    Ok(turns)
}

fn tell(load: &str, figures: &[PeerFigure], number: u32, who: &str, turn: PeerTurn) -> PeerTurn {
    eprintln!("{load}, run {number}, {who}: {}", turn.text(figures));
    turn
}
