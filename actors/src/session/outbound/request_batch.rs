//! A connection's part in the batches in which a busy node takes requests. The edge decides when a batch begins and ends.

use super::{CoarseTime, Outbound};

/// A client is at rest after so long without a request or a response.
const AT_REST_AFTER_MS: u32 = 100;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RequestBatchPhase {
    Outside,
    /// What the client has sent waits for the next batch.
    Waiting,
    /// The current batch has taken it.
    Taken,
    /// Nothing more is waited for in the current batch.
    Responded,
}

impl Outbound {
    /// Bytes of a request have arrived. Returns whether the client was at rest. One that sends a request after each
    /// response is not.
    pub fn request_arrived(&self, now: CoarseTime) -> bool {
        self.0.active.replace(now).age_ms(now) >= AT_REST_AFTER_MS && self.0.expected.get() == 0
    }

    /// The client's requests wait until [`Self::begin_request_batch`].
    pub fn wait_for_request_batch(&self) {
        self.0.request_batch.set(RequestBatchPhase::Waiting);
    }

    /// Whether they still do. A connection that closes waits for nothing.
    pub fn waits_for_request_batch(&self) -> bool {
        self.0.request_batch.get() == RequestBatchPhase::Waiting && self.is_open()
    }

    /// Has the driver take the requests. [`Self::end_request_batch`] must follow.
    pub fn begin_request_batch(&self, now: CoarseTime) {
        self.0.request_batch.set(RequestBatchPhase::Taken);
        self.0.active.set(now);
        self.wake();
    }

    /// The batch that has taken the requests is over.
    pub fn end_request_batch(&self) {
        if !matches!(self.0.request_batch.get(), RequestBatchPhase::Outside | RequestBatchPhase::Waiting) {
            self.0.request_batch.set(RequestBatchPhase::Outside);
        }
    }

    /// Whether the current batch has taken a request of this client and responded to it. True only once.
    pub fn take_responded_in_batch(&self) -> bool {
        let has_responded = self.0.request_batch.get() == RequestBatchPhase::Responded;
        if has_responded {
            self.0.request_batch.set(RequestBatchPhase::Outside);
        }
        has_responded
    }

    /// No request is in progress any more.
    pub(super) fn all_responded(&self) {
        self.0.active.set(CoarseTime::now());
        if self.0.request_batch.get() == RequestBatchPhase::Taken {
            self.0.request_batch.set(RequestBatchPhase::Responded);
        }
    }
}
