//! One attempt to deliver a notification: reads the user's rows, has it decided and sent, and says what is to be stored.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use madang_cluster::{Cluster, ClusterError, RecipientSettings, ShardReader};
use madang_model::Since;
use madang_model::id::ShardId;
use madang_model::row::{
    DeliveredNotification, InboxEntry, InboxRow, PushDevice, QueuedPushRow, ShownCounts, ShownInNotification,
    Switch,
};
use madang_protocol::server::notifications::{DeviceResult, NotificationOutcome};
use madang_rules::account::notifications::add_entry;
use madang_rules::command::{NotificationDelivery, NotificationOp};
use madang_rules::fault_switch::FaultSwitch;
use tokio::time::{Instant, timeout};

use super::attention::AttentionSource;
use super::due::DueRow;
use super::expired::{SessionExpiry, take_expired};
use super::mailbox::{AttemptOutcome, NotificationAttempt, PreparedReads};
use super::outcomes;
use super::retries::{pause_after, wait_left};
use super::review::{InboxReviewer, ReviewScope, badge_of};
use crate::notifications::content::{FactsReader, FactsSource, UserFacts};
use crate::notifications::delivery::{
    BUSY_PAUSE, DevicePusher, DueNotification, OpenPages, PAUSE_MAX, PushedDevices, SharedWords, addresses,
    last_push,
};
use crate::notifications::metrics::{NotificationCounters, count};
use crate::notifications::options::NotificationOptions;
use crate::notifications::record::NotificationRecords;
use crate::notifications::wire::{DatedFacts, RecordedResult};

/// For so long after its start a node may reach no other shard. That counts as no try, or each start would lengthen the pause.
const LINKED_WITHIN: Duration = Duration::from_secs(5);
/// If nothing rang for so long, the whole inbox is reviewed for the badge …
const REVIEWED_AFTER_MS: u64 = 3_600_000;
/// … unless that takes longer than this.
const REVIEWED_WITHIN: Duration = Duration::from_secs(2);
/// Older facts are read again before a notification is sent, so that nobody gets a text after losing the right to it.
const FACTS_HOLD_MS: u64 = 1_000;
/// Older settings and blocks of the user are read again.
const SETTINGS_HOLD: Duration = Duration::from_millis(100);
/// How long a notification waits whose own rows could not be read.
const READ_AGAIN_AFTER: Duration = Duration::from_secs(2);
/// A postponed notification has its next attempt after this time at the latest: another leader may know of no pause.
const POSTPONED_MAX: Duration = Duration::from_secs(60);

/// What became of the devices, and what they show now; `None`: the same as before.
type PushAttempt = (PushedDevices, Option<DeliveredNotification>);

/// Makes the attempts of this node's notifiers.
pub(crate) struct AttemptRunner {
    pub(crate) cluster: Cluster,
    pub(crate) options: NotificationOptions,
    pub(crate) facts: Arc<FactsSource>,
    pub(crate) reviewer: Arc<InboxReviewer>,
    pub(crate) attention: Arc<AttentionSource>,
    pub(crate) pages: Arc<OpenPages>,
    pub(crate) pusher: DevicePusher,
    pub(crate) records: Arc<NotificationRecords>,
    pub(crate) counters: Arc<NotificationCounters>,
    /// Notifications wait until the service has set it.
    pub(crate) expiry: OnceLock<Box<dyn SessionExpiry>>,
    /// When this node started.
    pub(crate) started: Instant,
}

/// A notification that is ready to be sent.
struct DecidedNotification {
    due: DueNotification,
    badge: u32,
    /// The devices that get the last notification of their session instead.
    expired: Vec<PushDevice>,
    /// When the oldest of its facts were read.
    read_ms: u64,
}

