//! Decides which rooms of a shard go next, and which position may be stored. Pure.
//!
//! Each urgency has its own window of rooms in flight, so none waits for another. What does not fit into memory stays in
//! the logs, as a gap that a catch-up fills later.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use madang_actors::runtime::options::shard_share;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{Blocked, EventBody, MemberState, Relation};
use madang_rules::command::MarkerMove;
use madang_rules::event::{RoomEvent, ShardEvent};
use madang_rules::slots::SlotRange;
use madang_system::WorkClass;
use tokio::time::Instant;

use super::backlog::{EventTime, RoomBacklog, RoomWork};
use super::concerned::may_concern;
use super::event_class::is_urgent;
use super::mailbox::{BatchOutcome, UserShard};
use super::window::RoomWindow;
use crate::notifications::content::messages::is_read_by_author;
use crate::notifications::notifier::Urgency;
use crate::notifications::wire::DELAYED_FOR;

/// The events and reads that wait in memory; urgent ones may be as many again. Each shard has its [`shard_share`].
const ITEMS_MAX: usize = 65_536;
/// The newest changes outside the logs that are kept for a catch-up. Each shard has its [`shard_share`].
const UNLOGGED_MAX: usize = 32_768;
/// How long a plain message is held back for users whose notification is delayed. Well below
/// [`DELAYED_FOR`].
const HELD_FOR: Duration = Duration::from_secs(5);
const _: () =
    assert!(HELD_FOR.as_millis() < DELAYED_FOR.as_millis(), "a held message must reach its summary");

/// Events that must be read from the logs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct FeedGap {
    /// Those behind this position, and behind the stored one.
    pub(super) after: u64,
    /// Only the users of this shard lack them, since it stored nothing.
    pub(super) only: Option<UserShard>,
}

/// A change that is in no log, and may have ended causes of a user: in one room, or anywhere.
type UnloggedChange = (UserId, Option<RoomId>, Option<MarkerMove>);

/// Rooms whose notices are made and sent together.
pub(super) struct RoomsToNotify {
    pub(super) urgency: Urgency,
    pub(super) rooms: Vec<RoomWork>,
}

pub(super) struct FanOutMachine {
    shards: u16,
    /// The position of the newest event.
    newest: u64,
    /// Every replica keeps these until the stored position has passed them, so the next leader has them too.
    unlogged: VecDeque<(u64, UnloggedChange)>,
    /// `None`: another node leads.
    term: Option<FanOutTerm>,
}

struct FanOutTerm {
    rooms: BTreeMap<Option<RoomId>, RoomBacklog>,
    items: usize,
    /// For each urgency, in the order of arrival. A room that has become more urgent is still in its old list too.
    ready: [VecDeque<Option<RoomId>>; 3],
    windows: [RoomWindow; 3],
    /// When what is held back in a room is released.
    releases: VecDeque<(Instant, Option<RoomId>)>,
    gaps: Vec<FeedGap>,
    catching_up: Option<FeedGap>,
}

impl FeedGap {
    /// All that the last leader has left.
    pub(super) const OF_NEW_TERM: Self = Self { after: 0, only: None };
}

impl FanOutMachine {
    pub(super) fn new(shards: u16) -> Self {
        Self { shards, newest: 0, unlogged: VecDeque::new(), term: None }
    }

    /// Begins or ends a term as the leader, in a cluster of so many shards.
    pub(super) fn set_leading(&mut self, shards: Option<u16>) {
        self.shards = shards.unwrap_or(self.shards);
        self.term = shards.map(FanOutTerm::new);
    }

    pub(super) fn is_leading(&self) -> bool {
        self.term.is_some()
    }

    /// Takes an event of the feed.
    pub(super) fn add(&mut self, event: &ShardEvent, now_ms: u64, is_direct: impl Fn(&RoomId) -> bool) {
        let change = match event {
            ShardEvent::Room(event) => return self.add_logged(event, is_direct),
            ShardEvent::Skipped => return self.add_gap(FeedGap { after: self.newest, only: None }),
            // An older command in the log names no marker, so only reading all of a room counts.
            ShardEvent::Read { user, room, read_seq, unread, .. } => {
                (user.clone(), Some(*room), (*unread == 0).then_some(MarkerMove::All(*read_seq)))
            }
            ShardEvent::UserRoom { user, room, state: None | Some(MemberState::Joined), .. } => {
                (user.clone(), Some(*room), None)
            }
            ShardEvent::Marked { user, room, moved: Some(moved), .. } => {
                (user.clone(), Some(*room), Some(*moved))
            }
            ShardEvent::Block { user, blocked: Blocked::Yes, .. }
            | ShardEvent::Contact { user, relation: Relation::None | Relation::Contact, .. } => {
                (user.clone(), None, None)
            }
            _ => return,
        };
        let (user, room, moved) = &change;
        match &mut self.term {
            Some(term) if term.items < shard_share(ITEMS_MAX, self.shards) => {
                term.change(*room, |backlog| {
                    backlog.add_read(user, *moved, EventTime { pos: self.newest + 1, at_ms: now_ms })
                });
            }
            _ => self.add_gap(FeedGap { after: self.newest, only: None }),
        }
        if self.unlogged.len() >= shard_share(UNLOGGED_MAX, self.shards) {
            self.unlogged.pop_front();
        }
        self.unlogged.push_back((self.newest, change));
    }

