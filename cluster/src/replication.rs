//! The raft groups on this node: their replicas, their leaders, and how commands get into their logs.

pub(crate) mod batcher;
pub(crate) mod checkpoint;
pub(crate) mod command_wait;
mod early_answer;
pub(crate) mod feed_history;
pub(crate) mod full_disk;
mod gathering;
#[cfg(test)]
mod gathering_tests;
pub(crate) mod group_handle;
pub(crate) mod groups;
pub(crate) mod identity;
pub(crate) mod known_leader;
pub(crate) mod known_meta;
pub(crate) mod known_shards;
pub(crate) mod leader_calls;
pub(crate) mod metrics;
pub(crate) mod new_files;
pub(crate) mod raft;
pub mod transfer_window;
pub(crate) mod turns;
pub(crate) mod write_sums;
