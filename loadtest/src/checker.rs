//! Compares a record of what clients were told with the final logs of the nodes. Pure; time and memory grow with
//! the record's length (times a logarithm where moments are sorted).
//!
//! Drills and the tests with real processes use it. All logs of a room must be equal; everything else is compared
//! with the first one. Reading order: `record.rs` (what is judged), `violation.rs` (what can be wrong), `index.rs`
//! (what the checks look up), then one file for each kind of promise.

mod heard;
mod index;
mod logs;
mod markers;
mod reads;
mod real_time;
pub mod record;
mod sends;
mod verdict;
mod violation;

pub use verdict::Verdict;
pub use violation::{Spot, Violation};

use index::Index;
use record::{ChatRecord, ReadBack};

/// Judges a record.
pub fn check(record: &ChatRecord, read_back: &ReadBack) -> Verdict {
    Verdict::new(violations(record, read_back), record)
}

/// All violations of a record.
pub(crate) fn violations(record: &ChatRecord, read_back: &ReadBack) -> Vec<Violation> {
    let mut findings = Vec::new();
    let index = Index::new(record, read_back, &mut findings);
    logs::check(&index, read_back, &mut findings);
    sends::check(&index, &mut findings);
    real_time::check(&index, &mut findings);
    heard::check(&index, &mut findings);
    reads::check(&index, &mut findings);
    markers::check(&index, &mut findings);
    findings
}
