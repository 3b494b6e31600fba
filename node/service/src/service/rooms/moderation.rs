//! Moderation: room settings, bans, mutes, archiving and deletion.

use std::time::Duration;

use madang_model::id::{RoomId, UserId};
use madang_model::row::{BanRow, Right, RoomChange, Until};
use madang_protocol::Operation;
use madang_protocol::fields::DurationMs;
use madang_protocol::rooms::moderation::{Ban, BanInfo, BanOutcome, Bans, BansPage, Mute, SetRoom};
use madang_protocol::rooms::{InRoom, Room, UserInRoom};
use madang_protocol::rows::until_ms;
use madang_rules::command::{ModerationOp, Refusal, RoomOp};
use madang_rules::room::rights;
use madang_rules::room::rights::RoomAction;

use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, page_cursor, responses, search_names};

/// Bans that are read at once to find expired ones.
const BANS_READ_AT_ONCE: usize = 1_000;
/// Expired bans that are removed at once.
const LAPSED_MAX: usize = 100;

/// How long something lasts from now on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Expiry {
    /// Until it is ended.
    Never,
    /// For this duration.
    For(Duration),
}

impl From<Option<DurationMs>> for Expiry {
    fn from(for_ms: Option<DurationMs>) -> Self {
        for_ms.map_or(Self::Never, |ms| Self::For(Duration::from_millis(ms.get())))
    }
}

impl Expiry {
    /// The duration for a command, from which the state machine computes the end time.
    pub(crate) fn for_ms(self) -> Option<u64> {
        match self {
            Self::Never => None,
            Self::For(time) => Some(u64::try_from(time.as_millis()).unwrap_or(u64::MAX)),
        }
    }
}

/// Refuses an end time from a client that is in seconds. Any other that has passed means that it is over: clients send
/// back what they have read.
pub(crate) fn check_end(field: &str, end_ms: u64, now_ms: u64) -> Result<(), ServiceError> {
    /// The years 2001 to 5138 in seconds. Read as milliseconds, they lie before 1974.
    const IN_SECONDS: std::ops::Range<u64> = 1_000_000_000..100_000_000_000;
    if !IN_SECONDS.contains(&end_ms) {
        return Ok(());
    }
    let what = format!(
        "field `{field}`: {end_ms} lies in the past; milliseconds since 1970 are wanted, and this looks like seconds \
         (now it is {now_ms})"
    );
    Err(ServiceError::BadRequest { what })
}

impl Service {
    /// Changes a room's title, topic or settings.
    pub async fn set_room(&self, caller: &Caller, request: SetRoom) -> Result<Room, ServiceError> {
        let (room, change) = (request.room, RoomChange::from(request));
        if let Some(places_max) = change.places_max {
            self.check_places_max(places_max)?;
        }
        self.check_preview_change(caller, &room, &change).await?;
        if change.is_frozen.is_some() || change.signals.is_some() {
            self.check_crowds_format()?;
        }
        if let Some(restraint) = self.restraint_of(&change) {
            self.change_room_for(caller, room, RoomOp::Crowd(restraint)).await?;
            return self.changed_room(caller, room).await;
        }
        let sort_title = change.title.as_deref().map(search_names::sort_title).unwrap_or_default();
        self.moderate(caller, room, ModerationOp::Change { change: Box::new(change), sort_title }).await?;
        self.changed_room(caller, room).await
    }

    /// Refuses a member limit above the highest that the settings allow.
    pub(crate) fn check_places_max(&self, places_max: u64) -> Result<(), ServiceError> {
        let limit = self.0.options.room_places_max;
        if places_max > limit {
            Err(ServiceError::TooLarge { what: "field `places_max`", limit })
        } else {
            Ok(())
        }
    }

