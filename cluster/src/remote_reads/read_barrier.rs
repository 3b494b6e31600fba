//! Current reads: on any node, they show everything that was acknowledged before they began. The node asks
//! the leader how many entries are needed, then waits until its own replica has applied them. Reads that
//! begin while a request is on its way share the next one, so that a thousand readers cost one round trip.
//!
//! Source: Ongaro, "Consensus: Bridging Theory and Practice", 6.4 (read index).

use std::pin::pin;
use std::sync::{Arc, Weak};
use std::time::Duration;

use madang_model::id::ShardId;
use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout_at};

use crate::error::ClusterError;
use crate::peers::message::{PeerAnswer, PeerRequest};
use crate::reads::reader::{Freshness, LocalReader, RemoteReader, ShardReader};
use crate::remote_reads::remote_read::RemoteRead;
use crate::replication::group_handle::{GroupHandle, Replica};
use crate::replication::known_leader::Leader;
use crate::replication::known_shards::GrowingTable;
use crate::router::ClusterRouter;

/// How long to wait after an error before the leader is asked again, unless the leader changes.
const ASK_AGAIN_AFTER: Duration = Duration::from_millis(20);
/// How often a node that waits longer checks whether it still reaches a majority.
const LOOK_AGAIN_AFTER: Duration = Duration::from_millis(100);
/// How long an election may take on a busy machine. A node that reaches a majority waits for it: when a
/// leader dies, all its clients move to such nodes at once, and after a stale answer they would have to read
/// everything again.
pub(crate) const ELECTED_WITHIN: Duration = Duration::from_secs(4);

/// The reads that wait for one group.
#[derive(Default)]
pub(crate) struct Barrier(Mutex<BarrierQueue>);

#[derive(Default)]
struct BarrierQueue {
    running: bool,
    next: Vec<oneshot::Sender<Freshness>>,
}

/// Current reads of the replicas on this node, and of those elsewhere.
pub(crate) struct CurrentReads {
    pub(super) router: Arc<ClusterRouter>,
    me: Weak<Self>,
    /// By group number.
    barriers: GrowingTable<Arc<Barrier>>,
    /// By shard.
    elsewhere: GrowingTable<Arc<dyn RemoteReader>>,
}

impl CurrentReads {
    pub(crate) fn new(router: Arc<ClusterRouter>) -> Arc<Self> {
        let (barriers, elsewhere) = Default::default();
        Arc::new_cyclic(|me| Self { router, me: me.clone(), barriers, elsewhere })
    }

    /// See [`Cluster::reader`](crate::Cluster::reader).
    pub(crate) async fn reader(&self, shard: ShardId) -> Result<ShardReader, ClusterError> {
        let (slots, handle) = (self.router.groups.slots(), self.router.groups.shard(shard)?);
        if self.is_being_split_off(handle) {
            let mut leader = handle.leader();
            let is_led = leader.wait_for(|leader| *leader != Leader::Unknown);
            drop(timeout_at(handle.known_since + ELECTED_WITHIN, is_led).await);
        }
        if handle.voter().is_none() {
            return Ok(ShardReader::there(self.elsewhere(shard)?).chosen_by(slots));
        }
        let began = Instant::now();
        let (local, freshness) = self.local_reader(handle.id().0).await?;
        if freshness == Freshness::Current {
            handle.note_current(began);
            handle.note_caught_up(began);
        }
        Ok(ShardReader::here(local, self.elsewhere(shard)?, freshness).chosen_by(slots))
    }

    /// See [`Cluster::reader_now`](crate::Cluster::reader_now).
    pub(crate) fn reader_now(&self, shard: ShardId) -> Result<ShardReader, ClusterError> {
        let (handle, elsewhere) = (self.router.groups.shard(shard)?, self.elsewhere(shard)?);
        Ok(match handle.voter() {
            Some(_) if handle.may_lag_reads() => ShardReader::later(elsewhere),
            Some(replica) => {
                let local = LocalReader::new(Arc::clone(replica.group.state()));
                ShardReader::here(local, elsewhere, Freshness::Current)
            }
            None if self.is_being_split_off(handle) => ShardReader::later(elsewhere),
            None => ShardReader::there(elsewhere),
        })
    }

    /// A reader of this node's replica, once the replica is current. If that cannot be confirmed in time, the
    /// read is stale.
    pub(crate) async fn local_reader(&self, group: u16) -> Result<(LocalReader, Freshness), ClusterError> {
        let replica = self.router.groups.get(group)?.here()?;
        let freshness = self.wait(group, &replica).await;
        Ok((LocalReader::new(Arc::clone(replica.group.state())), freshness))
    }

    /// Whether a shard is so new that it may have no replica yet. Reads wait for its first leader.
    fn is_being_split_off(&self, handle: &GroupHandle) -> bool {
        handle.id().0 > self.router.groups.slots().first_shards()
            && handle.leader_now() == Leader::Unknown
            && handle.known_since.elapsed() < ELECTED_WITHIN
    }

