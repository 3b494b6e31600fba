//! Retention: removes the beginning of a room's log, in bounded steps, with all that hangs on its messages.
//!
//! What is left has no gaps, and is never empty: the last event says how far the log goes.
//!
//! Rows are deleted one by one, about three for each message, and not by ranges: a message's rows are in tables with
//! different key orders. RocksDB soon compacts files that contain many deletions, and reads start after the deleted
//! keys.

use madang_model::StorageError;
use madang_model::id::{Cid, RoomId};
use madang_model::row::{
    DefaultRetention, EventBody, EventRow, ExpiredLog, Extra, RoomLife, RoomRow, Row, table,
};
use serde::{Deserialize, Serialize};

use super::{edits, files, live, message, pins, polls, reactions};
use crate::command_scope::{CommandScope, CommandStop};

/// The most events that one step removes. A replica reads two rows for each.
pub const EVENTS_PER_STEP: usize = 250;
const DAY_MS: u64 = 24 * 3_600_000;
/// What is younger stays, whatever the limits: clients may repeat it, or read on there.
const ALWAYS_KEPT_MS: u64 = 3_600_000;

/// Key of [`RetentionPass`] in [`table::SHARD`].
pub const RETENTION_KEY: &[u8] = b"retention";

/// How far the leader is in its pass over the shard's rooms. A new leader continues from there.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetentionPass {
    /// The last room that is done; `None`: the first room is next.
    pub after: Option<RoomId>,
    /// How many rooms are done.
    pub rooms: u64,
    /// When the pass ended, in milliseconds since the epoch; 0: it has not.
    pub ended_ms: u64,
}

impl Row for RetentionPass {}

/// What decides whether an event is due. None of it changes while the event exists.
#[derive(Debug, Clone, Copy)]
pub struct EventAge {
    at_ms: u64,
    messages: u64,
    is_notice: bool,
}

impl From<&EventRow> for EventAge {
    fn from(event: &EventRow) -> Self {
        Self { at_ms: event.at_ms, messages: event.messages, is_notice: is_notice(event) }
    }
}

/// Whether there is something to do for [`expire`] in a room with this oldest event.
pub fn has_expired(room_row: &RoomRow, oldest: EventAge, default: DefaultRetention, now_ms: u64) -> bool {
    let ExpiredLog { told, through, .. } = room_row.retention.expired;
    room_row.life != RoomLife::Deleted && (told < through || is_due(room_row, oldest, default, now_ms))
}

/// Whether an event is to be removed once it is the oldest of its room.
pub fn is_due(room_row: &RoomRow, oldest: EventAge, default: DefaultRetention, now_ms: u64) -> bool {
    let keep = default.in_room(room_row.retention.own);
    let age_ms = now_ms.saturating_sub(oldest.at_ms);
    let newer = room_row.messages.saturating_sub(oldest.messages);
    let is_old = keep.days > 0 && age_ms >= keep.days.saturating_mul(DAY_MS);
    let is_beyond = keep.messages > 0 && newer >= keep.messages;
    // A notice that is all there is would be replaced by another one.
    let is_alone = room_row.retention.expired.through + 1 == room_row.last_seq && oldest.is_notice;
    age_ms >= ALWAYS_KEPT_MS && (is_old || is_beyond) && !is_alone
}

fn is_notice(event: &EventRow) -> bool {
    matches!(event.body, EventBody::Expired { .. })
}

/// Removes the oldest events of a room that are due. The last step logs a notice.
pub(crate) fn expire(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    default: DefaultRetention,
) -> Result<(), CommandStop> {
    let room_row = scope.rows.load(table::ROOM, room)?;
    let Some(mut room_row) = room_row.filter(|room_row| room_row.life != RoomLife::Deleted) else {
        return Ok(());
    };
    let Some(newest) = load(scope, room, room_row.last_seq)? else { return Ok(()) };
    let before = room_row.retention.expired;
    for _ in 0..EVENTS_PER_STEP {
        let Some(event) = next(scope, room, &room_row, default)? else { break };
        remove(scope, room, &mut room_row, &event)?;
    }
    let expired = room_row.retention.expired;
    room_row.calls.retain(|call| *call > expired.through);
    if expired.told < expired.through && next(scope, room, &room_row, default)?.is_none() {
        room_row.retention.expired.told = expired.through;
        let notice = EventBody::Expired { after: expired.told, before: expired.through + 1 };
        // With the time of the newest event, so that the room does not rise in lists.
        let by = (&newest.user, room_row.last_event_ms);
        scope.log_imported(room, &mut room_row, by, notice, Vec::new())?;
    } else if expired != before {
        scope.rows.save(table::ROOM, room, &room_row)?;
    }
    Ok(())
}

