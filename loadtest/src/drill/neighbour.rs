//! Drill `neighbour`: one account calls each operation as fast as it may. What does that cost, and do others notice?
//!
//! `neighbour/requests.txt` has the account's data and its rounds. `script` and `figures` are pure.

mod figures;
mod requester;
mod round;
mod script;
mod world;

use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use clap::Args;
use serde_json::Value;
use tokio::time::sleep;

pub use self::figures::{NeighbourFigures, RoundFigures};
use self::requester::Requester;
use self::round::{RoundLoad, RoundTally};
use self::script::{NeighbourScript, Round};
use super::DrillSetting;
use super::background_senders::Talkers;
use super::faults::Wrong;
use super::report::DrillReport;
use super::setting::QUICK_SETUP;
use crate::flag_values::number;
use crate::local::LocalCluster;
use crate::process::memory_bytes;

const REQUESTS: &str = include_str!("neighbour/requests.txt");
/// The defaults, except that this machine is limited like any client's. The others sign up from it too.
const STRANGER_SETTINGS: [(&str, &str); 2] =
    [("MADANG_LIMITS__LOOPBACK_EXEMPT", "false"), ("MADANG_LIMITS__SIGN_UPS_PER_MINUTE", "30")];
/// For so long the others talk alone.
const BASELINE: Duration = Duration::from_secs(3);
/// How often memory and CPU time are read.
const SAMPLE_EVERY: Duration = Duration::from_millis(200);
/// A round ends when the nodes use at most so many cores more than for the others alone, or after [`QUIET_WITHIN`].
const QUIET_CORES: f64 = 0.25;
const QUIET_WITHIN: Duration = Duration::from_secs(15);

#[derive(Debug, Args)]
pub struct NeighbourArgs {
    /// Nodes of the cluster. The account is connected to each
    #[arg(long, default_value_t = 1, value_name = "N", value_parser = number(1..=9))]
    nodes: usize,
    /// The account's rooms, and the members of its large room. A tenth as many requests are under way
    #[arg(long, default_value_t = 1_500, value_name = "N", value_parser = number(40..=1_500))]
    size: usize,
    /// Milliseconds of each round
    #[arg(long, default_value_t = 2_000, value_name = "MS", value_parser = number(1..=600_000))]
    round_ms: usize,
    /// Only the rounds with these operations
    #[arg(long, value_name = "NAMES", value_delimiter = ',')]
    only: Vec<String>,
    /// Other data and rounds, in the format of loadtest/src/drill/neighbour/requests.txt
    #[arg(long, value_name = "FILE")]
    requests: Option<PathBuf>,
}

/// What was measured while a round ran, but for the others' acks.
struct PlayedRound {
    tally: RoundTally,
    span: (Instant, Instant),
    cpu: Duration,
    memory: MemoryWatch,
}

/// The memory of each node at some time, and the most since.
struct MemoryWatch {
    first: Vec<u64>,
    peak: Vec<u64>,
}

