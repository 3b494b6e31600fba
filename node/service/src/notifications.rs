//! Notifications: who is called, when, and how.
//!
//! The leader of a room's shard finds the people whom an event concerns (`concerned`, `follower`) and tells
//! their homes, the leaders of their shards. There one function decides (`decision`), and the state machine
//! stores what follows: an entry in the inbox, and a notification in a queue. The home works that queue off
//! (`queue`, `delivery`): open pages are asked first, then push services. What rings at once for somebody who is offline
//! is sent first, and stored with its result (`immediate`).
//!
//! One function says whether the cause of an entry or a notification still holds (`causes`). It is asked when something
//! may have ended one and when the user asks for the inbox (`review`), and when a notification is due (`due`).
//!
//! Both leaders store how far they are, so a new one goes on from there. It repeats what the one before did
//! last; the state machine drops repeats, and devices know them by their id. No message waits for any of this.
//!
//! Reading order: `push` (what goes to push services), `wire`, `decision`, `quiet_hours`, `concerned`,
//! `gathered`, `skipped_homes`, `crowds`, `held`, `follower`, `home_requests`, `home`, `pager`, `changes`, `focus`, `causes`,
//! `review`, `queue_cursor`, `queue`, `due`, `expired`, `delivery`, `immediate`, `destinations`, `text`, `peers`, `still_unread`.

mod account_text;
pub(crate) mod addresses;
mod causes;
mod changes;
mod concerned;
mod crowds;
mod decision;
mod delivery;
mod destinations;
mod device_limits;
mod due;
mod expired;
mod focus;
mod follower;
mod gathered;
mod held;
mod home;
mod home_requests;
mod immediate;
mod metrics;
mod pager;
mod peers;
mod push;
mod queue;
mod queue_cursor;
mod quiet_hours;
mod review;
mod skipped_homes;
pub(crate) mod still_unread;
mod text;
mod wire;

use std::collections::HashMap;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use madang_actors::connected_devices::Devices;
use madang_actors::frame_encoder::FrameEncoder;
use madang_actors::hot_rooms::HotRoomReporter;
use madang_actors::hub::Hubs;
use madang_actors::views::PageNotification;
use madang_cluster::{Cluster, ClusterError, Freshness, GrowingTable, ServiceId};
use madang_model::Since;
use madang_model::id::{RoomId, SessionId, UserId};
use madang_model::row::{InboxRow, NotificationReason, NotificationSubject, RoomClass};
use madang_supervision::TaskGuard;
use parking_lot::Mutex;
use tokio::sync::{Semaphore, mpsc};
use tokio::time::Instant;

use crate::unread_counts::SharedLogEnds;

use causes::Causes;
use changes::ChangePager;
use destinations::PushDestinations;
use focus::FocusTable;
use immediate::UnstoredCalls;
use metrics::NotificationCounters;
use pager::Pager;
use queue::QueueSignals;
use review::ReviewScope;
use wire::{NotificationRequest, UserNotice, UserReview};

pub use account_text::account_change_text;
pub use causes::InboxCause;
pub(crate) use expired::SessionExpiry;
pub use metrics::NotificationMetrics;
pub use push::{PushGateway, PushMessage, PushOutcome, PushText, PushWays, WebPushHost};
pub(crate) use review::is_too_old;

/// How long things take.
#[derive(Debug, Clone, Copy)]
pub struct NotificationOptions {
    /// After how long somebody is called who seemed to look at the room, unless they have read by then.
    pub later: Duration,
    /// How long a device that shows a room counts as looking after its last real input.
    pub focus: Duration,
    /// How long an open page may take to show a notification itself.
    pub page_answer: Duration,
    /// How often a notification is tried at a push service that fails.
    pub tries_max: u32,
    /// The most requests in flight for each way.
    pub requests_max: usize,
    /// The timeout of one request. A notification also waits so long for a place before it is postponed.
    pub timeout: Duration,
}

/// What notifications depend on.
pub struct NotificationParts {
    /// The cluster.
    pub cluster: Cluster,
    /// The connections of this node.
    pub hubs: Hubs,
    /// Which devices are connected.
    pub devices: Devices,
    /// Encodes what open pages get.
    pub encoder: Arc<dyn FrameEncoder>,
    /// Knows the hot rooms.
    pub heats: HotRoomReporter,
    /// The push services.
    pub gateway: Arc<dyn PushGateway>,
}

/// The notifications of a node. Clones share everything.
#[derive(Clone)]
pub struct Notifications(Arc<NotificationsShared>, Arc<Mutex<Option<TaskGuard>>>);

struct NotificationsShared {
    parts: NotificationParts,
    options: NotificationOptions,
    expiry: OnceLock<Box<dyn SessionExpiry>>,
    focus: FocusTable,
    unstored: UnstoredCalls,
    /// When push services were last too slow for calls that are not stored yet.
    found_slow_at: Mutex<Option<Instant>>,
    /// For each shard: wakes the task that works its queue off.
    queued: GrowingTable<QueueSignals>,
    /// For each shard: the changes that wait for a command.
    changes: GrowingTable<ChangePager>,
    /// The notifications that wait for a request to the other nodes. The result: the user's connected devices.
    to_show: Pager<PageNotification, Vec<SessionId>>,
    /// Who waits for the open pages of a user to show a notification, by its id.
    shown: Mutex<HashMap<(UserId, String), mpsc::UnboundedSender<SessionId>>>,
    /// For the number of unread messages that a notification shows.
    log_ends: SharedLogEnds,
    counters: NotificationCounters,
    /// Commands for single users take turns.
    turns: Semaphore,
    destinations: PushDestinations,
    started: Instant,
}

