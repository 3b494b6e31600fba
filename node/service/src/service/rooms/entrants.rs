//! Whether users may enter a room, as far as their own shards say: they exist, do not block who brings them in, and their lists
//! have a place.
//!
//! Rooms and invitations have separate limits, so that invitations from strangers do not prevent a user from joining rooms.
//! Concurrent requests may exceed the limits a little: they only bound memory.

use madang_model::id::{IdentityId, RoomId, UserId};
use madang_model::row::{MemberState, UserRoomRow, UserRow};
use madang_rules::command::Refusal;
use serde::{Deserialize, Serialize};

use crate::list_counts::ListCount;
use crate::lookups::lookup;
use crate::service::people::contacts::blocks_any;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError};

type EntrantRooms = Vec<(RoomId, UserRoomRow)>;

#[derive(Serialize, Deserialize)]
pub(crate) struct EntryQuery {
    room: RoomId,
    rooms_max: usize,
    invitations_max: usize,
    /// Those whose block keeps a user out.
    asking: Vec<UserId>,
}

/// Why a user needs a place in the list.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) enum EntranceKind {
    Becomes(MemberState),
    /// The room is unarchived.
    Returns,
}

/// What the shard of a user who exists says.
#[derive(Serialize, Deserialize)]
pub(crate) struct Entrant {
    pub(super) bot_owner: Option<UserId>,
    blocks_asker: bool,
    /// `None`: the user has a place already, or needs none.
    place: Option<NeededPlace>,
}

#[derive(Serialize, Deserialize)]
struct NeededPlace {
    becomes: MemberState,
    /// That of the user, or of a bot's owner.
    identity: Option<IdentityId>,
    /// If the list is at its limit: the limit, and the entries that take a place.
    full_list: Option<(usize, EntrantRooms)>,
}

lookup!(ENTRANTS version 1 (readers, query: EntryQuery, (user, kind): (UserId, EntranceKind)) -> Option<Entrant> {
    readers.entrant(query, user, *kind).await
});

impl Service {
    /// Refuses if there is no such user, or if the user would exceed the limit for rooms or for invitations. Returns the owner,
    /// if the user is a bot.
    pub(crate) async fn check_limits(
        &self,
        readers: &ShardReaders,
        user: &UserId,
        room: &RoomId,
        becomes: MemberState,
    ) -> Result<Option<UserId>, ServiceError> {
        let (user, entrant) =
            self.entrants(readers, room, vec![(user.clone(), becomes)], Vec::new()).await?.remove(0);
        Ok(self.check_entrant(readers, room, &user, entrant).await?.bot_owner)
    }

    /// One result for each of these users, in their order. `None`: there is no such user.
    pub(in crate::service) async fn entrants(
        &self,
        readers: &ShardReaders,
        room: &RoomId,
        users: Vec<(UserId, MemberState)>,
        asking: Vec<UserId>,
    ) -> Result<Vec<(UserId, Option<Entrant>)>, ServiceError> {
        let keys = users.into_iter().map(|(user, becomes)| (user, EntranceKind::Becomes(becomes)));
        let found = readers.look_up_all(&ENTRANTS, &self.entry_query(*room, asking), keys).await?;
        let needed = |((user, _), found): ((UserId, EntranceKind), Option<_>)| {
            let found = found.ok_or_else(|| ServiceError::unreadable(readers.shard_of_user(&user)))?;
            Ok((user, found))
        };
        found.into_iter().map(needed).collect()
    }

    /// [`Self::check_limits`] for one of those results. Every way into a room passes here, so it also refuses for the ban of a
    /// former account.
    pub(in crate::service) async fn check_entrant(
        &self,
        readers: &ShardReaders,
        room: &RoomId,
        user: &UserId,
        entrant: Option<Entrant>,
    ) -> Result<Entrant, ServiceError> {
        let entrant = entrant.ok_or_else(|| ServiceError::NoUser(user.clone()))?;
        let Some(NeededPlace { becomes, identity, full_list }) = &entrant.place else { return Ok(entrant) };
        self.check_former_bans(readers, *identity, room).await?;
        // Boxed, so that this rare path does not enlarge the future of every way into a room.
        if let Some((limit, rooms)) = full_list
            && rooms.len() >= limit + Box::pin(self.free_places_in(user, rooms)).await?
        {
            let (user, limit) = (user.clone(), *limit as u64);
            return Err(match becomes {
                MemberState::Joined => ServiceError::TooManyRooms { user, limit },
                MemberState::Invited => ServiceError::TooManyInvitations { user, limit },
            });
        }
        Ok(entrant)
    }

