//! Presence for nodes without tables: gateways, and with `only_watched` a data node in the shards for which it has no voter.
//!
//! They get a home's announcements like any node with listeners. Reads ask the home, or another holder.
//!
//! They have no list that would repair a lost change. Instead the homes repeat their recent changes after a link, a home or the
//! source of a feed has changed. A repeat goes to the holders of its rooms and users, and each holder passes it to the nodes that
//! pull one of these topics from it. A node that is cut off for longer sends its clients away, and they read again.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::join_all;
use madang_cluster::{FeedTopic, Leader};
use madang_model::id::{ShardId, UserId};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::Instant;

use super::node_exchange::request;
use super::observed::{ChangeKind, ObservedChange, ObservedQueue};
use super::outgoing_updates::OutgoingUpdates;
use super::pending_notices::PendingNotices;
use super::shared_state::PresenceCore;
use super::table::AcceptedHome;
use super::wire::PresenceUpdate;
use crate::runtime::options::OnOff;
use crate::session::views::VisiblePresence;

/// The delay of a repeat, in which other nodes find the new source of a feed.
const REPEAT_AFTER: Duration = Duration::from_secs(3);

/// The changes on their way from a home to the nodes of their listeners, this one included.
#[derive(Default)]
pub(super) struct PresenceQueues {
    /// The changes whose observers are still to be found, if their home is on this node.
    pub(super) pending: PendingNotices,
    repeat_wanted: Notify,
    own_repeat_wanted: Notify,
    /// The changes for the listeners on this node.
    arrived: Mutex<ObservedQueue>,
    has_arrived: Notify,
}

impl PresenceQueues {
    /// Changes may get lost just now.
    pub(super) fn repeat_soon(&self) {
        self.repeat_wanted.notify_one();
        self.repeat_here_soon();
    }

    /// Changes on their way to this node may get lost just now.
    pub(super) fn repeat_here_soon(&self) {
        self.own_repeat_wanted.notify_one();
    }

    /// Waits for changes that are for the listeners on this node.
    pub(super) async fn next_arrived(&self) -> Vec<ObservedChange> {
        loop {
            let changes = self.arrived.lock().take();
            if !changes.is_empty() {
                return changes;
            }
            self.has_arrived.notified().await;
        }
    }
}

impl PresenceCore {
    /// Whether this node does without the tables of shards for which it has no voter.
    pub(super) fn may_lack_tables(&self) -> bool {
        self.cluster.is_gateway() || self.options.only_watched == OnOff::On
    }

    /// Follows this node's votes with its tables. A new voter needs its table soon: if the home dies while no other node
    /// has one, nobody knows whom to announce as offline.
    pub(super) fn review_tables(&self) {
        if !self.may_lack_tables() {
            return;
        }
        let mut has_changed = false;
        for (id, shard) in self.shards() {
            let votes = self.cluster.votes(id);
            let mut table = shard.table.lock();
            has_changed |= if votes { table.open() } else { table.close() };
        }
        if has_changed {
            self.send_missing_tables();
        }
    }

    /// Sends all nodes which tables this one lacks. Their homes then repeat the recent changes.
    pub(super) fn send_missing_tables(&self) {
        if self.may_lack_tables() {
            self.exchange.for_all(OutgoingUpdates::send_missing_tables);
        }
    }

    /// The shards of which this node has no table.
    pub(super) fn shards_without_table(&self) -> Vec<ShardId> {
        self.shards().filter(|(_, shard)| shard.table.lock().is_closed()).map(|(id, _)| id).collect()
    }

    /// Whether this node has no table of the user's shard.
    pub(super) fn lacks_table(&self, user: &UserId) -> bool {
        let slots = self.slots();
        self.shard(slots.of_user(user)).is_some_and(|shard| shard.table.lock().is_closed())
    }

    /// Repeats the recent changes whenever that is wanted, without end: those of the homes here for nodes without tables, and
    /// for the listeners here those that no home has announced.
    pub(super) async fn repeat(&self) {
        let after = async |wanted: &Notify| {
            wanted.notified().await;
            tokio::time::sleep(REPEAT_AFTER).await;
        };
        let for_tableless = async {
            loop {
                after(&self.queues.repeat_wanted).await;
                let announcements = self.announcements.lock();
                self.queues.pending.add(announcements.recent(Instant::now()), ChangeKind::ForTableless);
            }
        };
        let for_here = async {
            loop {
                after(&self.queues.own_repeat_wanted).await;
                let mut announcements = self.announcements.lock();
                self.pending_notices.add(announcements.on_fault(Instant::now()), ChangeKind::default());
            }
        };
        tokio::join!(for_tableless, for_here);
    }

