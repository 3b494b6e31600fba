//! The state that the parts of presence share on one node: connected users, the homes on this node, the
//! tables of all shards, and the pending updates for other nodes and for listeners here.
//!
//! Lock order: the map of shards before a home or a table, and a home before the connected users. No lock is taken
//! while a table's is held.

use std::sync::Arc;
use std::time::{Duration, Instant};

use futures_util::FutureExt;
use madang_cluster::GrowingTable;
use madang_model::id::{SessionId, ShardId, UserId};
use madang_model::row::{PresenceRow, Visibility};
use madang_rules::command::{AccountOp, Op, PresenceOp};
use madang_rules::slots::SlotMap;
use parking_lot::{Mutex, RecursiveRwLock, RecursiveRwLockReadGuard};

use super::announcements::{AnnouncedBy, Announcements};
use super::connected_users::{ConnectedUsers, PresenceChanged};
use super::home::{PresenceHome, SightingSource};
use super::last_active::ActivityReports;
use super::machine::HomeView;
use super::node_exchange::Exchange;
use super::observed::ChangeKind;
use super::outgoing_updates::Topic;
use super::pending_notices::PendingNotices;
use super::queues::PresenceQueues;
use super::table::{AcceptedHome, PresenceTable};
use crate::runtime::cluster_port::ClusterPort;
use crate::runtime::options::{OnOff, PresenceOptions};
use crate::session::views::{Attention, Availability, VisiblePresence};

/// How often a reader checks whether a table is complete.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// How long a reader waits for that.
const WHOLE_WITHIN: Duration = Duration::from_secs(2);

/// The state that the parts of presence share on one node.
pub(crate) struct PresenceCore {
    pub(super) cluster: Arc<dyn ClusterPort>,
    pub(super) connected_users: ConnectedUsers,
    pub(super) options: PresenceOptions,
    /// [`PresenceOptions::to_contacts`] as it is now.
    pub(super) to_contacts: Mutex<OnOff>,
    pub(super) exchange: Exchange,
    /// What the tables have for the listeners here.
    pub(super) pending_notices: PendingNotices,
    pub(super) queues: PresenceQueues,
    /// Locked before the pending notices.
    pub(super) announcements: Mutex<Announcements>,
    /// No lock is taken while this one is held.
    pub(super) activity_reports: Mutex<ActivityReports>,
    /// The map by which users are in `shards`. It follows the cluster's.
    slots: RecursiveRwLock<SlotMap>,
    shards: GrowingTable<PresenceShard>,
    began: Instant,
}

/// One shard on this node.
#[derive(Default)]
pub(super) struct PresenceShard {
    /// The shard's home, if it is on this node.
    pub(super) home: Mutex<Option<PresenceHome>>,
    /// What the shard's homes have published.
    pub(super) table: Mutex<PresenceTable>,
}

impl PresenceCore {
    pub(super) fn new(
        cluster: Arc<dyn ClusterPort>,
        connected_users: ConnectedUsers,
        options: PresenceOptions,
    ) -> Self {
        let slots = cluster.slots();
        let shards = GrowingTable::default();
        for id in slots.all() {
            shards.get_or(id.0, PresenceShard::default);
        }
        Self {
            cluster,
            connected_users,
            options,
            to_contacts: Mutex::new(options.to_contacts),
            exchange: Exchange::default(),
            pending_notices: PendingNotices::default(),
            queues: PresenceQueues::default(),
            announcements: Mutex::default(),
            activity_reports: Mutex::default(),
            slots: RecursiveRwLock::new(slots),
            shards,
            began: Instant::now(),
        }
    }

    /// Milliseconds since presence started on this node. Only comparable on this node.
    pub(super) fn now_ms(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    /// `user` blocked or unblocked `other`. `other` is notified in the same way as of changes, so that neither overtakes the other.
    pub(super) fn block_changed(&self, user: &UserId, other: &UserId) {
        self.queues.pending.add_block(user, other);
    }

    /// The shard that has the user's rows.
    pub(super) fn shard_of(&self, user: &UserId) -> ShardId {
        self.cluster.slots().of_user(user)
    }

    /// The map by which users are on tables and in homes. No shard is split here while it is held.
    pub(super) fn slots(&self) -> RecursiveRwLockReadGuard<'_, SlotMap> {
        self.slots.read()
    }

    pub(super) fn shard(&self, shard: ShardId) -> Option<&PresenceShard> {
        self.shards.get(shard.0)
    }

    pub(super) fn shards(&self) -> impl Iterator<Item = (ShardId, &PresenceShard)> {
        (0..=u16::MAX).map(ShardId).map_while(|id| Some((id, self.shard(id)?)))
    }

    /// Makes the splits that the cluster knows of. Returns the users whose home was on this node until now.
    pub(super) fn split_shards(&self) -> Vec<UserId> {
        let known = self.cluster.slots();
        let mut homeless = Vec::new();
        if self.slots().shards() >= known.shards() {
            return homeless;
        }
        let mut slots = self.slots.write();
        for child in known.all().skip(slots.shards().into()) {
            let Some(parent) = known.parent(child).and_then(|parent| self.shard(parent)) else { break };
            *slots = known.with_shards(child.0 + 1);
            let moves = |user: &UserId| slots.of_user(user) == child;
            if let Some(home) = &mut *parent.home.lock() {
                homeless.extend(home.split_off(moves));
            }
            let table = Mutex::new(parent.table.lock().split_off(moves));
            self.shards.get_or(child.0, || PresenceShard { home: Mutex::default(), table });
        }
        homeless
    }

