//! The result of a drill: as JSON, whose field names are stable, as tables, and in one line. Pure.

use serde::Serialize;

use super::faults::Wrong;
use crate::goal::Goal;
use crate::latency::LatencySummary;
use crate::report::table;
use crate::scenario::with_unit;

#[derive(Debug, Serialize)]
pub struct DrillReport<F> {
    /// The name of the drill.
    pub drill: &'static str,
    #[serde(flatten)]
    pub figures: F,
    pub wrong: Wrong,
    pub goals: Vec<Goal>,
}

/// What one kind of drill measures.
pub trait DrillFigures: Serialize {
    /// The figures for people. Consecutive rows with the same columns are printed as one table.
    fn rows(&self) -> Vec<FigureRow>;
}

impl<F: DrillFigures> DrillReport<F> {
    pub fn text(&self) -> String {
        let goals: String = self.goals.iter().map(Goal::text).collect();
        tables(&self.figures.rows()) + &self.wrong.text() + &goals
    }
}

/// A row of a table: its label, and the name and text of each column.
#[derive(Debug)]
pub struct FigureRow {
    label: String,
    cells: Vec<(String, String)>,
    headline: Vec<&'static str>,
}

pub(super) fn row(label: impl Into<String>) -> FigureRow {
    FigureRow { label: label.into(), cells: Vec::new(), headline: Vec::new() }
}

impl FigureRow {
    pub(super) fn cell(mut self, column: &str, value: impl ToString) -> Self {
        self.cells.push((column.to_owned(), value.to_string()));
        self
    }

    /// A measured value with its unit, or a dash if it could not be measured.
    pub(super) fn figure(self, column: &str, value: impl Into<Option<f64>>, unit: &str) -> Self {
        self.cell(column, value.into().map_or("-".to_owned(), |value| with_unit(value, unit)))
    }

    pub(super) fn megabytes(self, column: &str, bytes: u64) -> Self {
        self.figure(column, bytes as f64 / 1e6, "MB")
    }

    /// The columns `NAME p50`, `NAME p99` and `NAME max`.
    pub(super) fn times(mut self, name: &str, times: &LatencySummary) -> Self {
        for (part, us) in [("p50", times.p50_us), ("p99", times.p99_us), ("max", times.max_us)] {
            let ms = (times.count > 0).then_some(us as f64 / 1e3);
            self = self.figure(format!("{name} {part}").trim_start(), ms, "ms");
        }
        self
    }

    /// These columns also go into the drill's row on the page of benchmarks.
    pub(super) fn headline(self, columns: &[&'static str]) -> Self {
        debug_assert!(columns.iter().all(|column| self.columns().any(|name| name == *column)), "{columns:?}");
        Self { headline: columns.to_vec(), ..self }
    }

    fn columns(&self) -> impl Iterator<Item = &str> {
        self.cells.iter().map(|(column, _)| column.as_str())
    }
}

/// A row with the columns `count`, `p50`, `p99` and `max`.
pub(super) fn times_row(label: &str, times: &LatencySummary) -> FigureRow {
    row(label).cell("count", times.count).times("", times)
}

pub(super) fn tables(rows: &[FigureRow]) -> String {
    let line = |label: &str, cells: Vec<&str>| [label].into_iter().chain(cells).map(str::to_owned).collect();
    let one_table = |rows: &[FigureRow]| {
        let header = rows.first().map(|row| line("", row.columns().collect()));
        let body =
            rows.iter().map(|row| line(&row.label, row.cells.iter().map(|(_, text)| &**text).collect()));
        table(&header.into_iter().chain(body).collect::<Vec<Vec<String>>>()) + "\n"
    };
    rows.chunk_by(|one, next| one.columns().eq(next.columns())).map(one_table).collect()
}

/// The main figures in one line, for the page of benchmarks.
pub(crate) fn headline(rows: &[FigureRow]) -> String {
    let of_row = |row: &FigureRow| {
        let cells = row.cells.iter().filter(|(column, _)| row.headline.contains(&column.as_str()));
        let cells: Vec<String> = cells.map(|(column, text)| format!("{column} {text}")).collect();
        format!("{}: {}", row.label, cells.join(", "))
    };
    rows.iter().filter(|row| !row.headline.is_empty()).map(of_row).collect::<Vec<_>>().join("; ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_with_the_same_columns_share_a_table_and_chosen_cells_make_the_headline() {
        let rows = [
            row("one").cell("acks", 7).figure("CPU", 1.5, "µs").headline(&["CPU"]),
            row("three").cell("acks", 12).figure("CPU", None, "µs"),
            row("node").megabytes("memory", 56_000_000).headline(&["memory"]),
        ];
        let first = "       acks      CPU\none       7  1.50 µs\nthree    12        -\n\n";
        assert_eq!(tables(&rows), format!("{first}       memory\nnode  56.0 MB\n\n"));
        assert_eq!(headline(&rows), "one: CPU 1.50 µs; node: memory 56.0 MB");
    }
}
