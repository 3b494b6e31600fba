//! Withdraws what has lost its cause. Whatever may have ended one only asks for a review; `facts` says what is left, and one
//! change corrects the entries, the count, what waits and what devices show. A review that is lost is made up for when the
//! user asks for the inbox, or is notified.

use std::sync::Arc;

use futures_util::future::join_all;
use madang_cluster::{Cluster, ClusterError, Freshness};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    DeliveredNotification, InboxEntry, InboxRow, NotificationReason as Reason,
    NotificationSubject as Subject, ShownInNotification, Switch,
};
use madang_rules::command::{InboxCorrection, NotificationOp};

use super::changes::{NotificationStore, pages_by_shard};
use super::mailbox::NotifierMessage;
use crate::notifications::content::{FactsReader, FactsSource, UserFacts, choice_of};
use crate::notifications::record::NotificationRecords;
use crate::notifications::wire::{ALL_MESSAGES, FactsDetail, InboxCause, InboxRecheck, NO_PLAIN_MESSAGES};

/// How long an entry stays in an inbox.
const ENTRY_MS_MAX: u64 = 30 * 24 * 3600 * 1_000;

/// Whether an entry has been in its inbox for too long at `now_ms`.
pub(crate) fn is_too_old(cluster: &Cluster, entry: &InboxEntry, now_ms: u64) -> bool {
    let is_over = |since_ms: u64| since_ms.saturating_add(ENTRY_MS_MAX) < now_ms;
    is_over(entry.at_ms) && is_over(cluster.written_ms(entry.at_ms))
}

/// The badge for these entries.
pub(super) fn badge_of<'a>(cluster: &Cluster, entries: impl Iterator<Item = &'a InboxEntry>) -> u32 {
    let now_ms = cluster.now_ms();
    let unread =
        entries.filter(|entry| entry.counts_as_unread() && !is_too_old(cluster, entry, now_ms)).count();
    u32::try_from(unread).unwrap_or(u32::MAX)
}

/// What a review looks at.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ReviewScope<'a> {
    /// Everything, with the messages.
    All,
    /// What is unread.
    Unread,
    /// What is unread about a room.
    Room(&'a RoomId),
}

/// What has become of a notification that devices show.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum ShownChange {
    /// Its message was edited, another one takes its place, or fewer are unread.
    Replaced(Box<InboxCause>),
    /// The user has read it.
    Read,
    /// Nothing is left of it, and its words must go.
    Gone,
}

impl ReviewScope<'_> {
    fn has(self, entry: &InboxEntry) -> bool {
        match self {
            Self::All => true,
            _ if entry.unread == Switch::Off => false,
            Self::Unread => true,
            Self::Room(room) => entry.subject.room() == Some(room),
        }
    }
}

fn scope_of(review: &InboxRecheck) -> ReviewScope<'_> {
    review.room.as_ref().map_or(ReviewScope::Unread, ReviewScope::Room)
}

/// Reviews inboxes.
pub(crate) struct InboxReviewer {
    pub(crate) cluster: Cluster,
    pub(crate) facts: Arc<FactsSource>,
    pub(crate) store: Arc<NotificationStore>,
    pub(crate) records: Arc<NotificationRecords>,
}

impl InboxReviewer {
    /// The entries of a user's inbox as they are today. What has ended is also taken back for good.
    pub(crate) async fn review_inbox(
        &self,
        user: &UserId,
        inbox: &InboxRow,
    ) -> Result<(Vec<InboxCause>, Freshness), ClusterError> {
        let source = FactsReader::new(&self.facts);
        source.read_authors(inbox.entries.iter().collect()).await;
        let facts = UserFacts::new(&source, user, &[]);
        let (entries, corrections) = self.review(&facts, inbox, ReviewScope::All).await?;
        self.correct(user, corrections).await;
        let freshness = if facts.has_failed() { Freshness::Stale } else { Freshness::Current };
        Ok((entries, freshness))
    }

    /// Reviews users whose home is here. Returns once all is stored.
    pub(super) async fn receive_reviews(&self, reviews: Vec<InboxRecheck>) -> Result<(), ClusterError> {
        let users = reviews.iter().map(|review| review.user.clone()).collect();
        for (shard, users) in pages_by_shard(self.cluster.slots(), users, |user| user) {
            self.store.send_to_notifier(shard, NotifierMessage::Reviewing(users));
        }
        self.review_users(&reviews).await
    }

