//! Tracks which hubs listen to which rooms and how far each has come, and decides what to read to heal a gap.
//!
//! No event waits in memory: while a room is being healed, its new events only move the target, and are read
//! from the log afterwards.
//!
//! Invariant: a room does not begin with an event that the feed had already passed. A session may have it from the log, and
//! recognises repeats only until the hub's positions cover them.

use std::collections::BTreeMap;
use std::sync::Arc;

use madang_model::id::RoomId;
use madang_rules::event::{EventRun, RoomEvent};

use crate::session::hub::HubId;

/// The first delay after a full hub or a failed read.
pub(super) const RETRY_MS_MIN: u64 = 20;
/// The longest delay.
const RETRY_MS_MAX: u64 = 2_000;
const _: () = assert!(RETRY_MS_MIN <= RETRY_MS_MAX);

/// The next delay, after a delay of `waited_ms` without progress.
pub(super) fn longer(waited_ms: u64) -> u64 {
    waited_ms.saturating_mul(2).min(RETRY_MS_MAX)
}

/// The result of offering an event to a hub.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum OfferOutcome {
    /// The hub has taken it.
    Yes,
    /// The hub is full: try again later.
    Full,
    /// The hub does not exist any more.
    Gone,
}

/// Takes events for the hubs.
pub(super) trait Sink {
    /// Offers a hub its next event.
    fn offer(&mut self, hub: HubId, event: &Arc<RoomEvent>) -> OfferOutcome;
}

/// What the actor does to heal a gap.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Heal {
    /// Read the room's log after this seq, then call [`DispatcherMachine::page`].
    Read {
        room: RoomId,
        /// The last seq that all listeners have.
        after: u64,
    },
    /// Call [`DispatcherMachine::retry`] after a delay.
    Later {
        room: RoomId,
        /// Grows while there is no progress.
        wait_ms: u64,
    },
}

/// The rooms of one shard that have listeners on this node.
#[derive(Debug, Default)]
pub(super) struct DispatcherMachine {
    /// A tree, because the hash maps of all shards would grow at nearly the same number of rooms.
    rooms: BTreeMap<RoomId, ListenedRoom>,
    /// How many rooms are being healed.
    healing: usize,
    /// The feed was complete up to this position before the current batch.
    complete_pos: u64,
    /// The position behind the last event of the feed.
    next_pos: u64,
}

