//! The start of a node. A node with data keeps its identity. A node without data asks the seeds, then forms a
//! cluster, joins one, or waits and logs for which nodes. Reading order: `decision.rs` (which of these;
//! pure), `run.rs` (asks the seeds, carries out the decision, and starts the node's tasks), `restored_rows.rs` (what
//! changes in rows of a backup; pure), `restore.rs` (writes the data of a node that forms a cluster from a backup),
//! `recovery.rs` (the same from the folders of stopped nodes), `gateway.rs` (how a node without data finds its cluster).

mod decision;
mod gateway;
pub(crate) mod recovery;
pub(crate) mod restore;
mod restored_rows;
mod run;
mod tasks;
mod written_shard;

pub(crate) use run::run;
