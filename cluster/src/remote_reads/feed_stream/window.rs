//! Counts what a stream has sent and its receiver has not acknowledged, and decides which rooms are deferred. Pure.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use madang_model::id::RoomId;
use tokio::time::Instant;

/// With so many bytes on the line, all rooms are deferred. With twice as many, nothing is sent.
const WINDOW_BYTES: usize = 1 << 20;
/// One room may have this fraction of what is free. So the busiest rooms are deferred first, and leave space for the others.
const SHARES: usize = 8;
/// How long a room stays deferred. While its listeners read the log, they have no use for newer events.
const DEFERRED_FOR: Duration = Duration::from_secs(2);

/// The window of one stream.
#[derive(Debug, Default)]
pub(super) struct FeedWindow {
    /// Of each event: the number of its frame, its room, and its bytes.
    sent: VecDeque<(u64, Option<RoomId>, usize)>,
    bytes: usize,
    bytes_by_room: BTreeMap<RoomId, usize>,
    deferred_at: BTreeMap<RoomId, Instant>,
}

impl FeedWindow {
    pub(super) fn is_full(&self) -> bool {
        self.bytes >= 2 * WINDOW_BYTES
    }

    /// Whether the next event of a room is deferred.
    pub(super) fn defers(&mut self, room: RoomId, now: Instant) -> bool {
        let share = WINDOW_BYTES.saturating_sub(self.bytes) / SHARES;
        if self.bytes_by_room.get(&room).copied().unwrap_or(0) >= share {
            self.deferred_at.insert(room, now);
        }
        self.deferred_at.contains_key(&room)
    }

    pub(super) fn add(&mut self, frame: u64, room: Option<RoomId>, bytes: usize) {
        self.sent.push_back((frame, room, bytes));
        self.bytes += bytes;
        if let Some(room) = room {
            *self.bytes_by_room.entry(room).or_default() += bytes;
        }
    }

    /// The frames up to this number have arrived.
    pub(super) fn acknowledge(&mut self, received: u64, now: Instant) {
        let count = self.sent.partition_point(|(frame, ..)| *frame <= received);
        for (_, room, bytes) in self.sent.drain(..count) {
            self.bytes -= bytes;
            if let Some(Entry::Occupied(mut of_room)) = room.map(|room| self.bytes_by_room.entry(room)) {
                *of_room.get_mut() -= bytes;
                if *of_room.get() == 0 {
                    of_room.remove();
                }
            }
        }
        self.deferred_at.retain(|_, at| now - *at < DEFERRED_FOR);
    }
}
