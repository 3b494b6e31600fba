//! The raft groups of the cluster, as this node sees them: META, then the shards.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use madang_model::GroupId;
use madang_model::id::ShardId;
use madang_rules::meta::MetaRow;
use madang_rules::slots::SlotMap;
use madang_storage::{LogStore, StateStore};
use tokio::sync::Notify;

use super::group_handle::{GroupHandle, GroupResources, Replica};
use super::known_leader::Leader;
use crate::error::ClusterError;
use crate::options::ClusterOptions;

/// All groups.
pub(crate) struct Groups {
    resources: GroupResources,
    slots: SlotMap,
    /// By group number.
    handles: Vec<GroupHandle>,
    /// Notified whenever a group's leader changes.
    leaders_changed: Arc<Notify>,
    /// Whether all nodes understand that rows are damaged.
    reports_damage: AtomicBool,
}

impl Groups {
    /// The groups, without replicas yet.
    pub(crate) fn new(resources: GroupResources, slots: SlotMap) -> Self {
        let leaders_changed = Arc::new(Notify::new());
        let handle =
            |group| GroupHandle::new(GroupId(group), &resources.options, Arc::clone(&leaders_changed));
        let handles = (0..=slots.shards()).map(handle).collect();
        Self { resources, slots, handles, leaders_changed, reports_damage: AtomicBool::new(false) }
    }

    pub(crate) fn all(&self) -> &[GroupHandle] {
        &self.handles
    }

    /// A group by its number. Errors: `Misfit`, if there is no such group.
    pub(crate) fn get(&self, group: u16) -> Result<&GroupHandle, ClusterError> {
        let missing = || ClusterError::Misfit(format!("there is no group {group}"));
        self.handles.get(usize::from(group)).ok_or_else(missing)
    }

    /// The group of a shard. Errors: as [`Self::get`].
    pub(crate) fn shard(&self, shard: ShardId) -> Result<&GroupHandle, ClusterError> {
        self.get(MetaRow::shard_group(shard).0)
    }

    /// The groups of which this node holds a replica.
    pub(crate) fn replicas(&self) -> impl Iterator<Item = (GroupId, Replica)> {
        self.handles.iter().filter_map(|handle| Some((handle.id(), handle.replica()?)))
    }

    /// Whether this node leads the shard.
    pub(crate) fn leads(&self, shard: ShardId) -> bool {
        self.shard(shard).is_ok_and(|handle| handle.leader_now() == Leader::Here)
    }

    /// Whether this node leads META.
    pub(crate) fn leads_meta(&self) -> bool {
        self.get(GroupId::META.0).is_ok_and(|meta| meta.leader_now() == Leader::Here)
    }

    /// Whether all nodes understand that rows are damaged.
    pub(crate) fn reports_damage(&self) -> bool {
        self.reports_damage.load(Ordering::Relaxed)
    }

    /// From now on they do.
    pub(crate) fn report_damage(&self) {
        self.reports_damage.store(true, Ordering::Relaxed);
    }

    pub(crate) fn leaders_changed(&self) -> &Arc<Notify> {
        &self.leaders_changed
    }

    pub(crate) fn slots(&self) -> SlotMap {
        self.slots
    }

    pub(crate) fn resources(&self) -> &GroupResources {
        &self.resources
    }

    pub(crate) fn options(&self) -> &ClusterOptions {
        &self.resources.options
    }

    pub(crate) fn log(&self) -> &LogStore {
        &self.resources.log
    }

    pub(crate) fn state(&self) -> &StateStore {
        &self.resources.state
    }
}
