//! The room and the sender's membership in it, which every command on a room loads first.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{BanRow, MemberRow, MemberState, RoomKind, RoomLife, RoomRow, ServerRoomRow, table};

use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};
use crate::direct_room;

/// An existing room and the sender's membership in it.
pub(crate) struct MemberContext<'a> {
    pub(super) room: &'a RoomId,
    pub(super) user: &'a UserId,
    pub(super) room_row: RoomRow,
    pub(super) me: Option<MemberRow>,
    /// The sender's ban, in force or expired; loaded only if the sender is not in the room.
    pub(super) ban: Option<BanRow>,
    /// The room's current time: not earlier than its newest event, unless that event's time is wrong.
    pub(super) now_ms: u64,
    /// Whether a server key runs the command in the sender's name.
    pub(super) is_by_key: bool,
}

impl<'a> MemberContext<'a> {
    /// Loads the rows. Errors: `NoRoom`, also if the room was deleted.
    pub(super) fn load(
        scope: &CommandScope<'_, '_>,
        room: &'a RoomId,
        user: &'a UserId,
    ) -> Result<Self, CommandStop> {
        let room_row = scope.rows.load(table::ROOM, room)?;
        let room_row =
            room_row.filter(|room_row| room_row.life != RoomLife::Deleted).ok_or(Refusal::NoRoom)?;
        let is_by_key = scope.key.is_some();
        let me = if scope.is_key_owner && user.is_server() {
            (!room_row.is_secret).then(|| ServerRoomRow::standing_of_owner(&room_row))
        } else if is_by_key && user.is_server() {
            scope.rows.load(table::SERVER_ROOM, room)?.and_then(|row| row.standing_of_keys(&room_row))
        } else {
            scope.rows.load(table::MEMBER, (room, user))?
        };
        let ban = if me.is_none() { crate::room::restrictions::ban_of(scope, room, user)? } else { None };
        let now_ms = scope.time(&room_row);
        Ok(Self { room, user, room_row, me, ban, now_ms, is_by_key })
    }

    /// Refuses users who may not see the room, as if it did not exist.
    pub(super) fn visible(&self) -> Result<(), Refusal> {
        let found = self.room_row.kind == RoomKind::Open && self.not_banned().is_ok();
        if self.me.is_some() || found { Ok(()) } else { Err(Refusal::NoRoom) }
    }

    /// Refuses in a direct room if one of the users blocks the other.
    pub(super) fn not_blocked(&self, scope: &CommandScope<'_, '_>) -> Result<(), CommandStop> {
        if self.room_row.kind == RoomKind::Direct {
            direct_room::check(scope, self.room, &self.room_row)??;
        }
        Ok(())
    }

    /// Refuses a banned user.
    pub(super) fn not_banned(&self) -> Result<(), Refusal> {
        self.check_ban(self.ban.as_ref())
    }

    /// Refuses if the ban is in force.
    pub(super) fn check_ban(&self, ban: Option<&BanRow>) -> Result<(), Refusal> {
        match ban.filter(|ban| ban.until.holds(self.now_ms)) {
            Some(ban) => Err(Refusal::Banned { retry_after_ms: ban.until.remaining_ms(self.now_ms) }),
            None => Ok(()),
        }
    }

    /// Whether the user has joined.
    pub(super) fn is_inside(&self) -> bool {
        self.joined().is_ok()
    }

    /// The user's row, if joined.
    pub(super) fn joined(&self) -> Result<&MemberRow, Refusal> {
        self.me.as_ref().filter(|me| me.state == MemberState::Joined).ok_or(Refusal::NotMember)
    }

    /// Another user's row.
    pub(super) fn other(
        &self,
        scope: &CommandScope<'_, '_>,
        user: &UserId,
    ) -> Result<Option<MemberRow>, StorageError> {
        scope.rows.load(table::MEMBER, (self.room, user))
    }
}
