//! The options of a chat run.

use std::time::Duration;

use crate::chat::plan::{Load, Plan};
use crate::chat::vocabulary::Vocabulary;
use crate::client::{ClientRoomKind, NodeUrls};
use crate::goose_attack::AttackOptions;

/// What the command line says.
#[derive(Debug, Clone)]
pub struct ChatOptions {
    /// Where the users are, spread over all of them.
    pub nodes: NodeUrls,
    /// Who is where.
    pub plan: Plan,
    /// Direct rooms, for a plan with rooms of two; otherwise they are open.
    pub room_kind: ClientRoomKind,
    /// How much is sent.
    pub load: Load,
    /// Bytes of a text.
    pub text_bytes: usize,
    /// What fills a text.
    pub words: Vocabulary,
    /// Not counted.
    pub warm_up: Duration,
    /// Counted.
    pub duration: Duration,
    /// How long to wait for the last deliveries.
    pub drain: Duration,
    /// Every so many deliveries become a row of goose's report.
    pub hear_every: u64,
    /// The servers' processes, to count their CPU time.
    pub server_pids: Vec<u32>,
    /// Prefix of users and titles.
    pub run_id: String,
    /// Sign-ups at a time.
    pub sign_ups_at_once: usize,
    /// Limit of one command.
    pub command_timeout: Duration,
    /// Goose's part; `users` is filled in.
    pub attack: AttackOptions,
}
