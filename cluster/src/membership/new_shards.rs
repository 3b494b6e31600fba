//! Opens this node's replicas of shards that were split off. Such a replica begins with the seed that the split has left
//! here. Without one it begins empty, like any new replica, and gets a snapshot.
//!
//! Invariant: while a split is under way, no replica begins empty whose seed may still come. So the replicas that have
//! applied the split hold the new shard's rows.

use madang_model::id::ShardId;
use madang_rules::meta::MetaRow;
use madang_rules::split::SplitOp;

use crate::error::ClusterError;
use crate::replication::raft::{GroupState, ShardSeed};
use crate::router::ClusterRouter;

/// Whether a replica still has to be opened.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NewReplicas {
    /// All are open.
    Open,
    /// One waits until this node has applied its split.
    Waiting,
}

/// Opens the replicas that META has placed here, and drops the seeds for which this node has no use. A shard that fails
/// does not stop the others. Errors: that of the first.
pub(super) async fn open(router: &ClusterRouter, row: &MetaRow) -> Result<NewReplicas, ClusterError> {
    let (slots, groups, me) = (row.slots(), &router.groups, router.identity.node);
    let mut result = Ok(NewReplicas::Open);
    for shard in slots.all().skip(slots.first_shards().into()) {
        let opened = open_one(router, row, shard).await;
        if result.is_ok() && !matches!(opened, Ok(NewReplicas::Open)) {
            result = opened;
        }
    }
    if slots.has_grown() {
        // A seed of a shard that META does not have yet waits for META.
        for seed in ShardSeed::all(groups.state())?.iter().filter(|seed| seed.shard < row.shards) {
            let handle = groups.shard(ShardId(seed.shard))?;
            if handle.replica().is_some() || row.replica(handle.id(), me).is_none() {
                seed.discard(groups.state())?;
            }
        }
    }
    result
}

async fn open_one(
    router: &ClusterRouter,
    row: &MetaRow,
    shard: ShardId,
) -> Result<NewReplicas, ClusterError> {
    let (groups, handle) = (&router.groups, router.groups.shard(shard)?);
    let placed = row.replica(handle.id(), router.identity.node);
    if handle.replica().map(|replica| replica.group.replica()) == placed {
        return Ok(NewReplicas::Open);
    }
    handle.remove(groups.resources()).await?;
    let Some(id) = placed else { return Ok(NewReplicas::Open) };
    let state = GroupState::open(groups.state().clone(), handle.id())?;
    if state.applied()?.is_none() && groups.log().bounds(handle.id())?.purged.is_none() {
        // Before the seed is looked for: it is written together with the split.
        let may_come = may_get_seed(router, row, shard)?;
        match ShardSeed::all(groups.state())?.into_iter().find(|seed| seed.shard == shard.0) {
            Some(seed) => {
                let adopted = madang_system::blocking(move || state.adopt(&seed)).await;
                adopted.map_err(|error| ClusterError::Unavailable { why: error.to_string() })??;
            }
            None if may_come => return Ok(NewReplicas::Waiting),
            None => {}
        }
    }
    handle.open(groups.resources(), id).await?.group.lead_if_alone().await?;
    Ok(NewReplicas::Open)
}

/// Whether this node is still to apply the split that makes a shard.
fn may_get_seed(router: &ClusterRouter, row: &MetaRow, shard: ShardId) -> Result<bool, ClusterError> {
    let Some((parent, op)) = SplitOp::of(row.slots(), shard) else { return Ok(false) };
    let (parent, is_under_way) =
        (router.groups.shard(parent)?, row.split().is_some_and(|(_, now)| now == op));
    Ok(match parent.replica() {
        // Afterwards only for a voter: a learner may wait for a copy, and that for this replica's.
        Some(here) => (is_under_way || here.group.has_vote()) && !here.group.state().has_applied(&op)?,
        None => is_under_way && row.replica(parent.id(), router.identity.node).is_some(),
    })
}
