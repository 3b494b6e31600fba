//! The same load on madang and on NATS, in turns, so that both feel the same noise of the machine. Ratios are of the
//! medians.

mod nats;

use std::path::Path;
use std::time::Duration;

use anyhow::Context;
use serde_json::Value;

use super::program::{loadtest, run};
use crate::benchmark_page::{BenchmarkRow, write_row};
use crate::report::{machine_today, milliseconds};
use crate::run_outcome::RunOutcome;

/// How often each is measured.
const TURNS: usize = 3;
const WARM_UP: Duration = Duration::from_secs(2);
const TEXT_BYTES: usize = 200;
/// Messages a second where delays are measured: so few that one has reached everybody before the next is sent.
const DELAYS_RATE: u32 = 5;

/// What is counted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum PeerKind {
    /// Messages that are stored. NATS writes them to the disk every two minutes, madang before each ack.
    Acks,
    /// Messages that arrive at somebody. NATS neither stores them nor keeps them in order between senders.
    Deliveries,
    /// The same, while only one user sends, at [`DELAYS_RATE`]. What matters is how long they take.
    Delays,
}

/// A load. Unless delays are measured, everybody sends the next message when the last one is done.
#[derive(Debug, Clone, Copy)]
struct PeerLoad {
    kind: PeerKind,
    row: &'static str,
    users: usize,
    room_size: usize,
    text_bytes: usize,
    warm_up: Duration,
    lasts: Duration,
}

/// One measurement.
#[derive(Debug, Clone, Copy, PartialEq)]
struct PeerFigures {
    per_s: f64,
    p99_us: u64,
    /// CPU time of the server for each ack or delivery.
    cpu_us: f64,
}

impl PeerFigures {
    fn new(count: u64, lasts: Duration, cpu: Duration, p99_us: u64) -> Self {
        let cpu_us = cpu.as_secs_f64() * 1e6 / count.max(1) as f64;
        Self { per_s: count as f64 / lasts.as_secs_f64(), p99_us, cpu_us }
    }

    /// The median of each figure.
    fn median(all: &[Self]) -> Self {
        let middle = |figure: fn(&Self) -> f64| {
            let mut figures: Vec<f64> = all.iter().map(figure).collect();
            figures.sort_by(f64::total_cmp);
            figures.get(figures.len() / 2).copied().unwrap_or_default()
        };
        let mut waits: Vec<u64> = all.iter().map(|each| each.p99_us).collect();
        waits.sort_unstable();
        let p99_us = waits.get(waits.len() / 2).copied().unwrap_or_default();
        Self { per_s: middle(|each| each.per_s), p99_us, cpu_us: middle(|each| each.cpu_us) }
    }

    fn text(&self) -> String {
        format!("{:.0}/s, p99 {}, {:.1} µs of CPU each", self.per_s, milliseconds(self.p99_us), self.cpu_us)
    }
}

/// Measures both, and writes the rows. `seconds` is the length of each turn.
pub async fn peers(seconds: u32, page: &Path) -> anyhow::Result<RunOutcome> {
    let load = |kind, row, users, room_size| PeerLoad {
        kind,
        row,
        users,
        room_size,
        text_bytes: TEXT_BYTES,
        warm_up: WARM_UP,
        lasts: Duration::from_secs(u64::from(seconds)),
    };
    for load in [
        load(PeerKind::Acks, "acks, 200 × 1, beside NATS JetStream", 200, 1),
        load(PeerKind::Deliveries, "rooms of 10, 2,000 users, beside NATS", 2_000, 10),
        load(PeerKind::Delays, "room of 5,000, 5 messages a second, beside NATS", 5_000, 5_000),
    ] {
        let (mut ours, mut theirs) = (Vec::new(), Vec::new());
        for turn in 1..=TURNS {
            ours.push(madang(load).await?);
            let folder = tempfile::tempdir()?;
            theirs.push(nats::measure(load, folder.path()).await?);
            tracing::info!(turn, load = load.row, madang = ?ours.last(), nats = ?theirs.last(), "measured");
        }
        let (ours, theirs) = (PeerFigures::median(&ours), PeerFigures::median(&theirs));
        let row = BenchmarkRow {
            name: load.row.to_owned(),
            result: told(load.kind, &ours, &theirs),
            command: "make bench-peers".to_owned(),
            machine: machine_today(),
        };
        println!("{}: {}", row.name, row.result);
        write_row(page, &row)?;
    }
    Ok(RunOutcome::Clean)
}