impl Notifications {
    /// Starts to call people. Must be called on a tokio runtime.
    pub fn start(parts: NotificationParts, options: NotificationOptions) -> Self {
        let cluster = parts.cluster.clone();
        let shared = Arc::new(NotificationsShared {
            options,
            expiry: OnceLock::new(),
            focus: FocusTable::default(),
            unstored: UnstoredCalls::default(),
            found_slow_at: Mutex::default(),
            queued: GrowingTable::default(),
            changes: GrowingTable::default(),
            to_show: Pager::default(),
            shown: Mutex::default(),
            log_ends: SharedLogEnds::default(),
            counters: NotificationCounters::default(),
            turns: Semaphore::new(1),
            destinations: PushDestinations::new(
                Arc::clone(&parts.gateway),
                options.requests_max,
                options.timeout,
            ),
            started: Instant::now(),
            parts,
        });
        cluster
            .serve(ServiceId::NOTIFICATIONS, Arc::new(peers::NotificationsForPeers(Arc::downgrade(&shared))));
        let (supervisor, weak) = (cluster.supervisor().clone(), Arc::downgrade(&shared));
        let tasks = cluster.known_shards().for_each(cluster.supervisor(), move |shard| {
            let shared = weak.upgrade()?;
            Some([
                supervisor
                    .start_on("notification follower", &shared, move |shared| follower::run(shared, shard)),
                supervisor.start_on("notification queue", &shared, move |shared| queue::run(shared, shard)),
            ])
        });
        Self(shared, Arc::new(Mutex::new(Some(tasks))))
    }

    /// Takes the rule for sessions. Until then notifications wait.
    pub(crate) fn set_expiry(&self, expiry: Box<dyn SessionExpiry>) {
        self.0.expiry.get_or_init(|| expiry);
    }

    /// Calls nobody any more. What is under way stays in the queues, for the nodes that lead next.
    pub fn stop(&self) {
        *self.1.lock() = None;
    }

    /// The push services.
    pub fn gateway(&self) -> &dyn PushGateway {
        &*self.0.parts.gateway
    }

    /// A device shows this room, and its user has just done something there; `None`: it shows none.
    pub fn focus(&self, user: &UserId, session: SessionId, room: Option<RoomId>) {
        let now_ms = self.0.parts.cluster.now_ms();
        let lease_ms = u64::try_from(self.0.options.focus.as_millis()).unwrap_or(u64::MAX);
        self.0.focus.set(user, session, room, (now_ms, now_ms.saturating_add(lease_ms)));
    }

    /// Something that is in no room's log concerns a user. If this is lost, nobody repeats it.
    pub(crate) async fn concern(
        &self,
        to: &UserId,
        subject: NotificationSubject,
        reason: NotificationReason,
        by: &UserId,
    ) {
        let cluster = &self.0.parts.cluster;
        if !cluster.supports(Since::Notifications) {
            return;
        }
        let (to, by, at_ms) = (to.clone(), by.clone(), cluster.now_ms());
        let home = cluster.slots().of_user(&to);
        let notice =
            UserNotice { to, subject, reason, by, seq: 0, at_ms, is_hot: false, class: RoomClass::default() };
        if let Err(error) = self.0.ask_home(home, NotificationRequest::Take(Vec::new(), vec![notice])).await {
            tracing::debug!(%error, "a user is not told what concerns them");
        }
    }

    /// Waits until a user's inbox has all that the user's devices were notified of, unless the home does not respond.
    pub(crate) async fn settle(&self, user: &UserId) {
        self.0.settle_at_home(user).await;
    }

    /// The entries of a user's inbox as they are today. What has ended is also taken back for good.
    pub(crate) async fn reviewed(
        &self,
        user: &UserId,
        inbox: &InboxRow,
    ) -> Result<(Vec<InboxCause>, Freshness), ClusterError> {
        let causes = Causes::new(&self.0.parts.cluster, user, &[]);
        let (entries, corrections) = self.0.review(&causes, (user, inbox), ReviewScope::All).await?;
        if let Err(error) = self.0.correct(user, corrections).await {
            tracing::debug!(%error, "an inbox is corrected later");
        }
        Ok((entries, if causes.has_missed_shard() { Freshness::Stale } else { Freshness::Current }))
    }

    /// Something that is in no log may have ended causes for a user in a room.
    pub(crate) async fn review_room(&self, user: &UserId, room: RoomId) {
        let home = self.0.parts.cluster.slots().of_user(user);
        let review = UserReview { user: user.clone(), room: Some(room), read: Vec::new(), by: None };
        if self.0.corrects()
            && let Err(error) = self.0.ask_home(home, NotificationRequest::Review(vec![review])).await
        {
            tracing::debug!(%error, "an inbox is corrected later");
        }
    }

    /// An open page showed a notification itself.
    pub async fn shown(&self, user: &UserId, session: SessionId, id: String) {
        self.0.page_showed(user, session, id).await;
    }

    /// Takes a snapshot of the counters.
    pub fn metrics(&self) -> NotificationMetrics {
        self.0.counters.read()
    }
}
