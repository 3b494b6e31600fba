//! Creating rooms, joining and leaving, invitations, and roles.

use madang_model::Since;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{MemberState, Right, RoomKind, UserRow};
use madang_protocol::fields::{Title, Topic};
use madang_protocol::rooms::{CreateRoom, InRoom, Room, SetRole, UserInRoom};
use madang_rules::command::{BotEntry, Refusal, RoomOp, SecretOp};
use madang_rules::direct_room::{direct_room, secret_direct_room};
use madang_rules::room::rights::RoomAction;

use super::list_counts::ListCount;
use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, fresh_id, responses};

impl Service {
    /// Creates a room, or returns the existing direct room of the pair, with both back in it.
    pub async fn create_room(&self, caller: &Caller, request: CreateRoom) -> Result<Room, ServiceError> {
        let (kind, is_secret) = (RoomKind::from(request.kind), request.secret == Some(true));
        let (room, members) = match (kind, request.with) {
            (RoomKind::Direct, Some(with)) if is_secret && with == caller.user => {
                let what = "field `secret`: a chat with oneself cannot be secret".to_owned();
                return Err(ServiceError::BadRequest { what });
            }
            (RoomKind::Direct, Some(with)) if is_secret => {
                (secret_direct_room(&caller.user, &with), vec![with])
            }
            (RoomKind::Direct, Some(with)) if with == caller.user => return self.self_chat(caller).await,
            (RoomKind::Direct, Some(with)) => (direct_room(&caller.user, &with), vec![with]),
            (RoomKind::Direct, None) => {
                return Err(ServiceError::BadRequest {
                    what: "field `with`: a direct room needs it".to_owned(),
                });
            }
            (RoomKind::Group | RoomKind::Open, _) => (self.new_room_id().await, request.members),
        };
        let people = [std::slice::from_ref(&caller.user), &members].concat();
        let readers = self.readers();
        if is_secret {
            self.check_new_secret_room(&readers, caller, &members).await?;
        }
        for user in &people {
            let becomes = match kind {
                RoomKind::Direct => MemberState::Joined,
                _ if *user == caller.user => MemberState::Joined,
                _ => MemberState::Invited,
            };
            self.check_limits(&readers, user, &room, becomes).await?;
            // A direct room knows the blocks between its two, but not those of a bot's owner.
            if (kind != RoomKind::Direct || caller.scopes.is_some()) && *user != caller.user {
                self.check_not_blocked(&readers, caller, user).await?;
            }
        }
        let title = request.title.map_or_else(String::new, Title::into_string);
        let topic = request.topic.map_or_else(String::new, Topic::into_string);
        let sort_title = self.folding().sort_title(&title);
        let invited = if kind == RoomKind::Direct { Vec::new() } else { members.clone() };
        let create = if is_secret {
            RoomOp::Secret(SecretOp::Create { kind, title, topic, members })
        } else {
            RoomOp::Create { kind, title, topic, members, sort_title }
        };
        self.change_room_for(caller, room, create).await?;
        if kind == RoomKind::Direct
            && self.0.cluster.supports(Since::ClosedDirectRooms)
            && self.readers().of_room(&room).await?.room(&room).await?.is_some_and(|row| row.joined < 2)
        {
            self.change_room_for(caller, room, RoomOp::ReopenDirect).await?;
        }
        self.wait_for_bots(&readers, room, &invited).await;
        self.changed_room(caller, room).await
    }

    /// An id for a new room. It avoids the shards that are known to have no majority, unless nearly all are such.
    pub(crate) async fn new_room_id(&self) -> RoomId {
        const TRIES: usize = 32;
        let (cluster, fresh) = (&self.0.cluster, || RoomId(fresh_id(self.now_ms())));
        for room in std::iter::repeat_with(fresh).take(TRIES) {
            if !cluster.lacks_majority(cluster.slots().of_room(&room)).await {
                return room;
            }
        }
        fresh()
    }

    /// The caller's chat with themselves. Its id follows from the user's, so all who ask get the same one.
    async fn self_chat(&self, caller: &Caller) -> Result<Room, ServiceError> {
        self.check_format(Since::SelfChats)?;
        let room = direct_room(&caller.user, &caller.user);
        self.check_limits(&self.readers(), &caller.user, &room, MemberState::Joined).await?;
        self.change_room_for(caller, room, RoomOp::CreateSelfChat).await?;
        self.changed_room(caller, room).await
    }

    /// One room.
    pub async fn room(&self, caller: &Caller, InRoom { room }: InRoom) -> Result<Room, ServiceError> {
        Ok(responses::room(self.readers().room(&caller.user, &room).await?))
    }

