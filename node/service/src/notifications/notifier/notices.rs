//! Decides for each notice what follows for its user. It reads the user's own rows, and no others unless the user blocks
//! somebody.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::{join, try_join_all};
use madang_actors::runtime::options::shard_share;
use madang_cluster::{Cluster, ClusterError, RecipientSettings, ShardReader};
use madang_model::id::ShardId;
use madang_model::row::{
    InboxEntry, InboxRow, NotificationReason as Reason, NotificationSubject, PushDevice, RoomClass, Switch,
};
use madang_protocol::server::notifications::NotificationOutcome;
use madang_rules::command::{NotificationIntent, NotificationOp, PushTiming};
use tokio::sync::oneshot;
use tokio::time::Instant;

use super::attention::AttentionSource;
use super::changes::{NotificationStore, pages_by_shard, stored};
use super::decision::{DecisionFacts, NotificationDecision, Urgency, decide};
use super::mailbox::{NewNotification, NotifierMessage, PreparedReads};
use super::outcomes;
use super::review::InboxReviewer;
use crate::notifications::content::{FactsReader, FactsSource, UserFacts, choice_of};
use crate::notifications::delivery::is_addressed;
use crate::notifications::metrics::{NotificationCounters, count};
use crate::notifications::record::NotificationRecords;
use crate::notifications::wire::{
    CompleteNotice, DELAYED_FOR, DelayedUsers, FactsDetail, InboxCause, InboxRecheck, NoticeText,
    UserAttention, UserNotice,
};
use crate::validity::current;

/// If a request has more notices of a mention of everybody, or to subscribers, they are a crowd.
/// Each shard has its [`shard_share`].
const CROWD_FROM: usize = 100;

/// A notice, with what is stored about its user.
struct RecipientRows {
    notice: UserNotice,
    text: Option<NoticeText>,
    recipient: RecipientSettings,
    /// See [`shows_recent`].
    is_shown: bool,
    /// See [`displaced_seq`].
    displaces: Option<u64>,
    /// Whether the plain messages of the next [`DELAYED_FOR`] would only take this one's place in the queue.
    stays_delayed: bool,
    is_blocked: bool,
}

/// Receives the notices for users whose home is here.
pub(crate) struct NoticeReceiver {
    pub(crate) cluster: Cluster,
    /// See [`crate::notifications::NotificationOptions::later`].
    pub(crate) later: Duration,
    pub(crate) records: Arc<NotificationRecords>,
    pub(crate) facts: Arc<FactsSource>,
    pub(crate) attention: Arc<AttentionSource>,
    pub(crate) reviewer: Arc<InboxReviewer>,
    pub(crate) store: Arc<NotificationStore>,
    pub(crate) counters: Arc<NotificationCounters>,
}

impl NoticeReceiver {
    /// Takes notices, and then the reviews of the same users. Returns once all of it is stored.
    pub(super) async fn receive(
        &self,
        notices: Vec<CompleteNotice>,
        reviews: Vec<InboxRecheck>,
    ) -> Result<DelayedUsers, ClusterError> {
        let notified: BTreeSet<_> = notices.iter().map(|(notice, _)| notice.to.clone()).collect();
        let (after, beside) = reviews.into_iter().partition(|review| notified.contains(&review.user));
        let in_order = async {
            let pages = pages_by_shard(self.cluster.slots(), notices, |(notice, _)| &notice.to);
            let delayed =
                try_join_all(pages.into_iter().map(|(shard, page)| self.receive_notices(shard, page)))
                    .await?;
            self.reviewer.receive_reviews(after).await.map(|()| delayed.concat())
        };
        let (delayed, reviewed) = join(in_order, self.reviewer.receive_reviews(beside)).await;
        reviewed.and(delayed)
    }

