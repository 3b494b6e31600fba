//! The pictures of users and rooms. The node that takes one in makes a thumbnail of it, which is all that is kept: on a
//! majority of the nodes that hold their shard, or in the bucket.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use madang_media::{MediaLimits, Thumbnail, is_heic, thumbnail, thumbnail_within};
use madang_model::id::{FileId, ShardId, UserId};
use madang_model::row::{PictureRow, StoredFile};
use madang_storage::FileStore;

use super::nodes::Holders;
use super::{ClusterFiles, FilesError, UploadWriter};
use crate::shares;

const HEIC: &str = "this is a HEIC picture, which most browsers do not show: send it as JPEG";
const NO_PICTURE: &str = "this cannot be shown: send a JPEG, PNG, GIF or WebP of up to 64 megapixels";

impl ClusterFiles {
    /// Begins to take in a picture on this node alone.
    pub async fn begin_picture(&self, picture: FileId, bytes: u64) -> Result<UploadWriter, FilesError> {
        let begun = self.0.blocking(move |store| {
            store.check_space(bytes)?;
            // No other node ever asks what it is.
            Ok(store.begin_upload(&picture, &[])?)
        });
        begun.await?;
        Ok(UploadWriter::new(Arc::clone(&self.0), picture, Holders(vec![self.0.cluster.node_id()]), 0))
    }

    /// Makes the thumbnail of a picture that has arrived. Returns once it is on stable storage where the shard is, or in
    /// the bucket.
    pub async fn complete_picture(
        &self,
        by: &UserId,
        picture: FileId,
        shard: ShardId,
    ) -> Result<PictureRow, FilesError> {
        let (stored, mime) = {
            let holder = shares::holder_of(&self.0.cluster, by).await;
            let _turn = self.0.preparing.take(&holder).await;
            self.0.working(move |store| keep_thumbnail(store, &picture)).await?
        };
        if self.0.bucket.is_some() {
            self.0.put(stored).await?;
            // A gateway may be gone before the file would leave its disk.
            if self.0.cluster.is_gateway() {
                self.0.note_stored(stored.hash).await;
            }
        } else {
            let holders = self.0.holders_of(shard);
            self.0.spread(&holders, &stored, None, vec![self.0.cluster.node_id()]).await?;
        }
        self.0.counters.uploaded.fetch_add(1, Ordering::Relaxed);
        Ok(PictureRow { picture, mime: mime.to_owned(), stored })
    }

    /// Makes a copy of a picture whose longer side has at most `side_max` pixels. Stores nothing.
    pub async fn shrink_picture(
        &self,
        by: &UserId,
        file: Bytes,
        side_max: u32,
    ) -> Result<Thumbnail, FilesError> {
        let _turn = self.0.preparing.take(by).await;
        let shrunk = self.0.working(move |_| {
            thumbnail_within(&file, side_max, &MediaLimits::default()).ok_or_else(|| no_picture(&file))
        });
        shrunk.await
    }

    /// Removes what has arrived of a picture. If this fails, it goes after a day.
    pub async fn remove_picture_upload(&self, picture: FileId) {
        if let Err(error) = self.0.remove_upload_here(picture).await {
            tracing::debug!(%error, "an uploaded picture is removed later");
        }
    }
}

/// Stores the thumbnail of an upload on this node.
fn keep_thumbnail(store: &FileStore, upload: &FileId) -> Result<(StoredFile, &'static str), FilesError> {
    let failed = |error: std::io::Error| FilesError::Unavailable { why: format!("a picture: {error}") };
    let file = std::fs::read(store.upload_path(upload)).map_err(failed)?;
    let Thumbnail { bytes, mime } =
        thumbnail(&file, &MediaLimits::default()).ok_or_else(|| no_picture(&file))?;
    let path = store.scratch().join(format!("{upload}.thumbnail"));
    let kept = std::fs::write(&path, bytes).map_err(failed).and_then(|()| Ok(store.keep(&path)?));
    // What stays is removed at the next start.
    let _ = std::fs::remove_file(&path);
    Ok((kept?, mime))
}

fn no_picture(file: &[u8]) -> FilesError {
    FilesError::NoPicture(if is_heic(file) { HEIC } else { NO_PICTURE })
}
