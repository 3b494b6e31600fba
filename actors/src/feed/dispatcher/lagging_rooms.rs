//! The rooms whose events a streamed feed has deferred, and which are read from their logs on another node. Pure.
//!
//! Their pages share the line with everything else, so together they stay small enough to cross it quickly. A room that does
//! not catch up is shed: its listeners get a head instead of the events in between. A head never stands for the end of a
//! membership, because only that event stops the pushes to the member.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use madang_model::id::RoomId;
use madang_rules::event::{EventRun, RoomEvent};

/// Bytes in one page that heals a gap, and in the pages of all lagging rooms together.
const PAGE_BYTES: usize = 256 * 1024;
/// No page is asked for with fewer.
const PAGE_BYTES_MIN: usize = 8 * 1024;
const _: () = assert!(PAGE_BYTES_MIN <= PAGE_BYTES);
/// A page that takes longer was too large for the line.
const PAGE_WITHIN: Duration = Duration::from_millis(500);
/// A room that has not caught up for so long is shed.
const SHED_AFTER: Duration = Duration::from_secs(15);
/// The runs that are remembered of one room. Later events are read.
const RUNS_MAX: usize = 1_024;

/// The lagging rooms of one shard.
#[derive(Debug)]
pub(super) struct LaggingRooms {
    rooms: BTreeMap<RoomId, RoomLag>,
    /// What their pages may have together. It begins small, because the first page waits behind the feed.
    bytes: usize,
}

#[derive(Debug)]
struct RoomLag {
    since: Instant,
    asked_at: Instant,
    /// Events that are known to end no membership.
    runs: Vec<EventRun>,
}

impl LaggingRooms {
    pub(super) fn new() -> Self {
        Self { rooms: BTreeMap::new(), bytes: PAGE_BYTES / 8 }
    }

    /// The feed has deferred events that a listener lacks.
    pub(super) fn deferred(&mut self, run: EventRun, now: Instant) {
        self.rooms
            .entry(run.room)
            .or_insert(RoomLag { since: now, asked_at: now, runs: Vec::new() })
            .add(run);
    }

    /// The feed has brought an event.
    pub(super) fn fed(&mut self, event: &RoomEvent) {
        if let Some(lag) = self.rooms.get_mut(&event.room)
            && !event.ends_membership()
        {
            lag.add(event.as_run());
        }
    }

    /// A page of any room is asked for. Returns how many bytes it may have.
    pub(super) fn ask(&mut self, room: &RoomId, now: Instant) -> usize {
        let Some(lag) = self.rooms.get_mut(room) else { return PAGE_BYTES };
        lag.asked_at = now;
        PAGE_BYTES_MIN.max(self.bytes / self.rooms.len())
    }

    /// A page has come, and the listeners still lack the events after `after_seq`. Returns those that are shed.
    pub(super) fn still_behind(&mut self, room: &RoomId, after_seq: u64, now: Instant) -> Option<EventRun> {
        let lag = self.rooms.get_mut(room)?;
        let bytes =
            if now - lag.asked_at > PAGE_WITHIN { self.bytes / 2 } else { self.bytes + self.bytes / 4 };
        self.bytes = bytes.clamp(PAGE_BYTES_MIN, PAGE_BYTES);
        lag.runs.retain(|run| run.seq > after_seq);
        lag.runs.first().copied().filter(|run| run.after_seq <= after_seq && now - lag.since >= SHED_AFTER)
    }

    /// No listener lacks an event of the room.
    pub(super) fn caught_up(&mut self, room: &RoomId) {
        self.rooms.remove(room);
    }
}

impl RoomLag {
    fn add(&mut self, run: EventRun) {
        if let Some(last) = self.runs.last_mut().filter(|last| last.seq == run.after_seq) {
            last.seq = run.seq;
            last.pos = run.pos;
        } else if self.runs.len() < RUNS_MAX {
            self.runs.push(run);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROOM: RoomId = RoomId([1; 16]);

    fn run(after_seq: u64, seq: u64) -> EventRun {
        EventRun { room: ROOM, after_seq, seq, pos: seq }
    }

    #[test]
    fn a_room_that_stays_behind_is_shed_but_only_of_events_that_are_known() {
        let (mut lagging, began) = (LaggingRooms::new(), Instant::now());
        [run(5, 10), run(10, 20), run(21, 30)].into_iter().for_each(|run| lagging.deferred(run, began));
        assert_eq!(lagging.still_behind(&ROOM, 6, began + SHED_AFTER / 2), None);
        for (after_seq, shed) in [(4, None), (6, Some(run(5, 20))), (20, None), (21, Some(run(21, 30)))] {
            assert_eq!(lagging.still_behind(&ROOM, after_seq, began + SHED_AFTER), shed);
        }
    }

    #[test]
    fn pages_shrink_with_a_slow_line_and_with_more_rooms() {
        let (mut lagging, now) = (LaggingRooms::new(), Instant::now());
        lagging.deferred(run(0, 9), now);
        let first = lagging.ask(&ROOM, now);
        lagging.still_behind(&ROOM, 1, now + 2 * PAGE_WITHIN);
        lagging.deferred(EventRun { room: RoomId([2; 16]), ..run(0, 9) }, now);
        assert_eq!(lagging.ask(&ROOM, now), first / 4);
        lagging.caught_up(&ROOM);
        assert_eq!(lagging.ask(&ROOM, now), PAGE_BYTES);
    }
}
