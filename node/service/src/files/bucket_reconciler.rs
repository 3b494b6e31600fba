//! Moves this node's files into the bucket, and removes objects there that neither a room nor a user names.
//!
//! Every file on a disk is moved after a while: new ones, which are in the bucket already, and those from before there
//! was one. It leaves the disk only after the store has said that it has it. So a file that is uploaded in the moment
//! in which an older object of the same name is removed comes back.
//!
//! One node removes objects: the one that leads the first shard. It compares the bucket with the rows of all shards
//! (`unnamed_objects`), and leaves what no node knows (`known_objects`).

use std::collections::HashSet;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use futures_util::StreamExt;
use madang_cluster::Freshness;
use madang_model::row::StoredFile;

use super::bucket::FilesInBucket;
use super::known_objects::{ObjectVersion, UnknownObjects};
use super::named_files::NamedFiles;
use super::reconciler::{pause_after, short};
use super::unnamed_objects::{OBJECTS_MAX, UnnamedObjects};
use super::{FilesError, FilesShared};

/// How often the disk is looked through at most …
const EVERY_MIN: Duration = Duration::from_millis(100);
/// … and at least.
const EVERY_MAX: Duration = Duration::from_secs(60);
const _: () = assert!(EVERY_MIN.as_millis() <= EVERY_MAX.as_millis());
/// About how many objects the nodes are asked for at once.
const ASKED_AT_ONCE: usize = 10_000;

/// Moves files into the bucket until nobody else uses them.
pub(super) async fn run(files: Weak<FilesShared>) {
    if let Some(shared) = files.upgrade()
        && let Some(to) = &shared.bucket
        && let Err(error) = shared.noted(to.options.bucket.check().await)
    {
        tracing::error!(%error, "files cannot be stored: look at the settings `files.s3_…`, and at the store");
    }
    loop {
        let Some(shared) = files.upgrade() else { return };
        let Some(to) = &shared.bucket else { return };
        let wait = to.options.local_for.clamp(EVERY_MIN, EVERY_MAX);
        if let Err(error) = shared.move_files(to).await {
            tracing::warn!(%error, "files wait on this node until they can be moved to the store");
        }
        drop(shared);
        tokio::time::sleep(wait).await;
    }
}

/// Removes objects that nobody names until nobody else uses the files.
pub(super) async fn run_sweeper(files: Weak<FilesShared>) {
    let mut unnamed = UnnamedObjects::default();
    loop {
        let Some(shared) = files.upgrade() else { return };
        let Some(from) = &shared.bucket else { return };
        let cluster = &shared.cluster;
        let wait = if cluster.slots().all().next().is_some_and(|first| cluster.leads(first)) {
            let swept = shared.sweep(from, &mut unnamed).await;
            let files = swept
                .inspect_err(|error| tracing::info!(%error, "the store is compared with the rows later"));
            from.options.unnamed_for.max(EVERY_MIN).max(pause_after(files.unwrap_or(0)))
        } else {
            unnamed = UnnamedObjects::default();
            // A new leader soon notes the objects that rows name: it could not remove one that is deleted before.
            from.options.unnamed_for.clamp(EVERY_MIN, EVERY_MAX)
        };
        drop(shared);
        tokio::time::sleep(wait).await;
    }
}

impl FilesShared {
    /// Moves what can be moved. Errors: the store failed, or else the last file that could not be moved.
    async fn move_files(self: &Arc<Self>, to: &FilesInBucket) -> Result<(), FilesError> {
        self.remove_old_uploads().await?;
        let (mut waiting, mut moved) = (0, Ok(()));
        for folder in 0..=u8::MAX {
            waiting += self.files_to_move(to, folder).await?.len() as u64;
        }
        self.counters.waiting.store(waiting, Ordering::Relaxed);
        for folder in 0..=u8::MAX {
            for stored in self.files_to_move(to, folder).await? {
                if let Err(error) = self.move_file(to, stored).await {
                    moved = Err(self.unless_store_is_down(to, error).await?);
                    continue;
                }
                waiting = waiting.saturating_sub(1);
                self.counters.waiting.store(waiting, Ordering::Relaxed);
            }
        }
        moved
    }

    /// Returns an error that concerns one file, and so must hold up no other. Errors: the whole store fails.
    async fn unless_store_is_down(
        &self,
        at: &FilesInBucket,
        error: FilesError,
    ) -> Result<FilesError, FilesError> {
        let is_down = matches!(error, FilesError::Store { .. }) && at.options.bucket.check().await.is_err();
        if is_down { Err(error) } else { Ok(error) }
    }

