//! Whether a room is secret, as its actor must know before it proposes plain words.

use madang_cluster::{ClusterError, ShardReader};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{RoomKind, RoomLife};

/// Whether a room is secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RoomSecrecy {
    /// It is not, and never will be.
    Plain,
    /// It is plain, and an open room.
    Open,
    /// It is.
    Secret {
        /// Whether the user has joined it, or is invited.
        is_member: bool,
    },
    /// It may have been: the row of a deleted room does not keep that.
    Deleted,
}

pub(super) async fn read_secrecy(
    reader: &ShardReader,
    room: &RoomId,
    user: &UserId,
) -> Result<Option<RoomSecrecy>, ClusterError> {
    let Some(row) = reader.room(room).await? else { return Ok(None) };
    Ok(Some(match (row.is_secret, row.life) {
        (_, RoomLife::Deleted) => RoomSecrecy::Deleted,
        (false, _) if row.kind == RoomKind::Open => RoomSecrecy::Open,
        (false, _) => RoomSecrecy::Plain,
        (true, _) => RoomSecrecy::Secret { is_member: reader.member(room, user).await?.is_some() },
    }))
}
