//! Deletes obsolete rows: members, files and other rows of deleted rooms, rows of deleted accounts, uses of
//! revoked links, votes in polls that are gone, and files that no message has named for a day. The shard's leader finds a few rows, proposes
//! their deletion, waits until it is applied and its effects are delivered, and continues. The shard stores what
//! is to be swept, so a new leader continues where the previous one stopped. Timestamps from a clock that was
//! ahead are corrected in the same way (`time_correction.rs`).

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use madang_model::id::ShardId;
use madang_model::row::SweepRow;
use madang_rules::command::{Op, Reply, SweepOp};
use madang_rules::room::WAITING_FILE_MS;
use madang_rules::sweep::Swept;
use tokio::sync::Notify;

use super::time_correction;
use crate::error::ClusterError;
use crate::leader_tasks::task::LeaderTask;
use crate::reads::reader::LocalReader;
use crate::replication::leader_calls::LeaderCalls;
use crate::router::ClusterRouter;

/// The most sweeps that are read at once.
const SWEEPS_AT_ONCE: usize = 64;
/// How long the log of a room stays after its deletion, so that listeners that are behind can read to its
/// end.
const LOG_STAYS_MS: u64 = 60_000;

/// Sweeps a shard.
pub(crate) struct Sweeping;

impl LeaderTask for Sweeping {
    const NAME: &'static str = "janitor";
    const RETRY_AFTER: Duration = Duration::from_millis(500);

    fn call(calls: &LeaderCalls) -> &Notify {
        &calls.sweep
    }

    async fn round(router: &ClusterRouter, shard: ShardId) -> Result<bool, ClusterError> {
        let sweeper = Sweeper { router, shard };
        sweeper.round().await?;
        let rows = sweeper.rows()?;
        Ok(!rows.sweeps(None, 1)?.is_empty()
            || !rows.waiting_files(1)?.is_empty()
            || time_correction::was_ahead(router, shard)?)
    }
}

struct Sweeper<'a> {
    router: &'a ClusterRouter,
    shard: ShardId,
}

/// Whether a step leaves something to do.
#[derive(PartialEq, Eq)]
enum SweepLeft {
    /// There is more to do now.
    More,
    /// There is nothing to do, or not yet.
    Nothing,
}

impl Sweeper<'_> {
    /// Does all that is due. The sweeps take turns, one step each, so that a large room does not delay small
    /// ones. If this node stops leading, the new leader does the rest.
    async fn round(&self) -> Result<(), ClusterError> {
        while self.turn().await? == SweepLeft::More {}
        while self.waiting_files().await? == SweepLeft::More {}
        time_correction::correct(self.router, self.shard).await
    }

    /// Does one step of each sweep.
    async fn turn(&self) -> Result<SweepLeft, ClusterError> {
        let (mut left, mut after) = (SweepLeft::Nothing, None);
        loop {
            let sweeps = self.rows()?.sweeps(after.as_deref(), SWEEPS_AT_ONCE)?;
            for (under, row) in &sweeps {
                if !self.router.groups.leads(self.shard) {
                    return Ok(SweepLeft::Nothing);
                }
                if self.step(under, *row).await? == SweepLeft::More {
                    left = SweepLeft::More;
                }
            }
            match sweeps.into_iter().nth(SWEEPS_AT_ONCE - 1) {
                Some((last, _)) => after = Some(last),
                None => return Ok(left),
            }
        }
    }

    /// Removes the oldest files that have waited for too long for a message.
    async fn waiting_files(&self) -> Result<SweepLeft, ClusterError> {
        let time = self.router.clock.sure();
        let waiting = self.rows()?.waiting_files(SweepOp::FILES_MAX)?;
        let is_due = |at_ms: u64| time.age_ms(at_ms) >= WAITING_FILE_MS;
        let Some((_, room, _)) = waiting.first().copied().filter(|(at_ms, ..)| is_due(*at_ms)) else {
            return Ok(SweepLeft::Nothing);
        };
        let due = waiting.iter().filter(|(at_ms, of, _)| is_due(*at_ms) && *of == room);
        let files = due.map(|(_, _, file)| *file).collect();
        self.propose(SweepOp::Files { room, files }).await?;
        // If this node no longer leads, the new leader does the rest.
        let is_done = self.rows()?.waiting_files(1)?.first() != waiting.first();
        Ok(if is_done { SweepLeft::More } else { SweepLeft::Nothing })
    }

    async fn step(&self, under: &Bytes, row: SweepRow) -> Result<SweepLeft, ClusterError> {
        let swept = Swept::under(under);
        if let Swept::Room(room) = swept {
            let users = self.rows()?.members(&room, SweepOp::MEMBERS_MAX)?;
            if !users.is_empty() {
                self.propose(SweepOp::Members { room, users }).await?;
                return Ok(SweepLeft::More);
            }
            if self.router.clock.now_ms().abs_diff(row.since_ms) < LOG_STAYS_MS {
                return Ok(SweepLeft::Nothing);
            }
            let files = self.rows()?.files_of_room(&room, SweepOp::FILES_MAX)?;
            if !files.is_empty() {
                self.propose(SweepOp::Files { room, files }).await?;
                return Ok(SweepLeft::More);
            }
        }
        for table in &swept.tables() {
            let keys = self.rows()?.keys(*table, under, SweepOp::ROWS_MAX)?;
            if !keys.is_empty() {
                self.propose(SweepOp::Rows { under: under.clone(), table: *table, keys }).await?;
                return Ok(SweepLeft::More);
            }
        }
        self.propose(SweepOp::Done { under: under.clone() }).await?;
        Ok(SweepLeft::Nothing)
    }

    /// Proposes a step, and waits until its effects are delivered. So at most the effects of one step are
    /// ahead of others in the outbox.
    async fn propose(&self, op: SweepOp) -> Result<(), ClusterError> {
        let done = self.router.propose(self.shard, Op::Sweep(op)).await?;
        if let Ok(Reply::Done { outbox }) = done
            && let Some(last) = outbox.iter().max()
        {
            self.router.settle(self.shard, *last).await;
        }
        Ok(())
    }

    fn rows(&self) -> Result<LocalReader, ClusterError> {
        let group = self.router.groups.shard(self.shard)?.here()?.group;
        Ok(LocalReader::new(Arc::clone(group.state())))
    }
}