impl AttemptRunner {
    /// Delivers a notification of a shard that this node leads. Returns what is to be stored.
    pub(super) async fn attempt(&self, shard: ShardId, mut attempt: NotificationAttempt) -> AttemptOutcome {
        let cluster = &self.cluster;
        let (user, subject) = attempt.key.clone();
        let again_after = |wait| AttemptOutcome { changes: Vec::new(), again_after: Some(wait) };
        // After a split, the leader of the new shard finds it in its queue.
        if cluster.slots().of_user(&user) != shard {
            return AttemptOutcome::default();
        }
        let unstored_row = || Some(attempt.unstored.as_ref()?.queued(&user, Switch::Off));
        let row = match attempt.row.take().or_else(unstored_row) {
            Some(row) => row,
            None => {
                let queued = async { cluster.reader_now(shard)?.queued_push(&user, &subject).await };
                let Ok(mut queued) = queued.await else { return again_after(READ_AGAIN_AFTER) };
                let Some((due_ms, row)) = queued.pop() else { return AttemptOutcome::default() };
                let due_in = Duration::from_millis(due_ms.saturating_sub(cluster.now_ms()));
                match wait_left(due_in, &row, self.options.later, false) {
                    Duration::ZERO => row,
                    wait => return again_after(wait),
                }
            }
        };
        let is_early = attempt.is_early;
        // It is large, and each future around it would copy it.
        let delivery = Box::pin(self.deliver(&row, attempt));
        match cluster.supervisor().attempt("notification delivery", delivery).await {
            // It keeps its time and its tries.
            Some(Ok(Some((pushed, _))))
                if is_early
                    && pushed.reached.is_empty()
                    && pushed.gone.is_empty()
                    && pushed.again.or(pushed.postponed).is_some() =>
            {
                AttemptOutcome::default()
            }
            Some(Ok(Some(pushed))) => self.outcome(&row, pushed, is_early),
            Some(Ok(None)) => again_after(Duration::ZERO),
            Some(Err(error)) => {
                tracing::debug!(%error, "a notification stays in the queue");
                again_after(READ_AGAIN_AFTER)
            }
            // A panic counts as a try, so that it is not repeated for ever.
            None => self.outcome(&row, (PushedDevices::later(), None), false),
        }
    }

    /// Decides about a notification and sends it. `None`: it is not stored yet, and is left to the queue, as a repeat or since
    /// another one waits there. Errors: nothing was sent.
    async fn deliver(
        &self,
        row: &QueuedPushRow,
        mut attempt: NotificationAttempt,
    ) -> Result<Option<PushAttempt>, ClusterError> {
        let source = FactsReader::new(&self.facts);
        let facts = UserFacts::new(&source, &row.user, &[]);
        // Rows that are behind may lack the device or the room, and the notification would be dropped.
        let reader = facts.home().await?;
        let (mut recipient, mut known) = still_valid(reader, row, attempt.prepared.take()).await?;
        known.take_if(|known| known.read_ms.abs_diff(source.made_ms) > FACTS_HOLD_MS);
        let mut inbox = reader.inbox(&row.user).await?;
        if let Some(intent) = &attempt.unstored {
            let is_new = if intent.inbox == Switch::On {
                add_entry(&mut inbox, intent)
            } else {
                intent.seq > recipient.push.seq
            };
            if !is_new || recipient.push.due_ms > 0 {
                return Ok(None);
            }
        }
        for intent in &attempt.coming {
            add_entry(&mut inbox, intent);
        }
        let decided = async {
            let devices = std::mem::take(&mut recipient.settings.devices);
            recipient.settings.devices = addresses::still_own(&self.cluster, &row.user, devices).await?;
            self.decide(self.due_row(row, &recipient, &inbox), &facts, known).await
        };
        // If the shard of an address or of the room does not respond, only this notification waits.
        let decided = match decided.await {
            Ok(decided) => decided,
            Err(error) if self.started.elapsed() < LINKED_WITHIN => return Err(error),
            Err(error) => {
                tracing::debug!(%error, tries = row.tries + 1, "a notification is tried again after a pause");
                return Ok(Some((PushedDevices::later(), None)));
            }
        };
        let rings = decided.as_ref().is_some_and(|decided| decided.due.change.is_none());
        if !row.is_update && !rings {
            count(&self.counters.read_before);
            self.record(row, outcomes::of_silence(row, &recipient, self.cluster.now_ms()), Vec::new());
        }
        let Some(decided) = decided else { return Ok(Some(PushAttempt::default())) };
        let (mut pushed, shown) = self.send(self.due_row(row, &recipient, &inbox), decided, &attempt).await;
        let outcome = outcomes::of_attempt(&pushed);
        let results = std::mem::take(&mut pushed.results);
        if rings {
            self.record(row, outcome, results);
        } else {
            self.records.pushed(&row.user, results, self.cluster.now_ms());
        }
        Ok(Some((pushed, shown)))
    }

    fn record(&self, row: &QueuedPushRow, outcome: NotificationOutcome, results: Vec<RecordedResult>) {
        self.records.attempted(&row.user, row.into(), outcome, results, self.cluster.now_ms());
    }

