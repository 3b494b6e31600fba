//! The webhooks of a room: who keeps the room makes and deletes them, and programs post messages through them.

use futures_util::future::join_all;
use madang_cluster::ShardReader;
use madang_model::Since;
use madang_model::id::{Cid, LinkCode, LinkId, LinkSecret, RoomId, SessionId, UserId};
use madang_model::row::{
    BotScope, MemberState, Mentions, ReceiverState, RoomWebhook, SigningSecret, WebhookTargetRow, WebhooksRow,
};
use madang_protocol::messages::Sent;
use madang_protocol::rooms::InRoom;
use madang_protocol::webhooks::{
    CreateWebhook, NewWebhook, OfWebhook, RoomListener, RoomListeners, WebhookInfo, Webhooks,
};
use madang_rules::account::revocation::{is_made_by, marked};
use madang_rules::command::{AccountOp, GuardOp, Refusal, RoomOp, WebhookOp, WebhookTarget};
use madang_rules::room::links::link_id;
use madang_rules::room::rights::RoomAction;
use sha2::{Digest, Sha256};

use crate::lookups::lookup;
use crate::service::accounts::sessions::WRONG_TOKEN;
use crate::service::caller::Caller;
use crate::service::messages::send::sent_response;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, responses};
use crate::validity::{self, AccountValidity};
use crate::webhooks::WebhookMetrics;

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
const PUT_OUT: &str = "whoever made it was put out of the room, or left it while muted";
/// Rooms that are read at the same time.
const ROOMS_AT_ONCE: usize = 32;

lookup!(HAS_WEBHOOKS version 1 (readers, maker: UserId, room: RoomId) -> bool {
    Ok(readers.of_room(room).await?.webhooks(room).await?.webhooks.iter().any(|webhook| webhook.by == *maker))
});

impl Service {
    /// Creates a webhook. Its `url` is only the path, which is not stored anywhere: the node adds its address.
    pub async fn create_webhook(
        &self,
        caller: &Caller,
        request: CreateWebhook,
    ) -> Result<NewWebhook, ServiceError> {
        let (room, name) = (request.room, request.name.into_string());
        let mut revocation = 0;
        if let Some(address) = &request.address {
            // It hears all that is said in the room.
            caller.check_scope(BotScope::Read)?;
            let wrong = |why| ServiceError::BadRequest { what: format!("field `address`: {why}") };
            self.0.webhooks.check(address).map_err(wrong)?;
            revocation = validity::revocation_of(&self.0.cluster, &caller.user).await?.number;
        }
        let (secret, signing) =
            (LinkSecret(rand::random()), SigningSecret(marked(rand::random(), &caller.session)));
        let webhook = link_id(&secret);
        // A bot does not hear itself.
        let bot = caller.scopes.map(|_| caller.user.clone());
        let target = request.address.map(|address| WebhookTarget {
            address,
            secret: signing,
            bot: request.bot.or(bot),
            revocation,
        });
        let signing = target.as_ref().map(|target| target.secret);
        let op = match target {
            Some(target) => WebhookOp::Listen { webhook, name, target },
            None => WebhookOp::Add { webhook, name, target: None },
        };
        self.change_webhook(caller, room, op).await?;
        // A new password that is set just now may not have found it.
        if signing.is_some() && !self.is_logged_in(caller).await? {
            self.change_webhook(caller, room, WebhookOp::Remove(webhook)).await?;
            return Err(ServiceError::Unauthenticated(WRONG_TOKEN));
        }
        let url = format!("/v1/hooks/{}", LinkCode { room, secret });
        Ok(NewWebhook { webhook, url, secret: signing.as_ref().map(responses::secret_text) })
    }

    /// The webhooks of a room, oldest first.
    pub async fn webhooks(&self, caller: &Caller, InRoom { room }: InRoom) -> Result<Webhooks, ServiceError> {
        let readers = self.readers();
        readers.allowed(&caller.user, &room, RoomAction::ManageWebhooks).await?;
        let reader = readers.of_room(&room).await?;
        let mut webhooks = Vec::new();
        for webhook in reader.webhooks(&room).await?.webhooks {
            let target = self.present_target(reader, &room, &webhook).await?;
            let (address, bot, mut state) =
                target.map_or((None, None, None), |row| (Some(row.address), row.bot, Some(row.state)));
            if state.is_none()
                && let Some(why) = self.why_it_cannot_post(reader, &room, &webhook).await?
            {
                let since_ms = if webhook.stopped_ms > 0 { webhook.stopped_ms } else { self.now_ms() };
                state = Some(ReceiverState::Off { since_ms, why: why.to_owned() });
            }
            let is_off = matches!(state, Some(ReceiverState::Off { .. }));
            if !is_off && validity::is_unconfirmed(&self.0.cluster, webhook.created_ms) {
                let why = validity::UNCONFIRMED.to_owned();
                state = Some(ReceiverState::Failing { since_ms: self.now_ms(), why });
            }
            let (state, since_ms, why) = state
                .map(responses::receiver_state)
                .map_or((None, None, None), |(state, since_ms, why)| (Some(state), since_ms, why));
            let RoomWebhook { id, name, by, created_ms, .. } = webhook;
            webhooks.push(WebhookInfo {
                webhook: id,
                name,
                by,
                created_ms,
                address,
                bot,
                state,
                since_ms,
                why,
            });
        }
        Ok(Webhooks { webhooks })
    }

