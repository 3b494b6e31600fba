//! Renews the shard's [lease](crate::session::lease) whenever its feed is known to be complete, and the hubs have closed
//! the sessions that ended in it. A task beside the dispatcher does that, so that nothing else delays it.
//!
//! If the feed has brought nothing since that task last finished, nobody is woken for a renewal: see [`LeaseShortcut`].

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use madang_model::id::ShardId;
use madang_supervision::TaskGuard;
use tokio::sync::watch;
use tokio::time::Instant;

use super::handle::EventDispatchers;
use crate::feed::session_ends::SessionEnds;
use crate::feed::subscription::FeedMessage;
use crate::runtime::linked_tasks::LinkedTasks;

/// The pause before sessions that could not be looked up are tried again.
const AGAIN_AFTER: Duration = Duration::from_millis(100);

/// What the feed has brought so far.
#[derive(Debug, Clone, Copy, Default)]
struct FeedSummary {
    complete_at: Option<Instant>,
    /// The number of the message that said so, from 1.
    complete_as: u64,
    skips: u64,
    ended_sessions: u64,
}

/// The handle of the task, which ends when this is dropped.
pub(super) struct LeaseRenewal {
    summary: watch::Sender<FeedSummary>,
    /// Messages of the feed that the dispatcher has got.
    fed: u64,
    shortcut: Arc<LeaseShortcut>,
    _task: TaskGuard,
}

/// Renews the lease in front of the dispatcher, while all that the dispatcher was handed is carried out.
pub(super) struct LeaseShortcut {
    shard: ShardId,
    ends: SessionEnds,
    dispatchers: EventDispatchers,
    /// Messages of the feed that were handed to the dispatcher, and up to which of them all is carried out.
    handed: AtomicU64,
    carried_out: AtomicU64,
}

impl LeaseShortcut {
    /// To be called with each message of the feed, in order. If it returns false, the dispatcher must get the message.
    pub(super) fn takes(&self, fed: &FeedMessage) -> bool {
        let handed = self.handed.load(Ordering::Relaxed);
        match fed {
            // The first one waits for the look-up with which a dispatcher begins.
            FeedMessage::Complete(at) if handed > 0 && self.carried_out.load(Ordering::Acquire) == handed => {
                self.renew(*at);
                true
            }
            _ => {
                self.handed.store(handed + 1, Ordering::Relaxed);
                false
            }
        }
    }

    fn renew(&self, at: Instant) {
        // The users that a split has taken must not get this renewal.
        self.dispatchers.slots();
        if self.ends.leases.renew(self.shard, at) {
            self.ends.hubs.lease_renewed();
        }
    }
}

impl LeaseRenewal {
    pub(super) fn start(
        tasks: &LinkedTasks,
        shard: ShardId,
        ends: SessionEnds,
        dispatchers: EventDispatchers,
    ) -> Self {
        let (summary, changes) = watch::channel(FeedSummary::default());
        let (handed, carried_out) = Default::default();
        let shortcut = Arc::new(LeaseShortcut { shard, ends, dispatchers, handed, carried_out });
        Self {
            summary,
            fed: 0,
            _task: tasks.start("session lease", run(shortcut.clone(), changes)),
            shortcut,
        }
    }

    /// For whoever hands the feed to the dispatcher.
    pub(super) fn shortcut(&self) -> Arc<LeaseShortcut> {
        Arc::clone(&self.shortcut)
    }

    /// The dispatcher begins with the next message of the feed.
    pub(super) fn count_fed(&mut self) {
        self.fed += 1;
    }

    /// The feed has brought all that was acknowledged before this time.
    pub(super) fn complete(&self, at: Instant) {
        self.summary.send_modify(|summary| {
            summary.complete_at = Some(at);
            summary.complete_as = self.fed;
        });
    }

    /// The feed may have skipped the end of a session.
    pub(super) fn skipped(&self) {
        self.summary.send_modify(|summary| summary.skips += 1);
    }

    /// The hubs were asked to close a session.
    pub(super) fn session_ended(&self) {
        self.summary.send_modify(|summary| summary.ended_sessions += 1);
    }
}

async fn run(lease: Arc<LeaseShortcut>, mut changes: watch::Receiver<FeedSummary>) {
    let shard = lease.shard;
    let ends = &lease.ends;
    let mut done = FeedSummary::default();
    while changes.changed().await.is_ok() {
        let now = *changes.borrow_and_update();
        if now.skips != done.skips
            && let Err(error) = ends.close_of_shard(shard).await
        {
            tracing::debug!(%shard, %error, "cannot look sessions up; trying again");
            tokio::time::sleep(AGAIN_AFTER).await;
            changes.mark_changed();
            continue;
        }
        if (now.skips, now.ended_sessions) != (done.skips, done.ended_sessions) {
            ends.hubs.handled().await;
        }
        // An earlier time may be older than what the shortcut has renewed since.
        if let Some(at) = now.complete_at
            && now.complete_as != done.complete_as
        {
            lease.renew(at);
        }
        done = now;
        lease.carried_out.store(now.complete_as, Ordering::Release);
    }
}
