//! Delivers one notification: to open pages first, and to the push service of each device that did not show it.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use futures_util::future::join_all;
use madang_actors::views::{NotificationChange, PageNotification};
use madang_cluster::{CalleeSettings, ClusterError};
use madang_model::Since;
use madang_model::id::{SessionId, UserId};
use madang_model::row::{
    DeliveredNotification, InboxEntry, InboxRow, NotificationSubject as Subject, PushAddress, PushDevice,
    PushLanguage, QueuedPushRow, Switch,
};
use madang_rules::account::notifications::add_entry;
use madang_rules::command::{NotificationCall, NotificationDelivery, NotificationOp};
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout, timeout_at};

use super::causes::Causes;
use super::destinations::BUSY_PAUSE;
use super::due::DueNotification;
use super::expired::last_push;
use super::metrics::count;
use super::review::{ReviewScope, is_too_old};
use super::{NotificationsShared, PushMessage, PushOutcome, PushText, addresses, text};

/// How long until the second attempt. Each pause is four times as long as the one before.
const FIRST_PAUSE: Duration = Duration::from_secs(5);
/// The longest pause.
pub(super) const PAUSE_MAX: Duration = Duration::from_secs(3600);
/// For so long after its start a node may reach no other shard. That counts as no try, or each start would lengthen the pause.
const LINKED_WITHIN: Duration = Duration::from_secs(5);
/// If nothing rang for so long, the whole inbox is reviewed for the badge …
const REVIEWED_AFTER_MS: u64 = 3_600_000;
/// … unless that takes longer than this.
const REVIEWED_WITHIN: Duration = Duration::from_secs(2);
/// After a longer wait for its turn, a notification is decided again.
const DECISION_HOLDS: Duration = Duration::from_secs(1);
/// A postponed notification has its next turn after this time at the latest: another leader may know of no pause.
const POSTPONED_MAX: Duration = Duration::from_secs(60);
/// An older notification is not postponed any more, but uses its tries. So a service that never returns leaves no queue.
const POSTPONED_WITHIN_MS: u64 = 24 * 3_600_000;
/// How often a device that has not responded looks whether it holds up a newer notification.
const REPLACED_CHECK: Duration = Duration::from_millis(500);
/// How many notifications that have ended a push names to a browser.
const ENDED_MAX: usize = 8;

/// What became of the devices.
#[derive(Debug, Default)]
struct PushedDevices {
    reached: Vec<SessionId>,
    gone: Vec<SessionId>,
    /// Some may work later; the longest pause that a service asks for.
    again: Option<Duration>,
    /// To some nothing was sent; the shortest time until one of them may have a place.
    postponed: Option<Duration>,
}

impl PushedDevices {
    /// Nobody has it, and it is tried again.
    fn later() -> Self {
        Self { again: Some(Duration::ZERO), ..Self::default() }
    }
}

/// What a try has brought.
#[derive(Debug, Default)]
pub(super) struct PushAttempt {
    pushed: PushedDevices,
    /// What devices show now; `None`: the same as before.
    shown: Option<DeliveredNotification>,
}

impl PushAttempt {
    /// The devices that were reached, if they show exactly this entry and nothing else is to be stored.
    pub(super) fn devices_showing(&self, entry: &InboxEntry) -> Option<Vec<SessionId>> {
        let PushedDevices { gone, again, postponed, .. } = &self.pushed;
        let shown = self.shown.as_ref().filter(|shown| shown.entry == *entry && shown.edits == 0)?;
        (gone.is_empty() && again.is_none() && postponed.is_none()).then(|| shown.devices.clone())
    }
}

impl NotificationsShared {
    /// Delivers a notification and stores what became of it. Errors: it stays in the queue as it is.
    pub(super) async fn deliver(self: &Arc<Self>, row: QueuedPushRow) -> Result<(), ClusterError> {
        let attempt =
            self.attempt(&Causes::new(&self.parts.cluster, &row.user, &[]), &row, None, None).await?;
        self.conclude(&row, attempt.unwrap_or_default()).await
    }

