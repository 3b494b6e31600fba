//! Exchanges presence with other nodes: between two nodes one stream in each direction, for all shards. It is
//! sent in bounded portions, and each is acknowledged before the next is sent.

use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, Weak};
use std::time::Duration;

use madang_cluster::{ClusterError, ServiceId, is_gateway};
use madang_model::Since;
use madang_model::id::{ShardId, UserId};
use madang_supervision::TaskGuard;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{Instant, timeout_at};

use super::observed::ObservedChange;
use super::outgoing_updates::{
    NextUpdate, OutgoingUpdates, PresenceChange, Topic, TopicChanges, USERS_AT_ONCE,
};
use super::shared_state::PresenceCore;
use super::wire::{PresenceReply, PresenceUpdate, Refused};
use crate::runtime::wire;
use crate::session::views::VisiblePresence;

/// The delay after a node has refused an update or could not be reached.
const RETRY: Duration = Duration::from_millis(200);
/// How often a node that is up to date gets the list of homes on this node again. A node that was restarted
/// between two checks of the links has lost its tables.
const REMIND: Duration = Duration::from_secs(2);

/// The other nodes that get updates.
#[derive(Default)]
pub(super) struct Exchange(Mutex<HashMap<u64, PeerUpdates>>);

/// The updates for one node. The sending task ends when this is dropped.
struct PeerUpdates {
    pending: Arc<PendingUpdates>,
    _task: TaskGuard,
}

/// The pending updates for one node.
struct PendingUpdates {
    outgoing: Mutex<OutgoingUpdates>,
    wake: Notify,
}

impl PendingUpdates {
    fn change(&self, change: impl FnOnce(&mut OutgoingUpdates)) {
        change(&mut self.outgoing.lock());
        self.wake.notify_one();
    }
}

impl Exchange {
    /// Queues a user's change for one node.
    pub(super) fn changed(
        &self,
        node: u64,
        topic: Topic,
        user: &UserId,
        shown: Option<Arc<VisiblePresence>>,
    ) {
        if let Some(peer) = self.0.lock().get(&node) {
            peer.pending.change(|outgoing| outgoing.changed(topic, user, shown));
        }
    }

    /// Queues a user's change for all nodes.
    pub(super) fn changed_for_all(&self, topic: Topic, user: &UserId, shown: &Arc<VisiblePresence>) {
        for peer in self.0.lock().values() {
            if peer.pending.outgoing.lock().takes_users(topic) {
                peer.pending.change(|outgoing| outgoing.changed(topic, user, Some(shown.clone())));
            }
        }
    }

    /// Queues a change with its observers for one node.
    pub(super) fn observed(&self, node: u64, change: ObservedChange) {
        if let Some(peer) = self.0.lock().get(&node) {
            peer.pending.change(|outgoing| outgoing.observed(change));
        }
    }

    /// Whether any node lacks a table.
    pub(super) fn has_tableless_peer(&self) -> bool {
        self.0.lock().values().any(|peer| peer.pending.outgoing.lock().lacks_tables())
    }

    /// Changes the pending updates of all nodes.
    pub(super) fn for_all(&self, change: impl Fn(&mut OutgoingUpdates)) {
        for peer in self.0.lock().values() {
            peer.pending.change(&change);
        }
    }

    /// Stops all updates.
    pub(super) fn stop(&self) {
        self.0.lock().clear();
    }
}

impl PresenceCore {
    /// Sets which other nodes can be reached now.
    pub(super) fn set_peers(self: &Arc<Self>, nodes: &BTreeSet<u64>) {
        self.exchange.0.lock().retain(|node, _| nodes.contains(node));
        nodes.iter().for_each(|node| self.update_peer(*node, |_| {}));
    }

    /// A node announces that it is a shard's home: from now on it gets the connections of the shard's users
    /// to this node, and no other node does.
    pub(super) fn set_home(self: &Arc<Self>, node: u64, shard: ShardId, epoch: u64) {
        self.update_peer(node, |_| {});
        for (other, peer) in self.exchange.0.lock().iter() {
            peer.pending.change(|outgoing| match *other == node {
                true => outgoing.begin_for_home(shard, epoch),
                false => outgoing.end_for_home(shard),
            });
        }
    }

    /// A node says of which shards it has no table.
    pub(super) fn receive_missing_tables(self: &Arc<Self>, node: u64, shards: Vec<ShardId>) {
        self.update_peer(node, |outgoing| outgoing.set_missing_tables(shards.into_iter().collect()));
        self.queues.repeat_soon();
    }

