//! Tells the product's webhook of messages that stay unread.
//!
//! A second position in each room's log follows the first by the time that the product has chosen. So a send stores no timer,
//! and a read cancels none. As for events, the end of a request is stored before it is sent.

use std::time::Duration;

use madang_cluster::{ClusterError, LogPage, ShardReader};
use madang_model::id::UserId;
use madang_model::row::{ListedWebhook, OwnDeliveryRow};
use madang_rules::command::{DeliveredUpTo, OwnWebhookOp};

use super::backlog::WebhookTurnEnd;
use super::turn::WebhookTurn;
use super::{hearing, propose};
use crate::notifications::still_unread;
use crate::webhooks::WebhookPost;
use crate::webhooks::receiver::{BYTES_MAX, EVENTS_MAX, between};

/// An event from further in the future was stamped by a wrong clock. It must not hold up its room.
const AHEAD_MS_MAX: u64 = 60_000;
/// A longer wait is computed again, because the clock may have been corrected.
const WAIT_MS_MAX: u64 = 600_000;

impl WebhookTurn<'_> {
    pub(super) async fn take_unread(&self) -> Result<WebhookTurnEnd, ClusterError> {
        let Some(wanted) = self.webhook.unread else { return Ok(WebhookTurnEnd::Idle) };
        let Some(reader) = self.reader_if_it_hears().await? else { return Ok(WebhookTurnEnd::Idle) };
        let (cluster, stored) = (self.shared.cluster(), reader.unread_delivery(&self.room).await?);
        let done_seq = match stored.filter(|row| row.webhook == wanted.id) {
            Some(row) if row.until_seq > row.done_seq => return self.deliver_unread(&reader, row).await,
            Some(row) => row.done_seq,
            None => {
                let since = ListedWebhook { created_ms: wanted.since_ms, ..self.webhook.clone() };
                hearing::beginning(&reader, &self.room, &since).await?
            }
        };
        let page = reader.events(&self.room, LogPage::After(done_seq), EVENTS_MAX, BYTES_MAX).await?;
        let Some(first) = page.events.first() else { return Ok(WebhookTurnEnd::Idle) };
        // Waiting a little longer lets the events of a busy room share one command.
        let (now_ms, gathered_ms) = (cluster.now_ms(), (wanted.after_ms / 10).clamp(1_000, 10_000));
        let wait_ms = due_in_ms(first.row.at_ms, wanted.after_ms + gathered_ms, now_ms);
        if wait_ms > 0 {
            return Ok(WebhookTurnEnd::Early(Duration::from_millis(wait_ms.min(WAIT_MS_MAX))));
        }
        let due: Vec<_> = page
            .events
            .into_iter()
            .take_while(|event| due_in_ms(event.row.at_ms, wanted.after_ms, now_ms) == 0)
            .collect();
        let found = still_unread::find(cluster, &reader, &due, self.unread_again_ms()).await?;
        let until_seq = found.cut_seq.or(due.last().map(|last| last.seq)).unwrap_or(done_seq);
        let done_seq = if found.users.is_empty() { until_seq } else { done_seq };
        self.advance_unread(stored, OwnDeliveryRow { webhook: wanted.id, done_seq, until_seq }, Vec::new())
            .await?;
        Ok(WebhookTurnEnd::Planned)
    }

    /// Each try looks again, so a repeat leaves out who has read meanwhile.
    async fn deliver_unread(
        &self,
        reader: &ShardReader,
        from: OwnDeliveryRow,
    ) -> Result<WebhookTurnEnd, ClusterError> {
        let (room, places) = (self.room, self.places().await);
        let OwnDeliveryRow { webhook, done_seq, until_seq } = from;
        let events = between(reader, &room, DeliveredUpTo { done_seq, until_seq }).await?;
        let found =
            still_unread::find(self.shared.cluster(), reader, &events, self.unread_again_ms()).await?;
        let posted: Vec<_> = found.users.iter().map(|(user, message)| (user.clone(), message.seq)).collect();
        let end = if posted.is_empty() { WebhookTurnEnd::Planned } else { WebhookTurnEnd::Taken };
        if !posted.is_empty() {
            let users = found
                .users
                .iter()
                .flat_map(|(user, message)| [user.clone(), message.row.user.clone()])
                .collect();
            let product = self.product_names(Some((reader, room)), users).await?;
            let row = match self.receiver().await? {
                Ok((row, _)) if row.unread.is_some_and(|wanted| wanted.id == webhook) => row,
                Ok(_) => return Ok(WebhookTurnEnd::Broken),
                Err(end) => return Ok(end),
            };
            let id = format!("{webhook}-{room}-{}-unread", done_seq + 1);
            let request = (id, WebhookPost::Unread(room, found.users), product);
            if let Err(end) = self.post(&row, request, None, places).await {
                return Ok(end);
            }
        }
        let done_seq = found.cut_seq.unwrap_or(until_seq);
        self.advance_unread(Some(from), OwnDeliveryRow { done_seq, ..from }, posted).await?;
        Ok(end)
    }

    fn unread_again_ms(&self) -> Option<u64> {
        self.shared.webhooks.options.unread_again_ms
    }

    async fn advance_unread(
        &self,
        from: Option<OwnDeliveryRow>,
        to: OwnDeliveryRow,
        posted: Vec<(UserId, u64)>,
    ) -> Result<(), ClusterError> {
        let op = OwnWebhookOp::AdvanceUnread { room: self.room, from, to, posted };
        propose(self.shared.cluster(), self.owner, op).await
    }
}

fn due_in_ms(at_ms: u64, after_ms: u64, now_ms: u64) -> u64 {
    if at_ms > now_ms + AHEAD_MS_MAX { 0 } else { (at_ms + after_ms).saturating_sub(now_ms) }
}
