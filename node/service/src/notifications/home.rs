//! The home of a shard's users: decides for each notice what follows, and stores it.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use futures_util::{StreamExt, TryStreamExt, stream};
use madang_actors::options::shard_share;
use madang_cluster::{CalleeSettings, Cluster, ClusterError, ShardReader};
use madang_model::id::UserId;
use madang_model::row::{
    InboxEntry, InboxRow, NotificationReason as Reason, NotificationSubject, PushDevice, RoomClass,
    RoomNotifications, Switch,
};
use madang_rules::command::{InboxCorrection, NotificationCall, NotificationOp, ReadNotifications, Ring};
use tokio::time::Instant;

use super::NotificationsShared;
use super::changes::STORED_AT_ONCE;
use super::decision::{CallDecision, CallFacts, decide};
use super::held::{DelayedUsers, HELD_WITHIN};
use super::immediate::is_immediate;
use super::metrics::count;
use super::quiet_hours::is_quiet;
use super::wire::{RoomRead, UserAttention, UserNotice};
use crate::validity::current;

/// If a request has more notices of a mention of everybody, or to subscribers, they are a crowd.
/// Each shard has its [`shard_share`].
const CROWD_FROM: usize = 100;

/// A call, whom it calls, and the settings by which it was decided.
pub(super) type UserCall = (UserId, NotificationCall, CalleeSettings);

/// A notice, with what is stored about its user.
struct NoticeToCallee {
    notice: UserNotice,
    callee: CalleeSettings,
    /// See [`shows_recent`].
    is_shown: bool,
    /// See [`NotificationsShared::displaced_seq`].
    displaces: Option<u64>,
    /// Whether the plain messages of the next [`HELD_WITHIN`] would only take this one's place in the queue.
    stays_delayed: bool,
    /// Whether the user blocks who has caused it; `None`: the user blocks nobody.
    blocks: Option<bool>,
}

impl NotificationsShared {
    /// Takes what users have read, and then what concerns them. Returns once all of it is stored.
    pub(super) async fn take(
        self: &Arc<Self>,
        reads: Vec<RoomRead>,
        notices: Vec<UserNotice>,
    ) -> Result<DelayedUsers, ClusterError> {
        let at_once = shard_share(STORED_AT_ONCE, self.parts.cluster.slots().shards());
        let read = stream::iter(reads).map(|read| self.take_read(read));
        read.buffer_unordered(at_once).try_collect::<()>().await?;
        let (read_at, callees) = (Instant::now(), self.callees(notices).await?);
        let to_subscribers = callees.iter().filter(|one| one.notice.class == RoomClass::Large).count();
        // Only whoever can be called is asked about.
        let looked_at = |one: &NoticeToCallee| {
            let room = one.notice.subject.room().filter(|_| !one.callee.settings.devices.is_empty())?;
            Some((one.notice.to.clone(), *room))
        };
        let asked: Vec<_> = callees.iter().filter_map(looked_at).collect();
        let mut attention = self.attention(asked).await.into_iter();
        let blocking = callees.iter().filter(|one| one.blocks.is_some());
        let owners: Vec<_> = blocking.map(|one| blocks_owner(&self.parts.cluster, &one.notice)).collect();
        let mut owners = join_all(owners).await.into_iter();
        let (mut calls, mut displaced, mut delayed) = (Vec::new(), Vec::new(), Vec::new());
        let mut crowd = Vec::new();
        for one in callees {
            let in_room = looked_at(&one);
            let attention = in_room.as_ref().and_then(|_| attention.next());
            let is_of_blocked_owner = one.blocks.is_some() && matches!(owners.next(), Some(Ok(true)));
            let UserNotice { to, subject, reason, by, seq, at_ms, is_hot, class } = one.notice;
            let facts = CallFacts {
                is_blocked: one.blocks == Some(true),
                is_looking: attention == Some(UserAttention::Looking),
                is_hot,
                is_shown: one.is_shown,
                ..self.facts(&one.callee, reason, class)
            };
            let decision @ CallDecision { inbox, ring } = decide(facts, self.options.later);
            if decision == CallDecision::NOTHING || is_of_blocked_owner {
                continue;
            }
            if let Some(seq) = one.displaces.filter(|_| ring != Ring::No) {
                let unqueue = InboxCorrection::Read(subject.clone(), seq);
                displaced.push((to.clone(), NotificationOp::Correct(vec![unqueue])));
            }
            // A message of somebody who is blocked must not stand for the ones before it.
            delayed.extend(in_room.filter(|_| one.stays_delayed && one.blocks.is_none()));
            let call = (to, NotificationCall { subject, reason, by, seq, at_ms, inbox, ring }, one.callee);
            if class == RoomClass::Large && self.is_crowd(to_subscribers) {
                crowd.push(call);
            } else {
                calls.push((call, attention));
            }
        }
        self.change_all(displaced).await?;
        // First those that wait for no push service. The badges of the others count them.
        let [queued, immediate] = self.divide(calls);
        let to_everybody = queued.iter().filter(|(_, call, _)| call.reason == Reason::Everybody).count();
        self.store_calls(queued, self.is_crowd(to_everybody).then_some(Reason::Everybody)).await?;
        self.send_and_store(immediate, read_at).await?;
        if !crowd.is_empty() {
            self.store_calls(crowd, Some(Reason::Message)).await?;
        }
        Ok(delayed)
    }

