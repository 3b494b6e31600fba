//! Reads of own webhooks. From format 11 on.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{OwnDeliveryRow, OwnWebhookRow, OwnWebhooksRow, table};
use madang_rules::own_webhooks::OWN_WEBHOOKS_KEY;
use madang_rules::rows::{member_key, user_key};
use madang_rules::slots::Slot;
use serde::{Deserialize, Serialize};

use super::local::LocalReader;
use super::{Query, QueryAnswer, ShardReader};
use crate::error::ClusterError;

/// Reads of one row about own webhooks. Sent between nodes: the numbers never change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum OwnWebhooksQuery {
    #[serde(rename = "1")]
    List,
    #[serde(rename = "2")]
    Of(UserId),
    #[serde(rename = "3")]
    Delivery(RoomId, UserId),
}

/// The answer to an [`OwnWebhooksQuery`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum OwnWebhooksAnswer {
    #[serde(rename = "1")]
    List(OwnWebhooksRow),
    #[serde(rename = "2")]
    Of(Option<OwnWebhookRow>),
    #[serde(rename = "3")]
    Delivery(Option<OwnDeliveryRow>),
}

impl OwnWebhooksQuery {
    pub(super) fn slot(&self) -> Slot {
        match self {
            Self::List | Self::Of(_) => Slot::of_staff(),
            Self::Delivery(room, _) => Slot::of_room(room),
        }
    }

    pub(super) fn read(&self, local: &LocalReader) -> Result<OwnWebhooksAnswer, ClusterError> {
        Ok(match self {
            Self::List => OwnWebhooksAnswer::List(
                local.load(table::OWN_WEBHOOKS, OWN_WEBHOOKS_KEY)?.unwrap_or_default(),
            ),
            Self::Of(owner) => OwnWebhooksAnswer::Of(local.load(table::OWN_WEBHOOK, &user_key(owner))?),
            Self::Delivery(room, owner) => {
                OwnWebhooksAnswer::Delivery(local.load(table::OWN_DELIVERY, &member_key(room, owner))?)
            }
        })
    }
}

impl ShardReader {
    /// Who has an own webhook. In the staff shard.
    pub async fn own_webhooks(&self) -> Result<OwnWebhooksRow, ClusterError> {
        match self.ask(Query::OwnWebhooks(OwnWebhooksQuery::List)).await? {
            QueryAnswer::OwnWebhooks(OwnWebhooksAnswer::List(row)) => Ok(row),
            other => Err(other.misfit()),
        }
    }

    /// The own webhook of a bot or of the product. In the staff shard.
    pub async fn own_webhook(&self, owner: &UserId) -> Result<Option<OwnWebhookRow>, ClusterError> {
        match self.ask(Query::OwnWebhooks(OwnWebhooksQuery::Of(owner.clone()))).await? {
            QueryAnswer::OwnWebhooks(OwnWebhooksAnswer::Of(row)) => Ok(row),
            other => Err(other.misfit()),
        }
    }

    /// How far an owner's webhook is in a room.
    pub async fn own_delivery(
        &self,
        room: &RoomId,
        owner: &UserId,
    ) -> Result<Option<OwnDeliveryRow>, ClusterError> {
        match self.ask(Query::OwnWebhooks(OwnWebhooksQuery::Delivery(*room, owner.clone()))).await? {
            QueryAnswer::OwnWebhooks(OwnWebhooksAnswer::Delivery(row)) => Ok(row),
            other => Err(other.misfit()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hex(value: &impl Serialize) -> String {
        rmp_serde::to_vec(value).unwrap().iter().map(|byte| format!("{byte:02x}")).collect()
    }

    #[test]
    fn reads_of_own_webhooks_keep_their_bytes() {
        let (room, user) = (RoomId([1; 16]), UserId::parse("minji").unwrap());
        assert_eq!(hex(&Query::OwnWebhooks(OwnWebhooksQuery::List)), "81a3323030a131");
        assert_eq!(hex(&OwnWebhooksQuery::Of(user.clone())), "81a132a56d696e6a69");
        let delivery = format!("81a13392c410{}a56d696e6a69", "01".repeat(16));
        assert_eq!(hex(&OwnWebhooksQuery::Delivery(room, user)), delivery);
        let list = QueryAnswer::OwnWebhooks(OwnWebhooksAnswer::List(OwnWebhooksRow::default()));
        assert_eq!(hex(&list), "81a332303081a1319190");
        assert_eq!(hex(&OwnWebhooksAnswer::Of(None)), "81a132c0");
        assert_eq!(hex(&OwnWebhooksAnswer::Delivery(None)), "81a133c0");
    }
}