    /// Applies a change to a node's pending updates. A node that is new first gets everything that the homes
    /// on this node have published.
    fn update_peer(self: &Arc<Self>, node: u64, change: impl FnOnce(&mut OutgoingUpdates)) {
        let mut all = self.exchange.0.lock();
        let peer = all.entry(node).or_insert_with(|| {
            let mut outgoing = OutgoingUpdates::default();
            if is_gateway(node) {
                outgoing = OutgoingUpdates::for_gateway();
            }
            if self.may_lack_tables() {
                outgoing.send_missing_tables();
            }
            for (id, shard) in self.shards() {
                if let Some(home) = &*shard.home.lock() {
                    outgoing.begin(Topic::Published(id), home.epoch());
                    if home.is_settled() {
                        outgoing.settle(Topic::Published(id));
                    }
                }
            }
            let pending = Arc::new(PendingUpdates { outgoing: Mutex::new(outgoing), wake: Notify::new() });
            let of_task = pending.clone();
            let task = move |core| send_to_peer(of_task.clone(), node, core);
            PeerUpdates { pending, _task: self.cluster.supervisor().start_on("presence updates", self, task) }
        });
        peer.pending.change(change);
    }
}

/// Sends one node its updates, one message after the other.
async fn send_to_peer(pending: Arc<PendingUpdates>, node: u64, core: Weak<PresenceCore>) {
    // An earlier task may have taken updates that it never sent.
    pending.outgoing.lock().failed();
    let mut again_at: Option<Instant> = None;
    loop {
        if again_at.is_some_and(|again_at| again_at <= Instant::now()) {
            again_at = None;
            pending.outgoing.lock().try_again();
        }
        let Some(next) = pending.outgoing.lock().next() else {
            let remind_at = Instant::now() + REMIND;
            let wake = timeout_at(again_at.unwrap_or(remind_at), pending.wake.notified()).await;
            if wake.is_err() && again_at.is_none() {
                let Some(core) = core.upgrade() else { return };
                again_at = take(&pending, node, remind(&core, &pending, node).await).await;
            }
            continue;
        };
        let Some(core) = core.upgrade() else { return };
        let result = match next {
            NextUpdate::List(topic, epoch) => send_topic(&core, &pending, node, topic, epoch).await,
            NextUpdate::Settled(Topic::Published(shard), epoch) => {
                send_updates(&core, node, vec![PresenceUpdate::Settled(shard, epoch)]).await
            }
            NextUpdate::Settled(Topic::Remembered(_) | Topic::Connected(_), _) => continue,
            NextUpdate::Changed(changes) => send_updates(&core, node, changed(&core, changes)).await,
            NextUpdate::MissingTables => {
                let news = vec![PresenceUpdate::MissingTables(core.shards_without_table())];
                send_updates(&core, node, news).await
            }
            NextUpdate::Observed(changes) => {
                // Updates come first, so that a listener who reads the table after a push finds the change there.
                let states = pending.outgoing.lock().take_changed();
                let mut news = changed(&core, states);
                news.extend(changes.into_iter().map(PresenceUpdate::Observed));
                send_updates(&core, node, news).await
            }
        };
        again_at = take(&pending, node, result).await.or(again_at);
    }
}

/// Handles the response to a message. Returns when to send again what the node refused.
async fn take(
    pending: &PendingUpdates,
    node: u64,
    result: Result<Vec<Refused>, ClusterError>,
) -> Option<Instant> {
    match result {
        Ok(refused) => {
            let mut outgoing = pending.outgoing.lock();
            for refused in &refused {
                match *refused {
                    Refused::NotTheHome(shard) => outgoing.not_the_home(shard),
                    Refused::NoHomeHere(shard, epoch) => outgoing.no_home_there(shard, epoch),
                }
            }
            if refused.is_empty() {
                return None;
            }
            Some(Instant::now() + RETRY)
        }
        Err(error) => {
            tracing::debug!(node, %error, "presence updates did not reach a node");
            pending.outgoing.lock().failed();
            tokio::time::sleep(RETRY).await;
            None
        }
    }
}

/// Sends the list of homes on this node, in case the node was restarted.
async fn remind(
    core: &PresenceCore,
    pending: &PendingUpdates,
    node: u64,
) -> Result<Vec<Refused>, ClusterError> {
    let homes = pending.outgoing.lock().homes();
    if homes.is_empty() {
        Ok(Vec::new())
    } else {
        send_updates(core, node, vec![PresenceUpdate::Still(homes)]).await
    }
}

