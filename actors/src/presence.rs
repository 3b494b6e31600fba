//! Presence: which users are online. Each user has a *home*, the node that leads the user's shard. There one
//! small actor for each user with a pending change combines all devices on all nodes into online, idle or
//! offline, and ignores short absences. All these actors run on one thread of their own.
//!
//! Nodes report their connected users to the homes, and the homes publish in every node's *table* what others
//! may see. Between two nodes this is one stream of bounded portions in each direction, for all shards
//! (`node_exchange`). Reads are served from the table. For pushes, the home looks up who sees a change, and sends
//! it to their nodes (`announcer`). A gateway has no tables, and gets only these changes (`queues`).
//!
//! Nobody goes offline because a home moves. The tables keep what the old home published until the new one is
//! *settled*: every reachable node has reported, and the grace period has passed. The users of an unreachable
//! node keep their state for the grace period, which is the node's lease.
//!
//! To the users of a shard that is split off, the split is such a move: every node gives their updates to a table
//! of its own, the old home forgets them, and the first leader of the new shard starts their next home. A message
//! says how many shards its sender knows, so no receiver takes a list of half a shard for the whole.
//!
//! Connections are recorded at once in `connected_users`, and reports of other nodes in the home. The actors
//! only get a message to check them. So a lost or repeated message is harmless, and a failed registry is
//! replaced by one that checks every user.
//!
//! With presence switched off, only `connected_users` exists: no thread, no task, no message.
//!
//! Reading order: [`VisiblePresence`] (what others see), `connected_users` (the connections to this node), `home`
//! (what a home knows), `machine` (the decisions for one user), `last_active`, `table` (what the homes publish). Between nodes:
//! `observed`, `wire`, `outgoing_updates`, `node_exchange`. Both together: `shared_state`, `homes`, `queues`. The
//! actors: `mailbox`, `actor`. For the listeners: `pending_notices`, `announcements`, `listeners`, `announcer`.

pub(crate) mod handle_state;
pub use crate::session::views::{Attention, Availability, VisiblePresence};

mod connected_users;
pub(crate) use connected_users::ConnectedUsers;

mod home;
mod last_active;
mod machine;
mod table;

mod observed;
mod outgoing_updates;
mod wire;

mod homes;
mod node_exchange;
mod peer_requests;
mod queues;
mod shared_state;

mod actor;
mod mailbox;
mod thread;

mod announcements;
mod announcer;
mod listeners;
mod pending_notices;
pub(crate) use announcer::Announcer;

#[cfg(test)]
mod home_tests;
#[cfg(test)]
mod machine_tests;
#[cfg(test)]
mod queues_tests;
#[cfg(test)]
mod split_tests;
#[cfg(test)]
mod table_tests;
#[cfg(test)]
mod tests;

use std::io;
use std::sync::{Arc, Weak};
use std::time::Duration;

use madang_cluster::ServiceId;
use madang_model::id::{SessionId, ShardId, UserId};
use parking_lot::Mutex;

use crate::presence::handle_state::PresenceShared;
use crate::runtime::cluster_port::ClusterPort;
use crate::runtime::options::{OnOff, PresenceOptions};
use actor::start_registry;
use connected_users::PresenceChanged;
use listeners::ListenersForPeers;
use mailbox::CheckReason;
use peer_requests::PresenceForPeers;
use shared_state::PresenceCore;
use thread::PresenceThread;
use wire::PresenceUpdate;

/// How often devices are checked for inactivity.
const SWEEP_EVERY: Duration = Duration::from_secs(5);
/// How long after `idle_after_ms` a report of activity is kept: by then every other device has been noticed as idle or lost.
const REPORT_MARGIN_MS: u64 = 120_000;
/// How often a data node with `only_watched` compares its tables with its votes.
const REVIEW_EVERY: Duration = Duration::from_millis(250);

/// The handle of presence. Clones share it.
#[derive(Clone)]
pub struct PresenceHandle {
    connected_users: ConnectedUsers,
    /// `None`: presence is switched off.
    inner: Option<Arc<PresenceShared>>,
    /// Its task owns it. The reference is weak, because it holds the dispatchers, which hold this handle.
    announcer: Weak<Announcer>,
}

impl PresenceHandle {
    /// Only records who is connected to this node.
    pub(crate) fn off(connected_users: ConnectedUsers) -> Self {
        Self { connected_users, inner: None, announcer: Weak::new() }
    }

