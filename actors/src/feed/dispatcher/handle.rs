//! The entry point to the dispatchers of all shards.
//!
//! Invariant: nothing says how far a shard has come, neither a position nor a lease, before [`EventDispatchers::slots`] has given
//! the rooms and users of its splits to the new shards. The new dispatcher begins where the old one was, and heals from the logs.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_cluster::{FeedTopic, GrowingTable};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_rules::slots::SlotMap;
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::Notify;

use super::machine::DispatcherMachine;
use super::mailbox::DispatcherMessage;
use crate::feed::cache_validity::CacheValidity;
use crate::runtime::cluster_port::ClusterPort;
use crate::runtime::restartable_ref::RestartableRef;
use crate::session::feed_position::Positions;
use crate::session::hub::{HubId, Interest};
use crate::session::lease::SessionLeases;

/// The dispatchers of this node. Clones share them. Give a clone to [`Hubs::new`](crate::session::hub::Hubs::new): the
/// hubs register their rooms there.
#[derive(Clone)]
pub struct EventDispatchers(Arc<DispatchersShared>);

struct DispatchersShared {
    cluster: Arc<dyn ClusterPort>,
    shards: GrowingTable<Arc<ShardDispatcher>>,
    /// Their map is that of the dispatchers.
    leases: SessionLeases,
    validity: CacheValidity,
}

/// One shard's dispatcher: the actor's address, and the state that outlives the actor.
pub(crate) struct ShardDispatcher {
    /// The actor's address, also across restarts.
    pub(crate) actor: RestartableRef<DispatcherMessage>,
    /// Which hubs listen to which rooms. Locked for one event or one change at a time.
    pub(super) table: Mutex<DispatcherMachine>,
    /// Everything up to this position of the shard's feed was delivered to the hubs.
    pub(super) reached: AtomicU64,
    /// The position of the shard's feed when rooms were last looked up.
    pub(super) looked_up_at: AtomicU64,
    /// Notified when rooms were looked up.
    pub(super) looked_up: Notify,
}

impl EventDispatchers {
    /// Creates the dispatchers of all shards, without listeners.
    pub fn new(cluster: Arc<dyn ClusterPort>) -> Self {
        let leases = SessionLeases::new(cluster.slots());
        let validity = CacheValidity::new(leases.clone());
        Self(Arc::new(DispatchersShared { cluster, shards: GrowingTable::default(), leases, validity }))
    }

    /// The map by which rooms and users belong to dispatchers: the cluster's, which this follows first. Not to be called while a
    /// table is locked.
    pub(crate) fn slots(&self) -> SlotMap {
        loop {
            let slots = self.0.leases.slots();
            if slots == self.0.cluster.slots() {
                return slots;
            }
            self.split_next(slots);
        }
    }

    /// Makes the dispatcher of the shard that follows those of `before`, unless somebody else has.
    fn split_next(&self, before: SlotMap) {
        let child = ShardId(before.shards());
        let after = before.with_shards(before.shards() + 1);
        let Some(parent) = before.parent(child) else { return };
        let (Some(old), Some(new)) = (self.of_shard(parent), self.of_shard(child)) else { return };
        let Some(mut table) = self.table_by(before, old) else { return };
        *new.table.lock() = table.split_off(|room| after.of_room(room) == child);
        new.reached.store(old.reached.load(Ordering::Acquire), Ordering::Release);
        new.looked_up_at.store(old.looked_up_at.load(Ordering::Acquire), Ordering::Release);
        self.0.cluster.want_feed(child);
        self.0.leases.split_off(parent, child);
        old.looked_up.notify_waiters();
    }

