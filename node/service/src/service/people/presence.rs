//! Presence and typing notices: what others see of a user, and what a user sets.

use futures_util::{StreamExt, TryStreamExt, stream};
use madang_actors::presence::{Attention, VisiblePresence};
use madang_actors::typing::Typing;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{Status, Visibility};
use madang_rules::command::{AccountOp, PresenceOp, Refusal, StatusChange};
use tokio::task::coop;

use super::contacts::blocks_any;
use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::rooms::moderation::{Expiry, check_end};
use crate::service::{PeopleList, Service, ServiceError};

/// Rows that are read at the same time for one request.
const READS_AT_ONCE: usize = 32;

/// The presence that a device sets for its user.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PresenceMode {
    /// This device is in use, and others may see the user online.
    Online,
    /// This device is not in use.
    Idle,
    /// Others see the user offline on all devices.
    Invisible,
}

/// A user's own presence settings.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OwnPresence {
    /// Whether others see the user.
    pub visibility: Visibility,
    /// The status text, unless it has expired.
    pub status: Option<Status>,
}

impl Service {
    /// What the caller sees of these users, in their order. Users who do not exist or block the caller are
    /// offline, and so are those whose shard is unavailable.
    pub async fn presence(
        &self,
        caller: &Caller,
        users: Vec<UserId>,
    ) -> Result<PeopleList<(UserId, VisiblePresence)>, ServiceError> {
        let there = self.0.presence.shown(&users).await;
        let asking = &self.blockable(caller).await?;
        let (readers, now_ms) = (self.readers(), self.now_ms());
        let shown = users.into_iter().zip(there).map(|(user, there)| {
            let readers = &readers;
            async move {
                coop::consume_budget().await;
                let shown = async {
                    let reader = readers.of_user(&user).await?;
                    Ok(match there {
                        _ if blocks_any(reader, &user, asking).await? => VisiblePresence::hidden(),
                        Some(shown) => shown.at(now_ms),
                        None => {
                            VisiblePresence::gone(&reader.presence(&user).await?.unwrap_or_default(), now_ms)
                        }
                    })
                };
                let shown = readers.if_available(readers.shard_of_user(&user), shown).await?;
                Ok::<_, ServiceError>((user, shown.unwrap_or_else(VisiblePresence::hidden)))
            }
        });
        let items = stream::iter(shown).buffered(READS_AT_ONCE).try_collect().await?;
        Ok(readers.page(items, None))
    }

    /// Changes the caller's presence settings. A status ends at its own end time or after its duration,
    /// whichever comes first.
    pub async fn set_presence(
        &self,
        caller: &Caller,
        set: Option<PresenceMode>,
        status: Option<(StatusChange, Expiry)>,
    ) -> Result<OwnPresence, ServiceError> {
        if !self.0.presence.is_on() {
            return Err(Refusal::SwitchedOff.into());
        }
        let (status, status_for_ms) = match status {
            Some((change, lasting)) => {
                let (change, for_ms) = self.ending(change, lasting)?;
                (Some(change), for_ms)
            }
            None => (None, None),
        };
        let (attention, visibility) = match set {
            Some(PresenceMode::Online) => (Some(Attention::Active), Some(Visibility::Visible)),
            Some(PresenceMode::Idle) => (Some(Attention::Away), None),
            Some(PresenceMode::Invisible) => (None, Some(Visibility::Invisible)),
            None => (None, None),
        };
        let known = self.readers().of_user(&caller.user).await?.presence(&caller.user).await?;
        let known = known.unwrap_or_default();
        // Devices report again and again that they are in use. An unchanged setting costs no command.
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
        Ok(OwnPresence {
            visibility: visibility_now,
            status: status_now.filter(|status| status.holds(now_ms)),
        })
    }

    /// Adds the end time to a new status, or returns the duration if the state machine must compute the end
    /// time.
    fn ending(
        &self,
        mut change: StatusChange,
        lasting: Expiry,
    ) -> Result<(StatusChange, Option<u64>), ServiceError> {
        let StatusChange::Set(status) = &mut change else { return Ok((change, None)) };
        if let Some(expires_ms) = status.expires_ms {
            check_end("status.expires_ms", expires_ms, self.now_ms())?;
        }
        let (until, for_ms) = lasting.end(&self.0.cluster);
        if let Some(end_ms) = until.end_ms() {
            status.expires_ms = Some(status.expires_ms.map_or(end_ms, |expires_ms| expires_ms.min(end_ms)));
        }
        Ok((change, for_ms))
    }

    /// Sends the listeners of a room a notice that the caller types, or has stopped.
    pub async fn typing(&self, caller: &Caller, room: RoomId, typing: Typing) -> Result<(), ServiceError> {
        let answer = self.0.rooms.typing(room, caller.user.clone(), caller.session, typing).await;
        answer.map_err(|_| ServiceError::lost())???;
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
        let now_ms = self.now_ms();
        let there = self.0.presence.shown(users).await;
        let asking = &self.blockable(caller).await?;
        let shown = users.iter().cloned().zip(there).map(|(user, there)| async move {
            let Some(shown) = there else { return Ok(VisiblePresence::hidden()) };
            coop::consume_budget().await;
            let blocks = async { blocks_any(readers.of_user(&user).await?, &user, asking).await };
            let hidden = readers.if_available(readers.shard_of_user(&user), blocks).await?.unwrap_or(true);
            Ok::<_, ServiceError>(if hidden { VisiblePresence::hidden() } else { shown.at(now_ms) })
        });
        stream::iter(shown).buffered(READS_AT_ONCE).try_collect().await
    }
}
