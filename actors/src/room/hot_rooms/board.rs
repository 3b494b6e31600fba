//! The warmest rooms of this node. The number is bounded: when the board is full, a room gets in only by
//! displacing a cooler one.

use std::collections::HashMap;
use std::sync::Arc;

use madang_model::id::RoomId;
use parking_lot::Mutex;

use crate::room::heat::{Heat, HeatReading};

/// Rooms on the board at most.
const ROOMS_MAX: usize = 256;

/// The warmest rooms of this node. Clones share it.
#[derive(Debug, Clone, Default)]
pub(crate) struct HotRoomBoard(Arc<Mutex<HashMap<RoomId, HeatReading>>>);

/// A summary of the board.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct BoardSummary {
    /// How many rooms are hot.
    pub hot: usize,
    /// The highest rate of any room, for each kind of request separately.
    pub most: Heat,
}

impl HotRoomBoard {
    /// Records a room's current heat. The actor of a warm room calls this every second.
    pub(crate) fn record(&self, room: RoomId, reading: HeatReading) {
        let mut rooms = self.0.lock();
        if rooms.len() >= ROOMS_MAX && !rooms.contains_key(&room) {
            let coolest = rooms.iter().map(|(room, reading)| (rank(reading), *room)).min();
            match coolest {
                Some((least, coolest)) if least < rank(&reading) => rooms.remove(&coolest),
                _ => return,
            };
        }
        rooms.insert(room, reading);
    }

    /// Removes a room that is not warm any more, or whose actor has stopped.
    pub(crate) fn forget(&self, room: &RoomId) {
        self.0.lock().remove(room);
    }

    /// All rooms on the board, in no order.
    pub(crate) fn all(&self) -> Vec<(RoomId, HeatReading)> {
        self.0.lock().iter().map(|(room, reading)| (*room, *reading)).collect()
    }

    /// Whether a room is hot.
    pub(crate) fn is_hot(&self, room: &RoomId) -> bool {
        self.0.lock().get(room).is_some_and(|reading| reading.hot_for_ms.is_some())
    }

    /// The number of hot rooms, and the highest rates.
    pub(crate) fn summary(&self) -> BoardSummary {
        self.0.lock().values().fold(BoardSummary::default(), |sum, reading| BoardSummary {
            hot: sum.hot + usize::from(reading.hot_for_ms.is_some()),
            most: sum.most.zip(reading.heat, u32::max),
        })
    }
}

/// Hot rooms rank first, then by the total rate of requests.
fn rank(reading: &HeatReading) -> (bool, u64) {
    (reading.hot_for_ms.is_some(), reading.heat.total_per_s())
}
