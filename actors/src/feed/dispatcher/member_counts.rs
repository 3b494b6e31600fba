//! Batches rooms whose member count changed: a room's count is sent at most once a second, however many users
//! join and leave.

use std::collections::HashSet;
use std::time::Duration;

use madang_model::id::RoomId;
use madang_model::row::EventBody;

use super::receipt_batch::Gathered;

/// How long changes are batched.
pub(super) const GATHER_FOR: Duration = Duration::from_secs(1);
/// Rooms in a batch at most. Further rooms are sent with their next change.
const WAITING_MAX: usize = 16_384;

/// Rooms whose member count is to be sent.
#[derive(Debug, Default)]
pub(super) struct ChangedCounts {
    rooms: HashSet<RoomId>,
    /// Whether the last batch is still being read. The next one waits for that.
    reading: bool,
}

impl ChangedCounts {
    /// A room's member count changed.
    pub(super) fn add(&mut self, room: RoomId) -> Gathered {
        let first = self.rooms.is_empty() && !self.reading;
        if self.rooms.len() < WAITING_MAX {
            self.rooms.insert(room);
        }
        if first { Gathered::First } else { Gathered::More }
    }

    /// Takes the batch, to be read now.
    pub(super) fn take(&mut self) -> Vec<RoomId> {
        self.reading = true;
        let mut rooms: Vec<_> = std::mem::take(&mut self.rooms).into_iter().collect();
        rooms.sort_unstable();
        rooms
    }

    /// The last batch was read. `First`: further rooms came meanwhile, and are due after [`GATHER_FOR`].
    pub(super) fn read(&mut self) -> Gathered {
        self.reading = false;
        if self.rooms.is_empty() { Gathered::More } else { Gathered::First }
    }
}

/// Whether an event may change how many members have joined.
pub(super) fn changes_size(body: &EventBody) -> bool {
    matches!(body, EventBody::Joined | EventBody::Left | EventBody::Kicked { .. } | EventBody::Banned { .. })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_room_is_sent_once_for_all_who_came() {
        let mut sizes = ChangedCounts::default();
        let (one, two) = (RoomId([1; 16]), RoomId([2; 16]));
        assert_eq!(sizes.add(two), Gathered::First);
        assert_eq!([sizes.add(one), sizes.add(two)], [Gathered::More; 2]);
        assert_eq!(sizes.take(), [one, two]);
        assert_eq!(sizes.add(one), Gathered::More, "one reading after the other");
        assert_eq!(sizes.read(), Gathered::First);
        assert_eq!(sizes.take(), [one]);
        assert_eq!(sizes.read(), Gathered::More);
        assert_eq!(sizes.add(two), Gathered::First);
    }

    #[test]
    fn no_more_rooms_wait_than_may() {
        let mut sizes = ChangedCounts::default();
        for number in 0..WAITING_MAX + 10 {
            sizes.add(RoomId((number as u128).to_be_bytes()));
        }
        assert_eq!(sizes.take().len(), WAITING_MAX);
    }
}
