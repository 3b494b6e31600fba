//! The handlers of the operations on webhooks, and the messages that programs post through them.

use madang_model::id::{LinkCode, LinkId, UserId};
use madang_model::row;
use madang_protocol::accounts::Empty;
use madang_protocol::rooms::InRoom;
use madang_protocol::webhooks::{
    CreateWebhook, NewWebhook, OfWebhook, RoomListener, RoomListeners, WebhookInfo, WebhookState, Webhooks,
};
use madang_protocol::{ApiError, ErrorKind, Operation};
use madang_service::service::caller::Caller;
use madang_service::service::{NewReceiver, SentMessage, ServiceError, WebhookMessage, WebhookView};

use super::dispatch::Operations;
use super::errors;
use crate::content_filter::shown_text::ShownText;
use crate::webhooks::signing;

pub(super) async fn create(
    operations: &Operations,
    caller: &Caller,
    ask: CreateWebhook,
) -> Result<NewWebhook, ServiceError> {
    let CreateWebhook { room, name, address, bot } = ask;
    let receiver = address.map(|address| NewReceiver { address, bot });
    let new = operations.service.create_webhook(caller, room, name.into_string(), receiver).await?;
    let url = format!("{}/v1/hooks/{}", operations.public_url(), new.code);
    Ok(NewWebhook {
        webhook: new.webhook,
        url,
        secret: new.signing.map(|secret| signing::secret_text(&secret)),
    })
}

pub(super) async fn list(
    operations: &Operations,
    caller: &Caller,
    ask: InRoom,
) -> Result<Webhooks, ServiceError> {
    let webhooks = operations.service.webhooks(caller, ask.room).await?;
    Ok(Webhooks { webhooks: webhooks.into_iter().map(webhook).collect() })
}

pub(super) async fn delete(
    operations: &Operations,
    caller: &Caller,
    ask: OfWebhook,
) -> Result<Empty, ServiceError> {
    operations.service.delete_webhook(caller, ask.room, ask.webhook).await?;
    Ok(Empty {})
}

pub(super) async fn resume(
    operations: &Operations,
    caller: &Caller,
    ask: OfWebhook,
) -> Result<Empty, ServiceError> {
    operations.service.resume_webhook(caller, ask.room, ask.webhook).await?;
    Ok(Empty {})
}

pub(super) async fn listeners(
    operations: &Operations,
    caller: &Caller,
    ask: InRoom,
) -> Result<RoomListeners, ServiceError> {
    let webhooks = operations.service.listeners(caller, ask.room).await?.into_iter();
    Ok(RoomListeners { listeners: webhooks.map(|it| RoomListener { name: it.name, by: it.by }).collect() })
}

impl Operations {
    /// What the URLs of webhooks begin with.
    fn public_url(&self) -> String {
        if self.public_url.is_empty() { self.directory.own() } else { self.public_url.to_string() }
    }

    /// The webhook with this code. Errors: there is none (any more).
    pub async fn webhook_of(&self, code: &LinkCode) -> Result<LinkId, ApiError> {
        let found = self.service.webhook_of(code).await;
        found.map_err(|error| errors::api_error(Operation::Send, &error))
    }

    /// Waits until the webhook may post. Errors: that would take too long.
    pub async fn webhook_turn(&self, webhook: &LinkId) -> Result<(), ApiError> {
        self.webhook_pace.turn(webhook).await.map_err(|wait| {
            let why = "this webhook posts too much: `webhooks.messages_per_minute` is the limit";
            let wait_ms = u64::try_from(wait.as_millis()).unwrap_or(u64::MAX);
            ApiError::new(ErrorKind::RateLimited, why).retry_after_ms(wait_ms)
        })
    }

    /// Logs a message that a program posted to the URL of a webhook, if the content filter lets it pass.
    pub async fn post_by_webhook(
        &self,
        code: &LinkCode,
        message: WebhookMessage,
    ) -> Result<SentMessage, ApiError> {
        let shown = ShownText::by_webhook(code.room, &message.text, message.name.as_deref());
        self.filter.check(&UserId::of_webhooks(), &shown).await?;
        let sent = self.service.post_by_webhook(code, message).await;
        sent.map_err(|error| errors::api_error(Operation::Send, &error))
    }
}

fn webhook(view: WebhookView) -> WebhookInfo {
    let WebhookView { webhook: row::RoomWebhook { id, name, by, created_ms, .. }, receiver, state } = view;
    let (address, bot) = receiver.map_or((None, None), |it| (Some(it.address), it.bot));
    let (state, since_ms, why) = state
        .map(receiver_state)
        .map_or((None, None, None), |(state, since_ms, why)| (Some(state), since_ms, why));
    WebhookInfo { webhook: id, name, by, created_ms, address, bot, state, since_ms, why }
}

/// Whether events reach a receiver; if not, since when and why.
pub(super) fn receiver_state(state: row::ReceiverState) -> (WebhookState, Option<u64>, Option<String>) {
    match state {
        row::ReceiverState::Working => (WebhookState::Working, None, None),
        row::ReceiverState::Failing { since_ms, why } => (WebhookState::Failing, Some(since_ms), Some(why)),
        row::ReceiverState::Off { since_ms, why } => (WebhookState::Off, Some(since_ms), Some(why)),
    }
}
