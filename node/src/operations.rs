//! Carries out requests: checks access, rates and words, and calls the handler that the table in
//! [`madang_protocol::operation`] names. Most handlers are methods of the service. Those here need parts of the node, such
//! as the content filter, the issuers or the node's address.
//!
//! HTTP requests come through [`Dispatch`] with a token. A WebSocket session has checked its token when it
//! connected, and calls [`Operations::run`]. Deliberately absent: decisions, which belong to the service.

mod access;
mod accounts;
mod authentication;
mod connection;
mod dispatch;
mod errors;
mod files;
mod forwarded;
mod mail;
mod own_messages;
mod public_call;
mod sending;
mod server;
mod tunables;
mod web_previews;
mod webhooks;

pub use dispatch::{OperationParts, Operations};
pub(crate) use errors::api_error;
pub(crate) use files::{file_error, uploaded};

#[cfg(doc)]
use crate::dispatch::Dispatch;
