//! Which of a thread's sessions are in which room, and the frames that wait for them (`room_feed`).
//!
//! Members may come and go in the middle of a run. A new member is appended and gets the run too; one that
//! leaves is replaced by a hole. So nobody is skipped or served twice.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use madang_model::id::RoomId;
use slab::Slab;

use super::delivery::OutgoingFrame;
use super::mailbox::DeliveryPace;
use super::room_feed::{AfterRun, RoomFeed};
use super::write_pacing::WritePacing;

/// Replaces a member that left in the middle of a run.
pub(super) const HOLE: u32 = u32::MAX;

/// A room has a list of listeners for each kind, because they get different frames.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum HubList {
    Member,
    Watcher,
}

pub(super) struct HubRoom {
    pub(super) id: RoomId,
    pub(super) kind: HubList,
    /// Session indices, or [`HOLE`].
    pub(super) members: Vec<u32>,
    holes: usize,
    last_seq: u64,
    /// The seqs of the newest events, if watchers do not get them and have got no `skip` for them.
    pub(super) skipped: Option<RangeInclusive<u64>>,
    /// No member's user has entered the room by a later seq. A feed that lags brings earlier events too.
    pub(super) entered_seq_max: u64,
    /// Present only while frames are waiting or were sent a moment ago: most rooms are silent most of the
    /// time.
    pub(super) feed: Option<Box<RoomFeed>>,
    /// Whether its frames wait for a tick.
    held: bool,
}

/// What a room did with a frame.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum FrameQueued {
    /// The frame makes the room busy: the hub must serve it.
    Started(u32),
    /// The room's first frame, which waits for a tick.
    Held(u32),
    /// It waits behind other frames.
    Queued,
    /// A repeat, or the thread has no session in the room.
    Dropped,
}

pub(super) struct HubRooms {
    pacing: WritePacing,
    slots: Slab<HubRoom>,
    /// A tree, because the hash maps of all threads would grow at nearly the same number of rooms.
    index: BTreeMap<(RoomId, HubList), u32>,
    /// How many rooms have not passed their mark.
    marked: usize,
}

impl HubRooms {
    /// Without any room.
    pub(super) fn new(pacing: WritePacing) -> Self {
        Self { pacing, slots: Slab::new(), index: BTreeMap::new(), marked: 0 }
    }

    /// The room's index, created if necessary. `None`: there are 2^32 rooms already.
    pub(super) fn open(&mut self, id: RoomId, kind: HubList) -> Option<u32> {
        if let Some(index) = self.index.get(&(id, kind)) {
            return Some(*index);
        }
        let room = HubRoom {
            id,
            kind,
            skipped: None,
            members: Vec::new(),
            holes: 0,
            last_seq: 0,
            entered_seq_max: 0,
            feed: None,
            held: false,
        };
        let index = u32::try_from(self.slots.insert(room)).ok()?;
        self.index.insert((id, kind), index);
        Some(index)
    }

    /// How many sessions of this thread listen to a room as this kind.
    pub(super) fn listeners(&self, id: RoomId, kind: HubList) -> usize {
        let room = self.find_kind(id, kind).and_then(|index| self.slots.get(index as usize));
        room.map_or(0, HubRoom::listeners)
    }

    /// Whether the room's log up to `seq` has reached all its listeners on this thread. Where events are left
    /// out this may be true a little early. Without listeners it is true.
    pub(super) fn is_through(&self, id: RoomId, seq: u64) -> bool {
        let room = self.find(id).and_then(|index| self.slots.get(index as usize));
        room.is_none_or(|room| {
            let on_its_way = room.feed.as_ref().map_or(0, |feed| feed.on_its_way());
            room.last_seq.saturating_sub(u64::try_from(on_its_way).unwrap_or(u64::MAX)) >= seq
        })
    }

    /// The newest event of a room that this thread has got.
    pub(super) fn last_seq(&self, id: RoomId) -> u64 {
        self.find(id).and_then(|index| self.slots.get(index as usize)).map_or(0, |room| room.last_seq)
    }

    /// The list of a room's members.
    pub(super) fn find(&self, id: RoomId) -> Option<u32> {
        self.find_kind(id, HubList::Member)
    }

    pub(super) fn find_kind(&self, id: RoomId, kind: HubList) -> Option<u32> {
        self.index.get(&(id, kind)).copied()
    }

    pub(super) fn get(&mut self, index: u32) -> Option<&mut HubRoom> {
        self.slots.get_mut(index as usize)
    }