    /// Bans a user from a room. Their bots leave with them.
    pub async fn ban(&self, caller: &Caller, request: Ban) -> Result<BanOutcome, ServiceError> {
        let Ban { room, user: target, for_ms, reason, delete_messages_ms } = request;
        let reason = reason.map_or_else(String::new, |text| text.into_string());
        let readers = self.readers();
        readers.member_row(&caller.user, &room).await?;
        readers.profile(&target).await?;
        let for_ms = for_ms.map(DurationMs::get);
        if delete_messages_ms.is_some() {
            readers.allowed(&caller.user, &room, RoomAction::Use(Right::DeleteOthers)).await?;
        }
        self.outrank_owner(caller, room, &target).await?;
        self.may_restrict(caller, room, &target).await?;
        let ban = ModerationOp::Ban { target: target.clone(), until: Until::FOREVER, reason, for_ms };
        match self.moderate(caller, room, ban.clone()).await {
            Err(ServiceError::Refused(Refusal::TooMany { .. })) => {
                self.forget_lapsed_bans(caller, room, &readers).await?;
                self.moderate(caller, room, ban).await?;
            }
            other => other?,
        }
        self.put_out_programs(caller, room, &target).await?;
        let Some(recent_ms) = delete_messages_ms else { return Ok(BanOutcome::default()) };
        self.delete_messages_since(caller, room, &target, self.now_ms().saturating_sub(recent_ms.get())).await
    }

    /// Lifts a ban.
    pub async fn unban(&self, caller: &Caller, request: UserInRoom) -> Result<(), ServiceError> {
        self.moderate(caller, request.room, ModerationOp::Unban(request.user)).await
    }

    /// The banned users by user id, for moderators.
    pub async fn bans(&self, caller: &Caller, request: BansPage) -> Result<Bans, ServiceError> {
        let (room, limit) = (request.room, Operation::Bans.page_items(request.limit));
        let after = page_cursor::parse::<UserId>(request.next.as_deref())?;
        let readers = self.readers();
        readers.allowed(&caller.user, &room, RoomAction::SeeBans).await?;
        let mut rows = readers.of_room(&room).await?.bans(&room, after.as_ref(), limit + 1).await?;
        let next = page_cursor::cut(&mut rows, limit, |(user, _)| user.clone());
        let now_ms = self.now_ms();
        rows.retain(|(_, row)| row.until.holds(now_ms));
        let profiles =
            readers.profiles_or_ids(rows.iter().map(|(user, _)| user.clone()).collect::<Vec<_>>()).await?;
        let bans =
            rows.into_iter().zip(profiles).map(|((user, BanRow { by, at_ms, until, reason }), profile)| {
                BanInfo {
                    user,
                    display_name: profile.display_name,
                    deleted: profile.deleted,
                    by,
                    at_ms,
                    until_ms: until_ms(until),
                    reason,
                }
            });
        let bans = bans.collect();
        let (stale, partial) = readers.stale_and_partial();
        Ok(Bans { bans, next, stale, partial })
    }

    /// Mutes a member and their bots.
    pub async fn mute(&self, caller: &Caller, request: Mute) -> Result<(), ServiceError> {
        let for_ms = request.for_ms.map(DurationMs::get);
        self.outrank_owner(caller, request.room, &request.user).await?;
        self.set_mute(caller, request.room, request.user, (Until::FOREVER, for_ms)).await
    }

    /// Unmutes a member.
    pub async fn unmute(&self, caller: &Caller, request: UserInRoom) -> Result<(), ServiceError> {
        self.set_mute(caller, request.room, request.user, (Until::OVER, None)).await
    }

    async fn set_mute(
        &self,
        caller: &Caller,
        room: RoomId,
        target: UserId,
        (until, for_ms): (Until, Option<u64>),
    ) -> Result<(), ServiceError> {
        let may = self.may_restrict(caller, room, &target).await?;
        let before = self.muted_until(room, &target).await?;
        // The bots first: a retry would not know any more which mute they had from their owner.
        if may && until == Until::OVER {
            self.mute_bots(caller, room, &target, (before, until)).await?;
        }
        self.moderate(caller, room, ModerationOp::Mute { target: target.clone(), until, for_ms }).await?;
        let until = self.muted_until(room, &target).await?;
        self.mute_bots(caller, room, &target, (before, until)).await
    }

    /// Archives a room, which makes it read-only.
    pub async fn archive(&self, caller: &Caller, InRoom { room }: InRoom) -> Result<Room, ServiceError> {
        self.moderate(caller, room, ModerationOp::Archive).await?;
        self.free_places_of(room).await;
        self.changed_room(caller, room).await
    }

