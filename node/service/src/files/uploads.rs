//! Uploads while they arrive. Each node that holds the room writes the same bytes; what a majority has counts.
//! A node that was away meanwhile gets what it misses with the next request that continues the upload.

use std::collections::HashMap;
use std::sync::atomic::Ordering;

use bytes::{Bytes, BytesMut};
use madang_model::id::{FileId, RoomId};
use parking_lot::Mutex;

use super::nodes::{Holders, too_few};
use super::wire::{FileReply, FileRequest, UploadAbout};
use super::{ClusterFiles, FilesError, FilesShared, PART_BYTES};

/// The most uploads whose writer is remembered.
const WRITERS_MAX: usize = 10_000;

/// How far an upload is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UploadProgress {
    /// What is uploaded.
    pub about: UploadAbout,
    /// How many bytes there are: at least what a majority of the room's nodes had at any time.
    pub bytes: u64,
}

impl ClusterFiles {
    /// Begins an upload on the nodes that hold the room.
    pub async fn begin_upload(&self, file: FileId, about: UploadAbout) -> Result<(), FilesError> {
        let holders = self.0.holders(&about.room);
        let replies = self.0.ask_all(&holders.0, &FileRequest::Begin { file, about }).await;
        let begun = replies.iter().filter(|(_, reply)| reply.is_ok()).count();
        if begun >= holders.majority() {
            return Ok(());
        }
        // Nobody learns its id, so it gets no bytes.
        self.0.open_uploads.forget(file);
        Err(too_few(replies))
    }

    /// How far an upload is; `None`: there is none. Errors: too few nodes can be asked to know it.
    pub async fn upload(&self, room: &RoomId, file: FileId) -> Result<Option<UploadProgress>, FilesError> {
        let holders = self.0.holders(room);
        let replies = self.0.ask_all(&holders.0, &FileRequest::Look(file)).await;
        let (mut told, mut lengths, mut without) = (None, Vec::new(), Vec::new());
        for (node, reply) in &replies {
            match reply {
                Ok(FileReply::Upload(Some((about, bytes)))) => {
                    told = Some(about.clone());
                    lengths.push(*bytes);
                }
                Ok(_) => without.push(*node),
                Err(_) => {}
            }
        }
        if lengths.len() + without.len() < holders.majority() {
            return Err(too_few(replies));
        }
        let Some(about) = told.filter(|about| about.room == *room) else { return Ok(None) };
        // Nodes that hold the room only since the upload began.
        self.0.ask_all(&without, &FileRequest::Begin { file, about: about.clone() }).await;
        // What one majority had, at least one node of every other majority has. The others may have been away.
        let bytes = lengths.into_iter().max().unwrap_or_default();
        Ok(Some(UploadProgress { about, bytes }))
    }

    /// Continues an upload at `at`. Every earlier writer of it is refused from now on.
    pub fn continue_upload(&self, room: &RoomId, file: FileId, at: u64) -> UploadWriter {
        let (holders, writer) = (self.0.holders(room), self.0.new_writer());
        let nodes = holders.0.clone();
        UploadWriter { files: self.clone(), file, holders, nodes, writer, at, waiting: BytesMut::new() }
    }

    /// Removes an upload from all nodes that hold the room.
    pub async fn remove_upload(&self, room: &RoomId, file: FileId) {
        let (mut nodes, me) = (self.0.holders(room).0, self.0.cluster.node_id());
        // This node prepared the file, and has a copy of the upload for that.
        if !nodes.contains(&me) {
            nodes.push(me);
        }
        // Nodes that cannot be reached remove it after a day.
        self.0.ask_all(&nodes, &FileRequest::RemoveUpload(file)).await;
    }
}

/// Writes an upload to the nodes that take it in.
pub struct UploadWriter {
    pub(super) files: ClusterFiles,
    pub(super) file: FileId,
    pub(super) holders: Holders,
    /// The nodes that have everything so far.
    pub(super) nodes: Vec<u64>,
    pub(super) writer: u64,
    pub(super) at: u64,
    pub(super) waiting: BytesMut,
}

impl UploadWriter {
    /// Writes the next bytes. Returns when at most one part waits, so that memory stays flat however fast the
    /// client is.
    pub async fn write(&mut self, bytes: &[u8]) -> Result<(), FilesError> {
        self.waiting.extend_from_slice(bytes);
        while self.waiting.len() >= PART_BYTES {
            let part = self.waiting.split_to(PART_BYTES).freeze();
            self.write_part(part).await?;
        }
        Ok(())
    }

