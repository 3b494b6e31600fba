//! Threads: replies to a root message, in the same log.

use madang_model::StorageError;
use madang_model::id::RoomId;
use madang_model::row::{AnnotationsRow, Feature, InThread, ThreadMark, table};

use super::MemberContext;
use super::message::FoundMessage;
use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::LogChange;
use crate::room::message;

/// A message that is the root of a thread, or may become one.
pub(super) struct Root {
    seq: u64,
    overlay: AnnotationsRow,
}

/// The root at `seq`. A message within a thread cannot be a root. A deleted message keeps an existing thread,
/// but cannot start one.
pub(super) fn root(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    seq: u64,
) -> Result<Root, CommandStop> {
    context.has(Feature::Threads)?;
    let found = message::find(scope, context.room, seq)?;
    let overlay = message::annotations(scope, context.room, seq)?;
    match found {
        FoundMessage::Message(message) if message.extra.thread.is_none() => {}
        FoundMessage::Tombstone { thread: None } if overlay.thread.is_some() => {}
        FoundMessage::Tombstone { thread: None } => return Err(Refusal::MessageGone.into()),
        FoundMessage::Message(_) | FoundMessage::Tombstone { .. } => return Err(Refusal::NoThread.into()),
    }
    Ok(Root { seq, overlay })
}

impl Root {
    /// Adds the reply at `seq`.
    pub(super) fn grow(
        mut self,
        scope: &mut CommandScope<'_, '_>,
        room: &RoomId,
        seq: u64,
    ) -> Result<(InThread, LogChange), StorageError> {
        let number = self.overlay.thread.map_or(1, |thread| thread.replies + 1);
        self.overlay.thread = Some(ThreadMark { replies: number, last_seq: seq });
        scope.rows.mark(table::THREAD, (room, self.seq, seq));
        let change = message::save_annotations(scope, room, self.seq, self.overlay, None)?;
        Ok((InThread { root: self.seq, number }, change))
    }
}