    /// Takes a room out of the archive.
    pub async fn unarchive(&self, caller: &Caller, InRoom { room }: InRoom) -> Result<Room, ServiceError> {
        // Others learn nothing about the members: the room refuses them.
        match self.readers().allowed(&caller.user, &room, RoomAction::Archive).await {
            Ok(()) => self.check_places_for(room).await?,
            Err(ServiceError::Refused(_) | ServiceError::NoRoom(_)) => {}
            Err(error) => return Err(error),
        }
        self.moderate(caller, room, ModerationOp::Unarchive).await?;
        self.changed_room(caller, room).await
    }

    /// Deletes a room. It disappears for all members at once.
    pub async fn delete_room(&self, caller: &Caller, InRoom { room }: InRoom) -> Result<(), ServiceError> {
        self.moderate(caller, room, ModerationOp::Delete).await
    }

    /// The room as the response to a change shows it.
    pub(super) async fn changed_room(&self, caller: &Caller, room: RoomId) -> Result<Room, ServiceError> {
        Ok(responses::room_for(caller, self.readers().room(&caller.user, &room).await?))
    }

    /// Removes expired bans, which count towards the limit until then.
    async fn forget_lapsed_bans(
        &self,
        caller: &Caller,
        room: RoomId,
        readers: &ShardReaders,
    ) -> Result<(), ServiceError> {
        let (reader, mut after) = (readers.of_room(&room).await?, None);
        loop {
            let rows = reader.bans(&room, after.as_ref(), BANS_READ_AT_ONCE).await?;
            let over = lapsed(&rows, self.0.cluster.sure_ms());
            for user in &over {
                self.moderate(caller, room, ModerationOp::Unban(user.clone())).await?;
            }
            if !over.is_empty() || rows.len() < BANS_READ_AT_ONCE {
                return Ok(());
            }
            after = rows.into_iter().next_back().map(|(user, _)| user);
        }
    }

    pub(crate) async fn moderate(
        &self,
        caller: &Caller,
        room: RoomId,
        op: ModerationOp,
    ) -> Result<(), ServiceError> {
        self.change_room_for(caller, room, RoomOp::Moderation(op)).await
    }
}

impl ShardReaders {
    /// Refuses if the user's role does not allow the action. Uses the same table as the state machine.
    pub(crate) async fn allowed(
        &self,
        user: &UserId,
        room: &RoomId,
        action: RoomAction,
    ) -> Result<(), ServiceError> {
        let (room_row, member_row) = self.visible_room(user, room).await?;
        match member_row {
            Some(member_row) if rights::allows(&room_row, &member_row, action) => Ok(()),
            Some(_) => Err(Refusal::Forbidden.into()),
            None => Err(Refusal::NotMember.into()),
        }
    }
}

/// Some users whose bans have expired. Removing such a ban notifies nobody.
fn lapsed(bans: &[(UserId, BanRow)], now_ms: u64) -> Vec<UserId> {
    let over = bans.iter().filter(|(_, row)| !row.until.holds(now_ms));
    over.take(LAPSED_MAX).map(|(user, _)| user.clone()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_end_is_refused_only_if_it_looks_like_seconds() {
        let now_ms = 1_797_730_000_000;
        let refused = |end_ms| check_end("expires_ms", end_ms, now_ms).map_err(|error| error.to_string());
        for end_ms in [0, 9, now_ms / 2, now_ms - 1_000, now_ms, now_ms + 1, u64::MAX] {
            assert_eq!(refused(end_ms), Ok(()), "{end_ms}");
        }
        for seconds in [1_797_729_000, 1_797_730_000, 1_797_731_000] {
            assert!(refused(seconds).unwrap_err().contains("looks like seconds"));
        }
    }

    #[test]
    fn only_bans_that_are_over_make_room_and_not_all_at_once() {
        let ban = |number: u64, until| {
            let by = UserId::parse("minji").unwrap();
            let user = UserId::parse(&format!("user{number}")).unwrap();
            (user, BanRow { by, at_ms: 0, until: Until(until), reason: String::new() })
        };
        let bans = [ban(1, 10), ban(2, 11), ban(3, u64::MAX)];
        assert_eq!(lapsed(&bans, 10), [bans[0].0.clone()]);
        let many: Vec<_> = (0..500).map(|number| ban(number, 5)).collect();
        assert_eq!(lapsed(&many, 10).len(), LAPSED_MAX);
    }
}
