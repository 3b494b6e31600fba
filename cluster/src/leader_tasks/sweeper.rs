//! Deletes obsolete rows: members, files and other rows of deleted rooms, rows of deleted accounts, uses of
//! revoked links, votes in polls that are gone, and files that no message has named for a day. The shard's leader finds a few rows, proposes
//! their deletion, waits until it is applied and its effects are delivered, and continues. The shard stores what
//! is to be swept, so a new leader continues where the previous one stopped. Timestamps from a clock that was
//! ahead are corrected in the same way (`time_correction.rs`).

mod position;

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use madang_model::id::ShardId;
use madang_model::row::SweepRow;
use madang_rules::command::{Op, Reply, SweepOp};
use madang_rules::room::WAITING_FILE_MS;
use madang_rules::sweep::Swept;
use tokio::sync::Notify;

use super::paced_rows::PacedRows;
use super::time_correction;
use crate::error::ClusterError;
use crate::jobs::Job;
use crate::leader_tasks::task::LeaderTask;
use crate::reads::reader::LocalReader;
use crate::replication::leader_calls::LeaderCalls;
use crate::router::ClusterRouter;
use position::{SweepPosition, SweepReach};

/// The most sweeps that are read at once.
const SWEEPS_AT_ONCE: usize = 64;
/// The most sweeps whose position is kept. The others read from the beginning in each step, until a place is free.
const POSITIONS_MAX: usize = 4_096;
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
        let sweeper = Sweeper { router, shard, paced: PacedRows::new(router, shard, Job::Sweeping) };
        sweeper.round().await?;
        let rows = sweeper.rows()?;
        Ok(!rows.sweeps(None, 1)?.is_empty()
            || !rows.waiting_files(0, 1)?.is_empty()
            || time_correction::was_ahead(router, shard)?)
    }
}

/// For how long the oldest sweep in the shards that this node leads has been due; 0: none is.
pub(crate) fn oldest_work_ms(router: &ClusterRouter) -> u64 {
    let led =
        router.groups.all().filter(|group| group.shard().is_some_and(|shard| router.groups.leads(shard)));
    let due_ms = led.map(|group| group.sweep_due_ms.load(Ordering::Relaxed)).min();
    due_ms.map_or(0, |due_ms| router.clock.now_ms().saturating_sub(due_ms))
}

struct Sweeper<'a> {
    router: &'a ClusterRouter,
    shard: ShardId,
    paced: PacedRows<'a>,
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
        let mut positions = BTreeMap::new();
        while self.turn(&mut positions).await? == SweepLeft::More {}
        let mut from_ms = 0;
        while self.waiting_files(&mut from_ms).await? == SweepLeft::More {}
        time_correction::correct(self.router, self.shard).await
    }

    /// Does one step of each sweep.
    async fn turn(&self, positions: &mut BTreeMap<Bytes, SweepPosition>) -> Result<SweepLeft, ClusterError> {
        let (mut left, mut after, mut oldest_ms) = (SweepLeft::Nothing, None, u64::MAX);
        loop {
            let sweeps = self.rows()?.sweeps(after.as_deref(), SWEEPS_AT_ONCE)?;
            for (under, row) in &sweeps {
                if !self.router.groups.leads(self.shard) {
                    return Ok(SweepLeft::Nothing);
                }
                let due_ms = row.since_ms.saturating_add(stays_ms(under));
                // Before the step, which may fail or take long.
                self.router.groups.shard(self.shard)?.sweep_due_ms.fetch_min(due_ms, Ordering::Relaxed);
                let mut position = positions.remove(under).unwrap_or_default();
                match self.next_step(under, *row, &mut position)? {
                    Some(done @ SweepOp::Done { .. }) => {
                        self.propose(done).await?;
                        continue;
                    }
                    Some(step) => {
                        self.propose(step).await?;
                        left = SweepLeft::More;
                    }
                    None => {}
                }
                oldest_ms = oldest_ms.min(due_ms);
                if position.has_moved() && positions.len() < POSITIONS_MAX {
                    positions.insert(under.clone(), position);
                }
            }
            match sweeps.into_iter().nth(SWEEPS_AT_ONCE - 1) {
                Some((last, _)) => after = Some(last),
                None => break,
            }
        }
        self.router.groups.shard(self.shard)?.sweep_due_ms.store(oldest_ms, Ordering::Relaxed);
        Ok(left)
    }

    /// Removes the oldest files that have waited for too long for a message. Those before `from_ms` are removed already.
    async fn waiting_files(&self, from_ms: &mut u64) -> Result<SweepLeft, ClusterError> {
        let time = self.router.clock.sure();
        let waiting = self.rows()?.waiting_files(*from_ms, SweepOp::FILES_MAX)?;
        let is_due = |at_ms: u64| time.age_ms(at_ms) >= WAITING_FILE_MS;
        let Some((first_ms, room, _)) = waiting.first().copied().filter(|(at_ms, ..)| is_due(*at_ms)) else {
            return Ok(SweepLeft::Nothing);
        };
        *from_ms = first_ms;
        let due = waiting.iter().filter(|(at_ms, of, _)| is_due(*at_ms) && *of == room);
        let files = due.map(|(_, _, file)| *file).collect();
        self.propose(SweepOp::Files { room, files }).await?;
        // If this node no longer leads, the new leader does the rest.
        let is_done = self.rows()?.waiting_files(first_ms, 1)?.first() != waiting.first();
        Ok(if is_done { SweepLeft::More } else { SweepLeft::Nothing })
    }

    fn next_step(
        &self,
        under: &Bytes,
        row: SweepRow,
        position: &mut SweepPosition,
    ) -> Result<Option<SweepOp>, ClusterError> {
        let log_stays = self.router.clock.now_ms().abs_diff(row.since_ms) < stays_ms(under);
        let reach = if log_stays { SweepReach::Members } else { SweepReach::Everything };
        let rows = self.rows()?;
        position.next_step(under, reach, |table, after, limit| rows.keys(table, under, after, limit))
    }

    /// Proposes a step, and waits until its effects are delivered. So at most the effects of one step are
    /// ahead of others in the outbox.
    async fn propose(&self, op: SweepOp) -> Result<(), ClusterError> {
        // How many rows are left is known only by reading them.
        self.paced.progress(0, 0);
        let done = self.router.propose(self.shard, Op::Sweep(op)).await?;
        if let Ok(Reply::Done { outbox }) = done
            && let Some(last) = outbox.iter().max()
        {
            self.router.settle(self.shard, *last).await;
        }
        self.paced.pace().await;
        Ok(())
    }

    fn rows(&self) -> Result<LocalReader, ClusterError> {
        self.paced.reader()
    }
}

/// How long the rows under a prefix stay after they became obsolete.
fn stays_ms(under: &[u8]) -> u64 {
    if matches!(Swept::under(under), Swept::Room(_)) { LOG_STAYS_MS } else { 0 }
}
