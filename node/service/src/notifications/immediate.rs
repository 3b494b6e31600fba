//! Sends a notification before it is stored, if its user is offline and it rings at once. One command then stores it with its
//! result, and it never enters the queue. One that fails or takes longer is queued, and its attempt counts as the first.
//!
//! Invariant: a home responds only when all calls are stored in one of these ways. Until then the position of the room's shard
//! stays before their events. So a failure repeats such a notification, with the same id, and does not lose it.

use std::collections::HashMap;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use madang_cluster::{CalleeSettings, ClusterError};
use madang_model::id::{SessionId, UserId};
use madang_model::row::{NotificationReason, NotificationSubject, Switch};
use madang_rules::command::{NotificationCall, NotificationOp, Ring};
use madang_rules::fault_switch::FaultSwitch;
use parking_lot::Mutex;
use tokio::sync::{oneshot, watch};
use tokio::time::{Instant, timeout_at};

use super::NotificationsShared;
use super::causes::{Causes, SharedReaders};
use super::home::UserCall;
use super::metrics::count;
use super::review::ReviewScope;

/// How long the calls of one request wait for their push services. The next events of the room's shard wait with them.
const SENT_WITHIN: Duration = Duration::from_millis(250);
/// How long a result waits for others, to share their command. Only a notification that is stored can be withdrawn by the next
/// leader, so none waits for a slower push service.
const STORED_WITHIN: Duration = Duration::from_millis(10);
/// If no call of a request was sent in time, calls are queued for so long.
const QUEUED_FOR: Duration = Duration::from_secs(3);
/// A call that has waited longer since its user's settings were read reads them again.
const SETTINGS_HOLD: Duration = Duration::from_millis(100);
/// An older event comes from a follower that is behind, and must not wait for push services.
const EVENT_AGE_MS_MAX: u64 = 2_500;

/// A call that is to be sent before it is stored. If it is dropped, it is queued.
pub(super) struct ImmediatePush {
    pub(super) user: UserId,
    pub(super) call: NotificationCall,
    callee: CalleeSettings,
    /// Takes the devices that have it. Closed once the call is queued instead.
    pub(super) reached: oneshot::Sender<Vec<SessionId>>,
    /// Closed if its command fails.
    stored: oneshot::Receiver<()>,
    turn: Arc<ImmediateTurn>,
}

/// The other end of an [`ImmediatePush`].
struct AwaitedPush<'a> {
    listed: ListedCall<'a>,
    result: oneshot::Receiver<Vec<SessionId>>,
    reached: Option<Vec<SessionId>>,
    stored: oneshot::Sender<()>,
}

impl AwaitedPush<'_> {
    /// Returns whether it has a result, or will get none.
    fn take_result(&mut self) -> bool {
        self.reached = self.reached.take().or_else(|| self.result.try_recv().ok());
        self.result.is_terminated()
    }
}

/// What the calls of one request share.
struct ImmediateTurn {
    /// For their decisions.
    readers: SharedReaders,
    read_at: Instant,
    /// Closed when their commands have ended.
    storing: watch::Receiver<()>,
    /// Whether a review of one of their users has come too early to find the call.
    missed_review: AtomicBool,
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

    /// Has the calls that a user has now reviewed once they are stored. Must be called before a review makes its reader.
    pub(super) fn note_review(&self, user: &UserId) {
        for (_, turn) in self.0.lock().get(user).into_iter().flatten() {
            turn.missed_review.store(true, Ordering::SeqCst);
        }
    }

    /// Waits for the commands of the inbox entries that a user has now.
    pub(super) async fn settle(&self, user: &UserId) {
        let calls = self.0.lock().get(user).cloned().unwrap_or_default();
        for (_, turn) in calls.into_iter().filter(|(call, _)| call.inbox == Switch::On) {
            let _closed = turn.storing.clone().changed().await;
        }
    }

    fn list<'a>(&'a self, (user, call, _): &'a UserCall, turn: &'a Arc<ImmediateTurn>) -> ListedCall<'a> {
        self.0.lock().entry(user.clone()).or_default().push((call.clone(), Arc::clone(turn)));
        ListedCall { unstored: self, user, call, turn }
    }
}

/// Lists a call as unstored until it is dropped, also with its task.
struct ListedCall<'a> {
    unstored: &'a UnstoredCalls,
    user: &'a UserId,
    call: &'a NotificationCall,
    turn: &'a Arc<ImmediateTurn>,
}

