//! Tracks up to which position of the shard's feed everything was delivered to the hubs. Clients' cursors go
//! no further. Pure.
//!
//! The feed is received in order, so this is the position of the newest item, with two exceptions: while a
//! room is being healed its events come later, and after a skip it is unknown what was missed until all rooms
//! were looked up. In both cases the position stays where it was.

use madang_rules::event::ShardEvent;

/// How far the feed of one shard was delivered.
#[derive(Debug, Default)]
pub(super) struct FeedProgress {
    /// The newest position received.
    received: u64,
    /// Positions above this one do not count yet: older events are still to come.
    limit: Option<u64>,
    lookup: Option<RoomsLookup>,
    lookups: u64,
}

/// A look-up of all rooms in progress.
#[derive(Debug)]
struct RoomsLookup {
    id: LookupId,
    /// The feed's position before the rooms were counted, once it was read. A hub that begins to listen to a
    /// room later needs no event before it.
    through: Option<u64>,
    /// Chunks of rooms that were not looked up yet.
    missing: usize,
}

/// Identifies one look-up of all rooms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct LookupId(u64);

/// The next step of a look-up of all rooms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LookupStep {
    /// Count the rooms, call [`FeedProgress::counted`], and look them up.
    Begun,
    /// This was the last chunk.
    All,
    /// Other chunks are missing, or a later look-up has replaced this one.
    Part,
}

impl FeedProgress {
    /// The feed brought an item at this position.
    pub(super) fn received(&mut self, pos: u64) {
        self.received = self.received.max(pos.min(self.limit.unwrap_or(pos)));
    }

    /// The next items are those of this batch.
    pub(super) fn begin_batch(&mut self, events: &[ShardEvent]) {
        self.limit = match events.last() {
            Some(ShardEvent::Incomplete { pos }) => Some(*pos),
            _ => None,
        };
    }

    /// The newest position received.
    pub(super) fn received_pos(&self) -> u64 {
        self.received
    }

    /// The feed skipped, or the actor is new: starts a look-up of all rooms, which first reads the feed's
    /// position. It replaces a look-up in progress.
    pub(super) fn skipped(&mut self) -> LookupId {
        self.lookups += 1;
        let id = LookupId(self.lookups);
        self.lookup = Some(RoomsLookup { id, through: None, missing: 0 });
        id
    }

    /// The rooms are looked up in this many chunks.
    pub(super) fn counted(&mut self, id: LookupId, parts: usize) {
        if let Some(lookup) = self.lookup.as_mut().filter(|lookup| lookup.id == id) {
            lookup.missing = parts;
        }
    }

    /// One read of a look-up is done and handled; the feed's position was `pos`.
    pub(super) fn on_read(&mut self, id: LookupId, pos: u64) -> LookupStep {
        let Some(lookup) = self.lookup.as_mut().filter(|lookup| lookup.id == id) else {
            return LookupStep::Part;
        };
        let Some(through) = lookup.through else {
            lookup.through = Some(pos);
            return LookupStep::Begun;
        };
        lookup.missing = lookup.missing.saturating_sub(1);
        if lookup.missing > 0 {
            return LookupStep::Part;
        }
        self.lookup = None;
        self.received = self.received.max(through);
        LookupStep::All
    }

    /// Up to which position everything was delivered, if that is known now. `healing` is the number of rooms
    /// that are being healed.
    pub(super) fn through(&self, healing: usize) -> Option<u64> {
        if self.lookup.is_some() || healing > 0 {
            return None;
        }
        Some(self.received)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_follows_the_feed() {
        let mut progress = FeedProgress::default();
        assert_eq!(progress.through(0), Some(0));
        for pos in [1, 2, 7] {
            progress.received(pos);
        }
        assert_eq!(progress.through(0), Some(7));
    }

    #[test]
    fn an_incomplete_batch_counts_only_as_far_as_it_says() {
        let mut progress = FeedProgress::default();
        progress.begin_batch(&[ShardEvent::Incomplete { pos: 3 }]);
        progress.received(7);
        assert_eq!(progress.through(0), Some(3));
        progress.begin_batch(&[ShardEvent::LeftOut { pos: 7 }]);
        progress.received(7);
        assert_eq!(progress.through(0), Some(7));
    }

    #[test]
    fn it_stays_while_a_room_is_healed() {
        let mut progress = FeedProgress::default();
        progress.received(7);
        assert_eq!(progress.through(1), None);
        progress.received(8);
        assert_eq!(progress.through(2), None);
        assert_eq!(progress.through(0), Some(8));
    }

    #[test]
    fn after_a_skip_it_stays_until_all_rooms_were_looked_up() {
        let mut progress = FeedProgress::default();
        progress.received(7);
        let lookup = progress.skipped();
        progress.received(20);
        assert_eq!(progress.through(0), None);
        assert_eq!(progress.on_read(lookup, 30), LookupStep::Begun);
        progress.counted(lookup, 2);
        assert_eq!(progress.on_read(lookup, 31), LookupStep::Part);
        assert_eq!(progress.through(0), None);
        assert_eq!(progress.on_read(lookup, 33), LookupStep::All);
        assert_eq!(progress.through(1), None, "what was found is being healed");
        assert_eq!(progress.through(0), Some(30), "who began to listen later is owed nothing through there");
    }

    #[test]
    fn a_skip_during_a_lookup_begins_another() {
        let mut progress = FeedProgress::default();
        let first = progress.skipped();
        assert_eq!(progress.on_read(first, 8), LookupStep::Begun);
        progress.counted(first, 1);
        let second = progress.skipped();
        assert_eq!(progress.on_read(first, 9), LookupStep::Part);
        progress.counted(first, 7);
        assert_eq!(progress.through(0), None);
        assert_eq!(progress.on_read(second, 12), LookupStep::Begun);
        progress.counted(second, 1);
        assert_eq!(progress.on_read(second, 13), LookupStep::All);
        assert_eq!(progress.through(0), Some(12));
    }

    #[test]
    fn a_lookup_that_shows_less_than_was_received_takes_nothing_back() {
        let mut progress = FeedProgress::default();
        let lookup = progress.skipped();
        progress.received(40);
        progress.on_read(lookup, 30);
        progress.counted(lookup, 1);
        progress.on_read(lookup, 30);
        assert_eq!(progress.through(0), Some(40));
    }
}
