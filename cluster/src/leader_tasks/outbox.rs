//! Delivers effects on other shards: the leader reads them from the outbox, proposes them to their target
//! shards, then deletes them. After a crash some are delivered again; targets drop repeats.
//!
//! A target that does not answer delays only its own effects. But a caller that waits until its effects are
//! delivered ([`ClusterRouter::settle`]) waits for all earlier ones too, for a limited time.

mod round;
mod targets;
#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use madang_model::id::ShardId;
use madang_model::row::{Effect, EffectTarget};
use madang_rules::command::Op;
use madang_rules::command_scope::{COUNTERS_KEY, ShardCounters};
use tokio::sync::Notify;

use crate::error::ClusterError;
use crate::leader_tasks::task::LeaderTask;
use crate::reads::reader::LocalReader;
use crate::replication::leader_calls::LeaderCalls;
use crate::router::ClusterRouter;
use round::{OutboxPort, WaitingEffect};

/// Delivers a shard's outbox.
pub(crate) struct Delivering;

impl LeaderTask for Delivering {
    const NAME: &'static str = "outbox";
    const RETRY_AFTER: Duration = targets::REST;

    fn call(calls: &LeaderCalls) -> &Notify {
        &calls.outbox
    }

    async fn round(router: &ClusterRouter, shard: ShardId) -> Result<bool, ClusterError> {
        round::run(&OutboxOf { router, shard }).await.map(|()| false)
    }
}

/// The outbox of a shard that this node leads.
struct OutboxOf<'a> {
    router: &'a ClusterRouter,
    shard: ShardId,
}

impl OutboxOf<'_> {
    fn rows(&self) -> Result<LocalReader, ClusterError> {
        let group = self.router.groups.shard(self.shard)?.here()?.group;
        Ok(LocalReader::new(Arc::clone(group.state())))
    }
}

impl OutboxPort for OutboxOf<'_> {
    fn is_mine(&self) -> bool {
        // After consensus has been stopped, this node may still look like the leader.
        !self.router.stop.is_cancelled() && self.router.groups.leads(self.shard)
    }

    fn issued(&self) -> Result<u64, ClusterError> {
        let counters: Option<ShardCounters> = self.rows()?.own(COUNTERS_KEY)?;
        Ok(counters.map_or(0, |counters| counters.outbox))
    }

    fn empty_through(&self) -> u64 {
        self.router.groups.shard(self.shard).map_or(0, |handle| handle.emptied.load(Ordering::Relaxed))
    }

    fn emptied(&self, through: u64) {
        if let Ok(handle) = self.router.groups.shard(self.shard) {
            handle.emptied.fetch_max(through, Ordering::Relaxed);
        }
    }

    fn waiting(&self, after: u64, limit: usize) -> Result<Vec<WaitingEffect>, ClusterError> {
        let rows = self.rows()?.outbox(after, limit)?;
        let waiting = rows.into_iter().map(|(id, effect)| {
            let target = match effect.target() {
                EffectTarget::Room(room) => self.router.groups.slots().of_room(room),
                EffectTarget::User(user) => self.router.groups.slots().of_user(user),
            };
            WaitingEffect { id, target, effect }
        });
        Ok(waiting.collect())
    }

    async fn deliver(&self, target: ShardId, effect: Effect) -> Result<(), ClusterError> {
        // A refusal is final: the effect counts as delivered.
        self.router.propose(target, Op::Effect(effect)).await.map(|_refused| ())
    }

    fn delivered(&self, through: u64) {
        if let Ok(handle) = self.router.groups.shard(self.shard) {
            handle.set_delivered(through);
        }
    }

    async fn forget(&self, ids: Vec<u64>) -> Result<(), ClusterError> {
        self.router.propose(self.shard, Op::OutboxDone(ids)).await?.ok();
        Ok(())
    }
}