    fn is_crowd(&self, calls: usize) -> bool {
        calls > shard_share(CROWD_FROM, self.parts.cluster.slots().shards())
    }

    /// The calls that are stored first, and those that are sent first. Several about one subject become one in the queue.
    fn divide(&self, calls: Vec<(UserCall, Option<UserAttention>)>) -> [Vec<UserCall>; 2] {
        let (now_ms, tries_immediate) = (self.parts.cluster.now_ms(), self.tries_immediate());
        let mut counts = HashMap::<_, usize>::with_capacity(calls.len());
        for ((to, call, _), _) in &calls {
            *counts.entry((to.clone(), call.subject.clone())).or_default() += 1;
        }
        let (mut queued, mut immediate) = (Vec::new(), Vec::new());
        for ((to, call, callee), attention) in calls {
            let is_sent_first = tries_immediate
                && attention == Some(UserAttention::Offline)
                && is_immediate(&call, now_ms)
                && counts.get(&(to.clone(), call.subject.clone())) == Some(&1);
            if is_sent_first { immediate.push((to, call, callee)) } else { queued.push((to, call, callee)) }
        }
        [queued, immediate]
    }

    /// Stores calls, and tells the queue of those that ring. Those with the reason `of_crowd` wait for their turn there.
    async fn store_calls(&self, calls: Vec<UserCall>, of_crowd: Option<Reason>) -> Result<(), ClusterError> {
        let changes: Vec<_> = calls.iter().map(|(to, call, _)| (to.clone(), self.call_op(call))).collect();
        self.change_all(changes).await?;
        for (to, call, _) in calls.into_iter().filter(|(_, call, _)| call.ring != Ring::No) {
            count(&self.counters.called);
            if of_crowd == Some(call.reason) {
                self.wake_queue(&to);
            } else {
                self.send_first((to, call.subject), call.reason);
            }
        }
        Ok(())
    }

    /// The settings of those whom the notices concern, who all had one shard. Rows that are behind, as after a start,
    /// may lack the user or the device, and the notice would call nobody.
    async fn callees(&self, notices: Vec<UserNotice>) -> Result<Vec<NoticeToCallee>, ClusterError> {
        let Some(first) = notices.first() else { return Ok(Vec::new()) };
        let reader = current(&self.parts.cluster, self.parts.cluster.slots().of_user(&first.to)).await?;
        let mut callees = Vec::new();
        for notice in notices {
            let callee = reader.callee(&notice.to, notice.subject.room()).await?;
            let is_plain =
                notice.reason == Reason::Message && matches!(notice.subject, NotificationSubject::Room(_));
            // It rings nowhere and enters no inbox, or the state machine would drop it as a repeat.
            if is_plain && (callee.settings.devices.is_empty() || callee.push.seq >= notice.seq) {
                continue;
            }
            let (mut is_shown, mut stays_delayed) = (false, false);
            if is_plain && callee.push.seq > 0 {
                let (inbox, now_ms) = (reader.inbox(&notice.to).await?, self.parts.cluster.now_ms());
                let shows = |within| shows_recent(&inbox, &callee.settings.devices, &notice, within);
                let age = Duration::from_millis(now_ms.saturating_sub(notice.at_ms));
                let due_in = Duration::from_millis(callee.push.due_ms.saturating_sub(now_ms));
                is_shown = shows(self.options.later);
                stays_delayed = (callee.push.due_ms == 0 || due_in > HELD_WITHIN)
                    && self.options.later.checked_sub(age + HELD_WITHIN).is_some_and(shows);
            }
            let displaces = self.displaced_seq(&reader, &notice, &callee).await?;
            let has_blocks = reader.has_blocks(&notice.to).await?;
            let blocks =
                if has_blocks { Some(reader.is_blocking(&notice.to, &notice.by).await?) } else { None };
            callees.push(NoticeToCallee { notice, callee, is_shown, displaces, stays_delayed, blocks });
        }
        Ok(callees)
    }

