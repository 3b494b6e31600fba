//! What scenarios have in common: tasks for many kinds of users, which run under goose; a timeline of everything
//! they did; and the record of a run.
//!
//! `timeline`, `record` and `headline` are pure.

mod own_thread;

mod timeline;

mod complaints;

mod parts;

mod steering;

mod steered_user;

mod people;

mod filled_room;

mod headline;

mod normal_rooms;

mod reader;

mod record;

mod run_options;

mod speakers;

mod resource_use;

pub use normal_rooms::Beside;
pub(crate) use normal_rooms::{NORMAL_ACK, NORMAL_HEAR, noticed};
pub(crate) use own_thread::Aside;
pub(crate) use parts::{Part, PartReporter};
pub(crate) use people::{Crowd, Hall, join_room};
pub(crate) use reader::{Reader, Subscription};
pub use record::{Better, Chart, ChartLine, Figure, Knob, Mark, Record};
pub(crate) use record::{figure, heading, knob, shown, times, with_unit};
pub(crate) use resource_use::WatchedProcesses;
pub use run_options::Setting;
pub(crate) use run_options::{Findings, Played, chart};
pub(crate) use speakers::Speaker;
pub(crate) use steered_user::{ENDLESS, Routine, SteeredUser};
pub(crate) use steering::Steering;
pub(crate) use timeline::{Board, Span};
