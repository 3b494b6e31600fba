//! Posts new reports to the product's webhook, one at a time. They wait in a queue of the staff shard.

use std::collections::BTreeSet;

use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::ReportTarget;
use madang_rules::command::OwnWebhookOp;
use tokio::time::Instant;

use super::backlog::WebhookTurnEnd;
use super::turn::WebhookTurn;
use super::{OwnWebhooksShared, propose};
use crate::error::ServiceError;
use crate::validity;
use crate::webhooks::WebhookPost;

/// All reports take their turns as if they were in this room.
pub(super) const NO_ROOM: RoomId = RoomId([0; 16]);

/// Posts the oldest report, or drops it if no webhook may have it.
pub(super) async fn take(shared: &OwnWebhooksShared, shard: ShardId) -> Result<WebhookTurnEnd, ServiceError> {
    let (cluster, owner) = (shared.cluster(), UserId::of_server());
    if cluster.slots().staff_shard() != shard || !cluster.leads(shard) {
        return Ok(WebhookTurnEnd::Idle);
    }
    let staff = validity::current(cluster, shard).await?;
    let Some((at_ms, id)) = staff.next_report_post().await? else { return Ok(WebhookTurnEnd::Idle) };
    let webhook = shared.list(Instant::now()).await?.by_owner.get(&owner).cloned();
    if let Some((webhook, mut report)) = webhook.zip(staff.report(&id).await?)
        && (shared.is_for_keys)(report.clone()).await?
    {
        // The staff may have taken it meanwhile, and its notes are its own.
        report.steps.iter_mut().for_each(|step| step.note.clear());
        let turn = WebhookTurn { shared, shard, owner: &owner, room: NO_ROOM, webhook };
        let places = turn.places().await;
        let (ReportTarget::Message { user, .. } | ReportTarget::User(user)) = &report.target;
        let users = BTreeSet::from([report.by.clone(), user.clone()]);
        let product = if let ReportTarget::Message { room, .. } = report.target {
            let reader = cluster.reader(cluster.slots().of_room(&room)).await?;
            turn.product_names(Some((&reader, room)), users).await?
        } else {
            turn.product_names(None, users).await?
        };
        let row = match turn.receiver().await? {
            Ok((row, _)) => row,
            Err(end) => return Ok(end),
        };
        let request =
            (format!("{}-{id}", row.version.id), WebhookPost::Report(id, Box::new(report)), product);
        if row.has_reports
            && let Err(end) = turn.post(&row, request, None, places).await
        {
            return Ok(end);
        }
    }
    propose(cluster, &owner, OwnWebhookOp::ReportPosted(at_ms, id)).await?;
    Ok(WebhookTurnEnd::Taken)
}
