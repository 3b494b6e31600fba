//! Finds the hot rooms of this node and of the whole cluster.
//!
//! Each room's actor measures the requests to its room (`heat.rs`) and reports a warm room to the node's
//! board. Commands are counted on the leader's node, reads on the node that serves them. A report on the
//! cluster asks all nodes and adds the numbers up. Each node decides by its own load whether a room is hot.
//!
//! Reading order: `board` (the warmest rooms of this node), `merge` (several nodes' boards as one list),
//! `wire` (the messages between nodes), `cluster_report` (asks all nodes, and responds to them).

mod board;
pub use board::BoardSummary;
pub(crate) use board::HotRoomBoard;

mod merge;
mod wire;

mod cluster_report;
pub use cluster_report::{HotRoomReporter, ask};

pub use crate::room::heat::Heat;
pub use wire::{HotRoom, HotRooms};

#[cfg(test)]
mod tests;
