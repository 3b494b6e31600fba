//! Notifications: who is notified, when, and how. `ARCHITECTURE.md` has the way of a notification.
//!
//! Four folders follow it. Each imports only from those after it:
//!
//! - `fan_out`, at the leader of a room's shard: whom an event concerns.
//! - `notifier`, at the leader of a user's shard, the *home*: whether and when the user is notified, and what is stored.
//! - `delivery`: how it reaches open pages and push services.
//! - `content`: whether its cause still holds, and what its text is.
//!
//! `record` remembers at the home why each notification was sent or not.
//!
//! Both leaders store how far they are, so a new one goes on from there. It repeats what the one before did
//! last; the state machine drops repeats, and devices know them by their id. No message waits for any of this.

mod actor_task;
mod coalescer;
mod content;
mod delivery;
mod fan_out;
mod metrics;
mod notifier;
mod options;
mod peers;
mod record;
mod start;
mod wire;

use std::sync::Arc;

use madang_cluster::{ClusterError, Freshness};
use madang_model::id::{RoomId, SessionId, UserId};
use madang_model::row::{InboxRow, NotificationReason, NotificationSubject, PushDevice};
use madang_supervision::TaskGuard;
use madang_system::WorkClass;
use parking_lot::Mutex;

use fan_out::FanOutParts;
use notifier::{NotifierParts, UserHomes};
use start::{CommonParts, start_actors};

pub use content::{PushText, account_change_text};
pub(crate) use delivery::addresses;
pub use delivery::{PushGateway, PushMessage, PushOutcome, PushWays, WebPushHost};
pub(crate) use fan_out::still_unread;
pub use metrics::NotificationMetrics;
pub(crate) use notifier::{SessionExpiry, is_too_old};
pub use options::NotificationOptions;
pub use start::NotificationParts;
pub use wire::InboxCause;
pub(crate) use wire::{RecordedNotification, RecordedResult, TestPushEnd, UserRecord};

/// The notifications of a node. Clones share everything.
#[derive(Clone)]
pub struct Notifications(Arc<RunningNotifications>);

struct RunningNotifications {
    homes: UserHomes,
    fan_outs: Arc<FanOutParts>,
    notifiers: Arc<NotifierParts>,
    gateway: Arc<dyn PushGateway>,
    /// `None`: they have stopped.
    actors: Mutex<Option<TaskGuard>>,
}

impl Notifications {
    /// Starts to notify people. Must be called on a tokio runtime.
    pub fn start(parts: NotificationParts, options: NotificationOptions) -> Self {
        let common = CommonParts::new(&parts, options);
        let homes = common.serve();
        let notifiers = Arc::new(common.for_notifiers());
        let fan_outs = Arc::new(common.for_fan_outs(parts.heats, homes.clone()));
        let actors = WorkClass::Urgent.start(|| start_actors(&parts.cluster, &fan_outs, &notifiers));
        let actors = Mutex::new(Some(actors));
        Self(Arc::new(RunningNotifications { homes, fan_outs, notifiers, gateway: parts.gateway, actors }))
    }

    /// Takes the rule for sessions. Until then notifications wait.
    pub(crate) fn set_expiry(&self, expiry: Box<dyn SessionExpiry>) {
        self.0.notifiers.attempts.expiry.get_or_init(|| expiry);
    }

    /// Notifies nobody any more. What is under way stays in the queues, for the nodes that lead next.
    pub async fn stop(&self) {
        self.0.fan_outs.finish().await;
        *self.0.actors.lock() = None;
    }

    /// The push services.
    pub fn gateway(&self) -> &dyn PushGateway {
        &*self.0.gateway
    }

    /// A device shows this room, and its user has just done something there; `None`: it shows none.
    pub async fn focus(&self, user: &UserId, session: SessionId, room: Option<RoomId>) {
        self.0.homes.focus(user, session, room).await;
    }

    /// Something that is in no room's log concerns a user. If this is lost, nobody repeats it.
    pub(crate) async fn concern(
        &self,
        to: &UserId,
        subject: NotificationSubject,
        reason: NotificationReason,
        by: &UserId,
    ) {
        self.0.homes.concern(to, subject, reason, by).await;
    }

    /// Waits until a user's inbox has all that the user's devices were notified of, unless the home does not respond.
    pub(crate) async fn settle(&self, user: &UserId) {
        self.0.homes.settle(user).await;
    }

    /// The entries of a user's inbox as they are today. What has ended is also taken back for good.
    pub(crate) async fn reviewed(
        &self,
        user: &UserId,
        inbox: &InboxRow,
    ) -> Result<(Vec<InboxCause>, Freshness), ClusterError> {
        self.0.notifiers.reviewer.review_inbox(user, inbox).await
    }

    /// Something that is in no log may have ended causes for a user in a room.
    pub(crate) async fn review_room(&self, user: &UserId, room: RoomId) {
        self.0.homes.review_room(user, room).await;
    }

    /// An open page showed a notification itself.
    pub async fn shown(&self, user: &UserId, session: SessionId, id: String) {
        self.0.homes.page_showed(user, session, id).await;
    }

    /// Why a user's last notifications were sent or not. `None`: the home does not respond, or its release keeps no record.
    pub(crate) async fn record(&self, user: &UserId) -> Option<UserRecord> {
        self.0.homes.record(user).await
    }

    /// Sends a test push to these devices of a user.
    pub(crate) async fn test(
        &self,
        user: &UserId,
        devices: Vec<PushDevice>,
    ) -> Result<TestPushEnd, ClusterError> {
        self.0.homes.test(user, devices).await
    }

    /// Drops what this node has recorded for a deleted account.
    pub(crate) fn forget(&self, user: &UserId) {
        self.0.notifiers.attempts.records.forget(user);
    }

    /// Takes a snapshot of the counters.
    pub fn metrics(&self) -> NotificationMetrics {
        let now_ms = self.0.notifiers.cluster.now_ms();
        let longest_ms = self.failing_services().into_iter().map(|(_, age_ms)| age_ms).max();
        self.0.notifiers.counters.read(longest_ms.map(|age_ms| now_ms.saturating_sub(age_ms)))
    }

    /// The age of the oldest work that waits for the threads of a class; 0: there is none.
    pub(crate) fn lag_ms(&self, class: WorkClass) -> u64 {
        let oldest_ms = self.0.notifiers.counters.oldest_of(class);
        oldest_ms.map_or(0, |at_ms| self.0.notifiers.cluster.now_ms().saturating_sub(at_ms))
    }

    /// The push services whose last requests from this node have all failed, and for how many milliseconds.
    pub fn failing_services(&self) -> Vec<(String, u64)> {
        let failing = self.0.notifiers.destinations.failing().into_iter();
        failing.map(|(name, age)| (name, u64::try_from(age.as_millis()).unwrap_or(u64::MAX))).collect()
    }
}
