//! Puts files into the bucket that all nodes share, and reads them from there.

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use futures_util::StreamExt;
use madang_bucket::{Bucket, BucketError, BucketRead, BucketUpload, SILENCE_MAX};
use madang_model::row::{FileHash, StoredFile};
use madang_system::WorkClass;
use moka::sync::Cache;
use sha2::{Digest, Sha256};
use tokio::time::Instant;

use super::transfer::first_part_bytes;
use super::{FilesError, FilesShared};
use crate::destination::{Destination, RequestEnd, WindowLimits};

/// How many parts are put into the bucket at the same time. Each takes its memory.
const PUTS: WindowLimits = WindowLimits { first: 4, max: 16, timeout: SILENCE_MAX };
/// Files up to this size have places of their own: a part of a large one may take minutes.
const SMALL_PUT_BYTES_MAX: u64 = 1 << 20;
/// How long a part waits for the others.
const PUT_WAIT_MAX: Duration = Duration::from_secs(3_600);
/// The pause of all puts if the store still asks for fewer requests after the retries of one.
const THROTTLED_FOR: Duration = Duration::from_secs(1);
/// What a remembered file takes beside its bytes, about.
const CACHE_ENTRY_BYTES: usize = 200;

/// The bucket that has the files of the cluster.
#[derive(Debug)]
pub struct FileBucket {
    /// The bucket.
    pub bucket: Bucket,
    /// For how long new files also stay on the disk of the node that took them in.
    pub local_for: Duration,
    /// For how long nobody must have named a file until it is removed.
    pub unnamed_for: Duration,
    /// How much memory small files from the bucket may take on this node.
    pub cache_bytes_max: u64,
}

/// The same with what this node keeps of it.
pub(super) struct FilesInBucket {
    pub(super) options: FileBucket,
    puts: Destination,
    small_puts: Destination,
    /// Files of one part: previews, as a rule, which a whole room reads at the same time.
    small: Cache<FileHash, Bytes>,
}

impl FilesInBucket {
    pub(super) fn new(options: FileBucket) -> Self {
        let weight =
            |_: &FileHash, bytes: &Bytes| u32::try_from(bytes.len() + CACHE_ENTRY_BYTES).unwrap_or(u32::MAX);
        let small = Cache::builder().max_capacity(options.cache_bytes_max).weigher(weight).build();
        Self { options, puts: Destination::new(PUTS), small_puts: Destination::new(PUTS), small }
    }
}

/// A file that is read from the bucket.
pub(super) struct ReadFromBucket {
    stream: BucketRead,
    hash: FileHash,
    /// What is not returned yet.
    rest: Range<u64>,
    /// What has arrived of that.
    received: Bytes,
}

impl ReadFromBucket {
    pub(super) fn has_more(&self) -> bool {
        !self.rest.is_empty()
    }

    /// The next part.
    pub(super) async fn next(&mut self) -> Result<Bytes, BucketError> {
        let bytes = first_part_bytes(&self.rest);
        let mut part = Vec::with_capacity(bytes);
        while part.len() < bytes {
            if self.received.is_empty() {
                self.received = self.stream.next().await.ok_or_else(|| damaged(&self.hash))??;
            }
            part.extend_from_slice(&self.received.split_to(self.received.len().min(bytes - part.len())));
        }
        self.rest.start += bytes as u64;
        Ok(part.into())
    }
}

/// Compares what was read of a whole object with its name.
pub(super) fn check_hash(found: Sha256, expected: &FileHash) -> Result<(), BucketError> {
    if FileHash(found.finalize().into()) == *expected { Ok(()) } else { Err(damaged(expected)) }
}

fn damaged(hash: &FileHash) -> BucketError {
    BucketError::Unavailable { why: format!("the object {hash} is damaged") }
}

impl FilesShared {
    /// Puts a file of this node into the bucket. Returns once the store has confirmed it. What is there already is
    /// stored again: it may be about to be removed.
    pub(super) async fn put(self: &Arc<Self>, stored: StoredFile) -> Result<(), FilesError> {
        let files = Arc::clone(self);
        let put = WorkClass::Background.spawn(async move { files.put_now(stored).await });
        put.await.map_err(|error| FilesError::Unavailable { why: error.to_string() })?
    }

