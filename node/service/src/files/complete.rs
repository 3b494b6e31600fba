//! Turns a complete upload into a file: finds out what it is, and stores it on a majority of the room's nodes.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures_util::stream::FuturesUnordered;
use futures_util::{FutureExt, StreamExt};
use madang_media::{
    MediaKind, MediaLimits, PreparedFile, UploadedFile, file_name, may_have_location, prepare,
};
use madang_model::id::{FileId, RoomId};
use madang_model::row::{FileDetails, FileKind, FilePreview, FileRow, PreviewSize, StoredFile};
use madang_storage::FileStore;

use super::jobs::{FileJob, detach};
use super::nodes::{Holders, too_few};
use super::wire::{FileReply, FileRequest, UploadAbout};
use super::{ClusterFiles, FilesError, FilesShared, PICTURE_BYTES_MAX};
use crate::shares;

/// How long until other nodes are asked again whether they have stored a file.
const ASK_AGAIN_AFTER: Duration = Duration::from_millis(50);
/// The pauses after which a node that has failed to store a file is asked again. A broken link returns meanwhile.
const RETRY_AFTER: [Duration; 2] = [Duration::from_millis(500), Duration::from_secs(2)];

/// What has become of an upload.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CompleteUpload {
    /// The file.
    pub details: FileDetails,
    /// A picture or video that may still say where it was taken.
    pub may_have_location: bool,
}

impl From<FileRow> for CompleteUpload {
    /// What was found in a file is not stored. So whoever asks again is warned of all files of such a type.
    fn from(FileRow { details, .. }: FileRow) -> Self {
        Self { may_have_location: may_have_location(&details.mime, &details.name), details }
    }
}

impl ClusterFiles {
    /// Prepares an upload whose bytes are all there. Returns once the bucket has the file and its previews, or without
    /// one a majority of the room's nodes, on stable storage. The work goes on if the caller leaves, and a repeat waits for it.
    pub async fn complete(&self, file: FileId, about: &UploadAbout) -> Result<CompleteUpload, FilesError> {
        let holders = self.0.holders(&about.room);
        let complete = if self.0.delegates_to(&holders) {
            self.0.complete_elsewhere(&holders, file, about).await?
        } else {
            self.0.complete_here(file, about.clone()).await?
        };
        self.0.counters.uploaded.fetch_add(1, Ordering::Relaxed);
        Ok(complete)
    }

    /// Stores everything of a file on the nodes that hold `to`, from those that hold `from`. The files in a bucket are
    /// for all rooms.
    pub async fn copy_to_room(
        &self,
        details: &FileDetails,
        from: &RoomId,
        to: &RoomId,
    ) -> Result<(), FilesError> {
        if self.0.bucket.is_some() {
            return Ok(());
        }
        let (from, to) = (self.0.holders(from).0, self.0.holders(to));
        for stored in details.stored() {
            self.0.spread(&to, stored, None, from.clone()).await?;
        }
        Ok(())
    }
}

impl FilesShared {
    /// Lets the nearest node that has the whole upload complete it, or the next if that fails.
    async fn complete_elsewhere(
        self: &Arc<Self>,
        holders: &Holders,
        file: FileId,
        about: &UploadAbout,
    ) -> Result<CompleteUpload, FilesError> {
        let (mut lengths, mut failures) = (self.upload_lengths(holders, file, about.bytes).await, Vec::new());
        lengths.retain(|(_, bytes)| *bytes >= about.bytes);
        for (node, _) in lengths {
            match self.ask(node, FileRequest::Complete { file, about: about.clone() }).await {
                Ok(FileReply::Completed { details, may_have_location }) => {
                    return Ok(CompleteUpload { details: *details, may_have_location });
                }
                // All nodes use the same store.
                Err(error @ FilesError::Store { .. }) => return Err(error),
                reply => failures.push((node, reply)),
            }
        }
        Err(too_few(failures))
    }

    pub(super) fn complete_here(
        self: &Arc<Self>,
        file: FileId,
        about: UploadAbout,
    ) -> FileJob<CompleteUpload> {
        let files = Arc::clone(self);
        let work = async move {
            let path = files.whole_upload(file, &about).await?;
            let complete = files.prepare(path, &about).await?;
            let holders = files.holders(&about.room);
            for stored in complete.details.stored() {
                if files.bucket.is_some() {
                    files.put(*stored).await?;
                    continue;
                }
                // The other nodes have the same upload, so they need not fetch what was not changed.
                files.spread(&holders, stored, Some(file), vec![files.cluster.node_id()]).await?;
            }
            Ok(complete)
        };
        self.completions.join_detached(file, work.boxed())
    }

