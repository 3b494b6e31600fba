//! Pinning messages.

use madang_model::StorageError;
use madang_model::id::RoomId;
use madang_model::row::{EventBody, Pin, PinsRow, Right, Switch, table};

use super::rights::RoomAction;
use super::{MemberContext, message};
use crate::command::{Refusal, Reply};
use crate::command_scope::{CommandScope, CommandStop};

/// The most pinned messages of a room.
pub const PINS_MAX: usize = 50;

/// Pins or unpins a message. Repeats change nothing.
pub(super) fn pin(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    target: u64,
    to: Switch,
) -> Result<Reply, CommandStop> {
    context.may(RoomAction::Use(Right::Pin))?;
    message::find_alive(scope, context.room, target)?;
    let at_ms = scope.time(&context.room_row);
    set(scope, &mut context, target, to, at_ms)
}

/// Pins or unpins a message that exists, whoever asks.
pub(super) fn set(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    target: u64,
    to: Switch,
    at_ms: u64,
) -> Result<Reply, CommandStop> {
    let mut overlay = message::annotations(scope, context.room, target)?;
    match (to, overlay.pinned_ms) {
        (Switch::On, Some(_)) | (Switch::Off, None) => return Ok(message::unchanged(context)),
        (Switch::On, None) => {
            put_on(scope, context, target, at_ms)?;
            overlay.pinned_ms = Some(at_ms);
        }
        (Switch::Off, Some(_)) => {
            take_off(scope, context.room, target)?;
            overlay.pinned_ms = None;
        }
    }
    let changes = vec![message::save_annotations(scope, context.room, target, overlay, None)?];
    let body = EventBody::Pinned { target, to };
    scope.log_changing(context.room, &mut context.room_row, context.user, body, changes)?;
    Ok(message::logged(context))
}

/// Pins the imported message that was logged last, without an event of its own.
pub(super) fn import(scope: &mut CommandScope<'_, '_>, room: &RoomId, pin: Pin) -> Result<(), StorageError> {
    let mut row = load(scope, room)?;
    if row.pins.len() >= PINS_MAX {
        return Ok(());
    }
    let mut overlay = message::annotations(scope, room, pin.seq)?;
    overlay.pinned_ms = Some(pin.at_ms);
    let saved = message::save_annotations(scope, room, pin.seq, overlay, None)?;
    scope.annotate_last_event(saved.overlay);
    row.pins.push(pin);
    scope.rows.save(table::PINS, room, &row)
}

/// Orders the pins by their times, since an import brings them in the order of their messages.
pub(super) fn sort(scope: &mut CommandScope<'_, '_>, room: &RoomId) -> Result<(), StorageError> {
    let mut row = load(scope, room)?;
    row.pins.sort_by_key(|pin| pin.at_ms);
    scope.rows.save(table::PINS, room, &row)
}

fn put_on(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    seq: u64,
    at_ms: u64,
) -> Result<(), CommandStop> {
    let mut row = load(scope, context.room)?;
    if row.pins.len() >= PINS_MAX {
        let what = "pinned messages in this room".to_owned();
        return Err(Refusal::TooMany { what, max: PINS_MAX as u64 }.into());
    }
    row.pins.push(Pin { seq, user: context.user.clone(), at_ms });
    Ok(scope.rows.save(table::PINS, context.room, &row)?)
}

/// Removes a message from the room's list of pins.
pub(super) fn take_off(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    seq: u64,
) -> Result<(), StorageError> {
    let mut row = load(scope, room)?;
    row.pins.retain(|pin| pin.seq != seq);
    scope.rows.save(table::PINS, room, &row)
}

fn load(scope: &CommandScope<'_, '_>, room: &RoomId) -> Result<PinsRow, StorageError> {
    Ok(scope.rows.load(table::PINS, room)?.unwrap_or_default())
}
