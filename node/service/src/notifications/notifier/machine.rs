//! Decides which notifications of a shard are sent next, and what is stored. Pure.
//!
//! One command is under way at a time, and what ends meanwhile goes into the next. So the changes of a user are stored in
//! order, and a busy notifier needs fewer commands for a notification than an idle one.

use std::collections::{BTreeMap, VecDeque};
use std::mem::take;
use std::time::Duration;

use madang_model::id::{RoomId, UserId};
use madang_model::row::{NotificationSubject, QueuedPushRow, Switch};
use madang_rules::command::{InboxCorrection, NotificationIntent, NotificationOp, PushTiming};
use madang_rules::fault_switch::FaultSwitch;
use tokio::time::Instant;

use super::decision::Urgency;
use super::mailbox::{
    AttemptOutcome, NewNotification, NotificationAttempt, NotificationKey, NotifierMessage, PreparedReads,
    StoredReceipt, UserChange,
};
use crate::notifications::delivery::is_addressed;

/// A notification that has no result after so long is stored in the queue. The next events of its room wait until then.
pub(crate) const SENT_WITHIN: Duration = Duration::from_millis(500);
/// How long a result waits for others, to share their command. The next leader can withdraw only what is stored, so none
/// waits for a slower push service.
pub(super) const STORED_WITHIN: Duration = Duration::from_millis(10);
const _: () = assert!(
    STORED_WITHIN.as_millis() < SENT_WITHIN.as_millis(),
    "a result must not wait for a slower push service"
);
/// The notifications of one urgency that wait in memory. Further ones are read from the queue on disk.
pub(super) const WAITING_MAX: usize = 4_096;

#[derive(Debug)]
pub(super) enum NotifierEffect {
    Attempt(Urgency, Box<NotificationAttempt>),
    /// Propose these, and respond with [`NotifierMessage::Stored`].
    Store(Vec<UserChange>),
    Confirm(StoredReceipt),
    /// Review the user's notification that was under way during another review.
    Review(NotificationKey),
    /// The queue has a row that is due after this time.
    PollQueue(Duration),
}

/// A notification that waits in memory, is being sent, or is being stored.
#[derive(Default)]
struct ActiveNotification {
    stage: AttemptStage,
    unstored: Option<(NotificationIntent, StoredReceipt)>,
    prepared: Option<Box<PreparedReads>>,
    /// Its changes that are not stored yet.
    storing: usize,
    /// The queue has a row for it that needs an attempt.
    next: Option<Urgency>,
    missed_review: bool,
}

#[derive(Default, Clone, Copy, PartialEq, Eq)]
enum AttemptStage {
    #[default]
    Idle,
    Waiting(Urgency),
    Sending(Urgency),
}

/// What follows when a change is stored.
enum AfterStore {
    Confirm(StoredReceipt),
    Advance(NotificationKey),
    Entered(UserId, NotificationIntent),
    PollQueue(Duration),
}

/// The most attempts under way.
#[derive(Default, Clone, Copy)]
pub(super) struct AttemptLimits {
    /// For crowds, and for the queue on disk.
    pub(super) of_crowds: usize,
    /// For all but the most urgent.
    pub(super) of_groups: usize,
    pub(super) in_all: usize,
}

#[derive(Default)]
pub(super) struct NotifierMachine {
    pub(super) fault: FaultSwitch,
    pub(super) limits: AttemptLimits,
    active: BTreeMap<NotificationKey, ActiveNotification>,
    waiting: [VecDeque<NotificationKey>; 3],
    sending: usize,
    /// When each notification that is not stored has had [`SENT_WITHIN`], with its seq.
    deadlines: VecDeque<(Instant, NotificationKey, u64)>,
    /// The entries that devices may know of, and inboxes not yet.
    coming: BTreeMap<UserId, Vec<NotificationIntent>>,
    changes: Vec<UserChange>,
    after: Vec<AfterStore>,
    /// Since when `changes` or `after` wait.
    changed_at: Option<Instant>,
    /// `after` of the command under way.
    storing: Option<Vec<AfterStore>>,
    effects: Vec<NotifierEffect>,
}