    /// The seq of the queued notification whose place a notice takes, since it is newer news of an older message: the end of a
    /// live message, or a mention by an edit. Otherwise the queue would keep the higher seq, which may be on its way to the
    /// devices already, and both would end with that delivery.
    async fn displaced_seq(
        &self,
        reader: &ShardReader,
        notice: &UserNotice,
        callee: &CalleeSettings,
    ) -> Result<Option<u64>, ClusterError> {
        let may_be_behind = match notice.subject {
            NotificationSubject::Room(_) => callee.push.due_ms > 0 && callee.push.seq > notice.seq,
            NotificationSubject::Thread(..) => !callee.settings.devices.is_empty(),
            _ => false,
        };
        if !may_be_behind || notice.reason == Reason::Message || !self.has_pages() {
            return Ok(None);
        }
        let queued = reader.queued_push(&notice.to, &notice.subject).await?.pop();
        let Some((_, row)) = queued.filter(|(_, row)| row.seq > notice.seq && row.at_ms <= notice.at_ms)
        else {
            return Ok(None);
        };
        let is_repeat = |entry: &InboxEntry| {
            entry.subject == notice.subject && entry.at_ms >= notice.at_ms && entry.seq >= notice.seq
        };
        Ok((!reader.inbox(&notice.to).await?.entries.iter().any(is_repeat)).then_some(row.seq))
    }

    /// What the user's settings say now.
    pub(super) fn facts(&self, callee: &CalleeSettings, reason: Reason, class: RoomClass) -> CallFacts {
        let (now_ms, room) = (self.parts.cluster.now_ms(), callee.room.as_ref());
        let is_room_quiet = room.is_some_and(|room| room.quiet.holds(now_ms));
        let is_night = callee.settings.quiet_hours.as_ref().is_some_and(|hours| is_quiet(hours, now_ms));
        CallFacts {
            reason,
            room: room
                .map_or(RoomNotifications::All, |room| room.notify)
                .in_force(callee.settings.notify, class),
            is_blocked: false,
            is_quiet: is_room_quiet || is_night || callee.settings.paused.holds(now_ms),
            has_device: !callee.settings.devices.is_empty(),
            is_looking: false,
            is_hot: false,
            is_shown: false,
        }
    }

    /// Before format 9, when there are no reviews.
    async fn take_read(&self, read: RoomRead) -> Result<(), ClusterError> {
        let RoomRead { user, room, seq } = read;
        let shard = self.parts.cluster.slots().of_user(&user);
        let reader = self.parts.cluster.reader_now(shard)?;
        let is_called = match reader.is_called_here(&user, &room) {
            Some(is_called) => is_called?,
            // The shard has just moved to another node, whose state machine finds out.
            None => true,
        };
        if !is_called {
            return Ok(());
        }
        self.change(&user, NotificationOp::Read(ReadNotifications::Room(room, seq))).await
    }
}

/// Whether a bot calls whose owner the user blocks. Errors: the sender's shard does not answer.
pub(super) async fn blocks_owner(cluster: &Cluster, notice: &UserNotice) -> Result<bool, ClusterError> {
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
            let shown = DeliveredNotification { entry, edits: 0, devices: vec![SessionId([1; 16])] };
            let inbox = InboxRow { entries: Vec::new(), delivered: vec![shown] };
            let device = PushDevice {
                session: SessionId([session; 16]),
                address: PushAddress::Page,
                language: PushLanguage::English,
                closes: false,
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
