//! Reads of own webhooks. From format 11 on.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{OwnDeliveryRow, OwnWebhookRow, OwnWebhooksRow, table};

use super::read_table::reads;

reads! {
    OwnWebhooksQuery => OwnWebhooksResponse;

    /// Who has an own webhook. In the staff shard.
    pub fn own_webhooks() -> OwnWebhooksRow,
        wire: "1" List => "1" List,
        scope: of_staff(), many_rows: false,
        read: |local| Ok(local.load(table::OWN_WEBHOOKS, ())?.unwrap_or_default());

    /// The own webhook of a bot or of the product. In the staff shard.
    pub fn own_webhook(owner: &UserId) -> Option<OwnWebhookRow>,
        wire: "2" Of(owner: UserId) => "2" Of,
        scope: of_staff(), many_rows: false,
        read: |local| local.load(table::OWN_WEBHOOK, owner);

    /// How far an owner's webhook is in a room.
    pub fn own_delivery(room: &RoomId, owner: &UserId) -> Option<OwnDeliveryRow>,
        wire: "3" Delivery(room: RoomId, owner: UserId) => "3" Delivery,
        scope: of_room(room), many_rows: false,
        read: |local| local.load(table::OWN_DELIVERY, (room, owner));
}

#[cfg(test)]
mod tests {
    use serde::Serialize;

    use super::*;
    use crate::reads::reader::{Query, QueryResponse};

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
        let list = QueryResponse::OwnWebhooks(OwnWebhooksResponse::List(OwnWebhooksRow::default()));
        assert_eq!(hex(&list), "81a332303081a1319190");
        assert_eq!(hex(&OwnWebhooksResponse::Of(None)), "81a132c0");
        assert_eq!(hex(&OwnWebhooksResponse::Delivery(None)), "81a133c0");
    }
}
