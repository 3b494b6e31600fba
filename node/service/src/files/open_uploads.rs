//! The unfinished uploads that began at this node, so that each user has a share of the space for uploads.
//! Only in memory: a restart forgets them.

use std::collections::VecDeque;

use futures_util::future::join_all;
use madang_model::id::{FileId, RoomId, UserId};
use parking_lot::Mutex;

use super::ClusterFiles;
use super::wire::{FileReply, FileRequest, UploadAbout};

/// The most unfinished uploads of one user.
const USER_UPLOADS_MAX: u64 = 256;
/// The most uploads that are remembered. Beyond it the oldest no longer counts.
const REMEMBERED_MAX: usize = 50_000;
/// A younger upload may not have reached the nodes of its room yet.
const BEGUN_WITHIN_MS: u64 = 60_000;

/// The part of a user's share that one more upload would exceed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum UploadExcess {
    /// The number of uploads, with its limit.
    Count(u64),
    /// Their sizes together.
    Bytes,
}

#[derive(Clone)]
struct OpenUpload {
    file: FileId,
    room: RoomId,
    user: UserId,
    bytes: u64,
    at_ms: u64,
}

/// Oldest first.
#[derive(Default)]
pub(super) struct OpenUploads(Mutex<VecDeque<OpenUpload>>);

impl OpenUploads {
    fn add(&self, new: OpenUpload, bytes_max: u64) -> Result<(), UploadExcess> {
        let mut uploads = self.0.lock();
        let (mut count, mut bytes) = (0, new.bytes);
        for upload in uploads.iter().filter(|upload| upload.user == new.user) {
            count += 1;
            bytes = bytes.saturating_add(upload.bytes);
        }
        if count >= USER_UPLOADS_MAX {
            return Err(UploadExcess::Count(USER_UPLOADS_MAX));
        }
        if bytes > bytes_max {
            return Err(UploadExcess::Bytes);
        }
        if uploads.len() >= REMEMBERED_MAX {
            uploads.pop_front();
        }
        uploads.push_back(new);
        Ok(())
    }

    fn begun_before(&self, user: &UserId, at_ms: u64) -> Vec<OpenUpload> {
        self.0.lock().iter().filter(|upload| upload.user == *user && upload.at_ms < at_ms).cloned().collect()
    }

    pub(super) fn forget(&self, file: FileId) {
        self.0.lock().retain(|upload| upload.file != file);
    }
}

impl ClusterFiles {
    /// Counts an upload before it begins. The unfinished uploads of the quota's holder may have `bytes_max` together.
    pub(crate) async fn reserve_upload(
        &self,
        file: FileId,
        (holder, about): (&UserId, &UploadAbout),
        bytes_max: u64,
    ) -> Result<(), UploadExcess> {
        let (room, user, bytes, at_ms) = (about.room, holder.clone(), about.bytes, about.at_ms);
        let (open, new) = (&self.0.open_uploads, OpenUpload { file, room, user, bytes, at_ms });
        if open.add(new.clone(), bytes_max).is_ok() {
            return Ok(());
        }
        // This node is not told when an upload expires, or ends at nodes that hold a room which it does not.
        let mut looks = Vec::new();
        for upload in open.begun_before(holder, at_ms.saturating_sub(BEGUN_WITHIN_MS)) {
            looks.push(self.forget_if_gone(upload.room, upload.file));
        }
        join_all(looks).await;
        open.add(new, bytes_max)
    }

    async fn forget_if_gone(&self, room: RoomId, file: FileId) {
        let holders = self.0.holders(&room);
        let replies = self.0.ask_all(&holders.0, &FileRequest::Look(file)).await;
        let answered = replies.iter().filter(|(_, reply)| reply.is_ok()).count();
        let is_there = replies.iter().any(|(_, reply)| matches!(reply, Ok(FileReply::Upload(Some(_)))));
        if answered >= holders.majority() && !is_there {
            self.0.open_uploads.forget(file);
        }
    }
}
