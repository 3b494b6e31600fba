//! Takes back what has lost its cause. Whatever may have ended one only asks for a review; `causes` judges, and one command
//! corrects the entries, the count, what waits and what devices show. A review that is lost is made up for when the user
//! asks for the inbox, or is notified.

use std::sync::Arc;

use futures_util::{StreamExt, stream};
use madang_actors::options::shard_share;
use madang_cluster::{CalleeSettings, Cluster, ClusterError};
use madang_model::Since;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    DeliveredNotification, InboxEntry, InboxRow, NotificationReason as Reason,
    NotificationSubject as Subject, RoomClass, Switch,
};
use madang_rules::command::{InboxCorrection, NotificationOp};

use super::NotificationsShared;
use super::causes::{Causes, InboxCause, SharedReaders};
use super::wire::UserReview;
use crate::validity::current;

/// How long an entry stays in an inbox.
const ENTRY_MS_MAX: u64 = 30 * 24 * 3600 * 1_000;
/// Users who are reviewed at the same time. Each shard has its [`shard_share`].
const REVIEWED_AT_ONCE: usize = 200;
/// Entries of one user that are judged at the same time.
const JUDGED_AT_ONCE: usize = 8;

/// Whether an entry has been in its inbox for too long at `now_ms`.
pub(crate) fn is_too_old(cluster: &Cluster, entry: &InboxEntry, now_ms: u64) -> bool {
    let is_over = |since_ms: u64| since_ms.saturating_add(ENTRY_MS_MAX) < now_ms;
    is_over(entry.at_ms) && is_over(cluster.written_ms(entry.at_ms))
}

/// What a review looks at.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ReviewScope<'a> {
    /// Everything.
    All,
    /// What is unread.
    Unread,
    /// What is unread about a room.
    Room(&'a RoomId),
    /// What devices show about a subject.
    Shown(&'a Subject),
}

/// What has become of a notification that devices show.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum ShownChange {
    /// Its message was edited, or another one takes its place.
    Replaced(InboxCause),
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
            Self::Shown(subject) => entry.subject == *subject,
        }
    }
}

/// The weakest reason that rings in a room of this class.
pub(super) fn least_reason(callee: &CalleeSettings, class: RoomClass) -> Reason {
    let chosen = callee.room.as_ref().map(|room| room.notify).unwrap_or_default();
    if chosen.in_force(callee.settings.notify, class).is_all() { Reason::Message } else { Reason::Reaction }
}

impl NotificationsShared {
    /// Reviews users of one shard. Returns once all is stored.
    pub(super) async fn take_reviews(self: &Arc<Self>, reviews: Vec<UserReview>) -> Result<(), ClusterError> {
        let Some(first) = reviews.first() else { return Ok(()) };
        let cluster = &self.parts.cluster;
        reviews.iter().for_each(|asked| self.unstored.note_review(&asked.user));
        let reader = current(cluster, cluster.slots().of_user(&first.user)).await?;
        let mut due = Vec::new();
        for asked in reviews {
            // Most of them have nothing of the room, which two rows show.
            let is_called = asked.room.and_then(|room| reader.is_called_here(&asked.user, &room));
            if is_called.transpose()?.unwrap_or(true) {
                due.push(asked);
            }
        }
        let shards = SharedReaders::new(cluster);
        let done = stream::iter(due).map(|asked| self.take_review(asked, shards.clone()));
        let done = done.buffer_unordered(shard_share(REVIEWED_AT_ONCE, cluster.slots().shards()));
        // One command for all, also if the review of some fails.
        let (mut changes, mut updated, mut all_reviewed) = (Vec::new(), Vec::new(), Ok(()));
        for reviewed in done.collect::<Vec<_>>().await {
            match reviewed {
                Ok((_, corrections)) if corrections.is_empty() || !self.corrects() => {}
                Ok((user, corrections)) => {
                    updated.extend(has_update(&corrections).then(|| user.clone()));
                    changes.push((user, NotificationOp::Correct(corrections)));
                }
                Err(error) => all_reviewed = Err(error),
            }
        }
        self.change_all(changes).await?;
        updated.iter().for_each(|user| self.wake_queue(user));
        all_reviewed
    }

    async fn take_review(
        &self,
        UserReview { user, room, read, by }: UserReview,
        shards: SharedReaders,
    ) -> Result<(UserId, Vec<InboxCorrection>), ClusterError> {
        let causes = Causes::sharing(&self.parts.cluster, &user, &read, shards);
        let inbox = causes.of_user(&user).await?.inbox(&user).await?;
        if by.is_some_and(|by| !has_entry_by(&inbox, &by)) {
            return Ok((user.clone(), Vec::new()));
        }
        let scope = room.as_ref().map_or(ReviewScope::Unread, ReviewScope::Room);
        let (_, corrections) = self.review(&causes, (&user, &inbox), scope).await?;
        Ok((user.clone(), corrections))
    }

