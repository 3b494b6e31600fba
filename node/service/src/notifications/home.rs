//! The home of a shard's users: decides for each notice what follows, and stores it.

use std::sync::Arc;

use futures_util::future::join_all;
use futures_util::{StreamExt, TryStreamExt, stream};
use madang_actors::options::shard_share;
use madang_cluster::{CalleeSettings, ClusterError};
use madang_model::id::UserId;
use madang_model::row::{Blocked, NotificationReason as Reason, NotificationSubject, RoomNotifications};
use madang_rules::command::{NotificationCall, NotificationOp, ReadNotifications, Ring};

use super::NotificationsShared;
use super::changes::STORED_AT_ONCE;
use super::decision::{CallDecision, CallFacts, decide};
use super::metrics::count;
use super::quiet_hours::is_quiet;
use super::wire::{RoomRead, UserNotice};
use crate::validity::current;

/// If a request has more notices of a mention of everybody, they are a crowd. Each shard has its [`shard_share`].
const CROWD_FROM: usize = 100;

impl NotificationsShared {
    /// Takes what users have read, and then what concerns them. Returns once all of it is stored.
    pub(super) async fn take(
        self: &Arc<Self>,
        reads: Vec<RoomRead>,
        notices: Vec<UserNotice>,
    ) -> Result<(), ClusterError> {
        let at_once = shard_share(STORED_AT_ONCE, self.parts.cluster.slots().shards());
        let read = stream::iter(reads).map(|read| self.take_read(read));
        read.buffer_unordered(at_once).try_collect::<()>().await?;
        let callees = self.callees(notices).await?;
        // Only whoever can be called is asked about.
        let looked_at = |(callee, notice): &(CalleeSettings, UserNotice)| {
            let room = notice.subject.room().filter(|_| !callee.settings.devices.is_empty())?;
            Some((notice.to.clone(), *room))
        };
        let asked: Vec<_> = callees.iter().filter_map(looked_at).collect();
        let mut looking = self.looking(asked).await.into_iter();
        let decided = callees.into_iter().map(|callee| {
            let is_looking = looked_at(&callee).is_some() && looking.next().unwrap_or(false);
            let (callee, notice) = callee;
            let (is_blocked, is_hot) = (callee.blocked == Blocked::Yes, notice.is_hot);
            let facts = CallFacts { is_blocked, is_looking, is_hot, ..self.facts(&callee, notice.reason) };
            (notice, decide(facts, self.options.later))
        });
        let calls = join_all(decided.map(|(notice, decision)| self.call_of(notice, decision))).await;
        self.store_calls(calls.into_iter().flatten().collect()).await
    }

    /// Stores calls, and tells the queue of those that ring.
    async fn store_calls(&self, calls: Vec<(UserId, NotificationCall)>) -> Result<(), ClusterError> {
        let changes: Vec<_> =
            calls.iter().map(|(to, call)| (to.clone(), NotificationOp::Call(call.clone()))).collect();
        self.change_all(changes).await?;
        let to_everybody = calls.iter().filter(|(_, call)| call.reason == Reason::Everybody).count();
        let is_crowd = to_everybody > shard_share(CROWD_FROM, self.parts.cluster.slots().shards());
        for (to, call) in calls.into_iter().filter(|(_, call)| call.ring != Ring::No) {
            count(&self.counters.called);
            if is_crowd && call.reason == Reason::Everybody {
                self.wake_queue(&to);
            } else {
                self.send_first((to, call.subject), call.reason);
            }
        }
        Ok(())
    }

    /// The settings of those whom the notices concern, who all had one shard. Rows that are behind, as after a start,
    /// may lack the user or the device, and the notice would call nobody.
    async fn callees(
        &self,
        notices: Vec<UserNotice>,
    ) -> Result<Vec<(CalleeSettings, UserNotice)>, ClusterError> {
        let Some(first) = notices.first() else { return Ok(Vec::new()) };
        let reader = current(&self.parts.cluster, self.parts.cluster.slots().of_user(&first.to)).await?;
        let mut callees = Vec::new();
        for notice in notices {
            let callee = reader.callee(&notice.to, notice.subject.room(), &notice.by).await?;
            // The state machine would drop it as a repeat.
            let is_repeat = notice.reason == Reason::Message
                && matches!(notice.subject, NotificationSubject::Room(_))
                && callee.push.seq >= notice.seq;
            if !is_repeat {
                callees.push((callee, notice));
            }
        }
        Ok(callees)
    }

    /// What the user's settings say now.
    pub(super) fn facts(&self, callee: &CalleeSettings, reason: Reason) -> CallFacts {
        let (now_ms, room) = (self.parts.cluster.now_ms(), callee.room.as_ref());
        let is_room_quiet = room.is_some_and(|room| room.quiet.holds(now_ms));
        let is_night = callee.settings.quiet_hours.as_ref().is_some_and(|hours| is_quiet(hours, now_ms));
        CallFacts {
            reason,
            room: room.map_or(RoomNotifications::All, |room| room.notify),
            is_blocked: false,
            is_quiet: is_room_quiet || is_night || callee.settings.paused.holds(now_ms),
            has_device: !callee.settings.devices.is_empty(),
            is_looking: false,
            is_hot: false,
        }
    }

    /// What is stored for a decision, if anything.
    async fn call_of(
        &self,
        notice: UserNotice,
        decision: CallDecision,
    ) -> Option<(UserId, NotificationCall)> {
        if decision == CallDecision::NOTHING || self.is_of_blocked_owner(&notice).await.unwrap_or(false) {
            return None;
        }
        let UserNotice { to, subject, reason, by, seq, at_ms, is_hot: _ } = notice;
        let CallDecision { inbox, ring } = decision;
        Some((to, NotificationCall { subject, reason, by, seq, at_ms, inbox, ring }))
    }

    /// Whether a bot calls whose owner the user blocks. Most users block nobody, which one row shows. Errors: the
    /// sender's shard does not answer, which must not hold up the calls of others.
    async fn is_of_blocked_owner(&self, notice: &UserNotice) -> Result<bool, ClusterError> {
        let cluster = &self.parts.cluster;
        let reader = cluster.reader_now(cluster.slots().of_user(&notice.to))?;
        if reader.people(&notice.to).await?.is_none_or(|row| row.blocks == 0) {
            return Ok(false);
        }
        let sender = cluster.reader_of_user(&notice.by).await?.user(&notice.by).await?;
        let Some(owner) = sender.as_ref().and_then(|row| row.bot_owner()) else { return Ok(false) };
        Ok(reader.block(&notice.to, owner).await?.is_some_and(|row| row.blocked == Blocked::Yes))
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