impl NotifierMachine {
    pub(super) fn receive(&mut self, message: NotifierMessage, now: Instant) {
        match message {
            NotifierMessage::Notify(all) => {
                all.into_iter().for_each(|(new, receipt)| self.admit(new, receipt, now))
            }
            NotifierMessage::Store(changes, receipt) => {
                changes.into_iter().for_each(|change| self.correct(change));
                self.after.push(AfterStore::Confirm(receipt));
            }
            NotifierMessage::Reviewing(users) => {
                for key in users.iter().flat_map(|user| self.keys_of(user)).collect::<Vec<_>>() {
                    let active = self.active.entry(key).or_default();
                    active.missed_review = self.fault != FaultSwitch::SentUnreviewed;
                    active.prepared = None;
                }
            }
            NotifierMessage::Settle(user, receipt) if self.coming.contains_key(&user) => {
                self.keys_of(&user).iter().for_each(|key| self.put_into_queue(key));
                self.after.push(AfterStore::Confirm(receipt));
            }
            NotifierMessage::Settle(_, receipt) => self.effects.push(NotifierEffect::Confirm(receipt)),
            NotifierMessage::Attempted(key, outcome) => self.end_attempt(key, outcome),
            NotifierMessage::Stored(is_stored) => self.end_store(is_stored),
        }
    }

    /// Begins an attempt for a row of the queue, unless the notification is active already.
    pub(super) fn begin_row(&mut self, row: QueuedPushRow, is_early: bool) {
        let key = (row.user.clone(), row.subject.clone());
        if !self.active.contains_key(&key) {
            let urgency = if is_addressed(row.reason) { Urgency::First } else { Urgency::Crowd };
            self.begin(key, urgency, Some(row), is_early);
        }
    }

    /// How many rows of the queue can begin.
    pub(super) fn capacity(&self) -> usize {
        self.limits.of_crowds.saturating_sub(self.sending)
    }

    /// What is to be done now.
    pub(super) fn effects(&mut self, now: Instant) -> Vec<NotifierEffect> {
        while let Some((at, key, seq)) = self.deadlines.front().cloned() {
            let unstored = self.active.get(&key).and_then(|active| active.unstored.as_ref());
            if unstored.is_some_and(|(intent, _)| intent.seq == seq) {
                if at > now {
                    break;
                }
                self.put_into_queue(&key);
            }
            self.deadlines.pop_front();
        }
        for (urgency, limit) in [
            (Urgency::First, self.limits.in_all),
            (Urgency::Normal, self.limits.of_groups),
            (Urgency::Crowd, self.limits.of_crowds),
        ] {
            while self.sending < limit
                && let Some(key) = urgency.of_mut(&mut self.waiting).pop_front()
            {
                if self.active.get(&key).is_some_and(|active| active.stage == AttemptStage::Waiting(urgency))
                {
                    self.begin(key, urgency, None, false);
                }
            }
        }
        if !self.after.is_empty() {
            self.changed_at.get_or_insert(now);
        }
        if self.store_at().is_some_and(|at| at <= now) {
            debug_assert!(self.storing.is_none(), "invariant: a notifier has one command under way");
            self.storing = Some(take(&mut self.after));
            self.changed_at = None;
            self.effects.push(NotifierEffect::Store(take(&mut self.changes)));
        }
        debug_assert!(
            self.sending <= self.active.len(),
            "invariant: each attempt under way has an active notification"
        );
        take(&mut self.effects)
    }

    /// When [`Self::effects`] has something without a further message.
    pub(super) fn wake_at(&self) -> Option<Instant> {
        self.deadlines.front().map(|(at, ..)| *at).into_iter().chain(self.store_at()).min()
    }

    fn store_at(&self) -> Option<Instant> {
        let waits = if self.fault == FaultSwitch::SentWaitsForSlowest { SENT_WITHIN } else { STORED_WITHIN };
        if self.storing.is_some() {
            return None;
        }
        let changed_at = self.changed_at?;
        Some(if self.sending == 0 { changed_at } else { changed_at + waits })
    }

