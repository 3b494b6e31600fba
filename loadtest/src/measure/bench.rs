//! What `make bench` measures: the benches of cargo, acknowledged sends, and the drills that tell what something costs.

use std::path::Path;

use super::cargo_bench::{CargoBench, Optimised};
use super::{CurveSize, curves, drills, is_wanted, row_flags};
use crate::benchmark_page::{BenchmarkRow, write_row};
use crate::program::{loadtest, run};
use crate::run_outcome::RunOutcome;

/// Senders, and how many sends of each are under way.
const SENDERS: [(u32, u32); 5] = [(1, 1), (200, 1), (200, 16), (200, 64), (2_000, 1)];
/// The measurement that is a load, not a bench.
const SENDS: &str = "sends";
/// The measurement that is a curve.
const PAGES: &str = "pages";
/// Drills that tell what something costs.
const COSTS: [&str; 8] = ["cost", "lists", "members", "idle", "idle-ring", "storm", "slow", "recovery"];

/// Everything that can be measured by name, in the order in which it is.
pub fn bench_names() -> impl Iterator<Item = &'static str> {
    BENCHES.iter().map(|bench| bench.name).chain([PAGES, SENDS]).chain(COSTS)
}

/// A bench with its row.
struct MeasuredBench {
    name: &'static str,
    row: &'static str,
    bench: CargoBench,
    words: &'static [&'static str],
    result: fn(&[Vec<String>]) -> String,
}

const BENCHES: [MeasuredBench; 3] = [
    MeasuredBench {
        name: "log-writer",
        row: "log writer alone",
        bench: CargoBench { package: "madang-storage", name: "log_append" },
        words: &[],
        result: log_writer,
    },
    MeasuredBench {
        name: "fan-out",
        row: "delivery to many sessions",
        bench: CargoBench { package: "madang-node", name: "fan_out" },
        words: &[],
        result: fan_out,
    },
    MeasuredBench {
        name: "presence",
        row: "presence of 10,000 people",
        bench: CargoBench { package: "madang-actors", name: "presence" },
        words: &["20"],
        result: presence,
    },
];

/// Measures what is named, or everything, and writes the rows. `seconds` is the length of each send measurement and of each
/// row of the benches that ask for it.
pub async fn bench(names: &[String], seconds: u32, page: &Path) -> anyhow::Result<RunOutcome> {
    let folder = tempfile::tempdir()?;
    let settings = [
        ("MADANG_BENCH_SECONDS", &*seconds.to_string()),
        ("MADANG_BENCH_DIR", &*folder.path().to_string_lossy()),
    ];
    for measured in BENCHES.iter().filter(|bench| is_wanted(names, bench.name)) {
        let rows = measured.bench.rows(Optimised::Yes, measured.words, &settings, folder.path()).await?;
        let command = format!("make bench ARGS={}", measured.name);
        write_row(page, &BenchmarkRow::here(measured.row, (measured.result)(&rows), command))?;
    }
    let mut outcome = RunOutcome::Clean;
    if is_wanted(names, PAGES) {
        curves(&[PAGES.to_owned()], CurveSize::Full, page).await?;
    }
    if is_wanted(names, SENDS) && sends(seconds, page).await? == RunOutcome::Faulty {
        outcome = RunOutcome::Faulty;
    }
    let costs: Vec<String> =
        COSTS.into_iter().filter(|name| is_wanted(names, name)).map(str::to_owned).collect();
    if !costs.is_empty() && drills(&costs, &[], page).await? == RunOutcome::Faulty {
        outcome = RunOutcome::Faulty;
    }
    Ok(outcome)
}

/// Everybody sends the next message when one of the last is acknowledged, each in a room alone.
async fn sends(seconds: u32, page: &Path) -> anyhow::Result<RunOutcome> {
    let mut outcome = RunOutcome::Clean;
    for (senders, in_flight) in SENDERS {
        let words = format!(
            "chat --own-nodes 1 --users {senders} --room-size 1 --closed-loop --in-flight {in_flight} --text-bytes 200 \
             --warm-up 2 --duration {seconds} --hear-rows-every 1000"
        );
        let row = format!("sends, {senders} × {in_flight}");
        let mut words: Vec<String> = words.split(' ').map(str::to_owned).collect();
        words.extend(row_flags(page, &row, "make bench ARGS=sends"));
        if !run(&mut loadtest(&words)?).await?.success() {
            outcome = RunOutcome::Faulty;
        }
    }
    Ok(outcome)
}

/// What is told of each row, as one sentence.
fn told(rows: &[Vec<String>], told: impl Fn(&[String]) -> Option<String>) -> String {
    rows.iter().filter_map(|row| told(row)).collect::<Vec<_>>().join("; ")
}

fn log_writer(rows: &[Vec<String>]) -> String {
    let appends = told(rows, |row| Some(format!("{} clients {}/s", row.first()?, row.get(1)?)));
    let bare = rows.first().and_then(|row| row.get(5)).map_or("-", String::as_str);
    format!("{appends}; fdatasync alone {bare}/s")
}

fn fan_out(rows: &[Vec<String>]) -> String {
    told(rows, |row| match row {
        [sessions, together, each, _, ratio] if together == "1" => {
            Some(format!("{sessions} sessions: {each} CPU, {ratio} times a plain loop"))
        }
        _ => None,
    })
}

fn presence(rows: &[Vec<String>]) -> String {
    // The others are baselines: presence off, and nobody who comes or goes.
    let busy = rows.iter().filter(|row| row.get(1).is_some_and(|switch| switch == "on"));
    let busy: Vec<&Vec<String>> =
        busy.filter(|row| row.get(2).is_some_and(|changes| changes != "0")).collect();
    let cell = |number: usize| busy.first().and_then(|row| row.get(number)).map_or("-", String::as_str);
    let cpu = busy.iter().filter_map(|row| Some(format!("of {} nodes {}", row.first()?, row.get(6)?)));
    let cpu = cpu.collect::<Vec<_>>().join(", ");
    format!("an observer gets {} frames/s, {} bytes/s; CPU {cpu}", cell(3), cell(4))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(text: &str) -> Vec<String> {
        text.split(" | ").map(str::to_owned).collect()
    }

    #[test]
    fn a_row_tells_the_figures_that_matter_and_passes_over_other_tables() {
        let rows = [
            row("5000 | 1 | 7.75 µs | 6.71 µs | 1.15"),
            row("5000 | 16 | 0.66 µs | 0.46 µs | 1.45"),
            row("10 | 10000 | 8.00 µs"),
        ];
        assert_eq!(fan_out(&rows), "5000 sessions: 7.75 µs CPU, 1.15 times a plain loop");
        let rows = [
            row("1 | off | 100 | 0.05 | 0 | 0.0 | 0.4 %"),
            row("1 | on | 100 | 0.54 | 42 | 0.0 | 2.7 %"),
            row("2 | on | 100 | 0.54 | 42 | 4.8 | 3.5 %"),
        ];
        let told = "an observer gets 0.54 frames/s, 42 bytes/s; CPU of 1 nodes 2.7 %, of 2 nodes 3.5 %";
        assert_eq!(presence(&rows), told);
    }
}