    async fn files_to_move(&self, to: &FilesInBucket, folder: u8) -> Result<Vec<StoredFile>, FilesError> {
        let local_for = to.options.local_for;
        self.blocking(move |store| {
            let files = store.list(folder)?.into_iter().filter(|file| file.age >= local_for);
            // Not those that are known to be damaged.
            Ok(files.map(|file| file.stored).filter(|stored| store.has(&stored.hash)).collect())
        })
        .await
    }

    async fn move_file(self: &Arc<Self>, to: &FilesInBucket, stored: StoredFile) -> Result<(), FilesError> {
        let (begun, hash) = (Instant::now(), stored.hash);
        let found = self.noted(to.options.bucket.find(&hash.to_string()).await)?;
        if let Some(object) = found.filter(|object| object.bytes == stored.bytes) {
            self.note_object(ObjectVersion { hash, stored_at_ms: object.stored_at_ms }).await;
        } else {
            self.put(stored).await?;
            self.note_stored(hash).await;
            // Uploads and downloads have half of the line to themselves.
            tokio::time::sleep(begun.elapsed()).await;
        }
        let local_for = to.options.local_for;
        self.blocking(move |store| Ok(store.remove_older(&hash, local_for)?)).await
    }

    /// Returns how many files the rows name.
    async fn sweep(
        self: &Arc<Self>,
        from: &FilesInBucket,
        unnamed: &mut UnnamedObjects,
    ) -> Result<usize, FilesError> {
        // First the rows, then the bucket: what is uploaded in between counts as unnamed only for now.
        let (now, named) = (Instant::now(), self.named_files().await?);
        let found = self.own_unnamed_objects(from, &named).await?;
        let found = found.into_iter().map(|object| (object.hash, object.stored_at_ms)).collect();
        let mut swept = Ok(named.len());
        for (hash, stored_at_ms) in unnamed.compare(found, now, from.options.unnamed_for) {
            if let Err(error) = self.remove_object(from, &hash.to_string(), stored_at_ms).await {
                swept = Err(self.unless_store_is_down(from, error).await?);
            }
        }
        swept
    }

    /// Goes through the bucket, and notes the named objects as known. Returns known ones that are not named.
    async fn own_unnamed_objects(
        self: &Arc<Self>,
        from: &FilesInBucket,
        named: &HashSet<u64>,
    ) -> Result<Vec<ObjectVersion>, FilesError> {
        let known = self.blocking(|store| Ok(store.known_objects()?)).await?;
        let mut found = Vec::new();
        let mut unknown = UnknownObjects::default();
        let mut portions = from.options.bucket.list().chunks(ASKED_AT_ONCE);
        while found.len() < OBJECTS_MAX
            && let Some(portion) = portions.next().await
        {
            let (mut new_marks, mut asked) = (Vec::new(), Vec::new());
            for object in portion {
                let Some(object) = ObjectVersion::of(&self.noted(object)?) else { continue };
                match (named.contains(&short(&object.hash)), known.contains(&object.mark())) {
                    (true, true) => {}
                    (true, false) => new_marks.push(object.mark()),
                    (false, true) => found.push(object),
                    (false, false) => asked.push(object),
                }
            }
            // A full disk must not keep deleted files in the bucket.
            if let Err(error) = self.blocking(move |store| Ok(store.add_known_objects(&new_marks)?)).await {
                tracing::debug!(%error, "named objects are noted as known later");
            }
            found.extend(self.known_anywhere(asked, &mut unknown).await);
        }
        self.report_unknown(unknown).await;
        Ok(found)
    }

    /// Leaves an object that was stored again meanwhile.
    async fn remove_object(
        &self,
        from: &FilesInBucket,
        name: &str,
        stored_at_ms: i64,
    ) -> Result<(), FilesError> {
        let object = self.noted(from.options.bucket.find(name).await)?;
        if object.is_some_and(|object| object.stored_at_ms == stored_at_ms) {
            self.noted(from.options.bucket.remove(name).await)?;
            self.counters.removed.fetch_add(1, Ordering::Relaxed);
        }
        Ok(())
    }

    /// The files that any room or user of the cluster names.
    async fn named_files(&self) -> Result<HashSet<u64>, FilesError> {
        let (mut named, slots) = (HashSet::new(), self.cluster.slots());
        for shard in slots.all() {
            let reader = self.cluster.reader(shard).await?;
            if reader.freshness() != Freshness::Current {
                return Err(FilesError::Unavailable { why: "a shard has no leader".to_owned() });
            }
            let mut files = NamedFiles::new(reader.uncached(), slots);
            while let Some(stored) = files.next().await? {
                named.extend(stored.iter().map(|stored| short(&stored.hash)));
            }
        }
        Ok(named)
    }
}
