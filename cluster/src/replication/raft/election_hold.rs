//! Lets an election finish on slow disks.
//!
//! The candidate and its voters store their votes one after the other, twice. If that takes longer than the election timeout,
//! each new election would end the one before. So a replica neither asks for a pre-vote nor grants one after it has stored a vote,
//! for a few times as long as that took. On a fast disk that is over before any timer expires. Safety does not depend on it.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

/// The other side may need two writes, each of which first waits for a sync that is under way.
const SYNCS_AWAITED: u32 = 4;
/// A disk that has stalled once delays no election for longer.
const HOLD_MAX: Duration = Duration::from_secs(5);

/// The hold of one replica. Clones share it.
#[derive(Clone, Default)]
pub(super) struct ElectionHold(Arc<Mutex<VoteWrites>>);

#[derive(Default)]
struct VoteWrites {
    /// How long the newest took.
    took: Duration,
    held_until: Option<Instant>,
}

impl ElectionHold {
    /// Runs the write of a vote. openraft handles no request meanwhile.
    pub(super) async fn during<T>(&self, write: impl Future<Output = T>) -> T {
        let began = Instant::now();
        let written = write.await;
        self.0.lock().took = began.elapsed();
        self.renew();
        written
    }

    /// Another replica is about to store a vote.
    pub(super) fn renew(&self) {
        let mut writes = self.0.lock();
        writes.held_until = Some(Instant::now() + HOLD_MAX.min(writes.took * SYNCS_AWAITED));
    }

    pub(super) fn is_on(&self) -> bool {
        self.0.lock().held_until.is_some_and(|until| Instant::now() < until)
    }
}
