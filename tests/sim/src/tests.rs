//! The tests: the scripts, the kept seeds, and those of the simulator itself.

use std::process::ExitCode;

use clap::Parser;
use libtest_mimic::{Arguments, Failed, Trial};

use crate::campaign::{hand_over, run_seed};
use crate::scripts;
use crate::timeline::MEASURED;
use crate::visits::SHOWN_TOO_LATE;
use crate::world::SeedRun;

const KEPT_SEEDS: &str = include_str!("../seeds.txt");
/// Decides the timing of the scripts. They must pass with any other seed too.
const SCRIPT_SEED: u64 = 1;
/// Three nodes, with a suspension, a partition and a restart.
const REPLAYED_SEED: u64 = 1;
/// The seeds to try with a broken promise, until one finds it. Which do changes with the code: a fault must fall between an
/// ack and its commit.
const CONTROL_SEEDS: std::ops::Range<u64> = 1..21;

#[derive(Parser)]
struct TestArguments {
    #[command(flatten)]
    usual: Arguments,
    /// `cargo test` may pass several filters, of which the library takes one
    more_filters: Vec<String>,
}

/// Lists or runs the tests, as the arguments say.
pub(crate) fn run() -> ExitCode {
    let TestArguments { mut usual, mut more_filters } = TestArguments::parse();
    let mut trials = all(&usual);
    if !more_filters.is_empty() {
        more_filters.extend(usual.filter.take());
        trials.retain(|trial| more_filters.iter().any(|filter| trial.name().contains(filter)));
    }
    libtest_mimic::run(&usual, trials).exit_code()
}

fn all(arguments: &Arguments) -> Vec<Trial> {
    let then: fn(String) = if arguments.nocapture { print_measured } else { drop };
    let (everyday, further) = KEPT_SEEDS.split_once("\n\n").expect("two lists of seeds");
    let kept = kept_seeds(everyday, "").chain(kept_seeds(further, "further_seeds::"));
    let scripts = scripts::all().enumerate().map(|(position, (name, _))| {
        (name.to_owned(), SeedRun { seed: SCRIPT_SEED, script: Some(position), ..SeedRun::default() })
    });
    let mut trials: Vec<Trial> =
        scripts.chain(kept).map(|(name, run)| Trial::test(name, move || passes(run).map(then))).collect();
    for (position, (name, script)) in scripts::all().enumerate() {
        if let Some((_, message)) = script().plan.control {
            let run = SeedRun { script: Some(position), control: true, ..SeedRun::default() };
            trials.push(Trial::test(format!("{name}::control"), move || fails_with(run, message)));
        }
    }
    trials.push(Trial::test("a_seed_gives_the_same_timeline_in_another_process", replays));
    trials.push(Trial::test("an_ack_before_the_commit_is_found", finds_early_ack));
    trials.push(Trial::test("the_shop_finds_a_press_that_is_logged_twice", finds_double_press));
    trials.push(Trial::test("a_scan_that_misses_waiting_rows_is_found", finds_missed_rows));
    trials.push(Trial::test("a_write_that_misses_the_row_cache_is_found", finds_stale_row));
    trials.push(Trial::test("a_cache_that_ignores_its_lease_is_found", || {
        let run = SeedRun { cache_ignores_lease: true, ..SeedRun::default() };
        finds_late_cache("a_gateway_that_is_cut_off_shows_nothing", run)
    }));
    trials.push(Trial::test("a_cache_that_ignores_its_stamps_is_found", || {
        let run = SeedRun { cache_ignores_stamp: true, ..SeedRun::default() };
        finds_late_cache("a_cache_shows_nothing_after", run)
    }));
    trials
}

/// `module` begins the names of their tests.
fn kept_seeds(list: &str, module: &str) -> impl Iterator<Item = (String, SeedRun)> {
    list.lines().filter(|line| !line.starts_with('#')).map(move |line| {
        let seed = line.split(' ').next().and_then(|seed| seed.parse().ok());
        let seed = seed.expect("a seed, then why it is kept");
        (format!("{module}kept_seed_{seed}"), SeedRun { seed, ..SeedRun::default() })
    })
}

/// Returns the timeline.
fn passes(run: SeedRun) -> Result<String, Failed> {
    let (outcome, timeline) = run_seed(run);
    if outcome.problems.is_empty() && (outcome.acks > 0 || run.script.is_some()) {
        Ok(timeline)
    } else {
        Err(hand_over(run, &outcome, &timeline).into())
    }
}

fn print_measured(timeline: String) {
    for (_, figures) in timeline.lines().filter_map(|line| line.split_once(MEASURED)) {
        println!("{figures}");
    }
}

fn replays() -> Result<(), Failed> {
    let [(outcome, first), (_, second)] =
        [(); 2].map(|()| run_seed(SeedRun { seed: REPLAYED_SEED, ..SeedRun::default() }));
    assert!(outcome.acks > 0 && !outcome.faults.is_empty(), "not much of a test: {outcome}");
    assert_eq!(first.lines().zip(second.lines()).find(|(one, other)| one != other), None);
    assert_eq!(first.len(), second.len());
    Ok(())
}

fn finds_early_ack() -> Result<(), Failed> {
    let is_found = |seed| {
        let (outcome, _) = run_seed(SeedRun { seed, ack_before_commit: true, ..SeedRun::default() });
        // A message that was acknowledged is missing, or before that a session.
        outcome.problems.iter().any(|problem| problem.contains("Lost") || problem.contains("unauthenticated"))
    };
    if CONTROL_SEEDS.into_iter().any(is_found) {
        Ok(())
    } else {
        Err("no seed has missed what was acknowledged".into())
    }
}

fn finds_double_press() -> Result<(), Failed> {
    let is_found = |seed| {
        let (outcome, _) = run_seed(SeedRun { seed, without_dedup: true, ..SeedRun::default() });
        // The two nodes that get one press answer with different seqs.
        outcome.problems.iter().any(|problem| problem.contains("/presses with"))
    };
    if CONTROL_SEEDS.into_iter().any(is_found) {
        Ok(())
    } else {
        Err("no seed has found a press twice".into())
    }
}

/// The script is a test of its own without the fault.
fn fails_with(run: SeedRun, message: &str) -> Result<(), Failed> {
    let (outcome, _) = run_seed(SeedRun { seed: SCRIPT_SEED, ..run });
    if outcome.problems.iter().any(|problem| problem.contains(message)) {
        Ok(())
    } else {
        Err(format!("the script has not failed with \"{message}\": {:?}", outcome.problems).into())
    }
}

fn finds_late_cache(script: &str, run: SeedRun) -> Result<(), Failed> {
    fails_with(SeedRun { script: Some(scripts::find(script)?), ..run }, SHOWN_TOO_LATE)
}

fn finds_stale_row() -> Result<(), Failed> {
    let script = Some(scripts::find("replicas_write_the_same_rows_with_any_row_cache")?);
    fails_with(SeedRun { script, stale_cached_row: true, ..SeedRun::default() }, "has written other rows")
}

fn finds_missed_rows() -> Result<(), Failed> {
    // It reads the history right after a send, and is a test of its own without the fault.
    let script = Some(scripts::find("what_is_said_while_the_clock_is_behind_stays")?);
    fails_with(SeedRun { script, without_waiting_rows: true, ..SeedRun::default() }, "`left == right` failed")
}