    /// Refuses to unarchive a room for which a member has no place. A shard that is unavailable holds nothing up.
    pub(in crate::service) async fn check_places_for(&self, room: RoomId) -> Result<(), ServiceError> {
        let readers = self.readers();
        let users = readers.of_room(&room).await?.archived_for(&room).await?;
        let keys = users.into_iter().map(|user| (user, EntranceKind::Returns));
        for ((user, _), entrant) in
            readers.look_up_all(&ENTRANTS, &self.entry_query(room, Vec::new()), keys).await?
        {
            if let Some(entrant @ Some(_)) = entrant {
                readers
                    .if_available(
                        readers.shard_of_user(&user),
                        self.check_entrant(&readers, &room, &user, entrant),
                    )
                    .await?;
            }
        }
        Ok(())
    }

    fn entry_query(&self, room: RoomId, asking: Vec<UserId>) -> EntryQuery {
        let options = self.options();
        EntryQuery {
            room,
            rooms_max: options.rooms_per_user_max,
            invitations_max: options.invitations_per_user_max,
            asking,
        }
    }
}

impl Entrant {
    pub(super) fn check_not_blocking(&self) -> Result<(), ServiceError> {
        if self.blocks_asker { Err(Refusal::Private.into()) } else { Ok(()) }
    }
}

impl ShardReaders {
    async fn entrant(
        &self,
        query: &EntryQuery,
        user: &UserId,
        kind: EntranceKind,
    ) -> Result<Option<Entrant>, ServiceError> {
        let reader = self.of_user(user).await?;
        let Some(account) = reader.user(user).await?.filter(|row| !row.is_deleted()) else { return Ok(None) };
        let (bot_owner, blocks_asker) =
            (account.bot_owner().cloned(), blocks_any(reader, user, &query.asking).await?);
        let mut entrant = Entrant { bot_owner, blocks_asker, place: None };
        // The product's bots talk with any number of people, so their lists are not read.
        if account.bot_owner().is_some_and(UserId::is_server) {
            return Ok(Some(entrant));
        }
        let entry = reader.user_room(user, &query.room).await?;
        let now = entry.as_ref().and_then(|row| row.state).map(|state| state_soon(&account, state));
        let becomes = match kind {
            EntranceKind::Returns if now.is_some() && entry.is_some_and(|row| !row.takes_place()) => {
                MemberState::Joined
            }
            EntranceKind::Becomes(state)
                if now != Some(MemberState::Joined) && now != Some(state_soon(&account, state)) =>
            {
                state_soon(&account, state)
            }
            _ => return Ok(Some(entrant)),
        };
        let identity = match kind {
            EntranceKind::Becomes(_) => self.identity_of(account.bot_owner().unwrap_or(user)).await?,
            EntranceKind::Returns => None,
        };
        let limit = if becomes == MemberState::Joined { query.rooms_max } else { query.invitations_max };
        let full_list = self.full_list((user, &account), becomes, limit).await?.map(|rooms| (limit, rooms));
        entrant.place = Some(NeededPlace { becomes, identity, full_list });
        Ok(Some(entrant))
    }

    /// The user's rooms or invitations that take a place, if they are at least `limit`.
    async fn full_list(
        &self,
        (user, account): (&UserId, &UserRow),
        becomes: MemberState,
        limit: usize,
    ) -> Result<Option<EntrantRooms>, ServiceError> {
        let (reader, list, slots) = (self.of_user(user).await?, (user.clone(), becomes), self.slots());
        // Read before the list. It fails if the shard was just split.
        let pos = reader.log_ends(Vec::new()).await.ok().map(|ends| ends.pos);
        let counts = self.list_counts.as_ref().zip(pos);
        if counts
            .and_then(|(counts, pos)| counts.at_most(&list, slots, pos))
            .is_some_and(|rooms| rooms < limit)
        {
            return Ok(None);
        }
        let mut rooms = reader.user_rooms(user).await?;
        rooms.retain(|(_, row)| row.state.map(|state| state_soon(account, state)) == Some(becomes));
        // With the recently archived rooms, which can come back without a position of the feed.
        if let Some((counts, pos)) = counts {
            counts.keep(list, ListCount { rooms: rooms.len(), slots, pos });
        }
        rooms.retain(|(_, row)| row.takes_place());
        Ok((rooms.len() >= limit).then_some(rooms))
    }
}

/// A bot that is invited joins at once.
fn state_soon(account: &UserRow, state: MemberState) -> MemberState {
    if account.bot_owner().is_some() { MemberState::Joined } else { state }
}