fn told(kind: PeerKind, ours: &PeerFigures, theirs: &PeerFigures) -> String {
    let ratio = match kind {
        PeerKind::Acks | PeerKind::Deliveries => format!("{:.2} times as many", ours.per_s / theirs.per_s),
        PeerKind::Delays => format!("{:.2} times the p99", ours.p99_us as f64 / theirs.p99_us as f64),
    };
    let cpu = ours.cpu_us / theirs.cpu_us;
    format!("{ratio} at {cpu:.1} times the CPU each: madang {}; NATS {}", ours.text(), theirs.text())
}

/// The load on one node.
async fn madang(load: PeerLoad) -> anyhow::Result<PeerFigures> {
    let report = tempfile::NamedTempFile::new()?;
    let pace = match load.kind {
        PeerKind::Acks | PeerKind::Deliveries => "--closed-loop".to_owned(),
        PeerKind::Delays => format!("--senders 1 --rate {DELAYS_RATE}"),
    };
    let words = format!(
        "chat --own-nodes 1 --users {} --room-size {} {pace} --text-bytes {} --warm-up {} --duration {} \
         --hear-rows-every 1000 --report-json",
        load.users,
        load.room_size,
        load.text_bytes,
        load.warm_up.as_secs(),
        load.lasts.as_secs()
    );
    let mut words: Vec<String> = words.split(' ').map(str::to_owned).collect();
    words.push(report.path().display().to_string());
    let status = run(&mut loadtest(&words)?).await?;
    anyhow::ensure!(status.success(), "the load on madang ended with {status}");
    of_report(load.kind, &serde_json::from_slice(&std::fs::read(report.path())?)?)
}

/// Reads the report of a chat.
fn of_report(kind: PeerKind, report: &Value) -> anyhow::Result<PeerFigures> {
    let figure =
        |pointer: &str| report.pointer(pointer).with_context(|| format!("the report lacks {pointer}"));
    let number = |pointer: &str| figure(pointer)?.as_f64().with_context(|| format!("{pointer} is no number"));
    let (per_s, waits, cpu_us) = match kind {
        PeerKind::Acks => ("/acks_per_s", "/send/p99_us", "/server_cpu_s_per_million_acks"),
        PeerKind::Deliveries | PeerKind::Delays => {
            ("/heard_per_s", "/hear/p99_us", "/server_cpu_s_per_million_heard")
        }
    };
    let p99_us = figure(waits)?.as_u64().with_context(|| format!("{waits} is no whole number"))?;
    Ok(PeerFigures { per_s: number(per_s)?, p99_us, cpu_us: number(cpu_us)? })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn ratios_are_of_the_medians() {
        let figures = |per_s, cpu_us| PeerFigures { per_s, p99_us: 2_000, cpu_us };
        let ours = PeerFigures::median(&[figures(50.0, 9.0), figures(10.0, 4.0), figures(40.0, 5.0)]);
        assert_eq!(ours, figures(40.0, 5.0));
        let slower = PeerFigures { p99_us: 8_000, ..figures(80.0, 2.5) };
        assert!(
            told(PeerKind::Delays, &ours, &slower).starts_with("0.25 times the p99 at 2.0 times the CPU")
        );
        let told = told(PeerKind::Acks, &ours, &slower);
        assert!(told.starts_with("0.50 times as many at 2.0 times the CPU each: madang 40/s"), "{told}");
    }

    #[test]
    fn a_report_without_a_figure_is_no_measurement() {
        let report =
            json!({ "acks_per_s": 5.0, "send": { "p99_us": 3 }, "server_cpu_s_per_million_acks": 7.5 });
        let read = of_report(PeerKind::Acks, &report).unwrap();
        assert_eq!(read, PeerFigures { per_s: 5.0, p99_us: 3, cpu_us: 7.5 });
        let error = of_report(PeerKind::Deliveries, &report).unwrap_err();
        assert_eq!(error.to_string(), "the report lacks /hear/p99_us");
    }
}
