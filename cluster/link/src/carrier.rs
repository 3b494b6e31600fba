//! All use of ractor_cluster: one node server and one static pipe actor for each lane, which carry batches
//! over streams that this crate provides.
//!
//! Properties of ractor_cluster, and how they are handled:
//! - It announces every serialisable local actor to every peer: the pipes are the only ones.
//! - For that it wakes every session at the start and the end of any actor, such as a room's actor: a session that is ready
//!   has its pipe, and is told no more.
//! - Registry and process groups are global to the process, and remote actors of two node servers can have
//!   the same id: a peer's pipe is looked up among the children of its own session, by the number given in
//!   the handshake, never by name or group.
//! - A node server must listen: it does so on loopback, with a TLS configuration that completes no handshake
//!   (`locked`).
//! - Two node servers with the same name or `host:port` take each other for themselves: both values are
//!   random.
//! - It may prefer an older session of a peer to a newer one: `slot` ends the older one first.
//! - Stopping a session leaks its writer: the stream is cut instead.

mod locked;
mod pipe;
mod server;

pub(super) use pipe::{Inbox, RemotePipe};
pub(super) use server::{Carrier, CarrierOptions, CarrierSide};
