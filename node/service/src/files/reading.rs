//! Reads files on any node: from its disk, or else part by part from `fetches`, some parts ahead of the client.

use std::collections::VecDeque;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use futures_util::FutureExt;
use madang_model::id::ShardId;
use madang_model::row::{FileHash, StoredFile};
use sha2::{Digest, Sha256};

use super::bucket::check_hash;
use super::fetches::{PartFetch, PartFetcher};
use super::jobs::has_failed;
use super::part_cache::PartCache;
use super::transfer::TransferDirection;
use super::{ClusterFiles, FilesError, FilesShared, PART_BYTES};

/// How many parts a reader fetches at a time until it has had to wait.
const FIRST_PARTS: usize = 4;

/// Reads a range of a file, while it is used.
pub struct FileReader {
    fetcher: PartFetcher,
    at: u64,
    to: u64,
    /// Read when the file was opened.
    first: Option<Bytes>,
    /// The last part that was fetched. `None`: the file has been on this node's disk so far.
    last: Option<PartFetch>,
    /// The parts that follow it.
    ahead: VecDeque<PartFetch>,
    /// Grows whenever the client has to wait, so a slow client takes little memory.
    parts_max: usize,
    /// For a whole file that may come from the bucket: its hash so far.
    hash: Option<Sha256>,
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
        let mut reader = FileReader {
            fetcher: PartFetcher { files: Arc::clone(&self.0), shard, stored, cache, node: None },
            at: range.start,
            to: range.end,
            first: None,
            last: None,
            ahead: VecDeque::new(),
            parts_max: FIRST_PARTS,
            hash: None,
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
            let why = format!("the stored file {} is shorter than it should be", self.fetcher.stored.hash);
            return Err(FilesError::Unavailable { why });
        }
        self.at += part.len() as u64;
        self.verify(&part)?;
        self.fetcher.files.counters.read_bytes.fetch_add(part.len() as u64, Ordering::Relaxed);
        Ok(Some(part))
    }

    async fn part(&mut self) -> Result<Bytes, FilesError> {
        if self.last.is_none() {
            let (files, stored) = (&self.fetcher.files, self.fetcher.stored);
            if let Some(part) = files.read_here(stored.hash, self.at, PART_BYTES).await? {
                return Ok(part);
            }
            if files.bucket.is_none() {
                self.fetcher.node = self.fetcher.nodes().first().copied();
            } else if (self.at, self.to) == (0, stored.bytes) && stored.bytes > PART_BYTES as u64 {
                self.hash = Some(Sha256::new());
            }
        }
        let skipped = self.at % PART_BYTES as u64;
        let start = self.at - skipped;
        // What has failed before it was needed may succeed now.
        let fetch = self.ahead.pop_front().filter(|fetch| !has_failed(fetch));
        let fetch = fetch.unwrap_or_else(|| self.fetcher.begin(start..self.to, None));
        self.read_ahead(start);
        self.parts_max += usize::from(fetch.clone().now_or_never().is_none());
        let part = fetch.clone().await?;
        self.last = Some(fetch);
        // The cache names no node, and a file may move into the bucket.
        if part.node.is_some() || self.fetcher.files.bucket.is_some() {
            self.fetcher.node = part.node;
        }
        Ok(part.bytes.slice(usize::try_from(skipped).unwrap_or(0).min(part.bytes.len())..))
    }

    /// Begins to fetch parts behind the one at `start`. Not from the bucket, which sends all in one response.
    fn read_ahead(&mut self, start: u64) {
        let (files, Some(node)) = (&self.fetcher.files, self.fetcher.node) else { return };
        let parts = self.parts_max.min(files.parts_at_once(node, TransferDirection::In));
        for at in (start..self.to).step_by(PART_BYTES).take(parts).skip(1 + self.ahead.len()) {
            let Ok(memory) = Arc::clone(&files.read_ahead).try_acquire_owned() else { return };
            self.ahead.push_back(self.fetcher.begin(at..self.to, Some(memory)));
        }
    }

    /// The last bytes of a whole file come only if all are what they should be.
    fn verify(&mut self, part: &[u8]) -> Result<(), FilesError> {
        let PartFetcher { files, stored, cache, .. } = &self.fetcher;
        if let Some(hash) = &mut self.hash {
            hash.update(part);
        }
        let Some(hash) = self.hash.take_if(|_| self.at == self.to) else { return Ok(()) };
        let checked = files.noted(check_hash(hash, &stored.hash));
        if let (Err(_), Some(cache)) = (&checked, cache) {
            cache.forget(*stored);
        }
        checked
    }
}

impl FilesShared {
    /// Bytes from this node's disk; `None`: it does not have the file.
    pub(super) async fn read_here(
        &self,
        hash: FileHash,
        at: u64,
        bytes_max: usize,
    ) -> Result<Option<Bytes>, FilesError> {
        self.blocking(move |store| Ok(store.read(&hash, at, bytes_max)?.map(Bytes::from))).await
    }
}
