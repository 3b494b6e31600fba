//! Reading an open room without joining it. Members do not see such a reader, so the room's admins have to allow it. It
//! opens `history`, `thread` and `watch`: members and search need a membership, and so do files, unless a watch link has them.

use madang_model::id::RoomId;
use madang_model::row::{Feature, MemberState, RoomChange, RoomKind, Switch, Until, WatchTerms};
use madang_protocol::server::Permission;
use madang_rules::command::Refusal;

use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError};

/// As whom a caller reads a room.
#[derive(Debug, Clone, Copy)]
pub(in crate::service) enum RoomReader {
    Member { muted: Until },
    Invited { muted: Until },
    Stranger,
    Guest(WatchTerms),
}

impl Service {
    /// Refuses a caller who has not joined the room, and may not preview it either.
    pub(in crate::service) async fn check_reads_history(
        &self,
        readers: &ShardReaders,
        caller: &Caller,
        room: &RoomId,
    ) -> Result<RoomReader, ServiceError> {
        if caller.is_guest() {
            return Ok(RoomReader::Guest(Box::pin(self.link_of_guest(readers, caller, *room)).await?.1));
        }
        let (row, member) = readers.visible_room(&caller.user, room).await?;
        let reader = match member.map(|member| (member.state, member.muted)) {
            Some((MemberState::Joined, muted)) => return Ok(RoomReader::Member { muted }),
            Some((MemberState::Invited, muted)) => RoomReader::Invited { muted },
            None => RoomReader::Stranger,
        };
        let is_person = caller.scopes.is_none() && !caller.is_key();
        if !(row.has_preview() && is_person) {
            let why = "you have not joined this room: join it first. Without that, people can read only an open room that has \
                       `preview`";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::NotMember, why });
        }
        // Boxed, so that the reads of members do not carry these futures.
        Box::pin(self.check_permission(caller, Permission::FindRooms)).await?;
        match Box::pin(self.check_former_bans(readers, readers.identity_of(&caller.user).await?, room)).await
        {
            Err(ServiceError::Refused(Refusal::Banned { .. })) => Err(ServiceError::NoRoom(*room)),
            other => other.map(|()| reader),
        }
    }

    /// Refuses a change of `preview` or `signals` that would have no effect.
    pub(super) async fn check_preview_change(
        &self,
        caller: &Caller,
        room: &RoomId,
        change: &RoomChange,
    ) -> Result<(), ServiceError> {
        let what = if change.features.contains(&(Feature::Preview, Switch::On)) {
            "field `features.preview`: only an open room can be read before joining"
        } else if change.signals.as_ref().is_some_and(|signals| !signals.is_empty()) {
            "field `signals`: only an open room has signals"
        } else {
            return Ok(());
        };
        if self.readers().visible_room(&caller.user, room).await?.0.kind != RoomKind::Open {
            return Err(ServiceError::BadRequest { what: what.to_owned() });
        }
        Ok(())
    }
}
