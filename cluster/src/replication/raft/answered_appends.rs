//! When the newest append was sent that each follower has really answered.
//!
//! openraft keeps such a time too. But it credits an answer to all requests up to the same entry, also to a later one
//! without entries that is still on its way or was lost. That happens only with several appends in flight. So the lease and
//! the confirmation of a read count a follower only as far as both agree.

use std::collections::BTreeMap;
use std::sync::Arc;

use openraft_rt_tokio::TokioInstant;
use parking_lot::Mutex;

/// The times of one group, by replica.
#[derive(Clone, Default)]
pub(super) struct AnsweredAppends(Arc<Mutex<BTreeMap<u64, TokioInstant>>>);

impl AnsweredAppends {
    /// `follower` has accepted this replica as its leader, in its answer to a request that was sent at `sent_at`.
    pub(super) fn note(&self, follower: u64, sent_at: TokioInstant) {
        self.0.lock().entry(follower).and_modify(|known| *known = sent_at.max(*known)).or_insert(sent_at);
    }

    pub(super) fn sent_at(&self, follower: u64) -> Option<TokioInstant> {
        self.0.lock().get(&follower).copied()
    }
}
