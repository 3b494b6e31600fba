//! A server that is closed for a product (`product.closed`): its users see and reach only those with whom they share a
//! room, and do only what the product permits. Keys, the product's bots and the staff are not limited.
//!
//! Invariant: a request that names a stranger gets the same response as one that names nobody. So a stranger is refused
//! before any handler has looked at the account.

use madang_model::Since;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{MemberState, Relation, RoomKind};
use madang_protocol::Request;
use madang_protocol::server::Permission;
use madang_rules::command::Refusal;

use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError};

/// Rooms that are read of each of two lists at first, and by which factor that grows while both have more.
const ROOMS_AT_FIRST: usize = 16;
const ROOMS_GROWTH: usize = 4;

/// What a request needs on a closed server.
enum ClosedNeed<'r> {
    Permitted(Permission),
    /// The caller can see this user.
    Sees(&'r UserId),
    /// The same, or the two are contacts, or one has asked to be.
    SeesOrHasContact(&'r UserId),
    /// The caller has a place in this room, or may use open rooms.
    Finds(RoomId),
    /// The caller is only invited to this room, or may leave rooms.
    Leaves(RoomId),
    Staff,
}

impl Service {
    /// Refuses a request that a closed server does not allow the caller.
    pub async fn check_closed(&self, caller: &Caller, request: &Request) -> Result<(), ServiceError> {
        let needs = needs_of(request);
        if needs.is_empty() || caller.is_key() {
            return Ok(());
        }
        let Some(may) = self.permissions(&caller.user).await? else { return Ok(()) };
        let (readers, me) = (self.readers(), &caller.user);
        let finds = may.contains(&Permission::FindPeople);
        for need in needs {
            match need {
                ClosedNeed::Permitted(needed) => check_permitted(&may, needed)?,
                ClosedNeed::Staff => self.check_staff(caller).await?,
                ClosedNeed::Leaves(room) => {
                    if readers.member_row(me, &room).await?.state == MemberState::Joined {
                        check_permitted(&may, Permission::LeaveRooms)?;
                    }
                }
                _ if finds => {}
                ClosedNeed::Finds(room) => {
                    readers.visible_room(me, &room).await?.1.ok_or(ServiceError::NoRoom(room))?;
                }
                ClosedNeed::Sees(user) => readers.check_sees(me, user).await?,
                ClosedNeed::SeesOrHasContact(user) => {
                    let contact = readers.of_user(me).await?.contact(me, user).await?;
                    if contact.is_none_or(|row| row.relation() == Relation::None) {
                        readers.check_sees(me, user).await?;
                    }
                }
            }
        }
        Ok(())
    }

    /// What a user may do; `None`: the server is not closed. A person's bot may do what its owner may.
    pub(in crate::service) async fn permissions(
        &self,
        user: &UserId,
    ) -> Result<Option<Vec<Permission>>, ServiceError> {
        let Some(of_all) = &self.options().closed else { return Ok(None) };
        let readers = self.readers();
        let owner = readers.profile(user).await?.bot_owner;
        let person = owner.as_ref().unwrap_or(user);
        if person.is_server() || self.is_of_staff(&readers, user).await? {
            return Ok(Some(Permission::ALL.to_vec()));
        }
        let own = readers
            .of_user(person)
            .await?
            .account_identity(person)
            .await?
            .map(|row| row.permits)
            .unwrap_or_default();
        Ok(Some(
            Permission::ALL
                .into_iter()
                .filter(|it| of_all.contains(it) || own.contains(&it.stored()))
                .collect(),
        ))
    }

    /// Whether the caller sees only those who share a room.
    pub(in crate::service) async fn is_confined(&self, caller: &Caller) -> Result<bool, ServiceError> {
        if caller.is_key() {
            return Ok(false);
        }
        Ok(self.permissions(&caller.user).await?.is_some_and(|may| !may.contains(&Permission::FindPeople)))
    }

    /// While the staff's shard is unavailable only the admins in the settings count, so that all others can go on.
    async fn is_of_staff(&self, readers: &ShardReaders, user: &UserId) -> Result<bool, ServiceError> {
        let read = async { Ok::<_, ServiceError>(readers.of_staff().await?.staff(user).await?.is_some()) };
        Ok(self.is_named_admin(user).await?
            || readers.if_available(readers.slots().staff_shard(), read).await? == Some(true))
    }
}

impl ShardReaders {
    /// Whether `other` is the viewer, the sender of the system's or of webhooks' messages, shares a room with the viewer,
    /// or one is the other's bot.
    pub(in crate::service) async fn sees(
        &self,
        viewer: &UserId,
        other: &UserId,
    ) -> Result<bool, ServiceError> {
        if viewer == other
            || other.is_server()
            || *other == UserId::of_webhooks()
            || self.share_a_room(viewer, other).await?
        {
            return Ok(true);
        }
        for (bot, owner) in [(viewer, other), (other, viewer)] {
            if self.of_user(bot).await?.user(bot).await?.is_some_and(|row| row.bot_owner() == Some(owner)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    async fn check_sees(&self, viewer: &UserId, other: &UserId) -> Result<(), ServiceError> {
        if self.sees(viewer, other).await? { Ok(()) } else { Err(ServiceError::NoUser(other.clone())) }
    }

    /// Whether both have joined one room, or are invited to it. The cost follows the shorter of their two lists.
    async fn share_a_room(&self, one: &UserId, other: &UserId) -> Result<bool, ServiceError> {
        let mut limit = ROOMS_AT_FIRST;
        loop {
            let (ones, others) = (self.first_rooms(one, limit).await?, self.first_rooms(other, limit).await?);
            let (shorter, longer) = if ones.len() <= others.len() { (ones, others) } else { (others, ones) };
            let is_whole = shorter.len() < limit;
            for room in shorter {
                let may_be_shared =
                    longer.binary_search(&room).is_ok() || (is_whole && longer.len() == limit);
                if may_be_shared
                    && self.lists_room(one, &room).await?
                    && self.lists_room(other, &room).await?
                {
                    return Ok(true);
                }
            }
            if is_whole {
                return Ok(false);
            }
            limit = limit.saturating_mul(ROOMS_GROWTH);
        }
    }

    /// The first rooms in a user's list by id, former ones included.
    async fn first_rooms(&self, user: &UserId, limit: usize) -> Result<Vec<RoomId>, ServiceError> {
        let reader = self.of_user(user).await?;
        if self.supports(Since::LongRoomLists) {
            return Ok(reader.user_room_ids(user, None, limit).await?);
        }
        Ok(reader.user_rooms(user).await?.into_iter().take(limit).map(|(room, _)| room).collect())
    }

    async fn lists_room(&self, user: &UserId, room: &RoomId) -> Result<bool, ServiceError> {
        Ok(self.of_user(user).await?.user_room(user, room).await?.is_some_and(|row| row.state.is_some()))
    }
}

/// What a request needs. The others name no user, or only one who must be in the room. `presence` and `members` leave
/// strangers out themselves. `node/tests/server/closed.rs` tries every operation.
fn needs_of(request: &Request) -> Vec<ClosedNeed<'_>> {
    use ClosedNeed::{Finds, Leaves, Permitted, Sees, SeesOrHasContact, Staff};
    match request {
        // A contact outlives the room that two users share.
        Request::FindUsers(_)
        | Request::People(_)
        | Request::OpenRooms(_)
        | Request::RequestContact(_)
        | Request::AcceptContact(_) => {
            vec![Permitted(Permission::FindPeople)]
        }
        Request::SetProfile(_) => vec![Permitted(Permission::Rename)],
        Request::CreateBot(_) | Request::CreateWebhook(_) => vec![Permitted(Permission::CreateBots)],
        Request::CreateRoom(asked) => {
            let open =
                (RoomKind::from(asked.kind) == RoomKind::Open).then_some(Permitted(Permission::FindPeople));
            let people = asked.with.iter().chain(&asked.members).map(Sees);
            [Permitted(Permission::CreateRooms)].into_iter().chain(open).chain(people).collect()
        }
        Request::Leave(asked) => vec![Leaves(asked.room)],
        Request::Room(asked) | Request::Join(asked) => vec![Finds(asked.room)],
        Request::Profile(asked) => vec![Sees(&asked.user)],
        Request::Invite(asked) => vec![Sees(&asked.user)],
        Request::Ban(asked) => vec![Sees(&asked.user)],
        Request::Report(asked) => asked.user.iter().map(Sees).collect(),
        Request::DeclineContact(asked) | Request::RemoveContact(asked) | Request::Block(asked) => {
            vec![SeesOrHasContact(&asked.user)]
        }
        Request::Appoint(_)
        | Request::Suspend(_)
        | Request::Restore(_)
        | Request::Account(_)
        | Request::RemoveSecondFactor(_)
        | Request::EndSession(_)
        | Request::RenewPassword(_)
        | Request::Readmit(_) => vec![Staff],
        _ => Vec::new(),
    }
}

fn check_permitted(may: &[Permission], needed: Permission) -> Result<(), ServiceError> {
    if may.contains(&needed) {
        return Ok(());
    }
    let why = match needed {
        Permission::FindPeople => {
            "this needs `find_people`, which the product has not allowed you (`product.users_may`)"
        }
        Permission::CreateRooms => {
            "this needs `create_rooms`, which the product has not allowed you (`product.users_may`)"
        }
        Permission::Rename => {
            "this needs `rename`, which the product has not allowed you (`product.users_may`)"
        }
        Permission::LeaveRooms => {
            "this needs `leave_rooms`, which the product has not allowed you (`product.users_may`)"
        }
        Permission::CreateBots => {
            "this needs `create_bots`, which the product has not allowed you (`product.users_may`)"
        }
    };
    Err(ServiceError::RefusedBecause { refusal: Refusal::Forbidden, why })
}