    /// Sends a change of a home on this node to the nodes that `nodes_of` names for its rooms and users.
    pub(super) fn send_to(&self, change: &ObservedChange, nodes_of: impl FnMut(&FeedTopic) -> Vec<u64>) {
        let mut parts = change.by_node(nodes_of);
        let shard = self.shard_of(&change.user);
        // In a small cluster each node also learns that nobody is to be notified, and so repeats nothing after a fault.
        if parts.is_empty() && change.kind == ChangeKind::Announced && self.is_on_all_nodes(shard) {
            parts.extend(self.cluster.holders(shard).into_iter().map(|node| (node, change.clone())));
        }
        for (node, part) in parts {
            if node != self.cluster.node_id() {
                self.exchange.observed(node, part);
            } else if part.kind.is_for_tableless() {
                self.pass_on(&part);
            } else {
                self.receive_observed(part);
            }
        }
    }

    /// Handles a change from a home, or from a holder. A complete table needs only the home's announcement.
    pub(super) fn receive_observed(&self, change: ObservedChange) {
        if !change.passed_on {
            self.pass_on(&change);
        }
        let ObservedChange { user, shown, kind, .. } = &change;
        let is_needed = match kind {
            ChangeKind::Announced => self.announcements.lock().on_announcement(user, shown, Instant::now()),
            ChangeKind::AfterBlock => true,
            ChangeKind::ForTableless => {
                let id = self.slots().of_user(user);
                !self.shard(id).is_some_and(|shard| shard.table.lock().is_complete())
            }
        };
        if is_needed {
            self.queues.arrived.lock().push(change);
            self.queues.has_arrived.notify_one();
        }
    }

    /// A home announces to the holders, and to those who pull a feed from its leader. Only others are left then.
    fn pass_on(&self, change: &ObservedChange) {
        let slots = self.cluster.slots();
        let watchers = |topic: &FeedTopic| {
            let shard = topic.shard(slots);
            let mut nodes = self.cluster.watchers_of(topic);
            if !change.kind.is_for_tableless() && !nodes.is_empty() {
                let leads = self.leader_of(shard) == Leader::Here;
                let holders = self.cluster.holders(shard);
                nodes.retain(|node| !leads && !holders.contains(node));
            }
            nodes
        };
        for (node, part) in change.by_node(watchers) {
            self.exchange.observed(node, ObservedChange { passed_on: true, ..part });
        }
    }

    pub(super) fn leader_of(&self, shard: ShardId) -> Leader {
        self.cluster.leader(shard).map_or(Leader::Unknown, |leader| *leader.borrow())
    }

    /// Asks other nodes for those of these users whose table this node lacks. Returns the ones who are online or idle. A
    /// user for whom no node responds counts as offline.
    pub(super) async fn read_elsewhere(&self, users: &[UserId]) -> BTreeMap<UserId, VisiblePresence> {
        let slots = *self.slots();
        let mut open: Vec<UserId> = users.iter().filter(|user| self.lacks_table(user)).cloned().collect();
        let (mut found, mut with_table) = (BTreeMap::new(), BTreeMap::<ShardId, Vec<u64>>::new());
        let mut attempt = 0;
        while !open.is_empty() {
            let mut by_node = BTreeMap::<u64, Vec<UserId>>::new();
            for user in std::mem::take(&mut open) {
                let id = slots.of_user(&user);
                let nodes = with_table.entry(id).or_insert_with(|| self.nodes_with_table(id));
                if let Some(node) = nodes.get(attempt) {
                    by_node.entry(*node).or_default().push(user);
                }
            }
            let requests: Vec<_> = by_node.into_iter().map(|(node, asked)| self.ask(node, asked)).collect();
            for (asked, shown) in join_all(requests).await {
                if shown.len() == asked.len() {
                    found.extend(
                        asked.into_iter().zip(shown).filter_map(|(user, shown)| Some((user, shown?))),
                    );
                } else {
                    open.extend(asked);
                }
            }
            attempt += 1;
        }
        found
    }

    /// The shard's home, then its other holders.
    fn nodes_with_table(&self, id: ShardId) -> Vec<u64> {
        let home = match self.shard(id).map(|shard| shard.table.lock().home()) {
            Some(AcceptedHome::There(node, _)) => Some(node),
            _ => None,
        };
        let mut others = self.cluster.holders(id);
        others.retain(|node| Some(*node) != home && *node != self.cluster.node_id());
        home.into_iter().chain(others).collect()
    }

    /// The users again, and what a node has of them; nothing if it lacks a table or does not respond.
    async fn ask(&self, node: u64, users: Vec<UserId>) -> (Vec<UserId>, Vec<Option<VisiblePresence>>) {
        let reply = request(self, node, vec![PresenceUpdate::Shown(users.clone())]).await;
        (users, reply.map(|reply| reply.shown).unwrap_or_default())
    }
}