    /// Decides about a notification and sends it. `unstored`: its call, if it is not in the queue; its user has no open page
    /// then. `None`: that call is left to the queue, as a repeat or since another one waits there. Errors: nothing was sent.
    pub(super) async fn attempt(
        self: &Arc<Self>,
        causes: &Causes<'_>,
        row: &QueuedPushRow,
        unstored: Option<&NotificationCall>,
        just_read: Option<CalleeSettings>,
    ) -> Result<Option<PushAttempt>, ClusterError> {
        let (cluster, user) = (&self.parts.cluster, &row.user);
        // Rows that are behind may lack the device or the room, and the notification would be dropped.
        let reader = causes.of_user(user).await?;
        let mut callee = match just_read {
            Some(callee) => callee,
            None => reader.callee(user, row.subject.room()).await?,
        };
        let (coming, mut inbox) = (self.unstored.of(user), reader.inbox(user).await?);
        if let Some(call) = unstored {
            let is_new = if call.inbox == Switch::On {
                add_entry(&mut inbox, call)
            } else {
                call.seq > callee.push.seq
            };
            if !is_new || callee.push.due_ms > 0 {
                return Ok(None);
            }
        }
        for call in coming.iter().filter(|call| call.inbox == Switch::On) {
            add_entry(&mut inbox, call);
        }
        let decided = async {
            let devices = std::mem::take(&mut callee.settings.devices);
            callee.settings.devices = addresses::still_own(cluster, user, devices).await?;
            let Some(mut due) = self.decide_due(causes, row, (&callee, &inbox)).await? else {
                return Ok(None);
            };
            self.take_expired(causes, user, &mut due).await.map(|expired| Some((due, expired)))
        };
        // If the shard of an address or of the room does not answer, only this notification waits.
        let due = match decided.await {
            Ok(due) => due,
            Err(error) if self.started.elapsed() < LINKED_WITHIN => return Err(error),
            Err(error) => {
                tracing::debug!(%error, tries = row.tries + 1, "a notification is tried again after a pause");
                return Ok(Some(PushAttempt { pushed: PushedDevices::later(), shown: None }));
            }
        };
        if !row.is_update && due.as_ref().is_none_or(|(due, _)| due.change.is_some()) {
            count(&self.counters.read_before);
        }
        let Some((due, expired)) = due else { return Ok(Some(PushAttempt::default())) };
        let badge = self.badge(causes, user, &inbox, &due.entry).await;
        let language = callee.settings.devices.last().map(|device| device.language).unwrap_or_default();
        let on_pages = match unstored {
            Some(_) => Vec::new(),
            None => Box::pin(self.show_on_pages(user, &due, language, badge)).await,
        };
        let others = due.devices.iter().filter(|device| !on_pages.contains(&device.session));
        let pushes = others.map(|device| (device.session, push((user, &inbox), &due, device, badge)));
        let last = expired.iter().map(|device| (device.session, last_push(user, device, row.at_ms)));
        let pushes = pushes.chain(last).collect();
        let decided_at = Instant::now();
        // A message that was deleted, edited or read during the wait does not go out. The next turn finds what is left of it.
        let is_still_due = || async {
            if decided_at.elapsed() <= DECISION_HOLDS {
                return true;
            }
            let now =
                Box::pin(self.decide_due(&Causes::new(cluster, user, &[]), row, (&callee, &inbox))).await;
            now.is_ok_and(|now| now.is_some_and(|now| (&now.id, now.edits) == (&due.id, due.edits)))
        };
        let device_count = callee.settings.devices.len();
        let mut pushed = self.push_to_all(row, pushes, device_count, is_still_due).await;
        let was_last = |session: &mut SessionId| expired.iter().any(|device| device.session == *session);
        pushed.gone.extend(pushed.reached.extract_if(.., was_last));
        pushed.reached.extend(on_pages);
        Ok(Some(self.attempted(row, &inbox, due, pushed)))
    }

