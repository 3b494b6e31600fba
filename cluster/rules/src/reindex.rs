//! Rebuilds the search names of users and rooms. The leader's node derives the names, since Unicode tables
//! change from build to build. Here it is only checked that the shown name has not changed in the meantime.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{RoomKind, RoomLife, table};

use super::account;
use super::command_scope::{CommandScope, CommandStop};
use crate::command::ReindexOp;

/// Applies one step.
pub(super) fn decide(scope: &mut CommandScope<'_, '_>, op: &ReindexOp) -> Result<(), CommandStop> {
    match op {
        ReindexOp::User { user, display_name, names } => file_user(scope, user, display_name, names),
        ReindexOp::Room { room, title, sort_title } => file_room(scope, room, title, sort_title),
        ReindexOp::ServerRoom { room, custom, terms } => {
            Ok(crate::room::list_server_room(scope, room, custom.as_ref(), terms)?)
        }
    }
}

fn file_user(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    display_name: &str,
    names: &[String],
) -> Result<(), CommandStop> {
    let row = scope.rows.load(table::USER, user)?;
    if row.is_some_and(|row| row.display_name == display_name) {
        account::account_row::set_search_names(scope, user, names)?;
    }
    Ok(())
}

fn file_room(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    title: &str,
    sort_title: &str,
) -> Result<(), CommandStop> {
    let Some(mut room_row) = scope.rows.load(table::ROOM, room)? else { return Ok(()) };
    // Only live rooms are in the directory.
    if room_row.kind != RoomKind::Open || room_row.life != RoomLife::Live || room_row.title != title {
        return Ok(());
    }
    scope.rows.remove(table::DIRECTORY, (&room_row.sort_title, room));
    scope.rows.mark(table::DIRECTORY, (sort_title, room));
    sort_title.clone_into(&mut room_row.sort_title);
    Ok(scope.rows.save(table::ROOM, room, &room_row)?)
}