    async fn receive_notices(
        &self,
        shard: ShardId,
        notices: Vec<CompleteNotice>,
    ) -> Result<DelayedUsers, ClusterError> {
        // Rows that are behind, as after a start, may lack the user or the device, and the notice would notify nobody.
        let reader = current(&self.cluster, shard).await?;
        let read_at = Instant::now();
        let rows =
            try_join_all(notices.into_iter().map(|notice| self.read_recipient(&reader, notice))).await?;
        let rows: Vec<_> = rows.into_iter().flatten().collect();
        let is_to_many =
            |notice: &UserNotice| notice.reason == Reason::Everybody || notice.class == RoomClass::Large;
        let to_many = rows.iter().filter(|one| is_to_many(&one.notice)).count();
        let is_crowd = to_many > shard_share(CROWD_FROM, self.cluster.slots().shards());
        // Only who can be notified is asked about.
        let in_room = |one: &RecipientRows| {
            if one.recipient.settings.devices.is_empty() {
                return None;
            }
            Some((one.notice.to.clone(), *one.notice.subject.room()?))
        };
        let mut attention =
            self.attention.anywhere(rows.iter().filter_map(in_room).collect()).await.into_iter();
        let mut new = Vec::new();
        let mut delayed = Vec::new();
        for one in rows {
            let in_room = in_room(&one);
            let attention = in_room.as_ref().and_then(|_| attention.next());
            let urgency = match one.notice.reason {
                _ if is_crowd && is_to_many(&one.notice) => Urgency::Crowd,
                reason if is_addressed(reason) => Urgency::First,
                _ => Urgency::Normal,
            };
            let stays_delayed = one.stays_delayed;
            let Some(decided) = self.decide_notice(one, attention, urgency, read_at) else { continue };
            if stays_delayed {
                delayed.extend(in_room);
            }
            new.push(decided);
        }
        let ringing = new.iter().filter(|one| one.intent.ring != PushTiming::No).count();
        if let Some(notifier) = self.store.notifier(shard) {
            let (receipts, confirmed): (Vec<_>, Vec<_>) = new.iter().map(|_| oneshot::channel()).unzip();
            // If its term has just ended, the receipts are dropped.
            let _ = notifier.mailbox.send(NotifierMessage::Notify(new.into_iter().zip(receipts).collect()));
            // The last one first: most others are stored by then, and do not wake this task.
            for receipt in confirmed.into_iter().rev() {
                stored(receipt).await?;
            }
        } else {
            // The leader finds them in its queue.
            self.store
                .propose_changes(
                    new.into_iter().map(|one| (one.user, NotificationOp::CallAnew(one.intent))).collect(),
                )
                .await?;
        }
        (0..ringing).for_each(|_| count(&self.counters.called));
        Ok(delayed)
    }

    /// `None`: the notice does not concern its user.
    async fn read_recipient(
        &self,
        reader: &ShardReader,
        (mut notice, mut text): CompleteNotice,
    ) -> Result<Option<RecipientRows>, ClusterError> {
        let cluster = &self.cluster;
        let recipient = reader.callee(&notice.to, notice.subject.room()).await?;
        let is_plain =
            notice.reason == Reason::Message && matches!(notice.subject, NotificationSubject::Room(_));
        // It rings nowhere and enters no inbox, or the state machine would drop it as a repeat.
        if is_plain && (recipient.settings.devices.is_empty() || recipient.push.seq >= notice.seq) {
            if recipient.push.seq < notice.seq {
                self.record_dropped(&notice, NotificationOutcome::NoDevice);
            }
            return Ok(None);
        }
        let has_blocks = reader.has_blocks(&notice.to).await?;
        let mut is_blocked = has_blocks
            && (reader.is_blocking(&notice.to, &notice.by).await?
                || matches!(Box::pin(blocks_owner(cluster, &notice)).await, Ok(true)));
        if notice.since_ms > 0 && (is_blocked || notice.by == notice.to) {
            self.record_dropped(&notice, NotificationOutcome::Blocked);
            let Some(older) = Box::pin(self.older_notice(notice, &recipient)).await? else { return Ok(None) };
            notice = older;
            text = None;
            is_blocked = false;
        }
        let mut is_shown = false;
        let mut stays_delayed = false;
        if is_plain && recipient.push.seq > 0 {
            let inbox = reader.inbox(&notice.to).await?;
            let now_ms = cluster.now_ms();
            let shows = |within| shows_recent(&inbox, &recipient.settings.devices, &notice, within);
            let age = Duration::from_millis(now_ms.saturating_sub(notice.at_ms));
            let due_in = Duration::from_millis(recipient.push.due_ms.saturating_sub(now_ms));
            is_shown = shows(self.later);
            // A message of somebody who is blocked must not stand for the ones before it.
            stays_delayed = !has_blocks
                && (recipient.push.due_ms == 0 || due_in > DELAYED_FOR)
                && self.later.checked_sub(age + DELAYED_FOR).is_some_and(shows);
        }
        let displaces = displaced_seq(reader, &notice, &recipient).await?;
        // The room has counted the unread messages of all authors.
        let text = text.filter(|text| !has_blocks || text.about.unread <= 1);
        Ok(Some(RecipientRows { notice, text, recipient, is_shown, displaces, stays_delayed, is_blocked }))
    }

