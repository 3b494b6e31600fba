//! Follows META's state: opens and removes replicas as it says, keeps links to the nodes in it, and saves it,
//! so that a node that starts alone knows its cluster before it reaches another node.

use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use madang_model::StorageError;
use madang_rules::meta::{META_KEY, MetaRow, NodeState};
use madang_rules::replica_id::ReplicaId;
use madang_storage::LogStore;
use tokio::sync::oneshot;
use tokio_util::sync::CancellationToken;

use super::format_version;
use super::members::Membership;
use super::new_shards::{self, NewReplicas};
use crate::error::ClusterError;
use crate::reads::reader::LocalReader;
use crate::replication::group_handle::GroupHandle;
use crate::replication::groups::Groups;
use crate::replication::raft::AppliedWatch;

/// The name under which META's state is saved beside the log.
const REMEMBERED: &str = "cluster";
/// How long to wait before a failed change is tried again.
const RETRY_AFTER: Duration = Duration::from_secs(1);

/// How often a replica that waits for its split looks whether that is applied.
const SPLIT_LOOK_EVERY: Duration = Duration::from_millis(5);
/// How often to look for seeds otherwise: a new replica leaves some if it replays old splits.
const SEEDS_LOOK_EVERY: Duration = Duration::from_secs(5);

/// Follows until the cluster stops.
pub(crate) async fn run(membership: Weak<Membership>, stop: CancellationToken) {
    // All versions up to this one have been carried out on this node.
    let version = |membership: Arc<Membership>| membership.router.meta.now().version;
    let Some(mut followed) = membership.upgrade().map(version) else { return };
    let mut seen = 0;
    loop {
        let Some(applied) = applied(&membership) else { return };
        let Some(pause) = open_new_shards(&membership).await else { return };
        tokio::select! {
            () = stop.cancelled() => return,
            () = applied.reached(seen + 1) => {}
            () = tokio::time::sleep(pause) => continue,
        }
        seen = applied.now().entries;
        let Some(membership) = membership.upgrade() else { return };
        if let Err(error) = look(&membership, &mut followed).await {
            if !membership.router.awaits_renewal() {
                tracing::error!(%error, "cannot follow what META says; trying again");
            }
            seen = 0;
            drop(membership);
            tokio::time::sleep(RETRY_AFTER).await;
        }
    }
}

/// Goes on with the shards that wait for their split. Returns how soon to do it again; `None`: the node has stopped.
async fn open_new_shards(membership: &Weak<Membership>) -> Option<Duration> {
    let router = Arc::clone(&membership.upgrade()?.router);
    let opened = new_shards::open(&router, &router.meta.now()).await;
    Some(if matches!(opened, Ok(NewReplicas::Waiting)) { SPLIT_LOOK_EVERY } else { SEEDS_LOOK_EVERY })
}

fn applied(membership: &Weak<Membership>) -> Option<AppliedWatch> {
    Some(membership.upgrade()?.router.groups.get(0).ok()?.replica()?.group.applied().clone())
}

async fn look(membership: &Membership, followed: &mut u64) -> Result<(), ClusterError> {
    let groups = &membership.router.groups;
    let meta = groups.get(0)?.here()?;
    let row: Option<MetaRow> = LocalReader::new(Arc::clone(meta.group.state())).own(META_KEY)?;
    let Some(row) = row.filter(|row| row.version > *followed) else { return Ok(()) };
    let version = row.version;
    if version > membership.router.meta.now().version {
        remember(groups.log(), &row).await?;
    }
    take(membership, row).await?;
    *followed = version;
    Ok(())
}

/// Carries out META's state on this node. A group that fails does not stop the others. Errors: that of the
/// first group that failed; the call can be repeated. With damaged rows a group may stay closed.
pub(crate) async fn take(membership: &Membership, row: MetaRow) -> Result<(), ClusterError> {
    let (router, row) = (&membership.router, Arc::new(row));
    let me = router.identity.node;
    // Before the rest of the node learns that the format may be used.
    format_version::require(router, row.format_version()).await?;
    if row.state_of(me) == Some(NodeState::Gone) {
        tracing::warn!(node = me, "this node was removed from the cluster: it takes no part any more");
    }
    membership.transport.set_pace(row.tunables.move_bytes_per_second);
    router.groups.known_shards().raise(row.shards);
    router.meta.update(&row);
    membership.update_links();
    let mut result = Ok(());
    for handle in router.groups.all().skip(1).take(row.slots().first_shards().into()) {
        let group = handle.id();
        let done = match row.replica(group, me) {
            Some(replica) => open(&router.groups, handle, replica, row.placed(group.0) == [me]).await,
            None => handle.remove(router.groups.resources()).await,
        };
        if let Err(error) = &done {
            tracing::warn!(group = group.0, %error, "a replica cannot be opened or removed");
        }
        result = result.and(done);
    }
    let opened = new_shards::open(router, &row).await;
    if let Err(error) = &opened {
        tracing::warn!(%error, "a replica of a shard that was split off cannot be opened or removed");
    }
    if router.awaits_renewal() { Ok(()) } else { result.and(opened.map(drop)) }
}

/// Opens the replica on this node. If it is the only one, the group may have to be formed first.
async fn open(groups: &Groups, handle: &GroupHandle, id: ReplicaId, alone: bool) -> Result<(), ClusterError> {
    let replica = handle.open(groups.resources(), id).await?;
    if alone {
        replica.group.form().await?;
    }
    Ok(())
}

/// META's state as this node saved it last.
pub(crate) fn recall(log: &LogStore) -> Result<Option<MetaRow>, ClusterError> {
    let Some(bytes) = log.read_meta(REMEMBERED)? else { return Ok(None) };
    let row = madang_model::msgpack::from_slice(&bytes)
        .map_err(|error| StorageError::Corrupt { what: format!("what META said last: {error}") })?;
    Ok(Some(row))
}

/// Saves META's state for the next start.
pub(crate) async fn remember(log: &LogStore, row: &MetaRow) -> Result<(), ClusterError> {
    let bytes = madang_model::msgpack::to_vec(row)
        .map_err(|error| StorageError::Corrupt { what: format!("what META said last: {error}") })?;
    let (done, saved) = oneshot::channel();
    log.put_meta(REMEMBERED, Bytes::from(bytes), Box::new(move |result| drop(done.send(result))));
    Ok(saved.await.map_err(|_| StorageError::Closed)??)
}