pub async fn run(
    args: &NeighbourArgs,
    setting: &DrillSetting,
) -> anyhow::Result<DrillReport<NeighbourFigures>> {
    let script = args.script()?;
    let rounds = script.rounds_with(&args.only)?;
    let mut cluster = setting.start(args.nodes, &QUICK_SETUP).await?;
    let requester = Requester::new(cluster.nodes(args.nodes)?).await?;
    let mut wrong = Wrong::default();
    if args.requests.is_none() {
        wrong.add_complaints(&script.missing_rounds(requester.operations()));
    }
    eprintln!("the account gets its {} rooms, and as many people sign up", args.size);
    let mut saved = world::constants(args.size);
    world::prepare(&requester, &script.before_restart, args.size, &mut saved).await?;
    cluster.wait_quiet().await?;
    cluster.stop_all().await?;
    cluster.replace_settings(&STRANGER_SETTINGS);
    cluster.start_all().await?;

    let nodes = cluster.nodes(args.nodes)?;
    let requester = Requester::new(nodes.clone()).await?;
    world::prepare(&requester, &script.after_restart, args.size, &mut saved).await?;
    cluster.wait_quiet().await?;
    let talkers = Talkers::begin(&nodes, &setting.run_id, &[]).await?;
    let alone_from = Instant::now();
    let base_cores: f64 = cluster.watch_cores(BASELINE).await?.into_iter().sum();
    let (mut spans, mut memory) = (vec![(alone_from, Instant::now())], MemoryWatch::begin(&cluster));
    let mut played = Vec::new();
    for round in &rounds {
        eprintln!("{}", round.name());
        let one = play(&cluster, (&requester, &saved), round, args, base_cores).await?;
        spans.push(one.span);
        memory.add(&one.memory.peak);
        played.push(one);
    }

    let talked = talkers.end_with_refusals(&spans).await?;
    let mut others = talked.acks.into_iter().zip(talked.refused);
    let (others_alone, _) = others.next().unwrap_or_default();
    let mut measured = Vec::new();
    for ((round, one), (acks, refused)) in rounds.iter().zip(played).zip(others) {
        wrong.add_complaints(&one.tally.complaints);
        measured.push(RoundFigures {
            operations: round.name(),
            done: one.tally.done,
            errors: one.tally.errors,
            cpu_ms: one.cpu.as_secs_f64() * 1e3,
            grown_bytes: one.memory.grown_bytes(),
            others: acks,
            others_refused: refused,
        });
    }
    let figures = NeighbourFigures::new(others_alone, measured, memory.grown_bytes());
    Ok(DrillReport { drill: "neighbour", goals: figures.goals(), figures, wrong })
}

async fn play(
    cluster: &LocalCluster,
    (requester, saved): (&Requester, &Value),
    round: &Round,
    args: &NeighbourArgs,
    base_cores: f64,
) -> anyhow::Result<PlayedRound> {
    let load = RoundLoad::connect(requester, saved, round).await?;
    let (began, cpu_before, mut memory) = (Instant::now(), cluster.cpu_total()?, MemoryWatch::begin(cluster));
    let work = async {
        let tally = load.run(args.size / 10, Duration::from_millis(args.round_ms as u64)).await;
        wait_for_background_work(cluster, base_cores).await.map(|()| tally)
    };
    let tally = tokio::select! {
        tally = work => tally?,
        never = memory.follow(cluster) => match never {},
    };
    let ended = Instant::now();
    let of_others = (ended - began).mul_f64(base_cores);
    let cpu = cluster.cpu_total()?.saturating_sub(cpu_before).saturating_sub(of_others);
    Ok(PlayedRound { tally, span: (began, ended), cpu, memory })
}

async fn wait_for_background_work(cluster: &LocalCluster, base_cores: f64) -> anyhow::Result<()> {
    let deadline = Instant::now() + QUIET_WITHIN;
    loop {
        let cores: f64 = cluster.watch_cores(SAMPLE_EVERY).await?.into_iter().sum();
        if cores <= base_cores + QUIET_CORES || Instant::now() >= deadline {
            return Ok(());
        }
    }
}

impl NeighbourArgs {
    fn script(&self) -> anyhow::Result<NeighbourScript> {
        let Some(path) = &self.requests else { return NeighbourScript::parse(REQUESTS) };
        let text = madang_text::read(path, 1 << 20)?;
        let script = NeighbourScript::parse(&text).with_context(|| path.display().to_string())?;
        ensure!(!script.rounds.is_empty(), "{} has no line that begins with `round`", path.display());
        Ok(script)
    }
}

impl MemoryWatch {
    fn begin(cluster: &LocalCluster) -> Self {
        let first = memory_of(cluster);
        Self { peak: first.clone(), first }
    }

    fn add(&mut self, now: &[u64]) {
        for (peak, now) in self.peak.iter_mut().zip(now) {
            *peak = (*peak).max(*now);
        }
    }

    async fn follow(&mut self, cluster: &LocalCluster) -> std::convert::Infallible {
        loop {
            sleep(SAMPLE_EVERY).await;
            self.add(&memory_of(cluster));
        }
    }

    /// Of the node that has grown the most.
    fn grown_bytes(&self) -> u64 {
        let grown = self.peak.iter().zip(&self.first).map(|(peak, first)| peak.saturating_sub(*first));
        grown.max().unwrap_or(0)
    }
}

fn memory_of(cluster: &LocalCluster) -> Vec<u64> {
    cluster.pids().into_iter().map(|pid| memory_bytes(pid).unwrap_or(0)).collect()
}
