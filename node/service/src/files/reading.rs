//! Reads files on any node: from its disk, from the bucket, or from another node.

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use madang_model::id::ShardId;
use madang_model::row::StoredFile;

use super::bucket::ReadFromBucket;
use super::part_cache::PartCache;
use super::wire::{FileReply, FileRequest};
use super::{ClusterFiles, FilesError, FilesShared, PART_BYTES};

/// Reads a range of a file, while it is used.
pub struct FileReader {
    files: Arc<FilesShared>,
    /// The shard whose rows name the file.
    shard: ShardId,
    stored: StoredFile,
    at: u64,
    to: u64,
    /// Read when the file was opened.
    first: Option<Bytes>,
    /// The rest comes from the bucket.
    stream: Option<ReadFromBucket>,
    /// Another node had the last part.
    is_elsewhere: bool,
    cache: Option<PartCache>,
}

impl ClusterFiles {
    /// Opens a range of a file that `shard` names. Errors: it cannot be read now.
    pub(crate) async fn open(
        &self,
        shard: ShardId,
        stored: StoredFile,
        range: Range<u64>,
        cache: Option<PartCache>,
    ) -> Result<FileReader, FilesError> {
        let files = Arc::clone(&self.0);
        let (at, to) = (range.start, range.end);
        let cache = cache.filter(|_| PartCache::takes(stored));
        let mut reader = FileReader {
            files,
            shard,
            stored,
            at,
            to,
            first: None,
            stream: None,
            is_elsewhere: false,
            cache,
        };
        reader.first = reader.next().await?;
        Ok(reader)
    }
}

impl FileReader {
    /// The next bytes, some hundred kilobytes at most; `None`: that was all.
    pub async fn next(&mut self) -> Result<Option<Bytes>, FilesError> {
        if let Some(first) = self.first.take() {
            return Ok(Some(first));
        }
        if self.at >= self.to {
            return Ok(None);
        }
        let mut part = self.part().await?;
        part.truncate(usize::try_from(self.to - self.at).unwrap_or(usize::MAX));
        if part.is_empty() {
            let why = format!("the stored file {} is shorter than it should be", self.stored.hash);
            return Err(FilesError::Unavailable { why });
        }
        self.at += part.len() as u64;
        self.files.counters.read_bytes.fetch_add(part.len() as u64, Ordering::Relaxed);
        Ok(Some(part))
    }

    async fn part(&mut self) -> Result<Bytes, FilesError> {
        // An open stream cannot skip a part.
        let cache = self.cache.as_ref().filter(|_| self.stream.is_none());
        if let Some(part) = cache.and_then(|cache| cache.get(self.stored, self.at)) {
            return Ok(part);
        }
        let part = self.stored_part().await?;
        if let Some(cache) = self.cache.as_ref().filter(|_| !part.is_empty()) {
            cache.keep(self.stored, self.at, &part);
        }
        Ok(part)
    }

    async fn stored_part(&mut self) -> Result<Bytes, FilesError> {
        if let Some(stream) = &mut self.stream {
            return self.files.noted(stream.next().await);
        }
        if let Some(part) = self.files.read_here(self.stored, self.at).await? {
            return Ok(part);
        }
        if self.is_elsewhere
            && let Ok(part) = self.files.read_elsewhere(self.shard, self.stored, self.at).await
        {
            return Ok(part);
        }
        let failure = match self.bucket_part().await {
            Ok(Some(part)) => return Ok(part),
            Ok(None) => None,
            Err(error) => Some(error),
        };
        // Not in the bucket yet, or the store does not answer: the node that took the file in may have it.
        let part = self.files.read_elsewhere(self.shard, self.stored, self.at).await;
        self.is_elsewhere = part.is_ok();
        part.map_err(|error| failure.unwrap_or(error))
    }

    async fn bucket_part(&mut self) -> Result<Option<Bytes>, FilesError> {
        if self.stored.bytes <= PART_BYTES as u64 {
            let whole = self.files.read_small(self.stored).await?;
            return Ok(
                whole.map(|whole| whole.slice(usize::try_from(self.at).unwrap_or(0).min(whole.len())..))
            );
        }
        let Some(mut stream) = self.files.read_bucket(self.stored, self.at..self.to).await? else {
            return Ok(None);
        };
        let part = self.files.noted(stream.next().await)?;
        self.stream = Some(stream);
        Ok(Some(part))
    }
}

impl FilesShared {
    async fn read_elsewhere(
        self: &Arc<Self>,
        shard: ShardId,
        stored: StoredFile,
        at: u64,
    ) -> Result<Bytes, FilesError> {
        let hash = stored.hash;
        let (me, nodes) = (self.cluster.node_id(), self.and_all_others(self.holders_of(shard).0));
        for node in nodes.into_iter().filter(|node| *node != me) {
            if let Ok(FileReply::Part(Some(part))) = self.ask(node, FileRequest::Read { hash, at }).await {
                return Ok(part);
            }
        }
        Err(FilesError::Unavailable { why: "no node that can be reached has the file".to_owned() })
    }

    /// A part from this node's disk; `None`: it does not have the file.
    pub(super) async fn read_here(&self, stored: StoredFile, at: u64) -> Result<Option<Bytes>, FilesError> {
        self.blocking(move |store| Ok(store.read(&stored.hash, at, PART_BYTES)?.map(Bytes::from))).await
    }
}
