//! Renews the shard's [lease](crate::session_lease) whenever its feed is known to be complete, and the hubs have closed
//! the sessions that ended in it. A task beside the audience does that, so that nothing else delays it.

use std::time::Duration;

use madang_model::id::ShardId;
use madang_supervision::TaskGuard;
use tokio::sync::watch;
use tokio::time::Instant;

use super::audiences::Audiences;
use crate::session_ends::SessionEnds;
use crate::supervisor::LinkedTasks;

/// The pause before sessions that could not be looked up are tried again.
const AGAIN_AFTER: Duration = Duration::from_millis(100);

/// What the feed has brought so far.
#[derive(Debug, Clone, Copy, Default)]
struct FeedSummary {
    complete_at: Option<Instant>,
    skips: u64,
    ended_sessions: u64,
}

/// The handle of the task, which ends when this is dropped.
pub(super) struct LeaseRenewal {
    summary: watch::Sender<FeedSummary>,
    _task: TaskGuard,
}

impl LeaseRenewal {
    pub(super) fn start(
        tasks: &LinkedTasks,
        shard: ShardId,
        ends: SessionEnds,
        audiences: Audiences,
    ) -> Self {
        let (summary, changes) = watch::channel(FeedSummary::default());
        Self { summary, _task: tasks.start("session lease", run(shard, ends, audiences, changes)) }
    }

    /// The feed has brought all that was acknowledged before this time.
    pub(super) fn complete(&self, at: Instant) {
        self.summary.send_modify(|summary| summary.complete_at = Some(at));
    }

    /// The feed may have skipped the end of a session.
    pub(super) fn skipped(&self) {
        self.summary.send_modify(|summary| summary.skips += 1);
    }

    /// The hubs were told to close a session.
    pub(super) fn session_ended(&self) {
        self.summary.send_modify(|summary| summary.ended_sessions += 1);
    }
}

async fn run(
    shard: ShardId,
    ends: SessionEnds,
    audiences: Audiences,
    mut changes: watch::Receiver<FeedSummary>,
) {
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
        done = now;
        // The users that a split has taken must not get this renewal.
        audiences.slots();
        if now.complete_at.is_some_and(|at| ends.leases.renew(shard, at)) {
            ends.hubs.lease_renewed();
        }
    }
}