    fn admit(&mut self, new: NewNotification, receipt: StoredReceipt, now: Instant) {
        let NewNotification { user, intent, urgency, is_sent_first, displaces, prepared } = new;
        let key = (user.clone(), intent.subject.clone());
        if intent.inbox == Switch::On && self.fault != FaultSwitch::SentUnlisted {
            self.coming.entry(user.clone()).or_default().push(intent.clone());
        }
        if is_sent_first && !self.active.contains_key(&key) && urgency.of(&self.waiting).len() < WAITING_MAX {
            self.deadlines.push_back((now + SENT_WITHIN, key.clone(), intent.seq));
            urgency.of_mut(&mut self.waiting).push_back(key.clone());
            let stage = AttemptStage::Waiting(urgency);
            let unstored = Some((intent, receipt));
            self.active.insert(
                key,
                ActiveNotification { stage, unstored, prepared, ..ActiveNotification::default() },
            );
            return;
        }
        // The queue merges it with an older one.
        self.put_into_queue(&key);
        if let Some(seq) = displaces {
            let displaced = InboxCorrection::Read(key.1.clone(), seq);
            self.changes.push((user, NotificationOp::Correct(vec![displaced])));
        }
        let active =
            self.store_intent(&key, NotificationOp::CallAnew(intent.clone()), intent.clone(), receipt);
        match intent.ring {
            PushTiming::No => {}
            PushTiming::Now => {
                active.next = Some(active.next.map_or(urgency, |next| next.min(urgency)));
                active.prepared = prepared;
            }
            PushTiming::Later(after_ms) => {
                self.after.push(AfterStore::PollQueue(Duration::from_millis(after_ms)))
            }
        }
    }

    fn correct(&mut self, (user, op): UserChange) {
        let corrections = if let NotificationOp::Correct(all) = &op { all.as_slice() } else { &[] };
        for correction in corrections {
            if let InboxCorrection::Outdated(subject) | InboxCorrection::Badge(subject) = correction {
                // One deletion in a large room causes very many.
                self.await_store(&(user.clone(), subject.clone())).next.get_or_insert(Urgency::Crowd);
            }
        }
        self.changes.push((user, op));
    }

    /// Stores a notification that was to be sent first. An attempt that is under way goes on, and counts as the first.
    fn put_into_queue(&mut self, key: &NotificationKey) {
        let Some((intent, receipt)) = self.active.get_mut(key).and_then(|active| active.unstored.take())
        else {
            return;
        };
        let active = self.store_intent(key, NotificationOp::CallAnew(intent.clone()), intent, receipt);
        if let AttemptStage::Waiting(urgency) = active.stage {
            active.stage = AttemptStage::Idle;
            active.next = Some(urgency);
        }
    }

    fn store_intent(
        &mut self,
        key: &NotificationKey,
        op: NotificationOp,
        intent: NotificationIntent,
        receipt: StoredReceipt,
    ) -> &mut ActiveNotification {
        self.changes.push((key.0.clone(), op));
        self.after.extend([AfterStore::Entered(key.0.clone(), intent), AfterStore::Confirm(receipt)]);
        self.await_store(key)
    }

    /// Keeps a notification active until the next command is stored.
    fn await_store(&mut self, key: &NotificationKey) -> &mut ActiveNotification {
        self.after.push(AfterStore::Advance(key.clone()));
        let active = self.active.entry(key.clone()).or_default();
        active.storing += 1;
        active
    }

    fn begin(&mut self, key: NotificationKey, urgency: Urgency, row: Option<QueuedPushRow>, is_early: bool) {
        let active = self.active.entry(key.clone()).or_default();
        debug_assert!(
            !matches!(active.stage, AttemptStage::Sending(_)),
            "invariant: a notification has one attempt under way"
        );
        active.stage = AttemptStage::Sending(urgency);
        self.sending += 1;
        let (unstored, prepared) =
            (active.unstored.as_ref().map(|(intent, _)| intent.clone()), active.prepared.take());
        let coming = self.coming.get(&key.0).cloned().unwrap_or_default();
        let attempt = NotificationAttempt { key, unstored, row, prepared, coming, is_early };
        self.effects.push(NotifierEffect::Attempt(urgency, Box::new(attempt)));
    }

