//! Begins a new cluster with what stopped nodes have, when the majority is gone for good. Of each shard it takes the
//! replica that is furthest, and goes on as a restore does. A split that has begun anywhere is completed.
//! Where there is damage, the rows of one folder may go on with the log of another.
//! The shards may be of different ages, so they are made to agree before the new cluster starts.

mod folder;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use madang_model::GroupId;
use madang_model::id::ShardId;
use madang_model::row::{FileHash, RoomLife, RoomRow, Row, table};
use madang_rules::command_scope::ShardCounters;
use madang_rules::meta::{META_KEY, MetaRow, ShardGrowth};
use madang_rules::reconcile::{Losses, Repairs};
use madang_rules::slots::SlotMap;
use madang_storage::{LogStore, StateStore, StoppedFolder};

use self::folder::{FoundReplica, SourceFolder};
use super::restore::Restore;
use crate::backup::row_check::stored_files;
use crate::clock::carry_count_over;
use crate::error::ClusterError;
use crate::replication::raft::StoppedReplica;

/// What the folders of stopped nodes have.
pub struct Recovery {
    meta: MetaRow,
    logs: Vec<LogStore>,
    /// By shard: the replica that has its rows.
    replicas: Vec<Option<Arc<StoppedReplica>>>,
    shards: Vec<RecoveredShard>,
    damage: Vec<String>,
    losses: Losses,
}

/// The rows of a new cluster.
pub struct RecoveredRows {
    /// To be finished once the uploaded files are in place.
    pub restore: Restore,
    /// The sizes of these files.
    pub files: BTreeMap<FileHash, u64>,
    /// What was changed so that the shards agree.
    pub repairs: Repairs,
}

/// What is known of a shard in a recovery.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RecoveredShard {
    /// It has everything that was acknowledged.
    Whole,
    /// It lacks only the [`Recovery::losses`].
    Partial,
    /// It lacks what only the missing voters have stored, or the damaged part of a folder, if there is any.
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
    /// Reads the folders of stopped nodes, as far as they are not damaged. Errors: `Misfit`, unless all are of nodes of one
    /// cluster.
    pub fn open(folders: &[StoppedFolder]) -> Result<Self, ClusterError> {
        let misfit = |why: &str| ClusterError::Misfit(why.to_owned());
        let mut sources = folders.iter().map(SourceFolder::open).collect::<Result<Vec<_>, _>>()?;
        let newest = sources.iter().filter_map(|source| source.meta.clone()).max_by_key(|row| row.version);
        let mut meta = newest.ok_or_else(|| misfit("none of the folders has readable data of a cluster"))?;
        if sources.iter().filter_map(SourceFolder::cluster_id).any(|id| id != meta.cluster_id) {
            return Err(misfit("the folders are of different clusters: name those of one"));
        }
        let (mut slots, mut found) = (meta.slots(), Vec::<Vec<FoundReplica>>::new());
        while found.len() < usize::from(slots.shards()) {
            let group = GroupId(u16::try_from(found.len() + 1).unwrap_or(u16::MAX));
            let of_shard = replicas_of(&mut sources, group, slots)?;
            // The nodes may not have heard from META of the newest splits.
            slots = slots
                .with_shards(of_shard.iter().map(|one| one.replica.shards).fold(slots.shards(), u16::max));
            found.push(of_shard);
        }
        if slots.has_grown() {
            meta.shards = slots.shards();
            meta.growth =
                Some(ShardGrowth { first: slots.first_shards(), wanted: meta.shards, is_splitting: false });
        }
        let chosen = slots.all().map(|shard| choose(&found, slots, shard));
        let (chosen, shards): (Vec<_>, Vec<_>) = chosen.collect::<Result<Vec<_>, _>>()?.into_iter().unzip();
        let mut losses = Losses::default();
        chosen.iter().flatten().for_each(|one| losses.merge(one.losses.clone()));
        let replicas = chosen.iter().map(|one| one.map(|one| Arc::clone(&one.replica))).collect();
        let logs = folders.iter().filter_map(|folder| folder.log.clone()).collect();
        Ok(Self {
            meta,
            logs,
            replicas,
            shards,
            losses,
            damage: sources.iter().flat_map(SourceFolder::damage).collect(),
        })
    }

    /// The replicas that cannot be read to their end, in sentences.
    pub fn damage(&self) -> &[String] {
        &self.damage
    }

    /// The rooms and accounts that may lack rows which no folder can read.
    pub fn losses(&self) -> &Losses {
        &self.losses
    }

    /// The id of the cluster that the nodes were part of, as hexadecimal text.
    pub fn cluster_id(&self) -> String {
        self.meta.cluster_id.iter().map(|byte| format!("{byte:02x}")).collect()
    }

    /// The newest state of META in the folders.
    pub fn meta(&self) -> &MetaRow {
        &self.meta
    }

    /// What is known of each shard.
    pub fn shards(&self) -> &[RecoveredShard] {
        &self.shards
    }

    /// Writes all shards into empty stores, and makes them agree. A lost shard begins without rows.
    pub async fn write(&self, log: LogStore, state: StateStore) -> Result<RecoveredRows, ClusterError> {
        let meta = ([&[table::id::SHARD], META_KEY].concat().into(), self.meta.encode()?.into());
        let restore = Restore::begin(log.clone(), state, &[meta]).await?;
        carry_count_over(self.logs.iter(), &log);
        let (slots, mut files) = (self.meta.slots(), BTreeMap::new());
        for (id, replica) in slots.all().zip(&self.replicas) {
            let group = MetaRow::shard_group(id);
            let shard = restore.group(group.0)?;
            match replica {
                Some(replica) => replica.export((slots, id), &mut |rows| {
                    files.extend(stored_files(&rows)?.into_iter().map(|file| (file.hash, file.bytes)));
                    shard.write(rows)
                })?,
                None => {
                    shard.write(vec![StoppedReplica::counters_row(ShardCounters::default(), (slots, id))?])?
                }
            }
            shard.finish().await?;
        }
        let repairs = restore.mend(&self.losses)?;
        Ok(RecoveredRows { restore, files, repairs })
    }
}