    /// Where this node has the whole upload. Fetches what is missing: the upload may have arrived through
    /// another node.
    async fn whole_upload(
        self: &Arc<Self>,
        file: FileId,
        about: &UploadAbout,
    ) -> Result<PathBuf, FilesError> {
        let me = self.cluster.node_id();
        self.ask(me, FileRequest::Begin { file, about: about.clone() }).await?;
        let mut others = self.nearest_first(self.holders(&about.room).0);
        others.retain(|node| *node != me);
        let mut others = others.into_iter();
        // A client that still sends the end to another node is refused here.
        let writer = self.new_writer();
        loop {
            let at =
                self.blocking(move |store| Ok(store.upload(&file)?.map_or(0, |upload| upload.bytes))).await?;
            if at >= about.bytes {
                return Ok(self.store.upload_path(&file));
            }
            let Some(source) = others.next() else {
                return Err(FilesError::Unavailable { why: "no node has the whole upload".to_owned() });
            };
            match self.copy_upload(source, (file, writer), at..about.bytes).await {
                Ok(()) | Err(FilesError::Unavailable { .. }) => {}
                Err(error) => return Err(error),
            }
        }
    }

    async fn prepare(&self, path: PathBuf, about: &UploadAbout) -> Result<CompleteUpload, FilesError> {
        let is_large = about.bytes > PICTURE_BYTES_MAX;
        let holder = shares::holder_of(&self.cluster, &about.user).await;
        let _turn = if is_large { &self.preparing_large } else { &self.preparing }.take(&holder).await;
        let (name, declared_type) = (about.name.clone(), about.declared_type.clone());
        self.working(move |store| {
            let upload = UploadedFile { path: &path, name: &name, declared_type: &declared_type };
            let prepared = prepare(&upload, store.scratch(), &MediaLimits::default())?;
            let details = keep(store, path.clone(), &name, &prepared);
            for path in prepared.cleaned.iter().chain(prepared.previews.iter().map(|preview| &preview.path)) {
                // What stays is removed at the next start.
                let _ = std::fs::remove_file(path);
            }
            Ok(CompleteUpload { details: details?, may_have_location: prepared.may_have_location })
        })
        .await
    }

    /// Stores a file on a majority of these nodes. `upload` may have its bytes there already; else they are fetched
    /// from a node in `from`.
    pub(super) async fn spread(
        self: &Arc<Self>,
        holders: &Holders,
        stored: &StoredFile,
        upload: Option<FileId>,
        from: Vec<u64>,
    ) -> Result<(), FilesError> {
        let request = FileRequest::Keep { stored: *stored, upload, from };
        let mut asked = FuturesUnordered::new();
        for &node in &holders.0 {
            asked.push(self.store_at(node, &request).map(move |reply| (node, reply)));
        }
        let (mut kept, mut failures) = (0, Vec::new());
        while let Some(reply) = asked.next().await {
            match reply {
                (_, Ok(FileReply::Done)) => kept += 1,
                failure => failures.push(failure),
            }
            // The others go on, and a missing file is fetched later.
            if kept >= holders.majority() {
                return Ok(());
            }
        }
        Err(too_few(failures))
    }

    /// Repeats a `Keep` for as long as the node works on it.
    async fn store_at(self: &Arc<Self>, node: u64, keep: &FileRequest) -> Result<FileReply, FilesError> {
        let mut retries = RETRY_AFTER.into_iter();
        loop {
            let (files, keep) = (Arc::clone(self), keep.clone());
            // Detached, so that it reaches the node also if a majority responds before it has left.
            let pause = match detach(async move { files.ask(node, keep).await }).await {
                Ok(FileReply::Working) => ASK_AGAIN_AFTER,
                Err(error @ FilesError::Unavailable { .. }) => retries.next().ok_or(error)?,
                reply => return reply,
            };
            tokio::time::sleep(pause).await;
        }
    }
}

/// Stores a prepared file and its previews on this node.
fn keep(
    store: &FileStore,
    upload: PathBuf,
    name: &str,
    prepared: &PreparedFile,
) -> Result<FileDetails, FilesError> {
    let original = store.keep(prepared.cleaned.as_ref().unwrap_or(&upload))?;
    let previews = prepared.previews.iter().map(|preview| {
        let size = match preview.size {
            madang_media::PreviewSize::Small => PreviewSize::Small,
            madang_media::PreviewSize::Large => PreviewSize::Large,
        };
        Ok(FilePreview { size, mime: preview.mime.to_owned(), stored: store.keep(&preview.path)? })
    });
    let previews = previews.collect::<Result<_, FilesError>>()?;
    let kind = match prepared.kind {
        MediaKind::Image => FileKind::Image,
        MediaKind::Audio => FileKind::Voice,
        MediaKind::Video | MediaKind::Other => FileKind::File,
    };
    let PreparedFile { mime, width, height, duration_ms, .. } = prepared;
    Ok(FileDetails {
        name: file_name(name),
        mime: (*mime).to_owned(),
        kind,
        original,
        previews,
        width: *width,
        height: *height,
        duration_ms: *duration_ms,
    })
}
