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
    thermometer: HeatMeter,
    /// Whether the timer for the next report is set.
    polls: bool,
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
        Self { room, board, thermometer: HeatMeter::default(), polls: false }
    }

    /// Counts a request.
    pub(super) fn count(&mut self, asked: RequestKind, now_ms: u64) -> NextPoll {
        self.thermometer.count(asked, now_ms);
        if self.polls || !self.thermometer.is_warm() {
            return NextPoll::Nothing;
        }
        self.polls = true;
        NextPoll::Poll
    }

    /// Reads the heat and reports it to the board.
    pub(super) fn poll(&mut self, limits: &HeatLimits, now_ms: u64) -> NextPoll {
        // As of its tick, so that two readings are whole seconds apart.
        let reading = self.thermometer.poll(limits, now_ms - now_ms % POLL_TICK_MS);
        self.polls = self.thermometer.is_warm();
        if self.polls {
            self.board.tell(self.room, reading);
            NextPoll::Poll
        } else {
            self.board.forget(&self.room);
            NextPoll::Nothing
        }
    }

    /// Whether it was hot at the last report.
    pub(super) fn is_hot(&self) -> bool {
        self.thermometer.is_hot()
    }
}

impl Drop for HeatReport {
    fn drop(&mut self) {
        if self.polls {
            self.board.forget(&self.room);
        }
    }
}