    fn elsewhere(&self, shard: ShardId) -> Result<Arc<dyn RemoteReader>, ClusterError> {
        let new = || -> Arc<dyn RemoteReader> {
            Arc::new(RemoteRead {
                reads: self.me.clone(),
                shards: self.router.groups.known_shards().clone(),
                shard,
            })
        };
        let missing = || ClusterError::Misfit(format!("there is no shard {shard}"));
        self.elsewhere.get_or(shard.0, new).cloned().ok_or_else(missing)
    }

    /// Waits until this node's replica shows everything that any node acknowledged before the call. If that
    /// cannot be confirmed in time, the read is stale.
    async fn wait(&self, group: u16, replica: &Replica) -> Freshness {
        if replica.group.holds_lease() {
            return Freshness::Current;
        }
        let Some(barrier) = self.barriers.get_or(group, Arc::default) else { return Freshness::Stale };
        let (answer, freshness) = oneshot::channel();
        let starts = {
            let mut waiting = barrier.0.lock();
            waiting.next.push(answer);
            !std::mem::replace(&mut waiting.running, true)
        };
        if starts {
            tokio::spawn(run(Arc::downgrade(&self.router), group, Arc::clone(barrier)));
        }
        freshness.await.unwrap_or(Freshness::Stale)
    }
}

/// Runs rounds as long as reads wait.
async fn run(router: Weak<ClusterRouter>, group: u16, barrier: Arc<Barrier>) {
    loop {
        let readers = {
            let mut waiting = barrier.0.lock();
            let readers = std::mem::take(&mut waiting.next);
            waiting.running = !readers.is_empty();
            readers
        };
        if readers.is_empty() {
            return;
        }
        let freshness = match router.upgrade() {
            Some(router) => round(&router, group).await,
            None => Freshness::Stale,
        };
        for reader in readers {
            // A read that was given up needs no answer.
            let _ = reader.send(freshness);
        }
    }
}

/// Waits until this node's replica shows everything that any node acknowledged before the call.
pub(crate) async fn round(router: &ClusterRouter, group: u16) -> Freshness {
    let begun = Instant::now();
    let patience = Duration::from_millis(router.groups.options().read_wait_ms);
    let mut search = pin!(caught_up(router, group));
    let mut found = timeout_at(begun + patience, &mut search).await;
    while found.is_err() && begun.elapsed() < ELECTED_WITHIN && is_with_majority(router, group) {
        found = timeout_at(Instant::now() + LOOK_AGAIN_AFTER, &mut search).await;
    }
    match found {
        Ok(Ok(())) => Freshness::Current,
        Ok(Err(error)) => {
            tracing::debug!(group, %error, "a read is served as stale");
            Freshness::Stale
        }
        Err(_) => {
            tracing::debug!(group, waited = ?begun.elapsed(), "a read is served as stale: nobody knows");
            Freshness::Stale
        }
    }
}

/// Whether this node reaches a majority of a group's voters, which have a leader or will soon elect one.
fn is_with_majority(router: &ClusterRouter, group: u16) -> bool {
    let Ok(replica) = router.groups.get(group).and_then(GroupHandle::here) else { return false };
    let (linked, me) = (router.peers.linked(), router.identity.node);
    let voters = replica.group.members().voters;
    let near = voters.iter().map(|voter| voter.node()).filter(|node| *node == me || linked.contains(node));
    near.count() * 2 > voters.len()
}

/// Asks the leader until it answers, then waits until this node's replica has applied as many entries.
async fn caught_up(router: &ClusterRouter, group: u16) -> Result<(), ClusterError> {
    let handle = router.groups.get(group)?;
    let replica = handle.here()?;
    let mut leader = handle.leader();
    loop {
        let now = *leader.borrow_and_update();
        let reached = match now {
            Leader::Here => current_here(&replica).await,
            Leader::Node(node) => current_at(router, node, group).await,
            Leader::Unknown => Err(ClusterError::NotLeader { leader: None }),
        };
        match reached {
            Ok(entries) => {
                replica.group.applied().reached(entries).await;
                return Ok(());
            }
            Err(_) => {
                let _ = tokio::time::timeout(ASK_AGAIN_AFTER, leader.changed()).await;
            }
        }
    }
}

/// How many entries must be applied to show everything acknowledged. For the leader: confirms that no other
/// node leads.
pub(crate) async fn current_here(replica: &Replica) -> Result<u64, ClusterError> {
    if replica.group.holds_lease() {
        return Ok(replica.group.applied().now().entries);
    }
    replica.group.confirm().await
}

async fn current_at(router: &ClusterRouter, node: u64, group: u16) -> Result<u64, ClusterError> {
    match router.peers.ask(node, PeerRequest::Current { group }).await? {
        PeerAnswer::Current { entries } => Ok(entries),
        other => Err(other.misfit()),
    }
}
