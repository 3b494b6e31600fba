//! The handlers of the rooms of the whole cluster, as the staff sees them.

use madang_model::row::RoomLife;
use madang_protocol::Operation;
use madang_protocol::staff::rooms as json;
use madang_service::service::caller::Caller;
use madang_service::service::{PeopleList, ServiceError, SharedRoomMembers, SharedRoomView};

use super::dispatch::Operations;
use super::{page_items, responses};

pub(super) async fn list(
    operations: &Operations,
    caller: &Caller,
    ask: json::FindAllRooms,
) -> Result<json::AllRooms, ServiceError> {
    let limit = page_items(Operation::AllRooms, ask.limit);
    let search = ask.search.as_ref().map(|search| search.as_str());
    let PeopleList { items, next } =
        operations.service.shared_rooms(caller, search, limit, ask.next.as_deref()).await?;
    Ok(json::AllRooms { rooms: items.into_iter().map(shared_room).collect(), next })
}

pub(super) async fn inspect(
    operations: &Operations,
    caller: &Caller,
    ask: json::InspectRoom,
) -> Result<json::InspectedRoom, ServiceError> {
    let limit = page_items(Operation::InspectRoom, ask.limit);
    let SharedRoomMembers { room, members } =
        operations.service.shared_room(caller, ask.room, limit, ask.next.as_deref()).await?;
    let PeopleList { items, next } = members;
    let members = items.into_iter().map(|(user, row)| json::SharedRoomMember {
        user,
        role: responses::role(row.role),
        state: responses::member_state(row.state),
    });
    Ok(json::InspectedRoom { room: shared_room(room), members: members.collect(), next })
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
