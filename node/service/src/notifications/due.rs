//! Decides about a notification when it is due. What held when it was queued does not count: the settings, blocks and
//! what is unread now do.

use madang_actors::views::NotificationChange;
use madang_cluster::{CalleeSettings, ClusterError};
use madang_model::id::SessionId;
use madang_model::row::{
    DeliveredNotification, InboxEntry, InboxRow, NotificationReason, PushAddress, PushDevice, QueuedPushRow,
    RoomClass, Switch,
};
use madang_rules::command::Ring;

use super::NotificationsShared;
use super::decision::{CallFacts, decide};
use super::facts::{FactsDetail, InboxCause, UserFacts};
use super::review::{ShownChange, change_of, choice_of};
use super::text::NotificationAbout;

/// What goes to the devices.
pub(super) struct DueNotification {
    /// The same for each repeat; `None`: what devices show is right, and at most the badge is not.
    pub(super) id: Option<String>,
    /// What it is about; read, if it has ended.
    pub(super) entry: InboxEntry,
    /// How often its message was edited.
    pub(super) edits: u64,
    /// What it says; `None`: it has ended.
    pub(super) about: Option<NotificationAbout>,
    /// What it does to one that is shown; `None`: it rings.
    pub(super) change: Option<NotificationChange>,
    /// Who gets it.
    pub(super) devices: Vec<PushDevice>,
    /// Those of them that get only the badge.
    pub(super) only_badge: Vec<SessionId>,
    /// Those of them on which it has rung before, while others failed. They get today's text in silence.
    pub(super) only_replaced: Vec<SessionId>,
}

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
    pub(super) fn add_badges(
        &mut self,
        row: &QueuedPushRow,
        (callee, inbox): (&CalleeSettings, &InboxRow),
        badge: u32,
    ) {
        let is_lower = inbox.delivered.last().is_some_and(|last| last.counts.badge > badge);
        // An older release has not stored the badge.
        let was_counted = self.entry.unread == Switch::Off
            && self.id.is_some()
            && self.entry.reason != NotificationReason::Message;
        let shown = inbox.delivered.iter().find(|shown| shown.entry.subject == row.subject && was_counted);
        for device in callee.settings.devices.iter().filter(|_| self.change.is_some()) {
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

impl NotificationsShared {
    /// What follows from a row of the queue today; `None`: nothing. `callee` has only the devices that are still the user's.
    /// `known`: facts that have come with a notice.
    pub(super) async fn decide_due(
        &self,
        (facts, known): (&UserFacts<'_>, Option<InboxCause>),
        row: &QueuedPushRow,
        (callee, inbox): (&CalleeSettings, &InboxRow),
    ) -> Result<Option<DueNotification>, ClusterError> {
        let shown = inbox.delivered.iter().find(|shown| shown.entry.subject == row.subject);
        let mut devices = callee.settings.devices.clone();
        if let Some(cause) = self.ringing((facts, known), row, (callee, shown)).await? {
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
        let (closed, was) = (
            Some(NotificationChange::Closed),
            InboxCause { edits: shown.edits, ..InboxCause::bare(shown.entry.clone()) },
        );
        let change = match shown.entry.unread {
            Switch::On => Box::pin(change_of(facts, inbox, shown, Some(callee.settings.show))).await?,
            Switch::Off => None,
        };
        let Some(change) = change else {
            return Ok(Some(DueNotification::new(None, was, closed, Vec::new())));
        };
        let is_quiet =
            CallFacts::of(callee, row.reason, RoomClass::default(), self.parts.cluster.now_ms()).is_quiet;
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
                if let Some(about) = cause
                    .about
                    .as_ref()
                    .filter(|_| (cause.entry.seq, cause.edits) == (shown.entry.seq, shown.edits))
                {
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
        &self,
        (facts, known): (&UserFacts<'_>, Option<InboxCause>),
        row: &QueuedPushRow,
        (callee, shown): (&CalleeSettings, Option<&DeliveredNotification>),
    ) -> Result<Option<InboxCause>, ClusterError> {
        if row.is_update || callee.settings.devices.iter().all(|device| row.reached.contains(&device.session))
        {
            return Ok(None);
        }
        let QueuedPushRow { subject, reason, by, seq, at_ms, .. } = row.clone();
        let queued = InboxEntry { subject, reason, by, seq, at_ms, unread: Switch::On };
        let cause = match known.filter(|known| known.entry == queued) {
            None => facts.of(&queued, choice_of(callee), FactsDetail::Text(callee.settings.show)).await?,
            known => known,
        };
        Ok(cause.filter(|cause| {
            let is_queued = cause.entry.seq == seq || cause.news_seq == seq;
            // After a failure, some device has had nothing.
            let has_rung =
                !is_queued && row.tries == 0 && shown.is_some_and(|shown| shown.entry.seq >= cause.entry.seq);
            let now = CallFacts::of(callee, cause.entry.reason, cause.class, self.parts.cluster.now_ms());
            cause.is_unread() && !has_rung && decide(now, self.options.later).ring != Ring::No
        }))
    }
}

fn id(entry: &InboxEntry) -> String {
    format!("{}-{}-{}", entry.subject.tag(), entry.seq, entry.at_ms)
}
