//! Scenario `search`: rooms are filled with messages in two languages, or with the lines of chat logs, and then searched.
//! Is everything found that should be, and nothing else? How long does it take, by how common a word is?
//!
//! Each person is in all rooms but every so-manieth, so that there is always something that must not be found. `words`,
//! `texts` and `terms` are pure.

mod texts;

mod terms;

mod fill;

mod known;

mod searcher;

mod report;

mod run;

pub(crate) use fill::wait_indexed;
pub use run::{MessageSearchArgs, run};
