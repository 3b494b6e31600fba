//! Keeps plain words for a secret room out of the raft log. The state machine refuses them too, but only once they are on
//! the disks of all replicas.

use futures_util::FutureExt;
use madang_model::id::{RoomId, UserId};
use madang_rules::command::{MessageOp, Refusal, RoomOp};

use super::ShardContext;
use crate::runtime::cluster_port::RoomSecrecy;

/// A plain room never becomes secret, so its actor reads that only once.
#[derive(Debug, Default)]
pub(super) struct PlainWordsCheck {
    is_room_plain: bool,
    is_room_open: bool,
}

impl PlainWordsCheck {
    /// Whether the room was found to be an open one, so that a message needs no second read of its row.
    pub(super) fn is_room_open(&self) -> bool {
        self.is_room_open
    }

    /// Why the command must not be proposed. A leader reads its own rows at once. If it cannot, as when they are damaged,
    /// the state machine decides: the room's commands must not wait for a read.
    pub(super) fn refusal(
        &mut self,
        context: &ShardContext,
        room: &RoomId,
        user: &UserId,
        op: &RoomOp,
    ) -> Option<Refusal> {
        if self.is_room_plain || !has_plain_words(op) {
            return None;
        }
        let reader = context.cluster.reader_now(context.shard).ok()?;
        let secrecy = reader.secrecy(room, user).now_or_never()?.ok()??;
        // The system sends to any room. Other outsiders must not learn that it exists.
        let is_system = user.is_server() && matches!(op, RoomOp::Send { .. });
        match secrecy {
            RoomSecrecy::Plain | RoomSecrecy::Open => {
                self.is_room_plain = true;
                self.is_room_open = matches!(secrecy, RoomSecrecy::Open);
                None
            }
            RoomSecrecy::Secret { is_member } if is_member || is_system => Some(Refusal::SecretRoom),
            RoomSecrecy::Secret { .. } | RoomSecrecy::Deleted => Some(Refusal::NoRoom),
        }
    }
}

/// The service refuses the other commands with words: uploads, imports, and what needs a webhook or a live message.
fn has_plain_words(op: &RoomOp) -> bool {
    matches!(
        op.without_key(),
        RoomOp::Send { .. } | RoomOp::Message(MessageOp::Edit { .. } | MessageOp::React { .. })
    )
}
