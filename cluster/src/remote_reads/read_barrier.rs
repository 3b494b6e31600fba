//! Current reads: on any node, they show everything that was acknowledged before they began. The node asks
//! the leader how many entries are needed, then waits until its own replica has applied them. Reads that
//! begin while a request is on its way share the next one, so that a thousand readers cost one round trip.
//!
//! A replica that does not catch up, as when it has just been removed, leaves the read to other nodes. Later reads go there at
//! once, until the confirmation of the feed finds that it has caught up: an operation may need a dozen readers, and their waits
//! would add up. A shard without a majority is read as stale, from any voter that is left.
//!
//! Source: Ongaro, "Consensus: Bridging Theory and Practice", 6.4 (read index).

use std::pin::pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use madang_model::id::ShardId;
use madang_system::WorkClass;
use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout, timeout_at};

use crate::error::ClusterError;
use crate::peers::message::{PeerAnswer, PeerRequest};
use crate::reads::reader::{Freshness, LocalReader, Query, RemoteReader, ShardReader};
use crate::remote_reads::remote_read::RemoteRead;
use crate::replication::group_handle::{GroupHandle, Replica};
use crate::replication::known_leader::Leader;
use crate::replication::known_shards::GrowingTable;
use crate::replication::raft::RaftGroup;
use crate::router::ClusterRouter;

/// How long to wait after an error before the leader is asked again, unless the leader changes.
const ASK_AGAIN_AFTER: Duration = Duration::from_millis(20);
/// How often a node that waits longer checks whether it still reaches a majority.
const LOOK_AGAIN_AFTER: Duration = Duration::from_millis(100);
/// How long an election may take on a busy machine. A node that reaches a majority waits for it: when a
/// leader dies, all its clients move to such nodes at once, and after a stale answer they would have to read
/// everything again.
pub(crate) const ELECTED_WITHIN: Duration = Duration::from_secs(4);

/// How the wait for a current replica has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum BarrierEnd {
    Passed,
    /// Another node leads and has responded, but the replica here has not caught up with it.
    Behind,
    /// No leader has confirmed the read.
    Unconfirmed,
}

impl BarrierEnd {
    fn freshness(self) -> Freshness {
        if self == Self::Passed { Freshness::Current } else { Freshness::Stale }
    }
}

/// The reads that wait for one group.
#[derive(Default)]
pub(crate) struct Barrier(Mutex<BarrierQueue>);

#[derive(Default)]
struct BarrierQueue {
    running: bool,
    next: Vec<oneshot::Sender<BarrierEnd>>,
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
        let elsewhere = self.elsewhere(shard)?;
        let is_behind =
            handle.is_behind.load(Ordering::Relaxed) && is_with_majority(&self.router, handle.id().0);
        if let Some(replica) = handle.voter().filter(|_| !is_behind) {
            let began = Instant::now();
            let end = self.wait(handle, &replica).await;
            if end == BarrierEnd::Passed {
                handle.note_current(began);
                handle.note_caught_up(began);
            }
            if end == BarrierEnd::Passed || end == BarrierEnd::Unconfirmed && handle.voter().is_some() {
                let local = LocalReader::new(Arc::clone(replica.group.state()));
                return Ok(ShardReader::here(local, elsewhere, end.freshness()).chosen_by(slots));
            }
        }
        if is_refused_elsewhere(handle, &*elsewhere).await {
            return Ok(ShardReader::stale_there(elsewhere).chosen_by(slots));
        }
        // A caller may take this as its barrier, and go on with `reader_now` without a read by this reader.
        if handle.voter().is_some() {
            handle.note_read_elsewhere();
        }
        Ok(ShardReader::there(elsewhere).chosen_by(slots))
    }

    /// See [`Cluster::lacks_majority`](crate::Cluster::lacks_majority).
    pub(crate) async fn lacks_majority(&self, shard: ShardId) -> bool {
        let (Ok(handle), Ok(elsewhere)) = (self.router.groups.shard(shard), self.elsewhere(shard)) else {
            return false;
        };
        match handle.voter() {
            Some(_) => has_lost_majority(&self.router, handle),
            None => is_refused_elsewhere(handle, &*elsewhere).await,
        }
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
        let handle = self.router.groups.get(group)?;
        let replica = handle.here()?;
        let freshness = self.wait(handle, &replica).await.freshness();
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

    /// Waits until this node's replica shows everything that any node acknowledged before the call, for a limited time.
    async fn wait(&self, handle: &GroupHandle, replica: &Replica) -> BarrierEnd {
        let (group, applied) = (handle.id().0, replica.group.applied());
        if let Some(entries) = replica.group.leased_entries()
            && (applied.now().entries >= entries
                || timeout(LOOK_AGAIN_AFTER, applied.reached(entries)).await.is_ok())
        {
            return BarrierEnd::Passed;
        }
        let barrier = self.barriers.get_or(group, Arc::default);
        let Some(barrier) = barrier.filter(|_| !has_lost_majority(&self.router, handle)) else {
            return BarrierEnd::Unconfirmed;
        };
        let (answer, end) = oneshot::channel();
        let starts = {
            let mut waiting = barrier.0.lock();
            waiting.next.push(answer);
            !std::mem::replace(&mut waiting.running, true)
        };
        if starts {
            WorkClass::Requests.spawn(run(Arc::downgrade(&self.router), group, Arc::clone(barrier)));
        }
        end.await.unwrap_or(BarrierEnd::Unconfirmed)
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
        let end = match router.upgrade() {
            Some(router) => wait_for_leader(&router, group).await,
            None => BarrierEnd::Unconfirmed,
        };
        for reader in readers {
            // A read that was given up needs no answer.
            let _ = reader.send(end);
        }
    }
}

