//! Removes the members of a deleted room, in small steps.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{MemberState, RoomLife, table};

use super::member_rows::notify_user_shard;
use crate::command_scope::{CommandScope, CommandStop};

/// Deletes the rows of these members and informs their shards. Does nothing if the room is not deleted.
pub(crate) fn sweep_members(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    users: &[UserId],
) -> Result<(), CommandStop> {
    let room_row = scope.rows.load(table::ROOM, room)?;
    let Some(mut room_row) = room_row.filter(|room_row| room_row.life == RoomLife::Deleted) else {
        return Ok(());
    };
    for user in users {
        let key = (room, user);
        let Some(row) = scope.rows.load(table::MEMBER, key)? else { continue };
        let count = match row.state {
            MemberState::Joined => &mut room_row.joined,
            MemberState::Invited => &mut room_row.invited,
        };
        *count = count.saturating_sub(1);
        scope.rows.remove(table::MEMBER, key);
        // The seq of the room's last event: their shards drop updates that are older.
        notify_user_shard(scope, room, user, None, room_row.last_seq)?;
    }
    scope.rows.save(table::ROOM, room, &room_row)?;
    Ok(())
}
