//! The webhooks of a room: who keeps the room makes and deletes them, and programs post messages through them.

use madang_model::id::{Cid, LinkCode, LinkId, LinkSecret, RoomId, UserId};
use madang_model::row::{BotScope, Mentions, ReceiverState, RoomWebhook, SigningSecret, WebhooksRow};
use madang_rules::command::{Refusal, Reply, RoomOp, WebhookOp, WebhookTarget};
use madang_rules::room::links::link_id;
use madang_rules::room::rights::RoomAction;
use sha2::{Digest, Sha256};

use crate::service::caller::Caller;
use crate::service::messages::send::unexpected;
use crate::service::{SentMessage, Service, ServiceError};
use crate::webhooks::{WEBHOOKS_SINCE_FORMAT, WebhookMetrics};

/// What a new webhook is told about events.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewReceiver {
    /// Where the room's events are posted to.
    pub address: String,
    /// The bot whose own events are left out.
    pub bot: Option<UserId>,
}

/// A new webhook, with its secrets.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IssuedWebhook {
    /// Its id.
    pub webhook: LinkId,
    /// The code in its URL, which is not stored anywhere.
    pub code: LinkCode,
    /// With what requests to its receiver are signed.
    pub signing: Option<SigningSecret>,
}

/// A webhook, without its secrets.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WebhookView {
    /// The webhook.
    pub webhook: RoomWebhook,
    /// Its receiver, and whether events reach it.
    pub receiver: Option<(NewReceiver, ReceiverState)>,
}

/// A message that a program posts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WebhookMessage {
    /// The text. What is too long is cut.
    pub text: String,
    /// The name shown with it, instead of the webhook's.
    pub name: Option<String>,
    /// Who is mentioned.
    pub mentions: Mentions,
    /// The same for each repeat.
    pub key: Option<String>,
}

/// What stands at the end of a text that was cut.
const CUT: char = '…';

impl Service {
    /// Creates a webhook.
    pub async fn create_webhook(
        &self,
        caller: &Caller,
        room: RoomId,
        name: String,
        receiver: Option<NewReceiver>,
    ) -> Result<IssuedWebhook, ServiceError> {
        self.check_webhooks_format()?;
        if let Some(receiver) = &receiver {
            // It hears all that is said in the room.
            caller.check_scope(BotScope::Read)?;
            let wrong = |why| ServiceError::BadRequest { what: format!("field `address`: {why}") };
            self.0.webhooks.check(&receiver.address).map_err(wrong)?;
        }
        let (secret, signing) = (LinkSecret(rand::random()), SigningSecret(rand::random()));
        let webhook = link_id(&secret);
        // A bot does not hear itself.
        let bot = caller.scopes.map(|_| caller.user.clone());
        let target = receiver.map(|NewReceiver { address, bot: named }| WebhookTarget {
            address,
            secret: signing,
            bot: named.or(bot),
        });
        let signing = target.as_ref().map(|target| target.secret);
        self.change_webhook(caller, room, WebhookOp::Add { webhook, name, target }).await?;
        Ok(IssuedWebhook { webhook, code: LinkCode { room, secret }, signing })
    }

    /// The webhooks of a room, oldest first.
    pub async fn webhooks(&self, caller: &Caller, room: RoomId) -> Result<Vec<WebhookView>, ServiceError> {
        self.check_webhooks_format()?;
        let readers = self.readers();
        readers.allowed(&caller.user, &room, RoomAction::ManageWebhooks).await?;
        let reader = readers.of_room(&room).await?;
        let mut views = Vec::new();
        for webhook in reader.webhooks(&room).await?.webhooks {
            let target = reader.webhook_target(&room, &webhook.id).await?;
            let receiver = target.map(|row| (NewReceiver { address: row.address, bot: row.bot }, row.state));
            views.push(WebhookView { webhook, receiver });
        }
        Ok(views)
    }

    /// Deletes a webhook.
    pub async fn delete_webhook(
        &self,
        caller: &Caller,
        room: RoomId,
        webhook: LinkId,
    ) -> Result<(), ServiceError> {
        self.change_webhook(caller, room, WebhookOp::Remove(webhook)).await
    }

    /// Posts events to a webhook again that was switched off, from where it stopped.
    pub async fn resume_webhook(
        &self,
        caller: &Caller,
        room: RoomId,
        webhook: LinkId,
    ) -> Result<(), ServiceError> {
        self.change_webhook(caller, room, WebhookOp::Resume(webhook)).await
    }

