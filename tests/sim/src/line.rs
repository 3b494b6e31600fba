//! The line between two machines. Each direction has a bandwidth and one queue, which all connections share. A full queue
//! holds the senders back, as TCP's congestion control would. Deliberately absent: slow start and lost packets.

use std::time::Duration;

use tokio::time::Instant;

/// The queue holds what the line carries in this time, and one more segment of each connection.
pub(crate) const QUEUE_LASTS: Duration = Duration::from_millis(50);
/// A relayed link gives way to a direct one after five probes, which are two seconds and a handshake apart.
pub(crate) const RELAY_ENDS_WITHIN: Duration = Duration::from_secs(20);

/// The default has no limit, and the latency of the plan.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Line {
    pub(crate) round_trip: Duration,
    pub(crate) kbit_per_second: Option<u64>,
}

/// One direction of a line.
#[derive(Default)]
pub(crate) struct LineQueue {
    pub(crate) line: Line,
    pub(crate) sent_bytes: u64,
    /// How often the sender has written to a socket.
    pub(crate) writes: u64,
    /// When the last byte in the queue leaves, by the clock of the sender's kernel.
    pub(crate) empty_at: Option<Instant>,
}

impl Line {
    pub(crate) const fn new(round_trip: Duration, kbit_per_second: u64) -> Self {
        Self { round_trip, kbit_per_second: Some(kbit_per_second) }
    }

    /// For how long so many bytes occupy it.
    pub(crate) fn time_for(self, bytes: usize) -> Duration {
        Duration::from_nanos(self.kbit_per_second.map_or(0, |rate| bytes as u64 * 8_000_000 / rate))
    }
}

impl LineQueue {
    /// Queues a segment, and returns when it leaves.
    pub(crate) fn push(&mut self, bytes: usize, now: Instant) -> Instant {
        self.sent_bytes += bytes as u64;
        let leaves = self.empty_at.unwrap_or(now).max(now) + self.line.time_for(bytes);
        *self.empty_at.insert(leaves)
    }
}
