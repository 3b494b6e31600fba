//! A server that is closed for a product (`product.closed`): its users see and reach only those with whom they share a
//! group or a direct room, and do only what the product permits. Keys, the product's bots and the staff are not limited.
//!
//! Invariant: a request that names a stranger gets the same response as one that names nobody. So a stranger is refused
//! before any handler has looked at the account.
//!
//! Whether two users share a room is found out at each request, so that no table of pairs has to follow each change of
//! a member.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{MemberState, Relation, RoomKind};
use madang_protocol::Request;
use madang_protocol::accounts::Profile;
use madang_protocol::messages::annotations::AtMessage;
use madang_protocol::operation::for_each_operation;
use madang_protocol::people::presence::SetPresence;
use madang_protocol::rooms::CreateRoom;
use madang_protocol::server::Permission;
use madang_rules::command::Refusal;

use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError};

/// Rooms that are read of each of two lists at first, and by which factor that grows while both have more.
const ROOMS_AT_FIRST: usize = 16;
const ROOMS_GROWTH: usize = 4;
/// Rooms of each of two lists in which the messages of a former member are looked for.
const ROOMS_FOR_AUTHORS: usize = 100;

/// What a request needs on a closed server.
enum ClosedNeed<'r> {
    Permitted(Permission),
    /// The caller can see this user.
    Sees(&'r UserId),
    /// The same, or the two are contacts, or one has asked to be.
    SeesOrHasContact(&'r UserId),
    /// The caller can see this user, or what the user has written.
    SeesOrReads(&'r UserId),
    /// Any of these, also in an open room. It is enough for what protects the caller.
    Meets(&'r UserId),
    /// The caller has a place in this room, or may use open rooms.
    Finds(RoomId),
    /// The caller is only invited to this room, or may leave rooms.
    Leaves(RoomId),
    /// The message is somebody else's, or the caller may delete the own ones.
    Deletes(AtMessage),
    Staff,
}

/// Which rooms count as shared. The members of an open room are strangers to each other.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CountedRooms {
    All,
    NotOpen,
}

/// What a user of a closed server may do, as a [`Profile`] shows it.
struct UserPermissions {
    may: Vec<Permission>,
    may_not: Vec<Permission>,
}

impl UserPermissions {
    fn has(&self, permission: Permission) -> bool {
        if permission == Permission::FindRooms && self.has(Permission::FindPeople) {
            return true;
        }
        self.may.contains(&permission)
            || !(Permission::OPT_IN.contains(&permission) || self.may_not.contains(&permission))
    }

    fn check(&self, needed: Permission) -> Result<(), ServiceError> {
        let refused = ServiceError::RefusedBecause { refusal: Refusal::Forbidden, why: needed.refusal() };
        if self.has(needed) { Ok(()) } else { Err(refused) }
    }
}

impl Service {
    /// Refuses a request that a closed server does not allow the caller.
    pub async fn check_closed(&self, caller: &Caller, request: &Request) -> Result<(), ServiceError> {
        if request.operation().closed_rule().permission().is_some_and(|it| self.nobody_lacks(it)) {
            return Ok(());
        }
        let needs = match request {
            Request::Profile(asked) => vec![ClosedNeed::SeesOrReads(&asked.user)],
            _ => needs_of(request),
        };
        self.check_needs(caller, needs).await
    }

    /// The same for a route that is no operation.
    pub async fn check_permission(&self, caller: &Caller, needed: Permission) -> Result<(), ServiceError> {
        if self.nobody_lacks(needed) {
            return Ok(());
        }
        self.check_needs(caller, vec![ClosedNeed::Permitted(needed)]).await
    }

    /// Then an edit or an upload need not wait for the shard of its user.
    fn nobody_lacks(&self, permission: Permission) -> bool {
        !Permission::OPT_IN.contains(&permission)
            && permission != Permission::DeleteAccount
            && !self.users_may_not().contains(&permission)
    }

    async fn check_needs(&self, caller: &Caller, needs: Vec<ClosedNeed<'_>>) -> Result<(), ServiceError> {
        if needs.is_empty() || caller.is_key() || caller.is_guest() {
            return Ok(());
        }
        let Some(may) = self.permissions(&caller.user).await? else { return Ok(()) };
        let (readers, me) = (self.readers(), &caller.user);
        let finds = may.has(Permission::FindPeople);
        for need in needs {
            match need {
                ClosedNeed::Permitted(needed) => may.check(needed)?,
                ClosedNeed::Staff => self.check_staff(caller).await?,
                ClosedNeed::Leaves(room) => {
                    if readers.member_row(me, &room).await?.state == MemberState::Joined {
                        may.check(Permission::LeaveRooms)?;
                    }
                }
                ClosedNeed::Deletes(AtMessage { room, seq }) => {
                    if let Err(lacking) = may.check(Permission::DeleteMessages) {
                        readers.joined(me, &room).await?;
                        let event = readers.of_room(&room).await?.event(&room, seq).await?;
                        // A replica that is behind may lack the message.
                        if event.is_none_or(|event| event.row.user == *me) {
                            return Err(lacking);
                        }
                    }
                }
                _ if finds => {}
                ClosedNeed::Finds(_) if may.has(Permission::FindRooms) => {}
                ClosedNeed::Meets(user) => Box::pin(readers.check_meets(me, user)).await?,
                ClosedNeed::Finds(room) => {
                    readers.visible_room(me, &room).await?.1.ok_or(ServiceError::NoRoom(room))?;
                }
                ClosedNeed::Sees(user) => readers.check_sees(me, user).await?,
                ClosedNeed::SeesOrReads(user) => {
                    if !(readers.sees(me, user).await?
                        || Box::pin(readers.has_written_to(me, user, CountedRooms::NotOpen)).await?)
                    {
                        return Err(ServiceError::NoUser(user.clone()));
                    }
                }
                ClosedNeed::SeesOrHasContact(user) => {
                    if !readers.has_contact(me, user).await? {
                        readers.check_sees(me, user).await?;
                    }
                }
            }
        }
        Ok(())
    }

    /// Adds to a profile what its user may do, if the server is closed.
    pub(in crate::service) async fn with_permissions(
        &self,
        profile: Profile,
    ) -> Result<Profile, ServiceError> {
        let (may, may_not) = self.permissions(&profile.user).await?.map(|it| (it.may, it.may_not)).unzip();
        Ok(Profile { may, may_not, ..profile })
    }

    /// What a user may do; `None`: the server is not closed. A person's bot may do what its owner may.
    async fn permissions(&self, user: &UserId) -> Result<Option<UserPermissions>, ServiceError> {
        let Some(of_all) = &self.options().closed else { return Ok(None) };
        let readers = self.readers();
        let owner = readers.profile(user).await?.bot_owner;
        let person = owner.as_ref().unwrap_or(user);
        if person.is_server() || self.is_of_staff(&readers, user).await? {
            return Ok(Some(UserPermissions { may: Permission::OPT_IN.to_vec(), may_not: Vec::new() }));
        }
        let identity = readers.of_user(person).await?.account_identity(person).await?;
        let withheld = self.users_may_not();
        let (may, mut may_not): (Vec<_>, Vec<_>) = Permission::ALL.into_iter().partition(|it| {
            (of_all.contains(it) && !withheld.contains(it))
                || identity.as_ref().is_some_and(|row| row.permits.contains(&it.stored()))
        });
        may_not.retain(|it| match it {
            // The next token of the identity would open a new account, without the bans of this one.
            Permission::DeleteAccount if identity.is_some() => true,
            _ => withheld.contains(it) && !Permission::OPT_IN.contains(it),
        });
        Ok(Some(UserPermissions { may, may_not }))
    }

    /// Whether the caller sees only those who share a room.
    pub(in crate::service) async fn is_confined(&self, caller: &Caller) -> Result<bool, ServiceError> {
        if caller.is_key() {
            return Ok(false);
        }
        Ok(self.permissions(&caller.user).await?.is_some_and(|may| !may.has(Permission::FindPeople)))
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
            || self.share_a_room(viewer, other, CountedRooms::NotOpen).await?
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

    async fn check_meets(&self, viewer: &UserId, other: &UserId) -> Result<(), ServiceError> {
        if self.has_contact(viewer, other).await?
            || self.share_a_room(viewer, other, CountedRooms::All).await?
            || self.has_written_to(viewer, other, CountedRooms::All).await?
        {
            return Ok(());
        }
        self.check_sees(viewer, other).await
    }

    /// Whether the two are contacts, or one has asked to be.
    async fn has_contact(&self, user: &UserId, other: &UserId) -> Result<bool, ServiceError> {
        let contact = self.of_user(user).await?.contact(user, other).await?;
        Ok(contact.is_some_and(|row| row.relation() != Relation::None))
    }

    async fn counts(&self, room: &RoomId, counted: CountedRooms) -> Result<bool, ServiceError> {
        Ok(counted == CountedRooms::All
            || self.of_room(room).await?.room(room).await?.is_some_and(|row| row.kind != RoomKind::Open))
    }

    /// Whether both have joined one room, or are invited to it. The cost follows the shorter of their two lists.
    async fn share_a_room(
        &self,
        one: &UserId,
        other: &UserId,
        counted: CountedRooms,
    ) -> Result<bool, ServiceError> {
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
                    && self.counts(&room, counted).await?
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

    /// Whether `author` has written in a room that the viewer has joined. A list forgets former rooms, so the author's
    /// only helps out if the viewer's is long.
    async fn has_written_to(
        &self,
        viewer: &UserId,
        author: &UserId,
        counted: CountedRooms,
    ) -> Result<bool, ServiceError> {
        let mut rooms = self.first_rooms(viewer, ROOMS_FOR_AUTHORS).await?;
        if rooms.len() == ROOMS_FOR_AUTHORS {
            rooms.extend(self.first_rooms(author, ROOMS_FOR_AUTHORS).await?);
        }
        for room in rooms.into_iter().rev() {
            let listed = self.of_user(viewer).await?.user_room(viewer, &room).await?;
            if listed.is_some_and(|row| row.state == Some(MemberState::Joined))
                && !self.of_room(&room).await?.sends(&room, author, None, 1).await?.is_empty()
                && self.counts(&room, counted).await?
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The first rooms in a user's list by id, former ones included.
    async fn first_rooms(&self, user: &UserId, limit: usize) -> Result<Vec<RoomId>, ServiceError> {
        Ok(self.of_user(user).await?.user_room_ids(user, None, limit).await?)
    }

    async fn lists_room(&self, user: &UserId, room: &RoomId) -> Result<bool, ServiceError> {
        Ok(self.of_user(user).await?.user_room(user, room).await?.is_some_and(|row| row.state.is_some()))
    }
}

/// What each [`ClosedRule`](madang_protocol::operation::ClosedRule) needs of a request.
macro_rules! needs {
    (Nothing, $asked:ident) => {
        Vec::new()
    };
    (Staff, $asked:ident) => {
        vec![ClosedNeed::Staff]
    };
    (May $permission:ident, $asked:ident) => {
        vec![ClosedNeed::Permitted(Permission::$permission)]
    };
    (SeesUser, $asked:ident) => {
        Option::<&UserId>::from(&$asked.user).into_iter().map(ClosedNeed::Sees).collect()
    };
    (KnowsUser, $asked:ident) => {
        vec![ClosedNeed::SeesOrHasContact(&$asked.user)]
    };
    (MeetsUser, $asked:ident) => {
        Option::<&UserId>::from(&$asked.user).into_iter().map(ClosedNeed::Meets).collect()
    };
    (FindsRoom, $asked:ident) => {
        vec![ClosedNeed::Finds($asked.room)]
    };
    (CreatesRoom, $asked:ident) => {
        needs_to_create($asked)
    };
    (LeavesRoom, $asked:ident) => {
        vec![ClosedNeed::Leaves($asked.room)]
    };
    (SetsStatus, $asked:ident) => {
        needs_to_show($asked)
    };
    (DeletesMessage, $asked:ident) => {
        vec![ClosedNeed::Deletes(*$asked)]
    };
}

macro_rules! define {
    ($( $chapter:literal { $(
        $(#[doc = $doc:literal])*
        $op:ident $name:literal $route:tt $types:tt $handler:path
            { closed: $rule:ident $(($permission:ident))?, $($marks:tt)* };
    )* } )*) => {
        /// What a request needs, by its row. `node/tests/server/closed.rs` tries every operation.
        fn needs_of(request: &Request) -> Vec<ClosedNeed<'_>> {
            match request { $($( Request::$op(_asked) => needs!($rule $($permission)?, _asked), )*)* }
        }
    };
}

for_each_operation!(define);

fn needs_to_create(asked: &CreateRoom) -> Vec<ClosedNeed<'_>> {
    let open = (RoomKind::from(asked.kind) == RoomKind::Open).then_some(Permission::FindRooms);
    let people = asked.with.iter().chain(&asked.members).map(ClosedNeed::Sees);
    [Permission::CreateRooms].into_iter().chain(open).map(ClosedNeed::Permitted).chain(people).collect()
}

/// Everybody may remove a status.
fn needs_to_show(asked: &SetPresence) -> Vec<ClosedNeed<'_>> {
    let shown = asked.status.iter().filter(|status| {
        status.text.as_ref().is_some_and(|text| !text.as_str().is_empty())
            || status.emoji.as_ref().is_some_and(|emoji| !emoji.as_str().is_empty())
    });
    shown.map(|_| ClosedNeed::Permitted(Permission::SetStatus)).collect()
}
