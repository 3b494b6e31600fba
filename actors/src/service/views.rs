//! What the service returns about users and rooms, built from rows. [`Views`] is separate from the service,
//! because pushes show rooms too, and their encoder works below the service.

use std::sync::Arc;

use madang_cluster::{Freshness, ShardReader};
use madang_model::id::{FileId, RoomId, UserId};
use madang_model::row::{
    MemberRow, MemberState, Retention, Role, RoomKind, RoomLife, RoomNotifications, RoomRow, Until,
    UserRoomRow,
};
use madang_rules::command::Refusal;
use madang_rules::event::RoomEvent;

use super::readers::ShardReaders;
use super::{ServiceError, json_size};
use crate::presence::VisiblePresence;
use crate::unicode;

/// The public profile of a user.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProfileView {
    /// The user id, which is also the login name.
    pub user: UserId,
    /// The display name.
    pub display_name: String,
    /// When the account was created, in milliseconds since the epoch.
    pub created_ms: u64,
    /// Whether the account was deleted.
    pub deleted: bool,
    /// The id of the user's picture.
    pub picture: Option<FileId>,
    /// Who owns it, if it is a bot.
    pub bot_owner: Option<UserId>,
}

impl ProfileView {
    /// What clients show that know nothing of webhooks.
    pub(super) fn of_webhooks() -> Self {
        let (user, display_name) = (UserId::of_webhooks(), "Webhook".to_owned());
        Self { user, display_name, created_ms: 0, deleted: false, picture: None, bot_owner: None }
    }
}

/// What deleted users are called.
const DELETED_NAME: &str = "Deleted user";

/// A room as one user sees it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RoomView {
    /// Its id.
    pub room: RoomId,
    /// Its row.
    pub head: RoomRow,
    /// Which messages stay: by the room's own limits and those of the operator.
    pub kept: Retention,
    /// The newest message.
    pub last: Option<Arc<RoomEvent>>,
    /// The caller's own state in the room.
    pub my: Option<OwnMembership>,
    /// The other user in a direct room.
    pub peer: Option<ProfileView>,
    /// Whether it may be outdated.
    pub freshness: Freshness,
}

/// A user's own state in a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OwnMembership {
    /// Joined or invited.
    pub state: MemberState,
    /// The user's role.
    pub role: Role,
    /// Everything up to this seq is read.
    pub read_seq: u64,
    /// How many messages are unread.
    pub unread: u64,
    /// How many of them mention the user.
    pub mentions: u64,
    /// How many of them stand only in threads.
    pub unread_in_threads: u64,
    /// Until when the user is muted.
    pub muted: Until,
    /// Until when the user wants no notifications of the room.
    pub quiet: Until,
    /// When the user pinned the room, milliseconds since the epoch; 0: it is not pinned.
    pub pinned_ms: u64,
    /// Which messages call the user.
    pub notify: RoomNotifications,
}

/// A page of rooms.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RoomViews {
    /// The rooms.
    pub rooms: Vec<RoomView>,
    /// The cursor of the next page, if there is one.
    pub next: Option<String>,
    /// Whether it may be outdated.
    pub freshness: Freshness,
}

/// One member of a room.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MemberView {
    /// The member's user id.
    pub user: UserId,
    /// The display name.
    pub display_name: String,
    /// The id of the member's picture.
    pub picture: Option<FileId>,
    /// Whether it is a bot.
    pub is_bot: bool,
    /// The member's role.
    pub role: Role,
    /// Joined or invited.
    pub state: MemberState,
    /// Until when the member is muted.
    pub muted: Until,
    /// The member's presence.
    pub shown: VisiblePresence,
}

/// A page of members.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MemberViews {
    /// The members.
    pub members: Vec<MemberView>,
    /// The cursor of the next page, if there is one.
    pub next: Option<String>,
    /// Whether it may be outdated.
    pub freshness: Freshness,
}

impl RoomView {
    /// The approximate size in a page, in bytes.
    pub(super) fn weight(&self) -> usize {
        const BASE: usize = 256;
        let last = self.last.as_ref().map_or(0, |event| json_size::event(event));
        let texts = [&self.head.title, &self.head.topic, &self.head.picture];
        BASE + texts.into_iter().map(|text| json_size::text(text)).sum::<usize>() + last
    }
}

