//! Bounds the entries of server keys in the audit log. The shard's leader moves them out of the main part, so that the
//! staff's entries are read without them, and removes the oldest. It treats the entries of earlier releases alike.

use std::sync::{Arc, Weak};
use std::time::Duration;

use madang_model::Since;
use madang_model::id::ShardId;
use madang_model::row::AuditRow;
use madang_rules::command::{Op, SweepOp};
use madang_rules::command_scope::{COUNTERS_KEY, ShardCounters};
use madang_storage::Direction;
use tokio_util::sync::CancellationToken;

use super::shard_changes::ShardChanges;
use crate::error::ClusterError;
use crate::reads::reader::{AuditPosition, LocalReader, audit_between};
use crate::router::ClusterRouter;

/// An entry of a key is removed once its shard has so many newer entries.
const ENTRIES_KEPT: u64 = 100_000;
/// A round begins after so many new entries.
const ENTRIES_PER_ROUND: u64 = 500;
/// How often it looks at most.
const LOOK_AGAIN_AFTER: Duration = Duration::from_secs(5);
/// The pause between two steps, for what people do meanwhile.
const PAUSE: Duration = Duration::from_millis(10);

/// How far this node is. Another leader reads the log from its beginning.
#[derive(Default)]
struct AuditProgress {
    /// The number of the newest entry at the last round.
    newest: u64,
    /// The main part has no entry of a key before this position.
    moved_to: AuditPosition,
    /// The part of keys has no entry before this time.
    removed_to_ms: u64,
}

/// Runs until the cluster stops.
pub(crate) async fn run(router: Weak<ClusterRouter>, shard: ShardId, stop: CancellationToken) {
    let Some(Ok(mut changes)) = router.upgrade().map(|router| ShardChanges::of(&router, shard)) else {
        return;
    };
    let mut progress = AuditProgress::default();
    loop {
        tokio::select! {
            biased;
            () = stop.cancelled() => return,
            () = changes.after(LOOK_AGAIN_AFTER) => {}
        }
        let Some(router) = router.upgrade() else { return };
        if router.groups.leads(shard)
            && router.meta.supports(Since::BoundedAudit)
            && let Err(error) = progress.round(&router, shard).await
        {
            tracing::debug!(%shard, %error, "the audit log is swept later");
        }
    }
}

impl AuditProgress {
    async fn round(&mut self, router: &ClusterRouter, shard: ShardId) -> Result<(), ClusterError> {
        let newest =
            rows(router, shard)?.own::<ShardCounters>(COUNTERS_KEY)?.map_or(0, |counters| counters.audit);
        if newest < self.newest.saturating_add(ENTRIES_PER_ROUND) {
            return Ok(());
        }
        if self.moved_to.0 > router.clock.now_ms() {
            // The clock was ahead, so newer entries have earlier times.
            *self = Self::default();
        }
        while router.groups.leads(shard) {
            if !self.step(router, shard, newest).await? {
                self.newest = newest;
                break;
            }
            tokio::time::sleep(PAUSE).await;
        }
        Ok(())
    }

    /// Answers whether more may be due.
    async fn step(
        &mut self,
        router: &ClusterRouter,
        shard: ShardId,
        newest: u64,
    ) -> Result<bool, ClusterError> {
        let read = |from: AuditPosition, to: AuditPosition| {
            audit_between(&rows(router, shard)?, (from, to), Direction::Ascending, SweepOp::ROWS_MAX)
        };
        let main = read(self.moved_to, (AuditRow::KEYS_PART, 0))?;
        let apart = read((self.removed_to_ms | AuditRow::KEYS_PART, 0), (u64::MAX, 0))?;
        let moved: Vec<_> =
            main.iter().filter(|(_, row)| row.is_of_key()).map(|(position, _)| *position).collect();
        let removed = expired(apart.iter().map(|(position, _)| *position), newest);
        let has_more = main.len() == SweepOp::ROWS_MAX || !removed.is_empty();
        let removed_to_ms = removed.last().map_or(self.removed_to_ms, |(at_ms, _)| *at_ms);
        if !moved.is_empty() || !removed.is_empty() {
            router.propose(shard, Op::Sweep(SweepOp::Audit { moved, removed })).await.map(|_| ())?;
        }
        self.moved_to = main.last().map_or(self.moved_to, |(position, _)| *position);
        self.removed_to_ms = removed_to_ms;
        Ok(has_more)
    }
}

/// The first of these entries in the part of keys, as long as they are too old, with their real times.
fn expired(oldest: impl Iterator<Item = AuditPosition>, newest: u64) -> Vec<AuditPosition> {
    let old = oldest.take_while(|(_, number)| number.saturating_add(ENTRIES_KEPT) <= newest);
    old.map(|(at_ms, number)| (at_ms & !AuditRow::KEYS_PART, number)).collect()
}

fn rows(router: &ClusterRouter, shard: ShardId) -> Result<LocalReader, ClusterError> {
    Ok(LocalReader::new(Arc::clone(router.groups.shard(shard)?.here()?.group.state())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_of_a_key_stays_until_there_are_enough_newer_ones() {
        let entries = || (1..=3).map(|number| (AuditRow::KEYS_PART | 7, number));
        assert!(expired(entries(), ENTRIES_KEPT).is_empty());
        assert_eq!(expired(entries(), ENTRIES_KEPT + 2), [(7, 1), (7, 2)]);
    }
}
