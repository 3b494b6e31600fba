//! Sends a notification before it is stored, if its user is offline and it rings at once. One command then stores it with its
//! result, and it never enters the queue. One that fails or takes longer is queued, and its attempt counts as the first.
//!
//! Invariant: a home responds only when all calls are stored in one of these ways. Until then the position of the room's shard
//! stays before their events. So a failure repeats such a notification, with the same id, and does not lose it.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use madang_cluster::ClusterError;
use madang_model::id::{SessionId, UserId};
use madang_model::row::{NotificationReason, NotificationSubject, Switch};
use madang_rules::command::{NotificationCall, NotificationOp, Ring};
use parking_lot::Mutex;
use tokio::sync::{oneshot, watch};
use tokio::time::{Instant, timeout};

use super::NotificationsShared;
use super::causes::{Causes, SharedReaders};
use super::home::UserCall;
use super::metrics::count;
use super::review::ReviewScope;

/// How long the calls of one request wait for their push services. The next events of the room's shard wait with them.
const SENT_WITHIN: Duration = Duration::from_millis(250);
/// If none of them was sent in time, calls are queued for so long.
const QUEUED_FOR: Duration = Duration::from_secs(3);
/// An older event comes from a follower that is behind, and must not wait for push services.
const EVENT_AGE_MS_MAX: u64 = 2_500;

/// A call that is to be sent before it is stored. If it is dropped, it is queued.
pub(super) struct ImmediatePush {
    pub(super) user: UserId,
    pub(super) call: NotificationCall,
    /// Takes the devices that have it. Closed once the call is queued instead.
    pub(super) reached: oneshot::Sender<Vec<SessionId>>,
    turn: Arc<ImmediateTurn>,
}

/// What the calls of one request share.
struct ImmediateTurn {
    /// For their decisions.
    before: SharedReaders,
    /// Not used until they are stored.
    after: SharedReaders,
    /// Closed when their command has ended.
    storing: watch::Receiver<()>,
}

impl ImmediateTurn {
    async fn ended(&self) {
        let _closed = self.storing.clone().changed().await;
    }
}

type CallInTurn = (NotificationCall, Arc<ImmediateTurn>);

/// The calls that devices may know of, and inboxes not yet.
#[derive(Default)]
pub(super) struct UnstoredCalls(Mutex<HashMap<UserId, Vec<CallInTurn>>>);

impl UnstoredCalls {
    /// Must be called before the user's inbox is read, so that each call is in one of the two.
    pub(super) fn of(&self, user: &UserId) -> Vec<NotificationCall> {
        self.0.lock().get(user).into_iter().flatten().map(|(call, _)| call.clone()).collect()
    }

    /// Waits for the commands of the calls that a user has now.
    pub(super) async fn settle(&self, user: &UserId) {
        let calls = self.0.lock().get(user).cloned().unwrap_or_default();
        for (_, turn) in calls {
            turn.ended().await;
        }
    }

    fn list<'a>(&'a self, calls: &'a [UserCall], turn: &'a Arc<ImmediateTurn>) -> ListedCalls<'a> {
        let mut unstored = self.0.lock();
        for (user, call) in calls.iter().filter(|(_, call)| call.inbox == Switch::On) {
            unstored.entry(user.clone()).or_default().push((call.clone(), Arc::clone(turn)));
        }
        ListedCalls { unstored: self, calls, turn }
    }
}

/// Lists calls as unstored until it is dropped, also with its task.
struct ListedCalls<'a> {
    unstored: &'a UnstoredCalls,
    calls: &'a [UserCall],
    turn: &'a Arc<ImmediateTurn>,
}

impl Drop for ListedCalls<'_> {
    fn drop(&mut self) {
        let mut unstored = self.unstored.0.lock();
        for (user, _) in self.calls {
            let mut others = unstored.remove(user).unwrap_or_default();
            others.retain(|(_, turn)| !Arc::ptr_eq(turn, self.turn));
            if !others.is_empty() {
                unstored.insert(user.clone(), others);
            }
        }
    }
}