    /// Starts the presence thread, and the exchange with other nodes on the current runtime. Errors: the
    /// system cannot start a thread.
    pub(crate) fn start(
        cluster: Arc<dyn ClusterPort>,
        connected_users: ConnectedUsers,
        announcer: Announcer,
        options: PresenceOptions,
    ) -> io::Result<Self> {
        let core = Arc::new(PresenceCore::new(cluster.clone(), connected_users.clone(), options));
        core.review_tables();
        let thread = PresenceThread::start()?;
        let registry = Mutex::new(start_registry(&thread, &core));
        let inner =
            Arc::new(PresenceShared { core: core.clone(), thread, registry, tasks: Mutex::default() });
        cluster.serve(ServiceId::PRESENCE, Arc::new(PresenceForPeers(Arc::downgrade(&inner))));
        cluster.serve(ServiceId::PRESENCE_LISTENERS, Arc::new(ListenersForPeers(Arc::downgrade(&core))));
        let supervisor = cluster.supervisor();
        let announcer = Arc::new(announcer);
        let weak_announcer = Arc::downgrade(&announcer);
        let mut tasks = vec![
            supervisor.start_on("last activity", &inner.core, last_active::store_activity),
            homes::follow_links(&inner),
            homes::follow_shards(&inner),
            supervisor.start("presence notices", move || announcer.clone().run(core.clone())),
            supervisor.start_on("idle devices", &inner, sweep),
        ];
        if inner.core.options.only_watched == OnOff::On && !cluster.is_gateway() {
            tasks.push(supervisor.start_on("presence tables", &inner, follow_votes));
        }
        *inner.tasks.lock() = tasks;
        Ok(Self { connected_users, inner: Some(inner), announcer: weak_announcer })
    }

    /// Changes [`PresenceOptions::to_contacts`].
    pub fn set_to_contacts(&self, switch: OnOff) {
        if let Some(inner) = &self.inner {
            *inner.core.to_contacts.lock() = switch;
        }
    }

    /// Announces a deleted user as offline, and returns once the user's rooms and contacts are read. The announcement of the
    /// user's entry alone could come after they are removed, and reach nobody.
    pub async fn announce_deleted(&self, user: &UserId) {
        if let (Some(inner), Some(announcer)) = (&self.inner, self.announcer.upgrade()) {
            announcer.announce_deleted(&inner.core, user).await;
        }
    }

    /// Stores when the users of this node were last active, because it stops. What is not done within `limit` is lost.
    pub async fn store_last_active(&self, limit: Duration) {
        if let Some(inner) = &self.inner
            && tokio::time::timeout(limit, inner.core.store_all_activity()).await.is_err()
        {
            tracing::debug!("the last activity of some users is not stored: the node is stopping");
        }
    }

    /// Stops the exchange with other nodes.
    pub(crate) fn stop(&self) {
        if let Some(inner) = &self.inner {
            inner.tasks.lock().clear();
            inner.core.exchange.stop();
        }
    }

    /// A user's session got a connection. Call it before the user's rooms are read, so that no change of them
    /// is missed in between.
    pub fn opened(&self, user: &UserId, session: SessionId) {
        self.report_if(self.connected_users.enter(user, session, self.now_ms()), user);
    }

    /// Like [`opened`](Self::opened), for a long poll that continues an earlier one: the session keeps its state.
    pub fn resumed(&self, user: &UserId, session: SessionId) {
        self.report_if(self.connected_users.resume(user, session, self.now_ms()), user);
    }

    /// A connection of a user's session was closed. Each connection ends with one call of this or of [`lost`](Self::lost).
    pub fn closed(&self, user: &UserId, session: SessionId) {
        self.lost(user, session, 0);
    }

    /// A connection of a user's session was given up, after its client had been silent for `silent_ms`.
    pub fn lost(&self, user: &UserId, session: SessionId, silent_ms: u64) {
        if self.inner.is_some() {
            self.connected_users.depart(user, session, silent_ms, self.now_ms());
        }
        self.report_if(self.connected_users.leave(user, session, self.now_ms()), user);
    }

    /// A session was active. This takes a short lock, and sends nothing unless the user was idle.
    pub fn active(&self, user: &UserId, session: SessionId) {
        if self.inner.is_some() {
            self.report_if(self.connected_users.active(user, session, self.now_ms()), user);
        }
    }

