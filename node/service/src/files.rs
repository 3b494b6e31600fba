//! Uploaded files: takes them in, spreads them over the nodes that hold their room or user, and reads them on any
//! node.
//!
//! An upload is written to all nodes that hold the room's shard while it arrives, so any node can continue it.
//! Once complete, it is prepared (type, previews, no location) on one of them. The service adds it to the room after a
//! majority has all its bytes on stable storage. Afterwards every node fetches what it lacks and removes what nobody
//! names (`reconciler`).
//!
//! With a bucket, the file is put there instead, and a room names it once the store has confirmed. Files on disks
//! are moved there after a while (`bucket_reconciler`), also those from before there was a bucket.
//!
//! Guarantees: what [`ClusterFiles::complete`] answers is on stable storage on a majority, or in the bucket; a file
//! is never removed while another node still lacks it. Never here: who may upload or read a file.
//!
//! Reading order: `wire`, `nodes` (asks one or all nodes), `jobs`, `turns`,
//! `transfer`, `majority`; `open_uploads`, `uploads`, `upload_writer`, `complete`, `pictures`, `copies`; `part_cache`, `fetches`,
//! `reading`; `named_files`, `missing`, `reconciler`, `peer_requests`, `for_backups`; `bucket`, `unnamed_objects`,
//! `known_objects`, `bucket_reconciler`.

mod bucket;
mod bucket_reconciler;
mod complete;
mod copies;
mod error;
mod fetches;
mod for_backups;
mod handoff;
mod jobs;
mod known_objects;
mod majority;
mod missing;
mod named_files;
mod nodes;
mod open_uploads;
mod part_cache;
mod peer_requests;
pub(crate) mod pictures;
mod reading;
mod reconciler;
mod transfer;
mod turns;
mod unnamed_objects;
mod upload_writer;
mod uploads;
mod wire;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use madang_cluster::replication::transfer_window::PART_BYTES;
use madang_cluster::{Cluster, FileCount, NodeFiles, ServiceId};
use madang_model::id::FileId;
use madang_model::row::FileHash;
use madang_storage::FileStore;
use madang_system::WorkClass;
use parking_lot::Mutex;
use tokio::sync::Semaphore;
use tokio::task::JoinError;

use bucket::FilesInBucket;
use jobs::FileJobs;
use missing::MissingFiles;

use crate::shares::FairTurn;

pub use bucket::FileBucket;
pub use complete::CompleteUpload;
pub use error::FilesError;
pub use for_backups::read_stored;
pub(crate) use open_uploads::UploadExcess;
pub(crate) use part_cache::{HitCounts, PartCache};
pub use reading::FileReader;
pub use reconciler::REMOVED_AFTER;
pub use upload_writer::UploadWriter;
pub use uploads::UploadProgress;
pub use wire::UploadAbout;

/// So many calls write or hash files at the same time, so that little waits for the disk in front of the raft log.
const WORKING_MAX: usize = 2;

/// How many parts all downloads together may read ahead, and how many all uploads may write ahead. Beyond that each goes
/// on part by part.
const PARTS_AHEAD: usize = 128;
/// Larger files are no pictures, as a rule. They are prepared in a place of their own, so that pictures need not wait
/// until they are hashed.
const PICTURE_BYTES_MAX: u64 = 32 << 20;
/// How many new files are fetched from other nodes at the same time.
const COPIES_AT_ONCE: usize = 4;

/// The files of the cluster, as this node reaches them. Clones share everything.
#[derive(Clone)]
pub struct ClusterFiles(Arc<FilesShared>);

struct FilesShared {
    cluster: Cluster,
    store: FileStore,
    bucket: Option<FilesInBucket>,
    removed_after: Duration,
    queues: transfer::TransferQueues,
    turns: turns::RequestTurns,
    read_ahead: Arc<Semaphore>,
    write_ahead: Arc<Semaphore>,
    /// Parts for readers, by file and offset.
    fetches: FileJobs<(FileHash, u64), Arc<fetches::FetchedPart>>,
    completions: FileJobs<FileId, CompleteUpload>,
    /// One file is prepared at a time: a picture takes up to 300 MB of memory and a core.
    preparing: FairTurn,
    /// The same for files above [`PICTURE_BYTES_MAX`].
    preparing_large: FairTurn,
    /// The permits of [`WORKING_MAX`]. Never closed.
    working: Arc<Semaphore>,
    copies: copies::CopyJobs,
    writers: uploads::Writers,
    open_uploads: open_uploads::OpenUploads,
    /// Files that this node should have and lacks.
    missing: Mutex<MissingFiles>,
    counters: FileCounters,
}

/// Counters since the start.
#[derive(Debug, Default)]
struct FileCounters {
    uploaded: AtomicU64,
    uploaded_bytes: AtomicU64,
    read_bytes: AtomicU64,
    copied: AtomicU64,
    removed: AtomicU64,
    put: AtomicU64,
    bucket_failures: AtomicU64,
    waiting: AtomicU64,
}

