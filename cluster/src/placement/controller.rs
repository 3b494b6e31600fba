//! Moves replicas to where the ring wants them, by safe single steps, and spreads leaders over the nodes. Runs
//! on every node and acts on META's leader. Reading order: `majority.rs` (can the groups spare a node? pure), `room.rs`
//! (which replicas fit on their disks? pure), `failure_cost.rs` (all that a failure would cost; pure), `plan.rs`
//! (what is the next step? pure), `absent_nodes.rs` (who is away for so long that others stand in for it? pure),
//! `damaged_nodes.rs` (which node with damaged rows is renewed? pure), `splits.rs` (which shard is split next? pure),
//! `shard_count.rs` (how many shards does the cluster need? pure), `run.rs` (asks all nodes how their groups stand,
//! carries the steps out), `give_up.rs` (removes and replaces nodes for operators).

mod absent_nodes;
mod damaged_nodes;
mod failure_cost;
pub(crate) mod give_up;
mod majority;
mod plan;
mod room;
mod run;
mod shard_count;
mod splits;

pub(crate) use damaged_nodes::{may_renew, spent_renewals};
pub(crate) use majority::ClusterState;
pub(crate) use plan::targets;
pub use run::Shortfalls;
pub(crate) use run::{ControllerState, run};
pub(crate) use shard_count::first_shards;
