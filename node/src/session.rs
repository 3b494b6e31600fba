//! A WebSocket session: authenticates the client, runs its commands, and sends replies and pushes. It connects
//! the edge with the operations.
//!
//! [`machine`] decides (pure) and [`actor`](WebSocketSession) carries out its effects.
//! [`frame_encoder`](JsonFrames) encodes pushes, `missed_events` those for a resumed session, and
//! `drain_notice` the last one. `expected_bytes` tracks
//! how much output the running commands will cause, and `command_order` keeps them in order if some run on
//! another node. A session owns no state that must survive it: it undoes all
//! its registrations when it closes. [`ListeningSession`] is one without commands, for event streams and long polls.
//!
//! Sockets belong to the edge, and the effects of operations to the service.

mod actor;
mod command_order;
mod drain_notice;
mod expected_bytes;
mod frame_encoder;
mod guest_links;
mod listening;
mod machine;
#[cfg(test)]
mod machine_tests;
pub(crate) mod missed_events;
mod output;
mod transient_login;

pub(crate) use actor::OpeningWishes;
pub use actor::{SessionOptions, SessionParts, WebSocketSession};
pub use drain_notice::DrainPush;
pub use frame_encoder::JsonFrames;
pub use guest_links::GuestLinks;
pub use listening::ListeningSession;
pub use output::{SessionOutput, poll_heard};
pub(crate) use transient_login::TransientLogin;
