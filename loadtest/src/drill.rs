//! Drills start a cluster on this machine, put load on it, and kill, restart or overload nodes. At the end they
//! compare what clients received with the rooms' logs.
//!
//! Each drill is a module with its flags, a function `run`, and the figures that it returns in a [`DrillReport`].
//! `shard_of_room`, `received_events`, `send_queue`, `time_away`, `log_faults` and `faults` are pure.

// What all drills share.
mod faults;
mod report;
mod setting;

// Clients that send on a schedule and reconnect, and the checks of what they received.
mod all_clients;
mod client_control;
mod client_report;
mod log_faults;
mod one_client;
mod received_events;
mod send_queue;
mod shard_of_room;
mod time_away;

// Other kinds of load.
mod background_senders;
mod caught_up;
mod chat_load;
mod holder_process;
mod populated_cluster;
mod slack_export;

pub mod aged;
pub mod cost;
pub mod everybody;
pub mod failover;
pub mod far;
pub mod gateways;
pub mod grow;
pub mod idle;
pub mod life;
pub mod lists;
pub mod live;
pub mod members;
pub mod neighbour;
pub mod notifications;
pub mod proportion;
pub mod recovery;
pub mod rolling;
pub mod scale;
pub mod slow;
pub mod split;
pub mod steady;
pub mod storm;
pub mod transfer;

pub use faults::Wrong;
pub(crate) use report::headline;
pub use report::{DrillFigures, DrillReport, FigureRow};
pub use setting::DrillSetting;
