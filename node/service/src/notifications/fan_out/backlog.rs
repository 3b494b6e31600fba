//! What waits for one room. The longer it waits, the more of it is merged, so late work is cheaper than timely work. Pure.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::mem::take;
use std::sync::Arc;

use madang_model::id::{RoomId, UserId};
use madang_model::row::{EventBody, NotificationReason};
use madang_rules::command::MarkerMove;
use madang_rules::event::RoomEvent;
use madang_rules::slots::SlotRange;
use madang_system::WorkClass;

use super::concerned::{MemberScope, ToEverybody};
use super::event_class::{MergeKey, is_urgent};
use crate::notifications::content::messages::{is_read_by, news_seq};
use crate::notifications::notifier::Urgency;

/// The newest moves of a user's read markers in a room that are kept.
const MOVES_MAX: usize = 16;
/// An event counts as one more item of the backlog for so many bytes.
const BYTES_OF_ITEM: usize = 512;

/// When an event happened, or the oldest of several.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct EventTime {
    /// Its position in the feed.
    pub(super) pos: u64,
    /// Milliseconds since the epoch.
    pub(super) at_ms: u64,
}

impl EventTime {
    pub(super) fn of(event: &RoomEvent) -> Self {
        Self { pos: event.row.pos, at_ms: event.row.at_ms }
    }

    /// Takes the lower of each field, since a read has the time at which the fan-out received it, which may be after later events.
    fn earliest(self, other: Self) -> Self {
        Self { pos: self.pos.min(other.pos), at_ms: self.at_ms.min(other.at_ms) }
    }
}

/// An event, and the only users who still lack it, if it is repeated for a shard that has returned.
pub(super) type PendingEvent = (Arc<RoomEvent>, Option<SlotRange>);

/// What one batch does for a room.
#[derive(Default)]
pub(super) struct RoomWork {
    /// `None`: it reviews users in all their rooms.
    pub(super) room: Option<RoomId>,
    /// In the order of the feed.
    pub(super) events: Vec<PendingEvent>,
    /// The oldest event that `events` stand for.
    pub(super) since: Option<EventTime>,
    /// Whose causes may have ended, and what they have read.
    pub(super) reads: BTreeMap<UserId, Vec<MarkerMove>>,
    /// These get the newest plain message later.
    pub(super) delayed: BTreeSet<UserId>,
    pub(super) crowd: Option<RemainingMembers>,
}

/// The members of a large room who have not had their page yet.
pub(super) struct RemainingMembers {
    pub(super) task: CrowdTask,
    /// The member behind whom it goes on.
    pub(super) after: UserId,
    pub(super) oldest: EventTime,
    /// Whether it has had a batch of its own. Until then a newer one can be merged into it.
    pub(super) has_begun: bool,
}

#[derive(Clone)]
pub(super) enum CrowdTask {
    Notify {
        everybody: ToEverybody,
        only: Option<SlotRange>,
        /// Whether older messages were left out in favour of this one. They are found from its notices, even if it is
        /// deleted.
        stands_for_older: bool,
    },
    /// With a user, only what that user has caused is reviewed.
    Review(MemberScope, Option<UserId>),
}

#[derive(Default)]
pub(super) struct RoomBacklog {
    events: BTreeMap<MergeKey, PendingEvent>,
    reads: BTreeMap<UserId, Vec<MarkerMove>>,
    /// Of `events` and `reads`; `None`: there are none.
    oldest: Option<EventTime>,
    is_urgent: bool,
    /// The size of `events` and `reads`.
    pub(super) items: usize,
    /// In order, so that a review never passes the notices that it may have to withdraw.
    crowds: VecDeque<RemainingMembers>,
    /// The users whose notification waits for a summary, so that a further plain message would only take its place.
    pub(super) delayed: BTreeSet<UserId>,
    /// The newest plain message that `delayed` have not got, and the oldest.
    held: Option<(PendingEvent, EventTime)>,
    /// The batch in flight. A room has one at a time, so its notices and reviews are stored in order.
    pub(super) in_flight: Option<(Urgency, EventTime)>,
}

impl RoomBacklog {
    pub(super) fn add_event(&mut self, (event, only): PendingEvent, is_direct: bool) {
        self.note(EventTime::of(&event));
        self.is_urgent |= is_direct || is_urgent(&event.row.body);
        let key = MergeKey::of(&event);
        let Some((known, known_only)) = self.events.get_mut(&key) else {
            self.items += items_of(&event);
            self.events.insert(key, (event, only));
            return;
        };
        if only != *known_only {
            *known_only = None;
        }
        // A catch-up brings older messages too.
        if event.seq > known.seq {
            self.items = self.items + items_of(&event) - items_of(known);
            *known = event;
        }
    }

    pub(super) fn add_read(&mut self, user: &UserId, moved: Option<MarkerMove>, oldest: EventTime) {
        self.note(oldest);
        self.items += usize::from(!self.reads.contains_key(user));
        let moves = self.reads.entry(user.clone()).or_default();
        if moves.len() >= MOVES_MAX {
            moves.remove(0);
        }
        moves.extend(moved);
        // The user may mark it as unread again before the page.
        for crowd in &mut self.crowds {
            if let CrowdTask::Notify { everybody, .. } = &mut crowd.task
                && is_read_by(moves, &everybody.message)
            {
                everybody.named.insert(user.clone());
            }
        }
    }

