//! The client API: the JSON types, the table of operations and the table of errors.
//!
//! [`operation`] lists every operation with its request and response types. WebSocket commands ([`request`],
//! [`response`], [`push`]) and the node's HTTP routes are two transports for the same operations. The contract is
//! `docs/protocol.md`, whose tables tests compare with the code, and `docs/api`, which `make docs` writes from this crate.
//!
//! This crate neither decides anything about rooms and users nor handles sockets.

// The comments of this crate are the descriptions in the API reference.
#![warn(missing_docs)]

pub mod accounts;
pub mod bots;
pub mod custom;
pub mod fields;
pub mod files;
pub mod messages;
pub mod people;
pub mod rooms;
pub mod search;
pub mod secret;
pub mod server;
pub mod staff;
pub mod transfer;
pub mod watching;
pub mod web_previews;
pub mod webhooks;

pub mod operation;
pub mod rows;

pub mod error;
mod error_reason;
pub mod push;
pub mod request;
pub mod response;

pub mod json;
pub mod mls;

pub use error::{ApiError, ErrorDetails, ErrorKind};
pub use error_reason::ErrorReason;
pub use operation::{Operation, Request, Response};
pub use push::Push;
pub use request::{ClientCommand, IncomingObject, InvalidCommand};

/// For numbers that responses and pushes leave out while they are zero.
fn is_zero(number: &u64) -> bool {
    *number == 0
}
