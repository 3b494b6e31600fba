//! What all actors need: the port to the cluster, replies, addresses that outlive a restart, options and errors.

pub mod cluster_port;
pub(crate) mod counters;
pub mod error;
pub mod leader_requests;
pub(crate) mod linked_tasks;
pub mod options;
pub(crate) mod reply;
pub(crate) mod restartable_ref;
pub mod wire;
