//! Scenario `live_stream`: a crowd arrives at an open room, watches, taps and leaves, while some people join and write.
//!
//! At first only the normal rooms talk. Then the crowd arrives, and then members write and join. If there are hearts,
//! that goes on for two more phases: in one the watchers send requests that do nothing, and in the last they send
//! hearts at the same rate. The host's last message sends the watchers away.
//!
//! `plan`, `position` and `line` are pure.

mod plan;

mod position;

mod line;

mod shared_state;

mod watcher;

mod writers;

mod host;

mod report;

mod run;

pub use plan::LiveStreamArgs;
pub use run::run;
