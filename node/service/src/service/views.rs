//! What the service returns about users and rooms, built from rows.

use futures_util::future::BoxFuture;
use madang_actors::session::views::{ProfileView, RoomView, RoomViewer, Unreadable};
use madang_cluster::{Cluster, Freshness, ShardReader};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{MemberRow, RoomKind, RoomLife, RoomRow, UnreadCounts, UserRow};
use madang_rules::command::Refusal;
use madang_text::unicode;

use super::ServiceError;
use super::readers::ShardReaders;
use crate::lookups::lookup;

/// The profile for clients that know nothing of webhooks.
pub(super) fn profile_of_webhooks() -> ProfileView {
    bare_profile(UserId::of_webhooks(), "Webhook".to_owned())
}

/// A profile that has only a name.
pub(super) fn bare_profile(user: UserId, display_name: String) -> ProfileView {
    ProfileView {
        user,
        display_name,
        created_ms: 0,
        deleted: false,
        picture: None,
        bot_owner: None,
        custom: None,
    }
}

/// The profile of a user whose shard is unavailable.
pub(super) fn profile_of_id(user: &UserId) -> ProfileView {
    bare_profile(user.clone(), user.to_string())
}

/// The public profile of an account, if it exists.
pub(super) fn profile_from(user: &UserId, row: Option<UserRow>) -> Result<ProfileView, ServiceError> {
    let row = row.ok_or_else(|| ServiceError::NoUser(user.clone()))?;
    let (deleted, bot_owner) = (row.is_deleted(), row.bot_owner().cloned());
    // An old display name may be invisible.
    let display_name = match unicode::is_visible(&row.display_name) {
        _ if deleted => DELETED_NAME.to_owned(),
        true => row.display_name,
        false => user.as_str().to_owned(),
    };
    let (created_ms, picture, custom) = (row.created_ms, row.picture, row.custom.map(|custom| custom.0));
    Ok(ProfileView { user: user.clone(), display_name, created_ms, deleted, picture, bot_owner, custom })
}

lookup!(PROFILES version 1 (readers, (): (), user: UserId) -> Option<ProfileView> {
    Ok(profile_from(user, readers.of_user(user).await?.user(user).await?).ok())
});

/// What deleted users are called.
const DELETED_NAME: &str = "Deleted user";

/// Shows rooms to the dispatchers as the service's responses show them.
pub struct ClusterRoomViewer(pub Cluster);

impl RoomViewer for ClusterRoomViewer {
    fn room_view<'a>(
        &'a self,
        user: &'a UserId,
        room: &'a RoomId,
    ) -> BoxFuture<'a, Result<Option<RoomView>, Unreadable>> {
        Box::pin(async move {
            let readers = ShardReaders::new(&self.0);
            // Old rows would say that the user is not in the room.
            if readers.of_room(room).await.is_ok_and(|reader| reader.freshness() == Freshness::Stale) {
                return Err(Unreadable("this node may be behind in the room's shard".to_owned()));
            }
            match readers.room(user, room).await {
                Ok(view) => Ok(Some(view)),
                Err(ServiceError::NoRoom(_)) => Ok(None),
                Err(error) => Err(Unreadable(error.to_string())),
            }
        })
    }

    fn unread_counts<'a>(
        &'a self,
        user: &'a UserId,
        room: &'a RoomId,
    ) -> BoxFuture<'a, Result<Option<UnreadCounts>, Unreadable>> {
        Box::pin(async move {
            let counts = ShardReaders::new(&self.0).unread_in(user, room).await;
            counts.map_err(|error| Unreadable(error.to_string()))
        })
    }
}

impl ShardReaders {
    /// The room as a server sees it: without messages, and without a membership.
    pub(super) async fn room_for_server(&self, room: &RoomId) -> Result<RoomView, ServiceError> {
        let reader = self.of_room(room).await?;
        let room_row = reader.room(room).await?.filter(|row| row.life != RoomLife::Deleted);
        let room_row = room_row.ok_or(ServiceError::NoRoom(*room))?;
        let (key, custom) = key_and_custom(reader, room, &room_row).await?;
        Ok(RoomView {
            room: *room,
            key,
            custom,
            kept: self.default_retention().in_room(room_row.retention.own),
            head: room_row,
            default_title: None,
            last: None,
            last_in_room: None,
            my: None,
            peer: None,
            freshness: self.freshness(),
        })
    }

    /// The public profile of `user`.
    pub(super) async fn profile(&self, user: &UserId) -> Result<ProfileView, ServiceError> {
        profile_from(user, self.of_user(user).await?.user(user).await?)
    }

    /// The same for a list. While a user's shard is unavailable, the id is shown as the name.
    pub(super) async fn profiles_or_ids(
        &self,
        users: impl IntoIterator<Item = UserId>,
    ) -> Result<Vec<ProfileView>, ServiceError> {
        let profile = |(user, found): (UserId, Option<Option<ProfileView>>)| match found {
            Some(profile) => profile.ok_or(ServiceError::NoUser(user)),
            None => Ok(profile_of_id(&user)),
        };
        self.look_up_all(&PROFILES, &(), users).await?.into_iter().map(profile).collect()
    }

    /// The same for an operation that needs all. `None`: there is no such user.
    pub(super) async fn profiles(
        &self,
        users: impl IntoIterator<Item = UserId>,
    ) -> Result<Vec<(UserId, Option<ProfileView>)>, ServiceError> {
        let needed = |(user, found): (UserId, Option<_>)| {
            let found = found.ok_or_else(|| ServiceError::unreadable(self.shard_of_user(&user)))?;
            Ok((user, found))
        };
        self.look_up_all(&PROFILES, &(), users).await?.into_iter().map(needed).collect()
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
        let (_, member_row) = self.visible_room(user, room).await?;
        Ok(member_row.ok_or(Refusal::NotMember)?)
    }

    /// A room's row, and the user's row in it. Errors: [`ServiceError::NoRoom`] if the user may not see the
    /// room. Users who are not members see only open rooms, banned users not even those, and nobody sees a
    /// deleted room. Server keys stand as the owner of the rooms that they govern, and see no others.
    pub(super) async fn visible_room(
        &self,
        user: &UserId,
        room: &RoomId,
    ) -> Result<(RoomRow, Option<MemberRow>), ServiceError> {
        let reader = self.of_room(room).await?;
        let room_row = reader.room(room).await?.filter(|row| row.life != RoomLife::Deleted);
        let room_row = room_row.ok_or(ServiceError::NoRoom(*room))?;
        if user.is_server() {
            let standing = Box::pin(self.standing_of_keys(room, &room_row)).await?;
            return Ok((room_row, Some(standing.ok_or(ServiceError::NoRoom(*room))?)));
        }
        let member_row = reader.member(room, user).await?;
        if member_row.is_none() {
            let now_ms = self.now_ms();
            let banned = reader.ban(room, user).await?.is_some_and(|ban| ban.until.holds(now_ms));
            if room_row.kind != RoomKind::Open || banned {
                return Err(ServiceError::NoRoom(*room));
            }
        }
        Ok((room_row, member_row))
    }
}

/// The name and the data that a product has given a room.
pub(super) async fn key_and_custom(
    reader: &ShardReader,
    room: &RoomId,
    room_row: &RoomRow,
) -> Result<(Option<String>, Option<String>), ServiceError> {
    let row = if room_row.has_server_row { reader.server_room(room).await? } else { None };
    Ok(row.map_or((None, None), |row| (row.key, row.custom.map(|custom| custom.0))))
}
