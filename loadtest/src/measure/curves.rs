//! How cost grows with size: five curves, each with a plot in `docs/plots` and a row of the page.

use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use serde::Deserialize;
use serde::de::DeserializeOwned;

use super::cargo_bench::{CargoBench, Optimised};
use super::growth::{CostOfOne, GrowthSizes, Point, goals};
use super::{is_wanted, row_flags, target_folder};
use crate::benchmark_page::{BenchmarkRow, write_row};
use crate::drill::idle::IdleCost;
use crate::drill::recovery::{RecoveryFigures, Return};
use crate::page::{Across, plot};
use crate::program::{loadtest, run};
use crate::run_outcome::RunOutcome;
use crate::scenario::{Chart, ChartLine, shown};

/// What was freed goes back to the kernel at once. Otherwise the allocator keeps for a while what signing in took, and the
/// first steps live in it: they look cheaper than they are, and the curve bent.
const ALL_FREED: (&str, &str) = ("_RJEM_MALLOC_CONF", "dirty_decay_ms:0,muzzy_decay_ms:0");

/// How large the measured sizes are.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CurveSize {
    /// To see that everything works; nothing in `docs/` is written.
    Small,
    /// As the page has them.
    Full,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    Deliveries,
    Memory,
    Pages,
    Recovery,
    Rooms,
}

/// One curve.
struct Curve {
    name: &'static str,
    source: Source,
    title: &'static str,
    unit: &'static str,
    across: &'static str,
    sizes: GrowthSizes,
    cost: CostOfOne,
}

const CURVES: [Curve; 5] = [
    Curve {
        name: "deliveries",
        source: Source::Deliveries,
        title: "CPU of a delivery",
        unit: "µs",
        across: "members of a room",
        sizes: GrowthSizes::Decades,
        cost: CostOfOne::Measured,
    },
    Curve {
        name: "memory",
        source: Source::Memory,
        title: "Memory of a node",
        unit: "MB",
        across: "connections",
        sizes: GrowthSizes::Even,
        cost: CostOfOne::Added,
    },
    Curve {
        name: "pages",
        source: Source::Pages,
        title: "A page of history",
        unit: "µs",
        across: "events in the room",
        sizes: GrowthSizes::Decades,
        cost: CostOfOne::Measured,
    },
    Curve {
        name: "recovery",
        source: Source::Recovery,
        title: "Restart after kill -9",
        unit: "ms",
        across: "GB on the disk",
        sizes: GrowthSizes::Even,
        cost: CostOfOne::Share,
    },
    Curve {
        name: "rooms",
        source: Source::Rooms,
        title: "CPU of a send",
        unit: "µs",
        across: "rooms and connections",
        sizes: GrowthSizes::Decades,
        cost: CostOfOne::Measured,
    },
];

/// The curves that can be measured.
pub fn curve_names() -> impl Iterator<Item = &'static str> {
    CURVES.iter().map(|curve| curve.name)
}

/// Measures what is named, or everything. A curve that bends upwards is told and is no failure.
pub async fn curves(names: &[String], size: CurveSize, page: &Path) -> anyhow::Result<RunOutcome> {
    let folder = target_folder().join(if size == CurveSize::Small { "curves/small" } else { "curves" });
    std::fs::create_dir_all(&folder)
        .with_context(|| format!("cannot make the folder {}", folder.display()))?;
    let plots = if size == CurveSize::Small { folder.clone() } else { plots_beside(page)? };
    for curve in CURVES.iter().filter(|curve| is_wanted(names, curve.name)) {
        eprintln!("measuring {}", curve.name);
        let lines = Measuring { size, folder: &folder, page }.lines(curve.source).await?;
        let mut all = Vec::new();
        for line in &lines {
            let what = if lines.len() > 1 {
                format!("{} ({})", curve.title, line.name)
            } else {
                curve.title.to_owned()
            };
            all.extend(goals(&what, &line.points, curve.cost, curve.sizes));
        }
        let result = told(curve, &lines);
        println!("{}: {result}", curve.title);
        all.iter().for_each(|goal| print!("{}", goal.text()));
        let file = plots.join(format!("{}.svg", curve.name));
        let [title, unit, across] = [curve.title, curve.unit, curve.across].map(str::to_owned);
        let look = if curve.sizes == GrowthSizes::Decades { Across::Decades } else { Across::Even };
        let drawn = plot(&Chart { title, unit, across, lines }, look).context("there is no point to draw")?;
        std::fs::write(&file, drawn).with_context(|| format!("cannot write {}", file.display()))?;
        // The drill has written that of the recovery.
        if size == CurveSize::Full && curve.source != Source::Recovery {
            let command = format!("make curves ARGS={}", curve.name);
            let name = format!("{} by {}", curve.title, curve.across);
            write_row(page, &BenchmarkRow::here(&name, result, command))?;
        }
    }
    println!("the plots are in {}", plots.display());
    Ok(RunOutcome::Clean)
}