    /// A user's connections to this node have changed. Returns true if the home is on this node and must check
    /// the user.
    pub(super) fn report(&self, user: &UserId) -> bool {
        let slots = self.slots();
        let id = slots.of_user(user);
        let Some(shard) = self.shard(id) else { return false };
        let home = shard.table.lock().home();
        match home {
            AcceptedHome::Here(_) => shard.home.lock().as_mut().is_some_and(|home| {
                let report = (user.clone(), self.connected_users.attention(user));
                if let Some(last_active_ms) = self.last_active_here(user) {
                    self.receive_last_active(user.clone(), last_active_ms);
                }
                !home.apply_reports(SightingSource::Here, vec![report]).is_empty()
            }),
            AcceptedHome::There(node, _) => {
                self.exchange.changed(node, Topic::Connected(id), user, None);
                false
            }
            // A new home gets a full list.
            AcceptedHome::Nowhere => false,
        }
    }

    /// A session reports whether its user is active.
    pub(super) fn attend(&self, user: &UserId, session: SessionId, attention: Attention) -> PresenceChanged {
        self.connected_users.attend(user, session, attention, self.now_ms())
    }

    /// What the home knows of a user's connections; `None`: the home is not on this node.
    pub(super) fn seen(&self, user: &UserId) -> Option<HomeView> {
        let slots = self.slots();
        let home = self.shard(slots.of_user(user))?.home.lock();
        home.as_ref().map(|home| home.seen(user))
    }

    /// What others see of a user, as announced last.
    pub(super) fn announced(&self, user: &UserId) -> VisiblePresence {
        self.published(user).unwrap_or_default()
    }

    /// What the table has of a user; `None`: offline.
    fn published(&self, user: &UserId) -> Option<VisiblePresence> {
        let slots = self.slots();
        let table = self.shard(slots.of_user(user))?.table.lock();
        table.shown(user).cloned()
    }

    /// A user's presence settings. On the home's node they are ready at once.
    pub(super) async fn row(&self, user: &UserId) -> PresenceRow {
        let read = async { self.cluster.reader_now(self.shard_of(user))?.presence(user).await };
        read.await.unwrap_or_else(|error| {
            tracing::warn!(%error, "cannot read what a user shows");
            // The fallback keeps visible users online and hidden users hidden.
            let visibility = match self.announced(user).state {
                Availability::Offline => Visibility::Invisible,
                Availability::Idle | Availability::Online => Visibility::Visible,
            };
            PresenceRow { visibility, ..PresenceRow::default() }
        })
    }

    /// Announces the state that the home on this node has found to all nodes.
    pub(super) fn announce(&self, user: &UserId, shown: VisiblePresence) {
        let slots = self.slots();
        let id = slots.of_user(user);
        let Some(shard) = self.shard(id) else { return };
        let news = {
            let mut table = shard.table.lock();
            let home = table.home();
            if !matches!(home, AcceptedHome::Here(_)) {
                return;
            }
            table.publish(home, vec![(user.clone(), shown)]).unwrap_or_default()
        };
        for (user, shown) in &news {
            self.exchange.changed_for_all(Topic::Published(id), user, &Arc::new(shown.clone()));
        }
        self.queue_notices(news.clone(), AnnouncedBy::Home);
        self.queues.pending.add(news, ChangeKind::Announced);
    }

    /// Stores when a user was last active, also if the shard is split or gets another leader meanwhile: the next home
    /// knows nothing of a user who is offline. Nothing waits for it. The older time stays if the shard's queue is full,
    /// or if it has no leader within the time limit of a command.
    pub(super) fn remember(&self, user: &UserId, last_active_ms: u64) {
        let op = AccountOp::Presence(PresenceOp::WentOffline { last_active_ms });
        let cluster = self.cluster.clone();
        let shard = self.shard_of(user);
        let user = user.clone();
        tokio::spawn(async move {
            if let Err(error) = cluster.propose(shard, Op::User { user, op }).await {
                tracing::debug!(%error, "when a user was active last is not stored");
            }
        });
    }

    /// Takes changes of a table. Those that no home announces are queued for the listeners on this node, and on the nodes
    /// without tables.
    pub(super) fn queue_notices(&self, mut news: Vec<(UserId, VisiblePresence)>, by: AnnouncedBy) {
        let mut announcements = self.announcements.lock();
        news.retain(|(user, shown)| announcements.on_published(user, shown, by, tokio::time::Instant::now()));
        if !news.is_empty() {
            self.queues.pending.add(news.clone(), ChangeKind::ForTableless);
            self.pending_notices.add(news, ChangeKind::default());
        }
    }

    /// What others see of these users, in their order; `None`: offline.
    pub(super) async fn read(&self, users: &[UserId]) -> Vec<Option<VisiblePresence>> {
        let here = self.read_tables(users).await;
        if !self.may_lack_tables() {
            return here;
        }
        let elsewhere = self.read_elsewhere(users).await;
        users.iter().zip(here).map(|(user, here)| elsewhere.get(user).cloned().or(here)).collect()
    }

    /// What others see of these users, from the tables of this node. Right after the node's start it waits a moment for homes that have not
    /// published yet.
    pub(super) async fn read_tables(&self, users: &[UserId]) -> Vec<Option<VisiblePresence>> {
        let slots = *self.slots();
        let mut shards: Vec<ShardId> = users.iter().map(|user| slots.of_user(user)).collect();
        shards.sort_unstable();
        shards.dedup();
        let whole = async {
            for shard in shards.iter().filter_map(|shard| self.shard(*shard)) {
                while shard.table.lock().is_filling() {
                    tokio::time::sleep(POLL_INTERVAL).await;
                }
            }
        };
        // Usually nothing waits, and no timer is created.
        let mut whole = std::pin::pin!(whole);
        if (&mut whole).now_or_never().is_none() {
            let _ = tokio::time::timeout(WHOLE_WITHIN, whole).await;
        }
        users.iter().map(|user| self.published(user)).collect()
    }
}