    /// Queues a frame for the room's members. Also returns the bytes of the head that it replaces.
    pub(super) fn feed(
        &mut self,
        index: u32,
        seq: Option<u64>,
        frame: OutgoingFrame,
        pace: DeliveryPace,
        tick: u64,
    ) -> (FrameQueued, usize) {
        let dropped = (FrameQueued::Dropped, 0);
        let pacing = self.pacing;

        let Some(room) = self.get(index) else { return dropped };
        match seq {
            _ if room.is_empty() => return dropped,
            Some(seq) if seq <= room.last_seq => return dropped,
            Some(seq) => room.last_seq = seq,
            None => {}
        }
        let is_first = room.feed.is_none();
        let writes = pacing.writes(room.listeners(), pace);
        let feed = room.feed.get_or_insert_with(|| Box::new(RoomFeed::new(writes)));
        let gathered_until = tick + writes.gather_ticks(pacing);
        let superfluous = feed.push(frame, pace, tick, gathered_until, writes);
        let fed = match (is_first || room.held, feed.goes()) {
            (true, true) => {
                room.held = false;
                FrameQueued::Started(index)
            }
            (true, false) if is_first => {
                room.held = true;
                FrameQueued::Held(index)
            }
            _ => FrameQueued::Queued,
        };
        (fed, superfluous)
    }

    /// How much rooms may write, which follows what the thread can spare.
    pub(super) fn pacing(&mut self) -> &mut WritePacing {
        &mut self.pacing
    }

    /// Handles a tick for a room that is held. Returns what follows.
    pub(super) fn tick(&mut self, index: u32, tick: u64) -> AfterRun {
        let pacing = self.pacing;
        let Some(room) = self.slots.get_mut(index as usize) else { return AfterRun::Nothing };
        let Some(feed) = &mut room.feed else { return AfterRun::Nothing };
        feed.tick(tick, pacing);
        self.comes(index)
    }

    /// The room has used up its write allowance: its run continues with a tick.
    pub(super) fn hold(&mut self, index: u32) {
        if let Some(room) = self.slots.get_mut(index as usize) {
            room.held = true;
        }
    }

    /// The frames that were delivered to the room but have not reached this member.
    pub(super) fn due(&self, index: u32, member: u32) -> Vec<OutgoingFrame> {
        let Some(room) = self.slots.get(index as usize) else { return Vec::new() };
        let Some(feed) = &room.feed else { return Vec::new() };
        room.members.iter().position(|other| *other == member).map(|at| feed.due(at)).unwrap_or_default()
    }

    /// Removes a listener. Returns the room's id if it was the last one of either kind.
    pub(super) fn leave(&mut self, index: u32, member: u32) -> Option<RoomId> {
        let room = self.get(index)?;
        let at = room.members.iter().position(|other| *other == member)?;
        if room.feed.is_some() {
            if let Some(slot) = room.members.get_mut(at) {
                *slot = HOLE;
                room.holes += 1;
            }
        } else {
            room.members.swap_remove(at);
        }
        let id = room.id;
        self.close_if_unused(index);
        let left = self.listeners(id, HubList::Member) + self.listeners(id, HubList::Watcher);
        (left == 0).then_some(id)
    }

    /// Sets a mark behind the waiting frames of a room.
    pub(super) fn mark(&mut self, index: u32) {
        let Some(room) = self.slots.get_mut(index as usize) else { return };
        if room.feed.as_mut().is_some_and(|feed| feed.mark()) {
            self.marked += 1;
        }
    }

    /// How many rooms have not passed their mark.
    pub(super) fn marked(&self) -> usize {
        self.marked
    }

    /// Ends a stretch of a run. Returns what follows, and the bytes of the frames that all members have now.
    pub(super) fn end_stretch(&mut self, index: u32) -> (AfterRun, usize) {
        let feed = self.slots.get_mut(index as usize).and_then(|room| room.feed.as_mut());
        let Some(feed) = feed else { return (AfterRun::Nothing, 0) };
        let bytes = feed.end_stretch();
        self.marked -= usize::from(feed.has_passed_mark());
        (self.comes(index), bytes)
    }

    /// Removes the holes between two rounds, and drops the feed if nothing is left. Returns what follows.
    fn comes(&mut self, index: u32) -> AfterRun {
        let Some(room) = self.slots.get_mut(index as usize) else { return AfterRun::Nothing };
        let Some(feed) = &mut room.feed else { return AfterRun::Nothing };
        let next = feed.after();
        room.held = next == AfterRun::Held;
        if room.holes > 0 && feed.next == 0 {
            feed.renumber(|at| room.members.iter().take(at).filter(|member| **member != HOLE).count());
            room.members.retain(|member| *member != HOLE);
            room.holes = 0;
        }
        if next == AfterRun::Nothing {
            room.feed = None;
            self.close_if_unused(index);
        }
        next
    }

    /// A room with waiting frames stays until they are sent, because the hub's work list has its index.
    fn close_if_unused(&mut self, index: u32) {
        if let Some(room) = self.slots.get(index as usize)
            && room.is_empty()
            && room.feed.is_none()
        {
            self.index.remove(&(room.id, room.kind));
            self.slots.remove(index as usize);
        }
    }
}

impl HubRoom {
    pub(super) fn is_empty(&self) -> bool {
        self.listeners() == 0
    }

    /// How many sessions are in the room.
    pub(super) fn listeners(&self) -> usize {
        self.members.len().saturating_sub(self.holes)
    }
}