/// Sends a whole topic; to a node without its table, only the beginning and the end. Stops if the node refuses a part.
async fn send_topic(
    core: &PresenceCore,
    pending: &PendingUpdates,
    node: u64,
    topic: Topic,
    epoch: u64,
) -> Result<Vec<Refused>, ClusterError> {
    let takes_users = || pending.outgoing.lock().takes_users(topic);
    let (begin, changes, end) = match topic {
        Topic::Remembered(shard) => (None, in_table(core, shard), None),
        Topic::Published(shard) => (
            Some(PresenceUpdate::Home(shard, epoch)),
            if takes_users() { in_table(core, shard) } else { Vec::new() },
            Some(PresenceUpdate::Known(shard, epoch)),
        ),
        Topic::Connected(shard) => {
            let slots = *core.slots();
            let here = core.connected_users.users_where(|user| slots.of_user(user) == shard);
            let changes = here.into_iter().map(|(user, _)| (user, None)).collect();
            (Some(PresenceUpdate::Begin(shard, epoch)), changes, Some(PresenceUpdate::End(shard, epoch)))
        }
    };
    let mut portion = Vec::from_iter(begin);
    for changes in changes.chunks(USERS_AT_ONCE) {
        if !takes_users() {
            break;
        }
        portion.push(part(core, topic, epoch, changes.to_vec()));
        let refused = send_updates(core, node, std::mem::take(&mut portion)).await?;
        if !refused.is_empty() {
            return Ok(refused);
        }
    }
    portion.extend(end);
    if portion.is_empty() { Ok(Vec::new()) } else { send_updates(core, node, portion).await }
}

/// What the homes have published to this node.
fn in_table(core: &PresenceCore, shard: ShardId) -> Vec<PresenceChange> {
    let Some(shard) = core.shard(shard) else { return Vec::new() };
    let table = shard.table.lock();
    let change = |(user, shown): (&UserId, &VisiblePresence)| (user.clone(), Some(Arc::new(shown.clone())));
    table.online_users().map(change).collect()
}

/// The messages with single changes, as opposed to whole lists.
fn changed(core: &PresenceCore, changes: Vec<TopicChanges>) -> Vec<PresenceUpdate> {
    let update = |TopicChanges { topic, epoch, changes }| match part(core, topic, epoch, changes) {
        PresenceUpdate::Published(shard, epoch, states) => PresenceUpdate::Announced(shard, epoch, states),
        other => other,
    };
    let mut updates: Vec<PresenceUpdate> = changes.into_iter().map(update).collect();
    let times = last_active_times(core, &updates);
    if !times.is_empty() && core.cluster.supports(Since::ReportedActivity) {
        updates.insert(0, PresenceUpdate::LastActive(times));
    }
    updates
}

/// When the users who turn idle or leave by these updates were last active.
fn last_active_times(core: &PresenceCore, updates: &[PresenceUpdate]) -> Vec<(UserId, u64)> {
    let mut times = Vec::new();
    for update in updates {
        let PresenceUpdate::Connected(_, _, reports) = update else { continue };
        for (user, _) in reports {
            if let Some(last_active_ms) = core.last_active_here(user) {
                times.push((user.clone(), last_active_ms));
            }
        }
    }
    times
}

/// The message with the current state of these users.
fn part(core: &PresenceCore, topic: Topic, epoch: u64, changes: Vec<PresenceChange>) -> PresenceUpdate {
    match topic {
        Topic::Remembered(shard) => {
            let remembered = |(user, shown): PresenceChange| Some((user, shown?.state.attention()?));
            PresenceUpdate::Remembered(shard, epoch, changes.into_iter().filter_map(remembered).collect())
        }
        Topic::Published(shard) => {
            let published = |(user, shown): PresenceChange| {
                let shown = shown.map(Arc::unwrap_or_clone).unwrap_or_default();
                (user, shown)
            };
            PresenceUpdate::Published(shard, epoch, changes.into_iter().map(published).collect())
        }
        Topic::Connected(shard) => {
            let report = |(user, _): PresenceChange| {
                let attention = core.connected_users.attention(&user);
                (user, attention)
            };
            PresenceUpdate::Connected(shard, epoch, changes.into_iter().map(report).collect())
        }
    }
}

/// Sends a message. Returns what the node refused.
pub(super) async fn send_updates(
    core: &PresenceCore,
    node: u64,
    news: Vec<PresenceUpdate>,
) -> Result<Vec<Refused>, ClusterError> {
    Ok(request(core, node, news).await?.refused)
}

/// Sends a message, and returns the whole reply.
pub(super) async fn request(
    core: &PresenceCore,
    node: u64,
    mut news: Vec<PresenceUpdate>,
) -> Result<PresenceReply, ClusterError> {
    // Read after the updates were made, so it is at least the map by which they were.
    let slots = *core.slots();
    if slots.has_grown() {
        news.insert(0, PresenceUpdate::Shards(slots.shards()));
    }
    let odd = |error: wire::WireError| ClusterError::Misfit(error.to_string());
    let payload = wire::write(&news).map_err(odd)?;
    let response = core.cluster.request(node, ServiceId::PRESENCE, payload).await?;
    wire::read::<PresenceReply>(&response).map_err(odd)
}
