//! Asks a node for the parts of an export. A refusal is [`ClusterError::Misfit`].

use bytes::Bytes;
use madang_actors::runtime::wire::{WireError, read, write};
use madang_cluster::{ClusterError, Operator, ServiceId};
use madang_model::id::RoomId;
use madang_model::row::StoredFile;

use super::wire::{ExportAnswer, ExportPage, ExportPosition, ExportQuestion, ExportScope};

/// Has the export checked and audited.
pub async fn begin(node: &Operator, scope: ExportScope) -> Result<(), ClusterError> {
    ask(node, &ExportQuestion::Begin(scope)).await.map(drop)
}

/// The page at a position.
pub async fn page(
    node: &Operator,
    scope: ExportScope,
    position: ExportPosition,
) -> Result<ExportPage, ClusterError> {
    match ask(node, &ExportQuestion::Page(scope, position)).await? {
        ExportAnswer::Page(page) => Ok(page),
        _ => Err(odd()),
    }
}

/// The next bytes of a file, from `at`.
pub async fn file(node: &Operator, room: RoomId, stored: StoredFile, at: u64) -> Result<Bytes, ClusterError> {
    match ask(node, &ExportQuestion::File(room, stored, at)).await? {
        ExportAnswer::File(bytes) if !bytes.is_empty() => Ok(bytes),
        _ => Err(odd()),
    }
}

async fn ask(node: &Operator, request: &ExportQuestion) -> Result<ExportAnswer, ClusterError> {
    let unreadable = |error: WireError| ClusterError::Unavailable { why: error.to_string() };
    let answer = node.request(ServiceId::EXPORTS, write(request).map_err(unreadable)?).await?;
    match read(&answer).map_err(unreadable)? {
        ExportAnswer::Refused(why) => Err(ClusterError::Misfit(why)),
        answer => Ok(answer),
    }
}

fn odd() -> ClusterError {
    ClusterError::Misfit("the node answers another question".to_owned())
}
