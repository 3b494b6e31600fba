//! The section of webhooks.

use super::HOUR_MS;
use crate::config::setting::{number, section};

section! {
    /// Webhooks of rooms: programs post messages, and get events. Private addresses get none, unless
    /// `safety.private_hosts` names them.
    Webhooks = "webhooks" {
        /// Messages that programs may post through one webhook on one node, and as many at once after a pause. Further
        /// ones wait up to 5 seconds, then are told to retry. 0: no limit.
        messages_per_minute: u32 = 120, number("messages per minute", 0, 1_000_000), Restart;
        /// How long a receiver of events may take to answer.
        timeout_ms: u64 = 10_000, number("milliseconds", 10, 600_000), Restart;
        /// A receiver of events is switched off after this long without any success. Until then it is tried again after
        /// pauses that grow from a second to ten minutes.
        off_after_ms: u64 = 72 * HOUR_MS, number("milliseconds", 1, 8_760 * HOUR_MS), Restart;
        /// Requests to receivers at the same time. That of a room has one at most, that of a bot or of the product
        /// a quarter.
        requests_max: usize = 256, number("requests", 1, 65_536), Restart;
    }
}