    /// Adds what the devices show after a try.
    fn attempted(
        &self,
        row: &QueuedPushRow,
        inbox: &InboxRow,
        due: DueNotification,
        pushed: PushedDevices,
    ) -> PushAttempt {
        let is_over = self.next_turn(row, &pushed).is_none();
        let before = inbox.delivered.iter().find(|shown| shown.entry.subject == row.subject);
        let devices = match due.change {
            None if pushed.reached.is_empty() && pushed.postponed.is_some() => None,
            None => Some(row.reached.iter().chain(&pushed.reached).copied().collect()),
            Some(_) => before.filter(|_| is_over).map(|shown| shown.devices.clone()),
        };
        let shown =
            devices.map(|devices| DeliveredNotification { entry: due.entry, edits: due.edits, devices });
        PushAttempt { pushed, shown }
    }

    /// Stores what became of a notification in the queue.
    pub(super) async fn conclude(
        &self,
        row: &QueuedPushRow,
        PushAttempt { pushed, shown }: PushAttempt,
    ) -> Result<(), ClusterError> {
        let stands = shown.as_ref().is_some_and(|shown| shown.entry.unread == Switch::On);
        self.finish(row, pushed, shown).await?;
        if stands && self.corrects() {
            self.review_again(&row.user, ReviewScope::Shown(&row.subject)).await?;
        }
        Ok(())
    }

    /// Reviews what has just been stored. A review while it was under way has not found it.
    pub(super) async fn review_again(
        &self,
        user: &UserId,
        scope: ReviewScope<'_>,
    ) -> Result<(), ClusterError> {
        let causes = &Causes::new(&self.parts.cluster, user, &[]);
        let inbox = causes.of_user(user).await?.inbox(user).await?;
        let (_, corrections) = self.review(causes, (user, &inbox), scope).await?;
        self.correct(user, corrections).await
    }

    /// How many entries are unread. Those that older releases or lost reviews have left are found here. `judged` is
    /// known to be right.
    async fn badge(&self, causes: &Causes<'_>, user: &UserId, inbox: &InboxRow, judged: &InboxEntry) -> u32 {
        let now_ms = self.parts.cluster.now_ms();
        let counts =
            |entry: &&InboxEntry| entry.counts_as_unread() && !is_too_old(&self.parts.cluster, entry, now_ms);
        let mut unread = inbox.entries.iter().filter(counts).count();
        let is_recent =
            |shown: &DeliveredNotification| now_ms.abs_diff(shown.entry.at_ms) < REVIEWED_AFTER_MS;
        let has_others = inbox.entries.iter().any(|entry| entry.unread == Switch::On && entry != judged)
            || inbox.delivered.iter().any(|shown| shown.entry.unread == Switch::On);
        if has_others
            && !inbox.delivered.iter().any(is_recent)
            && let Ok(Ok((now, corrections))) =
                timeout(REVIEWED_WITHIN, Box::pin(self.review(causes, (user, inbox), ReviewScope::Unread)))
                    .await
        {
            unread = now.iter().map(|cause| &cause.entry).filter(counts).count();
            if let Err(error) = Box::pin(self.correct(user, corrections)).await {
                tracing::debug!(%error, "an inbox is corrected later");
            }
        }
        u32::try_from(unread).unwrap_or(u32::MAX)
    }

    /// Shows it on open pages. Returns the devices that did.
    async fn show_on_pages(
        self: &Arc<Self>,
        user: &UserId,
        due: &DueNotification,
        language: PushLanguage,
        badge: u32,
    ) -> Vec<SessionId> {
        let DueNotification { id, entry, devices, .. } = due;
        let text = words(due, due.change, language);
        let notification = PageNotification {
            to: user.clone(),
            id: id.clone(),
            subject: entry.subject.clone(),
            reason: entry.reason,
            by: entry.by.clone(),
            seq: entry.seq,
            at_ms: entry.at_ms,
            title: text.title,
            body: text.body,
            language,
            badge,
            change: due.change,
        };
        let (sender, mut heard) = mpsc::unbounded_channel();
        let waiting = (user.clone(), id.clone());
        self.shown.lock().insert(waiting.clone(), sender);
        let _waiting = ShownWaiter { shared: self, key: waiting };
        let connected = self.show(notification).await;
        let mut expected = devices.iter().filter(|device| connected.contains(&device.session)).count();
        let (mut shown, until) = (Vec::new(), Instant::now() + self.options.page_answer);
        while expected > 0
            && let Ok(Some(session)) = timeout_at(until, heard.recv()).await
        {
            if devices.iter().any(|device| device.session == session) && !shown.contains(&session) {
                shown.push(session);
                expected -= 1;
            }
        }
        shown
    }

