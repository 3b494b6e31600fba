//! The WebSocket edge: turns TCP connections into JSON objects, or a stream of bytes, for a session's handler, and
//! writes shared frames back to the socket.
//!
//! Requests other than upgrades go to the actix-web app. An upgrade is checked ([`handshake`]) before the 101
//! response. Then the stream leaves the HTTP dispatcher, with its buffers, and gets a task of its own, the
//! [`driver`]. It reads through a guard on frame headers, feeds the session actor, and writes what waits in the
//! session's outbound queue. No other module knows actix-web-actors, and this module knows nothing of rooms,
//! users or the log.
//!
//! With TLS, its handshake comes first ([`tls`]). All later code uses a [`connection`], which is plain or under
//! TLS. Until a connection becomes a WebSocket it is an [`http_connection`], with a permit and a time limit.
//! That of an event stream stays one, but leaves the dispatcher too ([`handover`]).
//!
//! Reading order: [`handler`] (what the layer above implements), [`server`], [`tls`], [`handshake`],
//! [`driver`], [`frame_guard`], [`session`].

mod config;
mod handler;
pub use config::{EdgeConfig, Origins, TurnListener};
pub use handler::{
    Closed, ConnectionLabel, LastFrameWriter, SessionFactory, SessionHandler, SessionLink, WebSocketProtocol,
};

mod server;
mod workers;
pub use server::{EdgeHandle, EdgeServer};

mod waiting;
pub use waiting::answer_while_waiting;

mod connection;
mod connection_limit;
mod http_connection;

mod body_writer;
mod handover;
pub use handover::{input_ended, lasting_response};

mod tls;
pub(crate) use tls::Validity;
pub use tls::{CertificateSource, Tls, TlsError, TlsMeters, TlsOptions};

mod drain;
mod listening;
pub(crate) mod normal_path;
mod open_connections;
mod returning_clients;
pub use drain::{DrainPace, OtherNodes};
pub use listening::ListeningConnection;

mod handshake;
mod plain_requests;
pub use plain_requests::plain_requests;
mod handshake_rate;
mod refusal;
pub use handshake_rate::ConnectionAdmission;
mod upgrade;

mod request_turns;
pub(crate) use request_turns::until_next_turn;

mod driver;
mod frame_guard;
#[doc(hidden)]
pub mod fuzz;
mod inbound;
mod objects;
mod pending_replies;
mod session;
mod unread_output;
mod websocket_io;

pub use madang_actors::session::outbound::{Close, Outbound, Pushed, frame};