    /// Locks the table of a dispatcher that was chosen by this map; `None`: there is a newer map.
    fn table_by<'a>(
        &self,
        slots: SlotMap,
        dispatcher: &'a ShardDispatcher,
    ) -> Option<MutexGuard<'a, DispatcherMachine>> {
        let table = dispatcher.table.lock();
        (self.0.leases.slots() == slots).then_some(table)
    }

    /// Locks the table that has a room.
    fn table_of(&self, room: &RoomId) -> Option<MutexGuard<'_, DispatcherMachine>> {
        loop {
            let slots = self.slots();
            if let Some(table) = self.table_by(slots, self.of_shard(slots.of_room(room))?) {
                return Some(table);
            }
        }
    }

    /// The leases that the dispatchers renew.
    pub(crate) fn session_leases(&self) -> &SessionLeases {
        &self.0.leases
    }

    /// The topics that the dispatchers follow.
    pub(crate) fn cache_validity(&self) -> &CacheValidity {
        &self.0.validity
    }

    /// A hub listens to these rooms from now on: every event that is applied after this call reaches it, in
    /// order. Earlier events are in the log. Returns at once: for rooms without a listener it reads one row
    /// each, all of a shard together. Where this node has no replica, the dispatcher does that later.
    pub fn listen(&self, hub: HubId, rooms: &[RoomId]) {
        let slots = self.slots();
        for (shard, rooms) in by_shard(slots, rooms) {
            let Some(dispatcher) = self.of_shard(shard) else { continue };
            let new_rooms: Vec<RoomId> = {
                let table = dispatcher.table.lock();
                rooms.iter().filter(|room| !table.is_listened_to(room)).copied().collect()
            };
            // Read before the table is changed, because what is applied in between must count as new, and
            // without the lock. If the table changed meanwhile, it ignores the value or starts a little
            // earlier.
            let heads = self.heads(shard, &new_rooms);
            let unknown: Vec<RoomId> = {
                let Some(mut table) = self.table_by(slots, dispatcher) else {
                    self.listen(hub, &rooms);
                    continue;
                };
                let is_unknown = |room: &RoomId| {
                    if !table.is_listened_to(room) {
                        self.0.cluster.want_topic(FeedTopic::Room(*room));
                        self.0.validity.add_room(*room);
                    }
                    table.add_listener(hub, *room, heads.get(room).copied())
                };
                let unknown = rooms.into_iter().filter(is_unknown).collect();
                // Requested while the lock is held: nothing that saw an empty table can release the feed
                // afterwards.
                self.0.cluster.want_feed(shard);
                unknown
            };
            if !unknown.is_empty() {
                // A dispatcher that is being restarted looks all rooms up anyway.
                dispatcher.actor.cast(DispatcherMessage::NewRooms(unknown));
            }
        }
    }

    /// The newest seqs of these rooms, if this node has a replica of the shard.
    fn heads(&self, shard: ShardId, rooms: &[RoomId]) -> HashMap<RoomId, u64> {
        if rooms.is_empty() {
            return HashMap::new();
        }
        let heads = self.0.cluster.reader_now(shard).map(|now| now.heads_here(rooms));
        match heads {
            Ok(Some(Ok(heads))) => rooms.iter().copied().zip(heads).collect(),
            // Rows on other nodes are not waited for here.
            Ok(None) => HashMap::new(),
            Ok(Some(Err(error))) | Err(error) => {
                tracing::warn!(%shard, %error, "cannot read where rooms are");
                HashMap::new()
            }
        }
    }

    /// A hub stops listening to `room`. Returns at once.
    pub fn unlisten(&self, hub: HubId, room: RoomId) {
        if let Some(mut table) = self.table_of(&room).filter(|table| table.is_listened_to(&room)) {
            table.remove_listener(hub, room);
            if !table.is_listened_to(&room) {
                self.0.validity.remove_room(&room);
                self.0.cluster.forgo_topic(FeedTopic::Room(room));
            }
        }
    }

    /// Waits until the logs of these rooms include the point where listening began: a later read of the log
    /// returns everything that is not pushed. Returns at once for rooms of which this node has a replica.
    async fn begun(&self, rooms: &[RoomId]) {
        'by_newest_map: loop {
            let slots = self.slots();
            for (shard, mine) in by_shard(slots, rooms) {
                let Some(dispatcher) = self.of_shard(shard) else { continue };
                loop {
                    let looked_up = dispatcher.looked_up.notified();
                    tokio::pin!(looked_up);
                    // Enabled before the check, or a change in between would be missed.
                    looked_up.as_mut().enable();
                    let begun = self
                        .table_by(slots, dispatcher)
                        .map(|table| mine.iter().all(|room| table.has_begun(room)));
                    match begun {
                        Some(true) => break,
                        Some(false) => looked_up.await,
                        None => continue 'by_newest_map,
                    }
                }
            }
            return;
        }
    }

    /// Whether a hub on this node listens to the room.
    pub(crate) fn is_listened_to(&self, room: &RoomId) -> bool {
        self.table_of(room).is_some_and(|table| table.is_listened_to(room))
    }

    /// Sends a frame that is not logged to all listeners of these rooms on this node. Under overload such
    /// frames are dropped first.
    pub fn broadcast(&self, rooms: Vec<RoomId>, frame: &Bytes) {
        for (shard, rooms) in by_shard(self.slots(), &rooms) {
            if let Some(dispatcher) = self.of_shard(shard) {
                dispatcher.actor.cast(DispatcherMessage::Broadcast { rooms, frame: frame.clone() });
            }
        }
    }

    /// Sends a frame that is not logged to the room's listeners on this node, once they have the event `after_seq`.
    pub(crate) fn send_behind(&self, room: RoomId, after_seq: u64, frame: Bytes) {
        if let Some(dispatcher) = self.of_shard(self.slots().of_room(&room)) {
            dispatcher.actor.cast(DispatcherMessage::SendBehind { room, after_seq, frame });
        }
    }

    /// Makes a shard's dispatcher panic as a bug would.
    #[cfg(test)]
    pub(crate) fn fail(&self, shard: ShardId) {
        self.of_shard(shard).unwrap().actor.cast(DispatcherMessage::Fail);
    }

    /// One position of each shard's dispatcher.
    fn positions(&self, of: impl Fn(&ShardDispatcher) -> &AtomicU64) -> Positions {
        loop {
            // Without following the cluster, which locks tables: the caller may hold what their holders wait for.
            let slots = self.0.leases.slots();
            let mut positions = Positions::start_of(slots);
            for shard in slots.all() {
                positions.advance(
                    shard,
                    self.of_shard(shard).map_or(0, |dispatcher| of(dispatcher).load(Ordering::Acquire)),
                );
            }
            if self.0.leases.slots() == slots {
                return positions;
            }
        }
    }

    /// One shard's dispatcher.
    pub(crate) fn of_shard(&self, shard: ShardId) -> Option<&Arc<ShardDispatcher>> {
        self.0.shards.get_or(shard.0, || {
            Arc::new(ShardDispatcher {
                actor: RestartableRef::shut(),
                table: Mutex::default(),
                reached: AtomicU64::new(0),
                looked_up_at: AtomicU64::new(0),
                looked_up: Notify::new(),
            })
        })
    }
}

