//! What serves the connections of clients. A connection's own actor is in `madang_node`, because it speaks JSON.
//!
//! One [`hub`] actor for each thread puts frames into the [`outbound`] queues of that thread's sessions, and keeps their cursors
//! ([`feed_position`]). A [`lease`] says for how long the node may assume that its sessions have not ended. [`shed`] decides
//! what a room that costs too much gets, and `shedder` applies that. [`views`] are what pushes show, and the node's
//! [`frame_encoder`] turns them into bytes.

pub mod feed_position;
pub mod frame_encoder;
pub mod hub;
pub mod lease;
pub mod outbound;
pub mod shed;
pub(crate) mod shedder;
pub mod views;

#[cfg(test)]
mod lease_tests;
