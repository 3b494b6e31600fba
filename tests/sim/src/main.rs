//! The whole cluster in simulated time. One seed decides the nodes, their limits, the clients, the operator and the
//! faults; the same seed gives the same run. The nodes and the clients are those of the real program and its tests.
//!
//! Reading order: `plan` (what a seed decides), `scenario` (one run), with `faults`, `outage`, `operator`, `neighbours`, `shop`,
//! `visits`, `calm` and `recovery`.
//! Instead of a seed, a `script` can name the steps; `scripts` has these tests.
//! Below them: `world` (the steps), `process`, `libc_hooks`, `network`, `line`, `machine`, `node`, `push_webhook`, `timeline`.
//! Above: `campaign` (many seeds, each in a process of its own), `tests`.

mod calm;
mod campaign;
mod faults;
mod libc_hooks;
mod line;
mod machine;
mod neighbours;
mod network;
mod node;
mod operator;
mod outage;
mod outcome;
mod plan;
mod process;
mod push_webhook;
mod recovery;
mod scenario;
mod script;
mod scripts;
mod shop;
mod tests;
mod timeline;
mod visits;
mod world;

use std::process::ExitCode;

use clap::Parser;

#[derive(Parser)]
enum SimCommand {
    /// Runs seeds, and says what came of them
    Run(campaign::Campaign),
    /// Runs one seed in this process, and writes what came of it into the current folder
    #[command(hide = true)]
    Child(world::SeedRun),
}

fn main() -> ExitCode {
    if !matches!(std::env::args().nth(1).as_deref(), Some("run" | "child")) {
        return tests::run();
    }
    match SimCommand::parse() {
        SimCommand::Run(campaign) => campaign.run(),
        SimCommand::Child(run) => world::run(run),
    }
}
