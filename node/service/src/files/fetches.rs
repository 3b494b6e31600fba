//! Gets the parts of files that are not on this node's disk: from the cache, the bucket or another node. All who read a
//! part at the same time wait for one fetch. Parts begin at multiples of [`PART_BYTES`].

use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use futures_util::FutureExt;
use madang_model::id::ShardId;
use madang_model::row::StoredFile;
use parking_lot::Mutex;
use tokio::sync::OwnedSemaphorePermit;

use super::bucket::ReadFromBucket;
use super::jobs::FileJob;
use super::part_cache::PartCache;
use super::transfer::RemoteFile;
use super::{FilesError, FilesShared, PART_BYTES};

/// A part in memory.
#[derive(Default)]
pub(super) struct FetchedPart {
    pub(super) bytes: Bytes,
    /// The node that had it.
    pub(super) node: Option<u64>,
    /// The rest of the bucket's response, which the fetch of the next part takes.
    rest: Mutex<Option<ReadFromBucket>>,
    /// Its share of the memory for reading ahead.
    _memory: Option<OwnedSemaphorePermit>,
}

/// A part that is being fetched, or that a reader still has.
pub(super) type PartFetch = FileJob<Arc<FetchedPart>>;

/// Fetches the parts of one file.
#[derive(Clone)]
pub(super) struct PartFetcher {
    pub(super) files: Arc<FilesShared>,
    /// The shard whose rows name the file.
    pub(super) shard: ShardId,
    pub(super) stored: StoredFile,
    pub(super) cache: Option<PartCache>,
    /// The node to ask first, also before the bucket.
    pub(super) node: Option<u64>,
}

impl PartFetcher {
    /// Begins to fetch the first part of `wanted`, unless that has begun or the cache has it.
    pub(super) fn begin(&self, wanted: Range<u64>, memory: Option<OwnedSemaphorePermit>) -> PartFetch {
        let (at, key) = (wanted.start, (self.stored.hash, wanted.start));
        if let Some(fetch) = self.files.fetches.get(&key) {
            return fetch;
        }
        if let Some(bytes) = self.cache.as_ref().and_then(|cache| cache.get(self.stored, at)) {
            let part = FetchedPart { bytes, _memory: memory, ..FetchedPart::default() };
            return std::future::ready(Ok(Arc::new(part))).boxed().shared();
        }
        let this = self.clone();
        let fetch = async move {
            let part = FetchedPart { _memory: memory, ..this.fetch(wanted).await? };
            if let Some(cache) = &this.cache {
                cache.keep(this.stored, at, part.bytes.clone());
            }
            Ok(Arc::new(part))
        };
        self.files.fetches.join(key, fetch.boxed())
    }

    /// The other nodes, in the order in which they are asked.
    pub(super) fn nodes(&self) -> Vec<u64> {
        let files = &self.files;
        let mut nodes = files.and_all_others(files.nearest_first(files.holders_of(self.shard).0));
        nodes.retain(|node| *node != files.cluster.node_id());
        nodes
    }

    async fn fetch(&self, wanted: Range<u64>) -> Result<FetchedPart, FilesError> {
        let at = wanted.start;
        if let Some(node) = self.node
            && let Some(part) = self.read_node(node, at).await
        {
            return Ok(part);
        }
        let failure = match self.read_bucket(wanted).await {
            Ok(Some(part)) => return Ok(part),
            Ok(None) => {
                FilesError::Unavailable { why: "no node that can be reached has the file".to_owned() }
            }
            Err(error) => error,
        };
        // Not in the bucket yet, or the store does not answer: the node that prepared the file may have it.
        let mut nodes = self.nodes();
        nodes.sort_by_key(|node| Some(*node) == self.node);
        for node in nodes {
            if let Some(part) = self.read_node(node, at).await {
                return Ok(part);
            }
        }
        Err(failure)
    }

    async fn read_node(&self, node: u64, at: u64) -> Option<FetchedPart> {
        let part =
            self.files.begin_read(node, RemoteFile::Stored(self.stored.hash), at..self.stored.bytes).await;
        let bytes = part.await.ok()??;
        Some(FetchedPart { bytes, node: Some(node), ..FetchedPart::default() })
    }

    async fn read_bucket(&self, wanted: Range<u64>) -> Result<Option<FetchedPart>, FilesError> {
        let part = |bytes, rest| FetchedPart { bytes, rest: Mutex::new(rest), ..FetchedPart::default() };
        if self.stored.bytes <= PART_BYTES as u64 {
            return Ok(self.files.read_small(self.stored).await?.map(|whole| part(whole, None)));
        }
        // The store may have closed a response that waited long for its reader.
        if let Some(mut rest) = self.open_response(wanted.start)
            && let Ok(bytes) = rest.next().await
        {
            return Ok(Some(part(bytes, Some(rest))));
        }
        let end = wanted.end.next_multiple_of(PART_BYTES as u64).min(self.stored.bytes);
        let Some(mut rest) = self.files.read_bucket(self.stored, wanted.start..end).await? else {
            return Ok(None);
        };
        let bytes = self.files.noted(rest.next().await)?;
        Ok(Some(part(bytes, Some(rest))))
    }

    /// The response of the bucket that has brought the part before `at`, if it has more.
    fn open_response(&self, at: u64) -> Option<ReadFromBucket> {
        let before = self.files.fetches.get(&(self.stored.hash, at.checked_sub(PART_BYTES as u64)?))?;
        before.peek()?.as_ref().ok()?.rest.lock().take().filter(ReadFromBucket::has_more)
    }
}
