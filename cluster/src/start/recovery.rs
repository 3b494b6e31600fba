//! Begins a new cluster with what stopped nodes have, when the majority is gone for good. Of each shard it takes the
//! replica that is furthest, and goes on as a restore does. A split that has begun anywhere is completed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use madang_model::id::{ShardId, UserId};
use madang_model::row::{AccountState, FileHash, Row, UserRow, table};
use madang_model::{GroupId, StorageError};
use madang_rules::command_scope::ShardCounters;
use madang_rules::meta::{META_KEY, MetaRow, ShardGrowth};
use madang_rules::rows::user_key;
use madang_rules::slots::SlotMap;
use madang_storage::{LogStore, StateStore};

use super::restore::Restore;
use crate::backup::parts::BackupRow;
use crate::backup::row_check::stored_files;
use crate::clock::carry_count_over;
use crate::error::ClusterError;
use crate::membership::meta_follower::recall;
use crate::replication::identity::Identity;
use crate::replication::raft::StoppedReplica;

/// The length of a room's id, with which the keys of its members begin.
const ROOM_BYTES: usize = 16;

/// What the folders of stopped nodes have.
pub struct Recovery {
    meta: MetaRow,
    logs: Vec<LogStore>,
    /// By shard: the replica that has its rows.
    replicas: Vec<Option<Arc<StoppedReplica>>>,
    shards: Vec<RecoveredShard>,
}

/// A replica that can be read.
struct FoundReplica {
    node: u64,
    /// Whether its node has written the same rows as the others.
    is_sound: bool,
    replica: Arc<StoppedReplica>,
}

/// What is known of a shard in a recovery.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RecoveredShard {
    /// It has everything that was acknowledged.
    Whole,
    /// It lacks what the missing voters acknowledged alone, if they did.
    Until {
        /// The time of its newest command, if that is known.
        last_ms: Option<u64>,
    },
    /// Only a node has it that wrote other rows than the others.
    Damaged,
    /// None of the nodes has it, or can read it.
    Lost,
}

impl Recovery {
    /// Reads the stores of stopped nodes. Errors: `Misfit`, unless all are of nodes of one cluster.
    pub fn open(stores: &[(LogStore, StateStore)]) -> Result<Self, ClusterError> {
        let misfit = |why: &str| ClusterError::Misfit(why.to_owned());
        let mut nodes = Vec::new();
        let mut rows = Vec::new();
        for (log, state) in stores {
            let identity = Identity::load(log)?.ok_or_else(|| misfit("a folder has no data of a node"))?;
            nodes.push((identity, log, state));
            rows.extend(recall(log)?);
        }
        let newest = rows.into_iter().max_by_key(|row| row.version);
        let mut meta = newest.ok_or_else(|| misfit("none of the nodes ever was part of a cluster"))?;
        if nodes.iter().any(|(identity, ..)| identity.cluster_id != meta.cluster_id) {
            return Err(misfit("the folders are of different clusters: name those of one"));
        }
        let (mut slots, mut found) = (meta.slots(), Vec::<Vec<FoundReplica>>::new());
        while found.len() < usize::from(slots.shards()) {
            let group = GroupId(u16::try_from(found.len() + 1).unwrap_or(u16::MAX));
            let mut of_shard = Vec::new();
            for (identity, log, state) in &nodes {
                match StoppedReplica::open(log, state, group).and_then(read_whole) {
                    Ok(Some(replica)) => {
                        // The nodes may not have heard from META of the newest splits.
                        slots = slots.with_shards(slots.shards().max(replica.shards));
                        let (node, is_sound) = (identity.node, !state.is_condemned());
                        of_shard.push(FoundReplica { node, is_sound, replica: Arc::new(replica) });
                    }
                    // Another node may have it, and this node's other shards may be sound.
                    Ok(None) | Err(ClusterError::Storage(StorageError::Corrupt { .. })) => {}
                    Err(error) => return Err(error),
                }
            }
            found.push(of_shard);
        }
        if slots.has_grown() {
            meta.shards = slots.shards();
            meta.growth =
                Some(ShardGrowth { first: slots.first_shards(), wanted: meta.shards, is_splitting: false });
        }
        let (replicas, shards) = slots.all().map(|shard| choose(&found, slots, shard)).unzip();
        Ok(Self { meta, logs: stores.iter().map(|(log, _)| log.clone()).collect(), replicas, shards })
    }

    /// The id of the cluster that the nodes were part of, as hexadecimal text.
    pub fn cluster_id(&self) -> String {
        self.meta.cluster_id.iter().map(|byte| format!("{byte:02x}")).collect()
    }

    /// What is known of each shard.
    pub fn shards(&self) -> &[RecoveredShard] {
        &self.shards
    }