    /// The webhooks to which the room's events are posted, oldest first. For all members.
    pub async fn listeners(&self, caller: &Caller, request: InRoom) -> Result<RoomListeners, ServiceError> {
        let InRoom { room } = request;
        let readers = self.readers();
        readers.joined(&caller.user, &room).await?;
        let reader = readers.of_room(&room).await?;
        let mut listeners = Vec::new();
        for webhook in reader.webhooks(&room).await?.webhooks {
            let target = self.present_target(reader, &room, &webhook).await?;
            if target.is_some_and(|row| !matches!(row.state, ReceiverState::Off { .. })) {
                listeners.push(RoomListener { name: webhook.name, by: webhook.by });
            }
        }
        Ok(RoomListeners { listeners })
    }

    /// The receiver of a webhook. One that a revocation has ended is off, although its room stores that only with the next
    /// event. While its maker's shard is down, the stored state is shown.
    async fn present_target(
        &self,
        reader: &ShardReader,
        room: &RoomId,
        webhook: &RoomWebhook,
    ) -> Result<Option<WebhookTargetRow>, ServiceError> {
        let Some(mut row) = reader.webhook_target(room, &webhook.id).await? else { return Ok(None) };
        if !matches!(row.state, ReceiverState::Off { .. })
            && matches!(validity::is_receiver_revoked(&self.0.cluster, &webhook.by, &row).await, Ok(true))
        {
            let why = validity::RECEIVER_REVOKED.to_owned();
            row.state = ReceiverState::Off { since_ms: self.now_ms(), why };
        }
        Ok(Some(row))
    }

    /// Deletes a webhook.
    pub async fn delete_webhook(&self, caller: &Caller, request: OfWebhook) -> Result<(), ServiceError> {
        let OfWebhook { room, webhook } = request;
        self.change_webhook(caller, room, WebhookOp::Remove(webhook)).await
    }

    /// Has a webhook go on where it stopped. It is the caller's from now on.
    pub async fn resume_webhook(&self, caller: &Caller, request: OfWebhook) -> Result<(), ServiceError> {
        let OfWebhook { room, webhook } = request;
        let op = match validity::revocation_of(&self.0.cluster, &caller.user).await?.number {
            0 => WebhookOp::TakeOver(webhook),
            revocation => WebhookOp::TakeOverAfter { webhook, revocation },
        };
        self.change_webhook(caller, room, op).await
    }

    /// Counters of the requests to receivers.
    pub fn webhook_metrics(&self) -> WebhookMetrics {
        self.0.webhooks.metrics()
    }

    /// The webhook with this code. Usually takes one local read. Errors: there is none (any more).
    pub async fn webhook_of(&self, code: &LinkCode) -> Result<LinkId, ServiceError> {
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
    ) -> Result<Sent, ServiceError> {
        let WebhookMessage { text, name, mentions, key } = message;
        let webhook = link_id(&code.secret);
        let reader = validity::current(&self.0.cluster, self.0.cluster.slots().of_room(&code.room)).await?;
        if let Some(known) =
            reader.webhooks(&code.room).await?.webhooks.iter().find(|known| known.id == webhook)
        {
            validity::check_confirmed(&self.0.cluster, known.created_ms)?;
            if self.why_it_cannot_post(&reader, &code.room, known).await?.is_some() {
                let why = "this webhook is off, since whoever made it may not write in the room: wait until they may, or have an admin resume it";
                return Err(ServiceError::RefusedBecause { refusal: Refusal::Forbidden, why });
            }
        }
        let (cid, text) = (cid_of(webhook, key.as_deref())?, cut(text, self.text_bytes_max()));
        let op = RoomOp::Webhook(WebhookOp::Post { webhook, cid, text, name, mentions });
        match self.0.rooms.decide(code.room, &UserId::of_webhooks(), op).await? {
            Ok(reply) => sent_response("post", reply),
            // Whoever has no valid URL must not learn which rooms there are.
            Err(Refusal::NoRoom) => Err(Refusal::NoWebhook.into()),
            Err(refusal) => Err(refusal.into()),
        }
    }

