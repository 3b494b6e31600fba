//! The handlers of the rooms of the whole cluster, as the staff sees them.

use madang_model::row::{RoomLife, Switch};
use madang_protocol::Operation;
use madang_protocol::accounts::Empty;
use madang_protocol::rooms::InRoom;
use madang_protocol::staff::rooms as json;
use madang_rules::command::StaffRoomOp;
use madang_service::service::caller::Caller;
use madang_service::service::{
    DefaultRoomState, DefaultRoomView, PeopleList, ServiceError, SharedRoomMembers, SharedRoomView,
};

use super::dispatch::Operations;
use super::{page_items, responses};

pub(super) async fn list(
    operations: &Operations,
    caller: &Caller,
    ask: json::FindAllRooms,
) -> Result<json::AllRooms, ServiceError> {
    let limit = page_items(Operation::AllRooms, ask.limit);
    let search = ask.search.as_ref().map(|search| search.as_str());
    let PeopleList { items, next, completeness } =
        operations.service.shared_rooms(caller, search, limit, ask.next.as_deref()).await?;
    Ok(json::AllRooms {
        rooms: items.into_iter().map(shared_room).collect(),
        next,
        stale: completeness.is_stale(),
        partial: completeness.is_partial(),
    })
}

pub(super) async fn inspect(
    operations: &Operations,
    caller: &Caller,
    ask: json::InspectRoom,
) -> Result<json::InspectedRoom, ServiceError> {
    let limit = page_items(Operation::InspectRoom, ask.limit);
    let SharedRoomMembers { room, members } =
        operations.service.shared_room(caller, ask.room, limit, ask.next.as_deref()).await?;
    let PeopleList { items, next, .. } = members;
    let members = items.into_iter().map(|(user, row)| json::SharedRoomMember {
        user,
        role: responses::role(row.role),
        state: responses::member_state(row.state),
    });
    Ok(json::InspectedRoom { room: shared_room(room), members: members.collect(), next })
}

pub(super) async fn archive(
    operations: &Operations,
    caller: &Caller,
    ask: InRoom,
) -> Result<Empty, ServiceError> {
    operations.service.act_on_room(caller, ask.room, StaffRoomOp::Archive).await.map(|()| Empty {})
}

pub(super) async fn unarchive(
    operations: &Operations,
    caller: &Caller,
    ask: InRoom,
) -> Result<Empty, ServiceError> {
    operations.service.act_on_room(caller, ask.room, StaffRoomOp::Unarchive).await.map(|()| Empty {})
}

pub(super) async fn delete(
    operations: &Operations,
    caller: &Caller,
    ask: InRoom,
) -> Result<Empty, ServiceError> {
    operations.service.act_on_room(caller, ask.room, StaffRoomOp::Delete).await.map(|()| Empty {})
}

pub(super) async fn default_rooms(
    operations: &Operations,
    caller: &Caller,
    _: Empty,
) -> Result<json::DefaultRooms, ServiceError> {
    let room = |DefaultRoomView { mark, title, state }| {
        let paused = match state {
            DefaultRoomState::On => None,
            DefaultRoomState::Full => Some(json::DefaultRoomPause::Full),
            DefaultRoomState::Archived => Some(json::DefaultRoomPause::Archived),
            DefaultRoomState::Lapsed => Some(json::DefaultRoomPause::Lapsed),
        };
        json::DefaultRoom { room: mark.room, title, by: mark.by, paused }
    };
    Ok(json::DefaultRooms {
        rooms: operations.service.default_rooms(caller).await?.into_iter().map(room).collect(),
    })
}

pub(super) async fn set_default_room(
    operations: &Operations,
    caller: &Caller,
    ask: json::SetDefaultRoom,
) -> Result<Empty, ServiceError> {
    let to = if ask.on { Switch::On } else { Switch::Off };
    operations.service.set_default_room(caller, ask.room, to).await.map(|()| Empty {})
}

fn shared_room(view: SharedRoomView) -> json::SharedRoom {
    let SharedRoomView { room, row, owner } = view;
    json::SharedRoom {
        room,
        kind: responses::room_kind(row.kind),
        title: row.title,
        owner,
        created_ms: row.created_ms,
        last_event_ms: row.last_event_ms,
        seq: row.last_seq,
        members: row.joined,
        invited: row.invited,
        archived: row.life == RoomLife::Archived,
    }
}