    /// Writes all shards into empty stores. Answers the restore, which is to be finished once the uploaded files are in
    /// place, and the sizes of these files.
    ///
    /// A lost shard gets nothing but deleted accounts for the members of other shards' rooms: whoever signed up with such
    /// a name would have that member's place.
    pub async fn write(
        &self,
        log: LogStore,
        state: StateStore,
    ) -> Result<(Restore, BTreeMap<FileHash, u64>), ClusterError> {
        let meta = ([&[table::SHARD], META_KEY].concat().into(), self.meta.encode()?.into());
        let restore = Restore::begin(log.clone(), state, &[meta]).await?;
        carry_count_over(self.logs.iter(), &log);
        let (slots, mut files) = (self.meta.slots(), BTreeMap::new());
        let by_group = || self.meta.groups().zip(&self.replicas);
        let lost = by_group().filter(|(_, replica)| replica.is_none());
        let mut lost: BTreeMap<u16, BTreeSet<UserId>> =
            lost.map(|(group, _)| (group, BTreeSet::new())).collect();
        for (group, replica) in by_group().filter_map(|(group, replica)| Some((group, replica.as_ref()?))) {
            let shard = restore.group(group)?;
            replica.export((slots, ShardId(group - 1)), &mut |rows| {
                files.extend(stored_files(&rows)?.into_iter().map(|file| (file.hash, file.bytes)));
                for user in rows.iter().filter_map(member) {
                    if let Some(users) = lost.get_mut(&MetaRow::shard_group(slots.of_user(&user)).0) {
                        users.insert(user);
                    }
                }
                shard.write(rows)
            })?;
            shard.finish().await?;
        }
        for (group, users) in lost {
            let shard = restore.group(group)?;
            shard.write(vec![StoppedReplica::counters_row(
                ShardCounters::default(),
                (slots, ShardId(group - 1)),
            )?])?;
            shard.write(users.iter().map(deleted_account).collect::<Result<_, _>>()?)?;
            shard.finish().await?;
        }
        Ok((restore, files))
    }
}

/// The replica from which a shard is taken: one of its own, or else one of the shard that it was split from, on a node whose
/// rows do not have the split behind them. `found` is by shard.
fn choose(
    found: &[Vec<FoundReplica>],
    slots: SlotMap,
    shard: ShardId,
) -> (Option<Arc<StoppedReplica>>, RecoveredShard) {
    let lineage = std::iter::successors(Some(shard), |shard| slots.parent(*shard));
    let all =
        lineage.flat_map(|of| found.get(usize::from(of.0)).into_iter().flatten().map(move |one| (of.0, one)));
    let all: Vec<_> = all.filter(|(_, one)| one.replica.has_rows_of(slots.range(shard))).collect();
    let sound = all.iter().filter(|(_, one)| one.is_sound).map(|(_, one)| one.node).collect();
    // A shard has a higher number than the one that it was split from.
    let best = all.into_iter().max_by_key(|(of, one)| (one.is_sound, *of, one.replica.last));
    let Some((_, FoundReplica { is_sound, replica, .. })) = best else { return (None, RecoveredShard::Lost) };
    let known = match is_sound {
        false => RecoveredShard::Damaged,
        true if meets_every_majority(&replica.voters, &sound) => RecoveredShard::Whole,
        true => RecoveredShard::Until { last_ms: replica.last_ms },
    };
    (Some(Arc::clone(replica)), known)
}

/// Reads all rows of a replica once, so that damage is known before anything is written.
fn read_whole(replica: Option<StoppedReplica>) -> Result<Option<StoppedReplica>, ClusterError> {
    replica.iter().try_for_each(StoppedReplica::check)?;
    Ok(replica)
}

/// Whose place in a room a row is, if it is one.
fn member((key, _): &BackupRow) -> Option<UserId> {
    let user = key.strip_prefix(&[table::MEMBER])?.get(ROOM_BYTES..)?;
    UserId::parse(str::from_utf8(user).ok()?).ok()
}

fn deleted_account(user: &UserId) -> Result<BackupRow, StorageError> {
    let row = UserRow {
        display_name: String::new(),
        password_hash: String::new(),
        created_ms: 0,
        sessions: Vec::new(),
        state: AccountState::Deleted { at_ms: 0 },
        picture: None,
        custom: None,
    };
    Ok(([vec![table::USER], user_key(user)].concat().into(), row.encode()?.into()))
}

/// Whether nothing can have been committed without one of `nodes`.
fn meets_every_majority(voters: &[BTreeSet<u64>], nodes: &BTreeSet<u64>) -> bool {
    voters.iter().any(|set| set.difference(nodes).count() <= set.len() / 2)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shard_is_whole_if_the_missing_voters_are_no_majority() {
        for (voters, nodes, is_whole) in [
            (vec![vec![1]], vec![1], true),
            (vec![vec![1, 2]], vec![2], true),
            (vec![vec![1, 2, 3]], vec![3], false),
            (vec![vec![1, 2, 3]], vec![1, 3], true),
            (vec![vec![1, 2, 3]], vec![3, 4], false),
            (vec![vec![1, 2, 3], vec![1, 2, 3, 4]], vec![3, 4], true),
            (vec![], vec![1], false),
        ] {
            let sets: Vec<BTreeSet<u64>> = voters.iter().map(|set| set.iter().copied().collect()).collect();
            let nodes = nodes.into_iter().collect();
            assert_eq!(meets_every_majority(&sets, &nodes), is_whole, "{voters:?} {nodes:?}");
        }
    }
}
