//! The shard readers of one operation.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;

use madang_cluster::{Cluster, ClusterError, Freshness, ShardReader};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::DefaultRetention;
use madang_rules::slots::SlotMap;
use tokio::sync::OnceCell;

use super::ServiceError;

/// The readers of one operation: one for each shard that it reads. A reader is created at first use, because
/// that may take a request to the shard's leader. It shows everything that was acknowledged before then. To
/// see its own changes, an operation must create new readers afterwards.
///
/// All go by the map of the time when they were made. After a split a read of one room or user still succeeds; one of a
/// whole shard or of several rooms may fail, and succeeds with new readers.
pub(crate) struct ShardReaders {
    cluster: Cluster,
    slots: SlotMap,
    shards: Vec<OnceCell<ShardReader>>,
    /// A user, and whom that user blocks.
    pub(super) blocked: OnceCell<(UserId, Arc<BTreeSet<UserId>>)>,
    /// How many events were looked at to count unread messages.
    pub(super) events_counted: AtomicUsize,
}

impl ShardReaders {
    pub(crate) fn new(cluster: &Cluster) -> Self {
        let slots = cluster.slots();
        Self {
            cluster: cluster.clone(),
            slots,
            shards: slots.all().map(|_| OnceCell::new()).collect(),
            blocked: OnceCell::new(),
            events_counted: AtomicUsize::new(0),
        }
    }

    /// The format that the cluster writes.
    pub(super) fn format_version(&self) -> u32 {
        self.cluster.format_version()
    }

    /// The cluster that is read.
    pub(super) fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    /// The cluster's time, the same on every node.
    pub(super) fn now_ms(&self) -> u64 {
        self.cluster.now_ms()
    }

    /// What the operator has set for messages in all rooms.
    pub(super) fn default_retention(&self) -> DefaultRetention {
        self.cluster.meta().borrow().tunables.retention.in_rooms()
    }

    /// A reader of the shard that has `room`.
    pub(super) async fn of_room(&self, room: &RoomId) -> Result<&ShardReader, ServiceError> {
        self.of(self.slots.of_room(room)).await
    }

    /// All shards.
    pub(super) fn shards(&self) -> impl Iterator<Item = ShardId> + use<> {
        self.slots.all()
    }

    /// The shard that has `room`.
    pub(super) fn shard_of(&self, room: &RoomId) -> ShardId {
        self.slots.of_room(room)
    }

    /// A reader of the shard that has `user`.
    pub(super) async fn of_user(&self, user: &UserId) -> Result<&ShardReader, ServiceError> {
        self.of(self.slots.of_user(user)).await
    }

    /// Whether all readers used so far are current.
    pub(super) fn freshness(&self) -> Freshness {
        let stale = |cell: &OnceCell<ShardReader>| {
            cell.get().is_some_and(|reader| reader.freshness() == Freshness::Stale)
        };
        if self.shards.iter().any(stale) { Freshness::Stale } else { Freshness::Current }
    }

    /// A reader of a shard.
    pub(super) async fn of(&self, shard: ShardId) -> Result<&ShardReader, ServiceError> {
        let cell = self.shards.get(usize::from(shard.0)).ok_or_else(ClusterError::just_split)?;
        let reader = || async { self.cluster.reader(shard).await.map(|reader| reader.chosen_by(self.slots)) };
        Ok(cell.get_or_try_init(reader).await?)
    }
}
