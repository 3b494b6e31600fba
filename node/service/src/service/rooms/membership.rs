//! Creating rooms, joining and leaving, invitations, and roles.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{MemberState, Right, Role, RoomKind};
use madang_protocol::ErrorReason;
use madang_protocol::fields::{Title, Topic};
use madang_protocol::rooms::{CreateRoom, InRoom, Room, SetRole, UserInRoom};
use madang_rules::command::{BotEntry, Refusal, RoomOp, SecretOp};
use madang_rules::direct_room::{direct_room, secret_direct_room};
use madang_rules::room::rights::RoomAction;

use super::entrants::Entrant;
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError, fresh_id, responses, search_names};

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
        let becomes = |user: UserId| match kind {
            RoomKind::Direct => (user, MemberState::Joined),
            _ if user == caller.user => (user, MemberState::Joined),
            _ => (user, MemberState::Invited),
        };
        // A direct room knows the blocks between its two, but not those of a bot's owner.
        let heeds_blocks = (kind != RoomKind::Direct || caller.scopes.is_some()) && !members.is_empty();
        let asking = if heeds_blocks { self.blockable(caller).await? } else { Vec::new() };
        let (people, mut invited_bots) = (people.into_iter().map(becomes).collect(), Vec::new());
        for (user, entrant) in self.entrants(&readers, &room, people, asking).await? {
            let entrant = self.check_entrant(&readers, &room, &user, entrant).await?;
            if user != caller.user {
                entrant.check_not_blocking()?;
                invited_bots.extend(entrant.bot_owner.filter(|_| kind != RoomKind::Direct).map(|_| user));
            }
        }
        let title = request.title.map_or_else(String::new, Title::into_string);
        let topic = request.topic.map_or_else(String::new, Topic::into_string);
        let sort_title = search_names::sort_title(&title);
        let create = if is_secret {
            RoomOp::Secret(SecretOp::Create { kind, title, topic, members })
        } else {
            RoomOp::Create { kind, title, topic, members, sort_title }
        };
        self.change_room_for(caller, room, create).await?;
        if kind == RoomKind::Direct
            && self.readers().of_room(&room).await?.room(&room).await?.is_some_and(|row| row.joined < 2)
        {
            self.change_room_for(caller, room, RoomOp::ReopenDirect).await?;
        }
        self.wait_for_bots(room, &invited_bots).await;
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
            return Err(ServiceError::RefusedBecause { refusal: Refusal::LinkExpired, why }
                .with_reason(ErrorReason::InviterLostRight));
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
        let closes = pair.is_some_and(|(one, other)| one != other);
        self.change_room_for(caller, room, if closes { RoomOp::CloseDirect } else { RoomOp::Leave }).await
    }

    /// Invites a user.
    pub async fn invite(&self, caller: &Caller, request: UserInRoom) -> Result<(), ServiceError> {
        let UserInRoom { room, user } = request;
        let readers = self.readers();
        readers.member_row(&caller.user, &room).await?;
        let (invited, asking) = (vec![(user, MemberState::Invited)], self.blockable(caller).await?);
        let (user, entrant) = self.entrants(&readers, &room, invited, asking).await?.remove(0);
        entrant.as_ref().map_or(Ok(()), Entrant::check_not_blocking)?;
        let is_bot = self.check_entrant(&readers, &room, &user, entrant).await?.bot_owner.is_some();
        if readers.allowed(&caller.user, &room, RoomAction::Use(Right::Invite)).await.is_ok() {
            self.drop_lapsed_invitation(room, &user).await?;
        }
        self.enter(caller, room, BotEntry::Invite(user.clone())).await?;
        self.wait_for_bots(room, is_bot.then_some(user).as_slice()).await;
        Ok(())
    }

    /// Removes a user from a room, with their bots.
    pub async fn kick(&self, caller: &Caller, request: UserInRoom) -> Result<(), ServiceError> {
        let UserInRoom { room, user } = request;
        self.outrank_owner(caller, room, &user).await?;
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
        let role = Role::from(request.role);
        if role != Role::Owner {
            self.outrank_owner(caller, request.room, &request.user).await?;
        }
        self.change_room_for(caller, request.room, RoomOp::SetRole(request.user, role)).await
    }
}
