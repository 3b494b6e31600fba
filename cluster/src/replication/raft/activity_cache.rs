//! Caches how active rooms are, for readers of long lists. Somebody in a thousand rooms needs this of each of them to
//! connect, and again for the order of the list. Pure.
//!
//! Invariant: what is cached equals the stored row. A room leaves the cache before its row is written, and a reader
//! adds only what it read while nothing was written.

use std::collections::HashMap;

use madang_model::id::RoomId;
use madang_model::row::RoomActivity;

/// The most rooms in each of the two generations, about 260 KB.
pub(super) const ROOMS_MAX: usize = 3_500;

/// The rooms of one group that were read last. When the younger generation is full, it replaces the older one.
#[derive(Debug, Default)]
pub(crate) struct ActivityCache {
    young: HashMap<RoomId, RoomActivity>,
    old: HashMap<RoomId, RoomActivity>,
    writes_begun: u64,
    writes_ended: u64,
}

/// How many writes had ended before a reader looked at the rows.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ActivityRead(u64);

impl ActivityCache {
    /// What is cached of each room. Whoever reads the others from the rows gives them to [`Self::keep`].
    pub(crate) fn get(&self, rooms: &[RoomId]) -> (Vec<Option<RoomActivity>>, ActivityRead) {
        let cached = rooms.iter().map(|room| self.young.get(room).or_else(|| self.old.get(room)).copied());
        (cached.collect(), ActivityRead(self.writes_ended))
    }

    /// Adds what was read from the rows, unless these may have changed meanwhile.
    pub(crate) fn keep(&mut self, read: ActivityRead, rooms: impl Iterator<Item = (RoomId, RoomActivity)>) {
        if read.0 != self.writes_begun {
            return;
        }
        for (room, activity) in rooms {
            if self.young.len() >= ROOMS_MAX {
                self.old = std::mem::take(&mut self.young);
            }
            self.young.insert(room, activity);
        }
    }

    /// The rows of these rooms are about to be written. [`Self::end_write`] must follow.
    pub(super) fn begin_write(&mut self, rooms: impl Iterator<Item = RoomId>) {
        self.writes_begun += 1;
        if self.young.is_empty() && self.old.is_empty() {
            return;
        }
        for room in rooms {
            self.young.remove(&room);
            self.old.remove(&room);
        }
    }

    /// All rows are about to be replaced. [`Self::end_write`] must follow.
    pub(super) fn begin_replacing(&mut self) {
        self.writes_begun += 1;
        (self.young, self.old) = Default::default();
    }

    /// A write has ended, well or not.
    pub(super) fn end_write(&mut self) {
        self.writes_ended += 1;
    }
}
