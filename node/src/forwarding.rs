//! One round trip for an operation whose shard has no voter on this node: the *entry*, which the client has reached, sends the
//! request's text to the shard's leader, the *target*, and passes the response's JSON on. Opening a session takes two.
//!
//! [`Forwarder`] is the entry's side, `target` the other, and `wire` has their messages. What cannot be forwarded runs at
//! the entry, which then reads row by row.
//!
//! Invariants: a node forwards nothing of a shard in which it votes. A forwarded operation is never forwarded again. A
//! command runs at the entry only if the target is known not to have begun it.

mod forwarder;
mod target;
pub(crate) mod wire;

pub use forwarder::Forwarder;
pub(crate) use forwarder::ForwardingTarget;
pub(crate) use target::serve;
