//! Decides about a notification when it is due. What held when it was queued does not count: the settings, blocks and
//! what is unread now do.

use std::time::Duration;

use madang_actors::session::views::NotificationChange;
use madang_cluster::{Cluster, ClusterError, RecipientSettings};
use madang_model::row::{
    DeliveredNotification, InboxEntry, InboxRow, NotificationReason, PushAddress, PushDevice, QueuedPushRow,
    RoomClass, Switch,
};
use madang_rules::command::PushTiming;

use super::decision::{DecisionFacts, decide};
use super::review::{ShownChange, change_of};
use crate::notifications::content::{UserFacts, choice_of};
use crate::notifications::delivery::DueNotification;
use crate::notifications::wire::{FactsDetail, InboxCause};

impl DueNotification {
    fn new(
        id: Option<String>,
        cause: InboxCause,
        change: Option<NotificationChange>,
        devices: Vec<PushDevice>,
    ) -> Self {
        Self {
            id,
            entry: cause.entry,
            edits: cause.edits,
            about: cause.about,
            change,
            devices,
            only_badge: Vec::new(),
            only_replaced: Vec::new(),
        }
    }

    /// Adds the devices that get nothing of a change, but show a badge that is too high and can lower it in silence.
    pub(super) fn add_badges(&mut self, DueRow { row, recipient, inbox, .. }: DueRow<'_>, badge: u32) {
        if self.change.is_none() {
            return;
        }
        let is_lower = inbox.delivered.last().is_some_and(|last| last.counts.badge > badge);
        // An older release has not stored the badge.
        let was_counted = self.entry.unread == Switch::Off
            && self.id.is_some()
            && self.entry.reason != NotificationReason::Message;
        let shown = inbox.delivered.iter().find(|shown| shown.entry.subject == row.subject && was_counted);
        for device in &recipient.settings.devices {
            if (device.closes || matches!(device.address, PushAddress::Apns(_)))
                && (is_lower || shown.is_some_and(|shown| shown.devices.contains(&device.session)))
                && !(self.devices.contains(device)
                    || (row.is_update && row.reached.contains(&device.session)))
            {
                self.devices.push(device.clone());
                self.only_badge.push(device.session);
            }
        }
    }
}

/// What is known when a row of the queue is due.
#[derive(Clone, Copy)]
pub(super) struct DueRow<'a> {
    pub(super) row: &'a QueuedPushRow,
    /// It has only the devices that are still the user's.
    pub(super) recipient: &'a RecipientSettings,
    pub(super) inbox: &'a InboxRow,
    pub(super) cluster: &'a Cluster,
    /// See [`crate::notifications::NotificationOptions::later`].
    pub(super) later: Duration,
}

impl DueRow<'_> {
    /// What follows from the row today; `None`: nothing. `known`: facts that have come with a notice.
    pub(super) async fn decide(
        self,
        facts: &UserFacts<'_>,
        known: Option<InboxCause>,
    ) -> Result<Option<DueNotification>, ClusterError> {
        let Self { row, recipient, inbox, .. } = self;
        let shown = inbox.delivered.iter().find(|shown| shown.entry.subject == row.subject);
        let mut devices = recipient.settings.devices.clone();
        if let Some(cause) = self.ringing(facts, known, shown).await? {
            let logged_in = row.subject.login().map(|(session, _)| session);
            let unread = cause.about.as_ref().map_or(0, |about| about.unread);
            let outdated = shown.filter(|shown| {
                (shown.entry.seq, shown.edits) != (cause.entry.seq, cause.edits)
                    || unread < shown.counts.unread
            });
            let only_replaced: Vec<_> = outdated
                .iter()
                .flat_map(|shown| &shown.devices)
                .filter(|device| row.reached.contains(device))
                .copied()
                .collect();
            devices.retain(|PushDevice { session, .. }| {
                (!row.reached.contains(session) || only_replaced.contains(session))
                    && Some(*session) != logged_in
            });
            return Ok(Some(DueNotification {
                only_replaced,
                ..DueNotification::new(Some(id(&cause.entry)), cause, None, devices)
            }));
        }
        let Some(shown) = shown else { return Ok(None) };
        let closed = Some(NotificationChange::Closed);
        let was = InboxCause { edits: shown.edits, ..InboxCause::bare(shown.entry.clone()) };
        let change = match shown.entry.unread {
            Switch::On => Box::pin(change_of(facts, inbox, shown, Some(recipient.settings.show))).await?,
            Switch::Off => None,
        };
        let Some(change) = change else {
            return Ok(Some(DueNotification::new(None, was, closed, Vec::new())));
        };
        let is_quiet =
            DecisionFacts::of(recipient, row.reason, RoomClass::default(), self.cluster.now_ms()).is_quiet;
        devices.retain(|device| {
            let has_it = shown.devices.contains(&device.session);
            let is_told = row.is_update && row.reached.contains(&device.session);
            // An app that knows nothing of updates rings for them.
            let may_ring = matches!(device.address, PushAddress::Fcm(_) | PushAddress::Webhook(_));
            has_it && !is_told && (device.closes || !(change == ShownChange::Read || (may_ring && is_quiet)))
        });
        Ok(Some(match change {
            ShownChange::Replaced(cause) => {
                let mut id = format!("{}-{}-{}", id(&shown.entry), cause.entry.seq, cause.edits);
                let is_same_message = cause.entry.seq == shown.entry.seq && cause.edits == shown.edits;
                if is_same_message && let Some(about) = &cause.about {
                    id = format!("{id}-{}", about.unread);
                }
                DueNotification::new(Some(id), *cause, Some(NotificationChange::Replaced), devices)
            }
            ShownChange::Read | ShownChange::Gone => {
                let ended =
                    InboxCause { entry: InboxEntry { unread: Switch::Off, ..was.entry.clone() }, ..was };
                DueNotification::new(Some(format!("{}-ended", id(&ended.entry))), ended, closed, devices)
            }
        }))
    }

    /// What rings for a row, if anything.
    async fn ringing(
        self,
        facts: &UserFacts<'_>,
        known: Option<InboxCause>,
        shown: Option<&DeliveredNotification>,
    ) -> Result<Option<InboxCause>, ClusterError> {
        let Self { row, recipient, .. } = self;
        if row.is_update
            || recipient.settings.devices.iter().all(|device| row.reached.contains(&device.session))
        {
            return Ok(None);
        }
        let QueuedPushRow { subject, reason, by, seq, at_ms, .. } = row.clone();
        let queued = InboxEntry { subject, reason, by, seq, at_ms, unread: Switch::On };
        let cause = match known.filter(|known| known.entry == queued) {
            None => {
                facts.of(&queued, choice_of(recipient), FactsDetail::Text(recipient.settings.show)).await?
            }
            known => known,
        };
        Ok(cause.filter(|cause| {
            let is_queued = cause.entry.seq == seq || cause.news_seq == seq;
            // After a failure, some device has had nothing.
            let has_rung =
                !is_queued && row.tries == 0 && shown.is_some_and(|shown| shown.entry.seq >= cause.entry.seq);
            let now = DecisionFacts::of(recipient, cause.entry.reason, cause.class, self.cluster.now_ms());
            cause.is_unread() && !has_rung && decide(now, self.later).ring != PushTiming::No
        }))
    }
}

fn id(entry: &InboxEntry) -> String {
    format!("{}-{}-{}", entry.subject.tag(), entry.seq, entry.at_ms)
}
