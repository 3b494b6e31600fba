//! Corrects timestamps after the clock was set back. The shard's leader finds rows with times in the future
//! and proposes their keys. The state machine computes the correction (`cluster/rules/src/time.rs`).

use std::sync::Arc;

use bytes::Bytes;
use madang_model::id::ShardId;
use madang_rules::command::{Op, SweepOp};
use madang_rules::command_scope::{COUNTERS_KEY, ShardCounters};
use madang_rules::time::{ShardClock, TABLES};

use crate::error::ClusterError;
use crate::reads::reader::LocalReader;
use crate::router::ClusterRouter;

/// Corrects a shard, if its clock was set back and has run on for a minute since. If this node stops leading,
/// the new leader starts from the beginning.
pub(crate) async fn correct(router: &ClusterRouter, shard: ShardId) -> Result<(), ClusterError> {
    let Some(correction) = clock(router, shard)?.and_then(|time| time.correction(router.clock.now_ms()))
    else {
        return Ok(());
    };
    let mut count = 0;
    for table in TABLES {
        let mut after: Option<Bytes> = None;
        loop {
            if !router.groups.leads(shard) {
                return Ok(());
            }
            let (keys, last) =
                rows(router, shard)?.wrong_times(table, after.as_deref(), SweepOp::ROWS_MAX, correction)?;
            if !keys.is_empty() {
                count += keys.len();
                propose(router, shard, SweepOp::CorrectTimes { table, keys }).await?;
            }
            match last {
                Some(last) => after = Some(last),
                None => break,
            }
            tokio::task::yield_now().await;
        }
    }
    propose(router, shard, SweepOp::TimesCorrected).await?;
    if count > 0 {
        tracing::info!(%shard, rows = count, "times from a clock that was ahead are set right");
    }
    Ok(())
}

/// Whether the replica on this node may have times in the future.
pub(crate) fn was_ahead(router: &ClusterRouter, shard: ShardId) -> Result<bool, ClusterError> {
    Ok(clock(router, shard)?.is_some_and(|clock| clock.was_ahead(router.clock.now_ms())))
}

fn clock(router: &ClusterRouter, shard: ShardId) -> Result<Option<ShardClock>, ClusterError> {
    Ok(rows(router, shard)?.own::<ShardCounters>(COUNTERS_KEY)?.and_then(|counters| counters.time))
}

fn rows(router: &ClusterRouter, shard: ShardId) -> Result<LocalReader, ClusterError> {
    Ok(LocalReader::new(Arc::clone(router.groups.shard(shard)?.here()?.group.state())))
}

async fn propose(router: &ClusterRouter, shard: ShardId, op: SweepOp) -> Result<(), ClusterError> {
    router.propose(shard, Op::Sweep(op)).await.map(|_| ())
}
