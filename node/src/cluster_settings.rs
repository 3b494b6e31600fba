//! The settings that hold for the whole cluster: see [`SettingScope`](crate::config::SettingScope).
//!
//! Each machine tells the others which of them it names, nodes pass on what they have heard, and every machine computes the
//! values in force from that. What a node names counts until it names something else, also while it is down. What a gateway
//! names counts while it is linked, and can only make a rule stricter.
//!
//! Absent on purpose: META. So this needs neither a majority nor a new format, and no secret enters a raft log or a backup.
//!
//! Reading order: `values` (one machine's settings), `strictest`, `machine` (what is known, told and in force; pure),
//! `disagreements`, `stored`, then `exchange`.

mod disagreements;
mod exchange;
mod machine;
#[cfg(test)]
mod machine_tests;
mod stored;
mod strictest;
mod values;

pub(crate) use disagreements::SECRET_CHANGE;
pub(crate) use exchange::SettingsExchange;
pub(crate) use values::{FollowedFiles, OwnSettings, SettingsInForce};
