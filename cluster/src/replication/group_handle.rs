//! One raft group as this node sees it: its replica, if there is one, its leader, and its feed. The feed
//! stays the same while replicas are opened and removed.

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use madang_model::GroupId;
use madang_model::id::ShardId;
use madang_rules::event::FeedBatch;
use madang_rules::replica_id::ReplicaId;
use madang_storage::{LogStore, StateStore};
use parking_lot::{Mutex, RwLock};
use tokio::sync::{Notify, broadcast, mpsc, oneshot, watch};
use tokio::time::Instant;

use crate::error::ClusterError;
use crate::options::ClusterOptions;
use crate::replication::batcher::Batcher;
use crate::replication::feed_history::StreamedFrame;
use crate::replication::known_leader::{KnownLeader, Leader};
use crate::replication::known_shards::KnownShards;
use crate::replication::leader_calls::LeaderCalls;
use crate::replication::metrics::CommandCounters;
use crate::replication::raft::{GroupParts, GroupState, PeerTransport, RaftGroup};
use crate::replication::turns::Turns;

/// What all groups on this node share.
pub(crate) struct GroupResources {
    pub(crate) log: LogStore,
    pub(crate) state: StateStore,
    pub(crate) transport: Arc<dyn PeerTransport>,
    pub(crate) options: ClusterOptions,
    pub(crate) shards: KnownShards,
    pub(crate) turns: Arc<Turns>,
    pub(crate) counters: Arc<CommandCounters>,
}

/// A replica on this node.
#[derive(Clone)]
pub(crate) struct Replica {
    pub(crate) group: RaftGroup,
    pub(crate) batcher: Batcher,
}

/// One group as this node sees it.
pub(crate) struct GroupHandle {
    id: GroupId,
    replica: RwLock<Option<Replica>>,
    feed: broadcast::Sender<FeedBatch>,
    calls: Arc<LeaderCalls>,
    leader: Arc<KnownLeader>,
    /// Every effect in the outbox up to this id has reached its target. Set by the task that delivers the
    /// leader's outbox.
    pub(crate) delivered: watch::Sender<u64>,
    /// The outbox is empty up to this id. Set by the task that delivers the leader's outbox. It stays true
    /// when the leader changes, since ids only grow.
    pub(crate) emptied: AtomicU64,
    /// When the oldest unfinished sweep is due, in the cluster's time; `u64::MAX`: there is none. Set by the leader's sweeper.
    pub(crate) sweep_due_ms: AtomicU64,
    /// All that was acknowledged before this time is in the feed, or a skip is.
    pub(crate) feed_complete_at: watch::Sender<Option<Instant>>,
    /// Notified when the feed could not be confirmed together with the others.
    pub(crate) unconfirmed: Arc<Notify>,
    /// Whether this node needs the feed also without a voter.
    pub(crate) feed_wanted: watch::Sender<bool>,
    /// Notified when this node needs the events of one more room or user.
    pub(crate) topic_added: Notify,
    /// Takes the frames that another node streams to this one.
    pub(crate) frames: Mutex<Option<mpsc::Sender<StreamedFrame>>>,
    /// The indexes of the entries whose events another node has streamed to this one.
    pub(crate) streamed: Arc<Mutex<Range<u64>>>,
    /// Whether this node has read rows elsewhere that may be older than its feed. Only a skip corrects what was made of them.
    pub(crate) has_read_stale: AtomicBool,
    /// The newest time as of which a read of this group was current. Also one that finds nothing new tells of that time.
    pub(crate) current_at: Mutex<Option<Instant>>,
    /// When another node last gave this one rows or events of the group, unless the replica here has caught up since.
    read_elsewhere_at: Mutex<Option<Instant>>,
    /// Whether the replica here has failed the last barrier although the leader responded, and has not caught up since.
    pub(crate) is_behind: AtomicBool,
    /// Whether every node that holds the group has refused the last current read, or was out of reach.
    pub(crate) was_read_refused: AtomicBool,
    /// Since when this node knows the group.
    pub(crate) known_since: Instant,
}

