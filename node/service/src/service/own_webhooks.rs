//! The own webhook of a bot or of the product: its owner sets, reads and deletes it.

use std::sync::Arc;
use std::time::Duration;

use madang_model::Since;
use madang_model::id::{LinkId, UserId};
use madang_model::row::{BotScope, OwnWebhookRow, RefusedReply, SigningSecret};
use madang_protocol::accounts::Empty;
use madang_protocol::webhooks::{DroppedReply, MyWebhook, SetMyWebhook};
use madang_rules::command::{Op, OwnWebhookOp, Refusal};
use madang_supervision::TaskGuard;

use super::accounts::sessions::WRONG_TOKEN;
use super::caller::Caller;
use super::{Service, ServiceError, fresh_id, responses};
use crate::validity;
use crate::webhooks::OwnWebhookGateway;
use crate::webhooks::own::current_webhook;

/// A webhook hears what is stamped after it was made, and nodes stamp a little differently. So it is answered this much
/// later: whatever follows the answer has a later time.
const CLOCKS_DIFFER_BY: Duration = Duration::from_millis(100);

impl Service {
    /// Posts events to own webhooks as long as the answer is kept. It begins after the service, since replies are sends.
    pub fn post_to_own_webhooks(&self, gateway: Arc<dyn OwnWebhookGateway>) -> TaskGuard {
        self.0.webhooks.start_own(gateway)
    }

    /// Sets the caller's webhook, with a new secret. It ends with the caller's token or key.
    pub async fn set_my_webhook(
        &self,
        caller: &Caller,
        SetMyWebhook { url: address }: SetMyWebhook,
    ) -> Result<MyWebhook, ServiceError> {
        let key = self.check_webhook_owner(caller).await?;
        let wrong = |why| ServiceError::BadRequest { what: format!("field `url`: {why}") };
        self.0.webhooks.check(&address).map_err(wrong)?;
        // One that has ended goes first, so that the new one does not go on in its place.
        current_webhook(&self.0.cluster, &caller.user).await?;
        let (id, secret) = (LinkId(fresh_id(self.now_ms())), SigningSecret(rand::random()));
        let has_share = key.is_none() && self.0.cluster.supports(Since::WebhookShares);
        let bot_owner = if has_share { self.owner_of_caller(caller).await? } else { None };
        let set = OwnWebhookOp::Set { id, session: caller.session, address, secret, key, bot_owner };
        self.change_own_webhook(caller, set).await?;
        tokio::time::sleep(CLOCKS_DIFFER_BY).await;
        Ok(MyWebhook {
            secret: Some(responses::secret_text(&secret)),
            ..self.view_own_webhook(caller).await?
        })
    }

    /// The caller's webhook. Errors: there is none.
    pub async fn my_webhook(&self, caller: &Caller, _: Empty) -> Result<MyWebhook, ServiceError> {
        self.check_webhook_owner(caller).await?;
        self.view_own_webhook(caller).await
    }

    /// Deletes the caller's webhook, if there is one.
    pub async fn delete_my_webhook(&self, caller: &Caller, _: Empty) -> Result<(), ServiceError> {
        let key = self.check_webhook_owner(caller).await?;
        self.change_own_webhook(caller, OwnWebhookOp::Delete { key }).await
    }

    /// Gives back the place of a deleted bot's webhook at once, so that a user has no more places than bots.
    pub(in crate::service) async fn end_webhook_of_deleted(&self, bot: &UserId) {
        if self.0.cluster.supports(Since::Products)
            && let Err(error) = current_webhook(&self.0.cluster, bot).await
        {
            tracing::debug!(%error, %bot, "the webhook of a deleted bot gives its place back later");
        }
    }

    /// Refuses who may have no webhook. Answers the name of the key, if the caller is one.
    async fn check_webhook_owner(&self, caller: &Caller) -> Result<Option<String>, ServiceError> {
        if caller.scopes.is_none() {
            let why =
                "only bots and server keys have a webhook of their own: make a bot, or a webhook of a room";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::Forbidden, why });
        }
        self.check_format(Since::Products)?;
        if !caller.user.is_server() {
            return caller.check_scope(BotScope::Read).map(|()| None);
        }
        caller.check_scope(BotScope::Webhook)?;
        let reader = validity::current(&self.0.cluster, self.0.cluster.slots().of_user(&caller.user)).await?;
        let key = reader.session(&caller.user, &caller.session).await?;
        Ok(Some(key.ok_or(ServiceError::Unauthenticated(WRONG_TOKEN))?.device))
    }

    async fn view_own_webhook(&self, caller: &Caller) -> Result<MyWebhook, ServiceError> {
        let Some((OwnWebhookRow { address, created_ms, state, refused_reply, .. }, _)) =
            current_webhook(&self.0.cluster, &caller.user).await?
        else {
            let why = "there is no webhook: none was set, or the token or key that set it has ended";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::NoWebhook, why });
        };
        let (state, since_ms, why) = responses::receiver_state(state);
        let refused_reply =
            refused_reply.map(|RefusedReply { at_ms, room, why }| DroppedReply { at_ms, room, why });
        Ok(MyWebhook { url: address, secret: None, created_ms, state, since_ms, why, refused_reply })
    }

    async fn change_own_webhook(&self, caller: &Caller, op: OwnWebhookOp) -> Result<(), ServiceError> {
        let (cluster, owner) = (&self.0.cluster, caller.user.clone());
        cluster.propose(cluster.slots().staff_shard(), Op::OwnWebhook { owner, op }).await??;
        Ok(())
    }
}