impl Drop for ListedCall<'_> {
    fn drop(&mut self) {
        let mut unstored = self.unstored.0.lock();
        let mut others = unstored.remove(self.user).unwrap_or_default();
        others.retain(|(call, turn)| !Arc::ptr_eq(turn, self.turn) || call != self.call);
        if !others.is_empty() {
            unstored.insert(self.user.clone(), others);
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

    /// Has calls sent whose settings were read at `read_at`, and stores them. Errors: some may be sent and not stored.
    pub(super) async fn send_and_store(
        &self,
        calls: Vec<UserCall>,
        read_at: Instant,
    ) -> Result<(), ClusterError> {
        if calls.is_empty() {
            return Ok(());
        }
        let (cluster, (_until_stored, storing)) = (&self.parts.cluster, watch::channel(()));
        let (readers, missed_review) = (SharedReaders::new(cluster), AtomicBool::new(false));
        let turn = Arc::new(ImmediateTurn { readers, read_at, storing, missed_review });
        let (mut pushes, mut awaited) = (Vec::new(), Vec::new());
        for one in &calls {
            let ((user, call, callee), listed) = (one.clone(), self.unstored.list(one, &turn));
            let ((reached, result), (tell_stored, stored)) = (oneshot::channel(), oneshot::channel());
            pushes.push(ImmediatePush { user, call, callee, reached, stored, turn: Arc::clone(&turn) });
            awaited.push(AwaitedPush { listed, result, reached: None, stored: tell_stored });
        }
        if cluster.fault_switch() == FaultSwitch::SentUnlisted {
            self.unstored.0.lock().clear();
        }
        self.send_immediately(pushes);
        let (late_at, mut is_any_sent) = (Instant::now() + SENT_WITHIN, false);
        let (mut commands, mut all_stored) = (FuturesUnordered::new(), Ok(()));
        while !awaited.is_empty() {
            let mut next = pin!(self.next_results(&mut awaited, late_at));
            let ended = loop {
                tokio::select! {
                    biased;
                    Some(stored) = commands.next() => all_stored = all_stored.and(stored),
                    ended = &mut next => break ended,
                }
            };
            is_any_sent |= ended.iter().any(|push| push.reached.is_some());
            commands.extend((!ended.is_empty()).then(|| self.store_results(ended)));
        }
        if !is_any_sent && Instant::now() >= late_at {
            *self.found_slow_at.lock() = Some(Instant::now());
        }
        while let Some(stored) = commands.next().await {
            all_stored = all_stored.and(stored);
        }
        all_stored
    }

    /// Takes out the calls that have a result after [`STORED_WITHIN`]. From `late_at` on it takes all.
    async fn next_results<'a>(
        &self,
        awaited: &mut Vec<AwaitedPush<'a>>,
        late_at: Instant,
    ) -> Vec<AwaitedPush<'a>> {
        let until = match self.parts.cluster.fault_switch() {
            FaultSwitch::SentWaitsForSlowest => late_at,
            _ => late_at.min(Instant::now() + STORED_WITHIN),
        };
        // The last one first: most others are done by then, and do not wake this task.
        let all_sent = async {
            for push in awaited.iter_mut().rev() {
                push.reached = (&mut push.result).await.ok();
            }
        };
        if timeout_at(until, all_sent).await.is_err() && until == late_at {
            awaited.iter_mut().for_each(|push| push.result.close());
        }
        awaited.extract_if(.., AwaitedPush::take_result).collect()
    }

    /// Stores calls as sent, and queues those that have not reached their devices.
    async fn store_results(&self, ended: Vec<AwaitedPush<'_>>) -> Result<(), ClusterError> {
        let mut changes = Vec::with_capacity(ended.len());
        for AwaitedPush { listed, reached, .. } in &ended {
            let op = match reached {
                Some(devices) => NotificationOp::Sent(Box::new(listed.call.clone()), devices.clone()),
                None => self.call_op(listed.call),
            };
            changes.push((listed.user.clone(), op));
        }
        self.change_all(changes).await?;
        for AwaitedPush { listed, reached, stored, .. } in ended {
            count(&self.counters.called);
            if reached.is_none() {
                self.send_first((listed.user.clone(), listed.call.subject.clone()), listed.call.reason);
            }
            // Its delivery may never have begun.
            let _ = stored.send(());
        }
        Ok(())
    }

    /// Delivers a call that is not stored yet. The queue starts nothing about its subject meanwhile.
    pub(super) async fn deliver_immediately(
        self: &Arc<Self>,
        push: ImmediatePush,
    ) -> Result<(), ClusterError> {
        let (ImmediatePush { user, call, callee, reached, stored, turn }, cluster) =
            (push, &self.parts.cluster);
        let (row, causes) =
            (call.queued(&user, Switch::Off), Causes::sharing(cluster, &user, &[], turn.readers.clone()));
        let callee = (turn.read_at.elapsed() <= SETTINGS_HOLD).then_some(callee);
        let Some(attempt) = self.attempt(&causes, &row, Some(&call), callee).await? else { return Ok(()) };
        let devices = attempt.devices_showing(&call.entry());
        let is_shown = devices.is_some();
        let is_stored_as_sent = devices.is_some_and(move |devices| reached.send(devices).is_ok());
        // Whatever ends a cause after the decision asks the leader of the user's shard for a review.
        let holds = stored.await.is_ok()
            && is_shown
            && !turn.missed_review.load(Ordering::SeqCst)
            && self.leads(cluster.slots().of_user(&user));
        let mut reviewed = Ok(());
        if let Some(room) = call.subject.room()
            && !holds
            && cluster.fault_switch() != FaultSwitch::SentUnreviewed
        {
            reviewed = Box::pin(self.review_again(&user, ReviewScope::Room(room))).await;
        }
        if !is_stored_as_sent {
            Box::pin(self.conclude(&row, attempt)).await?;
        }
        reviewed
    }
}