    fn add_logged(&mut self, event: &Arc<RoomEvent>, is_direct: impl Fn(&RoomId) -> bool) {
        self.newest = self.newest.max(event.row.pos);
        let is_direct = self.is_leading() && is_direct(&event.room);
        let goes_first = is_direct || is_urgent(&event.row.body);
        let items_max = shard_share(ITEMS_MAX, self.shards) * if goes_first { 2 } else { 1 };
        match &mut self.term {
            Some(term) if term.items < items_max => term.add_event(event, None, is_direct),
            _ => self.add_gap(FeedGap { after: event.row.pos.saturating_sub(1), only: None }),
        }
    }

    fn add_gap(&mut self, new: FeedGap) {
        let Some(term) = &mut self.term else { return };
        match term.gaps.iter_mut().find(|gap| gap.only == new.only) {
            Some(gap) => gap.after = gap.after.min(new.after),
            None => term.gaps.push(new),
        }
    }

    /// The gaps that wait for a catch-up. None while one is under way.
    pub(super) fn gaps(&self) -> Vec<FeedGap> {
        self.term
            .as_ref()
            .filter(|term| term.catching_up.is_none())
            .map(|term| term.gaps.clone())
            .unwrap_or_default()
    }

    /// The slots of the users who get nothing now.
    pub(super) fn skipped(&self) -> Vec<SlotRange> {
        self.term.iter().flat_map(|term| &term.gaps).filter_map(|gap| Some(gap.only?.1)).collect()
    }

    pub(super) fn begin_catch_up(&mut self, gap: FeedGap) {
        let Some(term) = &mut self.term else { return };
        term.gaps.retain(|other| *other != gap);
        term.catching_up = Some(gap);
    }

    /// Whether there is room for further events from the logs.
    pub(super) fn takes_missed(&self) -> bool {
        self.term.as_ref().is_some_and(|term| term.items < shard_share(ITEMS_MAX, self.shards) / 2)
    }

    pub(super) fn add_missed(&mut self, event: &Arc<RoomEvent>, is_direct: impl Fn(&RoomId) -> bool) {
        let Some(term) = &mut self.term else { return };
        term.add_event(event, term.catching_up.and_then(|gap| Some(gap.only?.1)), is_direct(&event.room));
    }

    /// The catch-up has read the logs up to `newest`; `None`: it has failed, and is repeated.
    pub(super) fn end_catch_up(&mut self, newest: Option<u64>, now_ms: u64) {
        let Some(term) = &mut self.term else { return };
        let Some(gap) = term.catching_up.take() else { return };
        let Some(newest) = newest else { return self.add_gap(gap) };
        self.newest = self.newest.max(newest);
        for (pos, (user, room, moved)) in self.unlogged.iter().filter(|(pos, _)| *pos >= gap.after) {
            term.change(*room, |backlog| {
                backlog.add_read(user, *moved, EventTime { pos: pos + 1, at_ms: now_ms })
            });
        }
    }

    /// The batches that can begin.
    pub(super) fn next_batches(&mut self, now: Instant) -> Vec<RoomsToNotify> {
        let Some(term) = &mut self.term else { return Vec::new() };
        let mut batches = Vec::new();
        while let Some((_, room)) = term.releases.pop_front_if(|(at, _)| *at <= now) {
            term.change(room, RoomBacklog::release);
        }
        for urgency in Urgency::ALL {
            let mut rooms = Vec::new();
            while urgency.of(&term.windows).has_space()
                && let Some(room) = urgency.of_mut(&mut term.ready).pop_front()
            {
                if term.rooms.get(&room).and_then(RoomBacklog::urgency) == Some(urgency) {
                    term.change(room, |backlog| rooms.push(backlog.begin(room, urgency)));
                    urgency.of_mut(&mut term.windows).begin_room();
                }
                if rooms.len() == urgency.of(&term.windows).batch_max {
                    batches.push(RoomsToNotify { urgency, rooms: std::mem::take(&mut rooms) });
                }
            }
            if !rooms.is_empty() {
                batches.push(RoomsToNotify { urgency, rooms });
            }
        }
        batches
    }

    pub(super) fn end_batch(&mut self, outcome: BatchOutcome, now: Instant) {
        let BatchOutcome { rooms, delayed, skipped, took } = outcome;
        for shard in skipped {
            self.add_gap(FeedGap { after: self.position(), only: Some(shard) });
        }
        let Some(term) = &mut self.term else { return };
        for (user, room) in delayed {
            let Some(backlog) = term.rooms.get_mut(&Some(room)) else { continue };
            if backlog.delayed.is_empty() {
                term.releases.push_back((now + HELD_FOR, Some(room)));
            }
            backlog.delayed.insert(user);
        }
        for (room, crowds) in rooms {
            if let Some((urgency, _)) = term.rooms.get(&room).and_then(|backlog| backlog.in_flight) {
                let waiting = urgency.of(&term.ready).len();
                urgency.of_mut(&mut term.windows).end_room(took, waiting);
            }
            term.change(room, |backlog| {
                crowds.into_iter().for_each(|crowd| backlog.add_crowd(crowd));
                backlog.in_flight = None;
            });
        }
    }

