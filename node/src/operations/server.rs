//! The handlers of a product's own server, and of its keys. `server_send` is with the other sends.

use madang_model::row::{BotScope, BotScopes};
use madang_protocol::accounts::{Empty, Profile};
use madang_protocol::custom::Custom;
use madang_protocol::fields::{DisplayName, Title, Topic};
use madang_protocol::rooms::{Room, UserInRoom};
use madang_protocol::server::{
    AddServerMember, KeyScope, MakeServerRoom, OfServerKey, PutServerUser, ServerKeyInfo, ServerKeys,
    SetServerRoom,
};
use madang_service::service::caller::Caller;
use madang_service::service::{
    NewServerRoom, RoomDetails, ServerKeyView, ServerRoomChange, ServiceError, VouchedIdentity,
};

use super::dispatch::Operations;
use super::responses;

pub(super) async fn keys(
    operations: &Operations,
    caller: &Caller,
    _: Empty,
) -> Result<ServerKeys, ServiceError> {
    Ok(ServerKeys { keys: operations.service.server_keys(caller).await?.into_iter().map(key).collect() })
}

pub(super) async fn revoke_key(
    operations: &Operations,
    caller: &Caller,
    ask: OfServerKey,
) -> Result<Empty, ServiceError> {
    operations.service.revoke_server_key(caller, ask.id).await?;
    Ok(Empty {})
}

pub(super) async fn user(
    operations: &Operations,
    caller: &Caller,
    ask: PutServerUser,
) -> Result<Profile, ServiceError> {
    let PutServerUser { subject, issuer, user, name, custom } = ask;
    let issuer =
        issuer.as_deref().or(operations.issuers.only_one()).ok_or_else(|| ServiceError::BadRequest {
            what: "field `issuer`: this server has two issuers, `jwt.issuer` and `openid.issuer`: name one"
                .into(),
        })?;
    let identity = VouchedIdentity {
        id: VouchedIdentity::id_of(issuer, &subject),
        user_name: user.map(|user| user.to_string()),
        display_name: name.map(DisplayName::into_string),
    };
    let profile = operations.service.server_user(caller, &identity, custom.map(Custom::into_string)).await?;
    Ok(responses::profile(profile))
}

pub(super) async fn room(
    operations: &Operations,
    caller: &Caller,
    ask: MakeServerRoom,
) -> Result<Room, ServiceError> {
    let MakeServerRoom { key, title, topic, members, custom } = ask;
    let topic = topic.map(Topic::into_string).unwrap_or_default();
    let details = RoomDetails { title: title.into_string(), topic, members };
    let new = NewServerRoom { key, details, custom: custom.map(Custom::into_string) };
    Ok(responses::room_for(caller, operations.service.server_room(caller, new).await?))
}

pub(super) async fn set_room(
    operations: &Operations,
    caller: &Caller,
    ask: SetServerRoom,
) -> Result<Room, ServiceError> {
    let change = ServerRoomChange {
        title: ask.title.map(Title::into_string),
        topic: ask.topic.map(Topic::into_string),
        custom: ask.custom.map(Custom::into_string),
    };
    Ok(responses::room_for(caller, operations.service.server_set_room(caller, ask.room, change).await?))
}

pub(super) async fn add_member(
    operations: &Operations,
    caller: &Caller,
    ask: AddServerMember,
) -> Result<Empty, ServiceError> {
    let role = ask.role.map(responses::role_asked);
    operations.service.server_add_member(caller, ask.room, ask.user, role).await?;
    Ok(Empty {})
}

pub(super) async fn remove_member(
    operations: &Operations,
    caller: &Caller,
    ask: UserInRoom,
) -> Result<Empty, ServiceError> {
    operations.service.server_remove_member(caller, ask.room, ask.user).await?;
    Ok(Empty {})
}

/// A server key, as answers and the command line show it.
pub(crate) fn key(view: ServerKeyView) -> ServerKeyInfo {
    let ServerKeyView { id, name, scopes, created_ms, seen_ms } = view;
    ServerKeyInfo { id, name, scopes: scopes_shown(scopes), created_ms, seen_ms }
}

fn scopes_shown(scopes: BotScopes) -> Vec<KeyScope> {
    let all = [
        (BotScope::Users, KeyScope::Users),
        (BotScope::Rooms, KeyScope::Rooms),
        (BotScope::Send, KeyScope::Send),
        (BotScope::Webhook, KeyScope::Webhook),
    ];
    all.into_iter().filter(|(scope, _)| scopes.has(*scope)).map(|(_, shown)| shown).collect()
}
