//! The WebSocket edge over real sockets: what it sends, what it refuses, and that a bad connection does not
//! affect others.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing)]
#![allow(clippy::cast_possible_truncation, clippy::too_many_lines)]

mod client;
mod server;

mod closing;
mod draining;
mod fan_out;
mod frames;
mod handshake;
mod lasting;
mod shares;
mod slow_reader;
mod tls;
mod tls_strangers;
mod unreadable;
mod visitors;
