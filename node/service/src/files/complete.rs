//! Turns a complete upload into a file: finds out what it is, and stores it on a majority of the room's nodes.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use madang_media::{
    MediaKind, MediaLimits, PreparedFile, UploadedFile, file_name, may_have_location, prepare,
};
use madang_model::id::{FileId, RoomId};
use madang_model::row::{FileDetails, FileKind, FilePreview, FileRow, PreviewSize, StoredFile};
use madang_storage::FileStore;
use tokio::time::Instant;

use super::nodes::{Holders, too_few};
use super::wire::{FileReply, FileRequest, UploadAbout};
use super::{ClusterFiles, FilesError, FilesShared, PICTURE_BYTES_MAX};

/// How long other nodes may take to store a small file …
const STORED_WITHIN: Duration = Duration::from_secs(30);
/// … and how many bytes a second they store at least.
const STORED_BYTES_PER_SECOND: u64 = 2 << 20;
/// How long until other nodes are asked again whether they have stored a file.
const ASK_AGAIN_AFTER: Duration = Duration::from_millis(50);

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
    /// one a majority of the room's nodes, on stable storage. A repeat does the same again.
    pub async fn complete(&self, file: FileId, about: &UploadAbout) -> Result<CompleteUpload, FilesError> {
        let path = self.0.whole_upload(file, about).await?;
        let complete = self.0.prepare(path, about).await?;
        let holders = self.0.holders(&about.room);
        for stored in complete.details.stored() {
            if self.0.bucket.is_some() {
                self.0.put(*stored).await?;
                continue;
            }
            // The other nodes have the same upload, so they need not fetch what was not changed.
            self.0.spread(&holders, stored, Some(file), vec![self.0.cluster.node_id()]).await?;
        }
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
    /// Where this node has the whole upload. Fetches what is missing: the upload may have arrived through
    /// another node.
    async fn whole_upload(
        self: &Arc<Self>,
        file: FileId,
        about: &UploadAbout,
    ) -> Result<PathBuf, FilesError> {
        let me = self.cluster.node_id();
        self.ask(me, FileRequest::Begin { file, about: about.clone() }).await?;
        let others: Vec<u64> = self.holders(&about.room).0.into_iter().filter(|node| *node != me).collect();
        let mut at =
            self.blocking(move |store| Ok(store.upload(&file)?.map_or(0, |upload| upload.bytes))).await?;
        // A client that still sends the end to another node is refused here.
        let writer = self.new_writer();
        while at < about.bytes {
            let mut grown = at;
            for node in &others {
                if let Ok(FileReply::Part(Some(part))) =
                    self.ask(*node, FileRequest::ReadUpload { file, at }).await
                    && !part.is_empty()
                {
                    let FileReply::Length(Some(written)) = self.append(file, writer, at, part).await? else {
                        return Err(FilesError::NoUpload);
                    };
                    grown = written;
                    break;
                }
            }
            if grown == at {
                return Err(FilesError::Unavailable { why: "no node has the whole upload".to_owned() });
            }
            at = grown;
        }
        Ok(self.store.upload_path(&file))
    }

    async fn prepare(&self, path: PathBuf, about: &UploadAbout) -> Result<CompleteUpload, FilesError> {
        let is_large = about.bytes > PICTURE_BYTES_MAX;
        let _turn = if is_large { &self.preparing_large } else { &self.preparing }.take(&about.user).await;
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
        let deadline =
            Instant::now() + STORED_WITHIN + Duration::from_secs(stored.bytes / STORED_BYTES_PER_SECOND);
        let request = FileRequest::Keep { stored: *stored, upload, from };
        loop {
            let replies = self.ask_all(&holders.0, &request).await;
            let kept = replies.iter().filter(|(_, reply)| matches!(reply, Ok(FileReply::Done))).count();
            // The others go on, and a missing file is fetched later.
            if kept >= holders.majority() {
                return Ok(());
            }
            let may_work = replies.iter().any(|(_, reply)| matches!(reply, Ok(FileReply::Working)));
            if !may_work || Instant::now() >= deadline {
                return Err(too_few(replies));
            }
            tokio::time::sleep(ASK_AGAIN_AFTER).await;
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
