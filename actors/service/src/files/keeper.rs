//! Keeps this node's files in step with the rows that it holds: fetches what is missing, such as after a shard has
//! moved here or the disk was replaced, and removes what neither a room nor a user names.
//!
//! A file is removed only an hour after it was stored, since a row may be about to name it, and only while
//! all other nodes say that they do not need it: it may belong to a shard that has just moved away. None is
//! removed in the first hour after a start: until the log is replayed, this node's rows lack the newest files.

use std::collections::{BTreeSet, HashSet};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use madang_cluster::Freshness;
use madang_model::row::{FileHash, StoredFile};
use madang_rules::meta::MetaRow;

use super::named_files::NamedFiles;
use super::wire::{FileReply, FileRequest};
use super::{FilesError, FilesShared, MissingFiles};

/// How soon the files are compared with the rows again after a start or a change of the nodes. At first the
/// shards may have no leader yet, nor other nodes be linked.
const SOON: Duration = Duration::from_secs(1);
/// How often they are compared later. The time doubles from one comparison to the next until then.
const EVERY: Duration = Duration::from_secs(60);
/// Files that were stored more recently are not removed, and none so soon after a start.
const REMOVED_AFTER: Duration = Duration::from_secs(3600);
/// Uploads to which nothing was added for so long are removed.
pub(super) const UPLOAD_IDLE_MAX: Duration = Duration::from_secs(24 * 3600);

/// Runs until nobody else uses the files.
pub(super) async fn run(files: Weak<FilesShared>) {
    let (started, mut wait) = (Instant::now(), SOON);
    loop {
        let Some(shared) = files.upgrade() else { return };
        // Taken before the round, which may miss what changes while it runs.
        let (mut meta, mut peers) = (shared.cluster.meta(), shared.cluster.peers());
        meta.mark_unchanged();
        peers.mark_unchanged();
        if let Err(error) = shared.round(started).await {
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
    async fn round(self: &Arc<Self>, started: Instant) -> Result<(), FilesError> {
        let read_at = Instant::now();
        let version = self.cluster.meta().borrow().version;
        let mut may_remove = started.elapsed() >= REMOVED_AFTER;
        let (mut needed, mut missing) = (HashSet::new(), Vec::new());
        for shard in self.cluster.slots().all().filter(|shard| self.cluster.holds(*shard)) {
            let reader = self.cluster.reader(shard).await?;
            may_remove &= reader.freshness() == Freshness::Current;
            let mut named = NamedFiles::new(reader, self.cluster.format_version());
            while let Some(stored) = named.next().await? {
                needed.extend(stored.iter().map(|stored| short(&stored.hash)));
                let holders = self.cluster.meta().borrow().holders(MetaRow::shard_group(shard));
                let lacking = self.blocking(move |store| {
                    Ok(stored.into_iter().filter(|stored| !store.has(&stored.hash)).collect::<Vec<_>>())
                });
                missing.extend(lacking.await?.into_iter().map(|stored| (stored, holders.clone())));
            }
        }
        let lacked = missing.iter().map(|(stored, _)| stored.hash).collect();
        *self.missing.lock() = MissingFiles { version, files: lacked };
        self.count_missing();
        self.fetch_missing(missing).await;
        if may_remove { self.remove_unneeded(&needed, read_at).await } else { Ok(()) }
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
        needed: &HashSet<u64>,
        read_at: Instant,
    ) -> Result<(), FilesError> {
        self.blocking(|store| Ok(store.remove_old_uploads(UPLOAD_IDLE_MAX)?)).await?;
        let Some(lacked) = self.lacked_elsewhere().await else { return Ok(()) };
        for folder in 0..=u8::MAX {
            let files = self.blocking(move |store| Ok(store.list(folder)?)).await?;
            // Fetching what was missing may have taken hours.
            let removed_after = REMOVED_AFTER + read_at.elapsed();
            for file in files.into_iter().filter(|file| file.age >= removed_after) {
                let hash = file.stored.hash;
                if !needed.contains(&short(&hash)) && !lacked.contains(&hash) {
                    // An upload may have renewed it since it was listed.
                    self.blocking(move |store| Ok(store.remove_older(&hash, removed_after)?)).await?;
                    self.counters.removed.fetch_add(1, Ordering::Relaxed);
                }
            }
        }
        Ok(())
    }

    /// The files that other nodes still lack. `None`: not all of them can be asked.
    async fn lacked_elsewhere(self: &Arc<Self>) -> Option<BTreeSet<FileHash>> {
        let me = self.cluster.node_id();
        let others: Vec<u64> = self.cluster.meta().borrow().peers_of(me).map(|(node, _)| node).collect();
        let mut lacked = BTreeSet::new();
        for (_, reply) in self.ask_all(&others, &FileRequest::Missing).await {
            let Ok(FileReply::Missing(files)) = reply else { return None };
            lacked.extend(files);
        }
        Some(lacked)
    }
}

/// The beginning of a hash. Two files that share it only keep each other longer.
pub(super) fn short(hash: &FileHash) -> u64 {
    hash.0.iter().take(8).fold(0, |short, byte| short << 8 | u64::from(*byte))
}
