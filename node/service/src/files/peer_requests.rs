//! Answers other nodes' requests about files.

use std::sync::{Arc, Weak};

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_actors::wire;
use madang_cluster::PeerService;
use madang_model::row::StoredFile;

use super::wire::{FileReply, FileRequest, UploadAbout};
use super::{FilesError, FilesShared, PART_BYTES};

/// Answers other nodes. The reference is weak, because the cluster holds this handler and the files hold the
/// cluster.
pub(super) struct FilesForPeers(pub(super) Weak<FilesShared>);

impl PeerService for FilesForPeers {
    fn request(&self, _from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let files = self.0.upgrade();
        async move {
            let files = files.ok_or("this node is stopping")?;
            let request = wire::read(&payload).map_err(|error| error.to_string())?;
            let reply = match files.answer(request).await {
                Err(FilesError::Full { why }) => FileReply::Full(why),
                Err(FilesError::Superseded) => FileReply::Superseded,
                reply => reply.map_err(|error| error.to_string())?,
            };
            wire::write(&reply).map_err(|error| error.to_string())
        }
        .boxed()
    }
}

impl FilesShared {
    /// Carries out a request on this node.
    pub(super) fn answer(
        self: &Arc<Self>,
        request: FileRequest,
    ) -> BoxFuture<'static, Result<FileReply, FilesError>> {
        // Boxed: to answer, this node may ask others in the same way.
        Arc::clone(self).answered(request).boxed()
    }

    async fn answered(self: Arc<Self>, request: FileRequest) -> Result<FileReply, FilesError> {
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
            FileRequest::Look(file) => {
                let upload = self.blocking(move |store| Ok(store.upload(&file)?)).await?;
                // What cannot be read was written by a node that died while it wrote: there is no upload yet.
                let told = upload.and_then(|upload| {
                    let about: UploadAbout = wire::read(&upload.about).ok()?;
                    Some((about, upload.bytes))
                });
                Ok(FileReply::Upload(told))
            }
            FileRequest::Append { file, writer, at, bytes } => self.append(file, writer, at, bytes).await,
            FileRequest::ReadUpload { file, at } => {
                let part = self.blocking(move |store| Ok(store.read_upload(&file, at, PART_BYTES)?)).await?;
                Ok(FileReply::Part(part.map(Bytes::from)))
            }
            FileRequest::RemoveUpload(file) => {
                self.remove_upload_here(file).await?;
                Ok(FileReply::Done)
            }
            FileRequest::Keep { stored, upload, from } => self.keep(stored, upload, from).await,
            FileRequest::Read { hash, at } => {
                Ok(FileReply::Part(self.read_here(StoredFile { hash, bytes: 0 }, at).await?))
            }
            FileRequest::Missing => {
                Ok(FileReply::Missing(self.missing.lock().hashes().into_iter().collect()))
            }
            FileRequest::Compared => {
                let missing = self.missing.lock();
                Ok(FileReply::Compared {
                    version: missing.version,
                    missing: missing.hashes().into_iter().collect(),
                })
            }
        }
    }
}
