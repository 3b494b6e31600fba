//! What is pushed and never stored: [`typing`] notices, the [`live_parts`] of messages, and [`profile_changes`].
//!
//! All of them travel by the `notice_relay` to the nodes that have listeners, and so do the sums of crowds. The hearts
//! and other signals that a crowd sends are added up in `room::crowd`.

pub mod live_parts;
pub(crate) mod notice_relay;
pub mod profile_changes;
pub mod typing;
