//! Chooses of which rooms a resume pushes the events, and of which only a head. Pure.

use std::collections::BTreeMap;
use std::sync::Arc;

use madang_model::id::RoomId;
use madang_rules::event::RoomEvent;

use super::resume::ResumeLimits;

/// The approximate size of an event besides its text.
const EVENT_BYTES: usize = 128;
/// After so many times the events that a session gets, the logs of further rooms are not read.
const READ_TIMES_MAX: usize = 8;

/// The rooms in which a session has missed something.
pub(super) struct MissedRooms {
    /// The newest seq of each.
    heads: BTreeMap<RoomId, u64>,
    /// The events that are pushed, and their bytes.
    events: BTreeMap<RoomId, (Vec<Arc<RoomEvent>>, usize)>,
    limits: ResumeLimits,
    kept_events: usize,
    kept_bytes: usize,
    read_events: usize,
}

impl MissedRooms {
    pub(super) fn new(heads: BTreeMap<RoomId, u64>, limits: ResumeLimits) -> Self {
        Self { heads, events: BTreeMap::new(), limits, kept_events: 0, kept_bytes: 0, read_events: 0 }
    }

    pub(super) fn has_read_enough(&self) -> bool {
        self.read_events > READ_TIMES_MAX * self.limits.events_max
    }

    /// Takes the events of a room. While all are too many, the largest room loses its own.
    pub(super) fn add_events(&mut self, room: RoomId, events: Vec<Arc<RoomEvent>>) {
        let bytes = events.iter().map(|event| weight(event)).sum();
        self.read_events += events.len();
        self.kept_events += events.len();
        self.kept_bytes += bytes;
        self.events.insert(room, (events, bytes));
        while (self.kept_events > self.limits.events_max || self.kept_bytes > self.limits.bytes_max)
            && let Some(largest) =
                self.events.iter().max_by_key(|(_, (_, bytes))| *bytes).map(|(room, _)| *room)
            && let Some((events, bytes)) = self.events.remove(&largest)
        {
            self.kept_events -= events.len();
            self.kept_bytes -= bytes;
        }
    }

    /// A room alone has more events than a session gets.
    pub(super) fn add_too_many(&mut self) {
        self.read_events += self.limits.events_max;
    }

    /// The session gets nothing of this room.
    pub(super) fn forget(&mut self, room: &RoomId) {
        self.heads.remove(room);
    }

    /// The events in order of time, within a room always in order of `seq`, and the heads of the other rooms.
    pub(super) fn into_parts(mut self) -> (Vec<Arc<RoomEvent>>, Vec<(RoomId, u64)>) {
        self.heads.retain(|room, _| !self.events.contains_key(room));
        let mut timed: Vec<_> = self.events.into_values().flat_map(|(events, _)| in_turn(events)).collect();
        // The sort is stable and the times never decrease within a room, so each room keeps its order.
        timed.sort_by_key(|(at_ms, _)| *at_ms);
        (timed.into_iter().map(|(_, event)| event).collect(), self.heads.into_iter().collect())
    }
}

/// Gives each event of a room the time by which it is sorted among other rooms: its own, or an earlier
/// event's if the clock was set back in between.
fn in_turn(events: Vec<Arc<RoomEvent>>) -> impl Iterator<Item = (u64, Arc<RoomEvent>)> {
    events.into_iter().scan(0, |latest_ms, event| {
        *latest_ms = event.row.at_ms.max(*latest_ms);
        Some((*latest_ms, event))
    })
}

/// The approximate size of an event in a frame.
pub(super) fn weight(event: &RoomEvent) -> usize {
    EVENT_BYTES + event.approx_bytes()
}

#[cfg(test)]
mod tests {
    use madang_model::id::UserId;
    use madang_model::row::{EventBody, EventRow};

    use super::*;

    #[test]
    fn the_largest_rooms_get_a_head_until_the_others_fit() {
        let events = |room: RoomId, count: u64| {
            let user = UserId::parse("minji").unwrap();
            let row = EventRow {
                at_ms: 0,
                user,
                pos: 0,
                messages: 0,
                body: EventBody::Joined,
                messages_in_threads: 0,
            };
            (1..=count).map(|seq| Arc::new(RoomEvent::new(room, seq, row.clone()))).collect()
        };
        let [busy, quiet, other, left] = [1, 2, 3, 4].map(|number| RoomId([number; 16]));
        let limits = ResumeLimits { events_max: 10, ..ResumeLimits::default() };
        let mut missed = MissedRooms::new([(busy, 9), (quiet, 2), (other, 3), (left, 1)].into(), limits);
        missed.add_events(busy, events(busy, 9));
        missed.add_events(quiet, events(quiet, 2));
        missed.add_events(other, events(other, 3));
        missed.forget(&left);
        let (events, heads) = missed.into_parts();
        assert_eq!((events.len(), heads), (5, vec![(busy, 9)]));
    }

    #[test]
    fn a_room_keeps_its_order_among_others_when_its_clock_was_set_back() {
        let event = |room: u8, seq: u64, at_ms: u64| {
            let user = UserId::parse("minji").unwrap();
            let row = EventRow {
                at_ms,
                user,
                pos: 0,
                messages: 0,
                body: EventBody::Joined,
                messages_in_threads: 0,
            };
            Arc::new(RoomEvent::new(RoomId([room; 16]), seq, row))
        };
        let rooms = [vec![event(1, 1, 10), event(1, 2, 90), event(1, 3, 20)], vec![event(2, 1, 15)]];
        let mut events: Vec<_> = rooms.into_iter().flat_map(in_turn).collect();
        events.sort_by_key(|(at_ms, _)| *at_ms);
        let order: Vec<_> = events.iter().map(|(_, event)| (event.room.0[0], event.seq)).collect();
        assert_eq!(order, [(1, 1), (2, 1), (1, 2), (1, 3)]);
    }
}
