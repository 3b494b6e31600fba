//! The messages of a dispatcher actor.

use bytes::Bytes;
use madang_cluster::{ClusterError, EventPage, LogEnds};
use madang_model::id::RoomId;

use super::feed_progress::LookupId;
use crate::feed::subscription::FeedMessage;

/// A message to a dispatcher actor.
pub(crate) enum DispatcherMessage {
    /// From the feed: a batch of events, or the number of events that were skipped.
    Fed(FeedMessage),
    /// From `EventDispatchers`: the newest seqs of these rooms are unknown, and each has its first listener.
    NewRooms(Vec<RoomId>),
    /// From the dispatcher's own read: the newest seqs of rooms.
    LogEnds {
        /// The look-up of all rooms that this belongs to, if any.
        lookup: Option<LookupId>,
        tails: LogEnds,
    },
    /// From the dispatcher's own read: these rooms could not be looked up.
    LogEndsFailed {
        /// The look-up of all rooms that this belongs to, if any.
        lookup: Option<LookupId>,
        rooms: Vec<RoomId>,
        error: ClusterError,
        /// The delay before the next try.
        wait_ms: u64,
    },
    /// From the dispatcher's own read: the next page of a room's log. A late one is dropped.
    Page {
        room: RoomId,
        /// An error if the read has failed.
        page: Result<EventPage, ClusterError>,
    },
    /// From a timer: read on in this room's log.
    Retry(RoomId),
    /// From a timer: read the newest seqs of these rooms again.
    RetryLogEnds {
        /// The look-up of all rooms that this belongs to, if any.
        lookup: Option<LookupId>,
        rooms: Vec<RoomId>,
        /// The delay if that fails again.
        wait_ms: u64,
    },
    /// From a timer, once a second unless the shard is quiet: send the hubs how far the feed was delivered.
    SendProgress,
    /// From a hub whose session waits for an exact cursor: send the progress at once. Repeats are harmless.
    SendReach,
    /// From a timer, a moment after the first receipt of a batch: send the batch to the listeners. Repeats
    /// are harmless.
    SendReceipts,
    /// From a timer, a while after the first change of a member count in a batch: read and send the counts.
    /// Repeats are harmless.
    ReadMemberCounts,
    /// From the dispatcher's own read: the member counts of these rooms.
    MemberCounts(Vec<(RoomId, u64)>),
    /// From presence: a frame for all listeners of these rooms. It is not logged: a full hub misses it.
    Broadcast {
        /// All of this shard.
        rooms: Vec<RoomId>,
        frame: Bytes,
    },
    /// From the relay of parts: a frame for the room's listeners, once they have the event `after_seq`. It is not logged,
    /// and may be dropped.
    SendBehind { room: RoomId, after_seq: u64, frame: Bytes },
    /// Panics, as a bug would.
    #[cfg(test)]
    Fail,
}

/// Local only: it is never sent to another node.
impl ractor::Message for DispatcherMessage {}