    /// Joins an open room, or accepts an invitation.
    pub async fn join(&self, caller: &Caller, InRoom { room }: InRoom) -> Result<Room, ServiceError> {
        self.check_limits(&self.readers(), &caller.user, &room, MemberState::Joined).await?;
        if self.drop_lapsed_invitation(room, &caller.user).await? {
            let why = "the person who invited you may not invite any more: ask a member for a new invitation";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::LinkExpired, why });
        }
        self.enter(caller, room, BotEntry::Join).await?;
        self.changed_room(caller, room).await
    }

    /// Leaves a room, or declines its invitation.
    pub async fn leave(&self, caller: &Caller, InRoom { room }: InRoom) -> Result<(), ServiceError> {
        let readers = self.readers();
        let reader = readers.of_room(&room).await?;
        let (me, room_row) = (reader.member(&room, &caller.user).await?, reader.room(&room).await?);
        // Outside the room no row of a member would show the mute to the webhooks.
        if me.is_some_and(|me| me.muted.holds(self.now_ms())) {
            self.stop_webhooks_of(room, std::slice::from_ref(&caller.user)).await?;
        }
        let pair = room_row.and_then(|row| row.pair);
        let closes = pair.is_some_and(|(one, other)| one != other)
            && self.0.cluster.supports(Since::ClosedDirectRooms);
        self.change_room_for(caller, room, if closes { RoomOp::CloseDirect } else { RoomOp::Leave }).await
    }

    /// Invites a user.
    pub async fn invite(&self, caller: &Caller, request: UserInRoom) -> Result<(), ServiceError> {
        let UserInRoom { room, user } = request;
        let readers = self.readers();
        readers.member_row(&caller.user, &room).await?;
        self.check_not_blocked(&readers, caller, &user).await?;
        self.check_limits(&readers, &user, &room, MemberState::Invited).await?;
        if readers.allowed(&caller.user, &room, RoomAction::Use(Right::Invite)).await.is_ok() {
            self.drop_lapsed_invitation(room, &user).await?;
        }
        self.enter(caller, room, BotEntry::Invite(user.clone())).await?;
        self.wait_for_bots(&readers, room, &[user]).await;
        Ok(())
    }

    /// Removes a user from a room, with their bots.
    pub async fn kick(&self, caller: &Caller, request: UserInRoom) -> Result<(), ServiceError> {
        let UserInRoom { room, user } = request;
        let readers = self.readers();
        // First, so that the response does not tell an outsider who is in the room.
        readers.visible_room(&caller.user, &room).await?;
        // Also before: a kick cannot be repeated, so a node that stops halfway must not have begun with it.
        let is_member = readers.of_room(&room).await?.member(&room, &user).await?.is_some();
        if is_member && self.may_restrict(caller, room, &user).await? {
            self.put_out_programs(caller, room, &user).await?;
        }
        self.change_room_for(caller, room, RoomOp::Kick(user.clone())).await?;
        self.put_out_programs(caller, room, &user).await
    }

    /// Sets a member's role.
    pub async fn set_role(&self, caller: &Caller, request: SetRole) -> Result<(), ServiceError> {
        self.change_room_for(caller, request.room, RoomOp::SetRole(request.user, request.role.into())).await
    }
}

impl Service {
    /// Refuses if there is no such user, or if the user would exceed the limit for rooms or for invitations.
    /// Every way into a room passes here, so it also refuses for the ban of a former account.
    /// The two limits are separate, so that invitations from strangers do not prevent a user from joining
    /// rooms. Concurrent requests may exceed the limits a little: they only bound memory.
    pub(crate) async fn check_limits(
        &self,
        readers: &ShardReaders,
        user: &UserId,
        room: &RoomId,
        becomes: MemberState,
    ) -> Result<(), ServiceError> {
        let reader = readers.of_user(user).await?;
        let row = reader.user(user).await?.filter(|row| !row.is_deleted());
        let row = row.ok_or_else(|| ServiceError::NoUser(user.clone()))?;
        // The product's bots talk with any number of people, so their lists are not read.
        if row.bot_owner().is_some_and(UserId::is_server) {
            return Ok(());
        }
        let soon = |state| state_soon(&row, state);
        let becomes = soon(becomes);
        let now = reader.user_room(user, room).await?.and_then(|row| row.state).map(soon);
        if now == Some(MemberState::Joined) || now == Some(becomes) {
            return Ok(());
        }
        self.check_former_bans(readers, row.bot_owner().unwrap_or(user), room).await?;
        self.check_place(readers, (user, &row), becomes).await
    }

    /// Refuses if the user's list has no place for one more room, or invitation.
    pub(super) async fn check_place(
        &self,
        readers: &ShardReaders,
        (user, account): (&UserId, &UserRow),
        becomes: MemberState,
    ) -> Result<(), ServiceError> {
        let reader = readers.of_user(user).await?;
        let limit = match becomes {
            MemberState::Joined => self.0.options.rooms_per_user_max,
            MemberState::Invited => self.0.options.invitations_per_user_max,
        };
        let (counts, list, slots) = (&self.0.list_counts, (user.clone(), becomes), readers.slots());
        // Read before the list. It fails if the shard was just split.
        let pos = reader.log_ends(Vec::new()).await.ok().map(|ends| ends.pos);
        if pos.and_then(|pos| counts.at_most(&list, slots, pos)).is_some_and(|rooms| rooms < limit) {
            return Ok(());
        }
        let mut rooms = reader.user_rooms(user).await?;
        rooms.retain(|(_, row)| row.state.map(|state| state_soon(account, state)) == Some(becomes));
        // With the recently archived rooms, which can come back without a position of the feed.
        if let Some(pos) = pos {
            counts.keep(list, ListCount { rooms: rooms.len(), slots, pos });
        }
        rooms.retain(|(_, row)| row.takes_place());
        // Boxed, so that this rare path does not enlarge the future of every way into a room.
        if rooms.len() >= limit && rooms.len() >= limit + Box::pin(self.free_places_in(user, &rooms)).await? {
            let (user, limit) = (user.clone(), limit as u64);
            return Err(match becomes {
                MemberState::Joined => ServiceError::TooManyRooms { user, limit },
                MemberState::Invited => ServiceError::TooManyInvitations { user, limit },
            });
        }
        Ok(())
    }
}

/// A bot that is invited joins at once.
fn state_soon(account: &UserRow, state: MemberState) -> MemberState {
    if account.bot_owner().is_some() { MemberState::Joined } else { state }
}