    /// Reviews a notification that has just been stored. If that fails, it is left to the next review.
    pub(super) async fn review_again(&self, user: UserId, room: Option<RoomId>) {
        if let Err(error) =
            self.review_users(&[InboxRecheck { user, room, read: Vec::new(), by: None }]).await
        {
            tracing::debug!(%error, "an inbox is corrected later");
        }
    }

    async fn review_users(&self, reviews: &[InboxRecheck]) -> Result<(), ClusterError> {
        let source = FactsReader::new(&self.facts);
        let mut due = Vec::new();
        for review in reviews {
            // Most of them have nothing of the room, which two rows show.
            let reader = source.of_user(&review.user).await?;
            if review.room.and_then(|room| reader.is_called_here(&review.user, &room)).unwrap_or(Ok(true))? {
                due.push(async move { Ok::<_, ClusterError>((review, reader.inbox(&review.user).await?)) });
            }
        }
        let mut inboxes = join_all(due).await;
        inboxes.retain(|read| {
            !read
                .as_ref()
                .is_ok_and(|(review, inbox)| review.by.as_ref().is_some_and(|by| !has_entry_by(inbox, by)))
        });
        let mut entries = Vec::new();
        for (review, inbox) in inboxes.iter().flatten() {
            entries.extend(inbox.entries.iter().filter(|entry| scope_of(review).has(entry)));
        }
        source.read_authors(entries).await;
        let source = &source;
        let mut due = Vec::new();
        for read in inboxes {
            due.push(async move {
                let (review, inbox) = read?;
                let facts = UserFacts::new(source, &review.user, &review.read);
                Ok((&review.user, self.review(&facts, &inbox, scope_of(review)).await?.1))
            });
        }
        // One command for all, also if the review of some fails.
        let mut changes = Vec::new();
        let mut all_reviewed = Ok(());
        for reviewed in join_all(due).await {
            match reviewed {
                Ok((_, corrections)) if corrections.is_empty() => {}
                Ok((user, corrections)) => changes.push((user.clone(), NotificationOp::Correct(corrections))),
                Err(error) => all_reviewed = Err(error),
            }
        }
        self.store.store(changes).await.and(all_reviewed)
    }

    /// The entries as they are today, and what is to be stored. What cannot be judged now stays as it is. Errors: only
    /// for the scope of one room.
    pub(super) async fn review(
        &self,
        facts: &UserFacts<'_>,
        inbox: &InboxRow,
        scope: ReviewScope<'_>,
    ) -> Result<(Vec<InboxCause>, Vec<InboxCorrection>), ClusterError> {
        let is_strict = matches!(scope, ReviewScope::Room(_));
        let mut entries = Vec::new();
        let mut corrections = Vec::new();
        let judged = join_all(inbox.entries.iter().map(|was| self.entry_now(facts, was, scope))).await;
        for (was, now) in inbox.entries.iter().zip(judged) {
            let now = match now {
                Err(error) if is_strict => return Err(error),
                Err(_) => Some(InboxCause::bare(was.clone())),
                Ok(now) => now,
            };
            let entry = now.as_ref().map(|now| now.entry.clone());
            let is_read = now.as_ref().is_some_and(|now| !now.is_unread() && now.entry.seq == was.seq);
            if was.unread == Switch::On && is_read && was.subject.root().is_some() {
                corrections.push(InboxCorrection::Read(was.subject.clone(), was.seq));
            }
            if entry.as_ref() != Some(was) {
                corrections.push(InboxCorrection::Entry { was: was.clone(), now: entry });
            }
            entries.extend(now);
        }
        if let ReviewScope::Room(room) = scope {
            corrections.extend(read_before_due(facts, room).await?);
        }
        for correction in &corrections {
            if let InboxCorrection::Read(subject, seq) = correction {
                self.records.read(facts.user, subject, *seq);
            }
        }
        // A number that falls while the user reads is not sent: the user is looking at the room.
        let sends_counts = scope != ReviewScope::All && facts.read.is_empty();
        let shown = inbox
            .delivered
            .iter()
            .filter(|shown| shown.entry.unread == Switch::On && scope.has(&shown.entry));
        let changes = shown.map(async |shown| {
            let show = (sends_counts && shown.counts.unread > 1).then_some(ShownInNotification::All);
            let change = change_of(facts, inbox, shown, show).await?;
            Ok::<_, ClusterError>(change.map(|_| InboxCorrection::Outdated(shown.entry.subject.clone())))
        });
        let mut updates = Vec::new();
        for change in join_all(changes).await {
            updates.extend(if is_strict { change? } else { change.unwrap_or_default() });
        }
        // Any update has the badge.
        let badge = badge_of(&self.cluster, entries.iter().map(|cause| &cause.entry));
        let last = inbox.delivered.last().filter(|last| updates.is_empty() && last.counts.badge > badge);
        corrections.extend(
            last.map(|last| InboxCorrection::Badge(last.entry.subject.clone())).into_iter().chain(updates),
        );
        Ok((entries, corrections))
    }

