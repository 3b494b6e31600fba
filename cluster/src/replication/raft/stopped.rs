//! Reads a shard's replica in the folder of a node that does not run, and changes nothing there.
//!
//! All entries of its log count, also those that it does not know to be committed: their sender may have been answered.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use madang_model::row::{Row, table};
use madang_model::{GroupId, StorageError};
use madang_rules::command_scope::{COUNTERS_KEY, ShardCounters};
use madang_rules::replica_id::ReplicaId;
use madang_rules::rows::RowSet;
use madang_rules::shard;
use madang_storage::{LogStore, StateStore};
use openraft::EntryPayload;

use super::entry::decode;
use super::group_state::{Applied, GroupState};
use super::types::{GroupEntry, LogId, StoredMembership};
use crate::error::ClusterError;

/// How many bytes of entries are read, and of rows passed on, at once.
const PIECE_BYTES: usize = 1 << 20;

/// A shard's replica on a node that does not run.
pub(crate) struct StoppedReplica {
    log: LogStore,
    group: GroupId,
    state: GroupState,
    applied: Option<LogId>,
    /// The newest entry that it has. Of two replicas, the one with the greater has all that the other has committed.
    pub(crate) last: LogId,
    /// The time of the newest command, if that is known.
    pub(crate) last_ms: Option<u64>,
    /// The voters as of the newest entry: one set, or two while they change.
    pub(crate) voters: Vec<BTreeSet<u64>>,
}

impl StoppedReplica {
    /// `None`: the node has no replica of this shard.
    pub(crate) fn open(
        log: &LogStore,
        state: &StateStore,
        group: GroupId,
    ) -> Result<Option<Self>, ClusterError> {
        let state = GroupState::open(state.clone(), group)?;
        let (applied, mut members) = state.applied()?.map_or_else(Default::default, Applied::into_parts);
        let bounds = log.bounds(group)?;
        // A log without its beginning and without rows is what an interrupted removal leaves.
        if applied.is_none() && bounds.purged.is_some() {
            return Ok(None);
        }
        let counters: Option<ShardCounters> = state.load(COUNTERS_KEY)?;
        let (mut last, mut last_ms) = (applied, counters.and_then(|all| Some(all.time?.newest_ms())));
        each_entry(log, group, bounds.first, |entry| {
            match &entry.payload {
                EntryPayload::Normal(batch) => last_ms = batch.commands.last().map(|command| command.at_ms),
                EntryPayload::Membership(now) if Some(entry.log_id) > last => {
                    members = StoredMembership::new(Some(entry.log_id), now.clone());
                }
                EntryPayload::Membership(_) | EntryPayload::Blank => {}
            }
            last = last.max(Some(entry.log_id));
            Ok(())
        })?;
        let nodes = |set: &BTreeSet<u64>| set.iter().map(|raw| ReplicaId::from_raw(*raw).node()).collect();
        let voters = members.membership().get_joint_config().iter().map(nodes).collect();
        Ok(last.map(|last| Self { log: log.clone(), group, state, applied, last, last_ms, voters }))
    }

    /// Passes on the rows that the replica has after its newest entry, in pieces: table and key, value. What its log
    /// changes is held in memory: that is what was written since its last checkpoint.
    pub(crate) fn export(
        &self,
        take: &mut dyn FnMut(Vec<(Bytes, Bytes)>) -> Result<(), ClusterError>,
    ) -> Result<(), ClusterError> {
        let changed = self.replay()?;
        let (mut piece, mut bytes, mut taken) = (Vec::new(), 0, Ok(()));
        self.state.export(&mut |(key, value)| {
            if !changed.contains_key(&key) && !GroupState::is_applied_row(&key) {
                bytes += key.len() + value.len();
                piece.push((key.into(), value.into()));
            }
            if bytes >= PIECE_BYTES {
                (bytes, taken) = (0, take(std::mem::take(&mut piece)));
            }
            taken.is_ok()
        })?;
        taken?;
        piece.extend(changed.into_iter().filter_map(|(key, value)| Some((key.into(), value?.into()))));
        take(piece)
    }

    /// What the entries behind the rows change: table and key, and the value unless it is removed.
    fn replay(&self) -> Result<BTreeMap<Vec<u8>, Option<Vec<u8>>>, ClusterError> {
        let mut counters: ShardCounters = self.state.load(COUNTERS_KEY)?.unwrap_or_default();
        let mut rows = RowSet::new(&self.state);
        let mut next = self.applied.map_or(0, |applied| applied.index + 1);
        each_entry(&self.log, self.group, next, |entry| {
            // Left by an earlier leader, behind a snapshot that was installed.
            if Some(entry.log_id) < self.applied {
                return Ok(());
            }
            if entry.log_id.index != next {
                let what = format!("the log of group {} lacks entry {next}", self.group.0);
                return Err(StorageError::Corrupt { what });
            }
            next += 1;
            if let EntryPayload::Normal(batch) = &entry.payload {
                for command in batch.commands.iter() {
                    // A refusal changes nothing, as it did when the command was answered.
                    let _ = shard::apply(&mut rows, &mut counters, &mut Vec::new(), command)?;
                }
            }
            Ok(())
        })?;
        rows.put(table::SHARD, COUNTERS_KEY.to_vec(), counters.encode()?);
        let writes = rows.into_writes().into_iter();
        Ok(writes.map(|((table, key), value)| ([&[table], key.as_slice()].concat(), value)).collect())
    }
}

/// Passes on the entries of a log from index `from` on.
fn each_entry(
    log: &LogStore,
    group: GroupId,
    mut from: u64,
    mut take: impl FnMut(GroupEntry) -> Result<(), StorageError>,
) -> Result<(), StorageError> {
    loop {
        let entries = log.read(group, from..u64::MAX, PIECE_BYTES)?;
        let Some(last) = entries.last() else { return Ok(()) };
        from = last.index + 1;
        for entry in entries {
            let decoded = decode("raft entry", &entry.bytes);
            take(decoded.map_err(|error| StorageError::Corrupt { what: error.to_string() })?)?;
        }
    }
}
