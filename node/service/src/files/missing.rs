//! The files that this node should have and lacks, by the last count and by what has been copied since. Pure.

use std::collections::{BTreeMap, BTreeSet};

use madang_cluster::{FileCount, ShardFiles};
use madang_model::id::ShardId;
use madang_model::row::{FileHash, StoredFile};
use madang_rules::meta::MetaRow;

/// What this node lacks.
#[derive(Debug, Default)]
pub(super) struct MissingFiles {
    /// The version of META at the beginning of the last count; 0: there was none yet, or some rows were not current.
    pub(super) version: u64,
    /// The size of the files that no counted shard names.
    pub(super) unneeded_bytes: u64,
    /// Whether a file did not fit on the disk when all were last tried.
    pub(super) is_out_of_room: bool,
    shards: BTreeMap<ShardId, CountedShard>,
    /// The missing files that none of the `searched` nodes has.
    unfound: BTreeSet<FileHash>,
    searched: BTreeSet<u64>,
}

/// The files of one shard, compared with the disk.
#[derive(Debug, Clone, Default)]
pub(super) struct CountedShard {
    /// The version of META at the beginning of the count; 0: the rows were not current.
    pub(super) version: u64,
    /// The size of all files that the shard names.
    pub(super) bytes: u64,
    /// The size of each one that is not on the disk.
    pub(super) lacked: BTreeMap<FileHash, u64>,
}

impl MissingFiles {
    /// Takes a count of all shards that this node holds. `None`: a shard could not be read, and keeps its last count.
    pub(super) fn on_count(&mut self, version: u64, counts: Vec<(ShardId, Option<CountedShard>)>) {
        let is_current =
            counts.iter().all(|(_, count)| count.as_ref().is_some_and(|count| count.version > 0));
        self.version = if is_current { version } else { 0 };
        let mut before = std::mem::take(&mut self.shards);
        for (shard, count) in counts {
            let before = before.remove(&shard);
            // Stale rows are no older than those of an earlier count.
            let known = before.as_ref().map_or(0, |before| before.version);
            let count = count.map(|count| CountedShard { version: count.version.max(known), ..count });
            self.shards.extend(count.or(before).map(|count| (shard, count)));
        }
        let lacked = self.hashes();
        self.unfound.retain(|hash| lacked.contains(hash));
    }

    /// The last count of a shard.
    pub(super) fn count_of(&self, shard: ShardId) -> Option<CountedShard> {
        self.shards.get(&shard).cloned()
    }

    /// Begins to look for all files on these nodes. Returns each with a shard that names it, those last that were not
    /// found before.
    pub(super) fn begin_search(&mut self, nodes: BTreeSet<u64>) -> Vec<(StoredFile, ShardId)> {
        let mut wanted = BTreeMap::new();
        for (shard, count) in &self.shards {
            for (&hash, &bytes) in &count.lacked {
                wanted.insert((self.unfound.contains(&hash), hash), (StoredFile { hash, bytes }, *shard));
            }
        }
        if !nodes.is_subset(&self.searched) {
            self.unfound.clear();
        }
        self.searched = nodes;
        wanted.into_values().collect()
    }

    pub(super) fn lacks(&self, shard: ShardId, hash: &FileHash) -> bool {
        self.shards.get(&shard).is_some_and(|count| count.lacked.contains_key(hash))
    }

    pub(super) fn on_stored(&mut self, hash: &FileHash) {
        self.unfound.remove(hash);
        for count in self.shards.values_mut() {
            count.lacked.remove(hash);
        }
    }

    /// All nodes of this search have responded that they do not have the file.
    pub(super) fn on_unfound(&mut self, hash: FileHash) {
        self.unfound.insert(hash);
    }

    pub(super) fn hashes(&self) -> BTreeSet<FileHash> {
        self.shards.values().flat_map(|count| count.lacked.keys().copied()).collect()
    }

    pub(super) fn has_counted(&self, shard: ShardId) -> bool {
        self.shards.get(&shard).is_some_and(|count| count.version > 0)
    }

    /// What the cluster needs to know of it.
    pub(super) fn report(&self) -> FileCount {
        let shards = self.shards.iter().map(|(shard, CountedShard { version, bytes, lacked })| {
            let mut files = ShardFiles { version: *version, bytes: *bytes, ..ShardFiles::default() };
            for (hash, bytes) in lacked {
                if self.unfound.contains(hash) {
                    files.unfound += 1;
                } else {
                    files.missing += 1;
                    files.missing_bytes += bytes;
                }
            }
            (MetaRow::shard_group(*shard).0, files)
        });
        FileCount {
            shards: shards.collect(),
            searched: self.searched.clone(),
            unneeded_bytes: self.unneeded_bytes,
            is_out_of_room: self.is_out_of_room,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: FileHash = FileHash([1; 32]);
    const B: FileHash = FileHash([2; 32]);

    fn lacking(version: u64, files: &[FileHash]) -> Option<CountedShard> {
        Some(CountedShard { version, bytes: 100, lacked: files.iter().map(|hash| (*hash, 10)).collect() })
    }

    /// Version, missing and unfound files of each shard.
    fn reported(missing: &MissingFiles) -> Vec<(u64, u64, u64)> {
        missing.report().shards.values().map(|files| (files.version, files.missing, files.unfound)).collect()
    }

    #[test]
    fn a_shard_that_cannot_be_read_keeps_its_count_and_hides_no_other() {
        let mut missing = MissingFiles::default();
        missing.on_count(5, vec![(ShardId(0), lacking(5, &[A]))]);
        assert_eq!(missing.version, 5);
        missing.on_count(6, vec![(ShardId(0), None), (ShardId(1), lacking(6, &[A, B])), (ShardId(2), None)]);
        assert_eq!(reported(&missing), [(5, 1, 0), (6, 2, 0)]);
        assert_eq!((missing.version, missing.hashes().len(), missing.has_counted(ShardId(2))), (0, 2, false));
        missing.on_stored(&A);
        assert_eq!(reported(&missing), [(5, 0, 0), (6, 1, 0)]);
        missing.on_count(7, vec![(ShardId(1), lacking(0, &[B]))]);
        assert_eq!(reported(&missing), [(6, 1, 0)], "one has moved away, the other's rows are stale");
    }

    #[test]
    fn a_file_is_unfound_until_another_node_can_be_asked() {
        let mut missing = MissingFiles::default();
        missing.on_count(5, vec![(ShardId(0), lacking(5, &[A, B]))]);
        missing.begin_search([1, 2].into());
        missing.on_unfound(A);
        missing.on_count(6, vec![(ShardId(0), lacking(6, &[A, B]))]);
        let order: Vec<FileHash> =
            missing.begin_search([1].into()).iter().map(|(file, _)| file.hash).collect();
        assert_eq!((order, reported(&missing)), (vec![B, A], vec![(6, 1, 1)]));
        missing.begin_search([1, 3].into());
        assert_eq!(reported(&missing), [(6, 2, 0)]);
    }
}
