//! Answers other nodes' requests about files.

use std::sync::{Arc, Weak};

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, OptionFuture};
use madang_actors::runtime::wire;
use madang_cluster::PeerService;
use madang_model::id::FileId;
use tokio::sync::OwnedMutexGuard;

use super::jobs::FileFuture;
use super::turns::TurnSubject;
use super::wire::{FileReply, FileRequest, UploadAbout};
use super::{CompleteUpload, FilesError, FilesShared, PART_BYTES};

/// A node that lacks more files says that it may lack any: their list might not fit into a response.
const LISTED_MAX: usize = 10_000;

/// Answers other nodes. The reference is weak, because the cluster holds this handler and the files hold the
/// cluster.
pub(super) struct FilesForPeers(pub(super) Weak<FilesShared>);

impl PeerService for FilesForPeers {
    fn request(&self, _from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let reply = match (self.0.upgrade(), wire::read(&payload)) {
            (Some(files), Ok(request)) => Ok(files.answer(request)),
            (None, _) => Err("this node is stopping".to_owned()),
            (_, Err(error)) => Err(error.to_string()),
        };
        async move {
            let reply = FileReply::from_result(reply?.await).map_err(|error| error.to_string())?;
            wire::write(&reply).map_err(|error| error.to_string())
        }
        .boxed()
    }
}

impl FilesShared {
    /// Carries out a request on this node. Order: the pieces of one file are handled in the order of the calls.
    pub(super) fn answer(self: &Arc<Self>, request: FileRequest) -> FileFuture<FileReply> {
        let subject = match &request {
            FileRequest::Begin { file, .. }
            | FileRequest::Append { file, .. }
            | FileRequest::RemoveUpload(file) => Some(TurnSubject::Upload(*file)),
            FileRequest::Relay { file, .. } => Some(TurnSubject::Relay(*file)),
            FileRequest::Read { hash, .. } => Some(TurnSubject::Stored(*hash)),
            _ => None,
        };
        let (files, turn) =
            (Arc::clone(self), OptionFuture::from(subject.map(|subject| self.turns.take(subject))));
        // Boxed: to answer, this node may ask others in the same way.
        async move { files.answered(request, turn.await).await }.boxed()
    }

    async fn answered(
        self: Arc<Self>,
        request: FileRequest,
        turn: Option<OwnedMutexGuard<()>>,
    ) -> Result<FileReply, FilesError> {
        match request {
            FileRequest::Begin { file, about } => {
                // Refused before the first byte: in the middle of an upload, a refusal looks like a broken line.
                let bytes = about.bytes;
                self.blocking(move |store| Ok(store.check_space(bytes)?)).await?;
                let about = wire::write(&about)
                    .map_err(|error| FilesError::Unavailable { why: error.to_string() })?;
                self.blocking(move |store| Ok(store.begin_upload(&file, &about)?)).await?;
                Ok(FileReply::Done)
            }
            FileRequest::Look(file) => Ok(FileReply::Upload(self.upload_here(file).await?)),
            FileRequest::Append { file, writer, at, bytes } => self.append(file, writer, at, bytes).await,
            FileRequest::Relay { file, writer, at, bytes, nodes } => {
                let asked = self.begin_appends(&nodes, (file, writer), at, &bytes);
                drop(turn);
                // `nodes` are only those that the writer has left.
                let upload = self.upload_here(file).await.ok().flatten();
                let majority = upload.map_or(nodes.len(), |(about, _)| self.holders(&about.room).majority());
                let replies = self.appended(asked, majority, at + bytes.len() as u64);
                let reached = |(node, reply)| Some((node, FileReply::from_result(reply).ok()?));
                Ok(FileReply::Relayed(replies.await.into_iter().filter_map(reached).collect()))
            }
            FileRequest::CatchUp { file, writer, source, range } => {
                self.copy_upload(source, (file, writer), range).await?;
                Ok(FileReply::Done)
            }
            FileRequest::Complete { file, about } => {
                let CompleteUpload { details, may_have_location } = self.complete_here(file, about).await?;
                Ok(FileReply::Completed { details: Box::new(details), may_have_location })
            }
            FileRequest::ReadUpload { file, at, bytes_max } => {
                let bytes_max = bytes_max.min(PART_BYTES);
                let part = self.blocking(move |store| Ok(store.read_upload(&file, at, bytes_max)?)).await?;
                Ok(FileReply::Part(part.map(Bytes::from)))
            }
            FileRequest::RemoveUpload(file) => {
                self.remove_upload_here(file).await?;
                Ok(FileReply::Done)
            }
            FileRequest::Keep { stored, upload, from } => self.keep(stored, upload, from).await,
            FileRequest::Read { hash, at, bytes_max } => {
                Ok(FileReply::Part(self.read_here(hash, at, bytes_max.min(PART_BYTES)).await?))
            }
            FileRequest::KnownAmong(objects) => Ok(FileReply::Known(self.known_here(objects).await?)),
            FileRequest::NoteObject(object) => {
                self.blocking(move |store| Ok(store.add_known_objects(&[object.mark()])?)).await?;
                Ok(FileReply::Done)
            }
            FileRequest::Compared => {
                let missing = self.missing.lock();
                let hashes = missing.hashes();
                Ok(if hashes.len() <= LISTED_MAX {
                    FileReply::Compared { version: missing.version, missing: hashes.into_iter().collect() }
                } else {
                    FileReply::Compared { version: 0, missing: Vec::new() }
                })
            }
        }
    }

    /// An upload on this node, with its number of bytes.
    async fn upload_here(&self, file: FileId) -> Result<Option<(UploadAbout, u64)>, FilesError> {
        let upload = self.blocking(move |store| Ok(store.upload(&file)?)).await?;
        // What cannot be read was written by a node that died while it wrote: there is no upload yet.
        Ok(upload.and_then(|upload| Some((wire::read::<UploadAbout>(&upload.about).ok()?, upload.bytes))))
    }
}
