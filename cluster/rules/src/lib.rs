//! The replicated state machines: pure and deterministic, with the same bytes on every replica. They read and
//! write rows and return events. They use no clock, disk or network; the time comes with the command.
//!
//! Reading order: `rows.rs` (reads and writes of a batch), `shard.rs` (applies one command), `room.rs`
//! (rooms), `account.rs` (accounts), `staff.rs` (staff, reports, suspensions), `effect.rs` (effects from
//! other shards), `time.rs` (correction of wrong timestamps), `slots.rs`, `ownership.rs` and `split.rs` (what a shard
//! holds, and how it is split), `meta.rs` (META), `reconcile.rs` (makes recovered shards agree).

#![cfg_attr(test, allow(clippy::cast_possible_truncation, clippy::too_many_lines))]

pub mod account;
mod audit;
pub mod audit_index;
pub mod command;
pub mod command_scope;
pub mod direct_room;
mod effect;
pub mod event;
pub mod fault_switch;
pub mod meta;
pub mod notice;
pub mod own_webhooks;
pub mod ownership;
pub mod reconcile;
mod reindex;
pub mod replica_id;
pub mod room;
pub mod rows;
pub mod shard;
pub mod slots;
pub mod split;
pub mod staff;
pub mod sweep;
pub mod time;
pub mod watch_change;

#[cfg(test)]
mod own_webhooks_tests;
#[cfg(test)]
mod pinned_tests;
#[cfg(test)]
mod replay_tests;
#[cfg(any(test, feature = "test-support"))]
pub mod strategies;
#[cfg(test)]
mod test_shard;
