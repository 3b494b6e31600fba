//! `madang dev`: starts a cluster of several nodes on this machine, to try things out.
//!
//! [`plan`] lists the nodes and their addresses, [`keeper`] decides what to do when a node is ready or ends,
//! [`child`] is a running node, and [`mod@run`] connects them. [`child_signals`] makes sure that no child outlives
//! this process.

pub(crate) mod args;
mod banner;
mod child;
mod child_signals;
mod keeper;
mod plan;
mod run;

use plan::DevPlan;

use crate::cli::dev::args::DevArgs;

pub(super) fn run(args: DevArgs) -> anyhow::Result<()> {
    let restart_after = (!args.no_restart).then_some(args.restart_after);
    let log_files = args.log_files;
    let plan = DevPlan::new(args)?;
    run::run(&plan, restart_after, if log_files { child::LogOutput::Files } else { child::LogOutput::Shown })
}
