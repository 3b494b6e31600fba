//! The handlers of rooms: creating, finding and joining them, links into them, and a user's own preferences
//! for them.

use std::time::Duration;

use madang_model::row::{MemberState, Switch, Until};
use madang_protocol::Operation;
use madang_protocol::accounts::Empty;
use madang_protocol::people::{Invitation, Invitations};
use madang_protocol::rooms::moderation::{
    ByCode, CreateLink, LinkCard, LinkInfo, Links, OpenRoomsPage, Preview, RevokeLink, SetMyRoom,
};
use madang_protocol::rooms::role::RoomKind;
use madang_protocol::rooms::{CreateRoom, InRoom, Members, MembersPage, Room, Rooms, RoomsPage, UserInRoom};
use madang_service::service::caller::Caller;
use madang_service::service::{
    InvitationView, LinkCardView, LinkPreview, LinkView, NewRoom, QuietPeriod, RoomDetails, ServiceError,
};

use super::dispatch::Operations;
use super::notifications::notifications_of;
use super::room_settings::{duration, switch, until_ms};
use super::{page_items, responses};

pub(super) async fn create_room(
    operations: &Operations,
    caller: &Caller,
    ask: CreateRoom,
) -> Result<Room, ServiceError> {
    Ok(responses::room_for(caller, operations.service.create_room(caller, new_room(ask)?).await?))
}

pub(super) async fn list(
    operations: &Operations,
    caller: &Caller,
    ask: RoomsPage,
) -> Result<Rooms, ServiceError> {
    let items = page_items(Operation::Rooms, ask.limit);
    Ok(responses::rooms(operations.service.rooms(caller, items, ask.next.as_deref()).await?))
}

pub(super) async fn open_rooms(
    operations: &Operations,
    caller: &Caller,
    ask: OpenRoomsPage,
) -> Result<Rooms, ServiceError> {
    let items = page_items(Operation::OpenRooms, ask.limit);
    let search = ask.search.as_ref().map(|search| search.as_str());
    Ok(responses::rooms(operations.service.open_rooms(caller, search, items, ask.next.as_deref()).await?))
}

pub(super) async fn get(operations: &Operations, caller: &Caller, ask: InRoom) -> Result<Room, ServiceError> {
    Ok(responses::room(operations.service.room(caller, &ask.room).await?))
}

pub(super) async fn join(
    operations: &Operations,
    caller: &Caller,
    ask: InRoom,
) -> Result<Room, ServiceError> {
    Ok(responses::room_for(caller, operations.service.join(caller, ask.room).await?))
}

pub(super) async fn leave(
    operations: &Operations,
    caller: &Caller,
    ask: InRoom,
) -> Result<Empty, ServiceError> {
    operations.service.leave(caller, ask.room).await?;
    Ok(Empty {})
}

pub(super) async fn invite(
    operations: &Operations,
    caller: &Caller,
    ask: UserInRoom,
) -> Result<Empty, ServiceError> {
    operations.service.invite(caller, ask.room, ask.user).await?;
    Ok(Empty {})
}

pub(super) async fn members(
    operations: &Operations,
    caller: &Caller,
    ask: MembersPage,
) -> Result<Members, ServiceError> {
    let items = page_items(Operation::Members, ask.limit);
    let search = ask.search.as_ref().map(|search| search.as_str());
    let page = operations.service.members(caller, ask.room, search, items, ask.next.as_deref()).await?;
    Ok(responses::members(page))
}

pub(super) async fn create_link(
    operations: &Operations,
    caller: &Caller,
    ask: CreateLink,
) -> Result<LinkInfo, ServiceError> {
    let uses_max = ask.uses_max.map(|uses| uses.get());
    let signs_up = if ask.sign_up == Some(true) { Switch::On } else { Switch::Off };
    Ok(link(
        operations.service.make_link(caller, ask.room, (duration(ask.for_ms), uses_max), signs_up).await?,
    ))
}

pub(super) async fn links(
    operations: &Operations,
    caller: &Caller,
    ask: InRoom,
) -> Result<Links, ServiceError> {
    let links = operations.service.links(caller, ask.room).await?;
    Ok(Links { links: links.into_iter().map(link).collect() })
}