fn plots_beside(page: &Path) -> anyhow::Result<PathBuf> {
    let plots = page.parent().context("a page without a folder")?.join("plots");
    std::fs::create_dir_all(&plots).with_context(|| format!("cannot make the folder {}", plots.display()))?;
    Ok(plots)
}

/// The ends of each line: what lies between them is in the plot.
fn told(curve: &Curve, lines: &[ChartLine]) -> String {
    let line = |line: &ChartLine| {
        let (first, last) = (line.points.first()?, line.points.last()?);
        let name = if lines.len() > 1 { format!("{}: ", line.name) } else { String::new() };
        let [from, to] = [first.0, last.0].map(|size| (size * 100.0).round() / 100.0);
        let [y0, y] = [first.1, last.1].map(shown);
        Some(format!("{name}{from} → {to}: {y0} → {y} {}", curve.unit))
    };
    lines.iter().filter_map(line).collect::<Vec<_>>().join("; ")
}

struct Measuring<'a> {
    size: CurveSize,
    folder: &'a Path,
    page: &'a Path,
}

#[derive(Deserialize)]
struct SendCost {
    server_cpu_s_per_million_acks: f64,
}

impl Measuring<'_> {
    async fn lines(&self, source: Source) -> anyhow::Result<Vec<ChartLine>> {
        match source {
            Source::Deliveries => self.deliveries().await,
            Source::Memory => self.memory().await,
            Source::Pages => self.pages().await,
            Source::Recovery => self.recovery().await,
            Source::Rooms => self.rooms().await,
        }
    }

    async fn deliveries(&self) -> anyhow::Result<Vec<ChartLine>> {
        let words: &[&str] = if self.is_small() { &["rooms", "1000"] } else { &["rooms"] };
        let bench = CargoBench { package: "madang-node", name: "fan_out" };
        let rows = bench.rows(self.optimised(), words, &[], self.folder).await?;
        Ok(vec![line("delivery", points(&rows, 2)?)])
    }

    async fn memory(&self) -> anyhow::Result<Vec<ChartLine>> {
        let words = if self.is_small() {
            "idle --connections 100,300,900 --rest 2"
        } else {
            "idle --connections 2000,6000,10000,14000,18000 --rest 15"
        };
        let found: IdleCost = self.drill(words, Vec::new(), &[ALL_FREED]).await?;
        let points = found
            .steps
            .iter()
            .map(|step| (step.connections as f64, step.node_bytes.iter().sum::<u64>() as f64 / 1e6));
        Ok(vec![line("memory", points.collect())])
    }

    async fn pages(&self) -> anyhow::Result<Vec<ChartLine>> {
        let settings: &[(&str, &str)] =
            if self.is_small() { &[("MADANG_BENCH_ROOM_EVENTS", "100000")] } else { &[] };
        let bench = CargoBench { package: "madang-storage", name: "room_page" };
        // No benchmark of criterion's has such a name: the table is enough.
        let rows = bench.rows(self.optimised(), &["none"], settings, self.folder).await?;
        Ok(vec![line("newest", points(&rows, 1)?), line("from the middle", points(&rows, 3)?)])
    }

    /// As many messages a second in more and more rooms, each with somebody who is connected.
    async fn rooms(&self) -> anyhow::Result<Vec<ChartLine>> {
        let (sizes, rate, seconds) =
            if self.is_small() { ([10, 30, 100], 100, 3) } else { ([180, 1_800, 18_000], 2_000, 20) };
        let mut points = Vec::new();
        for size in sizes {
            let words = format!(
                "chat --own-nodes 1 --users {size} --room-size 1 --rate {rate} --warm-up 5 --duration {seconds} \
                 --hear-rows-every 1000"
            );
            let found: SendCost = self.report(&words, Vec::new(), &[]).await?;
            points.push((f64::from(size), found.server_cpu_s_per_million_acks));
        }
        Ok(vec![line("send", points)])
    }

    async fn recovery(&self) -> anyhow::Result<Vec<ChartLine>> {
        let (words, row) = if self.is_small() {
            ("recovery --sizes 0.1,0.2,0.4 --kills 2", Vec::new())
        } else {
            ("recovery", row_flags(self.page, "ready after kill -9", "make drill DRILLS=recovery").into())
        };
        let found: RecoveryFigures = self.drill(words, row, &[]).await?;
        let points = |figure: fn(&Return) -> f64| {
            found.steps.iter().map(|step| (step.middle(Return::data_gb), step.middle(figure))).collect()
        };
        Ok(vec![line("ready", points(|one| one.ready_ms)), line("first ack", points(|one| one.first_ack_ms))])
    }

    /// Runs a drill and reads its report.
    async fn drill<T: DeserializeOwned>(
        &self,
        words: &str,
        more: Vec<String>,
        settings: &[(&str, &str)],
    ) -> anyhow::Result<T> {
        self.report(&format!("drill {words}"), more, settings).await
    }

    /// Runs this program with these words and reads its report.
    async fn report<T: DeserializeOwned>(
        &self,
        words: &str,
        more: Vec<String>,
        settings: &[(&str, &str)],
    ) -> anyhow::Result<T> {
        let file = self.folder.join("report.json");
        let mut all: Vec<String> = words.split(' ').map(str::to_owned).collect();
        all.extend(["--report-json".to_owned(), file.to_string_lossy().into_owned()]);
        all.extend(more);
        let status = run(loadtest(&all)?.envs(settings.iter().copied())).await?;
        ensure!(status.success(), "madang-loadtest {words} ended with {status}: no curve");
        serde_json::from_str(&std::fs::read_to_string(&file)?).context("the report lacks what a curve needs")
    }

    fn is_small(&self) -> bool {
        self.size == CurveSize::Small
    }

    fn optimised(&self) -> Optimised {
        if self.is_small() { Optimised::No } else { Optimised::Yes }
    }
}

fn line(name: &str, points: Vec<Point>) -> ChartLine {
    ChartLine { name: name.to_owned(), points }
}

/// The first cell of each row against another one, whose unit is left out.
fn points(rows: &[Vec<String>], column: usize) -> anyhow::Result<Vec<Point>> {
    let number = |cell: Option<&String>| cell?.split_whitespace().next()?.parse::<f64>().ok();
    let point = |row: &Vec<String>| Some((number(row.first())?, number(row.get(column))?));
    let points: Option<Vec<Point>> = rows.iter().map(point).collect();
    points.with_context(|| format!("a row of a bench has no number in column {}: {rows:?}", column + 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn points_are_read_from_the_rows_of_a_bench() {
        let rows = [["10", "10000", "8.00 µs"], ["100", "10000", "7.89 µs"]]
            .map(|row| row.map(str::to_owned).to_vec());
        assert_eq!(points(&rows, 2).unwrap(), [(10.0, 8.0), (100.0, 7.89)]);
        assert!(points(&rows, 3).is_err());
        let lines = [line("delivery", points(&rows, 2).unwrap())];
        assert_eq!(told(&CURVES[0], &lines), "10 → 100: 8.00 → 7.89 µs");
    }
}