/// Whether a call of somebody who is offline may be sent before it is stored. Crowds take their turns in the queue.
pub(super) fn is_immediate(call: &NotificationCall, now_ms: u64) -> bool {
    call.ring == Ring::Now
        && matches!(call.subject, NotificationSubject::Room(_))
        && call.reason != NotificationReason::Everybody
        && now_ms.abs_diff(call.at_ms) <= EVENT_AGE_MS_MAX
}

impl NotificationsShared {
    /// Whether calls are sent before they are stored at present.
    pub(super) fn tries_immediate(&self) -> bool {
        self.has_immediate() && self.found_slow_at.lock().is_none_or(|at| at.elapsed() >= QUEUED_FOR)
    }

    /// Has calls sent, and stores them. Errors: some may be sent and not stored.
    pub(super) async fn send_and_store(&self, calls: Vec<UserCall>) -> Result<(), ClusterError> {
        if calls.is_empty() {
            return Ok(());
        }
        let (cluster, (_until_stored, storing)) = (&self.parts.cluster, watch::channel(()));
        let (before, after) = (SharedReaders::new(cluster), SharedReaders::new(cluster));
        let turn = Arc::new(ImmediateTurn { before, after, storing });
        let _listed = self.unstored.list(&calls, &turn);
        let (mut pushes, mut results) = (Vec::new(), Vec::new());
        for (user, call) in calls.iter().cloned() {
            let (reached, result) = oneshot::channel();
            pushes.push(ImmediatePush { user, call, reached, turn: Arc::clone(&turn) });
            results.push((result, None));
        }
        self.send_immediately(pushes);
        // The last one first: most others are done by then, and do not wake this task.
        let all_sent = async {
            for (result, reached) in results.iter_mut().rev() {
                *reached = result.await.ok();
            }
        };
        let is_late = timeout(SENT_WITHIN, all_sent).await.is_err();
        let (mut changes, mut queued) = (Vec::new(), Vec::new());
        for ((user, call), (mut result, reached)) in calls.iter().cloned().zip(results) {
            result.close();
            match reached.or_else(|| result.try_recv().ok()) {
                Some(devices) => changes.push((user, NotificationOp::Sent(Box::new(call), devices))),
                None => {
                    queued.push(((user.clone(), call.subject.clone()), call.reason));
                    changes.push((user, NotificationOp::Call(call)));
                }
            }
        }
        if is_late && queued.len() == calls.len() {
            *self.found_slow_at.lock() = Some(Instant::now());
        }
        self.change_all(changes).await?;
        calls.iter().for_each(|_| count(&self.counters.called));
        queued.into_iter().for_each(|(key, reason)| self.send_first(key, reason));
        Ok(())
    }

    /// Delivers a call that is not stored yet. The queue starts nothing about its subject meanwhile.
    pub(super) async fn deliver_immediately(
        self: &Arc<Self>,
        push: ImmediatePush,
    ) -> Result<(), ClusterError> {
        let (ImmediatePush { user, call, reached, turn }, cluster) = (push, &self.parts.cluster);
        let (row, before) =
            (call.queued(&user, Switch::Off), Causes::sharing(cluster, &user, &[], turn.before.clone()));
        let Some(attempt) = self.attempt(&before, &row, Some(&call)).await? else { return Ok(()) };
        let is_stored_as_sent =
            attempt.devices_showing(&call.entry()).is_some_and(move |devices| reached.send(devices).is_ok());
        turn.ended().await;
        let now = Causes::sharing(cluster, &user, &[], turn.after.clone());
        // A review may have come before the entry was stored.
        let mut reviewed = Ok(());
        if let Some(room) = call.subject.room()
            && !now.finds_the_same_as(&before, &call.by).await.unwrap_or(false)
        {
            reviewed = Box::pin(self.review_again(&now, &user, ReviewScope::Room(room))).await;
        }
        if !is_stored_as_sent {
            Box::pin(self.conclude(&row, attempt)).await?;
        }
        reviewed
    }
}
