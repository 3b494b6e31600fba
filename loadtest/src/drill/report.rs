//! The result of a drill. The field names of its JSON are stable.

use serde::Serialize;

use super::faults::Wrong;
use crate::goal::Goal;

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
    /// For people.
    fn text(&self) -> String;

    /// The main figures in one line, for the page of benchmarks.
    fn headline(&self) -> String;
}

impl<F: DrillFigures> DrillReport<F> {
    /// For people.
    pub fn text(&self) -> String {
        let goals: String = self.goals.iter().map(Goal::text).collect();
        self.figures.text() + &self.wrong.text() + &goals
    }
}
