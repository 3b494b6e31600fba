//! A connection's part in the turns in which a busy node takes requests. The edge decides when a turn begins and ends.

use super::{CoarseTime, Outbound};

/// A client is at rest after so long without a request or a response.
const AT_REST_AFTER_MS: u32 = 100;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TurnPhase {
    Outside,
    /// What the client has sent waits for the next turn.
    Waiting,
    /// The current turn has taken it.
    Taken,
    /// Nothing more is waited for in the current turn.
    Answered,
}

impl Outbound {
    /// Bytes of a request have arrived. Returns whether the client was at rest. One that sends a request after each
    /// response is not.
    pub fn request_arrived(&self, now: CoarseTime) -> bool {
        self.0.active.replace(now).age_ms(now) >= AT_REST_AFTER_MS && self.0.expected.get() == 0
    }

    /// The client's requests wait until [`Self::begin_turn`].
    pub fn wait_for_turn(&self) {
        self.0.turn.set(TurnPhase::Waiting);
    }

    /// Whether they still do. A connection that closes waits for nothing.
    pub fn waits_for_turn(&self) -> bool {
        self.0.turn.get() == TurnPhase::Waiting && self.is_open()
    }

    /// Has the driver take the requests. [`Self::end_turn`] must follow.
    pub fn begin_turn(&self, now: CoarseTime) {
        self.0.turn.set(TurnPhase::Taken);
        self.0.active.set(now);
        self.wake();
    }

    /// The turn that has taken the requests is over.
    pub fn end_turn(&self) {
        if !matches!(self.0.turn.get(), TurnPhase::Outside | TurnPhase::Waiting) {
            self.0.turn.set(TurnPhase::Outside);
        }
    }

    /// Whether the current turn has taken a request of this client and answered it. True only once.
    pub fn take_answered_in_turn(&self) -> bool {
        let is_answered = self.0.turn.get() == TurnPhase::Answered;
        if is_answered {
            self.0.turn.set(TurnPhase::Outside);
        }
        is_answered
    }

    /// No request is in progress any more.
    pub(super) fn all_answered(&self) {
        self.0.active.set(CoarseTime::now());
        if self.0.turn.get() == TurnPhase::Taken {
            self.0.turn.set(TurnPhase::Answered);
        }
    }
}