    /// The position up to which all is stored at the notifiers.
    pub(super) fn position(&self) -> u64 {
        let Some(term) = &self.term else { return 0 };
        let rooms =
            term.rooms.values().filter_map(|backlog| Some(backlog.oldest(true)?.pos.saturating_sub(1)));
        rooms
            .chain(term.gaps.iter().chain(&term.catching_up).map(|gap| gap.after))
            .fold(self.newest, u64::min)
    }

    /// The shard has stored this position; `None`: this node has no replica, and cannot lead next. Returns whether changes are
    /// left that a later position would pass.
    pub(super) fn forget_before(&mut self, stored: Option<u64>) -> bool {
        if self.newest == 0
            && let Some(stored) = stored
        {
            self.newest = stored;
            self.unlogged.iter_mut().for_each(|(pos, _)| *pos = stored);
        }
        let stored = stored.unwrap_or(u64::MAX);
        while self.unlogged.pop_front_if(|(pos, _)| *pos < stored).is_some() {}
        self.unlogged.front().is_some_and(|(pos, _)| *pos < self.newest)
    }

    /// The time of the oldest event that waits in a class of work, but not on purpose.
    pub(super) fn oldest_ms(&self, class: WorkClass) -> Option<u64> {
        let rooms = self.term.as_ref()?.rooms.values().filter(|backlog| backlog.class() == class);
        rooms.filter_map(|backlog| Some(backlog.oldest(false)?.at_ms)).min()
    }

    /// Whether rooms wait for a batch.
    pub(super) fn has_ready(&self) -> bool {
        self.term.as_ref().is_some_and(|term| term.ready.iter().any(|rooms| !rooms.is_empty()))
    }

    /// Whether batches are in flight, or can begin.
    pub(super) fn is_busy(&self) -> bool {
        self.has_ready()
            || self.term.as_ref().is_some_and(|term| !term.windows.iter().all(RoomWindow::is_empty))
    }

    /// Whether anything is left to do, now or later.
    pub(super) fn has_work(&self) -> bool {
        self.term.as_ref().is_some_and(|term| !term.rooms.is_empty() || !term.gaps.is_empty())
    }

    /// The negative control.
    pub(super) fn lose_held(&mut self) {
        self.term.iter_mut().flat_map(|term| term.rooms.values_mut()).for_each(RoomBacklog::lose_held);
    }
}

impl FanOutTerm {
    /// It begins with a catch-up from the stored position.
    fn new(shards: u16) -> Self {
        Self {
            rooms: BTreeMap::new(),
            items: 0,
            ready: Default::default(),
            windows: Urgency::ALL.map(|urgency| RoomWindow::new(urgency, shards)),
            releases: VecDeque::new(),
            gaps: vec![FeedGap::OF_NEW_TERM],
            catching_up: None,
        }
    }

    fn add_event(&mut self, event: &Arc<RoomEvent>, only: Option<SlotRange>, is_direct: bool) {
        // Whoever writes in a room has read it, and who accepts an invitation needs it no more. With a forward, or a
        // server's message, the marker may have moved along, past a reaction.
        let has_read = match &event.row.body {
            body if body.is_imported() => return,
            body @ EventBody::Message { .. } => Some(is_read_by_author(body)),
            body => matches!(body, EventBody::Joined | EventBody::Left).then_some(true),
        };
        self.change(Some(event.room), |backlog| {
            if let Some(has_read) = has_read {
                let moved = has_read.then_some(MarkerMove::Room(event.seq));
                backlog.add_read(&event.row.user, moved, EventTime::of(event));
            }
            if may_concern(&event.row.body) {
                backlog.add_event((Arc::clone(event), only), is_direct);
            }
        });
    }

    /// Changes the backlog of a room. Lists the room if it has become ready, and forgets it if nothing is left.
    fn change(&mut self, room: Option<RoomId>, change: impl FnOnce(&mut RoomBacklog)) {
        let backlog = self.rooms.entry(room).or_default();
        let was = backlog.urgency();
        let items = backlog.items;
        change(backlog);
        self.items = self.items + backlog.items - items;
        if let Some(urgency) = backlog.urgency().filter(|now| Some(*now) != was) {
            urgency.of_mut(&mut self.ready).push_back(room);
        }
        if backlog.oldest(true).is_none() && backlog.delayed.is_empty() {
            self.rooms.remove(&room);
        }
        debug_assert!(
            !self.rooms.is_empty() || self.items == 0,
            "invariant: the count of items matches the backlogs"
        );
    }
}