    /// Writes what waits. Answers how many bytes a majority has.
    pub async fn flush(&mut self) -> Result<u64, FilesError> {
        if !self.waiting.is_empty() {
            let part = self.waiting.split().freeze();
            self.write_part(part).await?;
        }
        Ok(self.at)
    }

    async fn write_part(&mut self, bytes: Bytes) -> Result<(), FilesError> {
        let (at, length) = (self.at, bytes.len() as u64);
        let part = FileRequest::Append { file: self.file, writer: self.writer, at, bytes };
        let replies = self.files.0.ask_all(&self.nodes, &part).await;
        if replies.iter().any(|(_, reply)| matches!(reply, Err(FilesError::Superseded))) {
            return Err(FilesError::Superseded);
        }
        let (mut wrote, mut behind) = (Vec::new(), Vec::new());
        for (node, reply) in &replies {
            match reply {
                Ok(FileReply::Length(Some(bytes))) if *bytes == at + length => wrote.push(*node),
                Ok(FileReply::Length(Some(bytes))) if *bytes < at => behind.push((*node, *bytes)),
                _ => {}
            }
        }
        if let Some(source) = wrote.first().copied() {
            for (node, has) in behind {
                if self.catch_up(node, source, has, at + length).await {
                    wrote.push(node);
                }
            }
        }
        // A node that cannot be reached now gets what it misses from the next writer, or the complete file.
        self.nodes = wrote;
        if self.nodes.len() < self.holders.majority() {
            return Err(too_few(replies));
        }
        self.at += length;
        self.files.0.counters.uploaded_bytes.fetch_add(length, Ordering::Relaxed);
        Ok(())
    }

    /// Copies the bytes from `at` to `end` from the node `source` to one that was away. Answers whether it has
    /// them.
    async fn catch_up(&self, node: u64, source: u64, mut at: u64, end: u64) -> bool {
        while at < end {
            let read = self.files.0.ask(source, FileRequest::ReadUpload { file: self.file, at }).await;
            let Ok(FileReply::Part(Some(bytes))) = read else { return false };
            let next = at + bytes.len() as u64;
            let part = FileRequest::Append { file: self.file, writer: self.writer, at, bytes };
            match self.files.0.ask(node, part).await {
                Ok(FileReply::Length(Some(length))) if length == next && next > at => at = next,
                _ => return false,
            }
        }
        true
    }
}

/// The newest writer of each upload on this node.
#[derive(Default)]
pub(super) struct Writers(Mutex<HashMap<FileId, u64>>);

impl Writers {
    /// Whether no newer writer is known.
    fn admit(&self, file: FileId, writer: u64) -> bool {
        let mut writers = self.0.lock();
        if writers.len() >= WRITERS_MAX {
            writers.clear();
        }
        let newest = writers.entry(file).or_insert(writer);
        let is_newest = writer >= *newest;
        *newest = writer.max(*newest);
        is_newest
    }

    fn forget(&self, file: FileId) {
        self.0.lock().remove(&file);
    }
}

impl FilesShared {
    /// The number of a new writer. Later ones have greater numbers; two in one millisecond differ by chance.
    pub(super) fn new_writer(&self) -> u64 {
        self.cluster.now_ms() << 16 | u64::from(rand::random::<u16>())
    }

    /// Another node, or this one, writes the next part of an upload.
    pub(super) async fn append(
        &self,
        file: FileId,
        writer: u64,
        at: u64,
        bytes: Bytes,
    ) -> Result<FileReply, FilesError> {
        if !self.writers.admit(file, writer) {
            return Err(FilesError::Superseded);
        }
        let length = self.working(move |store| Ok(store.append(&file, at, &bytes)?)).await?;
        Ok(FileReply::Length(length))
    }

    pub(super) async fn remove_upload_here(&self, file: FileId) -> Result<(), FilesError> {
        self.writers.forget(file);
        self.open_uploads.forget(file);
        self.blocking(move |store| Ok(store.remove_upload(&file)?)).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_writer_wins() {
        let (writers, file) = (Writers::default(), FileId([1; 16]));
        assert!(writers.admit(file, 5) && writers.admit(file, 5) && writers.admit(file, 7));
        assert!(!writers.admit(file, 6), "its line may be dead, and its bytes late");
        assert!(writers.admit(FileId([2; 16]), 1));
    }
}
