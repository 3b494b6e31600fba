//! The table of what is shed in which room on this node. Everything that delivers to rooms reads it.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use bytes::Bytes;
use madang_model::id::RoomId;
use parking_lot::{Mutex, RwLock};
use tokio::sync::Notify;

use super::busy_rooms::Demand;
use super::level::{ShedClass, ShedLevel, ShedSteps};

/// What is shed in which room. Clones share it.
#[derive(Debug, Clone, Default)]
pub(crate) struct ShedTable(Arc<LevelTable>);

#[derive(Debug, Default)]
struct LevelTable {
    /// How many rooms are shed. Usually 0, and then readers skip the table.
    shed: AtomicUsize,
    rooms: RwLock<HashMap<RoomId, LevelEntry>>,
    demands: Mutex<HashMap<RoomId, Demand>>,
    watched: Mutex<HashMap<RoomId, ShedStatus>>,
    counted: Notify,
    /// Whether others have waited for a thread that delivers since the last poll.
    others_wait: AtomicBool,
    /// Whether a shedder reads the counted deliveries.
    is_counting: AtomicBool,
}

#[derive(Debug, Clone)]
struct LevelEntry {
    taken: ShedSteps,
    /// The `shed` frame for sessions that enter the room.
    frame: Bytes,
}

/// A room's shedding on one node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ShedStatus {
    /// Its shed level.
    pub level: ShedLevel,
    /// Deliveries a second, as if nothing were shed.
    pub deliveries_per_s: u64,
}

impl ShedTable {
    /// Whether this class is shed in a room.
    pub(crate) fn sheds(&self, room: &RoomId, class: ShedClass) -> bool {
        self.taken(room).has(class)
    }

    /// Everything that is shed in a room.
    pub(crate) fn taken(&self, room: &RoomId) -> ShedSteps {
        if self.0.shed.load(Ordering::Acquire) == 0 {
            return ShedSteps::default();
        }
        self.0.rooms.read().get(room).map_or_else(ShedSteps::default, |entry| entry.taken)
    }

    /// The `shed` frame for sessions that enter a room; `None`: nothing is shed in it.
    pub(crate) fn frame(&self, room: &RoomId) -> Option<Bytes> {
        if self.0.shed.load(Ordering::Acquire) == 0 {
            return None;
        }
        self.0.rooms.read().get(room).map(|entry| entry.frame.clone())
    }

    /// Adds a hub's deliveries since its last report, as if nothing were shed, and whether others wait for its thread.
    pub(crate) fn count(&self, demands: impl Iterator<Item = (RoomId, Demand)>, others_wait: bool) {
        if !self.0.is_counting.load(Ordering::Acquire) {
            return;
        }
        if others_wait {
            self.0.others_wait.store(true, Ordering::Release);
        }
        let mut all = self.0.demands.lock();
        for (room, Demand { deliveries, listeners }) in demands {
            let sum = all.entry(room).or_default();
            sum.deliveries = sum.deliveries.saturating_add(deliveries);
            sum.listeners = sum.listeners.saturating_add(listeners);
        }
        self.0.counted.notify_one();
    }

    /// A shedder reads the deliveries from now on.
    pub(crate) fn start_counting(&self) {
        self.0.is_counting.store(true, Ordering::Release);
    }

    /// The shedder has stopped: nothing is shed in any room any more.
    pub(crate) fn forgo(&self) {
        self.0.is_counting.store(false, Ordering::Release);
        self.0.demands.lock().clear();
        self.0.watched.lock().clear();
        self.0.rooms.write().clear();
        self.0.shed.store(0, Ordering::Release);
    }

    /// Waits until deliveries were added.
    pub(crate) async fn counted(&self) {
        self.0.counted.notified().await;
    }

    /// Whether no room is measured.
    pub(crate) fn is_quiet(&self) -> bool {
        self.0.watched.lock().is_empty()
    }

    /// The state of each measured room.
    pub(crate) fn all(&self) -> Vec<(RoomId, ShedStatus)> {
        self.0.watched.lock().iter().map(|(room, shed)| (*room, *shed)).collect()
    }

    /// How many rooms are at each shed level now, the lowest first.
    pub(crate) fn summary(&self) -> [usize; ShedClass::ALL.len()] {
        let watched = self.0.watched.lock();
        ShedClass::ALL.map(|class| watched.values().filter(|shed| shed.level == Some(class)).count())
    }

    /// Whether others have waited for a thread since the last call.
    pub(crate) fn take_others_wait(&self) -> bool {
        self.0.others_wait.swap(false, Ordering::AcqRel)
    }

    /// Takes the deliveries since the last call.
    pub(crate) fn take_demands(&self) -> HashMap<RoomId, Demand> {
        std::mem::take(&mut self.0.demands.lock())
    }

    /// Sets what is shed in a room from now on, and the frame for sessions that enter it.
    pub(crate) fn set(&self, room: RoomId, taken: ShedSteps, frame: Bytes) {
        let mut rooms = self.0.rooms.write();
        if taken == ShedSteps::default() {
            rooms.remove(&room);
        } else {
            rooms.insert(room, LevelEntry { taken, frame });
        }
        self.0.shed.store(rooms.len(), Ordering::Release);
    }

    /// Sets the state of all measured rooms.
    pub(crate) fn watch(&self, watched: impl Iterator<Item = (RoomId, ShedStatus)>) {
        *self.0.watched.lock() = watched.collect();
    }
}
