//! Tracks all rooms of this node that are busy enough to be measured. Pure.

use std::collections::HashMap;

use madang_model::id::RoomId;
use madang_rules::meta::ShedLimits;

use super::ladder::Ladder;
use super::level::{ShedLevel, ShedSteps};

/// Rooms that are measured at most. A further one is shed only after another has become idle; with so many
/// busy rooms each is small.
const ROOMS_MAX: usize = 16_384;
/// The load is averaged over this many polls.
const POLLS: usize = 5;
/// A shorter window counts as this long, because a load that has just begun is no rate yet.
const WINDOW_MS_MIN: u64 = 500;
/// The shortest and longest time over which clients spread their reads after a head.
const SPREAD_MS_MIN: u64 = 1_000;
const SPREAD_MS_MAX: u64 = 30_000;

/// A room's deliveries on this node since the last poll, as if nothing were shed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Demand {
    /// Logged events times listeners.
    pub(crate) deliveries: u64,
    /// Sessions that listen to the room.
    pub(crate) listeners: u64,
}

/// A change of what is shed in one room.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ShedChange {
    pub(crate) room: RoomId,
    pub(crate) level: ShedLevel,
    pub(crate) taken: ShedSteps,
    /// The time over which clients spread their reads after a head.
    pub(crate) spread_ms: u64,
}

/// The current state of a measured room.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct WatchedRoom {
    pub(crate) room: RoomId,
    pub(crate) level: ShedLevel,
    /// Deliveries a second.
    pub(crate) load: u64,
}

/// The measured rooms.
#[derive(Debug, Default)]
pub(crate) struct BusyRooms {
    rooms: HashMap<RoomId, RoomDemand>,
    polled_ms: Option<u64>,
}

#[derive(Debug, Default)]
struct RoomDemand {
    polls: [DemandSample; POLLS],
    ladder: Ladder,
    taken: ShedSteps,
    listeners: u64,
}

#[derive(Debug, Clone, Copy, Default)]
struct DemandSample {
    deliveries: u64,
    took_ms: u64,
}

impl BusyRooms {
    /// Takes the deliveries since the last poll. Returns the changes, and the current state of all measured
    /// rooms.
    pub(crate) fn poll(
        &mut self,
        demands: HashMap<RoomId, Demand>,
        limits: &ShedLimits,
        now_ms: u64,
    ) -> (Vec<ShedChange>, Vec<WatchedRoom>) {
        let took_ms = now_ms.saturating_sub(self.polled_ms.replace(now_ms).unwrap_or(now_ms));
        // While no room is busy there are no polls, but the deliveries are from the last moment anyway.
        let took_ms = took_ms.min(WINDOW_MS_MIN);
        for room in demands.keys() {
            if self.rooms.len() < ROOMS_MAX {
                self.rooms.entry(*room).or_default();
            }
        }
        let mut changes = Vec::new();
        let mut watched = Vec::new();
        self.rooms.retain(|id, room| {
            let demand = demands.get(id).copied().unwrap_or_default();
            let load = room.load(demand, took_ms);
            room.ladder.poll(load, limits, now_ms);
            let level = room.ladder.level();
            let taken = ShedSteps::at(room.ladder.level(), limits);
            if taken != room.taken {
                room.taken = taken;
                changes.push(ShedChange { room: *id, level, taken, spread_ms: room.spread_ms(limits) });
            }
            let stays = load > 0 || level.is_some();
            if stays {
                watched.push(WatchedRoom { room: *id, level, load });
            }
            stays
        });
        // Sorted, so that tests and logs have the same order on every machine.
        changes.sort_unstable_by_key(|change| change.room);
        (changes, watched)
    }
}

impl RoomDemand {
    /// Deliveries a second over the last polls.
    fn load(&mut self, demand: Demand, took_ms: u64) -> u64 {
        self.polls.rotate_right(1);
        if let Some(newest) = self.polls.first_mut() {
            *newest = DemandSample { deliveries: demand.deliveries, took_ms };
        }
        if demand.listeners > 0 {
            self.listeners = demand.listeners;
        }
        let deliveries: u64 = self.polls.iter().map(|poll| poll.deliveries).sum();
        let window_ms: u64 = self.polls.iter().map(|poll| poll.took_ms).sum();
        deliveries.saturating_mul(1_000) / window_ms.max(WINDOW_MS_MIN)
    }

    fn spread_ms(&self, limits: &ShedLimits) -> u64 {
        let whole = self.listeners.saturating_mul(1_000) / u64::from(limits.pages_per_s.max(1));
        whole.clamp(SPREAD_MS_MIN, SPREAD_MS_MAX)
    }
}
