//! The handlers of presence and typing, and presence as clients see it.

use madang_actors::presence::VisiblePresence;
use madang_actors::typing::Typing;
use madang_model::id::UserId;
use madang_model::row::{PresenceRow, Status, Visibility};
use madang_protocol::accounts::Empty;
use madang_protocol::people::presence as json;
use madang_protocol::people::presence::{
    GetPresence, Presences, SetPresence, SetTyping, StateAsked, StatusAsked,
};
use madang_rules::command::StatusChange;
use madang_service::service;
use madang_service::service::caller::Caller;
use madang_service::service::{Expiry, ServiceError};

use super::dispatch::Operations;
use super::room_settings::duration;
use crate::operations::responses::state;

pub(super) async fn get(
    operations: &Operations,
    caller: &Caller,
    ask: GetPresence,
) -> Result<Presences, ServiceError> {
    let page = operations.service.presence(caller, ask.users).await?;
    let users = page.items.into_iter().map(|(user, shown)| presence(&user, &shown)).collect();
    Ok(Presences { users, stale: page.completeness.is_stale(), partial: page.completeness.is_partial() })
}

pub(super) async fn set(
    operations: &Operations,
    caller: &Caller,
    ask: SetPresence,
) -> Result<json::MyPresence, ServiceError> {
    let state = ask.state.map(|state| match state {
        StateAsked::Online => service::PresenceMode::Online,
        StateAsked::Idle => service::PresenceMode::Idle,
        StateAsked::Invisible => service::PresenceMode::Invisible,
    });
    let service::OwnPresence { visibility, status } =
        operations.service.set_presence(caller, state, ask.status.map(status_asked)).await?;
    Ok(json::MyPresence { invisible: visibility == Visibility::Invisible, status: status.map(status_said) })
}

pub(super) async fn typing(
    operations: &Operations,
    caller: &Caller,
    ask: SetTyping,
) -> Result<Empty, ServiceError> {
    let typing = if ask.on { Typing::On } else { Typing::Off };
    operations.service.typing(caller, ask.room, typing).await?;
    Ok(Empty {})
}

/// The presence of a user that others see, as pushes and answers show it.
pub fn presence(user: &UserId, shown: &VisiblePresence) -> json::Presence {
    json::Presence {
        user: user.clone(),
        state: state(shown.state),
        status: shown.status.as_deref().cloned().map(status_said),
        last_active_ms: shown.last_active_ms,
    }
}

/// A user's own presence settings, as the push to the user's devices shows them.
pub fn my_presence(row: &PresenceRow) -> json::MyPresence {
    json::MyPresence {
        invisible: row.visibility == Visibility::Invisible,
        status: row.status.clone().map(status_said),
    }
}

fn status_said(status: Status) -> json::Status {
    let Status { text, emoji, expires_ms } = status;
    json::Status { text, emoji, expires_ms }
}

fn status_asked(asked: StatusAsked) -> (StatusChange, Expiry) {
    let text = asked.text.map_or_else(String::new, |text| text.into_string());
    let emoji = asked.emoji.map_or_else(String::new, |emoji| emoji.into_string());
    if text.is_empty() && emoji.is_empty() {
        return (StatusChange::Clear, Expiry::Never);
    }
    (StatusChange::Set(Status { text, emoji, expires_ms: asked.expires_ms }), duration(asked.for_ms))
}
