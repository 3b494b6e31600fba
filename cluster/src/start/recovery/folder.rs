//! One folder of a recovery: whose it is, its replicas, and which of them are damaged.

use std::collections::BTreeMap;
use std::sync::Arc;

use madang_model::{GroupId, StorageError};
use madang_rules::meta::{META_KEY, MetaRow};
use madang_rules::reconcile::Losses;
use madang_rules::slots::SlotMap;
use madang_storage::{StateStore, StoppedFolder};

use crate::error::ClusterError;
use crate::membership::meta_follower::recall;
use crate::replication::identity::Identity;
use crate::replication::raft::{GroupState, StoppedReplica};

/// A replica that can be read.
pub(super) struct FoundReplica {
    /// `None`: because of damage it may lack what its node has acknowledged, so it counts for no majority.
    pub(super) node: Option<u64>,
    /// Whether its node has written the same rows as the others.
    pub(super) is_sound: bool,
    /// What its damaged rows cost.
    pub(super) losses: Losses,
    pub(super) replica: Arc<StoppedReplica>,
}

/// The folder of a stopped node.
pub(super) struct SourceFolder<'f> {
    folder: &'f StoppedFolder,
    identity: Option<Identity>,
    /// The newest state of META in it.
    pub(super) meta: Option<MetaRow>,
    /// What damage costs → the first damage, and the shards.
    damaged: BTreeMap<&'static str, (String, Vec<String>)>,
}

impl<'f> SourceFolder<'f> {
    /// Errors: `Misfit`, if it is whole and has no data of a node.
    pub(super) fn open(folder: &'f StoppedFolder) -> Result<Self, ClusterError> {
        let identity = folder.log.as_ref().map_or(Ok(None), Identity::load);
        if matches!(identity, Ok(None)) && folder.damage.is_empty() {
            return Err(ClusterError::Misfit(format!("{} has no data of a node", folder.path.display())));
        }
        // Both stores have META's state, so one of them may be damaged.
        let stored = |state: &StateStore| -> Result<Option<MetaRow>, ClusterError> {
            Ok(GroupState::open(state.clone(), GroupId::META)?.load(META_KEY)?)
        };
        let rows = [
            unless_damaged(folder.log.as_ref().map_or(Ok(None), recall))?,
            unless_damaged(folder.state.as_ref().map_or(Ok(None), stored))?,
        ];
        let meta = rows.into_iter().flatten().max_by_key(|row| row.version);
        Ok(Self { folder, identity: unless_damaged(identity)?, meta, damaged: BTreeMap::new() })
    }

    pub(super) fn cluster_id(&self) -> Option<[u8; 16]> {
        self.identity.map(|identity| identity.cluster_id).or(self.meta.as_ref().map(|row| row.cluster_id))
    }

    /// Its replica of a shard, if that can be read. All rows are read once, so that damage is known before anything is
    /// written. Another folder may have a damaged shard, and the other shards of this one may be sound.
    pub(super) fn replica(
        &mut self,
        group: GroupId,
        slots: SlotMap,
    ) -> Result<Option<FoundReplica>, ClusterError> {
        // Rows that may be another cluster's are not taken.
        let Some(state) = self.folder.state.as_ref().filter(|_| self.cluster_id().is_some()) else {
            return Ok(None);
        };
        let opened = StoppedReplica::open(self.folder.log.as_ref(), state, (group, slots));
        let (losses, replica) =
            match opened.and_then(|one| one.map(|one| Ok((one.check()?, one))).transpose()) {
                Ok(Some(checked)) => checked,
                Ok(None) => return Ok(None),
                Err(ClusterError::Storage(StorageError::Corrupt { what })) => {
                    self.note("left out", what, group);
                    return Ok(None);
                }
                Err(error) => return Err(error),
            };
        if let Some(what) = &replica.log_damage {
            self.note("used up to the damage in the log", what.clone(), group);
        }
        if !losses.is_empty() {
            let what = state.damage().unwrap_or("rows cannot be read").to_owned();
            self.note("used without the damaged rows, unless another folder has them", what, group);
        }
        let is_complete = self.folder.damage.is_empty() && replica.log_damage.is_none();
        let node = self.identity.filter(|_| is_complete).map(|identity| identity.node);
        Ok(Some(FoundReplica { node, is_sound: !state.is_condemned(), losses, replica: Arc::new(replica) }))
    }

    /// The replicas that cannot be read to their end, in sentences.
    pub(super) fn damage(&self) -> Vec<String> {
        let sentence = |(cost, (what, shards)): (&&str, &(String, Vec<String>))| {
            let (path, shards) = (self.folder.path.display(), shards.join(", "));
            format!("{path} is damaged: {what}. These of its shards are {cost}: {shards}")
        };
        self.damaged.iter().map(sentence).collect()
    }

    fn note(&mut self, cost: &'static str, what: String, group: GroupId) {
        self.damaged.entry(cost).or_insert((what, Vec::new())).1.push(format!("shard {}", group.0 - 1));
    }
}

fn unless_damaged<T>(read: Result<Option<T>, ClusterError>) -> Result<Option<T>, ClusterError> {
    match read {
        Err(ClusterError::Storage(StorageError::Corrupt { .. })) => Ok(None),
        other => other,
    }
}
