//! The list of default rooms: those that everybody is brought into. Each room decides whom it takes.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{DefaultRoomMark, RoomAuditAction, Switch, table};

use crate::audit;
use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};

/// The most default rooms: a sign-up waits for each.
pub const DEFAULT_ROOMS_MAX: u64 = 20;

/// Marks a room, or takes the mark away. Another admin takes a mark over; a repeat changes nothing.
pub(super) fn set(
    scope: &mut CommandScope<'_, '_>,
    by: &UserId,
    room: &RoomId,
    to: Switch,
) -> Result<(), CommandStop> {
    let mut row = scope.rows.load(table::DEFAULT_ROOMS, ())?.unwrap_or_default();
    let marked_by = row.rooms.iter().find(|mark| mark.room == *room).map(|mark| &mark.by);
    if marked_by == (to == Switch::On).then_some(by) {
        return Ok(());
    }
    row.rooms.retain(|mark| mark.room != *room);
    let act = match to {
        Switch::Off => RoomAuditAction::DefaultUnset,
        Switch::On if row.rooms.len() as u64 >= DEFAULT_ROOMS_MAX => {
            return Err(Refusal::TooMany { what: "default rooms".to_owned(), max: DEFAULT_ROOMS_MAX }.into());
        }
        Switch::On => {
            row.rooms.push(DefaultRoomMark { room: *room, by: by.clone(), at_ms: scope.at_ms });
            RoomAuditAction::DefaultSet
        }
    };
    scope.rows.save(table::DEFAULT_ROOMS, (), &row)?;
    Ok(scope.audit(by, audit::in_room(room, None, act))?)
}
