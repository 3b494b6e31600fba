//! Presence and typing notices: what others see of a user, and what a user sets.

use madang_actors::presence::{Attention, VisiblePresence};
use madang_actors::signals::typing::Typing;
use madang_model::id::UserId;
use madang_model::row::{Status, Visibility};
use madang_protocol::fields::DurationMs;
use madang_protocol::people::presence::{
    GetPresence, MyPresence, Presences, SetPresence, SetTyping, StateAsked, StatusAsked,
};
use madang_rules::command::{AccountOp, PresenceOp, Refusal, StatusChange};

use super::contacts::blocks_any;
use crate::lookups::lookup;
use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::rooms::moderation::check_end;
use crate::service::{Service, ServiceError, responses};

impl Service {
    /// What the caller sees of these users, in their order. Users who do not exist or block the caller are
    /// offline, and so are those whose shard is unavailable, and strangers on a closed server.
    pub async fn presence(&self, caller: &Caller, request: GetPresence) -> Result<Presences, ServiceError> {
        let GetPresence { users } = request;
        let there = self.0.presence.shown(&users).await;
        let asking =
            (self.blockable(caller).await?, self.is_confined(caller).await?.then(|| caller.user.clone()));
        let (readers, keys) = (self.readers(), users.into_iter().zip(there));
        let found = readers.look_up_all(&VISIBLE_PRESENCE, &asking, keys).await?.into_iter();
        let users = found
            .map(|((user, _), shown)| {
                responses::presence(&user, &shown.unwrap_or_else(VisiblePresence::hidden))
            })
            .collect();
        let (stale, partial) = readers.stale_and_partial();
        Ok(Presences { users, stale, partial })
    }

    /// Changes the caller's presence settings. A status ends at its own end time or after its duration,
    /// whichever comes first.
    pub async fn set_presence(
        &self,
        caller: &Caller,
        request: SetPresence,
    ) -> Result<MyPresence, ServiceError> {
        if !self.0.presence.is_on() {
            return Err(Refusal::SwitchedOff.into());
        }
        let (status, status_for_ms) =
            request.status.map(|status| self.status_change(status)).transpose()?.unzip();
        let status_for_ms = status_for_ms.flatten();
        let (attention, visibility) = match request.state {
            Some(StateAsked::Online) => (Some(Attention::Active), None),
            Some(StateAsked::Idle) => (Some(Attention::Away), None),
            Some(StateAsked::Invisible) => (None, Some(Visibility::Invisible)),
            Some(StateAsked::Visible) => (None, Some(Visibility::Visible)),
            None => (None, None),
        };
        let known = self.readers().of_user(&caller.user).await?.presence(&caller.user).await?;
        let known = known.unwrap_or_default();
        // An unchanged setting costs no command.
        let visibility = visibility.filter(|visibility| *visibility != known.visibility);
        let (mut visibility_now, mut status_now) = (known.visibility, known.status);
        if visibility.is_some() || status.is_some() {
            visibility_now = visibility.unwrap_or(visibility_now);
            match &status {
                Some(StatusChange::Set(status)) => status_now = Some(status.clone()),
                Some(StatusChange::Clear) => status_now = None,
                None => {}
            }
            let op = AccountOp::Presence(PresenceOp::Show { visibility, status, status_for_ms });
            self.change_user(&caller.user, op).await?;
            if status_for_ms.is_some() {
                // The end time was computed by the state machine, so it is read back.
                let row = self.readers().of_user(&caller.user).await?.presence(&caller.user).await?;
                status_now = row.unwrap_or_default().status;
            }
        }
        if let Some(attention) = attention {
            self.0.presence.attend(&caller.user, caller.session, attention);
        }
        let now_ms = self.now_ms();
        let status = status_now.filter(|status| status.holds(now_ms)).map(Into::into);
        Ok(MyPresence { invisible: visibility_now == Visibility::Invisible, status })
    }

    /// The caller has sent a request over HTTP, which keeps its event stream or long poll on this node in use.
    pub fn device_used(&self, caller: &Caller) {
        self.0.presence.active(&caller.user, caller.session);
    }

    /// The change of the status with its end time, and the duration if the state machine must compute the end time.
    fn status_change(&self, status: StatusAsked) -> Result<(StatusChange, Option<u64>), ServiceError> {
        let text = status.text.map_or_else(String::new, |text| text.into_string());
        let emoji = status.emoji.map_or_else(String::new, |emoji| emoji.into_string());
        if text.is_empty() && emoji.is_empty() {
            return Ok((StatusChange::Clear, None));
        }
        if let Some(expires_ms) = status.expires_ms {
            check_end("status.expires_ms", expires_ms, self.now_ms())?;
        }
        let for_ms = status.for_ms.map(DurationMs::get);
        Ok((StatusChange::Set(Status { text, emoji, expires_ms: status.expires_ms }), for_ms))
    }

    /// Sends the listeners of a room a notice that the caller types, or has stopped.
    pub async fn typing(&self, caller: &Caller, request: SetTyping) -> Result<(), ServiceError> {
        let SetTyping { room, on } = request;
        let typing = if on { Typing::On } else { Typing::Off };
        let response = self.0.rooms.typing(room, caller.user.clone(), caller.session, typing).await;
        response.map_err(|_| ServiceError::lost())???;
        Ok(())
    }

    /// What the caller sees of these users, in their order. Unlike `presence`, nothing stored is read for
    /// offline users.
    pub(crate) async fn shown(
        &self,
        caller: &Caller,
        readers: &ShardReaders,
        users: &[UserId],
    ) -> Result<Vec<VisiblePresence>, ServiceError> {
        let there = self.0.presence.shown(users).await;
        let asking = (self.blockable(caller).await?, None);
        let online = users.iter().zip(&there).filter(|(_, there)| there.is_some());
        let online: Vec<_> = online.map(|(user, there)| (user.clone(), there.clone())).collect();
        let mut found = readers.look_up_all(&VISIBLE_PRESENCE, &asking, online).await?.into_iter();
        let shown = there.into_iter().map(|there| there.and_then(|_| found.next()?.1));
        Ok(shown.map(|shown| shown.unwrap_or_else(VisiblePresence::hidden)).collect())
    }
}

lookup! {
    /// What is left of a user's entry on the board for a caller whom a block of any of `asking` concerns. A caller who is
    /// confined sees no strangers.
    VISIBLE_PRESENCE version 1 (
        readers, (asking, confined): (Vec<UserId>, Option<UserId>), (user, there): (UserId, Option<VisiblePresence>)
    ) -> VisiblePresence {
        let (reader, now_ms) = (readers.of_user(user).await?, readers.now_ms());
        Ok(match (confined, there) {
            (Some(caller), _) if !readers.sees(caller, user).await? => VisiblePresence::hidden(),
            _ if blocks_any(reader, user, asking).await? => VisiblePresence::hidden(),
            (_, Some(shown)) => shown.clone().at(now_ms),
            (_, None) => VisiblePresence::gone(&reader.presence(user).await?.unwrap_or_default(), now_ms),
        })
    }
}
