//! Gives operators' programs the bytes of stored files, wherever they are.

use std::sync::Weak;

use bytes::{Bytes, BytesMut};
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_actors::runtime::wire::{self, WireError};
use madang_cluster::{ClusterError, Operator, PeerService, ServiceId};
use madang_model::id::ShardId;
use madang_model::row::StoredFile;
use serde::{Deserialize, Serialize};

use super::{ClusterFiles, FilesError, FilesShared, PART_BYTES};

/// Parts of a file in one answer: an operator's program takes a megabyte.
const PARTS_AT_ONCE: usize = 3;

/// A request for the bytes of a file from `at` on. The answer is bytes: none at the end of the file.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
struct StoredFileRequest {
    /// The shard whose rows name the file.
    shard: u16,
    stored: StoredFile,
    at: u64,
}

/// Answers such requests.
pub(super) struct FilesForBackups(pub(super) Weak<FilesShared>);

impl PeerService for FilesForBackups {
    fn request(&self, _from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let files = self.0.upgrade();
        async move {
            let files = ClusterFiles(files.ok_or("this node is stopping")?);
            let request = wire::read(&payload).map_err(|error| error.to_string())?;
            read(&files, request).await.map_err(|error| error.to_string())
        }
        .boxed()
    }
}

async fn read(files: &ClusterFiles, request: StoredFileRequest) -> Result<Bytes, FilesError> {
    let StoredFileRequest { shard, stored, at } = request;
    let end = stored.bytes.min(at.saturating_add((PARTS_AT_ONCE * PART_BYTES) as u64));
    let mut reader = files.open(ShardId(shard), stored, at..end, None).await?;
    let mut bytes = BytesMut::new();
    while let Some(part) = reader.next().await? {
        bytes.extend_from_slice(&part);
    }
    Ok(bytes.freeze())
}

/// Asks a node for the bytes of a file from `at` on, some hundred kilobytes of them. `shard` names the file.
pub async fn read_stored(
    node: &Operator,
    shard: ShardId,
    stored: StoredFile,
    at: u64,
) -> Result<Bytes, ClusterError> {
    let odd = |error: WireError| ClusterError::Unavailable { why: error.to_string() };
    let request = wire::write(&StoredFileRequest { shard: shard.0, stored, at }).map_err(odd)?;
    node.request(ServiceId::STORED_FILES, request).await
}

#[cfg(test)]
mod tests {
    use madang_model::row::FileHash;

    use super::*;

    #[test]
    fn the_request_for_a_stored_file_never_changes() {
        let stored = StoredFile { hash: FileHash([9; 32]), bytes: 4 };
        let golden = format!("930192c420{}0403", "09".repeat(32));
        crate::test_values::check(&StoredFileRequest { shard: 1, stored, at: 3 }, &golden);
    }
}
