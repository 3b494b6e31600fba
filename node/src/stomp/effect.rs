//! What the machine wants done.

use std::time::Duration;

use madang_actors::session::outbound::Close;

/// The effects that the session's shell carries out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum StompEffect {
    /// Give the madang session this command, a JSON object.
    Command(String),
    /// Begin another madang session in place of this one. Once everything that the old one said was heard, the object
    /// [`BETWEEN_SESSIONS`](super::machine::BETWEEN_SESSIONS) comes.
    NewSession,
    /// Send this frame to the client.
    Frame(String),
    /// From now on, send a heart-beat this often.
    HeartBeat(Duration),
    /// Call `on_wake` after this time and a random part of the spread.
    Wake { wake: Wake, at_least_ms: u64, spread_ms: u64 },
    /// Close the connection, once everything is sent.
    Close(Close),
}

/// What is due.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Wake {
    /// Repeating the command that was refused for a moment.
    Command,
    /// Reading for the subscription with this key.
    Read(u32),
}
