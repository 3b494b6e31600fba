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

use futures_util::future::join_all;
use madang_model::id::ShardId;
use madang_model::row::{Effect, EffectTarget};
use madang_rules::command::{Op, Outcome, Refusal};
use madang_rules::command_scope::{COUNTERS_KEY, ShardCounters};
use tokio::sync::Notify;

use crate::error::ClusterError;
use crate::leader_tasks::task::LeaderTask;
use crate::peers::message::{PeerAnswer, PeerRequest};
use crate::reads::reader::LocalReader;
use crate::replication::known_leader::Leader;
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

/// Serves another node's [`PeerRequest::ProposeEffects`].
pub(crate) async fn take_effects(
    router: &ClusterRouter,
    group: u16,
    effects: Vec<Effect>,
) -> Result<Vec<bool>, ClusterError> {
    let handle = router.groups.get(group)?;
    if handle.leader_now() != Leader::Here {
        return Err(ClusterError::NotLeader { leader: None });
    }
    let replica = handle.here()?;
    let answers = effects
        .into_iter()
        .map(|effect| router.answered(group, replica.batcher.ask(router.stamped(Op::Effect(effect)))));
    // Any other refusal is final.
    let is_taken = |answer: Result<Outcome, ClusterError>| {
        answer.is_ok_and(|outcome| outcome != Err(Refusal::OtherShard))
    };
    Ok(join_all(answers).await.into_iter().map(is_taken).collect())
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

    async fn deliver_together(&self, target: ShardId, effects: &[(u64, Effect)]) -> Vec<bool> {
        let Ok(handle) = self.router.groups.shard(target) else { return Vec::new() };
        let Leader::Node(node) = handle.leader_now() else { return Vec::new() };
        // A single command says whether it may still be stored.
        if self.router.check_space(target).is_err() {
            return Vec::new();
        }
        let effects = effects.iter().map(|(_, effect)| effect.clone()).collect();
        match self.router.peers.ask(node, PeerRequest::ProposeEffects { group: handle.id().0, effects }).await
        {
            Ok(PeerAnswer::EffectsTaken(taken)) => taken,
            _ => Vec::new(),
        }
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
