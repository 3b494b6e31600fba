//! The actors of a node: room owners, audiences, fan-out hubs and presence. The crate sits between a node's sockets and the
//! cluster's replicated state machines. The operations of clients stand above it, in `madang_service`.
//!
//! It admits, throttles, caches and forwards. All its state is soft: a failed actor is restarted and recovers
//! from the cluster's log, so no acknowledged message is lost.
//!
//! Every node runs the same actors. Room owners take commands on the node that leads the room's shard; the
//! shard routers of other nodes forward to them. Reads, audiences and presence are served on the node that is
//! asked, from replicated data and from what nodes send each other.
//!
//! Absent on purpose: sockets and JSON, which belong to the node, and decisions about rooms and accounts,
//! which the cluster's state machines make. No actor blocks on a reply of another actor.
//!
//! Reading order: [`rooms`] (commands: router `shard_router`, owner `room`), [`audience`] (events, with
//! [`hub`], [`outbound`] and [`feed_position`]), [`session_lease`] and [`session_ends`], [`followed`] (what a gateway may cache),
//! [`presence`], `heat` and [`hot_rooms`], [`shed`] and `shedder` (load shedding for
//! rooms that cost too much), [`typing`], [`crowd`], [`live_parts`] and [`profile_changes`] (all by `notice_relay`),
//! [`views`] (what pushes show), `supervisor` (restarts), [`actors`] (starts and
//! stops all of them).

#![cfg_attr(test, allow(clippy::cast_possible_truncation, clippy::too_many_lines))]

pub mod actors;
pub mod admission;
pub mod audience;
pub mod cluster_port;
mod commands_in_flight;
pub mod connected_devices;
mod counters;
pub mod crowd;
pub mod error;
pub mod feed_position;
mod feed_subscription;
pub mod followed;
pub mod frame_encoder;
mod heat;
pub mod hot_rooms;
pub mod hub;
mod linked_tasks;
pub mod live_parts;
mod metrics;
mod newest_events;
mod notice_relay;
pub mod options;
pub mod outbound;
pub mod presence;
pub mod profile_changes;
mod reply;
mod restartable_ref;
mod room;
pub mod rooms;
pub mod session_ends;
pub mod session_lease;
mod shard_router;
pub mod shed;
mod shedder;
mod supervisor;
pub mod typing;
pub mod views;
pub mod wire;

pub use actors::{ActorParts, Actors, ActorsError};
pub use frame_encoder::FrameEncoder;
pub use metrics::{ActorMeter, ActorMetrics};

#[cfg(test)]
mod cluster_tests;
#[cfg(test)]
mod fake_cluster;
#[cfg(test)]
mod fake_encoder;
#[cfg(test)]
mod heat_tests;
#[cfg(test)]
mod routing_tests;
#[cfg(test)]
mod session_lease_tests;
#[cfg(test)]
mod split_tests;
#[cfg(test)]
mod supervision_tests;
#[cfg(test)]
mod test_node;
