//! The handler of `create_webhook`, which needs the node's address, and the messages that programs post through webhooks.

use madang_model::id::{LinkCode, LinkId, UserId};
use madang_protocol::messages::Sent;
use madang_protocol::webhooks::{CreateWebhook, NewWebhook};
use madang_protocol::{ApiError, ErrorKind, Operation};
use madang_service::service::caller::Caller;
use madang_service::service::{ServiceError, WebhookMessage};

use super::dispatch::Operations;
use super::errors;
use crate::content_filter::shown_text::ShownText;

pub(super) async fn create(
    operations: &Operations,
    caller: &Caller,
    request: CreateWebhook,
) -> Result<NewWebhook, ServiceError> {
    let new = operations.service.create_webhook(caller, request).await?;
    Ok(NewWebhook { url: operations.public_url() + &new.url, ..new })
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
    pub async fn post_by_webhook(&self, code: &LinkCode, message: WebhookMessage) -> Result<Sent, ApiError> {
        let shown = ShownText::by_webhook(code.room, &message.text, message.name.as_deref());
        self.filter.check(&UserId::of_webhooks(), &shown).await?;
        let sent = self.service.post_by_webhook(code, message).await;
        sent.map_err(|error| errors::api_error(Operation::Send, &error))
    }
}
