//! Begins a new cluster with what stopped nodes have, when the majority is gone for good. Of each shard it takes the
//! replica that is furthest, and goes on as a restore does.

use std::collections::{BTreeMap, BTreeSet};

use madang_model::id::UserId;
use madang_model::row::{AccountState, FileHash, Row, UserRow, table};
use madang_model::{GroupId, StorageError};
use madang_rules::meta::{META_KEY, MetaRow};
use madang_rules::rows::user_key;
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
    /// By shard.
    replicas: Vec<Option<StoppedReplica>>,
    shards: Vec<RecoveredShard>,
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
        let meta = newest.ok_or_else(|| misfit("none of the nodes ever was part of a cluster"))?;
        if nodes.iter().any(|(identity, ..)| identity.cluster_id != meta.cluster_id) {
            return Err(misfit("the folders are of different clusters: name those of one"));
        }
        let (mut replicas, mut shards) = (Vec::new(), Vec::new());
        for group in meta.groups() {
            let mut found = Vec::new();
            for (identity, log, state) in &nodes {
                match StoppedReplica::open(log, state, GroupId(group)).and_then(read_whole) {
                    Ok(replica) => {
                        found.extend(replica.map(|replica| (!state.is_condemned(), identity.node, replica)))
                    }
                    // Another node may have it, and this node's other shards may be sound.
                    Err(ClusterError::Storage(StorageError::Corrupt { .. })) => {}
                    Err(error) => return Err(error),
                }
            }
            let sound = found.iter().filter(|(is_sound, ..)| *is_sound).map(|(_, node, _)| *node).collect();
            let best = found.into_iter().max_by_key(|(is_sound, _, replica)| (*is_sound, replica.last));
            shards.push(match &best {
                None => RecoveredShard::Lost,
                Some((false, ..)) => RecoveredShard::Damaged,
                Some((.., best)) if meets_every_majority(&best.voters, &sound) => RecoveredShard::Whole,
                Some((.., best)) => RecoveredShard::Until { last_ms: best.last_ms },
            });
            replicas.push(best.map(|(.., replica)| replica));
        }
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
            replica.export(&mut |rows| {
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
            shard.write(users.iter().map(deleted_account).collect::<Result<_, _>>()?)?;
            shard.finish().await?;
        }
        Ok((restore, files))
    }
}

/// Reads all rows of a replica once, so that damage is known before anything is written.
fn read_whole(replica: Option<StoppedReplica>) -> Result<Option<StoppedReplica>, ClusterError> {
    replica.iter().try_for_each(|replica| replica.export(&mut |_| Ok(())))?;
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
