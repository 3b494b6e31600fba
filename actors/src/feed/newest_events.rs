//! The cache of one room's newest events: always a part of the log without gaps, up to its end.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use madang_cluster::{EventPage, LogPage};
use madang_model::id::UserId;
use madang_model::row::{EventBody, MemberName};
use madang_rules::event::{LogChange, RenderedEvent, RoomEvent};

/// The approximate memory of an event besides its text.
const EVENT_BYTES: usize = 256;
/// A full cache is shortened by this share of its limit, so that not every event moves it.
const TRIM_SHARE: usize = 8;

/// Describes a page of a log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct PageRequest {
    /// The page's position in the log.
    pub(crate) page: LogPage,
    /// Events in the page at most.
    pub(crate) limit: usize,
    /// Bytes in the page at most. One event always fits.
    pub(crate) bytes_max: usize,
    /// The newest seq of the log at the time of the request. A page from the cache must be at least as new.
    pub(crate) at_least: u64,
}

/// The memory limit for the cached events of all rooms of a node. Clones share it.
#[derive(Debug, Clone)]
pub(crate) struct TailBudget {
    used: Arc<AtomicUsize>,
    limit: usize,
}

impl TailBudget {
    /// With nothing in use.
    pub(crate) fn new(limit: usize) -> Self {
        Self { used: Arc::default(), limit }
    }

    /// Whether the limit is exceeded.
    pub(crate) fn is_exceeded(&self) -> bool {
        self.used.load(Ordering::Relaxed) > self.limit
    }

    /// Bytes in use.
    pub(crate) fn used_bytes(&self) -> usize {
        self.used.load(Ordering::Relaxed)
    }

    fn add(&self, bytes: usize) {
        self.used.fetch_add(bytes, Ordering::Relaxed);
    }

    fn remove(&self, bytes: usize) {
        self.used.fetch_sub(bytes, Ordering::Relaxed);
    }
}

/// The newest events of one room. Invariant: their seqs have no gap, and end at the newest seq that is known.
/// It may be empty when the node's memory limit is reached.
#[derive(Debug)]
pub(crate) struct NewestEvents {
    events: VecDeque<Arc<RoomEvent>>,
    /// The newest seq known, even if its event is not cached.
    last_seq: u64,
    /// The log begins here, as far as is known: retention may have removed what was before.
    oldest_seq: u64,
    /// The newest event that was rewritten here, and has lost its own changes of older events by that; 0: none.
    rewritten_seq: u64,
    bytes: usize,
    events_max: usize,
    budget: TailBudget,
}

impl NewestEvents {
    /// Without any event.
    pub(crate) fn new(events_max: usize, budget: TailBudget) -> Self {
        let events_max = events_max.max(1);
        Self {
            events: VecDeque::new(),
            last_seq: 0,
            oldest_seq: 1,
            rewritten_seq: 0,
            bytes: 0,
            events_max,
            budget,
        }
    }

    /// Sets how many events are cached.
    pub(crate) fn keep(&mut self, events_max: usize) {
        self.events_max = events_max.max(1);
        self.trim();
    }

    /// Whether it has events, and may hold more than a load of `events` would bring.
    pub(crate) fn is_longer_than(&self, events: usize) -> bool {
        !self.events.is_empty() && self.events_max > events
    }

    /// The newest seq known; 0: none.
    pub(crate) fn last_seq(&self) -> u64 {
        self.last_seq
    }