    async fn put_now(&self, stored: StoredFile) -> Result<(), FilesError> {
        let Some(to) = &self.bucket else { return Ok(()) };
        let puts = if stored.bytes <= SMALL_PUT_BYTES_MAX { &to.small_puts } else { &to.puts };
        let mut upload = to.options.bucket.upload(&stored.hash.to_string(), stored.bytes);
        let sent = self.put_parts(puts, &mut upload, stored).await;
        match &sent {
            Ok(()) => _ = self.counters.put.fetch_add(1, Ordering::Relaxed),
            Err(_) => upload.give_up().await,
        }
        sent
    }

    /// Each part waits for a place of its own, so that files alternate.
    async fn put_parts(
        &self,
        puts: &Destination,
        upload: &mut BucketUpload<'_>,
        stored: StoredFile,
    ) -> Result<(), FilesError> {
        let mut at = 0;
        loop {
            let Some(place) = puts.place(Instant::now() + PUT_WAIT_MAX).await else {
                let why = "the store of files is busy: try again later".to_owned();
                return Err(FilesError::Unavailable { why });
            };
            let sent = place.send(self.put_part(upload, stored, at), |sent| match sent {
                Ok(_) => RequestEnd::Responded,
                Err(FilesError::Store { why }) if madang_bucket::is_throttled(why) => {
                    RequestEnd::Later(THROTTLED_FOR)
                }
                Err(_) => RequestEnd::Failed,
            });
            at = sent.await?;
            if at >= stored.bytes {
                return Ok(());
            }
        }
    }

    /// Puts the part that begins `at`, and ends the object after the last one. Returns where the next begins.
    async fn put_part(
        &self,
        upload: &mut BucketUpload<'_>,
        StoredFile { hash, bytes }: StoredFile,
        at: u64,
    ) -> Result<u64, FilesError> {
        let (mut end, part_bytes) = (at, usize::try_from(upload.part_bytes()).unwrap_or(usize::MAX));
        if at < bytes {
            let part = self.working(move |store| Ok(store.read(&hash, at, part_bytes)?)).await?;
            let Some(part) = part.filter(|part| !part.is_empty()) else {
                let why = format!("this node does not have the file {hash} any more");
                return Err(FilesError::Unavailable { why });
            };
            end += part.len() as u64;
            self.noted(upload.write(part.into()).await)?;
        }
        if end >= bytes {
            self.noted(upload.finish().await)?;
        }
        Ok(end)
    }

    /// Counts a failure of the store.
    pub(super) fn noted<T>(&self, result: Result<T, BucketError>) -> Result<T, FilesError> {
        if result.is_err() {
            self.counters.bucket_failures.fetch_add(1, Ordering::Relaxed);
        }
        Ok(result?)
    }

    /// Begins to read a range of a file; `None`: the bucket does not have it.
    pub(super) async fn read_bucket(
        &self,
        stored: StoredFile,
        range: Range<u64>,
    ) -> Result<Option<ReadFromBucket>, FilesError> {
        let Some(from) = &self.bucket else { return Ok(None) };
        let (hash, rest) = (stored.hash, range.clone());
        let stream = self.noted(from.options.bucket.read(&stored.hash.to_string(), range).await)?;
        Ok(stream.map(|stream| ReadFromBucket { stream, hash, rest, received: Bytes::new() }))
    }

    /// A whole file of one part, from memory if it was read lately.
    pub(super) async fn read_small(&self, stored: StoredFile) -> Result<Option<Bytes>, FilesError> {
        let Some(from) = &self.bucket else { return Ok(None) };
        if let Some(known) = from.small.get(&stored.hash) {
            return Ok(Some(known));
        }
        let Some(mut read) = self.read_bucket(stored, 0..stored.bytes).await? else { return Ok(None) };
        let whole = self.noted(read.next().await)?;
        self.noted(check_hash(Sha256::new_with_prefix(&whole), &stored.hash))?;
        from.small.insert(stored.hash, whole.clone());
        Ok(Some(whole))
    }
}