    /// The entries as they are today, and what is to be stored. What cannot be judged now stays as it is. Errors: only
    /// for the scope of one room.
    pub(super) async fn review(
        &self,
        causes: &Causes<'_>,
        (user, inbox): (&UserId, &InboxRow),
        scope: ReviewScope<'_>,
    ) -> Result<(Vec<InboxCause>, Vec<InboxCorrection>), ClusterError> {
        let is_strict = matches!(scope, ReviewScope::Room(_));
        let judged: Vec<_> = inbox.entries.iter().map(|was| self.entry_now(causes, was, scope)).collect();
        let judged: Vec<_> = stream::iter(judged).buffered(JUDGED_AT_ONCE).collect().await;
        let (mut entries, mut corrections) = (Vec::new(), Vec::new());
        for (was, now) in inbox.entries.iter().zip(judged) {
            let now = match now {
                Err(error) if is_strict => return Err(error),
                Err(_) => Some(InboxCause::bare(was.clone())),
                Ok(now) => now,
            };
            let entry = now.as_ref().map(|now| now.entry.clone());
            if was.unread == Switch::On
                && now.as_ref().is_some_and(|now| !now.is_unread() && now.entry.seq == was.seq)
            {
                corrections
                    .extend(was.subject.root().map(|_| InboxCorrection::Read(was.subject.clone(), was.seq)));
            }
            if entry.as_ref() != Some(was) {
                corrections.push(InboxCorrection::Entry { was: was.clone(), now: entry });
            }
            entries.extend(now);
        }
        if let ReviewScope::Room(room) = scope {
            corrections.extend(read_before_due(causes, user, room).await?);
        }
        for shown in &inbox.delivered {
            if shown.entry.unread == Switch::Off || !scope.has(&shown.entry) {
                continue;
            }
            match change_of(causes, (user, inbox), shown).await {
                Err(error) if is_strict => return Err(error),
                Ok(Some(_)) => corrections.push(InboxCorrection::Outdated(shown.entry.subject.clone())),
                Ok(None) | Err(_) => {}
            }
        }
        Ok((entries, corrections))
    }

    async fn entry_now(
        &self,
        causes: &Causes<'_>,
        was: &InboxEntry,
        scope: ReviewScope<'_>,
    ) -> Result<Option<InboxCause>, ClusterError> {
        if is_too_old(&self.parts.cluster, was, self.parts.cluster.sure_ms()) {
            return Ok(None);
        }
        if matches!(scope, ReviewScope::Shown(_)) || !scope.has(was) {
            return Ok(Some(InboxCause::bare(was.clone())));
        }
        causes.judge(was, Reason::Reaction).await
    }

    /// Stores corrections, once all nodes know them.
    pub(super) async fn correct(
        &self,
        user: &UserId,
        corrections: Vec<InboxCorrection>,
    ) -> Result<(), ClusterError> {
        if corrections.is_empty() || !self.corrects() {
            return Ok(());
        }
        let has_update = has_update(&corrections);
        self.change(user, NotificationOp::Correct(corrections)).await?;
        if has_update {
            self.wake_queue(user);
        }
        Ok(())
    }

    /// Whether all nodes know corrections and updates.
    pub(super) fn corrects(&self) -> bool {
        self.parts.cluster.supports(Since::WithdrawnNotifications)
    }
}

fn has_update(corrections: &[InboxCorrection]) -> bool {
    corrections.iter().any(|correction| matches!(correction, InboxCorrection::Outdated(_)))
}

/// Whether this user has caused an entry, or a notification that devices show. What waits is judged when it is due.
fn has_entry_by(inbox: &InboxRow, by: &UserId) -> bool {
    inbox.entries.iter().chain(inbox.delivered.iter().map(|shown| &shown.entry)).any(|entry| entry.by == *by)
}

/// Takes what waits about a room's messages out of the queue if it is read, so that it does not ring if it is marked as
/// unread again. Such messages may be in no inbox.
async fn read_before_due(
    causes: &Causes<'_>,
    user: &UserId,
    room: &RoomId,
) -> Result<Option<InboxCorrection>, ClusterError> {
    let waiting = causes.of_user(user).await?.callee(user, Some(room)).await?.push;
    if waiting.due_ms == 0 {
        return Ok(None);
    }
    let (subject, reason, by, seq) = (Subject::Room(*room), Reason::Message, user.clone(), waiting.seq);
    let entry = InboxEntry { subject, reason, by, seq, at_ms: 0, unread: Switch::On };
    let is_read = causes.judge(&entry, reason).await?.is_some_and(|cause| !cause.is_unread());
    Ok(is_read.then_some(InboxCorrection::Read(entry.subject, seq)))
}

/// What has become of a notification that devices show; `None`: it is right.
pub(super) async fn change_of(
    causes: &Causes<'_>,
    (user, inbox): (&UserId, &InboxRow),
    shown: &DeliveredNotification,
) -> Result<Option<ShownChange>, ClusterError> {
    let was = &shown.entry;
    let least = match was.subject.room().filter(|_| !matches!(was.reason, Reason::Message | Reason::Direct)) {
        Some(room) => {
            let callee = causes.of_user(user).await?.callee(user, Some(room)).await?;
            least_reason(&callee, causes.class_of(&was.subject).await?)
        }
        None => Reason::Message,
    };
    let Some(now) = causes.judge(was, least).await? else { return Ok(Some(ShownChange::Gone)) };
    let is_read_in_inbox = |entry: &InboxEntry| {
        entry.subject == was.subject
            && entry.unread == Switch::Off
            && entry.seq >= was.seq
            && entry.at_ms >= was.at_ms
    };
    if !now.is_unread() || inbox.entries.iter().any(is_read_in_inbox) {
        return Ok(Some(ShownChange::Read));
    }
    Ok((now.entry.seq != was.seq || now.edits() != shown.edits).then_some(ShownChange::Replaced(now)))
}
