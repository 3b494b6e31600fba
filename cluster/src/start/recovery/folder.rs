//! One folder of a recovery: whose it is, its replicas, and which of them are damaged.

use std::collections::BTreeMap;
use std::sync::Arc;

use madang_model::GroupId;
use madang_rules::meta::{META_KEY, MetaRow};
use madang_rules::reconcile::Losses;
use madang_rules::slots::SlotMap;
use madang_storage::{StateStore, StoppedFolder, is_damage};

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
    pub(super) fn open(folder: &'f StoppedFolder) -> Result<Self, ClusterError> {
        let identity = folder.log.as_ref().map_or(Ok(None), Identity::load);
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
                Err(ClusterError::Storage(error)) if is_damage(&error) => {
                    self.note("left out", error.to_string(), group);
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

    /// The rows of its replica `own` with the log of another folder, if that follows them without a gap and goes further.
    /// If a log of the same node goes further, `own` is an old copy, and counts for no majority any more.
    pub(super) fn continued(
        &self,
        own: &mut FoundReplica,
        all: &[Self],
        shard: (GroupId, SlotMap),
    ) -> Result<Option<FoundReplica>, ClusterError> {
        let Some(state) = &self.folder.state else { return Ok(None) };
        let (mut furthest, mut last) = (None, own.replica.last);
        for other in all {
            let Some(identity) = other.identity else { continue };
            let opened = unless_damaged(StoppedReplica::open(other.folder.log.as_ref(), state, shard))?;
            let Some(one) = opened else { continue };
            if own.node == Some(identity.node) && (one.log_damage.is_some() || one.last > own.replica.last) {
                own.node = None;
            }
            if one.log_damage.is_none() && one.last > last {
                last = one.last;
                furthest = Some(one);
            }
        }
        let Some(replica) = furthest else { return Ok(None) };
        let Some(losses) = unless_damaged(replica.check().map(Some))? else { return Ok(None) };
        Ok(Some(FoundReplica { node: None, is_sound: own.is_sound, losses, replica: Arc::new(replica) }))
    }

    /// Whether anything that was read of it so far is damaged.
    pub(super) fn is_damaged(&self) -> bool {
        !self.folder.damage.is_empty()
            || !self.damaged.is_empty()
            || self.folder.state.as_ref().is_some_and(StateStore::is_condemned)
    }

    /// The replicas that cannot be read to their end, in sentences.
    pub(super) fn damage(&self) -> Vec<String> {
        let sentence = |(cost, (what, shards)): (&&str, &(String, Vec<String>))| {
            let (path, shards) = (self.folder.path.display(), shards.join(", "));
            format!("{path} is damaged: {what}. These of its shards are {cost}: {shards}")
        };
        let unnamed = (self.identity.is_none() && self.folder.damage.is_empty())
            .then(|| format!("{} is damaged: its log has no data of a node", self.folder.path.display()));
        unnamed.into_iter().chain(self.damaged.iter().map(sentence)).collect()
    }

    fn note(&mut self, cost: &'static str, what: String, group: GroupId) {
        self.damaged.entry(cost).or_insert((what, Vec::new())).1.push(format!("shard {}", group.0 - 1));
    }
}

fn unless_damaged<T>(read: Result<Option<T>, ClusterError>) -> Result<Option<T>, ClusterError> {
    match read {
        Err(ClusterError::Storage(error)) if is_damage(&error) => Ok(None),
        other => other,
    }
}