    /// A session reports whether its user is active. The session may be connected to another node.
    pub fn attend(&self, user: &UserId, session: SessionId, attention: Attention) {
        let Some(inner) = &self.inner else { return };
        match inner.core.attend(user, session, attention) {
            PresenceChanged::Yes => inner.report(user),
            PresenceChanged::No => {}
            PresenceChanged::Unknown => {
                for node in inner.core.cluster.client_nodes() {
                    let core = inner.core.clone();
                    let news = PresenceUpdate::Attend(user.clone(), session, attention);
                    tokio::spawn(async move {
                        // If this is lost, the session's next report replaces it.
                        let _ = node_exchange::send_updates(&core, node, vec![news]).await;
                    });
                }
            }
        }
    }

    /// What others see of these users, in their order; `None`: offline. With presence switched off, all are
    /// offline.
    pub async fn shown(&self, users: &[UserId]) -> Vec<Option<VisiblePresence>> {
        match &self.inner {
            Some(inner) => inner.core.read(users).await,
            None => vec![None; users.len()],
        }
    }

    /// The other nodes to which a user is connected. `None`: this node does not know, because it is not the user's home,
    /// has only just become it, or has presence switched off.
    pub fn other_nodes_of(&self, user: &UserId) -> Option<Vec<u64>> {
        let core = &self.inner.as_ref()?.core;
        let slots = core.slots();
        core.shard(slots.of_user(user))?.home.lock().as_ref()?.other_nodes_of(user)
    }

    /// Whether presence is switched on.
    pub fn is_on(&self) -> bool {
        self.inner.is_some()
    }

    /// The user changed their presence settings, according to the feed of the user's shard.
    pub(crate) fn row_changed(&self, user: &UserId) {
        if let Some(inner) = &self.inner
            && inner.core.seen(user).is_some()
        {
            inner.check(user.clone(), CheckReason::Row);
        }
    }

    /// A user blocked or unblocked another one.
    pub(crate) fn block_changed(&self, user: &UserId, other: &UserId) {
        if let Some(inner) = &self.inner {
            inner.core.block_changed(user, other);
        }
    }

    /// A feed was interrupted, so the changes that its source passes on may have been missed.
    pub(crate) fn feed_continued(&self) {
        if let Some(inner) = &self.inner {
            inner.core.send_missing_tables();
            inner.core.queues.repeat_here_soon();
        }
    }

    /// The feed of this shard has skipped. So changes of presence settings may have been missed, and the changes that
    /// the feed's source passes on.
    pub(crate) fn rows_may_have_changed(&self, shard: ShardId) {
        let Some(inner) = &self.inner else { return };
        inner.core.send_missing_tables();
        inner.core.queues.repeat_here_soon();
        let Some(shard) = inner.core.shard(shard) else { return };
        let users: Vec<UserId> = match &*shard.home.lock() {
            Some(home) => home.users().cloned().collect(),
            None => Vec::new(),
        };
        users.into_iter().for_each(|user| inner.check(user, CheckReason::Row));
    }

    fn report_if(&self, changed: PresenceChanged, user: &UserId) {
        if let (PresenceChanged::Yes, Some(inner)) = (changed, &self.inner) {
            inner.report(user);
        }
    }

    fn now_ms(&self) -> u64 {
        self.inner.as_ref().map_or(0, |inner| inner.core.now_ms())
    }
}

/// Checks devices for inactivity, as long as presence exists.
async fn sweep(inner: Weak<PresenceShared>) {
    loop {
        let Some(every) = inner.upgrade().map(|inner| inner.core.options.idle_after_ms / 4) else { return };
        tokio::time::sleep(Duration::from_millis(every.max(1)).min(SWEEP_EVERY)).await;
        let Some(inner) = inner.upgrade() else { return };
        let now_ms = inner.core.now_ms();
        inner.core.connected_users.sweep(now_ms).iter().for_each(|user| inner.report(user));
        let kept_ms = inner.core.options.idle_after_ms.saturating_add(REPORT_MARGIN_MS);
        inner.core.activity_reports.lock().prune(now_ms.saturating_sub(kept_ms));
    }
}

/// Keeps the tables of the shards in which this node votes, as long as presence exists.
async fn follow_votes(inner: Weak<PresenceShared>) {
    loop {
        tokio::time::sleep(REVIEW_EVERY).await;
        let Some(inner) = inner.upgrade() else { return };
        inner.core.review_tables();
    }
}