/// Waits until this node's replica shows everything that any node acknowledged before the call.
pub(crate) async fn round(router: &ClusterRouter, group: u16) -> Freshness {
    wait_for_leader(router, group).await.freshness()
}

async fn wait_for_leader(router: &ClusterRouter, group: u16) -> BarrierEnd {
    let votes =
        || router.groups.get(group).is_ok_and(|handle| handle.with_group(RaftGroup::has_vote) == Some(true));
    let (begun, had_vote, is_led_elsewhere) = (Instant::now(), votes(), AtomicBool::new(false));
    let patience = Duration::from_millis(router.groups.options().read_wait_ms);
    let mut search = pin!(caught_up(router, group, &is_led_elsewhere));
    loop {
        match timeout(LOOK_AGAIN_AFTER.min(patience), &mut search).await {
            Ok(Ok(())) => return BarrierEnd::Passed,
            Ok(Err(_)) => break,
            // A replica that is being removed may never get the entries.
            Err(_) if had_vote && !votes() => break,
            Err(_) if begun.elapsed() < patience => {}
            // Only an election is worth a longer wait.
            Err(_) if is_led_elsewhere.load(Ordering::Relaxed) => break,
            Err(_) if begun.elapsed() < ELECTED_WITHIN && is_with_majority(router, group) => {}
            Err(_) => break,
        }
    }
    let end =
        if is_led_elsewhere.load(Ordering::Relaxed) { BarrierEnd::Behind } else { BarrierEnd::Unconfirmed };
    if let Ok(handle) = router.groups.get(group) {
        handle.is_behind.store(end == BarrierEnd::Behind, Ordering::Relaxed);
    }
    tracing::debug!(group, waited = ?begun.elapsed(), ?end, "the replica here cannot serve a current read");
    end
}

/// Whether the replica here has been without a majority for as long as a read would wait for one.
fn has_lost_majority(router: &ClusterRouter, handle: &GroupHandle) -> bool {
    let confirmed_at = handle.feed_complete_at.borrow().unwrap_or(handle.known_since);
    confirmed_at.elapsed() > Duration::from_millis(router.groups.options().read_wait_ms)
        && !is_with_majority(router, handle.id().0)
}

/// Whether no other node can serve a current read. They are asked only if they have all refused the last one.
async fn is_refused_elsewhere(handle: &GroupHandle, elsewhere: &dyn RemoteReader) -> bool {
    handle.was_read_refused.load(Ordering::Relaxed) && elsewhere.send(Query::Tails(Vec::new())).await.is_err()
}

/// Whether this node reaches a majority of a group's voters, which have a leader or will soon elect one.
pub(super) fn is_with_majority(router: &ClusterRouter, group: u16) -> bool {
    let Ok(replica) = router.groups.get(group).and_then(GroupHandle::here) else { return false };
    let (linked, me) = (router.peers.linked(), router.identity.node);
    let voters = replica.group.members().voters;
    let near = voters.iter().map(|voter| voter.node()).filter(|node| *node == me || linked.contains(node));
    near.count() * 2 > voters.len()
}

/// Asks the leader until it answers, then waits until this node's replica has applied as many entries.
async fn caught_up(
    router: &ClusterRouter,
    group: u16,
    is_led_elsewhere: &AtomicBool,
) -> Result<(), ClusterError> {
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
                is_led_elsewhere.store(now != Leader::Here, Ordering::Relaxed);
                replica.group.applied().reached(entries).await;
                return Ok(());
            }
            Err(_) => {
                let _ = timeout(ASK_AGAIN_AFTER, leader.changed()).await;
            }
        }
    }
}

/// How many entries must be applied to show everything acknowledged. For the leader: confirms that no other
/// node leads.
pub(crate) async fn current_here(replica: &Replica) -> Result<u64, ClusterError> {
    match replica.group.leased_entries() {
        Some(entries) => Ok(entries),
        None => replica.group.confirm().await,
    }
}

async fn current_at(router: &ClusterRouter, node: u64, group: u16) -> Result<u64, ClusterError> {
    match router.peers.ask_urgent(node, PeerRequest::Current { group }, ELECTED_WITHIN).await? {
        PeerAnswer::Current { entries } => Ok(entries),
        other => Err(other.misfit()),
    }
}