    /// Ends when a newer notification is due in the place of this one, and some device `is_ready` for it.
    async fn replaced(&self, row: &QueuedPushRow, is_ready: impl Fn() -> bool) {
        let cluster = &self.parts.cluster;
        loop {
            tokio::time::sleep(REPLACED_CHECK).await;
            if is_ready()
                && cluster.supports(Since::DevicePauses)
                && let Ok(reader) = cluster.reader_now(cluster.slots().of_user(&row.user))
                && let Ok(queued) = Box::pin(reader.queued_push(&row.user, &row.subject)).await
                && queued.iter().any(|(due_ms, newer)| newer.seq > row.seq && *due_ms <= cluster.now_ms())
            {
                return;
            }
        }
    }

    /// `device_count`: how many devices the user has. A subject has one delivery at a time, so a slow one is not waited for
    /// while that holds up the others.
    async fn push_to_all<F: Future<Output = bool>>(
        &self,
        row: &QueuedPushRow,
        pushes: Vec<(SessionId, PushMessage)>,
        device_count: usize,
        is_still_due: impl Fn() -> F,
    ) -> PushedDevices {
        let (is_still_due, under_way) = (&is_still_due, &AtomicUsize::new(pushes.len()));
        let pushes = pushes.into_iter().map(|(session, push)| async move {
            let is_page = push.address == PushAddress::Page;
            // The device may show what rings, and may lack an update.
            let unknown = if push.change.is_none() { Ok(PushOutcome::Taken) } else { Err(Duration::ZERO) };
            let is_ready = move || under_way.load(Ordering::Relaxed) < device_count;
            let outcome = tokio::select! {
                biased;
                outcome = self.destinations.send(push, is_still_due()) => outcome,
                () = self.replaced(row, is_ready) => return (session, unknown),
            };
            under_way.fetch_sub(1, Ordering::Relaxed);
            if outcome == Ok(PushOutcome::Taken) && !is_page {
                count(&self.counters.pushed);
            }
            (session, outcome)
        });
        let may_wait = self.parts.cluster.now_ms().abs_diff(row.at_ms) < POSTPONED_WITHIN_MS;
        let mut pushed = PushedDevices::default();
        for (session, outcome) in join_all(pushes).await {
            match outcome {
                Ok(PushOutcome::Taken | PushOutcome::Refused { .. }) => pushed.reached.push(session),
                Ok(PushOutcome::Gone) => pushed.gone.push(session),
                Ok(PushOutcome::Later { after, .. }) => {
                    pushed.again = pushed.again.max(Some(after.unwrap_or_default()));
                }
                Ok(PushOutcome::Denied { .. }) => pushed.again = pushed.again.max(Some(Duration::ZERO)),
                Err(wait) if may_wait => pushed.postponed = Some(pushed.postponed.unwrap_or(wait).min(wait)),
                Err(wait) => pushed.again = pushed.again.max(Some(wait)),
            }
        }
        pushed
    }

    /// How long until the notification's next turn; `None`: it has none.
    fn next_turn(&self, row: &QueuedPushRow, pushed: &PushedDevices) -> Option<Duration> {
        let Some(after) = pushed.again else {
            // The queue takes a longer wait than `later` for the stamp of a wrong clock.
            return Some(pushed.postponed?.min(self.options.later.clamp(BUSY_PAUSE, POSTPONED_MAX)));
        };
        let tries = row.tries + 1;
        (tries < self.options.tries_max || pushed.postponed.is_some())
            .then(|| pause_after(tries).max(after.min(PAUSE_MAX)))
    }