    async fn entry_now(
        &self,
        facts: &UserFacts<'_>,
        was: &InboxEntry,
        scope: ReviewScope<'_>,
    ) -> Result<Option<InboxCause>, ClusterError> {
        if is_too_old(&self.cluster, was, self.cluster.sure_ms()) {
            return Ok(None);
        }
        if !scope.has(was) {
            return Ok(Some(InboxCause::bare(was.clone())));
        }
        facts
            .of(
                was,
                NO_PLAIN_MESSAGES,
                if scope == ReviewScope::All { FactsDetail::Messages } else { FactsDetail::Nothing },
            )
            .await
    }

    /// Stores the corrections of a review that nobody waits for.
    pub(super) async fn correct(&self, user: &UserId, corrections: Vec<InboxCorrection>) {
        if !corrections.is_empty()
            && let Err(error) =
                self.store.store(vec![(user.clone(), NotificationOp::Correct(corrections))]).await
        {
            tracing::debug!(%error, "an inbox is corrected later");
        }
    }
}

/// Whether this user has caused an entry, or a notification that devices show. What waits is judged when it is due.
fn has_entry_by(inbox: &InboxRow, by: &UserId) -> bool {
    inbox.entries.iter().chain(inbox.delivered.iter().map(|shown| &shown.entry)).any(|entry| entry.by == *by)
}

/// Takes what waits about a room's messages out of the queue if it is read, so that it does not ring if it is marked as
/// unread again. Such messages may be in no inbox.
async fn read_before_due(
    facts: &UserFacts<'_>,
    room: &RoomId,
) -> Result<Option<InboxCorrection>, ClusterError> {
    let Some((_, waiting)) = facts.home().await?.queued_push(facts.user, &Subject::Room(*room)).await?.pop()
    else {
        return Ok(None);
    };
    let subject = waiting.subject;
    let by = facts.user.clone();
    let seq = waiting.seq;
    let entry = InboxEntry { subject, reason: Reason::Message, by, seq, at_ms: 0, unread: Switch::On };
    let is_read =
        facts.of(&entry, ALL_MESSAGES, FactsDetail::Nothing).await?.is_some_and(|cause| !cause.is_unread());
    Ok(is_read.then_some(InboxCorrection::Read(entry.subject, seq)))
}

/// What has become of a notification that devices show; `None`: it is right. With `show`, a replacement has its text, and a
/// lower number of unread messages is a change too.
pub(super) async fn change_of(
    facts: &UserFacts<'_>,
    inbox: &InboxRow,
    shown: &DeliveredNotification,
    show: Option<ShownInNotification>,
) -> Result<Option<ShownChange>, ClusterError> {
    let was = &shown.entry;
    let choice = match (was.subject.room(), was.reason) {
        (None, _) | (_, Reason::Message | Reason::Direct) => ALL_MESSAGES,
        (room, _) => choice_of(&facts.home().await?.callee(facts.user, room).await?),
    };
    let Some(now) = facts.of(was, choice, show.map_or(FactsDetail::Nothing, FactsDetail::Text)).await? else {
        return Ok(Some(ShownChange::Gone));
    };
    let is_read_in_inbox = |entry: &InboxEntry| {
        entry.subject == was.subject
            && entry.unread == Switch::Off
            && entry.seq >= was.seq
            && entry.at_ms >= was.at_ms
    };
    if !now.is_unread() || inbox.entries.iter().any(is_read_in_inbox) {
        return Ok(Some(ShownChange::Read));
    }
    let are_fewer = now.about.as_ref().is_some_and(|about| about.unread < shown.counts.unread);
    Ok((now.entry.seq != was.seq || now.edits != shown.edits || are_fewer)
        .then(|| ShownChange::Replaced(Box::new(now))))
}
