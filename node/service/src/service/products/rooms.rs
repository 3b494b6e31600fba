//! Rooms that a server makes, and members that it adds and removes.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{BotScope, CustomData, MemberState, Role, RoomLife};
use madang_protocol::fields::{Title, Topic};
use madang_protocol::rooms::{Room, UserInRoom};
use madang_protocol::server::{AddServerMember, MakeServerRoom, SetServerRoom};
use madang_rules::command::{Refusal, RoomOp, RoomSetup, ServerRoomOp};
use madang_rules::room::keyed_room;

use super::room_terms::terms_of;
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError, responses, search_names};
use crate::validity;

/// Rooms that one key can name, one after the other. Each that was deleted costs a read whenever the key is asked for.
const GENERATIONS_MAX: u32 = 1_000;

impl Service {
    /// Creates a group or an open room without an owner, or returns the room that has this key, unchanged. The id follows from the key,
    /// so all nodes ask one shard for the same room.
    pub async fn server_room(&self, caller: &Caller, request: MakeServerRoom) -> Result<Room, ServiceError> {
        let key = self.key_name(caller, BotScope::Rooms).await?;
        let Some(room_key) = &request.key else {
            let room = self.new_room_id().await;
            self.create_server_room(&key, room, &request).await?;
            return self.room_for_server(caller, room).await;
        };
        let cluster = &self.0.cluster;
        for generation in 0..GENERATIONS_MAX {
            let room = keyed_room(room_key, generation);
            let room_row =
                validity::current(cluster, cluster.slots().of_room(&room)).await?.room(&room).await?;
            match room_row {
                Some(room_row) if room_row.life == RoomLife::Deleted => continue,
                Some(_) => {}
                None => match self.create_server_room(&key, room, &request).await {
                    // It was made and deleted since the read.
                    Err(ServiceError::Refused(Refusal::NoRoom)) => continue,
                    created => created?,
                },
            }
            return self.room_for_server(caller, room).await;
        }
        Err(ServiceError::TooLarge {
            what: "the number of deleted rooms with this key",
            limit: GENERATIONS_MAX.into(),
        })
    }

    /// Changes the title, the topic or the data of any room but a direct one.
    pub async fn server_set_room(
        &self,
        caller: &Caller,
        request: SetServerRoom,
    ) -> Result<Room, ServiceError> {
        let key = self.key_name(caller, BotScope::Rooms).await?;
        let SetServerRoom { room, title, topic, custom } = request;
        let (title, topic) = (title.map(Title::into_string), topic.map(Topic::into_string));
        let sort_title = title.as_deref().map(search_names::sort_title).unwrap_or_default();
        let custom = custom.map(CustomData::from);
        let terms = if custom.is_some() { terms_of(custom.as_ref()) } else { Vec::new() };
        let change = ServerRoomOp::Change { title, topic, sort_title, custom, terms };
        self.change_as_server(&key, room, change).await?;
        self.room_for_server(caller, room).await
    }

    /// Makes a user a member without an invitation, and sets the role if one is given. Can be repeated.
    pub async fn server_add_member(
        &self,
        caller: &Caller,
        request: AddServerMember,
    ) -> Result<(), ServiceError> {
        let (room, user, role) = (request.room, request.user, request.role.map(Role::from));
        let key = self.key_name(caller, BotScope::Rooms).await?;
        let notify = request.notify == Some(true);
        if notify {
            self.name_system().await;
        }
        let readers = self.readers();
        let bot_owner = self.check_limits(&readers, &user, &room, MemberState::Joined).await?;
        if role.is_some_and(|role| role != Role::Owner) {
            self.take_room_over(&key, room, &user).await?;
        }
        self.change_as_server(&key, room, ServerRoomOp::AddMember { user, role, bot_owner, notify }).await
    }

    /// Removes a user like a kick: with their bots, and their webhooks stop. A repeat completes a try that broke off.
    pub async fn server_remove_member(
        &self,
        caller: &Caller,
        UserInRoom { room, user }: UserInRoom,
    ) -> Result<(), ServiceError> {
        let key = self.key_name(caller, BotScope::Rooms).await?;
        self.take_room_over(&key, room, &user).await?;
        self.change_as_server(&key, room, ServerRoomOp::RemoveMember(user.clone())).await?;
        let bots = self.bots_of(&user).await?;
        self.stop_webhooks_of(room, &[bots.as_slice(), &[user]].concat()).await?;
        for bot in bots {
            self.change_as_server(&key, room, ServerRoomOp::RemoveMember(bot)).await?;
        }
        Ok(())
    }

    async fn create_server_room(
        &self,
        key: &str,
        room: RoomId,
        request: &MakeServerRoom,
    ) -> Result<(), ServiceError> {
        let MakeServerRoom { key: room_key, open, title, topic, mut members, custom, places_max } =
            request.clone();
        let (custom, places_max) = (custom.map(CustomData::from), places_max.map(|places| places.get()));
        if let Some(places_max) = places_max {
            self.check_places_max(places_max)?;
        }
        let (title, topic) = (title.into_string(), topic.map_or_else(String::new, Topic::into_string));
        members.sort();
        members.dedup();
        let readers = self.readers();
        let joining = members.iter().map(|user| (user.clone(), MemberState::Joined)).collect();
        for (user, entrant) in self.entrants(&readers, &room, joining, Vec::new()).await? {
            self.check_entrant(&readers, &room, &user, entrant).await?;
        }
        let open_as = (open == Some(true)).then(|| search_names::sort_title(&title));
        if open_as.is_some() {
            self.check_crowds_format()?;
        }
        let setup = Some(RoomSetup { terms: terms_of(custom.as_ref()), places_max, open_as });
        let create = ServerRoomOp::Create { room_key, title, topic, members, custom, setup };
        self.change_as_server(key, room, create).await
    }

    async fn room_for_server(&self, caller: &Caller, room: RoomId) -> Result<Room, ServiceError> {
        Ok(responses::room_for(caller, self.readers().room_for_server(&room).await?))
    }

    async fn change_as_server(&self, key: &str, room: RoomId, op: ServerRoomOp) -> Result<(), ServiceError> {
        self.change_room(room, &UserId::of_server(), RoomOp::ByServer { key: key.to_owned(), op }).await
    }
}
