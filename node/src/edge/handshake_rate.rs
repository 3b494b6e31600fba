//! Limits the rate of WebSocket handshakes.
//!
//! When a network fails, all clients of a node reconnect at the same moment, and those that stayed connected
//! would wait behind them. So handshakes are admitted at a fixed rate. A client above the rate waits here for its
//! turn, which costs a socket but no second attempt. A client that would wait too long is told when to try again.

use std::time::Duration;

use madang_actors::room::rate_limit::{RateDecision, RateLimiter};
use madang_actors::runtime::options::SendRate;

/// The admission rate for connections.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ConnectionAdmission {
    /// Connections per second on average; 0: no limit.
    pub per_second: u32,
    /// Connections at once after a pause.
    pub burst: u32,
    /// The longest time a client may wait for its turn.
    pub wait_max: Duration,
}

impl Default for ConnectionAdmission {
    fn default() -> Self {
        Self { per_second: 0, burst: 1, wait_max: Duration::ZERO }
    }
}

impl ConnectionAdmission {
    /// Handles one new handshake; `state` is that of the node's limit.
    pub(super) fn turn(self, state: &mut RateLimiter, now_us: u64) -> RateDecision {
        state.decide(SendRate { per_second: self.per_second, burst: self.burst }, self.wait_max, now_us)
    }
}
