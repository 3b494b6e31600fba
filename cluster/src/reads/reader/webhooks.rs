//! Reads of webhooks and bots.

use madang_model::id::{LinkId, RoomId, UserId};
use madang_model::row::{BotsRow, SuspendedRow, WebhookTargetRow, WebhooksRow, table};
use madang_rules::rows::{room_key, user_key, webhook_key};
use serde::{Deserialize, Serialize};

use super::local::{LocalReader, odd_key};
use super::query::FEW_ROWS;
use super::{Query, QueryAnswer, ShardReader};
use crate::error::ClusterError;

/// A webhook and its room.
pub type WebhookPosition = (RoomId, LinkId);

/// Reads about webhooks and bots. Sent between nodes: the numbers never change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum WebhooksQuery {
    #[serde(rename = "1")]
    OfRoom(RoomId),
    #[serde(rename = "2")]
    Target(RoomId, LinkId),
    /// All webhooks of the shard that have a receiver, after this one.
    #[serde(rename = "3")]
    Targets { after: Option<WebhookPosition>, limit: usize },
    #[serde(rename = "4")]
    Bots(UserId),
    /// The suspensions of a bot and of its owner.
    #[serde(rename = "5")]
    BotSuspensions(UserId),
}

/// The answer to a [`WebhooksQuery`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum WebhooksAnswer {
    #[serde(rename = "1")]
    OfRoom(WebhooksRow),
    #[serde(rename = "2")]
    Target(Option<WebhookTargetRow>),
    #[serde(rename = "3")]
    Targets(Vec<WebhookPosition>),
    #[serde(rename = "4")]
    Bots(BotsRow),
    #[serde(rename = "5")]
    BotSuspensions(Vec<SuspendedRow>),
}

impl WebhooksQuery {
    pub(super) fn reads_many_rows(&self) -> bool {
        matches!(self, Self::Targets { limit, .. } if *limit > FEW_ROWS)
    }

    pub(super) fn read(&self, local: &LocalReader) -> Result<WebhooksAnswer, ClusterError> {
        Ok(match self {
            Self::OfRoom(room) => {
                WebhooksAnswer::OfRoom(local.load(table::WEBHOOKS, &room_key(room))?.unwrap_or_default())
            }
            Self::Target(room, webhook) => {
                WebhooksAnswer::Target(local.load(table::WEBHOOK_TARGET, &webhook_key(room, webhook))?)
            }
            Self::Targets { after, limit } => {
                let after = after.map(|(room, webhook)| webhook_key(&room, &webhook));
                let position = |key: &[u8], _: &[u8]| {
                    let (room, webhook) = key.split_first_chunk::<16>().ok_or_else(|| odd_key(key))?;
                    let webhook = webhook.try_into().map_err(|_| odd_key(key))?;
                    Ok((RoomId(*room), LinkId(webhook)))
                };
                WebhooksAnswer::Targets(local.list(
                    table::WEBHOOK_TARGET,
                    &[],
                    after.as_deref(),
                    *limit,
                    position,
                )?)
            }
            Self::Bots(user) => {
                WebhooksAnswer::Bots(local.load(table::BOTS, &user_key(user))?.unwrap_or_default())
            }
            Self::BotSuspensions(bot) => {
                let of = |table| local.load::<SuspendedRow>(table, &user_key(bot));
                let rows = [of(table::SUSPENDED)?, of(table::OWNER_SUSPENDED)?];
                WebhooksAnswer::BotSuspensions(rows.into_iter().flatten().collect())
            }
        })
    }
}

impl ShardReader {
    /// The webhooks of a room.
    pub async fn webhooks(&self, room: &RoomId) -> Result<WebhooksRow, ClusterError> {
        match self.ask_webhooks(WebhooksQuery::OfRoom(*room)).await? {
            WebhooksAnswer::OfRoom(row) => Ok(row),
            other => Err(misfit(other)),
        }
    }

    /// Where a webhook posts events to, if it does.
    pub async fn webhook_target(
        &self,
        room: &RoomId,
        webhook: &LinkId,
    ) -> Result<Option<WebhookTargetRow>, ClusterError> {
        match self.ask_webhooks(WebhooksQuery::Target(*room, *webhook)).await? {
            WebhooksAnswer::Target(row) => Ok(row),
            other => Err(misfit(other)),
        }
    }

    /// The webhooks of the shard that post events, in order, after `after`.
    pub async fn webhook_targets(
        &self,
        after: Option<WebhookPosition>,
        limit: usize,
    ) -> Result<Vec<WebhookPosition>, ClusterError> {
        match self.ask_webhooks(WebhooksQuery::Targets { after, limit }).await? {
            WebhooksAnswer::Targets(found) => Ok(found),
            other => Err(misfit(other)),
        }
    }

    /// A user's bots, oldest first.
    pub async fn bots(&self, user: &UserId) -> Result<Vec<UserId>, ClusterError> {
        match self.ask_webhooks(WebhooksQuery::Bots(user.clone())).await? {
            WebhooksAnswer::Bots(row) => Ok(row.bots),
            other => Err(misfit(other)),
        }
    }

    /// The suspensions of a bot and of its owner, in force or over.
    pub async fn bot_suspensions(&self, bot: &UserId) -> Result<Vec<SuspendedRow>, ClusterError> {
        match self.ask_webhooks(WebhooksQuery::BotSuspensions(bot.clone())).await? {
            WebhooksAnswer::BotSuspensions(rows) => Ok(rows),
            other => Err(misfit(other)),
        }
    }

    async fn ask_webhooks(&self, query: WebhooksQuery) -> Result<WebhooksAnswer, ClusterError> {
        match self.ask(Query::Webhooks(query)).await? {
            QueryAnswer::Webhooks(found) => Ok(found),
            other => Err(other.misfit()),
        }
    }
}

fn misfit(found: WebhooksAnswer) -> ClusterError {
    QueryAnswer::Webhooks(found).misfit()
}
