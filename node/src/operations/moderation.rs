//! The handlers of room moderation: settings, roles, bans, mutes, the archive and deletion.

use madang_protocol::Operation;
use madang_protocol::accounts::Empty;
use madang_protocol::rooms::{InRoom, Room, SetRole, UserInRoom, moderation as json};
use madang_service::service::caller::Caller;
use madang_service::service::{BanView, ServiceError};

use super::dispatch::Operations;
use super::responses::role_asked;
use super::{page_items, responses};
use crate::operations::room_settings::{duration, room_change, until_ms};

pub(super) async fn set_room(
    operations: &Operations,
    caller: &Caller,
    ask: json::SetRoom,
) -> Result<Room, ServiceError> {
    let room = ask.room;
    Ok(responses::room_for(caller, operations.service.set_room(caller, room, room_change(ask)).await?))
}

pub(super) async fn kick(
    operations: &Operations,
    caller: &Caller,
    ask: UserInRoom,
) -> Result<Empty, ServiceError> {
    operations.service.kick(caller, ask.room, ask.user).await?;
    Ok(Empty {})
}

pub(super) async fn set_role(
    operations: &Operations,
    caller: &Caller,
    ask: SetRole,
) -> Result<Empty, ServiceError> {
    operations.service.set_role(caller, ask.room, ask.user, role_asked(ask.role)).await?;
    Ok(Empty {})
}

pub(super) async fn ban(
    operations: &Operations,
    caller: &Caller,
    ask: json::Ban,
) -> Result<Empty, ServiceError> {
    let reason = ask.reason.map_or_else(String::new, |reason| reason.into_string());
    operations.service.ban(caller, ask.room, ask.user, duration(ask.for_ms), reason).await?;
    Ok(Empty {})
}

pub(super) async fn unban(
    operations: &Operations,
    caller: &Caller,
    ask: UserInRoom,
) -> Result<Empty, ServiceError> {
    operations.service.unban(caller, ask.room, ask.user).await?;
    Ok(Empty {})
}

pub(super) async fn bans(
    operations: &Operations,
    caller: &Caller,
    ask: json::BansPage,
) -> Result<json::Bans, ServiceError> {
    let items = page_items(Operation::Bans, ask.limit);
    let page = operations.service.bans(caller, ask.room, items, ask.next.as_deref()).await?;
    Ok(json::Bans {
        bans: page.items.into_iter().map(ban_info).collect(),
        next: page.next,
        stale: page.completeness.is_stale(),
        partial: page.completeness.is_partial(),
    })
}

pub(super) async fn mute(
    operations: &Operations,
    caller: &Caller,
    ask: json::Mute,
) -> Result<Empty, ServiceError> {
    operations.service.mute(caller, ask.room, ask.user, duration(ask.for_ms)).await?;
    Ok(Empty {})
}

pub(super) async fn unmute(
    operations: &Operations,
    caller: &Caller,
    ask: UserInRoom,
) -> Result<Empty, ServiceError> {
    operations.service.unmute(caller, ask.room, ask.user).await?;
    Ok(Empty {})
}

pub(super) async fn archive(
    operations: &Operations,
    caller: &Caller,
    ask: InRoom,
) -> Result<Room, ServiceError> {
    Ok(responses::room_for(caller, operations.service.archive(caller, ask.room).await?))
}

pub(super) async fn unarchive(
    operations: &Operations,
    caller: &Caller,
    ask: InRoom,
) -> Result<Room, ServiceError> {
    Ok(responses::room_for(caller, operations.service.unarchive(caller, ask.room).await?))
}

pub(super) async fn delete_room(
    operations: &Operations,
    caller: &Caller,
    ask: InRoom,
) -> Result<Empty, ServiceError> {
    operations.service.delete_room(caller, ask.room).await?;
    Ok(Empty {})
}

fn ban_info(view: BanView) -> json::BanInfo {
    let BanView { user, display_name, by, at_ms, until, reason } = view;
    json::BanInfo { user, display_name, by, at_ms, until_ms: until_ms(until), reason }
}
