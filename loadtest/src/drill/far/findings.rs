//! What the cases of the drill have measured, and their goals. Pure.

use serde::Serialize;

use super::round_trips::FarRow;
use crate::drill::faults::Wrong;
use crate::drill::report::{DrillFigures, DrillReport, FigureRow, row};

pub type FarReport = DrillReport<FarFigures>;

#[derive(Debug, Clone, Default, Serialize)]
pub struct FarFigures {
    /// Of the case `round-trips`.
    pub rows: Vec<FarRow>,
    /// Of all other cases.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    cases: Vec<CaseRow>,
}

#[derive(Debug, Clone, Serialize)]
struct CaseRow {
    label: String,
    figures: Vec<CaseFigure>,
}

#[derive(Debug, Clone, Serialize)]
struct CaseFigure {
    name: &'static str,
    value: f64,
    unit: &'static str,
}

impl FarReport {
    pub(super) fn empty() -> Self {
        Self { drill: "far", figures: FarFigures::default(), wrong: Wrong::default(), goals: Vec::new() }
    }

    /// Each figure is a name, a value and a unit.
    pub(super) fn add_row(&mut self, label: &str, figures: &[(&'static str, f64, &'static str)]) {
        let figures = figures.iter().map(|&(name, value, unit)| CaseFigure { name, value, unit }).collect();
        self.figures.cases.push(CaseRow { label: label.to_owned(), figures });
    }
}

impl DrillFigures for FarFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let of_case = |CaseRow { label, figures }: &CaseRow| {
            let names: Vec<_> = figures.iter().map(|figure| figure.name).collect();
            figures.iter().fold(row(label), |row, it| row.figure(it.name, it.value, it.unit)).headline(&names)
        };
        self.rows.iter().map(FarRow::row).chain(self.cases.iter().map(of_case)).collect()
    }
}

pub(in crate::drill) fn median(values: impl IntoIterator<Item = f64>) -> Option<f64> {
    let mut all: Vec<f64> = values.into_iter().collect();
    all.sort_by(f64::total_cmp);
    all.get(all.len() / 2).copied()
}
