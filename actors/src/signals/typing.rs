//! Typing notices. A room's actor forwards them to the current listeners on all nodes; nothing is stored.
//! Clients end the display by themselves, so a lost notice is harmless, and overload drops notices first.
//!
//! Reading order: `wire`, `relay` (from the actor to the listeners of all nodes). The room's actor limits the rate, and
//! `cluster_port/typing_permission.rs` decides who may send notices.

mod wire;

mod relay;
pub(crate) use relay::TypingRelay;

#[cfg(test)]
mod tests;

pub use crate::session::views::Typing;
