//! The handlers of the one webhook of a bot, or of the product.

use madang_protocol::accounts::Empty;
use madang_protocol::webhooks::{MyWebhook, SetMyWebhook};
use madang_service::service::caller::Caller;
use madang_service::service::{OwnWebhookView, ServiceError};

use super::dispatch::Operations;
use super::webhooks::receiver_state;
use crate::webhooks::signing;

pub(super) async fn set(
    operations: &Operations,
    caller: &Caller,
    ask: SetMyWebhook,
) -> Result<MyWebhook, ServiceError> {
    let (view, secret) = operations.service.set_my_webhook(caller, ask.url).await?;
    Ok(MyWebhook { secret: Some(signing::secret_text(&secret)), ..shown(view) })
}

pub(super) async fn get(
    operations: &Operations,
    caller: &Caller,
    _: Empty,
) -> Result<MyWebhook, ServiceError> {
    Ok(shown(operations.service.my_webhook(caller).await?))
}

pub(super) async fn delete(
    operations: &Operations,
    caller: &Caller,
    _: Empty,
) -> Result<Empty, ServiceError> {
    operations.service.delete_my_webhook(caller).await?;
    Ok(Empty {})
}

fn shown(view: OwnWebhookView) -> MyWebhook {
    let (state, since_ms, why) = receiver_state(view.state);
    MyWebhook { url: view.address, secret: None, created_ms: view.created_ms, state, since_ms, why }
}
