//! What the server of another product does with a key: its users, its rooms and their members, and its messages.
//!
//! Each command carries the key's name, and the rules write the audit log with it.

mod acting;
mod closed;
pub(crate) mod keys;
mod reach;
pub(crate) mod room_terms;
pub(crate) mod rooms;
mod send;
mod users;
