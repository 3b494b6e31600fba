//! The chat with oneself: a direct room whose two users are the same. As in any direct room, nobody can be invited,
//! join or leave. Unlike others it is deleted with the account, since nobody is left to read it.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{EventBody, MemberRow, MemberState, Role, RoomKind, RoomLife, RoomRow, table};

use super::member_rows::{notify_user_shard, save_member};
use super::{MemberContext, archive};
use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};

/// Creates the room. A repeat changes nothing.
pub(super) fn create(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
) -> Result<(), CommandStop> {
    if let Some(known) = scope.rows.load(table::ROOM, room)? {
        return if known.is_self_chat_of(user) { Ok(()) } else { Err(Refusal::RoomExists.into()) };
    }
    let kind = RoomKind::Direct;
    let mut room_row = RoomRow::new(kind, String::new(), String::new(), scope.at_ms);
    (room_row.pair, room_row.joined, room_row.places_max) = (Some((user.clone(), user.clone())), 1, 1);
    let seq = scope.log(room, &mut room_row, user, EventBody::Created { kind, title: String::new() })?;
    save_member(scope, room, user, &MemberRow::new(MemberState::Joined, Role::Member, seq, 0))?;
    Ok(notify_user_shard(scope, room, user, Some(MemberState::Joined), seq)?)
}

/// Deletes the room with its messages and files. Refuses for any other room.
pub(super) fn delete(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
) -> Result<(), CommandStop> {
    if !context.room_row.is_self_chat_of(context.user) {
        return Err(Refusal::Forbidden.into());
    }
    Ok(archive::set_life(scope, context, RoomLife::Deleted)?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::RoomOp;
    use crate::room::test_room::{TestRoom, send};
    use crate::test_shard::user;

    #[test]
    fn a_chat_with_oneself_is_made_once_and_nobody_else_gets_in() {
        let mut room = TestRoom::default();
        room.ok("minji", RoomOp::CreateSelfChat);
        room.ok("minji", RoomOp::CreateSelfChat);
        assert_eq!((room.room_row().last_seq, room.room_row().joined, room.effects().len()), (1, 1, 1));
        room.ok("minji", send("a", "milk"));
        assert_eq!(room.unread("minji"), 0);
        for (who, op, refusal) in [
            ("jun", RoomOp::CreateSelfChat, Refusal::RoomExists),
            ("jun", RoomOp::Join, Refusal::NoRoom),
            ("jun", RoomOp::DeleteSelfChat, Refusal::NoRoom),
            ("minji", RoomOp::Invite(user("jun")), Refusal::DirectRoom),
            ("minji", RoomOp::Leave, Refusal::DirectRoom),
        ] {
            assert_eq!(room.run(who, op), Err(refusal));
        }
        room.ok("minji", RoomOp::DeleteSelfChat);
        assert_eq!(room.room_row().life, RoomLife::Deleted);
    }

    #[test]
    fn no_other_room_is_deleted_as_a_chat_with_oneself() {
        for kind in [RoomKind::Direct, RoomKind::Group] {
            let mut room = TestRoom::of(kind, &["jun"]);
            assert_eq!(room.run("owner", RoomOp::DeleteSelfChat), Err(Refusal::Forbidden));
        }
    }

    #[test]
    fn the_commands_keep_their_bytes() {
        assert_eq!(rmp_serde::to_vec(&RoomOp::CreateSelfChat).unwrap(), b"\xa3148");
        assert_eq!(rmp_serde::to_vec(&RoomOp::DeleteSelfChat).unwrap(), b"\xa3149");
        assert_eq!(rmp_serde::to_vec(&RoomOp::CloseDirect).unwrap(), b"\xa3163");
        assert_eq!(rmp_serde::to_vec(&RoomOp::ReopenDirect).unwrap(), b"\xa3164");
    }
}
