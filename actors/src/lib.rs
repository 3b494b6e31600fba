//! The actors of a node: sessions, rooms and presence. The crate sits between a node's sockets and the cluster's replicated
//! state machines. The operations of clients stand above it, in `madang_service`.
//!
//! It limits rates, caches and forwards. All its state is soft: it is rebuilt from the cluster's log, so a failure
//! loses no acknowledged message. Every node runs the same actors.
//!
//! ```text
//! down  session → room::router → room::actor (on the shard's leader) → raft log
//! up    session ← session::hub ← feed::dispatcher ← the shard's feed
//! ```
//!
//! The way of a message:
//!
//! 1. The service submits a command to [`room::handle`], which takes a permit and sends it to the shard's router.
//! 2. The router (`room/router`) forwards it to the node that leads the shard, and starts the room's actor there.
//! 3. The room's actor (`room/actor.rs`) applies rate limits, and submits it to raft through [`runtime::cluster_port`].
//! 4. After the commit, the sender gets the response, and the event appears on the shard's feed.
//! 5. On each node with listeners, the [`feed::dispatcher`] encodes the event once and sends it to the hubs.
//! 6. Each [`session::hub`] puts the bytes into the [`session::outbound`] queues of its sessions, and writes them.
//!
//! Hubs and the registry and entries of presence are actors of actix. Routers, room actors, dispatchers and the supervisor
//! are actors of ractor. A loop of tokio, such as the shedder, is called a task.
//!
//! Each folder imports only from those after it:
//!
//! - [`room`]: a command's way down, through the router to the room's actor
//! - [`signals`]: what is pushed and never stored
//! - [`feed`]: an event's way up, from a shard to this node's threads
//! - [`presence`]: who is online
//! - [`session`]: what serves connections. A connection's own actor is in `madang_node`, with its socket
//! - [`runtime`]: the port to the cluster, replies, restarts, options and errors
//!
//! [`actors`] starts and stops all of them, and `supervisor` restarts a router or dispatcher that fails. A failed hub ends
//! the node.
//!
//! Absent on purpose: accepting and reading sockets, and JSON, which belong to the node, and decisions about rooms and
//! accounts, which the cluster's state machines make. No actor blocks on a reply of another actor.

#![cfg_attr(test, allow(clippy::cast_possible_truncation, clippy::too_many_lines))]

pub mod actors;
mod metrics;
mod supervisor;

pub mod room;

pub mod signals;

pub mod feed;

pub mod presence;

pub mod session;

pub mod runtime;

pub use actors::{ActorParts, Actors, ActorsError};
pub use metrics::{ActorMeter, ActorMetrics};
pub use session::frame_encoder::FrameEncoder;

#[cfg(test)]
mod tests;