/// The oldest event, if it is due.
fn next(
    scope: &CommandScope<'_, '_>,
    room: &RoomId,
    room_row: &RoomRow,
    default: DefaultRetention,
) -> Result<Option<EventRow>, StorageError> {
    let oldest = load(scope, room, room_row.retention.expired.through + 1)?;
    Ok(oldest.filter(|oldest| is_due(room_row, oldest.into(), default, scope.at_ms)))
}

fn load(scope: &CommandScope<'_, '_>, room: &RoomId, seq: u64) -> Result<Option<EventRow>, StorageError> {
    scope.rows.load(table::ROOM_LOG, (room, seq))
}

/// Removes the oldest event.
fn remove(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    room_row: &mut RoomRow,
    event: &EventRow,
) -> Result<(), CommandStop> {
    let before = room_row.retention.expired;
    let seq = before.through + 1;
    match &event.body {
        EventBody::Message { cid, extra, .. } => {
            forget_content(scope, room, (seq, event, cid), extra.as_deref())?;
            let thread = extra.as_ref().and_then(|extra| extra.thread);
            forget_marks(scope, room, seq, thread.map(|thread| thread.root))?;
        }
        EventBody::Tombstone { thread, .. } => forget_marks(scope, room, seq, *thread)?,
        EventBody::Reacted { target, emoji, .. } => {
            reactions::forget(scope, room, &event.user, *target, emoji)?;
        }
        EventBody::Commit { .. } => scope.rows.remove(table::SECRET_COMMIT, (room, seq)),
        _ => {}
    }
    if let Some(cid) = sent_as(event, before) {
        scope.rows.remove(table::SENT, (room, &event.user, cid));
    }
    scope.rows.remove(table::ROOM_LOG, (room, seq));
    // Nobody needs to be told that a notice is gone.
    let told = if is_notice(event) && before.told == before.through { seq } else { before.told };
    let (messages, messages_in_threads) = (event.messages, event.messages_in_threads);
    room_row.retention.expired = ExpiredLog { through: seq, told, messages, messages_in_threads };
    Ok(())
}

/// The cid whose record goes with the event. The records of imported messages stay, or the same import would bring
/// them back. These messages are not counted.
fn sent_as(event: &EventRow, before: ExpiredLog) -> Option<&Cid> {
    let is_imported = event.messages == before.messages;
    match &event.body {
        EventBody::Message { cid, .. } | EventBody::Tombstone { cid, .. } if !is_imported => Some(cid),
        EventBody::Edited { cid, .. } => cid.as_ref(),
        EventBody::Pressed { cid, .. }
        | EventBody::Commit { cid, .. }
        | EventBody::SecretChange { cid, .. } => Some(cid),
        _ => None,
    }
}

/// Removes what belongs to a message that nobody has deleted. Later events keep none of its text.
fn forget_content(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    (seq, event, cid): (u64, &EventRow, &Cid),
    extra: Option<&Extra>,
) -> Result<(), CommandStop> {
    let marks = message::annotations(scope, room, seq)?;
    edits::forget_edit(scope, room, marks.edited, extra.unwrap_or(&Extra::default()))?;
    if extra.is_some_and(Extra::is_being_written) {
        live::forget(scope, room, &event.user, seq)?;
    }
    if marks.edited.is_some() {
        edits::forget_versions(scope, room, (seq, &event.user, cid), marks.edited)?;
    }
    if marks.pinned_ms.is_some() {
        pins::take_off(scope, room, seq)?;
    }
    polls::forget(scope, room, seq, &marks)?;
    extra.map_or(Ok(()), |extra| files::release(scope, room, &extra.content))
}

/// Removes what deleted messages have, too.
fn forget_marks(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    seq: u64,
    thread: Option<u64>,
) -> Result<(), StorageError> {
    let marks = (room, seq);
    if scope.rows.has(table::ANNOTATIONS, marks)? {
        let reactors = message::annotations(scope, room, seq)?.imported_reactors;
        reactions::forget_all(scope, room, &reactors, seq)?;
        scope.rows.remove(table::ANNOTATIONS, marks);
    }
    if let Some(root) = thread {
        scope.rows.remove(table::THREAD, (room, root, seq));
    }
    Ok(())
}