    /// Counts a try that has failed or ended in a panic, so that it is not repeated for ever.
    pub(super) async fn finish_failed(&self, row: &QueuedPushRow) -> Result<(), ClusterError> {
        self.finish(row, PushedDevices::later(), None).await
    }

    async fn finish(
        &self,
        row: &QueuedPushRow,
        pushed: PushedDevices,
        shown: Option<DeliveredNotification>,
    ) -> Result<(), ClusterError> {
        let again_after_ms =
            self.next_turn(row, &pushed).and_then(|wait| u64::try_from(wait.as_millis()).ok());
        let PushedDevices { reached, gone, again, postponed } = pushed;
        if !gone.is_empty() {
            self.change(&row.user, NotificationOp::RemoveDevices(gone)).await?;
        }
        if again.is_some() {
            count(if again_after_ms.is_some() { &self.counters.retried } else { &self.counters.given_up });
        }
        let is_postponed =
            again.is_none() && postponed.is_some() && self.parts.cluster.supports(Since::PostponedPushes);
        let (subject, seq, at_ms) = (row.subject.clone(), row.seq, row.at_ms);
        let op = if self.corrects() {
            let delivery =
                NotificationDelivery { subject, seq, at_ms, reached, again_after_ms, shown, is_postponed };
            NotificationOp::Delivered(Box::new(delivery))
        } else {
            NotificationOp::Tried { subject, seq, reached, again_after_ms }
        };
        self.change(&row.user, op).await
    }
}

/// The pause after so many tries, unless a push service asks for a longer one.
pub(super) fn pause_after(tries: u32) -> Duration {
    FIRST_PAUSE.saturating_mul(4_u32.saturating_pow(tries.saturating_sub(1))).min(PAUSE_MAX)
}

/// Waits for open pages until it is dropped, also with its task.
struct ShownWaiter<'a> {
    shared: &'a NotificationsShared,
    key: (UserId, String),
}

impl Drop for ShownWaiter<'_> {
    fn drop(&mut self) {
        self.shared.shown.lock().remove(&self.key);
    }
}

fn words(due: &DueNotification, change: Option<NotificationChange>, language: PushLanguage) -> PushText {
    match &due.about {
        Some(about) => about.text(due.entry.reason, language, &due.team),
        None if change == Some(NotificationChange::Replaced) => text::taken_back(language, &due.team),
        None => PushText { title: String::new(), body: String::new(), language },
    }
}

fn push(
    (user, inbox): (&UserId, &InboxRow),
    due: &DueNotification,
    device: &PushDevice,
    badge: u32,
) -> PushMessage {
    let DueNotification { id, entry, .. } = due;
    let room = entry.subject.room().map(ToString::to_string);
    let path = match (&entry.subject, &room) {
        (Subject::Login(..), _) => "/#devices".to_owned(),
        (Subject::Invitation(_) | Subject::ContactRequest(_), _) | (_, None) => "/#inbox".to_owned(),
        // The event of a reaction is not shown; its message is.
        (Subject::Reactions(_, seq), Some(room)) => format!("/#{room}/{seq}"),
        (_, Some(room)) => format!("/#{room}/{}", entry.seq),
    };
    // What cannot be closed is replaced.
    let change = due.change.map(|change| if device.closes { change } else { NotificationChange::Replaced });
    let has_ended = |shown: &&DeliveredNotification| {
        shown.entry.unread == Switch::Off
            && shown.entry.subject != entry.subject
            && shown.devices.contains(&device.session)
    };
    let ended = inbox.delivered.iter().rev().filter(has_ended).take(ENDED_MAX);
    PushMessage {
        address: device.address.clone(),
        to: user.clone(),
        id: id.clone(),
        tag: entry.subject.tag(),
        text: words(due, change, device.language),
        reason: entry.reason,
        room,
        seq: (entry.seq > 0).then_some(entry.seq),
        thread: entry.subject.root(),
        path,
        badge,
        at_ms: entry.at_ms,
        change,
        ended: ended.map(|shown| (shown.entry.subject.tag(), shown.entry.seq)).collect(),
    }
}
