//! `age`: fills the data folder of one node with a year of history, for the drill `aged` to measure on.
//!
//! The year is divided among teams, each with people and rooms of its own. A team's messages come by `madang import`,
//! which costs a tenth of what sends do. Its people then edit, delete and leave as clients. A team is also the unit in
//! which an interrupted run continues.
//!
//! Read in this order: `plan`, `texts`, `export`, `folder`, `run`.

mod export;
mod folder;
mod plan;
mod run;
mod texts;

pub(crate) use folder::AgedFolder;
pub(crate) use plan::{PROBES, person};
pub use run::{AgeArgs, run};
pub(crate) use run::{connect, token_of};