    /// Counters of the requests to receivers.
    pub fn webhook_metrics(&self) -> WebhookMetrics {
        self.0.webhooks.metrics()
    }

    /// The webhook with this code. Usually takes one local read. Errors: there is none (any more).
    pub async fn webhook_of(&self, code: &LinkCode) -> Result<LinkId, ServiceError> {
        self.check_webhooks_format()?;
        let (shard, webhook) = (self.0.cluster.slots().of_room(&code.room), link_id(&code.secret));
        let is_among = |row: WebhooksRow| row.webhooks.iter().any(|known| known.id == webhook);
        // The webhook may be so new that only its shard's leader has it.
        let is_known = is_among(self.0.cluster.reader_now(shard)?.webhooks(&code.room).await?)
            || is_among(self.0.cluster.reader(shard).await?.webhooks(&code.room).await?);
        if is_known { Ok(webhook) } else { Err(Refusal::NoWebhook.into()) }
    }

    /// Logs a message that came through the URL of a webhook. It is on stable storage once this returns.
    pub async fn post_by_webhook(
        &self,
        code: &LinkCode,
        message: WebhookMessage,
    ) -> Result<SentMessage, ServiceError> {
        self.check_webhooks_format()?;
        let WebhookMessage { text, name, mentions, key } = message;
        let webhook = link_id(&code.secret);
        let (cid, text) = (cid_of(webhook, key.as_deref())?, cut(text, self.text_bytes_max()));
        let op = RoomOp::Webhook(WebhookOp::Post { webhook, cid, text, name, mentions });
        match self.0.rooms.decide(code.room, &UserId::of_webhooks(), op).await? {
            Ok(Reply::Sent { seq, at_ms, dup }) => Ok(SentMessage { seq, at_ms, dup }),
            Ok(other) => Err(unexpected("post", &other)),
            // Whoever has no valid URL must not learn which rooms there are.
            Err(Refusal::NoRoom) => Err(Refusal::NoWebhook.into()),
            Err(refusal) => Err(refusal.into()),
        }
    }

    async fn change_webhook(&self, caller: &Caller, room: RoomId, op: WebhookOp) -> Result<(), ServiceError> {
        self.check_webhooks_format()?;
        self.change_room(room, &caller.user, RoomOp::Webhook(op)).await
    }

    fn check_webhooks_format(&self) -> Result<(), ServiceError> {
        self.check_format(WEBHOOKS_SINCE_FORMAT)
    }
}

/// All webhooks of a room are one sender, so the id of a message also depends on the webhook.
fn cid_of(webhook: LinkId, key: Option<&str>) -> Result<Cid, ServiceError> {
    let mut hash = Sha256::new();
    hash.update(webhook.0);
    match key {
        Some(key) => hash.update(key.as_bytes()),
        None => hash.update(rand::random::<[u8; 32]>()),
    }
    let mut id = [0; 16];
    for (to, from) in id.iter_mut().zip(hash.finalize()) {
        *to = from;
    }
    Cid::parse(&LinkId(id).to_string()).map_err(|error| ServiceError::Internal(error.to_string()))
}

/// Shortens a text: programs drop a message that is refused, and the beginning says the most.
fn cut(mut text: String, bytes_max: usize) -> String {
    if text.len() <= bytes_max {
        return text;
    }
    text.truncate(text.floor_char_boundary(bytes_max.saturating_sub(CUT.len_utf8())));
    text.push(CUT);
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_text_keeps_its_beginning_and_whole_characters() {
        assert_eq!(cut("가나다".into(), 9), "가나다");
        assert_eq!(cut("가나다라".into(), 9), "가나…");
        assert_eq!(cut("가나다라".into(), 8), "가…");
    }

    #[test]
    fn a_repeated_key_names_the_same_message_of_the_same_webhook_only() {
        let (one, other) = (LinkId([1; 16]), LinkId([2; 16]));
        let cid = |webhook, key| cid_of(webhook, key).unwrap();
        assert_eq!(cid(one, Some("k")), cid(one, Some("k")));
        assert_ne!(cid(one, Some("k")), cid(other, Some("k")));
        assert_ne!(cid(one, None), cid(one, None));
    }
}
