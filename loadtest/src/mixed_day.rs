//! Scenario `mixed_day`: the day of a company, compressed. People send to their team, to everybody and to one other
//! person; they type, read, react, read history, go idle, and some lose their connection. Everybody ends with all
//! messages of their rooms.
//!
//! What somebody does is planned beforehand (`plan`, pure), and times count from when it was due.

mod incoming;

mod person;

mod plan;

mod report;

mod run;

mod steered;

pub use run::{MixedDayArgs, run};
