//! Sweeps the audit log. The shard's leader moves the entries of server keys out of the main part, so that the staff's
//! entries are read without them, and removes their sends after `retention.audit_sends_days`.
//!
//! Nothing is removed because there are many entries: a key could then erase its trail by sending.

use std::sync::{Arc, Weak};
use std::time::Duration;

use madang_model::Since;
use madang_model::id::ShardId;
use madang_model::row::{AuditAction, AuditRow, ServerAct};
use madang_rules::command::{Op, SweepOp};
use madang_rules::command_scope::{COUNTERS_KEY, ShardCounters};
use madang_storage::Direction;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use super::retention;
use super::shard_changes::ShardChanges;
use crate::error::ClusterError;
use crate::reads::reader::{AuditPosition, LocalReader, audit_between};
use crate::router::ClusterRouter;

const DAY_MS: u64 = 24 * 3_600_000;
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
    /// The part of keys has no send before this position, whose time is the real one.
    removed_to: AuditPosition,
    /// When the last round ended.
    round_at: Option<Instant>,
}

/// Runs until the cluster stops.
pub(crate) async fn run(router: Weak<ClusterRouter>, shard: ShardId, stop: CancellationToken) {
    let Some(Ok(mut changes)) = router.upgrade().map(|router| ShardChanges::of(&router, shard)) else {
        return;
    };
    let (mut progress, mut sends_expire) = (AuditProgress::default(), false);
    loop {
        tokio::select! {
            biased;
            () = stop.cancelled() => return,
            () = changes.next_look(LOOK_AGAIN_AFTER, sends_expire) => {}
        }
        let Some(router) = router.upgrade() else { return };
        sends_expire =
            router.groups.leads(shard) && router.meta.now().tunables.retention.audit_sends_days > 0;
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
        let limits = router.meta.now().tunables.retention;
        let is_time = limits.audit_sends_days > 0
            && self.round_at.is_none_or(|at| at.elapsed() >= Duration::from_millis(limits.every_ms));
        if !is_time && newest < self.newest.saturating_add(ENTRIES_PER_ROUND) {
            return Ok(());
        }
        if self.moved_to.0 > router.clock.now_ms() {
            // The clock was ahead, so newer entries have earlier times.
            *self = Self::default();
        }
        while router.groups.leads(shard) {
            // All are moved first, so that none arrives behind `removed_to`.
            if !self.move_some(router, shard).await? && !self.remove_some(router, shard).await? {
                (self.newest, self.round_at) = (newest, Some(Instant::now()));
                break;
            }
            tokio::time::sleep(PAUSE).await;
        }
        Ok(())
    }

    /// Answers whether more may be due.
    async fn move_some(&mut self, router: &ClusterRouter, shard: ShardId) -> Result<bool, ClusterError> {
        let main = oldest(router, shard, (self.moved_to, (AuditRow::KEYS_PART, 0)))?;
        let moved: Vec<_> =
            main.iter().filter(|(_, row)| row.is_of_key()).map(|(position, _)| *position).collect();
        if !moved.is_empty() {
            router
                .propose(shard, Op::Sweep(SweepOp::Audit { moved, removed: Vec::new() }))
                .await
                .map(drop)?;
        }
        self.moved_to = main.last().map_or(self.moved_to, |(position, _)| *position);
        Ok(main.len() == SweepOp::ROWS_MAX)
    }

    /// Answers whether more may be due. Like messages, entries are not removed while the clocks are in doubt.
    async fn remove_some(&mut self, router: &ClusterRouter, shard: ShardId) -> Result<bool, ClusterError> {
        let kept_ms = u64::from(router.meta.now().tunables.retention.audit_sends_days) * DAY_MS;
        let Some(time) = retention::time(router).filter(|_| kept_ms > 0) else { return Ok(false) };
        let from = (self.removed_to.0 | AuditRow::KEYS_PART, self.removed_to.1);
        let old: Vec<_> = oldest(router, shard, (from, (u64::MAX, 0)))?
            .into_iter()
            .map(|((at_ms, number), row)| ((at_ms & !AuditRow::KEYS_PART, number), row))
            .take_while(|((at_ms, _), _)| time.age_ms(*at_ms) >= kept_ms)
            .collect();
        let removed: Vec<_> =
            old.iter().filter(|(_, row)| is_send(row)).map(|(position, _)| *position).collect();
        if !removed.is_empty() {
            router
                .propose(shard, Op::Sweep(SweepOp::Audit { moved: Vec::new(), removed }))
                .await
                .map(drop)?;
        }
        self.removed_to = old.last().map_or(self.removed_to, |(position, _)| *position);
        Ok(old.len() == SweepOp::ROWS_MAX)
    }
}

fn is_send(row: &AuditRow) -> bool {
    matches!(row.act, AuditAction::Server { act: ServerAct::MessageSent | ServerAct::MessageFinished, .. })
}

/// As many entries of a range as one step takes.
fn oldest(
    router: &ClusterRouter,
    shard: ShardId,
    range: (AuditPosition, AuditPosition),
) -> Result<Vec<(AuditPosition, AuditRow)>, ClusterError> {
    audit_between(&rows(router, shard)?, range, Direction::Ascending, SweepOp::ROWS_MAX)
}

fn rows(router: &ClusterRouter, shard: ShardId) -> Result<LocalReader, ClusterError> {
    Ok(LocalReader::new(Arc::clone(router.groups.shard(shard)?.here()?.group.state())))
}
