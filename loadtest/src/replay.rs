//! Scenario `replay`: sends the lines of real IRC logs and compares the rooms with the logs.
//!
//! A log becomes a [`Script`] of steps; every nick is a user with a WebSocket. Per log a scheduler starts the steps
//! in order, and one client per nick and room carries them out. Afterwards a new member reads every room in three
//! ways, and [`compare()`] finds the differences. `user_id`, `script`, `log_recognition`, `resumed_steps`, `compare`
//! and `file_report` are pure.

mod user_id;

mod script;

mod log_recognition;

mod resumed_steps;

mod compare;

mod setup;

mod nick_client;

mod line_scheduler;

mod goose_user;

mod read_back;

mod file_report;

mod run;

mod record;

mod kills;

mod growth;

pub use compare::{Differences, EntryKind, OrderRule, RoomEntry, compare};
pub use file_report::{FileReport, ReplayReport};
pub use growth::{GrownCluster, ReplayGrowth, run_growing};
pub use kills::{KillCount, kill_in_turn};
pub use resumed_steps::steps_done;
pub use run::{ReplayOptions, run};
pub use script::{Cast, Census, Deed, Script, Step};
pub use user_id::{user_id, user_ids};