/// The replicas of a shard in all folders. After damage, also those that the log of another folder takes further.
fn replicas_of(
    sources: &mut [SourceFolder<'_>],
    group: GroupId,
    slots: SlotMap,
) -> Result<Vec<FoundReplica>, ClusterError> {
    let mut own =
        sources.iter_mut().map(|source| source.replica(group, slots)).collect::<Result<Vec<_>, _>>()?;
    let sources: &[SourceFolder<'_>] = sources;
    let mut continued = Vec::new();
    if sources.iter().any(SourceFolder::is_damaged) {
        for (source, own) in sources.iter().zip(&mut own) {
            if let Some(own) = own {
                continued.extend(source.continued(own, sources, (group, slots))?);
            }
        }
    }
    Ok(own.into_iter().flatten().chain(continued).collect())
}

/// The replica from which a shard is taken: one of its own, or else one of the shard that it was split from, on a node whose
/// rows do not have the split behind them. `found` is by shard.
fn choose(
    found: &[Vec<FoundReplica>],
    slots: SlotMap,
    shard: ShardId,
) -> Result<(Option<&FoundReplica>, RecoveredShard), ClusterError> {
    let lineage = std::iter::successors(Some(shard), |shard| slots.parent(*shard));
    let all =
        lineage.flat_map(|of| found.get(usize::from(of.0)).into_iter().flatten().map(move |one| (of.0, one)));
    let mut all: Vec<_> = all.filter(|(_, one)| one.replica.has_rows_of(slots.range(shard))).collect();
    // A shard has a higher number than the one that it was split from.
    all.sort_by_key(|(of, one)| (one.is_sound, *of, one.replica.last, one.losses.is_empty()));
    let Some(&(newest_of, newest)) = all.last() else { return Ok((None, RecoveredShard::Lost)) };
    let (mut best_of, mut best) = (newest_of, newest);
    // Damage may have cost the newest replica more than an older one lacks.
    if !newest.losses.is_empty() && all.len() > 1 {
        let mut most = 0;
        for &(of, one) in all.iter().filter(|(_, one)| one.is_sound == newest.is_sound) {
            let events = count_events(&one.replica, (slots, shard))?;
            if events >= most {
                (best_of, best, most) = (of, one, events);
            }
        }
    }
    let is_furthest = all.iter().all(|(of, one)| (*of, one.replica.last) <= (best_of, best.replica.last));
    let nodes: BTreeSet<u64> =
        all.iter().filter(|(_, one)| one.is_sound).filter_map(|(_, one)| one.node).collect();
    let has_all_entries = is_furthest && meets_every_majority(&best.replica.voters, &nodes);
    let known = match best.is_sound {
        false => RecoveredShard::Damaged,
        true if !has_all_entries => RecoveredShard::Until { last_ms: best.replica.last_ms },
        true if best.losses.is_empty() => RecoveredShard::Whole,
        true => RecoveredShard::Partial,
    };
    Ok((Some(best), known))
}

/// How many events of a shard's rooms a replica accounts for. Those that were deleted on purpose count too, so that an
/// older replica gains nothing by still having them.
fn count_events(replica: &StoppedReplica, shard: (SlotMap, ShardId)) -> Result<u64, ClusterError> {
    let mut events = 0_u64;
    replica.export(shard, &mut |rows| {
        for (key, value) in &rows {
            if key.first() == Some(&table::id::ROOM) {
                let room = RoomRow::decode(value)?;
                events += if room.life == RoomLife::Deleted {
                    room.last_seq
                } else {
                    room.retention.expired.through
                };
            } else if key.first() == Some(&table::id::ROOM_LOG) {
                events += 1;
            }
        }
        Ok(())
    })?;
    Ok(events)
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