/// Groups these rooms by shard. A user may be in thousands of rooms: each is looked up once.
fn by_shard(slots: SlotMap, rooms: &[RoomId]) -> BTreeMap<ShardId, Vec<RoomId>> {
    let mut by_shard: BTreeMap<ShardId, Vec<RoomId>> = BTreeMap::new();
    for room in rooms {
        by_shard.entry(slots.of_room(room)).or_default().push(*room);
    }
    by_shard
}

impl Interest for EventDispatchers {
    fn gained(&self, hub: HubId, rooms: &[RoomId]) {
        self.listen(hub, rooms);
    }

    fn lost(&self, hub: HubId, room: RoomId) {
        self.unlisten(hub, room);
    }

    fn offer_heads(&self, heads: &[(RoomId, u64)]) {
        for (room, head) in heads {
            let has_begun = self.table_of(room).is_some_and(|mut table| table.offer_head(room, *head));
            if has_begun && let Some(dispatcher) = self.of_shard(self.slots().of_room(room)) {
                dispatcher.looked_up.notify_waiters();
            }
        }
    }

    fn user_came(&self, user: &UserId) {
        self.0.cluster.want_topic(FeedTopic::User(user.clone()));
        self.0.validity.add_user(user);
        let shard = self.slots().of_user(user);
        // With the lock, for the same reason as in `listen`.
        let _table = self.of_shard(shard).map(|dispatcher| dispatcher.table.lock());
        self.0.cluster.want_feed(shard);
    }

    fn user_left(&self, user: &UserId) {
        self.0.validity.remove_user(user);
        self.0.cluster.forgo_topic(FeedTopic::User(user.clone()));
    }

    fn leases(&self) -> Option<&SessionLeases> {
        Some(&self.0.leases)
    }

    fn begun(&self, rooms: Vec<RoomId>) -> BoxFuture<'static, ()> {
        let dispatchers = self.clone();
        async move { dispatchers.begun(&rooms).await }.boxed()
    }

    fn reached(&self) -> Positions {
        self.positions(|dispatcher| &dispatcher.reached)
    }

    fn ask_reach(&self, shard: ShardId) {
        if let Some(dispatcher) = self.of_shard(shard) {
            dispatcher.actor.cast(DispatcherMessage::SendReach);
        }
    }

    fn looked_up_at(&self) -> Positions {
        self.positions(|dispatcher| &dispatcher.looked_up_at)
    }
}
