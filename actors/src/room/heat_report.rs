//! Measures an owner's room and reports it to the node's board. For an idle room this costs one counter; a
//! warm room is reported once a second.

use std::time::Duration;

use madang_model::id::RoomId;
use madang_rules::meta::HeatLimits;

use crate::room::heat::{HeatMeter, RequestKind};
use crate::room::hot_rooms::HotRoomBoard;

/// How often a warm room is reported.
const LOOK_EVERY_MS: u64 = 1_000;
/// Reports are due at multiples of this time, so that many rooms share the wake-up of a thread.
const LOOK_TICK_MS: u64 = 100;

/// The time until the next report.
pub(super) fn until_next_look(now_ms: u64) -> Duration {
    Duration::from_millis(LOOK_EVERY_MS - now_ms % LOOK_TICK_MS)
}

/// The heat of one room.
#[derive(Debug)]
pub(super) struct HeatReport {
    room: RoomId,
    board: HotRoomBoard,
    thermometer: HeatMeter,
    /// Whether the timer for the next report is set.
    looks: bool,
}

/// Whether the owner must set a timer of [`until_next_look`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NextLook {
    /// Yes.
    Look,
    /// No: it is already set, or the room is not warm.
    Nothing,
}

impl HeatReport {
    /// A room without any request.
    pub(super) fn new(room: RoomId, board: HotRoomBoard) -> Self {
        Self { room, board, thermometer: HeatMeter::default(), looks: false }
    }

    /// Counts a request.
    pub(super) fn count(&mut self, asked: RequestKind, now_ms: u64) -> NextLook {
        self.thermometer.count(asked, now_ms);
        if self.looks || !self.thermometer.is_warm() {
            return NextLook::Nothing;
        }
        self.looks = true;
        NextLook::Look
    }

    /// Reads the heat and reports it to the board.
    pub(super) fn look(&mut self, limits: &HeatLimits, now_ms: u64) -> NextLook {
        // As of its tick, so that two readings are whole seconds apart.
        let reading = self.thermometer.look(limits, now_ms - now_ms % LOOK_TICK_MS);
        self.looks = self.thermometer.is_warm();
        if self.looks {
            self.board.tell(self.room, reading);
            NextLook::Look
        } else {
            self.board.forget(&self.room);
            NextLook::Nothing
        }
    }

    /// Whether it was hot at the last report.
    pub(super) fn is_hot(&self) -> bool {
        self.thermometer.is_hot()
    }
}

impl Drop for HeatReport {
    fn drop(&mut self) {
        if self.looks {
            self.board.forget(&self.room);
        }
    }
}
