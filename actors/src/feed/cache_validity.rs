//! What a gateway's cache may rely on: the rooms and users whose events this node receives, and the newest events of rooms.
//!
//! Each such topic has a [`TopicStamp`], which the dispatchers change before they deliver an event that may outdate a row of it.
//! Take the stamp before a current read, and use the result only while the stamp is the same. A shard without a
//! [lease](crate::session::lease) has no stamps, and a lease is renewed behind the events of the feed. So nothing is used more
//! than [`SESSION_LEASE`] after it has changed, even on a node that is cut off.
//!
//! Until [`CacheValidity::start`] is called, nothing is tracked and nothing is locked.

mod cached_rooms;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::{Arc, OnceLock};

use madang_cluster::{EventPage, LogPage};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::EventBody;
use madang_rules::event::{RoomEvent, ShardEvent};
use madang_rules::fault_switch::FaultSwitch;
use madang_rules::slots::SlotMap;
use parking_lot::{Mutex, MutexGuard};
use tokio::time::Instant;

use crate::feed::newest_events::PageRequest;
use crate::session::lease::{SESSION_LEASE, SessionLeases};
use cached_rooms::CachedRooms;

/// How many of a room's newest events are cached: the largest page.
pub const CACHED_EVENTS: usize = 200;

/// The version of a room or a user on this node. No stamp comes back once it has changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TopicStamp {
    feed: FeedEpoch,
    changed: u64,
}

/// A stretch of a shard's feed without a skip or a split.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct FeedEpoch {
    shards: u16,
    skips: u64,
}

/// The topics of one node. Clones share them.
#[derive(Clone)]
pub struct CacheValidity {
    leases: SessionLeases,
    topics: Arc<OnceLock<Mutex<TrackedTopics>>>,
}

/// What there is of a room's newest page.
pub enum NewestPage {
    /// The page, and the room's stamp.
    Cached(EventPage, TopicStamp),
    /// Nothing yet. The receiver is the only one who loads the room.
    ToLoad(EventsLoad),
    /// Nothing that this user may get now.
    Unusable,
}

/// The task to read a room's newest events. If it is dropped unfinished, the next request gets a new one.
pub struct EventsLoad {
    validity: CacheValidity,
    room: RoomId,
    number: u64,
}

/// A request by which a user may get ahead of the feed. The user gets no cached page of the room until this is dropped, and
/// the feed is confirmed after that.
#[derive(Default)]
#[must_use = "the request counts as completed when this is dropped"]
pub struct CommandGuard(Option<CompletedAt>);

type CompletedAt = Arc<OnceLock<Instant>>;

/// Bounded by the listeners of this node, and the events by their limit.
struct TrackedTopics {
    /// The last number that a stamp or a load was given.
    counter: u64,
    skips: BTreeMap<ShardId, u64>,
    /// The shards whose hubs may still lack events after a skip. A listener may have been banned by one of them.
    behind: BTreeSet<ShardId>,
    /// The rooms whose hubs may still lack events, because the feed has deferred them.
    deferred: BTreeSet<RoomId>,
    /// The number of each room's last change.
    rooms: BTreeMap<RoomId, u64>,
    users: BTreeMap<UserId, TrackedUser>,
    events: CachedRooms,
    fault: FaultSwitch,
}

#[derive(Default)]
struct TrackedUser {
    connections: usize,
    changed: u64,
    /// The recent [`CommandGuard`]s, oldest first.
    commands: VecDeque<UserCommand>,
}

struct UserCommand {
    /// `None`: it is about all rooms.
    room: Option<RoomId>,
    completed: CompletedAt,
}

impl CacheValidity {
    pub(crate) fn new(leases: SessionLeases) -> Self {
        Self { leases, topics: Arc::default() }
    }

    /// Tracks the topics that are added from now on, and caches up to `bytes_max` of events.
    pub fn start(&self, bytes_max: usize, fault: FaultSwitch) {
        self.topics.get_or_init(|| {
            let (skips, behind, deferred, rooms, users) = Default::default();
            let events = CachedRooms::new(bytes_max);
            Mutex::new(TrackedTopics { counter: 0, skips, behind, deferred, rooms, users, events, fault })
        });
    }

    /// The stamp of a room; `None`: nobody listens to it here, or its shard has no lease.
    pub fn room_stamp(&self, room: &RoomId) -> Option<TopicStamp> {
        let topics = self.lock()?;
        let (feed, _) = self.feed(&topics, |slots| slots.of_room(room))?;
        Some(TopicStamp { feed, changed: *topics.rooms.get(room)? })
    }

