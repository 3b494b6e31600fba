//! Reads and rewrites messages in the log, with their annotations.

use madang_model::StorageError;
use madang_model::id::{Cid, RoomId, UserId};
use madang_model::row::{AnnotationsRow, AutomaticAuthor, EventBody, EventRow, Extra, table};

use super::MemberContext;
use crate::command::{Refusal, Repeat, Reply};
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::LogChange;

/// A message that is not deleted, with its fields.
pub(super) struct LoggedMessage {
    pub(super) seq: u64,
    pub(super) at_ms: u64,
    pub(super) user: UserId,
    pub(super) cid: Cid,
    pub(super) text: String,
    pub(super) extra: Extra,
    /// Its row in the log.
    row: EventRow,
}

/// What the log holds at the seq of a message.
pub(super) enum FoundMessage {
    Message(Box<LoggedMessage>),
    /// The message was deleted.
    Tombstone {
        thread: Option<u64>,
    },
}

/// The message at `seq`. Refuses if there is none.
pub(super) fn find(
    scope: &CommandScope<'_, '_>,
    room: &RoomId,
    seq: u64,
) -> Result<FoundMessage, CommandStop> {
    let row = scope.rows.load(table::ROOM_LOG, (room, seq))?.ok_or(Refusal::NoMessage)?;
    match row.body.clone() {
        EventBody::Message { cid, text, extra } => {
            let (at_ms, user, extra) =
                (row.at_ms, row.user.clone(), extra.map_or_else(Extra::default, |e| *e));
            Ok(FoundMessage::Message(Box::new(LoggedMessage { seq, at_ms, user, cid, text, extra, row })))
        }
        EventBody::Tombstone { thread, .. } => Ok(FoundMessage::Tombstone { thread }),
        _ => Err(Refusal::NoMessage.into()),
    }
}

/// The message at `seq`, unless retention has removed it.
pub(super) fn find_kept(
    scope: &CommandScope<'_, '_>,
    room: &RoomId,
    seq: u64,
) -> Result<Option<FoundMessage>, CommandStop> {
    match find(scope, room, seq) {
        Err(CommandStop::Refused(_)) => Ok(None),
        found => found.map(Some),
    }
}

/// The message at `seq`. Refuses if there is none or it was deleted.
pub(super) fn find_alive(
    scope: &CommandScope<'_, '_>,
    room: &RoomId,
    seq: u64,
) -> Result<Box<LoggedMessage>, CommandStop> {
    match find(scope, room, seq)? {
        FoundMessage::Message(message) => Ok(message),
        FoundMessage::Tombstone { .. } => Err(Refusal::MessageGone.into()),
    }
}

impl LoggedMessage {
    /// Whether a webhook wrote it. An account of an older release may have the name that stands for webhooks.
    pub(super) fn is_of_webhook(&self) -> bool {
        matches!(self.extra.automatic, Some(AutomaticAuthor::Webhook { .. }))
    }

    /// Replaces the body of the message's row. Position, time, sender and counts stay.
    pub(super) fn rewrite(
        self,
        scope: &mut CommandScope<'_, '_>,
        room: &RoomId,
        body: EventBody,
    ) -> Result<(), StorageError> {
        scope.rows.save(table::ROOM_LOG, (room, self.seq), &EventRow { body, ..self.row })
    }
}

/// The annotations of a message.
pub(super) fn annotations(
    scope: &CommandScope<'_, '_>,
    room: &RoomId,
    seq: u64,
) -> Result<AnnotationsRow, StorageError> {
    Ok(scope.rows.load(table::ANNOTATIONS, (room, seq))?.unwrap_or_default())
}

/// Saves the annotations of a message. Answers the change for the feed; `body` is the message's new content,
/// if it was rewritten.
pub(super) fn save_annotations(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    seq: u64,
    overlay: AnnotationsRow,
    body: Option<EventBody>,
) -> Result<LogChange, StorageError> {
    let key = (room, seq);
    if overlay.is_empty() {
        scope.rows.remove(table::ANNOTATIONS, key);
        return Ok(LogChange { seq, body, overlay: None, user: None });
    }
    scope.rows.save(table::ANNOTATIONS, key, &overlay)?;
    Ok(LogChange { seq, body, overlay: Some(Box::new(overlay)), user: None })
}

/// The reply to a command that logged the newest event.
pub(super) fn logged(context: &MemberContext<'_>) -> Reply {
    reply(context, Repeat::First)
}

/// The reply to a command that changed nothing, since its result already existed at the newest event.
pub(super) fn unchanged(context: &MemberContext<'_>) -> Reply {
    reply(context, Repeat::Again)
}

fn reply(context: &MemberContext<'_>, dup: Repeat) -> Reply {
    Reply::Sent { seq: context.room_row.last_seq, at_ms: context.room_row.last_event_ms, dup }
}
