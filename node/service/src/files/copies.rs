//! Gets files that this node should have: from an upload that arrived here too, or from another node.

use std::collections::HashSet;
use std::io::Write;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use madang_model::id::FileId;
use madang_model::row::{FileHash, StoredFile};
use parking_lot::Mutex;
use tokio::sync::Semaphore;

use super::wire::{FileReply, FileRequest};
use super::{COPIES_AT_ONCE, FilesError, FilesShared};

/// The files that are being fetched.
pub(super) struct CopyJobs {
    running: Mutex<HashSet<FileHash>>,
    places: Semaphore,
}

impl Default for CopyJobs {
    fn default() -> Self {
        Self { running: Mutex::default(), places: Semaphore::new(COPIES_AT_ONCE) }
    }
}

/// Marks a file as being fetched, until it is dropped.
struct CopyJob {
    files: Arc<FilesShared>,
    hash: FileHash,
}

impl Drop for CopyJob {
    fn drop(&mut self) {
        self.files.copies.running.lock().remove(&self.hash);
    }
}

impl FilesShared {
    /// Whether this node has the file. If not, begins to get it, unless that has begun before.
    pub(super) async fn keep(
        self: Arc<Self>,
        stored: StoredFile,
        upload: Option<FileId>,
        from: Vec<u64>,
    ) -> Result<FileReply, FilesError> {
        if self.blocking(move |store| Ok(store.renew(&stored.hash))).await? {
            return Ok(FileReply::Done);
        }
        self.blocking(move |store| Ok(store.check_space(stored.bytes)?)).await?;
        if self.copies.running.lock().insert(stored.hash) {
            let job = CopyJob { files: Arc::clone(&self), hash: stored.hash };
            tokio::spawn(async move {
                if let Err(error) = job.files.get(stored, upload, &from).await {
                    tracing::warn!(hash = %stored.hash, %error, "a file could not be fetched yet");
                }
            });
        }
        Ok(FileReply::Working)
    }

    async fn get(
        self: &Arc<Self>,
        stored: StoredFile,
        upload: Option<FileId>,
        from: &[u64],
    ) -> Result<(), FilesError> {
        let StoredFile { hash, bytes } = stored;
        if let Some(file) = upload {
            let kept = self.working(move |store| {
                let is_whole = store.upload(&file)?.is_some_and(|upload| upload.bytes == bytes);
                // Other bytes stay until the reconciler finds that nobody names them.
                Ok(is_whole && store.keep(&store.upload_path(&file))?.hash == hash)
            });
            if kept.await? {
                return Ok(());
            }
        }
        if self.fetch(stored, from).await? {
            return Ok(());
        }
        Err(FilesError::Unavailable { why: "no node that can be reached has the file".to_owned() })
    }

    /// Fetches a file from the first of these nodes that has it; false: all have responded that they do not. Errors: the
    /// last copy that broke off.
    pub(super) async fn fetch(
        self: &Arc<Self>,
        stored: StoredFile,
        from: &[u64],
    ) -> Result<bool, FilesError> {
        let (me, mut outcome) = (self.cluster.node_id(), Ok(false));
        // Never closed.
        let _place = self.copies.places.acquire().await;
        for node in from.iter().filter(|node| **node != me) {
            self.blocking(move |store| Ok(store.check_space(stored.bytes)?)).await?;
            let copy = self.store.scratch().join(format!("{}.{:08x}", stored.hash, rand::random::<u32>()));
            let fetched = self.fetch_from(*node, stored, copy.clone()).await;
            let _ = self.blocking(move |_| Ok(std::fs::remove_file(&copy))).await;
            match fetched {
                Ok(true) => {
                    self.counters.copied.fetch_add(1, Ordering::Relaxed);
                    return Ok(true);
                }
                Ok(false) => {}
                Err(error) => {
                    tracing::debug!(node, hash = %stored.hash, %error, "a copy broke off");
                    outcome = Err(error);
                }
            }
        }
        outcome
    }

    /// Copies a file from another node by way of `copied`; false: the node does not have it.
    async fn fetch_from(
        self: &Arc<Self>,
        node: u64,
        stored: StoredFile,
        copied: PathBuf,
    ) -> Result<bool, FilesError> {
        let StoredFile { hash, bytes } = stored;
        let mut at = 0;
        while at < bytes || at == 0 {
            let reply = self.ask(node, FileRequest::Read { hash, at }).await;
            let part = match reply {
                Ok(FileReply::Part(Some(part))) if bytes == 0 || !part.is_empty() => part,
                other => return other.map(|_| false),
            };
            at += part.len() as u64;
            let path = copied.clone();
            self.working(move |store| {
                store.check_space(part.len() as u64)?;
                let file = std::fs::OpenOptions::new().create(true).append(true).open(&path);
                let written = file.and_then(|mut file| file.write_all(&part));
                written.map_err(|error| FilesError::Unavailable { why: error.to_string() })
            })
            .await?;
            if bytes == 0 {
                break;
            }
        }
        self.working(move |store| Ok(store.keep(&copied)?.hash == hash)).await
    }
}