    /// The cached events, oldest first.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Arc<RoomEvent>> {
        self.events.iter()
    }

    /// Adds a new event of the log. A repeat is dropped. After a gap the earlier events are dropped.
    pub(crate) fn push(&mut self, event: Arc<RoomEvent>) {
        if event.seq > self.last_seq {
            self.append(event);
            self.trim();
        }
    }

    /// Takes the newest events from a read of the log. Events that came meanwhile are kept if there is no
    /// gap. The limits may be exceeded until [`trim`](Self::trim), so that readers who waited for this load
    /// can be served from it.
    pub(crate) fn load(&mut self, page: EventPage) {
        // Nothing could bring this page up to date: it may have the text of a message that is deleted by now.
        if page.events.last().is_some_and(|last| last.seq < self.rewritten_seq) {
            return;
        }
        if let Some(first) = page.events.first()
            && !page.more
        {
            self.oldest_seq = first.seq;
        }
        let received_seq = std::mem::take(&mut self.last_seq);
        let newer = std::mem::take(&mut self.events);
        self.budget.remove(std::mem::take(&mut self.bytes));
        for event in page.events.into_iter().chain(newer) {
            if event.seq > self.last_seq {
                self.append(event);
            }
        }
        if self.last_seq < received_seq {
            // Newer events came and were dropped, so the loaded events are not the end of the log any more.
            self.forget(self.events.len());
            self.last_seq = received_seq;
        }
    }

    /// Drops the oldest events until the limits are met.
    pub(crate) fn trim(&mut self) {
        if self.events.len() > self.events_max + self.events_max / TRIM_SHARE {
            self.forget(self.events.len() - self.events_max);
        } else if self.budget.is_exceeded() {
            self.forget(self.events.len().div_ceil(2));
        }
    }

    /// The page, if all of it is cached. The same rules apply as for a page that is read from the log.
    pub(crate) fn page(&self, wanted: PageRequest) -> Option<EventPage> {
        let first = self.events.front()?.seq;
        if self.last_seq() < wanted.at_least {
            return None;
        }
        match wanted.page {
            LogPage::Newest => self.page_before(first, self.events.len(), wanted),
            LogPage::Before(seq) => {
                if seq < first && first > self.oldest_seq {
                    return None;
                }
                let end = usize::try_from(seq.saturating_sub(first)).unwrap_or(usize::MAX);
                self.page_before(first, end.min(self.events.len()), wanted)
            }
            LogPage::After(seq) => {
                let start = usize::try_from(seq.saturating_add(1).checked_sub(first)?).ok()?;
                Some(self.page_after(start, wanted))
            }
            LogPage::Around(_) => None,
        }
    }

    fn page_before(&self, first: u64, end: usize, wanted: PageRequest) -> Option<EventPage> {
        let mut fill = Fill::new(wanted);
        let known = self.events.iter().take(end).rev();
        let mut events: Vec<_> = known.take_while(|event| fill.takes(event)).cloned().collect();
        events.reverse();
        let whole = events.len() < end || events.len() >= wanted.limit || first <= self.oldest_seq;
        let more = events.first().map_or(end > 0, |event| event.seq > self.oldest_seq);
        whole.then_some(EventPage { events, more })
    }

    fn page_after(&self, start: usize, wanted: PageRequest) -> EventPage {
        let mut fill = Fill::new(wanted);
        let known = self.events.iter().skip(start);
        let events: Vec<_> = known.take_while(|event| fill.takes(event)).cloned().collect();
        let more = start.saturating_add(events.len()) < self.events.len();
        EventPage { events, more }
    }

    fn append(&mut self, event: Arc<RoomEvent>) {
        if event.seq != self.last_seq + 1 {
            self.forget(self.events.len());
        }
        self.last_seq = event.seq;
        let bytes = kept(&event);
        self.bytes += bytes;
        self.budget.add(bytes);
        for change in &event.changes {
            self.change(change);
        }
        if let EventBody::Expired { before, .. } = event.row.body {
            self.expire(before);
        }
        if let Some(user) = event.row.removed_user() {
            self.rename(user, None);
        }
        if let Some(user) = event.row.named_user()
            && (event.name.is_some() || matches!(event.row.body, EventBody::Named { .. }))
        {
            self.rename(user, event.name.as_deref());
        }
        self.events.push_back(event);
    }

    /// Gives a member's cached events the present name in an open room: one that is gone must not stay in the cache.
    fn rename(&mut self, user: &UserId, name: Option<&MemberName>) {
        for known in self.events.iter_mut().rev().filter(|known| known.row.named_user() == Some(user)) {
            // The older ones have the same name as this one.
            if known.name.as_deref() == name {
                return;
            }
            let known = Arc::make_mut(known);
            known.name = name.cloned().map(Box::new);
            known.shown = RenderedEvent::default();
        }
    }

    /// Retention has removed everything before this seq, also from edits that are still in the log.
    fn expire(&mut self, before: u64) {
        self.oldest_seq = before;
        self.forget(self.events.partition_point(|event| event.seq < before));
        let edits = self.events.iter().filter_map(|event| match event.row.body {
            EventBody::Edited { target, ref cid, now: Some(ref now) }
                if target < before && now.has_text() =>
            {
                let body = EventBody::Edited { target, cid: cid.clone(), now: None };
                Some(LogChange { seq: event.seq, body: Some(body), overlay: None, user: None })
            }
            _ => None,
        });
        for edit in edits.collect::<Vec<_>>() {
            self.change(&edit);
        }
    }

    /// Applies a change to an older event, for example a reaction or a deletion: deleted text must not stay
    /// in the cache.
    fn change(&mut self, change: &LogChange) {
        let index = self.events.front().and_then(|first| change.seq.checked_sub(first.seq));
        let index = index.and_then(|index| usize::try_from(index).ok());
        let Some(known) = index.and_then(|index| self.events.get_mut(index)) else { return };
        if change.body.is_some() && !known.changes.is_empty() {
            self.rewritten_seq = self.rewritten_seq.max(known.seq);
        }
        let before = kept(known);
        let event = Arc::make_mut(known);
        event.apply_change(change);
        let after = kept(known);
        self.bytes = self.bytes + after - before;
        self.budget.add(after);
        self.budget.remove(before);
    }

    fn forget(&mut self, oldest: usize) {
        let bytes = self.events.drain(..oldest).map(|event| kept(&event)).sum();
        self.bytes -= bytes;
        self.budget.remove(bytes);
    }
}

impl Drop for NewestEvents {
    fn drop(&mut self) {
        self.budget.remove(self.bytes);
    }
}

/// Fills a page up to its limits. The first event always fits.
struct Fill {
    events_left: usize,
    bytes_left: usize,
    empty: bool,
}

impl Fill {
    fn new(wanted: PageRequest) -> Self {
        Self { events_left: wanted.limit, bytes_left: wanted.bytes_max, empty: true }
    }

    fn takes(&mut self, event: &RoomEvent) -> bool {
        let bytes = weight(event);
        if self.events_left == 0 || (bytes > self.bytes_left && !self.empty) {
            return false;
        }
        self.events_left -= 1;
        self.bytes_left = self.bytes_left.saturating_sub(bytes);
        self.empty = false;
        true
    }
}

/// The approximate memory of a cached event, including its encoded form for readers, which takes as much
/// again.
fn kept(event: &RoomEvent) -> usize {
    2 * weight(event)
}

/// The approximate bytes of an event in a page.
fn weight(event: &RoomEvent) -> usize {
    EVENT_BYTES + event.approx_bytes()
}