    /// Records a notice that ends before its decision. Nobody misses a notification of their own message.
    fn record_dropped(&self, notice: &UserNotice, outcome: NotificationOutcome) {
        if notice.by != notice.to {
            self.records.decided(&notice.to, notice.into(), outcome, self.cluster.now_ms());
        }
    }

    /// For a plain message that does not concern its user: the notice of the newest one that does, of those that it stands for.
    async fn older_notice(
        &self,
        notice: UserNotice,
        recipient: &RecipientSettings,
    ) -> Result<Option<UserNotice>, ClusterError> {
        let UserNotice { subject, reason, by, seq, at_ms, .. } = notice.clone();
        let newest = InboxEntry { subject, reason, by, seq, at_ms, unread: Switch::On };
        let source = FactsReader::new(&self.facts);
        let facts = UserFacts::new(&source, &notice.to, &[]);
        let cause = facts.of(&newest, choice_of(recipient), FactsDetail::Nothing).await?;
        let Some(InboxCause { entry, news_seq, .. }) = cause else { return Ok(None) };
        // A message with a stronger reason has a notice of its own.
        let was_left_out = entry.reason == Reason::Message
            && entry.at_ms >= notice.since_ms
            && news_seq > recipient.push.seq;
        if !was_left_out || entry.unread == Switch::Off {
            return Ok(None);
        }
        Ok(Some(UserNotice { by: entry.by, seq: news_seq, at_ms: entry.at_ms, ..notice }))
    }

    fn decide_notice(
        &self,
        RecipientRows { notice, text, recipient, is_shown, displaces, is_blocked, .. }: RecipientRows,
        attention: Option<UserAttention>,
        urgency: Urgency,
        read_at: Instant,
    ) -> Option<NewNotification> {
        let cause = (&notice).into();
        let now_ms = self.cluster.now_ms();
        let UserNotice { to, subject, reason, by, seq, at_ms, is_hot, class, since_ms: _ } = notice;
        let is_looking = attention == Some(UserAttention::Looking);
        let facts = DecisionFacts {
            is_blocked,
            is_looking,
            is_hot,
            is_shown,
            ..DecisionFacts::of(&recipient, reason, class, now_ms)
        };
        let decision = decide(facts, self.later);
        self.records.decided(
            &to,
            cause,
            outcomes::of_decision(facts, decision.ring, &recipient, now_ms),
            now_ms,
        );
        if decision == NotificationDecision::NOTHING {
            return None;
        }
        let NotificationDecision { inbox, ring } = decision;
        let intent = NotificationIntent { subject, reason, by, seq, at_ms, inbox, ring };
        let is_sent_first = ring == PushTiming::Now
            && attention == Some(UserAttention::Offline)
            && matches!(intent.subject, NotificationSubject::Room(_))
            && recipient.push.due_ms == 0;
        let prepared = (ring == PushTiming::Now).then(|| {
            Box::new(PreparedReads { recipient, read_at, facts: text.map(|text| text.facts_of(&intent)) })
        });
        Some(NewNotification {
            user: to,
            intent,
            urgency,
            is_sent_first,
            displaces: if ring == PushTiming::No { None } else { displaces },
            prepared,
        })
    }
}

