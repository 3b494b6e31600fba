//! Writes a group that begins with rows from a backup. Its log begins behind them, as after an installed snapshot: so a
//! replica that joins later gets the rows, and not a log without them.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use madang_model::GroupId;
use madang_rules::replica_id::ReplicaId;
use madang_storage::{LogStore, StateBatch, StateStore};
use openraft::storage::RaftLogStorage;
use openraft::vote::RaftLeaderId;
use openraft::{EmptyNode, Membership};

use super::group::unavailable;
use super::group_state::{Applied, GroupState};
use super::log::GroupLog;
use super::row_layout::KeyPrefix;
use super::types::{LogId, StoredMembership, Vote};
use crate::error::ClusterError;

/// The term and the index of the log entry that stands for the restored rows.
const TERM: u64 = 1;
const INDEX: u64 = 1;

/// A group that is being restored, on a node that does not run.
pub(crate) struct RestoredGroup {
    state: GroupState,
    log: GroupLog,
    generation: u32,
}

impl RestoredGroup {
    /// Begins with no rows, also after an interrupted restore.
    pub(crate) fn begin(log: LogStore, state: StateStore, group: GroupId) -> Result<Self, ClusterError> {
        let state = GroupState::open(state, group)?;
        let generation = state.begin_stage()?;
        Ok(Self { state, log: GroupLog::new(log, group), generation })
    }

    /// Writes rows: table and key, value.
    pub(crate) fn write(&self, rows: Vec<(Bytes, Bytes)>) -> Result<(), ClusterError> {
        Ok(self.state.stage(self.generation, rows)?)
    }

    /// Deletes rows, by table and key.
    pub(crate) fn remove(&self, keys: &[Bytes]) -> Result<(), ClusterError> {
        let prefix = KeyPrefix { generation: self.generation, ..self.state.layout().own }.bytes();
        let mut batch = StateBatch::new();
        keys.iter().for_each(|key| batch.delete(&[prefix.as_slice(), key].concat()));
        Ok(self.state.store().write(batch)?)
    }

    /// Completes the group, with `replica` as its only voter. Returns its rows once they are durable.
    pub(crate) async fn finish(mut self, replica: ReplicaId) -> Result<GroupState, ClusterError> {
        let raw = replica.raw();
        let leader = openraft::alias::LeaderIdOf::<super::types::TypeConfig>::new(TERM, raw);
        let log_id = LogId::new(leader, INDEX);
        let members = BTreeMap::from([(raw, EmptyNode {})]);
        let membership = Membership::new(vec![BTreeSet::from([raw])], members).map_err(unavailable)?;
        let applied = Applied::new(Some(log_id), StoredMembership::new(Some(log_id), membership));
        self.state.stage(self.generation, vec![GroupState::applied_row(&applied)?])?;
        self.state.switch(self.generation)?;
        self.log.purge(log_id).await.map_err(unavailable)?;
        // Makes the purge durable too.
        self.log.save_vote(&Vote::new(TERM, raw)).await.map_err(unavailable)?;
        Ok(self.state)
    }
}
