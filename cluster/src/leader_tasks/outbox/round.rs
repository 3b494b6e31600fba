//! One round of delivery: lasts until the outbox is empty, or until only effects are left whose targets do
//! not answer.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::pin::pin;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::future::join_all;
use futures_util::stream::FuturesUnordered;
use madang_model::id::ShardId;
use madang_model::row::Effect;
use tokio::time::{Instant, sleep};

use super::targets::Lanes;
use crate::error::ClusterError;

/// The most effects that are read at once, and so the most that are delivered to one target concurrently.
const EFFECTS_AT_ONCE: usize = 256;
/// How long to wait for the answers to the last batches before more is read: long enough for any healthy
/// target, and short enough not to stall the others.
const PATIENCE: Duration = Duration::from_millis(100);

/// An effect that waits in an outbox.
pub(super) struct WaitingEffect {
    /// Its id in the outbox.
    pub(super) id: u64,
    /// The shard it is for.
    pub(super) target: ShardId,
    /// The effect itself.
    pub(super) effect: Effect,
}

/// Access to an outbox and to the target shards.
pub(super) trait OutboxPort: Sync {
    /// Whether this node still leads the outbox's shard.
    fn is_mine(&self) -> bool;

    /// The id of the newest effect that was ever written.
    fn issued(&self) -> Result<u64, ClusterError>;

    /// The outbox is empty up to this id. Reads begin after it, because a scan walks over deleted rows until
    /// the disk is compacted: after a hundred thousand effects each scan would walk over as many rows.
    fn empty_through(&self) -> u64;

    /// Records that the outbox is empty up to this id.
    fn emptied(&self, through: u64);

    /// The effects with an id above `after`, oldest first.
    fn waiting(&self, after: u64, limit: usize) -> Result<Vec<WaitingEffect>, ClusterError>;

    /// Proposes an effect to its target. Errors: there was no answer, and the effect may or may not have been
    /// applied.
    fn deliver(
        &self,
        target: ShardId,
        effect: Effect,
    ) -> impl Future<Output = Result<(), ClusterError>> + Send;

    /// Proposes several effects in one request to the target's leader, if that is another node. Returns which have arrived, as far
    /// as that is known.
    fn deliver_together(
        &self,
        _target: ShardId,
        _effects: &[(u64, Effect)],
    ) -> impl Future<Output = Vec<bool>> + Send {
        std::future::ready(Vec::new())
    }

    /// Records that every effect up to this id has been delivered.
    fn delivered(&self, through: u64);

    /// Deletes delivered effects from the outbox.
    fn forget(&self, ids: Vec<u64>) -> impl Future<Output = Result<(), ClusterError>> + Send;
}

/// The result of a batch.
struct EndedBatch {
    target: ShardId,
    arrived: Vec<u64>,
    /// The oldest effect that got no answer.
    missed: Option<(u64, ClusterError)>,
}

/// Delivers until the outbox is empty. Errors: a target did not answer, and only effects for such targets are
/// left.
pub(super) async fn run(post: &impl OutboxPort) -> Result<(), ClusterError> {
    let mut lanes = Lanes::behind(post.empty_through());
    let mut under_way = FuturesUnordered::new();
    let (mut arrived, mut silence) = (Vec::new(), None);
    while post.is_mine() {
        lanes.wake(Instant::now());
        // Read before the rows, so that the rows are at least as new.
        let issued = post.issued()?;
        let rows = post.waiting(lanes.read_through(), EFFECTS_AT_ONCE)?;
        let is_end = rows.len() < EFFECTS_AT_ONCE;
        let batches = lanes.hand_out(rows.into_iter().map(|row| (row.id, row.target, row.effect)));
        if is_end {
            lanes.read_to_end(issued);
        }
        post.delivered(lanes.delivered_through());
        // What had been delivered by now was deleted before this turn.
        post.emptied(lanes.delivered_through());
        let mut fresh: BTreeSet<ShardId> = batches.keys().copied().collect();
        under_way.extend(batches.into_iter().map(|(target, batch)| deliver(post, target, batch)));
        if under_way.is_empty() && is_end {
            return silence.map_or(Ok(()), Err);
        }
        // At the end of the outbox there is time: new effects are looked for after this wait at the latest.
        // If all rows were passed over, only batches that have already ended are collected: their targets
        // continue where they were before more is read.
        let patience = if is_end || !fresh.is_empty() { PATIENCE } else { Duration::ZERO };
        let mut patience = pin!(sleep(patience));
        while !under_way.is_empty() {
            let ended: EndedBatch = tokio::select! {
                biased;
                Some(ended) = under_way.next() => ended,
                () = &mut patience => break,
            };
            arrived.extend(ended.arrived);
            lanes.end(ended.target, ended.missed.as_ref().map(|(id, _)| *id), Instant::now());
            silence = ended.missed.map(|(_, error)| error).or(silence);
            post.delivered(lanes.delivered_through());
            fresh.remove(&ended.target);
            if fresh.is_empty() {
                break;
            }
        }
        if arrived.is_empty() {
            // Many pages in a row may be for a target that does not answer.
            tokio::task::yield_now().await;
        } else {
            post.forget(std::mem::take(&mut arrived)).await?;
        }
    }
    Ok(())
}

/// Proposes effects concurrently. Two effects on the same thing may arrive in any order: the older one is
/// dropped as a repeat. Only effects without an answer are tried again.
async fn deliver(post: &impl OutboxPort, target: ShardId, batch: Vec<(u64, Effect)>) -> EndedBatch {
    let taken = if batch.len() > 1 { post.deliver_together(target, &batch).await } else { Vec::new() };
    let taken = taken.into_iter().chain(std::iter::repeat(false));
    let answers = batch.into_iter().zip(taken).map(|((id, effect), is_taken)| async move {
        (id, if is_taken { Ok(()) } else { post.deliver(target, effect).await })
    });
    let (mut arrived, mut missed) = (Vec::new(), BTreeMap::new());
    for (id, answer) in join_all(answers).await {
        match answer {
            Ok(()) => arrived.push(id),
            Err(error) => drop(missed.insert(id, error)),
        }
    }
    EndedBatch { target, arrived, missed: missed.pop_first() }
}
