//! Begins a new cluster with what stopped nodes have, when the majority is gone for good. Of each shard it takes the
//! replica that is furthest, and goes on as a restore does.

use std::collections::{BTreeMap, BTreeSet};

use madang_model::GroupId;
use madang_model::row::{FileHash, Row, table};
use madang_rules::meta::{META_KEY, MetaRow};
use madang_storage::{LogStore, StateStore};

use super::restore::Restore;
use crate::backup::row_check::stored_files;
use crate::error::ClusterError;
use crate::membership::meta_follower::recall;
use crate::replication::identity::Identity;
use crate::replication::raft::StoppedReplica;

/// What the folders of stopped nodes have.
pub struct Recovery {
    meta: MetaRow,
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
    /// Only a node with damaged rows has it.
    Damaged,
    /// None of the nodes has it.
    Lost,
}

impl Recovery {
    /// Looks at the stores of stopped nodes. Errors: `Misfit`, unless all are of nodes of one cluster.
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
                let is_sound = state.damage().is_none();
                match StoppedReplica::open(log, state, GroupId(group)) {
                    Ok(replica) => found.extend(replica.map(|replica| (is_sound, identity.node, replica))),
                    // The other shards of a damaged node may still be read.
                    Err(_) if !is_sound => {}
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
        Ok(Self { meta, replicas, shards })
    }

    /// The id of the cluster that the nodes were part of, as hexadecimal text.
    pub fn cluster_id(&self) -> String {
        self.meta.cluster_id.iter().map(|byte| format!("{byte:02x}")).collect()
    }

    /// What is known of each shard.
    pub fn shards(&self) -> &[RecoveredShard] {
        &self.shards
    }

    /// Writes all shards into empty stores; a lost one stays empty. Answers the restore, which is to be finished once
    /// the uploaded files are in place, and the sizes of these files.
    pub async fn write(
        &self,
        log: LogStore,
        state: StateStore,
    ) -> Result<(Restore, BTreeMap<FileHash, u64>), ClusterError> {
        let meta = ([&[table::SHARD], META_KEY].concat().into(), self.meta.encode()?.into());
        let restore = Restore::begin(log, state, &[meta]).await?;
        let mut files = BTreeMap::new();
        for (group, replica) in self.meta.groups().zip(&self.replicas) {
            let shard = restore.group(group)?;
            if let Some(replica) = replica {
                replica.export(&mut |rows| {
                    files.extend(stored_files(&rows)?.into_iter().map(|file| (file.hash, file.bytes)));
                    shard.write(rows)
                })?;
            }
            shard.finish().await?;
        }
        Ok((restore, files))
    }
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