    fn due_row<'a>(
        &'a self,
        row: &'a QueuedPushRow,
        recipient: &'a RecipientSettings,
        inbox: &'a InboxRow,
    ) -> DueRow<'a> {
        DueRow { row, recipient, inbox, cluster: &self.cluster, later: self.options.later }
    }

    /// `None`: no device gets anything.
    async fn decide(
        &self,
        due_row: DueRow<'_>,
        facts: &UserFacts<'_>,
        known: Option<DatedFacts>,
    ) -> Result<Option<DecidedNotification>, ClusterError> {
        let read_ms = known.as_ref().map_or(facts.source.made_ms, |known| known.read_ms);
        let Some(mut due) = due_row.decide(facts, known.map(|known| known.cause)).await? else {
            return Ok(None);
        };
        let badge = self.badge(facts, due_row.inbox, &due).await;
        due.add_badges(due_row, badge);
        let expired = take_expired(self.expiry.get().map(Box::as_ref), facts, &mut due).await?;
        Ok(Some(DecidedNotification { due, badge, expired, read_ms }))
    }

    /// Shows a notification on open pages, and sends it to the devices that have not shown it there.
    async fn send(
        &self,
        due_row: DueRow<'_>,
        decided: DecidedNotification,
        attempt: &NotificationAttempt,
    ) -> PushAttempt {
        let DueRow { row, recipient, inbox, .. } = due_row;
        let DecidedNotification { due, badge, expired, read_ms } = decided;
        let team = self.cluster.meta().borrow().community.team_name.clone().filter(|name| !name.is_empty());
        let words = SharedWords {
            user: &row.user,
            due: &due,
            subscribed: &recipient.settings.devices,
            show: recipient.settings.show,
            team: team.unwrap_or_else(|| "madang".to_owned()),
            badge,
        };
        let on_pages = match (&due.id, &attempt.unstored) {
            (Some(id), None) => {
                Box::pin(self.pages.show(id, &words, self.attention.other_nodes_of(&row.user))).await
            }
            _ => Vec::new(),
        };
        let others = due.devices.iter().filter(|device| !on_pages.contains(&device.session));
        let mut pushes: Vec<_> = others.map(|device| (device.clone(), words.push(inbox, device))).collect();
        pushes.extend(expired.iter().map(|device| (device.clone(), last_push(&row.user, device, row.at_ms))));
        // A message that was deleted, edited or read during the wait does not go out, and nothing to a device that has been
        // logged out. The next attempt finds what is left.
        let due = &due;
        let is_still_due = |device: PushDevice| async move {
            read_ms.abs_diff(self.cluster.now_ms()) <= FACTS_HOLD_MS
                || Box::pin(self.is_as_decided(due_row, due, device)).await.unwrap_or(false)
        };
        let mut pushed =
            self.pusher.push_to_all(row, pushes, recipient.settings.devices.len(), is_still_due).await;
        let result = |session, result| RecordedResult::plain(session, result, self.cluster.now_ms());
        pushed.results.extend(on_pages.iter().map(|session| result(*session, DeviceResult::Shown)));
        for device in expired {
            pushed.results.retain(|one| one.session != device.session);
            pushed.results.push(result(device.session, DeviceResult::SessionExpired));
            if let Some(index) = pushed.reached.iter().position(|session| *session == device.session) {
                pushed.reached.remove(index);
                pushed.gone.push(device);
            }
        }
        pushed.reached.extend(on_pages);
        let shown = self.shown_after(due_row, &words, &pushed, attempt.is_early);
        (pushed, shown)
    }

    async fn is_as_decided(
        &self,
        due_row: DueRow<'_>,
        due: &DueNotification,
        device: PushDevice,
    ) -> Result<bool, ClusterError> {
        let QueuedPushRow { user, subject, .. } = due_row.row;
        let source = FactsReader::new(&self.facts);
        let facts = UserFacts::new(&source, user, &[]);
        if self.cluster.fault_switch() != FaultSwitch::SentToEndedDevice {
            let settings = facts.home().await?.callee(user, subject.room()).await?.settings;
            if settings.show != due_row.recipient.settings.show
                || !settings.devices.contains(&device)
                || addresses::still_own(&self.cluster, user, vec![device]).await?.is_empty()
            {
                return Ok(false);
            }
        }
        let now = due_row.decide(&facts, None).await?;
        Ok(now.is_some_and(|now| now.id == due.id && now.edits == due.edits))
    }

    /// What the devices show after an attempt; `None`: the same as before.
    fn shown_after(
        &self,
        DueRow { row, inbox, .. }: DueRow<'_>,
        SharedWords { due, show, badge, .. }: &SharedWords<'_>,
        pushed: &PushedDevices,
        is_early: bool,
    ) -> Option<DeliveredNotification> {
        let before = inbox.delivered.iter().find(|shown| shown.entry.subject == row.subject);
        let devices: Vec<_> = match due.change {
            None if pushed.reached.is_empty() && pushed.postponed.is_some() => return None,
            None => row
                .reached
                .iter()
                .chain(pushed.reached.iter().filter(|new| !row.reached.contains(new)))
                .copied()
                .collect(),
            Some(_) if self.next_attempt(row, pushed, is_early).is_some() => return None,
            Some(_) => before?.devices.clone(),
        };
        let unread = match &due.about {
            Some(about) if *show != ShownInNotification::Nothing => about.unread,
            _ if due.id.is_some() => 0,
            _ => before.map_or(0, |before| before.counts.unread),
        };
        let last_badge = inbox.delivered.last().map_or(0, |last| last.counts.badge);
        let counts = ShownCounts {
            unread,
            badge: if devices.is_empty() && due.change.is_none() { last_badge } else { *badge },
        };
        // Without a change, only a lower badge has been sent.
        let is_new = due.id.is_some() || last_badge > *badge;
        is_new.then(|| DeliveredNotification { entry: due.entry.clone(), edits: due.edits, devices, counts })
    }

    /// How many entries are unread. Those that older releases or lost reviews have left are found here.
    async fn badge(
        &self,
        facts: &UserFacts<'_>,
        inbox: &InboxRow,
        DueNotification { entry: judged, .. }: &DueNotification,
    ) -> u32 {
        let cluster = &self.cluster;
        let now_ms = cluster.now_ms();
        let is_recent =
            |shown: &DeliveredNotification| now_ms.abs_diff(shown.entry.at_ms) < REVIEWED_AFTER_MS;
        let has_others = inbox.entries.iter().any(|entry| entry.unread == Switch::On && entry != judged)
            || inbox.delivered.iter().any(|shown| shown.entry.unread == Switch::On);
        if has_others
            && !inbox.delivered.iter().any(is_recent)
            && let Ok(Ok((now, corrections))) =
                timeout(REVIEWED_WITHIN, Box::pin(self.reviewer.review(facts, inbox, ReviewScope::Unread)))
                    .await
        {
            Box::pin(self.reviewer.correct(facts.user, corrections)).await;
            return badge_of(cluster, now.iter().map(|cause| &cause.entry));
        }
        // The entry of what has ended may not be corrected yet.
        let has_ended = |entry: &&_| {
            judged.unread == Switch::Off && InboxEntry { unread: Switch::On, ..judged.clone() } == **entry
        };
        badge_of(cluster, inbox.entries.iter().filter(|entry| !has_ended(entry)))
    }

    /// How long until the notification's next attempt; `None`: it has none.
    fn next_attempt(&self, row: &QueuedPushRow, pushed: &PushedDevices, is_early: bool) -> Option<Duration> {
        let Some(after) = pushed.again else {
            // The queue takes a longer wait than `later` for the stamp of a wrong clock.
            return Some(pushed.postponed?.min(self.options.later.clamp(BUSY_PAUSE, POSTPONED_MAX)));
        };
        let tries = row.tries + u32::from(!is_early);
        (tries < self.options.tries_max || pushed.postponed.is_some())
            .then(|| pause_after(tries).max(after.min(PAUSE_MAX)))
    }

    /// The changes that store what became of a notification in the queue.
    fn outcome(&self, row: &QueuedPushRow, (pushed, shown): PushAttempt, is_early: bool) -> AttemptOutcome {
        let again_after = self.next_attempt(row, &pushed, is_early);
        let again_after_ms = again_after.and_then(|wait| u64::try_from(wait.as_millis()).ok());
        let PushedDevices { reached, gone, again, postponed, .. } = pushed;
        if again.is_some() {
            count(if again_after.is_some() { &self.counters.retried } else { &self.counters.given_up });
        }
        if again.is_some() && again_after.is_none() && !row.is_update {
            self.record(row, NotificationOutcome::GivenUp, Vec::new());
        }
        let is_postponed = if again.is_some() { is_early } else { postponed.is_some() };
        let subject = row.subject.clone();
        let seq = row.seq;
        let at_ms = row.at_ms;
        let op = NotificationOp::Delivered(Box::new(NotificationDelivery {
            subject,
            seq,
            at_ms,
            reached,
            again_after_ms,
            shown,
            is_postponed,
        }));
        let changes = if gone.is_empty() { vec![op] } else { vec![self.removal_of(gone), op] };
        AttemptOutcome { changes, again_after }
    }

    fn removal_of(&self, gone: Vec<PushDevice>) -> NotificationOp {
        if self.cluster.supports(Since::ExactSubscriptions) {
            return NotificationOp::RemoveUnchanged(gone);
        }
        NotificationOp::RemoveDevices(gone.iter().map(|device| device.session).collect())
    }
}

/// The user's settings, and the facts that have come with the notice.
async fn still_valid(
    reader: &ShardReader,
    row: &QueuedPushRow,
    prepared: Option<Box<PreparedReads>>,
) -> Result<(RecipientSettings, Option<DatedFacts>), ClusterError> {
    let mut known = None;
    if let Some(prepared) = prepared {
        if prepared.read_at.elapsed() <= SETTINGS_HOLD {
            return Ok((prepared.recipient, prepared.facts));
        }
        known = prepared.facts;
    }
    if known.is_some() && reader.has_blocks(&row.user).await? {
        known = None;
    }
    Ok((reader.callee(&row.user, row.subject.room()).await?, known))
}