    /// A webhook belongs to the room, and outlasts its maker's leaving. It is no way around what moderators decide.
    async fn why_it_cannot_post(
        &self,
        reader: &ShardReader,
        room: &RoomId,
        webhook: &RoomWebhook,
    ) -> Result<Option<&'static str>, ServiceError> {
        let (maker, now_ms) = (&webhook.by, self.now_ms());
        Ok(
            if webhook.stopped_ms > 0
                || reader.ban(room, maker).await?.is_some_and(|ban| ban.until.holds(now_ms))
            {
                Some(PUT_OUT)
            } else if reader.member(room, maker).await?.is_some_and(|row| row.muted.holds(now_ms)) {
                Some("whoever made it is muted")
            } else if validity::of_account(&self.0.cluster, maker).await? == AccountValidity::Suspended {
                Some("whoever made it is suspended")
            } else {
                None
            },
        )
    }

    /// Stops the webhooks of those who are put out of the room, until an admin resumes them.
    pub(in crate::service) async fn stop_webhooks_of(
        &self,
        room: RoomId,
        makers: &[UserId],
    ) -> Result<(), ServiceError> {
        let webhooks = self.readers().of_room(&room).await?.webhooks(&room).await?.webhooks;
        for user in
            makers.iter().filter(|user| webhooks.iter().any(|it| it.by == **user && it.stopped_ms == 0))
        {
            let stop = WebhookOp::StopAllOf { user: user.clone(), why: PUT_OUT.to_owned() };
            self.change_room(room, &UserId::of_webhooks(), RoomOp::Webhook(stop)).await?;
        }
        Ok(())
    }

    /// Switches off the user's receivers in all rooms, but for those that one of these sessions has made. A room that
    /// does not answer holds up neither the others nor the new password: a revocation ends the receivers there.
    pub(in crate::service) async fn switch_receivers_off(
        &self,
        user: &UserId,
        kept: &[SessionId],
    ) -> Result<(), ServiceError> {
        let readers = self.readers();
        let mut from = None;
        let mut has_failed = false;
        loop {
            let (mut rooms, next) = readers.page_of_rooms(user, from).await?;
            // In rooms that the user has left they are off anyway.
            rooms.retain(|(_, row)| row.state == Some(MemberState::Joined));
            let rooms: Vec<RoomId> = rooms.into_iter().map(|(room, _)| room).collect();
            let found = readers.look_up_all(&HAS_WEBHOOKS, user, rooms.clone()).await;
            // One that could not be read is tried again.
            let is_open = |(room, has): (RoomId, Option<bool>)| (has != Some(false)).then_some(room);
            let rooms = found.map_or(rooms, |found| found.into_iter().filter_map(is_open).collect());
            for some in rooms.chunks(ROOMS_AT_ONCE) {
                let mut turns = Vec::new();
                for room in some {
                    turns.push(self.switch_receivers_off_in(&readers, *room, user, kept));
                }
                has_failed |= join_all(turns).await.iter().any(Result::is_err);
            }
            if next.is_none() {
                break;
            }
            from = next;
        }
        // Outdated rows may lack a receiver.
        if !has_failed && !readers.completeness().is_stale() {
            return Ok(());
        }
        if !self.0.cluster.supports(Since::Revocations) {
            tracing::warn!(%user, "webhooks of a user with a new password may go on hearing a room");
            return Ok(());
        }
        self.change_user(user, AccountOp::Guard(GuardOp::Revoke { kept: kept.to_vec() })).await
    }

    async fn switch_receivers_off_in(
        &self,
        readers: &ShardReaders,
        room: RoomId,
        user: &UserId,
        kept: &[SessionId],
    ) -> Result<(), ServiceError> {
        let reader = readers.of_room(&room).await?;
        for RoomWebhook { id: webhook, by, .. } in reader.webhooks(&room).await?.webhooks {
            if by == *user
                && reader
                    .webhook_target(&room, &webhook)
                    .await?
                    .is_some_and(|row| !is_made_by(row.secret.0, kept))
            {
                let why = validity::RECEIVER_REVOKED.to_owned();
                let fail = RoomOp::Webhook(WebhookOp::Fail { webhook, why, off_after_ms: 0 });
                let _room_is_gone = self.0.rooms.decide(room, &UserId::of_webhooks(), fail).await?;
            }
        }
        Ok(())
    }

    async fn change_webhook(&self, caller: &Caller, room: RoomId, op: WebhookOp) -> Result<(), ServiceError> {
        self.change_room_for(caller, room, RoomOp::Webhook(op)).await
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
