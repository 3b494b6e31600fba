//! Keeps this node's files in step with the rows that it holds: fetches what is missing, such as after a shard has
//! moved here or the disk was replaced, and removes what neither a room nor a user names.
//!
//! A file is removed only after every look for an hour has found that no row names it and no other node lacks it: a
//! row may be about to name it, or its shard has just moved away. A look counts only if all rows that it read were
//! current, and all other nodes have compared their own files since the shards last moved.

use std::collections::{BTreeSet, HashSet};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use madang_cluster::Freshness;
use madang_model::id::ShardId;
use madang_model::row::{FileHash, StoredFile};

use super::named_files::NamedFiles;
use super::wire::{FileReply, FileRequest};
use super::{FilesError, FilesShared, MissingFiles};
use crate::splits;

/// How soon the files are compared with the rows again after a start or a change of the nodes. At first the
/// shards may have no leader yet, nor other nodes be linked.
const SOON: Duration = Duration::from_secs(1);
/// How often they are compared later. The time doubles from one comparison to the next until then.
const EVERY: Duration = Duration::from_secs(60);
/// For how long a file or an upload must have been found unneeded until it is removed.
pub const REMOVED_AFTER: Duration = Duration::from_secs(3600);
/// Uploads to which nothing was added for so long are removed.
const UPLOAD_IDLE_MAX: Duration = Duration::from_secs(24 * 3600);

/// Runs until nobody else uses the files.
pub(super) async fn run(files: Weak<FilesShared>) {
    let mut wait = SOON;
    loop {
        let Some(shared) = files.upgrade() else { return };
        // Taken before the round, which may miss what changes while it runs.
        let (mut meta, mut peers) = (shared.cluster.meta(), shared.cluster.peers());
        meta.mark_unchanged();
        peers.mark_unchanged();
        if let Err(error) = shared.round().await {
            tracing::debug!(%error, "the files of this node are compared later");
        }
        drop(shared);
        // A shard may have moved here, or a node that has a missing file is back.
        let changed = async {
            tokio::select! {
                _ = meta.changed() => {}
                _ = peers.changed() => {}
            }
        };
        let is_quiet = tokio::time::timeout(wait, changed).await.is_err();
        wait = if is_quiet { EVERY.min(wait * 2) } else { SOON };
        tokio::time::sleep(SOON).await;
    }
}

impl FilesShared {
    async fn round(self: &Arc<Self>) -> Result<(), FilesError> {
        let read_at = Instant::now();
        let meta = Arc::clone(&self.cluster.meta().borrow());
        let (mut needed, mut missing, mut is_current) = (HashSet::new(), Vec::new(), true);
        let slots = self.cluster.slots();
        // A replica may not be open yet. The rows are read on another node then.
        let is_held = |shard: &ShardId| {
            self.cluster.holds(*shard) || splits::holders(&meta, *shard).contains(&self.cluster.node_id())
        };
        let held: Vec<ShardId> = slots.all().filter(is_held).collect();
        // All at once, so that their barriers share messages.
        let readers = join_all(held.iter().map(|shard| self.cluster.reader(*shard))).await;
        for (shard, reader) in held.into_iter().zip(readers) {
            let (reader, holders) = (reader?, splits::holders(&meta, shard));
            is_current &= reader.freshness() == Freshness::Current;
            let mut named = NamedFiles::new(reader, slots, self.cluster.format_version());
            while let Some(stored) = named.next().await? {
                if stored.is_empty() {
                    continue;
                }
                needed.extend(stored.iter().map(|stored| short(&stored.hash)));
                let lacking = self.blocking(move |store| {
                    Ok(stored.into_iter().filter(|stored| !store.has(&stored.hash)).collect::<Vec<_>>())
                });
                missing.extend(lacking.await?.into_iter().map(|stored| (stored, holders.clone())));
            }
        }
        let lacked = missing.iter().map(|(stored, _)| stored.hash).collect();
        let version = if is_current { meta.version } else { 0 };
        *self.missing.lock() = MissingFiles { version, files: lacked };
        self.count_missing();
        self.fetch_missing(missing).await;
        self.remove_old_uploads().await?;
        if is_current { self.remove_unneeded(needed, read_at).await } else { Ok(()) }
    }

    /// Removes uploads that nobody continues.
    pub(super) async fn remove_old_uploads(&self) -> Result<(), FilesError> {
        self.blocking(|store| Ok(store.remove_old_uploads(UPLOAD_IDLE_MAX, REMOVED_AFTER)?)).await
    }

    async fn fetch_missing(self: &Arc<Self>, missing: Vec<(StoredFile, Vec<u64>)>) {
        for (stored, holders) in missing {
            if let Err(error) = self.fetch(stored, &self.and_all_others(holders)).await {
                tracing::debug!(hash = %stored.hash, %error, "a file is still missing");
                continue;
            }
            self.missing.lock().files.remove(&stored.hash);
            self.count_missing();
        }
    }

    fn count_missing(&self) {
        self.counters.missing.store(self.missing.lock().files.len() as u64, Ordering::Relaxed);
    }

    /// Removes files that no row of this node named at `read_at`, and no other node lacks.
    async fn remove_unneeded(
        self: &Arc<Self>,
        needed: HashSet<u64>,
        read_at: Instant,
    ) -> Result<(), FilesError> {
        let meta = Arc::clone(&self.cluster.meta().borrow());
        let others: Vec<u64> = meta.peers_of(self.cluster.node_id()).map(|(node, _)| node).collect();
        let replies = self.ask_all(&others, &FileRequest::Compared).await;
        let Some(lacked) = lacked_elsewhere(replies, meta.version) else { return Ok(()) };
        let after = self.removed_after;
        let removed = self.blocking(move |store| {
            let mut unneeded = Vec::new();
            for folder in 0..=u8::MAX {
                let hashes = store.list(folder)?.into_iter().map(|file| file.stored.hash);
                unneeded
                    .extend(hashes.filter(|hash| !needed.contains(&short(hash)) && !lacked.contains(hash)));
            }
            Ok(store.remove_unneeded(&unneeded, read_at, after)?)
        });
        self.counters.removed.fetch_add(removed.await?, Ordering::Relaxed);
        Ok(())
    }
}

/// The files that other nodes still lack. `None`: one does not answer, or has not compared its files with current rows
/// since this version of META.
fn lacked_elsewhere(
    replies: Vec<(u64, Result<FileReply, FilesError>)>,
    version: u64,
) -> Option<BTreeSet<FileHash>> {
    let mut lacked = BTreeSet::new();
    for (_, reply) in replies {
        match reply {
            Ok(FileReply::Compared { version: seen, missing }) if seen >= version => lacked.extend(missing),
            _ => return None,
        }
    }
    Some(lacked)
}

/// The beginning of a hash. Two files that share it only keep each other longer.
pub(super) fn short(hash: &FileHash) -> u64 {
    hash.0.iter().take(8).fold(0, |short, byte| short << 8 | u64::from(*byte))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_that_has_not_looked_since_shards_moved_may_lack_anything() {
        let file = FileHash([1; 32]);
        let compared = |version, missing| Ok(FileReply::Compared { version, missing });
        for (reply, expected) in [
            (compared(7, vec![]), Some([].into())),
            (compared(8, vec![file]), Some([file].into())),
            (compared(6, vec![]), None),
            // It has just started, or its rows were stale.
            (compared(0, vec![]), None),
            (Err(FilesError::Unavailable { why: "no link".to_owned() }), None),
        ] {
            assert_eq!(lacked_elsewhere(vec![(2, compared(7, vec![])), (3, reply)], 7), expected);
        }
    }
}
