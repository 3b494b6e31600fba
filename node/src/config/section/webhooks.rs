//! The section of webhooks.

use super::HOUR_MS;
use crate::config::setting::{number, section};

section! {
    /// Webhooks, through which programs post messages to rooms and receive their events. Events are not sent to private
    /// addresses unless `safety.private_hosts` lists them.
    Webhooks = "webhooks" {
        /// How many messages may be posted through one incoming webhook on one node per minute. A burst may be just as
        /// large. Further requests wait for up to 5 seconds, and are then told to retry. 0: no limit.
        messages_per_minute: u32 = 120, number("messages per minute", 0, 1_000_000), Restart, Cluster;
        /// How long the receiver of an outgoing webhook may take to respond.
        timeout_ms: u64 = 30_000, number("milliseconds", 10, 600_000), Restart, Cluster;
        /// An outgoing webhook is switched off when its requests have failed for this long without any success. Until
        /// then they are retried, with pauses that grow from a second to ten minutes.
        off_after_ms: u64 = 72 * HOUR_MS, number("milliseconds", 1, 8_760 * HOUR_MS), Restart, Cluster;
        /// `room.unread` is posted again for a member who has not read the last posted message, if another one is sent at
        /// least this long after that one. 0: only after the member has read it.
        unread_again_ms: u64 = 0, number("milliseconds", 0, 8_760 * HOUR_MS), Restart, Cluster;
        /// The maximum number of concurrent requests for all outgoing webhooks. A room's webhook makes one request at a
        /// time. The webhooks of one person and that person's bots may use a quarter of this number, and so may the product's.
        requests_max: usize = 256, number("requests", 1, 65_536), Restart, Machine;
    }
}
