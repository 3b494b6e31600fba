//! The limits and settings of a node's actors.

use madang_supervision::RestartBackoff;

/// From so many shards on, each further one adds to what a node may hold.
const SHARES_MAX: u16 = 8;

/// One shard's part of a limit of the node, in a cluster of so many shards: an equal part, but at least an eighth. So a node
/// with one shard takes as much as one with eight.
///
/// A shard that has taken its part keeps it after splits. All parts together then stay below three times what they
/// would be after a restart.
pub fn shard_share(node_limit: usize, shards: u16) -> usize {
    (node_limit / usize::from(shards.clamp(1, SHARES_MAX))).max(1)
}

/// The limits and settings of a node's actors.
#[derive(Debug, Clone)]
pub struct ActorOptions {
    /// Room actors in memory at the same time, over all shards. At the limit the longest idle ones hibernate.
    pub rooms_active_max: usize,
    /// A room actor that has been idle for this long hibernates.
    pub room_idle_ms: u64,
    /// Commands of one room that wait for the cluster's response at most.
    pub room_commands_max: usize,
    /// Messages that wait at most while a room actor hibernates and its successor starts.
    pub room_queue_max: usize,
    /// Devices on which a user can be logged in; a newer login ends the oldest one.
    pub sessions_per_user_max: usize,
    /// Readers that wait at most for one room's newest events to be loaded.
    pub room_readers_max: usize,
    /// How fast one user may send to one room; `None`: no limit.
    pub send_rate: Option<SendRate>,
    /// How fast all users together may send to one room; `None`: no limit.
    pub room_rate: Option<SendRate>,
    /// Newest events of an active room that are cached.
    pub tail_events_max: usize,
    /// Newest events of a hot room that are cached, at least `tail_events_max`.
    pub busy_tail_events_max: usize,
    /// Bytes of cached events of all rooms of the node together.
    pub tails_bytes_max: usize,
    /// Commands of rooms that wait for a response at most. Each shard has its [`shard_share`]. On the leader they also need a
    /// permit of the shard's queue (`queue_commands_max`), which is the tighter limit with few shards.
    pub shard_commands_max: usize,
    /// Commands that other nodes have forwarded to this one and that wait for a response at most.
    pub shard_forwarded_max: usize,
    /// Commands that wait for a leader at most; more are refused as overloaded. Each shard has its [`shard_share`].
    pub leader_queue_max: usize,
    /// How long they wait for a leader.
    pub leader_wait_ms: u64,
    /// Reads of rooms that wait for a response at most. Each shard has its [`shard_share`].
    pub shard_reads_max: usize,
    /// How long a command waits for the cluster's response, and a reader for a page.
    pub response_timeout_ms: u64,
    /// Batches of a shard's feed on their way to one actor at most.
    pub feed_batches_ahead_max: usize,
    /// Changes of users' room lists that wait to be delivered. Each shard has its [`shard_share`].
    pub user_news_max: usize,
    /// The first delay before a failed actor is restarted. It doubles with each failure.
    pub restart_wait_ms_min: u64,
    /// The longest such delay.
    pub restart_wait_ms_max: u64,
    /// The settings of presence.
    pub presence: PresenceOptions,
    /// The settings of typing notices.
    pub typing: TypingOptions,
    /// Whether rooms that cost too much are shed.
    pub shedding: OnOff,
}

/// Whether a feature is switched on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OnOff {
    /// It is.
    On,
    /// It is not, and costs nothing.
    Off,
}

/// The rate limit for sending to a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SendRate {
    /// Sends a second on average.
    pub per_second: u32,
    /// Sends at once after a pause.
    pub burst: u32,
}

/// The limits of typing notices.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TypingOptions {
    /// Larger rooms get no typing notices.
    pub room_members_max: u64,
    /// How often one user may send a notice to one room.
    pub user_rate: SendRate,
    /// How often a room gets a notice from any user; further ones are dropped.
    pub room_rate: SendRate,
}

/// The limits of presence.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PresenceOptions {
    /// Whether presence is switched on.
    pub switch: OnOff,
    /// A device without activity for this long counts as idle.
    pub idle_after_ms: u64,
    /// A user stays online for this long after the last session has gone, and a node's users for this long
    /// after the node became unreachable.
    pub grace_ms: u64,
    /// Larger rooms get no presence changes.
    pub room_members_max: u64,
    /// Whether contacts get presence changes without sharing a room.
    pub to_contacts: OnOff,
    /// Whether a data node does without the tables of shards for which it has no voter.
    pub only_watched: OnOff,
}

impl Default for ActorOptions {
    fn default() -> Self {
        Self {
            rooms_active_max: 10_000,
            room_idle_ms: 300_000,
            room_commands_max: 4_096,
            room_queue_max: 1_024,
            sessions_per_user_max: 16,
            room_readers_max: 1_024,
            send_rate: Some(SendRate { per_second: 50, burst: 500 }),
            room_rate: None,
            tail_events_max: 200,
            busy_tail_events_max: 4_000,
            tails_bytes_max: 64 << 20,
            shard_commands_max: 65_536,
            shard_forwarded_max: 65_536,
            leader_queue_max: 32_768,
            leader_wait_ms: 2_000,
            shard_reads_max: 8_192,
            response_timeout_ms: 3_000,
            feed_batches_ahead_max: 32,
            user_news_max: 32_768,
            restart_wait_ms_min: RestartBackoff::WAIT_MS_MIN,
            restart_wait_ms_max: RestartBackoff::WAIT_MS_MAX,
            presence: PresenceOptions::default(),
            typing: TypingOptions::default(),
            shedding: OnOff::On,
        }
    }
}

impl Default for TypingOptions {
    fn default() -> Self {
        Self {
            room_members_max: 100,
            user_rate: SendRate { per_second: 1, burst: 5 },
            room_rate: SendRate { per_second: 20, burst: 40 },
        }
    }
}

impl Default for PresenceOptions {
    fn default() -> Self {
        Self {
            switch: OnOff::On,
            idle_after_ms: 600_000,
            grace_ms: 5_000,
            room_members_max: 200,
            to_contacts: OnOff::On,
            only_watched: OnOff::Off,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn few_shards_share_what_eight_have_together() {
        let shares = [1, 2, 3, 8, 9, 1_024].map(|shards| shard_share(1_024, shards));
        assert_eq!(shares, [1_024, 512, 341, 128, 128, 128]);
        assert_eq!(shard_share(1, 8), 1);
    }
}
