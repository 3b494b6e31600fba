//! The home of a shard's users: decides for each notice what follows, and stores it.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use futures_util::{StreamExt, TryStreamExt, stream};
use madang_actors::options::shard_share;
use madang_cluster::{CalleeSettings, ClusterError};
use madang_model::id::UserId;
use madang_model::row::{Blocked, NotificationReason as Reason, RoomNotifications};
use madang_rules::command::{AccountOp, NotificationCall, NotificationOp, Op, ReadNotifications, Ring};
use tokio::time::timeout;

use super::NotificationsShared;
use super::decision::{CallDecision, CallFacts, decide};
use super::metrics::count;
use super::quiet_hours::is_quiet;
use super::wire::{RoomRead, UserNotice};
use crate::validity::current;

/// What follows for so many users waits for its turn at the same time. Each shard has its [`shard_share`].
const STORED_AT_ONCE: usize = 64;
/// How long a command keeps the next one waiting. One message can call many people, and all that follows from it at
/// once would delay the messages of others; but a slow log must not delay calls for long.
const TURN: Duration = Duration::from_millis(2);
/// A command that finds the shard's queue full is tried so often, so far apart. If it failed at once, the whole batch of
/// notices would be repeated and fail in the same place.
const FULL_QUEUE_TRIES: (usize, Duration) = (40, Duration::from_millis(25));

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
        let stored = decided.map(|(notice, decision)| self.follow(notice, decision));
        stream::iter(stored).buffer_unordered(at_once).try_collect().await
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
            callees.push((reader.callee(&notice.to, notice.subject.room(), &notice.by).await?, notice));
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

    /// Stores what follows from a decision.
    async fn follow(&self, notice: UserNotice, decision: CallDecision) -> Result<(), ClusterError> {
        if decision == CallDecision::NOTHING || self.is_of_blocked_owner(&notice).await.unwrap_or(false) {
            return Ok(());
        }
        let UserNotice { to, subject, reason, by, seq, at_ms, is_hot: _ } = notice;
        let CallDecision { inbox, ring } = decision;
        let call = NotificationCall { subject, reason, by, seq, at_ms, inbox, ring };
        self.change(&to, NotificationOp::Call(call)).await?;
        if ring != Ring::No {
            count(&self.counters.called);
            self.wake_queue(&to);
        }
        Ok(())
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

    /// Submits a command on a user's notifications. A refusal is final: there is no such user any more.
    pub(super) async fn change(&self, user: &UserId, op: NotificationOp) -> Result<(), ClusterError> {
        let op = Op::User { user: user.clone(), op: AccountOp::Notification(op) };
        for _ in 1..FULL_QUEUE_TRIES.0 {
            match self.propose_in_turn(user, op.clone()).await {
                Err(ClusterError::Overloaded { .. }) => tokio::time::sleep(FULL_QUEUE_TRIES.1).await,
                other => return other,
            }
        }
        self.propose_in_turn(user, op).await
    }

    async fn propose_in_turn(&self, user: &UserId, op: Op) -> Result<(), ClusterError> {
        let cluster = &self.parts.cluster;
        let turn = self.turns.acquire().await;
        let mut stored = pin!(cluster.propose(cluster.slots().of_user(user), op));
        let outcome = match timeout(TURN, &mut stored).await {
            Ok(outcome) => outcome,
            Err(_slow) => {
                drop(turn);
                stored.await
            }
        };
        outcome.map(|_refused| ())
    }

    pub(super) fn wake_queue(&self, user: &UserId) {
        let shard = self.parts.cluster.slots().of_user(user);
        if let Some(queued) = self.queued.get(shard.0) {
            queued.notify_one();
        }
    }
}