    /// The stamp of a user's sessions; `None`: the user is not connected here, or the shard has no lease.
    pub fn user_stamp(&self, user: &UserId) -> Option<TopicStamp> {
        let topics = self.lock()?;
        let (feed, _) = self.feed(&topics, |slots| slots.of_user(user))?;
        Some(TopicStamp { feed, changed: topics.users.get(user)?.changed })
    }

    /// Whether a read that began at this time is no older than a lease may be. For rows that have no stamp.
    pub fn is_recent(&self, began: Instant) -> bool {
        Instant::now() < self.leases.real_end(began + SESSION_LEASE)
    }

    /// The newest page of a room for a connected user who listens to it. It has every event that the hubs were given.
    pub fn newest_page(&self, user: &UserId, room: RoomId, limit: usize, bytes_max: usize) -> NewestPage {
        let wanted = PageRequest { page: LogPage::Newest, limit, bytes_max, at_least: 0 };
        self.find_page(user, room, wanted).unwrap_or(NewestPage::Unusable)
    }

    /// Notes a request of a user about one room, or about all.
    pub fn note_command(&self, user: &UserId, room: Option<RoomId>) -> CommandGuard {
        let Some(mut topics) = self.lock() else { return CommandGuard(None) };
        let Some(TrackedUser { commands, .. }) = topics.users.get_mut(user) else {
            return CommandGuard(None);
        };
        // Any lease that still holds has begun after these.
        let is_old = |at: &Instant| at.elapsed() > SESSION_LEASE;
        while commands.front().is_some_and(|command| command.completed.get().is_some_and(is_old)) {
            commands.pop_front();
        }
        let completed = CompletedAt::default();
        commands.push_back(UserCommand { room, completed: Arc::clone(&completed) });
        CommandGuard(Some(completed))
    }

    /// The memory of the cached events.
    pub fn used_bytes(&self) -> usize {
        self.lock().map_or(0, |topics| topics.events.used_bytes())
    }

    /// The feed has a room's events from now on.
    pub(crate) fn add_room(&self, room: RoomId) {
        if let Some(mut topics) = self.lock() {
            let changed = topics.next_number();
            topics.rooms.insert(room, changed);
        }
    }

    /// To be called before the feed may leave out the room's events.
    pub(crate) fn remove_room(&self, room: &RoomId) {
        if let Some(mut topics) = self.lock() {
            topics.rooms.remove(room);
            topics.deferred.remove(room);
            topics.events.forget(room);
        }
    }

    /// The feed has a user's events from now on. Calls are counted.
    pub(crate) fn add_user(&self, user: &UserId) {
        if let Some(mut topics) = self.lock() {
            let changed = topics.next_number();
            let new = || TrackedUser { changed, ..TrackedUser::default() };
            topics.users.entry(user.clone()).or_insert_with(new).connections += 1;
        }
    }

    /// Undoes one call of [`Self::add_user`], before the feed may leave out the user's events.
    pub(crate) fn remove_user(&self, user: &UserId) {
        let Some(mut topics) = self.lock() else { return };
        match topics.users.get_mut(user) {
            Some(known) if known.connections > 1 => known.connections -= 1,
            _ => drop(topics.users.remove(user)),
        }
    }

    /// Takes events of the feed, before they are delivered.
    pub(crate) fn fed(&self, events: &[ShardEvent]) {
        let Some(mut topics) = self.lock() else { return };
        let is_deaf = topics.fault == FaultSwitch::CacheIgnoresStamp;
        for event in events {
            match event {
                ShardEvent::Room(event) if is_plain_message(event) => topics.events.push(event),
                _ if is_deaf => {}
                ShardEvent::Room(event) => {
                    topics.change_room(&event.room);
                    match event.row.body {
                        EventBody::RoomDeleted => topics.events.forget(&event.room),
                        _ => topics.events.push(event),
                    }
                }
                ShardEvent::Deferred(run) if topics.rooms.contains_key(&run.room) => {
                    topics.change_room(&run.room);
                    topics.events.forget(&run.room);
                    topics.deferred.insert(run.room);
                }
                ShardEvent::SessionEnded { user, .. } => {
                    let changed = topics.next_number();
                    if let Some(known) = topics.users.get_mut(user) {
                        known.changed = changed;
                    }
                }
                _ => {}
            }
        }
    }