impl GroupHandle {
    /// A group without a replica. `changed` is notified whenever its leader changes.
    pub(crate) fn new(id: GroupId, options: &ClusterOptions, changed: Arc<Notify>) -> Self {
        Self {
            id,
            replica: RwLock::default(),
            feed: broadcast::Sender::new(options.raft.feed_batches_max),
            calls: Arc::default(),
            leader: Arc::new(KnownLeader::new(changed)),
            delivered: watch::Sender::new(0),
            emptied: AtomicU64::new(0),
            sweep_due_ms: AtomicU64::new(u64::MAX),
            feed_complete_at: watch::Sender::default(),
            unconfirmed: Arc::default(),
            feed_wanted: watch::Sender::new(false),
            topic_added: Notify::new(),
            frames: Mutex::default(),
            streamed: Arc::default(),
            has_read_stale: AtomicBool::new(false),
            current_at: Mutex::default(),
            read_elsewhere_at: Mutex::default(),
            is_behind: AtomicBool::new(false),
            was_read_refused: AtomicBool::new(false),
            known_since: Instant::now(),
        }
    }

    pub(crate) fn id(&self) -> GroupId {
        self.id
    }

    /// The shard; `None`: META.
    pub(crate) fn shard(&self) -> Option<ShardId> {
        self.id.0.checked_sub(1).map(ShardId)
    }

    /// The replica on this node, if there is one.
    pub(crate) fn replica(&self) -> Option<Replica> {
        self.replica.read().clone()
    }

    /// Looks at the replica on this node, if there is one. Cheaper than [`Self::replica`], for rounds over all groups.
    pub(crate) fn with_group<T>(&self, look: impl FnOnce(&RaftGroup) -> T) -> Option<T> {
        self.replica.read().as_ref().map(|replica| look(&replica.group))
    }

    /// The replica on this node. Errors: `Unavailable`, if there is none.
    pub(crate) fn here(&self) -> Result<Replica, ClusterError> {
        let missing =
            || ClusterError::Unavailable { why: "this node holds no replica of the shard".to_owned() };
        self.replica().ok_or_else(missing)
    }

    /// The replica on this node, if it is a voter. One that is being added may lack most of the rows. Until
    /// it votes, this node reads the shard and gets its feed from other nodes.
    pub(crate) fn voter(&self) -> Option<Replica> {
        self.replica().filter(|replica| replica.group.has_vote())
    }

    /// Reads of this group on this node have shown nothing of the time after this.
    pub(crate) fn heard_at(&self) -> Option<Instant> {
        let applied = self.replica().and_then(|replica| replica.group.applied().changed_at());
        applied.max(*self.current_at.lock())
    }

    /// A read of this group shows all that was acknowledged before this time.
    pub(crate) fn note_current(&self, as_of: Instant) {
        let mut known = self.current_at.lock();
        *known = (*known).max(Some(as_of));
    }

    /// Another node has given this one rows or events of the group, or is about to.
    pub(crate) fn note_read_elsewhere(&self) {
        *self.read_elsewhere_at.lock() = Some(Instant::now());
    }

    /// The replica here has applied all that was acknowledged before this time.
    pub(crate) fn note_caught_up(&self, as_of: Instant) {
        self.read_elsewhere_at.lock().take_if(|at| *at <= as_of);
        self.is_behind.store(false, Ordering::Relaxed);
    }

    /// Whether the replica here may lack what this node has seen on others. One that is split off late votes at once, with
    /// the rows of the time of the split.
    pub(crate) fn may_lag_reads(&self) -> bool {
        self.read_elsewhere_at.lock().is_some()
    }

    /// The replica here has applied all that was acknowledged before this time, so that is in the feed.
    pub(crate) fn note_feed_complete(&self, as_of: Instant) {
        debug_assert!(as_of <= Instant::now(), "invariant: a session lease counts from a time in the past");
        self.note_caught_up(as_of);
        self.feed_complete_at.send_modify(|known| *known = (*known).max(Some(as_of)));
    }

    /// Records that every effect in the outbox up to `through` has reached its target.
    pub(crate) fn set_delivered(&self, through: u64) {
        self.delivered.send_if_modified(|known| {
            let more = *known < through;
            *known = through.max(*known);
            more
        });
    }

