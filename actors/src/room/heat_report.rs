//! Measures an actor's room and reports it to the node's board. For an idle room this costs one counter; a
//! warm room is reported once a second.

use std::time::Duration;

use madang_model::id::RoomId;
use madang_rules::meta::HeatLimits;

use crate::room::heat::{HeatMeter, RequestKind};
use crate::room::hot_rooms::HotRoomBoard;

/// How often a warm room is reported.
const POLL_EVERY_MS: u64 = 1_000;
/// Reports are due at multiples of this time, so that many rooms share the wake-up of a thread.
const POLL_TICK_MS: u64 = 100;

/// The time until the next report.
pub(super) fn until_next_poll(now_ms: u64) -> Duration {
    Duration::from_millis(POLL_EVERY_MS - now_ms % POLL_TICK_MS)
}

/// The heat of one room.
#[derive(Debug)]
pub(super) struct HeatReport {
    room: RoomId,
    board: HotRoomBoard,
    meter: HeatMeter,
    /// Whether the timer for the next report is set.
    has_timer: bool,
}

/// Whether the actor must set a timer of [`until_next_poll`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NextPoll {
    /// Yes.
    Poll,
    /// No: it is already set, or the room is not warm.
    Nothing,
}

impl HeatReport {
    /// A room without any request.
    pub(super) fn new(room: RoomId, board: HotRoomBoard) -> Self {
        Self { room, board, meter: HeatMeter::default(), has_timer: false }
    }

    /// Counts a request.
    pub(super) fn count(&mut self, asked: RequestKind, now_ms: u64) -> NextPoll {
        self.meter.count(asked, now_ms);
        if self.has_timer || !self.meter.is_warm() {
            return NextPoll::Nothing;
        }
        self.has_timer = true;
        NextPoll::Poll
    }

    /// Reads the heat and reports it to the board.
    pub(super) fn poll(&mut self, limits: &HeatLimits, now_ms: u64) -> NextPoll {
        // As of its tick, so that two readings are whole seconds apart.
        let reading = self.meter.poll(limits, now_ms - now_ms % POLL_TICK_MS);
        self.has_timer = self.meter.is_warm();
        if self.has_timer {
            self.board.record(self.room, reading);
            NextPoll::Poll
        } else {
            self.board.forget(&self.room);
            NextPoll::Nothing
        }
    }

    /// Whether it was hot at the last report.
    pub(super) fn is_hot(&self) -> bool {
        self.meter.is_hot()
    }
}

impl Drop for HeatReport {
    fn drop(&mut self) {
        if self.has_timer {
            self.board.forget(&self.room);
        }
    }
}
