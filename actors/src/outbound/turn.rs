//! A connection's part in the turns in which a busy node takes requests. The edge decides when a turn begins and ends.
//!
//! A send that a turn has taken corks the queue, so that its response, its event and whatever else comes meanwhile leave in
//! one write. The end of the turn uncorks it at the latest, so that needs no timer of its own.

use super::{CoarseTime, Outbound};

/// A client is at rest after so long without a request or a response.
const AT_REST_AFTER_MS: u32 = 100;
/// A queue with more bytes waits for nothing.
const DEFERRED_BYTES_MAX: usize = 4 * 1024;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TurnPhase {
    Outside,
    /// What the client has sent waits for the next turn.
    Waiting,
    /// The current turn has taken it.
    Taken,
    /// It was a send, whose response or event has not come yet.
    Corked,
    /// Nothing more is waited for in the current turn.
    Answered,
}

impl Outbound {
    /// Bytes of a request have arrived. Returns whether the client was at rest. One that sends a request after each
    /// response is not.
    pub fn request_arrived(&self, now: CoarseTime) -> bool {
        self.uncork();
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

    /// Has the driver write what is corked.
    pub fn end_turn(&self) {
        if !matches!(self.0.turn.get(), TurnPhase::Outside | TurnPhase::Waiting) {
            self.0.turn.set(TurnPhase::Outside);
            if self.waiting_bytes() > 0 {
                self.wake();
            }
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

    /// A send has begun. Only a single one corks the queue: one response must not wait for another send.
    pub(crate) fn cork_for_send(&self) {
        match self.0.turn.get() {
            TurnPhase::Taken => self.0.turn.set(TurnPhase::Corked),
            _ => self.end_turn(),
        }
    }

    /// The caller has the queue written.
    pub(crate) fn uncork(&self) {
        if self.0.turn.get() == TurnPhase::Corked {
            self.0.turn.set(TurnPhase::Answered);
        }
    }

    pub(crate) fn is_corked(&self) -> bool {
        self.0.turn.get() == TurnPhase::Corked && self.may_defer()
    }

    /// Whether the queue is short enough to wait for more.
    pub(crate) fn may_defer(&self) -> bool {
        self.waiting_bytes() <= DEFERRED_BYTES_MAX.min(self.own_bytes_max() / 2)
    }
}