    pub(crate) fn feed(&self) -> broadcast::Receiver<FeedBatch> {
        self.feed.subscribe()
    }

    /// The sender of the feed, for events that were pulled from another node.
    pub(crate) fn feed_in(&self) -> &broadcast::Sender<FeedBatch> {
        &self.feed
    }

    /// What wakes the leader's tasks.
    pub(crate) fn calls(&self) -> Arc<LeaderCalls> {
        Arc::clone(&self.calls)
    }

    /// The leader, and its changes.
    pub(crate) fn leader(&self) -> watch::Receiver<Leader> {
        self.leader.watch()
    }

    pub(crate) fn leader_now(&self) -> Leader {
        self.leader.now()
    }

    /// The record of the leader, to which other nodes' reports are added.
    pub(crate) fn known_leader(&self) -> &KnownLeader {
        &self.leader
    }

    /// Opens the replica `id` on this node. Does nothing if it is open. Another open replica is outdated and
    /// is removed first.
    pub(crate) async fn open(
        &self,
        resources: &GroupResources,
        id: ReplicaId,
    ) -> Result<Replica, ClusterError> {
        match self.replica() {
            Some(replica) if replica.group.replica() == id => return Ok(replica),
            Some(_) => self.remove(resources).await?,
            None => {}
        }
        self.forget_leftovers(resources).await?;
        let group = RaftGroup::open(GroupParts {
            group: self.id,
            replica: id,
            log: resources.log.clone(),
            state: resources.state.clone(),
            transport: Arc::clone(&resources.transport),
            feed: self.feed.clone(),
            streamed: Arc::clone(&self.streamed),
            calls: self.calls(),
            shards: resources.shards.clone(),
            options: resources.options.raft.clone(),
            fault: resources.options.fault_switch,
            supervisor: resources.options.supervisor().clone(),
        })
        .await?;
        let batcher = Batcher::start(group.clone(), resources);
        let replica = Replica { group, batcher };
        *self.replica.write() = Some(replica.clone());
        self.leader.follow_replica(Some(id));
        let (leader, calls, group) = (Arc::clone(&self.leader), self.calls(), replica.group.clone());
        let follow = move || {
            let (leader, calls) = (Arc::clone(&leader), Arc::clone(&calls));
            group.clone().follow_leader(move |now| {
                leader.replica_says(id, now);
                calls.replica_changed.send_replace(());
            })
        };
        resources.options.supervisor().start("known leader", follow).detach();
        Ok(replica)
    }

    /// Stops the replica on this node, and deletes its rows and its log.
    pub(crate) async fn remove(&self, resources: &GroupResources) -> Result<(), ClusterError> {
        let Some(replica) = self.replica.write().take() else { return Ok(()) };
        self.leader.follow_replica(None);
        self.calls.replica_changed.send_replace(());
        let removed = self.clear(resources, &replica).await;
        if removed.is_err() {
            // It has stopped, but its data must still be deleted.
            *self.replica.write() = Some(replica);
        }
        removed
    }

    async fn clear(&self, resources: &GroupResources, replica: &Replica) -> Result<(), ClusterError> {
        replica.group.shutdown().await?;
        let state = Arc::clone(replica.group.state());
        let removed = madang_system::blocking(move || state.remove_all()).await;
        removed.map_err(|error| ClusterError::Unavailable { why: error.to_string() })??;
        // Last, so that there are never rows without their log.
        self.forget_log(resources).await
    }

    /// Deletes what an interrupted removal left behind: a log whose rows are gone.
    async fn forget_leftovers(&self, resources: &GroupResources) -> Result<(), ClusterError> {
        let state = GroupState::open(resources.state.clone(), self.id)?;
        if state.applied()?.is_some() || resources.log.bounds(self.id)?.purged.is_none() {
            return Ok(());
        }
        self.forget_log(resources).await
    }

    async fn forget_log(&self, resources: &GroupResources) -> Result<(), ClusterError> {
        let (done, forgotten) = oneshot::channel();
        resources.log.forget(self.id, Box::new(move |result| drop(done.send(result))))?;
        Ok(forgotten.await.map_err(|_| madang_model::StorageError::Closed)??)
    }
}
