//! The limits of a hub.

/// A hub's limits.
#[derive(Debug, Clone, Copy)]
pub struct HubOptions {
    /// A session that has sent nothing for this long gets a ping (`{}`).
    pub ping_ms: u32,
    /// A session to which nothing was sent for this long gets `{}` too. Checked once a second.
    pub quiet_ms: u32,
    /// A session that has sent nothing for this long is closed.
    pub idle_ms: u32,
    /// Bytes on their way to one hub at most. At the limit senders wait or are refused.
    pub backlog_bytes_max: usize,
    /// Presence changes are batched for this long.
    pub notice_after_ms: u32,
    /// Writes a second that one thread makes for the events of one room. Above that, events are delivered
    /// later and together. 0: no limit.
    pub room_writes_per_s: u32,
}

impl Default for HubOptions {
    fn default() -> Self {
        Self {
            ping_ms: 25_000,
            quiet_ms: 23_000,
            idle_ms: 62_500,
            backlog_bytes_max: 16 << 20,
            notice_after_ms: 1_000,
            room_writes_per_s: 20_000,
        }
    }
}
