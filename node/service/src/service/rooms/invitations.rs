//! Pending invitations.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{MemberState, Right, RoomKind, RoomLife};
use madang_protocol::accounts::Empty;
use madang_protocol::people::{Invitation, Invitations};
use madang_protocol::rooms::InRoom;
use madang_rules::command::{Refusal, RoomOp};
use madang_rules::room::rights::{RoomAction, allows};

use crate::service::caller::Caller;
use crate::service::{Service, ServiceError, responses};
use crate::validity::{self, AccountValidity};

impl Service {
    /// The caller's invitations, newest first.
    pub async fn invitations(&self, caller: &Caller, _: Empty) -> Result<Invitations, ServiceError> {
        self.check_list_is_short(caller).await?;
        let readers = self.readers();
        let mut rooms = readers.of_user(&caller.user).await?.user_rooms(&caller.user).await?;
        rooms.retain(|(_, row)| row.state == Some(MemberState::Invited));
        rooms.sort_unstable_by_key(|(room, row)| std::cmp::Reverse((row.at_ms, *room)));
        let ids = rooms.iter().map(|(room, _)| *room).collect();
        let (views, _) = readers.listed_rooms(&caller.user, ids, usize::MAX).await?;
        let mut rows = rooms.into_iter();
        let invitations = views.into_iter().filter_map(|view| {
            let (_, row) = rows.find(|(room, _)| *room == view.room)?;
            Some(Invitation { room: responses::room(view), by: row.by, at_ms: row.at_ms })
        });
        let (stale, partial) = readers.stale_and_partial();
        Ok(Invitations { invitations: invitations.collect(), stale, partial })
    }

    /// Declines an invitation.
    pub async fn decline(&self, caller: &Caller, InRoom { room }: InRoom) -> Result<(), ServiceError> {
        match self.change_room_for(caller, room, RoomOp::Decline).await {
            Err(ServiceError::Refused(refusal @ Refusal::NotMember)) => {
                let why = "you have no invitation to this room; a member leaves it with `leave`";
                Err(ServiceError::RefusedBecause { refusal, why })
            }
            other => other,
        }
    }

    /// Takes an invitation to a group back if its sender could not make it anew. Answers whether it did. One to a group
    /// that everybody has left stays: nobody could make another.
    pub(super) async fn drop_lapsed_invitation(
        &self,
        room: RoomId,
        user: &UserId,
    ) -> Result<bool, ServiceError> {
        let readers = self.readers();
        let reader = readers.of_room(&room).await?;
        let invited = reader.member(&room, user).await?.filter(|row| row.state == MemberState::Invited);
        let (Some(invited), Some(room_row)) = (invited, reader.room(&room).await?) else { return Ok(false) };
        if room_row.kind != RoomKind::Group || room_row.life == RoomLife::Deleted || room_row.joined == 0 {
            return Ok(false);
        }
        // The user's own shard hears of it later, but keeps it when retention has removed the event.
        let by = match reader.event(&room, invited.read_seq).await? {
            Some(event) => Some(event.row.user.clone()),
            None => readers.of_user(user).await?.user_room(user, &room).await?.and_then(|row| row.by),
        };
        let Some(by) = by else { return Ok(false) };
        let may_invite = reader
            .member(&room, &by)
            .await?
            .is_some_and(|row| allows(&room_row, &row, RoomAction::Use(Right::Invite)));
        if may_invite && validity::of_account(&self.0.cluster, &by).await? == AccountValidity::Good {
            return Ok(false);
        }
        match self.change_room(room, user, RoomOp::Decline).await {
            Err(ServiceError::Refused(Refusal::NotMember | Refusal::NoRoom)) => Ok(true),
            declined => declined.map(|()| true),
        }
    }
}