/// The seq of the queued notification whose place a notice takes, since it is newer news of an older message: the end of a
/// live message, or a mention by an edit. Otherwise the queue would keep the higher seq, which may be on its way to the
/// devices already, and both would end with that delivery.
async fn displaced_seq(
    reader: &ShardReader,
    notice: &UserNotice,
    recipient: &RecipientSettings,
) -> Result<Option<u64>, ClusterError> {
    let may_be_behind = match notice.subject {
        NotificationSubject::Room(_) => recipient.push.due_ms > 0 && recipient.push.seq > notice.seq,
        NotificationSubject::Thread(..) => !recipient.settings.devices.is_empty(),
        _ => false,
    };
    if !may_be_behind || notice.reason == Reason::Message {
        return Ok(None);
    }
    let queued = reader.queued_push(&notice.to, &notice.subject).await?.pop();
    let Some((_, row)) = queued.filter(|(_, row)| row.seq > notice.seq && row.at_ms <= notice.at_ms) else {
        return Ok(None);
    };
    let is_repeat = |entry: &InboxEntry| {
        entry.subject == notice.subject && entry.at_ms >= notice.at_ms && entry.seq >= notice.seq
    };
    Ok((!reader.inbox(&notice.to).await?.entries.iter().any(is_repeat)).then_some(row.seq))
}

/// Whether the sender is a bot whose owner the user blocks. Errors: the sender's shard does not answer.
pub(crate) async fn blocks_owner(cluster: &Cluster, notice: &UserNotice) -> Result<bool, ClusterError> {
    let sender = cluster.reader_of_user(&notice.by).await?.user(&notice.by).await?;
    let Some(owner) = sender.as_ref().and_then(|row| row.bot_owner()) else { return Ok(false) };
    cluster.reader_now(cluster.slots().of_user(&notice.to))?.is_blocking(&notice.to, owner).await
}

/// Whether all these devices show a notification of an unread plain message of the notice's room, which was sent at most
/// `within` before.
fn shows_recent(inbox: &InboxRow, devices: &[PushDevice], notice: &UserNotice, within: Duration) -> bool {
    inbox.delivered.iter().any(|shown| {
        shown.entry.subject == notice.subject
            && (shown.entry.reason, shown.entry.unread) == (Reason::Message, Switch::On)
            && Duration::from_millis(notice.at_ms.abs_diff(shown.entry.at_ms)) <= within
            && devices.iter().all(|device| shown.devices.contains(&device.session))
    })
}

#[cfg(test)]
mod tests {
    use madang_model::id::{RoomId, SessionId};
    use madang_model::row::{DeliveredNotification, PushAddress, PushLanguage};

    use super::*;
    use crate::test_values::user;

    #[test]
    fn a_room_counts_as_shown_while_every_device_has_a_recent_unread_plain_message() {
        let shows = |reason, unread, at_ms, room: u8, session: u8| {
            let of_room = |room| NotificationSubject::Room(RoomId([room; 16]));
            let entry = InboxEntry { subject: of_room(1), reason, by: user("mia"), seq: 1, at_ms: 0, unread };
            let shown = DeliveredNotification {
                entry,
                edits: 0,
                devices: vec![SessionId([1; 16])],
                counts: Default::default(),
            };
            let inbox = InboxRow { entries: Vec::new(), delivered: vec![shown] };
            let device = PushDevice {
                session: SessionId([session; 16]),
                address: PushAddress::Page,
                language: PushLanguage::English,
                closes: false,
                subscribed_ms: 0,
            };
            let notice = UserNotice {
                to: user("jun"),
                subject: of_room(room),
                reason: Reason::Message,
                by: user("mia"),
                seq: 2,
                at_ms,
                is_hot: false,
                class: RoomClass::Private,
                since_ms: 0,
            };
            shows_recent(&inbox, &[device], &notice, Duration::from_secs(60))
        };
        assert!(shows(Reason::Message, Switch::On, 60_000, 1, 1));
        assert!(!shows(Reason::Message, Switch::On, 60_001, 1, 1), "it is old");
        assert!(!shows(Reason::Message, Switch::Off, 1, 1, 1), "it was read");
        assert!(!shows(Reason::Mention, Switch::On, 1, 1, 1), "it is a mention");
        assert!(!shows(Reason::Message, Switch::On, 1, 2, 1), "it is of another room");
        assert!(!shows(Reason::Message, Switch::On, 1, 1, 2), "the device does not have it");
    }
}
