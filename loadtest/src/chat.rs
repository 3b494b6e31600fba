//! Scenario `chat`: users send made-up messages at a chosen rate, or as fast as acks come.
//!
//! Every listener records which messages it received, so that a missing, doubled or swapped delivery is counted.
//! `plan`, `payload` and `delivery_check` are pure.

pub mod options;
mod plan;

mod vocabulary;

mod payload;

mod delivery_check;

mod member;

mod usage;

mod shared_state;

mod goose_user;

mod run;

mod steered;

mod report;

mod record;

pub use delivery_check::{Faults, Ledger};
pub use options::ChatOptions;
pub use payload::Payload;
pub use plan::{Load, Plan, due};
pub use report::ChatReport;
pub use run::run;
pub(crate) use steered::run_steered;
pub(crate) use usage::Usage;
pub use vocabulary::Vocabulary;
