//! Measurements on this machine, each written into its row of `docs/benchmarks.md`: the benches of cargo, drills and
//! scenarios at their usual sizes, curves of cost by size, where the CPU time of a send and of a delivery goes, and the same load on
//! an earlier commit and on another server.
//!
//! Every scenario and drill runs as this program once more, so that none feels the memory or the sockets of the one
//! before. `growth` is pure, as is all reading of what programs print.

mod cargo_bench;

mod drills;

mod bench;

mod scenarios;

mod growth;

mod curves;

mod stages;

mod peers;

pub use bench::{bench, bench_names};
pub use curves::{CurveSize, curve_names, curves};
pub use drills::{drill_names, drills};
pub use peers::{PeersArgs, peers};
pub use scenarios::{ScenarioRun, ScenarioSize, scenario_names, scenarios};
pub use stages::{stage_names, stages};

use std::path::{Path, PathBuf};

/// Where cargo builds, and where records of measurements are kept.
fn target_folder() -> PathBuf {
    std::env::var_os("CARGO_TARGET_DIR").map_or_else(|| PathBuf::from("target"), PathBuf::from)
}

/// Whether the command line asks for it: without names it asks for everything.
fn is_wanted(names: &[String], name: &str) -> bool {
    names.is_empty() || names.iter().any(|wanted| wanted == name)
}

/// The flags that write a row of the page: its name, and the command that people give.
fn row_flags(page: &Path, row: &str, command: &str) -> [String; 6] {
    let page = page.to_string_lossy();
    ["--benchmarks", &page, "--row", row, "--row-command", command].map(str::to_owned)
}
