//! A spike: thousands of users make requests at a rate that does not wait for responses, while bystanders send as
//! usual. `mixed-day --spike`, `drill steady` and tests run it: [`Spike::prepare`], then [`Spike::phase`] any number of
//! times, then [`Spike::check`].
//!
//! One core must offer several times what a node can take. So a user is one task that owns its socket, and requests
//! do not go into the record of [`crate::checker`]. Goose learns of them only if its report is wanted.

mod options;

mod tally;

mod ledger;

mod requests;

mod user;

mod report;

mod run;

mod scenario;

pub use ledger::SpikeCheck;
pub use options::{SpikeKind, SpikeOptions, SpikePhase, SpikeRetries};
pub use report::SpikeReport;
pub use run::Spike;
pub(crate) use scenario::SpikeArgs;
pub use tally::SpikeCounts;