    fn end_attempt(
        &mut self,
        key: NotificationKey,
        AttemptOutcome { mut changes, again_after }: AttemptOutcome,
    ) {
        let Some(active) = self.active.get_mut(&key) else { return };
        let AttemptStage::Sending(urgency) = take(&mut active.stage) else { return };
        self.sending -= 1;
        match again_after {
            Some(Duration::ZERO) => _ = active.next.get_or_insert(urgency),
            after => self.after.extend(after.map(AfterStore::PollQueue)),
        }
        if let Some((intent, receipt)) = active.unstored.take() {
            let op = match as_sent(&intent, &changes) {
                Some(sent) => {
                    changes.clear();
                    sent
                }
                None => NotificationOp::CallAnew(intent.clone()),
            };
            self.store_intent(&key, op, intent, receipt);
        }
        if changes.is_empty() {
            return self.advance(key);
        }
        self.changes.extend(changes.into_iter().map(|op| (key.0.clone(), op)));
        self.await_store(&key);
    }

    fn end_store(&mut self, is_stored: bool) {
        for after in self.storing.take().unwrap_or_default() {
            match after {
                AfterStore::Confirm(receipt) if is_stored => {
                    self.effects.push(NotifierEffect::Confirm(receipt))
                }
                AfterStore::Confirm(_dropped) => {}
                AfterStore::PollQueue(after) => self.effects.push(NotifierEffect::PollQueue(after)),
                AfterStore::Entered(user, intent) => {
                    let mut others = self.coming.remove(&user).unwrap_or_default();
                    others.retain(|other| *other != intent);
                    if !others.is_empty() {
                        self.coming.insert(user, others);
                    }
                }
                AfterStore::Advance(key) => {
                    let active = self.active.entry(key.clone()).or_default();
                    active.storing -= 1;
                    // After a failure the next poll of the queue finds it, so that it is not sent without a pause.
                    if !is_stored {
                        active.next = None;
                    }
                    self.advance(key);
                }
            }
        }
    }

    /// Goes on with a notification if nothing of it is under way.
    fn advance(&mut self, key: NotificationKey) {
        let is_at_rest =
            |active: &&mut ActiveNotification| active.stage == AttemptStage::Idle && active.storing == 0;
        let Some(active) = self.active.get_mut(&key).filter(is_at_rest) else { return };
        debug_assert!(
            active.unstored.is_none(),
            "invariant: a notification is stored before it is forgotten or repeated"
        );
        if take(&mut active.missed_review) {
            self.effects.push(NotifierEffect::Review(key.clone()));
        }
        match active.next.take() {
            Some(urgency) if urgency.of(&self.waiting).len() < WAITING_MAX => {
                active.stage = AttemptStage::Waiting(urgency);
                urgency.of_mut(&mut self.waiting).push_back(key);
            }
            next => {
                if next.is_some() {
                    self.effects.push(NotifierEffect::PollQueue(Duration::ZERO));
                }
                self.active.remove(&key);
            }
        }
    }

    fn keys_of(&self, user: &UserId) -> Vec<NotificationKey> {
        let keys = self
            .active
            .range((user.clone(), NotificationSubject::Room(RoomId([0; 16])))..)
            .map(|(key, _)| key);
        keys.take_while(|key| key.0 == *user).cloned().collect()
    }
}

/// The one change that stores a call with the result of its attempt, if the devices show exactly that call.
fn as_sent(intent: &NotificationIntent, changes: &[NotificationOp]) -> Option<NotificationOp> {
    let [NotificationOp::Delivered(delivery)] = changes else { return None };
    let shown = delivery.shown.as_ref().filter(|shown| shown.entry == intent.entry() && shown.edits == 0)?;
    let sent = || NotificationOp::Sent(Box::new(intent.clone()), shown.devices.clone(), shown.counts);
    delivery.again_after_ms.is_none().then(sent)
}
