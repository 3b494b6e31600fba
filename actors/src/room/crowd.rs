//! The crowds of open rooms: how many connections watch, and the signals that they send. Nothing is stored.
//!
//! Each node counts its own watchers and signals, and reports them to the room's actor. That adds the reports up, and relays
//! the sum to the nodes with watchers. So the traffic between nodes depends on their number, and not on the crowd.
//!
//! Reading order: `wire`, `tally` (what one node counts), `sum` (what the room's actor adds up), `crowds` (the entry point).

mod wire;
pub(crate) use wire::{CrowdReport, CrowdSum};

mod tally;

mod sum;
pub(crate) use sum::{CrowdMachine, SUM_EVERY};

mod crowds;
pub use crowds::{CountedWatcher, Crowds};

#[cfg(test)]
mod tests;
