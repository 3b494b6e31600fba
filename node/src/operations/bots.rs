//! The handlers of the operations on bots.

use madang_actors::connected_devices::DeviceConnection;
use madang_model::row::BotScope;
use madang_protocol::accounts::{Empty, Profile};
use madang_protocol::bots::{
    BotToken, BotTokens, Bots, CreateBot, CreateBotToken, NewBotToken, OfBot, RevokeBotToken, Scope,
};
use madang_service::service::caller::Caller;
use madang_service::service::{BotTokenView, ServiceError, SessionView};

use super::dispatch::Operations;
use super::responses::profile;

pub(super) async fn create(
    operations: &Operations,
    caller: &Caller,
    ask: CreateBot,
) -> Result<Profile, ServiceError> {
    let display_name = ask.display_name.map(|name| name.into_string());
    Ok(profile(operations.service.create_bot(caller, ask.bot, display_name).await?))
}

pub(super) async fn list(operations: &Operations, caller: &Caller, _: Empty) -> Result<Bots, ServiceError> {
    Ok(Bots { bots: operations.service.bots(caller).await?.into_iter().map(profile).collect() })
}

pub(super) async fn delete(
    operations: &Operations,
    caller: &Caller,
    ask: OfBot,
) -> Result<Empty, ServiceError> {
    operations.service.delete_bot(caller, &ask.bot).await?;
    Ok(Empty {})
}

pub(super) async fn create_token(
    operations: &Operations,
    caller: &Caller,
    ask: CreateBotToken,
) -> Result<NewBotToken, ServiceError> {
    let name = ask.name.map_or_else(String::new, |name| name.into_string());
    let scopes = ask.scopes.into_iter().map(asked).collect();
    let new = operations.service.add_bot_token(caller, ask.bot, name, scopes).await?;
    Ok(NewBotToken { session: new.session, token: new.token })
}

pub(super) async fn tokens(
    operations: &Operations,
    caller: &Caller,
    ask: OfBot,
) -> Result<BotTokens, ServiceError> {
    let tokens = operations.service.bot_tokens(caller, &ask.bot).await?;
    Ok(BotTokens { tokens: tokens.into_iter().map(token).collect() })
}

pub(super) async fn revoke_token(
    operations: &Operations,
    caller: &Caller,
    ask: RevokeBotToken,
) -> Result<Empty, ServiceError> {
    operations.service.revoke_bot_token(caller, &ask.bot, ask.session).await?;
    Ok(Empty {})
}

fn token(view: BotTokenView) -> BotToken {
    let BotTokenView { session, scopes } = view;
    let SessionView { session, device: name, created_ms, seen_ms, connected } = session;
    let scopes = BotScope::ALL.into_iter().filter(|scope| scopes.has(*scope)).filter_map(shown).collect();
    let online = connected == DeviceConnection::Yes;
    BotToken { session, name, scopes, created_ms, seen_ms, online }
}

fn asked(scope: Scope) -> BotScope {
    match scope {
        Scope::Read => BotScope::Read,
        Scope::Send => BotScope::Send,
        Scope::Rooms => BotScope::Rooms,
    }
}

fn shown(scope: BotScope) -> Option<Scope> {
    match scope {
        BotScope::Read => Some(Scope::Read),
        BotScope::Send => Some(Scope::Send),
        BotScope::Rooms => Some(Scope::Rooms),
        BotScope::Users | BotScope::Webhook => None,
    }
}
