//! Drills start a cluster on this machine, put load on it, and kill, restart or overload nodes. At the end they
//! compare what clients were told with the rooms' logs.
//!
//! `shard_of_room`, `received_events`, `send_queue`, `time_away`, `log_faults` and `faults` are pure.

mod shard_of_room;

mod received_events;

mod send_queue;

mod time_away;

mod client_control;

mod client_report;

mod one_client;

mod log_faults;

mod faults;

mod all_clients;

mod failover;

mod rolling;

mod grow;

mod chat_load;

mod cost;

mod steady;

mod split;

mod scale;

mod holder_process;

mod populated_cluster;

mod idle;

mod background_senders;

mod storm;

mod slow;

mod caught_up;

mod lists;

mod members;

mod recovery;

mod push_service;

mod notifications;

mod live;

mod any_drill;

mod headline;

pub use all_clients::CrowdOptions;
pub use any_drill::{Drill, DrillReport, run};
pub use cost::{CostOptions, CostReport, IdleReport, LoadReport};
pub use failover::{ElectionReport, FailoverOptions, FailoverReport, KillReport};
pub use faults::Wrong;
pub use grow::{GrowOptions, GrowReport, StepReport};
pub use idle::{IdleCost, IdleDrillReport, IdleOptions, IdleStep, IdleStreams, IdleTls, KernelMemory};
pub use lists::{ListsOptions, ListsReport, ListsRow};
pub use live::{AnswerCost, AnswerPace, LiveDrillOptions, LiveDrillReport};
pub use members::{MembersCost, MembersOptions, MembersReport, MembersStep};
pub use notifications::{NotificationsOptions, NotificationsReport};
pub use push_service::StubAnswers;
pub use recovery::{RecoveryOptions, RecoveryReport, RecoveryStep, Return};
pub use rolling::{RestartReport, RollingOptions, RollingReport};
pub use scale::{ScaleOptions, ScalePoint, ScaleReport};
pub use slow::{Growth, SlowOptions, SlowReport};
pub use split::{MeasuredSplit, SplitDrillOptions, SplitDrillReport};
pub use steady::{SteadyOptions, SteadyReport};
pub use storm::{OneStorm, StormOptions, StormReport};