/// A snapshot of the counters.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct FileMetrics {
    /// Files that were taken in by this node.
    pub uploaded: u64,
    /// The bytes that clients uploaded to this node.
    pub uploaded_bytes: u64,
    /// The bytes of files that were read for clients.
    pub read_bytes: u64,
    /// Files that were fetched from other nodes.
    pub copied: u64,
    /// Files that were removed because nobody names them.
    pub removed: u64,
    /// Files that this node should have and lacks now.
    pub missing: u64,
    /// Shards of this node whose files are not in that number yet.
    pub uncounted_shards: u64,
    /// Files that this node has put into the bucket.
    pub put: u64,
    /// Requests to the store of the bucket that failed after all tries.
    pub bucket_failures: u64,
    /// Files on this node that wait to be moved into the bucket.
    pub waiting: u64,
}

impl ClusterFiles {
    /// Serves the files in `store`, also to other nodes, and those in the bucket. Must be called on a tokio runtime.
    /// `removed_after` is [`REMOVED_AFTER`] outside of tests.
    pub fn start(
        cluster: Cluster,
        store: FileStore,
        bucket: Option<FileBucket>,
        removed_after: Duration,
    ) -> Self {
        let shared = Arc::new(FilesShared {
            cluster: cluster.clone(),
            store,
            bucket: bucket.map(FilesInBucket::new),
            removed_after,
            queues: transfer::TransferQueues::default(),
            turns: turns::RequestTurns::default(),
            read_ahead: Arc::new(Semaphore::new(PARTS_AHEAD)),
            write_ahead: Arc::new(Semaphore::new(PARTS_AHEAD)),
            fetches: FileJobs::default(),
            completions: FileJobs::default(),
            preparing: FairTurn::default(),
            preparing_large: FairTurn::default(),
            working: Arc::new(Semaphore::new(WORKING_MAX)),
            copies: copies::CopyJobs::default(),
            writers: uploads::Writers::default(),
            open_uploads: open_uploads::OpenUploads::default(),
            missing: Mutex::default(),
            counters: FileCounters::default(),
        });
        cluster.serve(ServiceId::FILES, Arc::new(peer_requests::FilesForPeers(Arc::downgrade(&shared))));
        cluster.serve(ServiceId::HANDOFF, Arc::new(handoff::FileHandoff(Arc::downgrade(&shared))));
        let for_backups = for_backups::FilesForBackups(Arc::downgrade(&shared));
        cluster.serve(ServiceId::STORED_FILES, Arc::new(for_backups));
        let files = Arc::downgrade(&shared);
        cluster.report_files_by(Box::new(move || {
            files.upgrade().map_or_else(|| NodeFiles::OnDisk(FileCount::default()), |files| files.report())
        }));
        // These end by themselves once nobody else uses the files.
        let supervisor = cluster.supervisor();
        if shared.bucket.is_some() {
            supervisor.start_on("bucket keeper", &shared, bucket_reconciler::run).detach();
            supervisor.start_on("bucket sweeper", &shared, bucket_reconciler::run_sweeper).detach();
        } else {
            supervisor.start_on("file keeper", &shared, reconciler::run).detach();
        }
        Self(shared)
    }

    /// Takes a snapshot of the counters.
    pub fn metrics(&self) -> FileMetrics {
        let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        let counters = &self.0.counters;
        let held =
            if self.0.bucket.is_some() { Vec::new() } else { self.0.held_shards(self.0.cluster.slots()) };
        let missing = self.0.missing.lock();
        FileMetrics {
            uploaded: read(&counters.uploaded),
            uploaded_bytes: read(&counters.uploaded_bytes),
            read_bytes: read(&counters.read_bytes),
            copied: read(&counters.copied),
            removed: read(&counters.removed),
            missing: missing.hashes().len() as u64,
            uncounted_shards: held.into_iter().filter(|shard| !missing.has_counted(*shard)).count() as u64,
            put: read(&counters.put),
            bucket_failures: read(&counters.bucket_failures),
            waiting: read(&counters.waiting),
        }
    }
}

impl FilesShared {
    fn report(&self) -> NodeFiles {
        match self.bucket {
            Some(_) => NodeFiles::InStore { waiting: self.counters.waiting.load(Ordering::Relaxed) },
            None => NodeFiles::OnDisk(self.missing.lock().report()),
        }
    }

    /// Runs a call of the file store that takes little time.
    async fn blocking<T: Send + 'static>(
        &self,
        call: impl FnOnce(&FileStore) -> Result<T, FilesError> + Send + 'static,
    ) -> Result<T, FilesError> {
        let store = self.store.clone();
        Self::done(madang_system::blocking(move || call(&store))).await
    }

    /// Runs a call that writes or hashes much, as background work.
    async fn working<T: Send + 'static>(
        &self,
        call: impl FnOnce(&FileStore) -> Result<T, FilesError> + Send + 'static,
    ) -> Result<T, FilesError> {
        let store = self.store.clone();
        let permit = Arc::clone(&self.working).acquire_owned().await;
        let job = WorkClass::Background.blocking(move || {
            let _permit = permit;
            call(&store)
        });
        Self::done(job).await
    }

    async fn done<T>(
        call: impl Future<Output = Result<Result<T, FilesError>, JoinError>>,
    ) -> Result<T, FilesError> {
        match call.await {
            Ok(done) => done,
            Err(error) => Err(FilesError::Unavailable { why: error.to_string() }),
        }
    }
}