    /// However fast plain messages or deletions come, a room has two crowds of them at most: one that goes on to its end, and
    /// one that has not begun.
    pub(super) fn add_crowd(&mut self, new: RemainingMembers) {
        if new.has_begun {
            return self.crowds.push_front(new);
        }
        let is_plain = |to_all: &ToEverybody| to_all.reason == NotificationReason::Message;
        for known in self.crowds.iter_mut().rev().take_while(|known| !known.has_begun) {
            match (&mut known.task, &new.task) {
                (CrowdTask::Review(scope, by), CrowdTask::Review(new_scope, new_by))
                    if scope == new_scope =>
                {
                    by.take_if(|by| Some(&*by) != new_by.as_ref());
                }
                (
                    CrowdTask::Notify { everybody, only, stands_for_older },
                    CrowdTask::Notify { everybody: newer, only: new_only, .. },
                ) if is_plain(everybody) && is_plain(newer) => {
                    if only != new_only {
                        *only = None;
                    }
                    *stands_for_older = true;
                    if news_seq(&newer.message) > news_seq(&everybody.message) {
                        everybody.clone_from(newer);
                    }
                }
                (CrowdTask::Notify { everybody, .. }, _) if !is_plain(everybody) => break,
                _ => continue,
            }
            known.after = new.after.min(known.after.clone());
            known.oldest = new.oldest.earliest(known.oldest);
            return;
        }
        self.crowds.push_back(new);
    }

    /// The users in `delayed` get the message that was held back, and the following ones.
    pub(super) fn release(&mut self) {
        self.delayed.clear();
        if let Some((event, oldest)) = self.held.take() {
            self.note(oldest);
            self.add_event(event, false);
        }
    }

    /// The negative control.
    pub(super) fn lose_held(&mut self) {
        self.held = None;
    }

    /// `None`: it has no work that could begin now.
    pub(super) fn urgency(&self) -> Option<Urgency> {
        match (self.in_flight, self.oldest) {
            (Some(_), _) => None,
            (None, Some(_)) => Some(if self.is_urgent { Urgency::First } else { Urgency::Normal }),
            (None, None) => self.crowds.front().map(|_| Urgency::Crowd),
        }
    }

    /// The class of work that it waits for.
    pub(super) fn class(&self) -> WorkClass {
        let urgency = self.in_flight.map(|(urgency, _)| urgency).or_else(|| self.urgency());
        urgency.map_or(WorkClass::Background, Urgency::class)
    }

    /// Takes all events and reads, and the first crowd.
    pub(super) fn begin(&mut self, room: Option<RoomId>, urgency: Urgency) -> RoomWork {
        debug_assert!(self.in_flight.is_none(), "invariant: a room has one batch in flight");
        let crowd = self.crowds.pop_front();
        let of_crowd = crowd.as_ref().map(|crowd| crowd.oldest);
        let mut work = RoomWork { room, crowd, ..RoomWork::default() };
        let is_edit = |(event, _): &PendingEvent| matches!(event.row.body, EventBody::Edited { .. });
        let edited = self.events.values().any(is_edit);
        // An edit may be news of an older message, which a notifier compares with what it has stored.
        if edited && let Some((event, since)) = self.held.take() {
            work.events = vec![event];
            work.since = Some(since);
        } else {
            self.take_events(&mut work);
        }
        let oldest = of_crowd.into_iter().chain(work.since).reduce(EventTime::earliest);
        debug_assert!(oldest.is_some(), "invariant: a batch in flight holds the stored position back");
        self.in_flight = oldest.map(|oldest| (urgency, oldest));
        work
    }

    /// The oldest event that is not done. A message that is held back counts only `with_held`.
    pub(super) fn oldest(&self, with_held: bool) -> Option<EventTime> {
        let held = if with_held { self.held.as_ref().map(|(_, oldest)| *oldest) } else { None };
        let crowds = self.crowds.iter().map(|crowd| crowd.oldest);
        crowds
            .chain(self.oldest)
            .chain(held)
            .chain(self.in_flight.map(|(_, oldest)| oldest))
            .reduce(EventTime::earliest)
    }

    /// Moves all events and reads into the work. A plain message is also held back for the users in `delayed`.
    fn take_events(&mut self, work: &mut RoomWork) {
        if self.ends_delay() {
            self.release();
        }
        if !self.delayed.is_empty()
            && let Some(plain) = self.events.get(&MergeKey::Plain)
            && let Some(oldest) = self.oldest
        {
            let since = self.held.take().map_or(oldest, |(_, older)| older.earliest(oldest));
            self.held = Some((plain.clone(), since));
            work.delayed = self.delayed.clone();
        }
        work.events = take(&mut self.events).into_values().collect();
        work.events.sort_by_key(|(event, _)| event.row.pos);
        work.reads = take(&mut self.reads);
        work.since = self.oldest.take();
        self.items = 0;
        self.is_urgent = false;
    }

    fn ends_delay(&self) -> bool {
        self.events.keys().any(|key| *key != MergeKey::Plain)
            || self.reads.keys().any(|user| self.delayed.contains(user))
    }

    fn note(&mut self, new: EventTime) {
        self.oldest = Some(self.oldest.map_or(new, |known| known.earliest(new)));
    }
}

fn items_of(event: &RoomEvent) -> usize {
    1 + event.approx_bytes() / BYTES_OF_ITEM
}