    /// A shard's feed may have skipped events.
    pub(crate) fn skipped(&self, shard: ShardId) {
        if let Some(mut topics) = self.lock() {
            *topics.skips.entry(shard).or_default() += 1;
            topics.behind.insert(shard);
        }
    }

    /// The hubs were given all that a shard's feed has skipped or deferred.
    pub(crate) fn caught_up(&self, shard: ShardId) {
        if let Some(mut topics) = self.lock() {
            topics.behind.remove(&shard);
            let slots = self.leases.slots();
            topics.deferred.retain(|room| slots.of_room(room) != shard);
        }
    }

    /// Events of a room are about to be delivered from its log. They may be ahead of the feed, and do not say which older
    /// events they have changed.
    pub(crate) fn healed(&self, room: &RoomId) {
        if let Some(mut topics) = self.lock() {
            topics.change_room(room);
            topics.events.forget(room);
        }
    }

    fn find_page(&self, user: &UserId, room: RoomId, wanted: PageRequest) -> Option<NewestPage> {
        let mut topics = self.lock()?;
        if wanted.limit > CACHED_EVENTS {
            return None;
        }
        self.feed(&topics, |slots| slots.of_user(user))?;
        if topics.behind.contains(&self.leases.slots().of_room(&room)) || topics.deferred.contains(&room) {
            return None;
        }
        let (feed, complete_at) = self.feed(&topics, |slots| slots.of_room(&room))?;
        let stamp = TopicStamp { feed, changed: *topics.rooms.get(&room)? };
        if !topics.events.has(&room, feed) {
            let number = topics.next_number();
            topics.events.begin_load(room, feed, number);
            return Some(NewestPage::ToLoad(EventsLoad { validity: self.clone(), room, number }));
        }
        let is_ahead = topics.users.get(user)?.commands.iter().any(|command| {
            command.room.is_none_or(|about| about == room)
                && command.completed.get().is_none_or(|at| *at >= complete_at)
        });
        let events = topics.events.loaded(&room)?;
        if is_ahead {
            return None;
        }
        // The user's hub may not have got to this event yet.
        if events.iter().any(|event| event.row.removed_user() == Some(user)) {
            return None;
        }
        Some(NewestPage::Cached(events.page(wanted)?, stamp))
    }

    /// The epoch of a shard's feed, and the time before which all its events were taken; `None`: it has no lease.
    fn feed(
        &self,
        topics: &TrackedTopics,
        shard_in: impl FnOnce(SlotMap) -> ShardId,
    ) -> Option<(FeedEpoch, Instant)> {
        let slots = self.leases.slots();
        let shard = shard_in(slots);
        let end = self.leases.end_of_shard(shard)?;
        if Instant::now() >= end && topics.fault != FaultSwitch::CacheIgnoresLease {
            return None;
        }
        let skips = topics.skips.get(&shard).copied().unwrap_or(0);
        Some((FeedEpoch { shards: slots.shards(), skips }, end.checked_sub(SESSION_LEASE)?))
    }

    fn lock(&self) -> Option<MutexGuard<'_, TrackedTopics>> {
        self.topics.get().map(Mutex::lock)
    }
}

impl TrackedTopics {
    fn next_number(&mut self) -> u64 {
        self.counter += 1;
        self.counter
    }

    fn change_room(&mut self, room: &RoomId) {
        let number = self.next_number();
        if let Some(changed) = self.rooms.get_mut(room) {
            *changed = number;
        }
    }
}

impl EventsLoad {
    /// Takes the room's newest [`CACHED_EVENTS`] events, from a current read that began after this was made.
    pub fn finish(self, page: EventPage) {
        let Some(mut topics) = self.validity.lock() else { return };
        if topics.events.finish_load(&self.room, self.number, page) {
            // The page may be ahead of the feed, and so of the rows that were read under the last stamp.
            topics.change_room(&self.room);
        }
    }
}

impl Drop for EventsLoad {
    fn drop(&mut self) {
        if let Some(mut topics) = self.validity.lock() {
            topics.events.give_up_load(&self.room, self.number);
        }
    }
}

impl Drop for CommandGuard {
    fn drop(&mut self) {
        if let Some(completed) = &self.0 {
            completed.get_or_init(Instant::now);
        }
    }
}

/// Whether an event changes nobody's rights, files or reactions.
fn is_plain_message(event: &RoomEvent) -> bool {
    matches!(event.row.body, EventBody::Message { .. }) && event.overlay.is_none() && event.changes.is_empty()
}
