//! Frames that are in no log, and have come before the events that must precede them. Pure.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use madang_model::id::RoomId;

use crate::runtime::options::shard_share;

/// Bytes that wait at most; more frames are dropped. Each shard has its [`shard_share`].
const BYTES_MAX: usize = 8 * 1024 * 1024;
/// A frame is dropped at this tick after it came.
const TICKS_MAX: u64 = 3;

/// The waiting frames of one shard, in their order for each room.
#[derive(Debug)]
pub(super) struct EarlyFrames {
    rooms: BTreeMap<RoomId, VecDeque<EarlyFrame>>,
    bytes: usize,
    bytes_max: usize,
    ticks: u64,
}

#[derive(Debug)]
struct EarlyFrame {
    after_seq: u64,
    frame: Bytes,
    tick: u64,
}

impl EarlyFrames {
    /// For one of so many shards.
    pub(super) fn new(shards: u16) -> Self {
        Self { rooms: BTreeMap::new(), bytes: 0, bytes_max: shard_share(BYTES_MAX, shards), ticks: 0 }
    }

    /// Whether no frame waits.
    pub(super) fn is_empty(&self) -> bool {
        self.rooms.is_empty()
    }

    /// Whether a frame of this room waits.
    pub(super) fn has(&self, room: &RoomId) -> bool {
        self.rooms.contains_key(room)
    }

    /// Keeps a frame until the room's event `after_seq` is delivered.
    pub(super) fn add(&mut self, room: RoomId, after_seq: u64, frame: Bytes) {
        if self.bytes < self.bytes_max {
            self.bytes += frame.len();
            self.rooms.entry(room).or_default().push_back(EarlyFrame { after_seq, frame, tick: self.ticks });
        }
    }

    /// Takes the frames whose events are delivered.
    pub(super) fn take_due(&mut self, is_delivered: impl Fn(&RoomId, u64) -> bool) -> Vec<(RoomId, Bytes)> {
        self.take_while(|room, early| is_delivered(room, early.after_seq))
    }

    /// Drops the frames that have waited too long.
    pub(super) fn tick(&mut self) {
        self.ticks += 1;
        let now = self.ticks;
        self.take_while(|_, early| early.tick + TICKS_MAX <= now);
    }

    fn take_while(&mut self, goes: impl Fn(&RoomId, &EarlyFrame) -> bool) -> Vec<(RoomId, Bytes)> {
        let mut taken = Vec::new();
        self.rooms.retain(|room, frames| {
            let count = frames.iter().take_while(|early| goes(room, early)).count();
            taken.extend(frames.drain(..count).map(|early| (*room, early.frame)));
            !frames.is_empty()
        });
        self.bytes -= taken.iter().map(|(_, frame)| frame.len()).sum::<usize>();
        debug_assert!(
            !self.rooms.is_empty() || self.bytes == 0,
            "invariant: the count of bytes matches the waiting frames"
        );
        taken
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROOM: RoomId = RoomId([1; 16]);

    #[test]
    fn frames_wait_for_their_event_within_limits_of_time_and_bytes() {
        let mut early = EarlyFrames::new(1);
        early.add(ROOM, 1, Bytes::from_static(b"a"));
        early.add(ROOM, 2, Bytes::from(vec![0; BYTES_MAX]));
        early.add(ROOM, 2, Bytes::from_static(b"too much"));
        assert_eq!(early.take_due(|_, seq| seq <= 1), [(ROOM, Bytes::from_static(b"a"))]);
        early.tick();
        early.tick();
        assert!(early.has(&ROOM));
        assert_eq!(early.bytes, BYTES_MAX);
        early.tick();
        assert!(early.is_empty());
        assert_eq!(early.bytes, 0);
    }
}