#[derive(Debug)]
struct ListenedRoom {
    listeners: Vec<ListeningHub>,
    state: ListenState,
    /// The newest seq known.
    target: u64,
    /// Events before this position of the feed are passed over.
    first_pos: u64,
    /// The last delay, if there was one.
    wait: Option<Wait>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct ListeningHub {
    hub: HubId,
    /// All events up to this seq were delivered, or are older than the hub's listening.
    delivered_seq: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Wait {
    /// How far the slowest listener had come.
    passed: u64,
    wait_ms: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ListenState {
    /// The newest seq was unknown when listening began. The first event of the feed shows where it began;
    /// from there on a missing seq is a gap.
    Unknown {
        /// The newest seq as read since then. Events between the beginning and this read are still coming.
        head: Option<u64>,
    },
    /// Like `Unknown`, but with a seq from before the beginning. The events in between are not delivered: a session that
    /// has resumed has them from the log, and may no longer recognise them as repeats.
    Offered { head: u64 },
    /// No listener lacks an event.
    Live,
    /// The log is being read, one page at a time.
    Healing,
}

impl DispatcherMachine {
    /// Whether a hub listens to the room.
    pub(super) fn is_listened_to(&self, room: &RoomId) -> bool {
        self.rooms.contains_key(room)
    }

    /// A hub listens to a room from now on: every event that is applied after this call is delivered. `head`
    /// is the room's newest seq, read before this call, if it was available; only the first listener needs
    /// it. Returns true if this is the first listener and the seq is still to be read. Only this caller reads
    /// it, because a second read means that the feed has skipped.
    pub(super) fn add_listener(&mut self, hub: HubId, room: RoomId, head: Option<u64>) -> bool {
        let begins = !self.rooms.contains_key(&room);
        // The feed may have passed an event of the room since `head` was read.
        let first_pos = self.next_pos;
        let entry = self.rooms.entry(room).or_insert_with(|| {
            let state = if head.is_some() { ListenState::Live } else { ListenState::Unknown { head } };
            ListenedRoom { listeners: Vec::new(), state, target: head.unwrap_or(0), first_pos, wait: None }
        });
        if entry.listeners.iter().all(|listener| listener.hub != hub) {
            let passed = entry.listeners.iter().map(|listener| listener.delivered_seq).max();
            entry.listeners.push(ListeningHub { hub, delivered_seq: passed.or(head).unwrap_or(0) });
        }
        begins && head.is_none()
    }

    /// Takes a room's newest seq as read before this call, if nobody knows one yet: every event that is applied after this
    /// call is delivered. Returns whether the room has begun by that.
    pub(super) fn offer_head(&mut self, room: &RoomId, head: u64) -> bool {
        let waiting =
            self.rooms.get_mut(room).filter(|room| room.state == ListenState::Unknown { head: None });
        let Some(room) = waiting else { return false };
        room.state = ListenState::Offered { head };
        room.target = room.target.max(head);
        true
    }

    /// Lets the rooms with an offered head begin there, because the feed may lack events after `fed_pos`. It has brought
    /// none of theirs up to that position, so those are from before the beginning.
    pub(super) fn begin_at_offered_heads(&mut self, fed_pos: u64) {
        for room in self.rooms.values_mut() {
            if let ListenState::Offered { head } = room.state {
                room.begin_at(head);
                room.first_pos = fed_pos.saturating_add(1);
            }
        }
    }

    /// A hub stops listening to a room.
    pub(super) fn remove_listener(&mut self, hub: HubId, room: RoomId) {
        if let Some(entry) = self.rooms.get_mut(&room) {
            entry.listeners.retain(|listener| listener.hub != hub);
            if entry.listeners.is_empty() {
                self.remove(&room);
            }
        }
    }

    /// Takes out the rooms that a split has given to another shard. Its dispatcher looks them up when it starts.
    pub(super) fn split_off(&mut self, is_given: impl Fn(&RoomId) -> bool) -> Self {
        let (given, kept) = std::mem::take(&mut self.rooms).into_iter().partition(|(room, _)| is_given(room));
        let of = |rooms: BTreeMap<RoomId, ListenedRoom>| {
            let healing = rooms.values().filter(|room| room.state == ListenState::Healing).count();
            Self { rooms, healing, ..Self::default() }
        };
        *self = Self { complete_pos: self.complete_pos, next_pos: self.next_pos, ..of(kept) };
        of(given)
    }

    /// Whether no room has a listener.
    pub(super) fn is_empty(&self) -> bool {
        self.rooms.is_empty()
    }

    /// How many rooms are being healed.
    pub(super) fn healing(&self) -> usize {
        self.healing
    }

    /// Whether a read of the room's log from now on includes the point where listening began.
    pub(super) fn has_begun(&self, room: &RoomId) -> bool {
        self.rooms.get(room).is_none_or(|room| room.state != ListenState::Unknown { head: None })
    }

    /// Whether no hub still has to get an event of the room up to this seq.
    pub(super) fn has_delivered(&self, room: &RoomId, seq: u64) -> bool {
        self.rooms.get(room).is_none_or(|room| match room.state {
            ListenState::Unknown { head } => head.is_some_and(|head| head >= seq),
            ListenState::Offered { .. } => room.target >= seq,
            ListenState::Live | ListenState::Healing => {
                room.listeners.iter().all(|listener| listener.delivered_seq >= seq)
            }
        })
    }

    /// How many events of a room are known to follow this seq.
    pub(super) fn count_after(&self, room: &RoomId, seq: u64) -> usize {
        let count = self.rooms.get(room).map_or(0, |room| room.target.saturating_sub(seq));
        usize::try_from(count).unwrap_or(usize::MAX)
    }

    /// All rooms: their newest seqs must be read because the feed skipped or the actor is new.
    pub(super) fn all_rooms(&mut self) -> Vec<RoomId> {
        self.rooms.keys().copied().collect()
    }

    /// The actor is new: forgets the reads of the failed instance, whose results will not come.
    pub(super) fn forget_reads(&mut self) {
        for room in self.rooms.values_mut() {
            if room.state == ListenState::Healing {
                room.state = ListenState::Live;
            }
        }
        self.healing = 0;
    }

    /// The hubs that listen to a room.
    pub(super) fn hubs(&self, room: &RoomId) -> impl Iterator<Item = HubId> {
        self.rooms.get(room).into_iter().flat_map(|room| room.listeners.iter().map(|listener| listener.hub))
    }

    /// The feed is complete up to this position, but its next batch may go back: a replica that is split off late
    /// publishes all events since the split, also those that another node's feed has brought or left out meanwhile.
    pub(super) fn begin_batch(&mut self, complete_pos: u64) {
        self.complete_pos = complete_pos;
    }

    /// Takes an event from the feed.
    pub(super) fn fed(&mut self, event: &Arc<RoomEvent>, sink: &mut impl Sink) -> Option<Heal> {
        self.next_pos = event.row.pos.saturating_add(1);
        if event.row.pos <= self.complete_pos && self.rooms.get(&event.room)?.awaits_first_event() {
            return None;
        }
        let full = self.extend(event.as_run())?.offer(event, sink);
        self.settle(event.room, full)
    }

    /// The feed has deferred these events, so they are read from the log.
    pub(super) fn deferred(&mut self, run: EventRun) -> Option<Heal> {
        self.extend(run)?;
        self.settle(run.room, HubFull::No)
    }

    /// Offers a head instead of these events to the hubs that lack some. Takes the place of a [`Heal::Read`].
    pub(super) fn shed(&mut self, run: EventRun, mut takes_head: impl FnMut(HubId) -> bool) -> Option<Heal> {
        for listener in &mut self.rooms.get_mut(&run.room)?.listeners {
            if (run.after_seq..run.seq).contains(&listener.delivered_seq) && takes_head(listener.hub) {
                listener.delivered_seq = run.seq;
            }
        }
        self.settle(run.room, HubFull::No)
    }

    /// The feed has come to these events. Returns their room, unless it is being healed.
    fn extend(&mut self, run: EventRun) -> Option<&mut ListenedRoom> {
        let room = self.rooms.get_mut(&run.room)?;
        let before = run.after_seq;
        match room.state {
            ListenState::Unknown { head } => room.begin_at(head.map_or(before, |head| head.min(before))),
            ListenState::Offered { .. } => room.begin_at(before),
            ListenState::Live | ListenState::Healing => {}
        }
        room.target = room.target.max(run.seq);
        Some(room).filter(|room| room.state == ListenState::Live)
    }

    /// Takes a room's newest seq, which was read because it was unknown or because the feed had skipped.
    pub(super) fn head(&mut self, id: RoomId, last_seq: u64) -> Option<Heal> {
        let room = self.rooms.get_mut(&id)?;
        match room.state {
            // Not the beginning: events up to here may have been applied since then, and are still coming
            // from the feed.
            ListenState::Unknown { head: None } => room.state = ListenState::Unknown { head: Some(last_seq) },
            // A second read, so the feed has skipped: what came after the first read is in the log.
            ListenState::Unknown { head: Some(head) } => room.begin_at(head),
            ListenState::Offered { .. } | ListenState::Live | ListenState::Healing => {}
        }
        room.target = room.target.max(last_seq);
        if room.state == ListenState::Live { self.settle(id, HubFull::No) } else { None }
    }

    /// Takes the next page of a room's log.
    pub(super) fn page(
        &mut self,
        id: RoomId,
        events: &[Arc<RoomEvent>],
        sink: &mut impl Sink,
    ) -> Option<Heal> {
        let room = self.rooms.get_mut(&id).filter(|room| room.state == ListenState::Healing)?;
        // An empty page where events should be: the log here is behind, which is retried like a full hub.
        let mut full = if events.is_empty() { HubFull::Yes } else { HubFull::No };
        if let Some(first) = events.first() {
            room.begin_no_earlier_than(first.seq);
        }
        for event in events {
            room.target = room.target.max(event.seq);
            if room.offer(event, sink) == HubFull::Yes {
                full = HubFull::Yes;
            }
        }
        self.settle(id, full)
    }

    /// A read has failed.
    pub(super) fn failed(&mut self, id: RoomId) -> Option<Heal> {
        self.rooms.get(&id).filter(|room| room.state == ListenState::Healing)?;
        self.settle(id, HubFull::Yes)
    }

    /// The delay is over: reads on.
    pub(super) fn retry(&mut self, id: RoomId) -> Option<Heal> {
        self.settle(id, HubFull::No)
    }

    /// Checks whether a listener lacks an event, and returns what to do about it.
    fn settle(&mut self, id: RoomId, full: HubFull) -> Option<Heal> {
        debug_assert!(
            self.healing <= self.rooms.len(),
            "invariant: each room that is being healed is counted once"
        );
        let room = self.rooms.get_mut(&id)?;
        let Some(after) = room.listeners.iter().map(|listener| listener.delivered_seq).min() else {
            self.remove(&id);
            return None;
        };
        if room.awaits_first_event() {
            return None;
        }
        let healed = room.state == ListenState::Healing;
        if after >= room.target {
            room.state = ListenState::Live;
            self.healing -= usize::from(healed);
            return None;
        }
        room.state = ListenState::Healing;
        self.healing += usize::from(!healed);
        Some(match full {
            HubFull::Yes => Heal::Later { room: id, wait_ms: room.wait_at(after) },
            HubFull::No => Heal::Read { room: id, after },
        })
    }

    fn remove(&mut self, id: &RoomId) {
        if self.rooms.remove(id).is_some_and(|room| room.state == ListenState::Healing) {
            self.healing -= 1;
        }
        debug_assert!(
            self.healing <= self.rooms.len(),
            "invariant: a room without listeners does not hold cursors back"
        );
    }
}

/// Whether a hub was full.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum HubFull {
    Yes,
    No,
}

impl ListenedRoom {
    /// Whether the feed has yet to show where listening began.
    fn awaits_first_event(&self) -> bool {
        matches!(self.state, ListenState::Unknown { .. } | ListenState::Offered { .. })
    }

    /// All events up to this seq count as delivered.
    fn begin_at(&mut self, seq: u64) {
        self.listeners.iter_mut().for_each(|listener| listener.delivered_seq = seq);
        self.state = ListenState::Live;
    }

    /// The log begins with this event: retention has removed the earlier ones before a listener received them.
    fn begin_no_earlier_than(&mut self, first_seq: u64) {
        for listener in &mut self.listeners {
            listener.delivered_seq = listener.delivered_seq.max(first_seq.saturating_sub(1));
        }
    }

    /// The next delay, with the slowest listener at `passed`: longer than the last one if there was no
    /// progress.
    fn wait_at(&mut self, passed: u64) -> u64 {
        let wait_ms = match self.wait {
            Some(last) if last.passed == passed => longer(last.wait_ms),
            _ => RETRY_MS_MIN,
        };
        self.wait = Some(Wait { passed, wait_ms });
        wait_ms
    }

    /// Offers an event to the hubs for which it is the next one.
    fn offer(&mut self, event: &Arc<RoomEvent>, sink: &mut impl Sink) -> HubFull {
        let mut full = HubFull::No;
        let is_passed_over = event.row.pos < self.first_pos;
        self.listeners.retain_mut(|listener| {
            if listener.delivered_seq + 1 != event.seq {
                return true;
            }
            let taken = if is_passed_over { OfferOutcome::Yes } else { sink.offer(listener.hub, event) };
            match taken {
                OfferOutcome::Yes => listener.delivered_seq = event.seq,
                OfferOutcome::Full => full = HubFull::Yes,
                OfferOutcome::Gone => return false,
            }
            true
        });
        full
    }
}