pub(super) async fn revoke_link(
    operations: &Operations,
    caller: &Caller,
    ask: RevokeLink,
) -> Result<Empty, ServiceError> {
    operations.service.revoke_link(caller, ask.room, ask.link).await?;
    Ok(Empty {})
}

pub(super) async fn preview_link(
    operations: &Operations,
    caller: &Caller,
    ask: ByCode,
) -> Result<Preview, ServiceError> {
    Ok(preview(operations.service.preview(caller, &ask.code).await?))
}

pub(super) async fn link_card(operations: &Operations, ask: ByCode) -> Result<LinkCard, ServiceError> {
    let LinkCardView { title, host, members, can_sign_up } = operations.service.link_card(&ask.code).await?;
    Ok(LinkCard { title, host, members, sign_up: can_sign_up })
}

pub(super) async fn join_link(
    operations: &Operations,
    caller: &Caller,
    ask: ByCode,
) -> Result<Room, ServiceError> {
    Ok(responses::room_for(caller, operations.service.join_by_link(caller, &ask.code).await?))
}

pub(super) async fn set_my_room(
    operations: &Operations,
    caller: &Caller,
    ask: SetMyRoom,
) -> Result<Room, ServiceError> {
    let quiet = match (ask.quiet_until_ms, ask.quiet_for_ms) {
        (Some(until_ms), _) => Some(QuietPeriod::Until(Until(until_ms))),
        (None, for_ms) => for_ms.map(|ms| QuietPeriod::For(Duration::from_millis(ms.get()))),
    };
    let pinned = ask.pinned.map(switch);
    let notify = ask.notify.map(notifications_of);
    Ok(responses::room(operations.service.set_my_room(caller, ask.room, quiet, pinned, notify).await?))
}

pub(super) async fn invitations(
    operations: &Operations,
    caller: &Caller,
    _: Empty,
) -> Result<Invitations, ServiceError> {
    let page = operations.service.invitations(caller).await?;
    Ok(Invitations {
        invitations: page.items.into_iter().map(invitation).collect(),
        stale: page.completeness.is_stale(),
        partial: page.completeness.is_partial(),
    })
}

pub(super) async fn decline(
    operations: &Operations,
    caller: &Caller,
    ask: InRoom,
) -> Result<Empty, ServiceError> {
    operations.service.decline(caller, ask.room).await?;
    Ok(Empty {})
}

fn new_room(ask: CreateRoom) -> Result<NewRoom, ServiceError> {
    let described = RoomDetails {
        title: ask.title.map_or_else(String::new, |title| title.into_string()),
        topic: ask.topic.map_or_else(String::new, |topic| topic.into_string()),
        members: ask.members,
    };
    match (ask.kind, ask.with) {
        (RoomKind::Direct, Some(with)) => Ok(NewRoom::Direct { with }),
        (RoomKind::Direct, None) => {
            Err(ServiceError::BadRequest { what: "field `with`: a direct room needs it".to_owned() })
        }
        (RoomKind::Group, _) => Ok(NewRoom::Group(described)),
        (RoomKind::Open, _) => Ok(NewRoom::Open(described)),
    }
}

fn link(view: LinkView) -> LinkInfo {
    let LinkView { code, link, signs_up } = view;
    LinkInfo {
        link: link.id,
        code,
        by: link.by,
        created_ms: link.made_ms,
        until_ms: until_ms(link.until),
        uses: link.uses,
        uses_max: link.uses_max,
        sign_up: signs_up,
    }
}

fn preview(preview: LinkPreview) -> Preview {
    let LinkPreview { room, kind, title, topic, picture, members, place } = preview;
    let joined = place.is_some_and(|place| place.state == MemberState::Joined);
    let picture_path = responses::room_picture_path(room, &picture);
    Preview { room, kind: responses::room_kind(kind), title, topic, picture, picture_path, members, joined }
}

fn invitation(view: InvitationView) -> Invitation {
    let InvitationView { room, by, at_ms } = view;
    Invitation { room: responses::room(room), by, at_ms }
}