impl OwnMembership {
    fn new(row: &MemberRow, head: &RoomRow, set: Option<UserRoomRow>) -> Self {
        // An invited user has no unread messages.
        let (unread, mentions, unread_in_threads) = match row.state {
            MemberState::Joined => (row.unread(head), row.unread_mentions(head), row.unread_in_threads(head)),
            MemberState::Invited => (0, 0, 0),
        };
        let set = set.map(|set| (set.quiet, set.pinned_ms, set.notify));
        let (quiet, pinned_ms, notify) = set.unwrap_or_default();
        let MemberRow { state, role, read_seq, muted, .. } = *row;
        Self { state, role, read_seq, unread, mentions, unread_in_threads, muted, quiet, pinned_ms, notify }
    }
}

impl ShardReaders {
    /// The room as `user` sees it. Errors: [`ServiceError::NoRoom`], also for a room that the user may not
    /// see.
    pub(crate) async fn room(&self, user: &UserId, room: &RoomId) -> Result<RoomView, ServiceError> {
        let reader = self.of_room(room).await?;
        let (head, place) = self.visible_room(user, room).await?;
        let my = match place {
            Some(row) => {
                let set = self.of_user(user).await?.user_room(user, room).await?;
                Some(OwnMembership::new(&row, &head, set))
            }
            None => None,
        };
        let inside = my.as_ref().is_some_and(|my| my.state == MemberState::Joined);
        let last = if inside { newest_message(reader, room, &head).await? } else { None };
        let peer = match &head.pair {
            Some((a, b)) => Some(self.profile(if a == user { b } else { a }).await?),
            None => None,
        };
        let kept = self.default_retention().in_room(head.retention.own);
        Ok(RoomView { room: *room, head, kept, last, my, peer, freshness: self.freshness() })
    }

    /// The public profile of `user`.
    pub(super) async fn profile(&self, user: &UserId) -> Result<ProfileView, ServiceError> {
        let row = self.of_user(user).await?.user(user).await?;
        let row = row.ok_or_else(|| ServiceError::NoUser(user.clone()))?;
        let (deleted, bot_owner) = (row.is_deleted(), row.bot_owner().cloned());
        // An old display name may be invisible.
        let display_name = match unicode::is_visible(&row.display_name) {
            _ if deleted => DELETED_NAME.to_owned(),
            true => row.display_name,
            false => user.as_str().to_owned(),
        };
        let (created_ms, picture) = (row.created_ms, row.picture);
        Ok(ProfileView { user: user.clone(), display_name, created_ms, deleted, picture, bot_owner })
    }

    /// Refuses if there is no such user, or no longer.
    pub(super) async fn existing(&self, user: &UserId) -> Result<(), ServiceError> {
        match self.profile(user).await?.deleted {
            true => Err(ServiceError::NoUser(user.clone())),
            false => Ok(()),
        }
    }

    /// The user's row in the room. Errors: [`ServiceError::NoRoom`] if the user may not see the room,
    /// otherwise the same refusal as the state machine's for a user who is not a member.
    pub(super) async fn member_row(&self, user: &UserId, room: &RoomId) -> Result<MemberRow, ServiceError> {
        let (_, place) = self.visible_room(user, room).await?;
        Ok(place.ok_or(Refusal::NotMember)?)
    }

    /// A room's row, and the user's row in it. Errors: [`ServiceError::NoRoom`] if the user may not see the
    /// room. Users who are not members see only open rooms, banned users not even those, and nobody sees a
    /// deleted room.
    pub(super) async fn visible_room(
        &self,
        user: &UserId,
        room: &RoomId,
    ) -> Result<(RoomRow, Option<MemberRow>), ServiceError> {
        let reader = self.of_room(room).await?;
        let head = reader.room(room).await?.filter(|head| head.life != RoomLife::Deleted);
        let head = head.ok_or(ServiceError::NoRoom(*room))?;
        let place = reader.member(room, user).await?;
        if place.is_none() {
            let now_ms = self.now_ms();
            let banned = reader.ban(room, user).await?.is_some_and(|ban| ban.until.holds(now_ms));
            if head.kind != RoomKind::Open || banned {
                return Err(ServiceError::NoRoom(*room));
            }
        }
        Ok((head, place))
    }
}

async fn newest_message(
    reader: &ShardReader,
    room: &RoomId,
    head: &RoomRow,
) -> Result<Option<Arc<RoomEvent>>, ServiceError> {
    if head.last_message_seq == 0 {
        return Ok(None);
    }
    Ok(reader.event(room, head.last_message_seq).await?)
}
